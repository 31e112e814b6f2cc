/* tests/unit/calls/calls_sighting.c -- which unseen changes of a landing a
 * go-around or the end of a flight may undo.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "calls/sighting.h"
#include "client/history.h"

static struct sighting seen;
static struct perch_reservation present;

/* The port has cleared the landing since it was seen. */
static void set_up(void)
{
	present = (struct perch_reservation){.port = "p",
		.pad = "A",
		.start = 100,
		.end = 200,
		.state = PERCH_CONFIRMED};
	seen = sighting_of(&present);
	present.state = PERCH_CLEARED;
}

AROUND_EACH(set_up, NULL);

static void expect(bool may_go_around, bool may_end)
{
	assert_int_equal(
		sighting_may_go_around(&seen, &present), may_go_around);
	assert_int_equal(sighting_may_end(&seen, &present), may_end);
}

TEST(a_clearance_is_harmless_but_a_diversion_is_not)
{
	expect(true, true);
	present.pad[0] = 'B';
	expect(false, false);
}

TEST(a_record_without_a_state_keeps_its_version)
{
	present = (struct perch_reservation){.port = "p", .version = 3};
	seen = sighting_of(&present);
	assert_int_equal(sighting_version(&seen), 3);
	seen = sighting_of(&(struct perch_reservation){0});
	assert_int_equal(sighting_version(&seen), VERSION_UNSEEN);
}

TEST(a_change_during_the_call_is_a_colleagues_decision)
{
	seen.source = SIGHTING_FRESH;
	assert_true(sighting_may_go_around(&seen, &present));
	present.end++;
	assert_false(sighting_may_go_around(&seen, &present));
	seen.source = SIGHTING_CALLER;
	expect(true, true);
}

TEST(only_an_emergency_that_was_seen_may_end)
{
	present.flags = PERCH_EMERGENCY;
	expect(false, false);
	seen.reservation.flags = PERCH_EMERGENCY;
	expect(true, true);
	present.start++; /* it was declared again */
	expect(false, false);
}

TEST(a_reported_landing_is_not_recalled_and_a_recalled_one_is_not_ended)
{
	present.flags = PERCH_UNIDENTIFIED;
	expect(false, true);
	seen.reservation.state = PERCH_OCCUPIED;
	present.flags = 0;
	expect(true, false);
}

TEST(a_flight_that_has_gone_around_is_not_ended)
{
	present.flags = PERCH_WENT_AROUND;
	expect(true, false);
}

TEST(a_refusal_lacks_the_flags_of_a_new_window_or_a_contingent_landing)
{
	struct perch_outcome refusal = {.start = 100, .state = PERCH_CLEARED};

	assert_true(sighting_is_explained(&seen, &refusal));
	refusal.state = PERCH_CONTINGENT;
	assert_false(sighting_is_explained(&seen, &refusal));
	refusal = (struct perch_outcome){.start = 101, .state = PERCH_CLEARED};
	assert_false(sighting_is_explained(&seen, &refusal));
}

TEST(without_a_read_a_window_that_began_during_the_call_is_an_emergency)
{
	struct perch_outcome refusal = {
		.start = 100, .state = PERCH_CONTINGENT};

	assert_true(sighting_is_older(&refusal, 101, 110, 0));
	assert_false(sighting_is_older(&refusal, 100, 110, 0));
	assert_false(sighting_is_older(&refusal, 80, 90, 0));
	refusal.state = PERCH_CONFIRMED;
	assert_true(sighting_is_older(&refusal, 80, 90, 0));
}

TEST(a_window_that_begins_long_after_the_newest_block_is_no_emergency)
{
	struct perch_outcome refusal = {.start = 9000, .state = PERCH_CLEARED};

	assert_true(sighting_is_older(&refusal, 80, 90, 100));
	assert_false(sighting_is_older(&refusal, 80, 90, 8999));
	assert_false(sighting_is_older(&refusal, 80, 9500, 100));
}

TEST(only_an_unidentified_landing_can_be_recalled)
{
	const time_ms late = 15 * 60000;
	struct perch_reservation landing = {.state = PERCH_OCCUPIED};

	assert_false(landing_can_be_recalled(&landing, 0));
	landing.flags = PERCH_UNIDENTIFIED;
	assert_true(landing_can_be_recalled(&landing, late - 1));
	assert_false(landing_can_be_recalled(&landing, late));

	landing.state = PERCH_CONTINGENT; /* its pad was vacated */
	assert_true(landing_can_be_recalled(&landing, late));
	landing.state = PERCH_RELEASED;
	assert_false(landing_can_be_recalled(&landing, 0));
}
