/* controller/print.h -- output for people or as JSON lines. */
#ifndef PERCH_CONTROLLER_PRINT_H
#define PERCH_CONTROLLER_PRINT_H

#include "loop.h"

/* Return a text in the user's language. */
__attribute__((format_arg(2))) const char *print_localize(
	const struct controller *controller, const char *text);

void print_pad(const struct controller *controller, size_t pad);
/* Print the result of an order that a person has typed (--try). */
void print_result(const struct controller *controller, const char *order,
	const char *result);

void print_tx(const struct loop *loop, const char *event,
	const struct core_action *action);
void print_order(const struct loop *loop, const char *order,
	const struct core_action *action);
void print_obstacle(const struct loop *loop, const struct core_action *action);
/* Warn that rules read these kinds of weather, which the devices lack. */
void print_unmeasured(const struct loop *loop, unsigned kinds);
/* Tell the staff how to free a pad on which a silent aircraft could be. */
void print_silent(const struct loop *loop, size_t pad);
/* Warn that the controller's device ends soon. */
void print_key_end(const struct loop *loop, int64_t until);
/* Warn if this evaluator's release lacks the newest protocol version. */
void print_if_old(const struct loop *loop, unsigned evaluator);
void print_synced(const struct loop *loop, bool synced);
void print_event(const struct loop *loop, const char *event, const char *what);
/* Report why the evaluator is not trusted, as a word and as a sentence. */
void print_evaluator_fault(
	const struct loop *loop, const char *code, const char *what);

#endif
