/* replica/saves.h -- when a write to the log counts as done.
 *
 * A node writes blocks to its log while their signatures are verified. The
 * engine gets its EVENT_SAVED when both are done, for this write and all
 * earlier ones. Only then this node acknowledges the blocks or signs them.
 */
#ifndef PERCH_REPLICA_SAVES_H
#define PERCH_REPLICA_SAVES_H

#include "replica/replica.h"

enum {
	SAVES_PENDING_MAX = 1024, /* maximum of writes that are not done */
	SAVES_BLOCKS_MAX = 64,    /* maximum of blocks that one step saves */
};

/* A write to the log (REPLICA_EFFECT_SAVE) that is not done yet. */
struct pending_save {
	uint64_t height;   /* height of the first block to write; 0: none */
	size_t unverified; /* blocks whose signatures are being verified */
	bool is_refused;   /* its blocks were invalid, and were dropped */
};

struct saves {
	uint64_t last;     /* number of the last REPLICA_EFFECT_SAVE */
	uint64_t done;     /* the writes up to this one are reported as done */
	uint64_t durable;  /* the writes up to this one are durable */
	size_t unverified; /* unverified blocks of all pending writes */
	struct pending_save pending[SAVES_PENDING_MAX];

	/* The blocks that this step saves, until they are executed. */
	size_t block_count;
	struct engine_block blocks[SAVES_BLOCKS_MAX];
	bool is_reverted[SAVES_BLOCKS_MAX]; /* later in this step */
};

/* Return room for the blocks of the next write. */
struct engine_block *saves_room(struct saves *saves, size_t count);
/* Request the next write: a record, which may be empty, and blocks from
 * saves_room. */
void saves_add(struct saves *saves, struct view record,
	const struct engine_block *blocks, size_t count,
	struct replica_effects *out);
/* Remove the blocks above `height` from the log, because they are invalid. */
void saves_truncate(
	struct saves *saves, uint64_t height, struct replica_effects *out);
/* True if this node writes or verifies more slowly than others send blocks. */
bool saves_are_full(const struct saves *saves);
/* Add a REPLICA_EFFECT_VERIFY for each write of this list that needs one. */
void saves_request_verify(struct saves *saves, struct replica_effects *out);
/* Note the end of a REPLICA_EFFECT_VERIFY. False: its blocks have left the log
 * meanwhile, so the result does not matter. */
bool saves_verified(struct saves *saves, uint64_t task);
/* Note that the writes up to this one are durable. */
void saves_durable(struct saves *saves, uint64_t task);
/* True if the oldest pending write is durable and verified. */
bool saves_have_done(const struct saves *saves);
/* Remove the oldest pending writes, as far as they are durable and verified.
 * Return the number of the last removed write, or 0. */
uint64_t saves_take_done(struct saves *saves);
/* Note that the blocks above `height` need not be executed any more. */
void saves_revert(struct saves *saves, uint64_t height);
/* True if a later effect of the same step replaces or reverts this block. */
bool saves_is_replaced(const struct saves *saves, size_t at);
/* Return the index of the first block to execute on this tip, or block_count if
 * there is none. */
size_t saves_first_above(const struct saves *saves, uint64_t tip);
/* Free the room of this step's blocks. They stay readable until saves_room is
 * called. */
void saves_forget_blocks(struct saves *saves);

#endif
