/* tests/unit/contract/flight.c -- a flight from its request for a clearance to
 * the empty pad, and all that can go wrong with a clearance or a reported
 * movement. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/ledger_ops.h"

#include "contract/state/party.h"

AROUND_EACH(ledger_open, ledger_close);

TEST(flight)
{
	struct flight_plan flight = plan_flight(HOUR);
	struct detail_clearance detail;
	struct record_reservation record;

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 7), 0);
	assert_true(
		state_reservation(f->memory.state, &flight.departure, &record));
	assert_int_equal(record.nonce, ledger_is_v2() ? 7 : 1);
	assert_int_equal(record.asked, f->now);
	assert_int_equal(
		clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(detail_clearance_decode(
				 &detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_true(view_equal(detail.port, view_text("east")));
	assert_true(view_equal(detail.pad, view_text("a")));
	assert_true(view_equal(detail.aircraft, view_text("X1")));
	assert_true(key_equal(&keys_of(ALICE)->key, &detail.operator_key));
	assert_int_equal(detail.movement, MOVEMENT_DEPARTURE);
	assert_int_equal(detail.nonce, ledger_is_v2() ? 7 : 1);
	assert_int_equal(detail.from, f->now);
	assert_int_equal(detail.until, f->now + MINUTE);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CLEARED);
	assert_int_equal(state_deadline(f->memory.state), f->now + MINUTE);

	next_block(MINUTE - 1);
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 0);
	assert_int_equal(fact_detail().state, RESERVATION_RELEASED);
	assert_int_equal(state_of(&flight.departure), RESERVATION_NONE);
	assert_true(
		state_reservation(f->memory.state, &flight.arrival, &record));
	assert_int_equal(
		record.flags, RECORD_AIRBORNE | from_version_3(RECORD_SEEN));

	next_block(9 * MINUTE + 1);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(
		clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL), 0);
	next_block(1);
	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &flight.arrival, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 0);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_OCCUPIED);
	next_block(1);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(fact_detail().state, RESERVATION_RELEASED);
	assert_int_equal(state_live_count(f->memory.state), 0);
	assert_int_equal(pad_at("east", 0).incursions, 0);
	assert_int_equal(pad_at("west", 1).incursions, 0);
}

TEST(request)
{
	struct flight_plan flight = plan_flight(HOUR);
	struct id none = {{9}};

	assert_int_equal(request_clearance(ALICE, &none, 1),
		REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(request_clearance(BOB, &flight.departure, 1),
		REFUSAL_NOT_OWNER);

	/* From protocol version 3 on, the ledger numbers the requests. */
	uint64_t stale = ledger_is_v2() ? REFUSAL_NONCE : 0;
	assert_int_equal(request_clearance(ALICE, &flight.departure, 0), stale);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 5), 0);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 5), stale);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 6), 0);

	/* An aircraft other than the reservation's is refused. */
	assert_int_equal(request_naming(ALICE, &flight.departure, "X2"),
		REFUSAL_AIRCRAFT);

	/* If a reservation has no aircraft, the request must name one that is
	 * not reserved elsewhere at that time. */
	assert_int_equal(reserve(ALICE, "east", "c", flight.leaves,
				 flight.leaves + MINUTE),
		0);
	struct id id = granted_id();
	assert_int_equal(request_naming(ALICE, &id, ""), REFUSAL_AIRCRAFT);
	assert_int_equal(
		request_naming(ALICE, &id, "X1"), REFUSAL_AIRCRAFT_BUSY);
	assert_int_equal(request_naming(ALICE, &id, "X2"), 0);
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "north", "a", flight.leaves,
		flight.leaves + MINUTE, "X2", 0, MOVEMENT_ANY);
	assert_int_equal(submit_op(), REFUSAL_AIRCRAFT_BUSY);

	next_block(HOUR);
	assert_int_equal(
		clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(
		request_clearance(ALICE, &flight.departure, 99), REFUSAL_STATE);
}

TEST(clear_guards)
{
	struct flight_plan flight = plan_flight(HOUR);
	struct id none = {{9}};
	const struct id *id = &flight.departure;

	assert_int_equal(clear(TOWER, &none, 1), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(clear(WEST_TOWER, id, 1), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(clear(ALICE, id, 1), REFUSAL_ROLE);
	assert_int_equal(clear(TOWER, id, 0), REFUSAL_MALFORMED);
	assert_int_equal(clear(TOWER, id, 2), REFUSAL_STATE);
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_NONCE);
	assert_int_equal(request_clearance(ALICE, id, 3), 0);
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_WINDOW);
	next_block(HOUR - 1);
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_WINDOW);
	next_block(1);

	struct op_clear op = good_clear(id, 1);
	op.nonce = 2;
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_NONCE);
	op = good_clear(id, 1);
	op.until = (uint64_t)f->now;
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_WINDOW);
	op.until = (uint64_t)(f->now + 5 * MINUTE + 1);
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_WINDOW);

	op = good_clear(id, 1);
	op.measured = (uint64_t)(f->now - 5001);
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_PAD_STALE);
	op.measured = (uint64_t)(f->now + 5001);
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_PAD_STALE);
	op.measured = (uint64_t)(f->now - 5000);
	op.pad_state = PAD_UNKNOWN;
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_PAD_STALE);
	op.pad_state = PAD_EMPTY;
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_PAD_STALE);
	op.pad_state = PAD_OCCUPIED;
	op.on_pad = view_text("X9");
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_PAD_BUSY);
	op.on_pad = view_text("X1");
	assert_int_equal(clear_with(TOWER, &op), 0);
	/* One request gets one clearance. */
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_STATE);
	/* An aircraft that has not departed gets no clearance to land. */
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 3), 0);
	next_block(1);
	assert_int_equal(clear(WEST_TOWER, &flight.arrival, 2), REFUSAL_STATE);
}

TEST(arrival_guards)
{
	struct flight_plan flight = take_off();
	const struct id *id = &flight.arrival;

	/* An unexpected aircraft lands and stands on the pad. */
	assert_int_equal(landed(WEST_TOWER, "west", "b", NULL, "Z"), 0);
	assert_int_equal(fact_detail().incursion, 1);
	assert_int_equal(fact_detail().blocked, 1);
	assert_int_equal(pad_at("west", 1).blocked, 1);
	assert_int_equal(pad_at("west", 1).incursions, 1);
	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, id, 3), 0);
	struct op_clear op = good_clear(id, 2);
	op.pad_state = PAD_OCCUPIED;
	assert_int_equal(clear_with(WEST_TOWER, &op), REFUSAL_PAD_BUSY);
	op.pad_state = PAD_EMPTY;
	assert_int_equal(clear_with(WEST_TOWER, &op), REFUSAL_PAD_BUSY);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(fact_detail().blocked, 0);
	assert_int_equal(clear_with(WEST_TOWER, &op), 0);
}

/* Two reservations are in one pad group. The second aircraft is cleared after
 * the first one has landed. */
TEST(group)
{
	time_ms at = f->now + HOUR;

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", at, at + MINUTE,
		"X1", 0, MOVEMENT_ANY);
	assert_int_equal(submit_op(), 0);
	struct id first = granted_id();
	add_reserve(new_tx(BOB, TX_MODE_ALL), "east", "b", at + MINUTE,
		at + 2 * MINUTE, "X2", 0, MOVEMENT_ANY);
	assert_int_equal(submit_op(), 0);
	struct id second = granted_id();
	next_block(HOUR);
	assert_int_equal(request_movement(ALICE, &first, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(request_movement(BOB, &second, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(clear(TOWER, &first, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(TOWER, "east", "a", &first, "X1"), 0);
	next_block(MINUTE);
	/* An aircraft that stays too long blocks its own pad, not the pad
	 * group. */
	assert_int_equal(state_of(&first), RESERVATION_OVERSTAY);
	assert_int_equal(clear(TOWER, &second, MOVEMENT_ARRIVAL), 0);
}

TEST(a_suspended_operator_is_not_cleared)
{
	struct flight_plan flight = plan_flight(HOUR);
	uint32_t party =
		table_find(&f->memory.state->parties, &keys_of(ALICE)->key);

	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	next_block(HOUR);
	state_party_at(f->memory.state, party)->up = false;
	assert_int_equal(clear(TOWER, &flight.departure, 1), REFUSAL_SUSPENDED);
}

/* A request from before the aircraft's last flight gets no clearance (PX4
 * #12685). */
TEST(old_request)
{
	struct flight_plan flight = plan_flight(HOUR);

	time_ms later = f->now + 3 * HOUR;
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", later,
		later + MINUTE, "X1", 0, MOVEMENT_DEPARTURE);
	assert_int_equal(submit_op(), 0);
	struct id again = granted_id();
	assert_int_equal(request_clearance(ALICE, &again, 1), 0);
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(clear(TOWER, &flight.departure, 1), 0);
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &flight.arrival, 2), 0);
	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &flight.arrival, "X1"), 0);
	next_block(later - f->now);
	assert_int_equal(clear(WEST_TOWER, &again, 1), REFUSAL_NONCE);
	assert_int_equal(request_clearance(ALICE, &again, 2), 0);
	/* An aircraft that stays too long on its pad can still be cleared to
	 * leave. */
	assert_int_equal(state_of(&flight.arrival), RESERVATION_OVERSTAY);
	assert_int_equal(clear(WEST_TOWER, &again, 1), 0);
	assert_int_equal(departed(WEST_TOWER, "west", "b", &again, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 0);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(state_live_count(f->memory.state), 0);
}

TEST(revoking)
{
	struct flight_plan flight = plan_flight(HOUR);
	struct id none = {{9}};
	const struct id *id = &flight.departure;

	next_block(HOUR);
	assert_int_equal(
		revoke_clearance(TOWER, &none), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(revoke_clearance(TOWER, id), REFUSAL_STATE);
	for (uint64_t i = 1; i <= 2; i++) {
		enum who who = i == 1 ? TOWER : AUTHORITY;

		assert_int_equal(request_clearance(ALICE, id, i), 0);
		assert_int_equal(clear(TOWER, id, 1), 0);
		assert_int_equal(revoke_clearance(WEST_TOWER, id),
			REFUSAL_NOT_CONTROLLER);
		assert_int_equal(revoke_clearance(ALICE, id), REFUSAL_ROLE);
		assert_int_equal(revoke_clearance(who, id), 0);
		assert_int_equal(state_of(id), RESERVATION_CONFIRMED);
	}
	/* A revoked clearance does not cover a take-off. */
	assert_int_equal(departed(TOWER, "east", "a", id, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 1);
}

TEST(expiry)
{
	struct flight_plan flight = begin_flight();

	next_block(MINUTE);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);
	/* A departure without a clearance is recorded: it did happen. */
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 1);
	assert_int_equal(fact_detail().state, RESERVATION_RELEASED);
	assert_int_equal(pad_at("east", 0).blocked, 1);
	/* While the aircraft is in the air, its landing slot stays reserved,
	 * even after the slot's end, and cannot be cancelled. */
	assert_int_equal(cancel(ALICE, &flight.arrival), REFUSAL_AIRBORNE);
	next_block(5 * HOUR);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONTINGENT);
	assert_int_equal(state_deadline(f->memory.state), INT64_MAX);
	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &flight.arrival, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 1);
	next_block(5 * HOUR);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONTINGENT);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	if (!ledger_is_v2()) { /* the landing had no lock */
		assert_int_equal(end_flight(ALICE, &flight.arrival), 0);
		next_block(3 * HOUR);
	}
	assert_int_equal(state_live_count(f->memory.state), 0);
}

TEST(fact_guards)
{
	struct flight_plan flight = plan_flight(HOUR);

	assert_int_equal(
		departed(ALICE, "east", "a", NULL, "X1"), REFUSAL_ROLE);
	assert_int_equal(landed(WEST_TOWER, "east", "a", NULL, "X1"),
		REFUSAL_NOT_CONTROLLER);
	assert_int_equal(
		vacated(WEST_TOWER, "east", "a"), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(vacated(TOWER, "east", "z"), REFUSAL_UNKNOWN_PAD);
	struct op_landed_v2 op = {
		.port = view_text("east"),
		.pad = view_text("a"),
		.reservation = view_of(&flight.departure, 8),
	};
	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_landed_v2, &op);
	assert_int_equal(submit_op(), REFUSAL_MALFORMED);
	/* A take-off reported for the wrong aircraft or pad changes no
	 * reservation. */
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X2"), 0);
	assert_int_equal(fact_detail().state, RESERVATION_NONE);
	assert_int_equal(
		departed(TOWER, "east", "b", &flight.departure, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 1);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);
	assert_int_equal(state_live_count(f->memory.state), 2);
}

/* ---- reports that arrive late, as after an outage ---- */

/* Return a flight that was cleared to land two hours ago. Then the ledger stood
 * still. */
static struct flight_plan land_in_an_outage(void)
{
	struct flight_plan flight;

	ledger_restart(&state_limits_small);
	flight = take_off();
	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &flight.arrival, 2), 0);
	next_block_after_outage(2 * HOUR);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONTINGENT);
	return flight;
}

/* The aircraft landed in time. So it can take off again. */
TEST(a_landing_is_reported_late)
{
	struct flight_plan flight = land_in_an_outage();
	time_ms until = f->now - 2 * HOUR + MINUTE;

	assert_int_equal(landed_at(until - 1, WEST_TOWER, "west", "b",
				 &flight.arrival, "X1"),
		0);
	assert_int_equal(fact_detail().incursion, 0);
	assert_int_equal(fact_detail().blocked, 0);
	struct op_reserve op =
		reserve_op("west", "b", f->now, f->now + 10 * MINUTE);
	op.movement = MOVEMENT_DEPARTURE;
	op.aircraft = view_text("X1");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &id, MOVEMENT_DEPARTURE), 0);

	flight = land_in_an_outage();
	until = f->now - 2 * HOUR + MINUTE;
	assert_int_equal(landed_at(until, WEST_TOWER, "west", "b",
				 &flight.arrival, "X1"),
		0);
	assert_int_equal(fact_detail().incursion, 1);
}

/* A take-off late in its window, and then an outage: the landing place stays
 * until the take-off can be reported. */
TEST(a_landing_place_outlasts_an_outage)
{
	for (size_t i = 0; i < f->genesis->port_count; i++)
		f->genesis->ports[i].no_show = (uint64_t)MINUTE;
	ledger_restart(&state_limits_small);
	struct flight_plan flight = plan_flight(HOUR);
	next_block(HOUR + 50 * 1000);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(clear(TOWER, &flight.departure, 1), 0);
	next_block(20 * 1000);
	time_ms at = f->now;
	next_block_after_outage(HOUR);
	assert_int_equal(
		departed_at(at, TOWER, "east", "a", &flight.departure, "X1"),
		0);
	assert_int_equal(fact_detail().incursion, 0);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONTINGENT);
}

TEST(a_take_off_is_reported_late)
{
	struct flight_plan flight = begin_flight();
	time_ms at = f->now;

	next_block(2 * MINUTE);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);
	assert_int_equal(
		departed_at(at, TOWER, "east", "a", &flight.departure, "X1"),
		0);
	assert_int_equal(fact_detail().incursion, 0);
	assert_int_equal(state_of(&flight.departure), RESERVATION_NONE);
	next_block(8 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &flight.arrival, 2), 0);

	/* A clearance that was revoked does not count. */
	ledger_restart(&state_limits_small);
	flight = begin_flight();
	at = f->now;
	assert_int_equal(revoke_clearance(TOWER, &flight.departure), 0);
	next_block(2 * MINUTE);
	assert_int_equal(
		departed_at(at, TOWER, "east", "a", &flight.departure, "X1"),
		0);
	assert_int_equal(fact_detail().incursion, 1);
}
