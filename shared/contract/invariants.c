/* contract/invariants.c -- checks a state for what must never happen. */
#include "contract/invariants.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "contract/booking/emergency.h"
#include "contract/rule_changes.h"
#include "contract/state/location.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/policy_layout.h"
#include "contract/state/timetable.h"
#include "gen/table.h"

const char *invariant_text(int rule)
{
	switch (rule) {
#define X(number, text)                                                        \
	case number:                                                           \
		return text;
		INVARIANT_LIST(X)
#undef X
	}
	return NULL;
}

void violation_mute(struct violation *found)
{
	found->muted[found->muted_count++ % MUTED_MAX] =
		hash_bytes(view_text(found->what));
}

static bool describe(struct violation *found, int rule, struct view subject)
{
	found->rule = rule;
	snprintf(found->what, sizeof(found->what), "%d: %s%s%.*s", rule,
		invariant_text(rule), subject.size > 0 ? ": " : "",
		(int)subject.size, (const char *)subject.data);

	/* Without a subject, two violations cannot be told apart. */
	struct hash hash = hash_bytes(view_text(found->what));
	for (size_t i = 0; i < found->muted_count && i < MUTED_MAX; i++) {
		if (subject.size > 0 && hash_equal(&found->muted[i], &hash))
			return false;
	}
	return true;
}

bool violation_report(struct violation *found, int rule, const struct id *id)
{
	char hex[2 * ID_SIZE + 1] = "";

	found->id = id != NULL ? *id : (struct id){{0}};
	if (id != NULL)
		hex_encode(hex, view_of(id, ID_SIZE));
	return describe(found, rule, view_text(hex));
}

static bool report_port(
	struct violation *found, int rule, const struct port *port)
{
	found->id = (struct id){{0}};
	return describe(found, rule, name_view(&port->name));
}

/* ---- checks of one reservation ---- */

static bool is_unused(const struct reservation *self)
{
	return self->state == RESERVATION_HELD ||
	       self->state == RESERVATION_CONFIRMED ||
	       self->state == RESERVATION_CLEARED;
}

/* True if the other reservation of a flight is missing. Until the take-off, the
 * reservations for take-off and landing are both live and name each other. */
static bool lacks_half(
	const struct state *state, const struct reservation *self)
{
	if (!self->paired)
		return false;
	if (reservation_half(state, self) != TABLE_NONE)
		return false;
	return self->movement == MOVEMENT_DEPARTURE ||
	       (is_unused(self) && (self->flags & FLAG_AIRBORNE) == 0);
}

/* True if a take-off is cleared or unreported, and its landing has no
 * protection. */
static bool lacks_protection(
	const struct state *state, const struct reservation *self)
{
	uint32_t half = reservation_half(state, self);
	bool may_have_left = (self->flags & FLAG_UNREPORTED) != 0 ||
			     self->state == RESERVATION_CLEARED;

	return may_have_left && half != TABLE_NONE &&
	       (reservation_at(state, half)->flags & FLAG_AIRBORNE) == 0;
}

/* True if a clearance is in force on a closed pad. */
static bool clearance_in_closure(
	const struct state *state, const struct reservation *self)
{
	const struct pad *pad = &state->ports[self->port].pads[self->pad];
	/* After a correction of the ledger's time, the window and the clearance
	 * may be ahead. */
	time_ms from = self->start > state->time ? self->start : state->time;

	if (pad->lock.from > from)
		from = pad->lock.from;
	return self->state == RESERVATION_CLEARED &&
	       !pad_is_open_for(state, self, from, self->until);
}

static bool violation_in_reservation(const struct state *state,
	const struct reservation *self, struct violation *found)
{
	if (lacks_half(state, self))
		return violation_report(found, 7, &self->id);

	/* The landing place of an aircraft in the air is confirmed, cleared or
	 * contingent. */
	if ((self->flags & FLAG_AIRBORNE) != 0 &&
		self->state != RESERVATION_CONFIRMED &&
		self->state != RESERVATION_CLEARED &&
		self->state != RESERVATION_CONTINGENT)
		return violation_report(found, 8, &self->id);
	if (lacks_protection(state, self))
		return violation_report(found, 8, &self->id);

	if (clearance_in_closure(state, self))
		return violation_report(found, 9, &self->id);
	if (self->state == RESERVATION_CLEARED &&
		pad_is_stopped(&state->ports[self->port].pads[self->pad]))
		return violation_report(found, 23, &self->id);
	if (self->state < RESERVATION_HELD ||
		self->state > RESERVATION_WAITLISTED)
		return violation_report(found, 12, &self->id);
	return false;
}

/* ---- checks of one pad group ---- */

/* True if a reservation overlaps an earlier one of its pad group. Only
 * irregular ones are allowed to overlap, so comparing the
 * neighbours among the others is enough. */
static bool overlap(const struct state *state, const struct port *port,
	const struct group *group, uint32_t place)
{
	const struct reservation *self =
		reservation_at(state, group_at(state, group, place));
	time_ms gap = port->before + port->after;

	if (reservation_is_irregular(self))
		return false;
	for (uint32_t i = place; i > 0; i--) {
		const struct reservation *other =
			reservation_at(state, group_at(state, group, i - 1));

		if (!reservation_is_irregular(other))
			return self->start < other->end + gap;
	}
	return false;
}

/* A check of some reservations of a port. */
struct port_check {
	const struct state *state;
	const struct port *port;
	struct violation *found;
	uint32_t cleared; /* valid clearances in the present group */
	uint32_t seen, on_pads;
};

/* Check the places [first, end) of a group. */
static bool violation_in_places(struct port_check *check,
	const struct group *group, uint32_t first, uint32_t end)
{
	const struct state *state = check->state;

	for (uint32_t i = first; i < end && i < group->count; i++) {
		const struct reservation *self =
			reservation_at(state, group_at(state, group, i));

		check->seen++;
		check->on_pads += reservation_on_pad(self);
		check->cleared += self->state == RESERVATION_CLEARED &&
				  state->time < self->until;
		if (check->cleared > 1 && self->state == RESERVATION_CLEARED &&
			violation_report(check->found, 1, &self->id))
			return true;
		if (overlap(state, check->port, group, i) &&
			violation_report(check->found, 2, &self->id))
			return true;
		if (violation_in_reservation(state, self, check->found))
			return true;
	}
	return false;
}

/* A part of a group is its first PART_PLACES, which are about the present, and
 * as many others, which are different ones at each height. */
static bool violation_in_group(
	struct port_check *check, const struct group *group, bool is_whole)
{
	enum { PART_PLACES = 64 };

	check->cleared = 0;
	if (is_whole || group->count <= 2 * PART_PLACES)
		return violation_in_places(check, group, 0, group->count);

	uint32_t others = (group->count - 1) / PART_PLACES;
	uint32_t first =
		(uint32_t)(1 + check->state->height % others) * PART_PLACES;
	return violation_in_places(check, group, 0, PART_PLACES) ||
	       violation_in_places(check, group, first, first + PART_PLACES);
}

/* True if the pads' counts of aircraft do not match the reservations. With a
 * wrong count, a pad in use could be treated as empty. */
static bool miscounted(const struct port_check *check)
{
	uint32_t counted = 0, live = 0;

	for (size_t i = 0; i < check->port->pad_count; i++)
		counted += check->port->pads[i].occupants;
	for (size_t i = 0; i < check->port->group_count; i++)
		live += check->port->groups[i].count;
	return check->seen == live ? check->on_pads != counted
				   : check->on_pads > counted;
}

/* Check a live reservation, and the next one that it must not overlap. */
static bool violation_around(const struct state *state,
	const struct reservation *self, struct violation *found)
{
	const struct group *group = group_of(state, self->port, self->pad);
	struct port_check check = {state, &state->ports[self->port], found};
	uint32_t first = group_place(state, group, self->start),
		 last = first + 1;

	while (!reservation_is_irregular(self) && last < group->count &&
		reservation_is_irregular(
			reservation_at(state, group_at(state, group, last))))
		last++;
	return violation_in_places(&check, group, first, last + 1);
}

/* True if two clauses of a list must not apply at one time, but do. */
static bool clauses_clash(const struct policy *policy, enum expression_use use)
{
	for (size_t i = 0; i < policy->lists[use].count; i++) {
		const struct port_clause *a = policy_clause(policy, use, i);

		for (size_t k = 0; k < i; k++) {
			const struct port_clause *b =
				policy_clause(policy, use, k);

			if (a->time.from < b->time.until &&
				b->time.from < a->time.until &&
				((a->pad == b->pad &&
					 view_equal(name_view(&a->name),
						 name_view(&b->name)) &&
					 (use != EXPRESSION_HOURS ||
						 a->by_authority ==
							 b->by_authority)) ||
					!view_equal(name_view(&a->currency),
						name_view(&b->currency))))
				return true;
		}
	}
	return false;
}

/* True if the authority relies on a clock or location that the controller has
 * set. A clause with an end is left out: `set_time` can bring it back after
 * that end. */
static bool relies_on_port(const struct policy *policy)
{
	uint32_t own = (policy->own_time ? FIELDS_LOCAL : 0u) |
		       (policy->own_location ? FIELD_BIT(DAYLIGHT) : 0);

	for (unsigned use = 0; use < CLAUSE_LISTS && own != 0; use++) {
		for (size_t i = 0; i < policy->lists[use].count; i++) {
			const struct port_clause *clause =
				policy_clause(policy, use, i);

			if (clause->by_authority &&
				(clause->reads & own) != 0 &&
				clause->time.until == INT64_MAX)
				return true;
		}
	}
	return false;
}

/* True if a lock in force is not that of a cleared reservation on its pad. */
static bool lacks_clearance(
	const struct state *state, uint32_t port, uint8_t pad)
{
	const struct pad_lock *lock = &state->ports[port].pads[pad].lock;
	uint32_t index = reservation_find(state, &lock->reservation);

	if (index == TABLE_NONE)
		return true;

	const struct reservation *self = reservation_at(state, index);
	return self->state != RESERVATION_CLEARED || self->port != port ||
	       self->pad != pad || self->movement != lock->movement ||
	       self->until != lock->until;
}

bool violation_in_locks(
	const struct state *state, uint32_t index, struct violation *found)
{
	const struct port *port = &state->ports[index];

	for (uint8_t i = 0; i < port->pad_count; i++) {
		const struct pad *pad = &port->pads[i];
		const struct id *id = &pad->lock.reservation;

		if (pad->lock.number == 0 || pad->lock.withdrawn != 0)
			continue;
		if (pad->stop_count > 0 && violation_report(found, 23, id))
			return true;
		if (lacks_clearance(state, index, i) &&
			violation_report(found, 24, id))
			return true;
	}
	return false;
}

static bool has_bad_position(const struct state *state, const struct port *port)
{
	bool may_have = port->is_located &&
			op_is_in_version(op_find(OP_SET_PAD_POSITION),
				state->protocol.version);

	for (size_t i = 0; i < port->pad_count; i++) {
		if (port->pads[i].position.is_known && !may_have)
			return true;
	}
	return location_far_pad(port, EARTH_POINT(port)) != NULL;
}

bool violation_in_port(const struct state *state, uint32_t index, bool is_whole,
	struct violation *found)
{
	const struct port *port = &state->ports[index];
	struct port_check check = {state, port, found};

	if (port->has_policy && relies_on_port(port->policy) &&
		report_port(found, 22, port))
		return true;
	if (has_bad_position(state, port) && report_port(found, 28, port))
		return true;

	for (size_t i = 0; i < port->group_count; i++) {
		if (violation_in_group(&check, &port->groups[i], is_whole))
			return true;
	}
	for (unsigned use = 0; port->has_policy && use < CLAUSE_LISTS; use++) {
		if (clauses_clash(port->policy, use) &&
			report_port(found, 20, port))
			return true;
	}
	return (miscounted(&check) && report_port(found, 11, port)) ||
	       violation_in_locks(state, index, found);
}

/* ---- checks of aircraft and parties ---- */

static bool times_overlap(
	const struct reservation *a, const struct reservation *b)
{
	return a->state != RESERVATION_CONTINGENT &&
	       b->state != RESERVATION_CONTINGENT && !a->emergency &&
	       !b->emergency && a->start < b->end && b->start < a->end &&
	       !(a->paired && id_equal(&a->pair, &b->id));
}

/* True if a go-around may have moved this landing over the next leg. */
static bool may_overlap_leg(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_LANDING_FIRST))
		return false;

	/* Such a window is near, unless `set_time` has taken the time back. */
	bool is_distant_plan = self->state <= RESERVATION_CONFIRMED &&
			       (self->flags & FLAG_AIRBORNE) == 0 &&
			       self->start >= state->time + GO_AROUND_MS_MAX;
	return self->movement == MOVEMENT_ARRIVAL && self->version > 1 &&
	       !is_distant_plan;
}

/* Only the reservations of one operator must not overlap. Others may have some
 * for an aircraft that was registered while it was in the air with them. */
static bool overlaps_any(const struct state *state,
	const struct reservation *self, uint32_t first)
{
	for (uint32_t at = first; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *other = reservation_at(state, at);

		if (other != self && self->party == other->party &&
			times_overlap(self, other) &&
			!may_overlap_leg(state, self) &&
			!may_overlap_leg(state, other))
			return true;
	}
	return false;
}

bool violation_in_booking(const struct state *state,
	const struct record_reservation *record, struct violation *found)
{
	uint32_t index = reservation_find(state, &record->id);
	struct id pair;

	if (record->pair.size == ID_SIZE) {
		memcpy(&pair, record->pair.data, ID_SIZE);
		uint32_t half = reservation_find(state, &pair);

		if (half != TABLE_NONE &&
			violation_in_reservation(
				state, reservation_at(state, half), found))
			return true;
	}
	if (index == TABLE_NONE)
		return false;

	const struct reservation *self = reservation_at(state, index);
	if (self->state == RESERVATION_WAITLISTED)
		return false;
	if (violation_around(state, self, found))
		return true;
	return overlaps_any(state, self,
		       aircraft_first(
			       state, reservation_aircraft(state, self))) &&
	       violation_report(found, 14, &record->id);
}

static bool violation_in_aircraft(
	const struct state *state, uint32_t first, struct violation *found)
{
	for (uint32_t at = first; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *self = reservation_at(state, at);

		if (overlaps_any(state, self, self->aircraft_next))
			return violation_report(found, 14, &self->id);
	}
	return false;
}

static uint64_t hours_begun(time_ms duration)
{
	time_ms hour = 60 * 60 * 1000;

	return (uint64_t)(duration / hour + (duration % hour > 0));
}

static bool violation_in_parties(
	const struct state *state, struct violation *found)
{
	uint64_t used = 0, counted = 0;
	uint32_t at = table_next(&state->reservations, 0);

	for (uint32_t i = 0; i < state->parties.count; i++)
		used += state_party_at(state, i)->live;
	for (; at != TABLE_NONE;
		at = table_next(&state->reservations, at + 1)) {
		const struct reservation *self = reservation_at(state, at);

		counted += hours_begun(self->end - self->start);
	}
	return used != counted && violation_report(found, 17, NULL);
}

bool violation_in_state(const struct state *state, struct violation *found)
{
	uint32_t at = table_next(&state->aircraft, 0);

	for (uint32_t i = 0; i < state->port_count; i++) {
		if (violation_in_port(state, i, true, found))
			return true;
	}
	for (; at != TABLE_NONE; at = table_next(&state->aircraft, at + 1)) {
		const struct aircraft *aircraft =
			table_at(&state->aircraft, at);

		if (violation_in_aircraft(state, aircraft->first, found))
			return true;
	}
	return violation_in_parties(state, found);
}
