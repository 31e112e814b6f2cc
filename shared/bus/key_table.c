/* bus/key_table.c -- see key_table.h. */
#include "bus/key_table.h"

#include "bus/bus.h"

enum err key_table_add(struct key_table *table, const uint8_t curve[KEY_SIZE],
	const struct key *key)
{
	if (key_table_find(table, curve) != NULL)
		return ERR_OK;
	if (table->map.count == BUS_KEYS_MAX)
		return ERR_FULL;
	*(struct key *)key_map_at(&table->map, curve, sizeof(*key)) = *key;
	return ERR_OK;
}

const struct key *key_table_find(
	const struct key_table *table, const uint8_t curve[KEY_SIZE])
{
	return key_map_find(&table->map, curve);
}

void key_table_free(struct key_table *table)
{
	key_map_free(&table->map);
}
