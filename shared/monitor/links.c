/* monitor/links.c -- which nodes each node is connected to, and which voters
 * are cut off.
 *
 * A node's status has only the number of its connections. If this number or
 * another node contradicts the list that is stored here, the node is asked for
 * a new list.
 */
#include "monitor/monitor.h"

#include <string.h>

#include "client/host.h"
#include "clock/clock.h"

enum { ASK_AGAIN_MS = 1000 };

static size_t count_links(const struct observed_node *node)
{
	return (size_t)__builtin_popcountll(node->links);
}

static bool is_doubtful(const struct model *model, size_t index)
{
	const struct observed_node *node = &model->nodes[index];
	for (size_t i = 0; i < model->node_count; i++) {
		if ((node->links >> i & 1) != 0 &&
			(model->nodes[i].liveness != LIVENESS_UP ||
				(model->nodes[i].links >> index & 1) == 0))
			return true;
	}
	return node->peers != count_links(node);
}

static void on_status(struct monitor *monitor, size_t index)
{
	struct observed_node *node = &monitor->model.nodes[index];
	time_ms now = clock_monotonic();
	if (node->peers == 0)
		node->links = 0;
	uint64_t *request = &monitor->links[index].request;
	if (!is_doubtful(&monitor->model, index) || *request != 0 ||
		now < monitor->links[index].ask_at)
		return;
	monitor->links[index].ask_at = now + ASK_AGAIN_MS;
	if (perch_ask_peers_of(monitor->client, index, request) == PERCH_OK)
		monitor->unanswered++;
	else
		*request = 0;
}

/* The nodes have new indices: ask the running ones for their lists again. */
static void on_members(struct monitor *monitor)
{
	struct model *model = &monitor->model;
	memset(monitor->links, 0, sizeof(monitor->links));
	for (size_t i = 0; i < model->node_count; i++)
		model->nodes[i].links = 0;
	for (size_t i = 0; i < model->node_count; i++) {
		if (model->nodes[i].liveness == LIVENESS_UP)
			on_status(monitor, i);
	}
}

static void on_peers(
	struct model *model, size_t index, const struct perch_peers *peers)
{
	uint64_t links = 0;
	for (size_t i = 0; i < peers->peers_count; i++) {
		const struct perch_peer *peer = &peers->peers[i];
		const struct observed_node *other =
			model_node(model, &peer->key);
		if (peer->up && other != NULL && other != &model->nodes[index])
			links |= UINT64_C(1) << (other - model->nodes);
	}
	model->nodes[index].links = links;
}

/* True if a running node may reach another one. If its list is not here yet, it
 * may reach all. */
static bool may_reach(const struct model *model, size_t from, size_t to)
{
	const struct observed_node *node = &model->nodes[from];
	return node->peers != count_links(node) || (node->links >> to & 1) != 0;
}

/* True if two nodes may be connected. This machine may not reach one of them:
 * then the other one's list counts. */
static bool are_linked(const struct model *model, size_t a, size_t b)
{
	bool sees_a = model->nodes[a].liveness == LIVENESS_UP;
	bool sees_b = model->nodes[b].liveness == LIVENESS_UP;
	if (sees_a && sees_b)
		return may_reach(model, a, b) && may_reach(model, b, a);
	return (sees_a && (model->nodes[a].links >> b & 1) != 0) ||
	       (sees_b && (model->nodes[b].links >> a & 1) != 0);
}

/* True if this machine does not reach a node, but an honest node does. */
static bool is_hidden(const struct monitor *monitor, size_t index)
{
	const struct model *model = &monitor->model;
	uint64_t linked = 0;

	if (model->nodes[index].liveness == LIVENESS_UP)
		return false;
	for (size_t i = 0; i < model->node_count; i++)
		linked |= (uint64_t)are_linked(model, i, index) << i;
	return perch_has_honest(monitor->client, linked);
}

/* Return the nodes that a node reaches, also through others, one bit each. */
static uint64_t find_group(const struct model *model, size_t node)
{
	uint64_t group = UINT64_C(1) << node, before = 0;
	while (group != before) {
		before = group;
		for (size_t i = 0; i < model->node_count; i++) {
			for (size_t j = 0; j < model->node_count; j++) {
				if ((group >> i & 1) != 0 &&
					are_linked(model, i, j))
					group |= UINT64_C(1) << j;
			}
		}
	}
	return group;
}

/* Find the voters whose group has too few votes for a final block. */
static void update_alone(struct monitor *monitor)
{
	struct model *model = &monitor->model;
	const struct perch_network *network = perch_network_of(monitor->client);
	for (size_t i = 0; i < model->node_count; i++) {
		uint64_t group = find_group(model, i);
		model->nodes[i].is_hidden = is_hidden(monitor, i);

		size_t votes = 0;
		bool is_voter = false;
		for (size_t j = 0; j < network->signer_count; j++) {
			const struct observed_node *voter =
				model_node(model, &network->signers[j]);
			if (voter == NULL)
				continue;
			is_voter |= voter == &model->nodes[i];
			if ((group >> (voter - model->nodes) & 1) != 0)
				votes += network->weights[j];
		}

		model->nodes[i].is_alone =
			is_voter && votes < network->signers_needed;
	}
}

void links_event(struct monitor *monitor, const struct perch_event *event)
{
	struct model *model = &monitor->model;
	for (size_t i = 0; event->request != 0 && i < model->node_count; i++) {
		if (monitor->links[i].request != event->request)
			continue;
		monitor->links[i].request = 0;
		if (event->type == PERCH_EVENT_PEERS)
			on_peers(model, i, event->peers);
	}

	if (event->type == PERCH_EVENT_MEMBERS)
		on_members(monitor);
	if (event->type == PERCH_EVENT_STATUS ||
		event->type == PERCH_EVENT_HINT_STATUS)
		on_status(monitor, (size_t)event->node);
	if (event->type != PERCH_EVENT_BLOCK &&
		event->type != PERCH_EVENT_HINT_CHAIN)
		update_alone(monitor);
}
