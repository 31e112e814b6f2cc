/* consensus/ordered/invariants.c -- invariants of the state between two steps.
 */
#include "consensus/ordered/ordered.h"

static bool heights_hold(const struct ordered *o)
{
	const struct entries *entries = &o->entries;
	/* The block of a fetched state is final before the state is on disk. */
	bool fetched = o->final == entries->base;
	return entries_are_consistent(entries) && entries->base <= o->final &&
	       o->final <= o->commit && o->commit <= entries->tip &&
	       o->durable <= entries->tip &&
	       (o->final <= o->durable || fetched) &&
	       entries->tip_term <= o->term;
}

static bool saves_hold(const struct ordered *o)
{
	bool holds = o->saved_task <= o->save_task &&
		     o->record_task <= o->save_task && !o->record_dirty &&
		     o->save_count <= ORDERED_SAVES_MAX;
	for (uint32_t i = 0; i < o->save_count; i++) {
		const struct save *save = &o->saves[i];
		holds = holds && save->task > o->saved_task &&
			save->task <= o->save_task &&
			save->tip <= o->entries.tip &&
			(i == 0 || save[-1].task < save->task);
	}
	return holds;
}

static bool members_hold(const struct ordered *o)
{
	size_t voters = 0, others = 0;
	bool holds = o->members.count <= ENGINE_MEMBERS_MAX &&
		     o->members.height <= o->entries.tip &&
		     o->previous.height <= o->members.height;

	for (size_t i = 0; i < o->members.count; i++) {
		voters += o->members.list[i].role == MEMBER_VOTER;
		others += !key_equal(&o->members.list[i].key, &o->self);
	}

	for (size_t i = 0; i < o->peer_count; i++) {
		if (o->peers[i].role == MEMBER_LEAVES)
			holds = holds && o->role == ENGINE_LEADER;
		else
			others--;
	}

	return holds && voters == o->voter_count && others == 0;
}

static bool follower_holds(const struct ordered *o)
{
	return o->leader_match <= o->entries.tip &&
	       o->acked <= o->leader_match && o->wanted.type != EFFECT_PROPOSE;
}

static bool candidate_holds(const struct ordered *o)
{
	bool real = o->has_vote && key_equal(&o->vote, &o->self);
	return !o->has_leader && (o->pre_vote || real) &&
	       !(o->pre_vote && o->votes_requested) &&
	       o->wanted.type != EFFECT_PROPOSE;
}

static bool peer_holds(const struct ordered *o, const struct raft_peer *peer)
{
	return peer->match < peer->next && peer->next <= o->entries.tip + 1 &&
	       peer->match <= o->entries.tip &&
	       peer->sent_commit <= o->commit && peer->round <= o->round &&
	       peer->inflight_count <= ORDERED_INFLIGHT_MAX &&
	       (peer->state == PEER_REPLICATE ||
		       peer->inflight_count <= (peer->state == PEER_PROBE));
}

static bool leader_holds(const struct ordered *o)
{
	bool holds = o->has_leader && key_equal(&o->leader, &o->self) &&
		     o->has_vote && key_equal(&o->vote, &o->self) &&
		     (o->record_task <= o->saved_task ||
			     o->renewed_term == o->term) &&
		     o->term_start <= o->entries.tip + 1 &&
		     o->wanted.type != EFFECT_FETCH_SNAPSHOT &&
		     !(o->transferring && o->wanted.type == EFFECT_PROPOSE);

	if (o->entries.tip >= o->term_start)
		holds = holds && o->entries.tip_term == o->term;
	if (o->wanted.type == EFFECT_PROPOSE)
		holds = holds && o->wanted.job.height == o->entries.tip + 1;

	for (size_t i = 0; i < o->peer_count; i++)
		holds = holds && peer_holds(o, &o->peers[i]);
	return holds;
}

bool ordered_log_is_consistent(const struct ordered *o)
{
	return members_hold(o) &&
	       (!o->started || (heights_hold(o) && saves_hold(o)));
}

bool ordered_is_consistent(const void *state)
{
	const struct ordered *o = state;
	bool holds = ordered_log_is_consistent(o);

	if (!o->started)
		return holds;
	switch (o->role) {
	case ENGINE_FOLLOWER:
	case ENGINE_LEARNER:
		return holds && follower_holds(o);
	case ENGINE_CANDIDATE:
		return holds && candidate_holds(o);
	case ENGINE_LEADER:
		return holds && leader_holds(o);
	case ENGINE_MINER:
	case ENGINE_VOTER:
		return false;
	}
	return false;
}
