/* port/view/restore.h -- notices that the nodes have lost final blocks,
 * because they were restored from a backup.
 *
 * The view then begins anew, like that of a controller that has just started.
 * The lost blocks still have their certificates, so an evaluator or a node can
 * go on sending them. They are older than every new block.
 */
#ifndef PERCH_PORT_VIEW_RESTORE_H
#define PERCH_PORT_VIEW_RESTORE_H

#include "beats.h"
#include "step.h"

enum {
	/* A majority knows a final block within this time. */
	RESTORE_SETTLE_MS = 1000,
	/* If it lacks such a block for so long, the block is lost. */
	RESTORE_LACK_MS = 3000,
	RESTORE_SKEW_MS = 5000, /* how far a new block's time can be ahead */
};

struct restore {
	/* The height that was known RESTORE_SETTLE_MS ago or earlier. `coming`
	 * is `settled` from `next_at`. */
	uint64_t settled, coming;
	time_ms next_at;
	time_ms lacked_at; /* since when the voters lack that block; 0: they do
			      not */
	uint64_t head;     /* the last height that they have named */
	time_ms lost_time; /* no block that is known to be lost is later */
};

/* Call this in each step, with the highest final block that is known. */
void restore_settle(struct restore *restore, uint64_t newest, time_ms now);
/* False if the answers to a heartbeat show that a final block is missing. */
bool restore_accepts_result(
	const struct step *step, const struct beat_result *result);
/* False if a certified block may be a lost one, or shows a restore. */
bool restore_accepts_block(
	const struct step *step, const struct port_block *block);
/* Warn, void all heights, and read the port again. `kept`: the height of a
 * block that the nodes have now; 0: none is known. */
void restore_begin_anew(const struct step *step, uint64_t kept);

#endif
