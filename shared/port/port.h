/* port/port.h -- a port's controller as a pure function: an event in,
 * actions out (view/event.h).
 *
 * A step sets the port's time, lets the view work out what is known of the
 * port and how fresh that is, and lets the core decide once. There is no
 * socket, clock or disk here, so the simulator runs the same code as io/link.c:
 *
 *	port_step(&port, &event, &actions);   or controller_measure
 *	for each of actions.items: controller_carry_out, and send its query
 *	for each of actions.core.items: orders_carry_out at port.clock.now,
 *		and send its transaction (port_make_tx) or query
 */
#ifndef PERCH_PORT_PORT_H
#define PERCH_PORT_PORT_H

#include "port/core/core.h"
#include "port/duty/duty.h"
#include "port/view/event.h"
#include "port/view/port_clock.h"
#include "port/view/vacating.h"
#include "port/view/view.h"

enum { POLL_MS = 50 }; /* between two measurements of the pads */

struct port_config {
	struct core_config core;
	/* The same as core.interlock, with the orders of an earlier process. */
	struct interlock *interlock;
	size_t evaluator_count;
	/* The driver has the function `vacated`, and `timetable`. */
	bool takes_vacated, takes_timetable;
	struct id id;               /* as in the message `heartbeat` */
	bool is_standby, is_second; /* as in struct tenure */
	bool was_replaced;          /* as in struct duty */
	time_ms pause_ms;           /* before the first heartbeat */
};

struct port_logic {
	struct port_config config;
	struct port_clock clock;
	struct port_view view;
	struct core core;
	struct duty duty;
	size_t pad_count; /* 0: it is not in service */
	struct vacating vacating[PERCH_PADS_MAX];
	/* The log has last said that the view is current, or that of an idle
	 * port. */
	bool is_synced;
	bool clock_differs; /* the log has said that the wall clock does */
};

/* The port must stay at its address until port_end. */
void port_start(struct port_logic *port, const struct port_config *config,
	struct clocks clocks);
void port_end(struct port_logic *port);
/* Begin again as after a restart, but keep the time and the voters' answers. */
void port_restart(struct port_logic *port);

/* Process an event. The actions replace the content of `out`. There must be a
 * step at least every 100 ms, except while the port rests; a later one only
 * delays what is due. */
void port_step(struct port_logic *port, const struct port_event *event,
	struct port_actions *out);
/* Return the port's time, and tell the interlock how late it is at least. Call
 * this before the pads are measured. */
time_ms port_time(struct port_logic *port, struct clocks clocks);
/* Return the port's time until which it needs no step without an event. 0: it
 * does not rest. */
time_ms port_rests_until(const struct port_logic *port);

/* Write the transaction of ACTION_SUBMIT or ACTION_RESEND. It depends only on
 * `tx`, so it can be sent again: the ledger executes the same bytes once. */
enum perch_err port_make_tx(struct perch_tx *out, const struct port_logic *port,
	const struct core_tx *tx);

#endif
