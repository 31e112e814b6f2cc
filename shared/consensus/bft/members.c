/* consensus/bft/members.c -- the members of the present height: their votes,
 * their turns to propose, and how far they are.
 */
#include "consensus/bft/members.h"

#include <string.h>

#include "base/check.h"

size_t bft_find(const struct bft *b, const struct key *key)
{
	size_t i = 0;
	while (i < b->member_count && !key_equal(&b->members[i].key, key))
		i++;
	return i;
}

void bft_set_members(
	struct bft *b, const struct engine_member *list, size_t count)
{
	struct bft_peer peers[ENGINE_MEMBERS_MAX] = {{0}};
	bool moved = false;
	CHECK(count <= ENGINE_MEMBERS_MAX);

	for (size_t i = 0; i < count; i++) {
		size_t before = bft_find(b, &list[i].key);
		if (before < b->member_count)
			peers[i] = b->peers[before];
		/* Another weight can make or undo a quorum. */
		moved = moved || before != i ||
			list[i].weight != b->members[before].weight;
	}
	memcpy(b->peers, peers, sizeof(peers));

	/* Votes are stored by the member's index. Peers send them again. */
	if (moved || count < b->member_count)
		memset(b->rounds, 0, sizeof(b->rounds));

	if (count > 0)
		memmove(b->members, list, count * sizeof(*list));
	b->member_count = count;
	b->self_at = bft_find(b, &b->self);
}

static uint64_t weight(const struct bft *b, size_t member)
{
	const struct engine_member *at = &b->members[member];
	return at->role == MEMBER_VOTER ? at->weight : 0;
}

/* A node that goes on alone may vote even if it has lost its weight. */
bool bft_is_voter(const struct bft *b, size_t member)
{
	return member < b->member_count &&
	       (weight(b, member) > 0 || (b->alone && member == b->self_at));
}

static uint64_t weight_of(const struct bft *b, uint32_t mask)
{
	uint64_t sum = 0;
	for (size_t i = 0; i < b->member_count; i++)
		sum += mask >> i & 1 ? weight(b, i) : 0;
	return sum;
}

bool bft_is_quorum(const struct bft *b, uint32_t mask)
{
	uint64_t votes = weight_of(b, mask);
	if (b->alone)
		return mask >> b->self_at & 1;
	return votes > 0 && votes >= engine_quorum(b->members, b->member_count,
					     b->max_faulty);
}

bool bft_has_honest(const struct bft *b, uint32_t mask)
{
	size_t voters = 0;
	for (size_t i = 0; i < b->member_count; i++)
		voters += (mask >> i & 1) != 0 && weight(b, i) > 0;
	return voters > b->max_faulty;
}

/* The first proposer of a height is drawn by weight: the fractional parts of
 * h * (golden ratio) are spread evenly over 0..1, so every member gets its
 * share of any few heights, without a state that all nodes would have to keep.
 * In later rounds, the members after it follow, each once. */
size_t bft_proposer(const struct bft *b, uint64_t height, uint64_t round)
{
	uint64_t voters = weight_of(b, UINT32_MAX);
	if (b->alone || voters == 0)
		return b->self_at;

	uint64_t fraction = (height * UINT64_C(0x9e3779b97f4a7c15)) >> 32;
	uint64_t ticket = fraction * voters >> 32;
	size_t at = 0;
	while (ticket >= weight(b, at))
		ticket -= weight(b, at++);

	for (uint64_t steps = (round - 1) % b->member_count; steps > 0;
		steps--) {
		do
			at = (at + 1) % b->member_count;
		while (weight(b, at) == 0);
	}
	return at;
}

bool bft_may_vote(const struct bft *b)
{
	uint64_t height = b->final + 1;
	return bft_is_voter(b, b->self_at) && !b->must_recover &&
	       height > b->vote_above && height >= b->record.height;
}

void bft_note(struct bft *b, size_t member, uint64_t height, uint64_t round,
	enum bft_step step, uint8_t nil)
{
	struct bft_peer *peer = &b->peers[member];
	peer->received_at = b->now;
	if (height < peer->height ||
		(height == peer->height && round < peer->round))
		return;
	if (height > peer->height || round > peer->round) {
		peer->step = BFT_PROPOSE;
		peer->nil = 0;
	}
	peer->height = height;
	peer->round = round;
	if (step > peer->step)
		peer->step = step;
	peer->nil |= nil;
}

uint64_t bft_reached_round(const struct bft *b, uint64_t height)
{
	uint64_t highest = 0;
	for (size_t i = 0; i < b->member_count; i++) {
		uint64_t round = b->peers[i].round;
		uint32_t mask = 0;
		for (size_t k = 0; k < b->member_count; k++)
			mask |= (uint32_t)(b->peers[k].height == height &&
					   b->peers[k].round >= round)
				<< k;
		if (b->peers[i].height == height && round > highest &&
			bft_has_honest(b, mask))
			highest = round;
	}
	return highest;
}

/* Members that have lost their disks send messages, too, but no votes. Then
 * this node has voted, and waits for the others. If it must not vote itself, it
 * does not count: perhaps its ledger is from a time when it was alone. */
uint32_t bft_members_present(const struct bft *b)
{
	uint32_t mask = 0;
	time_ms since = b->now - BFT_SILENT_TIMEOUTS * b->election_ms;
	for (size_t i = 0; i < b->member_count; i++)
		mask |= (uint32_t)(i == b->self_at
					   ? bft_may_vote(b)
					   : b->peers[i].received_at > since)
			<< i;
	return mask;
}

bool bft_has_quorum(const struct bft *b)
{
	return bft_is_quorum(b, bft_members_present(b));
}
