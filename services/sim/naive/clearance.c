/* sim/naive/clearance.c -- the naive contract (naive.h): clearances,
 * and the reported facts departed, landed and vacated.
 */
#include <string.h>

#include "account.h"
#include "base/check.h"
#include "bill.h"
#include "change.h"
#include "day.h"
#include "decide.h"
#include "fees.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "outage.h"
#include "pads.h"
#include "window.h"

/* An aircraft is at this place at `time`, so it has left any other pad. It has
 * left this one at `time_here`, unless that is 0. */
static void note_seen(struct naive *naive, struct view aircraft, size_t port,
	size_t pad, time_ms time_here, time_ms time)
{
	for (size_t i = 0; i < naive->count && aircraft.size > 0; i++) {
		struct naive_entry *at = &naive->list[i];
		bool is_here = at->port == port && at->pad == pad;

		if (!naive_names(at, aircraft))
			continue;
		if (!is_here && naive_is_measured(naive, at) &&
			time >= at->start)
			at->terms.backed = false;
		naive_note_gone(naive, at, is_here ? time_here : time);
	}
}

/* True if another aircraft is on the pad, or possibly moves in its pad
 * group. */
static bool is_busy(const struct naive *naive, const struct naive_entry *self,
	uint64_t movement)
{
	time_ms before = (time_ms)naive->genesis->ports[self->port].before;
	bool is_own = naive->protocol.version >= 2 && movement == 1;

	if (naive->pads[self->port][self->pad].blocked && !is_own)
		return true;
	for (size_t i = 0; i < naive->genesis->ports[self->port].pads_count;
		i++) {
		if (naive_same_group(naive, self->port, i, self->pad) &&
			!(is_own && i == self->pad) &&
			(uint64_t)naive->now <
				naive->pads[self->port][i].departing_until)
			return true;
	}
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		bool same = strcmp(at->aircraft, self->aircraft) == 0;

		if (at->port != self->port ||
			!naive_same_group(naive, at->port, at->pad, self->pad))
			continue;
		if (at->state == RESERVATION_CLEARED)
			return true;
		if (at->pad == self->pad && naive_is_on_pad(at) &&
			(!same || movement == 2))
			return true;
		if (naive->protocol.version >= 3 && movement == 1 &&
			at->pad == self->pad && at->airborne)
			continue;
		if (at->state == RESERVATION_CONTINGENT && !same &&
			at->start - before <= naive->now &&
			naive->now < at->end)
			return true;
	}
	return false;
}

/* True if an aircraft on a pad can be expected to have left at this time. */
static bool leaves_by(
	struct naive *naive, const struct naive_entry *stay, time_ms time)
{
	if (stay->state != RESERVATION_OCCUPIED || stay->until == 0)
		return stay->end > naive->now;

	const struct naive_entry *next = naive_next_plan(naive, stay);
	return next != NULL && next->start < time &&
	       (stay->end > naive->now || stay->until <= time);
}

/* True if the port of a landing has no reason to refuse it, but the weather. */
static bool is_ready(struct naive *naive, const struct naive_entry *up,
	const struct naive_entry *landing, time_ms until)
{
	struct naive_window window = {
		landing->port, landing->pad, landing->start, landing->end};
	const struct record_party *controller = naive_party(
		naive, &naive->genesis->ports[landing->port].controller);

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->port == landing->port && at->pad == landing->pad &&
			naive_is_on_pad(at) &&
			!leaves_by(naive, at, landing->start) &&
			strcmp(at->aircraft, landing->aircraft) != 0)
			return false;
	}
	return landing->state == RESERVATION_CONFIRMED &&
	       naive_is_open(naive, &window) &&
	       !naive_is_unusable(naive, landing) &&
	       !naive_is_stopped(naive, landing) &&
	       (!naive->pads[landing->port][landing->pad].blocked ||
		       (naive->protocol.version >= 2 &&
			       up->port == landing->port &&
			       up->pad == landing->pad)) &&
	       controller != NULL && controller->up &&
	       naive_deadline(naive, landing) > until;
}

static bool weather_permits(struct naive *naive, const struct naive_entry *self,
	uint64_t movement, time_ms until)
{
	struct naive_entry cleared = *self;

	cleared.movement = movement;
	naive->verdict.has_no_slots = true;
	return naive_permits(naive, &cleared, NAIVE_CLEAR, naive->now, until,
		&naive->verdict);
}

/* Check the landing of a take-off that nothing else refuses, and protect it. */
static enum refusal take_off(
	struct naive *naive, struct naive_entry *self, time_ms until)
{
	struct naive_entry *landing = naive_landing(naive, self);
	size_t next = naive_next_landing(naive, self);
	bool is_inherited = landing == NULL && next < naive->count;

	if (is_inherited) {
		landing = &naive->list[next];
		if (naive_pair(naive, landing) != NULL)
			return REFUSAL_DESTINATION;
	}
	if (self->stranded ||
		(landing != NULL && !is_ready(naive, self, landing, until)))
		return REFUSAL_DESTINATION;
	if (landing != NULL && !weather_permits(naive, landing, 2, until))
		return REFUSAL_PORT_RULE;

	if (is_inherited && naive_is_guessed(naive, landing))
		is_inherited = false;
	self->paired &= !self->airborne;
	self->airborne = self->disputed = self->delayed = self->stranded =
		false;
	self->unreported = true;
	naive_end_guesses(naive, self);
	if (landing == NULL)
		return REFUSAL_GRANTED;

	if (!is_inherited) {
		self->presumed |= !self->paired;
		naive_link(self, landing);
	}
	landing->airborne = true;
	landing->terms.backed |= landing->terms.was_priced;
	landing->disputed = false;
	landing->asked = 0;
	return REFUSAL_GRANTED;
}

static enum refusal apply_clear(
	struct naive *naive, const struct naive_context *context)
{
	struct op_clear op;

	if (op_clear_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;

	struct naive_entry *self = naive_find(naive, &op.reservation);
	time_ms until = (time_ms)op.until, now = naive->now;
	time_ms age = now - (time_ms)op.measured;

	if (op.movement == 0)
		return REFUSAL_MALFORMED;
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!naive_controls(naive, context, self->port))
		return REFUSAL_NOT_CONTROLLER;
	if (self->state != RESERVATION_CONFIRMED ||
		(self->movement != 0 && self->movement != op.movement) ||
		(self->paired && op.movement == 2 && !self->airborne))
		return REFUSAL_STATE;
	struct naive_entry *half = naive_pair(naive, self);
	if (half != NULL && half->unreported &&
		(op.movement == 1 || half->state == RESERVATION_CLEARED))
		return REFUSAL_STATE;
	if (self->asked == 0 || self->nonce != op.nonce)
		return REFUSAL_NONCE;
	if (!(naive_party(naive, &self->owner)->up && context->signer->up) &&
		!(self->airborne && op.movement == 2))
		return REFUSAL_SUSPENDED;
	if (now < self->start || until <= now || until > self->end ||
		until - now > 300000)
		return REFUSAL_WINDOW;

	struct naive_window window = {self->port, self->pad, now, until};
	if (!naive_is_open(naive, &window))
		return REFUSAL_PAD_CLOSED;
	if (naive_is_stopped(naive, self))
		return REFUSAL_PAD_STOPPED;
	if (naive_is_unusable(naive, self))
		return REFUSAL_PAD_UNUSABLE;
	if (op.pad_state == 0 || age > 5000 || age < -5000 ||
		(op.movement == 1 && op.pad_state == 1))
		return REFUSAL_PAD_STALE;
	if (op.movement == 2 ? op.pad_state == 2
			     : !naive_names(self, op.on_pad))
		return REFUSAL_PAD_BUSY;
	if (is_busy(naive, self, op.movement))
		return REFUSAL_PAD_BUSY;
	if (!(op.movement == 2 && self->delayed) &&
		!weather_permits(naive, self, op.movement, until))
		return REFUSAL_PORT_RULE;

	if (op.movement == 2) {
		self = naive_fly_on(naive, self);
	} else {
		enum refusal code = take_off(naive, self, until);
		if (code != REFUSAL_GRANTED)
			return code;
	}

	note_seen(naive, view_text(self->aircraft), self->port, self->pad,
		self->start, now);
	if (until >= now + 5000 || until == self->end)
		self->terms.asked = self->terms.overdue = 0;
	naive_set(self, RESERVATION_CLEARED);
	self->until = until;
	self->movement = op.movement;
	self->asked = 0;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_clear = {
	.apply = apply_clear,
	.roles = BY_CONTROLLER,
	.devices = FROM_CONTROL,
};

static enum refusal apply_revoke(
	struct naive *naive, const struct naive_context *context)
{
	struct op_revoke op;

	if (op_revoke_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (context->signer->role != ROLE_AUTHORITY &&
		!naive_controls(naive, context, self->port))
		return REFUSAL_NOT_CONTROLLER;
	if (self->state == RESERVATION_CLEARED) {
		if (!self->airborne || naive->now < self->end)
			naive_note_hindrance(naive, self);
		naive_withdraw(naive, self);

		const struct naive_device *device =
			naive_device(naive, &context->tx->wallet);
		if (naive->protocol.version >= 3 && device != NULL &&
			device->role == DEVICE_MANAGE)
			naive_stop(naive, context,
				&(struct naive_window){self->port, self->pad},
				0);
		return REFUSAL_GRANTED;
	}
	if (naive_is_doubtful(naive, self) &&
		naive->now >= self->end + 3600 * 1000) {
		naive_give_up(naive, self);
		return REFUSAL_GRANTED;
	}
	if (!naive_stop_blocking(naive, self))
		return REFUSAL_STATE;
	naive_note_hindrance(naive, self);
	self->version++;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_revoke = {
	.apply = apply_revoke,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_CONTROL,
};

/* ---- reported movements ---- */

static void clear_requests(
	struct naive *naive, struct view aircraft, size_t port)
{
	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (aircraft.size == 0 || !naive_names(at, aircraft) ||
			at->port != port || at->state == RESERVATION_WAITLISTED)
			continue;
		if (at->asked != 0 && naive->now < at->start)
			naive_note_void(naive, at);
		at->asked = 0;
	}
}

/* A reported movement. `self` is the reservation that it names, or NULL if the
 * reservation has another pad or aircraft. */
struct naive_fact {
	struct view aircraft;
	size_t port, pad; /* the port that reports it */
	struct naive_entry *self;
	time_ms time;
	bool is_cleared;
	bool is_over;     /* the named reservation has ended */
	bool is_repeated; /* its reservation is over, or on the pad
			   */
	bool was_cleared; /* at its time, but not when it was reported */
};

static enum refusal find_pad(struct naive *naive,
	const struct naive_context *context, struct view port, struct view pad,
	struct naive_window *where)
{
	if (!naive_pad(naive, port, pad, where))
		return REFUSAL_UNKNOWN_PAD;
	return naive_controls(naive, context, where->port)
		       ? REFUSAL_GRANTED
		       : REFUSAL_NOT_CONTROLLER;
}

/* True if a reservation is so far ahead that no report is about it. */
static bool is_far(const struct naive *naive, const struct naive_entry *entry)
{
	return (entry->state == RESERVATION_HELD ||
		       entry->state == RESERVATION_CONFIRMED) &&
	       !entry->airborne && !entry->unreported &&
	       entry->start - naive->now > 15 * 60000;
}

/* Read a departure or a landing, or (movement 0) that an aircraft has stayed.
 * Without a clearance, it is an incursion. */
static enum refusal begin_fact(struct naive *naive,
	const struct naive_context *context, uint64_t movement,
	struct naive_fact *fact)
{
	struct op_departed_v2 op; /* op_landed_v2 has the same fields */
	struct naive_window where;
	struct id id = {{0}};

	if (op_departed_v2_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	enum refusal code = find_pad(naive, context, op.port, op.pad, &where);
	if (code != REFUSAL_GRANTED)
		return code;
	if (op.reservation.size != 0 && op.reservation.size != ID_SIZE)
		return REFUSAL_MALFORMED;
	memcpy(&id, op.reservation.data, op.reservation.size);
	struct naive_entry *self = naive_find(naive, &id);
	fact->is_over = op.reservation.size > 0 && self == NULL;
	fact->is_repeated = op.reservation.size > 0 &&
			    (self == NULL || naive_is_on_pad(self));
	if (self != NULL &&
		(self->state == RESERVATION_WAITLISTED || is_far(naive, self) ||
			self->port != where.port || self->pad != where.pad ||
			!naive_names(self, op.aircraft)))
		self = NULL;
	fact->aircraft = op.aircraft;
	fact->port = where.port;
	fact->pad = where.pad;
	fact->self = self;
	fact->time = (time_ms)op.time;
	fact->is_cleared = self != NULL && self->state == RESERVATION_CLEARED &&
			   self->movement == movement &&
			   naive->now < self->until;
	fact->was_cleared = self != NULL && !naive_is_on_pad(self) &&
			    (self->state == RESERVATION_CONFIRMED ||
				    self->state == RESERVATION_CONTINGENT) &&
			    self->movement == movement &&
			    (time_ms)op.time < self->until &&
			    (time_ms)op.time >= self->until - 300000;
	if (movement != 0 && !fact->is_cleared && !fact->was_cleared) {
		naive->pads[where.port][where.pad].blocked = 1;
		naive->pads[where.port][where.pad].incursions++;
	}
	return REFUSAL_GRANTED;
}

/* An aircraft keeps its landing place, although a port says that it is on the
 * ground. */
static void dispute(
	struct naive *naive, const struct naive_fact *fact, bool landed)
{
	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (fact->aircraft.size > 0 &&
			naive_names(at, fact->aircraft) && at->airborne)
			at->disputed = landed;
	}
}

/* No reservation has recorded this movement, so a clearance does not cover it.
 */
static void note_unmatched(struct naive *naive, const struct naive_fact *fact)
{
	if (naive->protocol.version < 2 ||
		!(fact->is_cleared || fact->was_cleared))
		return;
	naive->pads[fact->port][fact->pad].blocked = 1;
	naive->pads[fact->port][fact->pad].incursions++;
}

/* End the reservation with which an aircraft has left, and protect its landing.
 */
static void leave(struct naive *naive, struct naive_entry *self, time_ms time)
{
	bool has_flown_on =
		self->state == RESERVATION_CONTINGENT && !self->on_pad;
	struct naive_entry *half = has_flown_on ? naive_pair(naive, self)
						: naive_landing(naive, self);

	if (half == NULL &&
		(!has_flown_on || (naive->protocol.version >= 2 &&
					  naive->now - time < 60000)))
		naive_note_left(naive, self);
	if (half != NULL) {
		if (self->nonce == 0)
			naive_note_claim(naive, half);
		else
			half->terms.backed |= half->terms.was_priced;
		naive_forget_left(naive, half);
		half->airborne = true;
		if (half->asked <= time)
			half->asked = 0;
		if (half->state == RESERVATION_HELD)
			naive_set(half, RESERVATION_CONTINGENT);
	}
	naive_release(naive, self);
}

/* Return the take-off of an aircraft that has left without one, or NULL. */
static struct naive_entry *find_leg(
	struct naive *naive, const struct naive_fact *fact)
{
	struct naive_entry *leg =
		naive_next_take_off(naive, fact->aircraft, fact->port);

	if (leg == NULL)
		return naive_lapsed_take_off(naive, fact->aircraft, fact->port,
			fact->pad, fact->time);
	if (fact->is_over && (naive_has_landed_for(naive, leg) ||
				     naive_has_just_left(naive, leg)))
		return NULL;
	return leg;
}

static enum refusal apply_departed(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_fact fact;
	enum refusal code = begin_fact(naive, context, 1, &fact);

	if (code != REFUSAL_GRANTED)
		return code;
	note_seen(naive, fact.aircraft, fact.port, fact.pad, fact.time,
		fact.time);
	struct naive_entry *self = fact.self;
	if (naive->protocol.version >= 2 && self != NULL &&
		self->movement == 0 && self->state == RESERVATION_CONFIRMED &&
		naive->now - fact.time < 60000 && naive_is_guessed(naive, self))
		self->airborne = self->disputed = self->delayed = false;

	bool is_stay = self != NULL && naive_is_on_pad(self);
	bool is_named = is_stay || (self != NULL && self->movement != 2 &&
					   !self->airborne);
	const struct naive_entry named =
		is_named ? *self : (struct naive_entry){0};
	struct naive_entry *leg = NULL;

	if (is_stay || (!is_named && naive->now - fact.time < 60000))
		leg = find_leg(naive, &fact);
	if (leg != NULL && leg->start - naive->now > 15 * 60000 &&
		!naive_is_first_leg(naive, leg, fact.pad) &&
		!naive_has_landed_for(naive, leg)) {
		naive_note_left(naive, leg);
		leg = NULL;
	}
	if (leg != NULL)
		leave(naive, leg, fact.time);
	if (!is_named)
		note_unmatched(naive, &fact);
	else if (leg != NULL)
		naive_release(naive, naive_find(naive, &named.id));
	else
		leave(naive, fact.self, fact.time);
	if (is_stay && leg == NULL && naive->protocol.version >= 2)
		naive_guess_again(naive, named);

	if (naive->now - fact.time < 60000)
		naive->pads[fact.port][fact.pad].departing_until = 0;
	dispute(naive, &fact, false);
	clear_requests(naive, fact.aircraft, fact.port);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_departed_v2 = {
	.apply = apply_departed,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.until = 2,
};

static void bring_down(struct naive_entry *entry)
{
	entry->airborne = entry->disputed = entry->delayed = false;
}

static enum refusal apply_landed(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_fact fact;
	enum refusal code = begin_fact(naive, context, 2, &fact);

	if (code != REFUSAL_GRANTED)
		return code;
	struct naive_entry *self = fact.self;
	struct naive_entry *half =
		self != NULL ? naive_pair(naive, self) : NULL;
	note_seen(naive, fact.aircraft, fact.port, fact.pad, 0, fact.time);
	if (fact.is_cleared) {
		naive_set(self, RESERVATION_OCCUPIED);
		bring_down(self);
	} else if (self != NULL && !naive_is_on_pad(self) &&
		   self->movement != 1 &&
		   (half == NULL || half->port == fact.port)) {
		time_ms until = fact.was_cleared ? self->until : 0;

		self = naive_fly_on(naive, self);
		naive_set(self, RESERVATION_CONTINGENT);
		self->until = until;
		bring_down(self);
		self->on_pad = true;
		self->presumed = false;
		naive_note_claim(naive, self);
	} else {
		note_unmatched(naive, &fact);
	}

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (fact.aircraft.size > 0 && naive_names(at, fact.aircraft) &&
			at->airborne && at->port == fact.port &&
			naive->now - fact.time < 60000 && !fact.is_repeated &&
			naive_pair(naive, at) == NULL) {
			naive_set(at, RESERVATION_CONTINGENT);
			bring_down(at);
			naive_note_claim(naive, at);
		}
	}

	dispute(naive, &fact, true);
	clear_requests(naive, fact.aircraft, fact.port);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_landed_v2 = {
	.apply = apply_landed,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.until = 2,
};

/* The take-off did not happen, so its flight is an ordinary one again. */
static void stay(struct naive *naive, struct naive_entry *self)
{
	struct naive_entry *half = naive_pair(naive, self);
	struct naive_window rest = {
		self->port, self->pad, naive->now, self->end};

	if (half != NULL)
		bring_down(half);
	if (self->presumed) {
		CHECK(half != NULL);
		self->paired = half->paired = false;
	}
	self->unreported = self->presumed = false;
	self->version++;

	if (half != NULL && half->state == RESERVATION_CONTINGENT) {
		struct id landing = half->id;

		if (half->end <= naive->now &&
			!naive_was_hindered_at(naive, self, self->end))
			naive_count_end(naive, self, RESERVATION_NO_SHOW);
		else if (half->end <= naive->now)
			naive_count_end(naive, self, RESERVATION_EXPIRED);
		naive_end(naive, self);
		naive_release(naive, naive_find(naive, &landing));
	} else if (rest.end > rest.start && !naive_is_open(naive, &rest)) {
		naive_displace(naive, self, NULL);
	}
}

/* An aircraft that has not left needs no landing for an emergency. */
static void release_ended(
	struct naive *naive, const struct naive_entry *take_off)
{
	for (size_t i = naive->count; i > 0; i--) {
		struct naive_entry *at = &naive->list[i - 1];

		if (naive_is_ended(at) && at->paired &&
			id_equal(&at->pair, &take_off->id) &&
			at->aircraft[0] != '\0' &&
			strcmp(at->aircraft, take_off->aircraft) == 0)
			naive_release(naive, at);
	}
}

static enum refusal apply_stayed(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_fact fact;
	enum refusal code = begin_fact(naive, context, 0, &fact);

	if (code != REFUSAL_GRANTED)
		return code;
	struct naive_entry *self = fact.self;
	if (self == NULL && naive->now - fact.time < 60000)
		dispute(naive, &fact, true);
	if (self != NULL && naive_is_measured(naive, self))
		naive_fees_measure(naive, self, fact.time);
	if (self == NULL || !self->unreported ||
		self->state == RESERVATION_CLEARED || fact.time < self->until ||
		fact.time > naive->now + 5000)
		return REFUSAL_GRANTED;

	if (self->state == RESERVATION_CONFIRMED) {
		stay(naive, self);
	} else {
		struct naive_entry take_off = *self;

		naive_release(naive, self);
		release_ended(naive, &take_off);
		dispute(naive, &fact, true);
	}
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_stayed = {
	.apply = apply_stayed,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
};

static enum refusal apply_vacated(
	struct naive *naive, const struct naive_context *context)
{
	struct op_vacated op;
	struct naive_window where;

	if (op_vacated_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	enum refusal code = find_pad(naive, context, op.port, op.pad, &where);
	if (code != REFUSAL_GRANTED)
		return code;

	bool was_empty = !naive->pads[where.port][where.pad].blocked;
	for (size_t i = naive->count; i > 0; i--) {
		struct naive_entry *at = &naive->list[i - 1];

		if (at->port == where.port && at->pad == where.pad &&
			naive_is_on_pad(at)) {
			naive_note_gone(naive, at, (time_ms)op.time);
			naive_release(naive, at);
			was_empty = false;
		}
	}
	for (size_t i = 0; was_empty && i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (at->port == where.port && at->pad == where.pad &&
			at->movement == 1 && at->start <= naive->now &&
			at->start <= (time_ms)op.time)
			naive_note_void(naive, at);
	}
	naive->pads[where.port][where.pad].blocked = 0;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_vacated = {
	.apply = apply_vacated,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
};
