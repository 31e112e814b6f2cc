/* calls/plan.c -- checks a planner's answer against proved reservations.
 *
 * plan/bounds.h has the rules. This file decides which reservations to prove:
 * first those around the plan's own windows, and more only if the check fails.
 */
#include <perch/plan.h>
#include <perch/reading.h>
#include <stdlib.h>
#include <string.h>

#include "calls/reservation.h"
#include "calls/tx_error.h"
#include "calls/tx_file.h"
#include "client/convert.h"
#include "contract/prices/due.h"
#include "contract/state/name.h"
#include "gen/contract.h"
#include "plan/bounds.h"
#include "plan/grow.h"

struct checking {
	struct perch_call *call;
	struct plan_request request;
	struct bounds_input input;
	struct bounds_op ops[PERCH_OPS_MAX];
	struct bounds *bounds; /* of `input`, as last proved */

	/* All ports are proved for one period, which includes the requested
	 * times. So a planner cannot hide a flight between two of its windows.
	 */
	struct period period;
	struct bounds_port *ports;
	struct bounds_row *rows;
};

static void checking_free(struct checking *self)
{
	bounds_free(&self->bounds);
	free((void *)self->request.flights);
	free((void *)self->request.selected);
	free(self->ports);
	free(self->rows);
}

static bool is_time(int64_t time)
{
	return time >= 0 && time <= PLAN_NO_END;
}

static bool is_window(const struct perch_plan_slot *slot)
{
	return is_name(view_text(slot->port)) && is_time(slot->start) &&
	       is_time(slot->end) && slot->start < slot->end;
}

/* ---- the request ---- */

static bool has_valid_limits(const struct perch_plan_request *request)
{
	for (size_t i = 0; i < request->limit_count; i++) {
		const struct perch_plan_price *limit = &request->limits[i];

		if ((uint64_t)limit->amount > PRICE_ANY ||
			(uint64_t)limit->hourly > PRICE_ANY ||
			!is_time(limit->notice))
			return false;
	}
	return request->limit_count <= PERCH_PLAN_LIMITS_MAX;
}

static bool is_valid(const struct perch_plan_request *request)
{
	bool books = request->action == PERCH_PLAN_BOOK;
	size_t count = books ? request->leg_count : request->flight_count;

	for (size_t i = 0; books && i < count; i++) {
		if (!is_window(&request->legs[i].halves[0]) ||
			!is_window(&request->legs[i].halves[1]))
			return false;
	}
	return (unsigned)request->action <= PERCH_PLAN_REASSIGN && count > 0 &&
	       count <= PLAN_FLIGHTS_MAX && request->by_ms >= -PLAN_NO_END &&
	       request->by_ms <= PLAN_NO_END && has_valid_limits(request);
}

static void take_legs(
	struct plan_request *out, const struct perch_plan_request *request)
{
	struct plan_wish *wishes = NULL;

	for (size_t i = 0; i < request->leg_count; i++) {
		const struct perch_plan_leg *leg = &request->legs[i];
		struct plan_wish *wish = APPEND(wishes, out->flight_count);

		memcpy(wish->aircraft, leg->aircraft, PLAN_NAME_SIZE);
		for (size_t k = 0; k < 2; k++) {
			struct plan_slot *slot = &wish->halves[k];

			memcpy(slot->port, leg->halves[k].port, PLAN_NAME_SIZE);
			memcpy(slot->pad, leg->halves[k].pad, PLAN_NAME_SIZE);
			slot->start = leg->halves[k].start;
			slot->length_ms = leg->halves[k].end - slot->start;
		}
	}
	out->flights = wishes;
}

static void take_flights(
	struct plan_request *out, const struct perch_plan_request *request)
{
	struct plan_selected *selected = NULL;

	for (size_t i = 0; i < request->flight_count; i++)
		APPEND(selected, out->selected_count)->id = request->flights[i];
	out->selected = selected;
}

static bool take_request(
	struct checking *self, const struct perch_plan_request *request)
{
	static const enum plan_action actions[] = {
		[PERCH_PLAN_BOOK] = PLAN_BOOK,
		[PERCH_PLAN_DELAY] = PLAN_DELAY,
		[PERCH_PLAN_CANCEL] = PLAN_CANCEL,
		[PERCH_PLAN_REASSIGN] = PLAN_REASSIGN,
	};

	if (!is_valid(request))
		return call_fail(self->call, PERCH_INVALID, "encoding",
			"the request for a plan has no flight, or has an "
			"invalid port, time or price limit; correct the "
			"request");

	self->request.action = actions[request->action];
	if (request->action == PERCH_PLAN_BOOK)
		take_legs(&self->request, request);
	else
		take_flights(&self->request, request);
	if (request->action == PERCH_PLAN_DELAY)
		self->request.by_ms = request->by_ms;
	memcpy(self->request.aircraft, request->aircraft, PLAN_NAME_SIZE);

	self->input = (struct bounds_input){
		&self->request, self->ops, .is_unreviewed = true};
	return true;
}

/* The check reads the very bytes that are signed afterwards. */
static void take_operations(struct checking *self, const struct perch_tx *tx)
{
	self->input.op_count = tx->op_count;
	for (size_t i = 0; i < tx->op_count; i++)
		self->ops[i] = (struct bounds_op){0, tx->ops[i].kind,
			view_of(tx->ops[i].body, tx->ops[i].size)};
}

/* ---- the planner's answer ---- */

static bool fail_malformed(struct perch_call *call)
{
	return call_fail(call, PERCH_UNPROVED, "encoding",
		"the planner sent a malformed answer, so nothing was signed; "
		"check that its address is that of perch-web");
}

static bool is_well_formed(const struct perch_plan *plan)
{
	if (plan->step_count > PERCH_OPS_MAX ||
		plan->cost_count > PLAN_CURRENCIES_MAX)
		return false;

	for (size_t i = 0; i < plan->step_count; i++) {
		const struct perch_plan_step *step = &plan->steps[i];

		if (step->kind > UINT8_MAX || step->body.size == 0 ||
			step->body.size > PERCH_OP_BYTES_MAX)
			return false;
		for (size_t k = 0; k < 2; k++) {
			if (step->windows[k].port[0] != '\0' &&
				!is_window(&step->windows[k]))
				return false;
		}
	}
	return true;
}

static bool fail_as_refused(
	struct perch_call *call, const struct perch_plan *plan)
{
	size_t at = plan->refused_step;
	struct perch_outcome outcome;
	struct receipt receipt;

	if (receipt_decode(&receipt, view_of(plan->receipt.data,
					     plan->receipt.size)) != ERR_OK ||
		at >= receipt.ops_count || at >= plan->step_count ||
		convert_outcome(&outcome, &receipt.ops[at]) != ERR_OK ||
		outcome.code == REFUSAL_GRANTED)
		return fail_malformed(call);

	const struct perch_plan_step *step = &plan->steps[at];
	return tx_fail_operation(call, -1, step->kind,
		view_of(step->body.data, step->body.size), &outcome);
}

static bool write_transaction(struct perch_call *call,
	const struct perch_plan *plan, struct perch_tx *out)
{
	if (!is_well_formed(plan))
		return fail_malformed(call);
	if (plan->receipt.size > 0)
		return fail_as_refused(call, plan);
	if (plan->transaction_count > 1)
		return call_fail(call, PERCH_REFUSED, "too_large",
			"the plan needs several transactions; give fewer "
			"flights");
	if (plan->step_count == 0)
		return fail_malformed(call);

	perch_tx_start(out, PERCH_ALL);
	for (; out->op_count < plan->step_count; out->op_count++) {
		const struct perch_plan_step *step =
			&plan->steps[out->op_count];

		out->ops[out->op_count].kind = (uint8_t)step->kind;
		out->ops[out->op_count].size = (uint16_t)step->body.size;
		memcpy(out->ops[out->op_count].body, step->body.data,
			step->body.size);
	}
	return true;
}

/* ---- proofs ---- */

static void cover_time(struct checking *self, time_ms time)
{
	self->period.from = earlier_of(self->period.from, time);
	if (time > self->period.until)
		self->period.until = time;
}

static void cover_window(
	struct checking *self, const char *port, time_ms start, time_ms end)
{
	cover_time(self, start);
	cover_time(self, end);
	for (size_t i = 0; i < self->input.port_count; i++) {
		if (strcmp(self->ports[i].name, port) == 0)
			return;
	}

	struct bounds_port *added = APPEND(self->ports, self->input.port_count);
	memcpy(added->name, port, strlen(port));
	self->input.ports = self->ports;
}

static void cover_plan(struct checking *self, const struct perch_plan *plan)
{
	self->period = (struct period){PLAN_NO_END, 0};
	for (size_t i = 0; i < 2 * plan->step_count; i++) {
		const struct perch_plan_slot *window =
			&plan->steps[i / 2].windows[i % 2];

		if (window->port[0] != '\0')
			cover_window(
				self, window->port, window->start, window->end);
	}
	for (size_t i = 0; i < 2 * self->request.flight_count; i++)
		cover_time(
			self, self->request.flights[i / 2].halves[i % 2].start);
}

static void add_rows(struct checking *self, struct bounds_port *port,
	const struct perch_schedule *schedule)
{
	port->before = schedule->proof.port.before;
	port->after = schedule->proof.port.after;
	port->duration = schedule->proof.port.duration;

	for (size_t i = 0; i < schedule->count; i++)
		*APPEND(self->rows, self->input.row_count) =
			bounds_row_of(&schedule->reservations[i]);
	self->input.rows = self->rows;
}

/* Replace the rows by the proved ones of the covered ports and period. */
static bool prove(struct checking *self)
{
	time_ms end = earlier_of(PLAN_NO_END,
		self->period.until + llabs(self->request.by_ms) + 1);
	struct perch_schedule schedule = {};
	bool is_proved = true;

	bounds_free(&self->bounds);
	self->input.row_count = 0;
	for (size_t i = 0; i < self->input.port_count && is_proved; i++) {
		is_proved = perch_read_window(self->call, self->ports[i].name,
			self->period.from, end, &schedule);
		if (is_proved)
			add_rows(self, &self->ports[i], &schedule);
	}
	perch_schedule_free(&schedule);

	self->bounds = bounds_new(&self->input);
	return is_proved;
}

static const struct bounds_row *find_row(
	const struct checking *self, const void *id)
{
	for (size_t i = 0; i < self->input.row_count; i++) {
		if (memcmp(&self->rows[i].window.id, id, ID_SIZE) == 0)
			return &self->rows[i];
	}
	return NULL;
}

/* The history has no proof, and only says where to look. If the evaluator has
 * none, the check fails for lack of this reservation. */
static bool cover_reservation(struct checking *self, const struct perch_id *id)
{
	struct past_changes history = {};

	if (find_row(self, id) != NULL)
		return true;

	bool has_history = transitions_ask(self->call, id, &history);
	if (has_history) {
		const struct perch_reservation *last =
			&history.items[history.count - 1].reservation;

		cover_window(self, last->port, last->start, last->end);
	}
	transitions_free(&history);
	return has_history || self->call->error.kind == PERCH_REFUSED;
}

/* Also cover what a plan can rely on without changing it: the named flights,
 * and the take-offs before and after an amended landing. */
static bool widen(struct checking *self)
{
	time_ms until = self->period.until;
	struct op_amend amend;

	for (size_t i = 0; i < self->input.port_count; i++)
		cover_time(self,
			until + self->ports[i].before + self->ports[i].after);

	for (size_t i = 0; i < self->input.op_count; i++) {
		if (self->ops[i].kind != PERCH_OP_AMEND ||
			op_amend_decode(&amend, self->ops[i].body) != ERR_OK)
			continue;

		const struct bounds_row *row =
			find_row(self, &amend.reservation);
		if (row != NULL && row->has_pair &&
			!cover_reservation(self, &row->pair))
			return false;
	}
	for (size_t i = 0; i < self->request.selected_count; i++) {
		if (!cover_reservation(self, &self->request.selected[i].id))
			return false;
	}
	return true;
}

/* ---- the check ---- */

static bool check_operations(
	struct checking *self, const struct perch_plan *plan)
{
	cover_plan(self, plan);
	if (!prove(self))
		return false;
	if (bounds_check(self->bounds) == BOUNDS_KEPT)
		return true;
	if (!widen(self) || !prove(self))
		return false;

	enum bounds_verdict verdict = bounds_check(self->bounds);
	return verdict == BOUNDS_KEPT ||
	       call_fail(self->call, PERCH_UNPROVED, "excess",
		       "the planner's plan %s, so nothing was signed; if this "
		       "happens again, report it to the planner's owner",
		       bounds_text(verdict));
}

static bool fail_with_quote(
	struct perch_call *call, const struct bounds_rate *quote)
{
	struct perch_outcome *outcome = &call->error.outcome;

	call_fail(call, PERCH_REFUSED, "price",
		"the plan can cost %llu %s more, with an overstay rate of %llu "
		"per hour and a notice period of %lld min; check the quote, "
		"and raise the price limit",
		(unsigned long long)quote->price, quote->currency,
		(unsigned long long)quote->hourly,
		(long long)(quote->notice / LOCAL_MINUTE_MS));

	*outcome = (struct perch_outcome){.code = REFUSAL_PRICE,
		.has_quote = true,
		.price = quote->price,
		.hourly = quote->hourly,
		.notice = quote->notice};
	memcpy(outcome->currency, quote->currency, sizeof(quote->currency));
	return false;
}

static bool check_prices(struct checking *self,
	const struct perch_plan_request *request, const struct perch_plan *plan)
{
	struct bounds_rate limits[PERCH_PLAN_LIMITS_MAX], excess;
	struct plan_cost stated = {plan->cost_count};

	for (size_t i = 0; i < request->limit_count; i++) {
		const struct perch_plan_price *limit = &request->limits[i];

		limits[i] = (struct bounds_rate){"", (uint64_t)limit->amount,
			(uint64_t)limit->hourly, limit->notice};
		memcpy(limits[i].currency, limit->currency, PLAN_CURRENCY_SIZE);
	}
	for (size_t i = 0; i < plan->cost_count; i++) {
		memcpy(stated.sums[i].currency, plan->costs[i].currency,
			PLAN_CURRENCY_SIZE);
		stated.sums[i].more = plan->costs[i].amount;
	}

	return bounds_keeps_limits(self->bounds, &excess, &stated, limits,
		       request->limit_count) ||
	       fail_with_quote(self->call, &excess);
}

bool perch_check_plan(struct perch_call *call,
	const struct perch_plan_request *request, const struct perch_plan *plan,
	struct perch_tx *out)
{
	CALL_SCOPE(call);
	struct checking self = {call};
	bool is_kept = take_request(&self, request) &&
		       write_transaction(call, plan, out);

	if (is_kept) {
		take_operations(&self, out);
		is_kept = check_operations(&self, plan) &&
			  check_prices(&self, request, plan);
	}
	/* A caller that ignores the error has nothing to sign. */
	if (!is_kept)
		out->op_count = 0;
	checking_free(&self);
	return is_kept;
}

/* ---- a stored transaction ---- */

/* Only the history shows a flight's other half after the flight has ended. */
static bool is_in_transaction(struct checking *self, const struct perch_id *id)
{
	struct past_changes history = {};

	if (bounds_acts_on(self->bounds, id))
		return true;
	if (!transitions_ask(self->call, id, &history)) {
		transitions_free(&history);
		return false;
	}

	/* A plan leaves out a flight that has the requested aircraft. */
	bool is_found =
		self->request.action == PLAN_REASSIGN &&
		strcmp(history.items[history.count - 1].reservation.aircraft,
			self->request.aircraft) == 0;
	for (size_t i = 0; i < history.count; i++) {
		const struct perch_reservation *then =
			&history.items[i].reservation;

		is_found |= then->has_pair &&
			    bounds_acts_on(self->bounds, &then->pair);
	}
	transitions_free(&history);
	return is_found || tx_file_refuse(self->call);
}

static bool is_same_plan(struct checking *self, const struct perch_tx *tx)
{
	take_operations(self, tx);
	self->bounds = bounds_new(&self->input);
	if (tx->mode != PERCH_ALL || !bounds_has_same_aim(self->bounds))
		return tx_file_refuse(self->call);

	for (size_t i = 0; i < self->request.selected_count; i++) {
		if (!is_in_transaction(self, &self->request.selected[i].id))
			return false;
	}
	return true;
}

bool perch_recall_plan(struct perch_call *call,
	const struct perch_plan_request *request, struct perch_tx *out)
{
	CALL_SCOPE(call);
	struct checking self = {call};
	struct signed_tx stored;

	if (call->file == NULL)
		return call_fail(call, PERCH_INVALID, "length",
			"the path of the transaction's file is empty");

	bool is_same = take_request(&self, request) &&
		       tx_file_read(call, &stored, out) &&
		       is_same_plan(&self, out);
	if (!is_same)
		out->op_count = 0;
	checking_free(&self);
	return is_same;
}
