/* bus/key_table.h -- a table from CURVE keys to identities.
 *
 * CURVE shows only the X25519 key of a client, and its Ed25519 key cannot be
 * computed from that. So the bus needs a table of all identities that may
 * connect.
 */
#ifndef PERCH_BUS_KEY_TABLE_H
#define PERCH_BUS_KEY_TABLE_H

#include "base/err.h"
#include "bus/key_map.h"

/* All zeros: an empty table. */
struct key_table {
	struct key_map map;
};

/* Add a key, unless it is there already. ERR_FULL: there are BUS_KEYS_MAX
 * keys. */
MUST_CHECK enum err key_table_add(struct key_table *table,
	const uint8_t curve[KEY_SIZE], const struct key *key);
/* Return the Ed25519 key that belongs to a CURVE key, or NULL if it is not in
 * the table. */
const struct key *key_table_find(
	const struct key_table *table, const uint8_t curve[KEY_SIZE]);
void key_table_free(struct key_table *table);

#endif
