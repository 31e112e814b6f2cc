/* consensus/ordered/election.c -- elections.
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
#include "consensus/ordered/ordered.h"

#include <string.h>

#include "base/check.h"

static void set_role(struct ordered *o, enum engine_role role)
{
	/* RAFT figure 4: only a candidate becomes the leader, and a leader can
	 * only become a follower. */
	CHECK(role != ENGINE_LEADER || o->role == ENGINE_CANDIDATE);
	CHECK(role != ENGINE_CANDIDATE || o->role != ENGINE_LEADER);
	o->role = role;
}

void ordered_election_reset(struct ordered *o)
{
	/* RAFT §5.2: random timeouts make split votes rare. */
	uint64_t extra = o->random % (uint64_t)o->election_ms;
	o->election_at = o->now + o->election_ms + (time_ms)extra;
}

void ordered_become_follower(struct ordered *o, struct effects *out,
	uint64_t term, const struct key *leader)
{
	CHECK(term >= o->term);
	bool same = o->has_leader && leader != NULL &&
		    key_equal(leader, &o->leader);
	bool fresh = term > o->term || o->role != ENGINE_FOLLOWER ||
		     (!same && (leader != NULL || o->has_leader));
	bool role_changed = o->role != ENGINE_FOLLOWER;

	if (term > o->term) {
		o->term = term;
		o->has_vote = false;
		o->vote_due = false;
		o->has_successor = false;
		o->record_dirty = true;
	}

	if (o->role == ENGINE_LEADER) {
		ordered_cancel_job(o, out);
		o->transferring = false;
	}

	o->alone_until = 0;
	set_role(o, ENGINE_FOLLOWER);
	o->pre_vote = o->votes_requested = false;
	o->has_leader = leader != NULL;
	if (leader != NULL) {
		o->leader = *leader;
		o->received_at = o->now;
		if (!same)
			ordered_reset_votes(o);
	}

	if (fresh) {
		o->leader_match = o->leader_durable = o->acked = 0;
		o->reply_due = false;
		o->reply_round = 0;
		ordered_drop_removed(o);
	}

	if (role_changed || leader != NULL)
		ordered_election_reset(o);
}

/* True if this node must recover from a lost disk, or still lacks blocks that
 * it acknowledged. Those blocks may be committed, because a majority counted on
 * this node. Once a leader has sent them again, the log is complete. */
static bool has_lost_blocks(const struct ordered *o)
{
	return o->must_recover || o->durable < o->lost_height;
}

/* True if the candidate's log is good enough for a vote: it has a later last
 * term, or the same one and at least the same height (RAFT §5.4.1). If this
 * node lost blocks, compare with the log that it had before. */
static bool up_to_date(
	const struct ordered *o, const struct ordered_message *message)
{
	uint64_t term = o->entries.tip_term;
	uint64_t tip = o->entries.tip;
	if (o->must_recover)
		return false;
	if (has_lost_blocks(o)) {
		term = o->lost_term;
		tip = o->lost_height;
	}
	if (message->log_term != term)
		return message->log_term > term;
	return message->height >= tip;
}

/* ONGARO §4.2.3: a server that received a message from a leader within the
 * minimum election timeout neither votes nor updates its term. */
bool ordered_leader_is_active(const struct ordered *o)
{
	return o->role == ENGINE_LEADER ||
	       (o->has_leader && o->now < o->received_at + o->election_ms);
}

bool ordered_may_lead(const struct ordered *o, const struct key *from)
{
	return !ordered_leader_is_active(o) || key_equal(from, &o->leader) ||
	       (o->has_successor && key_equal(from, &o->successor));
}

void ordered_see_term(struct ordered *o, uint64_t term)
{
	if (term > o->seen_term)
		o->seen_term = term;
}

bool ordered_was_voter(const struct ordered *o)
{
	return engine_is_voter(o->previous.list, o->previous.count, &o->self);
}

/* True if this node is allowed to be a candidate. So is a node that its own log
 * removes from the members, until the removal is committed. The other nodes may
 * lack this change, and be unable to elect a leader among themselves (ONGARO
 * §4.2.2). Such a candidate does not count its own vote. */
bool ordered_may_campaign(const struct ordered *o)
{
	if (has_lost_blocks(o) || o->abstains)
		return false;
	return o->self_role == MEMBER_VOTER ||
	       (o->members.height > o->commit && ordered_was_voter(o));
}

static void request_votes(
	struct ordered *o, struct effects *out, enum ordered_kind kind)
{
	struct ordered_message message = ordered_new_message(o, kind);
	message.height = o->entries.tip;
	message.log_term = o->entries.tip_term;
	if (kind == ORDERED_PRE_VOTE)
		message.term = o->pre_term;
	ordered_send_voters(o, out, &message);
}

static void clear_votes(struct ordered *o)
{
	for (size_t i = 0; i < o->peer_count; i++)
		o->peers[i].voted = false;
}

static bool is_elected(const struct ordered *o)
{
	size_t votes = o->self_role == MEMBER_VOTER; /* this node's own vote */
	for (size_t i = 0; i < o->peer_count; i++)
		votes += o->peers[i].role == MEMBER_VOTER && o->peers[i].voted;
	return votes >= ordered_quorum(o);
}

/* Return a term above every term that any node has claimed, because a node does
 * not vote in a term below its own. */
static uint64_t next_term(const struct ordered *o)
{
	uint64_t term = o->seen_term > o->term ? o->seen_term : o->term;
	return term + 1;
}

/* Become a candidate, and vote for this node. ordered_election_saved requests
 * the other votes once this one is durable. */
void ordered_campaign(struct ordered *o)
{
	set_role(o, ENGINE_CANDIDATE);
	o->has_leader = o->has_successor = false;
	o->pre_vote = o->votes_requested = false;
	o->term = next_term(o);
	o->has_vote = true;
	o->vote = o->self;
	o->vote_due = false;
	o->record_dirty = true;
	clear_votes(o);
	ordered_election_reset(o);
}

/* The last block of the earlier engine counts as term 1. No node votes in the
 * term of its newest block without a record of its vote (engine.c, on_start).
 * So nobody can be elected in term 1, and exactly one node, the proposer of
 * that block, may lead in it. It does so once only: after a restart, it is a
 * follower.
 */
void ordered_lead_first(struct ordered *o)
{
	CHECK(o->term == 1 && o->record_dirty);
	set_role(o, ENGINE_CANDIDATE);
	for (size_t i = 0; i < o->peer_count; i++)
		o->peers[i].voted = true;
}

/* Start an election in which this node's own vote is enough. The other voters
 * are lost, so no other node can lead in the same term. This node signs nothing
 * until the block that makes it the only voter is in its log. */
void ordered_campaign_alone(struct ordered *o)
{
	if (!ordered_may_campaign(o) || o->role == ENGINE_LEADER)
		return;
	ordered_campaign(o);
	o->alone_until = o->now + ORDERED_ALONE_TIMEOUTS * o->election_ms;
}

void ordered_election_timeout(struct ordered *o, struct effects *out)
{
	o->has_leader = false;
	ordered_election_reset(o);

	if (!ordered_may_campaign(o))
		return;
	if (o->self_role == MEMBER_VOTER && ordered_quorum(o) == 1) {
		ordered_campaign(o);
		return;
	}

	/* ONGARO §9.6: first ask whether this node could win. So an election
	 * that cannot be won uses up no term. */
	set_role(o, ENGINE_CANDIDATE);
	o->pre_vote = true;
	o->pre_term = next_term(o);
	o->votes_requested = false;
	clear_votes(o);
	request_votes(o, out, ORDERED_PRE_VOTE);
}

static void grant_vote(struct ordered *o, struct effects *out)
{
	struct ordered_message reply =
		ordered_new_message(o, ORDERED_VOTE_REPLY);
	ordered_send(out, &o->vote, &reply, 0, 0);
	o->vote_due = false;
}

void ordered_election_saved(struct ordered *o, struct effects *out)
{
	if (!ordered_record_durable(o))
		return;
	if (o->vote_due)
		grant_vote(o, out);
	if (o->role != ENGINE_CANDIDATE || o->pre_vote || o->votes_requested)
		return;
	o->votes_requested = true;
	request_votes(o, out, ORDERED_VOTE);
	if (is_elected(o)) {
		set_role(o, ENGINE_LEADER);
		ordered_lead(o, out);
	}
}

void ordered_refuse(struct ordered *o, struct effects *out,
	const struct key *to, enum ordered_kind kind)
{
	if (!ordered_record_durable(o))
		return;
	struct ordered_message reply = ordered_new_message(o, kind);
	reply.flags = ORDERED_REJECT;
	ordered_send(out, to, &reply, 0, 0);
}

static void on_pre_vote(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message)
{
	if (message->term <= o->term || ordered_leader_is_active(o) ||
		!up_to_date(o, message)) {
		ordered_refuse(o, out, from, ORDERED_PRE_VOTE_REPLY);
		return;
	}
	/* A pre-vote is no promise, so nothing is stored. */
	struct ordered_message reply =
		ordered_new_message(o, ORDERED_PRE_VOTE_REPLY);
	reply.term = message->term;
	ordered_send(out, from, &reply, 0, 0);
}

/* Vote even if this node is no voter: a block that only the candidate has may
 * make it one (ONGARO §4.1). The candidate counts only votes of its own voters.
 * A node adopts a higher term only together with a vote. Otherwise one member
 * could end every election by requesting votes. */
static void on_vote(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message)
{
	if (!ordered_may_lead(o, from))
		return;

	ordered_see_term(o, message->term);
	bool good = up_to_date(o, message);
	if (message->term > o->term && good && ordered_count_vote(o, from))
		ordered_become_follower(o, out, message->term, NULL);

	bool granted = message->term == o->term && o->role == ENGINE_FOLLOWER &&
		       !o->has_leader && good &&
		       (!o->has_vote || key_equal(&o->vote, from));
	if (!granted) {
		ordered_refuse(o, out, from, ORDERED_VOTE_REPLY);
		return;
	}

	if (!o->has_vote) {
		o->has_vote = true;
		o->vote = *from;
		o->record_dirty = true;
	}

	/* RAFT §5.1: term and vote are durable before the answer. */
	o->vote_due = true;
	ordered_election_reset(o);
	if (ordered_record_durable(o))
		grant_vote(o, out);
}

static void on_pre_vote_reply(struct ordered *o, struct raft_peer *peer,
	const struct ordered_message *message)
{
	if ((message->flags & ORDERED_REJECT) != 0) {
		ordered_see_term(o, message->term);
		return;
	}
	if (o->role != ENGINE_CANDIDATE || !o->pre_vote ||
		message->term != o->pre_term)
		return;
	peer->voted = true;
	if (is_elected(o))
		ordered_campaign(o);
}

static void on_vote_reply(struct ordered *o, struct effects *out,
	struct raft_peer *peer, const struct ordered_message *message)
{
	ordered_see_term(o, message->term);
	if (o->role != ENGINE_CANDIDATE || !o->votes_requested ||
		message->term != o->term ||
		(message->flags & ORDERED_REJECT) != 0)
		return;
	peer->voted = true;
	if (is_elected(o)) {
		set_role(o, ENGINE_LEADER);
		ordered_lead(o, out);
	}
}

void ordered_on_election(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message)
{
	struct raft_peer *peer = ordered_find_peer(o, from);
	switch ((enum ordered_kind)message->kind) {
	case ORDERED_PRE_VOTE:
		on_pre_vote(o, out, from, message);
		return;
	case ORDERED_PRE_VOTE_REPLY:
		if (peer != NULL)
			on_pre_vote_reply(o, peer, message);
		return;
	case ORDERED_VOTE:
		on_vote(o, out, from, message);
		return;
	case ORDERED_VOTE_REPLY:
		if (peer != NULL)
			on_vote_reply(o, out, peer, message);
		return;
	case ORDERED_TIMEOUT_NOW:
		/* ONGARO §3.10: the leader asks this node to take over. */
		if (message->term == o->term && o->self_role == MEMBER_VOTER &&
			o->role == ENGINE_FOLLOWER && o->has_leader &&
			!has_lost_blocks(o) && !o->abstains &&
			key_equal(&o->leader, from))
			ordered_campaign(o);
		return;
	case ORDERED_SUCCESSOR:
		if (message->term == o->term && o->has_leader &&
			key_equal(&o->leader, from)) {
			o->has_successor = true;
			memcpy(o->successor.bytes, message->hash.bytes,
				KEY_SIZE);
		}
		return;
	case ORDERED_APPEND:
	case ORDERED_APPEND_REPLY:
	case ORDERED_COPY_REPLY:
	case ORDERED_SNAPSHOT:
	case ORDERED_SNAPSHOT_REPLY:
	case ORDERED_READ:
	case ORDERED_READ_REPLY:
		return;
	}
}
