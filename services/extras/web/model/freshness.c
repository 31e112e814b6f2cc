/* web/model/freshness.c -- see freshness.h. */
#include "freshness.h"

#include <math.h>

#include "client/host.h"
#include "clock/clock.h"

/* Return false if too few nodes are up for one of them to be honest. */
static bool is_informed(const struct monitor *monitor)
{
	const struct model *model = &monitor->model;
	uint64_t up = 0;
	for (size_t i = 0; i < model->node_count; i++)
		up |= (uint64_t)(model->nodes[i].liveness == LIVENESS_UP) << i;
	return perch_has_honest(monitor->client, up);
}

/* The first node that responds to a new server may lag behind the others. So
 * wait briefly until each node has sent its status, or is known to be down. */
static bool awaits_nodes(
	struct freshness *freshness, const struct model *model, time_ms now)
{
	if (freshness->informed_at == 0)
		freshness->informed_at = now;
	if (now - freshness->informed_at >= FIRST_STATUS_MS)
		return false;

	for (size_t i = 0; i < model->node_count; i++) {
		if (model->nodes[i].liveness == LIVENESS_UNKNOWN)
			return true;
	}
	return false;
}

/* Blocks come a moment after the nodes' reports about them. So note a height
 * and its time, and wait until the state has reached it. */
void freshness_update(
	struct freshness *freshness, const struct monitor *monitor)
{
	uint64_t height = chain_tip(monitor->replay->chain).height;
	uint64_t final = monitor_final_height(monitor);
	struct quorum quorum = monitor_quorum(monitor);
	time_ms now = clock_monotonic();

	if (quorum.up < quorum.needed)
		freshness->without_quorum_at = now;
	if (!is_informed(monitor) ||
		awaits_nodes(freshness, &monitor->model, now))
		return;
	if (height >= final)
		freshness->fresh_at = now;
	else if (height >= freshness->wanted)
		freshness->fresh_at = freshness->wanted_at;
	else
		return;
	freshness->wanted = final;
	freshness->wanted_at = now;
}

double freshness_age(
	const struct freshness *freshness, const struct monitor *monitor)
{
	time_ms fresh_at = freshness->fresh_at;
	bool is_empty = chain_tip(monitor->replay->chain).height == 0;
	if (fresh_at == 0 || (is_empty && freshness->wanted > 0))
		return INFINITY;
	return (double)(clock_monotonic() - fresh_at) / 1000;
}

bool freshness_is_behind(
	const struct freshness *freshness, const struct monitor *monitor)
{
	uint64_t height = chain_tip(monitor->replay->chain).height;

	if (height == 0 || freshness->fresh_at == 0)
		return true;
	return height < freshness->wanted &&
	       (freshness->fresh_at <= freshness->without_quorum_at ||
		       freshness_age(freshness, monitor) > FRESH_S);
}
