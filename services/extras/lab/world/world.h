/* lab/world/world.h -- one run: a cluster, its clients, its faults and its
 * checkers, all decided by one seed.
 */
#ifndef PERCH_LAB_WORLD_WORLD_H
#define PERCH_LAB_WORLD_WORLD_H

#include "lab/faults/bug.h"
#include "check.h"
#include "lab/cluster/client.h"
#include "lab/cluster/etcd.h"
#include "lab/faults/fault.h"
#include "lab/faults/lie.h"
#include "lab/cluster/net.h"
#include "lab/cluster/node.h"
#include "queue.h"
#include "setup.h"
#include "sky_event.h"
#include "trace.h"

enum sim_result {
	RESULT_PASSED = 0,
	RESULT_VOID = 1, /* too few events for a result */
	RESULT_CRASH = 127,
	RESULT_STUCK = 128, /* no progress */
	RESULT_WRONG = 129,
};

enum sim_mode { MODE_LIVE, MODE_HARSH, MODE_MIXED };

enum { HOURS_DEFAULT = 1 };

struct sim_options {
	const struct engine_ops *engine;
	uint64_t seed, seeds;
	unsigned nodes;   /* number of nodes; 0: drawn from the seed */
	unsigned seconds; /* the cluster's time; 0: a run has none */
	unsigned hours;   /* the day's time (sky.h); 0: a run has none */
	bool no_sky;      /* a run has neither a day nor any aircraft */
	enum sim_mode mode;
	unsigned jobs;
	unsigned faults; /* allowed kinds of faults, as bits */
	enum bug bug;
	unsigned byzantine; /* number of voters that lie */
	/* A person chooses the faults (services/extras/lab), and may choose
	 * more than the network tolerates. */
	bool by_hand;
	bool planted, shrink, go_on, trace, verbose;
};

/* Counts of one run, or of all runs. */
struct totals {
	uint64_t runs, voids, failures;
	uint64_t virtual_us;
	uint64_t faults[FAULT_KINDS];
	uint64_t blocks, txs, acknowledged, reads, refusals, snapshots;
	uint64_t fetches, leaders, reverts;
	uint64_t changes;  /* changes of the engine */
	uint64_t weights;  /* changes of a voter's weight */
	uint64_t upgrades; /* changes of the protocol version */
	/* Real movements of aircraft: beside the cluster, and in the day. */
	uint64_t take_offs[2], landings[2];
	uint64_t day_txs, day_events[SKY_EVENTS];
	uint64_t evenings, evening_flights;
	uint64_t block_bytes_max; /* size of the largest block */
	/* Longest time from the last fault to the end of a run, in percent of
	 * the longest election timeout (2 * election_ms). */
	uint64_t settle_percent;
};

struct sim_world {
	const struct sim_options *options;
	struct setup *setup;
	uint64_t seed;
	bool harsh;
	struct random random; /* the only source of random numbers */
	int64_t now_us;
	int64_t heal_us; /* time when the faults ended (never in harsh runs) */
	int64_t end_us;
	bool healed;
	time_ms election_ms, heartbeat_ms;
	bool mesh;
	/* So many nodes share a site, and the sites are far apart. 0: all nodes
	 * are near, and no leader pipelines its blocks. */
	size_t site_nodes;
	struct replica_limits limits;
	struct plan_queue plans;
	uint64_t same_time; /* events so far at now_us */
	struct sim_trace trace;
	/* If not NULL, this function gets each note of a node. */
	void (*on_note)(struct sim_world *world, const struct sim_node *node,
		enum trace_note note, const uint64_t numbers[3]);
	/* perch-sim sets these two functions, which use tests/model. The first
	 * checks each new final block, after the checker's ledger has executed
	 * it. The second writes the body of a random operation on the policy of
	 * a port, and returns its size. The laboratory leaves both NULL: it has
	 * no random clients. */
	void (*on_final)(
		struct sim_world *world, const struct sim_block *block);
	size_t (*write_policy_op)(struct sim_world *world,
		const struct state *state, uint8_t kind, size_t port,
		uint8_t body[OP_BODY_BYTES_MAX]);
	struct block_store store;
	struct sim_net net;
	struct sim_etcd etcd;
	size_t node_count;
	struct sim_node nodes[SIM_NODES_MAX];
	struct clients clients;
	struct sky *sky; /* NULL: the run has no aircraft */
	struct fault_state fault;
	struct lies lies;
	bool byzantine_acts; /* the Byzantine node makes a step: failed checks
				do not count */
	struct checker checker;
	struct totals totals;
	struct replica_effects effects;
	enum sim_result result;
	char why[400];
};

/* End the run as failed. Only the first reason is kept. */
void world_fail(struct sim_world *world, enum sim_result result,
	const char *format, ...) __attribute__((format(printf, 3, 4)));
void world_plan(struct sim_world *world, int64_t after_us, enum plan_kind kind,
	uint32_t who, uint64_t incarnation);
void world_note(struct sim_world *world, const struct sim_node *node,
	enum trace_note note, uint64_t a, uint64_t b, uint64_t c);
/* Print the content of an engine's message, for readers of a trace. */
void world_trace_message(struct sim_world *world, struct view message);
uint64_t world_random(struct sim_world *world, uint64_t bound);
bool world_chance(struct sim_world *world, unsigned permille);
/* Return the true time, in UTC. */
time_ms world_wall(const struct sim_world *world);
/* Return a random number from `low` to `high`, both included. */
int64_t world_between(struct sim_world *world, int64_t low, int64_t high);
struct sim_node *world_node_of(struct sim_world *world, const struct key *key);
bool is_byzantine(const struct sim_world *world, uint32_t node);

#endif
