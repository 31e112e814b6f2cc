/* lab/faults/fault.c -- draws faults, causes them, and ends them. */
#include "fault.h"

#include <string.h>

#include "fault_crash.h"
#include "fault_margin.h"
#include "fault_members.h"
#include "lab/cluster/node_dispatch.h"
#include "lab/cluster/node_events.h"
#include "lab/cluster/node_start.h"
#include "lab/cluster/random_tx.h"
#include "lab/world/world.h"

static const char *const names[FAULT_KINDS] = {
#define X(name, word) [FAULT_##name] = (word),
	FAULT_LIST(X)
#undef X
};

const char *fault_name(enum sim_fault kind)
{
	return names[kind];
}

bool fault_parse(const char *text, unsigned *bits)
{
	unsigned found = 0;
	while (*text) {
		size_t size = strcspn(text, ",");
		int kind = 0;
		while (kind < FAULT_KINDS &&
			(strlen(names[kind]) != size ||
				memcmp(names[kind], text, size) != 0))
			kind++;
		if (kind == FAULT_KINDS)
			return false;
		found |= 1u << kind;
		text += size;
		text += *text == ',';
	}
	*bits = found;
	return true;
}

void fault_reset_links(struct sim_world *world)
{
	const struct link calm = {.latency_us = 300, .jitter_us = 700};
	size_t site = world->site_nodes;

	for (size_t i = 0; i < world->node_count; i++) {
		for (size_t j = 0; j < world->node_count; j++) {
			struct link *link = &world->net.links[i][j];
			*link = calm;
			if (site > 0 && i / site != j / site) /* 5 to 15 ms */
				link->latency_us =
					world->election_ms * 1000 / 20;
		}
	}
	world->net.client = calm;
}

/* ---- choosing a node ---- */

static struct sim_node *any_node(struct sim_world *world)
{
	size_t pick = world_random(world, world->node_count);
	if (world_chance(world, 350)) {
		for (size_t i = 0; i < world->node_count; i++) {
			const struct sim_node *node = &world->nodes[i];
			if (node->up && node->status.role == ENGINE_LEADER)
				pick = i;
		}
	}
	return &world->nodes[pick];
}

static void mend_later(struct sim_world *world, enum sim_fault kind,
	const struct sim_node *node, int64_t most_us)
{
	queue_put(&world->plans,
		(struct sim_plan){
			.at_us = world->now_us +
				 world_between(world, most_us / 20, most_us),
			.kind = PLAN_MEND,
			.who = node ? node->number : 0,
			.value = kind,
		});
}

static int64_t election_us(const struct sim_world *world)
{
	return world->election_ms * 1000;
}

/* ---- functions that cause a fault, or return false if they cannot ---- */

static bool do_crash(struct sim_world *world, struct sim_node *node)
{
	if (!node->up)
		return false;
	node_crash(world, node, world_chance(world, 200));
	fault_restart_later(world, node);
	return true;
}

/* True if another node's log has this node as a member. The change that adds
 * this node can then still become final. */
static bool may_be_member(
	const struct sim_world *world, const struct sim_node *node)
{
	for (size_t i = 0; i < world->node_count; i++) {
		const struct engine_status *status = &world->nodes[i].status;
		for (size_t j = 0;
			i != node->number && j < status->member_count; j++) {
			if (key_equal(
				    &status->members[j].key, &node->self->key))
				return true;
		}
	}
	return false;
}

/* One of two voters may leave with the only certificate of that change, so the
 * handbook says to wait for a voter that stays. */
static bool has_up_to_date_voter(const struct sim_world *world)
{
	for (size_t i = 0; i < world->node_count; i++) {
		if (world->checker.members[i].voter &&
			world->nodes[i].final == world->checker.final_tip)
			return true;
	}
	return false;
}

static void wipe(struct sim_world *world, struct sim_node *node)
{
	const struct checker *checker = &world->checker;
	const struct checker_member *member = &checker->members[node->number];
	if (member->voter || member->learner || world->healed ||
		may_be_member(world, node) || !has_up_to_date_voter(world))
		return;
	fault_lose_disk(world, node, false);
	node->gone = true;
}

static bool do_power(struct sim_world *world)
{
	for (size_t i = 0; i < world->node_count; i++)
		do_crash(world, &world->nodes[i]);
	return true;
}

static bool do_stop(struct sim_world *world, struct sim_node *node)
{
	if (!node->up)
		return false;
	node->stopped_us = world->now_us +
			   world_between(world, 10000, 5 * election_us(world));
	return true;
}

static bool do_split(struct sim_world *world)
{
	bool side[SIM_NODES_MAX];
	for (size_t i = 0; i < world->node_count; i++)
		side[i] = world_chance(world, 500);
	for (size_t i = 0; i < world->node_count; i++)
		for (size_t j = 0; j < world->node_count; j++)
			if (side[i] != side[j])
				world->net.links[i][j].cut = true;
	mend_later(world, FAULT_SPLIT, NULL, 15 * election_us(world));
	return true;
}

static bool do_one_way(struct sim_world *world, struct sim_node *node)
{
	bool cut_incoming = world_chance(world, 500);
	bool one_link = world_chance(world, 500);
	size_t other = world_random(world, world->node_count);
	for (size_t i = 0; i < world->node_count; i++) {
		if (one_link && i != other)
			continue;
		if (cut_incoming)
			world->net.links[i][node->number].cut = true;
		else
			world->net.links[node->number][i].cut = true;
	}
	mend_later(world, FAULT_ONE_WAY, node, 15 * election_us(world));
	return true;
}

/* Hold back, slow, lose or duplicate the packets of a node, on all its links or
 * only on one. */
static bool do_links(
	struct sim_world *world, struct sim_node *node, enum sim_fault kind)
{
	bool one_link = world_chance(world, 400);
	size_t other = world_random(world, world->node_count);
	int64_t until = world->now_us +
			world_between(world, 10000, 4 * election_us(world));
	int64_t slow = world_between(world, 1000, election_us(world));
	unsigned loss = (unsigned)world_between(world, 20, 300);
	unsigned twice = (unsigned)world_between(world, 50, 500);

	for (size_t i = 0; i < world->node_count; i++) {
		if (one_link && i != other)
			continue;
		struct link *ways[2] = {
			&world->net.links[i][node->number],
			&world->net.links[node->number][i],
		};
		for (int way = 0; way < 2; way++) {
			if (kind == FAULT_CLOG)
				ways[way]->clogged_us = until;
			if (kind == FAULT_SLOW)
				ways[way]->jitter_us = slow;
			if (kind == FAULT_LOSS)
				ways[way]->loss = loss;
			if (kind == FAULT_TWICE)
				ways[way]->twice = ways[way]->late = twice;
		}
	}

	if (kind != FAULT_CLOG)
		mend_later(world, kind, node, 20 * election_us(world));
	return true;
}

static bool do_disk(struct sim_world *world, struct sim_node *node)
{
	node->disk.slow_us =
		world_between(world, 2000, 3 * election_us(world) / 2);
	mend_later(world, FAULT_DISK, node, 20 * election_us(world));
	return true;
}

/* Except in harsh runs, a wall clock is wrong by half of SKEW_MS at most. */
static bool do_clock(struct sim_world *world, struct sim_node *node)
{
	int64_t most = SKEW_MS * 1000 / 2;
	if (is_byzantine(world, node->number))
		return false;
	if (world->harsh && world_chance(world, 200))
		most *= 20;
	node->wall_us = world_between(world, -most, most);
	return true;
}

/* The network was switched off for some minutes. When it starts, all clocks are
 * hours ahead for some seconds, because the machines stored local time. */
static bool do_hours(struct sim_world *world)
{
	enum { MINUTES = 60 * 1000000 };
	bool may_have_leader = world->options->engine->leads ||
			       (world->fault.allowed >> FAULT_ENGINE & 1) != 0;

	/* If nodes may lie, they refuse a leader's block from that moment until
	 * people raise --skew. Those people are not simulated. */
	if (world->fault.ahead_us != 0 ||
		(may_have_leader && world->options->byzantine > 0))
		return false;
	world->fault.late_us += INT64_C(6) * MINUTES;
	world->fault.ahead_us = INT64_C(9) * 60 * MINUTES;
	mend_later(world, FAULT_HOURS, NULL, 10 * election_us(world));
	return true;
}

/*
 * Damage a record while its node is down. At its next start, the node cuts its
 * log at this record and fetches the rest from peers. It had acknowledged the
 * cut blocks, so it must not vote before it has them back. The number of such
 * nodes is limited, so that the other nodes can still elect a leader.
 */
static bool do_damage(struct sim_world *world, struct sim_node *node)
{
	const struct disk_image *log = &node->disk.durable;
	node_crash(world, node, false);
	fault_restart_later(world, node);
	uint64_t length = log->tip - log->base;
	if (length == 0 || !fault_may_lose(world, node))
		return false;
	disk_damage(&node->disk,
		log->tip - 1 - world_random(world, length < 20 ? length : 20));
	return true;
}

/* Prepare the worst moment for the loss of a disk. Some voters are cut off and
 * miss the latest blocks. Later, all nodes that have these blocks crash
 * together with the lost disk. If the node with the new disk voted at once, it
 * would form a quorum with the voters that were cut off. */
static void begin_worst_loss(
	struct sim_world *world, const struct sim_node *node)
{
	size_t left = fault_spare_votes(world);
	for (size_t i = 0; i < world->node_count; i++) {
		size_t votes = fault_votes_of(world, i);
		if (i == node->number || !world->checker.members[i].voter ||
			votes > left)
			continue;
		left -= votes;
		for (size_t j = 0; j < world->node_count; j++)
			world->net.links[i][j].cut =
				world->net.links[j][i].cut = true;
	}
	world_plan(world, world_between(world, 50000, 2 * election_us(world)),
		PLAN_LOSE, node->number, 0);
}

static void worst_loss(struct sim_world *world, struct sim_node *node)
{
	if (world->healed || !node->up || !fault_may_lose(world, node))
		return;
	fault_lose_disk(world, node, world_chance(world, 300));
	node_start(world, node);
	for (size_t i = 0; i < world->node_count; i++) {
		struct sim_node *other = &world->nodes[i];
		if (other == node || !other->up ||
			world->net.links[i][node->number].cut)
			continue;
		node_crash(world, other, false);
		fault_restart_later(world, other);
	}
}

/* Make a backup of the disk, or lose the disk. */
static bool do_lose(struct sim_world *world, struct sim_node *node)
{
	if (world_chance(world, 300)) {
		disk_back_up(&node->disk);
		return true;
	}
	if (!fault_may_lose(world, node))
		return false;
	if (world_chance(world, 400)) {
		begin_worst_loss(world, node);
		return true;
	}
	fault_lose_disk(world, node, world_chance(world, 500));
	fault_restart_later(world, node);
	return true;
}

/* Crash a node, and fill the next blocks, so that a message has room for only
 * one of them. The simulated disks have room for a few such bursts. */
static bool do_large(struct sim_world *world, struct sim_node *node)
{
	enum { BURSTS_MAX = 2, BURST_TXS = 5 };

	if (!do_crash(world, node))
		return false;
	if (world->fault.bursts == BURSTS_MAX)
		return true;

	world->fault.bursts++;
	for (int i = 0; i < BURST_TXS; i++)
		client_submit(world, client_large_tx(world));
	return true;
}

/* Give a node an empty disk as soon as the node before it has recovered, as the
 * handbook says. Then go on with the next node. */
static void renew_disk(struct sim_world *world, struct sim_node *node)
{
	if (fault_incomplete_voters(world) == 0 &&
		(node->gone || fault_may_lose(world, node))) {
		if (!node->gone) {
			fault_lose_disk(world, node, false);
			node_start(world, node);
		}
		world->fault.old_disks--;
		node = &world->nodes[(node->number + 1) % world->node_count];
	}
	if (world->fault.old_disks > 0)
		mend_later(world, FAULT_RENEW, node, 4 * election_us(world));
}

static bool do_renew(struct sim_world *world, struct sim_node *node)
{
	if (world->fault.old_disks > 0 || !fault_may_lose(world, node))
		return false;
	world->fault.old_disks = world->node_count;
	renew_disk(world, node);
	return true;
}

static bool inject(
	struct sim_world *world, struct sim_node *node, enum sim_fault kind)
{
	switch (kind) {
	case FAULT_CRASH:
		return do_crash(world, node);
	case FAULT_POWER:
		return do_power(world);
	case FAULT_STOP:
		return do_stop(world, node);
	case FAULT_SPLIT:
		return do_split(world);
	case FAULT_ONE_WAY:
		return do_one_way(world, node);
	case FAULT_CLOG:
	case FAULT_SLOW:
	case FAULT_LOSS:
	case FAULT_TWICE:
		return do_links(world, node, kind);
	case FAULT_DISK:
		return do_disk(world, node);
	case FAULT_IO:
		world->fault.sync_fails[node->number] = true;
		return true;
	case FAULT_VOTE:
		for (size_t i = 0; i < world->node_count; i++)
			world->fault.crash_after_vote[i] = true;
		return true;
	case FAULT_CLOCK:
		return do_clock(world, node);
	case FAULT_HOURS:
		return do_hours(world);
	case FAULT_DAMAGE:
		return do_damage(world, node);
	case FAULT_LOSE:
		return do_lose(world, node);
	case FAULT_COMPACT:
		if (node->up && node->stopped_us <= world->now_us)
			node_compact(world, node);
		return true;
	case FAULT_TRANSFER:
		if (!node->up || node->status.role != ENGINE_LEADER)
			return false;
		node_step(world, node,
			&(struct replica_event){
				.type = REPLICA_EVENT_TRANSFER});
		return true;
	case FAULT_MEMBER:
		return fault_change_members(world);
	case FAULT_ENGINE:
		fault_change_engine(world);
		return true;
	case FAULT_LARGE:
		return do_large(world, node);
	case FAULT_RENEW:
		return do_renew(world, node);
	case FAULT_KINDS:
		break;
	}
	return false;
}

static void plan_next_fault(struct sim_world *world)
{
	world_plan(world,
		world_between(
			world, world->fault.gap_us / 10, world->fault.gap_us),
		PLAN_FAULT, 0, 0);
}

static void next_fault(struct sim_world *world)
{
	if (world->healed)
		return;

	plan_next_fault(world);
	enum sim_fault kind;
	do {
		kind = (enum sim_fault)world_random(world, FAULT_KINDS);
	} while (!(world->fault.allowed >> kind & 1));

	/* Power failures destroy too much to be frequent: replace most of them
	 * by the crash of one process. */
	if ((kind == FAULT_POWER || kind == FAULT_HOURS) &&
		world_chance(world, 700))
		kind = world->fault.allowed >> FAULT_CRASH & 1 ? FAULT_CRASH
							       : kind;

	struct sim_node *node = any_node(world);
	world_note(world, NULL, NOTE_FAULT, kind, node->number, 0);
	trace_remark(&world->trace, "(%s)", fault_name(kind));
	if (inject(world, node, kind)) {
		world->totals.faults[kind]++;
		world->fault.count++;
	}
}

/* Draw the kinds of faults and how often they happen. */
void fault_begin(struct sim_world *world)
{
	memset(&world->fault, 0, sizeof(world->fault));
	unsigned allowed = 0, possible = world->options->faults;
	unsigned likely = (unsigned)world_between(world, 200, 900);
	for (int kind = 0; kind < FAULT_KINDS; kind++) {
		if (world_chance(world, likely))
			allowed |= 1u << kind;
	}
	/* Engines that mine keep their whole log and have no leader. */
	if (world->options->engine->mines)
		possible &= ~(1u << FAULT_COMPACT | 1u << FAULT_TRANSFER |
			      1u << FAULT_MEMBER | 1u << FAULT_ENGINE |
			      1u << FAULT_HOURS);
	allowed &= possible;
	world->fault.allowed = allowed ? allowed : possible;
	world->fault.gap_us = world_between(world, 300000, 2500000);
	fault_reset_links(world);
	if (world->fault.allowed)
		plan_next_fault(world);
}

static void mend_links(struct sim_world *world, enum sim_fault kind)
{
	for (size_t i = 0; i < world->node_count; i++) {
		for (size_t j = 0; j < world->node_count; j++) {
			struct link *link = &world->net.links[i][j];
			if (kind == FAULT_SPLIT || kind == FAULT_ONE_WAY)
				link->cut = false;
			if (kind == FAULT_SLOW)
				link->jitter_us = 700;
			if (kind == FAULT_LOSS)
				link->loss = 0;
			if (kind == FAULT_TWICE)
				link->twice = link->late = 0;
		}
	}
}

void fault_on_plan(struct sim_world *world, const struct sim_plan *plan)
{
	struct sim_node *node = &world->nodes[plan->who];

	if (plan->kind == PLAN_FAULT) {
		next_fault(world);
	} else if (plan->kind == PLAN_WIPE) {
		wipe(world, node);
	} else if (plan->kind == PLAN_LOSE) {
		worst_loss(world, node);
		mend_links(world, FAULT_SPLIT);
	} else if (plan->kind == PLAN_MEND) {
		world_note(world, NULL, NOTE_MEND, plan->value, plan->who, 0);
		if (world->healed)
			return;
		mend_links(world, (enum sim_fault)plan->value);
		if (plan->value == FAULT_DISK)
			node->disk.slow_us = 0;
		if (plan->value == FAULT_RENEW)
			renew_disk(world, node);
		if (plan->value == FAULT_HOURS)
			world->fault.ahead_us = 0;
	} else if (plan->incarnation == node->incarnation && node->up &&
		   node->must_restart) {
		node_restart(world, node);
	} else if (plan->incarnation == node->incarnation && !node->up &&
		   !node->gone) {
		node_start(world, node);
	}
}

/* Choose the nodes that are healthy after the faults, with a majority of the
 * voters and a quorum of the votes among them. Return their number. */
static size_t choose_healthy(
	struct sim_world *world, bool healthy[SIM_NODES_MAX])
{
	uint32_t weights[SIM_NODES_MAX];
	size_t count = check_weights(&world->checker, weights);
	size_t spare = count > 0 ? (count - 1) / 2 : 0;
	size_t votes = fault_spare_of(world, weights, count);
	size_t out = 0;

	/* With proof of work, all nodes must be healthy: after a fork deeper
	 * than `depth`, finality may have to wait for voters that could have
	 * signed the other branch. */
	bool whole = world->fault.member_changes > 0 || world->lies.count > 0 ||
		     world->options->engine->mines ||
		     fault_members_may_change(world) ||
		     fault_incomplete_voters(world) > 0 ||
		     etcd_is_contested(world) || world_chance(world, 500);

	for (size_t i = 0; i < world->node_count; i++) {
		uint32_t weight = world->checker.members[i].weight;
		healthy[i] = whole || out >= spare || weight > votes ||
			     world_chance(world, 500);
		out += !healthy[i];
		votes -= healthy[i] ? 0 : weight;
	}
	return world->node_count - out;
}

void fault_heal(struct sim_world *world)
{
	bool healthy[SIM_NODES_MAX] = {0};

	world->healed = true;
	world->heal_us = world->now_us;
	size_t count = choose_healthy(world, healthy);
	world_note(world, NULL, NOTE_HEAL, count, 0, 0);

	fault_reset_links(world);
	world->fault.ahead_us = 0;
	memset(world->fault.sync_fails, 0, sizeof(world->fault.sync_fails));
	memset(world->fault.crash_after_vote, 0,
		sizeof(world->fault.crash_after_vote));

	for (size_t i = 0; i < world->node_count; i++) {
		struct sim_node *node = &world->nodes[i];
		node->disk.slow_us = 0;
		if (!healthy[i] && world_chance(world, 500)) {
			node_crash(world, node, false);
			node->gone = true;
		}
		for (size_t j = 0; j < world->node_count && !healthy[i]; j++) {
			world->net.links[i][j].cut = true;
			world->net.links[j][i].cut = true;
		}

		if (healthy[i] && !node->up && !node->gone)
			node_start(world, node);
		node->healthy = healthy[i] && !node->gone &&
				!is_byzantine(world, node->number);
		if (node->stopped_us > world->now_us)
			node->stopped_us = world->now_us;
	}

	etcd_heal(world);
}
