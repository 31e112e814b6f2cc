/* replica/mine.h -- building blocks for an engine that mines.
 */
#ifndef PERCH_REPLICA_MINE_H
#define PERCH_REPLICA_MINE_H

#include "replica/effect.h"

struct replica;

/* A block whose nonce is being searched. Its execution was reverted, and only
 * the bytes are kept. */
struct mining_template {
	uint64_t task; /* task of the last REPLICA_MINE */
	bool active;   /* miners are searching for the nonce */
	struct hash parent;
	time_ms made_at;
	uint64_t txs_added; /* replica.txs_added when this block was built */
	size_t size;        /* used bytes of `bytes` */
	size_t header_at;   /* offset of the header in `bytes` */
	size_t header_size;
	size_t field_at; /* offset of the engine's data in the header */
	uint8_t bytes[BLOCK_BYTES_MAX];
};

/* EFFECT_CONNECT: execute a block of the body store, and store the result in
 * replica->connecting. */
void replica_connect_stored(struct replica *replica,
	const struct effect *request, struct replica_effects *out);
/* Give the miners a new block to mine if the current one is out of date. */
void replica_update_template(
	struct replica *replica, struct replica_effects *out);

#endif
