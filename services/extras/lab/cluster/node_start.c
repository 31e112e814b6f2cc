/* lab/cluster/node_start.c -- starts a node from its durable data. */
#include "node_start.h"

#include <string.h>

#include "base/check.h"
#include "lab/faults/fault_crash.h"
#include "node_client.h"
#include "node_dispatch.h"
#include "node_events.h"
#include "lab/world/pages.h"
#include "lab/world/registry.h"
#include "replica/restore.h"
#include "lab/world/world.h"

/* Return zeroed memory for a new replica. The previous replica's memory is
 * reused if it is large enough. */
static void *fresh_memory(struct sim_node *node, size_t size)
{
	if (node->memory_size >= size) {
		pages_clear(node->memory, node->memory_size);
		return node->memory;
	}
	pages_free(node->memory, node->memory_size);
	node->memory = pages_new(size);
	node->memory_size = size;
	return node->memory;
}

/* Return the final height that the index has, as services/node/io/open.c
 * does. If the log has another block there, the index is ignored. */
static uint64_t find_final_height(
	const struct sim_world *world, const struct sim_node *node)
{
	uint64_t height = node->durable_final;
	if (height > node->disk.durable.tip)
		height = node->disk.durable.tip;
	const struct sim_block *block = disk_durable(&node->disk, height);
	/* A Byzantine node can be ahead of the checker's chain. */
	bool is_final = block != NULL && height <= world->checker.final_tip &&
			block == world->checker.final[height];
	return is_final ? height : 0;
}

static struct replica *fresh_replica(
	struct sim_world *world, struct sim_node *node)
{
	bool is_eager =
		is_byzantine(world, node->number) && world->lies.are_eager;
	struct replica_config config = {
		.engine = world->options->engine,
		.genesis = world->setup->genesis,
		.self = node->self,
		.limits = world->limits,
		.election_ms = world->election_ms / (is_eager ? 2 : 1),
		.heartbeat_ms = world->heartbeat_ms,
		.skew_ms = SKEW_MS,
		.distant_ms = world->site_nodes > 0 ? REPLICA_DISTANT_MS : 0,
		.mesh = world->mesh,
		/* A Byzantine node signs anything. */
		.ignores_rollback =
			is_byzantine(world, node->number) || node->is_unguarded,
		.disk.base = node->disk.durable.base,
		.disk.tip = node->disk.durable.tip,
		.disk.lost_height = disk_reported_lost(&node->disk),
		.disk.final_height = find_final_height(world, node),
		.disk.must_recover = node->disk.durable.must_recover,
		.disk.restored = node->restored,
		.disk.record = view_of(node->disk.durable.record,
			node->disk.durable.record_size),
	};

	struct replica *replica = NULL;
	void *memory = fresh_memory(node, replica_bytes(&config));
	enum err err = replica_init(&replica, memory, &config);
	CHECK(err == ERR_OK);
	return replica;
}

/* Return the newest snapshot at or below the log's tip, or NULL. With the whole
 * log, the node has sometimes lost its snapshots. */
static const struct sim_snapshot *boot_snapshot(
	struct sim_world *world, struct sim_node *node)
{
	const struct sim_disk *disk = &node->disk;

	for (size_t i = 0; i < DISK_SNAPSHOTS_MAX && disk->snapshots[i]; i++) {
		uint64_t height = disk->snapshots[i]->block->ref.header.height;
		if (height > disk->durable.tip)
			continue;
		if (disk->durable.base == 0 && world_chance(world, 500))
			return NULL;
		return disk->snapshots[i];
	}
	return NULL;
}

/* True if a snapshot is above the log's tip: the log was damaged, or the node
 * crashed before it emptied the log for that snapshot. */
static bool has_later_snapshot(const struct sim_disk *disk)
{
	return disk->snapshots[0] &&
	       disk->snapshots[0]->block->ref.header.height > disk->durable.tip;
}

static struct restore_verdict restore_snapshot(
	struct sim_world *world, struct sim_node *node)
{
	const struct sim_snapshot *snapshot = boot_snapshot(world, node);

	node->replica = fresh_replica(world, node);
	node->final = 0;
	if (!snapshot)
		return replica_restore_snapshot(node->replica, NULL);

	const struct block_ref *block = &snapshot->block->ref;
	const struct sim_block *logged =
		disk_durable(&node->disk, block->header.height);
	struct stored_snapshot stored = {
		.header = block->header_bytes,
		.signature = block->signature,
		.size = snapshot->bytes.size,
		.logged = logged ? &logged->ref.hash : NULL,
	};
	struct restore_verdict verdict =
		replica_restore_snapshot(node->replica, &stored);
	while (verdict.action == RESTORE_LOAD)
		verdict = replica_restore_state(node->replica, &stored,
			sim_snapshot_from(
				snapshot, replica_load_offset(node->replica)));

	node->final = replica_final(node->replica);
	check_snapshot(world, node, snapshot->block);
	return verdict;
}

/* Before the start, no snapshot ends: its block is not known to be final. */
static void write_slice(struct sim_world *world, struct sim_node *node)
{
	struct replica_event event = {.type = REPLICA_EVENT_SNAPSHOT};
	struct replica_effects *effects = &world->effects;

	replica_step(node->replica, &event, effects);
	for (size_t i = 0; i < effects->count; i++) {
		CHECK(effects->items[i].type == REPLICA_EFFECT_SNAPSHOT_PART);
		node_write_part(world, node, &effects->items[i]);
	}
}

static struct restore_verdict replay(
	struct sim_world *world, struct sim_node *node)
{
	struct restore_verdict verdict = restore_snapshot(world, node);

	while (verdict.action == RESTORE_READ) {
		const struct sim_block *block =
			disk_durable(&node->disk, verdict.height);
		verdict = replica_restore_block(
			node->replica, ERR_OK, block->ref.bytes, NULL);
		block = verdict.err == ERR_OK
				? registry_block(world, &block->ref)
				: NULL;
		if (block)
			disk_list(&node->disk, block);
		write_slice(world, node);
	}
	return verdict;
}

/* Change the log as the replica has decided. False: no simulated fault explains
 * that verdict. An invalid block is a Byzantine node's, or one of a new engine
 * whose first record was lost. */
static bool obey(struct sim_world *world, struct sim_node *node,
	const struct restore_verdict *verdict)
{
	bool is_explained = world->lies.count > 0 || verdict->err == ERR_ROLE;

	if (verdict->action == RESTORE_RESET)
		disk_empty_log(&node->disk, verdict->height);
	else if (verdict->action == RESTORE_CLEAR &&
		 has_later_snapshot(&node->disk))
		disk_discard_log(&node->disk);
	else if (verdict->action == RESTORE_TRUNCATE && is_explained)
		disk_forget(&node->disk, verdict->height - 1);
	else if (verdict->action == RESTORE_DISCARD && is_explained)
		disk_truncate(&node->disk, verdict->height - 1);
	else
		return false;
	return true;
}

static void restore(struct sim_world *world, struct sim_node *node)
{
	struct restore_verdict verdict = replay(world, node);

	while (obey(world, node, &verdict))
		verdict = replay(world, node);
	if (verdict.action != RESTORE_DONE)
		world_fail(world, RESULT_WRONG,
			"node %u: its own disk is refused at height %llu: %s",
			node->number, (unsigned long long)verdict.height,
			err_name(verdict.err));
}

void node_start(struct sim_world *world, struct sim_node *node)
{
	CHECK(!node->up);

	node->must_restart = false;
	node->up = true;
	node->stopped_us = 0;
	node->started_before_us = node->started_us;
	node->started_us = world->now_us;
	node->incarnation++;

	node->build_planned = false;
	node->fetch_task = 0;
	node->slice_planned = false;
	node->waiter_count = 0;
	node->read_count = 0;
	memset(&node->status, 0, sizeof(node->status));

	restore(world, node);
	struct disk_image *disk = &node->disk.durable;
	world_note(world, node, NOTE_START, disk->tip, disk->base,
		disk->record_size);

	if (world->result != RESULT_PASSED)
		return;

	if (replica_is_rolled_back(node->replica)) {
		/* The log lacks blocks from before a change of the engine. */
		fault_lose_disk(world, node, false);
		node_start(world, node);
		return;
	}

	node_step(world, node,
		&(struct replica_event){.type = REPLICA_EVENT_START});
	node_load_certificates(world, node);
	node_resubmit(world, node);
}

void node_restart(struct sim_world *world, struct sim_node *node)
{
	uint64_t height = node->restart_height;
	node_crash(world, node, true);
	disk_truncate(&node->disk, height);
	node_start(world, node);
}
