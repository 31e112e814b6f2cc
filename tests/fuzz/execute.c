/* tests/fuzz/execute.c -- fuzz targets: a rollback reverts all that a script
 * executed; a state can be loaded from its snapshot, but not from a changed
 * snapshot; a snapshot is not disturbed by the blocks that follow it; and a
 * state from a snapshot executes them in the same way.
 */
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/snapshot.h"
#include "fuzz/script.h"
#include "fuzz/targets.h"

/* A state to roll back to. */
struct savepoint {
	arena_mark mark;
	struct hash fingerprint;
};

static struct savepoint savepoint_take(struct state *state)
{
	struct hash hash = script_fingerprint(state);

	return (struct savepoint){
		.mark = arena_now(state_arena(state)), .fingerprint = hash};
}

static void savepoint_restore(
	struct state *state, const struct savepoint *savepoint)
{
	CHECK(arena_can_rollback(state_arena(state), savepoint->mark));
	arena_rollback(state_arena(state), savepoint->mark);
	struct hash hash = script_fingerprint(state);
	CHECK(hash_equal(&hash, &savepoint->fingerprint));
}

void fuzz_execute(struct view bytes)
{
	static struct script script;
	struct state *state = script_state(0);
	size_t half = bytes.size / 2;
	struct savepoint start = savepoint_take(state);

	script_start(&script, state);
	script_run(&script, view_of(bytes.data, half));
	struct savepoint middle = savepoint_take(state);
	script_run(&script, view_of(bytes.data + half, bytes.size - half));
	savepoint_restore(state, &middle);
	savepoint_restore(state, &start);
}

/* ---- snapshots ---- */

enum { CHANGE_BYTES = 3, CHANGES_MAX = 7, SNAPSHOT_MAX = 1 << 20 };

/* Apply the changes at the beginning of the input (a position and a new byte
 * each) to the snapshot. Return the rest of the input, which is a script. */
static struct view change(struct view bytes, uint8_t *snapshot, size_t *size)
{
	size_t count;

	if (bytes.size == 0)
		return bytes;
	count = bytes.data[0] % (CHANGES_MAX + 1);
	bytes = view_of(bytes.data + 1, bytes.size - 1);
	for (; count > 0 && bytes.size >= CHANGE_BYTES; count--) {
		size_t at = (size_t)bytes.data[0] << 8 | bytes.data[1];

		if (at < *size)
			snapshot[at] = bytes.data[2];
		else if (*size > 0)
			*size = at % *size;
		bytes = view_of(
			bytes.data + CHANGE_BYTES, bytes.size - CHANGE_BYTES);
	}
	return bytes;
}

void fuzz_snapshot(struct view bytes)
{
	static struct script script;
	static uint8_t snapshot[SNAPSHOT_MAX], again[SNAPSHOT_MAX];
	struct state *state = script_state(0), *loaded = script_state(1);
	struct savepoint start = savepoint_take(state);
	size_t size = 0;
	struct view rest = change(bytes, snapshot, &size);

	script_start(&script, state);
	script_run(&script, rest);
	struct hash root = state_root(state);
	CHECK(state_save_bytes(state) <= SNAPSHOT_MAX);
	size = state_save(state, snapshot);
	memcpy(again, snapshot, size);
	size_t changed = size;
	change(bytes, again, &changed);
	enum err err = state_load(
		loaded, script_genesis(), view_of(again, changed), &root);
	bool same =
		view_equal(view_of(again, changed), view_of(snapshot, size));
	CHECK((err == ERR_OK) == same);
	if (same) {
		struct hash before = script_fingerprint(state);
		struct hash after = script_fingerprint(loaded);
		CHECK(hash_equal(&before, &after));
		CHECK(state_save(loaded, again) == size);
		CHECK(memcmp(snapshot, again, size) == 0);
	}
	savepoint_restore(state, &start);
}

/* Run a piece of a script as a block. Its first byte decides whether the block
 * stays, is reverted, or was only a dry run. */
static void run_block(struct script *script, struct view bytes)
{
	struct arena *arena = state_arena(script->state);
	arena_mark mark = arena_now(arena);
	uint8_t way = bytes.data[0] % 8;

	script_run(script, bytes);
	struct hash after = script_fingerprint(script->state);
	if (way != 0)
		snapshot_after_block(script->state, mark);
	struct hash again = script_fingerprint(script->state);
	CHECK(hash_equal(&after, &again));
	if (way <= 1)
		arena_rollback(arena, mark);
}

/* ---- snapshots that are written in steps ---- */

static struct snapshot_writer *writer;
static uint8_t file[SNAPSHOT_MAX];
static size_t file_size;

static void file_begin(void)
{
	if (writer == NULL)
		writer = snapshot_writer_init(
			calloc(1, snapshot_writer_bytes(&state_limits_small)),
			script_state(0));
	snapshot_begin(writer);
	file_size = 0;
}

static void file_step(size_t bytes)
{
	snapshot_step(writer, bytes);

	struct view piece = snapshot_take(writer);
	CHECK(file_size + piece.size <= SNAPSHOT_MAX);
	memcpy(file + file_size, piece.data, piece.size);
	file_size += piece.size;
}

/* Load the complete file into the second state. */
static void file_load(const struct hash *root)
{
	CHECK(snapshot_status(writer) == SNAPSHOT_COMPLETE);
	snapshot_abandon(writer);

	enum err err = state_load(script_state(1), script_genesis(),
		view_of(file, file_size), root);
	CHECK(err == ERR_OK);
}

void fuzz_snapshot_steps(struct view bytes)
{
	enum { BLOCK_BYTES = 24 };
	static struct script script;
	struct state *state = script_state(0);
	struct savepoint start = savepoint_take(state);
	size_t at = bytes.size / 2;

	script_start(&script, state);
	script_run(&script, view_of(bytes.data, at));
	struct hash root = state_root(state);
	struct hash before = script_fingerprint(state);

	file_begin();
	while (snapshot_status(writer) == SNAPSHOT_WRITING) {
		if (at + BLOCK_BYTES <= bytes.size)
			run_block(
				&script, view_of(bytes.data + at, BLOCK_BYTES));
		at += BLOCK_BYTES;
		file_step(1 + bytes.size % 8 * 40);
	}

	file_load(&root);
	struct hash after = script_fingerprint(script_state(1));
	CHECK(hash_equal(&before, &after));
	savepoint_restore(state, &start);
}

/* Execute a block on the first state, and on a twin that starts from its
 * snapshot. The whole snapshot is written after the block, so it is false if
 * the block has changed anything without a note. */
static void run_twins(struct script *script, struct view bytes)
{
	static struct script twin;
	struct state *state = script->state;
	struct hash root = state_root(state);
	arena_mark mark = arena_now(state_arena(state));

	twin = *script;
	twin.state = script_state(1);
	file_begin();
	script_run_block(script, bytes);
	snapshot_after_block(state, mark);
	while (snapshot_status(writer) == SNAPSHOT_WRITING)
		file_step(SNAPSHOT_READ_MIN);
	file_load(&root);

	script_run_block(&twin, bytes);
	struct hash own = script_fingerprint(state);
	struct hash other = script_fingerprint(twin.state);
	CHECK(hash_equal(&own, &other));
	CHECK(hash_equal(&script->receipts, &twin.receipts));
}

void fuzz_twins(struct view bytes)
{
	enum { BLOCK_BYTES = 32 };
	static struct script script;
	struct state *state = script_state(0);
	struct savepoint start = savepoint_take(state);

	script_start(&script, state);
	for (size_t at = 0; at + BLOCK_BYTES <= bytes.size; at += BLOCK_BYTES) {
		arena_mark mark = arena_now(state_arena(state));

		run_twins(&script, view_of(bytes.data + at, BLOCK_BYTES));
		if (bytes.data[at + 1] % 8 == 0)
			arena_rollback(state_arena(state), mark);
	}
	savepoint_restore(state, &start);
}
