/* sim/flights/sky_flight.c -- aircraft that really move, and their honest
 * operators.
 *
 * An operator relies on what the ledger has granted: it does not look at its
 * landing again before the take-off. An aircraft moves while its pad has an
 * order for it, or does not.
 *
 * In a day, an aircraft also stays on its pad for the next leg, and
 * departs from its plan in the ways of sky_event.h.
 */
#include "sky_flight.h"

#include <string.h>

#include "sky.h"
#include "sky_check.h"
#include "sky_mail.h"
#include "sky_pad.h"
#include "sim/world.h"

enum { TAKE_OFF, LANDING };
/* A landing is postponed in steps too short to pass the next leg. */
enum { POSTPONED_MS_MAX = 5 * SKY_MINUTE_MS };

/* Draw a chance for something that only a day has time for. */
static bool leg_chance(struct sky *sky, unsigned permille)
{
	return sky->is_day && sky_chance(sky, permille);
}

static bool is_here(const struct sky *sky, const struct sky_aircraft *self,
	const struct record_reservation *record)
{
	return self->is_on_pad && sky_is_at(sky, record, self->port, self->pad);
}

/* ---- movements ---- */

/* Let the port notice a movement. */
static void show_movement(struct sky *sky, const struct sky_aircraft *self)
{
	sky_sense(sky, self, true);
	sky_disturb(sky, self->port, self->pad);
	sky_staff_watch(sky, self);
}

static void leave(struct sky *sky, struct sky_aircraft *self)
{
	if (self->has_landed)
		sky_count(sky, self, SKY_NEXT_LEG);
	self->phase = SKY_FLYING;
	self->is_on_pad = self->has_landed = false;
	self->ordered_until = self->moves_at = 0;
	self->arrives_at = sky_later(sky, 10, sky->is_day ? 200 : 30);
	self->fuel_until = sky_later(sky, 300, 900);
	sky->world->totals.take_offs[sky->is_day]++;
	sky_note(sky, self, "takes off");
	show_movement(sky, self);
}

static void take_off(struct sky *sky, struct sky_aircraft *self)
{
	if (sky->now < (time_ms)self->plan[TAKE_OFF].start)
		sky_count(sky, self, SKY_EARLY_DEPARTURE);
	self->unseen_since = 0;
	leave(sky, self);
}

static void leave_uncleared(struct sky *sky, struct sky_aircraft *self)
{
	sky_count(sky, self, SKY_UNCLEARED_DEPARTURE);
	self->unseen_since = sky->now;
	self->is_reported = false;
	leave(sky, self);
}

static void touch_down(struct sky *sky, struct sky_aircraft *self)
{
	self->phase = SKY_LANDED;
	self->is_on_pad = self->has_landed = true;
	self->stay = self->landing;
	self->port = self->to_port;
	self->pad = self->to_pad;
	self->ordered_until = self->moves_at = 0;
	self->next_at = sky_later(sky, 5, 40);
	sky->world->totals.landings[sky->is_day]++;
	sky_note(sky, self, "lands");
	show_movement(sky, self);
}

/* The aircraft does not land on another one. */
static void land(struct sky *sky, struct sky_aircraft *self)
{
	if (!sky_on_pad(sky, self->to_port, self->to_pad))
		touch_down(sky, self);
}

/* The autopilot returns to the pad of its take-off, and asks nobody. */
static void return_by_failsafe(struct sky *sky, struct sky_aircraft *self)
{
	if (sky_on_pad(sky, self->port, self->pad))
		return;

	sky_count(sky, self, SKY_FAILSAFE_RETURN);
	self->to_port = self->port;
	self->to_pad = self->pad;
	touch_down(sky, self);
}

/* Give up the plan. The aircraft stays in a dock, and may stay on another pad.
 */
static void put_away(struct sky *sky, struct sky_aircraft *self)
{
	self->phase = SKY_HANGAR;
	self->ordered_until = self->moves_at = 0;
	memset(self->next_ids, 0, sizeof(self->next_ids));
	if (!self->is_on_pad || sky_is_dock(sky, self->port, self->pad) ||
		leg_chance(sky, 500))
		return;

	if (self->has_landed && leg_chance(sky, 500)) {
		sky_count(sky, self, SKY_CARRIED_AWAY);
		sky_blind(sky, self->port, self->pad, sky_later(sky, 10, 200));
	}
	self->is_on_pad = self->has_landed = false;
	sky_sense(sky, self, false);
}

static void land_in_field(struct sky *sky, struct sky_aircraft *self)
{
	sky_count(sky, self, SKY_FIELD_LANDING);
	put_away(sky, self);
}

/* ---- booking ---- */

static struct op_reserve plan_half(struct sky *sky,
	const struct sky_aircraft *self, size_t half, size_t port,
	time_ms start)
{
	time_ms minutes = 2 + (time_ms)sky_random(sky, 9);
	return (struct op_reserve){
		.port = sky_port_name(sky, port),
		.pad = sky_pad_name(sky, port, sky_any_pad(sky, port)),
		.start = (uint64_t)start,
		.end = (uint64_t)(start + minutes * SKY_MINUTE_MS),
		.aircraft = view_text(self->name),
		.movement = half == TAKE_OFF ? MOVEMENT_DEPARTURE
					     : MOVEMENT_ARRIVAL,
	};
}

/* Request the next half of the flight or, as a pair, both. */
static void call(struct sky *sky, struct sky_aircraft *self)
{
	struct sky_letter letter = {self->owner, .count = 0};
	do {
		size_t half = (self->first_call + self->calls++) % 2;
		struct sky_op *op = &letter.ops[letter.count++];
		SKY_OP(op, OP_RESERVE, op_reserve, &self->plan[half]);
	} while (self->plan[TAKE_OFF].pair != 0 && self->calls < 2);

	sky_send(sky, &letter);
	self->answer_by = sky_later(sky, 3, 3) + SKY_VALID_MS;
}

/* A take-off is from the aircraft's pad, after the window of its stay, or from
 * a pad to which people can bring it. */
static struct op_reserve plan_take_off(
	struct sky *sky, const struct sky_aircraft *self)
{
	struct record_reservation stay;
	time_ms start = sky_later(sky, 15, 40);
	size_t port, pad;

	if (self->is_on_pad &&
		state_reservation(sky->state, &self->stay, &stay) &&
		(time_ms)stay.end > start)
		start = (time_ms)(stay.end + sky_buffers(sky, self->port));

	struct op_reserve op =
		plan_half(sky, self, TAKE_OFF, self->port, start);
	sky_locate(sky, op.port, op.pad, &port, &pad);
	if (self->is_on_pad || sky_is_dock(sky, port, pad))
		op.pad = sky_pad_name(
			sky, port, self->is_on_pad ? self->pad : 0);
	return op;
}

/* One flight in three returns to its port. */
static void plan_flight(struct sky *sky, struct sky_aircraft *self)
{
	struct op_reserve *landing = &self->plan[LANDING];
	bool is_pair = sky_chance(sky, 400);

	self->plan[TAKE_OFF] = plan_take_off(sky, self);
	*landing = plan_half(sky, self, LANDING, sky_honest_port(sky),
		(time_ms)(self->plan[TAKE_OFF].end +
			  sky_random(sky, 10 * SKY_MINUTE_MS)));
	self->plan[TAKE_OFF].pair = landing->pair = is_pair;
	if (!is_pair && sky_chance(sky, 200))
		self->plan[TAKE_OFF].movement = MOVEMENT_ANY;
	if (!is_pair && sky_chance(sky, 200))
		landing->movement = MOVEMENT_ANY;
	if (sky_chance(sky, 300)) {
		size_t port = sky_honest_port(sky);
		landing->alternate_port = sky_port_name(sky, port);
		landing->alternate_pad =
			sky_pad_name(sky, port, sky_any_pad(sky, port));
	}

	self->phase = SKY_BOOKING;
	self->calls = self->grants = 0;
	self->first_call = is_pair ? TAKE_OFF : sky_random(sky, 2);
	call(sky, self);
}

/* Book the next leg ahead, from the pad of the landing. The operator gives it
 * back later; until then, the ledger must not confuse the two legs. */
static void book_next_leg(struct sky *sky, struct sky_aircraft *self)
{
	const struct op_reserve *before = &self->plan[LANDING];
	struct sky_letter letter = {self->owner, .count = 2};
	struct op_reserve leaves = *before;
	leaves.movement = MOVEMENT_DEPARTURE;
	leaves.pair = 0;
	leaves.start = before->end + SKY_MINUTE_MS;
	leaves.end = leaves.start + POSTPONED_MS_MAX;
	struct op_reserve lands = plan_half(
		sky, self, LANDING, sky_honest_port(sky), (time_ms)leaves.end);
	lands.end = lands.start + POSTPONED_MS_MAX;

	SKY_OP(&letter.ops[0], OP_RESERVE, op_reserve, &leaves);
	SKY_OP(&letter.ops[1], OP_RESERVE, op_reserve, &lands);
	sky_send(sky, &letter);
	self->answer_by = sky_later(sky, 3, 3) + SKY_VALID_MS;
}

/* Book a next leg that will be flown, and extend the landing up to it. */
static void book_turnaround(struct sky *sky, struct sky_aircraft *self)
{
	const struct op_reserve *before = &self->plan[LANDING];
	struct op_reserve *next = self->next_plan;
	struct sky_letter letter = {self->owner, .count = 3};
	struct op_extend extend = {self->landing,
		before->end + (1 + sky_random(sky, 8)) * SKY_MINUTE_MS};
	size_t port, pad;

	sky_locate(sky, before->port, before->pad, &port, &pad);
	next[TAKE_OFF] = plan_half(sky, self, TAKE_OFF, port,
		(time_ms)(extend.end + sky_buffers(sky, port)));
	next[TAKE_OFF].pad = before->pad;
	next[LANDING] = plan_half(sky, self, LANDING, sky_honest_port(sky),
		(time_ms)next[TAKE_OFF].end + 3 * SKY_MINUTE_MS);
	next[TAKE_OFF].pair = next[LANDING].pair = 1;

	SKY_OP(&letter.ops[0], OP_EXTEND, op_extend, &extend);
	SKY_OP(&letter.ops[1], OP_RESERVE, op_reserve, &next[TAKE_OFF]);
	SKY_OP(&letter.ops[2], OP_RESERVE, op_reserve, &next[LANDING]);
	sky_send(sky, &letter);
	self->answer_by = sky_later(sky, 3, 3) + SKY_VALID_MS;
}

/* Go on with the next leg, if the aircraft has landed where that begins. */
static void act_after_landing(struct sky *sky, struct sky_aircraft *self)
{
	struct record_reservation next;
	if (!state_reservation(sky->state, &self->next_ids[TAKE_OFF], &next) ||
		!is_here(sky, self, &next)) {
		put_away(sky, self);
		return;
	}

	sky_count(sky, self, SKY_TURNAROUND);
	self->phase = SKY_READY;
	self->take_off = self->next_ids[TAKE_OFF];
	self->landing = self->next_ids[LANDING];
	memcpy(self->plan, self->next_plan, sizeof(self->plan));
	memset(self->next_ids, 0, sizeof(self->next_ids));
	if (sky_chance(sky, 500))
		book_turnaround(sky, self);
}

/* Give back a reservation of an old plan. False: it can be left alone. */
static bool give_back(struct sky *sky, const struct sky_aircraft *self,
	const struct record_reservation *record)
{
	struct op_end_flight end = {record->id, record->version};
	struct op_cancel cancel = {record->id};
	bool is_over = (time_ms)record->end <= sky->now;

	if (sky->is_day && sky_is_stay(record))
		return false;
	if (sky->is_day &&
		((record->flags & RECORD_AIRBORNE) != 0 ||
			(record->state == RESERVATION_CONTINGENT && !is_over)))
		SKY_SEND(sky, self->owner, OP_END_FLIGHT, op_end_flight, &end);
	else if (!is_over)
		SKY_SEND(sky, self->owner, OP_CANCEL, op_cancel, &cancel);
	return !is_over;
}

/* Register the aircraft, give back what is left of its last plan, and make the
 * next one. */
static void act_in_hangar(struct sky *sky, struct sky_aircraft *self)
{
	struct view name = view_text(self->name);
	struct record_party party;
	bool is_registered = false;

	if (!state_aircraft_party(sky->state, name, &party, &is_registered) ||
		!is_registered) {
		struct op_register_aircraft op = {
			name, view_of(&self->owner->key, KEY_SIZE)};
		SKY_SEND(sky, self->owner, OP_REGISTER_AIRCRAFT,
			op_register_aircraft, &op);
		if (sky->is_day)
			return;
	}

	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		if (!sky_is_of(at, self) || !give_back(sky, self, at))
			continue;
		self->next_at = sky_later(sky, 10, 30);
		return;
	}
	if (sky->now >= self->answer_by)
		plan_flight(sky, self);
}

static void act_in_booking(struct sky *sky, struct sky_aircraft *self)
{
	if (sky->now < self->answer_by)
		return;
	if (self->grants < self->calls) {
		put_away(sky, self);
		return;
	}
	if (self->calls < 2) {
		call(sky, self);
		return;
	}

	self->phase = SKY_READY;
	if (leg_chance(sky, 600))
		book_turnaround(sky, self);
	else if (sky->is_day && sky_chance(sky, 700))
		book_next_leg(sky, self);
	if (self->plan[TAKE_OFF].pair == 0 && sky_chance(sky, 400)) {
		struct op_join op = {self->take_off, self->landing};
		if (sky_chance(sky, 500))
			op = (struct op_join){self->landing, self->take_off};
		SKY_SEND(sky, self->owner, OP_JOIN, op_join, &op);
	}
}

/* ---- before the take-off ---- */

static void request_clearance(struct sky *sky, const struct sky_aircraft *self,
	const struct record_reservation *record)
{
	struct op_request_clearance op = sky_request(record,
		self->is_on_pad ? MOVEMENT_DEPARTURE : MOVEMENT_ARRIVAL);

	/* A controller does not answer an old request to take off. */
	if (record->state != RESERVATION_CLEARED &&
		(time_ms)record->asked + SKY_MINUTE_MS < sky->now)
		SKY_SEND(sky, self->owner, OP_REQUEST_CLEARANCE,
			op_request_clearance, &op);
}

static void confirm(
	struct sky *sky, const struct sky_aircraft *self, const struct id *id)
{
	struct record_reservation record;
	if (!state_reservation(sky->state, id, &record) ||
		record.state != RESERVATION_HELD)
		return;
	struct op_confirm op = {record.id, record.version};
	SKY_SEND(sky, self->owner, OP_CONFIRM, op_confirm, &op);
}

static void postpone_landing(struct sky *sky, const struct sky_aircraft *self)
{
	struct record_reservation record;
	if (!state_reservation(sky->state, &self->landing, &record))
		return;
	uint64_t delay = sky_random(sky, POSTPONED_MS_MAX);
	struct op_amend op = {record.id, record.version, record.pad,
		record.start + delay, record.end + delay};
	SKY_SEND(sky, self->owner, OP_AMEND, op_amend, &op);
}

/* The aircraft may start although its pilot has said stop. */
static void abort_take_off(struct sky *sky, struct sky_aircraft *self)
{
	struct op_abort_take_off op = {self->take_off};

	SKY_SEND(sky, self->owner, OP_ABORT_TAKE_OFF, op_abort_take_off, &op);
	if (sky_chance(sky, 700))
		self->moves_at = 0;
}

static void leave_early(struct sky *sky, const struct sky_aircraft *self,
	const struct record_reservation *record)
{
	struct sky_letter letter = {self->owner, .count = 2};
	struct op_leave_early early = {self->take_off};
	struct op_request_clearance request =
		sky_request(record, MOVEMENT_DEPARTURE);

	request.version++;
	SKY_OP(&letter.ops[0], OP_LEAVE_EARLY, op_leave_early, &early);
	SKY_OP(&letter.ops[1], OP_REQUEST_CLEARANCE, op_request_clearance,
		&request);
	sky_send(sky, &letter);
}

static void bring_to_pad(struct sky *sky, struct sky_aircraft *self,
	const struct record_reservation *record)
{
	sky_locate(sky, record->port, record->pad, &self->port, &self->pad);
	if (self->port < SIM_PORTS || sky_on_pad(sky, self->port, self->pad) ||
		sky_is_dock(sky, self->port, self->pad))
		return;
	self->is_on_pad = true;
	sky_sense(sky, self, false);
}

static void act_when_ready(struct sky *sky, struct sky_aircraft *self)
{
	struct record_reservation record;
	if (self->is_on_pad && leg_chance(sky, 30))
		abort_take_off(sky, self);
	if (sky->now < self->ordered_until)
		return;
	if (!state_reservation(sky->state, &self->take_off, &record) ||
		(time_ms)record.end + sky->pace_ms <= sky->now ||
		sky_chance(sky, 5)) {
		put_away(sky, self);
		return;
	}

	confirm(sky, self, &self->take_off);
	confirm(sky, self, &self->landing);
	confirm(sky, self, &self->next_ids[TAKE_OFF]);
	confirm(sky, self, &self->next_ids[LANDING]);
	if (self->is_on_pad && leg_chance(sky, 20)) {
		leave_uncleared(sky, self);
		return;
	}
	if (sky_chance(sky, 20))
		postpone_landing(sky, self);
	if (sky->now < (time_ms)record.start) {
		if (self->has_landed && leg_chance(sky, 300))
			leave_early(sky, self, &record);
		return;
	}

	if (!self->is_on_pad)
		bring_to_pad(sky, self, &record);
	if (is_here(sky, self, &record))
		request_clearance(sky, self, &record);
}

/* ---- the flight ---- */

static void go_around(struct sky *sky, const struct sky_aircraft *self,
	const struct record_reservation *record)
{
	size_t port =
		sky_chance(sky, 700) ? self->to_port : sky_honest_port(sky);
	time_ms start = sky_later(sky, 10, 30);
	struct op_go_around op = {
		.reservation = record->id,
		.version = record->version,
		.port = sky_port_name(sky, port),
		.pad = sky_pad_name(sky, port, sky_any_pad(sky, port)),
		.start = (uint64_t)start,
		.end = (uint64_t)(start + 4 * SKY_MINUTE_MS),
	};
	SKY_SEND(sky, self->owner, OP_GO_AROUND, op_go_around, &op);
}

static void act_in_air(struct sky *sky, struct sky_aircraft *self)
{
	struct record_reservation record;
	if (sky->now < self->ordered_until)
		return;
	if (!state_reservation(sky->state, &self->landing, &record)) {
		/* Otherwise sky_check reports the missing landing. */
		if (self->unseen_since != 0)
			land_in_field(sky, self);
		return;
	}
	sky_locate(sky, record.port, record.pad, &self->to_port, &self->to_pad);

	if (sky->now >= self->fuel_until) {
		land(sky, self);
	} else if (leg_chance(sky, 5)) {
		return_by_failsafe(sky, self);
	} else if (leg_chance(sky, 3)) {
		land_in_field(sky, self);
	} else if (sky->is_day && self->unseen_since == 0 &&
		   sky_chance(sky, 1)) {
		self->phase = SKY_LOST;
		sky_note(sky, self, "is lost");
	} else if (sky_chance(sky, 8)) {
		struct op_declare_emergency op = {.reservation = self->landing};
		SKY_SEND(sky, self->owner, OP_DECLARE_EMERGENCY,
			op_declare_emergency, &op);
		self->fuel_until = sky_later(sky, 10, 100);
	} else if (sky_chance(sky, 8)) {
		postpone_landing(sky, self);
	} else if (self->unseen_since != 0 && sky_chance(sky, 500)) {
		/* Only this request tells the ledger that the flight has begun.
		 */
		request_clearance(sky, self, &record);
	} else if (sky->now < self->arrives_at ||
		   ((record.flags & RECORD_EMERGENCY) != 0 &&
			   sky_chance(sky, 900))) {
		return;
	} else if (record.asked == 0 &&
		   leg_chance(sky,
			   record.state == RESERVATION_CONFIRMED ? 800 : 400)) {
		request_clearance(sky, self, &record);
	} else if (record.state == RESERVATION_CONTINGENT ||
		   (time_ms)record.start > sky_later(sky, 30, 30)) {
		go_around(sky, self, &record);
		self->next_at = sky_later(sky, 10, 20);
	} else if (sky->now >= (time_ms)record.start) {
		request_clearance(sky, self, &record);
	}
}

void sky_fly(struct sky *sky, struct sky_aircraft *self)
{
	struct record_reservation record;
	if (self->moves_at != 0 && self->moves_at <= sky->now &&
		sky->now < self->ordered_until)
		(self->phase == SKY_READY ? take_off : land)(sky, self);
	if (sky->now < self->next_at)
		return;

	self->next_at = sky_later(sky, 2, 6);
	switch (self->phase) {
	case SKY_HANGAR:
		act_in_hangar(sky, self);
		return;
	case SKY_BOOKING:
		act_in_booking(sky, self);
		return;
	case SKY_READY:
		act_when_ready(sky, self);
		return;
	case SKY_FLYING:
		act_in_air(sky, self);
		return;
	case SKY_LANDED:
		act_after_landing(sky, self);
		return;
	case SKY_LOST: /* the wreck is repaired when the authority has acted */
		if (!state_reservation(sky->state, &self->landing, &record))
			put_away(sky, self);
		return;
	}
}

/* ---- orders ---- */

/* An aircraft follows only an order for the flight that it has planned. */
void sky_obey(struct sky *sky, const struct sky_permit *permit, time_ms until)
{
	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		struct sky_aircraft *self = &sky->aircraft[i];
		bool lands = permit->is_arrival;

		if (self->phase != (lands ? SKY_FLYING : SKY_READY) ||
			self->is_on_pad == lands ||
			!id_equal(&permit->reservation,
				lands ? &self->landing : &self->take_off))
			continue;
		self->to_port = permit->port;
		self->to_pad = permit->pad;
		self->ordered_until = until;
		self->moves_at =
			sky_chance(sky, 800) ? sky_later(sky, 0, 9) : 0;
	}
}

void sky_obey_stop(struct sky *sky, size_t port, size_t pad)
{
	for (size_t i = 0; i < SKY_AIRCRAFT; i++) {
		struct sky_aircraft *self = &sky->aircraft[i];

		if (self->to_port == port && self->to_pad == pad)
			self->ordered_until = self->moves_at = 0;
	}
}

/* ---- receipts ---- */

/* `outcome` is NULL if the request was refused. */
static void read_booking(struct sky_aircraft *self, struct view body,
	const struct op_receipt *outcome)
{
	struct op_reserve op;
	if (op_reserve_decode(&op, body) != ERR_OK ||
		!view_equal(op.aircraft, view_text(self->name)))
		return;
	for (size_t i = 0; outcome && i < 2; i++) {
		if (op.start == self->next_plan[i].start &&
			self->phase == SKY_READY)
			memcpy(&self->next_ids[i], outcome->reservation.data,
				ID_SIZE);
	}
	if (self->phase != SKY_BOOKING)
		return;

	size_t half =
		op.start == self->plan[LANDING].start ? LANDING : TAKE_OFF;
	if (op.start != self->plan[half].start)
		return;

	self->answer_by = 0;
	if (!outcome)
		return;
	self->grants++;
	memcpy(half == TAKE_OFF ? &self->take_off : &self->landing,
		outcome->reservation.data, ID_SIZE);
}

static void read_clearance(struct sky *sky, const struct sky_aircraft *self,
	const struct op_receipt *outcome)
{
	struct detail_clearance clearance;

	if (self->phase == SKY_READY && self->is_on_pad &&
		view_equal(outcome->reservation,
			view_of(&self->take_off, ID_SIZE)) &&
		detail_clearance_decode(&clearance, outcome->details) ==
			ERR_OK &&
		id_equal(&self->aborted, &self->take_off) &&
		clearance.nonce <= self->aborted_nonce)
		sky_fail(sky, "%s is cleared after its pilot has aborted",
			self->name);
}

static void read_abort(
	struct sky *sky, struct sky_aircraft *self, struct view body)
{
	struct op_abort_take_off op;
	struct record_reservation record;
	if (op_abort_take_off_decode(&op, body) != ERR_OK ||
		!id_equal(&op.reservation, &self->take_off))
		return;

	if (!state_reservation(sky->state, &op.reservation, &record))
		return;

	/* The controller reads the abort itself, and would hide this fault. */
	if (record.state == RESERVATION_CONFIRMED && record.asked != 0)
		sky_fail(sky, "the request of %s stays open after its abort",
			self->name);
	self->aborted = op.reservation;
	self->aborted_nonce = record.nonce;
	sky_count(sky, self, SKY_ABORT);
}

void sky_read_receipt(
	struct sky *sky, const struct tx *tx, const struct receipt *receipt)
{
	for (size_t i = 0; i < tx->ops_count; i++) {
		const struct op_receipt *outcome = &receipt->ops[i];
		if (i >= receipt->ops_count || outcome->code != REFUSAL_GRANTED)
			outcome = NULL;

		for (size_t k = 0; k < SKY_AIRCRAFT; k++) {
			struct sky_aircraft *self = &sky->aircraft[k];
			if (tx->ops[i].kind == OP_RESERVE &&
				key_equal(&tx->wallet, &self->owner->key))
				read_booking(self, tx->ops[i].body, outcome);
			if (tx->ops[i].kind == OP_CLEAR && outcome)
				read_clearance(sky, self, outcome);
			if (tx->ops[i].kind == OP_ABORT_TAKE_OFF && outcome)
				read_abort(sky, self, tx->ops[i].body);
		}
	}
}

static void read_transition(struct sky *sky, const struct sky_aircraft *self,
	const struct transition *change)
{
	if (change->to == RESERVATION_PREEMPTED ||
		change->to == RESERVATION_REVOKED)
		sky_count(sky, self, SKY_DISPLACED);
	else if (change->cause == OP_PARKED)
		sky_count(sky, self, SKY_PARKED);
	else if (change->cause == OP_REQUEST_CLEARANCE &&
		 self->phase == SKY_FLYING &&
		 (time_ms)change->record.start == sky->now)
		sky_count(sky, self, SKY_EARLY_ARRIVAL);
}

void sky_read_transitions(
	struct sky *sky, const struct transitions *transitions)
{
	for (size_t i = 0; i < transitions->count; i++) {
		const struct transition *change = &transitions->items[i];
		for (size_t k = 0; k < SKY_AIRCRAFT; k++) {
			if (sky_is_of(&change->record, &sky->aircraft[k]))
				read_transition(sky, &sky->aircraft[k], change);
		}
	}
}
