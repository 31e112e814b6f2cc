/* lab/world/check.h -- the checkers, which verify the results of all nodes.
 *
 * They check these rules: all nodes agree on the final blocks, which are
 * durable on a majority. A transaction that a node reported as final stays in
 * the chain. A term has one leader at most, and no read is stale. The final
 * blocks give the same results when they are executed again, and keep the
 * contract's invariants (final_ledger.h).
 *
 * The checkers use the outputs, status and state of nodes, never the internals
 * of an engine.
 */
#ifndef PERCH_LAB_WORLD_CHECK_H
#define PERCH_LAB_WORLD_CHECK_H

#include "lab/cluster/block_store.h"
#include "lab/cluster/net.h"
#include "final_ledger.h"

enum {
	CHECK_TERMS_MAX = 65536,
	CHECK_SIGNED_MAX = 32768,
};

struct sim_node;
struct sim_tx;
struct sim_world;

/* A transaction that a node reported to a client as final. The final chain must
 * contain it at this place, with this receipt. */
struct acknowledged {
	const struct sim_tx *tx;
	uint32_t node;
	uint64_t height;
	uint16_t index;
	struct view receipt;
};

struct checker_member {
	bool voter, learner;
	uint32_t weight; /* how much its vote counts; 0 unless it is a voter */
};

struct check_leader {
	uint64_t term;
	uint64_t since; /* terms begin anew after a change of the engine */
	uint32_t node;  /* node number plus 1; 0: none */
};

struct checker {
	/* The members as of height final_tip. */
	struct checker_member members[SIM_NODES_MAX];
	size_t voters;
	/* The final chain by height, as first reported by any node. */
	const struct sim_block **final;
	size_t final_room;
	uint64_t final_tip;
	/* Causes of a failure that the laboratory explains. Nodes have two
	 * final blocks at this height, or a quorum has signed another one than
	 * a node's final block; 0: no. */
	uint64_t two_finals, contradicted;
	bool two_leaders;
	/* Digest of each block's reservation changes, by height; 0: none
	 * yet. */
	uint64_t *transitions;
	uint64_t acknowledged_height; /* highest final height in any answer */
	size_t acknowledged_count, acknowledged_room;
	struct acknowledged *acknowledged;
	/* The block that each node signed at a height, kept across restarts. */
	const struct sim_block *signed_at[SIM_NODES_MAX][CHECK_SIGNED_MAX];
	/* The node's `lost_disks` when it made that signature. */
	uint8_t signed_on[SIM_NODES_MAX][CHECK_SIGNED_MAX];
	/* The leader of each term, at the index term % CHECK_TERMS_MAX. */
	struct check_leader leaders[CHECK_TERMS_MAX];
	uint64_t since; /* last block before the latest change of the engine */
	uint8_t engine; /* number of the engine after that block */
	struct final_ledger ledger; /* after the block at final_tip */
};

void check_clear(struct sim_world *world);
void check_free(struct checker *checker);

/* Return the block time and the protocol version as of the final tip. */
time_ms check_ledger_time(const struct sim_world *world);
uint8_t check_protocol(const struct sim_world *world);

/* Set the role of a member as of the final tip: 0 none, 1 learner, 2 voter. */
void check_member(
	struct sim_world *world, const struct sim_node *node, uint8_t role);

/* Write the weights of the voters as of the final tip. Return their number. */
size_t check_weights(
	const struct checker *checker, uint32_t weights[SIM_NODES_MAX]);
/* Return weights_margin of the voters if this one had another weight. */
int64_t check_margin(
	const struct sim_world *world, uint32_t number, uint32_t weight);

/* Check a block that a node reports as final. The first report of a height
 * extends the final chain. */
void check_final(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *block);
/* Check that a node signs only one block at each height, unless it has lost its
 * disk since, and the first block can never become final. */
void check_signed(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *block);
/* Check that all nodes report the same reservation changes for a block. */
void check_transitions(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *block, const struct transitions *transitions);
/* Check that a node starts from a snapshot of a final block. */
void check_snapshot(struct sim_world *world, const struct sim_node *node,
	const struct sim_block *block);
/* Record that a node reported a transaction to a client as final. */
void check_acknowledged(struct sim_world *world, const struct sim_node *node,
	const struct sim_tx *tx, uint64_t height, uint16_t index,
	struct view receipt);
/* Check a read that a node answered with the state at `height`. `floor` is the
 * highest height that was acknowledged when the read began. */
void check_read(struct sim_world *world, const struct sim_node *node,
	uint64_t height, uint64_t floor);
/* Check the leader, the invariants and the final height after a node's step. */
void check_node(struct sim_world *world, struct sim_node *node);
/* Check all acknowledgements and all states at the end of a run. */
void check_end(struct sim_world *world);

#endif
