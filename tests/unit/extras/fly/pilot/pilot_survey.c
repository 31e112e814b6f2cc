/* tests/unit/extras/fly/pilot/pilot_survey.c -- an aircraft with more
 * reservations than a survey can list. */
/* test: short sanitized */
#include "pilot_fixture.h"

AROUND_EACH(set_up_unbooked, stop_pilot);

enum { LISTED_MAX = 2 * MISSION_LEGS_MAX };

static void add_contingent_landings(unsigned flags, time_ms length)
{
	for (size_t i = 0; i < LISTED_MAX; i++) {
		struct perch_reservation *r = &ledger.all[ledger.count++];
		time_ms start = began - HOUR + (time_ms)i * MINUTE;

		*r = (struct perch_reservation){{{(uint8_t)(i + 1)}},
			.port = "oshima", .pad = "A", .aircraft = "JA01",
			.movement = PERCH_ARRIVAL, .flags = flags,
			.start = start, .end = start + length};
		change(r, PERCH_OP_END_FLIGHT, PERCH_CONTINGENT);
	}
}

TEST(ended_landings_hide_no_booking)
{
	add_contingent_landings(PERCH_PRESUMED, 1);
	run_for(20 * SECOND);
	assert_int_equal(SENT(RESERVE).count, 1);
	assert_int_not_equal(ledger.all[LISTED_MAX].asked, 0);
}

TEST(an_emergency_takes_the_newest_of_many_ended_landings)
{
	add_contingent_landings(PERCH_PRESUMED, 1);
	lift_off();
	aircraft.is_near = aircraft.is_battery_low = true;
	SENT(RESERVE).refusal = "slot_taken";
	run_to_call(&SENT(DECLARE_EMERGENCY));
	assert_true(ledger.all[LISTED_MAX - 1].flags & PERCH_EMERGENCY);
}

TEST(no_mission_is_booked_while_the_list_is_full)
{
	add_contingent_landings(0, MINUTE);
	run_for(20 * SECOND);
	assert_int_equal(SENT(RESERVE).count, 0);
	assert_screen("too many reservations");
}
