/* controller/print.h -- output for people or as JSON lines. */
#ifndef PERCH_CONTROLLER_PRINT_H
#define PERCH_CONTROLLER_PRINT_H

#include "controller.h"

/* The pads as they were last printed. */
struct printed_pads {
	size_t count;
	struct pad_state states[PERCH_PADS_MAX];
};

/* Return a text in the user's language. */
__attribute__((format_arg(2))) const char *print_localize(
	const struct controller *controller, const char *text);

/* Print the pads that are new, or have changed. */
void print_pads(
	const struct controller *controller, struct printed_pads *printed);
/* Print the result of an order that a person has typed (--try). */
void print_result(const struct controller *controller, const char *order,
	const char *result);

/* Print an action of the core that was carried out, if it is of interest. */
void print_action(
	const struct controller *controller, const struct core_action *action);
/* Print the action PORT_LOG. */
void print_note(const struct controller *controller, const struct perch *client,
	const struct port_action *action);
/* Warn that the controller's device ends soon. */
void print_key_end(const struct controller *controller, int64_t until);
/* Report that this controller takes the port over, or leaves it. */
void print_service(const struct controller *controller, bool takes_over);
void print_crash_loop(const struct controller *controller);
void print_event(const struct controller *controller, const char *event,
	const char *what);

#endif
