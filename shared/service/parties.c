/* service/parties.c -- keep the bus' keys equal to the ledger's.
 *
 * The bus needs seconds to convert the keys of a large network, so each key is
 * converted only once. The state says in which group of parties a key has
 * changed, and only that group is compared with a copy. The bus forgets a key
 * when the ledger does, so the ledger's limits bound its table.
 */
#include "service/parties.h"

#include <stdlib.h>

#include "base/check.h"
#include "contract/limits.h"
#include "po/po.h"
#include "service/log.h"
#include "service/memory.h"

/* The work of one call, and of a new key, in comparisons of keys. */
enum { CALL_WORK = 8192, KEY_WORK = 256 };
_Static_assert(
	(int)LIMIT_PARTIES_MAX < (int)BUS_PARTIES_MAX, "each party fits");

/* The keys that the bus has of a party: its own one first. */
struct party_keys {
	struct bus_key *keys;
	size_t count;
};
enum { ALL_BYTES = LIMIT_PARTIES_MAX * sizeof(struct party_keys) };

/* A party's keys as the bus should have them. */
struct wanted_keys {
	size_t count;
	struct bus_key keys[1 + RECORD_ACCOUNT_KEYS_MAX];
};

/* An idle ledger makes no block, so its time alone would end no device. */
static time_ms time_of(const struct state *state, time_ms now)
{
	return now > state_time(state) ? now : state_time(state);
}

/* The genesis makes each node a party. If the authority replaces that party's
 * key, the node still has the old one, and its peers must hear it. */
static bool is_node(const struct state *state, const struct key *key)
{
	struct record_node node;

	return state_node(state, key, &node);
}

static bool is_locked_out(struct parties *parties, const struct state *state,
	const struct key *key, time_ms now)
{
	return !parties->is_open &&
	       suspensions_lock_out(&parties->suspensions, state, key, now);
}

/* ---- one party ---- */

static void want(struct wanted_keys *wanted, uint32_t party,
	const struct key *key, bool is_valid)
{
	wanted->keys[wanted->count++] = (struct bus_key){
		.share = {share_party(party), *key}, .is_valid = is_valid};
}

/* Keep the key that was last replaced in a state that does not remember it. */
static void want_replaced(
	struct parties *parties, struct wanted_keys *wanted, uint32_t party)
{
	const struct party_keys *old = &parties->all[party];
	uint32_t holder;

	for (size_t i = 0; i < old->count && i < 2; i++) {
		const struct key *key = &old->keys[i].share.key;
		time_ms *since = key_map_find(&parties->replaced, key->bytes);

		if (state_key(parties->state, key, &holder, NULL) ||
			(i > 0 && since == NULL))
			continue;
		if (i == 0)
			*(time_ms *)key_map_at(&parties->replaced, key->bytes,
				sizeof(time_ms)) = state_time(parties->state);
		want(wanted, party, key, false);
		return;
	}
}

static void list_wanted(struct parties *parties, struct wanted_keys *wanted,
	uint32_t party, time_ms now)
{
	struct key_group *group = &parties->groups[party % KEY_GROUPS];
	struct record_account account;

	wanted->count = 0;
	if (party >= state_party_count(parties->state))
		return; /* its block was reverted */

	struct key own = state_party_key(parties->state, party);
	bool may_read = !is_locked_out(parties, parties->state, &own, now);
	if (state_party_is_suspended(parties->state, party) &&
		now + SUSPENSION_SEARCH_MS < group->due_at)
		group->due_at = now + SUSPENSION_SEARCH_MS;

	want(wanted, party, &own, may_read);
	state_account(parties->state, party, &account);
	for (size_t i = 0; i < account.keys_count; i++) {
		const struct record_key *record = &account.keys[i];
		bool is_valid = may_read && key_record_is_valid(record, now);
		time_ms until = (time_ms)record->until;

		want(wanted, party, &record->key, is_valid);
		if (is_valid && until != 0 && until < group->due_at)
			group->due_at = until;
	}
	if (account.keys_count == 0)
		want_replaced(parties, wanted, party);
}

/* Remove a key from a list, and return it in `out`. Keys keep their order, and
 * are taken from the end, so the search is short. */
static bool take(struct party_keys *list, const struct key *key,
	struct bus_key *out, int *work)
{
	for (size_t i = list->count; i-- > 0; ++*work) {
		if (key_equal(&list->keys[i].share.key, key)) {
			*out = list->keys[i];
			list->keys[i] = list->keys[--list->count];
			return true;
		}
	}
	return false;
}

/* Pass a key to the bus, unless it has it like this. Return the work. */
static int pass_key(struct parties *parties, struct bus *bus,
	struct party_keys *old, struct bus_key *key)
{
	struct bus_key before;
	int work = 1;

	key->is_valid =
		key->is_valid || is_node(parties->state, &key->share.key);
	if (!take(old, &key->share.key, &before, &work)) {
		enum err err = curve_from_key(key->curve, &key->share.key);

		if (err == ERR_OK)
			bus_put_key(bus, key);
		else
			log_warn("party",
				"an enrolled key is invalid, so its owner "
				"cannot connect: %s",
				err_text(err));
		return work + KEY_WORK;
	}

	bool is_changed = before.is_valid != key->is_valid;
	before.is_valid = key->is_valid;
	*key = before;
	if (is_changed)
		bus_put_key(bus, key);
	parties->revoked += is_changed && !key->is_valid;
	return work;
}

static void forget_key(
	struct parties *parties, struct bus *bus, const struct bus_key *key)
{
	const uint8_t *bytes = key->share.key.bytes;

	if (!is_node(parties->state, &key->share.key))
		bus_remove_key(bus, key);
	parties->revoked += key->is_valid;
	if (key_map_find(&parties->replaced, bytes) != NULL)
		key_map_remove(&parties->replaced, bytes);
	if (key_map_find(&parties->leavers, bytes) != NULL)
		key_map_remove(&parties->leavers, bytes);
}

/* Return the work. */
static int update_party(
	struct parties *parties, struct bus *bus, uint32_t party, time_ms now)
{
	struct party_keys *copy = &parties->all[party];
	struct wanted_keys wanted;
	int work = 0;

	list_wanted(parties, &wanted, party, now);
	for (size_t i = wanted.count; i-- > 0;)
		work += pass_key(parties, bus, copy, &wanted.keys[i]);
	for (size_t i = 0; i < copy->count; i++)
		forget_key(parties, bus, &copy->keys[i]);

	copy->count = wanted.count;
	copy->keys = reallocarray(copy->keys,
		wanted.count > 0 ? wanted.count : 1, sizeof(*copy->keys));
	CHECK(copy->keys != NULL);
	for (size_t i = 0; i < wanted.count; i++)
		copy->keys[i] = wanted.keys[i];
	return work;
}

/* ---- all parties ---- */

/* Begin with the next group that has changed. The groups take turns, so that
 * frequent changes in one do not hold up the others. False: there is none. */
static bool begin_group(struct parties *parties, time_ms now)
{
	for (uint32_t i = 1; i <= KEY_GROUPS; i++) {
		uint32_t number = (parties->group + i) % KEY_GROUPS;
		struct key_group *group = &parties->groups[number];
		uint32_t version = state_keys_version(parties->state, number);

		if (version == group->version && now < group->due_at)
			continue;
		*group = (struct key_group){version, .due_at = INT64_MAX};
		parties->group = parties->next = number;
		return true;
	}
	return false;
}

static bool has_party(const struct parties *parties, uint32_t party)
{
	return party < state_party_count(parties->state) ||
	       (party < LIMIT_PARTIES_MAX && parties->all[party].count > 0);
}

bool parties_update(struct parties *parties, struct bus *bus,
	const struct state *state, time_ms now)
{
	CHECK(state_party_count(state) <= LIMIT_PARTIES_MAX);
	if (parties->all == NULL)
		parties->all = memory_new(ALL_BYTES);
	/* The versions of two states cannot be compared. */
	for (size_t i = 0; state != parties->state && i < KEY_GROUPS; i++)
		parties->groups[i].due_at = 0;
	parties->state = state;
	now = time_of(state, now);

	for (int work = 0; work < CALL_WORK;) {
		if (!parties->is_comparing && !begin_group(parties, now))
			return false;
		parties->is_comparing = has_party(parties, parties->next);
		if (parties->is_comparing)
			work += update_party(parties, bus, parties->next, now);
		parties->next += KEY_GROUPS;
	}
	return true;
}

void parties_free(struct parties *parties)
{
	for (size_t i = 0; parties->all != NULL && i < LIMIT_PARTIES_MAX; i++)
		free(parties->all[i].keys);
	memory_free(parties->all, ALL_BYTES);
	key_map_free(&parties->replaced);
	key_map_free(&parties->leavers);
	suspensions_free(&parties->suspensions);
	*parties = (struct parties){0};
}

/* ---- refusals ---- */

/* The wallet translates these texts, and finds them after the last colon. */
static const char REMOVED[] = N_(
	"this device was removed from its company; make a new key, and ask a "
	"manager of the company to add it");
static const char ENDED[] = N_("this device's access has expired; ask a "
			       "manager of its company to extend it");
static const char REPLACED[] =
	N_("this key was replaced by the authority; use "
	   "the new key, or one of the company's devices");

void parties_note_leaver(
	struct parties *parties, const struct key *key, uint64_t height)
{
	*(uint64_t *)key_map_at(&parties->leavers, key->bytes, sizeof(height)) =
		height;
}

static struct key_refusal refusal_of(const struct parties *parties,
	const struct key *key, const char *text, time_ms since)
{
	const uint64_t *height = key_map_find(&parties->leavers, key->bytes);

	return (struct key_refusal){text, since, height == NULL ? 0 : *height};
}

struct key_refusal parties_refusal(struct parties *parties,
	const struct state *state, const struct key *key, time_ms now)
{
	struct record_key record;
	uint32_t party;

	if (is_node(state, key))
		return (struct key_refusal){0};
	if (state_key(state, key, &party, &record)) {
		now = time_of(state, now);
		bool is_valid = key_record_is_valid(&record, now);
		if (is_valid && is_locked_out(parties, state, key, now))
			return (struct key_refusal){
				SUSPENSION_TEXT, .is_suspended = true};
		if (is_valid)
			return (struct key_refusal){0};
		const char *text = record.role == DEVICE_REMOVED    ? REMOVED
				   : record.role == DEVICE_REPLACED ? REPLACED
								    : ENDED;
		return refusal_of(parties, key, text, (time_ms)record.until);
	}

	const time_ms *since = key_map_find(&parties->replaced, key->bytes);
	return since != NULL ? refusal_of(parties, key, REPLACED, *since)
			     : (struct key_refusal){err_text(ERR_ROLE)};
}
