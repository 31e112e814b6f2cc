/* wallet/ledger/single.h -- plans of a single transaction: `pair`, `fly`,
 * `amend` and `cancel`.
 *
 * These commands print the ledger's own receipt, also for a refusal, and agree
 * to each price as quote.h does.
 *
 * If no evaluator answers, or the planner does not take the request, there is
 * no plan. `cancel` then sends its bare operation. So do the other commands,
 * with two exceptions: a booking that searches for a time fails, and `amend`
 * and a booking with --aircraft normally fail unless --carried-away is given.
 */
#ifndef PERCH_WALLET_LEDGER_SINGLE_H
#define PERCH_WALLET_LEDGER_SINGLE_H

#include "planning.h"

/* Set `planning` as its header says, and zero the rest. */
struct single {
	struct planning planning;
	struct perch_tx tx;
	unsigned version; /* an amendment's `by_ms` counts from this version */
	bool is_planned;  /* `tx` is the plan's transaction */
	bool is_full;     /* a bare flight has found no free pad */
	bool has_cost;

	struct result result;
	struct perch_tx_status receipt; /* result.tx_status points here */
	/* The refusal was not foreseen, so another plan may be granted. */
	bool may_retry;
};

/* True if a booking leaves a pad or a time to the planner. */
bool single_has_choice(const struct plan_request *request);

/* The next two replace self->tx. They return EXIT_GRANTED, or the exit code
 * after printing the error. */

/* Book the request's flight. `times`: the options that give its times. */
int single_book(struct single *self, const char *times);
/* Change the selected reservation. self->tx has the bare operation. */
int single_change(struct single *self);

/* Send self->tx within planning.limits, and set self->result. */
void single_send(struct single *self);
/* Print the result, free the plan, and disconnect. Return the exit code. A
 * `code` other than EXIT_GRANTED says that there is no result. */
int single_finish(struct single *self, int code);

#endif
