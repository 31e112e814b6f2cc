/* contract/state/party.h -- finds parties, and counts their emergencies.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_PARTY_H
#define PERCH_CONTRACT_STATE_PARTY_H

#include "contract/state/layout.h"

static inline struct party *state_party_at(
	const struct state *state, uint32_t index)
{
	return table_at(&state->parties, index);
}

/* Replace a party's key by its number: 4 bytes, big-endian, and zeros. A record
 * with numbers stays the same when a key is replaced. */
void party_key_to_number(const struct state *state, struct key *key);

void party_count_emergency(struct state *state, uint32_t index);

/* Find the operator with this key; TABLE_NONE: the key is empty. Refusals:
 * MALFORMED, UNKNOWN_PARTY, ROLE. */
enum refusal party_find_operator(
	const struct state *state, struct view key, uint32_t *party);
bool is_by_authority(const struct op_context *context);

/* True if the party is a key of the authority, and is not suspended. */
bool party_has_seat(const struct party *party);

#endif
