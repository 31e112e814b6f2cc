/* tests/unit/wallet/zone.c -- compares a port's clock with a time zone. */
/* test: short */
#include "unit/unit.h"

#include "wallet/zone.h"

#define SEASON_MS (182 * LOCAL_DAY_MS)

/* Summer time holds in the odd seasons. Return the zone as it is read in one.
 */
static struct zone zone_in(unsigned season)
{
	struct zone zone = {.offset = OFFSET_UTC + season % 2 * 60};

	for (season++; zone.count < OFFSET_CHANGES_MAX; season++)
		zone.changes[zone.count++] = (struct perch_offset_change){
			season * SEASON_MS, OFFSET_UTC + season % 2 * 60};
	return zone;
}

/* Compare a zone with the clock of a port that was imported in season 0. */
static time_ms difference_in(unsigned season, struct zone zone)
{
	struct zone first = zone_in(0);
	struct local_time clock = {
		.is_set = true, .offset = first.offset, .count = first.count};

	for (size_t i = 0; i < first.count; i++)
		clock.changes[i] = (struct offset_change){
			(uint64_t)first.changes[i].at, first.changes[i].offset};
	return zone_first_difference(&zone, &clock, season * SEASON_MS + 1);
}

TEST(an_old_clock_agrees_until_its_changes_run_out)
{
	for (unsigned season = 0; season < 15; season++)
		assert_int_equal(
			difference_in(season, zone_in(season)), INT64_MAX);
	assert_int_equal(difference_in(15, zone_in(15)), 17 * SEASON_MS);
}

TEST(a_new_law_is_found_before_it_applies)
{
	struct zone abolished = zone_in(3), earlier = zone_in(3);

	abolished.count = 4;
	assert_int_equal(difference_in(3, abolished), 8 * SEASON_MS);
	earlier.changes[0].at -= LOCAL_DAY_MS;
	assert_int_equal(difference_in(3, earlier), earlier.changes[0].at);
}
