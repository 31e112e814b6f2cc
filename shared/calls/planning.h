/* calls/planning.h -- takes a request through plan/plan.h: fetches its facts,
 * makes dry runs, compares its cost with the user's limits, and writes its
 * transactions. Each function that returns false has set self->call.error.
 *
 * An evaluator tries one transaction at a time, on the present state. So a
 * transaction that depends on earlier ones gets only quotes at first. Each
 * transaction has another dry run just before it is signed, and new quotes only
 * if its prices may have changed.
 */
#ifndef PERCH_CALLS_PLANNING_H
#define PERCH_CALLS_PLANNING_H

#include "calls/fetch.h"
#include "calls/quotes.h"
#include "plan/plan.h"

/* The evaluator's answers about a step. */
struct tried_step {
	struct perch_outcome outcome, quote;
	bool is_tried, is_granted;
	bool is_refused; /* and no earlier transaction can change that */
};

/* The plan exceeds the company's quota if `needed` is above `quota`. */
struct quota_need {
	long long quota, needed; /* pad-hours */
	size_t flight;           /* the first flight beyond the quota */
};

/* Set `request` and `limits`, and zero the rest. */
struct planning {
	void *context; /* for the program */
	struct plan_request request;
	struct quotes limits;

	struct perch_call call;
	struct fetcher fetch;
	struct plan plan;
	time_ms now;              /* when the plan was made */
	struct tried_step *tried; /* for each step */
	struct plan_cost cost;
	struct quota_need quota;
	int64_t leeway;        /* the cost may still rise by this amount */
	uint64_t least_height; /* a dry run must be of this block, or later */
	time_ms lag_ms;        /* the evaluator needs so long to reach it */

	struct perch_tx tx;           /* the last one that was tried */
	struct perch_receipt receipt; /* of the last dry run */
};

/* ---- planning.c ---- */

/* Begin with empty facts, also for a second plan. `call` is copied. Proofs must
 * be at least as new as `head`. */
void planning_open(struct planning *self, const struct perch_call *call,
	struct own_company *company, struct reported_head head);
void planning_close(struct planning *self);

/* Make the plan, which may have obstacles. Its steps rely on proved records.
 * After a false answer, begin again with the next evaluator. Refused with
 * "too_large", or with "state" if a selected flight is not live. */
bool planning_make(struct planning *self);
/* Make dry runs, and plan again while that avoids a refusal. */
bool planning_try(struct planning *self);
/* After that, find the prices, the cost and the quota that it needs. */
bool planning_quote(struct planning *self);

/* Return the first obstacle of this kind, or NULL. */
const struct plan_note *planning_obstacle(
	const struct planning *self, enum plan_note_kind kind);
/* Return the first refused step of a transaction, or SIZE_MAX. */
size_t planning_refused_step(const struct planning *self, size_t tx);
/* Write some steps as a transaction. PERCH_INVALID: it has an invalid value. */
bool planning_write(struct planning *self, struct perch_tx *out,
	struct plan_tx steps, bool takes_any_price);
/* Make the dry run of such a transaction. A refusal in self->receipt is no
 * error. */
bool planning_simulate(
	struct planning *self, struct plan_tx steps, bool takes_any_price);
/* Renew the prices of some steps. */
bool planning_quote_steps(struct planning *self, struct plan_tx steps);

/* ---- planning_limits.c ---- */

/* Return the amounts of some steps that the price limit applies to. An import's
 * limit is for the new time, so a stop that it shortens does not count. */
struct plan_cost planning_charge(
	const struct planning *self, struct plan_tx steps, time_ms now);
/* Compare the plan's cost and rates with self->limits. `asks`: the user will be
 * asked in place of a price limit. */
enum quote_verdict planning_check_limits(struct planning *self, bool asks);
/* False if the plan changes nothing, or is an import for free. */
bool planning_needs_consent(const struct planning *self);

enum planning_readiness {
	PLANNING_READY,   /* it can be written and signed now */
	PLANNING_REFUSED, /* see self->receipt */
	PLANNING_RISEN,   /* its terms are worse than the user has agreed to */
	PLANNING_FAILED,  /* see self->call.error */
};
/* Check a transaction again, after those before it are final. One dry run can
 * also check the next ones, up to *count in all. *count becomes the number of
 * transactions that the result is about, and is 1 for a refusal or a rise. */
enum planning_readiness planning_prepare(
	struct planning *self, size_t tx, size_t *count);

#endif
