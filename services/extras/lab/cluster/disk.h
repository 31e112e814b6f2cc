/* lab/cluster/disk.h -- the disk of one node: what is written, and what is
 * durable.
 *
 * There are two images of the log and the vote. A write changes the first image
 * at once, and the second when its sync is done, in order. A crash keeps a
 * random number of the pending writes, from the oldest on, and sometimes tears
 * the next one. If there are real files (files.h) beside the images, they
 * decide what a crash leaves.
 */
#ifndef PERCH_LAB_CLUSTER_DISK_H
#define PERCH_LAB_CLUSTER_DISK_H

#include "base/random.h"
#include "block_store.h"
#include "files.h"

enum {
	DISK_RECORD_MAX = 256,
	DISK_SNAPSHOTS_MAX = 2,
	DISK_FILES_SECONDS = 60, /* longest run, in seconds, with real files */
};

/* One image of the log and the vote. The log has the blocks with heights in
 * (base, tip], as in store.h. */
struct disk_image {
	uint64_t base, tip;
	size_t room;
	const struct sim_block **blocks; /* index: height */
	size_t record_size;
	uint8_t record[DISK_RECORD_MAX];
	bool must_recover; /* the disk was lost, or is an old copy */
};

enum write_kind {
	WRITE_BLOCK,     /* replace all blocks from a height on by a new one */
	WRITE_RECORD,    /* write the vote */
	WRITE_CUT,       /* remove the blocks above `height` */
	WRITE_RESET,     /* empty the log, which continues after `height` */
	WRITE_RECOVERED, /* record that the node has recovered */
	WRITE_SYNC,      /* make all earlier writes durable */
};

struct disk_write {
	enum write_kind kind;
	uint64_t height;
	uint64_t task;
	const struct sim_block *block;
	size_t record_size;
	uint8_t record[DISK_RECORD_MAX];
};

struct sim_disk {
	struct disk_image written, durable;
	struct disk_write *writes; /* pending writes, oldest first */
	size_t write_count, write_room;
	bool keeps_old; /* planted bug: a block does not replace an old one */
	struct files *files; /* real log files; NULL: only the images */
	/* Highest block that the node acknowledged and then lost in a repair or
	 * with its disk. No block is missing if this is 0 or not above the
	 * tip. */
	uint64_t lost_tip;
	int64_t idle_us; /* time when all pending syncs are done */
	int64_t slow_us; /* time added to every sync of a slow disk */
	/* The durable snapshots, newest first. */
	const struct sim_snapshot *snapshots[DISK_SNAPSHOTS_MAX];
	/* The snapshot that is being written, or NULL. */
	const struct sim_snapshot *unsaved_snapshot;
	/* The last backup, with its snapshots. */
	struct disk_image backup;
	const struct sim_snapshot *backup_snapshots[DISK_SNAPSHOTS_MAX];
};

void disk_clear(struct sim_disk *disk);
/* Keep real files beside the images. Call this right after disk_clear. */
void disk_use_files(struct sim_disk *disk, uint64_t seed);
void disk_free(struct sim_disk *disk);

void disk_append(struct sim_disk *disk, const struct sim_block *block);
void disk_record(struct sim_disk *disk, struct view record);
/* Replace an unlisted copy of this block by the one that the store lists. */
void disk_list(struct sim_disk *disk, const struct sim_block *block);
/* Remove the blocks above `height`, which were never acknowledged. */
void disk_cut(struct sim_disk *disk, uint64_t height);
void disk_reset(struct sim_disk *disk, uint64_t height);
/* End a write of the engine, after disk_record and disk_append: plan the sync
 * that makes this record and these blocks durable. */
void disk_sync(struct sim_disk *disk, uint64_t task, struct view record,
	const struct engine_block *blocks, size_t count);
void disk_recovered(struct sim_disk *disk);

/* Finish the oldest sync, or return false if none is pending. `*voted` tells
 * whether a vote became durable. */
bool disk_finish_sync(struct sim_disk *disk, uint64_t *task, bool *voted);
size_t disk_pending_syncs(const struct sim_disk *disk);

/* Crash by a power failure. With `kept_all`, only the process crashes, and no
 * write is lost. Return the number of lost blocks. */
uint64_t disk_crash(
	struct sim_disk *disk, struct random *random, bool kept_all);

/* Return the block at this height, or NULL. */
const struct sim_block *disk_written(
	const struct sim_disk *disk, uint64_t height);
const struct sim_block *disk_durable(
	const struct sim_disk *disk, uint64_t height);
void disk_compact(struct sim_disk *disk, uint64_t height);
/* Store a durable snapshot. The disk keeps the newest two. */
void disk_add_snapshot(struct sim_disk *disk, const struct sim_snapshot *state);
const struct sim_snapshot *disk_snapshot(
	const struct sim_disk *disk, uint64_t height);
/* While the node is down: empty the disk. */
void disk_wipe(struct sim_disk *disk);
/* While the node is down: replace the disk by an empty one or, with `back_up`,
 * by the last backup. The node detects this and must recover. */
void disk_lose(struct sim_disk *disk, bool back_up);
void disk_back_up(struct sim_disk *disk);
/* While the node is down: empty the log, which continues after `height`. */
void disk_empty_log(struct sim_disk *disk, uint64_t height);
/* While the node is down: remove all blocks, and record them as lost. */
void disk_discard_log(struct sim_disk *disk);
/* While the node is down: remove the blocks above `height`, as after a damaged
 * record. The disk keeps the height that the node had acknowledged, as
 * store/block_log.h does. */
void disk_damage(struct sim_disk *disk, uint64_t height);
/* While the node is down: remove the blocks above `height`, because the replica
 * wants to restart without them (REPLICA_EFFECT_REPLAY). */
void disk_truncate(struct sim_disk *disk, uint64_t height);
/* While the node is down: remove the blocks above `height`, which it never
 * executed. */
void disk_forget(struct sim_disk *disk, uint64_t height);
/* Return the highest block that this node acknowledged and no longer has, or
 * 0. */
uint64_t disk_lost_tip(const struct sim_disk *disk);
/* Return the highest acknowledged block that the node's own files report as
 * missing, or 0. */
uint64_t disk_reported_lost(const struct sim_disk *disk);

#endif
