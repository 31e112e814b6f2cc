/* consensus/etcd/peer.h -- blocks that etcd no longer has. */
#ifndef PERCH_CONSENSUS_ETCD_PEER_H
#define PERCH_CONSENSUS_ETCD_PEER_H

#include "consensus/etcd/state.h"

/* Ask a peer for the next blocks if etcd no longer has them. */
void etcd_ask_peer(struct etcd *e, struct effects *out);
/* Handle a peer's question for blocks, or its answer. */
void etcd_on_peer(struct etcd *e, struct effects *out,
	const struct event *event, const struct raft_message *message);

#endif
