/* replica/snapshots.c -- see snapshots.h. */
#include "replica/snapshots.h"

#include <string.h>

#include "base/check.h"
#include "replica/replica_state.h"

void kept_header_set(struct kept_header *kept, const struct block_ref *block,
	const struct hash *network)
{
	struct view header = block->header_bytes;

	CHECK(header.size <= sizeof(kept->bytes));
	memcpy(kept->bytes, header.data, header.size);
	enum err err = block_open_header(&kept->ref,
		view_of(kept->bytes, header.size), &block->signature, network);
	CHECK(err == ERR_OK); /* the block was opened before */
}

/* Return how many bytes of blocks must follow a snapshot of this size before
 * the next one. As in Ongaro's thesis, §5.1.2, they are in proportion: then
 * snapshots take a constant part of the time, and a start executes no more
 * bytes than it loads. Two nodes' snapshots can differ a little in size. With a
 * power of two, the nodes still take the next one at the same height. */
static uint64_t pause_after(const struct replica *replica, uint64_t size)
{
	uint64_t bytes = 1;

	if (size < replica->config.limits.snapshot_cheap_bytes)
		return 0;
	while (bytes <= size / 2)
		bytes *= 2;
	return bytes;
}

static void close_snapshot(struct snapshots *snapshots)
{
	if (snapshots->is_open)
		snapshot_abandon(snapshots->writer);
	snapshots->is_open = false;
}

bool replica_wants_to_snapshot(const struct replica *replica)
{
	const struct snapshots *snapshots = &replica->snapshots;

	return snapshots->is_open && !replica->halted &&
	       snapshot_status(snapshots->writer) == SNAPSHOT_WRITING;
}

/* True if an ordinary snapshot begins at this height. It replaces one that only
 * waits for its block to be final, as all do while a log is replayed. */
static bool is_due(const struct replica *replica, uint64_t height)
{
	const struct snapshots *snapshots = &replica->snapshots;
	uint64_t every = replica->config.limits.snapshot_every;
	bool is_busy = snapshots->is_open &&
		       (snapshots->begins_epoch ||
			       replica_wants_to_snapshot(replica) ||
			       snapshots->block.ref.header.height <=
				       replica->ledger.final);

	return every != 0 && height % every == 0 && !is_busy &&
	       snapshots->log_bytes >= snapshots->due_at;
}

void snapshots_after_block(
	struct replica *replica, const struct block_ref *block)
{
	struct snapshots *snapshots = &replica->snapshots;
	uint64_t height = block->header.height;
	/* Nodes that lack the earlier engine's blocks fetch the state here. */
	bool begins_epoch = state_epoch(replica->ledger.state).since == height;

	snapshots->log_bytes += block->bytes.size;
	if (snapshots->writer == NULL ||
		(!begins_epoch && !is_due(replica, height)))
		return;

	snapshots->is_open = true;
	snapshots->begins_epoch = begins_epoch;
	snapshots->size = 0;
	snapshots->begun_at = snapshots->log_bytes;
	kept_header_set(
		&snapshots->block, block, &replica->config.genesis->network);
	snapshot_begin(snapshots->writer);
	snapshots_write(replica, false);
}

void snapshots_after_revert(
	struct replica *replica, uint64_t height, uint64_t bytes)
{
	struct snapshots *snapshots = &replica->snapshots;

	snapshots->log_bytes -=
		bytes < snapshots->log_bytes ? bytes : snapshots->log_bytes;
	if (!snapshots->is_open || snapshots->block.ref.header.height <= height)
		return;
	close_snapshot(snapshots);
	snapshots->due_at = 0;
}

void snapshots_before_load(struct replica *replica, uint64_t size)
{
	struct snapshots *snapshots = &replica->snapshots;

	close_snapshot(snapshots);
	snapshots->due_at = snapshots->log_bytes + pause_after(replica, size);
}

void snapshots_write(struct replica *replica, bool gives_up)
{
	struct snapshots *snapshots = &replica->snapshots;

	if (gives_up)
		close_snapshot(snapshots);
	else if (replica_wants_to_snapshot(replica))
		snapshot_step(snapshots->writer,
			replica->config.limits.snapshot_slice_bytes);
}

void snapshots_report(struct replica *replica, struct replica_effects *out)
{
	struct snapshots *snapshots = &replica->snapshots;
	uint64_t height = snapshots->block.ref.header.height;

	if (snapshots->is_open &&
		snapshot_status(snapshots->writer) == SNAPSHOT_FAILED)
		close_snapshot(snapshots);
	if (!snapshots->is_open)
		return;

	struct view bytes = snapshot_take(snapshots->writer);
	if (bytes.size > 0) {
		struct replica_effect *part =
			replica_effects_add(out, REPLICA_EFFECT_SNAPSHOT_PART);
		part->height = height;
		part->offset = snapshots->size;
		part->bytes = bytes;
		snapshots->size += bytes.size;
		snapshots->due_at = snapshots->begun_at +
				    pause_after(replica, snapshots->size);
	}

	if (snapshot_status(snapshots->writer) != SNAPSHOT_COMPLETE ||
		height > replica->ledger.final)
		return;
	struct replica_effect *end =
		replica_effects_add(out, REPLICA_EFFECT_SNAPSHOT);
	end->height = height;
	end->block = snapshots->block.ref;
	/* The writer stays SNAPSHOT_COMPLETE: the last part borrows from it. */
	snapshots->is_open = false;
}
