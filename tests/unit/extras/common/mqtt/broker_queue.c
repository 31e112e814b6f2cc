/* tests/unit/extras/common/mqtt/broker_queue.c -- a flood of messages takes
 * bounded memory, and messages wait until all topics are subscribed.
 *
 * The linker takes the receiving thread away, and the tests play its part.
 */
/* test: short sanitized needs=mqtt */
#include "unit/unit.h"

#include <mosquitto.h>
#include <poll.h>
#include <pthread.h>

#include "mqtt/broker.h"

typedef void receiver(
	struct mosquitto *client, void *self, const struct mosquitto_message *);

static receiver *on_message;
static struct broker *broker;

#define WRAP(type, name, ...)                                                  \
	type __wrap_##name(__VA_ARGS__);                                       \
	type __wrap_##name(__VA_ARGS__)

WRAP(void, mosquitto_message_callback_set, struct mosquitto *client,
	receiver *callback)
{
	on_message = callback;
}

static void (*on_connect)(struct mosquitto *, void *, int);
static void (*on_subscribe)(struct mosquitto *, void *, int, int, const int *);
static int packets, packet_sizes[3];

WRAP(void, mosquitto_connect_callback_set, struct mosquitto *client,
	typeof(on_connect) callback)
{
	on_connect = callback;
}

WRAP(void, mosquitto_subscribe_callback_set, struct mosquitto *client,
	typeof(on_subscribe) callback)
{
	on_subscribe = callback;
}

WRAP(int, mosquitto_subscribe_multiple, struct mosquitto *client, int *id,
	int count, char *const *topics, int qos, int options,
	const mosquitto_property *properties)
{
	assert_true(packets < 3);
	packet_sizes[packets] = count;
	*id = ++packets;
	return 0;
}

WRAP(int, pthread_create, pthread_t *thread, const pthread_attr_t *attributes,
	void *(*run)(void *), void *self)
{
	return 0;
}

WRAP(int, pthread_timedjoin_np, pthread_t thread, void **result,
	const struct timespec *limit)
{
	return 0;
}

static void set_up(void)
{
	static struct setting settings[] = {BROKER_SETTINGS, {0}};
	static const struct options options = {.settings = settings};
	const char *topics[17];

	for (size_t i = 0; i < 17; i++)
		topics[i] = "port";
	settings[0].value = "mqtt://127.0.0.1";
	broker = broker_open(&(struct broker_setup){&options, topics, 17});
}

static void tear_down(void)
{
	broker_close(&broker);
}
AROUND_EACH(set_up, tear_down);

static void receive(int size)
{
	static char topic[] = "port", payload[BROKER_MESSAGE_MAX + 1];

	on_message(NULL, broker,
		&(struct mosquitto_message){.topic = topic,
			.payload = payload,
			.payloadlen = size});
}

/* Check that the queue has one message of each size in a range, in order. */
static void assert_sizes(size_t first, size_t last)
{
	struct broker_message message;

	for (size_t size = first; size <= last; size++) {
		assert_true(broker_next(broker, &message));
		assert_int_equal(message.payload.size, size);
	}
	assert_false(broker_next(broker, &message));
}

TEST(a_message_that_is_too_long_is_dropped)
{
	receive(BROKER_MESSAGE_MAX + 1);
	receive(BROKER_MESSAGE_MAX);
	assert_sizes(BROKER_MESSAGE_MAX, BROKER_MESSAGE_MAX);
}

TEST(a_full_queue_drops_its_oldest_message_and_shows_the_loss)
{
	unsigned session = broker_session(broker);

	for (int size = 1; size <= BROKER_QUEUE_MAX; size++)
		receive(size);
	assert_int_equal(broker_session(broker), session);

	receive(BROKER_QUEUE_MAX + 1);
	assert_int_not_equal(broker_session(broker), session);
	assert_sizes(2, BROKER_QUEUE_MAX + 1);
}

TEST(a_session_begins_when_each_packet_of_eight_topics_is_acknowledged)
{
	static const int granted[8] = {1, 1, 1, 1, 1, 1, 1, 1};
	struct pollfd queue = {broker_fd(broker), POLLIN};
	struct broker_message message;

	on_connect(NULL, broker, 0);
	assert_memory_equal(packet_sizes, ((int[]){8, 8, 1}), 3 * sizeof(int));

	on_subscribe(NULL, broker, 3, 1, granted);
	on_subscribe(NULL, broker, 3, 1, granted); /* a duplicate */
	on_subscribe(NULL, broker, 1, 8, granted);
	receive(1);
	assert_int_equal(broker_session(broker), 0);
	assert_false(broker_next(broker, &message));
	assert_int_equal(poll(&queue, 1, 0), 0);

	on_subscribe(NULL, broker, 2, 8, granted);
	assert_int_not_equal(broker_session(broker), 0);
	assert_int_equal(poll(&queue, 1, 0), 1);
	assert_sizes(1, 1);
}
