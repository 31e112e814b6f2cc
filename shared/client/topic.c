/* client/topic.c -- check the messages that nodes publish, and report them.
 *
 * A published message is signed, but it may get lost: a PUB socket silently
 * drops what a slow subscriber does not read. So each topic of each publisher
 * has a counter, and a gap is reported. Blocks are not reported here: they only
 * wake the stream (stream.c), which fetches all missing blocks.
 */
#include "client/topic.h"

#include <string.h>

#include "base/integers.h"
#include "client/subscription.h"
#include "clock/clock.h"
#include "ledger/envelope.h"

enum { SEQUENCE_SIZE = 16 };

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
		if (view_equal(name, view_text(topic_kinds[i].name)))
			return topic_kinds[i].type == type ? i : CONN_TOPICS;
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
	if (topic_kinds[topic].bit == TOPIC_BLOCKS && event->lost > 0)
		stream_poll_soon(client, now);
	if (topic_kinds[topic].bit == PERCH_TOPIC_CHAIN && event->lost > 0)
		watch_check_soon(client, conn, now);
	if (topic_kinds[topic].bit == TOPIC_BLOCKS) {
		err = stream_on_block(client, conn, envelope.body, now);
	} else {
		err = message_read(&client->answer->message,
			&client->decoded->message, topic_kinds[topic].type,
			envelope.body);
		if (err == ERR_OK)
			message_use(client, conn, topic_kinds[topic].type, now);
	}
	if (err != ERR_OK)
		conn->hint_err = err;
	if (err != ERR_OK || (conn->topics & topic_kinds[topic].bit) == 0)
		return false;
	event->type = topic_kinds[topic].event;
	event->tx_status =
		&client->answer->tx_status; /* all types share this memory */
	return true;
}
