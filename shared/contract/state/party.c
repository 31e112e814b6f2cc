/* contract/state/party.c -- finds parties, and counts their emergencies. */
#include "contract/state/party.h"

#include "base/integers.h"
#include "contract/state/mark.h"

enum refusal party_find_operator(
	const struct state *state, struct view key, uint32_t *party)
{
	*party = TABLE_NONE;
	if (key.size == 0)
		return REFUSAL_GRANTED;
	if (key.size != KEY_SIZE)
		return REFUSAL_MALFORMED;

	*party = table_find(&state->parties, key.data);
	if (*party == TABLE_NONE)
		return REFUSAL_UNKNOWN_PARTY;
	if (state_party_at(state, *party)->role != ROLE_OPERATOR)
		return REFUSAL_ROLE;
	return REFUSAL_GRANTED;
}

bool party_has_seat(const struct party *party)
{
	return party->role == ROLE_AUTHORITY && party->up;
}

bool is_by_authority(const struct op_context *context)
{
	return state_party_at(context->state, context->party)->role ==
	       ROLE_AUTHORITY;
}

void party_key_to_number(const struct state *state, struct key *key)
{
	uint32_t number = table_find(&state->parties, key);

	CHECK(number != TABLE_NONE);
	*key = (struct key){{0}};
	big_put32(key->bytes, number);
}

void party_count_emergency(struct state *state, uint32_t index)
{
	struct party *party = state_party_at(state, index);

	set_u32(state, &party->emergencies, party->emergencies + 1);
	mark_party(state, index);
}
