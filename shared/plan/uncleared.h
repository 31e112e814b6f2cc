/* plan/uncleared.h -- why a flight has no clearance.
 *
 * A controller sends no `clear` that it knows to be in vain, so most causes are
 * in no block. These functions apply the ledger's rules (contract/ops/clear.c)
 * to a port's record. They do no I/O, allocate nothing, and read no clock.
 *
 * A result explains a wait. It never permits a movement.
 */
#ifndef PERCH_PLAN_UNCLEARED_H
#define PERCH_PLAN_UNCLEARED_H

#include <perch/controller.h>

#include "plan/request.h"

/* A controller tries again within 20 s, unless it has another obstacle. So a
 * refusal that is older than this is not the reason any more. */
enum { UNCLEARED_REFUSAL_MS = 30000 };

/* If several causes apply, the first one of this list is the result. */
enum uncleared_cause {
	UNCLEARED_NONE, /* no cause is known: the port has not answered yet */

	/* The flight is not due. */
	UNCLEARED_STRANDED, /* a take-off whose landing was taken away */
	UNCLEARED_NOT_LEFT, /* a landing whose take-off has not happened */
	UNCLEARED_NOT_FREE, /* in the air before its window; no earlier one */
	UNCLEARED_EARLY,    /* its window has not begun */

	/* Its pad, or else the pad on which a take-off is to land. */
	UNCLEARED_STOPPED,  /* see pad->stops */
	UNCLEARED_CLOSED,   /* see `closure` */
	UNCLEARED_STANDING, /* the staff have reported pad->standing */
	UNCLEARED_UNUSABLE, /* see pad->unusable */
	UNCLEARED_BLOCKED,  /* until the port has measured the pad empty */
	UNCLEARED_OCCUPIED, /* see `occupant` */

	UNCLEARED_UNREADY,     /* its own port; see `readiness` */
	UNCLEARED_DESTINATION, /* the destination; see `readiness` */

	UNCLEARED_LOCKED,       /* see pad->lock */
	UNCLEARED_LOCK_OVERDUE, /* the same, and the port's report is late */
	UNCLEARED_UNSEEN_EMERGENCY, /* `pad` is the one of locked_share */

	UNCLEARED_REFUSED, /* see `refusal` */
};

/* Only `flight` and `now` are needed. A fact that is NULL or 0 is unknown, and
 * explains nothing. */
struct uncleared_question {
	const struct perch_reservation *flight; /* the half that waits */
	time_ms now;

	const struct perch_port *port;   /* of `flight` */
	enum perch_port_state readiness; /* of that port */
	/* Live reservations of that port, to find an aircraft on the pad. */
	const struct perch_reservation *reservations;
	size_t count;

	/* The flight's other half if it is live, and the port of that half. */
	const struct perch_reservation *other;
	const struct perch_port *other_port;
	/* For a take-off: the result of perch_read_destination. */
	const struct perch_port_verdict *destination;

	/* The outcome of the last `clear` for which uncleared_is_answer is
	 * true, since the request and within UNCLEARED_REFUSAL_MS. */
	const struct perch_outcome *refusal;
};

/* The pointers are NULL, or point to the facts of the question. */
struct uncleared_reason {
	enum uncleared_cause cause;
	/* The pad that has the obstacle or the lock, and its port. */
	const struct perch_port *port;
	const struct perch_pad *pad;
	bool is_at_destination; /* that is the pad of the question's `other` */

	const struct perch_closure *closure; /* NULL: closed by the genesis */
	const struct perch_reservation *occupant;
	enum perch_port_state readiness;
	const struct perch_outcome *refusal;
};

/* Return the first cause that applies. */
struct uncleared_reason uncleared_why(
	const struct uncleared_question *question);
/* The same, as if the flight were due: from UNCLEARED_STOPPED on. */
struct uncleared_reason uncleared_obstacle(
	const struct uncleared_question *question);
/* The same for the flight's own pad alone: from UNCLEARED_STOPPED to
 * UNCLEARED_OCCUPIED. The flight need not have a request. */
struct uncleared_reason uncleared_pad(
	const struct uncleared_question *question);

/* Return a cause's name in lower case, such as "lock_overdue". */
const char *uncleared_name(enum uncleared_cause cause);
/* Return the ledger's refusal that stands for a reason (contract/refusal.h), or
 * 0 if none does. */
unsigned uncleared_refusal(const struct uncleared_reason *reason);

/* Anybody can send a `clear`. True if only that of the port gets this code. */
bool uncleared_is_answer(unsigned code);
/* True if a closure keeps this flight from its pad now. An emergency that
 * insists overrules the closures that began before it. */
bool uncleared_closure_applies(const struct perch_closure *closure,
	const struct perch_reservation *flight, time_ms now);
/* True if a request waits for the port's answer, as an emergency does whenever
 * its aircraft is in the air without a clearance. */
bool uncleared_is_asking(const struct perch_reservation *flight);

#endif
