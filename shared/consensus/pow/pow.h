/* consensus/pow/pow.h -- functions that the files of the engine `pow` share.
 *
 * All of them work on one state (state.h). None of them reads a clock or sends
 * anything: they append effects to a list, which the node carries out.
 */
#ifndef PERCH_CONSENSUS_POW_POW_H
#define PERCH_CONSENSUS_POW_POW_H

#include "consensus/pow/state.h"

/* ---- header.c: checking headers ---- */

/* Check a header and add it to the tree. Return its entry, even if it was there
 * before; 0: refused, or too far ahead. `slot`: the peer that sent the header
 * and is blamed for a fault; -1: this node's own block. */
pow_index pow_accept_header(struct pow *pow, struct effects *out,
	const struct engine_block *block, int slot);
/* True if the block's time is further ahead of this node's clock than clocks
 * may differ. The chain must not go through it yet. But a block that was on the
 * chain before the clock was set back stays there. */
static inline bool pow_is_early(
	const struct pow *pow, const struct pow_entry *entry)
{
	return !entry->logged &&
	       entry->block.time > pow->wall + pow->config.skew_ms;
}
/* True if the chain is allowed to go through this block. */
static inline bool pow_is_open(
	const struct pow *pow, const struct pow_entry *entry)
{
	return !entry->dead && !entry->invalid && !pow_is_early(pow, entry);
}

/* ---- chain.c: choosing, connecting and removing blocks ---- */

/* Put a new body in the body store (body_store.h), if there is room. */
void pow_keep_body(struct pow *pow, struct effects *out, pow_index at,
	const struct engine_block *block);
/* Take the next step towards the best chain. */
void pow_advance(struct pow *pow, struct effects *out);
void pow_connected(
	struct pow *pow, struct effects *out, const struct event *event);
void pow_drop_body(struct pow *pow, struct effects *out, pow_index at);
/* Remove a limited number of blocks that can never join the chain any more. */
void pow_sweep(struct pow *pow, struct effects *out);
/* Mark all branches that the certified block excludes, so that they are
 * removed. Call this whenever the certified block changes. */
void pow_mark_dead(struct pow *pow);
/* Return the block with the most total work, even if its body is missing. */
pow_index pow_best_header(const struct pow *pow);

/* ---- fetch.c: requesting blocks ---- */

void pow_fetch(struct pow *pow, struct effects *out);
/* Give up requests that were not answered in time. */
void pow_expire(struct pow *pow, struct effects *out);
/* Ask peers for the headers between the known ones and those they announced. */
void pow_request_headers(struct pow *pow, struct effects *out);

/* ---- message.c: sending and receiving ---- */

void pow_receive(
	struct pow *pow, struct effects *out, const struct event *event);
/* Announce the tip to all peers, or only to peers that may not have it. */
void pow_announce_tip(struct pow *pow, struct effects *out, bool all);
void pow_send(struct pow *pow, struct effects *out, int slot,
	const struct pow_message *message);

/* ---- peer.c: members, faults and rate limits ---- */

int pow_peer_slot(struct pow *pow, const struct key *key); /* -1: table full */
void pow_follow_members(struct pow *pow);
bool pow_is_voter(const struct pow *pow, const struct key *key);
void pow_fault(struct pow *pow, struct effects *out, int slot,
	enum engine_fault fault, uint64_t height, const struct hash *hash);
/* Count a message from a peer, or blocks sent to a peer. Return false if there
 * were too many in this second. */
bool pow_count_message(struct pow *pow, struct effects *out, int slot);
bool pow_count_served(
	struct pow *pow, struct effects *out, int slot, size_t count);
/* False: this node has requested so many blocks and headers from the peer in
 * this second that the peer would refuse more. */
bool pow_may_request(struct pow *pow, int slot);

/* ---- votes.c: the two rounds of votes ---- */

/* True if the chain goes through this block, or if it is the genesis. */
bool pow_is_on_chain(const struct pow *pow, const struct pow_checkpoint *block);
/* Return the highest block that a quorum has prevoted. The chain must go
 * through it. 0: it is not here. */
pow_index pow_required_block(const struct pow *pow);
/* Return the highest block that a quorum has prevoted, even if its body is
 * missing. The best chain of headers must go through it. */
pow_index pow_required_header(const struct pow *pow);
/* Accept that a quorum has prevoted this block. */
void pow_justify(struct pow *pow, struct effects *out, uint64_t height,
	const struct hash *hash);
/* Make later votes build on the certified block, unless a quorum has prevoted a
 * higher block that descends from it. */
void pow_justify_final(struct pow *pow);
/* Prevote the next block that is deep enough below the tip. */
void pow_prevote(struct pow *pow, struct effects *out);
/* Send this node's prevote once it is on disk, and sign the block that a
 * quorum has prevoted. */
void pow_vote(struct pow *pow, struct effects *out);
/* Send this node's last prevote and signature again, in case they were
 * lost. */
void pow_vote_again(struct pow *pow, struct effects *out);
/* Handle EVENT_RECOVERED: let this node vote again. */
void pow_recovered(struct pow *pow, struct effects *out);
/* Return a height above which no block that this node signed can be final. */
uint64_t pow_signed_height(const struct pow *pow);

/* ---- checkpoint.c: the record and final blocks ---- */

/* Save the engine's record. Return the task of this EFFECT_SAVE. */
uint64_t pow_save_record(struct pow *pow, struct effects *out);
/* Restore the state from the record. Return the final height in the record. The
 * log may be shorter, after a repair. */
uint64_t pow_read_record(struct pow *pow, struct view record);
void pow_certified(struct pow *pow, struct effects *out, uint64_t height,
	const struct hash *hash);
/* Remove the blocks above `height` from the log, and restart the node. */
void pow_replay(struct pow *pow, struct effects *out, uint64_t height);
/* Note that a peer's chain does not go through the root of this tree. */
void pow_note_deep_fork(struct pow *pow);
/* Make the certified block final, if it is on the chain and saved. */
void pow_finalise(struct pow *pow, struct effects *out);

/* ---- read.c: reads that a quorum confirms ---- */

void pow_on_read(struct pow *pow, struct effects *out, int slot,
	const struct pow_message *message);
void pow_on_read_reply(struct pow *pow, struct effects *out, int slot,
	const struct pow_message *message);
/* Ask the voters, answer confirmed reads, and fail reads that took too long. */
void pow_update_reads(struct pow *pow, struct effects *out);

/* ---- invariants.c ---- */

bool pow_is_consistent(const void *state);

#endif
