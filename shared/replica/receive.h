/* replica/receive.h -- blocks and snapshots that other nodes have made. */
#ifndef PERCH_REPLICA_RECEIVE_H
#define PERCH_REPLICA_RECEIVE_H

#include "replica/replica.h"

/* A series of blocks that this node refuses because their time is too far
 * ahead. The fields are the times of the first and the last refusal, and this
 * node's final height at the first. */
struct early_block {
	time_ms since, last;
	uint64_t final;
};

/* A leader whose blocks all have a time too far ahead of this node's clock. */
struct early_leader {
	struct key leader;
	time_ms since; /* arrival of the first block from the future; 0: none */
};

struct receiver {
	struct engine_block blocks[ENGINE_ATTACH_MAX]; /* opened blocks */
	struct early_block early_block;
	struct early_leader early_leader;
};

/* Handle a REPLICA_EVENT_RECEIVE. */
enum err receive_message(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out);
/* Handle the answer to a REPLICA_EFFECT_ETCD, with the blocks that are in etcd.
 * ERR_*: this block and the later ones are not used. ERR_TIME: the block's time
 * is too far ahead of this clock. */
enum err receive_etcd(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out);
/* Execute the blocks that the last step has saved. A follower writes a block to
 * its log first. So the disk, the threads that verify signatures and this
 * function work at the same time. The block is acknowledged only when all three
 * are done. An invalid block is removed from the log again. */
void receive_execute(struct replica *replica, struct replica_effects *out);
/* Remove a block with an invalid signature, a proposer's or a wallet's, unless
 * another leader has replaced the block meanwhile. */
void receive_invalid_signature(struct replica *replica, uint64_t height,
	const struct hash *hash, struct replica_effects *out);
/* Begin to load a fetched state, if it is still wanted. */
void receive_snapshot(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out);
/* Load the next bytes of the fetched state. If they are not the state of that
 * block (ERR_ROOT, ERR_ENCODING, ERR_FULL in a REPLICA_EFFECT_HALT), this node
 * must stop and restart from its log. */
void receive_state(struct replica *replica, struct view bytes,
	struct replica_effects *out);

#endif
