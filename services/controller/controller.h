/* controller/controller.h -- state that the files of perch-controller share:
 * its settings, the pad driver and the open orders.
 */
#ifndef PERCH_CONTROLLER_CONTROLLER_H
#define PERCH_CONTROLLER_CONTROLLER_H

#include "controller/core/orders.h"

enum { EXIT_REFUSED = 1, EXIT_SILENCE = 3, POLL_MS = 50 };

struct controller {
	bool json, japanese;
	int signals;
	const struct driver *driver;
	struct driver_setup setup;
	void *device; /* state of the pad driver */
	bool was_measured;
	struct settling settling[PERCH_PADS_MAX];
	struct pad_state states[PERCH_PADS_MAX]; /* last measured states */
	struct orders orders;
};

/* Return one of the two texts, by the user's language. */
const char *controller_localize(const struct controller *controller,
	const char *english, const char *japanese);
/* Open the pad driver. A wrong setting ends the program. */
void controller_open(struct controller *controller);
void controller_close(struct controller *controller);
/* Measure the pads, and print those that have changed. The first time, print
 * all. */
void controller_measure(struct controller *controller);

/* ---- print.c: output for people or as JSON lines ---- */
void print_pad(const struct controller *controller, size_t pad);
/* Print the result of an order that a person has typed (--try). */
void print_result(const struct controller *controller, const char *order,
	const char *result);

/* ---- try.c: orders that a person types (--try) ---- */
/* Control the pads without a ledger: read orders from standard input, and print
 * each change of a pad. Return the exit code. */
int controller_try(struct controller *controller);

#endif
