/* client/renumber.c -- update the indices of nodes after nodes came or went.
 *
 * The connections to a node (struct conn) have the same index as the node in
 * the network, and the evaluators' come last. If the nodes change, everything
 * that stores an index gets the new one here.
 */
#include "client/renumber.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"

enum { GONE = -1 };

int node_index_of(const struct perch *client, const struct key *key)
{
	for (size_t i = 0; i < client->net.node_count; i++) {
		if (memcmp(&client->net.nodes[i].key, key, sizeof(*key)) == 0)
			return (int)i;
	}
	return GONE;
}

/* to[i]: new index of conns[i], or GONE. */
struct index_map {
	int to[CLIENT_CONNS_MAX];
	time_ms now;
};

static int new_index(const struct index_map *map, int old)
{
	return old < 0 ? old : map->to[old];
}

/* Return a node's new index, or 0 if it has left: any other node will do. */
static int new_index_or_first(const struct index_map *map, int old)
{
	return map->to[old] == GONE ? 0 : map->to[old];
}

static void request_renumber(struct perch *client, struct request *request,
	const struct index_map *map)
{
	bool is_lost = new_index(map, request->node) == GONE;

	/* If the node that was asked has left, start the request again. */
	if ((request->node >= 0 && is_lost) ||
		(request->checking && request->pinned &&
			map->to[request->pin] == GONE))
		request_requeue(client, request, map->now);
	request->node = new_index(map, request->node);
	if (request->pinned)
		request->pin = new_index(map, request->pin);
	if (request->pinned && request->pin == GONE)
		/* This makes the request fail at once. */
		request->sent = request->in_vain = 0;
	request->unverified_node =
		new_index(map, request->unverified_node - 1) + 1;
	request->tried = request->asked = request->checked = 0;
	request->delaying = 0;
	free(request->claims);
	request->claims = NULL;
	request->tx.denied = 0;
	request->tx.certain = 0;
	request->tx.is_deleted = false;
}

static void stream_renumber(struct stream *stream, const struct index_map *map)
{
	stream->exhausted = 0;
	stream->lacking = 0;
	stream->replacing = 0;
	stream->locating = 0;
	stream->publisher = new_index(map, stream->publisher);
	if (map->to[stream->source] == GONE) {
		/* The node that sent the stored blocks has left: fetch them
		 * again. */
		stream->count = 0;
		stream->delivered = 0;
	}
	stream->source = new_index_or_first(map, stream->source);
}

/* If the node that reported a transaction's block is gone, ask another node
 * immediately. */
static void watch_renumber(
	struct watched_tx *watched, const struct index_map *map)
{
	if (map->to[watched->node] == GONE)
		watched->ask_at = map->now;
	watched->node = new_index_or_first(map, watched->node);
}

static void index_map_build(const struct perch *client, struct index_map *out)
{
	size_t i = 0;

	out->now = clock_monotonic();
	for (; i < client->conn_count - client->failover.count; i++)
		out->to[i] = node_index_of(client, &client->conns[i].key);
	for (size_t j = 0; j < client->failover.count; j++)
		out->to[i + j] = (int)(client->net.node_count + j);
}

static void move_conns(struct perch *client, const struct index_map *map)
{
	size_t before = client->conn_count;
	struct conn *old = malloc(sizeof(client->conns));

	CHECK(old != NULL);
	memcpy(old, client->conns, sizeof(client->conns));
	memset(client->conns, 0, sizeof(client->conns));
	client->conn_count = client->net.node_count + client->failover.count;
	for (size_t i = 0; i < client->net.node_count; i++)
		conn_init(client, i, &client->net.nodes[i]);
	for (size_t i = 0; i < before; i++) {
		struct perch_node node;
		struct conn *conn;

		if (map->to[i] == GONE) {
			conn_close(client, &old[i]);
			continue;
		}
		conn = &client->conns[map->to[i]];
		node = i < before - client->failover.count ? conn->node
							   : old[i].node;
		*conn = old[i];
		conn->index = map->to[i];
		conn->has_moved |=
			strcmp(node.request, conn->node.request) != 0 ||
			strcmp(node.publish, conn->node.publish) != 0;
		conn->node = node; /* the node's addresses may be new */
		conn_follow_move(client, conn);
	}
	free(old);
}

void conns_renumber(struct perch *client)
{
	struct index_map map = {0};

	index_map_build(client, &map);
	for (unsigned i = 0; i < client->table_size; i++) {
		if (client->requests[i].id != 0)
			request_renumber(client, &client->requests[i], &map);
	}
	stream_renumber(&client->stream, &map);
	for (size_t i = 0; i < client->watched_count; i++)
		watch_renumber(&client->watched[i], &map);
	client->watch_publisher = new_index(&map, client->watch_publisher);
	client->leader = new_index(&map, client->leader);
	client->prefer = (size_t)new_index_or_first(&map, (int)client->prefer);
	client->read_next = 0;
	client->check_at = map.now;
	move_conns(client, &map);
}

static void restart_query(
	struct perch *client, struct request *request, int gone, time_ms now)
{
	request_requeue(client, request, now);
	if (!request->pinned) {
		request->round = (struct failover_round){0};
	} else if (request->pin == gone) {
		request->pin = GONE;
		request->sent = request->in_vain = 0;
	} else if (request->pin > gone) {
		request->pin--; /* the event keeps the index that was asked */
	}
}

void conns_remove_evaluator(
	struct perch *client, unsigned evaluator, time_ms now)
{
	struct failover *failover = &client->failover;
	int gone = conn_of_evaluator(client, evaluator)->index;

	for (unsigned i = 0; i < client->table_size; i++) {
		struct request *request = &client->requests[i];

		if (request->id != 0 &&
			(request->query.evaluator ||
				(request->checking &&
					request->first.evaluator)))
			restart_query(client, request, gone, now);
	}

	conn_close(client, &client->conns[gone]);
	client->conn_count--;
	for (int i = gone; i < (int)client->conn_count; i++) {
		client->conns[i] = client->conns[i + 1];
		client->conns[i].index = i;
	}

	failover->count--;
	failover->current -= failover->current > evaluator;
	if (failover->current >= failover->count)
		failover->current = 0;
	if (failover->count > 0)
		conn_of_evaluator(client, failover->current)->event_due = true;
}
