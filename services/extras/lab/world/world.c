/* lab/world/world.c -- the functions that all parts of a run use. */
#include "world.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#include "gen/peer.h"

void world_fail(struct sim_world *world, enum sim_result result,
	const char *format, ...)
{
	if (world->result != RESULT_PASSED || world->byzantine_acts)
		return;
	world->result = result;
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(world->why, sizeof(world->why), format, arguments);
	va_end(arguments);
}

void world_plan(struct sim_world *world, int64_t after_us, enum plan_kind kind,
	uint32_t who, uint64_t incarnation)
{
	queue_put(&world->plans, (struct sim_plan){
					 .at_us = world->now_us + after_us,
					 .kind = kind,
					 .who = who,
					 .incarnation = incarnation,
				 });
}

void world_note(struct sim_world *world, const struct sim_node *node,
	enum trace_note note, uint64_t a, uint64_t b, uint64_t c)
{
	trace_note(&world->trace, world->now_us, node ? 'n' : '-',
		node ? node->number : 0, note, a, b, c);
	if (node && world->on_note)
		world->on_note(world, node, note, (const uint64_t[]){a, b, c});
}

uint64_t world_random(struct sim_world *world, uint64_t bound)
{
	return random_below(&world->random, bound);
}

time_ms world_wall(const struct sim_world *world)
{
	return world->setup->start +
	       (world->now_us + world->fault.late_us) / 1000;
}

bool world_chance(struct sim_world *world, unsigned permille)
{
	return random_chance(&world->random, permille);
}

int64_t world_between(struct sim_world *world, int64_t low, int64_t high)
{
	return low + (int64_t)random_below(
			     &world->random, (uint64_t)(high - low) + 1);
}

static void trace_bft(struct sim_world *world, struct view bytes)
{
	struct bft_message message;
	if (bft_message_decode(&message, bytes) != ERR_OK)
		return;
	static const char *const kinds[] = {"?", "state", "proposal", "want",
		"body", "get", "blocks", "snapshot", "read", "read reply"};
	trace_remark(&world->trace,
		"%s height %" PRIu64 " round %" PRIu64 " (valid %" PRIu64
		") step %" PRIu64 " nil %" PRIu64 " rounds %zu",
		message.kind < 10 ? kinds[message.kind] : "?", message.height,
		message.round, message.valid_round, message.step, message.nil,
		message.seen_count);
}

static void trace_raft(struct sim_world *world, struct view bytes)
{
	struct raft_message message;
	if (raft_message_decode(&message, bytes) != ERR_OK)
		return;
	static const char *const kinds[] = {"?", "pre-vote", "pre-vote reply",
		"vote", "vote reply", "append", "append reply", "snapshot",
		"snapshot reply", "timeout-now", "?", "?", "successor", "read",
		"read reply", "copy reply", "peer ack"};
	trace_remark(&world->trace,
		"%s term %" PRIu64 " height %" PRIu64 " (term %" PRIu64
		") commit %" PRIu64 " round %" PRIu64 " flags %" PRIu64
		" hint %" PRIu64 " (term %" PRIu64 ")",
		message.kind <= 16 ? kinds[message.kind] : "?", message.term,
		message.height, message.log_term, message.commit, message.round,
		message.flags, message.hint, message.hint_term);
}

void world_trace_message(struct sim_world *world, struct view bytes)
{
	const char *engine = world->options->engine->name;
	if (world->trace.out && strcmp(engine, "bft") == 0)
		trace_bft(world, bytes);
	else if (world->trace.out && !world->options->engine->mines)
		trace_raft(world, bytes);
}

/* ---- the nodes ---- */

bool is_byzantine(const struct sim_world *world, uint32_t node)
{
	return node < SIM_NODES_MAX && (world->lies.mask >> node & 1) != 0;
}

struct sim_node *world_node_of(struct sim_world *world, const struct key *key)
{
	for (size_t i = 0; i < world->node_count; i++) {
		if (key_equal(&world->nodes[i].self->key, key))
			return &world->nodes[i];
	}
	return NULL;
}
