/* wallet/ledger/single.c -- see single.h. */
#include "single.h"

#include <string.h>

#include "client/call.h"
#include "contract/contract.h"
#include "wallet/lookup.h"
#include "wallet/values.h"

static void warn(const struct wallet *wallet, const char *text)
{
	fprintf(stderr, "%s: %s\n", wallet->program, text);
}

/* ---- the plan ---- */

/* Plan with new facts. False: there is no plan. */
static bool make_plan(struct planning *planning)
{
	struct wallet *wallet = planning_wallet(planning);
	const struct perch_error *error = &planning->call.error;

	if (!lookup_can_ask(wallet))
		return false;
	planning_begin(planning);
	if (!planning_make(planning)) {
		if (error->kind == PERCH_UNPROVED)
			warn(wallet, wallet_error_text(wallet, error));
		return false;
	}

	if ((planning->request.action == PLAN_BOOK &&
		    !planning->fetch.has_rules) ||
		planning_try(planning))
		return true;
	planning_check_values(planning);
	return false;
}

/* Without a plan, the aircraft's other legs are unknown, so a flight could
 * leave it on a pad that is not reserved. Return as single_book does. */
static int refuse_unplanned(const struct planning *planning)
{
	struct wallet *wallet = planning_wallet(planning);
	int code = wallet_check_signal(wallet);

	if (code != EXIT_GRANTED || planning->request.is_carried)
		return code;
	return wallet_print_error(wallet, EXIT_UNKNOWN, "no_evaluator",
		wallet_localize(wallet,
			"no evaluator returned the aircraft's other "
			"legs, so nothing was sent; try again, or give "
			"--carried-away to skip the check of the pad "
			"and reserve no turnaround"));
}

static void print_notes(const struct planning *planning)
{
	const struct wallet *wallet = planning_wallet(planning);
	char text[PLANNING_TEXT_SIZE];

	for (size_t i = 0; i < planning->plan.note_count; i++) {
		const struct plan_note *note = &planning->plan.notes[i];

		planning_note_text(planning, text, note);
		if (note->level == PLAN_WARNING)
			warn(wallet, text);
		else if (note->level == PLAN_REMARK && !wallet->json)
			fprintf(stderr, "  %s\n", text);
	}
}

/* True if the aircraft would take off before its last leg lands. */
static bool is_in_flight(const struct planning *planning)
{
	const struct plan_note *note =
		planning_obstacle(planning, NOTE_ELSEWHERE);

	return note != NULL && note->subject.start < note->other.start &&
	       planning_obstacle(planning, NOTE_BUSY) != NULL;
}

/* Return an obstacle that the bare operation would ignore, or NULL. */
static const struct plan_note *find_veto(const struct planning *planning)
{
	if (is_in_flight(planning))
		return NULL;

	for (size_t i = 0; i < planning->plan.note_count; i++) {
		const struct plan_note *note = &planning->plan.notes[i];

		if (note->level == PLAN_OBSTACLE &&
			(note->kind == NOTE_ELSEWHERE ||
				note->kind == NOTE_NEXT_ELSEWHERE ||
				note->kind == NOTE_NO_ORDER ||
				note->kind == NOTE_NO_ROOM ||
				(note->is_in_stop &&
					!planning->plan.is_refusable)))
			return note;
	}
	return NULL;
}

/* True if the reservation has changed since `amend` has read it. The ledger
 * then refuses the bare operation. */
static bool is_outdated(const struct single *self)
{
	const struct plan *plan = &self->planning.plan;

	for (size_t i = 0; self->version != 0 && i < plan->step_count; i++) {
		if (memcmp(&plan->steps[i].before.id,
			    &self->planning.request.selected->id,
			    sizeof(struct perch_id)) == 0)
			return plan->steps[i].version != self->version;
	}
	return false;
}

/* Take the plan's transaction, if it has one. Return as single_book does. */
static int take_plan(struct single *self)
{
	struct planning *planning = &self->planning;
	const struct plan *plan = &planning->plan;
	const struct plan_note *veto = find_veto(planning);
	const struct wallet *wallet = planning_wallet(planning);
	char text[PLANNING_TEXT_SIZE];

	self->is_planned = plan->tx_count == 1 && !is_outdated(self) &&
			   (plan->obstacle_count == 0 || plan->is_refusable);
	if (self->is_planned && !planning_write(planning, &self->tx,
					planning->plan.txs[0], false))
		return planning_fail(planning);
	if (planning->request.action == PLAN_CANCEL)
		return EXIT_GRANTED;

	if (veto != NULL)
		return wallet_print_error(wallet, EXIT_REFUSED,
			plan_note_word(veto->kind == NOTE_NEXT_ELSEWHERE
					       ? NOTE_ELSEWHERE
					       : veto->kind),
			planning_note_text(planning, text, veto));
	if (plan->tx_count > 1)
		return wallet_print_error(wallet, EXIT_REFUSED, "two_steps",
			wallet_localize(wallet,
				"this change needs several transactions; use "
				"`delay`, or give --carried-away"));
	return EXIT_GRANTED;
}

/* ---- booking ---- */

/* Write the flight alone. The ledger then names what is wrong with it. */
static int write_bare_flight(struct single *self, const char *times)
{
	struct wallet *wallet = planning_wallet(&self->planning);
	struct plan_wish wish = *self->planning.request.flights;
	struct perch_reserve halves[2];
	int code = wallet_check_signal(wallet);
	bool is_free = true;

	for (size_t i = 0; i < 2; i++) {
		struct plan_slot *slot = &wish.halves[i];

		halves[i] = (struct perch_reserve){slot->port, slot->pad,
			slot->start, slot->start + slot->length_ms,
			wish.aircraft, .tier = wish.tier};
		if (code == EXIT_GRANTED && slot->pad[0] == '\0')
			code = lookup_pad(wallet, slot->port, slot->start,
				halves[i].end, self->planning.request.first_pad,
				slot->pad, &is_free);
		self->is_full |= !is_free;
	}

	halves[1].alternate_port = wish.alternate_port;
	halves[1].alternate_pad = wish.alternate_pad;
	if (code == EXIT_GRANTED && wish.alternate_port[0] != '\0' &&
		wish.alternate_pad[0] == '\0')
		code = lookup_pad(wallet, wish.alternate_port, halves[1].start,
			halves[1].end, 0, wish.alternate_pad, &is_free);

	perch_tx_start(&self->tx, PERCH_ALL);
	if (code == EXIT_GRANTED &&
		perch_tx_pair(&self->tx, &halves[0], &halves[1]) != PERCH_OK)
		wallet_refuse_values(wallet, times);
	return code;
}

bool single_has_choice(const struct plan_request *request)
{
	const struct plan_wish *wish = request->flights;

	return request->searches || wish->halves[0].pad[0] == '\0' ||
	       wish->halves[1].pad[0] == '\0' ||
	       (wish->alternate_port[0] != '\0' &&
		       wish->alternate_pad[0] == '\0');
}

int single_book(struct single *self, const char *times)
{
	struct planning *planning = &self->planning;
	const struct plan_wish *wish = planning->request.flights;
	bool has_aircraft = wish->aircraft[0] != '\0';
	bool has_choice = single_has_choice(&planning->request);
	int code = EXIT_GRANTED;

	/* The planner would take a length of 0 for the port's own. */
	self->is_planned = self->is_full = false;
	wallet_check_values(planning_wallet(planning));
	if (wish->halves[1].length_ms <= 0 || !(has_aircraft || has_choice))
		return write_bare_flight(self, times);

	if (make_plan(planning))
		code = take_plan(self);
	else if (planning->request.searches)
		code = planning_fail(planning);
	else if (wallet_text(planning_wallet(planning), "aircraft") != NULL)
		code = refuse_unplanned(planning);
	if (code != EXIT_GRANTED)
		return code;
	if (!self->is_planned)
		return write_bare_flight(self, times);

	print_notes(planning);
	return wallet_check_signal(planning_wallet(planning));
}

/* ---- changing ---- */

int single_change(struct single *self)
{
	struct planning *planning = &self->planning;
	struct wallet *wallet = planning_wallet(planning);
	int code = EXIT_GRANTED;

	if (make_plan(planning))
		code = take_plan(self);
	else if (planning->request.action != PLAN_CANCEL &&
		 !call_is_refused(&planning->call, "state"))
		code = refuse_unplanned(planning);
	if (code != EXIT_GRANTED)
		return code;

	self->has_cost = self->is_planned && planning->tried[0].is_granted &&
			 planning_quote(planning);
	if (self->has_cost && planning->cost.count > 0 && !wallet->json)
		planning_print_cost(planning, stderr);
	if (self->is_planned)
		print_notes(planning);
	return wallet_check_signal(wallet);
}

/* ---- a refusal ---- */

/* If the refusal is about a turnaround, print the ways out, and return true. */
static bool explain_stop(const struct planning *planning, size_t refused)
{
	const struct wallet *wallet = planning_wallet(planning);
	const struct plan_note *note = planning_obstacle(planning, NOTE_TAKEN);
	char hex[33];

	if (!planning->plan.steps[refused].holds_stop &&
		(note == NULL ||
			!(note->is_in_stop || note->free_pad[0] != '\0')))
		return false;

	warn(wallet, wallet_localize(wallet,
			     "the pad cannot be reserved for the turnaround; "
			     "shorten the turnaround, move it to another pad "
			     "with --change-pads, or give --carried-away"));
	if (note != NULL && note->free_pad[0] != '\0' &&
		memcmp(&note->landing, &(struct perch_id){0},
			sizeof(note->landing)) != 0)
		fprintf(stderr, "  %s perch-wallet amend %s --pad %s\n",
			wallet_localize(wallet, "another pad is free for the "
						"whole turnaround:"),
			perch_hex(hex, &note->landing, sizeof(note->landing)),
			wallet_with_settings(wallet, note->free_pad));
	return true;
}

static void explain(struct single *self)
{
	struct planning *planning = &self->planning;
	size_t op = tx_find_refused(&self->receipt);

	if (op >= self->receipt.op_count || op >= planning->plan.step_count ||
		self->receipt.ops[op].code == REFUSAL_PRICE)
		return;
	struct perch_outcome *refusal = &self->receipt.ops[op];

	/* The ledger's free slots would be for the stop, not for the flight. */
	if (explain_stop(planning, op)) {
		refusal->free_count = 0;
		self->may_retry = false;
	}
}

/* ---- sending ---- */

void single_send(struct single *self)
{
	struct planning *planning = &self->planning;
	const struct plan *plan = &planning->plan;
	size_t count = self->is_planned ? plan->step_count : 0;
	struct result *result = &self->result;

	*result = quotes_send(
		planning_wallet(planning), &planning->limits, &self->tx);

	result->is_flight = planning->request.action == PLAN_BOOK;
	while (result->is_flight && result->first_op + 2 < count &&
		plan->steps[result->first_op].kind != PERCH_OP_RESERVE)
		result->first_op++;

	self->may_retry = result->tx_status != NULL &&
			  result->exit_code == EXIT_REFUSED &&
			  !planning->limits.was_refused &&
			  plan->obstacle_count == 0 && !self->is_full;
	if (result->tx_status == NULL)
		return;

	/* The next request overwrites the client's copy. */
	self->receipt = *result->tx_status;
	result->tx_status = &self->receipt;
	if (self->is_planned)
		explain(self);
}

int single_finish(struct single *self, int code)
{
	struct wallet *wallet = planning_wallet(&self->planning);

	planning_close(&self->planning);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);

	/* The ledger refuses the cancellation of the second half. */
	const struct perch_tx_status *receipt = self->result.tx_status;
	if (self->has_cost &&
		(self->result.exit_code == EXIT_GRANTED ||
			(receipt != NULL && receipt->op_count > 0 &&
				receipt->ops[0].code == 0)))
		self->result.cost = &self->planning.cost;
	return wallet_finish(wallet, &self->tx, &self->result);
}
