/* bus/subscriptions.c -- the topics of subscribers and of publishers.
 *
 * The publisher's XPUB socket reports each subscription of each client, and its
 * end. Each bus_wait reads these reports, so that clients cannot fill the
 * queue, and passes them to the proxy (proxy_subscriptions.c).
 */
#include "bus/internal.h"

#include <string.h>

#include "base/check.h"

static void add_topic(
	struct bus_socket *socket, enum bus_kind kind, const char *topic)
{
	CHECK(socket->kind == kind);
	CHECK(socket->topic_count < BUS_TOPICS_MAX);
	CHECK(strlen(topic) <= BUS_TOPIC_SIZE_MAX);
	memcpy(socket->topics[socket->topic_count++], topic, strlen(topic) + 1);
}

static size_t find_topic(const struct bus_socket *socket, const char *topic)
{
	size_t at = 0;

	while (at < socket->topic_count &&
		strcmp(socket->topics[at], topic) != 0)
		at++;
	CHECK(at < socket->topic_count);
	return at;
}

/* ---- subscribe to topics ---- */

/* A socket that the watchdog has closed gets its topics when it is renewed. */
static void set_topic(struct bus_socket *socket, int option, const char *topic)
{
	if (!watchdog_lock(socket))
		return;
	CHECK(zmq_setsockopt(socket->socket, option, topic, strlen(topic)) ==
		0);
	watchdog_unlock(socket);
}

void bus_subscribe(struct bus_socket *socket, const char *topic)
{
	add_topic(socket, BUS_SUBSCRIBE, topic);
	set_topic(socket, ZMQ_SUBSCRIBE, topic);
	socket->idle = false;
}

void bus_unsubscribe(struct bus_socket *socket, const char *topic)
{
	size_t at = find_topic(socket, topic);

	set_topic(socket, ZMQ_UNSUBSCRIBE, topic);
	socket->topic_count--;
	memmove(socket->topics[at], socket->topics[socket->topic_count],
		sizeof(socket->topics[0]));
}

void bus_discard(struct bus_socket *socket)
{
	zmq_msg_t part;

	CHECK(socket->kind == BUS_SUBSCRIBE);
	zmq_msg_init(&part);
	while (part_receive(socket, &part))
		; /* part_receive frees the previous part */
	zmq_msg_close(&part);
}

/* ---- the subscriptions to a publisher ---- */

static struct proxy_subscription subscription_to(
	const struct bus_socket *socket, struct view prefix)
{
	struct proxy_subscription out = {.prefix = hash_bytes(prefix)};

	for (size_t i = 0; i < socket->topic_count; i++) {
		const char *topic = socket->topics[i];
		if (prefix.size <= strlen(topic) &&
			memcmp(topic, prefix.data, prefix.size) == 0)
			out.topics |= 1u << i;
	}
	return out;
}

void subscriptions_update(struct bus_socket *socket)
{
	zmq_msg_t message;

	zmq_msg_init(&message);
	while (part_receive(socket, &message)) {
		struct view report =
			view_of(zmq_msg_data(&message), zmq_msg_size(&message));
		/* A report's first byte is 1 for a subscription and 0 for its
		 * end. Skip all other messages. */
		if (report.size == 0 || report.data[0] > 1)
			continue;

		/* The reports at the end of a connection have no address, and
		 * so the id 0. The proxy ends those subscriptions itself. */
		uint32_t id =
			proxy_client_id(zmq_msg_gets(&message, "Peer-Address"));
		struct proxy_subscription subscription = subscription_to(
			socket, view_of(report.data + 1, report.size - 1));
		proxy_set_subscription(socket->bus->proxy, id, &subscription,
			report.data[0] == 1);
	}
	zmq_msg_close(&message);
}

void bus_add_topic(struct bus_socket *socket, const char *topic)
{
	add_topic(socket, BUS_PUBLISH, topic);
}

bool bus_has_subscriber(const struct bus_socket *socket, const char *topic)
{
	CHECK(socket->kind == BUS_PUBLISH);
	return proxy_has_subscriber(socket->bus->proxy, socket->listener,
		find_topic(socket, topic));
}
