/* tests/unit/contract/ops/report_doubt.c -- the doubts of a pad, by a
 * controller's report and by a landing that leaves the pad unreported. */
#include "unit/contract/pads_fixture.h"
#include "unit/fixtures/ledger_ops.h"

static uint64_t report_doubt(const char *port, const char *pad,
	const char *aircraft, uint64_t seen_empty)
{
	struct op_report_doubt op = {view_text(port), view_text(pad),
		view_text(aircraft), seen_empty};

	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_report_doubt, &op);
	return submit_op();
}

/* Return the aircraft of a pad's doubts, with "?" for one without a name. */
static const char *doubts_on(const char *port, const char *pad)
{
	static char text[128];
	struct record_pad record = pad_named(port, pad);
	int size = 0;

	text[0] = '\0';
	for (size_t i = 0; i < record.doubts_count; i++) {
		struct view aircraft = record.doubts[i].aircraft;

		if (aircraft.size == 0)
			aircraft = view_text("?");
		size += snprintf(text + size, sizeof(text) - (size_t)size,
			"%s%.*s", i > 0 ? " " : "", (int)aircraft.size,
			(const char *)aircraft.data);
	}
	return text;
}

/* Report east/a as empty, as a person or a controller does. */
static uint64_t see_empty(time_ms time, bool by_person)
{
	struct op_end_doubts op = {
		view_text("east"), view_text("a"), (uint64_t)time};

	if (!by_person) {
		ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_end_doubts, &op);
		return submit_op();
	}
	return vacated_with(
		TOWER, &(struct op_vacated){view_text("east"), view_text("a"),
			       (uint64_t)time, by_person});
}

/* Return a landing on east/a whose window has begun. */
static struct id be_due(void)
{
	struct id id = fly_east();

	next_block((time_ms)record_at(&id).start - f->now);
	return id;
}

TEST(a_doubt_lasts_until_the_pad_is_seen_empty_later)
{
	needs_version_4();
	assert_int_equal(
		report_doubt("east", "z", "X1", 0), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(
		report_doubt("west", "b", "X1", 0), REFUSAL_NOT_CONTROLLER);

	for (int by_person = 0; by_person <= 1; by_person++) {
		time_ms at = f->now;

		GRANT(report_doubt("east", "a", "X1", 0));
		next_block(DAY);
		GRANT(report_doubt("east", "a", "X2", 0));
		next_block(1);
		assert_snapshot_loads();

		GRANT(see_empty(at - 1, false));
		assert_string_equal(doubts_on("east", "a"), "X1 X2");
		GRANT(see_empty(at, false));
		assert_string_equal(doubts_on("east", "a"), "X2");
		GRANT(see_empty(f->now, by_person));
		assert_string_equal(doubts_on("east", "a"), "");
	}
}

TEST(a_devices_report_of_an_empty_pad_ends_no_doubt)
{
	needs_version_4();
	GRANT(report_doubt("east", "a", "X1", 0));
	next_block(MINUTE);
	GRANT(vacated(TOWER, "east", "a"));
	assert_string_equal(doubts_on("east", "a"), "X1");
}

TEST(a_late_doubt_does_not_undo_a_look)
{
	needs_version_4();
	GRANT(see_empty(f->now, true));
	assert_int_equal(report_doubt("east", "a", "X1", 0), REFUSAL_PAD_STALE);
	GRANT(report_doubt("east", "a", "X1", (uint64_t)f->now));
}

TEST(the_last_doubt_of_a_full_pad_names_no_aircraft)
{
	static const char *const aircraft[] = {
		"X1", "X2", "X1", "X3", "X4", "X5"};

	needs_version_4();
	for (size_t i = 0; i < sizeof(aircraft) / sizeof(aircraft[0]); i++)
		GRANT(report_doubt("east", "a", aircraft[i], 0));
	assert_string_equal(doubts_on("east", "a"), "X1 X2 ?");
}

TEST(a_due_flight_that_ends_leaves_a_doubt_from_version_4_on)
{
	needs_version_3();
	struct id id = be_due();

	GRANT(end_flight(ALICE, &id));
	assert_string_equal(
		doubts_on("east", "a"), test_protocol() >= 4 ? "X1" : "");
}

TEST(a_flight_that_ends_before_its_window_leaves_no_doubt)
{
	needs_version_4();
	struct id id = fly_east();

	GRANT(end_flight(ALICE, &id));
	next_block(DAY);
	assert_string_equal(doubts_on("east", "a"), "");
}

TEST(a_reported_landing_leaves_no_doubt)
{
	needs_version_4();
	struct id id = approach_east();

	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	next_block(DAY);
	assert_string_equal(doubts_on("east", "a"), "");
}

TEST(a_terminated_flight_leaves_a_doubt)
{
	needs_version_4();
	struct id id = be_due();

	GRANT(terminate(AUTHORITY, &id));
	assert_string_equal(doubts_on("east", "a"), "X1");
}

/* The aircraft has left without a landing, so its next booking counts as that.
 */
TEST(a_guessed_landing_that_is_cancelled_leaves_a_doubt)
{
	needs_version_4();
	GRANT(reserve_for(
		ALICE, "X1", "c", f->now, f->now + MINUTE, MOVEMENT_DEPARTURE));
	struct id up = granted_id();
	GRANT(request_clearance(ALICE, &up, 1));
	GRANT(clear(TOWER, &up, MOVEMENT_DEPARTURE));
	GRANT(departed(TOWER, "east", "c", &up, "X1"));
	GRANT(reserve_for(ALICE, "X1", "a", f->now + MINUTE,
		f->now + 5 * MINUTE, MOVEMENT_ARRIVAL));
	struct id id = granted_id();
	assert_true(has_flag(&id, RECORD_AIRBORNE));

	next_block(2 * MINUTE);
	GRANT(cancel(ALICE, &id));
	assert_string_equal(doubts_on("east", "a"), "X1");
}

TEST(a_go_around_leaves_a_doubt_on_each_booked_pad)
{
	needs_version_4();
	struct id id = be_due();

	GRANT(go_around(ALICE, &id, "east", "c", f->now, f->now + MINUTE));
	assert_true(is_on(&id, "c"));
	assert_string_equal(doubts_on("east", "a"), "X1");

	/* The aircraft may have landed before its new window. */
	GRANT(go_around(
		ALICE, &id, "east", "c", f->now + MINUTE, f->now + 2 * MINUTE));
	assert_string_equal(doubts_on("east", "c"), "X1");
}

TEST(a_landing_that_is_reported_elsewhere_leaves_one_doubt)
{
	needs_version_4();
	struct id id = be_due();

	GRANT(landed(WEST_TOWER, "west", "b", NULL, "X1"));
	assert_string_equal(doubts_on("east", "a"), "X1");

	GRANT(see_empty(f->now, true));
	GRANT(end_flight(ALICE, &id));
	assert_string_equal(doubts_on("east", "a"), "");
}

TEST(emergencies_leave_a_doubt_on_one_pad_that_was_not_booked)
{
	needs_version_4();
	struct id id = be_due();

	GRANT(emergency(ALICE, &id, "east", "c"));
	next_block(3 * MINUTE);
	GRANT(emergency(ALICE, &id, "west", "b"));
	assert_string_equal(doubts_on("east", "c"), "");

	GRANT(end_flight(ALICE, &id));
	assert_string_equal(doubts_on("west", "b"), "X1");
	next_block(3 * MINUTE);
	assert_snapshot_loads();

	/* Neither a new emergency nor a return ends the booked pad's doubt. */
	GRANT(emergency(ALICE, &id, "east", "a"));
	assert_string_equal(doubts_on("west", "b"), "");
	next_block(3 * MINUTE);
	GRANT(emergency(ALICE, &id, "east", "c"));
	assert_true(is_on(&id, "c"));
	assert_string_equal(doubts_on("east", "a"), "X1");
}

/* Let an aircraft that no port has seen take a pad by an emergency, and end its
 * flight. */
static void invent_flight(enum who who, const char *aircraft, const char *pad)
{
	struct op_reserve op =
		reserve_op("west", "b", f->now + MINUTE, f->now + 2 * MINUTE);

	op.aircraft = view_text(aircraft);
	op.movement = MOVEMENT_ARRIVAL;
	ADD_OP(new_tx(who, TX_MODE_ALL), op_reserve, &op);
	GRANT(submit_op());

	struct id id = granted_id();
	GRANT(request_clearance(who, &id, 1));
	GRANT(emergency(who, &id, "east", pad));
	GRANT(end_flight(who, &id));
	next_block(10 * MINUTE);
}

TEST(a_companys_unseen_flights_leave_one_unbooked_pad_of_a_port_in_doubt)
{
	static const char *const aircraft[] = {"X1", "X2", "X3", "X4"};

	needs_version_4();
	for (size_t i = 0; i < sizeof(aircraft) / sizeof(aircraft[0]); i++)
		invent_flight(ALICE, aircraft[i], "a");
	invent_flight(ALICE, "X5", "c");
	assert_string_equal(doubts_on("east", "a"), "X1 X2 X3");
	assert_string_equal(doubts_on("east", "c"), "");
	assert_snapshot_loads();

	invent_flight(BOB, "Y1", "c");
	assert_string_equal(doubts_on("east", "c"), "Y1");
}

TEST(a_ports_record_shows_that_the_ledger_keeps_doubts)
{
	struct record_port record;

	state_port_at(f->memory.state, 0, &record);
	assert_int_equal(
		record.version, test_protocol() >= 4 ? test_protocol() : 0);
}
