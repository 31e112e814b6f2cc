/* consensus/raft/promise.h -- signatures, which make a committed block final.
 */
#ifndef PERCH_CONSENSUS_RAFT_PROMISE_H
#define PERCH_CONSENSUS_RAFT_PROMISE_H

#include "consensus/raft/raft.h"

/* A snapshot has replaced the promised blocks, and other ones may be final at
 * their heights. Sign none there, even if this node fetches them later. */
void raft_skip_promised(struct raft *r);

/* Request this node's signature of the block that it promised to sign, once the
 * promise is durable or need not be, and again at each heartbeat until the
 * block is final. */
void raft_sign(struct raft *r, struct effects *out);
/* Handle EVENT_CERTIFIED: a quorum has signed this block. */
void raft_certified(struct raft *r, struct effects *out, uint64_t height,
	const struct hash *hash);
/* Make blocks final, promise to sign the next one, and sign it if that need not
 * wait. Call this after the committed, durable or certified height has grown.
 */
void raft_finalise(struct raft *r, struct effects *out);

#endif
