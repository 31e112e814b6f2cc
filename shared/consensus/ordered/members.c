/* consensus/ordered/members.c -- the current members, according to the log.
 *
 * ONGARO §4.1: members change one at a time, and a change is in effect from the
 * moment its block is in the log, committed or not. So a cut of the log
 * restores the earlier members. One earlier list is enough: a leader makes no
 * change while another is uncommitted, and committed blocks are never cut.
 */
#include "consensus/ordered/ordered.h"

#include <string.h>

#include "base/check.h"
#include "ledger/vote.h"

struct raft_peer *ordered_find_peer(struct ordered *o, const struct key *key)
{
	for (size_t i = 0; i < o->peer_count; i++) {
		if (key_equal(&o->peers[i].key, key))
			return &o->peers[i];
	}
	return NULL;
}

size_t ordered_quorum(const struct ordered *o)
{
	return o->alone_until != 0 ? 1 : quorum_of(o->voter_count, o->liars);
}

static size_t count_voters(const struct member_set *members)
{
	size_t count = 0;
	for (size_t i = 0; i < members->count; i++)
		count += members->list[i].role == MEMBER_VOTER;
	return count;
}

void ordered_drop_removed(struct ordered *o)
{
	size_t kept = 0;
	for (size_t i = 0; i < o->peer_count; i++) {
		if (o->peers[i].role != MEMBER_LEAVES)
			o->peers[kept++] = o->peers[i];
	}
	o->peer_count = kept;
}

/* Update the peers to match the members. A leader keeps a removed member as a
 * peer until the removal is final, so that this member receives the block that
 * removes it. */
static void update_peers(struct ordered *o)
{
	const struct engine_member *self =
		engine_find_member(o->members.list, o->members.count, &o->self);
	o->self_role = self == NULL ? MEMBER_LEAVES : self->role;
	o->voter_count = count_voters(&o->members);

	for (size_t i = 0; i < o->peer_count; i++)
		o->peers[i].role = MEMBER_LEAVES;

	for (size_t i = 0; i < o->members.count; i++) {
		const struct engine_member *member = &o->members.list[i];
		if (member == self)
			continue;
		struct raft_peer *peer = ordered_find_peer(o, &member->key);
		if (peer == NULL) {
			if (o->peer_count == ORDERED_PEERS_MAX)
				ordered_drop_removed(o);
			CHECK(o->peer_count < ORDERED_PEERS_MAX);
			peer = &o->peers[o->peer_count++];
			peer->key = member->key;
			ordered_peer_reset(peer, o->entries.tip + 1, o->now);
		}
		peer->role = member->role;
	}

	if (o->role != ENGINE_LEADER)
		ordered_drop_removed(o);
}

void ordered_add_removed(struct ordered *o)
{
	for (size_t i = 0; i < o->previous.count; i++) {
		const struct key *key = &o->previous.list[i].key;
		if (o->members.height <= o->final || key_equal(key, &o->self) ||
			ordered_find_peer(o, key) != NULL)
			continue;
		CHECK(o->peer_count < ORDERED_PEERS_MAX);
		o->peers[o->peer_count++] =
			(struct raft_peer){.key = *key, .role = MEMBER_LEAVES};
	}
}

void ordered_members_set(struct ordered *o, uint64_t height,
	const struct engine_member *list, size_t count)
{
	CHECK(count <= ENGINE_MEMBERS_MAX);
	o->members.height = height;
	o->members.count = count;
	if (count > 0)
		memcpy(o->members.list, list, count * sizeof(*list));
	o->previous = o->members;
	update_peers(o);
}

void ordered_members_change(
	struct ordered *o, uint64_t height, const struct engine_member *change)
{
	struct member_set changed = o->members;
	/* The ledger refuses an impossible change, such as one that leaves no
	 * voter. If one appeared in a block, all members would skip it. */
	if (!engine_change_members(changed.list, &changed.count, change) ||
		count_voters(&changed) == 0)
		return;
	changed.height = height;
	o->previous = o->members;
	o->members = changed;
	if (change->role == MEMBER_ALONE)
		o->alone_until = 0;
	update_peers(o);
}

bool ordered_members_can_cut(const struct ordered *o, uint64_t height)
{
	return o->members.height <= height || o->previous.height <= height;
}

void ordered_members_cut(struct ordered *o, uint64_t height)
{
	if (o->members.height <= height)
		return;
	CHECK(o->previous.height <= height);
	o->members = o->previous;
	update_peers(o);
}
