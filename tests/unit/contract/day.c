/* tests/unit/contract/day.c -- an aircraft's whole day: several legs, early
 * movements and aborts. */
/* test: short version_1 version_2 version_3 */
#include "day_fixture.h"

AROUND_EACH(ledger_open, ledger_close);

/* Release 1.0 knows none of the new operations, and must get equal receipts. */
TEST(unknown_in_version_1)
{
	if (test_protocol() > 1)
		skip();

	struct flight_plan flight = begin_flight();
	assert_int_equal(
		abort_take_off(ALICE, &flight.departure, 0), REFUSAL_MALFORMED);
	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 9, 0), 0);
	write_empty(ALICE, OP_ABORT_TAKE_OFF_V2);
	assert_int_equal(submit(), REFUSAL_SUSPENDED);
}

/* ---- the pilot says stop ---- */

TEST(abort_before_clearance)
{
	needs_version_2();
	struct flight_plan flight = plan_flight(0);
	const struct id *up = &flight.departure;

	assert_int_equal(request_clearance(ALICE, up, 1), 0);
	assert_int_equal(abort_take_off(ALICE, up, 0), 0);
	assert_int_equal(clear(TOWER, up, MOVEMENT_DEPARTURE), REFUSAL_NONCE);

	/* The abort overtakes a request from a dead spot. */
	struct op_request_clearance delayed = request_op(up);
	assert_int_equal(abort_take_off(ALICE, &flight.arrival, 2), 0);
	add_request_op(new_tx(ALICE, TX_MODE_ALL), &delayed, 2);
	assert_int_equal(
		submit_op(), ledger_is_v2() ? REFUSAL_NONCE : REFUSAL_VERSION);
	assert_int_equal(ask_and_clear(TOWER, up, MOVEMENT_DEPARTURE), 0);
}

TEST(abort_never_lowers_the_nonce)
{
	only_in_version(2);
	struct id up = plan_flight(0).departure;

	assert_int_equal(abort_take_off(ALICE, &up, 5), 0);
	assert_int_equal(abort_take_off(ALICE, &up, 0), 0);
	assert_int_equal(request_clearance(ALICE, &up, 5), REFUSAL_NONCE);
}

TEST(bounds_of_the_nonce_after_an_abort)
{
	/* Each nonce is relative to the block's time. */
	enum { OLD = -TX_VALID_MS_MAX };
	static const struct {
		time_ms request, abort, after;
	} cases[] = {{0, 2, 2}, {1, 3, 101}, {0, 1, 100}, {OLD, OLD, OLD},
		{OLD + 1, OLD + 1, OLD + 101}};

	only_in_version(2);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct id up = plan_flight(0).departure;
		uint64_t asked = (uint64_t)(f->now + cases[i].request);
		uint64_t aborted = (uint64_t)(f->now + cases[i].abort);

		assert_int_equal(request_clearance(ALICE, &up, asked), 0);
		assert_int_equal(abort_take_off(ALICE, &up, aborted), 0);
		assert_int_equal(record_of(&up).nonce, f->now + cases[i].after);
		assert_int_equal(cancel(ALICE, &up), 0);
	}
}

TEST(abort_keeps_the_last_nonce_of_version_1)
{
	const uint64_t last = (UINT64_C(1) << 53) - 1;

	if (test_protocol() != 1)
		skip();
	struct id up = plan_flight(0).departure;
	assert_int_equal(request_clearance(ALICE, &up, last), 0);
	for (int i = 0; i < NODES; i++)
		assert_int_equal(signal_version(i, 2), 0);
	assert_int_equal(upgrade(2, f->height + 1), 0);
	next_block(1000);

	assert_int_equal(abort_take_off(ALICE, &up, 0), 0);
	assert_int_equal(record_of(&up).nonce, last);
}

TEST(abort_after_clearance)
{
	needs_version_2();
	struct flight_plan flight = begin_flight();

	assert_int_equal(abort_take_off(ALICE, &flight.departure, 0), 0);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);
	assert_int_equal(cancel(ALICE, &flight.arrival), REFUSAL_AIRBORNE);
	assert_int_equal(ledger_is_v2() ? pad_at("east", 0).departing_until
					: lock_at("east", "a").until,
		f->now + MINUTE);

	next_block(5000);
	stay(&flight);
	assert_int_equal(record_of(&flight.arrival).flags, 0);
	assert_int_equal(
		ask_and_clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), 0);
}

static bool abort_proves_stay(const struct id *id)
{
	assert_int_equal(abort_take_off(ALICE, id, 0), 0);
	return f->result.receipt.ops[0].details.size > 0;
}

TEST(abort_of_the_wrong_leg_proves_nothing)
{
	needs_version_2();
	struct id up = book_single(ALICE, "east", "a", 0, MOVEMENT_DEPARTURE);
	struct id later =
		book_single(ALICE, "east", "a", 5 * HOUR, MOVEMENT_DEPARTURE);

	assert_int_equal(request_clearance(ALICE, &up, 1), 0);
	assert_false(abort_proves_stay(&later));
	assert_true(abort_proves_stay(&up));
	assert_true(abort_proves_stay(&later));

	assert_int_equal(ask_and_clear(TOWER, &up, MOVEMENT_DEPARTURE), 0);
	assert_false(abort_proves_stay(&later));
	assert_int_equal(emergency(ALICE, &up, NULL, NULL), 0);
	assert_false(abort_proves_stay(&later));
}

TEST(abort_comes_too_late)
{
	needs_version_2();
	struct flight_plan flight = begin_flight();

	assert_int_equal(abort_take_off(ALICE, &flight.departure, 0), 0);
	next_block(1000);
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	next_block(10 * MINUTE);
	assert_int_equal(
		ask_and_clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL),
		0);
}

TEST(abort_after_emergency)
{
	needs_version_2();
	struct flight_plan flight = begin_flight();

	assert_int_equal(emergency(ALICE, &flight.departure, NULL, NULL), 0);
	assert_int_equal(abort_take_off(ALICE, &flight.arrival, 0), 0);
	assert_int_equal(record_of(&flight.departure).until, f->now);
}

/* ---- one leg at a time ---- */

TEST(flight_within_flight)
{
	time_ms at = plan_flight(HOUR).leaves;

	assert_int_equal(book_hop(at + 6 * MINUTE, at + 8 * MINUTE, 1),
		test_protocol() < 2 ? 0 : REFUSAL_AIRCRAFT_BUSY);
}

TEST(each_operation_keeps_legs_apart)
{
	needs_version_2();
	const uint64_t busy = REFUSAL_AIRCRAFT_BUSY;
	struct flight_plan flight = plan_flight(HOUR);
	time_ms before = flight.leaves - MINUTE,
		after = flight.lands + 5 * MINUTE,
		between = flight.lands - 2 * MINUTE;

	assert_int_equal(book_hop(before, after, 1), busy);
	assert_int_equal(book_hop(before, after, 0), 0);
	struct id up = granted_id(), down = receipt_id(&f->result.receipt, 1);
	assert_int_equal(join(ALICE, &up, &down), busy);
	assert_int_equal(
		amend(ALICE, &up, 1, "c", between, between + MINUTE), busy);
	assert_int_equal(amend(ALICE, &flight.arrival, 1, "b", after + HOUR,
				 after + 2 * HOUR),
		busy);

	assert_int_equal(
		reserve(ALICE, "east", "c", between, between + MINUTE), 0);
	struct id unnamed = granted_id();
	assert_int_equal(request_naming(ALICE, &unnamed, "X1"), busy);
}

TEST(no_flight_while_in_the_air)
{
	needs_version_2();
	take_off();
	assert_int_equal(
		book_hop(f->now, f->now + MINUTE, 1), REFUSAL_AIRCRAFT_BUSY);

	struct op_reserve diversion =
		reserve_op("east", "c", f->now, f->now + MINUTE);
	diversion.aircraft = view_text("X1");
	diversion.movement = MOVEMENT_ARRIVAL;
	assert_int_equal(reserve_as(ALICE, &diversion), 0);
}

TEST(flight_moves_past_another)
{
	struct flight_plan first = plan_flight(HOUR);
	uint64_t at = (uint64_t)plan_flight(2 * HOUR).leaves + HOUR;
	struct op_amend up = {
		first.departure, 1, view_text("a"), at, at + MINUTE};
	struct op_amend down = {
		first.arrival, 1, view_text("b"), at + MINUTE, at + HOUR};

	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_amend, &down);
	ADD_OP(&f->builder, op_amend, &up);
	assert_int_equal(submit_both(), 0);
}

/* The second half may be refused in the mode `each`. */
TEST(half_a_flight_does_not_pass_another)
{
	needs_version_2();
	struct flight_plan first = plan_flight(HOUR);
	uint64_t at = (uint64_t)plan_flight(2 * HOUR).leaves + HOUR;
	struct op_amend up = {
		first.departure, 9, view_text("a"), at, at + MINUTE};
	struct op_amend down = {
		first.arrival, 1, view_text("b"), at + MINUTE, at + HOUR};

	ADD_OP(new_tx(ALICE, TX_MODE_EACH), op_amend, &down);
	ADD_OP(&f->builder, op_amend, &up);
	assert_int_equal(submit_op(), REFUSAL_AIRCRAFT_BUSY);
}

TEST(late_landing_within_the_next_leg)
{
	needs_version_2();
	struct flight_plan out = take_off(), back = plan_return(15 * MINUTE);

	assert_int_equal(
		amend(ALICE, &out.arrival, record_of(&out.arrival).version, "b",
			back.lands - MINUTE, back.lands),
		0);
}

TEST(new_landing_within_the_next_leg)
{
	needs_version_2();
	plan_flight(20 * MINUTE);
	assert_int_equal(departed(TOWER, "east", "a", NULL, "X1"), 0);
	book_single(ALICE, "east", "c", 25 * MINUTE, MOVEMENT_ARRIVAL);
}

TEST(new_flight_after_turning_back)
{
	needs_version_2();
	take_off();
	assert_int_equal(landed(TOWER, "east", "c", NULL, "X1"), 0);
	assert_int_equal(book_hop(f->now, f->now + MINUTE, 1), 0);
}

TEST(no_offer_lands_after_another_leg)
{
	needs_version_2();
	struct flight_plan flight = plan_flight(HOUR);
	struct detail_slot_taken taken;

	assert_int_equal(
		reserve(BOB, "east", "c", f->now + MINUTE, flight.leaves), 0);
	assert_int_equal(
		book_hop(f->now, f->now + 7 * MINUTE, 1), REFUSAL_SLOT_TAKEN);
	assert_int_equal(detail_slot_taken_decode(
				 &taken, f->result.receipt.ops[1].details),
		ERR_OK);
	assert_int_equal(taken.free_count, 0);
}

TEST(offers_skip_other_legs)
{
	needs_version_2();
	struct flight_plan flight = plan_flight(HOUR);
	struct detail_slot_taken taken;

	/* The next free take-off is before that flight, but its landing is not.
	 */
	assert_int_equal(
		reserve(BOB, "east", "c", f->now, flight.leaves - 2 * MINUTE),
		0);
	assert_int_equal(
		book_hop(f->now, f->now + 7 * MINUTE, 1), REFUSAL_SLOT_TAKEN);
	assert_int_equal(detail_slot_taken_decode(
				 &taken, f->result.receipt.ops[0].details),
		ERR_OK);
	time_ms offered = (time_ms)taken.free[0].start;
	assert_int_equal(offered, flight.lands + 5 * MINUTE);
	assert_int_equal(book_hop(offered, offered + 7 * MINUTE, 1), 0);
}

/* Each leg that an offer skips costs a pass along the aircraft's list. */
TEST(offers_have_a_limit_of_work)
{
	needs_version_2();
	struct detail_slot_taken first, last;

	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 999, 1), 0);
	assert_int_equal(reserve(BOB, "east", "c", f->now, f->now + HOUR), 0);
	for (time_ms i = 0; i < 25; i++)
		plan_flight(HOUR + i * 15 * MINUTE);

	struct tx_builder *tx = new_tx(ALICE, TX_MODE_EACH);
	for (int i = 0; i < 32; i++)
		add_reserve(tx, "east", "c", f->now, f->now + MINUTE, "X1", 0,
			MOVEMENT_DEPARTURE);
	assert_int_equal(submit_op(), REFUSAL_SLOT_TAKEN);

	const struct op_receipt *ops = f->result.receipt.ops;
	assert_int_equal(
		detail_slot_taken_decode(&first, ops[0].details), ERR_OK);
	assert_int_equal(
		detail_slot_taken_decode(&last, ops[31].details), ERR_OK);
	assert_true(first.free_count > 0);
	assert_int_equal(last.free_count, 0);
}

TEST(lost_landing_is_replaced)
{
	needs_version_2();
	struct id up = lone_take_off();

	next_block(5 * HOUR);
	assert_int_equal(
		request_clearance(ALICE, &up, 1), REFUSAL_LANDING_LOST);
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", f->now + HOUR,
		f->now + 2 * HOUR, "X1", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(ask_and_clear(TOWER, &up, MOVEMENT_DEPARTURE), 0);
}

TEST(an_overlapping_leg_of_version_1_may_change_only_its_pad)
{
	if (test_protocol() != 1)
		skip();
	time_ms start = f->now + 5 * MINUTE, end = start + 5 * MINUTE;

	plan_flight(0);
	struct id id =
		book_single(ALICE, "east", "c", 5 * MINUTE, MOVEMENT_ANY);
	for (int i = 0; i < NODES; i++)
		assert_int_equal(signal_version(i, 2), 0);
	assert_int_equal(upgrade(2, f->height + 1), 0);
	next_block(1000);

	assert_int_equal(amend(ALICE, &id, 1, "b", start, end - 1),
		REFUSAL_AIRCRAFT_BUSY);
	assert_int_equal(amend(ALICE, &id, 1, "b", start, end), 0);
}

/* ---- ahead of the plan ---- */

TEST(seen_to_leave)
{
	only_before_locks();

	struct flight_plan out = fly_west(), back = plan_return(HOUR),
			   later = plan_return(2 * HOUR);

	/* The report comes twice. */
	for (int i = 0; i < 2; i++)
		assert_int_equal(
			departed(WEST_TOWER, "west", "b", &out.arrival, "X1"),
			0);
	assert_int_equal(fact_detail().incursion, 1);
	assert_int_equal(record_of(&later.arrival).flags, 0);

	next_block(HOUR + 6 * MINUTE);
	assert_int_equal(emergency(ALICE, &back.arrival, NULL, NULL),
		test_protocol() < 2 ? REFUSAL_UNKNOWN_RESERVATION : 0);
}

TEST(vacated_overtakes_departed)
{
	only_before_locks();
	needs_version_2();
	struct flight_plan out = fly_west(), back = plan_return(10 * MINUTE);

	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	assert_int_equal(record_of(&back.arrival).flags, RECORD_AIRBORNE);
}

TEST(repeated_report_takes_no_second_leg)
{
	struct id up = book_single(ALICE, "east", "a", 0, MOVEMENT_DEPARTURE);
	struct flight_plan next = plan_flight(10 * MINUTE);

	for (int i = 0; i < 2; i++)
		assert_int_equal(departed(TOWER, "east", "a", &up, "X1"), 0);
	assert_int_equal(state_of(&next.departure), RESERVATION_CONFIRMED);
}

TEST(seen_to_leave_after_its_clearance)
{
	only_before_locks();
	needs_version_2();
	struct flight_plan flight = begin_flight();

	next_block(2 * MINUTE);
	assert_int_equal(departed(TOWER, "east", "a", NULL, "X1"), 0);
	stay(&flight); /* measured before, and overtaken */
	assert_true(record_of(&flight.arrival).flags & RECORD_AIRBORNE);
}

TEST(seen_to_leave_for_a_single_landing)
{
	only_before_locks();
	needs_version_2();
	struct flight_plan out = fly_west(), back = plan_return(HOUR);

	assert_int_equal(split(ALICE, &back.departure), 0);
	assert_int_equal(cancel(ALICE, &back.departure), 0);
	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	assert_int_equal(record_of(&back.arrival).flags, RECORD_AIRBORNE);
}

TEST(seen_to_leave_with_slots_for_any_movement)
{
	only_before_locks();
	needs_version_2();
	struct flight_plan out = fly_west();
	struct id up = book_single(ALICE, "west", "b", HOUR, MOVEMENT_ANY);
	struct id down =
		book_single(ALICE, "east", "a", 2 * HOUR, MOVEMENT_ANY);

	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	assert_int_equal(state_of(&up), RESERVATION_NONE);
	assert_int_equal(record_of(&down).flags, RECORD_AIRBORNE);
}

TEST(its_last_slot_is_its_landing)
{
	only_before_locks();
	needs_version_2();
	struct flight_plan out = fly_west();
	struct id down = book_single(ALICE, "west", "b", HOUR, MOVEMENT_ANY);

	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	assert_int_equal(record_of(&down).flags, RECORD_AIRBORNE);
}

TEST(seen_to_leave_another_pad)
{
	only_before_locks();
	needs_version_2();
	struct flight_plan out = fly_west(), back = plan_return(HOUR),
			   next = plan_flight(2 * HOUR);

	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	next_block(10 * MINUTE);
	assert_int_equal(landed(TOWER, "east", "c", &back.arrival, "X1"), 0);
	assert_int_equal(departed(TOWER, "east", "c", NULL, "X1"), 0);
	assert_int_equal(record_of(&next.arrival).flags, RECORD_AIRBORNE);
}

TEST(emergency_long_before_its_next_leg)
{
	struct flight_plan out = fly_west(), back = plan_return(4 * HOUR);

	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	assert_int_equal(state_of(&back.departure), RESERVATION_CONFIRMED);
	assert_int_equal(emergency(ALICE, &back.arrival, NULL, NULL),
		test_protocol() < 2 ? REFUSAL_GROUNDED : 0);
}

TEST(emergency_before_its_first_leg)
{
	needs_version_2();
	struct flight_plan first = plan_flight(HOUR),
			   second = plan_flight(2 * HOUR);

	assert_int_equal(departed(TOWER, "east", "b", NULL, "X1"), 0);
	assert_int_equal(emergency(ALICE, &first.departure, NULL, NULL), 0);
	assert_int_equal(emergency(ALICE, &second.arrival, NULL, NULL),
		REFUSAL_GROUNDED);
}

TEST(emergency_takes_no_second_landing)
{
	needs_version_2();
	struct flight_plan next = plan_flight(HOUR);

	assert_int_equal(departed(TOWER, "east", "b", NULL, "X1"), 0);
	book_single(ALICE, "east", "c", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(
		emergency(ALICE, &next.arrival, NULL, NULL), REFUSAL_GROUNDED);
}

TEST(owner_leaves_before_the_hirers_flight)
{
	needs_version_2();
	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	assert_int_equal(lend_aircraft(ALICE, "X1", BOB), 0);
	struct flight_plan out = fly_west();
	struct id hired =
		book_single(BOB, "west", "b", HOUR, MOVEMENT_DEPARTURE);

	assert_int_equal(leave_early(BOB, &hired), REFUSAL_TOO_EARLY);
	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(state_of(&hired), RESERVATION_CONFIRMED);

	struct id down = book_single(ALICE, "east", "a", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(record_of(&down).flags,
		RECORD_AIRBORNE | from_version_3(RECORD_SEEN));
}

TEST(a_wrong_report_takes_no_flight)
{
	only_before_locks();
	needs_version_2();
	struct flight_plan flight = plan_flight(20 * MINUTE);

	assert_int_equal(departed(TOWER, "east", "c", NULL, "X1"), 0);
	next_block(10 * MINUTE);
	assert_int_equal(departed(WEST_TOWER, "west", "b", NULL, "X1"), 0);
	assert_int_equal(
		departed_at(f->now - HOUR, TOWER, "east", "c", NULL, "X1"), 0);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);

	assert_int_equal(departed(TOWER, "east", "c", NULL, "X1"), 0);
	assert_int_equal(record_of(&flight.arrival).flags, RECORD_AIRBORNE);
}

TEST(a_wrong_report_while_it_stays_elsewhere)
{
	needs_version_2();
	fly_west();
	struct flight_plan next = plan_flight(HOUR);

	assert_int_equal(departed(TOWER, "east", "a", NULL, "X1"), 0);
	assert_int_equal(state_of(&next.departure), RESERVATION_CONFIRMED);
}

TEST(a_wrong_report_while_it_flies)
{
	needs_version_2();
	struct flight_plan out = take_off(), back = plan_return(15 * MINUTE);

	assert_int_equal(emergency(ALICE, &out.arrival, NULL, NULL), 0);
	assert_int_equal(departed(WEST_TOWER, "west", "b", NULL, "X1"), 0);
	assert_int_equal(state_of(&back.departure), RESERVATION_CONFIRMED);
}

TEST(leaves_early_after_the_buffers)
{
	needs_version_2();
	struct op_set_port west = unchanged_port("west");

	west.after = MINUTE;
	assert_int_equal(set_port(&west), 0);
	fly_west();
	struct flight_plan back = plan_return(10 * MINUTE),
			   later = plan_return(HOUR);

	assert_int_equal(
		leave_early(ALICE, &later.departure), REFUSAL_TOO_EARLY);
	assert_int_equal(leave_early(ALICE, &back.departure), 0);
	assert_int_equal(record_of(&back.departure).start, f->now + MINUTE + 1);
}

TEST(leaves_an_hour_early_at_most)
{
	needs_version_2();
	fly_west();
	next_block(MINUTE);
	struct id up = plan_return(HOUR + 1).departure;

	assert_int_equal(leave_early(ALICE, &up), REFUSAL_TOO_EARLY);
	next_block(1);
	assert_int_equal(leave_early(ALICE, &up), 0);
}

TEST(a_stay_keeps_its_first_millisecond)
{
	needs_version_2();
	fly_west();
	struct id up = plan_return(10 * MINUTE).departure;

	assert_int_equal(leave_early(ALICE, &up), 0);
	assert_int_equal(record_of(&up).start, f->now + 1);
	assert_int_equal(leave_early(ALICE, &up), REFUSAL_TOO_EARLY);
}

TEST(an_early_arrival_lasts_a_day_at_most)
{
	needs_version_2();
	time_ms end = f->now + WINDOW_MS_MAX + MINUTE;
	struct flight_plan flight = plan_flight(0);

	assert_int_equal(extend(ALICE, &flight.arrival, end), 0);
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);

	next_block(MINUTE - 1);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(record_of(&flight.arrival).start, flight.lands);
	next_block(1);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 2), 0);
	assert_int_equal(record_of(&flight.arrival).start, f->now);
}

TEST(only_the_next_leg_leaves_early)
{
	needs_version_2();
	fly_west();
	plan_return(20 * MINUTE);
	struct id up =
		book_single(ALICE, "west", "b", HOUR, MOVEMENT_DEPARTURE);

	assert_int_equal(leave_early(ALICE, &up), REFUSAL_TOO_EARLY);
}

TEST(first_leg_leaves_an_hour_early)
{
	only_before_locks();
	needs_version_2();
	struct flight_plan flight = plan_flight(HOUR);

	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_int_equal(record_of(&flight.arrival).flags, RECORD_AIRBORNE);
}

/* The aircraft flew to a field, and was carried to the pad of its next slot. */
TEST(leaves_with_its_guessed_landing)
{
	only_before_locks();
	needs_version_2();
	struct flight_plan out = fly_west();

	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	next_block(HOUR);
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now,
		f->now + MINUTE, "X1", 0, MOVEMENT_ANY);
	add_reserve(&f->builder, "east", "c", f->now + MINUTE, f->now + HOUR,
		"X1", 0, MOVEMENT_ANY);
	assert_int_equal(submit_both(), 0);
	struct id up = granted_id(), down = receipt_id(&f->result.receipt, 1);
	assert_int_equal(record_of(&up).flags, RECORD_AIRBORNE);

	assert_int_equal(departed(TOWER, "east", "a", &up, "X1"), 0);
	assert_int_equal(record_of(&down).flags, RECORD_AIRBORNE);
}

TEST(cleared_to_leave_early)
{
	needs_version_2();
	struct flight_plan out = fly_west(), back = plan_return(5 * MINUTE);

	next_block(8000);
	assert_int_equal(
		ask_and_clear(WEST_TOWER, &back.departure, MOVEMENT_DEPARTURE),
		REFUSAL_WINDOW);
	assert_int_equal(leave_early(ALICE, &back.departure), 0);
	assert_int_equal(record_of(&back.arrival).start, f->now + 10 * MINUTE);
	assert_int_equal(record_of(&back.arrival).end, back.lands + 5 * MINUTE);

	next_block(1000);
	assert_int_equal(state_of(&out.arrival), RESERVATION_OCCUPIED);
	assert_int_equal(
		ask_and_clear(WEST_TOWER, &back.departure, MOVEMENT_DEPARTURE),
		0);
}

TEST(early_arrival)
{
	struct flight_plan flight = take_off();

	next_block(2 * MINUTE);
	assert_int_equal(
		reserve(BOB, "west", "b", flight.lands - MINUTE, flight.lands),
		0);
	struct id other = granted_id();
	assert_int_equal(
		ask_and_clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL),
		REFUSAL_WINDOW);

	assert_int_equal(cancel(BOB, &other), 0);
	assert_int_equal(
		ask_and_clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL),
		test_protocol() < 2 ? REFUSAL_WINDOW : 0);
}

/* Ask to land. True if the window then begins now. */
static bool begins_now(const struct id *landing)
{
	assert_int_equal(
		request_clearance(ALICE, landing, record_of(landing).nonce + 1),
		0);
	return (time_ms)record_of(landing).start == f->now;
}

TEST(early_arrival_needs_a_certain_flight_and_pad)
{
	needs_version_2();
	struct flight_plan flight = begin_flight();

	assert_false(begins_now(&flight.arrival));
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_int_equal(landed(TOWER, "east", "c", NULL, "X1"), 0);
	if (ledger_is_v2())
		assert_false(begins_now(&flight.arrival));

	assert_int_equal(departed(TOWER, "east", "c", NULL, "X1"), 0);
	assert_int_equal(landed(WEST_TOWER, "west", "b", NULL, "X2"), 0);
	assert_false(begins_now(&flight.arrival));
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_true(begins_now(&flight.arrival));
}

TEST(early_arrival_needs_quota_and_rules)
{
	needs_version_2();
	struct flight_plan out = fly_west();
	struct id down =
		book_single(ALICE, "east", "a", 2 * HOUR, MOVEMENT_ANY);

	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 1, 1), 0);
	assert_int_equal(request_movement(ALICE, &down, MOVEMENT_ARRIVAL), 0);
	assert_false(begins_now(&down));

	next_block(90 * MINUTE);
	assert_int_equal(set_rule(TOWER, "east", "short", "length > 20"), 0);
	assert_false(begins_now(&down));

	next_block(20 * MINUTE);
	assert_true(begins_now(&down));
	assert_int_equal(record_of(&down).movement, MOVEMENT_ARRIVAL);
}

TEST(no_early_arrival_on_an_occupied_pad)
{
	needs_version_2();
	fly_west();
	next_block(6 * MINUTE);

	struct flight_plan next = plan_flight(0);
	assert_int_equal(
		departed(TOWER, "east", "a", &next.departure, "X1"), 0);
	assert_false(begins_now(&next.arrival));
}

TEST(hours_ahead_of_its_plan)
{
	needs_version_2();
	struct flight_plan out = fly_west(), back = plan_return(2 * HOUR);

	assert_int_equal(
		leave_early(ALICE, &back.departure), REFUSAL_TOO_EARLY);
	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &out.arrival, "X1"), 0);
	next_block(10 * MINUTE);
	assert_int_equal(
		ask_and_clear(TOWER, &back.arrival, MOVEMENT_ARRIVAL), 0);
}

/* ---- a go-around before a turnaround ---- */

TEST(go_around_keeps_the_turnaround)
{
	struct flight_plan out = take_off(), back = plan_return(HOUR);

	assert_int_equal(extend(ALICE, &out.arrival, back.leaves), 0);
	next_block(10 * MINUTE);
	assert_int_equal(
		go_around(port_or_alice(WEST_TOWER), &out.arrival, "west", "b",
			f->now + MINUTE, f->now + 5 * MINUTE),
		0);
	assert_int_equal(record_of(&out.arrival).start, f->now + MINUTE);
	assert_int_equal(record_of(&out.arrival).end,
		test_protocol() < 2 ? f->now + 5 * MINUTE : back.leaves);
}

TEST(go_around_takes_no_new_time_for_a_turnaround)
{
	needs_version_2();
	struct flight_plan out = take_off(), back = plan_return(HOUR);

	assert_int_equal(extend(ALICE, &out.arrival, back.leaves), 0);
	assert_int_equal(go_around(ALICE, &out.arrival, "west", "b", f->now,
				 f->now + MINUTE),
		0);
	assert_int_equal(record_of(&out.arrival).end, f->now + MINUTE);
}

TEST(go_around_to_another_pad)
{
	needs_version_2();
	struct flight_plan back = plan_return(0), next = plan_flight(HOUR);

	assert_int_equal(extend(ALICE, &back.arrival, next.leaves), 0);
	leave_cleared(WEST_TOWER, "west", "b", &back.departure);
	assert_int_equal(go_around(port_or_alice(TOWER), &back.arrival, "east",
				 "c", back.lands, back.lands + MINUTE),
		0);
	assert_int_equal(record_of(&back.arrival).end, back.lands + MINUTE);
}
