/* lab/world/world_run.c -- the settings of a run, and its events. */
#include "world_run.h"

#include <string.h>

#include "lab/faults/lie_chosen.h"
#include "contract/rule_changes.h"
#include "lab/cluster/node_events.h"
#include "world.h"

enum {
	SETTLE_CHECK_US = 20000,
	/* Time limits from the last fault to the end of a run: in block
	 * intervals for `pow`, in longest election timeouts for `raft`. */
	SETTLE_INTERVALS = 300,
	SETTLE_ELECTIONS = 25,
	/* Maximum of events at one time: with more, the run is in an endless
	 * loop. */
	SAME_TIME_MAX = 200000,
};

/* ---- the beginning of a run ---- */

void sim_world_open(struct sim_world *world, struct setup *setup)
{
	memset(world, 0, sizeof(*world));
	world->setup = setup;
}

void sim_world_close(struct sim_world *world)
{
	for (size_t i = 0; i < SIM_NODES_MAX; i++)
		node_free(&world->nodes[i]);
	block_store_clear(&world->store);
	queue_free(&world->plans);
	net_free(&world->net);
	client_free(&world->clients);
	check_free(&world->checker);
	lie_clear(&world->lies);
}

/* Draw the number of voters. With one Byzantine node, there are at least four,
 * and with two at least seven, so that the others are a quorum. */
static size_t draw_voters(struct sim_world *world)
{
	static const uint8_t with_byzantine[] = {4, 5, 5, 5, 7};
	if (world->options->byzantine > 1)
		return 3 * world->options->byzantine + 1;
	if (world->options->byzantine == 1)
		return with_byzantine[world_random(
			world, sizeof(with_byzantine))];
	static const uint8_t sizes[] = {1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 7};
	return sizes[world_random(world, sizeof(sizes))];
}

/* Drop the planned events of the previous run, and free their packets. */
static void drop_plans(struct sim_world *world)
{
	for (size_t i = 0; i < world->plans.count; i++) {
		if (world->plans.items[i].kind == PLAN_PACKET)
			packet_drop(&world->net, world->plans.items[i].what);
	}
	queue_clear(&world->plans);
}

void world_set_mining(
	struct sim_world *world, time_ms interval_ms, uint32_t depth)
{
	struct pow_rules *rules = &world->setup->genesis->pow;
	rules->bits = 0x2000ffff;
	rules->interval_ms = interval_ms;
	rules->retarget = POW_RETARGET_ASERT;
	rules->half_life_ms = POW_HALF_LIFE_INTERVALS * rules->interval_ms;
	rules->depth = depth;
	world->limits.snapshot_every = 0; /* the whole log is kept */
	world->mesh = true;
	world->election_ms = rules->interval_ms;
}

/* Draw a hash rate. The fastest nodes have 12 times the rate of the slowest. */
static double draw_rate(struct sim_world *world)
{
	double share = 1000.0 / (double)world->setup->genesis->pow.interval_ms /
		       (double)world->node_count;
	return 256 * share * (double)world_between(world, 25, 300) / 100;
}

void world_draw_settings(
	struct sim_world *world, const struct sim_options *options)
{
	world->harsh = options->mode == MODE_HARSH ||
		       (options->mode == MODE_MIXED && world->seed % 2 == 1);
	world->election_ms = world_between(world, 100, 300);
	world->heartbeat_ms = world->election_ms / 6;
	world->mesh = world_chance(world, 300);
	/* Two of seven networks have distant sites, of one or two nodes. */
	world->site_nodes = 0;
	if (options->engine->chain == CHAIN_RAFT && world->seed % 7 < 2)
		world->site_nodes = 1 + world->seed % 7;
	world->limits = replica_limits_small;
	world->limits.snapshot_every = (uint64_t)world_between(world, 4, 40);
	/* With small slices, blocks, reverts and crashes fall into a snapshot.
	 */
	world->limits.snapshot_slice_bytes = (size_t)1
					     << world_between(world, 8, 15);
	if (world_chance(world, 200))
		world->limits.snapshot_cheap_bytes = 0;
	world->end_us = (int64_t)options->seconds * 1000000;

	if (options->engine->mines) {
		time_ms interval_ms = world_between(world, 150, 600);
		world_set_mining(world, interval_ms,
			(uint32_t)world_between(world, 1, 5));
	}

	size_t voters = options->nodes ? options->nodes : draw_voters(world);
	size_t others = voters + 2 <= SIM_NODES_MAX
				? (size_t)world_between(world, 0, 2)
				: 0;
	size_t learners =
		others > 0 ? (size_t)world_random(world, others + 1) : 0;
	world->node_count = voters + others;
	setup_members(world->setup, voters, learners);

	/* Three of five networks begin with protocol version 1, and half of all
	 * end with version 2. */
	world->setup->last_protocol =
		world->seed % 2 == 0 ? PROTOCOL_NEWEST : 2;
	world->setup->genesis->protocol_version =
		world->seed % 5 < 3 ? 1 : world->setup->last_protocol;
	world->setup->genesis->max_faulty = options->byzantine;
	if (options->byzantine > 0)
		lie_begin(world, voters);
}

static void begin_nodes(struct sim_world *world)
{
	size_t members = world->setup->genesis->node_count;
	int64_t most = SKEW_MS * 1000 / 2;

	for (uint32_t i = 0; i < world->node_count; i++) {
		struct sim_node *node = &world->nodes[i];
		node_clear(world, node, i);
		node->drift_ppm = world_between(world, -2000, 2000);
		node->wall_us = world_between(world, -most, most);
		node->gone = i >= members;

		/* The Byzantine node's clock is ahead. */
		if (is_byzantine(world, i) && !world->lies.are_eager)
			node->wall_us = world_between(world, 0, 4 * most);
		if (world->options->engine->mines)
			node->mining.rate = draw_rate(world);

		/* All nodes have just been restored from an empty backup, in a
		 * third of the networks that vote in rounds. */
		if (world->options->engine->chain == CHAIN_BFT &&
			world->seed % 3 == 1)
			node->restored.round =
				rounds_first_at(world->setup->start);
	}

	check_clear(world);
	for (uint32_t i = 0; i < members; i++)
		world_plan(world, world_between(world, 0, 100000), PLAN_START,
			i, world->nodes[i].incarnation);
}

void world_reset(struct sim_world *world, const struct sim_options *options,
	uint64_t seed)
{
	drop_plans(world);
	net_clear(&world->net);
	block_store_clear(&world->store);
	trace_clear(&world->trace);
	memset(&world->totals, 0, sizeof(world->totals));
	world->options = options;
	world->seed = seed;
	world->result = RESULT_PASSED;
	world->why[0] = '\0';
	world->now_us = 0;
	world->same_time = 0;
	world->healed = false;
	world->trace.out = options->trace ? stdout : NULL;
	random_seed(&world->random, seed);
	bug_plant(options->bug);
	lie_clear(&world->lies);
}

void world_begin_cluster(struct sim_world *world)
{
	fault_begin(world);
	etcd_begin(world);
	begin_nodes(world);
	client_begin(world);
	if (!world->harsh)
		world_plan(world, world->end_us, PLAN_HEAL, 0, 0);
	else
		world_plan(world, world->end_us, PLAN_END, 0, 0);
}

/* ---- after the faults ---- */

static bool is_member(
	const struct sim_world *world, const struct sim_node *node)
{
	const struct checker_member *member =
		&world->checker.members[node->number];
	return member->voter || member->learner;
}

/* True if the transaction is not final yet, although a healthy member has
 * answered "received" for it. If the clocks were hours ahead for a moment, the
 * transaction may have expired in a block that was reverted. Then the client
 * has to send it again. */
static bool is_promise_open(
	const struct sim_world *world, const struct sim_tx *tx)
{
	const struct sim_node *node = &world->nodes[tx->promised_by];
	return tx->promised && world->fault.late_us == 0 && !tx->final &&
	       !(tx->twin && tx->twin->final) && node->healthy &&
	       is_member(world, node) && !client_is_far_ahead(world, tx) &&
	       (time_ms)tx->view.body.valid_until > check_ledger_time(world);
}

/* Return what still prevents the end of the run, or NULL. */
static const char *unsettled(const struct sim_world *world, uint32_t *who)
{
	const struct checker *checker = &world->checker;
	*who = 0;
	if (client_is_waiting(world))
		return "a client waits for its answer";
	for (size_t i = 0; i < world->clients.tx_count; i++) {
		const struct sim_tx *tx = world->clients.txs[i];
		*who = (uint32_t)i;
		if (is_promise_open(world, tx))
			return "a transaction that was received is not final";
	}
	for (size_t i = 0; i < world->node_count; i++) {
		const struct sim_node *node = &world->nodes[i];
		*who = (uint32_t)i;
		if (!node->healthy || !is_member(world, node))
			continue;
		if (node->final < checker->final_tip)
			return "a node is behind";
		if (node->disk.written.must_recover)
			return "a node has not recovered";
	}
	return NULL;
}

static int64_t settle_limit_us(const struct sim_world *world)
{
	int64_t limit = 2000 * SETTLE_ELECTIONS * world->election_ms;
	/* The clocks were ahead for a moment: a node refuses blocks from then
	 * for 15 election timeouts (refuses_early), and another one may have to
	 * wait for it before that. */
	if (world->fault.late_us != 0)
		limit += 15000 * world->election_ms;
	if (!world->options->engine->mines)
		return limit;
	/* A node with a small share of the hash power needs long to find a
	 * block, so allow many block intervals. */
	return 1000 * SETTLE_INTERVALS * world->setup->genesis->pow.interval_ms;
}

static void end_if_settled(struct sim_world *world)
{
	int64_t since = world->now_us - world->heal_us;
	uint32_t who;
	const char *what = unsettled(world, &who);
	if (since > 3000 * world->election_ms && !what) {
		world->end_us = world->now_us;
		world->totals.settle_percent =
			(uint64_t)(since / (20 * world->election_ms));
		return;
	}
	if (since > settle_limit_us(world)) {
		world_fail(world, RESULT_STUCK,
			"%.1f s after the faults: %s (%u)", (double)since / 1e6,
			what ? what : "", who);
		return;
	}
	world_plan(world, SETTLE_CHECK_US, PLAN_SETTLE, 0, 0);
}

/* ---- the event loop ---- */

static void on_packet(struct sim_world *world, const struct sim_plan *plan)
{
	struct packet *packet = plan->what;
	if (packet->to >= SIM_CLIENT) {
		client_packet(world, packet);
	} else if (world->nodes[packet->to].up && net_passes(world, packet)) {
		world->byzantine_acts = is_byzantine(world, packet->to);
		if (packet->is_copy)
			world->nodes[packet->to].copied_us = world->now_us;
		if (lie_receive(world, packet))
			node_packet(world, &world->nodes[packet->to], packet);
	}
	packet_drop(&world->net, packet);
}

/* Delay an event of a stopped node. Return false if the event can happen
 * now. */
static bool postpone(struct sim_world *world, const struct sim_plan *plan)
{
	bool node_plan_kind = plan->kind <= PLAN_FETCH;
	if (!node_plan_kind || plan->who >= world->node_count)
		return false;
	const struct sim_node *node = &world->nodes[plan->who];
	if (!node->up || node->stopped_us <= world->now_us)
		return false;
	struct sim_plan later = *plan;
	later.at_us = node->stopped_us;
	queue_put(&world->plans, later);
	return true;
}

static void run_plan(struct sim_world *world, const struct sim_plan *plan)
{
	switch (plan->kind) {
	case PLAN_PACKET:
		on_packet(world, plan);
		return;
	case PLAN_TIMER:
	case PLAN_DISK:
	case PLAN_SAVED:
	case PLAN_SLICE:
	case PLAN_SNAPSHOT_SAVED:
	case PLAN_RECEIVED:
	case PLAN_BUILD:
	case PLAN_FOUND:
	case PLAN_SIGN:
	case PLAN_VERIFIED:
	case PLAN_JUSTIFIED:
	case PLAN_ANSWER:
	case PLAN_FETCH:
		world->byzantine_acts = is_byzantine(world, plan->who);
		node_on_plan(world, &world->nodes[plan->who], plan);
		return;
	case PLAN_ETCD:
		etcd_on_plan(world, plan);
		return;
	case PLAN_CLIENT:
		client_on_plan(world, plan);
		return;
	case PLAN_START:
	case PLAN_FAULT:
	case PLAN_MEND:
	case PLAN_WIPE:
	case PLAN_LOSE:
		world->byzantine_acts = plan->kind == PLAN_START &&
					is_byzantine(world, plan->who);
		fault_on_plan(world, plan);
		return;
	case PLAN_HEAL:
		fault_heal(world);
		world->end_us = INT64_MAX;
		end_if_settled(world);
		return;
	case PLAN_SETTLE:
		end_if_settled(world);
		return;
	case PLAN_END:
		world->end_us = world->now_us;
		return;
	}
}

void sim_world_step(struct sim_world *world, const struct sim_plan *plan)
{
	world->same_time =
		plan->at_us == world->now_us ? world->same_time + 1 : 0;
	world->now_us = plan->at_us;
	if (world->same_time > SAME_TIME_MAX)
		world_fail(world, RESULT_STUCK, "time stands still");
	if (!postpone(world, plan))
		run_plan(world, plan);
	world->byzantine_acts = false;
}
