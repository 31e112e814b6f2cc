/* consensus/raft/invariants.c -- invariants of the state between two steps.
 */
#include "consensus/raft/invariants.h"

static bool heights_hold(const struct raft *r)
{
	const struct entries *entries = &r->entries;
	/* The block of a fetched state is final before the state is on disk. */
	bool fetched = r->final == entries->base;
	return entries_are_consistent(entries) && entries->base <= r->final &&
	       r->final <= r->commit && r->commit <= entries->tip &&
	       r->durable <= entries->tip &&
	       (r->final <= r->durable || fetched) &&
	       entries->tip_term <= r->term;
}

static bool saves_hold(const struct raft *r)
{
	bool holds = r->saved_task <= r->save_task &&
		     r->record_task <= r->save_task && !r->record_dirty &&
		     r->save_count <= RAFT_SAVES_MAX;
	for (uint32_t i = 0; i < r->save_count; i++) {
		const struct save *save = &r->saves[i];
		holds = holds && save->task > r->saved_task &&
			save->task <= r->save_task &&
			save->tip <= r->entries.tip &&
			(i == 0 || save[-1].task < save->task);
	}
	return holds;
}

static bool members_hold(const struct raft *r)
{
	size_t voters = 0, others = 0;
	bool holds = r->members.count <= ENGINE_MEMBERS_MAX &&
		     r->members.height <= r->entries.tip &&
		     r->previous.height <= r->members.height;

	for (size_t i = 0; i < r->members.count; i++) {
		voters += r->members.list[i].role == MEMBER_VOTER;
		others += !key_equal(&r->members.list[i].key, &r->self);
	}

	for (size_t i = 0; i < r->peer_count; i++) {
		if (r->peers[i].role == MEMBER_LEAVES)
			holds = holds && r->role == ENGINE_LEADER;
		else
			others--;
	}

	return holds && voters == r->voter_count && others == 0;
}

static bool follower_holds(const struct raft *r)
{
	return r->leader_match <= r->entries.tip &&
	       r->acked <= r->leader_match && r->wanted.type != EFFECT_PROPOSE;
}

static bool candidate_holds(const struct raft *r)
{
	bool real = r->has_vote && key_equal(&r->vote, &r->self);
	return !r->has_leader && (r->pre_vote || real) &&
	       !(r->pre_vote && r->votes_requested) &&
	       r->wanted.type != EFFECT_PROPOSE;
}

static bool peer_holds(const struct raft *r, const struct raft_peer *peer)
{
	return peer->match < peer->next && peer->next <= r->entries.tip + 1 &&
	       peer->match <= r->entries.tip &&
	       peer->sent_commit <= r->commit && peer->round <= r->round &&
	       peer->inflight_count <= RAFT_INFLIGHT_MAX &&
	       (peer->state == PEER_REPLICATE ||
		       peer->inflight_count <= (peer->state == PEER_PROBE));
}

static bool leader_holds(const struct raft *r)
{
	bool holds = r->has_leader && key_equal(&r->leader, &r->self) &&
		     r->has_vote && key_equal(&r->vote, &r->self) &&
		     (r->record_task <= r->saved_task ||
			     r->renewed_term == r->term) &&
		     r->term_start <= r->entries.tip + 1 &&
		     r->wanted.type != EFFECT_FETCH_SNAPSHOT &&
		     !(r->transferring && r->wanted.type == EFFECT_PROPOSE);

	if (r->entries.tip >= r->term_start)
		holds = holds && r->entries.tip_term == r->term;
	if (r->wanted.type == EFFECT_PROPOSE)
		holds = holds && r->wanted.job.height == r->entries.tip + 1;

	for (size_t i = 0; i < r->peer_count; i++)
		holds = holds && peer_holds(r, &r->peers[i]);
	return holds;
}

bool raft_log_is_consistent(const struct raft *r)
{
	return members_hold(r) &&
	       (!r->started || (heights_hold(r) && saves_hold(r)));
}

bool raft_is_consistent(const void *state)
{
	const struct raft *r = state;
	bool holds = raft_log_is_consistent(r);

	if (!r->started)
		return holds;
	switch (r->role) {
	case ENGINE_FOLLOWER:
	case ENGINE_LEARNER:
		return holds && follower_holds(r);
	case ENGINE_CANDIDATE:
		return holds && candidate_holds(r);
	case ENGINE_LEADER:
		return holds && leader_holds(r);
	case ENGINE_MINER:
	case ENGINE_VOTER:
		return false;
	}
	return false;
}
