/* tests/unit/contract/emergencies.c -- an emergency is granted at once, but
 * takes one pad for minutes. */
/* test: short version_1 version_2 version_3 */
#include "contract/state/layout.h"
#include "unit/fixtures/ledger_ops.h"

AROUND_EACH(ledger_open, ledger_close);

enum { EMERGENCY = 15 * MINUTE };

static struct record_reservation record_at(const struct id *id)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, id, &record));
	return record;
}

/* Let BOB reserve the pad east/c from now on, for a day. */
static struct id reserve_a_day(void)
{
	add_reserve(new_tx(BOB, TX_MODE_ALL), "east", "c", f->now,
		f->now + 24 * HOUR, "X7", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	return granted_id();
}

/* Report the landing of an emergency. From protocol version 3 on, the port
 * clears it first. */
static void land_in_emergency(
	enum who who, const char *port, const char *pad, const struct id *id)
{
	if (!ledger_is_v2())
		assert_int_equal(clear(who, id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(who, port, pad, id, "X1"), 0);
	assert_int_equal(fact_detail().state, RESERVATION_CONTINGENT);
}

TEST(refusals)
{
	struct flight_plan flight = take_off();
	struct id none = {{9}};

	assert_int_equal(emergency(ALICE, &none, NULL, NULL),
		REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(
		emergency(BOB, &flight.arrival, NULL, NULL), REFUSAL_NOT_OWNER);
	assert_int_equal(emergency(ALICE, &flight.arrival, "east", "z"),
		REFUSAL_UNKNOWN_PAD);
}

/* The aircraft gets a pad that another operator has reserved, for a quarter of
 * an hour. Then the other one can use it. */
TEST(it_takes_a_pad_for_minutes)
{
	struct flight_plan flight = take_off();
	const struct id *id = &flight.arrival;
	struct id other = reserve_a_day();
	struct record_party party;

	assert_int_equal(emergency(ALICE, id, "east", "c"), 0);
	assert_int_equal(grant_detail().state, RESERVATION_CONTINGENT);
	assert_true(view_equal(record_at(id).pad, view_text("c")));
	assert_int_equal(record_at(id).start, f->now + 1);
	assert_int_equal(record_at(id).end, f->now + 1 + EMERGENCY);
	assert_true(state_party(f->memory.state, &keys_of(ALICE)->key, &party));
	assert_int_equal(party.emergencies, 1);
	next_block(MINUTE);
	assert_int_equal(request_clearance(BOB, &other, 1), 0);
	assert_int_equal(clear(TOWER, &other, 2), REFUSAL_PAD_BUSY);
	next_block(EMERGENCY - MINUTE + 1);
	assert_int_equal(clear(TOWER, &other, 2), 0);
	/* The aircraft has not landed yet: it keeps a landing place. */
	next_block(5 * HOUR);
	assert_int_equal(record_at(id).flags,
		RECORD_AIRBORNE | from_version_3(RECORD_SEEN) |
			from_version_4(RECORD_UNBOOKED));
	if (!ledger_is_v2()) {
		unlock(TOWER, "east", "c");
		assert_int_equal(emergency(ALICE, id, NULL, NULL), 0);
	}
	land_in_emergency(TOWER, "east", "c", id);
	next_block(HOUR);
	assert_int_equal(state_of(id), RESERVATION_CONTINGENT);
	assert_int_equal(vacated(TOWER, "east", "c"), 0);
	assert_int_equal(state_of(id), RESERVATION_NONE);
}

/* An aircraft that does not fly has no emergency, so it cannot close pads. */
TEST(on_the_ground)
{
	struct flight_plan flight = plan_flight(10 * MINUTE);
	struct id day = reserve_a_day();

	assert_int_equal(emergency(BOB, &day, "west", "b"), REFUSAL_GROUNDED);
	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL),
		REFUSAL_GROUNDED);
	assert_int_equal(emergency(ALICE, &flight.departure, "east", "c"),
		REFUSAL_GROUNDED);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);
	/* A reservation that must be confirmed has a time limit, too. */
	ledger_restart_hold(0, 90 * MINUTE);
	flight = plan_flight(HOUR);
	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL),
		REFUSAL_GROUNDED);
}

/* An aircraft was cleared to take off. Nobody has reported that it did. */
TEST(after_a_clearance_to_take_off)
{
	for (int i = 0; i < 4; i++) {
		ledger_restart(&state_limits_small);
		struct flight_plan flight = begin_flight();
		const struct id *id = &flight.arrival;

		if (i >= 2) /* the clearance has ended */
			next_block(3 * MINUTE);
		assert_int_equal(
			emergency(ALICE, i % 2 ? &flight.departure : id, "east",
				"c"),
			0);
		/* The take-off keeps its pad only while its clearance lasts,
		 * and waits for its report. */
		assert_int_equal(
			state_of(&flight.departure), RESERVATION_CONTINGENT);
		assert_int_equal(record_at(&flight.departure).end,
			f->now + (i >= 2 ? 0 : MINUTE));
		assert_int_equal(record_at(id).flags,
			RECORD_AIRBORNE |
				from_version_3(
					RECORD_EMERGENCY | RECORD_INSISTS) |
				from_version_4(RECORD_UNBOOKED));
		assert_int_equal(record_at(id).end, f->now + EMERGENCY);
		next_block(ledger_is_v2() ? HOUR : 10 * MINUTE);
		land_in_emergency(TOWER, "east", "c", id);
	}
	/* A reservation without a landing becomes one. */
	ledger_restart(&state_limits_small);
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now,
		f->now + HOUR, "X1", 0, MOVEMENT_DEPARTURE);
	assert_int_equal(submit_op(), 0);
	struct id id = granted_id();
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(emergency(ALICE, &id, "west", "b"), 0);
	assert_int_equal(departed(TOWER, "east", "a", &id, "X1"), 0);
	land_in_emergency(WEST_TOWER, "west", "b", &id);
}

/* An emergency on the pad keeps others away from it, but not for its whole
 * window. Before version 3, the window ends with it. */
TEST(on_the_pad)
{
	struct id id = reserve_a_day();
	time_ms end = (time_ms)record_at(&id).end;

	assert_int_equal(request_clearance(BOB, &id, 1), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(TOWER, "east", "c", &id, "X7"), 0);
	/* From version 3 on, another pad says that the aircraft flies. */
	assert_int_equal(ledger_is_v2() ? emergency(BOB, &id, "west", "b")
					: emergency(BOB, &id, NULL, NULL),
		0);
	assert_true(view_equal(record_at(&id).port, view_text("east")));
	assert_int_equal(record_at(&id).flags,
		RECORD_ON_PAD | from_version_3(RECORD_EMERGENCY));
	assert_int_equal(
		record_at(&id).end, ledger_is_v2() ? f->now + EMERGENCY : end);
	next_block(HOUR);
	assert_int_equal(record_at(&id).flags, RECORD_ON_PAD);
	assert_int_equal(state_of(&id), RESERVATION_CONTINGENT);
	assert_int_equal(vacated(TOWER, "east", "c"), 0);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
}

/* A second emergency of an aircraft replaces the first one, also if it has two
 * reservations. */
TEST(one_pad_per_aircraft)
{
	struct flight_plan flight = take_off();
	const struct id *id = &flight.arrival;

	assert_int_equal(emergency(ALICE, id, "east", "c"), 0);
	assert_int_equal(emergency(ALICE, id, "west", "b"), 0);
	assert_true(view_equal(record_at(id).port, view_text("west")));
	assert_int_equal(state_live_count(f->memory.state), 1);

	next_block(HOUR); /* now X1 is on a pad, too, says east */
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "c", f->now,
		f->now + HOUR, "X1", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	struct id second = granted_id();
	time_ms end = f->now + HOUR;
	land_cleared(TOWER, "east", "c", &second);
	assert_int_equal(emergency(ALICE, id, "west", "b"), 0);
	assert_int_equal(record_at(id).end, f->now + EMERGENCY);
	next_block(MINUTE);
	assert_int_equal(emergency(ALICE, &second, NULL, NULL), 0);
	assert_int_equal(record_at(id).end, f->now);
	assert_int_equal(record_at(&second).end,
		ledger_is_v2() ? f->now + EMERGENCY : end);
}

/* The port or the authority can end the emergency's right to the pad. The
 * aircraft keeps a landing place, and can get another window. */
TEST(the_port_ends_it)
{
	for (int i = 0; i < 2; i++) {
		ledger_restart(&state_limits_small);
		struct flight_plan flight = take_off();
		const struct id *id = &flight.arrival;
		struct id other = reserve_a_day();

		assert_int_equal(end_emergency(WEST_TOWER, id), REFUSAL_STATE);
		assert_int_equal(emergency(ALICE, id, "east", "c"), 0);
		next_block(MINUTE);
		assert_int_equal(request_clearance(BOB, &other, 1), 0);
		assert_int_equal(clear(TOWER, &other, 2), REFUSAL_PAD_BUSY);
		assert_int_equal(
			end_emergency(WEST_TOWER, id), REFUSAL_NOT_CONTROLLER);
		assert_int_equal(end_emergency(i ? AUTHORITY : TOWER, id), 0);
		assert_int_equal(end_emergency(TOWER, id), REFUSAL_STATE);
		assert_int_equal(clear(TOWER, &other, 2), 0);
		next_block(HOUR / 2);
		assert_int_equal(record_at(id).flags,
			RECORD_AIRBORNE | from_version_3(RECORD_SEEN) |
				from_version_4(RECORD_UNBOOKED));
		assert_int_equal(go_around(ALICE, id, "west", "b", f->now,
					 f->now + 9 * MINUTE),
			0);
		assert_int_equal(record_at(id).state, RESERVATION_CONFIRMED);
	}
}

TEST(a_suspended_operator_has_one_from_version_3)
{
	struct flight_plan flight = take_off();
	struct op_declare_emergency op = {.reservation = flight.arrival,
		.port = view_text(""),
		.pad = view_text("")};

	ledger_restart(&state_limits_small);
	flight = take_off();
	op.reservation = flight.arrival;
	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 9, 0), 0);
	add_emergency_op(new_tx(ALICE, TX_MODE_ALL), &op);
	if (test_protocol() < 3) {
		assert_int_equal(submit(), REFUSAL_SUSPENDED);
		return;
	}
	assert_int_equal(submit_op(), 0);

	/* The authority can still stop an abuse. */
	assert_int_equal(terminate(AUTHORITY, &flight.arrival), 0);
	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL),
		REFUSAL_UNKNOWN_RESERVATION);
}

TEST(a_suspended_port_clears_no_take_off)
{
	struct flight_plan flight = plan_flight(HOUR);

	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	next_block(HOUR);
	assert_int_equal(set_party(AUTHORITY, &keys_of(TOWER)->key, 0, 0), 0);

	struct op_clear op = good_clear(&flight.departure, MOVEMENT_DEPARTURE);
	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_clear, &op);
	assert_int_equal(test_protocol() < 3 ? submit() : submit_op(),
		REFUSAL_SUSPENDED);
}

TEST(a_suspended_port_clears_a_landing_from_version_3)
{
	struct flight_plan flight = take_off();

	assert_int_equal(
		set_party(AUTHORITY, &keys_of(WEST_TOWER)->key, 0, 0), 0);
	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 9), 0);

	struct op_clear op = good_clear(&flight.arrival, MOVEMENT_ARRIVAL);
	ADD_OP(new_tx(WEST_TOWER, TX_MODE_ALL), op_clear, &op);
	if (test_protocol() < 3) {
		assert_int_equal(submit(), REFUSAL_SUSPENDED);
		return;
	}
	assert_int_equal(submit_op(), 0);
	assert_int_equal(revoke_clearance(WEST_TOWER, &flight.arrival), 0);
}

/* At a port with a rule about the weather, each `clear` follows a report in one
 * transaction. */
TEST(a_suspended_port_reports_the_weather_from_version_3)
{
	assert_int_equal(set_party(AUTHORITY, &keys_of(TOWER)->key, 0, 0), 0);

	struct op_report_weather op = {view_text("east"), (uint64_t)f->now};
	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_report_weather, &op);
	assert_int_equal(submit(),
		test_protocol() < 3 ? REFUSAL_SUSPENDED : REFUSAL_GRANTED);
}

/* If no more reservations fit into the wanted group, the aircraft has its own
 * pad. */
TEST(a_full_group)
{
	struct flight_plan flight = take_off();
	struct state *state = f->memory.state;

	reserve_a_day();
	state->limits.group_max = 1;
	assert_int_equal(emergency(ALICE, &flight.arrival, "east", "c"), 0);
	state->limits.group_max = state_limits_small.group_max;
	assert_true(
		view_equal(record_at(&flight.arrival).port, view_text("west")));
	assert_int_equal(record_at(&flight.arrival).start, f->now);
}

/* The window of an aircraft that stands on the pad can last more than a day.
 * Others cannot reserve its end. */
TEST(after_a_day_on_the_pad)
{
	struct id id = reserve_a_day();
	assert_int_equal(request_clearance(BOB, &id, 1), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(TOWER, "east", "c", &id, "X7"), 0);
	next_block(25 * HOUR);
	assert_int_equal(emergency(BOB, &id, NULL, NULL), 0);
	assert_int_equal(reserve(ALICE, "east", "c", f->now + MINUTE,
				 f->now + 2 * MINUTE),
		REFUSAL_SLOT_TAKEN);
}
