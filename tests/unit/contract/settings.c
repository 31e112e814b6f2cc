/* tests/unit/contract/settings.c -- a new setting never silently ends an old
 * one: the time line of a price, the places of a port, and settings with one
 * value. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/policy_ops.h"

AROUND_EACH(ledger_open, ledger_close);

/* Days count from Wednesday. Day 0 stands for "at once" or "no end". */
static uint64_t day_at(int day)
{
	return day == 0 ? 0 : (uint64_t)(WEDNESDAY + day * DAY);
}

static int day_of(uint64_t time)
{
	return (time_ms)time < WEDNESDAY
		       ? 0
		       : (int)(((time_ms)time - WEDNESDAY) / DAY);
}

struct asked {
	const char *name, *formula;
	int from, until;
	const char *pad, *currency;
};

static uint64_t set_as(enum who who, struct asked asked)
{
	struct op_set_price op = price_op("east", asked.name, asked.formula);

	op.from = day_at(asked.from);
	op.until = day_at(asked.until);
	op.pad = view_text(asked.pad != NULL ? asked.pad : "");
	op.currency =
		view_text(asked.currency != NULL ? asked.currency : "JPY");
	return set_price_as(who, &op);
}

#define SET(who, ...) set_as(who, (struct asked){__VA_ARGS__})
#define GRANT(who, ...) assert_int_equal(SET(who, __VA_ARGS__), 0)

/* Compare the port's prices, written like "300 0-5, 400 5-0". A snapshot must
 * hold them, too. */
static void expect_line(const char *expected)
{
	static struct policy_record policy;
	char text[512] = "";
	size_t port, used = 0;

	reload();
	assert_true(state_port_find(f->memory.state, view_text("east"), &port));
	state_policy_at(f->memory.state, port, &policy);
	for (size_t i = 0; i < policy.prices_count; i++) {
		const struct clause *at = &policy.prices[i];

		used += (size_t)snprintf(text + used, sizeof(text) - used,
			"%s%.*s %d-%d", i > 0 ? ", " : "",
			(int)at->expression.size, at->expression.data,
			day_of(at->from), day_of(at->until));
	}
	assert_string_equal(text, expected);
}

static void expect_namesake(
	size_t place, unsigned effect, const char *formula, int from, int until)
{
	struct detail_namesakes detail;

	assert_int_equal(detail_namesakes_decode(
				 &detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_true(place < detail.namesakes_count);
	assert_int_equal(detail.namesakes[place].effect, effect);
	expect_text(detail.namesakes[place].expression, formula);
	assert_int_equal(day_of(detail.namesakes[place].from), from);
	assert_int_equal(day_of(detail.namesakes[place].until), until);
}

/* ---- the time line ---- */

TEST(the_old_price_goes_on_around_a_temporary_one)
{
	GRANT(TOWER, "base", "300");
	assert_int_equal(f->result.receipt.ops[0].details.size, 0);
	GRANT(TOWER, "base", "100", 3, 10);
	expect_namesake(0, 0, "300", 3, 10);
	expect_line("300 0-3, 100 3-10, 300 10-0");

	/* A new present price holds after the interruption, too. */
	GRANT(TOWER, "base", "350");
	expect_line("350 0-3, 100 3-10, 350 10-0");
	GRANT(TOWER, "base", "350", 3, 10);
	expect_line("350 0-0");
}

TEST(a_plan_survives_a_change_of_the_present_price)
{
	GRANT(TOWER, "base", "300");
	GRANT(TOWER, "base", "400", 10);
	GRANT(TOWER, "base", "350");
	expect_namesake(0, 0, "300", 0, 10);
	expect_namesake(1, 1, "400", 10, 0);
	expect_line("350 0-10, 400 10-0");

	GRANT(TOWER, "base", "100", 8, 12);
	GRANT(TOWER, "base", "360");
	expect_line("360 0-8, 100 8-12, 400 12-0");
	GRANT(TOWER, "base", "420", 12);
	expect_line("360 0-8, 100 8-12, 420 12-0");
}

TEST(only_the_last_price_is_ended_by_setting_it_again)
{
	GRANT(TOWER, "base", "300");
	GRANT(TOWER, "base", "300", 5, 6);
	GRANT(AUTHORITY, "base", "300", 0, 1);
	expect_line("300 0-1, 300 1-0");
	GRANT(AUTHORITY, "base", "", 0, 1);
	GRANT(TOWER, "base", "300");
	GRANT(TOWER, "base", "100", 0, 14);
	GRANT(TOWER, "base", "100", 0, 7);
	expect_line("100 0-14, 300 14-0");

	GRANT(TOWER, "base", "300", 14, 20);
	expect_namesake(0, 0, "300", 20, 0);
	expect_line("100 0-14, 300 14-20");
}

TEST(a_removal_has_dates)
{
	GRANT(TOWER, "base", "300");
	GRANT(TOWER, "base", "400", 10);
	GRANT(TOWER, "base", "", 2, 4);
	expect_line("300 0-2, 300 4-10, 400 10-0");
	assert_int_equal(SET(TOWER, "base", "", 2, 4), REFUSAL_UNKNOWN_RULE);
	assert_int_equal(SET(TOWER, "base", "", 4, 2), REFUSAL_BAD_WINDOW);

	GRANT(TOWER, "base", "", 8);
	expect_namesake(1, 0, "400", 10, 0);
	expect_line("300 0-2, 300 4-8");
	GRANT(TOWER, "base", "");
	expect_line("");
}

TEST(each_pad_has_its_own_line)
{
	GRANT(TOWER, "base", "1", .pad = "a");
	GRANT(TOWER, "base", "2", .pad = "b");
	assert_int_equal(SET(TOWER, "base", ""), REFUSAL_UNKNOWN_RULE);
	GRANT(TOWER, "base", "4");
	expect_namesake(1, 2, "2", 0, 0);
	expect_line("1 0-0, 2 0-0, 4 0-0");

	GRANT(TOWER, "base", "");
	GRANT(TOWER, "base", "", .pad = "a");
	expect_line("2 0-0");
	GRANT(TOWER, "base", "");
	expect_line("");
}

/* ---- places ---- */

TEST(all_prices_are_succeeded_in_another_currency)
{
	for (char name[2] = "a"; name[0] < 'e'; name[0]++)
		GRANT(TOWER, name, "100");
	assert_int_equal(SET(TOWER, "e", "1", 5), REFUSAL_TOO_MANY_RULES);
	assert_int_equal(
		SET(TOWER, "a", "1", 5, .currency = "EUR"), REFUSAL_CURRENCY);

	for (char name[2] = "a"; name[0] < 'e'; name[0]++)
		GRANT(TOWER, name, "", 5);
	GRANT(TOWER, "e", "1", 5, .currency = "EUR");
	for (char name[2] = "f"; name[0] < 'i'; name[0]++)
		GRANT(TOWER, name, "1", 5, .currency = "");
	assert_int_equal(SET(TOWER, "i", "1", 6, .currency = "EUR"),
		REFUSAL_TOO_MANY_RULES);
	GRANT(TOWER, "a", "110", 0, 5, .currency = "");
}

TEST(ended_prices_give_their_places_back)
{
	for (int day = 1; day <= 12; day++)
		GRANT(TOWER, "base", day % 2 ? "1" : "2", day, day + 1);
	assert_int_equal(SET(TOWER, "other", "3", 20), REFUSAL_TOO_MANY_RULES);

	next_block((time_ms)day_at(12) - f->now);
	GRANT(TOWER, "other", "3", 20);
	expect_line("2 12-13, 3 20-0");
}

TEST(a_controller_cannot_keep_the_authority_out)
{
	for (int day = 1; day <= 9; day++)
		GRANT(TOWER, "levy", day % 2 ? "1" : "2", day, day + 1);
	for (char name[2] = "a"; name[0] < 'd'; name[0]++)
		GRANT(TOWER, name, "5");

	GRANT(AUTHORITY, "a", "6", 3, 4);
	GRANT(AUTHORITY, "levy", "50");
	GRANT(AUTHORITY, "tax", "7");
	expect_line("5 0-3, 6 3-4, 5 4-0, 5 0-0, 5 0-0, 50 0-0, 7 0-0");

	assert_int_equal(SET(TOWER, "levy", "0", 5, 6), REFUSAL_AUTHORITY_RULE);
	assert_int_equal(
		SET(TOWER, "levy", "50", 0, 1), REFUSAL_AUTHORITY_RULE);
	assert_int_equal(SET(TOWER, "levy", "", 5), REFUSAL_AUTHORITY_RULE);
	GRANT(TOWER, "a", "");
	expect_line("6 3-4, 5 0-0, 5 0-0, 50 0-0, 7 0-0");
}

TEST(an_ended_price_of_the_authority_frees_the_clock)
{
	GRANT(AUTHORITY, "levy", "50", 0, 1);
	assert_int_equal(
		set_local_time(TOWER, "east", 9, 0, 0), REFUSAL_AUTHORITY_RULE);
	next_block((time_ms)day_at(1) - f->now);
	assert_int_equal(set_local_time(TOWER, "east", 9, 0, 0), 0);
}

/* ---- settings with one value ---- */

static struct view former_body(void)
{
	struct detail_former detail;

	assert_int_equal(
		detail_former_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	return detail.former.body;
}

TEST(a_new_clock_shows_the_changes_that_it_drops)
{
	struct op_set_local_time old;

	for (int i = 0; i < 2; i++) {
		assert_int_equal(
			set_local_time(TOWER, "east", 1, WEDNESDAY, 2), 0);
		assert_int_equal(f->result.receipt.ops[0].details.size, 0);
	}

	assert_int_equal(set_local_time(TOWER, "east", 1, 0, 0), 0);
	assert_int_equal(op_set_local_time_decode(&old, former_body()), ERR_OK);
	assert_int_equal(old.changes_count, 1);
	assert_int_equal(old.changes[0].at, WEDNESDAY);
}

TEST(a_new_plan_of_the_engine_shows_the_old_one)
{
	struct op_set_engine old;

	assert_int_equal(set_engine(CHAIN_BFT, 500), 0);
	assert_int_equal(set_engine(CHAIN_ETCD, 600), 0);
	assert_int_equal(op_set_engine_decode(&old, former_body()), ERR_OK);
	assert_int_equal(old.height, 500);
}

TEST(a_pad_without_a_group_keeps_its_own)
{
	assert_int_equal(set_group("east", "c", "north"), 0);
	assert_int_equal(set_group("east", "c", ""), 0);
	expect_text(pad_at("east", 2).group, "north");
}
