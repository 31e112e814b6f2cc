/* monitor/engine.c -- find out which engine makes the blocks of a chain.
 *
 * A chain keeps its number when the authority changes its engine. The nodes
 * report the engine in the numbers of their status. A single node may lie, so
 * the monitor believes what most running nodes report.
 */
#include "monitor/engine.h"

struct observed_engine observed_chain_engine(
	const struct observed_chain *observed_chain, unsigned chain)
{
	uint64_t since = observed_chain_number(observed_chain, "engine_since");
	uint64_t last = observed_chain_number(observed_chain, "engine_last");
	uint64_t now = observed_chain_number(observed_chain, "engine");
	return (struct observed_engine){
		.now = since == 0 ? chain : (unsigned)now,
		.next = (unsigned)observed_chain_number(
			observed_chain, "engine_next"),
		.from = since + 1,
		.next_from = last == 0 ? 0 : last + 1,
	};
}

static bool same_engine(struct observed_engine a, struct observed_engine b)
{
	return a.now == b.now && a.from == b.from && a.next == b.next &&
	       a.next_from == b.next_from;
}

void engine_update(
	struct model *model, size_t node, unsigned chain, int64_t now)
{
	struct observed_engine *engine = &model->engines[chain];
	struct observed_engine reported =
		observed_chain_engine(&model->nodes[node].chains[chain], chain);
	size_t running = 0, agreeing = 0;

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *other = &model->nodes[i];
		if (other->liveness != LIVENESS_UP)
			continue;
		running++;
		agreeing += same_engine(reported,
			observed_chain_engine(&other->chains[chain], chain));
	}

	if (2 * agreeing <= running)
		return;

	if (engine->from > 0 && reported.from > engine->from) {
		struct happening *happening =
			model_happening(model, HAPPENED_ENGINE, node, now);
		happening->chain = chain;
		happening->height = reported.from;
		happening->engine = reported.now;
	}
	*engine = reported;
}
