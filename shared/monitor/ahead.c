/* monitor/ahead.c -- see ahead.h. */
#include "monitor/ahead.h"

#include <stdio.h>

/* A node accepts a block whose time is up to 10 s ahead of its clock, and
 * clocks differ by a few seconds. A wallet's transaction is valid for 60 s. */
enum { AHEAD_MS = 15000 };

int64_t ledger_ahead(const int64_t *times, size_t count, int64_t now)
{
	int64_t ahead = 0;
	for (size_t i = 0; i < count; i++) {
		size_t as_late = 0;
		for (size_t j = 0; j < count; j++)
			as_late += times[j] >= times[i];
		if (2 * as_late >= count && times[i] - now > ahead)
			ahead = times[i] - now;
	}
	return ahead > AHEAD_MS ? ahead : 0;
}

int64_t model_ahead(const struct model *model, int64_t now)
{
	int64_t times[PERCH_NODES_MAX];
	size_t count = 0;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		if (node->liveness == LIVENESS_UP)
			times[count++] = node->chains[model->chain].time;
	}
	return ledger_ahead(times, count, now);
}

const char *ahead_text(char room[AHEAD_TEXT_SIZE], int64_t ahead)
{
	snprintf(room, AHEAD_TEXT_SIZE,
		"the ledger's time is %lld s ahead of the clock, and until the "
		"clock catches up, every transaction is refused as expired. If "
		"the clock is right, see \"The ledger's time is ahead\" in "
		"run/docs/operating/recover.md",
		(long long)ahead / 1000);
	return room;
}
