/* lab/click.c -- causes the fault that a person has chosen. */
#include "lab.h"
#include "lab/faults/fault_crash.h"
#include "lab/faults/lie_chosen.h"

enum { LATENCY_US = 150000, JITTER_US = 100000, ALL = 0xff };

static void set_latency(struct link *link, int32_t factor)
{
	link->latency_us = (int64_t)factor * LATENCY_US;
	link->jitter_us = (int64_t)factor * JITTER_US;
}

void lab_set_slowness(struct lab *lab, int32_t factor)
{
	struct sim_world *world = &lab->world;
	lab->slowness = factor;
	set_latency(&world->net.client, factor);
	for (size_t i = 0; i < world->node_count; i++) {
		set_latency(&world->etcd.links[i], factor);
		for (size_t j = 0; j < world->node_count; j++)
			set_latency(&world->net.links[i][j], factor);
	}
}

static bool is_between(int32_t a, int32_t b, size_t i, size_t j)
{
	return i != j && ((a >> i & b >> j & 1) || (a >> j & b >> i & 1));
}

/* Cut or heal all links between two sets. */
static void set_links(struct sim_world *world, int32_t a, int32_t b, bool cut)
{
	for (size_t i = 0; i < world->node_count; i++) {
		if (is_between(a, b, i, LAB_ETCD))
			world->etcd.links[i].cut = cut;
		for (size_t j = 0; j < world->node_count; j++) {
			if (is_between(a, b, i, j))
				world->net.links[i][j].cut = cut;
		}
	}
}

static void start(struct sim_world *world, const struct sim_node *node)
{
	world_plan(world, 0, PLAN_START, node->number, node->incarnation);
}

/* Give a node an empty disk. With `notices`, it finds out, as a real one does.
 * Otherwise it takes itself for a node that has never voted. */
static void lose_disk(
	struct sim_world *world, struct sim_node *node, bool notices)
{
	fault_lose_disk(world, node, false);
	if (!notices) {
		node->is_unguarded = true;
		node->disk.durable.must_recover = false;
		disk_wipe(&node->disk);
	}
	start(world, node);
}

/* The checkers and the wallets need one node that has never lied. */
static void lie(struct sim_world *world, uint32_t node, enum lie_way way)
{
	if (is_byzantine(world, node) ||
		world->lies.count + 1 < world->node_count)
		lie_choose(world, node, way);
}

static void click_node(struct sim_world *world, const struct click *click)
{
	struct sim_node *node = &world->nodes[click->arguments[0]];
	if (click->command == CLICK_KILL)
		node_crash(world, node, false);
	else if (click->command == CLICK_RESTART)
		start(world, node);
	else if (click->command == CLICK_LIE)
		lie(world, node->number, (enum lie_way)click->arguments[1]);
	else if (click->command == CLICK_CLOCK)
		node->wall_us = INT64_C(1000000) * click->arguments[1];
	else
		lose_disk(world, node, click->command == CLICK_LOSE);
}

void lab_click(struct lab *lab, const struct click *click)
{
	static const char *const words[] = {
#define X(name, word, arguments) word,
		CLICK_LIST(X)
#undef X
	};
	struct sim_world *world = &lab->world;
	int32_t a = click->arguments[0], b = click->arguments[1];

	world_note(world, NULL, NOTE_FAULT, click->command, (uint32_t)a,
		(uint32_t)b);
	trace_remark(&world->trace, "(click: %s)", words[click->command]);

	switch (click->command) {
	case CLICK_CUT:
	case CLICK_JOIN:
		set_links(world, a, b, click->command == CLICK_CUT);
		return;
	case CLICK_HEAL:
		set_links(world, ALL, ALL, false);
		return;
	case CLICK_SLOW:
		lab_set_slowness(lab, a);
		return;
	case CLICK_CLASH:
		lab_clash(lab);
		return;
	case CLICK_KILL:
	case CLICK_RESTART:
	case CLICK_LIE:
	case CLICK_CLOCK:
	case CLICK_LOSE:
	case CLICK_FORGET:
		click_node(world, click);
		return;
	}
}
