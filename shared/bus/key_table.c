/* bus/key_table.c -- see key_table.h. */
#include "bus/key_table.h"

void key_table_put(struct key_table *table, const struct bus_key *key)
{
	*(struct bus_key *)key_map_at(&table->map, key->curve, sizeof(*key)) =
		*key;
}

const struct bus_key *key_table_find(
	const struct key_table *table, const uint8_t curve[KEY_SIZE])
{
	return key_map_find(&table->map, curve);
}

void key_table_remove(struct key_table *table, const uint8_t curve[KEY_SIZE])
{
	key_map_remove(&table->map, curve);
}

void key_table_free(struct key_table *table)
{
	key_map_free(&table->map);
}
