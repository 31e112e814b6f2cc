/* contract/replay_cache.c -- the replay cache: executed transactions, stored
 * until they have expired.
 *
 * So a transaction takes effect only once, however often it arrives. Entries
 * are in a ring of slots, by their time of expiry. The hashes in a slot form a
 * chain from `base` to `tip`, so moving `base` drops the first entries. A block
 * drops a bounded number of them, however long the ledger stood still.
 *
 * A wallet may have as many entries as are free. So one wallet alone fills half
 * of the cache, n wallets leave 1/(n + 1) of it, and one that sends little
 * finds room at any time. The rule is that of shared switch buffers: Choudhury
 * and Hahne, "Dynamic queue length thresholds for shared-memory packet
 * switches", 1998.
 *
 * All keys of a party have one share. For a key that has few entries itself,
 * those of the others count half. So a stolen phone that floods can neither
 * stop a colleague's emergency, nor its own removal.
 */
#include "contract/replay_cache.h"

#include <string.h>

#include "base/check.h"
#include "contract/booking/outage.h"
#include "contract/state/account.h"
#include "contract/state/changes.h"
#include "contract/state/party.h"
#include "contract/state/record.h"

/* A key is modest with fewer entries. That is one a second, for as long as a
 * transaction can be valid. */
enum { MODEST_ENTRIES = 300 };

static struct hash slot_chain(const struct state *state,
	const struct hash *before, const struct executed_tx *executed)
{
	uint8_t bytes[HASH_SIZE + RECORD_EXECUTED_TX_BYTES_MAX];
	struct record_executed_tx record;

	record_of_executed_tx(state, executed, &record);
	memcpy(bytes, before, HASH_SIZE);
	size_t size = record_executed_tx_encode(
		bytes + HASH_SIZE, RECORD_EXECUTED_TX_BYTES_MAX, &record);
	CHECK(size > 0);
	return hash_bytes(view_of(bytes, HASH_SIZE + size));
}

static uint32_t slot_of(time_ms time)
{
	return (uint32_t)((uint64_t)time / REPLAY_SLOT_MS % REPLAY_SLOTS);
}

static struct executed_tx *executed_at(
	const struct state *state, uint32_t index)
{
	return table_at(&state->replay_cache, index);
}

/* ---- the share of each wallet ---- */

static uint32_t count_sent(const struct state *state, const struct key *wallet)
{
	uint32_t index = table_find(&state->senders, wallet);

	return index == TABLE_NONE ? 0
				   : ((const struct sender *)table_at(
					      &state->senders, index))
					     ->count;
}

/* Count the transactions of all keys of a wallet's party. A party does not
 * forget a key that has some (ops/add_device.c). */
static uint32_t count_sent_by_party(
	const struct state *state, const struct key *wallet)
{
	const struct party_key *key = NULL;
	uint32_t party;

	if (!state_key(state, wallet, &party, NULL))
		return count_sent(state, wallet);

	uint32_t count = count_sent(state, &state_party_at(state, party)->key);
	while ((key = account_next_key(state, party, key)) != NULL)
		count += count_sent(state, &key->key);
	return count;
}

/* Count one more transaction of a wallet. Return its index among the senders.
 */
static uint32_t count_more(struct state *state, const struct key *wallet)
{
	uint32_t index = table_find(&state->senders, wallet);

	if (index == TABLE_NONE)
		index = table_put(&state->senders, wallet);
	CHECK(index != TABLE_NONE);
	struct sender *sender = table_at(&state->senders, index);
	set_u32(state, &sender->count, sender->count + 1);
	return index;
}

static void count_less(struct state *state, uint32_t index)
{
	struct sender *sender = table_at(&state->senders, index);

	set_u32(state, &sender->count, sender->count - 1);
	if (sender->count == 0)
		table_remove(&state->senders, index);
}

const struct executed_tx *replay_cache_find(const struct state *state,
	const struct key *wallet, const struct id *id)
{
	/* No entry has the sender TABLE_NONE. */
	struct executed_tx_key key = {table_find(&state->senders, wallet), *id};
	uint32_t index = table_find(&state->replay_cache, &key);

	return index == TABLE_NONE ? NULL : executed_at(state, index);
}

bool state_executed_tx(const struct state *state, const struct key *wallet,
	const struct id *id, struct record_executed_tx *out)
{
	const struct executed_tx *executed =
		replay_cache_find(state, wallet, id);

	if (executed != NULL)
		record_of_executed_tx(state, executed, out);
	return executed != NULL;
}

bool state_share_is_used(
	const struct state *state, const struct key *wallet, uint32_t waiting)
{
	uint32_t free =
		state->limits.replay_cache_max - state->replay_cache.count;

	/* No share is used up before half of the cache is. */
	if (state->replay_cache.count + waiting < free)
		return false;

	uint32_t own = count_sent(state, wallet);
	uint32_t all = count_sent_by_party(state, wallet);
	return (own < MODEST_ENTRIES ? (own + all) / 2 : all) + waiting >= free;
}

struct replay_cache_use state_replay_cache_use(const struct state *state)
{
	struct replay_cache_use use = {
		.count = state->replay_cache.count,
		.max = state->limits.replay_cache_max,
	};
	uint32_t at = table_next(&state->senders, 0);

	for (; at != TABLE_NONE; at = table_next(&state->senders, at + 1)) {
		const struct sender *sender = table_at(&state->senders, at);

		if (sender->count > use.most_count) {
			use.most = sender->wallet;
			use.most_count = sender->count;
		}
	}
	return use;
}

/* ---- adding and dropping ---- */

bool replay_cache_put(
	struct state *state, const struct record_executed_tx *record)
{
	if (state->replay_cache.count >= state->limits.replay_cache_max ||
		record->height >> 48 != 0)
		return false;

	struct executed_tx_key key = {
		count_more(state, &record->wallet), record->id};
	uint32_t index = table_put(&state->replay_cache, &key);
	CHECK(index != TABLE_NONE);
	/* No arena_touch is needed: table_put has saved the old bytes for a
	 * rollback. */
	struct executed_tx *executed = executed_at(state, index);
	executed->tx = record->tx;
	executed->place = record->height << 16 | record->index;
	executed->valid_until = (time_ms)record->valid_until;
	executed->next = TABLE_NONE;

	uint32_t place = slot_of(executed->valid_until);
	struct replay_slot *slot = &state->replay_slots[place];
	arena_touch(state->arena, slot, sizeof(*slot));
	if (slot->count == 0)
		slot->first = index;
	else
		set_u32(state, &executed_at(state, slot->last)->next, index);
	slot->last = index;
	slot->count++;
	slot->tip = slot_chain(state, &slot->tip, executed);
	tree_mark(&state->replay_tree, place);
	return true;
}

/* Count the expired transactions at the start of a slot, up to `most`. */
static uint32_t count_ended(const struct state *state,
	const struct replay_slot *slot, uint32_t most)
{
	uint32_t index = slot->first, ended = 0;

	if (most > slot->count)
		most = slot->count;
	while (ended < most &&
		executed_at(state, index)->valid_until <= state->time) {
		index = executed_at(state, index)->next;
		ended++;
	}
	return ended;
}

static uint32_t sweep_slot(struct state *state, uint32_t place, uint32_t most)
{
	struct replay_slot *slot = &state->replay_slots[place];
	uint32_t ended = count_ended(state, slot, most);

	if (ended == 0)
		return 0;
	bool whole = ended == slot->count;
	changes_note(state, UNIT_SLOT, place);
	arena_touch(state->arena, slot, sizeof(*slot));
	tree_mark(&state->replay_tree, place);
	for (uint32_t i = 0; i < ended; i++) {
		const struct executed_tx *executed =
			executed_at(state, slot->first);
		uint32_t next = executed->next;

		if (!whole)
			slot->base = slot_chain(state, &slot->base, executed);
		count_less(state, executed->key.sender);
		table_remove(&state->replay_cache, slot->first);
		slot->first = next;
	}
	slot->count -= ended;
	if (whole)
		memset(slot, 0, sizeof(*slot));
	return ended;
}

void replay_cache_sweep(struct state *state)
{
	uint64_t past = (uint64_t)state->time / REPLAY_SLOT_MS;
	uint64_t at = state->replay_swept;
	uint32_t left = REPLAY_DROPS_MAX;

	if (outage_keeps_executed(state))
		return;
	/* One round covers the whole ring. `past` is below `at` if the ledger's
	 * time has gone back. */
	if (past < at || past - at > REPLAY_SLOTS)
		at = past - REPLAY_SLOTS;
	while (at < past) {
		left -= sweep_slot(state, (uint32_t)(at % REPLAY_SLOTS), left);
		if (left == 0)
			break;
		at++;
	}
	if (at == state->replay_swept)
		return;
	arena_touch(state->arena, &state->replay_swept, sizeof(uint64_t));
	state->replay_swept = at;
}
