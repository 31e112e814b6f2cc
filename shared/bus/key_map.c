/* bus/key_map.c -- see key_map.h. An entry is the key, then the record. */
#include "bus/key_map.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static int compare(const void *left, const void *right)
{
	return memcmp(left, right, KEY_SIZE);
}

void *key_map_find(const struct key_map *map, const uint8_t key[KEY_SIZE])
{
	uint8_t **entry = tfind(key, &map->tree, compare);

	return entry == NULL ? NULL : *entry + KEY_SIZE;
}

void *key_map_at(struct key_map *map, const uint8_t key[KEY_SIZE], size_t size)
{
	void *record = key_map_find(map, key);

	if (record != NULL)
		return record;

	uint8_t *entry = calloc(1, KEY_SIZE + size);
	CHECK(entry != NULL);
	memcpy(entry, key, KEY_SIZE);
	CHECK(tsearch(entry, &map->tree, compare) != NULL);
	map->count++;
	return entry + KEY_SIZE;
}

void key_map_remove(struct key_map *map, const uint8_t key[KEY_SIZE])
{
	uint8_t *record = key_map_find(map, key);

	CHECK(record != NULL);
	tdelete(key, &map->tree, compare);
	free(record - KEY_SIZE);
	map->count--;
}

void key_map_free(struct key_map *map)
{
	while (map->tree != NULL) /* a node begins with its entry's address */
		key_map_remove(map, *(uint8_t **)map->tree);
}
