/* consensus/raft/log.h -- the log, and the record that is saved with it. */
#ifndef PERCH_CONSENSUS_RAFT_LOG_H
#define PERCH_CONSENSUS_RAFT_LOG_H

#include "consensus/raft/raft.h"

/* Restore the term, the vote and the promise from a saved record. */
void raft_read_record(struct raft *r, struct view record);
/* Return the highest block that a node with this record may have signed. */
uint64_t raft_record_signed(struct view record);
/* True if the record must be saved in this step, even without a block. */
bool raft_must_save_record(const struct raft *r);
void raft_save(struct raft *r, struct effects *out,
	const struct engine_block *blocks, size_t count);
bool raft_record_durable(const struct raft *r);
/* Read the term of a block. False: its engine field is invalid. */
bool raft_block_term(const struct engine_block *block, uint64_t *term);
/* Add a block's metadata to the log, at tip + 1. CHECKs its engine field. */
void raft_append_entry(struct raft *r, const struct engine_block *block);
/* Return the height up to which blocks are never replaced. */
uint64_t raft_locked_height(const struct raft *r);
/* Cut the log after `height`. False: promised or certified blocks would be
 * lost, or the terms or members there are no longer stored. */
bool raft_cut(struct raft *r, struct effects *out, uint64_t height);
/* If no block will follow the newest one, let it count as one of this term,
 * because the leader has it. */
void raft_renew_last(struct raft *r);

#endif
