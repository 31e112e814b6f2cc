/* consensus/raft/election.c -- elections.
 *
 * RAFT §5.2 and §5.4.1, with the additions of ONGARO that keep a returning node
 * from disturbing the network: pre-vote (§9.6), no vote while a leader is
 * active (§4.2.3), and a transfer of leadership that may override that (§3.10).
 *
 * In RAFT, any node can depose a leader by sending a higher term. Here, a node
 * follows a new leader only when its own timer shows that the old one is gone,
 * or when the old one has named a successor. So one member alone cannot depose
 * a leader.
 */
#include "consensus/raft/election.h"

#include <string.h>

#include "base/check.h"
#include "consensus/raft/log.h"
#include "consensus/raft/members.h"
#include "consensus/raft/output.h"
#include "consensus/raft/trust.h"

static void set_role(struct raft *r, enum engine_role role)
{
	/* RAFT figure 4: only a candidate becomes the leader, and a leader can
	 * only become a follower. */
	CHECK(role != ENGINE_LEADER || r->role == ENGINE_CANDIDATE);
	CHECK(role != ENGINE_CANDIDATE || r->role != ENGINE_LEADER);
	r->role = role;
}

void raft_election_reset(struct raft *r)
{
	/* RAFT §5.2: random timeouts make split votes rare. */
	uint64_t extra = r->random % (uint64_t)r->election_ms;
	r->election_at = r->now + r->election_ms + (time_ms)extra;
}

/* An acknowledgement counts only for one leader in one term. */
static void forget_acknowledgements(struct raft *r)
{
	for (size_t i = 0; i < r->peer_count; i++) {
		r->peers[i].match = 0;
		r->peers[i].must_recover = false;
	}
}

void raft_become_follower(struct raft *r, struct effects *out, uint64_t term,
	const struct key *leader)
{
	CHECK(term >= r->term);
	bool same = r->has_leader && leader != NULL &&
		    key_equal(leader, &r->leader);
	bool fresh = term > r->term || r->role != ENGINE_FOLLOWER ||
		     (!same && (leader != NULL || r->has_leader));
	bool role_changed = r->role != ENGINE_FOLLOWER;

	if (term > r->term) {
		r->term = term;
		r->has_vote = false;
		r->vote_due = false;
		r->has_successor = false;
		r->record_dirty = true;
	}

	if (r->role == ENGINE_LEADER) {
		raft_cancel_job(r, out);
		r->transferring = false;
	}

	r->alone_until = 0;
	set_role(r, ENGINE_FOLLOWER);
	r->pre_vote = r->votes_requested = false;
	r->has_leader = leader != NULL;
	if (leader != NULL) {
		r->leader = *leader;
		r->received_at = r->now;
		if (!same)
			raft_reset_votes(r);
	}

	if (fresh) {
		r->leader_match = r->acked = 0;
		r->reply_due = r->is_distant = false;
		r->reply_round = 0;
		raft_drop_removed(r);
		forget_acknowledgements(r);
	}

	if (role_changed || leader != NULL)
		raft_election_reset(r);
}

/* True if this node must recover from a lost disk, or still lacks blocks that
 * it acknowledged. Those blocks may be committed, because a majority counted on
 * this node. Once a leader has sent them again, the log is complete. */
static bool has_lost_blocks(const struct raft *r)
{
	return r->must_recover || r->durable < r->lost_height;
}

/* True if the candidate's log is good enough for a vote: it has a later last
 * term, or the same one and at least the same height (RAFT §5.4.1). If this
 * node lost blocks, compare with the log that it had before. */
static bool up_to_date(const struct raft *r, const struct raft_message *message)
{
	uint64_t term = r->entries.tip_term;
	uint64_t tip = r->entries.tip;
	if (r->must_recover)
		return false;
	if (has_lost_blocks(r)) {
		term = r->lost_term;
		tip = r->lost_height;
	}
	if (message->log_term != term)
		return message->log_term > term;
	return message->height >= tip;
}

/* ONGARO §4.2.3: a server that received a message from a leader within the
 * minimum election timeout neither votes nor updates its term. */
bool raft_leader_is_active(const struct raft *r)
{
	return r->role == ENGINE_LEADER ||
	       (r->has_leader && r->now < r->received_at + r->election_ms);
}

bool raft_may_lead(const struct raft *r, const struct key *from)
{
	return !raft_leader_is_active(r) || key_equal(from, &r->leader) ||
	       (r->has_successor && key_equal(from, &r->successor));
}

void raft_see_term(struct raft *r, uint64_t term)
{
	if (term > r->seen_term)
		r->seen_term = term;
}

/* True if this node is allowed to be a candidate. So is a node that its own log
 * removes from the members, until the removal is committed. The other nodes may
 * lack this change, and be unable to elect a leader among themselves (ONGARO
 * §4.2.2). Such a candidate does not count its own vote. */
bool raft_may_campaign(const struct raft *r)
{
	if (has_lost_blocks(r) || r->abstains)
		return false;
	return r->self_role == MEMBER_VOTER ||
	       (r->members.height > r->commit && raft_was_voter(r));
}

static void request_votes(
	struct raft *r, struct effects *out, enum raft_kind kind)
{
	struct raft_message message = raft_new_message(r, kind);
	message.height = r->entries.tip;
	message.log_term = r->entries.tip_term;
	if (kind == RAFT_PRE_VOTE)
		message.term = r->pre_term;
	raft_send_voters(r, out, &message);
}

static void clear_votes(struct raft *r)
{
	for (size_t i = 0; i < r->peer_count; i++)
		r->peers[i].voted = false;
}

static bool is_elected(const struct raft *r)
{
	size_t votes = r->self_role == MEMBER_VOTER; /* this node's own vote */
	for (size_t i = 0; i < r->peer_count; i++)
		votes += r->peers[i].role == MEMBER_VOTER && r->peers[i].voted;
	return votes >= raft_quorum(r);
}

/* Become the leader if a quorum has voted for this node. */
static bool win_if_elected(struct raft *r)
{
	if (!is_elected(r))
		return false;
	set_role(r, ENGINE_LEADER);
	return true;
}

/* Return a term above every term that any node has claimed, because a node does
 * not vote in a term below its own. */
static uint64_t next_term(const struct raft *r)
{
	uint64_t term = r->seen_term > r->term ? r->seen_term : r->term;
	return term + 1;
}

/* Become a candidate, and vote for this node. raft_election_saved requests
 * the other votes once this one is durable. */
void raft_campaign(struct raft *r)
{
	set_role(r, ENGINE_CANDIDATE);
	r->has_leader = r->has_successor = false;
	r->pre_vote = r->votes_requested = false;
	r->term = next_term(r);
	r->has_vote = true;
	r->vote = r->self;
	r->vote_due = false;
	r->record_dirty = true;
	clear_votes(r);
	raft_election_reset(r);
}

/* The last block of the earlier engine counts as term 1. No node votes in the
 * term of its newest block without a record of its vote (engine.c, on_start).
 * So nobody can be elected in term 1, and exactly one node, the proposer of
 * that block, may lead in it. It does so once only: after a restart, it is a
 * follower.
 */
void raft_lead_first(struct raft *r)
{
	CHECK(r->term == 1 && r->record_dirty);
	set_role(r, ENGINE_CANDIDATE);
	for (size_t i = 0; i < r->peer_count; i++)
		r->peers[i].voted = true;
}

/* Start an election in which this node's own vote is enough. The other voters
 * are lost, so no other node can lead in the same term. This node signs nothing
 * until the block that makes it the only voter is in its log. */
void raft_campaign_alone(struct raft *r)
{
	if (!raft_may_campaign(r) || r->role == ENGINE_LEADER)
		return;
	raft_campaign(r);
	r->alone_until = r->now + RAFT_ALONE_TIMEOUTS * r->election_ms;
}

void raft_election_timeout(struct raft *r, struct effects *out)
{
	r->has_leader = false;
	raft_election_reset(r);

	if (!raft_may_campaign(r))
		return;
	if (r->self_role == MEMBER_VOTER && raft_quorum(r) == 1) {
		raft_campaign(r);
		return;
	}

	/* ONGARO §9.6: first ask whether this node could win. So an election
	 * that cannot be won uses up no term. */
	set_role(r, ENGINE_CANDIDATE);
	r->pre_vote = true;
	r->pre_term = next_term(r);
	r->votes_requested = false;
	clear_votes(r);
	request_votes(r, out, RAFT_PRE_VOTE);
}

static void grant_vote(struct raft *r, struct effects *out)
{
	struct raft_message reply = raft_new_message(r, RAFT_VOTE_REPLY);
	raft_send(out, &r->vote, &reply, 0, 0);
	r->vote_due = false;
}

bool raft_election_saved(struct raft *r, struct effects *out)
{
	if (!raft_record_durable(r))
		return false;
	if (r->vote_due)
		grant_vote(r, out);
	if (r->role != ENGINE_CANDIDATE || r->pre_vote || r->votes_requested)
		return false;
	r->votes_requested = true;
	request_votes(r, out, RAFT_VOTE);
	return win_if_elected(r);
}

void raft_refuse(struct raft *r, struct effects *out, const struct key *to,
	enum raft_kind kind)
{
	if (!raft_record_durable(r))
		return;
	struct raft_message reply = raft_new_message(r, kind);
	reply.flags = RAFT_REJECT;
	raft_send(out, to, &reply, 0, 0);
}

static void on_pre_vote(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message)
{
	if (message->term <= r->term || raft_leader_is_active(r) ||
		!up_to_date(r, message)) {
		raft_refuse(r, out, from, RAFT_PRE_VOTE_REPLY);
		return;
	}
	/* A pre-vote is no promise, so nothing is stored. */
	struct raft_message reply = raft_new_message(r, RAFT_PRE_VOTE_REPLY);
	reply.term = message->term;
	raft_send(out, from, &reply, 0, 0);
}

/* Vote even if this node is no voter: a block that only the candidate has may
 * make it one (ONGARO §4.1). The candidate counts only votes of its own voters.
 * A node adopts a higher term only together with a vote. Otherwise one member
 * could end every election by requesting votes. */
static void on_vote(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message)
{
	if (!raft_may_lead(r, from))
		return;

	raft_see_term(r, message->term);
	bool good = up_to_date(r, message);
	if (message->term > r->term && good && raft_count_vote(r, from))
		raft_become_follower(r, out, message->term, NULL);

	bool granted = message->term == r->term && r->role == ENGINE_FOLLOWER &&
		       !r->has_leader && good &&
		       (!r->has_vote || key_equal(&r->vote, from));
	if (!granted) {
		raft_refuse(r, out, from, RAFT_VOTE_REPLY);
		return;
	}

	if (!r->has_vote) {
		r->has_vote = true;
		r->vote = *from;
		r->record_dirty = true;
	}

	/* RAFT §5.1: term and vote are durable before the answer. */
	r->vote_due = true;
	raft_election_reset(r);
	if (raft_record_durable(r))
		grant_vote(r, out);
}

static void on_pre_vote_reply(struct raft *r, struct raft_peer *peer,
	const struct raft_message *message)
{
	if ((message->flags & RAFT_REJECT) != 0) {
		raft_see_term(r, message->term);
		return;
	}
	if (r->role != ENGINE_CANDIDATE || !r->pre_vote ||
		message->term != r->pre_term)
		return;
	peer->voted = true;
	if (is_elected(r))
		raft_campaign(r);
}

static bool on_vote_reply(struct raft *r, struct raft_peer *peer,
	const struct raft_message *message)
{
	raft_see_term(r, message->term);
	if (r->role != ENGINE_CANDIDATE || !r->votes_requested ||
		message->term != r->term || (message->flags & RAFT_REJECT) != 0)
		return false;
	peer->voted = true;
	return win_if_elected(r);
}

bool raft_on_election(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message)
{
	struct raft_peer *peer = raft_find_peer(r, from);
	switch ((enum raft_kind)message->kind) {
	case RAFT_PRE_VOTE:
		on_pre_vote(r, out, from, message);
		break;
	case RAFT_PRE_VOTE_REPLY:
		if (peer != NULL)
			on_pre_vote_reply(r, peer, message);
		break;
	case RAFT_VOTE:
		on_vote(r, out, from, message);
		break;
	case RAFT_VOTE_REPLY:
		return peer != NULL && on_vote_reply(r, peer, message);
	case RAFT_TIMEOUT_NOW:
		/* ONGARO §3.10: the leader asks this node to take over. */
		if (message->term == r->term && r->self_role == MEMBER_VOTER &&
			r->role == ENGINE_FOLLOWER && r->has_leader &&
			!has_lost_blocks(r) && !r->abstains &&
			key_equal(&r->leader, from))
			raft_campaign(r);
		break;
	case RAFT_SUCCESSOR:
		if (message->term == r->term && r->has_leader &&
			key_equal(&r->leader, from)) {
			r->has_successor = true;
			memcpy(r->successor.bytes, message->hash.bytes,
				KEY_SIZE);
		}
		break;
	case RAFT_APPEND:
	case RAFT_APPEND_REPLY:
	case RAFT_COPY_REPLY:
	case RAFT_PEER_ACK:
	case RAFT_SNAPSHOT:
	case RAFT_SNAPSHOT_REPLY:
	case RAFT_READ:
	case RAFT_READ_REPLY:
		break;
	}
	return false;
}
