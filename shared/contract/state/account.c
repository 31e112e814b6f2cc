/* contract/state/account.c -- see account.h. */
#include "contract/state/account.h"

#include <string.h>

#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/party.h"
#include "contract/state/profile.h"

static const char CONSENT_TYPE[] = "consent";

/* ---- reading ---- */

static struct party_key *key_at(const struct state *state, uint32_t index)
{
	return index == TABLE_NONE ? NULL : table_at(&state->keys, index);
}

struct party_key *account_find_key(
	const struct state *state, const struct key *key)
{
	return key_at(state, table_find(&state->keys, key));
}

struct party_key *account_next_key(
	const struct state *state, uint32_t party, const struct party_key *key)
{
	work_add(state, WORK_SCAN);
	return key_at(state,
		key == NULL ? state_party_at(state, party)->keys : key->next);
}

struct record_key record_of_key(const struct party_key *key)
{
	return (struct record_key){
		.key = key->key,
		.role = key->role,
		.since = (uint64_t)key->since,
		.until = (uint64_t)key->until,
		.label = view_of(key->label, key->label_size),
	};
}

bool key_record_is_valid(const struct record_key *record, time_ms now)
{
	return record->role != DEVICE_REMOVED &&
	       record->role != DEVICE_REPLACED &&
	       (record->until == 0 || now < (time_ms)record->until);
}

bool state_key(const struct state *state, const struct key *key,
	uint32_t *party, struct record_key *out)
{
	struct record_key record = {
		.key = *key, .role = DEVICE_MANAGE, .label = view_text("")};
	uint32_t number = table_find(&state->parties, key);

	if (number == TABLE_NONE) {
		const struct party_key *other = account_find_key(state, key);

		if (other == NULL)
			return false;
		record = record_of_key(other);
		number = other->party;
	}

	*party = number;
	if (out != NULL)
		*out = record;
	return true;
}

bool state_device(const struct state *state, const struct key *key,
	uint32_t *party, struct record_key *out)
{
	const struct party_key *found = account_find_key(state, key);

	return found != NULL && found->role != DEVICE_REPLACED &&
	       state_key(state, key, party, out);
}

uint32_t party_of_signer(const struct state *state, const struct key *key)
{
	struct record_key record;
	uint32_t party;

	return state_key(state, key, &party, &record) &&
			       key_record_is_valid(&record, state->time)
		       ? party
		       : TABLE_NONE;
}

/* A party keeps its number when its key is replaced. */
struct key share_party(uint32_t party)
{
	struct key bytes = {{1}};

	memcpy(bytes.bytes + 1, &party, sizeof(party));
	return bytes;
}

struct share state_share(const struct state *state, const struct key *key)
{
	uint32_t party;

	return state_key(state, key, &party, NULL)
		       ? (struct share){share_party(party), *key}
		       : share_of_key(key);
}

uint32_t state_calendar(const struct state *state, uint32_t party)
{
	return state_party_at(state, party)->calendar;
}

void state_account(
	const struct state *state, uint32_t party, struct record_account *out)
{
	const struct party_key *key = NULL;

	out->profile = state_profile(state, party);
	out->calendar = state_calendar(state, party);
	out->keys_count = 0;
	while ((key = account_next_key(state, party, key)) != NULL) {
		CHECK(out->keys_count < RECORD_ACCOUNT_KEYS_MAX);
		out->keys[out->keys_count++] = record_of_key(key);
	}
}

bool account_is_empty(const struct state *state, uint32_t party)
{
	const struct party *self = state_party_at(state, party);

	return self->keys == TABLE_NONE && self->calendar == 0 &&
	       profile_is_empty(&self->profile);
}

/* ---- changing ---- */

/* Return the link that points to a key of the party, or to the end of its list
 * for TABLE_NONE. */
static uint32_t *link_to(
	const struct state *state, uint32_t party, uint32_t index)
{
	uint32_t *link = &state_party_at(state, party)->keys;

	while (*link != index) {
		/* Each key is also hashed again. */
		work_add(state, WORK_SCAN + WORK_RECORD);
		link = &key_at(state, *link)->next;
	}
	return link;
}

static void mark_keys(struct state *state, uint32_t party)
{
	mark_fleet(state, party);
	mark_key_group(state, party);
}

void account_put_key(
	struct state *state, uint32_t party, const struct record_key *record)
{
	uint32_t *end = link_to(state, party, TABLE_NONE);
	uint32_t index = table_find(&state->keys, &record->key);

	if (index == TABLE_NONE) {
		index = table_put(&state->keys, &record->key);
		CHECK(index != TABLE_NONE);
		key_at(state, index)->party = party;
		key_at(state, index)->next = TABLE_NONE;
		set_u32(state, end, index);
	}

	struct party_key *key = key_at(state, index);
	CHECK(key->party == party);
	table_touch(&state->keys, index);
	key->role = (uint8_t)record->role;
	key->since = (time_ms)record->since;
	key->until = (time_ms)record->until;
	key->label_size = (uint8_t)record->label.size;
	if (record->label.size > 0)
		memcpy(key->label, record->label.data, record->label.size);
	mark_keys(state, party);
}

void account_remove_device(struct state *state, struct party_key *device)
{
	arena_touch(state->arena, &device->role, sizeof(device->role));
	device->role = DEVICE_REMOVED;
	if (device->until == 0 || device->until > state->time) {
		arena_touch(
			state->arena, &device->until, sizeof(device->until));
		device->until = state->time;
	}
	mark_keys(state, device->party);
}

void account_drop_key(struct state *state, struct party_key *key)
{
	uint32_t index = table_find(&state->keys, &key->key);

	set_u32(state, link_to(state, key->party, index), key->next);
	mark_keys(state, key->party);
	table_remove(&state->keys, index);
}

/* ---- a device's consent ---- */

void consent_sign(struct signature *out, const struct keypair *device,
	const struct hash *network, struct view party_name)
{
	struct name name = name_in_small_letters(party_name);

	signature_make(out, device, CONSENT_TYPE, network, name_view(&name));
}

bool consent_is_signed(const struct state *state, const struct key *device,
	uint32_t party, struct view signature)
{
	struct name name = name_in_small_letters(
		name_view(&state_party_at(state, party)->name));
	struct signature copy;

	if (signature.size != SIGNATURE_SIZE)
		return false;
	memcpy(&copy, signature.data, SIGNATURE_SIZE);
	/* Checking the key's order costs about as much as a signature. */
	work_add(state, 2 * WORK_SIGNATURE);
	return key_is_valid(device) &&
	       signature_check(&copy, device, CONSENT_TYPE, &state->network,
		       name_view(&name)) == ERR_OK;
}

/* ---- snapshots ---- */

enum err state_add_account(struct state *state, uint32_t party,
	const struct record_account *record)
{
	size_t replaced = 0;
	uint32_t holder;

	if (party >= state->parties.count || !account_is_empty(state, party))
		return ERR_ENCODING;
	for (size_t i = 0; i < record->keys_count; i++) {
		if (state_key(state, &record->keys[i].key, &holder, NULL))
			return ERR_ENCODING;
		replaced += record->keys[i].role == DEVICE_REPLACED;
		account_put_key(state, party, &record->keys[i]);
	}
	if (replaced > REPLACED_KEYS_MAX ||
		record->keys_count - replaced > DEVICES_MAX)
		return ERR_ENCODING;

	struct party *self = state_party_at(state, party);
	set_u32(state, &self->calendar, (uint32_t)record->calendar);
	profile_set(state, &self->profile, &record->profile);
	mark_fleet(state, party);
	return account_is_empty(state, party) ? ERR_ENCODING : ERR_OK;
}
