/* plan/plan.h -- the planner: facts and a request in, transactions out.
 *
 * The planner has no I/O, clock or global state. It chooses pads and times,
 * holds each turnaround, and orders the operations so that the ledger grants
 * each of them. Only a dry run applies a port's other rules, and finds the
 * prices. So a program goes round this loop:
 *
 *	plan_make	while it needs facts: fetch them, and begin again
 *	dry run		if a step is refused and plan_avoid helps: begin again
 *	plan_cost	show the notes and the cost, then sign in order
 */
#ifndef PERCH_PLAN_PLAN_H
#define PERCH_PLAN_PLAN_H

#include <perch/tx.h>

#include "plan/facts.h"
#include "plan/note.h"

enum { PLAN_CURRENCY_SIZE = 9, PLAN_CURRENCIES_MAX = 8 };

enum plan_status {
	PLAN_NEW,
	PLAN_CHANGED, /* the plan changes or cancels the booked flight */
	/* With the following, the plan has no step for the flight. */
	PLAN_SAME,     /* booked already, just so */
	PLAN_FLOWN,    /* booked before, and has taken off */
	PLAN_MISSED,   /* booked before, ended unused, and its time is past */
	PLAN_MOVED,    /* booked before, and moved or reassigned since */
	PLAN_DIFFERS,  /* PLAN_APPLY would change the booked flight */
	PLAN_LEFT_OUT, /* a note says why */
};

/* A flight that the request names, selects or copies. Those of
 * plan_request.flights keep their positions. */
struct plan_flight {
	enum plan_status status;
	struct plan_wish wish; /* books this flight, with its planned times */
	/* Take-off and landing. A window that does not exist has no port. */
	struct plan_window before[2], after[2];
};

/* The limits that a step signs, as in perch_outcome. */
struct plan_price {
	uint64_t price, hourly;
	time_ms notice;
	char currency[PLAN_CURRENCY_SIZE];
	uint64_t alternate_price, alternate_hourly;
	char alternate_currency[PLAN_CURRENCY_SIZE];
	/* This stays due for the old window of an `amend`. */
	uint64_t forfeit;
};

/* An operation: reserve, amend, extend, cancel, reassign, split or join. */
struct plan_step {
	unsigned kind; /* PERCH_OP_NAME */
	/* The position of the flight that it serves. */
	size_t flight;
	bool is_neighbour; /* changes a stop next to that flight */
	bool holds_stop;   /* books time for a turnaround */
	struct plan_window before, after;
	unsigned version;      /* the reservation's, before the step */
	struct perch_id other; /* the flight's other half */
	struct plan_price price;
};

/* An atomic transaction: a range of the steps. */
struct plan_tx {
	size_t first, count;
};

/* All arrays are owned. Zeroed memory is an empty plan. */
struct plan {
	struct plan_need *needs;
	struct plan_flight *flights;
	struct plan_note *notes;
	struct plan_step *steps;
	struct plan_tx *txs;
	size_t need_count, flight_count, note_count, step_count, tx_count;

	/* The live reservations that decide the steps, and have no proof yet.
	 */
	struct plan_window *unproved;
	size_t unproved_count;

	/* A plan with an obstacle must not be signed. But if `is_refusable`,
	 * the ledger checks all these obstacles itself: a single transaction
	 * can be tried or sent, to get the receipt of its refusal. */
	size_t obstacle_count;
	bool is_refusable;
	bool has_night;    /* plan_request.holds_nights matters */
	bool has_jump;     /* plan_request.allows_jumps matters */
	time_ms better_ms; /* the next delay without an obstacle, or 0 */
	size_t work;       /* steps of about 5 ns that planning has taken */
};

/* Replace *out by the plan for a request. Any request is allowed; a mistake in
 * it becomes an obstacle. ERR_NOT_FOUND: the plan has only `needs`. ERR_FULL:
 * the request has too many flights, or takes more than `work_max`. */
MUST_CHECK enum err plan_make(struct plan *out, const struct plan_facts *facts,
	const struct plan_request *request, time_ms now, size_t work_max);
void plan_clear(struct plan *plan);

/* Append the operations of a transaction to an empty `tx` of the mode
 * PERCH_ALL. Their limits are the steps' prices, at first "free only". With
 * `takes_any_price`, the transaction is for a dry run: never sign it. */
enum perch_err plan_write(struct perch_tx *tx, const struct plan *plan,
	size_t index, bool takes_any_price);

/* Add the fact that a dry run has refused a step. Return true if the next plan
 * will avoid that window, or name it as an obstacle. */
bool plan_avoid(struct plan_facts *facts, const struct plan_step *step,
	const struct perch_outcome *refusal);

/* Give a step its price. `granted`: its outcome in a dry run, or NULL. Unlike a
 * quote, that outcome includes the effects of the steps before it. */
void plan_set_price(struct plan_step *step, const struct perch_outcome *quote,
	const struct perch_outcome *granted);

/* As the currency of a user's price limit: every currency. */
#define PLAN_ANY_CURRENCY "any"

/* True if a limit in the currency `limit` applies to a price in `currency`. A
 * limit without a currency is in yen, and also applies to a price without one.
 */
bool plan_limit_applies(const char *limit, const char *currency);

/* The change of the company's bills, if each window is paid to its end. */
struct plan_cost {
	size_t count;
	struct plan_sum {
		char currency[PLAN_CURRENCY_SIZE];
		int64_t more;  /* negative: less */
		uint64_t fees; /* the part that is paid for time given back */
	} sums[PLAN_CURRENCIES_MAX];
};

/* Sum up a plan whose steps have their prices. ERR_FULL: too many currencies.
 */
MUST_CHECK enum err plan_cost(struct plan_cost *out, const struct plan *plan,
	const struct plan_facts *facts, time_ms now);

/* True if a step can have a fee at this time, because it changes or cancels a
 * flight within its notice. Otherwise its cost does not depend on the time. */
bool plan_is_late(const struct plan_step *step, const struct plan_facts *facts,
	time_ms time);

/* What a step newly signs for its alternate. */
struct plan_alternate {
	/* A diversion can raise the bill by this much more than plan_cost says.
	 */
	uint64_t excess;
	bool raises_hourly;
};

struct plan_alternate plan_alternate_of(
	const struct plan_step *step, const struct plan_facts *facts);

#endif
