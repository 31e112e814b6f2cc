/* sim/sky_flight.c -- aircraft that really move, and their honest operators.
 *
 * An operator relies on what the ledger has granted: it does not look at its
 * landing again before the take-off. An aircraft moves while its clearance
 * lasts, or does not. It may miss that the clearance was withdrawn.
 */
#include "sky_flight.h"

#include <string.h>

#include "sky.h"
#include "sky_mail.h"
#include "world.h"

enum { TAKE_OFF, LANDING };
/* A landing is postponed in steps too short to pass the next leg. */
enum { POSTPONED_MS_MAX = 5 * SKY_MINUTE_MS };

static void note(const struct sky *sky, const struct sky_aircraft *self,
	const char *what)
{
	trace_remark(&sky->world->trace, "%.3f TRUTH %s %s",
		(double)(sky->now - sky->setup->start) / 1e3, self->name, what);
}

/* ---- movements, and the reports of the ports ---- */

static void take_off(struct sky *sky, struct sky_aircraft *self)
{
	struct op_departed op = {
		.port = sky_port_name(sky, self->port),
		.pad = sky_pad_name(sky, self->port, self->pad),
		.reservation = view_of(&self->take_off, ID_SIZE),
		.aircraft = view_text(self->name),
		.time = (uint64_t)sky->now,
	};
	SKY_SEND(sky, &sky->setup->controllers[self->port], OP_DEPARTED,
		op_departed, &op);

	self->phase = SKY_FLYING;
	self->is_on_pad = false;
	self->cleared_until = self->moves_at = 0;
	self->arrives_at = sky_later(sky, 10, sky->is_day ? 200 : 30);
	self->fuel_until = sky_later(sky, 300, 900);
	sky->world->totals.take_offs[sky->is_day]++;
	note(sky, self, "takes off");
}

/* The aircraft does not land on another one. */
static void land(struct sky *sky, struct sky_aircraft *self)
{
	if (sky_on_pad(sky, self->to_port, self->to_pad))
		return;

	struct op_landed op = {
		.port = sky_port_name(sky, self->to_port),
		.pad = sky_pad_name(sky, self->to_port, self->to_pad),
		.reservation = view_of(&self->landing, ID_SIZE),
		.aircraft = view_text(self->name),
		.time = (uint64_t)sky->now,
	};
	SKY_SEND(sky, &sky->setup->controllers[self->to_port], OP_LANDED,
		op_landed, &op);

	self->phase = SKY_LANDED;
	self->is_on_pad = true;
	self->port = self->to_port;
	self->pad = self->to_pad;
	self->cleared_until = self->moves_at = 0;
	self->next_at = sky_later(sky, 5, 40);
	sky->world->totals.landings[sky->is_day]++;
	note(sky, self, "lands");
}

static void put_away(struct sky_aircraft *self)
{
	self->phase = SKY_HANGAR;
	self->is_on_pad = false;
	self->cleared_until = self->moves_at = 0;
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

/* One flight in three returns to its port. */
static void plan_flight(struct sky *sky, struct sky_aircraft *self)
{
	struct op_reserve *landing = &self->plan[LANDING];
	bool is_pair = sky_chance(sky, 400);

	self->plan[TAKE_OFF] = plan_half(
		sky, self, TAKE_OFF, self->port, sky_later(sky, 15, 40));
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
		if (!view_equal(at->aircraft, name) ||
			(time_ms)at->end <= sky->now)
			continue;
		struct op_cancel op = {at->id};
		SKY_SEND(sky, self->owner, OP_CANCEL, op_cancel, &op);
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
		put_away(self);
		return;
	}
	if (self->calls < 2) {
		call(sky, self);
		return;
	}

	self->phase = SKY_READY;
	if (sky->is_day && sky_chance(sky, 300))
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
	struct op_request_clearance op = {
		.reservation = record->id, .nonce = ++sky->serial};
	if (record->state == RESERVATION_CONFIRMED && record->asked == 0)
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

static void act_when_ready(struct sky *sky, struct sky_aircraft *self)
{
	struct record_reservation record;
	if (sky->now < self->cleared_until)
		return;
	if (!state_reservation(sky->state, &self->take_off, &record) ||
		(time_ms)record.end + sky->pace_ms <= sky->now ||
		sky_chance(sky, 5)) {
		put_away(self);
		return;
	}

	confirm(sky, self, &self->take_off);
	confirm(sky, self, &self->landing);
	if (sky_chance(sky, 20))
		postpone_landing(sky, self);
	if (sky->now < (time_ms)record.start)
		return;

	sky_locate(sky, record.port, record.pad, &self->port, &self->pad);
	if (!sky_on_pad(sky, self->port, self->pad))
		self->is_on_pad = true;
	if (self->is_on_pad)
		request_clearance(sky, self, &record);
}

/* ---- the flight ---- */

static void go_around(struct sky *sky, const struct sky_aircraft *self)
{
	size_t port =
		sky_chance(sky, 700) ? self->to_port : sky_honest_port(sky);
	time_ms start = sky_later(sky, 10, 30);
	struct op_go_around op = {
		.reservation = self->landing,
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
	if (sky->now < self->cleared_until ||
		!state_reservation(sky->state, &self->landing, &record))
		return; /* sky_check reports a landing that is missing */
	sky_locate(sky, record.port, record.pad, &self->to_port, &self->to_pad);

	if (sky->now >= self->fuel_until) {
		land(sky, self);
	} else if (sky->is_day && sky_chance(sky, 1)) {
		self->phase = SKY_LOST;
		note(sky, self, "is lost");
	} else if (sky_chance(sky, 8)) {
		struct op_declare_emergency op = {.reservation = self->landing};
		SKY_SEND(sky, self->owner, OP_DECLARE_EMERGENCY,
			op_declare_emergency, &op);
		self->fuel_until = sky_later(sky, 10, 100);
	} else if (sky_chance(sky, 8)) {
		postpone_landing(sky, self);
	} else if (sky->now < self->arrives_at) {
		return;
	} else if (record.state == RESERVATION_CONTINGENT ||
		   (time_ms)record.start > sky_later(sky, 30, 30)) {
		go_around(sky, self);
		self->next_at = sky_later(sky, 10, 20);
	} else if (sky->now >= (time_ms)record.start) {
		request_clearance(sky, self, &record);
	}
}

void sky_fly(struct sky *sky, struct sky_aircraft *self)
{
	struct record_reservation record;
	if (self->moves_at != 0 && self->moves_at <= sky->now &&
		sky->now < self->cleared_until)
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
		put_away(self);
		return;
	case SKY_LOST: /* the wreck is repaired when the authority has acted */
		if (!state_reservation(sky->state, &self->landing, &record))
			put_away(self);
		return;
	}
}

/* ---- receipts ---- */

/* `outcome` is NULL if the request was refused. */
static void read_booking(struct sky_aircraft *self, struct view body,
	const struct op_receipt *outcome)
{
	struct op_reserve op;
	if (self->phase != SKY_BOOKING ||
		op_reserve_decode(&op, body) != ERR_OK ||
		!view_equal(op.aircraft, view_text(self->name)))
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

static void read_clearance(struct sky *sky, struct sky_aircraft *self,
	const struct op_receipt *outcome)
{
	struct detail_clearance clearance;
	bool leaves = self->phase == SKY_READY && self->is_on_pad;
	const struct id *id = leaves ? &self->take_off : &self->landing;
	if ((!leaves && self->phase != SKY_FLYING) ||
		!view_equal(outcome->reservation, view_of(id, ID_SIZE)) ||
		detail_clearance_decode(&clearance, outcome->details) != ERR_OK)
		return;

	sky_locate(sky, clearance.port, clearance.pad, &self->to_port,
		&self->to_pad);
	self->cleared_until = (time_ms)clearance.until;
	self->moves_at = sky_chance(sky, 800) ? sky_later(sky, 0, 10) : 0;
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
		}
	}
}
