/* contract/ops/remove_device.c -- `remove_device`: end a device of a party.
 *
 * The party remembers the key, so that its phone can learn what has happened,
 * and a flight log can name its label.
 */
#include "contract/state/account.h"
#include "gen/operations.h"

enum refusal op_remove_device_apply(
	struct op_context *context, const struct op_remove_device *op)
{
	struct state *state = context->state;
	struct party_key *device = account_find_key(state, &op->device);

	if (device == NULL || device->party != context->party ||
		device->role == DEVICE_REPLACED)
		return REFUSAL_UNKNOWN_DEVICE;

	account_remove_device(state, device);
	return REFUSAL_GRANTED;
}
