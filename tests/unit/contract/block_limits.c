/* tests/unit/contract/block_limits.c -- operations in a block that is at one of
 * its limits: deadlines, work, and the undo journal.
 *
 * These tests change the state only by transactions, so that tests/corpus can
 * record them.
 */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

#define SECOND INT64_C(1000)

static uint64_t code_at(size_t op)
{
	return f->result.receipt.ops[op].code;
}

/* Start again with room for many reservations. Equal times and ids keep the
 * recording small. */
static void restart_large(void)
{
	struct state_limits limits = state_limits_small;

	limits.reservations_max = limits.group_max = 2048;
	f->genesis->parties[ALICE].quota = f->genesis->parties[BOB].quota =
		2048;
	f->number = 0;
	f->now = T0;
	ledger_restart(&limits);
}

/* Fill `count` transactions of Bob with slots of a second on a port's pad a. */
static void crowd(const char *port, time_ms start, int count)
{
	while (count-- > 0) {
		new_tx(BOB, TX_MODE_ALL);
		for (int i = 0; i < TX_OPS_MAX; i++, start += SECOND)
			add_reserve(&f->builder, port, "a", start,
				start + SECOND, "", 0, 0);
		assert_int_equal(submit_op(), 0);
	}
}

/* ---- operations in a block that has left deadlines for the next one ---- */

static struct {
	struct id stale; /* an expired hold of X2 on busy/b, at `start` */
	struct id twin;  /* another one of X2, with the same deadline */
	struct id own;   /* confirmed on busy/b, in the minute before `start` */
	struct id waiting; /* for busy/d, but expired */
	time_ms start;
} scene;

/* Also, a slot on east/c at `start` has busy/b as its alternate. */
static void fall_behind(void)
{
	ledger_close();
	ledger_open();
	add_port(f->genesis, "busy", "abcd", 0, 0, 0);
	f->genesis->ports[f->genesis->port_count - 1].hold = MINUTE;
	restart_large();
	crowd("busy", f->now + HOUR, TIME_EFFECTS_MAX / TX_OPS_MAX);
	next_block(1);

	time_ms start = scene.start = f->now + 5 * MINUTE;
	scene.stale = book_slot(ALICE, "busy", "b", start, MINUTE, "X2");
	scene.twin = book_slot(ALICE, "busy", "c", start + HOUR, MINUTE, "X2");
	scene.own = book_slot(ALICE, "busy", "b", start - MINUTE, MINUTE, "X1");
	assert_int_equal(confirm(ALICE, &scene.own, 1), 0);
	book_slot(ALICE, "busy", "d", f->now, HOUR, "");
	assert_int_equal(
		reserve_wait(BOB, "busy", "d", f->now + MINUTE, start), 0);
	scene.waiting = granted_id();

	struct op_reserve op = reserve_op("east", "c", start, start + MINUTE);
	op.alternate_port = view_text("busy");
	op.alternate_pad = view_text("b");
	assert_int_equal(reserve_as(BOB, &op), 0);

	next_block(MINUTE - SECOND);
	next_block_after_outage(2 * SECOND);
	assert_int_equal(state_of(&scene.stale), RESERVATION_HELD);
}

/* Run an operation in a new scene. It must end the stale hold first. */
#define CATCHES_UP(operation, code)                                            \
	do {                                                                   \
		fall_behind();                                                 \
		assert_int_equal(operation, code);                             \
		assert_int_equal(state_of(&scene.stale), RESERVATION_NONE);    \
	} while (0)

TEST(an_expired_hold_cannot_be_named)
{
	const struct id *id = &scene.stale;
	uint64_t unknown = REFUSAL_UNKNOWN_RESERVATION;

	CATCHES_UP(revoke_clearance(TOWER, id), unknown);
	CATCHES_UP(split(ALICE, id), unknown);
	CATCHES_UP(terminate(AUTHORITY, id), unknown);
	CATCHES_UP(join(ALICE, id, &scene.twin), unknown);
	assert_int_equal(state_of(&scene.twin), RESERVATION_NONE);
	CATCHES_UP(extend(ALICE, id, f->now + HOUR), unknown);
	CATCHES_UP(go_around(ALICE, id, NULL, NULL, 0, 0), unknown);
	CATCHES_UP(stayed_at(f->now, TOWER, "busy", "b", id, ""), 0);
	CATCHES_UP(departed(TOWER, "busy", "b", id, "X2"), 0);
	CATCHES_UP(landed(TOWER, "east", "a", NULL, "X2"), 0);
	assert_int_equal(state_of(&scene.twin), RESERVATION_NONE);
}

TEST(an_expired_hold_is_in_no_way)
{
	const struct id *id = &scene.own;

	CATCHES_UP(extend(ALICE, id, scene.start + 1), 0);
	CATCHES_UP(
		amend(ALICE, id, 2, "b", scene.start, scene.start + MINUTE), 0);
	CATCHES_UP(go_around(ALICE, id, "busy", "b", scene.start,
			   scene.start + MINUTE),
		REFUSAL_STATE);
	CATCHES_UP(emergency(ALICE, id, NULL, NULL), REFUSAL_GROUNDED);
	CATCHES_UP(emergency(ALICE, id, "busy", "b"), REFUSAL_GROUNDED);
	CATCHES_UP(report_unusable(TOWER, "busy", "b", "ice"), 0);
	CATCHES_UP(vacated(TOWER, "busy", "b"), 0);
	if (!ledger_is_v2()) {
		CATCHES_UP(stop_pad_in(new_tx(TOWER, 0), "busy", "", ""), 0);
		CATCHES_UP(release_stop_in(
				   new_tx(TOWER, 0), "busy", "b", 9, false),
			REFUSAL_UNKNOWN_STOP);
	}
	CATCHES_UP(close_pad(TOWER, "east", "c", 0, 0, "ice"), 0);
	assert_int_equal(closure_detail().diverted, 1);

	CATCHES_UP(reserve_soon(ALICE, "busy"), 0);
	assert_int_equal(state_of(&scene.waiting), RESERVATION_NONE);
	assert_int_equal(reserve_soon(ALICE, "south"), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(open_pad(TOWER, "busy", "b"),
		ledger_is_v2() ? 0 : REFUSAL_UNKNOWN_CLOSURE);
}

/* ---- other limits of a block ---- */

/* With 16 pad groups, a step reaches 64 reservations of each. */
TEST(a_new_tolerance_takes_several_blocks)
{
	restart_large();
	for (char name[2] = "d"; name[0] <= 'q'; name[0]++)
		assert_int_equal(set_group("east", name, name),
			name[0] < 'q' ? 0 : REFUSAL_FULL);
	assert_int_equal(set_group("east", "b", "own"), 0);
	crowd("east", f->now + SECOND, 3);
	struct id last =
		book_slot(ALICE, "east", "c", f->now + 4 * MINUTE, HOUR, "");

	next_block(1);
	assert_int_equal(set_no_show("east", MINUTE), 0);
	next_block(1);
	assert_int_equal(set_no_show("west", MINUTE), REFUSAL_FULL);
	next_block(1);
	assert_int_equal(set_no_show("west", MINUTE), 0);
	next_block(5 * MINUTE);
	assert_int_equal(state_of(&last), RESERVATION_NONE);
}

TEST(replaced_keys_wait_in_a_bounded_list)
{
	const struct key *key = &keys_of(BOB)->key;
	int count = 0;

	restart_large();
	crowd("east", f->now + HOUR, 8);
	while (replace_key(key, &node_keys(10 + count)->key) == 0) {
		key = &node_keys(10 + count)->key;
		assert_true(++count < 2 * RECORD_REKEYS_KEYS_MAX);
		if (count % 7 == 0)
			next_block(1);
	}
	assert_int_equal(code_at(0), REFUSAL_FULL);
	assert_true(count >= RECORD_REKEYS_KEYS_MAX);
	next_block(SECOND);
	assert_int_equal(replace_key(key, &node_keys(9)->key), 0);
}

/* Give X1 as many further landings in the air as one transaction can book. */
static void launch_flights(time_ms start)
{
	new_tx(ALICE, TX_MODE_ALL);
	for (uint64_t i = 1; i <= TX_OPS_MAX / 2; i++, start += 2 * SECOND) {
		add_reserve(&f->builder, "east", "a", start, start + SECOND,
			"X1", 0, MOVEMENT_DEPARTURE);
		add_reserve(&f->builder, "west", "b", start + SECOND,
			start + 2 * SECOND, "X1", 0, MOVEMENT_ARRIVAL);
	}
	assert_int_equal(submit_op(), 0);

	new_tx(TOWER, TX_MODE_ALL);
	for (size_t i = 0; i < TX_OPS_MAX; i += 2) {
		struct op_departed_v2 op = {view_text("east"), view_text("a"),
			f->result.receipt.ops[i].reservation, view_text("X1"),
			T0};

		ADD_OP(&f->builder, op_departed_v2, &op);
	}
	assert_int_equal(submit_op(), 0);
}

/* Each report disputes all landings of the aircraft, or ends that dispute. */
TEST(a_full_undo_journal_refuses_further_operations)
{
	only_before_locks();

	struct op_landed_v2 down = {view_text("east"), view_text("c"),
		.aircraft = view_text("X1"), .time = T0};
	struct op_departed_v2 up = {
		down.port, down.pad, .aircraft = down.aircraft, .time = T0};

	restart_large();
	for (time_ms i = 0; i < 12; i++) {
		if (i == 6)
			next_block(1);
		launch_flights(f->now + i * 70 * SECOND);
	}

	new_tx(TOWER, TX_MODE_EACH);
	for (size_t i = 0; i < TX_OPS_MAX; i += 2) {
		ADD_OP(&f->builder, op_landed_v2, &down);
		ADD_OP(&f->builder, op_departed_v2, &up);
	}
	assert_int_equal(submit_op(), 0);
	assert_int_equal(code_at(TX_OPS_MAX - 1), REFUSAL_FULL);
}

TEST(nobody_is_displaced_beyond_the_limit_of_work)
{
	struct op_reserve op =
		reserve_op("west", "b", WEDNESDAY, WEDNESDAY + DAY);
	char when[512] = "gap < 1 and (minute == 1";

	book_slot(BOB, "east", "c", WEDNESDAY, HOUR, "");
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(ALICE)->key, 1), 0);

	/* The first rules take much work, and the last one refuses. */
	for (int i = 3; i < 30; i += 2)
		snprintf(when + strlen(when), 32, " or minute == %d%s", i,
			i == 29 ? ")" : "");
	assert_int_equal(set_local_time(WEST_TOWER, "west", 0, 0, 0), 0);
	for (char name[2] = "1"; name[0] < '4'; name[0]++)
		assert_int_equal(set_rule(WEST_TOWER, "west", name, when), 0);
	assert_int_equal(set_rule(WEST_TOWER, "west", "9", "gap > 5"), 0);

	new_tx(ALICE, TX_MODE_EACH);
	for (int i = 0; i < TX_OPS_MAX - 2; i++)
		ADD_OP(&f->builder, op_reserve, &op);
	op.tier = 1;
	op.port = view_text("east");
	ADD_OP(&f->builder, op_reserve, &op);
	op.pad = view_text("c");
	ADD_OP(&f->builder, op_reserve, &op);
	assert_int_equal(submit_op(), REFUSAL_PORT_RULE);
	assert_int_equal(code_at(TX_OPS_MAX - 2), 0);
	assert_int_equal(code_at(TX_OPS_MAX - 1), REFUSAL_FULL);
}

TEST(a_block_without_effort_left_still_closes_pads)
{
	struct op_close_pad op = {
		view_text("east"), view_text("a"), .reason = view_text("ice")};
	struct id first = book_slot(BOB, "east", "a", f->now, HOUR, "");
	struct id cleared = book_half("east", "c", f->now, MOVEMENT_ARRIVAL);
	struct id left = book_slot(BOB, "east", "c", f->now + HOUR, HOUR, "");

	get_clearance(TOWER, &cleared, MOVEMENT_ARRIVAL);
	assert_int_equal(set_no_show("north", MINUTE), 0);
	add_close_op(new_tx(TOWER, TX_MODE_ALL), &op);
	op.pad = view_text("c");
	add_close_op(&f->builder, &op);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(state_of(&first), RESERVATION_NONE);
	assert_int_equal(state_of(&cleared), state_without_a_place());
	assert_int_equal(state_of(&left), RESERVATION_CONFIRMED);
}
