/* contract/proof.c -- verifies reservations and ports against a state root. */
#include "contract/proof.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "contract/state/live_hash.h"

struct hash state_root_of(const struct root_parts *parts)
{
	uint8_t count[sizeof(uint32_t)], rekeys[RECORD_REKEYS_BYTES_MAX];
	size_t size =
		record_rekeys_encode(rekeys, sizeof(rekeys), parts->rekeys);

	CHECK(size > 0);
	big_put32(count, parts->port_count);

	struct view all[] = {
		view_text("perch/state"),
		view_of(count, sizeof(count)),
		view_of(&parts->ports, HASH_SIZE),
		view_of(&parts->live, HASH_SIZE),
		view_of(&parts->rest, HASH_SIZE),
		view_of(rekeys, size),
	};
	return hash_parts(all, sizeof(all) / sizeof(all[0]));
}

enum err proof_check(const struct proof *proof, const struct hash *root)
{
	if (proof->port.size > RECORD_PORT_BYTES_MAX)
		return ERR_LENGTH;

	struct root_parts parts = {
		.ports = merkle_leaf(proof->port),
		.live = proof->live,
		.rest = proof->rest,
		.port_count = (uint32_t)proof->count,
		.rekeys = &proof->rekeys,
	};
	enum err err = tree_climb(&parts.ports, proof->index, proof->count,
		proof->path, proof->path_count);
	if (err == ERR_OK)
		err = tree_climb(&parts.live, proof->index, proof->count,
			proof->live_path, proof->live_path_count);
	if (err != ERR_OK)
		return err;

	struct hash whole = state_root_of(&parts);
	return hash_equal(&whole, root) ? ERR_OK : ERR_ROOT;
}

int proof_order(const void *left, const void *right)
{
	const struct record_reservation *a = left, *b = right;

	if (a->start != b->start)
		return a->start < b->start ? -1 : 1;
	return memcmp(&a->id, &b->id, ID_SIZE);
}

enum err proof_first(const struct proof *proof, const struct proof_cut *cuts,
	size_t cut_count, const struct record_reservation *records,
	size_t count)
{
	for (size_t i = 1; i < count; i++) {
		if (proof_order(&records[i - 1], &records[i]) >= 0)
			return ERR_EXISTS;
	}

	struct hash live = live_hash_of(records, count, proof, cuts, cut_count);
	return hash_equal(&live, &proof->live) ? ERR_OK : ERR_ROOT;
}

void proof_cut_first(
	const struct state *state, uint32_t count, struct first_proof *out)
{
	live_cut(state, (uint32_t)out->proof.index, count, out);
}
