/* tests/unit/contract/rekey.c -- replace the key of an operator that has so
 * many reservations that each block hashes only those of one port. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/ledger_ops.h"

#include "contract/booking/reservation.h"
#include "contract/snapshot.h"
#include "contract/state/fill.h"

enum { PORTS = 6, ALICES = 512, LIVE = ALICES + 8, FILE_MAX = 1 << 20 };

static struct state_limits limits;
static struct state *state;
static const struct key *alice, *bob;

static void add_reservations(uint32_t port)
{
	for (uint32_t i = 0; i < LIVE; i++) {
		uint32_t number = port * LIVE + i;
		struct hash id = hash_bytes(view_of(&number, sizeof(number)));
		struct reservation draft = {
			.state = RESERVATION_CONFIRMED,
			.port = port,
			.party = i < ALICES ? ALICE : BOB,
			.start = T0 + (time_ms)(i + 24) * HOUR,
			.end = T0 + (time_ms)(i + 24) * HOUR + MINUTE,
			.alternate_port = TABLE_NONE,
		};

		memcpy(&draft.id, &id, sizeof(draft.id));
		reservation_insert(
			state, &draft, view_of(NULL, 0), view_of(NULL, 0));
	}
}

static void add_a_port(void)
{
	char name[] = {(char)('a' + state->port_count), '\0'};
	struct record_port port = {
		.name = view_text(name),
		.duration = MINUTE,
		.pads_count = 1,
		.pads = {{.name = view_text("a"), .group = view_text("a")}},
	};

	assert_int_equal(state_add_port(state, &port), ERR_OK);
}

static void set_up(void)
{
	limits = state_limits_small;
	limits.reservations_max = 4096;
	limits.group_max = 1024;
	ledger_open();
	ledger_restart(&limits);
	state = f->memory.state;
	alice = &keys_of(ALICE)->key;
	bob = &keys_of(BOB)->key;

	while (state->port_count < PORTS)
		add_a_port();
	for (uint32_t port = 0; port < PORTS; port++)
		add_reservations(port);
	next_block(1);
	(void)state_root(state);
}
AROUND_EACH(set_up, ledger_close);

static struct key fresh(uint8_t number)
{
	uint8_t seed[32] = {0xfe, number};
	struct keypair pair;

	keypair_from_seed(&pair, seed);
	return pair.key;
}

/* A loader computes each hash anew. */
static void load(struct view file, const struct hash *root)
{
	struct state_memory copy;

	state_memory_open(&copy, f->genesis, &limits, JOURNAL_BYTES);
	assert_int_equal(
		state_load(copy.state, f->genesis, file, root), ERR_OK);
	state_memory_close(&copy);
}

/* Each port proves that Alice's reservations have the key `now`, and not the
 * key `other`. A snapshot gives the same root. */
static void check(const struct key *now, const struct key *other)
{
	static struct record_reservation records[LIVE];
	static uint8_t file[FILE_MAX];
	uint8_t bytes[RECORD_PORT_BYTES_MAX];
	struct hash root = state_root(state);
	struct proof proof;

	for (size_t port = 0; port < state_port_count(state); port++) {
		size_t count = 0, own = 0;
		uint64_t cursor = 0;

		while (count < LIVE && state_timetable_next(state, port, 0,
					       &cursor, &records[count]))
			count++;
		sort_for_proof(records, count);
		state_proof(state, port, &proof, bytes);
		assert_int_equal(proof_check(&proof, &root), ERR_OK);
		assert_int_equal(
			proof_first(&proof, NULL, 0, records, count), ERR_OK);

		for (size_t i = 0; i < count; i++) {
			if (key_equal(&records[i].operator_key, now)) {
				records[i].operator_key = *other;
				own++;
			}
		}
		assert_int_equal(own, ALICES);
		assert_int_equal(
			proof_first(&proof, NULL, 0, records, count), ERR_ROOT);
	}
	load(view_of(file, state_save(state, file)), &root);
}

/* Make the blocks that are due at once. Return how many they are. */
static size_t finish(const struct key *now, const struct key *other)
{
	size_t count = 0;

	for (; state_block_due(state) <= f->now + 1; count++) {
		assert_true(count < 3 * PORTS);
		begin_block(f->now + 1);
		check(now, other);
	}
	assert_int_equal(state->rekeys.keys_count, 0);
	return count;
}

TEST(one_key)
{
	struct key key = fresh(0);

	assert_int_equal(replace_key(alice, &key), REFUSAL_GRANTED);
	check(&key, alice);

	/* The old key signs nothing, and nobody can get it yet. */
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", T0 + HOUR,
		T0 + 2 * HOUR, "", 0, MOVEMENT_ANY);
	assert_int_equal(submit(), REFUSAL_ROLE);
	bool retires = test_protocol() >= 2;
	assert_int_equal(replace_key(bob, alice),
		retires ? REFUSAL_KEY_RETIRED : REFUSAL_EXISTS);

	assert_int_equal(finish(&key, alice), PORTS - 1);
	assert_int_equal(replace_key(bob, alice),
		retires ? REFUSAL_KEY_RETIRED : REFUSAL_GRANTED);
	finish(&key, alice);
}

TEST(more_keys_and_a_new_port_meanwhile)
{
	struct key first = fresh(0), second = fresh(1), bobs = fresh(2);

	next_block(1);
	assert_int_equal(replace_key(alice, &first), REFUSAL_GRANTED);
	assert_int_equal(replace_key(bob, &bobs), REFUSAL_GRANTED);
	assert_int_equal(replace_key(&first, &second), REFUSAL_GRANTED);
	check(&second, &first);

	add_a_port();
	add_reservations(PORTS);
	check(&second, &bobs);
	assert_true(finish(&second, alice) > PORTS);
}

/* Go back to each block, with and without a state root in between. */
TEST(blocks_are_reverted)
{
	struct arena *arena = state_arena(state);
	struct key key = fresh(0);
	struct hash roots[PORTS];
	arena_mark marks[PORTS];

	for (size_t i = 0; i < PORTS; i++) {
		roots[i] = state_root(state);
		marks[i] = arena_now(arena);
		begin_block(f->now + 1);
		if (i == 0)
			assert_int_equal(replace_key(alice, &key), 0);
	}

	for (size_t i = PORTS; i-- > 0;) {
		arena_rollback(arena, marks[i]);
		if (i % 2 == 1)
			continue;
		struct hash root = state_root(state);
		assert_true(hash_equal(&root, &roots[i]));
		check(i > 0 ? &key : alice, i > 0 ? alice : &key);
	}
}

/* The snapshot begins while one key is under way. A second one follows. */
TEST(a_snapshot_in_steps)
{
	static uint8_t file[FILE_MAX];
	void *memory = calloc(1, snapshot_writer_bytes(&limits));
	struct snapshot_writer *writer = snapshot_writer_init(memory, state);
	struct key first = fresh(0), second = fresh(1);
	size_t size = 0;

	next_block(1);
	assert_int_equal(replace_key(alice, &first), REFUSAL_GRANTED);
	struct hash root = state_root(state);
	snapshot_begin(writer);

	for (int i = 0; snapshot_status(writer) == SNAPSHOT_WRITING; i++) {
		arena_mark mark = arena_now(state_arena(state));

		begin_block(f->now + 1);
		if (i == 1)
			assert_int_equal(replace_key(&first, &second), 0);
		(void)state_root(state);
		snapshot_after_block(state, mark);
		snapshot_step(writer, 10000);

		struct view piece = snapshot_take(writer);
		memcpy(file + size, piece.data, piece.size);
		size += piece.size;
	}
	assert_int_equal(snapshot_status(writer), SNAPSHOT_COMPLETE);
	snapshot_abandon(writer);
	free(memory);

	load(view_of(file, size), &root);
	check(&second, &first);
}

/* A full list gets room without any transaction. Meanwhile, the authority can
 * replace the keys of other roles. */
TEST(the_list_is_full)
{
	struct key key = *alice, tower = fresh(100);
	uint8_t number = 0;

	while (state->rekeys.keys_count < RECORD_REKEYS_KEYS_MAX) {
		struct key next = fresh(number++);

		begin_block(f->now + 1);
		assert_int_equal(replace_key(&key, &next), REFUSAL_GRANTED);
		key = next;
	}
	check(&key, alice);

	struct key next = fresh(number);
	assert_int_equal(replace_key(bob, &next), REFUSAL_FULL);
	assert_int_equal(replace_key(&keys_of(TOWER)->key, &tower), 0);

	for (int i = 0; state->rekeys.keys_count == RECORD_REKEYS_KEYS_MAX;
		i++) {
		assert_true(i < PORTS && state_block_due(state) <= f->now + 1);
		begin_block(f->now + 1);
	}
	assert_int_equal(replace_key(bob, &next), REFUSAL_GRANTED);
	check(&key, alice);
}
