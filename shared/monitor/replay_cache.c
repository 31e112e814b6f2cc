/* monitor/replay_cache.c -- see replay_cache.h. */
#include "monitor/replay_cache.h"

#include <stdio.h>

/* If one party sends without end, its share stays a little below half, because
 * entries expire all the time. */
enum { FULL_PERCENT = 45 };

bool replay_cache_is_full(uint64_t percent)
{
	return percent >= FULL_PERCENT;
}

unsigned model_replay_cache_full(const struct model *model)
{
	uint64_t most = 0;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		uint64_t percent = observed_chain_number(
			&node->chains[model->chain], "replay_cache_percent");
		if (node->liveness == LIVENESS_UP && percent > most)
			most = percent;
	}
	return replay_cache_is_full(most) ? (unsigned)most : 0;
}

const char *replay_cache_text(
	char room[REPLAY_CACHE_TEXT_SIZE], unsigned percent)
{
	snprintf(room, REPLAY_CACHE_TEXT_SIZE,
		"%u %% of the ledger's replay cache is used. A party that "
		"sends too many transactions is refused with `busy`. The logs "
		"of the nodes show which party sends the most: ask that party "
		"to stop, or suspend it with perch-wallet set-party",
		percent);
	return room;
}
