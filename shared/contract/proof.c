/* contract/proof.c -- verifies reservations and ports against a state root. */
#include "contract/proof.h"

#include <string.h>

#include "base/check.h"
#include "contract/state/layout.h"

void proof_add_record(
	struct hasher *hasher, const struct record_reservation *record)
{
	uint8_t bytes[RECORD_RESERVATION_BYTES_MAX];
	size_t size = record_reservation_encode(bytes, sizeof(bytes), record);

	CHECK(size > 0);
	hash_add(hasher, view_of(bytes, size));
}

struct hash port_leaf(struct view port, const struct hash *live)
{
	uint8_t bytes[RECORD_PORT_BYTES_MAX + HASH_SIZE];

	CHECK(port.size <= RECORD_PORT_BYTES_MAX);
	memcpy(bytes, port.data, port.size);
	memcpy(bytes + port.size, live, HASH_SIZE);
	return merkle_leaf(view_of(bytes, port.size + HASH_SIZE));
}

struct hash state_root_of(const struct hash *ports, const struct hash *rest)
{
	struct view parts[] = {
		view_text("perch/state"),
		view_of(ports, HASH_SIZE),
		view_of(rest, HASH_SIZE),
	};
	return hash_parts(parts, sizeof(parts) / sizeof(parts[0]));
}

enum err proof_check(const struct proof *proof, const struct hash *root)
{
	struct hash ports;

	if (proof->buckets_count != LIVE_BUCKETS ||
		proof->port.size > RECORD_PORT_BYTES_MAX)
		return ERR_LENGTH;
	struct hash live = merkle_root(proof->buckets, LIVE_BUCKETS);
	if (!hash_equal(&live, &proof->live))
		return ERR_ROOT;
	struct hash leaf = port_leaf(proof->port, &live);
	enum err err = merkle_root_from_path(&ports, &leaf, proof->index,
		proof->count, proof->path, proof->path_count);
	if (err != ERR_OK)
		return err;
	struct hash whole = state_root_of(&ports, &proof->rest);
	return hash_equal(&whole, root) ? ERR_OK : ERR_ROOT;
}

enum err proof_timetable(const struct hash buckets[256],
	const struct record_reservation *records, size_t count)
{
	size_t at = 0;

	for (size_t i = 1; i < count; i++) {
		if (memcmp(&records[i - 1].id, &records[i].id, ID_SIZE) >= 0)
			return ERR_EXISTS;
	}
	for (size_t bucket = 0; bucket < LIVE_BUCKETS; bucket++) {
		struct hash hash = {{0}};
		struct hasher hasher;
		size_t first = at;

		hash_start(&hasher);
		while (at < count && records[at].id.bytes[0] == bucket)
			proof_add_record(&hasher, &records[at++]);
		if (at > first)
			hash = hash_end(&hasher);
		if (!hash_equal(&hash, &buckets[bucket]))
			return ERR_ROOT;
	}
	return ERR_OK;
}
