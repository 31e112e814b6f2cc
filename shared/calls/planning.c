/* calls/planning.c -- makes a plan, its dry runs and its quotes. */
#include "calls/planning.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/transaction.h"
#include "client/call.h"
#include "contract/contract.h"
#include "po/po.h"

#define WORK_MAX ((size_t)4000000000) /* about 20 s */

/* A dry run names only the first refusal of a transaction. */
enum { TRIES_MAX = 1000 };

void planning_open(struct planning *self, const struct perch_call *call,
	struct own_company *company, struct reported_head head)
{
	planning_close(self);
	self->call = (struct perch_call){call->client, call->timeout_ms};
	fetch_open(&self->fetch, &self->call, company, head);
}

void planning_close(struct planning *self)
{
	fetch_close(&self->fetch);
	plan_clear(&self->plan);
	free(self->tried);
	self->tried = NULL;
}

/* ---- the plan ---- */

/* Only an aircraft's own log finds a dock in which it has rested for months. */
static void fetch_aircraft(struct planning *self)
{
	const struct plan_wish *rows = self->request.flights;
	struct plan_need need = {PLAN_NEED_FLIGHTS, .period = {perch_now()}};

	for (size_t i = 0; i < self->request.flight_count; i++) {
		size_t first = 0;

		while (strcmp(rows[first].aircraft, rows[i].aircraft) != 0)
			first++;
		memcpy(need.name, rows[i].aircraft, sizeof(need.name));
		if (first == i)
			fetch_need(&self->fetch, &need);
	}
}

/* Plan with the facts that the planner asks for. */
static enum err make_unproved(struct planning *self)
{
	struct plan *plan = &self->plan;
	struct fetcher *fetch = &self->fetch;
	enum err err = ERR_NOT_FOUND;

	if (self->request.action == PLAN_IMPORT && !fetch->has_aircraft)
		fetch_aircraft(self);
	fetch->has_aircraft = true;

	while (err == ERR_NOT_FOUND && !fetch->has_failed) {
		err = plan_make(plan, fetch->facts, &self->request, self->now,
			WORK_MAX);
		for (size_t i = 0; i < plan->need_count && !fetch->has_failed;
			i++)
			fetch_need(fetch, &plan->needs[i]);
	}
	return err;
}

static bool fail_too_large(struct planning *self)
{
	return call_fail(&self->call, PERCH_REFUSED, "too_large",
		N_("the plan is too large, so nothing has changed; ask for "
		   "fewer flights at a time"));
}

/* A proved record replaces the listed one, so plan again after each proof. */
static bool make_proved(struct planning *self, enum plan_verdict *verdict)
{
	*verdict = PLAN_PROVED;
	for (;;) {
		enum err err = make_unproved(self);

		if (err == ERR_FULL)
			return fail_too_large(self);
		if (err != ERR_OK)
			return !self->fetch.has_failed &&
			       call_fail_with(&self->call, (enum perch_err)err);
		if (self->plan.unproved_count == 0)
			break;
		if (!fetch_proofs(&self->fetch, &self->plan))
			return false;
	}

	*verdict = plan_check_proved(
		&self->plan, self->fetch.facts, &self->request);
	/* No later block revives a flight, so only another evaluator helps. */
	if (*verdict == PLAN_NOT_LIVE)
		self->fetch.proof.is_known = false;
	return *verdict == PLAN_PROVED || fetch_reject(&self->fetch);
}

bool planning_make(struct planning *self)
{
	enum plan_verdict verdict;
	bool is_made;

	self->now = perch_now();
	do
		is_made = make_proved(self, &verdict);
	while (!is_made && self->call.error.kind == PERCH_UNPROVED &&
		fetch_retry(&self->fetch));

	free(self->tried);
	self->tried = calloc(self->plan.step_count + 1, sizeof(*self->tried));
	CHECK(self->tried != NULL);

	if (verdict == PLAN_NOT_LIVE)
		return call_fail(&self->call, PERCH_REFUSED, "state",
			N_("this flight has ended or is on a waiting list, so "
			   "nothing has changed; name the first flight that is "
			   "still booked"));
	return is_made;
}

const struct plan_note *planning_obstacle(
	const struct planning *self, enum plan_note_kind kind)
{
	for (size_t i = 0; i < self->plan.note_count; i++) {
		const struct plan_note *note = &self->plan.notes[i];

		if (note->level == PLAN_OBSTACLE && note->kind == kind)
			return note;
	}
	return NULL;
}

bool planning_write(struct planning *self, struct perch_tx *out, size_t tx,
	bool takes_any_price)
{
	perch_tx_start(out, PERCH_ALL);
	enum perch_err err = plan_write(out, &self->plan, tx, takes_any_price);

	return err == PERCH_OK ||
	       call_fail(&self->call, PERCH_INVALID, perch_err_name(err), "%s",
		       perch_err_text(err));
}

/* ---- dry runs ---- */

bool planning_simulate(struct planning *self, size_t tx)
{
	struct tried_step *tried = &self->tried[self->plan.txs[tx].first];
	const struct perch_tx_status *status = &self->receipt.status;

	if (!planning_write(self, &self->tx, tx, true) ||
		!tx_simulate(&self->call, &self->tx, &self->receipt))
		return false;

	size_t count = self->tx.op_count, refused = tx_find_refused(status);
	bool is_granted = status->code == 0 && refused == status->op_count;

	for (size_t i = 0; i < count && i < status->op_count; i++) {
		tried[i].outcome = status->ops[i];
		tried[i].is_granted = is_granted;
	}
	if (!is_granted)
		tried[refused < count ? refused : 0].is_refused = true;
	return true;
}

size_t planning_refused_step(const struct planning *self, size_t tx)
{
	struct plan_tx steps = self->plan.txs[tx];

	for (size_t i = steps.first; i < steps.first + steps.count; i++) {
		if (self->tried[i].is_refused)
			return i;
	}
	return SIZE_MAX;
}

/* True if the steps before a transaction may remove the cause of a refusal. */
static bool may_be_premature(const struct plan *plan, size_t tx, unsigned code)
{
	if (code != REFUSAL_SLOT_TAKEN && code != REFUSAL_AIRCRAFT_BUSY &&
		code != REFUSAL_VERSION && code != REFUSAL_PAIR_TIME &&
		code != REFUSAL_BAD_WINDOW && code != REFUSAL_QUOTA)
		return false;

	for (size_t i = 0; i < plan->txs[tx].first; i++) {
		if (plan->steps[i].kind != PERCH_OP_RESERVE &&
			plan->steps[i].kind != PERCH_OP_EXTEND)
			return true;
	}
	return false;
}

/* If a rule applies to all pads, no other pad needs a dry run. A taken pad
 * would also hide that rule from the planner. */
static bool avoid(struct planning *self, size_t index)
{
	const struct perch_outcome *refusal = &self->tried[index].outcome;
	struct plan_step step = self->plan.steps[index];
	const struct fetched_port *at =
		fetch_port(&self->fetch, step.after.port);
	bool helps = plan_avoid(self->fetch.facts, &step, refusal);

	if (!helps || at == NULL || at->has_pad_rules ||
		refusal->code != REFUSAL_PORT_RULE || refusal->is_price)
		return helps;
	for (size_t i = 0; i < at->port.record.pads_count; i++) {
		memcpy(step.after.pad, at->port.record.pads[i].name,
			PLAN_NAME_SIZE);
		(void)plan_avoid(self->fetch.facts, &step, refusal);
	}
	return true;
}

bool planning_try(struct planning *self)
{
	const struct plan *plan = &self->plan;

	for (size_t tries = 1; plan->obstacle_count == 0; tries++) {
		bool can_avoid = false;

		for (size_t tx = 0; tx < plan->tx_count; tx++) {
			if (!planning_simulate(self, tx))
				return false;
			size_t step = planning_refused_step(self, tx);
			if (step == SIZE_MAX)
				continue;

			struct tried_step *tried = &self->tried[step];
			if (may_be_premature(plan, tx, tried->outcome.code))
				tried->is_refused = false;
			else
				can_avoid |= avoid(self, step);
		}

		if (!can_avoid || tries == TRIES_MAX)
			break;
		if (!planning_make(self))
			return false;
	}
	return true;
}

/* ---- quotes ---- */

bool planning_quote_tx(struct planning *self, size_t tx)
{
	size_t first = self->plan.txs[tx].first;

	if (!planning_write(self, &self->tx, tx, true))
		return false;
	for (size_t i = 0; i < self->tx.op_count; i++) {
		struct plan_step *step = &self->plan.steps[first + i];
		struct tried_step *tried = &self->tried[first + i];

		if (step->kind != PERCH_OP_RESERVE &&
			step->kind != PERCH_OP_AMEND &&
			step->kind != PERCH_OP_EXTEND)
			continue;
		if (!perch_read_quote(&self->call, &self->tx, i, &tried->quote))
			return false;
		plan_set_price(step, &tried->quote,
			tried->is_granted ? &tried->outcome : NULL);
		tried->quote.price = step->price.price;
	}
	return true;
}

/* ---- the quota and the cost ---- */

/* A quota counts each hour that a window has begun. */
static int64_t pad_hours(const struct plan_window *window)
{
	return (window->end - window->start + LOCAL_HOUR_MS - 1) /
	       LOCAL_HOUR_MS;
}

static int64_t added_hours(
	const struct plan *plan, const struct plan_step *step)
{
	if (step->kind != PERCH_OP_CANCEL)
		return pad_hours(&step->after) - pad_hours(&step->before);

	const struct plan_window *halves = plan->flights[step->flight].before;
	return -pad_hours(&halves[0]) - pad_hours(&halves[1]);
}

/* No dry run has all transactions, so add up their pad-hours. False: the
 * evaluator has not reported the quota. */
static bool count_quota(struct planning *self)
{
	CALL_SCOPE(&self->call);
	const struct plan *plan = &self->plan;
	struct quota_need *need = &self->quota;
	struct perch_event event;
	uint64_t request;

	*need = (struct quota_need){0};
	if (plan->tx_count < 2)
		return true;
	if (!call_await(&self->call,
		    perch_ask_party(self->call.client, NULL, &request),
		    &request, &event))
		return false;

	int64_t used = event.party->live;
	need->quota = event.party->quota;
	for (size_t i = 0; i < plan->step_count; i++) {
		int64_t added = added_hours(plan, &plan->steps[i]);

		if (need->needed <= need->quota)
			need->flight = plan->steps[i].flight;
		used += added;
		if (added > 0 && used > need->needed)
			need->needed = used;
	}
	return true;
}

bool planning_quote(struct planning *self)
{
	if (!count_quota(self))
		return false;
	for (size_t tx = 0; tx < self->plan.tx_count; tx++) {
		if (!planning_quote_tx(self, tx))
			return false;
	}

	return plan_cost(&self->cost, &self->plan, self->fetch.facts,
		       self->now) == ERR_OK ||
	       fail_too_large(self);
}
