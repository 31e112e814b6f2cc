/* client/topic.c -- check the messages that nodes publish, and report them.
 *
 * A published message is signed, but it may get lost: a PUB socket silently
 * drops what a slow subscriber does not read. So each topic of each publisher
 * has a counter, and a gap is reported. Blocks are not reported here: they only
 * wake the stream (stream.c), which fetches all missing blocks.
 */
#include <string.h>

#include "base/integers.h"
#include "client/internal.h"
#include "clock/clock.h"
#include "ledger/envelope.h"

enum { SEQUENCE_SIZE = 16 };

/* The topic of new blocks: only the stream subscribes to it, never the user. */
enum { TOPIC_BLOCKS = 16 };

static const struct {
	const char *name;
	unsigned bit;
	uint8_t type;
	enum perch_event_type event;
} topics[CONN_TOPICS] = {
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
		if (wanted & ~conn->subscribed & topics[i].bit)
			bus_subscribe(conn->publish_socket, topics[i].name);
		if (conn->subscribed & ~wanted & topics[i].bit &&
			conn->publish_socket != NULL)
			bus_unsubscribe(conn->publish_socket, topics[i].name);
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

/* ---- lost messages ---- */

/* Return the number of messages lost before this one: see perch_event.lost. */
static uint64_t count_lost(struct sequence *sequence, const uint8_t *bytes)
{
	uint64_t boot = big_get64(bytes), counter = big_get64(bytes + 8);
	uint64_t lost = 0;

	if (sequence->received && sequence->boot != boot)
		lost = UINT64_MAX;
	else if (sequence->received && counter > sequence->counter + 1)
		lost = counter - sequence->counter - 1;
	sequence->received = true;
	sequence->boot = boot;
	sequence->counter = counter;
	return lost;
}

/* ---- handling a published message ---- */

/* Use a message for the client itself: for the transactions that it watches,
 * and for the stream, which needs the final height of its chain. */
static void message_use(struct perch *client, const struct conn *conn,
	uint8_t type, time_ms now)
{
	const union decoded_message *message = &client->decoded->message;

	if (type == MESSAGE_TOPIC_CHAIN)
		watch_on_chain(client, conn, &message->topic_chain, now);
	if (type != MESSAGE_STATUS)
		return;
	for (size_t i = 0; i < message->status.chains_count; i++)
		stream_on_height(client,
			(unsigned)message->status.chains[i].chain,
			message->status.chains[i].final_height, now);
}

/* Return the index of a topic, or CONN_TOPICS if name and type do not match. */
static size_t topic_of(struct view name, uint64_t type)
{
	for (size_t i = 0; i < CONN_TOPICS; i++) {
		if (view_equal(name, view_text(topics[i].name)))
			return topics[i].type == type ? i : CONN_TOPICS;
	}
	return CONN_TOPICS;
}

/* CURVE proves that each message is from the node's key. A signature adds only
 * that the node runs this network, and that cannot change until it restarts. So
 * verify a topic's signatures until one holds for the node's present run. Five
 * busy nodes publish 500 messages a second. */
static bool needs_verifying(
	const struct sequence *sequence, const uint8_t *bytes)
{
	return !sequence->received || sequence->boot != big_get64(bytes);
}

static enum err message_open(const struct perch *client,
	const struct conn *conn, const struct bus_message *message,
	struct envelope *out, size_t *topic)
{
	enum err err;

	if (message->frame_count != 3 ||
		message->frames[1].size != SEQUENCE_SIZE)
		return ERR_LENGTH;
	err = envelope_open_unverified(out, message->frames[2]);
	if (err != ERR_OK)
		return err;
	if (!key_equal(&out->sender, &conn->key))
		return ERR_KEY;
	*topic = topic_of(message->frames[0], out->type);
	if (*topic == CONN_TOPICS)
		return ERR_TYPE;
	if (needs_verifying(&conn->sequences[*topic], message->frames[1].data))
		return envelope_open(out, message->frames[2], &client->network);
	return ERR_OK;
}

bool topic_read(struct perch *client, struct conn *conn,
	const struct bus_message *message, struct perch_event *event,
	time_ms now)
{
	struct envelope envelope;
	size_t topic;
	enum err err = message_open(client, conn, message, &envelope, &topic);

	if (err != ERR_OK) {
		conn->hint_err = err;
		return false;
	}
	event->node = conn->index;
	conn->published_at = now;
	event->lost =
		count_lost(&conn->sequences[topic], message->frames[1].data);
	if (topics[topic].bit == TOPIC_BLOCKS && event->lost > 0)
		stream_poll_soon(client, now);
	if (topics[topic].bit == PERCH_TOPIC_CHAIN && event->lost > 0)
		watch_check_soon(client, conn, now);
	if (topics[topic].bit == TOPIC_BLOCKS) {
		err = stream_on_block(client, conn, envelope.body, now);
	} else {
		err = message_read(&client->answer->message,
			&client->decoded->message, topics[topic].type,
			envelope.body);
		if (err == ERR_OK)
			message_use(client, conn, topics[topic].type, now);
	}
	if (err != ERR_OK)
		conn->hint_err = err;
	if (err != ERR_OK || (conn->topics & topics[topic].bit) == 0)
		return false;
	event->type = topics[topic].event;
	event->tx_status =
		&client->answer->tx_status; /* all types share this memory */
	return true;
}
