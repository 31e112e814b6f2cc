/* contract/booking/fact.c -- checks reported facts: departed, landed, vacated.
 */
#include "contract/booking/fact.h"

#include <string.h>

#include "base/check.h"
#include "contract/booking/stay.h"
#include "contract/booking/transitions.h"
#include "contract/rule_changes.h"
#include "contract/state/doubt.h"
#include "contract/state/itinerary.h"
#include "contract/state/mark.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"

enum refusal fact_find_pad(const struct op_context *context, struct view port,
	struct view pad, struct fact *out)
{
	const struct state *state = context->state;
	const struct party *signer = state_party_at(state, context->party);

	memset(out, 0, sizeof(*out));
	out->index = TABLE_NONE;
	RETURN_IF_REFUSED(window_find_pad(state, port, pad, &out->where));
	if (!key_equal(&state->ports[out->where.port].controller, &signer->key))
		return REFUSAL_NOT_CONTROLLER;
	return REFUSAL_GRANTED;
}

/* True if a report can be about this reservation: its window is near, or its
 * aircraft may be moving or is on the pad. */
static bool is_due(const struct state *state, const struct reservation *self)
{
	return self->start <= state->time + EMERGENCY_MS ||
	       (self->flags & (FLAG_AIRBORNE | FLAG_UNREPORTED)) != 0 ||
	       self->state > RESERVATION_CONFIRMED;
}

enum refusal fact_find_reservation(const struct op_context *context,
	struct view reservation, struct view aircraft, uint64_t movement,
	uint64_t time, struct fact *out)
{
	const struct state *state = context->state;

	out->aircraft = aircraft;
	out->is_fresh = (time_ms)time > context->now - PAIR_FLIGHT_MS_MIN;
	if (reservation.size == 0)
		return REFUSAL_GRANTED;
	if (reservation.size != ID_SIZE)
		return REFUSAL_MALFORMED;
	memcpy(&out->id, reservation.data, ID_SIZE);
	uint32_t index = reservation_find(state, &out->id);
	if (index == TABLE_NONE)
		return REFUSAL_GRANTED;
	const struct reservation *self = reservation_at(state, index);
	if (self->state == RESERVATION_WAITLISTED || !is_due(state, self) ||
		self->port != out->where.port || self->pad != out->where.pad ||
		!view_equal(aircraft, reservation_aircraft(state, self)))
		return REFUSAL_GRANTED;
	out->index = index;
	out->cleared = self->state == RESERVATION_CLEARED &&
		       self->movement == movement && context->now < self->until;
	time_ms moved = (time_ms)time, until = self->until;
	out->was_cleared = !reservation_on_pad(self) &&
			   (self->state == RESERVATION_CONFIRMED ||
				   self->state == RESERVATION_CONTINGENT) &&
			   self->movement == movement && moved < until &&
			   moved >= until - CLEARANCE_MS_MAX;
	return REFUSAL_GRANTED;
}

enum refusal fact_count(
	struct state *state, const struct fact *fact, uint64_t sequence)
{
	struct pad *pad = &state->ports[fact->where.port].pads[fact->where.pad];

	if (sequence == 0 && fact->lock.number == 0)
		return REFUSAL_GRANTED;
	if (sequence != 0 && sequence != (uint64_t)pad->reports + 1)
		return REFUSAL_SEQUENCE;

	set_u32(state, &pad->reports, pad->reports + 1);
	mark_port(state, fact->where.port);
	return REFUSAL_GRANTED;
}

void fact_find_lock(const struct op_context *context, uint64_t number,
	struct view aircraft, uint64_t movement, uint64_t time,
	struct fact *out)
{
	const struct state *state = context->state;
	const struct pad_lock *lock =
		&state->ports[out->where.port].pads[out->where.pad].lock;

	out->aircraft = aircraft;
	out->is_fresh = (time_ms)time > context->now - PAIR_FLIGHT_MS_MIN;
	if (number == 0 || number < lock->first || number > lock->number ||
		movement != lock->movement ||
		(aircraft.size > 0 &&
			!view_equal(aircraft, name_view(&lock->aircraft))))
		return;

	out->lock = *lock;
	out->id = lock->reservation;
	out->aircraft = name_view(&out->lock.aircraft);
	out->was_cleared =
		lock->withdrawn == 0 || (time_ms)time < lock->withdrawn;

	/* The operator may have moved the reservation since, or may have given
	 * it to another aircraft. It can even have used the id of an ended
	 * reservation for a new one. */
	uint32_t index = reservation_find(state, &lock->reservation);
	if (index == TABLE_NONE)
		return;
	const struct reservation *self = reservation_at(state, index);
	if (self->state == RESERVATION_WAITLISTED || !is_due(state, self) ||
		self->port != out->where.port || self->pad != out->where.pad ||
		self->movement != movement ||
		!view_equal(out->aircraft, reservation_aircraft(state, self)))
		return;
	out->index = index;
	out->cleared = self->state == RESERVATION_CLEARED;
}

void fact_find_owners(const struct state *state, const struct fact *fact,
	uint32_t out[FACT_OWNERS])
{
	uint32_t next = itinerary_next_leg(state, fact->aircraft);
	bool is_here = next != TABLE_NONE &&
		       reservation_at(state, next)->port == fact->where.port;

	out[0] = is_here ? next : TABLE_NONE;
	out[1] = stay_find(state, fact->aircraft, &fact->where);
}

/* If there are several landing places, only the one with the lowest id is in
 * the receipt and the transitions: the order of this list differs on a node
 * that started from a snapshot. */
void fact_dispute(
	struct op_context *context, const struct fact *fact, bool landed)
{
	struct state *state = context->state;
	uint32_t at = aircraft_first(state, fact->aircraft);
	const struct reservation *first = NULL;
	bool has_changed = false;

	for (; at != TABLE_NONE && !undo_is_exceeded(state);
		at = reservation_at(state, at)->aircraft_next) {
		struct reservation *self = reservation_at(state, at);
		bool changes = ((self->flags & FLAG_DISPUTED) != 0) != landed;

		if ((self->flags & FLAG_AIRBORNE) == 0)
			continue;
		if (first == NULL ||
			memcmp(&self->id, &first->id, sizeof(self->id)) < 0) {
			first = self;
			has_changed = changes;
		}
		if (changes) {
			doubt_note_dispute(state, self);
			table_touch(&state->reservations, at);
			self->flags ^= FLAG_DISPUTED;
			mark_reservation(state, self);
		}
	}
	if (has_changed)
		transitions_add(state, first, first->state, &context->cause);
	if (first != NULL && landed) {
		context->reservation = first->id;
		context->has_reservation = true;
	}
}

static struct pad *pad_of(
	const struct op_context *context, const struct fact *fact)
{
	return &context->state->ports[fact->where.port].pads[fact->where.pad];
}

static bool is_covered_v2(
	const struct state *state, const struct fact *fact, bool is_matched)
{
	bool had_clearance = fact->cleared || fact->was_cleared;

	if (!rule_active(state, RULE_UNMATCHED_IS_INCURSION))
		return had_clearance;
	return had_clearance && is_matched;
}

/* True if a clearance covers the movement. */
static bool is_covered(
	const struct state *state, const struct fact *fact, bool is_matched)
{
	if (!rule_active(state, RULE_LOCKS))
		return is_covered_v2(state, fact, is_matched);
	return fact->was_cleared;
}

void fact_check_incursion(
	struct op_context *context, struct fact *fact, bool is_matched)
{
	struct pad *pad = pad_of(context, fact);

	if (is_covered(context->state, fact, is_matched))
		return;

	arena_touch(context->state->arena, pad, sizeof(*pad));
	pad->blocked = true;
	pad->incursions++;
	mark_port(context->state, fact->where.port);
	fact->incursion = true;
}

void fact_write_details(struct op_context *context, const struct fact *fact,
	enum reservation_state state)
{
	const struct port *port = &context->state->ports[fact->where.port];
	struct detail_fact detail = {
		.port = name_view(&port->name),
		.pad = name_view(&port->pads[fact->where.pad].name),
		.aircraft = fact->aircraft,
		.incursion = fact->incursion,
		.blocked = pad_of(context, fact)->blocked,
		.state = state,
	};

	context->details_size = detail_fact_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	if (state == RESERVATION_NONE)
		return;
	context->reservation = fact->id;
	context->has_reservation = true;
}
