/* lab/cluster/files.h -- a node's log as the released program keeps it:
 * store/block_log.c and the jobs of node/io/log_writer.c, on a disk in memory
 * that can lose power.
 *
 * After each sync, these files must have the same content as the images of
 * disk.h. After a crash, the files decide what is left.
 */
#ifndef PERCH_LAB_CLUSTER_FILES_H
#define PERCH_LAB_CLUSTER_FILES_H

#include "consensus/engine.h"

#ifdef __wasm__
enum { FILES_EXIST = false };
#else
enum { FILES_EXIST = true };
#endif

struct files;

/* Content of the log. It has the blocks at the heights (base, tip]. */
struct files_state {
	uint64_t base, tip, lost_tip;
	bool must_recover;
	size_t record_size;
	uint8_t record[ENGINE_RECORD_MAX];
};

struct files *files_new(void);
void files_free(struct files *files);
/* Start with the disk of a new network. The seed decides every power cut. */
void files_begin(struct files *files, uint64_t seed);

/* ---- writes, which wait until files_finish_save runs them ---- */

void files_save(struct files *files, struct view record,
	const struct engine_block *blocks, size_t count);
void files_cut(struct files *files, uint64_t height);
void files_reset(struct files *files, uint64_t height);
void files_recovered(struct files *files);
/* Run the pending writes up to the end of the oldest save. */
void files_finish_save(struct files *files);

/* ---- calls that need a stopped node ---- */

/* Crash while the pending writes run, at a random point. With `kept_all`,
 * finish them first. */
void files_crash(struct files *files, bool kept_all);
/* Repair the log as if the record after `height` were damaged. */
void files_damage(struct files *files, uint64_t height);
/* Keep only the blocks up to `height`, for a node that restarts with them. */
void files_truncate(struct files *files, uint64_t height);
/* Remove the blocks above `height`, which the node never executed. */
void files_forget(struct files *files, uint64_t height);
/* Empty the log because a fetched state is above it. The log continues after
 * `height`. */
void files_empty_log(struct files *files, uint64_t height);
/* Remove all blocks, and record them as lost. */
void files_discard_log(struct files *files);
/* Replace the disk by an empty one or, with `back_up`, by the last backup. */
void files_lose(struct files *files, bool back_up);

/* ---- calls for running and stopped nodes ---- */

void files_compact(struct files *files, uint64_t height);
void files_back_up(struct files *files);
void files_state_read(const struct files *files, struct files_state *out);
bool files_have_block(struct files *files, uint64_t height, struct view block);

#endif
