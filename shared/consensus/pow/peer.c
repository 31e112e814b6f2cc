/* consensus/pow/peer.c -- the table of peers, their faults and rate limits.
 *
 * Faults are counted by reason. Each reason is reported at most once a second
 * for each peer, so a flood of faults does not cause a flood of reports.
 */
#include "consensus/pow/peer.h"

bool pow_is_voter(const struct pow *pow, const struct key *key)
{
	return engine_is_voter(pow->members, pow->member_count, key);
}

static void init_peer(struct pow *pow, int slot, const struct key *key)
{
	struct pow_peer *peer = &pow->peers[slot];
	struct pow_tree *tree = pow_tree_of(pow);
	uint16_t others = (uint16_t) ~(1u << slot);

	*peer = (struct pow_peer){
		.key = *key,
		.used = true,
		.final = UINT64_MAX,
		.justified = UINT64_MAX,
		.proof_sent_at = pow->now - POW_SECOND_MS,
	};
	for (size_t i = 0; i < ENGINE_FAULTS; i++)
		peer->reported_at[i] = pow->now - POW_SECOND_MS;

	/* Clear the state of the peer that used this slot before. */
	for (size_t i = 1; i <= tree->highest; i++) {
		struct pow_entry *entry = &tree->entries[i];
		entry->holders &= others;
		entry->tried &= others;
		if (entry->from == slot + 1) {
			entry->from = 0;
			entry->asked = false;
		}
	}
}

int pow_peer_slot(struct pow *pow, const struct key *key)
{
	int free = -1;
	for (int i = 0; i < POW_PEERS_MAX; i++) {
		const struct pow_peer *peer = &pow->peers[i];
		if (peer->used && key_equal(&peer->key, key))
			return i;
		if (!peer->used ||
			(free < 0 && !engine_find_member(pow->members,
					     pow->member_count, &peer->key)))
			free = free < 0 || !peer->used ? i : free;
	}
	if (free >= 0)
		init_peer(pow, free, key);
	return free;
}

void pow_follow_members(struct pow *pow)
{
	for (size_t i = 0; i < pow->member_count; i++) {
		const struct key *key = &pow->members[i].key;
		if (!key_equal(key, &pow->config.self))
			pow_peer_slot(pow, key);
	}
}

void pow_fault(struct pow *pow, struct effects *out, int slot,
	enum engine_fault fault, uint64_t height, const struct hash *hash)
{
	static const struct hash none = {{0}};
	pow->mining_stats.faults[fault]++;
	if (slot < 0)
		return;
	struct pow_peer *peer = &pow->peers[slot];
	if (pow->now - peer->reported_at[fault] < POW_SECOND_MS)
		return;
	peer->reported_at[fault] = pow->now;
	struct effect *effect = effects_add(out, EFFECT_FAULT);
	effect->fault.from = peer->key;
	effect->fault.fault = fault;
	effect->fault.height = height;
	effect->fault.hash = hash == NULL ? none : *hash;
}

static struct pow_peer *this_second(struct pow *pow, int slot)
{
	struct pow_peer *peer = &pow->peers[slot];
	if (pow->now - peer->counted_since >= POW_SECOND_MS) {
		peer->counted_since = pow->now;
		peer->message_count = peer->served_count = 0;
	}
	return peer;
}

bool pow_count_message(struct pow *pow, struct effects *out, int slot)
{
	struct pow_peer *peer = this_second(pow, slot);
	if (peer->awaited > 0) {
		peer->awaited--;
		return true;
	}
	if (peer->message_count++ < POW_MESSAGES_MAX)
		return true;
	pow_fault(pow, out, slot, ENGINE_FAULT_STORM, peer->tip, NULL);
	return false;
}

bool pow_count_served(
	struct pow *pow, struct effects *out, int slot, size_t count)
{
	struct pow_peer *peer = this_second(pow, slot);
	if (peer->served_count + count <= POW_SERVED_MAX) {
		peer->served_count += (uint32_t)count;
		return true;
	}
	pow_fault(pow, out, slot, ENGINE_FAULT_STORM, peer->tip, NULL);
	return false;
}

bool pow_may_request(struct pow *pow, int slot)
{
	struct pow_peer *peer = &pow->peers[slot];
	if (pow->now - peer->requested_since >= POW_SECOND_MS) {
		peer->requested_since = pow->now;
		peer->requested_count = 0;
	}
	return peer->requested_count < POW_REQUESTED_MAX;
}
