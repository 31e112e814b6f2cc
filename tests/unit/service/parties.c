/* tests/unit/service/parties.c -- the bus gets each key of the ledger, and only
 * once. */
#include "bus/internal.h"
#include "contract/state/fill.h"
#include "unit/fixtures/ledger_fixture.h"
#include "service/parties.h"

enum { COUNT = 300 }; /* more new keys than one call takes */

static struct bus *bus;
static struct parties parties;

static void open_all(void)
{
	struct state_limits limits = state_limits_small;

	ledger_open();
	limits.operators_max = 2 * COUNT;
	limits.parties_max = 3 * COUNT;
	ledger_restart(&limits);
	assert_int_equal(bus_open(&bus, keys_of(ALICE)), ERR_OK);
}

static void close_all(void)
{
	parties_free(&parties);
	bus_close(&bus);
	ledger_close();
}

AROUND_EACH(open_all, close_all);

static struct key numbered_key(int number)
{
	uint8_t seed[32] = {98, (uint8_t)number, (uint8_t)(number >> 8)};
	struct keypair pair;

	keypair_from_seed(&pair, seed);
	return pair.key;
}

static void enrol(int number)
{
	struct record_party party = {.key = numbered_key(number),
		.name = view_text("new"),
		.role = ROLE_OPERATOR};

	assert_int_equal(state_add_party(f->memory.state, &party), ERR_OK);
}

static bool is_admitted(int number)
{
	struct key key = numbered_key(number);
	uint8_t curve[KEY_SIZE];

	assert_int_equal(curve_from_key(curve, &key), ERR_OK);
	return key_table_find(&bus->keys, curve) != NULL;
}

static bool add_keys(void)
{
	return parties_add_keys(&parties, bus, f->memory.state);
}

TEST(a_change_costs_one_call)
{
	struct state *state = f->memory.state;
	int calls = 1;

	for (int i = 0; i < COUNT; i++)
		enrol(i);
	while (add_keys())
		calls++;
	assert_true(calls > COUNT / 64);
	assert_int_equal(bus->keys.map.count, state_party_count(state));

	enrol(COUNT);
	assert_false(add_keys());
	assert_true(is_admitted(COUNT));

	struct key key = numbered_key(COUNT + 1);
	state_replace_key(state, COUNT / 2, &key);
	assert_false(add_keys());
	assert_true(is_admitted(COUNT + 1));
}

TEST(another_party_takes_the_number_of_a_reverted_one)
{
	struct arena *arena = state_arena(f->memory.state);
	arena_mark mark = arena_now(arena);

	enrol(0);
	enrol(1);
	assert_false(add_keys());
	arena_rollback(arena, mark);
	enrol(2);
	assert_false(add_keys());
	assert_true(is_admitted(2));

	enrol(3);
	assert_false(add_keys());
	assert_true(is_admitted(3));
}
