/* tests/unit/contract/quota.c -- how much an operator may reserve, in
 * pad-hours. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/ledger_ops.h"

AROUND_EACH(ledger_open, ledger_close);

enum { DAY = 24 * HOUR };

static uint64_t used(enum who who)
{
	struct record_party party;

	assert_true(state_party(f->memory.state, &keys_of(who)->key, &party));
	return party.live;
}

/* The operator can reserve 100 hours of a month's 1440 hours on two pads. */
TEST(whole_days)
{
	time_ms at = f->now;
	uint64_t days = 0;

	for (; reserve(ALICE, "east", "a", at, at + DAY) == 0; at += DAY)
		days++;
	assert_int_equal(f->result.receipt.ops[0].code, REFUSAL_QUOTA);
	assert_int_equal(days, 4);
	struct detail_quota detail;
	assert_int_equal(
		detail_quota_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(detail.used, 96);
	assert_int_equal(detail.quota, 100);
	assert_int_equal(reserve(ALICE, "east", "a", at, at + 4 * HOUR), 0);
	assert_int_equal(used(ALICE), 100);
	assert_int_equal(reserve_wait(ALICE, "east", "a", at, at + MINUTE),
		REFUSAL_QUOTA);
}

TEST(begun_hours)
{
	static const struct {
		time_ms length;
		uint64_t count;
	} windows[] = {
		{1000, 1}, {HOUR, 1}, {HOUR + 1, 2}, {DAY - 1, 24}, {DAY, 24}};
	time_ms at = f->now;

	for (size_t i = 0; i < 5; i++, at += DAY) {
		uint64_t before = used(ALICE);

		assert_int_equal(
			reserve(ALICE, "east", "a", at, at + windows[i].length),
			0);
		struct id id = granted_id();
		assert_int_equal(used(ALICE), before + windows[i].count);
		assert_int_equal(reserve_wait(BOB, "east", "a", at,
					 at + windows[i].length),
			0);
		struct id waits = granted_id();
		assert_int_equal(used(BOB), windows[i].count);
		assert_int_equal(cancel(BOB, &waits), 0);
		assert_int_equal(cancel(ALICE, &id), 0);
		assert_int_equal(used(ALICE), before);
	}
}

/* A longer window needs quota, however it becomes longer. */
TEST(longer_window)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(reserve(CAROL, "east", "a", at, at + HOUR), 0);
	struct id id = granted_id();
	assert_int_equal(amend(CAROL, &id, 1, "a", at, at + 2 * HOUR + 1),
		REFUSAL_QUOTA);
	assert_int_equal(extend(CAROL, &id, at + 2 * HOUR + 1), REFUSAL_QUOTA);
	assert_int_equal(used(CAROL), 1);
	assert_int_equal(extend(CAROL, &id, at + 2 * HOUR), 0);
	assert_int_equal(used(CAROL), 2);
	/* After the quota was lowered, a window may move or become shorter. */
	assert_int_equal(set_party(AUTHORITY, &keys_of(CAROL)->key, 0, 1), 0);
	assert_int_equal(
		amend(CAROL, &id, 2, "a", at + HOUR, at + 3 * HOUR), 0);
	assert_int_equal(
		amend(CAROL, &id, 3, "a", at + HOUR, at + 2 * HOUR), 0);
	assert_int_equal(used(CAROL), 1);
	assert_int_equal(extend(CAROL, &id, at + 3 * HOUR), REFUSAL_QUOTA);
}

/* The quota stops no aircraft in the air. */
TEST(go_around_and_emergency)
{
	struct flight_plan flight = take_off();
	time_ms at = f->now + MINUTE;

	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 0, 1), 0);
	assert_int_equal(used(ALICE), 1);
	assert_int_equal(go_around(ALICE, &flight.arrival, "east", "c", at,
				 at + 15 * MINUTE),
		0);
	assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);
	assert_int_equal(used(ALICE), 1);
	assert_int_equal(emergency(ALICE, &flight.arrival, "west", "b"), 0);
	assert_int_equal(used(ALICE), 1);
	if (!ledger_is_v2())
		assert_int_equal(
			clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL),
			0);
	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &flight.arrival, "X1"), 0);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(used(ALICE), 0);
}
