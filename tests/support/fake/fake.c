/* tests/support/fake/fake.c -- a node's request and publish sockets. */
#include "support/fake/fake.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "support/fake/request.h"
#include "gen/topic.h"
#include "ledger/envelope.h"

static bool admits(
	void *context, enum bus_kind kind, const struct key *enrolled)
{
	const struct fake *fake = context;

	(void)kind;
	(void)enrolled;
	return !fake->refuses_all;
}

static const char *refusal_text_of(const struct fake *fake)
{
	return fake->text != NULL ? fake->text : "says the fake";
}

void fake_start_as(
	struct fake *fake, struct fake_chain *chain, const struct keypair *pair)
{
	enum err err;

	memset(fake, 0, sizeof(*fake));
	fake->chain = chain;
	fake->boot = 1000;
	fake->since = 1;
	fake->pair = *pair;
	err = bus_open(&fake->bus, &fake->pair);
	CHECK(err == ERR_OK);
	bus_set_admission(fake->bus, admits, fake);
	err = bus_bind(fake->bus, &fake->request, BUS_REQUEST_SERVER,
		"tcp://127.0.0.1:*", fake->request_at);
	CHECK(err == ERR_OK);
	err = bus_bind(fake->bus, &fake->publish, BUS_PUBLISH,
		"tcp://127.0.0.1:*", fake->publish_at);
	CHECK(err == ERR_OK);
}

void fake_start(struct fake *fake, struct fake_chain *chain, uint8_t seed)
{
	struct keypair pair = fake_pair(seed);

	fake_start_as(fake, chain, &pair);
	fake->boot += seed;
}

void fake_stop(struct fake *fake)
{
	bus_close(&fake->bus);
}

/* ---- answers ---- */

static void answer_hello(struct fake *fake, const struct bus_message *to)
{
	uint8_t body[HELLO_BYTES_MAX];
	struct hello hello = {
		.wire_version = WIRE_VERSION,
		.release = view_text("0.1.0"),
		.network = fake->chain->network,
		.key = fake->pair.key,
	};
	size_t size;

	switch (fake->hello) {
	case FAKE_HELLO_GOOD:
		break;
	case FAKE_HELLO_NETWORK:
		hello.network.bytes[0] ^= 1;
		break;
	case FAKE_HELLO_VERSION:
		hello.wire_version = WIRE_VERSION + 1;
		break;
	case FAKE_HELLO_KEY:
		hello.key = fake->chain->other_pair.key;
		break;
	case FAKE_HELLO_REFUSED:
		fake_refuse(fake, to, "network", refusal_text_of(fake));
		return;
	case FAKE_HELLO_NONE:
		return;
	}
	size = hello_encode(body, sizeof(body), &hello);
	fake_answer(fake, to, MESSAGE_HELLO, view_of(body, size));
}

static enum err open_request(const struct fake *fake, struct envelope *out,
	const struct bus_message *message)
{
	if (message->frame_count == 1)
		return compact_open(out, message->frames[0], &message->sender);
	CHECK(message->frame_count == 2 &&
		message->frames[0].size == REQUEST_ID_SIZE);
	return envelope_open(out, message->frames[1], &fake->chain->network);
}

static void step_one(struct fake *fake, const struct bus_message *message)
{
	struct envelope envelope;
	enum err err = open_request(fake, &envelope, message);

	CHECK(err == ERR_OK);
	fake->compact_count += message->frame_count == 1;
	fake->request_counts[envelope.type]++;
	if (envelope.type == MESSAGE_HELLO) {
		answer_hello(fake, message);
		return;
	}
	memcpy(&fake->last_id, message->frames[0].data, sizeof(uint64_t));
	if (fake->impersonates != NULL) {
		struct bus_message other = *message;

		other.frames[0] = view_of(&fake->impersonates->last_id,
			sizeof(fake->impersonates->last_id));
		fake_inquire(fake, &other, view_of(NULL, 0));
	}
	if (fake->mute)
		return;
	if (fake->busy_first)
		fake_refuse(fake, message, "busy", "says the fake");
	if (fake->refusal != NULL)
		fake_refuse(
			fake, message, fake->refusal, refusal_text_of(fake));
	else
		fake_answer_request(fake, message, &envelope);
}

/* Serve the requests of a bundle, and answer them in one. */
static void step_bundle(
	struct fake *fake, const struct bus_message *message, struct view body)
{
	static uint8_t bytes[BUS_FRAME_MAX];
	struct bundle bundle, answers = {.items_count = 0};

	CHECK(bundle_decode(&bundle, body) == ERR_OK);
	fake->request_counts[MESSAGE_BUNDLE]++;
	if (!fake->mute && fake->refusal == NULL)
		fake_order_bundle(fake, &bundle);

	fake->answers = &answers;
	for (size_t i = 0; i < bundle.items_count; i++) {
		struct bus_message item = *message;

		item.frames[0] = bundle.items[i].request;
		item.frames[1] = bundle.items[i].envelope;
		step_one(fake, &item);
	}
	fake->answers = NULL;
	if (answers.items_count > 0)
		fake_answer(fake, message, MESSAGE_BUNDLE,
			view_of(bytes,
				bundle_encode(bytes, sizeof(bytes), &answers)));
}

static void step_message(struct fake *fake, const struct bus_message *message)
{
	struct envelope envelope;

	if (message->frame_count == 2 &&
		envelope_open_unverified(&envelope, message->frames[1]) ==
			ERR_OK &&
		envelope.type == MESSAGE_BUNDLE)
		step_bundle(fake, message, envelope.body);
	else
		step_one(fake, message);
}

void fake_step(struct fake *fake, time_ms timeout_ms)
{
	struct bus_socket *sockets[] = {fake->request};
	struct bus_message message;
	bool ready[1], unused;

	bus_wait(fake->bus, sockets, ready, 1, -1, &unused, timeout_ms);
	while (bus_receive(fake->request, &message) == ERR_OK)
		step_message(fake, &message);
}

/* ---- published messages ---- */

static void publish(struct fake *fake, const char *topic, size_t number,
	enum message_type type, struct view body)
{
	static uint8_t frame[BUS_FRAME_MAX];
	uint8_t sequence[16];
	size_t size = envelope_build(frame, sizeof(frame), type, body,
		&fake->pair, &fake->chain->network);
	struct view frames[3] = {
		view_text(topic),
		view_of(sequence, sizeof(sequence)),
		view_of(frame, size),
	};

	CHECK(size > 0);
	big_put64(sequence, fake->boot);
	big_put64(sequence + 8, ++fake->counters[number]);
	if (fake->drops_published)
		return;
	if (bus_send(fake->publish, frames, 3) != ERR_OK)
		return; /* there is no subscriber */
}

void fake_publish_block(struct fake *fake, uint64_t height)
{
	static uint8_t body[BUS_FRAME_MAX];
	struct topic_block topic = {
		.height = height,
		.hash = fake->chain->blocks[height].hash,
		.final = 1,
		.block = view_of(fake->chain->blocks[height].bytes,
			fake->chain->blocks[height].size),
	};
	size_t size = topic_block_encode(body, sizeof(body), &topic);

	CHECK(size > 0);
	publish(fake, "block", 0, MESSAGE_TOPIC_BLOCK, view_of(body, size));
}

void fake_publish_status(struct fake *fake)
{
	uint8_t body[STATUS_BYTES_MAX];
	struct status status;
	size_t size;

	fake_status(fake, &status);
	size = status_encode(body, sizeof(body), &status);
	CHECK(size > 0);
	publish(fake, "status", 1, MESSAGE_STATUS, view_of(body, size));
}

void fake_publish_reverted(
	struct fake *fake, const struct key *wallet, const struct id *id)
{
	uint8_t body[TOPIC_TX_BYTES_MAX];
	struct topic_tx topic = {.chain = fake->chain->number,
		.steps_count = 1,
		.steps = {{*wallet, *id, .status = 1 /* received */,
			.height = 1}}};
	size_t size = topic_tx_encode(body, sizeof(body), &topic);

	CHECK(size > 0);
	publish(fake, "tx", 3, MESSAGE_TOPIC_TX, view_of(body, size));
}

void fake_publish_chain(struct fake *fake, uint64_t event, uint64_t height,
	const struct hash *hash)
{
	uint8_t body[TOPIC_CHAIN_BYTES_MAX];
	struct topic_chain topic = {
		.event = event, .height = height, .hash = *hash};
	size_t size = topic_chain_encode(body, sizeof(body), &topic);

	CHECK(size > 0);
	publish(fake, "chain", 2, MESSAGE_TOPIC_CHAIN, view_of(body, size));
}
