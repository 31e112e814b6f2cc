/* tests/unit/contract/network_limits.c -- how much a network may hold, who
 * raises that, and who gets the last places. */
/* test: short version_1 version_2 version_3 */
#include "contract/limits.h"
#include "contract/state/layout.h"
#include "unit/fixtures/ledger_ops.h"

AROUND_EACH(ledger_open, ledger_close);

static void restart_with(struct record_limits limits)
{
	f->genesis->limits = limits;
	ledger_restart(&state_limits_small);
}

static void assert_limits(const struct state *state, struct record_limits want)
{
	struct record_limits limits = limits_in_force(state);

	assert_memory_equal(&limits, &want, sizeof(want));
}

static uint64_t register_numbered(uint8_t number, enum party_role role)
{
	struct keypair pair;
	char name[8];

	keypair_from_seed(&pair, (uint8_t[32]){99, number});
	snprintf(name, sizeof(name), "new%u", number);
	return register_party(AUTHORITY, &pair.key, name, role);
}

/* Reserve seconds on one pad until the ledger is full. Return how many. */
static int reserve_all(enum who who, const char *port, const char *pad)
{
	time_ms at = f->now + HOUR + (time_ms)f->number * 1000;
	int count = 0;
	uint64_t code;

	while ((code = reserve(who, port, pad, at, at + 1000)) == 0) {
		at += 1000;
		count++;
	}
	assert_int_equal(code, REFUSAL_FULL);
	return count;
}

TEST(only_the_authority_raises_them)
{
	restart_with((struct record_limits){100, 5, 6});
	assert_int_equal(set_limits(ALICE, 200, 0, 0), REFUSAL_ROLE);
	assert_int_equal(set_limits(AUTHORITY, 200, 4, 0), REFUSAL_BAD_LIMIT);
	assert_int_equal(set_limits(AUTHORITY, 200, 0, 5), REFUSAL_BAD_LIMIT);
	assert_int_equal(set_limits(AUTHORITY, 1025, 0, 0), REFUSAL_BAD_LIMIT);
	assert_int_equal(set_limits(AUTHORITY, 0, 17, 0), REFUSAL_BAD_LIMIT);
	assert_int_equal(set_limits(AUTHORITY, 0, 0, 65), REFUSAL_BAD_LIMIT);
	assert_limits(f->memory.state, (struct record_limits){100, 5, 6});

	assert_int_equal(set_limits(AUTHORITY, 1024, 0, 6), 0);
	assert_limits(f->memory.state, (struct record_limits){1024, 5, 6});
}

TEST(they_need_the_approvals)
{
	f->genesis->limits = (struct record_limits){100, 5, 6};
	ledger_restart_two_keys();

	struct op_set_limits op = {.ports = 9};
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_set_limits, &op);
	assert_int_equal(submit(), REFUSAL_APPROVALS);
	assert_int_equal(limits_in_force(f->memory.state).ports, 5);
	assert_int_equal(set_limits(AUTHORITY_2, 0, 9, 0), 0);
	assert_int_equal(limits_in_force(f->memory.state).ports, 9);
}

TEST(root_snapshot_and_rollback)
{
	struct state_memory copy;

	restart_with((struct record_limits){100, 5, 6});
	struct state *state = f->memory.state;
	struct hash before = state_root(state);
	state->network_limits.ports++;
	struct hash after = state_root(state);
	assert_false(hash_equal(&before, &after));
	state->network_limits.ports--;

	arena_mark mark = arena_now(state->arena);
	assert_int_equal(set_limits(AUTHORITY, 101, 7, 8), 0);
	assert_int_equal(register_numbered(0, ROLE_OPERATOR), 0);
	ledger_copy(&copy);
	assert_limits(copy.state, (struct record_limits){101, 7, 8});
	assert_int_equal(limits_taken(copy.state).operators, 5);
	state_memory_close(&copy);

	arena_rollback(state->arena, mark);
	assert_limits(state, (struct record_limits){100, 5, 6});
	assert_int_equal(limits_taken(state).operators, 4);
}

/* The small state has 32 places for other parties, and its genesis has 7. */
TEST(operators_are_counted_apart)
{
	uint8_t number = 0;

	restart_with((struct record_limits){100, 5, 4});
	assert_int_equal(register_numbered(0, ROLE_OPERATOR), REFUSAL_LIMIT);
	while (register_numbered(number, ROLE_CONTROLLER) == 0)
		number++;
	assert_int_equal(number, 32 - 7);

	assert_int_equal(set_limits(AUTHORITY, 0, 0, 64), 0);
	while (register_numbered(number, ROLE_OPERATOR) == 0)
		number++;
	assert_int_equal(limits_taken(f->memory.state).operators, 64);
}

/* A state that is too small for a network refuses its genesis and its
 * snapshots. It could otherwise refuse what the network grants. */
TEST(a_small_state_refuses_a_large_network)
{
	struct state_limits tiny = state_limits_small;
	struct state_memory other;
	struct state *state;

	tiny.reservations_max = 100;
	restart_with((struct record_limits){100, 5, 6});
	state_memory_open(&other, f->genesis, &tiny, JOURNAL_BYTES);

	assert_int_equal(set_limits(AUTHORITY, 101, 0, 0), 0);
	struct hash root = state_root(f->memory.state);
	uint8_t *bytes = malloc(state_save_bytes(f->memory.state));
	struct view snapshot = {bytes, state_save(f->memory.state, bytes)};
	assert_int_equal(
		state_load(other.state, f->genesis, snapshot, &root), ERR_FULL);
	free(bytes);

	f->genesis->limits.reservations = 101;
	other.arena.used = 0;
	assert_int_equal(
		state_init(&state, &other.arena, &tiny, f->genesis), ERR_FULL);
	state_memory_close(&other);
}

/* The ledger keeps 8 of 256 places: 2 for each of the four operators. */
TEST(nobody_starves_the_others)
{
	restart_with((struct record_limits){256, 5, 6});
	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 999, 1), 0);
	assert_int_equal(set_party(AUTHORITY, &keys_of(DOWN)->key, 999, 1), 0);

	int count = reserve_all(ALICE, "east", "a");
	count += reserve_all(ALICE, "east", "c");
	count += reserve_all(ALICE, "west", "b");
	assert_int_equal(count, 248);

	assert_int_equal(reserve_all(DOWN, "west", "b"), 2);
	assert_int_equal(reserve_all(BOB, "west", "b"), 2);
	assert_int_equal(set_limits(AUTHORITY, 288, 0, 0), 0);
	assert_int_equal(reserve_all(BOB, "west", "b"), 279 - 252);
}

TEST(a_full_ledger_lets_aircraft_land)
{
	restart_with((struct record_limits){8, 5, 6});
	struct flight_plan flight = take_off();
	reserve_all(BOB, "east", "c");
	assert_int_equal(limits_taken(f->memory.state).reservations, 8);

	time_ms at = f->now + 20 * MINUTE;
	assert_int_equal(go_around(ALICE, &flight.arrival, "east", "c", at,
				 at + 5 * MINUTE),
		0);
	assert_true(view_equal(grant_detail().port, view_text("east")));
	assert_int_equal(emergency(ALICE, &flight.arrival, "west", "b"), 0);
	assert_true(view_equal(grant_detail().port, view_text("west")));
}

/* A group has 128 places. Shares apply from 112 on, and the last 4 are kept. */
TEST(nobody_fills_a_pad_group)
{
	struct flight_plan flight = take_off();

	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 999, 1), 0);
	assert_int_equal(set_party(AUTHORITY, &keys_of(DOWN)->key, 999, 1), 0);
	assert_int_equal(reserve_all(ALICE, "east", "c"), 112);
	assert_int_equal(reserve_all(BOB, "east", "c"), 6);
	assert_int_equal(reserve_all(DOWN, "east", "c"), 3);

	time_ms at = f->now + 20 * HOUR;
	assert_int_equal(reserve(BOB, "east", "a", at, at + 1000), 0);
	struct id id = granted_id();
	assert_int_equal(amend(BOB, &id, 1, "c", at, at + 1000), REFUSAL_FULL);

	assert_int_equal(emergency(ALICE, &flight.arrival, "east", "c"), 0);
	assert_true(view_equal(grant_detail().port, view_text("east")));
}
