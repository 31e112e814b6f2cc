/* tests/unit/port/interlock_ends.c -- which events end an order of the
 * interlock, and which must not. An order that ends too early lets a second
 * aircraft into the approach. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <stdio.h>

#include "port/core/interlock.h"

enum { PAD_A, PAD_B, PAD_C, PADS, ORDER_MS = 50000 };

#define BEGIN INT64_C(1800000000000)

static const struct movement landing = {"JA01", true, BEGIN + ORDER_MS};
static const struct movement take_off = {"JA01", false, BEGIN + ORDER_MS};

static const struct pad_state unknown = {PAD_UNKNOWN};
static const struct pad_state empty = {PAD_EMPTY};
static const struct pad_state gone_around = {PAD_EMPTY, .broken_off = 1};
static const struct pad_state flown_away = {PAD_EMPTY, .by_air = true};
static const struct pad_state identified = {PAD_OCCUPIED, .aircraft = "JA01"};
static const struct pad_state unidentified = {
	PAD_OCCUPIED, "JA01", .is_unidentified = true};

static struct interlock interlock;
static time_ms now;

/* Start a process with this record. Pads A and B form one group. */
static void start(struct interlock_record record)
{
	interlock_start(&interlock, &record);
	interlock_add_pad(&interlock, "A", "near");
	interlock_add_pad(&interlock, "B", "near");
	interlock_add_pad(&interlock, "C", "far");
}

static enum interlock_end measure(size_t pad, struct pad_state state)
{
	state.measured = now;
	return interlock_measured(&interlock, pad, &state);
}

static void begin(void)
{
	now = BEGIN;
	start((struct interlock_record){0});
	for (size_t i = 0; i < PADS; i++)
		measure(i, empty);
}

/* Give an order, which must be permitted. True if the record has changed. */
static bool order(size_t pad, struct movement movement)
{
	bool is_new;

	assert_true(interlock_order(&interlock, pad, &movement, now, &is_new));
	return is_new;
}

/* Begin with an order for JA01 to land on pad A. */
static void begin_landing(void)
{
	begin();
	order(PAD_A, landing);
}

/* ---- time ---- */

TEST(a_clock_that_is_ahead_ends_no_order)
{
	time_ms settled = landing.until + INTERLOCK_SETTLE_MS;

	begin_landing();
	now = settled + 3600000;
	interlock_prove_time(&interlock, settled - 1);
	assert_int_equal(measure(PAD_A, empty), INTERLOCK_GOES_ON);

	interlock_prove_time(&interlock, settled);
	assert_int_equal(measure(PAD_A, empty), INTERLOCK_EXPIRED);
}

TEST(no_order_expires_while_its_pad_is_unknown)
{
	begin_landing();
	now = landing.until + INTERLOCK_SETTLE_MS;
	assert_int_equal(measure(PAD_A, unknown), INTERLOCK_GOES_ON);
	assert_int_equal(measure(PAD_A, empty), INTERLOCK_EXPIRED);
}

/* The device may still act on the first order. */
TEST(a_shorter_order_does_not_replace_a_longer_one)
{
	struct movement shorter = landing;

	begin_landing();
	shorter.until -= 1000;
	assert_false(order(PAD_A, shorter));
	now = shorter.until + INTERLOCK_SETTLE_MS;
	assert_int_equal(measure(PAD_A, empty), INTERLOCK_GOES_ON);
}

/* ---- landings ---- */

/* A slow device still shows the aircraft that has just left. */
TEST(a_gap_in_the_measurements_is_no_landing)
{
	begin();
	measure(PAD_A, identified);
	order(PAD_A, landing);
	measure(PAD_A, unknown);
	assert_int_equal(measure(PAD_A, identified), INTERLOCK_GOES_ON);
}

/* After a restart or a takeover, the newest order may be the one to land. So
 * the aircraft may come back. */
TEST(a_take_off_ends_no_landing_that_another_process_may_have_renewed)
{
	for (int is_takeover = 0; is_takeover <= 1; is_takeover++) {
		begin_landing();
		measure(PAD_A, unidentified);
		order(PAD_A, take_off);
		if (is_takeover)
			interlock_assume(&interlock, PAD_A, &landing);
		else
			start(interlock.record);

		measure(PAD_A, flown_away);
		assert_false(interlock_has_order(&interlock, PAD_A, false));
		assert_true(interlock_has_order(&interlock, PAD_A, true));
	}
}

TEST(only_landings_of_the_aircraft_in_other_groups_are_counted)
{
	begin_landing();
	order(PAD_B, take_off);
	assert_int_equal(
		interlock_count_landings(&interlock, PAD_C, "JA01"), 1);
	assert_int_equal(
		interlock_count_landings(&interlock, PAD_B, "JA01"), 0);
	assert_int_equal(
		interlock_count_landings(&interlock, PAD_C, "JA02"), 0);
}

/* ---- go-arounds ---- */

/* Begin with JA01 that has gone around after an approach of 20 s. */
static void begin_go_around(void)
{
	begin_landing();
	now += 20000;
	measure(PAD_A, empty);
	measure(PAD_A, gone_around);
}

TEST(an_abort_ends_a_landing_only_just_after_its_go_around)
{
	static const struct {
		size_t pad;
		time_ms delay;
		enum interlock_end end;
	} aborts[] = {
		{PAD_A, INTERLOCK_FRESH_MS, INTERLOCK_EXPIRED},
		{PAD_A, INTERLOCK_FRESH_MS + 1, INTERLOCK_GOES_ON},
		{PAD_A, -1000, INTERLOCK_GOES_ON}, /* the clock was set back */
		{PAD_B, 0, INTERLOCK_GOES_ON},
	};

	for (size_t i = 0; i < sizeof(aborts) / sizeof(aborts[0]); i++) {
		begin_go_around();
		now += aborts[i].delay;
		interlock_aborted(&interlock, aborts[i].pad, now);
		assert_int_equal(measure(PAD_A, gone_around), aborts[i].end);
	}
}

/* The order may have been given again before the process ended. */
TEST(an_abort_of_an_earlier_process_ends_no_landing)
{
	begin_go_around();
	interlock_aborted(&interlock, PAD_A, now);
	start(interlock.record);
	assert_int_equal(measure(PAD_A, gone_around), INTERLOCK_GOES_ON);
}

/* An unknown state has no count of broken-off approaches. */
TEST(a_gap_in_the_measurements_is_no_go_around)
{
	begin();
	measure(PAD_A, gone_around);
	order(PAD_A, landing);
	measure(PAD_A, unknown);
	interlock_aborted(&interlock, PAD_A, now);
	assert_int_equal(measure(PAD_A, gone_around), INTERLOCK_GOES_ON);
}

/* ---- orders of another controller ---- */

TEST(an_assumed_landing_may_be_over_at_the_first_measurement)
{
	begin();
	interlock_assume(&interlock, PAD_A, &landing);
	assert_int_equal(measure(PAD_A, identified), INTERLOCK_DONE);
}

TEST(two_aircraft_that_may_land_on_one_pad_block_every_aircraft)
{
	begin_landing();
	interlock_assume(&interlock, PAD_A, &landing);
	assert_null(interlock_find_blocking(&interlock, PAD_A, "JA01"));
	assert_int_equal(
		interlock_count_landings(&interlock, PAD_C, "JA01"), 1);

	interlock_assume(&interlock, PAD_A,
		&(struct movement){"JA02", true, landing.until});
	assert_non_null(interlock_find_blocking(&interlock, PAD_A, "JA01"));
	assert_non_null(interlock_find_blocking(&interlock, PAD_A, "JA02"));
	assert_int_equal(measure(PAD_A, identified), INTERLOCK_GOES_ON);
}

/* Only orders for pads that the port no longer has can fill the record. */
TEST(a_full_record_renews_an_order_and_takes_no_further_one)
{
	struct interlock_record record = {.count = INTERLOCK_ORDERS_MAX - 1};
	struct movement longer = landing;
	bool is_new;

	for (unsigned i = 0; i < record.count; i++) {
		snprintf(record.orders[i].pad, DRIVER_NAME_SIZE, "old-%u", i);
		record.orders[i].movement = landing;
	}
	now = BEGIN;
	start(record);
	measure(PAD_A, empty);
	order(PAD_A, landing);

	longer.until += 1000;
	assert_true(order(PAD_A, longer));
	assert_false(
		interlock_order(&interlock, PAD_B, &take_off, now, &is_new));
	interlock_assume(&interlock, PAD_B, &take_off);
	assert_int_equal(interlock.record.count, INTERLOCK_ORDERS_MAX);
}
