/* replica/body_store.c -- blocks in a fixed array, found by linear search. */
#include "replica/body_store.h"

#include <string.h>

#include "base/check.h"

size_t body_store_bytes(size_t slot_bytes)
{
	return BODY_STORE_SLOTS * slot_bytes;
}

void body_store_init(
	struct body_store *store, uint8_t *bytes, size_t slot_bytes)
{
	memset(store, 0, sizeof(*store));
	store->bytes = bytes;
	store->slot_bytes = slot_bytes;
}

/* Return the index of the block with this hash, or BODY_STORE_SLOTS. */
static size_t find(const struct body_store *store, const struct hash *hash)
{
	size_t i = 0;
	while (i < BODY_STORE_SLOTS &&
		(store->slots[i].size == 0 || store->slots[i].dropped ||
			!hash_equal(&store->slots[i].hash, hash)))
		i++;
	return i;
}

void body_store_put(
	struct body_store *store, const struct hash *hash, struct view block)
{
	size_t i = 0;
	CHECK(block.size > 0 && block.size <= store->slot_bytes);
	if (find(store, hash) < BODY_STORE_SLOTS)
		return;
	while (i < BODY_STORE_SLOTS && store->slots[i].size != 0)
		i++;
	CHECK(i < BODY_STORE_SLOTS);
	store->slots[i] =
		(struct body_store_slot){.hash = *hash, .size = block.size};
	memcpy(store->bytes + i * store->slot_bytes, block.data, block.size);
}

bool body_store_find(const struct body_store *store, const struct hash *hash,
	struct view *out)
{
	size_t i = find(store, hash);
	if (i == BODY_STORE_SLOTS)
		return false;
	*out = view_of(
		store->bytes + i * store->slot_bytes, store->slots[i].size);
	return true;
}

void body_store_drop(struct body_store *store, const struct hash *hash)
{
	size_t i = find(store, hash);
	if (i == BODY_STORE_SLOTS)
		return;
	store->slots[i].dropped = true;
	store->has_dropped = true;
}

void body_store_sweep(struct body_store *store)
{
	for (size_t i = 0; store->has_dropped && i < BODY_STORE_SLOTS; i++) {
		if (store->slots[i].dropped)
			store->slots[i] = (struct body_store_slot){0};
	}
	store->has_dropped = false;
}
