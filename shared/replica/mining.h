/* replica/mining.h -- building blocks for an engine that mines. */
#ifndef PERCH_REPLICA_MINING_H
#define PERCH_REPLICA_MINING_H

#include "replica/replica.h"

/* A block whose nonce is being searched. Its execution was reverted, and only
 * the bytes are kept. */
struct mining_template {
	uint64_t task; /* task of the last REPLICA_EFFECT_MINE */
	bool active;   /* miners are searching for the nonce */
	struct hash parent;
	time_ms made_at;
	uint64_t txs_added; /* pool.txs_added when this block was built */
	size_t size;        /* used bytes of `bytes` */
	size_t header_at;   /* offset of the header in `bytes` */
	size_t header_size;
	size_t field_at; /* offset of the engine's data in the header */
	uint8_t bytes[BLOCK_BYTES_MAX];
};

/* Give the miners a new block to mine if the current one is out of date. */
void mining_update(struct replica *replica, struct replica_effects *out);
/* Handle a REPLICA_EVENT_MINED. */
enum err mining_on_nonce(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out);

#endif
