/* calls/request_status.c -- see request_status.h. */
#include "calls/request_status.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "calls/block_range.h"
#include "calls/reservation.h"
#include "client/convert.h"
#include "client/history.h"
#include "contract/refusal.h"
#include "plan/uncleared.h"

enum { BLOCKS_BACK = 512 };

/* ---- texts ---- */

static const struct {
	const char *code, *text;
} request_texts[] = {
	{"none", "no clearance was requested"},
	{"waiting", "the port has not answered yet"},
	{"cleared", "the port has answered with a clearance"},
	{"stopped", "a stop of the pad has ended the request; request a "
		    "clearance again"},
	{"aborted", "the operator has aborted the take-off"},
	{"contingent", "the flight did not go as planned"},
	{"ended", "the reservation has ended"},
	{"moved",
		"the window or the pad has changed; request a clearance again"},
	{"reassigned", "the flight was reassigned to another aircraft; request "
		       "a clearance again"},
	{"movement", "the aircraft has taken off or landed since the request; "
		     "request a clearance again"},
	{"withdrawn", "the request or its clearance has ended; check the "
		      "aircraft, and request a clearance again"},
	{"emergency", "the flight is in an emergency; wait for the clearance "
		      "of its landing"},
	{"landed", "the port has reported the landing; if the aircraft is "
		   "still in the air, call recall_landing(), or declare an "
		   "emergency"},
};

static const char *request_text(const char *code)
{
	for (size_t i = 0; i < sizeof(request_texts) / sizeof(*request_texts);
		i++) {
		if (strcmp(request_texts[i].code, code) == 0)
			return request_texts[i].text;
	}
	for (unsigned refusal = 1; refusal <= REFUSAL_LAST; refusal++) {
		if (strcmp(perch_refusal_name(refusal), code) == 0)
			return perch_refusal_text(refusal, "en");
	}
	return perch_err_text(
		(enum perch_err)err_from_name(view_text(code), ERR_TIMEOUT));
}

const char *perch_request_state_name(enum perch_request_state state)
{
	return state == PERCH_REQUEST_OPEN     ? "open"
	       : state == PERCH_REQUEST_CLOSED ? "closed"
					       : "none";
}

bool request_fail_closed(struct perch_call *call, const char *code)
{
	return call_fail(call, PERCH_REFUSED, code, "%s", request_text(code));
}

void request_status_set(struct perch_request_status *out,
	enum perch_request_state state, const char *code)
{
	*out = (struct perch_request_status){state};
	snprintf(out->code, sizeof(out->code), "%s", code);
	snprintf(out->text, sizeof(out->text), "%s", request_text(code));
}

[[gnu::format(printf, 2, 3)]] static void add_to_text(
	struct perch_request_status *status, const char *format, ...)
{
	size_t used = strlen(status->text);
	va_list arguments;

	va_start(arguments);
	vsnprintf(status->text + used, sizeof(status->text) - used, format,
		arguments);
	va_end(arguments);
}

static void add_time_of_day(struct perch_request_status *status, time_ms time)
{
	int seconds = (int)(time / 1000 % 86400);

	add_to_text(status, "%02d:%02d:%02d UTC", seconds / 3600,
		seconds / 60 % 60, seconds % 60);
}

static void set_stopped(struct perch_request_status *out,
	enum perch_request_state state, const struct perch_pad *pad)
{
	*out = (struct perch_request_status){
		state, "stopped", "the port has stopped the pad: "};
	out->pad.stops_count = pad->stops_count;

	for (size_t i = 0; i < pad->stops_count; i++) {
		char reason[sizeof(pad->stops[i].reason)];

		out->pad.stops[i] = pad->stops[i];
		convert_printable(reason, sizeof(reason),
			view_text(pad->stops[i].reason));
		add_to_text(out, "%s%s (since ", i > 0 ? "; " : "", reason);
		add_time_of_day(out, pad->stops[i].since);
		add_to_text(out, ")");
	}
}

static void set_locked(struct perch_request_status *out,
	enum perch_request_state state, const struct perch_pad *pad)
{
	const struct perch_lock *lock = pad->lock;

	*out = (struct perch_request_status){state, "locked"};
	memcpy(out->pad.name, pad->name, sizeof(pad->name));
	out->pad.lock_count = 1;
	*out->pad.lock = *lock;

	add_to_text(out, "the pad's group is locked for %s on pad %s",
		lock->aircraft, pad->name);
	if (lock->withdrawn == 0) {
		add_to_text(out, ", which is cleared until ");
		add_time_of_day(out, lock->until);
		return;
	}
	add_to_text(out, ", whose clearance ended at ");
	add_time_of_day(out, lock->withdrawn);
	add_to_text(out, ". The port must report that this aircraft is no "
			 "longer moving; if that takes minutes, call the port");
}

/* ---- open requests ---- */

void request_status_explain(struct perch_request_status *out,
	enum perch_request_state state, const char *code,
	const struct perch_reservation *flight,
	const struct perch_schedule *schedule, time_ms now)
{
	struct uncleared_reason reason = uncleared_obstacle(
		&(struct uncleared_question){flight, now, &schedule->proof.port,
			.reservations = schedule->reservations,
			.count = schedule->count});
	unsigned refusal = uncleared_refusal(&reason);

	/* A stop ends a request to take off, but not one to land. */
	if (refusal == REFUSAL_PAD_STOPPED)
		set_stopped(out,
			flight->movement == PERCH_DEPARTURE
				? PERCH_REQUEST_CLOSED
				: state,
			reason.pad);
	else if (refusal == REFUSAL_LOCKED)
		set_locked(out, state, reason.pad);
	else if (refusal != REFUSAL_GRANTED)
		request_status_set(out, state, perch_refusal_name(refusal));
	/* The port's record shows that these obstacles are over. */
	else if (code[0] == '\0' || strcmp(code, "locked") == 0 ||
		 strcmp(code, "pad_stopped") == 0)
		request_status_set(out, state, "waiting");
	else
		request_status_set(out, state, code);
}

struct clear_reader {
	struct clear_search *search;
	const struct perch_reservation *flight;
};

static void take_clear(void *context, const struct perch_op *op,
	const struct perch_outcome *outcome)
{
	const struct clear_reader *reader = context;
	struct clear_search *search = reader->search;

	if (op->kind != PERCH_OP_CLEAR || !uncleared_is_answer(outcome->code) ||
		!history_same_id(&op->reservation, &reader->flight->id) ||
		op->nonce < reader->flight->nonce ||
		op->body.size > sizeof(search->body))
		return;
	search->outcome = *outcome;
	search->outcome.details = (struct perch_bytes){0};
	search->size = op->body.size;
	memcpy(search->body, op->body.data, op->body.size);
}

static uint64_t higher_of(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

bool clear_search_run(struct perch_call *call, struct clear_search *search,
	const struct perch_reservation *flight)
{
	CALL_SCOPE(call);
	struct perch_event event;
	uint64_t request;

	search->outcome = (struct perch_outcome){0};
	if (!call_await_quickest(call,
		    perch_ask_head(call->client, false, &request), &request,
		    &event))
		return false;

	const struct perch_head *head = event.head;
	struct block_span range = {
		higher_of(search->height, higher_of(head->first_height, 1)),
		head->final_height, head->time - UNCLEARED_REFUSAL_MS,
		take_clear, &(struct clear_reader){search, flight}};

	range.next = higher_of(range.next, flight->height);
	if (range.next + BLOCKS_BACK < range.last)
		range.next = range.last - BLOCKS_BACK;
	/* A repeated request keeps its nonce, so only the time shows what has
	 * answered it. */
	if (range.since < flight->asked)
		range.since = flight->asked;

	bool is_read = block_range_read(call, &range);
	search->height = range.next;
	return is_read;
}

/* ---- closed requests ---- */

/* `change` is the first one after which the request is not open. */
static const char *closed_by(const struct perch_transition *change,
	const struct perch_reservation *before)
{
	const struct perch_reservation *after = &change->reservation;
	unsigned cause = perch_op_newest(change->cause);

	if (cause == PERCH_OP_ABORT_TAKE_OFF)
		return "aborted";
	if (cause == PERCH_OP_REASSIGN)
		return "reassigned";
	if (cause == PERCH_OP_STOP_PAD)
		return "stopped";
	if (change->to == PERCH_CLEARED || change->to == PERCH_CONTINGENT)
		return perch_state_name(change->to);
	if (after->asked != 0)
		return "ended";
	if (cause == PERCH_OP_AMEND || !history_same_pad(after, before) ||
		after->start != before->start || after->end != before->end)
		return "moved";
	return "movement";
}

static const char *find_closing(
	const struct past_changes *history, uint64_t nonce)
{
	for (size_t i = 0; i < history->count; i++) {
		const struct perch_transition *change = &history->items[i];

		if (change->reservation.nonce == nonce &&
			!uncleared_is_asking(&change->reservation))
			return closed_by(change,
				&history->items[i > 0 ? i - 1 : 0].reservation);
	}
	return "movement";
}

bool request_read_closed(struct perch_call *call,
	const struct perch_reservation *flight, const char **code)
{
	CALL_SCOPE(call);
	struct past_changes history = {0};
	bool is_read = transitions_ask(call, &flight->id, &history);

	if (is_read)
		*code = find_closing(&history, flight->nonce);
	transitions_free(&history);
	return is_read;
}

/* ---- the call ---- */

static bool read_open(struct perch_call *call,
	const struct perch_reservation *flight,
	const struct perch_schedule *schedule, struct perch_request_status *out)
{
	struct clear_search search = {0};

	request_status_explain(
		out, PERCH_REQUEST_OPEN, "", flight, schedule, perch_now());
	if (strcmp(out->code, "waiting") != 0)
		return true;

	if (!clear_search_run(call, &search, flight))
		return false;
	if (search.outcome.code != REFUSAL_GRANTED)
		request_status_explain(out, PERCH_REQUEST_OPEN,
			perch_refusal_name(search.outcome.code), flight,
			schedule, perch_now());
	return true;
}

static bool read_closed(struct perch_call *call,
	const struct perch_reservation *flight,
	const struct perch_schedule *schedule, struct perch_request_status *out)
{
	const struct perch_pad *pad = perch_schedule_pad(schedule, flight->pad);
	const char *code;

	/* The history must not be older than the record. */
	call_note_height(call, schedule->proof.height);
	if (!request_read_closed(call, flight, &code))
		return false;

	/* A stop also withdraws a clearance. */
	if (flight->state == PERCH_CONFIRMED && pad != NULL &&
		pad->stops_count > 0 &&
		(strcmp(code, "stopped") == 0 || strcmp(code, "cleared") == 0))
		set_stopped(out, PERCH_REQUEST_CLOSED, pad);
	else
		request_status_set(out, PERCH_REQUEST_CLOSED, code);
	return true;
}

/* Read a reservation and, if it is live, its port after the same block. */
static bool read_with_port(struct perch_call *call, const struct perch_id *id,
	struct perch_reservation *flight, struct perch_schedule *schedule)
{
	do {
		if (!perch_read_reservation(call, id, flight))
			return false;
		if (!reservation_is_live(flight))
			return true;
		if (!perch_read_window(call, flight->port, flight->start,
			    flight->start + 1, schedule))
			return false;

		const struct perch_reservation *proved =
			perch_schedule_find(schedule, id);
		if (proved != NULL) {
			*flight = *proved;
			return true;
		}
		call_fail(call, PERCH_NO_ANSWER, "behind",
			"the reservation has just moved; try again");
	} while (call_may_retry(call));
	return false;
}

bool perch_read_request(struct perch_call *call, const struct perch_id *id,
	struct perch_request_status *out)
{
	CALL_SCOPE(call);
	struct perch_schedule schedule = {0};
	struct perch_reservation flight;
	bool is_read = read_with_port(call, id, &flight, &schedule);

	if (is_read && uncleared_is_asking(&flight))
		is_read = read_open(call, &flight, &schedule, out);
	else if (is_read && flight.nonce != 0)
		is_read = read_closed(call, &flight, &schedule, out);
	else if (is_read)
		request_status_set(out, PERCH_REQUEST_NONE, "none");
	perch_schedule_free(&schedule);
	return is_read;
}
