/* consensus/bft/bft.h -- the functions that the files of this engine share.
 *
 * engine.c receives each event, and then calls bft_advance, which applies the
 * rules of the algorithm until none changes anything.
 */
#ifndef PERCH_CONSENSUS_BFT_BFT_H
#define PERCH_CONSENSUS_BFT_BFT_H

#include "consensus/bft/state.h"
#include "gen/peer.h"

enum bft_kind {
	BFT_STATE = 1,
	BFT_PROPOSAL,
	BFT_WANT,
	BFT_BODY,
	BFT_GET,
	BFT_BLOCKS,
	BFT_SNAPSHOT,
	BFT_READ,
	BFT_READ_REPLY,
};

/* ---- members.c ---- */

/* Replace the members. Keep what is known about those that stay. */
void bft_set_members(
	struct bft *b, const struct engine_member *list, size_t count);
/* Return the index of a member, or member_count. */
size_t bft_find(const struct bft *b, const struct key *key);
bool bft_is_voter(const struct bft *b, size_t member);
/* True if the voters in this mask decide. Any two quorums share more voters
 * than may lie. */
bool bft_is_quorum(const struct bft *b, uint32_t mask);
/* True if this mask has more voters than may lie. */
bool bft_has_honest(const struct bft *b, uint32_t mask);
/* Return the member that proposes in this round. */
size_t bft_proposer(const struct bft *b, uint64_t height, uint64_t round);
/* True if this node's votes count at the present height. */
bool bft_may_vote(const struct bft *b);
/* Note that a member has reached this point, unless it is known to be further.
 * nil: its votes for no block in this round. */
void bft_note(struct bft *b, size_t member, uint64_t height, uint64_t round,
	enum bft_step step, uint8_t nil);

/* True if a quorum was heard from lately, so that blocks can be decided. */
bool bft_has_quorum(const struct bft *b);
/* Return the highest round of this height that an honest member has reached, or
 * 0. */
uint64_t bft_reached_round(const struct bft *b, uint64_t height);

/* ---- votes.c ---- */

/* Return the votes of a round, or NULL. */
struct bft_round *bft_find_round(
	const struct bft *b, uint64_t height, uint64_t round);
void bft_on_vote(
	struct bft *b, struct effects *out, const struct engine_vote *vote);
bool bft_needs_vote(const void *state, const struct engine_vote *vote);
/* Return the block on which a quorum agrees, or NULL. */
const struct hash *bft_agreed(const struct bft_poll *poll);
/* Forget the votes of decided heights. Count those of the next height again,
 * because the members may have changed. */
void bft_next_votes(struct bft *b);
/* Return the votes in this poll as a mask. hash: only votes for this block;
 * NULL: all. */
uint32_t bft_votes(const struct bft_poll *poll, const struct hash *hash);
/* Store the votes of the quorum that agrees. */
void bft_collect(const struct bft *b, struct effects *out,
	const struct bft_round *round, bool precommit);
/* Return a vote in the form in which it was signed. */
struct engine_vote bft_vote_at(const struct bft *b,
	const struct bft_round *round, bool precommit, size_t member);

/* ---- log.c ---- */

/* Return the round in which a block was first proposed, from its header. */
uint64_t bft_made_in(struct view engine_field);
/* True if a block was lost when all nodes restored a backup. */
bool bft_is_lost(const struct bft *b, uint64_t height, uint64_t made_in);
/* Add a block to the log in memory. */
void bft_append(struct bft *b, const struct block_ref *ref);
/* Return the first round of this height, as the block below says. No honest
 * member votes there in an earlier one. */
uint64_t bft_height_begins(const struct bft *b, uint64_t height);

/* Decode the record of an earlier run. False: there is none. */
bool bft_read_record(struct bft_record *out, struct view record);
void bft_save(struct bft *b, struct effects *out,
	const struct engine_block *blocks, size_t count);
/* If a repair has removed final blocks from the log, persist that. Otherwise
 * the blocks that a peer sends in their place would count as final after the
 * next restart. */
void bft_save_gap(struct bft *b, struct effects *out);
/* Return the highest block that this node may have signed. */
uint64_t bft_signed_height(const struct bft *b);
/* Return the same for a record on disk. */
uint64_t bft_record_signed(struct view record);
/* Persist the round and the lock. True: this is done, and a vote may be sent.
 */
bool bft_store_record(struct bft *b, struct effects *out);
/* Write this block to the log as the newest one. True: it is on disk, and it is
 * valid. */
bool bft_load(struct bft *b, struct effects *out, const struct hash *hash);
/* Remove all blocks above the final one from the log. */
void bft_cut(struct bft *b, struct effects *out);
/* After a restart, take the proposed block out of the log, but keep it. */
void bft_clear_top(struct bft *b, struct effects *out);
/* True if this block is the one above the final block in the log. */
bool bft_in_log(const struct bft *b, const struct hash *hash);
struct bft_block *bft_find_block(const struct bft *b, const struct hash *hash);
/* Keep a block that was proposed. False: there is no room. */
bool bft_keep(
	struct bft *b, struct effects *out, const struct engine_block *block);
/* Make the decided block final, if it is here. True: this was done. */
bool bft_finalise(struct bft *b, struct effects *out);
/* Note that a quorum has signed this block. If a later one is known to be
 * final, and is in the log, that decides. */
void bft_note_decided(struct bft *b, uint64_t height, const struct hash *hash);
struct effect *bft_new_job(struct bft *b, enum effect_type type);
/* Cancel the latest job, if it is of this type. */
void bft_cancel(struct bft *b, struct effects *out, enum effect_type type);

/* ---- decide.c: the algorithm ---- */

/* Apply the rules of the algorithm until none changes anything. */
void bft_advance(struct bft *b, struct effects *out, const struct event *event);
/* Return when a rule may apply because of the time alone. */
time_ms bft_deadline(const struct bft *b);
struct bft_proposal *bft_find_proposal(
	const struct bft *b, uint64_t height, uint64_t round);
void bft_on_proposal(struct bft *b, struct effects *out, size_t from,
	const struct bft_message *message, const struct engine_block *block);
void bft_on_built_block(
	struct bft *b, struct effects *out, const struct engine_block *block);
/* Send this node's proposal of a round, if there is one, to one member. */
void bft_send_proposal(
	const struct bft *b, struct effects *out, size_t to, uint64_t round);

/* ---- sync.c: messages, and a node that is behind ---- */

void bft_send(struct effects *out, const struct key *to,
	const struct bft_message *message);
void bft_send_state(struct bft *b, struct effects *out, size_t to);
/* Send this node's state to all members. */
void bft_send_states(struct bft *b, struct effects *out);
/* True if an honest member has decided the present height. */
bool bft_is_behind(const struct bft *b);
/* True if an honest member has decided the next height, too. */
bool bft_is_far_behind(const struct bft *b);
/* Send what is due: this node's state, and requests for missing blocks. */
void bft_sync(struct bft *b, struct effects *out);
time_ms bft_sync_deadline(const struct bft *b);
void bft_on_message(
	struct bft *b, struct effects *out, const struct event *event);
void bft_on_fetched_state(
	struct bft *b, struct effects *out, const struct event *event);
void bft_update_reads(struct bft *b, struct effects *out);

/* ---- invariants.c ---- */

bool bft_is_consistent(const void *state);

extern const struct engine_ops engine_bft;

#endif
