/* bus/key_table.c -- see key_table.h. */
#include "bus/key_table.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "bus/bus.h"

struct key_entry {
	uint8_t curve[KEY_SIZE]; /* first member: compare reads only this */
	struct key key;
};

static int compare(const void *left, const void *right)
{
	return memcmp(left, right, KEY_SIZE);
}

enum err key_table_add(struct key_table *table, const uint8_t curve[KEY_SIZE],
	const struct key *key)
{
	struct key_entry *entry;

	if (key_table_find(table, curve) != NULL)
		return ERR_OK;
	if (table->count == BUS_KEYS_MAX)
		return ERR_FULL;
	entry = malloc(sizeof(*entry));
	CHECK(entry != NULL);
	memcpy(entry->curve, curve, KEY_SIZE);
	entry->key = *key;
	CHECK(tsearch(entry, &table->tree, compare) != NULL);
	table->count++;
	return ERR_OK;
}

const struct key *key_table_find(
	const struct key_table *table, const uint8_t curve[KEY_SIZE])
{
	struct key_entry **found = tfind(curve, &table->tree, compare);

	return found == NULL ? NULL : &(*found)->key;
}

void key_table_free(struct key_table *table)
{
	tdestroy(table->tree, free);
	*table = (struct key_table){0};
}
