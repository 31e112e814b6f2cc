/* tests/unit/controller/controller_destination.c -- a take-off waits for its
 * destination, and no single voter decides about that. */
/* test: short sanitized arm64 */
#include "contract/readiness/lease_book.h"
#include "core_fixture.h"

#include "controller/core/actions.h"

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

TEST(a_landing_needs_no_word_of_the_voters)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	fixture.destination = READINESS_SILENT;
	request_clearance(r);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

/* If the port of departure dies before its report, the ledger refuses both a
 * `clear` and a `go_around` until the take-off's clearance is over. */
TEST(a_refused_go_around_does_not_bring_back_used_ids)
{
	struct core_tx landing = {CORE_TX_CLEAR, .nonce = 7},
		       offer = {CORE_TX_GO_AROUND, .nonce = 7};
	struct pending_submit pending = {landing, .attempt = 20};

	begin();
	assert_true(core_submit(
		&fixture.core, &pending, &offer, 0, &fixture.actions));
	pending.is_sent = false;
	assert_true(core_submit(
		&fixture.core, &pending, &landing, 0, &fixture.actions));
	assert_int_equal(pending.attempt, 20);
}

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
	assert_false(readiness_grounds(
		readiness_of_flight(READINESS_UNKNOWN, READINESS_SILENT)));
}

/* ---- refusals that no heartbeat can announce ---- */

static struct perch_reservation *begin_with_alternate(void)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	snprintf(r->alternate_port, sizeof(r->alternate_port), "naha");
	snprintf(r->alternate_pad, sizeof(r->alternate_pad), "A");
	send_ledger();
	return r;
}

/* True if the alternate is offered within this time. No pad here may be. */
static bool offers_alternate(int64_t within)
{
	for (int64_t end = fixture.now + within; fixture.now < end;) {
		fixture.actions.count = 0;
		pass_time(500);
		if (has_action(ACTION_SUBMIT, CORE_TX_GO_AROUND)) {
			assert_string_equal(
				submitted_tx(CORE_TX_GO_AROUND).slot.pad, "");
			return true;
		}
	}
	return false;
}

static enum err lacks_telemetry(const void *device, const char *aircraft)
{
	(void)device;
	(void)aircraft;
	return ERR_UNREACHABLE;
}

TEST(an_aircraft_with_a_wrong_key_is_offered_its_alternate)
{
	static void *const device = NULL;
	struct perch_reservation *r = begin_with_alternate();

	fixture.core.config.check_aircraft = lacks_telemetry;
	fixture.core.config.device = &device;
	request_clearance(r);
	send_ledger();
	assert_true(offers_alternate(2 * MINUTE + 1000));
}

TEST(an_aircraft_without_a_docks_task_is_offered_its_alternate)
{
	struct perch_reservation *r = begin_with_alternate();

	for (size_t i = 0; i < PADS; i++)
		fixture.pads[i].is_bound = true;
	send_pads();
	request_clearance(r);
	send_ledger();
	assert_true(offers_alternate(2 * MINUTE + 1000));
}

TEST(an_aircraft_whose_order_is_refused_twice_is_offered_its_alternate)
{
	struct perch_reservation *r = begin_with_alternate();
	char *refusal = fixture.pads[PAD_A].refusal;

	for (int round = 1; round <= 2; round++) {
		clear(r);
		snprintf(refusal, DRIVER_REASON_SIZE, "too heavy");
		pass_time(DRIVER_REFUSAL_MS);
		refusal[0] = '\0';
		assert_int_equal(offers_alternate(MINUTE), round == 2);

		r->state = PERCH_CONFIRMED;
		send_ledger();
	}
}
