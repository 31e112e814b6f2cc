/* tests/unit/contract/disputes.c -- two ports report different things about an
 * aircraft.
 *
 * TOWER controls the ports east and north, WEST_TOWER the port west.
 */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/ledger_ops.h"

AROUND_EACH(ledger_open, ledger_close);

#define FLYING (RECORD_AIRBORNE | from_version_3(RECORD_SEEN))
#define DISPUTED (FLYING | RECORD_DISPUTED)

static struct record_reservation record_at(const struct id *id)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, id, &record));
	return record;
}

/* Return a flight from east to west that is in the air, and a landing of its
 * aircraft that the port north reports. */
static struct flight_plan dispute_flight(void)
{
	struct flight_plan flight;

	ledger_restart(&state_limits_small);
	flight = take_off();
	assert_int_equal(landed(TOWER, "north", "a", NULL, "X1"), 0);
	assert_int_equal(record_at(&flight.arrival).flags, DISPUTED);
	return flight;
}

/* The aircraft keeps its landing place, and can ask and land as planned. */
TEST(a_landing_elsewhere)
{
	struct flight_plan flight = take_off();
	const struct id *id = &flight.arrival;
	struct state_memory copy;

	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, id, 1), 0);
	assert_int_equal(landed(TOWER, "north", "a", id, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 1);
	assert_int_equal(fact_detail().state, RESERVATION_NONE);
	/* The receipt names the landing place that contradicts the report. */
	struct id named = granted_id();
	assert_true(id_equal(&named, id));
	assert_int_equal(record_at(id).state, RESERVATION_CONFIRMED);
	assert_int_equal(record_at(id).flags, DISPUTED);
	assert_int_equal(record_at(id).version, 1);
	ledger_copy(&copy); /* compares the state root */
	state_memory_close(&copy);

	assert_int_equal(clear(WEST_TOWER, id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(TOWER, "north", "a", NULL, "X1"), 0);
	assert_int_equal(landed(WEST_TOWER, "west", "b", id, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 0);
	assert_int_equal(record_at(id).state, RESERVATION_OCCUPIED);
	assert_int_equal(record_at(id).flags, from_version_3(RECORD_SEEN));
}

/* No report from another port prevents a go-around or an emergency. */
TEST(what_a_disputed_flight_can_do)
{
	struct flight_plan flight = dispute_flight();
	const struct id *id = &flight.arrival;

	assert_int_equal(
		go_around(ALICE, id, "west", "b", f->now, f->now + 15 * MINUTE),
		0);
	assert_int_equal(record_at(id).state, RESERVATION_CONFIRMED);
	assert_int_equal(emergency(ALICE, id, NULL, NULL), 0);
	assert_int_equal(landed(TOWER, "north", "a", NULL, "X1"), 0);
	next_block(HOUR);
	assert_int_equal(record_at(id).state, RESERVATION_CONTINGENT);
	assert_int_equal(record_at(id).flags, DISPUTED);
}

/* The port that reported the landing reports a take-off: the aircraft comes. */
TEST(it_flies_on)
{
	struct flight_plan flight = dispute_flight();

	assert_int_equal(departed(TOWER, "north", "a", NULL, "X1"), 0);
	assert_int_equal(record_at(&flight.arrival).flags, FLYING);
	assert_int_equal(cancel(ALICE, &flight.arrival), REFUSAL_AIRBORNE);
}

/* If the aircraft has really landed elsewhere, its operator or the authority
 * end the landing place. The port can do that when it is overdue. */
TEST(it_has_landed_elsewhere)
{
	static const struct {
		enum who who;
		bool cancels;
	} ends[] = {{ALICE, true}, {AUTHORITY, true}, {AUTHORITY, false},
		{WEST_TOWER, false}};

	for (size_t i = 0; i < sizeof(ends) / sizeof(ends[0]); i++) {
		struct flight_plan flight = dispute_flight();
		const struct id *id = &flight.arrival;

		if (i % 2 != 0) /* its window is over */
			next_block(HOUR);
		if (!ends[i].cancels)
			next_block(2 * HOUR);
		assert_int_equal(state_of(id),
			i > 0 ? RESERVATION_CONTINGENT : RESERVATION_CONFIRMED);
		assert_int_equal(cancel(BOB, id), REFUSAL_NOT_OWNER);
		assert_int_equal(
			revoke_clearance(TOWER, id), REFUSAL_NOT_CONTROLLER);
		assert_int_equal(ends[i].cancels
					 ? cancel(ends[i].who, id)
					 : revoke_clearance(ends[i].who, id),
			0);
		assert_int_equal(state_live_count(f->memory.state), 0);
	}
	/* A clearance has to be revoked first. */
	struct flight_plan flight = dispute_flight();
	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &flight.arrival, 2), 0);
	assert_int_equal(cancel(ALICE, &flight.arrival), REFUSAL_STATE);
	assert_int_equal(revoke_clearance(WEST_TOWER, &flight.arrival), 0);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONFIRMED);
	assert_int_equal(cancel(ALICE, &flight.arrival), 0);
}

/* Another port's false report must not turn the withdrawal of a clearance into
 * the end of the landing place, if it comes late or twice. */
TEST(a_late_revoke_leaves_a_disputed_landing)
{
	struct flight_plan flight = dispute_flight();
	const struct id *id = &flight.arrival;

	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, id, 1), 0);
	assert_int_equal(clear(WEST_TOWER, id, 2), 0);
	assert_int_equal(revoke_clearance(WEST_TOWER, id), 0);

	assert_int_equal(revoke_clearance(WEST_TOWER, id), REFUSAL_STATE);
	assert_int_equal(revoke_clearance(AUTHORITY, id), REFUSAL_STATE);
	assert_int_equal(state_of(id), RESERVATION_CONFIRMED);
}

/* A false take-off must not keep a landing place for ever. */
TEST(an_aircraft_that_never_comes)
{
	struct flight_plan flight = take_off();
	const struct id *id = &flight.arrival;

	next_block(flight.lands + 5 * MINUTE + HOUR - 1 - f->now);
	assert_int_equal(cancel(ALICE, id), REFUSAL_STATE);
	assert_int_equal(revoke_clearance(WEST_TOWER, id), REFUSAL_STATE);
	next_block(1);
	assert_int_equal(cancel(ALICE, id), 0);
	assert_int_equal(state_live_count(f->memory.state), 0);
}

/* West reports a landing, but the aircraft is still at east, or its take-off
 * was not reported. So the reservation at east stays. */
TEST(a_landing_before_the_take_off)
{
	struct flight_plan flight = begin_flight();
	const struct id *id = &flight.arrival;

	assert_int_equal(landed(WEST_TOWER, "west", "b", id, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 1);
	assert_int_equal(fact_detail().state, RESERVATION_NONE);
	assert_int_equal(pad_at("west", 1).blocked, 1);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CLEARED);
	assert_int_equal(state_of(id), RESERVATION_CONFIRMED);
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 0);
	if (!ledger_is_v2())
		return;

	/* If the aircraft had landed, west reports that again. */
	assert_int_equal(landed(WEST_TOWER, "west", "b", id, "X1"), 0);
	assert_int_equal(fact_detail().state, RESERVATION_CONTINGENT);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(state_live_count(f->memory.state), 0);
}

/* A flight that lands where it began. */
TEST(a_round_trip)
{
	only_before_locks();

	time_ms at = f->now + HOUR;

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", at, at + MINUTE,
		"X1", 1, MOVEMENT_DEPARTURE);
	add_reserve(&f->builder, "east", "c", at + 5 * MINUTE, at + 9 * MINUTE,
		"X1", 1, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	struct id departure = receipt_id(&f->result.receipt, 0);
	struct id arrival = receipt_id(&f->result.receipt, 1);

	next_block(HOUR);
	assert_int_equal(landed(TOWER, "east", "c", &arrival, "X1"), 0);
	assert_int_equal(fact_detail().state, RESERVATION_CONTINGENT);
	assert_int_equal(state_of(&departure), RESERVATION_NONE);
}

/* A port's report voids requests for clearances at this port only. */
TEST(requests)
{
	struct flight_plan flight = plan_flight(HOUR);

	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(departed(WEST_TOWER, "west", "a", NULL, "X1"), 0);
	assert_int_equal(record_at(&flight.departure).asked, f->now);
	assert_int_equal(record_at(&flight.arrival).asked, 0);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 2), 0);
	next_block(HOUR);
	assert_int_equal(clear(TOWER, &flight.departure, 1), 0);
	/* The flight's own take-off voids the request to land. */
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_int_equal(record_at(&flight.arrival).asked, 0);
}
