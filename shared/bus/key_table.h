/* bus/key_table.h -- a table from CURVE keys to identities.
 *
 * CURVE shows only the X25519 key of a client, and its Ed25519 key cannot be
 * computed from that. So the bus needs a table of all identities that may
 * connect.
 */
#ifndef PERCH_BUS_KEY_TABLE_H
#define PERCH_BUS_KEY_TABLE_H

#include "bus/bus.h"
#include "bus/key_map.h"

/* All zeros: an empty table. */
struct key_table {
	struct key_map map;
};

/* Add a key, or change the one with the same CURVE key. */
void key_table_put(struct key_table *table, const struct bus_key *key);
/* Return the key that belongs to a CURVE key, or NULL if it is not in the
 * table. */
const struct bus_key *key_table_find(
	const struct key_table *table, const uint8_t curve[KEY_SIZE]);
/* Remove a key that is in the table. */
void key_table_remove(struct key_table *table, const uint8_t curve[KEY_SIZE]);
void key_table_free(struct key_table *table);

#endif
