/* tests/unit/contract/group.c -- compares the tree of a pad group, also after
 * rollbacks, with a sorted array. */
/* test: short */
#include "unit/fixtures/contract_fixture.h"

#include "base/random.h"
#include "contract/state/group.h"

enum { COUNT_MAX = 32768 };

struct sorted {
	uint32_t count;
	struct group_entry entries[COUNT_MAX];
};

static struct genesis *genesis;
static struct state_memory memory;
static struct state *state;
static struct group *group;
static struct sorted model, saved;
static struct random dice;

static void begin(void)
{
	struct state_limits limits = state_limits_small;

	limits.group_max = limits.reservations_max = COUNT_MAX;
	genesis = genesis_new();
	state_memory_open(&memory, genesis, &limits, JOURNAL_BYTES);
	state = memory.state;
	group = &state->ports[0].groups[0];
	model.count = 0;
	random_seed(&dice, 7);
}

static void end(void)
{
	state_memory_close(&memory);
	free(genesis);
}

static uint32_t model_place(time_ms start)
{
	uint32_t low = 0, high = model.count;

	while (low < high) {
		uint32_t middle = (low + high) / 2;

		if (model.entries[middle].start < start)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void add(time_ms start)
{
	uint32_t place = model_place(start);
	struct group_entry entry = {.start = start,
		.index = (uint32_t)random_next(&dice),
		.party = (uint32_t)random_next(&dice)};
	struct group_entry *at = &model.entries[place];

	memmove(at + 1, at, (model.count++ - place) * sizeof(*at));
	*at = entry;
	group_insert(state, group, entry);
}

static void drop(uint32_t place)
{
	place = model_place(model.entries[place].start);
	struct group_entry *at = &model.entries[place];

	group_remove(state, group, *at);
	memmove(at, at + 1, (--model.count - place) * sizeof(*at));
}

static size_t bytes_in_use(void)
{
	size_t bytes = state->group_nodes_used;

	for (int is_small = 0; is_small < 2; is_small++) {
		const struct group_node *node;

		for (uint32_t at = state->group_node_free[is_small];
			at != TABLE_NONE; at = node->next_free) {
			node = (void *)(state->group_nodes + at);
			bytes -= is_small ? 128 : 512;
		}
	}
	return bytes;
}

static void compare(void)
{
	struct group_reader reader = {.group = group};

	assert_int_equal(group->count, model.count);
	for (uint32_t i = 0; i < model.count; i++, group_skip(&reader)) {
		const struct group_entry *entry = &model.entries[i];

		assert_memory_equal(
			group_peek(state, &reader), entry, sizeof(*entry));
		assert_int_equal(group_at(state, group, i), entry->index);
		for (time_ms at = entry->start; at <= entry->start + 1; at++)
			assert_int_equal(
				group_place(state, group, at), model_place(at));
	}
	assert_null(group_peek(state, &reader));
	/* This is the share of one group in group_nodes_bytes. */
	assert_true(bytes_in_use() <= ((model.count > 0) + model.count / 9) *
					      sizeof(struct group_node));
}

/* Make changes at random places that lead towards a count. A few starts are
 * equal, as they can be while set_port tries new groups. */
static void drift_to(uint32_t count)
{
	for (int step = 0; step < 200 && model.count != count; step++) {
		if (model.count == 0 ||
			random_chance(&dice, model.count < count ? 800 : 200))
			add((time_ms)random_below(&dice, 20000));
		else
			drop((uint32_t)random_below(&dice, model.count));
	}
}

TEST(random_against_model)
{
	const uint32_t counts[] = {40, 0, 3000, 100, 1500, 0};

	begin();
	for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++) {
		while (model.count != counts[i]) {
			arena_mark mark = arena_now(&memory.arena);

			saved = model;
			drift_to(random_chance(&dice, 500) ? 0 : COUNT_MAX);
			drift_to(counts[i]);
			arena_rollback(&memory.arena, mark);
			model = saved;
			compare();
			drift_to(counts[i]);
			compare();
		}
	}
	end();
}

TEST(a_root_with_few_entries_is_small)
{
	begin();
	for (time_ms start = 0; start < 50; start++) {
		add(start);
		compare();
		assert_int_equal(bytes_in_use(), model.count <= 7 ? 128
						 : model.count <= 31
							 ? 512
							 : 128 + 2 * 512);
	}
	end();
}

/* A month of one busy pad: bookings come at the end, and leave at the start. */
TEST(bookings_in_order_fill_the_nodes)
{
	enum { MONTH = 21600 };

	begin();
	for (time_ms start = 0; start < MONTH + 2000; start++) {
		add(start);
		if (model.count > MONTH)
			drop(0);
	}
	compare();
	assert_true(state->group_nodes_used <= MONTH * 20);
	group_free(state, group);
	assert_int_equal(bytes_in_use(), 0);
	end();
}

TEST(a_change_of_a_full_group_is_small)
{
	uint64_t most = 0;

	begin();
	arena_mark first = arena_now(&memory.arena);
	while (model.count < COUNT_MAX) {
		arena_mark mark = arena_now(&memory.arena);

		add((time_ms)random_below(&dice, 1u << 31));
		if (arena_now(&memory.arena) - mark > most)
			most = arena_now(&memory.arena) - mark;
	}
	compare();
	assert_true(most <= 4096);
	assert_true(arena_now(&memory.arena) - first <= COUNT_MAX * 400);
	assert_true(state->group_nodes_used <= COUNT_MAX * 22);
	end();
}
