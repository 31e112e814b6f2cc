/* consensus/ordered/ordered.h -- the functions that the files of the Raft core
 * share.
 *
 * engine.c receives each event and calls the part that handles it: election.c,
 * leader.c with replicate.c, follower.c or read.c. All parts use one state and
 * add to one list of effects.
 */
#ifndef PERCH_CONSENSUS_ORDERED_ORDERED_H
#define PERCH_CONSENSUS_ORDERED_ORDERED_H

#include "consensus/ordered/state.h"
#include "gen/peer.h"

enum ordered_kind {
	ORDERED_PRE_VOTE = 1,
	ORDERED_PRE_VOTE_REPLY,
	ORDERED_VOTE,
	ORDERED_VOTE_REPLY,
	ORDERED_APPEND,
	ORDERED_APPEND_REPLY,
	ORDERED_SNAPSHOT,
	ORDERED_SNAPSHOT_REPLY,
	ORDERED_TIMEOUT_NOW,
	ORDERED_SUCCESSOR = 12,
	ORDERED_READ,
	ORDERED_READ_REPLY,
	/* Reply to an append, from a follower that recovers from a lost disk.
	 * It acknowledges no block. */
	ORDERED_COPY_REPLY,
};
/* ORDERED_COUNTS: this follower and its leader are a quorum (follower.c). */
enum { ORDERED_REJECT = 1, ORDERED_NO_REPLY = 4, ORDERED_COUNTS = 8 };
extern const struct engine_ops engine_ordered;

/* ---- engine.c ---- */

struct ordered_message ordered_new_message(
	const struct ordered *o, enum ordered_kind kind);
void ordered_send(struct effects *out, const struct key *to,
	const struct ordered_message *message, uint64_t from, uint32_t count);
/* Send a message to every other voter. */
void ordered_send_voters(const struct ordered *o, struct effects *out,
	const struct ordered_message *message);
void ordered_save(struct ordered *o, struct effects *out,
	const struct engine_block *blocks, size_t count);
bool ordered_record_durable(const struct ordered *o);
void ordered_cancel_job(struct ordered *o, struct effects *out);
/* Replace the current job. Return the new one, with its type and task
 * set. */
struct effect *ordered_new_job(struct ordered *o, enum effect_type type);
void ordered_emit_job(const struct ordered *o, struct effects *out);
/* Add a block's metadata to the log, at tip + 1. CHECKs its engine field. */
void ordered_append_entry(struct ordered *o, const struct engine_block *block);
/* Read the term of a block. False: its engine field is invalid. */
bool ordered_block_term(const struct engine_block *block, uint64_t *term);

/* ---- promise.c ---- */

/* Make blocks final, promise to sign the next one, and sign it if that need not
 * wait. Call this after the committed, durable or certified height has grown.
 */
void ordered_finalise(struct ordered *o, struct effects *out);
/* Request this node's signature of the block that it promised to sign, once the
 * promise is durable or need not be, and again at each heartbeat until the
 * block is final. */
void ordered_sign(struct ordered *o, struct effects *out);
/* Handle EVENT_CERTIFIED: a quorum has signed this block. */
void ordered_certified(struct ordered *o, struct effects *out, uint64_t height,
	const struct hash *hash);

/* ---- trust.c ---- */

/* True if the term of a message is plausible: it is not far ahead of this
 * node's term, or not above the wall clock in milliseconds. Without this limit,
 * one message could use up all terms. */
bool ordered_term_is_sane(const struct ordered *o, uint64_t term);
/* Count this node's vote for a candidate. False: the candidate got too many
 * since the last leader, so it gets none now. Otherwise a candidate that never
 * leads could keep all others from being elected. */
bool ordered_count_vote(struct ordered *o, const struct key *key);
/* Reset the counts of votes for each candidate, because there is a leader. */
void ordered_reset_votes(struct ordered *o);
/* True if the sender is banned and could become leader by such a message. */
bool ordered_is_banned(
	const struct ordered *o, const struct key *from, uint64_t kind);
/* Ban the leader, and drop its blocks from `height` on (0: drop none). */
void ordered_reject_leader(
	struct ordered *o, struct effects *out, uint64_t height);

/* ---- members.c ---- */

struct raft_peer *ordered_find_peer(struct ordered *o, const struct key *key);
size_t ordered_quorum(const struct ordered *o);
/* Apply the change of members in the block at `height`, the new tip. The change
 * is in effect at once. */
void ordered_members_change(
	struct ordered *o, uint64_t height, const struct engine_member *change);
/* Restore the earlier members when the log is cut after `height`.
 * ordered_members_can_cut is false if they are no longer stored. */
bool ordered_members_can_cut(const struct ordered *o, uint64_t height);
void ordered_members_cut(struct ordered *o, uint64_t height);
void ordered_members_set(struct ordered *o, uint64_t height,
	const struct engine_member *list, size_t count);
/* Drop the peers that are no longer members. */
void ordered_drop_removed(struct ordered *o);
/* Let a new leader send to a removed member, too, until the removal is final:
 * that member's signature may be needed. */
void ordered_add_removed(struct ordered *o);

/* ---- election.c ---- */

void ordered_become_follower(struct ordered *o, struct effects *out,
	uint64_t term, const struct key *leader);
void ordered_election_reset(struct ordered *o);
void ordered_election_timeout(struct ordered *o, struct effects *out);
void ordered_campaign(struct ordered *o);
/* Lead without an election after a change of the engine, once the term is
 * durable. */
void ordered_lead_first(struct ordered *o);
/* Handle EVENT_LEAD_ALONE: lead without the other voters, which are lost. */
void ordered_campaign_alone(struct ordered *o);
/* Continue an election once the term and vote are on disk: request votes, or
 * send the vote that a candidate requested. */
void ordered_election_saved(struct ordered *o, struct effects *out);
void ordered_on_election(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message);
/* Refuse a request. The reply contains this node's term, so nothing is sent
 * while the term is not durable. */
void ordered_refuse(struct ordered *o, struct effects *out,
	const struct key *to, enum ordered_kind kind);
/* True if this node was a voter before the latest change of the members. */
bool ordered_was_voter(const struct ordered *o);
/* True if this node is allowed to be a candidate. */
bool ordered_may_campaign(const struct ordered *o);
/* True if the leader sent a message so recently that no other can have been
 * elected. */
bool ordered_leader_is_active(const struct ordered *o);
/* Note a term that another node claims. The next election uses a higher one. */
void ordered_see_term(struct ordered *o, uint64_t term);
/* True if this node would accept this member as the leader now. */
bool ordered_may_lead(const struct ordered *o, const struct key *from);

/* ---- leader.c ---- */

void ordered_lead(struct ordered *o, struct effects *out);
void ordered_leader_timer(struct ordered *o, struct effects *out);
time_ms ordered_leader_deadline(const struct ordered *o);
void ordered_on_built_block(struct ordered *o, struct effects *out,
	const struct engine_block *block);
void ordered_on_reply(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message);
/* Do all that can follow from a reply or an EVENT_SAVED: commit, send the
 * commit height, request a block, step down. */
void ordered_advance(struct ordered *o, struct effects *out);
void ordered_transfer(struct ordered *o, struct effects *out);

/* If no block will follow the newest one, let it count as one of this term,
 * because the leader has it. */
void ordered_renew_last(struct ordered *o);

/* ---- replicate.c ---- */

void ordered_peer_reset(struct raft_peer *peer, uint64_t next, time_ms now);
/* Send blocks to a peer if it can take more. True: a message with the current
 * commit height was sent. */
bool ordered_replicate(
	struct ordered *o, struct effects *out, struct raft_peer *peer);
void ordered_peer_heartbeat(
	struct ordered *o, struct effects *out, struct raft_peer *peer);
/* Send a peer what it lacks to commit its blocks: the commit height or, if it
 * counts by itself, the height of this node's disk. */
void ordered_peer_send_commit(
	struct ordered *o, struct effects *out, struct raft_peer *peer);
void ordered_peer_accepted(struct ordered *o, struct raft_peer *peer,
	const struct ordered_message *reply);
void ordered_peer_rejected(struct ordered *o, struct raft_peer *peer,
	const struct ordered_message *reply);

/* ---- follower.c ---- */

void ordered_on_append(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message,
	const struct engine_block *blocks, size_t count);
void ordered_on_snapshot(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message);
void ordered_on_fetched_state(
	struct ordered *o, struct effects *out, const struct event *event);
/* Cut the log after `height`. False: promised or certified blocks would be
 * lost, or the terms or members there are no longer stored. */
bool ordered_cut(struct ordered *o, struct effects *out, uint64_t height);
/* Send the leader the reply that is due, if the blocks that it acknowledges are
 * durable. */
void ordered_follower_reply(struct ordered *o, struct effects *out);

/* ---- read.c ---- */

void ordered_on_read(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message);
/* Send queries to the voters, and answer the reads that they confirm. */
void ordered_update_reads(struct ordered *o, struct effects *out);

/* ---- invariants.c ---- */

bool ordered_is_consistent(const void *state);
/* Check only what holds in every role. */
bool ordered_log_is_consistent(const struct ordered *o);

#endif
