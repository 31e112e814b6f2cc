/* tests/unit/wallet/closure.c -- which pads open with their port.
 *
 * A history has a word for each block. "A2" closes pad A until hour 2, and "A0"
 * without an end. "A-" opens it. With "*" for the pad, it is the whole port.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "wallet/closure.h"

#define HOUR INT64_C(3600000)
#define NO_END INT64_C(4102444800000)

static struct perch_port port;
static int64_t now;
static bool by_authority;

/* The ledger keeps the latest start and the latest end. */
static void close_pad(struct perch_pad *pad, int64_t until)
{
	struct perch_closure *closure = &pad->closures[0];

	if (until == 0)
		until = NO_END;
	if (pad->closures_count == 0 || closure->until < until)
		closure->until = until;
	closure->from = now;
	closure->by_authority = by_authority;
	pad->closures_count = 1;
}

static void apply(const char *word)
{
	struct closure_pads pads;
	bool is_whole = word[0] == '*';
	int64_t until = (word[1] - '0') * HOUR;

	closure_list_pads(&pads, &port, by_authority, ++now);
	for (size_t i = 0; i < port.pads_count; i++) {
		struct perch_pad *pad = &port.pads[i];

		if (!is_whole && word[0] != pad->name[0])
			continue;
		if (word[1] != '-')
			close_pad(pad, is_whole
					       ? closure_end_of(&pads, i, until)
					       : until);
		else if (!is_whole || pads.own_until[i] == 0)
			pad->closures_count = 0;
	}
}

static void replay(size_t pad_count, const char *history)
{
	port = (struct perch_port){.pads_count = pad_count};
	for (size_t i = 0; i < pad_count; i++)
		port.pads[i] =
			(struct perch_pad){.name = {"ABC"[i]}, .open = true};

	for (size_t i = 0; i < strlen(history); i += 3)
		apply(&history[i]);
}

static void expect_closed(
	size_t pad_count, const char *history, const char *expected)
{
	for (int side = 0; side < 2; side++) {
		char closed[4] = "";

		by_authority = side == 1;
		replay(pad_count, history);
		for (size_t i = 0; i < pad_count; i++)
			if (port.pads[i].closures_count > 0)
				closed[strlen(closed)] = port.pads[i].name[0];
		if (strcmp(closed, expected) != 0)
			fail_msg("%s leaves '%s' closed", history, closed);
	}
}

TEST(a_repeated_closure_ends_with_the_port)
{
	expect_closed(3, "*1 *0 *-", "");
	expect_closed(3, "*2 *1 *-", "");
}

TEST(an_earlier_repair_stays_closed)
{
	expect_closed(3, "A0 *0 *-", "A");
	expect_closed(3, "A1 *0 *0 *-", "A");
	expect_closed(3, "A1 *1 *-", "A");
	expect_closed(3, "A3 B3 *3 C1 *-", "ABC");
	expect_closed(2, "A9 *1 *-", "A");
	expect_closed(3, "A9 B0 *1 *- *0 *-", "AB");
}

TEST(a_later_repair_stays_closed)
{
	expect_closed(3, "*0 B0 *-", "B");
	expect_closed(3, "*3 B1 *-", "B");
	expect_closed(3, "*3 B1 *2 *-", "B");
}

TEST(repairs_of_all_pads_are_no_closure_of_the_port)
{
	expect_closed(3, "A1 B1 C1 *-", "ABC");
	expect_closed(3, "A1 B1 C1 *3 *-", "ABC");
	expect_closed(3, "A9 B9 C9 *3 *-", "ABC");
	expect_closed(3, "A0 B0 C0 *3 *-", "ABC");
	expect_closed(3, "*3 A1 B1 C1 *-", "ABC");
}

TEST(a_ports_only_pad_opens_by_name)
{
	expect_closed(1, "A9 *1 *-", "A");
	expect_closed(1, "*3 A1 *-", "A");
}

TEST(a_slot_can_start_at_the_ports_end)
{
	for (size_t count = 1; count <= 3; count++) {
		replay(count, "A1 *3 *3");
		for (size_t i = 0; i < count; i++)
			assert_in_range(port.pads[i].closures[0].until,
				3 * HOUR - 1, 3 * HOUR);
	}
}
