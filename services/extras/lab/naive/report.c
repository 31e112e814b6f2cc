/* lab/naive/report.c -- the naive contract (naive.h): the port's reports
 * departed, landed, unused, stayed and vacated.
 */
#include <string.h>

#include "base/check.h"
#include "bill.h"
#include "change.h"
#include "day.h"
#include "decide.h"
#include "doubt.h"
#include "fees.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "lock.h"
#include "outage.h"
#include "recalled.h"
#include "units.h"
#include "window.h"
#include "wire/aircraft_id.h"

static void clear_requests(
	struct naive *naive, struct view aircraft, size_t port)
{
	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (aircraft.size == 0 || !naive_names(at, aircraft) ||
			at->port != port ||
			at->state == RESERVATION_WAITLISTED || at->emergency)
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

		if (fact->aircraft.size == 0 ||
			!naive_names(at, fact->aircraft) || !at->airborne)
			continue;
		if (landed && !at->unbooked)
			naive_leave_doubt(naive, at);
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
		naive_note_left(naive, self, time);
	if (half != NULL) {
		if (self->nonce == 0)
			naive_note_claim(naive, half);
		else
			half->terms.backed |= half->terms.was_priced;
		naive_forget_left(naive, half);
		half->airborne = true;
		if (half->asked <= time && !half->emergency)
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

static enum refusal apply_departed_v2(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_fact fact;
	enum refusal code = begin_fact(naive, context, 1, &fact);

	if (code != REFUSAL_GRANTED)
		return code;
	naive_note_seen(naive, fact.aircraft, fact.port, fact.pad, fact.time,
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
		naive_note_left(naive, leg, naive->now);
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
	.apply = apply_departed_v2,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.until = 2,
};

static void bring_down(struct naive_entry *entry)
{
	entry->airborne = entry->disputed = entry->delayed = false;
}

static enum refusal apply_landed_v2(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_fact fact;
	enum refusal code = begin_fact(naive, context, 2, &fact);

	if (code != REFUSAL_GRANTED)
		return code;
	struct naive_entry *self = fact.self;
	struct naive_entry *half =
		self != NULL ? naive_pair(naive, self) : NULL;
	naive_note_seen(
		naive, fact.aircraft, fact.port, fact.pad, 0, fact.time);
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
	.apply = apply_landed_v2,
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
		naive_ground(half);
	if (self->presumed) {
		CHECK(half != NULL);
		self->paired = half->paired = false;
	}
	self->unreported = self->presumed = self->seen = false;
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

/* The aircraft of an unreported take-off is measured on its pad. */
static void undo_take_off(struct naive *naive, const struct naive_fact *fact)
{
	struct naive_entry take_off = *fact->self;

	if (take_off.state == RESERVATION_CONFIRMED) {
		stay(naive, fact->self);
		return;
	}
	naive_release(naive, fact->self);
	release_ended(naive, &take_off);
	dispute(naive, fact, true);
}

static enum refusal apply_stayed(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_fact fact;
	enum refusal code = begin_fact(naive, context, 0, &fact);

	if (code != REFUSAL_GRANTED)
		return code;

	struct op_stayed op;
	if (op_stayed_decode(&op, context->body) == ERR_OK &&
		op.reservation.size + op.aircraft.size == 0)
		naive_recalled_measure(naive, fact.port, fact.pad, fact.time);

	struct naive_entry *self = fact.self;
	if (self == NULL && naive->now - fact.time < 60000)
		dispute(naive, &fact, true);
	if (self != NULL && naive_is_measured(naive, self))
		naive_fees_measure(naive, self, fact.time);
	if (self != NULL && self->unreported &&
		self->state != RESERVATION_CLEARED &&
		naive_lock_of(naive, self) == NULL &&
		fact.time >= self->until && fact.time <= naive->now + 5000)
		undo_take_off(naive, &fact);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_stayed = {
	.apply = apply_stayed,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
};

/* A landing that may have been a passer-by remains. */
static void vacate(struct naive *naive, struct naive_entry *stay)
{
	if (!naive_can_recall(naive, stay)) {
		naive_release(naive, stay);
		return;
	}
	naive_set(stay, RESERVATION_CONTINGENT);
	stay->on_pad = stay->emergency = stay->insists = false;
	stay->until = naive->now;
}

static void empty_pad(
	struct naive *naive, const struct naive_window *where, time_ms time)
{
	bool was_empty = !naive->pads[where->port][where->pad].blocked;

	for (size_t i = naive->count; i > 0; i--) {
		struct naive_entry *at = &naive->list[i - 1];

		if (at->port != where->port || at->pad != where->pad ||
			!naive_is_on_pad(at))
			continue;
		was_empty = false;
		naive_note_gone(naive, at, time);
		vacate(naive, at);
	}

	time_ms ahead = naive->protocol.version >= 3 ? MINUTE : 0;
	for (size_t i = 0; was_empty && i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (at->port == where->port && at->pad == where->pad &&
			at->movement == 1 && at->start - ahead <= naive->now &&
			at->start - ahead <= time)
			naive_note_void(naive, at);
	}
	naive->pads[where->port][where->pad].blocked = 0;
}

static enum refusal apply_vacated_v2(
	struct naive *naive, const struct naive_context *context)
{
	struct op_vacated_v2 op;
	struct naive_window where;

	if (op_vacated_v2_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pad(naive, context, op.port, op.pad, &where));
	empty_pad(naive, &where, (time_ms)op.time);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_vacated_v2 = {
	.apply = apply_vacated_v2,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.until = 2,
};

static enum refusal apply_vacated(
	struct naive *naive, const struct naive_context *context)
{
	struct op_vacated op;
	struct naive_window where;

	if (op_vacated_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pad(naive, context, op.port, op.pad, &where));

	struct naive_standing *standing =
		&naive->standing[where.port][where.pad];
	time_ms time = (time_ms)op.time;
	if (standing->by_person && !op.by_person &&
		(time_ms)op.occupied < standing->time)
		return REFUSAL_PAD_BUSY;
	if (time != 0 && standing->time - time > 5 * SECOND &&
		standing->time <= naive->now &&
		naive->now - standing->time < 5 * MINUTE)
		return REFUSAL_GRANTED;

	uint64_t *seen = &naive->pads[where.port][where.pad].seen_empty;
	if (op.by_person && (op.time > *seen || *seen > (uint64_t)naive->now))
		*seen = time < naive->now ? op.time : (uint64_t)naive->now;
	*standing = (struct naive_standing){0};
	if (op.by_person)
		naive_end_doubts(naive, &naive->doubts[where.port][where.pad],
			time, NULL);
	naive_recalled_settle(naive, where.port, where.pad);
	empty_pad(naive, &where, time);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_vacated = {
	.apply = apply_vacated,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 3,
};

static void note_standing(struct naive *naive, struct naive_standing *standing,
	struct view aircraft, time_ms time, bool by_person)
{
	if (standing->by_person && !by_person)
		return;
	*standing = (struct naive_standing){true, by_person,
		time < naive->now && !by_person ? time : naive->now};
	if (aircraft.size > 0)
		memcpy(standing->aircraft, aircraft.data, aircraft.size);
}

static enum refusal apply_placed(
	struct naive *naive, const struct naive_context *context)
{
	struct aircraft_id spelling;
	struct naive_window where;
	struct op_placed op;

	if (op_placed_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pad(naive, context, op.port, op.pad, &where));
	note_standing(naive, &naive->standing[where.port][where.pad],
		aircraft_id_or_text(&spelling, op.aircraft), naive->now,
		op.by_person != 0);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_placed = {
	.apply = apply_placed,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 3,
};

static enum refusal apply_report_doubt(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_doubt doubt = {naive->now, .is_reported = true};
	struct aircraft_id spelling;
	struct op_report_doubt op;
	struct naive_window where;

	if (op_report_doubt_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pad(naive, context, op.port, op.pad, &where));
	if (op.seen_empty != naive->pads[where.port][where.pad].seen_empty)
		return REFUSAL_PAD_STALE;

	struct view aircraft = aircraft_id_or_text(&spelling, op.aircraft);
	if (aircraft.size > 0)
		memcpy(doubt.aircraft, aircraft.data, aircraft.size);
	naive_add_doubt(&naive->doubts[where.port][where.pad], doubt);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_report_doubt = {
	.apply = apply_report_doubt,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 4,
};

static enum refusal apply_end_doubts(
	struct naive *naive, const struct naive_context *context)
{
	struct op_end_doubts op;
	struct naive_window where;

	if (op_end_doubts_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_pad(naive, context, op.port, op.pad, &where));
	naive_end_doubts(naive, &naive->doubts[where.port][where.pad],
		(time_ms)op.time, NULL);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_end_doubts = {
	.apply = apply_end_doubts,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 4,
};

/* ---- reports that name a lock ---- */

/* A report, and a copy of the lock that it names; its number is 0 if the pad
 * has no such lock. */
struct naive_report {
	struct naive_fact fact;
	struct naive_lock lock;
	struct aircraft_id spelling;
};

static enum refusal count_report(struct naive *naive,
	const struct naive_report *report, uint64_t sequence)
{
	uint64_t *reports =
		&naive->pads[report->fact.port][report->fact.pad].reports;

	if (sequence != 0 && sequence != *reports + 1)
		return REFUSAL_SEQUENCE;
	*reports += sequence != 0 || report->lock.number != 0;
	return REFUSAL_GRANTED;
}

/* Read a report about a pad. `op` has the fields that all such reports have. */
static enum refusal begin_report(struct naive *naive,
	const struct naive_context *context, const struct op_departed *op,
	uint64_t movement, struct naive_report *out)
{
	struct naive_fact *fact = &out->fact;
	struct naive_window at;

	RETURN_IF_REFUSED(find_pad(naive, context, op->port, op->pad, &at));

	const struct naive_lock *lock = &naive->locks[at.port][at.pad];
	*out = (struct naive_report){.fact = {.port = at.port, .pad = at.pad}};
	fact->time = (time_ms)op->time;
	fact->aircraft = aircraft_id_or_text(&out->spelling, op->aircraft);
	if (lock->movement != movement || op->lock < lock->first ||
		op->lock > lock->number ||
		(op->aircraft.size > 0 &&
			!view_equal(fact->aircraft, view_text(lock->aircraft))))
		return REFUSAL_GRANTED;

	out->lock = *lock;
	fact->aircraft = view_text(out->lock.aircraft);
	fact->was_cleared =
		lock->withdrawn == 0 || fact->time < lock->withdrawn;

	struct naive_entry *self = naive_find(naive, &lock->reservation);
	if (self != NULL && self->state != RESERVATION_WAITLISTED &&
		!is_far(naive, self) && self->port == at.port &&
		self->pad == at.pad && self->movement == movement &&
		naive_names(self, fact->aircraft))
		fact->self = self;
	return REFUSAL_GRANTED;
}

static bool is_fresh(const struct naive *naive, const struct naive_fact *fact)
{
	return naive->now - fact->time < MINUTE;
}

static void note_incursion(struct naive *naive, const struct naive_fact *fact)
{
	naive->pads[fact->port][fact->pad].blocked = 1;
	naive->pads[fact->port][fact->pad].incursions++;
}

static void end_lock(struct naive *naive, const struct naive_fact *fact)
{
	naive->locks[fact->port][fact->pad] = (struct naive_lock){0};
}

static void use_lock(struct naive *naive, const struct naive_report *report)
{
	const struct naive_fact *fact = &report->fact;

	if (report->lock.number == 0)
		return;
	naive->pads[fact->port][fact->pad].used_lock = report->lock.number;
	end_lock(naive, fact);
}

/* Note that an aircraft has left without a take-off, or that it is back. That
 * concerns the operators of its next plan here, and of its stay. */
static void note_hover(
	struct naive *naive, const struct naive_fact *fact, bool is_back)
{
	const struct naive_entry *both[] = {
		naive_first_plan(naive, fact->aircraft),
		naive_find_stay(naive, fact->aircraft, fact->port, fact->pad)};

	for (size_t i = 0; i < 2 && is_fresh(naive, fact); i++) {
		if (both[i] == NULL || both[i]->port != fact->port)
			continue;
		if (!is_back)
			naive_note_left(naive, both[i], fact->time);
		else if (naive_lacks_landing(naive, both[i]) &&
			 !naive_has_left_since(naive, both[i], fact->time))
			naive_forget_left(naive, both[i]);
	}
}

static enum refusal apply_departed(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_report report;
	const struct naive_fact *fact = &report.fact;
	struct op_departed op;

	if (op_departed_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(begin_report(naive, context, &op, 1, &report));
	if (op.sequence == 0 && op.lock != 0 && report.lock.number == 0)
		return REFUSAL_UNKNOWN_LOCK;
	RETURN_IF_REFUSED(count_report(naive, &report, op.sequence));

	struct naive_standing *standing =
		&naive->standing[fact->port][fact->pad];
	bool is_other =
		(fact->aircraft.size > 0 || standing->by_person) &&
		standing->aircraft[0] != '\0' &&
		!view_equal(fact->aircraft, view_text(standing->aircraft));
	if (!is_other && !(standing->by_person &&
				 standing->time - fact->time > 5 * SECOND)) {
		*standing = (struct naive_standing){0};
		naive_recalled_settle(naive, fact->port, fact->pad);
	}

	if (!fact->was_cleared)
		note_incursion(naive, fact);
	naive_note_seen(naive, fact->aircraft, fact->port, fact->pad,
		fact->time, fact->time);
	if (fact->self != NULL && !fact->self->airborne)
		leave(naive, fact->self, fact->time);
	else
		note_hover(naive, fact, false);

	use_lock(naive, &report);
	for (size_t i = 0; i < naive->count && report.lock.number != 0; i++) {
		struct naive_entry *at = &naive->list[i];

		at->seen |= at->airborne && fact->aircraft.size > 0 &&
			    naive_names(at, fact->aircraft) &&
			    key_equal(&at->owner, &report.lock.owner);
	}
	dispute(naive, fact, false);
	clear_requests(naive, fact->aircraft, fact->port);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_departed = {
	.apply = apply_departed,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 3,
};

/* Record the landing of a lock's reservation. False: it cannot have landed. */
static bool touch_down(
	struct naive *naive, const struct naive_fact *fact, bool is_identified)
{
	struct naive_entry *self = fact->self;

	if (self == NULL || naive_is_on_pad(self) || naive_is_ended(self) ||
		!(is_identified || fact->was_cleared))
		return false;

	const struct naive_entry *half = naive_pair(naive, self);
	if (half != NULL && half->port != fact->port)
		return false;

	if (self->state == RESERVATION_CLEARED && !self->emergency) {
		naive_set(self, RESERVATION_OCCUPIED);
	} else {
		time_ms until =
			fact->was_cleared && !self->emergency ? self->until : 0;

		self = naive_fly_on(naive, self);
		naive_set(self, RESERVATION_CONTINGENT);
		self->until = until;
		self->on_pad = true;
		naive_note_claim(naive, self);
	}
	bring_down(self);
	self->emergency = self->insists = self->went_around = false;
	self->unidentified = !is_identified;
	self->asked = 0;
	return true;
}

/* True if a person's report under this lock number may be a repetition. */
static bool is_second_report(
	const struct naive *naive, const struct naive_fact *fact, uint64_t lock)
{
	const struct naive_standing *standing =
		&naive->standing[fact->port][fact->pad];
	bool is_there =
		standing->is_set &&
		view_equal(fact->aircraft, view_text(standing->aircraft));
	time_ms empty = (time_ms)naive->pads[fact->port][fact->pad].seen_empty;

	if (lock != 0)
		return is_there ||
		       lock <= naive->pads[fact->port][fact->pad].used_lock ||
		       (!is_fresh(naive, fact) && fact->time < empty);
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->port == fact->port && at->pad == fact->pad &&
			naive_is_on_pad(at))
			return is_there;
	}
	return false;
}

static enum refusal apply_landed(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_report report;
	const struct naive_fact *fact = &report.fact;
	struct op_landed op;

	if (op_landed_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	const struct op_departed same = {
		op.port, op.pad, op.lock, op.sequence, op.aircraft, op.time};
	RETURN_IF_REFUSED(begin_report(naive, context, &same, 2, &report));
	if (op.sequence == 0 && report.lock.number == 0 &&
		is_second_report(naive, fact, op.lock))
		return REFUSAL_UNKNOWN_LOCK;
	RETURN_IF_REFUSED(count_report(naive, &report, op.sequence));
	note_standing(naive, &naive->standing[fact->port][fact->pad],
		op.identified ? fact->aircraft : view_text(""), fact->time,
		op.sequence == 0);
	if (op.sequence == 0 && op.lock != 0 && report.lock.number == 0 &&
		!is_fresh(naive, fact)) {
		if (op.identified != 0)
			clear_requests(naive, fact->aircraft, fact->port);
		return REFUSAL_GRANTED;
	}

	if (!fact->was_cleared)
		note_incursion(naive, fact);
	if (!touch_down(naive, fact, op.identified != 0))
		naive->pads[fact->port][fact->pad].blocked = 1;
	if (op.identified == 0)
		return REFUSAL_GRANTED;

	use_lock(naive, &report);

	note_hover(naive, fact, true);
	naive_note_seen(
		naive, fact->aircraft, fact->port, fact->pad, 0, fact->time);
	dispute(naive, fact, true);
	clear_requests(naive, fact->aircraft, fact->port);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_landed = {
	.apply = apply_landed,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 3,
};

static enum refusal apply_unused(
	struct naive *naive, const struct naive_context *context)
{
	struct naive_report report;
	const struct naive_fact *fact = &report.fact;
	struct op_unused op;

	if (op_unused_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	const struct op_departed same = {
		op.port, op.pad, op.lock, 0, op.aircraft, op.time};
	RETURN_IF_REFUSED(begin_report(naive, context, &same, 1, &report));

	const struct naive_lock *lock = &naive->locks[fact->port][fact->pad];
	if (op.lock == 0 || op.lock != lock->number)
		return REFUSAL_UNKNOWN_LOCK;
	if (lock->withdrawn == 0)
		return REFUSAL_STATE;
	if ((fact->time < lock->withdrawn && lock->withdrawn <= naive->now) ||
		fact->time > naive->now + 5 * SECOND)
		return REFUSAL_PAD_STALE;

	end_lock(naive, fact);
	if (op.aircraft.size == 0 || report.lock.number == 0)
		return REFUSAL_GRANTED;
	if (fact->self != NULL && fact->self->unreported)
		undo_take_off(naive, fact);
	else if (is_fresh(naive, fact))
		dispute(naive, fact, true);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_unused = {
	.apply = apply_unused,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 3,
};
