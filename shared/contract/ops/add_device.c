/* contract/ops/add_device.c -- `add_device`: let another key sign for a party,
 * or change what it may sign.
 *
 * A key can belong to one party only. So the device must consent: otherwise a
 * company could take the key that another one, or the authority, is about to
 * add. An operation with a consent only adds a device. Otherwise a stranger
 * could send a join request with the key of a present device, and the manager
 * who accepts the request would change that device.
 */
#include "contract/rule_changes.h"
#include "contract/state/account.h"
#include "contract/state/former.h"
#include "contract/state/party.h"
#include "contract/state/read.h"
#include "gen/operations.h"

static bool is_port_role(const struct state *state, uint64_t role)
{
	if (!rule_active(state, RULE_WIRED_DEVICES))
		return role == DEVICE_MANAGE || role == DEVICE_CONTROL;
	return role == DEVICE_MANAGE || role == DEVICE_CONTROL ||
	       role == DEVICE_WIRED;
}

static bool is_role_of(const struct state *state, uint32_t party, uint64_t role)
{
	if (state_party_at(state, party)->role == ROLE_CONTROLLER)
		return is_port_role(state, role);
	return role == DEVICE_MANAGE || role == DEVICE_BOOK ||
	       role == DEVICE_FLY;
}

/* If the party has no free place, forget its oldest device that can no longer
 * sign. A device with transactions in the replay cache stays, because they
 * count for the party's share. False: there is no place. */
static bool make_room(struct state *state, uint32_t party)
{
	struct party_key *key = NULL, *spare = NULL;
	size_t count = 0;

	while ((key = account_next_key(state, party, key)) != NULL) {
		struct record_key record = record_of_key(key);

		if (key->role == DEVICE_REPLACED)
			continue;
		count++;
		if (spare == NULL &&
			!key_record_is_valid(&record, state->time) &&
			table_find(&state->senders, &key->key) == TABLE_NONE)
			spare = key;
	}

	if (count < DEVICES_MAX)
		return true;
	if (spare != NULL)
		account_drop_key(state, spare);
	return spare != NULL;
}

static enum refusal admit(
	const struct op_context *context, const struct op_add_device *op)
{
	struct state *state = context->state;

	RETURN_IF_REFUSED(key_check_unused(state, &op->device));
	if (!consent_is_signed(state, &op->device, context->party, op->consent))
		return REFUSAL_CONSENT;
	if (!make_room(state, context->party))
		return REFUSAL_TOO_MANY_DEVICES;
	return REFUSAL_GRANTED;
}

enum refusal op_add_device_apply(
	struct op_context *context, const struct op_add_device *op)
{
	struct state *state = context->state;
	const struct party_key *old = account_find_key(state, &op->device);

	if (!is_role_of(state, context->party, op->role))
		return REFUSAL_MALFORMED;
	if (op->until != 0 && (time_ms)op->until <= context->now)
		return REFUSAL_PAST;
	if (old == NULL || old->party != context->party ||
		key_is_retired(old) || op->consent.size > 0)
		RETURN_IF_REFUSED(admit(context, op));
	else
		FORMER(context, op_add_device, op->device, old->role,
			(uint64_t)old->until,
			view_of(old->label, old->label_size), op->consent);

	account_put_key(state, context->party,
		&(struct record_key){
			.key = op->device,
			.role = op->role,
			.since = (uint64_t)context->now,
			.until = op->until,
			.label = op->label,
		});
	return REFUSAL_GRANTED;
}
