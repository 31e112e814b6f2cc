/* plan/bounds.h -- check a plan from an untrusted planner before signing it.
 *
 * The check reads the encoded operations, and none of the planner's claims
 * about them. It sets bounds and chooses nothing: a plan may do what its
 * request asks for, and resize the turnarounds next to those flights.
 *
 * The caller supplies the company's reservations. They may be incomplete, but
 * must include every reservation between two supplied ones at the same port. A
 * plan that needs a missing reservation or port is refused.
 */
#ifndef PERCH_PLAN_BOUNDS_H
#define PERCH_PLAN_BOUNDS_H

#include "plan/plan.h"

/* Agreed prices at one port. A free reservation has only zeros. */
struct bounds_rate {
	char currency[PLAN_CURRENCY_SIZE];
	uint64_t price, hourly;
	time_ms notice;
};

/* A reservation of the company, live or ended. */
struct bounds_row {
	struct plan_window window;
	bool has_pair;
	struct perch_id pair;
	unsigned state, version, tier;
	bool is_airborne, is_on_pad; /* the flags of the reservation */
	char alternate_port[PLAN_NAME_SIZE];

	struct bounds_rate rate, alternate_rate;
	time_ms paid_until; /* 0: unknown */

	/* These only matter for a series, and for copies of a flight. */
	bool has_history; /* the next two cover the time since its booking */
	bool has_setback; /* it has had a go-around, a diversion or the like */
	bool was_moved;   /* the last setback gave it another window */
};

struct bounds_row bounds_row_of(const struct perch_reservation *record);

/* A port that is not listed has the clock of UTC, and no durations. */
struct bounds_port {
	char name[PLAN_NAME_SIZE];
	struct local_time clock;
	/* As in perch_port. With a `duration` of 0 they are unknown, and no
	 * landing at this port may get shorter. */
	time_ms before, after, duration;
};

struct bounds_op {
	size_t tx; /* the position of its transaction; ascending */
	unsigned kind;
	struct view body;
};

/* The input of the check. All of it is borrowed. The times in the request and
 * the rows are from 0 to PLAN_NO_END, and so is the magnitude of `by_ms`. */
struct bounds_input {
	const struct plan_request *request;
	const struct bounds_op *ops;
	const struct bounds_row *rows;
	const struct bounds_port *ports;
	size_t op_count, row_count, port_count;

	/* The planner may know ended flights that `rows` lacks. */
	bool lacks_ended;
	/* No person reviews the plan, so it must book or change each flight
	 * that the request names, and move none to a pad of its own choice. */
	bool is_unreviewed;
};

/* X(name, word, the end of a sentence that begins with "the plan") */
#define BOUNDS_VERDICTS(X)                                                     \
	X(KEPT, "", "does what was asked")                                     \
	X(OPERATION, "operation", "has another kind of operation")             \
	X(UNKNOWN, "unknown",                                                  \
		"changes a reservation for which there is no proof")           \
	X(FLIGHT, "flight", "changes another flight")                          \
	X(AIRCRAFT, "aircraft", "gives a flight to another aircraft")          \
	X(TIME, "time", "moves a slot to another time")                        \
	X(HALF, "half", "moves only one half of a flight")                     \
	X(PAD, "pad", "moves a slot to another pad")                           \
	X(BOOKING, "booking", "books other flights")                           \
	X(LOSS, "loss", "could lose or split a flight")                        \
	X(LENGTH, "length", "changes the length of a slot")                    \
	X(CUT, "cut", "cuts a landing short")                                  \
	X(INCOMPLETE, "incomplete",                                            \
		"leaves out a flight, which may have begun or ended")

enum bounds_verdict {
#define X(name, word, text) BOUNDS_##name,
	BOUNDS_VERDICTS(X)
#undef X
};

const char *bounds_word(enum bounds_verdict verdict);
const char *bounds_text(enum bounds_verdict verdict);

/* True if a plan of some action may have this kind of operation. */
bool bounds_has_operation(unsigned kind);

/* A decoded plan, with its effect on the rows. Any operations are allowed. The
 * input must outlive it. */
struct bounds;

struct bounds *bounds_new(const struct bounds_input *input);
void bounds_free(struct bounds **self);

/* Return the first way in which the plan exceeds its request. This checks no
 * price: also call bounds_keeps_cost or bounds_keeps_limits. */
enum bounds_verdict bounds_check(const struct bounds *self);

/* True if the request selects the flight of this row, whatever its state. */
bool bounds_selects(const struct bounds *self, size_t row);

/* True if a transaction ends while the stand-in of a swap has a flight. The
 * flight stays there if the next transaction is never executed. */
bool bounds_rests_with_stand_in(const struct bounds *self);

/* These two need no rows, so they recognise a transaction that has taken
 * effect. They are for the actions book, delay, cancel and reassign. */

/* True if the operations have the request's action, new flights and aircraft.
 */
bool bounds_has_same_aim(const struct bounds *self);
/* True if the operation of the request's action names this reservation. */
bool bounds_acts_on(const struct bounds *self, const struct perch_id *id);

/* ---- prices: only for a plan with the verdict BOUNDS_KEPT ---- */

/* True if the operations' limits permit no higher bill than `stated`, which is
 * the cost that a person reads before signing. */
bool bounds_keeps_cost(
	const struct bounds *self, const struct plan_cost *stated);

/* True if what the operations permit beyond the agreed prices is within a
 * program's limits. Limits in the same currency count together. Time that is
 * given back counts as 0, because its refund is not certain. `stated` can only
 * raise a total: no operation limits the fee for a late change.
 *
 * False: *excess is the total in a currency whose limit is too low. */
bool bounds_keeps_limits(const struct bounds *self, struct bounds_rate *excess,
	const struct plan_cost *stated, const struct bounds_rate *limits,
	size_t limit_count);

#endif
