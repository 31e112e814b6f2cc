/* tests/unit/contract/domain_scenarios.h -- the transactions of the runs of
 * domain.c that have a theme, such as flights, bad days or locked pads.
 *
 * Operations that are drawn evenly seldom reach these cases. A run selects its
 * theme with `write_tx` of struct test_run.
 */
#ifndef PERCH_TESTS_UNIT_CONTRACT_DOMAIN_SCENARIOS_H
#define PERCH_TESTS_UNIT_CONTRACT_DOMAIN_SCENARIOS_H

#include "domain_fixture.h"

/* Write a transaction that reserves at east, or changes a reservation there.
 * Return the party that signs it. */
static enum who write_east_tx(struct test_run *t)
{
	static const uint8_t kinds[] = {
		OP_CANCEL, OP_CANCEL, OP_EXTEND, OP_EXTEND, OP_AMEND};
	struct record_reservation at = some_entry(t);
	struct op_reserve op = some_reserve(t);

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, 0);
	if (t->model.count > 0 && draw(t, 3) == 0) {
		at = any_entry(t);
		return add_op_on(t, &at, kinds[draw(t, sizeof(kinds))]);
	}
	if (t->model.count > 0 && draw(t, 2) == 0)
		return add_op_on(
			t, &at, next_op(t->fixture.memory.state, &at.id));

	op.port = view_text("east");
	op.pad = view_text(pads[draw(t, 3)]);
	op.aircraft = view_text("");
	op.wait = draw(t, 4) != 0;
	if (op.alternate_port.size > 0)
		op.alternate_port = op.port;
	ADD_OP(&t->builder, op_reserve, &op);
	return draw(t, 2) ? ALICE : BOB;
}

/* Return a `reserve` that the contract usually grants. */
static struct op_reserve likely_reserve(
	struct test_run *t, enum who who, time_ms start)
{
	static const char *const fleets[][4] = {
		[ALICE] = {"", "X1", "A1", "A2"},
		[BOB] = {"", "X2", "B1", "B2"},
	};
	static const char *const places[][2] = {{"west", "b"}, {"east", "a"},
		{"east", "c"}, {"north", "a"}, {"wide", "a"}, {"wide", "d"}};
	const char *const *place = places[draw(t, 6)];
	struct op_reserve op = some_reserve(t);

	op.port = view_text(place[0]);
	op.pad = view_text(place[1]);
	op.start = (uint64_t)start;
	op.end = op.start + (1 + draw(t, 5)) * 30000;
	op.aircraft = view_text(fleets[who][draw(t, 4)]);
	op.tier = who == BOB ? draw(t, 3) : 0;
	if (op.alternate_port.size > 0) {
		place = places[draw(t, 6)];
		op.alternate_port = view_text(place[0]);
		op.alternate_pad = view_text(place[1]);
	}
	return op;
}

/* Find the first reservation that the aircraft of a stay has after that. */
static bool find_next_plan(struct test_run *t,
	const struct record_reservation *stay, struct record_reservation *out)
{
	struct record_reservation one;
	uint64_t cursor = 0;
	bool is_found = false;

	while (stay->aircraft.size > 0 &&
		state_aircraft_booking_next(
			state_in(t), stay->aircraft, &cursor, &one)) {
		if (one.state <= RESERVATION_CONFIRMED &&
			one.start > stay->start &&
			(!is_found || one.start < out->start)) {
			*out = one;
			is_found = true;
		}
	}
	return is_found;
}

/* Book the next leg of an aircraft on a pad, or let it leave early. */
static enum who write_next_leg(
	struct test_run *t, const struct record_reservation *stay)
{
	struct record_port port = port_of(t, stay->port);
	struct record_reservation next;
	time_ms start = (time_ms)(stay->end + port.before + port.after +
				  draw(t, 2) * MINUTE);

	if (find_next_plan(t, stay, &next))
		return add_op_on(t, &next, OP_LEAVE_EARLY);

	struct op_reserve up = likely_reserve(t, ALICE, start);
	struct op_reserve down = likely_reserve(t, ALICE, start + 4 * MINUTE);
	up.port = stay->port;
	up.pad = stay->pad;
	up.aircraft = down.aircraft = stay->aircraft;
	up.pair = down.pair = draw(t, 4) != 0;
	up.movement = MOVEMENT_DEPARTURE;
	down.movement = MOVEMENT_ARRIVAL;
	ADD_OP(&t->builder, op_reserve, &up);
	ADD_OP(&t->builder, op_reserve, &down);
	return owner_of(stay);
}

/* Write a transaction that books a flight or a single slot, or that takes the
 * next step of a reservation. Return the party that signs it. */
static enum who write_flight_tx(struct test_run *t)
{
	enum who who = draw(t, 2) ? ALICE : BOB;
	struct record_reservation at = some_entry(t);

	start_tx(&t->builder, who, ++t->number, t->now + MINUTE, TX_MODE_ALL);
	if (is_on_pad(&at) && draw(t, 4) != 0)
		return write_next_leg(t, &at);
	if (draw(t, 3 + t->model.count) >= 3)
		return add_op_on(t, &at, some_kind(t, &at));

	time_ms start = t->now + (time_ms)draw(t, draw(t, 2) ? 2 : 8) * MINUTE;
	struct op_reserve first = likely_reserve(t, who, start);
	struct op_reserve second = likely_reserve(
		t, who, start + (time_ms)(1 + draw(t, 6)) * MINUTE);

	second.aircraft = first.aircraft;
	second.tier = first.tier;
	if (draw(t, 4) != 0) {
		first.pair = second.pair = 1;
		first.movement = MOVEMENT_DEPARTURE;
		second.movement = MOVEMENT_ARRIVAL;
	} else {
		t->builder.tx.mode = draw(t, 2);
	}
	ADD_OP(&t->builder, op_reserve, &first);
	ADD_OP(&t->builder, op_reserve, &second);
	return who;
}

/* Give a port a long notice, and a price that may depend on the aircraft. */
static enum who write_tariff(struct test_run *t)
{
	struct op_set_price price = {.port = likely_reserve(t, ALICE, 0).port,
		.name = view_text("fee"),
		.formula = view_text(
			draw(t, 3) ? "500 + 20 * length" : "mass + length"),
		.currency = view_text("JPY")};
	struct op_set_notice notice = {price.port, 6 * MINUTE};

	ADD_OP(&t->builder, op_set_price, &price);
	ADD_OP(&t->builder, op_set_notice, &notice);
	return AUTHORITY;
}

static enum who write_mass(struct test_run *t)
{
	static const char *const names[] = {"X1", "X2", "A1", "B1", "A2", "B2"};
	uint64_t at = draw(t, 6);
	enum who who = at % 2 == 0 ? ALICE : BOB;
	struct op_register_aircraft own = {
		view_text(names[at]), view_of(&keys_of(who)->key, KEY_SIZE)};
	struct op_describe_aircraft mass = {own.aircraft, 1, 1 + draw(t, 3)};

	ADD_OP(&t->builder, op_register_aircraft, &own);
	ADD_OP(&t->builder, op_describe_aircraft, &mass);
	return who;
}

/* Write a transaction of a day with prices, delays, spare aircraft and short
 * closures. Return the party that signs it. */
static enum who write_bad_day_tx(struct test_run *t)
{
	uint64_t choice = draw(t, height_of(t) < 8 ? 2 : 30);

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, TX_MODE_ALL);
	if (choice < 2)
		return choice == 0 ? write_tariff(t) : write_mass(t);
	if (choice >= 16 || t->model.count == 0)
		return write_flight_tx(t);

	struct record_reservation at = any_entry(t);
	if (choice < 7)
		return add_op_on(t, &at, OP_REASSIGN);
	if (choice < 9 && at.terms[0].carried > 0) {
		struct op_close_pad closure = {
			at.port, at.pad, 0, at.start + 1, view_text("wind")};

		ADD_OP(&t->builder, op_close_pad, &closure);
		return AUTHORITY;
	}

	uint64_t by = (1 + draw(t, 4)) * 30000;
	struct op_amend delay = {at.id, at.version, at.pad, at.start + by,
		at.end + by, PRICE_ANY, PRICE_ANY,
		.alternate_price_max = PRICE_ANY,
		.alternate_hourly_max = PRICE_ANY};
	ADD_OP(&t->builder, op_amend, &delay);
	return owner_of(&at);
}

/* Set a price that changes with the hour, or that can fall with the length. */
static enum who write_uneven_tariff(struct test_run *t)
{
	static const char *const formulas[] = {
		"100 * length + 9000 * (length % 80 > 40)",
		"20 * length + 500 * (minute % 60 < 30)",
	};
	struct op_reserve place = likely_reserve(t, ALICE, 0);
	bool is_for_pad = draw(t, 3) == 0;
	struct op_set_price price = {.port = place.port,
		.name = view_text(is_for_pad ? "pad" : "fee"),
		.pad = is_for_pad ? place.pad : view_text(""),
		.formula = view_text(formulas[draw(t, 2)]),
		.currency = view_text("JPY")};
	struct op_set_notice notice = {
		place.port, draw(t, 3) ? 90 * MINUTE : 6 * HOUR};

	ADD_OP(&t->builder, op_set_price, &price);
	ADD_OP(&t->builder, op_set_notice, &notice);
	return AUTHORITY;
}

/* Book a landing with an alternate: from outside and soon, or hours after a
 * take-off. */
static enum who write_long_landing(struct test_run *t)
{
	bool is_flight = draw(t, 2) == 0;
	time_ms ahead = is_flight ? 70 + (time_ms)draw(t, 300) : 1;
	struct op_reserve up = likely_reserve(t, ALICE, t->now + MINUTE);
	struct op_reserve down =
		likely_reserve(t, ALICE, t->now + ahead * MINUTE);
	struct op_reserve alternate = likely_reserve(t, ALICE, 0);

	up.pair = down.pair = is_flight;
	up.wait = down.wait = 0;
	up.movement = MOVEMENT_DEPARTURE;
	down.movement = MOVEMENT_ARRIVAL;
	down.aircraft = up.aircraft;
	down.end += is_flight ? 0 : 100 * MINUTE;
	down.alternate_port = alternate.port;
	down.alternate_pad = alternate.pad;
	down.alternate_price_max = is_flight ? 600 : 10000;
	down.notice_max = 6 * HOUR;
	if (is_flight)
		ADD_OP(&t->builder, op_reserve, &up);
	ADD_OP(&t->builder, op_reserve, &down);
	return ALICE;
}

/* Write a transaction of a day with uneven prices, on which windows move, grow,
 * begin early, or are displaced. Return the party that signs it. */
static enum who write_uneven_price_tx(struct test_run *t)
{
	uint64_t choice = draw(t, height_of(t) < 6 ? 1 : 24);

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, TX_MODE_ALL);
	if (choice == 0)
		return write_uneven_tariff(t);
	if (choice < 4 || t->model.count == 0)
		return write_long_landing(t);

	struct record_reservation at = any_entry(t);
	uint64_t start = at.start, end = at.end;
	if (choice < 7 && at.alternate_port.size > 0) {
		uint64_t by = draw(t, 3) * 20 * MINUTE;
		struct op_amend op = {at.id, at.version, at.pad, start + by,
			end + by + draw(t, 3) * MINUTE, PRICE_ANY, PRICE_ANY,
			.alternate_price_max = draw(t, 4) ? PRICE_ANY : 0,
			.alternate_hourly_max = PRICE_ANY};

		ADD_OP(&t->builder, op_amend, &op);
		return owner_of(&at);
	}
	if (choice < 9 && at.alternate_port.size > 0) {
		struct op_extend op = {at.id, end + 10 * MINUTE, PRICE_ANY};

		ADD_OP(&t->builder, op_extend, &op);
		return owner_of(&at);
	}
	if (choice < 11 && at.alternate_port.size > 0) {
		struct op_close_pad op = {
			at.port, at.pad, start, start + 1, view_text("wind")};

		ADD_OP(&t->builder, op_close_pad, &op);
		return AUTHORITY;
	}
	if (choice < 14 && at.asked != 0) {
		struct op_reserve op = likely_reserve(
			t, BOB, t->now + (time_ms)(62 + draw(t, 20)) * MINUTE);

		op.port = at.port;
		op.pad = at.pad;
		op.tier = 2;
		ADD_OP(&t->builder, op_reserve, &op);
		return BOB;
	}
	if (choice < 18 && has_flag(&at, RECORD_AIRBORNE))
		return add_op_on(t, &at,
			draw(t, 2) ? OP_GO_AROUND : OP_REQUEST_CLEARANCE);
	at = some_entry(t);
	return add_op_on(t, &at, next_op(t->fixture.memory.state, &at.id));
}

/* Book or move a take-off into the window of a landing. */
static enum who write_take_off_into(
	struct test_run *t, const struct record_reservation *landing)
{
	uint64_t lead = port_of(t, landing->port).lead;
	struct record_reservation other = some_entry(t);
	enum who who = draw(t, 2) ? ALICE : BOB;
	time_ms start = t->now + (time_ms)(lead + draw(t, 2) * 20000);
	struct op_reserve op = likely_reserve(t, who, start);

	op.port = landing->port;
	op.pad = landing->pad;
	op.movement = MOVEMENT_DEPARTURE;
	if (!view_equal(other.port, landing->port) ||
		other.movement != MOVEMENT_DEPARTURE) {
		ADD_OP(&t->builder, op_reserve, &op);
		return who;
	}

	struct model_window to =
		model_window_of(op.port, op.pad, start, (time_ms)op.end);
	add_amend(&t->builder, &other.id, other.version, to.pad, to.start,
		to.end);
	return owner_of(&other);
}

/* Write a transaction of a day with stops, closures, late aircraft and pads
 * that are swapped. Return the party that signs it. */
static enum who write_busy_pad_tx(struct test_run *t)
{
	static const uint8_t at_port[] = {OP_STOP_PAD, OP_RELEASE_STOP,
		OP_RELEASE_STOP, OP_CLOSE_PAD, OP_OPEN_PAD, OP_OPEN_PAD};
	struct record_reservation at = some_entry(t);
	uint64_t choice = draw(t, 16);

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, TX_MODE_ALL);
	if (height_of(t) < 4)
		return write_tariff(t);
	if (choice < 2)
		return add_op_on(t, &at, at_port[draw(t, sizeof(at_port))]);
	if (choice < 5 && has_flag(&at, RECORD_AIRBORNE))
		return add_op_on(t, &at, OP_REQUEST_CLEARANCE);
	if (choice < 9 && has_flag(&at, RECORD_AIRBORNE))
		return write_take_off_into(t, &at);
	return write_flight_tx(t);
}

/* Book a landing from outside, a take-off, or a flight within east, soon. */
static enum who write_short_leg(struct test_run *t)
{
	enum who who = draw(t, 2) ? ALICE : BOB;
	struct op_reserve legs[2];

	for (int i = 0; i < 2; i++) {
		legs[i] = likely_reserve(t, who, t->now + i * MINUTE);
		legs[i].port = view_text("east");
		legs[i].pad = view_text(pads[draw(t, 3)]);
		legs[i].wait = 0;
	}

	legs[0].movement = draw(t, 3) ? MOVEMENT_ARRIVAL : draw(t, 2);
	if (draw(t, 3) == 0) {
		legs[0].pair = legs[1].pair = 1;
		legs[0].movement = MOVEMENT_DEPARTURE;
		legs[1].movement = MOVEMENT_ARRIVAL;
		legs[1].aircraft = legs[0].aircraft;
		legs[1].tier = legs[0].tier;
	}
	for (uint64_t i = 0; i <= legs[0].pair; i++)
		ADD_OP(&t->builder, op_reserve, &legs[i]);
	return who;
}

/* Write a transaction of a day with emergencies, passers-by and late reports.
 * Return the party that signs it. */
static enum who write_locked_pad_tx(struct test_run *t)
{
	static const uint8_t by_pilot[] = {OP_DECLARE_EMERGENCY,
		OP_DECLARE_EMERGENCY, OP_REQUEST_CLEARANCE,
		OP_REQUEST_CLEARANCE, OP_GO_AROUND};
	static const uint8_t any[] = {OP_CLEAR, OP_CLEAR, OP_LANDED,
		OP_DEPARTED, OP_UNUSED, OP_VACATED, OP_STAYED, OP_REVOKE,
		OP_END_EMERGENCY, OP_END_FLIGHT, OP_ABORT_TAKE_OFF,
		OP_REPORT_UNUSABLE, OP_TERMINATE};
	struct record_reservation at = some_entry(t);
	uint64_t choice = draw(t, 16);

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, TX_MODE_ALL);
	if (height_of(t) < 4 || draw(t, 30) == 0)
		return write_busy_pad_tx(t);
	if (draw(t, 1 + 2 * t->model.count) == 0)
		return write_short_leg(t);
	if (choice < 2 && at.movement != MOVEMENT_DEPARTURE)
		return add_op_on(t, &at, by_pilot[draw(t, sizeof(by_pilot))]);
	if (choice < 6)
		return add_op_on(t, &at, any[draw(t, sizeof(any))]);
	if (choice < 9 && is_on_pad(&at))
		return draw(t, 2) ? add_op_on(t, &at, OP_STAYED)
				  : write_next_leg(t, &at);
	if (choice < 12 && at.asked != 0)
		return add_op_on(t, &at, OP_CLEAR);
	if (choice < 14 && at.state == RESERVATION_CONTINGENT &&
		has_flag(&at, RECORD_AIRBORNE) &&
		!has_flag(&at, RECORD_EMERGENCY))
		return add_op_on(t, &at,
			draw(t, 2) ? OP_REQUEST_CLEARANCE : OP_TERMINATE);
	return add_op_on(t, &at, next_op(t->fixture.memory.state, &at.id));
}

/* True if a recalled landing has left its bill on a reservation's pad. */
static bool has_open_bill(
	const struct test_run *t, const struct record_reservation *at)
{
	struct record_pad pad = pad_of(t, at);

	return pad.standing_count > 0 && pad.standing[0].recalled_count > 0;
}

/* On such a day with prices, recall landings that only a sensor has seen, and
 * measure what remains on their pads. */
static enum who write_recall_tx(struct test_run *t)
{
	static const uint8_t recalls[] = {
		OP_REQUEST_CLEARANCE, OP_GO_AROUND, OP_DECLARE_EMERGENCY};
	static const uint8_t afterwards[] = {OP_END_FLIGHT, OP_GO_AROUND,
		OP_EXTEND, OP_REQUEST_CLEARANCE, OP_PLACED, OP_DEPARTED};
	struct record_reservation at = some_entry(t);

	/* Prefer a pad with a bill, or its object would soon be reported gone.
	 */
	for (int i = 0; i < 8 && !has_open_bill(t, &at); i++)
		at = some_entry(t);

	struct record_pad pad = pad_of(t, &at);
	struct op_stayed stayed = {
		at.port, at.pad, .time = (uint64_t)t->now - draw(t, 5000)};
	struct op_landed object = {.port = stayed.port,
		.pad = stayed.pad,
		.lock = pad.lock[0].number,
		.sequence = pad.reports + 1,
		.time = (uint64_t)t->now};

	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, TX_MODE_ALL);
	if (draw(t, 20) == 0)
		return write_tariff(t);
	if (draw(t, 30) == 0)
		return write_locked_pad_tx(t);
	if (has_flag(&at, RECORD_UNIDENTIFIED))
		return add_op_on(t, &at, recalls[draw(t, sizeof(recalls))]);

	if (at.state == RESERVATION_CLEARED &&
		at.movement == MOVEMENT_ARRIVAL) {
		ADD_OP(&t->builder, op_landed, &object);
		return some_signer(t, OP_LANDED, &at);
	}
	if (!has_open_bill(t, &at))
		return write_locked_pad_tx(t);
	if (draw(t, 4) == 0)
		return add_op_on(
			t, &at, afterwards[draw(t, sizeof(afterwards))]);
	ADD_OP(&t->builder, op_stayed, &stayed);
	return some_signer(t, OP_STAYED, &at);
}

/* On such a day, move pads and ports around one spot. */
static enum who write_position_tx(struct test_run *t)
{
	struct record_reservation at =
		nothing_at(t, draw(t, t->genesis->port_count));
	struct op_set_location location = {
		at.port, 900000000 + 40470 * draw(t, 4), 0};
	uint64_t choice = draw(t, 12);

	if (choice > 3)
		return write_locked_pad_tx(t);
	start_tx(&t->builder, ALICE, ++t->number, t->now + MINUTE, TX_MODE_ALL);
	if (choice == 0) {
		ADD_OP(&t->builder, op_set_location, &location);
		return some_signer(t, OP_SET_LOCATION, &at);
	}
	if (choice == 1)
		at = some_entry(t);
	return add_op_on(t, &at, OP_SET_PAD_POSITION);
}

/* Let many devices of a port stop one pad, and release it. */
static enum who write_workers_tx(struct test_run *t)
{
	struct op_stop_pad stop = {view_text("east"),
		view_text(draw(t, 2) ? "a" : ""), view_text("work"),
		t->number % 8 == 0};
	struct record_reservation east = nothing_at(t, 1);

	start_tx(&t->builder, TOWER, ++t->number, t->now + MINUTE, TX_MODE_ALL);
	if (draw(t, 4) == 0)
		add_op_on(t, &east, OP_RELEASE_STOP);
	else
		ADD_OP(&t->builder, op_stop_pad, &stop);
	return TOWER;
}

#endif
