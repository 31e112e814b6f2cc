/* lab/cluster/etcd.h -- a simulated etcd, for the engine of the same name.
 *
 * It forgets requests and answers, is slow, stands still for a while, or cannot
 * be reached from some nodes. A request that has failed may still be carried
 * out later. Sometimes etcd is restored from a backup. Then its operators do
 * what the nodes advise.
 */
#ifndef PERCH_LAB_CLUSTER_ETCD_H
#define PERCH_LAB_CLUSTER_ETCD_H

#include "net.h"
#include "replica/event.h"

enum { ETCD_BLOCKS_MAX = 32768 };

struct replica_effect;
struct sim_plan;
struct sim_node;
struct sim_world;
struct etcd_call;

struct sim_etcd {
	uint64_t since; /* another engine made the blocks up to here */
	uint64_t head;
	const struct sim_block *blocks[ETCD_BLOCKS_MAX + 1]; /* by height */
	uint64_t keep;       /* number of blocks that are not deleted */
	uint64_t deleted;    /* no block up to here is left */
	uint64_t advised_at; /* the head at the first advice */
	const struct sim_block *advised; /* the head that nodes want back */
	uint64_t contested;              /* see etcd_is_contested */
	uint64_t terms;
	uint64_t term;                 /* the leader's term; 0: no node leads */
	uint32_t leader;               /* number of a node */
	uint64_t incarnation;          /* incarnation of the leader */
	int64_t lease_us;              /* end of the leadership */
	bool can_lose;                 /* etcd may be restored from a backup */
	bool is_failing;               /* many answers are lost or late */
	unsigned loss;                 /* lost requests and answers, permille */
	int64_t down_us;               /* until then, no request is answered */
	int64_t cut_us[SIM_NODES_MAX]; /* the same for one node */
	struct link links[SIM_NODES_MAX];      /* both directions, by node */
	struct etcd_call *last[SIM_NODES_MAX]; /* replaces the earlier ones */
	struct etcd_call *waiting[SIM_NODES_MAX];
};

void etcd_begin(struct sim_world *world);
/* Follow the next advice if the head is a block that no healthy member has: the
 * node that named it has lost its disk since. */
void etcd_heal(struct sim_world *world);
/* True if etcd has lost a block while its answers were on their way, and no
 * block of that height is final yet. Until then, a voter that has signed the
 * lost block cannot sign another one, so the network may need all others. */
bool etcd_is_contested(const struct sim_world *world);
/* Carry out a REPLICA_EFFECT_ETCD. */
void etcd_on_request(struct sim_world *world, struct sim_node *node,
	const struct replica_effect *effect);
/* Handle a node's report that etcd and the node have different blocks. */
void etcd_on_advice(
	struct sim_world *world, const struct replica_effect *effect);
/* Handle a PLAN_ETCD: a request arrives, or has waited long enough. */
void etcd_on_plan(struct sim_world *world, const struct sim_plan *plan);
/* Handle a PLAN_ANSWER: an answer arrives. Return the event for its node. */
struct replica_event etcd_answered(struct sim_world *world,
	struct sim_node *node, const struct sim_plan *plan);

#endif
