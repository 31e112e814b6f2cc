/* controller/controller.h -- the pad driver of a running controller, its
 * settings and the open orders.
 */
#ifndef PERCH_CONTROLLER_CONTROLLER_H
#define PERCH_CONTROLLER_CONTROLLER_H

#include "controller/io/orders.h"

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

/* Open the pad driver. A wrong setting ends the program. */
void controller_open(struct controller *controller);
void controller_close(struct controller *controller);
/* Measure the pads, and print those that have changed. The first time, print
 * all. */
void controller_measure(struct controller *controller);

#endif
