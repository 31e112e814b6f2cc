/* tests/unit/contract/backlog.c -- a block costs what it changes, however large
 * the state is, and no transaction overtakes an effect of time that concerns
 * it. */
/* test: short version_1 version_2 version_3 */
#include "contract/booking/deadline.h"
#include "contract/state/undo.h"
#include "unit/fixtures/ledger_ops.h"

enum { SECOND = 1000, CROWD = 2 * TIME_EFFECTS_MAX };

AROUND_EACH(ledger_open, ledger_close);

/* The port "east" holds reservations for a minute, and waits as long for an
 * aircraft. */
static void restart(uint32_t count)
{
	struct state_limits limits = state_limits_small;

	limits.reservations_max = limits.group_max = 2 * count;
	f->genesis->parties[0].quota = 2 * count;
	for (size_t i = 0; i < f->genesis->port_count; i++) {
		struct record_port *port = &f->genesis->ports[i];

		if (view_equal(port->name, view_text("east")))
			port->hold = port->no_show = MINUTE;
	}
	ledger_restart(&limits);
}

/* Let Alice reserve windows of two seconds, one after the other. */
static void reserve_many(const char *port, const char *pad, time_ms from,
	uint32_t count, const char *aircraft)
{
	for (uint32_t i = 0; i < count;) {
		struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);

		for (size_t k = 0; k < TX_OPS_MAX && i < count; k++, i++) {
			time_ms start = from + (time_ms)i * 2 * SECOND;

			add_reserve(builder, port, pad, start,
				start + 2 * SECOND, aircraft, 0, MOVEMENT_ANY);
		}
		assert_int_equal(submit_op(), 0);
		next_block(1);
	}
}

/* ---- the undo journal ---- */

static uint64_t journal_since(arena_mark mark)
{
	(void)state_root(f->memory.state);
	return arena_now(&f->memory.arena) - mark;
}

static uint64_t journal_of_pause(time_ms length)
{
	uint64_t mark = journal_since(0);

	next_block_after_outage(length);
	assert_int_equal(f->memory.state->outage.height, f->height);
	assert_int_equal(f->transitions->count, 0);
	return journal_since(mark);
}

static uint64_t set_no_show(const char *port, time_ms no_show)
{
	struct op_set_port change = unchanged_port(port);

	change.no_show = (uint64_t)no_show;
	return set_port(&change);
}

static void assert_journal_is_small(uint32_t count)
{
	enum { BYTES_MAX = 8192 };

	restart(2 * count);
	reserve_many("west", "b", f->now + 4 * MINUTE, count, "");
	assert_true(journal_of_pause(3 * MINUTE) < BYTES_MAX);

	/* All of these are made and due in the grace of the first pause. */
	reserve_many("east", "c", f->now + HOUR, count, "");
	assert_true(journal_of_pause(HOUR) < BYTES_MAX);

	assert_int_equal(set_time(f->now - HOUR / 2), 0);
	assert_true(journal_of_pause(-HOUR / 4) < BYTES_MAX);

	uint64_t mark = journal_since(0);
	assert_int_equal(set_no_show("north", MINUTE), 0);
	assert_true(journal_since(mark) < 2 * BYTES_MAX);
}

TEST(a_pause_changes_no_deadline)
{
	assert_journal_is_small(1000);
	assert_journal_is_small(16000);
}

TEST(a_block_ends_after_many_changes)
{
	time_ms start = f->now + HOUR;
	size_t count = 0;

	restart(2048);
	for (; f->memory.state->undo <= UNDO_TXS_MAX; count++, start += SECOND)
		assert_int_equal(
			reserve(ALICE, "west", "b", start, start + SECOND), 0);
	assert_true(count > 2 * BLOCK_TXS_MAX);
	add_reservation(new_tx(BOB, TX_MODE_ALL), "north");
	assert_int_equal(submit(), REFUSAL_FULL);
	next_block(1);
	assert_int_equal(submit_op(), 0);
}

TEST(a_block_serves_the_lists_of_few_ports)
{
	enum { PORTS = 40, SERVED = 32 };
	struct state_limits limits = state_limits_small;
	char names[PORTS][8];

	limits.ports_max = 2 * PORTS;
	for (int i = 0; i < PORTS; i++) {
		snprintf(names[i], sizeof(names[i]), "x%02d", i);
		add_port(f->genesis, names[i], "a", 0, 0, 0);
		f->genesis->ports[f->genesis->port_count - 1].hold = MINUTE;
	}
	ledger_restart(&limits);
	state_set_chain(f->memory.state, CHAIN_POW);
	time_ms start = f->now + HOUR, end = start + MINUTE;
	for (int i = 0; i < PORTS; i++) {
		assert_int_equal(reserve(ALICE, names[i], "a", start, end), 0);
		assert_int_equal(
			reserve_wait(ALICE, names[i], "a", start, end), 0);
	}

	next_block_after_outage(MINUTE);
	assert_int_equal(f->transitions->count, 2 * SERVED);
	next_block_after_outage(1);
	assert_int_equal(f->transitions->count, 2 * (PORTS - SERVED));
}

/* ---- effects of time that wait ---- */

/* Many holds of Alice expire within a minute. With `pow`, a time without blocks
 * is no pause. */
static void crowd(void)
{
	restart(2 * CROWD);
	state_set_chain(f->memory.state, CHAIN_POW);
	reserve_many("east", "c", f->now + HOUR, CROWD, "");
}

static void fall_behind(const struct id *id, enum reservation_state state)
{
	next_block_after_outage(3 * MINUTE);
	assert_int_equal(state_of(id), state);
	f->transitions->count = 0;
}

static struct id hold_at(time_ms start)
{
	assert_int_equal(reserve(BOB, "east", "a", start, start + HOUR), 0);
	return granted_id();
}

TEST(an_expired_hold_is_in_no_way)
{
	crowd();
	time_ms start = f->now + HOUR;
	struct id first = hold_at(start), second = hold_at(start + HOUR);

	fall_behind(&first, RESERVATION_HELD);
	assert_int_equal(reserve(ALICE, "east", "a", start, start + HOUR), 0);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_EXPIRED);
	assert_int_equal(confirm(BOB, &second, 1), REFUSAL_UNKNOWN_RESERVATION);
}

TEST(the_waiting_list_gets_an_expired_hold)
{
	crowd();
	time_ms start = f->now + HOUR;
	struct id held = hold_at(start);
	assert_int_equal(
		reserve_wait(ALICE, "east", "a", start, start + HOUR), 0);
	struct id waiting = granted_id();

	fall_behind(&held, RESERVATION_HELD);
	assert_int_equal(reserve(BOB, "east", "a", start, start + MINUTE),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(state_of(&waiting), RESERVATION_HELD);
}

TEST(an_expired_hold_delays_no_early_arrival)
{
	if (test_protocol() < 2)
		skip();

	crowd();
	struct flight_plan flight = plan_return(0);
	assert_int_equal(confirm(ALICE, &flight.departure, 1), 0);
	assert_int_equal(
		departed(WEST_TOWER, "west", "b", &flight.departure, "X1"), 0);
	assert_int_equal(
		reserve(BOB, "east", "a", flight.lands - MINUTE, flight.lands),
		0);
	struct id held = granted_id();

	fall_behind(&held, RESERVATION_HELD);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(clear(TOWER, &flight.arrival, MOVEMENT_ARRIVAL), 0);
}

TEST(an_expired_hold_delays_no_early_take_off)
{
	if (test_protocol() < 2)
		skip();

	restart(2 * CROWD);
	state_set_chain(f->memory.state, CHAIN_POW);
	struct flight_plan out = plan_flight(0);
	assert_int_equal(confirm(ALICE, &out.departure, 1), 0);
	leave_cleared(TOWER, "east", "a", &out.departure);
	next_block(10 * MINUTE);
	land_cleared(WEST_TOWER, "west", "b", &out.arrival);

	reserve_many("east", "c", f->now + HOUR, CROWD, "");
	struct flight_plan back = plan_return(20 * MINUTE);
	assert_int_equal(confirm(ALICE, &back.departure, 1), 0);
	assert_int_equal(
		reserve(BOB, "east", "a", back.lands - MINUTE, back.lands), 0);
	struct id held = granted_id();
	assert_int_equal(
		leave_early(ALICE, &back.departure), REFUSAL_DESTINATION);

	fall_behind(&held, RESERVATION_HELD);
	assert_int_equal(leave_early(ALICE, &back.departure), 0);
}

static struct id miss_slot(void)
{
	crowd();
	struct id id = hold_at(f->now + MINUTE);

	assert_int_equal(confirm(BOB, &id, 1), 0);
	fall_behind(&id, RESERVATION_CONFIRMED);
	return id;
}

TEST(a_no_show_is_not_cancelled)
{
	struct id id = miss_slot();

	assert_int_equal(cancel(BOB, &id), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_NO_SHOW);
}

TEST(a_later_closure_excuses_no_no_show)
{
	miss_slot();
	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_NO_SHOW);
}

TEST(a_lapsed_clearance_blocks_no_other)
{
	struct id ids[2];

	crowd();
	for (int i = 0; i < 2; i++) {
		time_ms start = f->now + SECOND + i * 150 * SECOND;

		add_reserve(new_tx(BOB, TX_MODE_ALL), "west", "b", start,
			start + 150 * SECOND, i == 0 ? "B1" : "B2", 0,
			MOVEMENT_ANY);
		assert_int_equal(submit_op(), 0);
		ids[i] = granted_id();
	}
	next_block(30 * SECOND);
	assert_int_equal(request_movement(BOB, &ids[0], MOVEMENT_ARRIVAL), 0);
	assert_int_equal(clear(WEST_TOWER, &ids[0], MOVEMENT_ARRIVAL), 0);

	fall_behind(&ids[0], RESERVATION_CLEARED);
	assert_int_equal(request_movement(BOB, &ids[1], MOVEMENT_ARRIVAL), 0);
	unlock(WEST_TOWER, "west", "b");
	assert_int_equal(clear(WEST_TOWER, &ids[1], MOVEMENT_ARRIVAL), 0);
}

/* The outage has cost the take-off its window, so its landing is no no-show.
 * Both are due when the grace ends, and either id may be the lower one. */
TEST(a_flight_that_an_outage_has_cost_is_no_no_show)
{
	for (int i = 0; i < 6; i++) {
		restart(2 * CROWD);
		reserve_many("east", "c", f->now + HOUR, CROWD, "");
		time_ms now = f->now;
		struct tx_builder *builder = new_tx(BOB, TX_MODE_ALL);
		add_reserve(builder, "west", "b", now + 2 * MINUTE,
			now + 3 * MINUTE, "B1", 1, MOVEMENT_DEPARTURE);
		add_reserve(builder, "east", "a", now + 4 * MINUTE, now + HOUR,
			"B1", 1, MOVEMENT_ARRIVAL);
		assert_int_equal(submit_op(), 0);
		struct id id = granted_id();
		assert_int_equal(confirm(BOB, &id, 1), 0);

		next_block_after_outage(4 * MINUTE);
		next_block(OUTAGE_GRACE_MS);
		assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
		f->transitions->count = 0;
		assert_int_equal(cancel(BOB, &id), REFUSAL_UNKNOWN_RESERVATION);
		assert_int_equal(f->transitions->count, 2);
		for (size_t k = 0; k < 2; k++)
			assert_int_equal(f->transitions->items[k].to,
				RESERVATION_EXPIRED);
	}
}

/* ---- work ---- */

TEST(a_long_list_of_an_aircraft_is_charged)
{
	enum { COUNT = 1000 };

	restart(COUNT);
	reserve_many("west", "b", f->now + HOUR, COUNT, "X1");
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", f->now + MINUTE,
		f->now + 2 * MINUTE, "X1", 0, MOVEMENT_ANY);
	assert_int_equal(submit_op(), 0);
	assert_in_range(f->memory.state->work, COUNT * WORK_LOAD,
		2 * COUNT * WORK_LOAD);
}
