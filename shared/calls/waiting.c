/* calls/waiting.c -- renews a request until the port clears it. This file reads
 * and sends; wait_rules.h has the decisions.
 */
#include <perch/booking.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/block_range.h"
#include "calls/exchange.h"
#include "calls/wait_rules.h"
#include "clock/clock.h"
#include "contract/refusal.h"

/* Longer times mean "never", and must not overflow. */
static const time_ms patience_ms_max = INT64_MAX / 4;

struct perch_waiting {
	struct wait rules;
	bool leaves_early;
	char aircraft[PERCH_NAME_MAX + 1];
	time_ms deadline; /* steady */

	struct perch_schedule schedule;
	bool has_polled;
	time_ms polled_at;
	bool is_current; /* the last poll has ended with a record */
	bool has_status;
	struct perch_request_status status; /* as it was last reported */
};

enum poll_result {
	POLL_FAILED,
	POLL_QUIET,
	POLL_STATUS,
	POLL_DIVERTED,
	POLL_CLEARED
};

static struct wait_clock wait_now(void)
{
	return (struct wait_clock){perch_now(), clock_monotonic()};
}

/* ---- reading ---- */

/* Fail if the rules have returned the code that ends the wait. */
static bool goes_on(struct perch_call *call, const char *ending,
	const struct perch_reservation *present)
{
	if (ending == NULL)
		return true;
	if (strcmp(ending, "state") != 0)
		return request_fail_closed(call, ending);
	if (present->state == PERCH_CLEARED)
		return call_fail(call, PERCH_REFUSED, ending,
			"the reservation is cleared for the other movement");
	return call_fail(call, PERCH_REFUSED, ending,
		"the reservation is %s, not confirmed",
		perch_state_name(present->state));
}

static void take_wait_op(void *context, const struct perch_op *op,
	const struct perch_outcome *outcome)
{
	wait_take_op(context, op, outcome);
}

/* Find the causes of a change. After a failure, all blocks are read again. */
static bool follow_blocks(struct perch_call *call, struct wait *rules,
	const struct perch_reservation *record, uint64_t height)
{
	CALL_SCOPE(call);
	struct wait next = *rules;

	if (!block_range_read(call, &(struct block_span){rules->height + 1,
					    height, 0, take_wait_op, &next}))
		return false;
	*rules = next;
	return goes_on(call, wait_end_blocks(rules, record, height), record);
}

static bool check_first(struct perch_call *call, const struct wait *rules,
	const struct perch_reservation *record)
{
	CALL_SCOPE(call);
	[[gnu::cleanup(transitions_free)]] struct past_changes history = {0};

	return (!wait_needs_history(rules, record) ||
		       transitions_ask(call, &record->id, &history)) &&
	       goes_on(call, wait_check_first(rules, record, &history), record);
}

/* The port does not have the reservation in its last window. */
static bool find_elsewhere(struct perch_call *call, struct wait *rules)
{
	struct perch_reservation present;

	if (!perch_read_reservation(call, &rules->seen.id, &present) ||
		!goes_on(call, wait_check_present(rules, &present), &present))
		return false;
	rules->seen.start = present.start;
	return true;
}

/* Prove the reservation, and fail if somebody has decided otherwise. `pad`
 * stays NULL if the reservation must be read at another place or time. */
static bool read_record(struct perch_call *call, struct perch_waiting *self,
	const struct perch_pad **pad)
{
	struct wait *rules = &self->rules;
	const struct perch_reservation *seen = &rules->seen;

	if (!perch_read_window(call, seen->port, seen->start, seen->start + 1,
		    &self->schedule))
		return false;
	const struct perch_reservation *record =
		perch_schedule_find(&self->schedule, &seen->id);
	uint64_t height = self->schedule.proof.height;

	rules->has_gone_around = false;
	if (wait_has_changed(rules, record) &&
		!follow_blocks(call, rules, record, height))
		return false;
	if (rules->has_gone_around)
		return true;
	if (record == NULL)
		return find_elsewhere(call, rules);

	if (!goes_on(call, wait_check_present(rules, record), record) ||
		(!rules->has_record && !check_first(call, rules, record)))
		return false;
	*pad = perch_schedule_pad(&self->schedule, record->pad);
	if (*pad == NULL)
		return call_fail(call, PERCH_UNPROVED, "root",
			"the port lacks the pad of the reservation");
	return goes_on(call,
		wait_take_record(rules, record, height, *pad, wait_now()),
		record);
}

/* ---- sending ---- */

static bool renew_request(struct perch_call *call, struct perch_waiting *self)
{
	struct wait *rules = &self->rules;
	struct wait_clock now = wait_now();
	struct perch_request request = {&rules->seen,
		.leaves_early =
			self->leaves_early && now.wall < rules->seen.start,
		.aircraft = self->aircraft};
	struct perch_reservation asked;

	wait_will_ask(rules, now);
	if (!perch_ask_clearance(call, &request, &asked))
		return call->error.kind == PERCH_REFUSED &&
		       wait_take_refusal(rules, call->error.code);
	wait_has_asked(rules, &asked);
	return true;
}

static bool find_refusal(struct perch_call *call, struct wait *rules)
{
	struct clear_search search = {.height = rules->first_height};

	if (!clear_search_run(call, &search, &rules->record))
		return false;
	wait_take_explanation(rules, search.outcome.code, wait_now());
	return true;
}

static bool try_diversion(struct perch_call *call, struct wait *rules)
{
	/* No newer version will do: the next read must find its cause. */
	struct sighting seen = {SIGHTING_STATED, rules->seen};
	struct diversion_place place;

	/* The aircraft is waiting, although no receipt shows its request. */
	seen.reservation.asked = rules->record.asked;
	if (!diversion_find(
		    call, &seen.reservation, NULL, &rules->wishes, &place))
		return call_is_refused(call, "no_place");

	wait_will_divert(rules, &place);
	return exchange_go_around(&(struct exchange){call}, &seen,
		       &(struct perch_place){
			       place.port, place.pad, place.start, place.end},
		       &rules->wishes.limit, 0) ||
	       (call->error.kind == PERCH_REFUSED &&
		       wait_is_passing(call->error.code));
}

/* ---- one round ---- */

static bool is_same_status(const struct perch_request_status *a,
	const struct perch_request_status *b)
{
	for (size_t i = 0; i < a->pad.stops_count; i++) {
		if (a->pad.stops[i].number != b->pad.stops[i].number)
			return false;
	}
	return a->state == b->state && strcmp(a->code, b->code) == 0 &&
	       strcmp(a->text, b->text) == 0 &&
	       a->pad.lock->number == b->pad.lock->number;
}

static enum poll_result report(
	struct perch_waiting *self, const struct perch_request_status *status)
{
	if (self->has_status && is_same_status(status, &self->status))
		return POLL_QUIET;
	self->has_status = true;
	self->status = *status;
	return POLL_STATUS;
}

/* An outage is reported once, and does not end the wait. */
static enum poll_result on_failure(
	struct perch_call *call, struct perch_waiting *self)
{
	const struct perch_error *error = &call->error;
	bool has_record = self->rules.has_record;
	struct perch_request_status status = {
		has_record ? PERCH_REQUEST_OPEN : PERCH_REQUEST_NONE,
		"no_answer"};

	if (error->kind != PERCH_NO_ANSWER && error->kind != PERCH_NOT_SENT &&
		error->kind != PERCH_OUTCOME_UNKNOWN)
		return POLL_FAILED;
	call->transaction_size = 0;
	if (strcmp(self->status.code, status.code) == 0)
		return POLL_QUIET;

	snprintf(status.text, sizeof(status.text), "%.700s%s", error->text,
		has_record ? ""
			   : ". Nothing was requested yet; request_clearance() "
			     "needs no evaluator");
	return report(self, &status);
}

static enum poll_result poll_once(
	struct perch_call *call, struct perch_waiting *self)
{
	struct wait *rules = &self->rules;
	const struct perch_pad *pad = NULL;
	struct perch_request_status status;

	self->has_polled = true;
	self->polled_at = clock_monotonic();
	if (!read_record(call, self, &pad))
		return on_failure(call, self);
	if (pad == NULL)
		return rules->has_diverted ? POLL_DIVERTED : POLL_QUIET;
	if (rules->record.state == PERCH_CLEARED)
		return POLL_CLEARED;

	if (wait_should_ask(rules, pad, wait_now())) {
		if (!renew_request(call, self))
			return on_failure(call, self);
	} else if (wait_should_explain(rules, wait_now()) &&
		   !find_refusal(call, rules)) {
		return on_failure(call, self);
	}

	self->is_current = true;
	wait_status(rules, &self->schedule, wait_now(), &status);
	return report(self, &status);
}

static bool await_poll(
	struct perch_call *call, const struct perch_waiting *self)
{
	CALL_SCOPE(call);
	time_ms now = clock_monotonic();

	if (now >= self->deadline)
		return call_fail(call, PERCH_NO_ANSWER, "timeout",
			"no clearance has arrived in time. The request may "
			"still be open%s",
			self->rules.seen.movement == PERCH_ARRIVAL
				? ""
				: ", so the aircraft may start: call abort()");
	return call_pause(call, self->polled_at + WAIT_READ_MS - now);
}

/* A diversion follows the status of its poll, so the caller learns the cause
 * first, and can end the wait instead. */
static enum poll_result advance(
	struct perch_call *call, struct perch_waiting *self)
{
	bool is_current = self->is_current;

	self->is_current = false;
	if (is_current && wait_begin_search(&self->rules, wait_now())) {
		if (!try_diversion(call, &self->rules))
			return on_failure(call, self);

		/* Even a wait that is over must report where it has moved. But
		 * a slow search must not follow another without a look at the
		 * deadline. */
		enum poll_result result = poll_once(call, self);
		self->is_current = false;
		return result;
	}
	if (self->has_polled && !await_poll(call, self))
		return POLL_FAILED;
	return poll_once(call, self);
}

/* ---- the calls ---- */

static bool check_patience(struct perch_call *call,
	const struct perch_patience *patience, unsigned movement)
{
	if (patience->may_divert &&
		(movement != PERCH_ARRIVAL || patience->divert_after_ms < 0 ||
			patience->divert_after_ms > patience_ms_max))
		return call_fail(call, PERCH_INVALID, "value",
			"divert_after: only a landing can divert, and the time "
			"must not be negative or too large");

	/* A wrong limit fails now, and not when the aircraft must divert. */
	struct perch_tx tx;
	perch_tx_start(&tx, PERCH_ALL);
	enum perch_err err = perch_tx_go_around(
		&tx, &(struct perch_go_around){&tx.id,
			     .price_max = patience->limit.price,
			     .hourly_max = patience->limit.hourly,
			     .currency = patience->limit.currency});
	return err == PERCH_OK || call_fail_with(call, err);
}

bool perch_waiting_open(struct perch_call *call,
	const struct perch_request *request,
	const struct perch_patience *patience, struct perch_waiting **out)
{
	static const struct perch_patience endless;
	struct sighting seen = sighting_of(request->seen);
	char aircraft[PERCH_NAME_MAX + 1];

	patience = patience != NULL ? patience : &endless;
	enum perch_err err = perch_aircraft_id(
		aircraft, request->aircraft != NULL ? request->aircraft : "");
	if (err != PERCH_OK)
		return call_fail_with(call, err);
	if (!exchange_prepare_request(
		    &(struct exchange){call}, &seen, request) ||
		!check_patience(call, patience, seen.reservation.movement))
		return false;

	struct perch_waiting *self = calloc(1, sizeof(*self));
	CHECK(self != NULL);
	wait_begin(&self->rules, &seen.reservation, patience, wait_now());
	self->leaves_early = request->leaves_early;
	memcpy(self->aircraft, aircraft, sizeof(aircraft));
	self->deadline =
		patience->has_timeout && patience->timeout_ms < patience_ms_max
			? clock_monotonic() + patience->timeout_ms
			: INT64_MAX;
	*out = self;
	return true;
}

bool perch_waiting_next(struct perch_call *call, struct perch_waiting *waiting,
	struct perch_news *out)
{
	enum poll_result result;

	if (waiting->rules.has_diverted)
		wait_resume(&waiting->rules, wait_now());
	do
		result = advance(call, waiting);
	while (result == POLL_QUIET);

	if (result == POLL_FAILED)
		return false;
	*out = (struct perch_news){result == POLL_CLEARED ? PERCH_NEWS_CLEARED
				   : result == POLL_DIVERTED
					   ? PERCH_NEWS_DIVERTED
					   : PERCH_NEWS_STATUS,
		waiting->rules.seen, waiting->status};
	return true;
}

void perch_waiting_close(struct perch_waiting **waiting)
{
	if (*waiting != NULL)
		perch_schedule_free(&(*waiting)->schedule);
	free(*waiting);
	*waiting = NULL;
}
