/* consensus/member.c -- lists of members. */
#include "consensus/member.h"

#include <string.h>

#include "base/check.h"
#include "ledger/vote.h"

const struct engine_member *engine_find_member(
	const struct engine_member *list, size_t count, const struct key *key)
{
	for (size_t i = 0; i < count; i++) {
		if (key_equal(&list[i].key, key))
			return &list[i];
	}
	return NULL;
}

bool engine_is_voter(
	const struct engine_member *list, size_t count, const struct key *key)
{
	const struct engine_member *member =
		engine_find_member(list, count, key);
	return member != NULL && member->role == MEMBER_VOTER;
}

size_t engine_quorum(
	const struct engine_member *list, size_t count, size_t max_faulty)
{
	uint32_t weights[ENGINE_MEMBERS_MAX];
	size_t voters = 0;
	CHECK(count <= ENGINE_MEMBERS_MAX);
	for (size_t i = 0; i < count; i++) {
		if (list[i].role == MEMBER_VOTER)
			weights[voters++] = list[i].weight;
	}
	return quorum_of_weights(weights, voters, max_faulty);
}

bool engine_change_members(struct engine_member *list, size_t *count,
	const struct engine_member *change)
{
	size_t at = 0;
	while (at < *count && !key_equal(&list[at].key, &change->key))
		at++;

	if (change->role == MEMBER_ALONE) {
		*count = 1;
		list[0] = (struct engine_member){
			.key = change->key, .role = MEMBER_VOTER, .weight = 1};
	} else if (change->role == MEMBER_WEIGHED) {
		if (at == *count || list[at].role != MEMBER_VOTER)
			return false;
		list[at].weight = change->weight;
	} else if (change->role == MEMBER_LEAVES) {
		if (at == *count)
			return false;
		--*count;
		memmove(&list[at], &list[at + 1],
			(*count - at) * sizeof(*list));
	} else {
		if (at == ENGINE_MEMBERS_MAX || change->role > MEMBER_VOTER)
			return false;
		bool stays = at < *count && list[at].role == change->role;
		if (at == *count)
			++*count;
		list[at].key = change->key;
		list[at].role = change->role;
		if (!stays)
			list[at].weight = 1;
	}
	return true;
}
