/* tests/unit/contract/unpaired_leg.c -- flights whose first half is over before
 * the second one is booked.
 *
 * TOWER controls the ports east and north, WEST_TOWER the port west.
 */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

/* Return a cleared take-off from east that has no landing. */
static struct id clear_lone_take_off(void)
{
	ledger_restart(&state_limits_small);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 5), 0);
	struct id id = book_half("east", "a", f->now + HOUR, 1);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), 0);
	return id;
}

static void leave_without_landing(void)
{
	struct id id = clear_lone_take_off();

	assert_int_equal(departed(TOWER, "east", "a", &id, "X1"), 0);
	assert_int_equal(state_live_count(f->memory.state), 0);
	assert_sound();
}

static uint64_t take(const struct id *landing)
{
	time_ms start = (time_ms)record_at(landing).start;

	return reserve_tier(BOB, "west", "b", start, start + MINUTE, 5);
}

/* ---- the aircraft has left ---- */

TEST(a_landing_that_is_booked_in_the_air_is_protected)
{
	leave_without_landing();
	/* Another port's word does not bring the aircraft down. */
	assert_int_equal(landed(TOWER, "north", "a", NULL, "X1"), 0);

	struct id landing = book_half("west", "b", f->now + HOUR, 2);
	assert_int_equal(take(&landing), REFUSAL_PRIORITY);
	assert_int_equal(cancel(AUTHORITY, &landing), REFUSAL_AIRBORNE);
	assert_sound();

	assert_int_equal(emergency(ALICE, &landing, NULL, NULL), 0);
	assert_int_equal(cancel(ALICE, &landing), REFUSAL_STATE);
}

TEST(so_is_one_after_a_take_off_that_was_never_reported)
{
	struct id take_off = clear_lone_take_off();

	next_block(2 * MINUTE);
	for (int i = 0; i < 70; i++)
		next_block(MINUTE);
	assert_int_equal(cancel(ALICE, &take_off), REFUSAL_UNKNOWN_RESERVATION);

	struct id landing = book_half("west", "b", f->now + HOUR, 2);
	assert_true(flies(&landing));
}

TEST(one_departure_protects_one_landing_for_three_hours)
{
	leave_without_landing();

	struct id far = book_half("west", "b", f->now + 3 * HOUR + 1, 2);
	assert_false(flies(&far));
	struct id late = book_half("west", "b", f->now + 2 * HOUR, 2);
	assert_true(flies(&late));

	struct id early = book_half("west", "b", f->now + HOUR, 2);
	assert_true(flies(&early));
	assert_false(flies(&late));
	assert_sound();
}

TEST(the_operator_can_give_it_back_and_book_another)
{
	leave_without_landing();
	struct id first = book_half("west", "b", f->now + HOUR, 2);
	assert_int_equal(cancel(ALICE, &first), 0);

	/* The observer raises an alarm if an airborne landing is cancelled. */
	const struct transition *last =
		&f->transitions->items[f->transitions->count - 1];
	assert_int_equal(last->to, RESERVATION_CANCELLED);
	assert_int_equal(last->record.flags & RECORD_AIRBORNE, 0);

	struct id second = book_half("west", "b", f->now + 2 * HOUR, 2);
	assert_true(flies(&second));
}

/* The aircraft has landed on a field, and was brought to a port. */
TEST(a_later_flight_can_be_booked_with_its_landing_first)
{
	leave_without_landing();
	struct id landing = book_half("west", "b", f->now + 2 * HOUR, 2);
	struct id take_off = book_half("east", "a", f->now + HOUR, 1);

	assert_false(flies(&landing));
	assert_false(flies(&take_off));
	assert_int_equal(join(ALICE, &landing, &take_off), 0);
	assert_sound();
}

TEST(after_its_landing_the_aircraft_is_down)
{
	leave_without_landing();
	struct id landing = book_half("west", "b", f->now + HOUR, 2);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &landing, 1), 0);
	assert_sound(); /* computes the root, which must change next */
	assert_int_equal(clear(WEST_TOWER, &landing, MOVEMENT_ARRIVAL), 0);
	assert_sound();
	assert_int_equal(landed(WEST_TOWER, "west", "b", &landing, "X1"), 0);

	struct id next = book_half("west", "b", f->now + HOUR, 2);
	assert_false(flies(&next));
}

TEST(it_can_book_the_other_one_first)
{
	leave_without_landing();
	struct id first = book_half("west", "b", f->now + HOUR, 2);
	struct id second = book_half("west", "b", f->now + 2 * HOUR, 2);

	assert_int_equal(cancel(ALICE, &first), 0);
	assert_true(flies(&second));

	/* A take-off that was booked by mistake does no lasting harm. */
	struct id take_off = book_half("east", "a", f->now + HOUR, 1);
	assert_int_equal(cancel(ALICE, &take_off), 0);
	assert_true(flies(&second));
	assert_sound();
}

TEST(it_can_move_a_later_landing_forward)
{
	for (int is_reported = 0; is_reported < 2; is_reported++) {
		if (is_reported)
			leave_without_landing();
		else
			clear_lone_take_off();
		struct id id = book_half("west", "b", f->now + 30 * HOUR, 2);
		time_ms start = f->now + HOUR;

		assert_int_equal(
			amend(ALICE, &id, 1, "b", start, start + MINUTE), 0);
		assert_true(flies(&id));
	}
}

/* The aircraft is on a field, and this was meant as its next take-off. */
TEST(it_can_postpone_what_the_ledger_took_for_a_landing)
{
	leave_without_landing();
	time_ms start = f->now + 2 * HOUR;
	struct id id = book_half("east", "a", f->now + HOUR, MOVEMENT_ANY);

	assert_int_equal(amend(ALICE, &id, 1, "a", start, start + MINUTE), 0);
	assert_true(flies(&id));

	struct id next = book_half("west", "b", start + 30 * MINUTE, 2);
	start += 2 * HOUR;
	assert_int_equal(amend(ALICE, &id, 2, "a", start, start + MINUTE), 0);
	assert_false(flies(&id));
	assert_true(flies(&next));
	assert_sound();
}

/* Reserve five minutes, and name no aircraft. */
static struct id book_unnamed(
	const char *port, const char *pad, time_ms start, uint64_t movement)
{
	struct op_reserve op = reserve_op(port, pad, start, start + 5 * MINUTE);

	op.movement = movement;
	assert_int_equal(reserve_as(ALICE, &op), 0);
	return granted_id();
}

static void request_for_x1(const struct id *id)
{
	assert_int_equal(request_naming(ALICE, id, "X1"), 0);
}

TEST(a_landing_is_protected_when_its_request_names_the_aircraft)
{
	for (int is_reported = 0; is_reported < 2; is_reported++) {
		if (is_reported)
			leave_without_landing();
		else
			clear_lone_take_off();
		struct id landing =
			book_unnamed("west", "b", f->now + 10 * MINUTE, 2);

		next_block(10 * MINUTE);
		request_for_x1(&landing);
		assert_true(flies(&landing));
		assert_sound();
		assert_int_equal(
			clear(WEST_TOWER, &landing, MOVEMENT_ARRIVAL), 0);
	}
}

TEST(a_guessed_landing_can_be_joined_with_a_take_off)
{
	leave_without_landing();
	struct id landing = book_half("west", "b", f->now + 2 * HOUR, 2);
	struct id take_off = book_unnamed("east", "a", f->now + HOUR, 1);

	assert_int_equal(join(ALICE, &take_off, &landing), 0);
	assert_false(flies(&landing));
}

TEST(a_guessed_landing_on_a_closed_pad_is_the_only_one)
{
	leave_without_landing();
	struct id landing = book_half("west", "b", f->now + HOUR, 2);
	assert_int_equal(close_pad(WEST_TOWER, "west", "b", 0, 0, "fire"), 0);

	struct id other = book_half("east", "a", f->now + 2 * HOUR, 2);
	assert_true(flies(&landing));
	assert_false(flies(&other));
}

/* Otherwise, its operator could cancel the landing of a known flight. */
TEST(an_aircraft_with_a_landing_leaves_no_loose_end)
{
	struct flight_plan flight = take_off();
	struct id id = book_half("east", "a", f->now + MINUTE, 1);

	assert_int_equal(departed(TOWER, "east", "a", &id, "X1"), 0);
	assert_int_equal(cancel(ALICE, &flight.arrival), REFUSAL_AIRBORNE);
}

/* Declare an emergency in a transaction whose next operation is refused. */
static void take_emergency_back(const struct id *id)
{
	struct tx_builder *tx = new_tx(ALICE, TX_MODE_ALL);
	struct op_declare_emergency op = {.reservation = *id};

	add_emergency_op(tx, &op);
	add_cancel(tx, &(struct id){0});
	assert_int_equal(submit(), 0);
	assert_int_equal(
		f->result.receipt.ops[1].code, REFUSAL_UNKNOWN_RESERVATION);
	assert_sound();
}

TEST(a_refused_transaction_leaves_no_trace)
{
	leave_without_landing();
	struct id landing = book_half("west", "b", f->now + HOUR, 2);
	take_emergency_back(&landing);
	assert_int_equal(cancel(ALICE, &landing), 0);

	struct id take_off = clear_lone_take_off();
	take_emergency_back(&take_off);
	assert_int_equal(pad_at("east", 0).departing_until, 0);
}

/* The aircraft was brought from a field, and is measured on a pad. */
TEST(the_next_take_off_ends_the_guess)
{
	leave_without_landing();
	struct id landing = book_half("west", "b", f->now + 2 * HOUR, 2);
	struct id take_off = book_unnamed("east", "a", f->now + HOUR, 1);

	next_block(HOUR);
	request_for_x1(&take_off);
	assert_int_equal(clear(TOWER, &take_off, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(cancel(ALICE, &landing), REFUSAL_AIRBORNE);

	next_block(2 * MINUTE);
	assert_int_equal(
		stayed_at(f->now, TOWER, "east", "a", &take_off, "X1"), 0);
	assert_int_equal(cancel(ALICE, &landing), 0);
}

TEST(so_does_that_of_a_pair)
{
	leave_without_landing();
	struct id later = book_half("west", "b", f->now + 150 * MINUTE, 2);
	struct flight_plan flight = begin_flight();

	assert_true(flies(&flight.arrival));
	assert_false(flies(&later));
	assert_sound();
}

TEST(a_flight_that_the_authority_has_ended_cannot_be_booked_again)
{
	leave_without_landing();
	struct id first = book_half("west", "b", f->now + HOUR, 2);
	assert_int_equal(terminate(AUTHORITY, &first), 0);

	struct id second = book_half("west", "b", f->now + HOUR, 2);
	assert_false(flies(&second));
}

TEST(a_take_off_without_a_clearance_ends_the_entry_too)
{
	only_before_locks();

	leave_without_landing();
	struct flight_plan flight = plan_flight(10 * MINUTE);

	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_int_equal(cancel(ALICE, &flight.arrival), REFUSAL_AIRBORNE);
}

/* The aircraft has left again within a minute, and will return. */
TEST(a_repeated_report_of_a_landing_does_not_end_the_next_one)
{
	struct flight_plan before = take_off();

	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &before.arrival, 9), 0);
	assert_int_equal(
		clear(WEST_TOWER, &before.arrival, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &before.arrival, "X1"), 0);
	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &before.arrival, "X1"), 0);
	struct id landing = book_half("west", "b", f->now + HOUR, 2);

	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &before.arrival, "X1"), 0);
	assert_true(flies(&landing));
}

/* ---- the landing is lost ---- */

/* Let Bob take a landing that is due in two hours. */
static void lose_landing(void)
{
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 5), 0);
	struct id landing = book_half("west", "b", f->now + 2 * HOUR, 2);

	assert_int_equal(take(&landing), 0);
	assert_sound();
}

/* From version 2 on, the request is refused, so its sender learns why. */
static uint64_t no_landing(void)
{
	return test_protocol() < 2 ? REFUSAL_DESTINATION : REFUSAL_LANDING_LOST;
}

/* Return the refusal of the request, or else that of the clearance. */
static uint64_t try_take_off(const struct id *id)
{
	uint64_t code = request_naming(ALICE, id, "X1");

	return code != 0 ? code : clear(TOWER, id, MOVEMENT_DEPARTURE);
}

static uint64_t take_off_in_an_hour(void)
{
	struct id id = book_half("east", "a", f->now + HOUR, 1);

	next_block(HOUR);
	return try_take_off(&id);
}

TEST(a_landing_that_was_lost_first_stops_its_take_off)
{
	/* The landing of the next leg is no replacement. */
	book_half("west", "b", f->now + 5 * HOUR, 2);
	lose_landing();

	assert_int_equal(take_off_in_an_hour(), no_landing());
}

TEST(unless_another_one_was_booked)
{
	lose_landing();
	book_half("west", "b", f->now + 3 * HOUR, 2);

	assert_int_equal(take_off_in_an_hour(), 0);
}

TEST(or_it_was_that_of_a_later_leg)
{
	book_half("west", "b", f->now + 90 * MINUTE, 2);
	lose_landing();

	assert_int_equal(take_off_in_an_hour(), 0);
}

TEST(it_stops_a_take_off_whose_request_names_the_aircraft)
{
	struct id id = book_unnamed("east", "a", f->now + HOUR, 1);

	lose_landing();
	next_block(HOUR);
	assert_int_equal(try_take_off(&id), no_landing());
}

TEST(a_take_off_from_the_waiting_list_is_checked_when_it_is_served)
{
	for (int is_replaced = 0; is_replaced < 2; is_replaced++) {
		ledger_restart(&state_limits_small);
		time_ms start = f->now + HOUR;
		struct op_reserve op =
			reserve_op("east", "a", start, start + 5 * MINUTE);

		assert_int_equal(reserve_as(BOB, &op), 0);
		struct id in_the_way = granted_id();

		if (is_replaced)
			lose_landing();
		op.aircraft = view_text("X1");
		op.movement = MOVEMENT_DEPARTURE;
		op.wait = 1;
		assert_int_equal(reserve_as(ALICE, &op), 0);
		struct id id = granted_id();

		if (is_replaced)
			book_half("west", "b", f->now + 3 * HOUR, 2);
		else
			lose_landing();
		assert_int_equal(cancel(BOB, &in_the_way), 0);
		assert_sound();

		next_block(HOUR);
		assert_int_equal(
			try_take_off(&id), is_replaced ? 0 : no_landing());
	}
}

TEST(the_oldest_lost_landing_gives_way)
{
	lose_landing();
	for (time_ms i = 0; i < 32; i++) {
		time_ms start = f->now + 50 * HOUR + i * 25 * HOUR / 2;
		struct op_reserve op =
			reserve_op("west", "b", start, start + MINUTE);

		op.aircraft = view_text(i % 3 == 0   ? "X2"
					: i % 3 == 1 ? "X3"
						     : "X4");
		assert_int_equal(reserve_as(ALICE, &op), 0);
		struct id lost = granted_id();
		assert_int_equal(cancel(AUTHORITY, &lost), 0);
	}

	assert_int_equal(take_off_in_an_hour(), 0);
}

/* Others can fill an operator's list of lost landings, but not the other one.
 */
TEST(lost_landings_do_not_push_out_a_departure)
{
	leave_without_landing();

	for (time_ms i = 0; i < 40; i++) {
		time_ms start = f->now + 4 * HOUR + i * 10 * MINUTE;
		struct id lost = book_half("west", "b", start, 2);

		assert_int_equal(cancel(AUTHORITY, &lost), 0);
	}
	assert_sound();

	struct id landing = book_half("west", "b", f->now + HOUR, 2);
	assert_true(flies(&landing));
}

/* ---- an emergency moves the take-off away ---- */

TEST(the_approach_is_taken_until_the_clearance_or_the_report_ends_it)
{
	only_before_locks();

	for (int is_reported = 0; is_reported < 2; is_reported++) {
		struct id take_off = clear_lone_take_off();

		assert_int_equal(emergency(ALICE, &take_off, "west", "b"), 0);
		assert_sound();

		struct op_reserve op =
			reserve_op("east", "a", f->now + 1000, f->now + HOUR);
		op.aircraft = view_text("X2");
		assert_int_equal(reserve_as(BOB, &op), 0);
		struct id other = granted_id();

		next_block(1000);
		assert_int_equal(
			request_movement(BOB, &other, MOVEMENT_ARRIVAL), 0);
		assert_int_equal(clear(TOWER, &other, MOVEMENT_ARRIVAL),
			REFUSAL_PAD_BUSY);

		if (is_reported) {
			assert_int_equal(
				departed(TOWER, "east", "a", NULL, "X1"), 0);
			assert_int_equal(vacated(TOWER, "east", "a"), 0);
		} else {
			next_block(MINUTE);
		}
		assert_int_equal(clear(TOWER, &other, MOVEMENT_ARRIVAL), 0);
	}
}
