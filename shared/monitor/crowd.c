/* monitor/crowd.c -- see crowd.h. */
#include "monitor/crowd.h"

#include <stdio.h>

/* If one party sends without end, its share stays a little below half, because
 * entries expire all the time. */
enum { CROWD_PERCENT = 45 };

bool is_crowded(uint64_t percent)
{
	return percent >= CROWD_PERCENT;
}

unsigned model_crowd(const struct model *model)
{
	uint64_t most = 0;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct seen_node *node = &model->nodes[i];
		uint64_t percent = seen_chain_number(
			&node->chains[model->chain], "kept_percent");
		if (node->seen == SEEN_UP && percent > most)
			most = percent;
	}
	return is_crowded(most) ? (unsigned)most : 0;
}

const char *crowd_text(char room[CROWD_TEXT_SIZE], unsigned percent)
{
	snprintf(room, CROWD_TEXT_SIZE,
		"%u %% of the ledger's list of executed transactions are used. "
		"A party that sends too many gets the answer `busy`. The logs "
		"of the nodes name the party that sends most: ask it to stop, "
		"or suspend it with perch-wallet set-party",
		percent);
	return room;
}
