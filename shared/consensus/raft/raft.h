/* consensus/raft/raft.h -- the functions that the files of the Raft core
 * share.
 *
 * engine.c receives each event and calls the part that handles it: election.c,
 * leader.c with replicate.c, follower.c or read.c. All parts use one state and
 * add to one list of effects.
 */
#ifndef PERCH_CONSENSUS_RAFT_RAFT_H
#define PERCH_CONSENSUS_RAFT_RAFT_H

#include "consensus/raft/state.h"
#include "gen/peer.h"

enum raft_kind {
	RAFT_PRE_VOTE = 1,
	RAFT_PRE_VOTE_REPLY,
	RAFT_VOTE,
	RAFT_VOTE_REPLY,
	RAFT_APPEND,
	RAFT_APPEND_REPLY,
	RAFT_SNAPSHOT,
	RAFT_SNAPSHOT_REPLY,
	RAFT_TIMEOUT_NOW,
	RAFT_SUCCESSOR = 12,
	RAFT_READ,
	RAFT_READ_REPLY,
	/* Reply to an append, from a follower that recovers from a lost disk.
	 * It acknowledges no block. */
	RAFT_COPY_REPLY,
};
/* RAFT_COUNTS: this follower and its leader are a quorum (follower.c). */
enum { RAFT_REJECT = 1, RAFT_NO_REPLY = 4, RAFT_COUNTS = 8 };
extern const struct engine_ops engine_raft;

/* ---- engine.c ---- */

struct raft_message raft_new_message(const struct raft *r, enum raft_kind kind);
void raft_send(struct effects *out, const struct key *to,
	const struct raft_message *message, uint64_t from, uint32_t count);
/* Send a message to every other voter. */
void raft_send_voters(const struct raft *r, struct effects *out,
	const struct raft_message *message);
void raft_save(struct raft *r, struct effects *out,
	const struct engine_block *blocks, size_t count);
bool raft_record_durable(const struct raft *r);
void raft_cancel_job(struct raft *r, struct effects *out);
/* Replace the current job. Return the new one, with its type and task
 * set. */
struct effect *raft_new_job(struct raft *r, enum effect_type type);
void raft_emit_job(const struct raft *r, struct effects *out);
/* Add a block's metadata to the log, at tip + 1. CHECKs its engine field. */
void raft_append_entry(struct raft *r, const struct engine_block *block);
/* Read the term of a block. False: its engine field is invalid. */
bool raft_block_term(const struct engine_block *block, uint64_t *term);

/* ---- promise.c ---- */

/* Make blocks final, promise to sign the next one, and sign it if that need not
 * wait. Call this after the committed, durable or certified height has grown.
 */
void raft_finalise(struct raft *r, struct effects *out);
/* Request this node's signature of the block that it promised to sign, once the
 * promise is durable or need not be, and again at each heartbeat until the
 * block is final. */
void raft_sign(struct raft *r, struct effects *out);
/* Handle EVENT_CERTIFIED: a quorum has signed this block. */
void raft_certified(struct raft *r, struct effects *out, uint64_t height,
	const struct hash *hash);

/* ---- trust.c ---- */

/* True if the term of a message is plausible: it is not far ahead of this
 * node's term, or not above the wall clock in milliseconds. Without this limit,
 * one message could use up all terms. */
bool raft_term_is_sane(const struct raft *r, uint64_t term);
/* Count this node's vote for a candidate. False: the candidate got too many
 * since the last leader, so it gets none now. Otherwise a candidate that never
 * leads could keep all others from being elected. */
bool raft_count_vote(struct raft *r, const struct key *key);
/* Reset the counts of votes for each candidate, because there is a leader. */
void raft_reset_votes(struct raft *r);
/* True if the sender is banned and could become leader by such a message. */
bool raft_is_banned(
	const struct raft *r, const struct key *from, uint64_t kind);
/* Ban the leader, and drop its blocks from `height` on (0: drop none). */
void raft_reject_leader(struct raft *r, struct effects *out, uint64_t height);

/* ---- members.c ---- */

struct raft_peer *raft_find_peer(struct raft *r, const struct key *key);
size_t raft_quorum(const struct raft *r);
/* Apply the change of members in the block at `height`, the new tip. The change
 * is in effect at once. */
void raft_members_change(
	struct raft *r, uint64_t height, const struct engine_member *change);
/* Restore the earlier members when the log is cut after `height`.
 * raft_members_can_cut is false if they are no longer stored. */
bool raft_members_can_cut(const struct raft *r, uint64_t height);
void raft_members_cut(struct raft *r, uint64_t height);
void raft_members_set(struct raft *r, uint64_t height,
	const struct engine_member *list, size_t count);
/* Drop the peers that are no longer members. */
void raft_drop_removed(struct raft *r);
/* Let a new leader send to a removed member, too, until the removal is final:
 * that member's signature may be needed. */
void raft_add_removed(struct raft *r);

/* ---- election.c ---- */

void raft_become_follower(struct raft *r, struct effects *out, uint64_t term,
	const struct key *leader);
void raft_election_reset(struct raft *r);
void raft_election_timeout(struct raft *r, struct effects *out);
void raft_campaign(struct raft *r);
/* Lead without an election after a change of the engine, once the term is
 * durable. */
void raft_lead_first(struct raft *r);
/* Handle EVENT_LEAD_ALONE: lead without the other voters, which are lost. */
void raft_campaign_alone(struct raft *r);
/* Continue an election once the term and vote are on disk: request votes, or
 * send the vote that a candidate requested. */
void raft_election_saved(struct raft *r, struct effects *out);
void raft_on_election(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message);
/* Refuse a request. The reply contains this node's term, so nothing is sent
 * while the term is not durable. */
void raft_refuse(struct raft *r, struct effects *out, const struct key *to,
	enum raft_kind kind);
/* True if this node was a voter before the latest change of the members. */
bool raft_was_voter(const struct raft *r);
/* True if this node is allowed to be a candidate. */
bool raft_may_campaign(const struct raft *r);
/* True if the leader sent a message so recently that no other can have been
 * elected. */
bool raft_leader_is_active(const struct raft *r);
/* Note a term that another node claims. The next election uses a higher one. */
void raft_see_term(struct raft *r, uint64_t term);
/* True if this node would accept this member as the leader now. */
bool raft_may_lead(const struct raft *r, const struct key *from);

/* ---- leader.c ---- */

void raft_lead(struct raft *r, struct effects *out);
void raft_leader_timer(struct raft *r, struct effects *out);
time_ms raft_leader_deadline(const struct raft *r);
void raft_on_built_block(
	struct raft *r, struct effects *out, const struct engine_block *block);
void raft_on_reply(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message);
/* Do all that can follow from a reply or an EVENT_SAVED: commit, send the
 * commit height, request a block, step down. */
void raft_advance(struct raft *r, struct effects *out);
void raft_transfer(struct raft *r, struct effects *out);

/* If no block will follow the newest one, let it count as one of this term,
 * because the leader has it. */
void raft_renew_last(struct raft *r);

/* ---- replicate.c ---- */

void raft_peer_reset(struct raft_peer *peer, uint64_t next, time_ms now);
/* Send blocks to a peer if it can take more. True: a message with the current
 * commit height was sent. */
bool raft_replicate(
	struct raft *r, struct effects *out, struct raft_peer *peer);
void raft_peer_heartbeat(
	struct raft *r, struct effects *out, struct raft_peer *peer);
/* Send a peer what it lacks to commit its blocks: the commit height or, if it
 * counts by itself, the height of this node's disk. */
void raft_peer_send_commit(
	struct raft *r, struct effects *out, struct raft_peer *peer);
void raft_peer_accepted(struct raft *r, struct raft_peer *peer,
	const struct raft_message *reply);
void raft_peer_rejected(struct raft *r, struct raft_peer *peer,
	const struct raft_message *reply);

/* ---- follower.c ---- */

void raft_on_append(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message, const struct engine_block *blocks,
	size_t count);
void raft_on_snapshot(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message);
void raft_on_fetched_state(
	struct raft *r, struct effects *out, const struct event *event);
/* Cut the log after `height`. False: promised or certified blocks would be
 * lost, or the terms or members there are no longer stored. */
bool raft_cut(struct raft *r, struct effects *out, uint64_t height);
/* Send the leader the reply that is due, if the blocks that it acknowledges are
 * durable. */
void raft_follower_reply(struct raft *r, struct effects *out);

/* ---- read.c ---- */

void raft_on_read(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message);
/* Send queries to the voters, and answer the reads that they confirm. */
void raft_update_reads(struct raft *r, struct effects *out);

/* ---- invariants.c ---- */

bool raft_is_consistent(const void *state);
/* Check only what holds in every role. */
bool raft_log_is_consistent(const struct raft *r);

#endif
