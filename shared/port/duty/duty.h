/* port/duty/duty.h -- when a controller is in service, and whether it can
 * land an aircraft.
 *
 * Until it has the port's lease, a controller only reads the ledger, and its
 * pad driver only holds an aircraft, or reads the stop buttons (driver.h).
 * If it loses the lease, it clears nothing. If another controller may then take
 * over, it is also fenced: it can only stop its own orders, and report a stop
 * button. It closes its driver, and waits again. But until it sees a successor,
 * it stays for a landing that it has ordered, and at a dock whose aircraft land
 * by themselves.
 */
#ifndef PERCH_PORT_DUTY_DUTY_H
#define PERCH_PORT_DUTY_DUTY_H

#include "tenure.h"

enum {
	/* A controller that had the lease longer ago has left no open order. */
	DUTY_INHERIT_MS = 10 * 60000,
	/* A controller that is not ready for so long gives way to its standby,
	 * but only once in DUTY_SWAP_MS. */
	DUTY_UNREADY_MS = 15000,
	DUTY_SWAP_MS = 10 * 60000,
	DUTY_PADS_MS = 10000, /* all pads must fail so long to count */
};

/* The other controllers of the port, as the log last said. */
enum duty_company {
	DUTY_ALONE,
	DUTY_HAS_STANDBY,
	DUTY_HAS_SECOND,
	DUTY_STANDS_BY,
	DUTY_WAITS, /* for the lease of a controller that may be dead */
	DUTY_IS_SECOND,
};

struct duty {
	struct tenure tenure;
	bool is_fenced;
	bool is_replaced; /* another controller has had the lease meanwhile */
	/* Another controller has served since this one did, so its orders and
	 * reports are out of date. The caller keeps this across a restart. */
	bool was_replaced;
	time_ms held_since, held_at; /* monotonic; 0: not now, and never */
	/* Set by the caller: READINESS_KEY, _DISK or _SILENT; 0: none. */
	enum readiness_state fault;
	enum readiness_state state;
	time_ms unready_since; /* beside a standby; 0: it is not */
	enum duty_company company;
};

/* Process an event before the view does. This sets core.is_waiting and
 * core.lacks_lease. */
void duty_update(const struct step *step, struct duty *duty,
	const struct port_event *event);
/* Call this when the view has asked to open the driver. */
void duty_enter(const struct step *step, struct duty *duty,
	struct interlock *interlock);
/* Call this last in a step. It removes the actions that a fenced controller
 * must not take, and sends the heartbeat. */
void duty_finish(const struct step *step, struct duty *duty);

#endif
