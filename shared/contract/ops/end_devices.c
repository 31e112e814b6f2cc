/* contract/ops/end_devices.c -- `end_devices`: remove the devices that a thief
 * may have added or changed.
 *
 * It removes each device that was added or changed since a given time, whoever
 * has signed for that: a thief's device can add further devices. Older devices
 * stay, so their pilots fly on.
 */
#include "contract/state/account.h"
#include "gen/operations.h"

enum refusal op_end_devices_apply(
	struct op_context *context, const struct op_end_devices *op)
{
	struct state *state = context->state;
	struct party_key *key = NULL;

	uint32_t party = table_find(&state->parties, &op->party);
	if (party == TABLE_NONE)
		return REFUSAL_UNKNOWN_PARTY;

	while ((key = account_next_key(state, party, key)) != NULL) {
		if (!key_is_retired(key) && key->since >= (time_ms)op->since)
			account_remove_device(state, key);
	}
	return REFUSAL_GRANTED;
}
