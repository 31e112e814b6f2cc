/* controller/controller.h -- the pad driver of a running controller, its
 * settings and the open orders.
 *
 * These functions read no clock, so the simulator calls them
 * with a driver of its own. Set `driver`, `setup.port` and `orders` first.
 */
#ifndef PERCH_CONTROLLER_CONTROLLER_H
#define PERCH_CONTROLLER_CONTROLLER_H

#include "controller/io/buttons.h"
#include "controller/io/orders.h"
#include "port/port.h"

enum { EXIT_REFUSED = 1, EXIT_SILENCE = 3 };
/* A driver gets an unchanged timetable again after this time. */
enum { CONTROLLER_TIMETABLE_MS = 1000 };
/* After so long out of service, the driver is opened to read the stop buttons.
 * A usual start is faster, and opens it only once. */
enum { CONTROLLER_WATCH_MS = 3000 };
/* For so long, a driver that watches stays open beside the one in service. */
enum { CONTROLLER_OVERLAP_MS = 5000 };

struct controller {
	bool json, japanese;
	int signals;
	const struct driver *driver;
	struct driver_setup setup;
	void *device; /* state of the pad driver; NULL: it is not open */
	void *holder; /* the same, while it is only open to hold or to watch */
	bool only_watches;    /* the holder was not opened to hold */
	bool is_shared;       /* the holder gets no call about orders */
	size_t held_pads;     /* the pads of the holder's setup */
	unsigned barred_pads; /* a bit for each stop that the holder has got */
	time_ms watch_at;  /* the next try to open it to watch (monotonic), or 0
			    */
	time_ms opened_at; /* when `device` was opened */
	struct buttons buttons; /* the caller opens and closes them */
	struct settling settling[PERCH_PADS_MAX];
	struct pad_state states[PERCH_PADS_MAX]; /* last measured states */
	bool is_marked[PERCH_PADS_MAX]; /* core_pad.is_unvacated, on disk */
	bool is_second;                 /* tenure.is_second, on disk */
	bool was_replaced;              /* duty.was_replaced, on disk */
	struct orders orders;
	/* The timetable that the driver has last got, and when (monotonic). */
	struct perch_reservation *timetable;
	size_t timetable_count;
	time_ms timetable_at;
};

/* Open the pad driver for the pads of `setup`. A wrong setting ends the
 * program. PORT_ADD_PADS does this for a port. */
void controller_open(struct controller *controller, time_ms now);
/* Call this once, when the port has started. If the nodes are down, the lease
 * does not come, and an aircraft that is bound to a dock would land by itself,
 * even on a stopped pad. The driver holds it until controller_open. */
void controller_open_to_hold(
	struct controller *controller, const struct port_logic *port);
/* Close the driver, if it is open. */
void controller_close(struct controller *controller);
/* Return tenure.is_second and duty.was_replaced of an earlier process. */
bool controller_was_second(struct controller *controller);
bool controller_was_replaced(struct controller *controller);
/* Close the driver, and let the port wait for the lease again. The caller must
 * drop the port's open queries and its feed. */
void controller_leave(struct controller *controller, struct port_logic *port);
/* Measure the pads into `states`, and end the orders that are over. */
void controller_poll(struct controller *controller, time_ms now);

/* Do that, and let the port take a step: PORT_PADS, or PORT_TIME until the
 * driver is open. */
void controller_measure(struct controller *controller, struct port_logic *port,
	struct clocks clocks, struct port_actions *out);
/* Do the part of a port's action that needs the driver. Call this with every
 * one. */
void controller_carry_out(struct controller *controller,
	struct port_logic *port, const struct port_action *action);

#endif
