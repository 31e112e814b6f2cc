/* lab/lab.c -- sets up a run, and takes it to any moment. */
#include "lab.h"

#include <string.h>

#include "base/check.h"
#include "lab/world/world_run.h"

enum {
	ELECTION_MS = 2000,
	HEARTBEAT_MS = 600,
	INTERVAL_MS = 3000, /* between two mined blocks */
	DEPTH = 2,          /* miners sign a block with so many on top */
	BITS = 0x200fffff,  /* the target: one hash of HASHES meets it */
	HASHES = 16,
	QUOTA = 60, /* pad-hours of each operator */
};

/* A browser clears the memory of every node for each step back. With these
 * limits, a node has 7 MB. */
static const struct state_limits state_limits = {
	.ports_max = SIM_PORTS,
	.parties_max = 24,
	.operators_max = 8,
	.nodes_max = 8,
	.reservations_max = 128,
	.group_max = 32,
	.port_max = 128,
	.replay_cache_max = 4096,
};
static const struct replica_limits limits = {
	.state = &state_limits,
	.journal_bytes = 512 << 10,
	.cache_bytes = 512 << 10,
	.block_txs_max = 12,
	.block_bytes_max = 8000, /* a batch adds 129 bytes to each */
	.transitions_blocks = 1,
	.mempool_txs_max = 256,
	.mempool_bytes_max = 128 << 10,
	.certify_heights = 64,
};

/* ---- the beginning ---- */

static void set_genesis(struct lab *lab)
{
	struct genesis *genesis = lab->setup.genesis;
	setup_members(&lab->setup, lab->link.nodes, 0);
	genesis->max_faulty = lab->link.max_faulty;
	memset(&genesis->pow, 0, sizeof(genesis->pow));
	for (size_t i = 0; i < genesis->party_count; i++) {
		if (genesis->parties[i].role == ROLE_OPERATOR)
			genesis->parties[i].quota = QUOTA;
	}
}

/* A step back mines all blocks again, so they are easy, and stay so. */
static void set_mining(struct sim_world *world)
{
	world_set_mining(world, INTERVAL_MS, DEPTH);
	world->setup->genesis->pow.retarget = POW_RETARGET_FIXED;
	world->setup->genesis->pow.bits = BITS;
}

static void begin_nodes(struct sim_world *world)
{
	for (uint32_t i = 0; i < world->node_count; i++) {
		struct sim_node *node = &world->nodes[i];
		node_clear(world, node, i);
		node->healthy = true;
		node->mining.rate = HASHES * 1000.0 / INTERVAL_MS /
				    (double)world->node_count;
		world_plan(world, 1, PLAN_START, i, 0);
	}
}

static void begin(struct lab *lab, bool trace)
{
	struct sim_world *world = &lab->world;

	if (!lab->setup.genesis) {
		setup_open(&lab->setup);
		sim_world_open(world, &lab->setup);
	}

	lab->options = (struct sim_options){
		.engine = lab->link.engine, .by_hand = true, .trace = trace};
	lab->clicks_done = lab->steps = 0;
	lab->step_us = lab->step_before_us = 0;
	set_genesis(lab);
	world_reset(world, &lab->options, lab->link.seed);

	/* Clocks may be very wrong, and no fault comes by itself. */
	world->harsh = world->healed = true;
	world->node_count = lab->link.nodes;
	world->limits = limits;
	world->election_ms = ELECTION_MS;
	world->heartbeat_ms = HEARTBEAT_MS;
	world->mesh = false;
	if (lab->link.engine->mines)
		set_mining(world);

	etcd_begin(world);
	world->etcd.keep = ETCD_BLOCKS_MAX;
	world->etcd.can_lose = false;
	lab_set_slowness(lab, 1);

	begin_nodes(world);
	check_clear(world);
	lab_begin_requests(lab);
	lab_begin_watch(lab);
}

/* ---- events ---- */

static int64_t next_click_us(const struct lab *lab)
{
	return lab->clicks_done < lab->link.click_count
		       ? lab->link.clicks[lab->clicks_done].at_us
		       : INT64_MAX;
}

int64_t lab_next_event_us(const struct lab *lab)
{
	const struct plan_queue *plans = &lab->world.plans;
	int64_t click_us = next_click_us(lab);
	if (lab->world.result != RESULT_PASSED)
		return INT64_MAX;
	CHECK(plans->count > 0); /* the next request is always planned */
	return click_us < plans->items[0].at_us ? click_us
						: plans->items[0].at_us;
}

/* Let the next event happen. A click comes after the plans of its moment. */
static void run_event(struct lab *lab)
{
	struct sim_world *world = &lab->world;
	struct sim_plan plan;

	if (next_click_us(lab) < world->plans.items[0].at_us) {
		world->now_us = next_click_us(lab);
		lab_click(lab, &lab->link.clicks[lab->clicks_done++]);
		lab->watch.is_step = true;
	} else if (queue_take(&world->plans, &plan)) {
		lab->watch.is_step = plan.sent_us != 0;
		if (plan.kind == PLAN_CLIENT)
			lab_request(lab, &plan);
		else
			sim_world_step(world, &plan);
	}

	lab_watch(lab);
	if (!lab->watch.is_step && world->result == RESULT_PASSED)
		return;

	lab->steps++;
	if (lab->step_us < world->now_us)
		lab->step_before_us = lab->step_us;
	lab->step_us = world->now_us;
}

static void run_to(struct lab *lab, int64_t at_us)
{
	while (lab_next_event_us(lab) <= at_us)
		run_event(lab);
}

static bool is_same_click(const struct click *a, const struct click *b)
{
	return a->at_us == b->at_us && a->command == b->command &&
	       a->arguments[0] == b->arguments[0] &&
	       a->arguments[1] == b->arguments[1];
}

/* True if the run so far is the beginning of this link's run. */
static bool can_continue(const struct lab *lab, const struct lab_link *link)
{
	const struct lab_link *had = &lab->link;
	size_t done = lab->clicks_done;
	if (link->engine != had->engine || link->seed != had->seed ||
		link->nodes != had->nodes ||
		link->max_faulty != had->max_faulty ||
		link->at_us < lab->world.now_us || link->click_count < done)
		return false;
	for (size_t i = 0; i < done; i++) {
		if (!is_same_click(&link->clicks[i], &had->clicks[i]))
			return false;
	}
	return link->click_count == done ||
	       link->clicks[done].at_us >= lab->world.now_us;
}

void lab_go(struct lab *lab, const struct lab_link *link, bool trace)
{
	bool continues = can_continue(lab, link);
	lab->link = *link;
	if (!continues)
		begin(lab, trace);
	run_to(lab, link->at_us);
}

int64_t lab_go_to_step(struct lab *lab)
{
	uint64_t steps = lab->steps;
	while (lab->steps == steps && lab_next_event_us(lab) <= LAB_END_US)
		run_to(lab, lab_next_event_us(lab));
	return lab->steps == steps ? LAB_END_US : lab->step_us;
}
