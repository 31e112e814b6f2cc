/* tests/unit/extras/drivers/mavlink/unlisted.c -- the pads of aircraft that a
 * `mavlink` port does not list.
 */
/* test: short arm64 */
#include "unit/unit.h"

#include "visitors_fixture.h"

static struct perch_port record;
static struct perch_pad *const b = &record.pads[1];

static void begin_with(const char *list)
{
	record = (struct perch_port){.pads_count = 4};
	begin("haneda", list);
}

static const char *on_b_with(const struct perch_reservation *landing)
{
	driver->record(&mav, &record);
	driver->timetable(&mav, landing, landing != NULL);
	return on_pad(1);
}

static void add_doubt(const char *aircraft)
{
	struct perch_doubt *doubt = &b->doubts[b->doubts_count++];

	doubt->time = now;
	snprintf(doubt->aircraft, sizeof(doubt->aircraft), "%s", aircraft);
}

static void look_at_b(void)
{
	b->doubts_count = 0;
	b->seen_empty = now;
	driver->vacated(&mav, 1, now);
}

TEST(an_unlisted_aircraft_may_land_unseen)
{
	begin_with(FIRST);
	struct perch_reservation landing = {.pad = "B",
		.aircraft = "JA02",
		.state = PERCH_CONFIRMED,
		.asked = now,
		.start = now,
		.end = now + SOON_MS};
	assert_string_equal(on_b_with(&landing), "empty");

	landing.flags = PERCH_AIRBORNE;
	look_at_b();
	assert_string_equal(on_b_with(&landing), "unknown");

	landing.state = PERCH_CONTINGENT; /* an emergency, or overdue */
	assert_string_equal(on_b_with(&landing), "unknown");
	first_is_undisturbed();
	assert_string_equal(on_b_with(&landing), "unknown");
	look_at_b();
	assert_string_equal(on_b_with(&landing), "empty");

	restart();
	advance(SOON_MS);
	assert_string_equal(on_b_with(&landing), "empty");
	landing.end = now + SOON_MS; /* a new emergency */
	assert_string_equal(on_b_with(&landing), "unknown");
	finish();
}

TEST(the_ledgers_doubt_keeps_the_pad_until_the_staff_look)
{
	begin_with(FIRST);
	add_doubt("JA02");
	assert_string_equal(on_b_with(NULL), "unknown");
	restart();
	advance(SOON_MS);
	assert_string_equal(on_b_with(NULL), "unknown");

	look_at_b();
	assert_string_equal(on_b_with(NULL), "empty");
	finish();
}

TEST(an_aircraft_that_is_listed_later_ends_only_its_own_doubt)
{
	for (int has_other = 0; has_other <= 1; has_other++) {
		begin_with(FIRST);
		second->port = 0;
		if (has_other)
			add_doubt("JA03");
		add_doubt("JA02");
		assert_string_equal(on_b_with(NULL), "unknown");

		write_list(FIRST SECOND);
		advance(SOON_MS);
		assert_string_equal(on_b_with(NULL), "unknown");
		second->port = first->port;
		second->landed = IN_AIR;
		move(second, IN_AIR, IN_FIELD);
		assert_string_equal(
			on_b_with(NULL), has_other ? "unknown" : "empty");
		finish();
	}
}

TEST(a_stay_of_an_unlisted_aircraft_keeps_its_pad)
{
	struct perch_reservation stay = {
		.pad = "B", .aircraft = "JA03", .state = PERCH_OCCUPIED};

	begin_with(FIRST);
	assert_string_equal(on_b_with(&stay), "unknown");
	assert_string_equal(on_b_with(NULL), "empty");
	finish();
}

/* JA03 may have landed beside JA02, or before it. */
TEST(a_listed_aircraft_does_not_show_that_an_unlisted_one_is_absent)
{
	begin_with(SECOND);
	struct perch_reservation emergency = {.pad = "B",
		.aircraft = "JA03",
		.state = PERCH_CONTINGENT,
		.flags = PERCH_AIRBORNE,
		.start = now,
		.end = now + SOON_MS};

	advance(SOON_MS);
	assert_string_equal(on_b_with(&emergency), "JA02");
	move(second, IN_AIR, IN_FIELD);
	assert_string_equal(on_b_with(&emergency), "unknown");
	finish();
}
