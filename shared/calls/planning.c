/* calls/planning.c -- makes a plan, its dry runs and its quotes. */
#include "calls/planning.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/pipeline.h"
#include "calls/transaction.h"
#include "client/call.h"
#include "contract/contract.h"
#include "plan/grow.h"
#include "po/po.h"

#define WORK_MAX ((size_t)4000000000) /* about 20 s */

/* A dry run names only the first refusal of a transaction. */
enum { TRIES_MAX = 1000 };
enum { OUTCOME_BYTES = 600 }; /* an operation's part of the largest receipt */

void planning_open(struct planning *self, const struct perch_call *call,
	struct own_company *company, struct reported_head head)
{
	planning_close(self);
	self->call = (struct perch_call){call->client, call->timeout_ms};
	self->least_height = 0;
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

/* Only an aircraft's own log finds a dock in which it has rested for months.
 * The company's log has the later flights. */
static void fetch_aircraft(struct planning *self)
{
	const struct plan_wish *rows = self->request.flights;
	struct plan_need *needs = NULL;
	size_t count = 0;

	for (size_t i = 0; i < self->request.flight_count; i++) {
		size_t at = 0;

		while (at < count &&
			strcmp(needs[at].name, rows[i].aircraft) != 0)
			at++;
		if (at < count)
			continue;
		*APPEND(needs, count) = (struct plan_need){
			PLAN_NEED_FLIGHTS, .period = {self->now, self->now}};
		memcpy(needs[at].name, rows[i].aircraft, PLAN_NAME_SIZE);
	}
	fetch_needs(&self->fetch, needs, count);
	free(needs);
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
		fetch_needs(fetch, plan->needs, plan->need_count);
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
		if (!fetch_proofs(&self->fetch, self->plan.unproved,
			    self->plan.unproved_count))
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
			   "nothing has changed; specify the first flight that "
			   "is still booked"));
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

static enum perch_err write_steps(const struct planning *self,
	struct perch_tx *out, struct plan_tx steps, bool takes_any_price)
{
	struct plan part = self->plan;

	part.txs = &steps;
	perch_tx_start(out, PERCH_ALL);
	return plan_write(out, &part, 0, takes_any_price);
}

bool planning_write(struct planning *self, struct perch_tx *out,
	struct plan_tx steps, bool takes_any_price)
{
	enum perch_err err = write_steps(self, out, steps, takes_any_price);

	return err == PERCH_OK ||
	       call_fail(&self->call, PERCH_INVALID, perch_err_name(err), "%s",
		       perch_err_text(err));
}

/* ---- dry runs ---- */

static void take_dry_run(struct planning *self, struct plan_tx steps,
	const struct perch_tx_status *status)
{
	struct tried_step *tried = &self->tried[steps.first];
	size_t refused = tx_find_refused(status);
	bool is_granted = status->code == 0 && refused == status->op_count;

	for (size_t i = 0; i < steps.count; i++) {
		if (i < status->op_count)
			tried[i].outcome = status->ops[i];
		tried[i].outcome.details = (struct perch_bytes){0};
		tried[i].is_tried = true;
		tried[i].is_granted = is_granted;
	}
	if (!is_granted)
		tried[refused < steps.count ? refused : 0].is_refused = true;
}

/* An evaluator executes a block a moment after the nodes. On a fast link, a dry
 * run that came too early would be sent several times, so learn that delay. */
static bool simulate_current(struct planning *self)
{
	struct perch_call *call = &self->call;
	CALL_SCOPE(call);

	if (!call_pause(call, self->lag_ms) ||
		!tx_simulate(call, 0, &self->tx, &self->receipt))
		return false;
	if (self->receipt.status.as_of >= self->least_height) {
		self->lag_ms -= self->lag_ms / 8;
		return true;
	}

	self->lag_ms = earlier_of(2 * self->lag_ms + 2, CALL_PAUSE_MS);
	return call_pause(call, self->lag_ms) &&
	       tx_simulate(call, self->least_height, &self->tx, &self->receipt);
}

bool planning_simulate(
	struct planning *self, struct plan_tx steps, bool takes_any_price)
{
	if (!planning_write(self, &self->tx, steps, takes_any_price) ||
		!simulate_current(self))
		return false;
	take_dry_run(self, steps, &self->receipt.status);
	return true;
}

static enum perch_err ask_dry_run(
	void *context, size_t tx, struct pipeline_query *out)
{
	struct planning *self = context;
	struct plan_tx steps = self->plan.txs[tx];

	out->response_bytes += steps.count * OUTCOME_BYTES;
	if (write_steps(self, &self->tx, steps, true) == PERCH_OK)
		(void)perch_simulate(
			self->call.client, &self->tx, &out->request);
	return PERCH_OK;
}

static bool on_dry_run(
	void *context, size_t tx, const struct perch_event *event)
{
	struct planning *self = context;
	struct plan_tx steps = self->plan.txs[tx];

	if (event->failure == NULL &&
		(event->tx_status->code != 0 ||
			event->tx_status->op_count == steps.count))
		take_dry_run(self, steps, event->tx_status);
	return true;
}

/* Make the dry runs of all transactions. The pipeline leaves each failure to
 * planning_simulate, which reports it or tries another evaluator. */
static bool simulate_all(struct planning *self)
{
	const struct plan *plan = &self->plan;

	if (plan->tx_count > 1 &&
		!pipeline_run(
			&self->call, &(struct pipeline){plan->tx_count,
					     ask_dry_run, on_dry_run, self}))
		return false;

	for (size_t tx = 0; tx < plan->tx_count; tx++) {
		if (!self->tried[plan->txs[tx].first].is_tried &&
			!planning_simulate(self, plan->txs[tx], true))
			return false;
	}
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

		if (!simulate_all(self))
			return false;
		for (size_t tx = 0; tx < plan->tx_count; tx++) {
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

struct quoting {
	struct planning *planning;
	size_t first; /* the position of the first step */
};

/* A landing is written after its take-off, so that it has its pair's number. */
static enum perch_err ask_quote(
	void *context, size_t index, struct pipeline_query *out)
{
	const struct quoting *quoting = context;
	struct planning *self = quoting->planning;
	struct perch_key wallet = perch_self(self->call.client);
	size_t at = quoting->first + index;
	const struct plan_step *step = &self->plan.steps[at];

	if (step->kind != PERCH_OP_RESERVE && step->kind != PERCH_OP_AMEND &&
		step->kind != PERCH_OP_EXTEND)
		return PERCH_OK;

	size_t before = step->kind == PERCH_OP_RESERVE &&
			step->after.movement == PERCH_ARRIVAL;
	enum perch_err err = write_steps(self, &self->tx,
		(struct plan_tx){at - before, 1 + before}, true);
	return err != PERCH_OK ? err
			       : perch_ask_quote(self->call.client, &wallet,
					 &self->tx, before, &out->request);
}

static bool on_quote(
	void *context, size_t index, const struct perch_event *event)
{
	const struct quoting *quoting = context;
	struct planning *self = quoting->planning;
	struct plan_step *step = &self->plan.steps[quoting->first + index];
	struct tried_step *tried = &self->tried[quoting->first + index];

	if (event->failure != NULL)
		return false;
	tried->quote = event->quote->quote_count > 0
			       ? event->quote->quote[0]
			       : (struct perch_outcome){0};
	tried->quote.details = (struct perch_bytes){0};
	plan_set_price(step, &tried->quote,
		tried->is_granted ? &tried->outcome : NULL);
	tried->quote.price = step->price.price;
	return true;
}

bool planning_quote_steps(struct planning *self, struct plan_tx steps)
{
	return pipeline_run(&self->call,
		&(struct pipeline){steps.count, ask_quote, on_quote,
			&(struct quoting){self, steps.first}});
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
	if (!count_quota(self) ||
		!planning_quote_steps(
			self, (struct plan_tx){0, self->plan.step_count}))
		return false;

	return plan_cost(&self->cost, &self->plan, self->fetch.facts,
		       self->now) == ERR_OK ||
	       fail_too_large(self);
}
