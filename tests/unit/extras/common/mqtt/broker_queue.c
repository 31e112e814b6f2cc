/* tests/unit/extras/common/mqtt/broker_queue.c -- a flood of messages takes
 * bounded memory.
 *
 * The linker takes the receiving thread away, and the tests play its part.
 */
/* test: short sanitized needs=mqtt */
#include "unit/unit.h"

#include <mosquitto.h>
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
	static const char *const topics[] = {"port"};

	settings[0].value = "mqtt://127.0.0.1";
	broker = broker_open(&(struct broker_setup){&options, topics, 1});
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
