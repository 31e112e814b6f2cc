/* service/replay.c -- execute final blocks again. */
#include "service/replay.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "contract/snapshot.h"
#include "service/memory.h"

enum {
	JOURNAL_BYTES = CHAIN_JOURNAL_BYTES_MIN,
	MORE_MAX = REPLAY_TRANSITIONS_MAX - TRANSITIONS_MAX,
};

/* Round up to a size after which any type is aligned. */
static size_t aligned(size_t size)
{
	return (size + 63) / 64 * 64;
}

static size_t state_size(void)
{
	return aligned(state_bytes(&state_limits_default));
}

static size_t memory_size(void)
{
	return state_size() + JOURNAL_BYTES + chain_bytes();
}

enum err replay_open(
	struct replay *replay, const struct genesis *genesis, unsigned chain)
{
	const struct state_limits *limits = &state_limits_default;
	uint8_t *memory = memory_new(memory_size());
	uint8_t *journal = memory + state_size();
	replay->genesis = genesis;
	replay->memory = memory;
	replay->transitions.more =
		memory_new(MORE_MAX * sizeof(struct transition));
	replay->transitions.more_max = MORE_MAX;
	arena_init(
		&replay->arena, memory, state_size(), journal, JOURNAL_BYTES);
	enum err err =
		state_init(&replay->state, &replay->arena, limits, genesis);
	if (err != ERR_OK)
		return err;

	memory_expect_state(replay->state);
	replay->chain = chain_init(journal + JOURNAL_BYTES, replay->state,
		genesis, (uint8_t)chain);
	return ERR_OK;
}

void replay_close(struct replay *replay)
{
	memory_free(replay->memory, memory_size());
	memory_free(
		replay->transitions.more, MORE_MAX * sizeof(struct transition));
	memset(replay, 0, sizeof(*replay));
}

static void set_head(struct replay *replay, const struct block_ref *block)
{
	struct view header = block->header_bytes;
	CHECK(header.size <= sizeof(replay->head_bytes));
	memmove(replay->head_bytes, header.data, header.size);
	enum err err = block_open_header(&replay->head,
		view_of(replay->head_bytes, header.size), &block->signature,
		&replay->genesis->network);
	CHECK(err == ERR_OK);
}

/* The state is now that after this block. */
static void continue_after(struct replay *replay, const struct block_ref *head)
{
	struct chain_tip tip = {
		.height = head->header.height,
		.hash = head->hash,
		.time = (time_ms)head->header.time,
	};

	chain_reset(replay->chain, tip);
	memset(&replay->recent, 0, sizeof(replay->recent));
	set_head(replay, head);
}

enum err replay_restore(struct replay *replay, const struct block_ref *head,
	struct view snapshot)
{
	enum err err = state_load(replay->state, replay->genesis, snapshot,
		&head->header.state_root);

	if (err == ERR_OK)
		continue_after(replay, head);
	return err;
}

enum err replay_restore_from(struct replay *replay,
	const struct block_ref *head, uint64_t size,
	enum err (*read)(const void *context, uint8_t *out, size_t size,
		uint64_t offset),
	const void *context)
{
	uint8_t room[SNAPSHOT_READ_MIN];
	struct snapshot_loader loader;
	enum err err = ERR_BUSY;

	snapshot_load_begin(&loader, replay->state, replay->genesis, size,
		&head->header.state_root);
	while (err == ERR_BUSY) {
		uint64_t left = size - loader.offset;
		size_t part = left < sizeof(room) ? (size_t)left : sizeof(room);

		enum err failure = read(context, room, part, loader.offset);
		if (failure != ERR_OK) {
			/* An empty snapshot fails, and leaves the genesis. */
			err = replay_restore(replay, head, view_of(room, 0));
			CHECK(err != ERR_OK);
			return failure;
		}
		err = snapshot_load_step(&loader, view_of(room, part));
	}

	if (err == ERR_OK)
		continue_after(replay, head);
	return err;
}

static enum err execute(struct replay *replay, const struct block_ref *block)
{
	struct record_node proposer;
	if (!state_node(replay->state, &block->header.proposer, &proposer) ||
		proposer.role != 2)
		return ERR_ROLE;
	memory_release(view_of(replay->transitions.more,
		(transitions_stored(&replay->transitions) -
			replay->transitions.count) *
			sizeof(struct transition)));
	replay->transitions.count = replay->transitions.lost = 0;
	enum err err =
		chain_connect(replay->chain, block, &replay->transitions);
	if (err != ERR_OK)
		return err;
	chain_set_final(replay->chain, block->header.height);
	set_head(replay, block);
	return ERR_OK;
}

static void report_violation(
	struct replay *replay, char alarm[REPLAY_ALARM_MAX])
{
	struct record_reservation record;
	char fix[160] = "";

	if (state_reservation(replay->state, &replay->violation.id, &record))
		snprintf(fix, sizeof(fix),
			" at %.*s/%.*s. Check this reservation with the port, "
			"and cancel it if it is wrong",
			(int)record.port.size, (const char *)record.port.data,
			(int)record.pad.size, (const char *)record.pad.data);
	snprintf(alarm, REPLAY_ALARM_MAX,
		"block %llu breaks invariant %s%s. Clearances continue",
		(unsigned long long)replay->head.header.height,
		replay->violation.what, fix);
	violation_mute(&replay->violation);
}

enum err replay_block(struct replay *replay, struct view bytes,
	struct block_ref *block, char alarm[REPLAY_ALARM_MAX])
{
	char hash[2 * HASH_SIZE + 1], proposer[2 * KEY_SIZE + 1];
	const char *what = NULL;

	alarm[0] = '\0';
	enum err err = block_open(block, bytes, &replay->genesis->network);
	if (err != ERR_OK) {
		snprintf(alarm, REPLAY_ALARM_MAX,
			"cannot decode or verify a final block: %s",
			err_text(err));
		return err;
	}

	err = execute(replay, block);
	if (err == ERR_VERSION)
		snprintf(alarm, REPLAY_ALARM_MAX,
			"with block %llu the ledger has a protocol version "
			"that this release does not support. Install a newer "
			"one",
			(unsigned long long)block->header.height);
	else if (err != ERR_OK)
		what = err == ERR_ROLE
			       ? "its proposer is not allowed to propose blocks"
			       : err_text(err);
	else if (violation_in_block(&replay->recent, replay->state, block,
			 &replay->transitions, &replay->violation))
		report_violation(replay, alarm);

	if (what != NULL)
		snprintf(alarm, REPLAY_ALARM_MAX,
			"block %llu (%.10s) by %.10s failed verification: %s. "
			"Stop granting clearances, and compare the nodes' "
			"releases",
			(unsigned long long)block->header.height,
			hex_encode(hash, view_of(&block->hash, HASH_SIZE)),
			hex_encode(proposer,
				view_of(&block->header.proposer, KEY_SIZE)),
			what);
	return err;
}

time_ms replay_next_time(const struct replay *replay, time_ms now)
{
	time_ms last = state_time(replay->state);

	return now > last ? now : last + 1;
}

arena_mark replay_try_begin(struct replay *replay, time_ms now)
{
	arena_mark mark = arena_now(state_arena(replay->state));

	contract_begin(
		replay->state, state_height(replay->state) + 1, now, NULL);
	return mark;
}

size_t replay_try_execute(struct replay *replay, const struct tx_view *tx,
	uint8_t receipt[RECEIPT_SCRATCH], struct transitions *transitions)
{
	uint8_t scratch[RECEIPT_SCRATCH];
	struct receipt made;
	bool member_free = false;

	bool is_new = contract_execute(replay->state, tx, 0, &member_free,
		&made, scratch, transitions);
	return is_new ? receipt_encode(receipt, RECEIPT_SCRATCH, &made) : 0;
}

void replay_try_end(struct replay *replay, arena_mark mark)
{
	arena_rollback(state_arena(replay->state), mark);
}

size_t replay_try(struct replay *replay, const struct tx_view *tx, time_ms now,
	uint8_t receipt[RECEIPT_SCRATCH])
{
	arena_mark mark = replay_try_begin(replay, now);
	size_t size = replay_try_execute(replay, tx, receipt, NULL);

	replay_try_end(replay, mark);
	return size;
}
