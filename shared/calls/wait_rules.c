/* calls/wait_rules.c -- see wait_rules.h. */
#include "calls/wait_rules.h"

#include <stdio.h>
#include <string.h>

#include "calls/sighting.h"
#include "client/history.h"
#include "contract/refusal.h"
#include "plan/uncleared.h"

/* A landing has this flag after `end_flight`. */
enum { FLIGHT_ENDED = PERCH_PRESUMED };

static bool is_landing(const struct wait *self)
{
	return self->seen.movement == PERCH_ARRIVAL;
}

static bool is_code(const char *code, const char *word)
{
	return strcmp(code, word) == 0;
}

void wait_begin(struct wait *self, const struct perch_reservation *seen,
	const struct perch_patience *patience, struct wait_clock now)
{
	*self = (struct wait){.seen = *seen,
		.explain_at = now.steady + WAIT_RETRY_MS,
		.may_divert = patience->may_divert,
		.divert_after_ms = patience->divert_after_ms,
		.wishes.limit = patience->limit};
}

/* ---- the blocks ---- */

bool wait_has_changed(
	const struct wait *self, const struct perch_reservation *record)
{
	return self->has_record &&
	       (record == NULL || record->version != self->record.version ||
		       record->asked != self->record.asked);
}

static bool has_sent(const struct wait *self, const struct perch_op *op)
{
	for (size_t i = 0; i < self->sent_count && i < WAIT_SENT_MAX; i++) {
		const struct sent_move *move = &self->sent[i];

		if (move->version == op->version &&
			move->place.start == op->start &&
			strcmp(move->place.port, op->port) == 0 &&
			strcmp(move->place.pad, op->pad) == 0)
			return history_same_id(
				&op->reservation, &self->seen.id);
	}
	return false;
}

/* Take the result of a go-around that this wait has sent. */
static void arrive(struct wait *self, const struct perch_op *op,
	const struct perch_outcome *granted)
{
	struct diversion_wishes *wishes = &self->wishes;
	struct perch_reservation before = self->seen;
	uint64_t *budget = &wishes->limit.price;

	/* The booking has signed the alternate's price. */
	if (op->port[0] != '\0')
		*budget -= granted->price < *budget ? granted->price : *budget;
	sighting_update(&self->seen, granted, PERCH_WENT_AROUND);
	self->has_gone_around = true;
	self->has_asked = false;
	self->refusal[0] = '\0';

	/* Another aircraft may have taken the window first. */
	if (history_same_pad(&before, &self->seen) &&
		before.start == self->seen.start)
		return;

	self->has_diverted = true;
	if (wishes->left_count < DIVERSIONS_MAX) {
		struct diversion_place *left =
			&wishes->left[wishes->left_count++];

		memcpy(left->port, before.port, sizeof(left->port));
		memcpy(left->pad, before.pad, sizeof(left->pad));
	}
}

/* Return the code with which somebody else's operation ends the wait. */
static const char *ending_of(const struct wait *self, unsigned kind)
{
	if (kind == PERCH_OP_REASSIGN)
		return "reassigned";
	if (kind == PERCH_OP_GO_AROUND)
		return "moved";
	if (is_landing(self))
		return NULL;

	return kind == PERCH_OP_ABORT_TAKE_OFF      ? "aborted"
	       : kind == PERCH_OP_AMEND             ? "moved"
	       : kind == PERCH_OP_DECLARE_EMERGENCY ? "emergency"
	       : kind == PERCH_OP_REVOKE            ? "withdrawn"
						    : NULL;
}

static bool is_of_own_flight(const struct wait *self, const struct perch_id *id)
{
	const struct perch_reservation *record = &self->record;

	return history_same_id(id, &record->id) ||
	       (record->has_pair && history_same_id(id, &record->pair));
}

void wait_take_op(struct wait *self, const struct perch_op *op,
	const struct perch_outcome *outcome)
{
	unsigned kind = perch_op_newest(op->kind);

	if (outcome->code != REFUSAL_GRANTED || self->ending != NULL)
		return;

	if (kind == PERCH_OP_STOP_PAD)
		self->was_stopped |=
			strcmp(op->port, self->seen.port) == 0 &&
			(op->pad[0] == '\0' ||
				strcmp(op->pad, self->seen.pad) == 0);
	else if (kind == PERCH_OP_GO_AROUND && has_sent(self, op))
		arrive(self, op, outcome);
	else if (is_of_own_flight(self, &op->reservation))
		self->ending = ending_of(self, kind);
}

const char *wait_end_blocks(struct wait *self,
	const struct perch_reservation *record, uint64_t height)
{
	bool was_stopped = self->was_stopped;

	self->height = height;
	self->was_stopped = false;
	if (self->ending != NULL || is_landing(self) || record == NULL ||
		record->state != PERCH_CONFIRMED)
		return self->ending;

	/* A movement of the aircraft, or a clearance that has expired, also
	 * ends the request. */
	return self->record.asked != 0 && record->asked == 0 && !was_stopped
		       ? "withdrawn"
		       : NULL;
}

/* ---- the record ---- */

const char *wait_check_present(
	const struct wait *self, const struct perch_reservation *present)
{
	/* A request would recall an unidentified landing. */
	if (reservation_has_landed(present))
		return "landed";
	if (present->state > PERCH_WAITLISTED)
		return "ended";
	if (!history_same_pad(present, &self->seen))
		return "moved";
	return present->state == PERCH_WAITLISTED ? "state" : NULL;
}

/* A request with the present version would undo a go-around. The end of the
 * window raises the version, too. */
static bool may_hide_go_around(
	const struct wait *self, const struct perch_reservation *record)
{
	return is_landing(self) && (record->flags & PERCH_WENT_AROUND) != 0 &&
	       record->version > self->seen.version;
}

bool wait_needs_history(
	const struct wait *self, const struct perch_reservation *record)
{
	return may_hide_go_around(self, record) &&
	       (self->seen.flags & PERCH_WENT_AROUND) != 0;
}

static bool has_later_go_around(
	const struct wait *self, const struct past_changes *history)
{
	for (size_t i = 0; i < history->count; i++) {
		const struct perch_transition *change = &history->items[i];

		if (perch_op_newest(change->cause) == PERCH_OP_GO_AROUND &&
			change->reservation.version > self->seen.version)
			return true;
	}
	return false;
}

const char *wait_check_first(const struct wait *self,
	const struct perch_reservation *record,
	const struct past_changes *history)
{
	bool is_cleared = record->state == PERCH_CLEARED;

	if (is_cleared && record->movement != self->seen.movement)
		return "state";
	/* A clearance raises the version, too. */
	if (!is_landing(self) &&
		record->version > self->seen.version + is_cleared)
		return "version";
	if (wait_needs_history(self, record))
		return has_later_go_around(self, history) ? "moved" : NULL;
	return may_hide_go_around(self, record) ? "moved" : NULL;
}

const char *wait_take_record(struct wait *self,
	const struct perch_reservation *record, uint64_t height,
	const struct perch_pad *pad, struct wait_clock now)
{
	unsigned movement = self->seen.movement;

	if (!self->has_record)
		self->first_height = height;
	/* Only the time in the air counts, and a diversion would end an
	 * emergency. */
	if (!self->has_record ||
		(record->flags & (PERCH_AIRBORNE | PERCH_EMERGENCY)) !=
			PERCH_AIRBORNE)
		self->divert_at = now.steady + self->divert_after_ms;

	self->has_record = true;
	self->seen = self->record = *record;
	self->seen.movement = movement;
	self->height = height;
	/* A stop ends a request to take off: ask right after the stop. */
	if (!is_landing(self) && pad->stops_count > 0)
		self->has_asked = false;

	if (record->state == PERCH_CLEARED)
		return record->movement == movement ? NULL : "state";
	if (is_landing(self) && (record->flags & FLIGHT_ENDED) != 0)
		return "ended";
	return record->state == PERCH_CONFIRMED ||
			       (is_landing(self) &&
				       record->state == PERCH_CONTINGENT)
		       ? NULL
		       : "state";
}

/* ---- requests ---- */

static bool has_waited(
	const struct wait *self, time_ms pause_ms, struct wait_clock now)
{
	return !self->has_asked || now.steady >= self->asked_at + pause_ms;
}

bool wait_should_ask(const struct wait *self, const struct perch_pad *pad,
	struct wait_clock now)
{
	const struct perch_reservation *record = &self->record;
	bool is_open = uncleared_is_asking(record);

	if ((record->flags & PERCH_EMERGENCY) != 0) /* its request stays open */
		return false;
	if (!is_landing(self))
		return pad->stops_count == 0 &&
		       has_waited(self, is_open ? WAIT_RENEW_MS : WAIT_RETRY_MS,
			       now);
	if (!is_open || record->end - now.wall < WAIT_WINDOW_LEFT_MS)
		return has_waited(self, WAIT_RETRY_MS, now);

	/* A request before the window moves it forward, once the pad is free.
	 */
	return now.wall < record->start && has_waited(self, WAIT_RENEW_MS, now);
}

void wait_will_ask(struct wait *self, struct wait_clock now)
{
	self->has_asked = true;
	self->asked_at = now.steady;
	self->refusal[0] = '\0';
}

void wait_has_asked(struct wait *self, const struct perch_reservation *asked)
{
	self->seen = *asked;
	/* No record has this time, so a change that ends the request before the
	 * next read shows there. */
	self->record.asked = -1;
}

bool wait_is_passing(const char *code)
{
	return is_code(code, "expired") || is_code(code, "pad_closed") ||
	       is_code(code, "slot_taken") || is_code(code, "state") ||
	       is_code(code, "moved") || is_code(code, "pad_stopped") ||
	       is_code(code, "version");
}

bool wait_take_refusal(struct wait *self, const char *code)
{
	/* The next read explains these better. */
	if (!is_code(code, "moved") && !is_code(code, "pad_stopped") &&
		!is_code(code, "version"))
		snprintf(self->refusal, sizeof(self->refusal), "%s", code);
	return wait_is_passing(code);
}

/* ---- the status ---- */

bool wait_should_explain(const struct wait *self, struct wait_clock now)
{
	return self->record.asked != 0 && now.steady >= self->explain_at;
}

void wait_take_explanation(
	struct wait *self, unsigned refusal, struct wait_clock now)
{
	self->explain_at = now.steady + WAIT_RETRY_MS;
	snprintf(self->refusal, sizeof(self->refusal), "%s",
		refusal != REFUSAL_GRANTED ? perch_refusal_name(refusal) : "");
}

void wait_status(const struct wait *self, const struct perch_schedule *schedule,
	struct wait_clock now, struct perch_request_status *out)
{
	struct perch_reservation flight = self->record;
	bool is_refused = flight.asked == 0 && self->refusal[0] != '\0';

	flight.movement = self->seen.movement;
	request_status_explain(out,
		is_refused ? PERCH_REQUEST_CLOSED : PERCH_REQUEST_OPEN,
		self->refusal, &flight, schedule, now.wall);
}

/* ---- diversions ---- */

bool wait_begin_search(struct wait *self, struct wait_clock now)
{
	unsigned flags =
		self->record.flags & (PERCH_AIRBORNE | PERCH_EMERGENCY);

	/* Pads that never clear must not make a flight pay again and again. */
	if (!self->may_divert || flags != PERCH_AIRBORNE ||
		now.steady < self->divert_at ||
		self->wishes.left_count == DIVERSIONS_MAX)
		return false;

	self->divert_at = now.steady + WAIT_RETRY_MS;
	/* A port's rule, such as one about the wind, holds for its other pads.
	 */
	self->wishes.must_leave_port = is_code(self->refusal, "port_rule");
	return true;
}

void wait_will_divert(struct wait *self, const struct diversion_place *place)
{
	self->sent[self->sent_count++ % WAIT_SENT_MAX] =
		(struct sent_move){self->seen.version, *place};
}

/* The way to the new pad, and the time until its window, do not count. */
void wait_resume(struct wait *self, struct wait_clock now)
{
	time_ms pause_ms = self->divert_after_ms;

	if (self->seen.start > now.wall)
		pause_ms += self->seen.start - now.wall;
	self->divert_at = now.steady +
			  (pause_ms > WAIT_RETRY_MS ? pause_ms : WAIT_RETRY_MS);
	self->has_diverted = false;
}
