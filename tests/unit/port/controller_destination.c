/* tests/unit/port/controller_destination.c -- a take-off waits for its
 * destination, and no single voter decides about that. */
/* test: short sanitized arm64 */
#include "contract/readiness/lease_book.h"
#include "core_fixture.h"

TEST(a_take_off_waits_until_its_destination_is_ready)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	fixture.destination = READINESS_DISK;
	set_pad(PAD_A, "JA01", false);
	request_clearance(r);
	const struct core_action *warning =
		find_action(ACTION_OBSTACLE, CORE_TX_NONE);
	assert_non_null(warning);
	assert_int_equal(warning->obstacle, OBSTACLE_DESTINATION);
	assert_int_equal(warning->code, READINESS_DISK);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	fixture.actions.count = 0;
	pass_time(10000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	assert_false(has_action(ACTION_OBSTACLE, CORE_TX_NONE));

	fixture.destination = READINESS_READY;
	pass_time(1000);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(the_log_tells_silent_voters_from_a_port_without_heartbeats)
{
	for (int is_known = 0; is_known <= 1; is_known++) {
		struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

		fixture.destination = READINESS_DISK;
		set_pad(PAD_A, "JA01", false);
		request_clearance(r);
		fixture.actions.count = 0;
		send_event((struct core_event){CORE_DESTINATION, .pad = PAD_A,
			.verdict = {is_known, READINESS_UNKNOWN}});
		assert_int_equal(found_obstacle(),
			is_known ? OBSTACLE_DESTINATION : OBSTACLE_UNANSWERED);
	}
}

TEST(a_take_off_waits_for_the_first_heartbeat_of_its_destination)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	fixture.destination = READINESS_DISK;
	set_pad(PAD_A, "JA01", false);
	request_clearance(r);
	send_event((struct core_event){CORE_DESTINATION, .pad = PAD_A,
		.verdict = {true, READINESS_UNKNOWN}});
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	fixture.destination = READINESS_READY;
	pass_time(1000);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_landing_needs_no_word_of_the_voters)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	fixture.destination = READINESS_SILENT;
	request_clearance(r);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

/* ---- nodes that take time to answer ---- */

/* Pass an event, but leave a query about the destination unanswered. The
 * fixture gets the actions of this step alone. */
static void step(struct core_event event)
{
	event.now = fixture.now;
	fixture.actions.count = 0;
	core_update(&fixture.core, &event, &fixture.actions);
	core_decide(&fixture.core, fixture.now, &fixture.actions);
}

/* Let the core read a timetable with a new request for this take-off. */
static void request_take_off(struct perch_reservation *r)
{
	r->nonce++;
	r->asked = fixture.now;
	step((struct core_event){CORE_LEDGER, .height = ++fixture.height,
		.port = &fixture.port, .reservations = r, .count = 1});
}

static void answer(bool is_known, enum readiness_state state)
{
	step((struct core_event){
		CORE_DESTINATION, .pad = PAD_A, .verdict = {is_known, state}});
}

static bool is_asked(void)
{
	return has_action(ACTION_ASK_DESTINATION, CORE_TX_NONE);
}

static struct perch_reservation *begin_asked(void)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	request_take_off(r);
	assert_true(is_asked());
	return r;
}

TEST(a_take_off_waits_for_the_answer_to_a_single_query)
{
	const struct perch_reservation *r = begin_asked();

	assert_memory_equal(&find_action(ACTION_ASK_DESTINATION, CORE_TX_NONE)
				     ->tx.reservation,
		&r->id, sizeof(r->id));
	fixture.now += 2 * CORE_RETRY_MS;
	step((struct core_event){CORE_TIME});
	assert_false(is_asked());
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	answer(true, READINESS_READY);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_take_off_waits_while_too_few_nodes_answer)
{
	begin_asked();
	answer(false, READINESS_UNKNOWN);
	assert_int_equal(found_obstacle(), OBSTACLE_UNANSWERED);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	fixture.now += CORE_RETRY_MS;
	step((struct core_event){CORE_TIME});
	assert_true(is_asked());
}

/* The pilot may have chosen another destination between the requests. */
TEST(an_answer_does_not_count_for_a_later_request)
{
	struct perch_reservation *r = begin_asked();

	request_take_off(r);
	answer(true, READINESS_READY);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	assert_true(is_asked());
}

TEST(a_query_that_finds_no_room_clears_nothing_and_comes_in_the_next_step)
{
	static struct core_actions full = {.count = CORE_ACTIONS_MAX - 1};

	begin_asked();
	answer(true, READINESS_DISK);
	fixture.now += CORE_RETRY_MS;
	core_decide(&fixture.core, fixture.now, &full);

	step((struct core_event){CORE_TIME});
	assert_true(is_asked());
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

/* ---- counting the votes ---- */

/* Each digit is a voter's state. Return -1 if there is no verdict. */
static int verdict_of(const char *answers, unsigned honest)
{
	struct readiness_votes votes = {0};
	enum readiness_state state;

	for (; *answers != '\0'; answers++)
		readiness_vote(&votes, (uint64_t)(*answers - '0'));
	return readiness_count(&votes, honest, &state) ? (int)state : -1;
}

TEST(one_voter_neither_grounds_a_port_nor_vouches_for_it)
{
	assert_int_equal(verdict_of("2111", 2), READINESS_READY);
	assert_int_equal(verdict_of("2000", 2), READINESS_UNKNOWN);
	assert_int_equal(verdict_of("1222", 2), READINESS_SILENT);
	assert_int_equal(verdict_of("0662", 2), READINESS_DISK);
	assert_int_equal(verdict_of("12", 2), -1);
	assert_int_equal(verdict_of("02", 2), -1);

	/* No node lies, but one is new, or is cut off from the port. */
	assert_int_equal(verdict_of("02", 1), READINESS_SILENT);
	assert_int_equal(verdict_of("21", 1), READINESS_READY);
}

static uint64_t state_for(const struct lease_book *book, const char *aircraft)
{
	return lease_book_read(book, view_text(aircraft), 1).state;
}

TEST(a_list_grounds_only_the_aircraft_that_it_lacks)
{
	struct heartbeat beat = {.state = READINESS_READY, .claim = LEASE_ASKS};
	struct heartbeat standby = {
		.controller = {{1}}, .state = READINESS_WAITING, .standby = 1};
	struct aircraft_tags tags = {0};
	struct lease_book book = {0};

	for (size_t i = 1; i < AIRCRAFT_TAGS_MAX; i++)
		aircraft_tags_add(&tags, view_text("JA01"));
	aircraft_tags_add(&tags, view_text("JA02"));
	beat.aircraft = view_of(tags.bytes, tags.size);
	lease_book_record(&book, &beat, 1);
	lease_book_record(&book, &standby, 1);
	assert_int_equal(state_for(&book, "JA02"), READINESS_READY);
	assert_int_equal(state_for(&book, "JA03"), READINESS_UNLISTED);
	assert_int_equal(state_for(&book, ""), READINESS_READY);

	beat.aircraft.size = 0;
	lease_book_record(&book, &beat, 1);
	assert_int_equal(state_for(&book, "JA03"), READINESS_READY);
}

TEST(only_a_ready_alternate_stands_in)
{
	assert_false(readiness_grounds(
		readiness_of_flight(READINESS_SILENT, READINESS_READY)));
	assert_true(readiness_grounds(
		readiness_of_flight(READINESS_SILENT, READINESS_UNKNOWN)));
	assert_true(readiness_grounds(
		readiness_of_flight(READINESS_UNKNOWN, READINESS_SILENT)));
	assert_false(readiness_grounds(
		readiness_of_flight(READINESS_UNKNOWN, READINESS_READY)));
}
