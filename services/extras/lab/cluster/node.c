/* lab/cluster/node.c -- a node's clocks, plans and packets, and its crash. */
#include "node.h"

#include <stdlib.h>
#include <string.h>

#include "lab/world/pages.h"
#include "lab/world/world.h"

void node_clear(struct sim_world *world, struct sim_node *node, uint32_t number)
{
	disk_clear(&node->disk);
	if (world->options->bug == BUG_NONE && !world->options->by_hand &&
		world->options->seconds <= DISK_FILES_SECONDS)
		disk_use_files(&node->disk, random_next(&world->random));
	*node = (struct sim_node){
		.number = number,
		.self = &world->setup->nodes[number],
		.memory = node->memory,
		.memory_size = node->memory_size,
		.parts = node->parts,
		.disk = node->disk,
	};
}

void node_free(struct sim_node *node)
{
	disk_free(&node->disk);
	free(node->parts);
	pages_free(node->memory, node->memory_size);
	memset(node, 0, sizeof(*node));
}

/* Each monotonic clock starts at another time and runs a little fast or
 * slow. */
int64_t node_now_us(const struct sim_world *world, const struct sim_node *node)
{
	return (int64_t)node->number * 1000000 + world->now_us +
	       world->now_us * node->drift_ppm / 1000000;
}

struct tick node_tick(struct sim_world *world, const struct sim_node *node)
{
	return (struct tick){
		.now = node_now_us(world, node) / 1000,
		.wall = world_wall(world) +
			(node->wall_us + world->fault.ahead_us) / 1000,
		.random = random_next(&world->random),
	};
}

void node_crash(struct sim_world *world, struct sim_node *node, bool kept_all)
{
	if (!node->up)
		return;

	uint64_t lost = disk_crash(&node->disk, &world->random, kept_all);
	bug_after_crash(world, node);

	size_t kept = 0;
	for (size_t i = 0; i < node->received_count; i++) {
		const struct sim_received *one = &node->received[i];
		if (kept_all || one->durable_us <= world->now_us)
			node->received[kept++] = *one;
	}
	node->received_count = kept;

	if (node->final > node->durable_final)
		node->durable_final += world_random(
			world, node->final - node->durable_final + 1);

	node->up = false;
	node->stopped_us = 0;
	node->incarnation++;
	node->replica = NULL;
	world_note(world, node, NOTE_CRASH, lost, 0, 0);
}

void node_plan(struct sim_world *world, const struct sim_node *node,
	int64_t after_us, enum plan_kind kind, uint64_t value, const void *what)
{
	queue_put(&world->plans, (struct sim_plan){
					 .at_us = world->now_us + after_us,
					 .kind = kind,
					 .who = node->number,
					 .incarnation = node->incarnation,
					 .value = value,
					 .what = (void *)what,
				 });
}

int64_t node_disk_us(struct sim_world *world, const struct sim_node *node)
{
	return world_between(world, 50, 2000) + node->disk.slow_us;
}

void node_plan_timer(struct sim_world *world, struct sim_node *node, time_ms at)
{
	struct tick tick = {.now = node_now_us(world, node) / 1000};
	int64_t after = (at - tick.now) * 1000 + world_between(world, 0, 500);
	int64_t most = 3600 * (int64_t)1000000;
	if (after < 0)
		after = 0;
	if (at > tick.now + most / 1000)
		after = most;
	node_plan(world, node, after, PLAN_TIMER, ++node->timer_stamp, NULL);
	node->timer_at = at;
}

void node_send(struct sim_world *world, struct packet *packet)
{
	if (is_byzantine(world, packet->from) &&
		!lie_change_packet(world, packet))
		packet_drop(&world->net, packet);
	else
		net_send(world, packet);
}
