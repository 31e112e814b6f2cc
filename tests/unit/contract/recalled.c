/* tests/unit/contract/recalled.c -- the bill of a recalled landing.
 *
 * West asks 100 a minute, and north has no prices.
 */
/* test: short version_3 */
#include "terms_fixture.h"

#include "unit/fixtures/device_ops.h"
#include "unit/fixtures/ledger_ops.h"

#define GRANT(operation) assert_int_equal(operation, REFUSAL_GRANTED)

AROUND_EACH(open_ledger, ledger_close);

static void needs_version_4(void)
{
	if (test_protocol() < 4)
		skip();
}

/* Book 10 minutes, and let the sensor report an object at their start. */
static struct booked land_unidentified(void)
{
	struct booked made = book_landing(10);

	be_cleared(&made);
	GRANT(landed_unidentified(WEST_TOWER, "west", "b"));
	return made;
}

/* Let west measure the object on its pad once a minute, until this time. */
static void measure_object(time_ms time)
{
	while (f->now < time) {
		wait_until(earlier_of(f->now + MINUTE, time));
		GRANT(stayed_at(f->now, WEST_TOWER, "west", "b", NULL, ""));
	}
}

static void empty_pad(void)
{
	GRANT(vacated(WEST_TOWER, "west", "b"));
	unlock(WEST_TOWER, "west", "b");
}

/* Return the reservation's line for the time after its recall, or NULL. */
static const struct due *recalled_line(const struct id *id)
{
	read_lines();
	for (size_t i = 0; i < line_count; i++) {
		if (id_equal(&lines[i].reservation, id) &&
			lines[i].kind == DUE_RECALLED)
			return &lines[i];
	}
	return NULL;
}

static void recall_and_end(const struct id *id)
{
	GRANT(request_clearance(ALICE, id, 1));
	GRANT(end_flight(ALICE, id));
}

enum way { REQUEST, GO_AROUND, EMERGENCY, DIVERSION, ELSEWHERE, WAYS };

static void recall(const struct id *id, enum way way)
{
	if (way == REQUEST)
		GRANT(request_clearance(ALICE, id, 1));
	if (way == GO_AROUND)
		GRANT(go_around(ALICE, id, NULL, NULL, 0, 0));
	if (way == EMERGENCY)
		GRANT(emergency(ALICE, id, "west", "b"));
	if (way == DIVERSION)
		GRANT(go_around(
			ALICE, id, "north", "a", f->now, f->now + 5 * MINUTE));
	if (way == ELSEWHERE)
		GRANT(emergency(ALICE, id, "north", "a"));
}

/* Each minute on the pad is billed once, whatever the operator sends. */
TEST(no_recall_makes_parking_free)
{
	needs_version_4();
	for (int i = 0; i < 4 * WAYS; i++) {
		bool ends_at_once = i & 1, has_notice = i & 2;

		GRANT(set_notice(WEST_TOWER, "west", has_notice ? HOUR : 0));
		struct booked made = land_unidentified();
		wait_until(made.start + MINUTE);
		recall(&made.id, (enum way)(i / 4));
		assert_int_not_equal(cancel(ALICE, &made.id), REFUSAL_GRANTED);
		if (ends_at_once)
			GRANT(end_flight(ALICE, &made.id));

		measure_object(made.start + 20 * MINUTE);
		assert_snapshot_loads();
		measure_object(made.start + 40 * MINUTE);
		assert_int_equal(recalled_line(&made.id)->reason, DUE_OPEN);
		if (!ends_at_once)
			GRANT(end_flight(ALICE, &made.id));
		empty_pad();

		assert_int_equal(bill(&made.id), 0);
		assert_int_equal(disputed(&made.id), 100 * 40);
		wait_until(f->now + 4 * HOUR);
		line_count = 0;
	}
}

TEST(version_3_keeps_no_bill)
{
	only_in_version(3);
	struct booked made = land_unidentified();

	recall_and_end(&made.id);
	measure_object(made.start + 40 * MINUTE);
	empty_pad();
	assert_null(recalled_line(&made.id));
}

TEST(the_bill_outlasts_its_reservation_and_ends_after_4_hours)
{
	struct record_reservation record;

	needs_version_4();
	struct booked made = land_unidentified();
	recall_and_end(&made.id);
	measure_object(made.start + 3 * HOUR + 30 * MINUTE);
	assert_false(state_reservation(f->memory.state, &made.id, &record));
	assert_int_equal(recalled_line(&made.id)->reason, DUE_OPEN);

	measure_object(made.start + 5 * HOUR);
	assert_int_equal(disputed(&made.id), 100 * 240);
	empty_pad();
	assert_int_equal(disputed(&made.id), 100 * 240);
}

TEST(only_measured_time_is_billed)
{
	needs_version_4();
	struct booked made = land_unidentified();

	recall_and_end(&made.id);
	measure_object(made.start + 3 * MINUTE);
	wait_until(made.start + 30 * MINUTE);
	measure_object(made.start + 33 * MINUTE);
	GRANT(stayed_at(f->now + HOUR, WEST_TOWER, "west", "b", NULL, ""));
	wait_until(made.start + HOUR);
	empty_pad();
	assert_int_equal(disputed(&made.id), 100 * (3 + 2));
}

TEST(the_time_of_another_aircraft_is_not_billed)
{
	struct op_placed other = {
		view_text("west"), view_text("b"), view_text("B1")};

	needs_version_4();
	struct booked made = land_unidentified();
	recall_and_end(&made.id);
	measure_object(made.start + 2 * MINUTE);

	ADD_OP(new_tx(WEST_TOWER, TX_MODE_ALL), op_placed, &other);
	GRANT(submit_op());
	measure_object(made.start + 30 * MINUTE);
	empty_pad();
	assert_int_equal(disputed(&made.id), 100 * 2);
}

TEST(a_take_off_from_the_pad_settles_the_bill)
{
	needs_version_4();
	struct booked made = land_unidentified();

	recall_and_end(&made.id);
	measure_object(made.start + 20 * MINUTE);
	GRANT(departed(WEST_TOWER, "west", "b", NULL, "X1"));
	assert_int_equal(disputed(&made.id), 100 * 20);
}

/* The aircraft cannot use its window, and lands at another port. */
TEST(nothing_is_due_if_a_passer_by_keeps_the_aircraft_away)
{
	needs_version_4();
	GRANT(set_price(WEST_TOWER, "west", "p", "5000 + 100 * length"));
	GRANT(set_notice(WEST_TOWER, "west", DAY));
	struct booked made = land_unidentified();

	recall(&made.id, REQUEST);
	measure_object(made.start + 2 * MINUTE);
	recall(&made.id, DIVERSION);
	measure_object(made.start + 5 * MINUTE);
	empty_pad();
	assert_int_equal(bill(&made.id), 0);
	assert_int_equal(disputed(&made.id), 5000 + 100 * 10);
	assert_int_equal(recalled_line(&made.id)->amount, 0);
}

TEST(a_passer_by_adds_nothing_to_the_price_of_a_landing)
{
	needs_version_4();
	GRANT(set_notice(WEST_TOWER, "west", DAY));
	struct booked made = land_unidentified();

	wait_until(made.start + MINUTE);
	recall(&made.id, REQUEST);
	measure_object(made.start + 3 * MINUTE);
	GRANT(vacated(WEST_TOWER, "west", "b"));
	GRANT(clear(WEST_TOWER, &made.id, MOVEMENT_ARRIVAL));
	GRANT(landed(WEST_TOWER, "west", "b", &made.id, "X1"));
	wait_until(made.start + 10 * MINUTE);
	empty_pad();

	assert_true(due_is_free(recalled_line(&made.id)->reason));
	assert_int_equal(bill(&made.id), 100 * 9);
	assert_int_equal(disputed(&made.id), 100 * 1);
}

TEST(a_recall_on_an_empty_pad_opens_no_bill)
{
	needs_version_4();
	struct booked made = land_unidentified();

	GRANT(vacated(WEST_TOWER, "west", "b"));
	recall_and_end(&made.id);
	measure_object(made.start + 5 * MINUTE);
	assert_null(recalled_line(&made.id));
}
