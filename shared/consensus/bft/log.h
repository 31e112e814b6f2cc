/* consensus/bft/log.h -- the log, the record on disk, and proposed blocks. */
#ifndef PERCH_CONSENSUS_BFT_LOG_H
#define PERCH_CONSENSUS_BFT_LOG_H

#include "consensus/bft/bft.h"

/* Decode the record of an earlier run. False: there is none. */
bool bft_read_record(struct bft_record *out, struct view record);
/* Return the highest block that this node may have signed. */
uint64_t bft_signed_height(const struct bft *b);
/* Return the same for a record on disk. */
uint64_t bft_record_signed(struct view record);
/* See struct engine_ops. */
bool bft_may_replace_signed(struct view record, const struct block_ref *block);
/* If a repair has removed final blocks from the log, persist that. Otherwise
 * the blocks that a peer sends in their place would count as final after the
 * next restart. */
void bft_save_gap(struct bft *b, struct effects *out);
void bft_save(struct bft *b, struct effects *out,
	const struct engine_block *blocks, size_t count);
/* Persist the round and the lock. True: this is done, and a vote may be sent.
 */
bool bft_store_record(struct bft *b, struct effects *out);
/* Return the round in which a block was first proposed, from its header. */
uint64_t bft_made_in(struct view engine_field);
/* True if a block was lost when all nodes restored a backup. */
bool bft_is_lost(const struct bft *b, uint64_t height, uint64_t made_in);
/* Add a block to the log in memory. */
void bft_append(struct bft *b, const struct block_ref *ref);
/* Return the first round of this height, as the block below says. No honest
 * member votes there in an earlier one. */
uint64_t bft_height_begins(const struct bft *b, uint64_t height);
struct bft_block *bft_find_block(const struct bft *b, const struct hash *hash);
/* Keep a block that was proposed. False: there is no room. */
bool bft_keep(
	struct bft *b, struct effects *out, const struct engine_block *block);
/* True if this block is the one above the final block in the log. */
bool bft_in_log(const struct bft *b, const struct hash *hash);
/* Remove all blocks above the final one from the log. */
void bft_cut(struct bft *b, struct effects *out);
/* After a restart, take the proposed block out of the log, but keep it. */
void bft_clear_top(struct bft *b, struct effects *out);
/* Write this block to the log as the newest one. True: it is on disk, and it is
 * valid. */
bool bft_load(struct bft *b, struct effects *out, const struct hash *hash);
/* Make the decided block final, if it is here. True: this was done. */
bool bft_finalise(struct bft *b, struct effects *out);
struct effect *bft_new_job(struct bft *b, enum effect_type type);
/* Cancel the latest job, if it is of this type. */
void bft_cancel(struct bft *b, struct effects *out, enum effect_type type);

#endif
