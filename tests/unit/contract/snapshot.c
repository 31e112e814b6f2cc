/* tests/unit/contract/snapshot.c -- save a state as bytes, and load it again.
 *
 * A loaded state has other table indexes than the saved one. So both execute
 * the same transactions, and must stay equal after each block.
 */
/* test: short sanitized version_1 version_2 version_3 */
#include "unit/fixtures/ledger_ops.h"

#include "base/random.h"
#include "contract/state/location.h"

struct state_pair {
	struct genesis *genesis;
	struct state_memory one, two;
	struct tx_builder *builder;
	struct tx_result *result;
	struct transitions *transitions[2];
	struct random random;
	uint64_t number;
	size_t id_count;
	struct id ids[256];
};

static const char *const ports[] = {"east", "north", "west"};
static const char *const pads[] = {"a", "b", "c"};

static struct state_pair *state_pair_new(const char *what)
{
	struct state_pair *p = calloc(1, sizeof(*p));

	p->genesis = genesis_new();
	p->builder = malloc(sizeof(*p->builder));
	p->result = malloc(sizeof(*p->result));
	p->transitions[0] = calloc(1, sizeof(struct transitions));
	p->transitions[1] = calloc(1, sizeof(struct transitions));
	state_memory_open(
		&p->one, p->genesis, &state_limits_small, JOURNAL_BYTES);
	state_memory_open(
		&p->two, p->genesis, &state_limits_small, JOURNAL_BYTES);
	random_seed(&p->random, test_seed(what));
	return p;
}

static void state_pair_free(struct state_pair *p)
{
	state_memory_close(&p->one);
	state_memory_close(&p->two);
	free(p->transitions[0]);
	free(p->transitions[1]);
	free(p->builder);
	free(p->result);
	free(p->genesis);
	free(p);
}

static void write_random(struct state_pair *p, time_ms now)
{
	struct random *random = &p->random;
	struct id id = {{0}};
	/* Use full minutes, so that many reservations end together. */
	time_ms start =
		(now / MINUTE + 1 + (time_ms)random_below(random, 700)) *
		MINUTE;

	if (p->id_count > 0)
		id = p->ids[random_below(random, p->id_count)];
	switch (random_below(random, 8)) {
	case 0:
		add_cancel(p->builder, &id);
		break;
	case 1:
		add_amend(p->builder, &id, 1, pads[random_below(random, 3)],
			start, start + MINUTE);
		break;
	case 2:
		add_reserve(p->builder, "east", "a", start, start + MINUTE,
			"X1", 1, MOVEMENT_DEPARTURE);
		add_reserve(p->builder, "west", "b", start + MINUTE,
			start + 3 * MINUTE, "X1", 1, MOVEMENT_ARRIVAL);
		break;
	default:
		add_reserve(p->builder, ports[random_below(random, 3)],
			pads[random_below(random, 3)], start,
			start + 10 * MINUTE, &"X2"[random_below(random, 3)], 0,
			0);
	}
}

/* Execute a block of random transactions on the first `count` states. */
static void step(struct state_pair *p, int count)
{
	struct state *states[] = {p->one.state, p->two.state};
	time_ms now = state_time(states[0]) + 1 +
		      (time_ms)random_below(&p->random, 20000);
	uint64_t txs = random_below(&p->random, 12);

	if (random_chance(&p->random, 50))
		now += 2 * HOUR;

	for (int i = 0; i < count; i++) {
		p->transitions[i]->count = 0;
		contract_begin(states[i], state_height(states[i]) + 1, now,
			p->transitions[i]);
	}
	for (uint64_t t = 0; t < txs; t++) {
		bool member_free = true;

		start_tx(p->builder, random_below(&p->random, 3), ++p->number,
			now + 1 +
				(time_ms)random_below(
					&p->random, TX_VALID_MS_MAX),
			TX_MODE_ALL);
		write_random(p, now);
		for (int i = 0; i < count; i++)
			execute_tx(states[i], p->builder, (uint16_t)t,
				&member_free, p->result, p->transitions[i]);
		if (p->result->receipt.ops_count > 0 &&
			p->result->receipt.ops[0].reservation.size > 0)
			p->ids[p->id_count++ % 256] =
				receipt_id(&p->result->receipt, 0);
		if (p->id_count > 256)
			p->id_count = 256;
	}
}

static uint8_t *save(const struct state *state, size_t *size)
{
	uint8_t *bytes = malloc(state_save_bytes(state));

	assert_non_null(bytes);
	*size = state_save(state, bytes);
	assert_true(*size > 0 && *size <= state_save_bytes(state));
	return bytes;
}

static void assert_same(struct state_pair *p)
{
	struct hash a = state_root(p->one.state);
	struct hash b = state_root(p->two.state);

	assert_true(hash_equal(&a, &b));
	assert_int_equal(
		state_height(p->one.state), state_height(p->two.state));
	assert_int_equal(
		state_deadline(p->one.state), state_deadline(p->two.state));
}

static void assert_same_transitions(struct state_pair *p)
{
	assert_int_equal(p->transitions[0]->count, p->transitions[1]->count);
	for (size_t i = 0; i < p->transitions[0]->count; i++) {
		const struct transition *x = &p->transitions[0]->items[i];
		const struct transition *y = &p->transitions[1]->items[i];

		assert_int_equal(x->to, y->to);
		assert_true(id_equal(&x->record.id, &y->record.id));
	}
}

TEST(round)
{
	struct state_pair *p = state_pair_new("snapshot");
	size_t size, again_size;

	for (int round = 0; round < 5; round++) {
		for (int i = 0; i < 60; i++)
			step(p, 1);
		for (int i = 0; i < 600 && state_live_count(p->one.state) <= 20;
			i++)
			step(p, 1);
		assert_true(state_live_count(p->one.state) > 20);

		struct hash root = state_root(p->one.state);
		uint8_t *bytes = save(p->one.state, &size);
		assert_int_equal(state_load(p->two.state, p->genesis,
					 view_of(bytes, size), &root),
			ERR_OK);
		assert_same(p);

		/* Saving the loaded state gives the same bytes. */
		uint8_t *again = save(p->two.state, &again_size);
		assert_int_equal(size, again_size);
		assert_memory_equal(bytes, again, size);
		free(again);
		free(bytes);

		/* Loading clears the journal: only later changes can be
		 * reverted. */
		arena_mark mark = arena_now(&p->two.arena);
		assert_false(arena_can_rollback(&p->two.arena, mark - 1));
		for (int i = 0; i < 60; i++) {
			step(p, 2);
			assert_same(p);
			assert_same_transitions(p);
		}

		arena_rollback(&p->two.arena, mark);
		struct hash back = state_root(p->two.state);
		assert_true(hash_equal(&root, &back));
	}

	state_pair_free(p);
}

static void assert_genesis(struct state_pair *p, const struct hash *start)
{
	struct hash root = state_root(p->two.state);

	assert_int_equal(state_height(p->two.state), 0);
	assert_true(hash_equal(&root, start));
}

/* A damaged snapshot is refused and has no other effect. */
TEST(hostile)
{
	struct state_pair *p = state_pair_new("hostile snapshot");
	struct hash start = state_root(p->two.state);
	size_t size, refused = 0;

	for (int i = 0; i < 40; i++)
		step(p, 1);
	struct hash root = state_root(p->one.state);
	uint8_t *good = save(p->one.state, &size);
	uint8_t *bad = malloc(size + 1);

	memcpy(bad, good, size);
	bad[size] = 0;
	assert_int_equal(state_load(p->two.state, p->genesis,
				 view_of(bad, size + 1), &root),
		ERR_ENCODING);
	assert_genesis(p, &start);

	assert_int_equal(state_load(p->two.state, p->genesis,
				 view_of(good, size), &start),
		ERR_ROOT);
	assert_genesis(p, &start);

	for (int i = 0; i < 3000; i++) {
		size_t cut = size;
		memcpy(bad, good, size);
		if (random_chance(&p->random, 200))
			cut = random_below(&p->random, size);
		else
			bad[random_below(&p->random, size)] ^=
				(uint8_t)(1u << random_below(&p->random, 8));

		enum err err = state_load(
			p->two.state, p->genesis, view_of(bad, cut), &root);
		assert_int_not_equal(err, ERR_OK);
		assert_int_equal(state_height(p->two.state), 0);
		refused++;
	}
	assert_int_equal(refused, 3000);
	assert_genesis(p, &start);

	assert_int_equal(state_load(p->two.state, p->genesis,
				 view_of(good, size), &root),
		ERR_OK);
	assert_same(p);

	free(good);
	free(bad);
	state_pair_free(p);
}

static size_t timetable(const struct state *state, size_t port,
	struct record_reservation *out, size_t max)
{
	uint64_t cursor = 0;
	size_t count = 0;

	while (count < max &&
		state_timetable_next(state, port, 0, &cursor, &out[count]))
		count++;
	return count;
}

TEST(timetable)
{
	struct state_pair *p = state_pair_new("timetable");
	struct record_reservation records[512], later;

	for (int i = 0; i < 60; i++)
		step(p, 1);
	for (size_t port = 0; port < state_port_count(p->one.state); port++) {
		size_t count = timetable(p->one.state, port, records, 512);
		time_ms middle = (time_ms)records[count / 2].end;
		size_t after = 0;
		uint64_t cursor = 0;

		for (size_t i = 1; i < count; i++) {
			bool ordered =
				records[i - 1].start < records[i].start ||
				(records[i - 1].start == records[i].start &&
					view_equal(records[i - 1].pad,
						records[i].pad) == false);
			assert_true(ordered);
		}
		for (size_t i = 0; i < count; i++)
			after += (time_ms)records[i].end > middle;
		while (state_timetable_next(
			p->one.state, port, middle, &cursor, &later)) {
			assert_true((time_ms)later.end > middle);
			after--;
		}
		assert_int_equal(after, 0);
	}
	state_pair_free(p);
}

TEST(locations)
{
	struct record_location location;
	struct state_memory copy;

	ledger_open();
	location_set(f->memory.state, 0, 5, 6);
	location_set(f->memory.state, 2, 0, 0);
	ledger_copy(&copy);
	size_t count = 0;
	for (size_t i = 0; i < state_port_count(copy.state); i++)
		count += state_location_at(copy.state, i, &location);
	assert_int_equal(count, 2);
	state_memory_close(&copy);
	ledger_close();
}

/* Only one format is loaded: none of the releases 0.x, and no later one. */
TEST(other_formats)
{
	size_t size;

	ledger_open();
	struct state *state = f->memory.state;
	struct hash root = state_root(state);
	uint8_t *bytes = save(state, &size);
	uint8_t *format = &bytes[3]; /* after a size and the head's length */
	uint8_t own = *format;

	assert_true(own > 10);
	for (*format = 0; *format <= own + 1; ++*format)
		assert_int_equal(state_load(state, f->genesis,
					 view_of(bytes, size), &root),
			*format == own ? ERR_OK : ERR_VERSION);

	free(bytes);
	ledger_close();
}

/* A node passes the keys of a group of parties to the bus again when
 * state_keys_version() changes. So no other keys may get the same number, even
 * if the change before was reverted, or a snapshot is loaded. */
TEST(keys_version)
{
	ledger_open();
	struct state *state = f->memory.state;
	arena_mark mark = arena_now(&f->memory.arena);
	uint32_t group = state_party_count(state);
	uint32_t versions[4] = {state_keys_version(state, group)};
	size_t size;

	for (int i = 1; i <= 2; i++) {
		arena_rollback(&f->memory.arena, mark);
		assert_int_equal(
			register_party(AUTHORITY, &node_keys(i + 5)->key,
				"party", ROLE_OPERATOR),
			0);
		versions[i] = state_keys_version(state, group);
	}
	struct hash root = state_root(state);
	uint8_t *bytes = save(state, &size);
	assert_int_equal(
		state_load(state, f->genesis, view_of(bytes, size), &root),
		ERR_OK);
	versions[3] = state_keys_version(state, group);
	for (int i = 1; i < 4; i++)
		assert_true(versions[i] > versions[i - 1]);
	free(bytes);
	ledger_close();
}
