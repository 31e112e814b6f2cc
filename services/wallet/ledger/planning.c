/* wallet/ledger/planning.c -- make a plan, its dry runs and its quotes. */
#include "planning.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/contract.h"
#include "wallet/lookup.h"
#include "wallet/protocol.h"
#include "wallet/values.h"

#define WORK_MAX ((size_t)4000000000) /* about 20 s */

/* A dry run names only the first refusal of a transaction. */
enum { TRIES_MAX = 1000 };

void planning_read_stops(struct planning *self)
{
	const struct options *options = &self->wallet->options;

	self->has_stop_options = true;
	self->request.is_carried = options_flag(options, "carried-away");
	self->request.allows_jumps = options_flag(options, "allow-gaps");
	self->request.holds_nights = !options_flag(options, "free-nights");
	self->request.changes_pads = options_flag(options, "change-pads");
}

void planning_read_name(
	const struct wallet *wallet, char out[PLAN_NAME_SIZE], const char *name)
{
	const char *text = wallet_text(wallet, name);

	if (text != NULL &&
		snprintf(out, PLAN_NAME_SIZE, "%s", text) >= PLAN_NAME_SIZE)
		wallet_refuse_value(wallet, name, WALLET_NAME_RULE);
}

void planning_open(struct planning *self)
{
	protocol_warn(self->wallet);
	planning_close(self);
	fetch_open(&self->fetch, self->wallet);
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

/* A proved record replaces the listed one, so plan again after each proof. */
static enum port_read_result make_proved(struct planning *self)
{
	for (;;) {
		enum err err = make_unproved(self);

		self->is_too_large = err == ERR_FULL;
		if (err != ERR_OK)
			return PORT_READ_UNPROVED;
		if (self->plan.unproved_count == 0)
			break;

		enum port_read_result result =
			fetch_proofs(&self->fetch, &self->plan);
		if (result != PORT_READ_PROVED)
			return result;
	}

	enum plan_verdict verdict = plan_check_proved(
		&self->plan, self->fetch.facts, &self->request);
	self->is_not_live = verdict == PLAN_NOT_LIVE;
	/* No later block revives a flight, so only another evaluator helps. */
	if (self->is_not_live)
		self->fetch.tries.proof.is_known = false;
	return verdict == PLAN_PROVED ? PORT_READ_PROVED : PORT_READ_FALSE;
}

bool planning_make(struct planning *self)
{
	self->now = perch_now();
	for (;;) {
		self->is_not_live = false;
		self->proof = make_proved(self);
		if (!proved_may_retry(
			    self->wallet, &self->fetch.tries, &self->proof))
			break;
		fetch_restart(&self->fetch);
	}

	free(self->tried);
	self->tried = calloc(self->plan.step_count + 1, sizeof(*self->tried));
	CHECK(self->tried != NULL);
	return self->proof == PORT_READ_PROVED;
}

int planning_fail(const struct planning *self)
{
	const struct wallet *wallet = self->wallet;

	if (self->is_too_large)
		return wallet_print_error(wallet, EXIT_REFUSED, "too_large",
			wallet_localize(wallet,
				"the plan is too large, so nothing has "
				"changed; ask for fewer flights at a time"));
	if (self->is_not_live)
		return wallet_print_error(wallet, EXIT_REFUSED, "state",
			wallet_localize(wallet,
				"this flight has ended or is on a waiting "
				"list, so nothing has changed; name the first "
				"flight that is still booked"));
	return wallet_print_error(wallet, EXIT_UNKNOWN,
		proved_word(self->proof), proved_text(wallet, self->proof));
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

void planning_write(const struct planning *self, struct perch_tx *out,
	size_t tx, bool takes_any_price)
{
	perch_tx_start(out, PERCH_ALL);
	if (plan_write(out, &self->plan, tx, takes_any_price) != PERCH_OK)
		wallet_refuse_values(self->wallet, self->wallet->command->name);
}

/* ---- dry runs ---- */

struct result planning_simulate(struct planning *self, size_t tx)
{
	static struct perch_tx unlimited;
	struct tried_step *tried = &self->tried[self->plan.txs[tx].first];

	planning_write(self, &unlimited, tx, true);
	struct result result = wallet_simulate_now(self->wallet, &unlimited);
	const struct perch_tx_status *status = result.tx_status;

	result.not_sent = true;
	if (status == NULL)
		return result;

	for (size_t i = 0; i < unlimited.op_count && i < status->op_count;
		i++) {
		tried[i].outcome = status->ops[i];
		tried[i].is_granted = result.exit_code == EXIT_GRANTED;
	}

	size_t refused = wallet_find_refused(status);
	if (result.exit_code != EXIT_GRANTED)
		tried[refused < unlimited.op_count ? refused : 0].is_refused =
			true;
	return result;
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
			if (planning_simulate(self, tx).tx_status == NULL)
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
	static struct perch_tx unlimited;
	size_t first = self->plan.txs[tx].first;

	planning_write(self, &unlimited, tx, true);
	for (size_t i = 0; i < unlimited.op_count; i++) {
		struct plan_step *step = &self->plan.steps[first + i];
		struct tried_step *tried = &self->tried[first + i];

		if (step->kind != PERCH_OP_RESERVE &&
			step->kind != PERCH_OP_AMEND &&
			step->kind != PERCH_OP_EXTEND)
			continue;
		if (!perch_read_quote(wallet_call(self->wallet), &unlimited, i,
			    &tried->quote))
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
	const struct plan *plan = &self->plan;
	struct quota_need *need = &self->quota;
	struct perch_event event;
	uint64_t request;

	*need = (struct quota_need){0};
	if (plan->tx_count < 2)
		return true;
	if (!fetch_await(&self->fetch,
		    perch_ask_party(self->wallet->client, NULL, &request),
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

	self->is_too_large = plan_cost(&self->cost, &self->plan,
				     self->fetch.facts, self->now) != ERR_OK;
	return !self->is_too_large;
}
