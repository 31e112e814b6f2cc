/* bus/key_map.h -- a map from 32 bytes to a record, which grows with its use.
 *
 * It is a balanced tree, so clients cannot choose keys that make it slow. The
 * caller bounds the number of keys.
 */
#ifndef PERCH_BUS_KEY_MAP_H
#define PERCH_BUS_KEY_MAP_H

#include "base/view.h"

/* All zeros: an empty map. */
struct key_map {
	void *tree; /* for tsearch(3) */
	size_t count;
};

/* Return a key's record, or NULL. It stays in its place until it is removed. */
void *key_map_find(const struct key_map *map, const uint8_t key[KEY_SIZE]);
/* Return a key's record. If there is none, add one of `size` zero bytes. */
void *key_map_at(struct key_map *map, const uint8_t key[KEY_SIZE], size_t size);
/* Remove a key that is in the map. */
void key_map_remove(struct key_map *map, const uint8_t key[KEY_SIZE]);
void key_map_free(struct key_map *map);

#endif
