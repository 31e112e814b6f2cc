/* consensus/raft/trust.c -- limits to what one lying member can do.
 *
 * RAFT trusts every message of a member. Here, a member that sends invalid
 * blocks or orders no transactions is banned as leader for a while, and the
 * other members elect a new leader. The ban ends by itself, because it may have
 * been a mistake.
 */
#include "consensus/raft/trust.h"

bool raft_term_is_sane(const struct raft *r, uint64_t term)
{
	return term <= RAFT_TERM_MAX &&
	       (term <= r->term + RAFT_TERMS_AHEAD ||
		       (r->wall > 0 && term <= (uint64_t)r->wall));
}

/* Return the member's entry in the table of bans. If there is none, reuse the
 * entry whose ban ends first. */
static struct ban *ban_of(struct raft *r, const struct key *key)
{
	struct ban *oldest = &r->bans[0];
	for (size_t i = 0; i < ENGINE_MEMBERS_MAX; i++) {
		if (key_equal(&r->bans[i].key, key))
			return &r->bans[i];
		if (r->bans[i].until < oldest->until)
			oldest = &r->bans[i];
	}
	*oldest = (struct ban){.key = *key};
	return oldest;
}

void raft_ban(struct raft *r, const struct key *key, time_ms timeouts)
{
	struct ban *entry = ban_of(r, key);
	entry->until = r->now + timeouts * r->election_ms;
	entry->votes = 0;
}

bool raft_count_vote(struct raft *r, const struct key *key)
{
	if (++ban_of(r, key)->votes <= RAFT_VOTES_MAX)
		return true;
	raft_ban(r, key, RAFT_LOSER_TIMEOUTS);
	return false;
}

void raft_reset_votes(struct raft *r)
{
	for (size_t i = 0; i < ENGINE_MEMBERS_MAX; i++)
		r->bans[i].votes = 0;
}

bool raft_is_banned(const struct raft *r, const struct key *from, uint64_t kind)
{
	if (kind != RAFT_PRE_VOTE && kind != RAFT_VOTE && kind != RAFT_APPEND &&
		kind != RAFT_SNAPSHOT && kind != RAFT_TIMEOUT_NOW &&
		kind != RAFT_SUCCESSOR)
		return false;
	for (size_t i = 0; i < ENGINE_MEMBERS_MAX; i++) {
		if (r->now < r->bans[i].until &&
			key_equal(&r->bans[i].key, from))
			return true;
	}
	return false;
}
