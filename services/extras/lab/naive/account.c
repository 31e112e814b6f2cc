/* lab/naive/account.c -- the naive contract (naive.h): the operations on
 * devices, profiles and calendars.
 */
#include "account.h"

#include <string.h>

#include "base/check.h"
#include "contract/keys.h"
#include "differs.h"
#include "list.h"
#include "ops.h"

static void copy_text(char *to, struct view text)
{
	if (text.size > 0)
		memcpy(to, text.data, text.size);
	to[text.size] = '\0';
}

/* ---- devices ---- */

struct naive_device *naive_device(struct naive *naive, const struct key *key)
{
	for (size_t i = 0; i < naive->device_count; i++) {
		if (key_equal(&naive->devices[i].key, key))
			return &naive->devices[i];
	}
	return NULL;
}

struct record_party *naive_signer(struct naive *naive, const struct key *key)
{
	const struct naive_device *device = naive_device(naive, key);

	if (device == NULL)
		return naive_party(naive, key);
	if (device->role == DEVICE_REMOVED ||
		(device->until != 0 && device->until <= naive->now))
		return NULL;
	return naive_party(naive, &device->owner);
}

static bool has_consent(const struct naive *naive,
	const struct op_add_device *op, struct view party_name)
{
	struct signature signature;
	char name[33];

	if (op->consent.size != sizeof(signature))
		return false;
	memcpy(&signature, op->consent.data, sizeof(signature));
	copy_text(name, party_name);
	for (char *at = name; *at != '\0'; at++) {
		if (*at >= 'A' && *at <= 'Z')
			*at = (char)(*at - 'A' + 'a');
	}
	return signature_check(&signature, &op->device, "consent",
		       &naive->genesis->network, view_text(name)) == ERR_OK;
}

static bool is_node(const struct naive *naive, const struct key *key)
{
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		if (key_equal(&naive->genesis->nodes[i].key, key))
			return true;
	}
	return false;
}

static enum refusal apply_add_device(
	struct naive *naive, const struct naive_context *context)
{
	const struct record_party *signer = context->signer;
	unsigned roles = signer->role == ROLE_OPERATOR
				 ? FROM_MANAGE | FROM_BOOK | FROM_FLY
				 : FROM_MANAGE | FROM_CONTROL;
	struct op_add_device op;

	if (op_add_device_decode(&op, context->body) != ERR_OK ||
		(roles >> op.role & 1) == 0 ||
		(op.role == DEVICE_WIRED && naive->protocol.version < 3))
		return REFUSAL_MALFORMED;
	if (op.until != 0 && (time_ms)op.until <= naive->now)
		return REFUSAL_PAST;

	struct naive_device *device = naive_device(naive, &op.device);
	if (device != NULL && device->role == DEVICE_REMOVED)
		return REFUSAL_KEY_RETIRED;
	if ((device != NULL && !key_equal(&device->owner, &signer->key)) ||
		naive_party(naive, &op.device) != NULL ||
		is_node(naive, &op.device))
		return REFUSAL_EXISTS;
	if (device != NULL && op.consent.size > 0)
		return REFUSAL_EXISTS;
	if (device == NULL && (!key_is_valid(&op.device) ||
				      !has_consent(naive, &op, signer->name)))
		return REFUSAL_CONSENT;

	if (device == NULL) {
		CHECK(naive->device_count < NAIVE_DEVICES);
		device = &naive->devices[naive->device_count++];
	}
	*device = (struct naive_device){op.device, signer->key, op.role,
		naive->now, (time_ms)op.until, ""};
	copy_text(device->label, op.label);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_add_device = {
	.apply = apply_add_device,
	.roles = BY_OPERATOR | BY_CONTROLLER,
	.devices = FROM_MANAGE,
	.since = 2,
};

static void remove_device(
	const struct naive *naive, struct naive_device *device)
{
	device->role = DEVICE_REMOVED;
	if (device->until == 0 || device->until > naive->now)
		device->until = naive->now;
}

static enum refusal apply_remove_device(
	struct naive *naive, const struct naive_context *context)
{
	struct op_remove_device op;

	if (op_remove_device_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_device *device = naive_device(naive, &op.device);
	if (device == NULL || !key_equal(&device->owner, &context->signer->key))
		return REFUSAL_UNKNOWN_DEVICE;

	remove_device(naive, device);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_remove_device = {
	.apply = apply_remove_device,
	.roles = BY_OPERATOR | BY_CONTROLLER,
	.devices = FROM_MANAGE,
	.when_suspended = true,
	.since = 2,
};

static enum refusal apply_end_devices(
	struct naive *naive, const struct naive_context *context)
{
	struct op_end_devices op;

	if (op_end_devices_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (naive_party(naive, &op.party) == NULL)
		return REFUSAL_UNKNOWN_PARTY;

	for (size_t i = 0; i < naive->device_count; i++) {
		struct naive_device *at = &naive->devices[i];

		if (key_equal(&at->owner, &op.party) &&
			at->role != DEVICE_REMOVED &&
			at->since >= (time_ms)op.since)
			remove_device(naive, at);
	}
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_end_devices = {
	.apply = apply_end_devices,
	.roles = BY_AUTHORITY,
	.since = 2,
};

/* ---- profiles and calendars ---- */

static enum refusal describe(struct naive_profile *profile,
	struct view display_name, struct view telephone)
{
	char number[sizeof(profile->telephone)];
	size_t digits = 0;

	copy_text(number, telephone);
	for (const char *at = number; *at != '\0'; at++) {
		if (strchr(at == number ? "+0123456789" : "- 0123456789",
			    *at) == NULL)
			return REFUSAL_TELEPHONE;
		digits += strchr("+- ", *at) == NULL;
	}
	if (telephone.size > 0 && (digits < 3 || digits > 15))
		return REFUSAL_TELEPHONE;

	copy_text(profile->display_name, display_name);
	copy_text(profile->telephone, telephone);
	return REFUSAL_GRANTED;
}

static enum refusal apply_describe_party(
	struct naive *naive, const struct naive_context *context)
{
	struct key key = context->signer->key;
	struct op_describe_party op;

	if (op_describe_party_decode(&op, context->body) != ERR_OK ||
		op.party.size % KEY_SIZE != 0)
		return REFUSAL_MALFORMED;
	if (op.party.size > 0)
		memcpy(&key, op.party.data, KEY_SIZE);
	const struct record_party *party = naive_party(naive, &key);
	if (party == NULL)
		return REFUSAL_UNKNOWN_PARTY;
	if (party->role != ROLE_OPERATOR ||
		(party != context->signer &&
			context->signer->role != ROLE_AUTHORITY))
		return REFUSAL_ROLE;

	return describe(&naive->profiles[party - naive->parties],
		op.display_name, op.telephone);
}

const struct naive_op naive_op_describe_party = {
	.apply = apply_describe_party,
	.roles = BY_OPERATOR | BY_AUTHORITY,
	.devices = FROM_MANAGE,
	.since = 2,
};

static enum refusal apply_describe_port(
	struct naive *naive, const struct naive_context *context)
{
	struct op_describe_port op;

	if (op_describe_port_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;

	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		const struct record_port *port = &naive->genesis->ports[i];

		if (!view_equal(port->name, op.port))
			continue;
		if (context->signer->role != ROLE_AUTHORITY &&
			!key_equal(&port->controller, &context->signer->key))
			return REFUSAL_NOT_CONTROLLER;
		return describe(&naive->port_profiles[i], op.display_name,
			op.telephone);
	}
	return REFUSAL_UNKNOWN_PAD;
}

const struct naive_op naive_op_describe_port = {
	.apply = apply_describe_port,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE,
	.since = 2,
};

static enum refusal apply_renew_calendar(
	struct naive *naive, const struct naive_context *context)
{
	struct op_renew_calendar op;

	if (op_renew_calendar_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	naive->calendars[context->signer - naive->parties]++;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_renew_calendar = {
	.apply = apply_renew_calendar,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE,
	.when_suspended = true,
	.since = 2,
};

/* ---- comparison with the ledger ---- */

static bool profile_differs(struct naive *naive,
	const struct naive_profile *own, struct record_profile record)
{
	return naive_differs(naive, "a display name", 1,
		       view_equal(view_text(own->display_name),
			       record.display_name)) ||
	       naive_differs(naive, "a telephone number", 1,
		       view_equal(view_text(own->telephone), record.telephone));
}

static bool device_differs(struct naive *naive, const struct state *state,
	const struct naive_device *own)
{
	struct record_key record;
	uint32_t party;

	if (!state_key(state, &own->key, &party, &record))
		return naive_differs(naive, "a device", 1, 0);

	struct key owner = state_party_key(state, party);
	return naive_differs(naive, "a device's party", 1,
		       key_equal(&own->owner, &owner)) ||
	       naive_differs(naive, "its role", own->role, record.role) ||
	       naive_differs(naive, "its start", (uint64_t)own->since,
		       record.since) ||
	       naive_differs(
		       naive, "its end", (uint64_t)own->until, record.until) ||
	       naive_differs(naive, "its label", 1,
		       view_equal(view_text(own->label), record.label));
}

bool naive_accounts_differ(struct naive *naive, const struct state *state)
{
	for (size_t i = 0; i < naive->device_count; i++) {
		if (device_differs(naive, state, &naive->devices[i]))
			return true;
	}

	for (uint32_t i = 0; i < naive->genesis->party_count; i++) {
		if (profile_differs(naive, &naive->profiles[i],
			    state_profile(state, i)) ||
			naive_differs(naive, "a calendar", naive->calendars[i],
				state_calendar(state, i)))
			return true;
	}

	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		size_t index;

		if (state_port_find(
			    state, naive->genesis->ports[i].name, &index) &&
			profile_differs(naive, &naive->port_profiles[i],
				state_port_profile(state, index)))
			return true;
	}
	return false;
}
