/* lab/naive/day.c -- see day.h. Also the operations abort_take_off,
 * leave_early, end_flight and parked.
 */
#include "day.h"

#include <string.h>

#include "aircraft.h"
#include "bill.h"
#include "change.h"
#include "decide.h"
#include "fees.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "lock.h"
#include "terms.h"
#include "units.h"
#include "window.h"
#include "wire/aircraft_id.h"

static bool is_for(const struct naive_entry *entry, struct view aircraft)
{
	struct aircraft_id id;

	return aircraft.size > 0 && view_equal(view_text(entry->aircraft),
					    aircraft_id_or_text(&id, aircraft));
}

static time_ms buffers_of(const struct naive *naive, size_t port)
{
	const struct record_port *record = &naive->genesis->ports[port];

	return (time_ms)(record->before + record->after);
}

struct naive_entry *naive_find_stay(
	struct naive *naive, struct view aircraft, size_t port, size_t pad)
{
	struct naive_entry *last = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (naive_is_on_pad(at) && at->port == port && at->pad == pad &&
			is_for(at, aircraft) &&
			(last == NULL || at->start > last->start))
			last = at;
	}
	return last;
}

const struct naive_entry *naive_turnaround(
	struct naive *naive, const struct naive_entry *landing)
{
	const struct naive_entry *next = naive_next_plan(naive, landing);

	if (naive->protocol.version >= 2 && next != NULL &&
		next->movement != 2 && next->port == landing->port &&
		next->pad == landing->pad &&
		next->start - landing->end <=
			buffers_of(naive, landing->port) &&
		next->end > naive->now)
		return next;
	return NULL;
}

void naive_outlast(struct naive *naive, struct naive_entry *stay)
{
	const struct naive_entry *next = naive_turnaround(naive, stay);

	naive_set(stay, RESERVATION_OVERSTAY);
	if (next == NULL)
		return;

	stay->state = RESERVATION_OCCUPIED;
	stay->until = naive->now + 15 * MINUTE;
	if (stay->until > next->end)
		stay->until = next->end;
}

bool naive_has_landed_for(
	const struct naive *naive, const struct naive_entry *take_off)
{
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (strcmp(at->aircraft, take_off->aircraft) == 0 &&
			key_equal(&at->owner, &take_off->owner) &&
			at->port == take_off->port && at->movement != 1 &&
			(naive_is_on_pad(at) ||
				at->state == RESERVATION_CONTINGENT))
			return true;
	}
	return false;
}

struct naive_entry *naive_first_plan(struct naive *naive, struct view aircraft)
{
	struct naive_entry *first = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (!is_for(at, aircraft))
			continue;
		if (naive->protocol.version >= 3 && at->movement == 2 &&
			!at->seen &&
			!naive_has_aircraft(naive, at->aircraft, &at->owner))
			continue;
		if (at->airborne)
			return NULL;
		if (at->state <= RESERVATION_CLEARED &&
			(first == NULL || at->start < first->start ||
				(at->start == first->start &&
					memcmp(&at->id, &first->id, ID_SIZE) <
						0)))
			first = at;
	}
	return first;
}

struct naive_entry *naive_next_take_off(
	struct naive *naive, struct view aircraft, size_t port)
{
	struct naive_entry *first = naive_first_plan(naive, aircraft);

	if (naive->protocol.version < 2 || first == NULL ||
		first->movement == 2 ||
		(first->movement == 0 && naive_landing(naive, first) == NULL) ||
		first->unreported || first->port != port ||
		first->start - naive->now > 3 * HOUR)
		return NULL;
	return first;
}

struct naive_entry *naive_lapsed_take_off(struct naive *naive,
	struct view aircraft, size_t port, size_t pad, time_ms time)
{
	struct naive_entry *last = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (is_for(at, aircraft) && at->port == port &&
			at->pad == pad && at->unreported &&
			at->state == RESERVATION_CONFIRMED &&
			at->until <= time &&
			(last == NULL || at->start > last->start))
			last = at;
	}
	return naive->protocol.version >= 2 ? last : NULL;
}

bool naive_is_first_leg(
	struct naive *naive, const struct naive_entry *take_off, size_t pad)
{
	const struct naive_registration *known =
		naive_registration(naive, take_off->aircraft);

	for (size_t i = 0; i < naive->count; i++) {
		if (naive_is_on_pad(&naive->list[i]) &&
			strcmp(naive->list[i].aircraft, take_off->aircraft) ==
				0)
			return false;
	}
	return take_off->pad == pad &&
	       (known == NULL || key_equal(&known->hirer, &(struct key){{0}}));
}

static bool begin_earlier(struct naive *naive, struct naive_entry *self,
	time_ms ahead, time_ms end)
{
	struct naive_window to = {
		self->port, self->pad, self->start - ahead, end};
	bool is_available =
		naive_leaves_first(naive, self, &to)
			? naive_is_open(naive, &to) &&
				  !naive_busy(naive, self, &to,
					  naive_may_overlap(naive, self))
			: naive_can_move(naive, self, &to, NULL);

	if (self->state != RESERVATION_CONFIRMED || ahead <= 0 ||
		to.end - to.start > DAY ||
		!naive_may_last(naive, self, to.end - to.start) ||
		!is_available || !naive_may_move(naive, self, &to))
		return false;
	naive_party(naive, &self->owner)->emergencies +=
		naive_is_early_and_dearer(naive, self, &to, self->start);
	naive_fees_advance(naive, self,
		end == self->end
			? NULL
			: naive_find_stay(naive, view_text(self->aircraft),
				  self->port, self->pad),
		&to);
	naive_move(naive, self, &to, RESERVATION_CONFIRMED);
	return true;
}

void naive_arrive_early(struct naive *naive, struct naive_entry *self)
{
	const struct record_party *controller = naive_party(
		naive, &naive->genesis->ports[self->port].controller);

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (naive_is_on_pad(at) && at->port == self->port &&
			at->pad == self->pad)
			return;
	}

	struct naive_window to = {self->port, self->pad, naive->now, self->end};
	naive_skip_starts(naive, self, &to);
	if (naive->protocol.version >= 2 && self->airborne &&
		(!self->disputed || naive->protocol.version >= 3) &&
		naive_pair(naive, self) == NULL && controller != NULL &&
		controller->up && !naive_is_unusable(naive, self) &&
		!naive_is_stopped(naive, self) &&
		!naive->pads[self->port][self->pad].blocked &&
		!naive->standing[self->port][self->pad].by_person &&
		begin_earlier(naive, self, self->start - to.start, self->end))
		self->movement = 2;
}

/* The caller undoes the changes of a refusal. */
static enum refusal move_forward(struct naive *naive, struct naive_entry *self)
{
	struct naive_entry *stay = naive_find_stay(
		naive, view_text(self->aircraft), self->port, self->pad);
	struct naive_entry *landing = naive_landing(naive, self);
	struct naive_entry earliest = *self;
	time_ms gap = buffers_of(naive, self->port), start = naive->now;

	earliest.start = -1;
	if (stay == NULL || !key_equal(&stay->owner, &self->owner) ||
		naive_next_plan(naive, &earliest) != self)
		return REFUSAL_TOO_EARLY;

	if (start <= stay->start + gap)
		start = stay->start + gap + 1;
	if (stay->end + gap > start) {
		stay->end = start - gap;
		stay->version++;
	}

	struct naive_window to = {self->port, self->pad, start};
	while (naive->protocol.version >= 3 && naive_start_is_taken(naive, &to))
		to.start++;

	time_ms ahead = self->start - to.start;
	if (ahead > HOUR ||
		!begin_earlier(naive, self, ahead, self->end - ahead))
		return REFUSAL_TOO_EARLY;
	if (landing != NULL &&
		!begin_earlier(naive, landing, ahead, landing->end))
		return REFUSAL_DESTINATION;
	return REFUSAL_GRANTED;
}

static enum refusal apply_leave_early(
	struct naive *naive, const struct naive_context *context)
{
	struct op_leave_early op;

	if (op_leave_early_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;

	if (self->state != RESERVATION_CONFIRMED || self->movement == 2 ||
		self->airborne)
		return REFUSAL_STATE;
	if (self->start <= naive->now || self->unreported) {
		self->version += naive->protocol.version >= 3;
		return REFUSAL_GRANTED;
	}

	static struct naive before;
	naive_copy(&before, naive);
	enum refusal code = move_forward(naive, self);
	if (code != REFUSAL_GRANTED)
		naive_copy(naive, &before);
	return code;
}

const struct naive_op naive_op_leave_early = {
	.apply = apply_leave_early,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.since = 2,
};

static bool may_start(const struct naive *naive, const struct naive_entry *self)
{
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (is_for(at, view_text(self->aircraft)) &&
			(at->unreported ||
				(at->asked != 0 && at->movement != 2) ||
				(at->airborne &&
					(at->state == RESERVATION_CONTINGENT ||
						at->emergency))))
			return true;
	}
	return self->airborne || self->unreported ||
	       self->state == RESERVATION_CONTINGENT;
}

/* Protocol version 2 refuses late requests by their nonces. */
static void raise_nonce(
	struct naive *naive, struct naive_entry *self, uint64_t nonce)
{
	uint64_t wanted = naive_limit_nonce(naive, self, nonce);
	int64_t lead = (int64_t)self->nonce - naive->now;

	if (lead > 0 || (lead > -300000 && nonce <= self->nonce + 1))
		self->nonce += 100;
	if (self->nonce > 9007199254740991)
		self->nonce = 9007199254740991;
	if (wanted > self->nonce)
		self->nonce = wanted;
	naive->verdict.may_start = wanted < nonce;
}

static enum refusal abort_take_off(struct naive *naive,
	const struct naive_context *context, const struct id *id,
	uint64_t nonce)
{
	struct naive_entry *self = naive_find(naive, id);

	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;

	if (self->movement != 1 && self->paired &&
		naive_find(naive, &self->pair) != NULL)
		self = naive_find(naive, &self->pair);
	if (self->movement == 2)
		return self->airborne ? REFUSAL_AIRBORNE : REFUSAL_STATE;
	if (naive_is_on_pad(self) || self->state == RESERVATION_WAITLISTED)
		return REFUSAL_STATE;

	naive_note_void(naive, self);
	if (self->unreported)
		naive_give_up_take_off(naive, self);
	if (self->unreported && self->until > naive->now)
		self->until = naive->now;
	if (self->state == RESERVATION_CLEARED)
		self->state = RESERVATION_CONFIRMED;
	if (naive->protocol.version == 2)
		raise_nonce(naive, self, nonce);
	self->asked = 0;
	self->version++;

	naive->verdict.is_abort = true;
	naive->verdict.may_start |= may_start(naive, self);
	return REFUSAL_GRANTED;
}

static enum refusal apply_abort_take_off(
	struct naive *naive, const struct naive_context *context)
{
	struct op_abort_take_off op;

	if (op_abort_take_off_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	return abort_take_off(naive, context, &op.reservation, 0);
}

const struct naive_op naive_op_abort_take_off = {
	.apply = apply_abort_take_off,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.when_suspended = true,
	.since = 3,
};

static enum refusal apply_abort_take_off_v2(
	struct naive *naive, const struct naive_context *context)
{
	struct op_abort_take_off_v2 op;

	if (op_abort_take_off_v2_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	return abort_take_off(naive, context, &op.reservation, op.nonce);
}

const struct naive_op naive_op_abort_take_off_v2 = {
	.apply = apply_abort_take_off_v2,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.when_suspended = true,
	.since = 2,
	.until = 2,
};

/* version: the one that the sender has seen, or NULL. */
static enum refusal end_flight(struct naive *naive,
	const struct naive_context *context, const struct id *id,
	const uint64_t *version)
{
	struct naive_entry *self = naive_find(naive, id);

	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;

	const struct naive_entry *half = naive_pair(naive, self);
	const struct naive_entry *up =
		self->paired ? naive_find(naive, &self->pair) : NULL;
	if (up != NULL && up->unreported && up->until > naive->now)
		return REFUSAL_STATE;

	bool is_cleared = self->state == RESERVATION_CLEARED;
	bool flies = self->airborne || (is_cleared && self->movement == 2);
	if (!flies && !naive_is_ended(self) &&
		(self->state != RESERVATION_CONTINGENT || self->on_pad ||
			self->unreported || half != NULL))
		return REFUSAL_STATE;
	if (version != NULL && *version != self->version) {
		naive->verdict.shown = self;
		return REFUSAL_VERSION;
	}

	if (naive_is_ended(self))
		return REFUSAL_GRANTED;
	if (flies)
		self = naive_fly_on(naive, self);
	if (self->unidentified) {
		self->version += naive_stop_blocking(naive, self);
		return REFUSAL_GRANTED;
	}
	if (naive->protocol.version < 3 || !flies) {
		naive_give_up(naive, self);
		return REFUSAL_GRANTED;
	}
	if (is_cleared) {
		bool was_airborne = self->airborne;

		naive_withdraw(naive, self);
		self->airborne = was_airborne;
		if (self->movement != 1)
			self->until = 0;
	}
	naive_keep_ended(naive, self);
	return REFUSAL_GRANTED;
}

static enum refusal apply_end_flight(
	struct naive *naive, const struct naive_context *context)
{
	struct op_end_flight op;

	if (op_end_flight_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	return end_flight(naive, context, &op.reservation, &op.version);
}

const struct naive_op naive_op_end_flight = {
	.apply = apply_end_flight,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.when_suspended = true,
	.since = 3,
};

static enum refusal apply_end_flight_v2(
	struct naive *naive, const struct naive_context *context)
{
	struct op_end_flight_v2 op;

	if (op_end_flight_v2_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	return end_flight(naive, context, &op.reservation, NULL);
}

const struct naive_op naive_op_end_flight_v2 = {
	.apply = apply_end_flight_v2,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
	.when_suspended = true,
	.since = 2,
	.until = 2,
};

static enum refusal apply_parked(
	struct naive *naive, const struct naive_context *context)
{
	const time_ms year_2100 = INT64_C(4102444800000);
	struct naive_window where;
	struct op_parked op;

	if (op_parked_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (!naive_pad(naive, op.port, op.pad, &where))
		return REFUSAL_UNKNOWN_PAD;
	if (!naive_controls(naive, context, where.port))
		return REFUSAL_NOT_CONTROLLER;

	struct naive_entry *stay =
		naive_find_stay(naive, op.aircraft, where.port, where.pad);
	if (stay == NULL || stay->emergency)
		return REFUSAL_STATE;
	if (stay->state == RESERVATION_OVERSTAY)
		stay->state = RESERVATION_OCCUPIED;
	stay->version += stay->until != year_2100;
	stay->until = year_2100;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_parked = {
	.apply = apply_parked,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.since = 2,
};
