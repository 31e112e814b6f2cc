/* client/subscription.c -- subscribe to the topics that nodes publish. */
#include "client/subscription.h"

#include "clock/clock.h"

const struct topic_kind topic_kinds[CONN_TOPICS] = {
	{"status", PERCH_TOPIC_STATUS, MESSAGE_STATUS, PERCH_EVENT_HINT_STATUS},
	{"tx", PERCH_TOPIC_TX, MESSAGE_TOPIC_TX, PERCH_EVENT_HINT_TX},
	{"slot", PERCH_TOPIC_SLOT, MESSAGE_TOPIC_SLOT, PERCH_EVENT_HINT_SLOT},
	{"chain", PERCH_TOPIC_CHAIN, MESSAGE_TOPIC_CHAIN,
		PERCH_EVENT_HINT_CHAIN},
	{"block", TOPIC_BLOCKS, MESSAGE_TOPIC_BLOCK, PERCH_EVENT_NONE},
};

static enum err publisher_connect(struct perch *client, struct conn *conn)
{
	if (conn->node.publish[0] == '\0')
		return ERR_CONFIG;
	return bus_connect(client->bus, &conn->publish_socket, BUS_SUBSCRIBE,
		conn->node.publish, &conn->key);
}

enum err topics_update(struct perch *client, struct conn *conn)
{
	unsigned wanted = conn->topics;
	enum err err = ERR_OK;

	if (client->stream.on && client->stream.publisher == conn->index)
		wanted |= TOPIC_BLOCKS | PERCH_TOPIC_STATUS;
	if (client->watch_publisher == conn->index)
		wanted |= PERCH_TOPIC_CHAIN;
	/* Keep a connection that is open: a new one would miss some
	 * messages. */
	if (conn->publish_socket != NULL && wanted == 0)
		bus_drop(client->bus, &conn->publish_socket);
	if (conn->publish_socket == NULL) {
		conn->subscribed = 0;
		conn->published_at = clock_monotonic();
		if (wanted != 0)
			err = publisher_connect(client, conn);
	}
	if (err != ERR_OK)
		return err;
	for (size_t i = 0; i < CONN_TOPICS; i++) {
		if (wanted & ~conn->subscribed & topic_kinds[i].bit)
			bus_subscribe(
				conn->publish_socket, topic_kinds[i].name);
		if (conn->subscribed & ~wanted & topic_kinds[i].bit &&
			conn->publish_socket != NULL)
			bus_unsubscribe(
				conn->publish_socket, topic_kinds[i].name);
	}
	conn->subscribed = wanted;
	return ERR_OK;
}

enum perch_err perch_subscribe(
	struct perch *client, size_t node, unsigned wanted)
{
	struct conn *conn;
	unsigned before;
	enum err err;

	if (node >= client->net.node_count)
		return PERCH_ERR_NOT_FOUND;
	conn = &client->conns[node];
	before = conn->topics;
	conn->topics = wanted & (TOPIC_BLOCKS - 1);
	err = topics_update(client, conn);
	if (err != ERR_OK)
		conn->topics = before;
	return (enum perch_err)err;
}
