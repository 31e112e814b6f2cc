/* tests/unit/contract/pauses.c -- reservations outlast a time without blocks,
 * and the authority corrects the ledger's time (`set_time`). */
/* test: short version_1 version_2 version_3 */
#include "contract/state/layout.h"
#include "unit/fixtures/flight_ops.h"
#include "unit/fixtures/ledger_ops.h"

enum { SECOND = 1000, GRACE = 5 * MINUTE };

static void open_port(void)
{
	ledger_open();
	for (size_t i = 0; i < f->genesis->port_count; i++)
		f->genesis->ports[i].no_show = (uint64_t)MINUTE;
	ledger_restart_hold(0, 10 * MINUTE);
}

AROUND_EACH(open_port, ledger_close);

static struct id reserve_at(time_ms start, time_ms length)
{
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", start,
		start + length, "X1", 0, MOVEMENT_ANY);
	assert_int_equal(submit_op(), 0);
	return granted_id();
}

/* A node that starts from a snapshot must see the same deadlines. */
static void assert_copied(void)
{
	struct state_memory copy;

	ledger_copy(&copy);
	assert_int_equal(
		state_deadline(copy.state), state_deadline(f->memory.state));
	assert_int_equal(
		state_block_due(copy.state), state_block_due(f->memory.state));
	state_memory_close(&copy);
}

/* The pilot cannot ask for a clearance during an outage. So the slot outlasts
 * its deadline, which is a minute after the start. */
TEST(an_outage_costs_no_slot)
{
	struct id id = reserve_at(f->now + HOUR, HOUR);

	next_block(HOUR - 10 * SECOND);
	next_block_after_outage(3 * MINUTE);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	assert_copied();
	next_block(GRACE - 1);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	next_block(1);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_NO_SHOW);
}

/* No block was due, so the ledger has not kept the pilot from anything. */
TEST(an_idle_time_spares_no_later_change)
{
	struct id id = reserve_at(f->now + HOUR, HOUR);

	next_block(MINUTE);
	time_ms start = f->now + SECOND;
	assert_int_equal(amend(ALICE, &id, 1, "a", start, start + MINUTE), 0);
	assert_copied();
	next_block(SECOND + MINUTE);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_NO_SHOW);
}

/* The outage ends two seconds before the deadline. */
TEST(a_late_end_of_an_outage)
{
	struct id id = reserve_at(f->now + HOUR, HOUR);

	next_block(HOUR + 20 * SECOND);
	next_block_after_outage(38 * SECOND);
	next_block(GRACE - 1);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
}

/* Nobody failed to show up if the whole window was in the outage. The flight's
 * other half ends in the same way. */
TEST(a_window_within_an_outage)
{
	time_ms at = f->now + HOUR;

	ledger_restart_hold(0, 0);
	new_flight_tx(TX_MODE_ALL, at, at + HOUR, "X1");
	assert_int_equal(submit_op(), 0);
	next_block(HOUR - 10 * SECOND);
	next_block_after_outage(10 * MINUTE);
	assert_int_equal(state_live_count(f->memory.state), 2);
	next_block(GRACE);
	assert_int_equal(f->transitions->count, 2);
	for (int i = 0; i < 2; i++)
		assert_int_equal(
			f->transitions->items[i].to, RESERVATION_EXPIRED);
}

TEST(a_hold_outlasts_an_outage)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(reserve(ALICE, "west", "b", at, at + HOUR), 0);
	struct id held = granted_id();
	next_block_after_outage(11 * MINUTE);
	assert_int_equal(state_of(&held), RESERVATION_HELD);
	assert_int_equal(confirm(ALICE, &held, 1), 0);
	/* One that is made after the outage has the usual time. */
	at += 2 * HOUR;
	assert_int_equal(reserve(ALICE, "west", "b", at, at + HOUR), 0);
	held = granted_id();
	next_block(10 * MINUTE);
	assert_int_equal(state_of(&held), RESERVATION_NONE);
}

/* A second outage, soon after the first, does not end the grace. But outages
 * that never end do not keep a reservation for ever. */
TEST(repeated_outages)
{
	struct id id = reserve_at(f->now + HOUR, HOUR);

	next_block(HOUR);
	for (int i = 0; i < 30; i++) {
		if (i == 27)
			assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
		next_block_after_outage(2 * MINUTE);
		next_block(10 * SECOND);
	}
	assert_int_equal(state_of(&id), RESERVATION_NONE);
}

/* An idle ledger makes no blocks, but it makes some before each deadline. So an
 * idle time is no outage. */
TEST(an_idle_time_is_no_outage)
{
	time_ms start = f->now + 10 * HOUR;
	struct id id = reserve_at(start, HOUR);

	assert_int_equal(state_deadline(f->memory.state), start + MINUTE);
	assert_int_equal(state_block_due(f->memory.state), start - 5 * MINUTE);
	next_block(10 * HOUR - 5 * MINUTE + SECOND); /* a little late */
	assert_int_equal(state_deadline(f->memory.state), start + MINUTE);
	assert_int_equal(
		state_block_due(f->memory.state), f->now + 10 * SECOND);
	next_block(start + MINUTE - f->now);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_NO_SHOW);
	assert_int_equal(state_block_due(f->memory.state), INT64_MAX);
}

/* With `pow` there is no pause, so nothing is kept. */
TEST(not_always)
{
	ledger_restart_hold(0, 0);
	state_set_chain(f->memory.state, CHAIN_POW);
	struct id id = reserve_at(f->now + HOUR, HOUR);
	assert_int_equal(
		state_block_due(f->memory.state), f->now + HOUR + MINUTE);
	next_block_after_outage(HOUR + MINUTE);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
}

/* All clocks were nine hours ahead for some seconds. Then the authority takes
 * the ledger's time back, and nothing is lost. */
TEST(clocks_that_were_ahead)
{
	time_ms now = f->now + 8 * MINUTE;
	struct id ids[] = {reserve_at(now + 10 * MINUTE, HOUR),
		reserve_at(now + 8 * HOUR, HOUR)};

	next_block(4 * MINUTE);
	next_block(4 * MINUTE);
	struct op_cancel cancel_none = {0};
	ADD_OP(new_tx(BOB, TX_MODE_ALL), op_cancel, &cancel_none);
	assert_int_equal(submit_op(), REFUSAL_UNKNOWN_RESERVATION);
	uint64_t executed = f->number;
	next_block_after_outage(9 * HOUR);
	next_block(6 * SECOND);
	assert_int_equal(set_time(f->now), REFUSAL_NO_JUMP);
	assert_copied();
	assert_int_equal(set_time(now + 10 * SECOND), 0);
	assert_copied();
	assert_int_equal(state_block_due(f->memory.state), INT64_MIN);
	/* All transactions from before the jump have expired. */
	time_ms floor = state_time_floor(f->memory.state);
	assert_int_equal(floor, now + TX_VALID_MS_MAX);
	start_tx(&f->builder, BOB, executed, now + MINUTE, TX_MODE_ALL);
	begin_block(floor + 1);
	assert_copied();
	ADD_OP(&f->builder, op_cancel, &cancel_none);
	assert_int_equal(submit(), REFUSAL_EXPIRED);
	for (int i = 0; i < 2; i++)
		assert_int_equal(state_of(&ids[i]), RESERVATION_CONFIRMED);
	/* The ledger goes on as before. */
	assert_int_equal(state_deadline(f->memory.state), now + 11 * MINUTE);
	assert_int_equal(set_time(now), REFUSAL_NO_JUMP);
	next_block(9 * HOUR);
	assert_int_equal(state_live_count(f->memory.state), 0);
}

/* The proof of a window can lack this emergency (schemas/protocol.md). */
TEST(an_emergency_from_a_wrong_time_keeps_its_pad_until_it_is_vacated)
{
	time_ms now = f->now, far = now + 48 * HOUR;
	struct id id = reserve_at(now, HOUR);

	land_cleared(TOWER, "east", "a", &id);
	next_block_after_outage(72 * HOUR);
	assert_int_equal(emergency(ALICE, &id, "", ""), 0);
	assert_int_equal(set_time(now), 0);
	begin_block(state_time_floor(f->memory.state) + 1);

	struct op_reserve wanted = reserve_op("east", "a", far, far + HOUR);
	assert_int_equal(reserve_as(BOB, &wanted), REFUSAL_SLOT_TAKEN);

	assert_int_equal(vacated(TOWER, "east", "a"), 0);
	assert_int_equal(reserve_as(BOB, &wanted), 0);
}

/* The clocks jump ahead twice, and are still ahead when the authority corrects
 * the time for the first time. */
TEST(clocks_that_are_ahead_again)
{
	struct id id = reserve_at(f->now + 10 * MINUTE, HOUR);
	time_ms now = f->now;

	next_block_after_outage(9 * HOUR);
	next_block_after_outage(6 * MINUTE);
	assert_int_equal(set_time(now), 0);
	begin_block(now + 9 * HOUR);
	assert_copied();
	assert_int_equal(set_time(now), 0);
	begin_block(now + 6 * MINUTE);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	assert_int_equal(set_time(now), REFUSAL_NO_JUMP);
}

/* Two authorities give the command after each other, each with its own time. */
TEST(two_authorities_correct_the_time)
{
	time_ms now = f->now;

	ledger_restart_two_keys();
	next_block_after_outage(9 * HOUR);
	assert_int_equal(
		set_time_as(AUTHORITY, now + 6 * MINUTE), REFUSAL_APPROVALS);
	assert_int_equal(set_time_as(AUTHORITY_2, now + 7 * MINUTE), 0);
	assert_int_equal(state_time_floor(f->memory.state), now + 7 * MINUTE);
}

/* After five minutes, reservations have ended, and ids of transactions are
 * dropped. */
TEST(too_late)
{
	time_ms now = f->now;

	next_block_after_outage(9 * HOUR);
	next_block(GRACE);
	assert_int_equal(set_time(now + MINUTE), REFUSAL_NO_JUMP);
}

/* The ledger keeps executed transactions until the pause can no longer be taken
 * back. If they fill half of the table, it drops them, and keeps the pause. */
TEST(too_many_transactions)
{
	struct state_limits limits = state_limits_small;
	struct op_cancel nothing = {0};
	time_ms now = f->now;

	limits.replay_cache_max = 8;
	ledger_restart(&limits);
	next_block_after_outage(9 * HOUR);
	for (int i = 0; i < 4; i++) {
		ADD_OP(new_tx(BOB, TX_MODE_ALL), op_cancel, &nothing);
		assert_int_equal(submit_op(), REFUSAL_UNKNOWN_RESERVATION);
	}
	next_block(2 * MINUTE);
	assert_int_equal(set_time(now + 6 * MINUTE), REFUSAL_NO_JUMP);
}
