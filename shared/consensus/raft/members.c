/* consensus/raft/members.c -- the current members, according to the log.
 *
 * ONGARO §4.1: members change one at a time, and a change is in effect from the
 * moment its block is in the log, committed or not. So a cut of the log
 * restores the earlier members. One earlier list is enough: a leader makes no
 * change while another is uncommitted, and committed blocks are never cut.
 */
#include "consensus/raft/members.h"

#include <string.h>

#include "base/check.h"
#include "ledger/vote.h"

void raft_peer_reset(struct raft_peer *peer, uint64_t next, time_ms now)
{
	*peer = (struct raft_peer){
		.key = peer->key,
		.role = peer->role,
		.state = PEER_PROBE,
		.next = next,
		.received_at = now,
	};
}

struct raft_peer *raft_find_peer(struct raft *r, const struct key *key)
{
	for (size_t i = 0; i < r->peer_count; i++) {
		if (key_equal(&r->peers[i].key, key))
			return &r->peers[i];
	}
	return NULL;
}

size_t raft_quorum(const struct raft *r)
{
	return r->alone_until != 0 ? 1
				   : quorum_of(r->voter_count, r->max_faulty);
}

uint64_t raft_quorum_value(const struct raft *r, uint64_t self,
	uint64_t (*get)(const struct raft_peer *))
{
	uint64_t values[ENGINE_MEMBERS_MAX + 1];
	size_t count = 0;

	if (r->alone_until != 0)
		return self;

	for (size_t i = 0; i <= r->peer_count; i++) {
		bool is_self = i == r->peer_count;
		uint8_t role = is_self ? r->self_role : r->peers[i].role;
		if (role != MEMBER_VOTER)
			continue;

		uint64_t value = self;
		if (!is_self)
			value = r->peers[i].must_recover ? 0
							 : get(&r->peers[i]);

		size_t at = count++;
		for (; at > 0 && values[at - 1] < value; at--)
			values[at] = values[at - 1];
		values[at] = value;
	}

	CHECK(count == r->voter_count);
	return values[raft_quorum(r) - 1];
}

static uint64_t peer_match(const struct raft_peer *peer)
{
	return peer->match;
}

uint64_t raft_quorum_height(const struct raft *r, uint64_t self)
{
	return raft_quorum_value(r, self, peer_match);
}

bool raft_was_voter(const struct raft *r)
{
	return engine_is_voter(r->previous.list, r->previous.count, &r->self);
}

static size_t count_voters(const struct member_set *members)
{
	size_t count = 0;
	for (size_t i = 0; i < members->count; i++)
		count += members->list[i].role == MEMBER_VOTER;
	return count;
}

void raft_drop_removed(struct raft *r)
{
	size_t kept = 0;
	for (size_t i = 0; i < r->peer_count; i++) {
		if (r->peers[i].role != MEMBER_LEAVES)
			r->peers[kept++] = r->peers[i];
	}
	r->peer_count = kept;
}

/* Update the peers to match the members. A leader keeps a removed member as a
 * peer until the removal is final, so that this member receives the block that
 * removes it. */
static void update_peers(struct raft *r)
{
	const struct engine_member *self =
		engine_find_member(r->members.list, r->members.count, &r->self);
	r->self_role = self == NULL ? MEMBER_LEAVES : self->role;
	r->voter_count = count_voters(&r->members);

	for (size_t i = 0; i < r->peer_count; i++)
		r->peers[i].role = MEMBER_LEAVES;

	for (size_t i = 0; i < r->members.count; i++) {
		const struct engine_member *member = &r->members.list[i];
		if (member == self)
			continue;
		struct raft_peer *peer = raft_find_peer(r, &member->key);
		if (peer == NULL) {
			if (r->peer_count == RAFT_PEERS_MAX)
				raft_drop_removed(r);
			CHECK(r->peer_count < RAFT_PEERS_MAX);
			peer = &r->peers[r->peer_count++];
			peer->key = member->key;
			raft_peer_reset(peer, r->entries.tip + 1, r->now);
		}
		peer->role = member->role;
	}

	if (r->role != ENGINE_LEADER)
		raft_drop_removed(r);
}

void raft_add_removed(struct raft *r)
{
	for (size_t i = 0; i < r->previous.count; i++) {
		const struct key *key = &r->previous.list[i].key;
		if (r->members.height <= r->final || key_equal(key, &r->self) ||
			raft_find_peer(r, key) != NULL)
			continue;
		CHECK(r->peer_count < RAFT_PEERS_MAX);
		r->peers[r->peer_count++] =
			(struct raft_peer){.key = *key, .role = MEMBER_LEAVES};
	}
}

void raft_members_set(struct raft *r, uint64_t height,
	const struct engine_member *list, size_t count)
{
	CHECK(count <= ENGINE_MEMBERS_MAX);
	r->members.height = height;
	r->members.count = count;
	if (count > 0)
		memcpy(r->members.list, list, count * sizeof(*list));
	r->previous = r->members;
	update_peers(r);
}

void raft_members_change(
	struct raft *r, uint64_t height, const struct engine_member *change)
{
	struct member_set changed = r->members;
	/* The ledger refuses an impossible change, such as one that leaves no
	 * voter. If one appeared in a block, all members would skip it. */
	if (!engine_change_members(changed.list, &changed.count, change) ||
		count_voters(&changed) == 0)
		return;
	changed.height = height;
	r->previous = r->members;
	r->members = changed;
	if (change->role == MEMBER_ALONE)
		r->alone_until = 0;
	update_peers(r);
}

bool raft_members_can_cut(const struct raft *r, uint64_t height)
{
	return r->members.height <= height || r->previous.height <= height;
}

void raft_members_cut(struct raft *r, uint64_t height)
{
	if (r->members.height <= height)
		return;
	CHECK(r->previous.height <= height);
	r->members = r->previous;
	update_peers(r);
}
