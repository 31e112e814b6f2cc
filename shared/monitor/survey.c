/* monitor/survey.c -- ask all nodes until their progress is clear.
 *
 * One round of answers is enough if all nodes have the same final block, no
 * transaction waits, and no election is under way.
 */
#include "monitor/monitor.h"

#include "client/host.h"
#include "clock/clock.h"
#include "monitor/model_update.h"

enum {
	MEMBERS_MS = 1000,
	ANSWER_MS = 1000,  /* time limit for the nodes' answers */
	SLOW_MS = 10000,   /* the same if the link or name server is slow */
	PAUSE_MS_MIN = 20, /* between two rounds; it doubles */
	PAUSE_MS_MAX = 320,
	WATCH_MS = PROGRESS_STALLED_MS + 1000,
};

/* Wait up to 1 s for the network's current list of nodes. Return false if a
 * signal ends the wait. */
static bool await_members(struct monitor *monitor)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	struct perch_event event;
	time_ms until = clock_monotonic() + MEMBERS_MS, now;
	while (!network->settled && (now = clock_monotonic()) < until) {
		if (perch_next(monitor->client, &event, until - now))
			monitor_event(monitor, &event);
		if (event.type == PERCH_EVENT_WAKE)
			return false;
	}
	return true;
}

/* Ask those of these nodes (one bit each) that have this liveness. Return
 * false if a signal ends the wait. */
static bool ask_nodes(
	struct monitor *monitor, uint64_t nodes, enum liveness liveness)
{
	struct perch_event event;

	for (size_t i = 0; i < monitor->model.node_count; i++) {
		uint64_t request;
		if ((nodes >> i & 1) != 0 &&
			monitor->model.nodes[i].liveness == liveness &&
			perch_poll_status(monitor->client, i, &request) ==
				PERCH_OK)
			monitor->unanswered++;
	}

	while (monitor->unanswered > 0) {
		perch_next(monitor->client, &event, -1);
		if (event.type == PERCH_EVENT_WAKE)
			return false;
		if (event.request == 0 && event.type != PERCH_EVENT_MEMBERS)
			continue;
		monitor_event(monitor, &event);
	}
	return true;
}

/* Return the nodes that may answer if they get more time, one bit each. */
static uint64_t find_late(const struct monitor *monitor)
{
	uint64_t late = 0;
	if (!monitor->answered && perch_is_reached(monitor->client))
		return UINT64_MAX;
	for (size_t i = 0; i < monitor->model.node_count; i++) {
		if (perch_is_resolving(monitor->client, i))
			late |= UINT64_C(1) << i;
	}
	return late;
}

static bool ask_all_nodes(struct monitor *monitor)
{
	struct perch_node_info info;

	if (!ask_nodes(monitor, UINT64_MAX, LIVENESS_UNKNOWN))
		return false;

	uint64_t late = find_late(monitor);
	if (late != 0) {
		perch_set_timeout(monitor->client, SLOW_MS);
		if (!ask_nodes(monitor, late, LIVENESS_UNKNOWN))
			return false;
	}

	for (size_t i = 0; i < monitor->model.node_count; i++) {
		if (monitor->model.nodes[i].liveness != LIVENESS_UP &&
			perch_node_at(monitor->client, (int)i, &info))
			model_link(&monitor->model, i, false,
				info.link == PERCH_UP ? "does not answer"
				: info.why[0] != '\0' ? info.why
						      : "no answer",
				clock_wall());
	}
	return true;
}

/* If the members have changed meanwhile, ask the silent nodes again: they may
 * have new addresses. */
static bool ask_present_nodes(struct monitor *monitor)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	uint64_t changed = network->changed;

	if (!ask_all_nodes(monitor))
		return false;
	if (!monitor->answered)
		return true;
	if (!await_members(monitor))
		return false;

	for (size_t i = 0; i < monitor->model.node_count; i++) {
		struct observed_node *node = &monitor->model.nodes[i];

		if (network->changed != changed &&
			node->liveness == LIVENESS_DOWN)
			node->liveness = LIVENESS_UNKNOWN;
	}
	return ask_all_nodes(monitor);
}

/* True if a node or the network has neither made progress since the height
 * `first`, nor had enough time for it. */
static bool is_unclear(const struct monitor *monitor, uint64_t first)
{
	const struct model *model = &monitor->model;
	struct quorum quorum = monitor_quorum(monitor);

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];

		if (node->liveness == LIVENESS_UP && node->invented == 0 &&
			!node->has_kept_up && !node->is_behind &&
			(node->is_mute || progress_fault(node) == NULL))
			return true;
	}

	if (quorum.up < quorum.needed)
		return false;
	/* An election is no fault, even if a split vote repeats it. */
	if (monitor_is_leaderless(monitor, 0))
		return true;
	return model->confirmed <= first && progress_is_due(model) &&
	       !progress_is_stalled(model);
}

static bool pause_for(struct monitor *monitor, time_ms how_long)
{
	time_ms until = clock_monotonic() + how_long, now;
	struct perch_event event;

	while ((now = clock_monotonic()) < until) {
		if (perch_next(monitor->client, &event, until - now))
			monitor_event(monitor, &event);
		if (event.type == PERCH_EVENT_WAKE)
			return false;
	}
	return true;
}

bool monitor_survey(struct monitor *monitor)
{
	perch_set_timeout(monitor->client, ANSWER_MS);
	if (!ask_present_nodes(monitor))
		return false;

	time_ms begun = clock_monotonic(), pause = PAUSE_MS_MIN;
	progress_restart(
		&monitor->model, perch_network_of(monitor->client), begun);
	uint64_t first = monitor->model.confirmed;

	while (is_unclear(monitor, first) &&
		clock_monotonic() - begun < WATCH_MS) {
		if (!pause_for(monitor, pause) ||
			!ask_nodes(monitor, UINT64_MAX, LIVENESS_UP))
			return false;
		pause = pause < PAUSE_MS_MAX ? 2 * pause : pause;
	}
	return true;
}
