/* tests/support/extras/broker/memory_broker.c -- see memory_broker.h. */
#include "support/extras/broker/memory_broker.h"

#include <mosquitto.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

struct letter {
	struct letter *next;
	char *topic, *text;
	bool is_retained;
};

struct broker {
	struct broker *next;
	const char *const *topics; /* borrowed: the tests keep them */
	size_t topic_count;
	struct letter *unread, *taken;
	char followed[BROKER_PLACES][BROKER_TOPIC_SIZE];
};

struct memory_broker memory_broker = {.session = 1};
static struct broker *clients;
static struct letter *retained; /* until the last client has gone */

static void append(struct letter **list, const char *topic, const char *text,
	bool is_retained)
{
	while (*list != NULL)
		list = &(*list)->next;
	CHECK((*list = malloc(sizeof(**list))) != NULL);
	**list =
		(struct letter){NULL, strdup(topic), strdup(text), is_retained};
}

static void drop(struct letter **list)
{
	struct letter *first = *list;
	*list = first->next;
	free(first->topic);
	free(first->text);
	free(first);
}

static bool is_subscribed(const struct broker *client, const char *topic)
{
	bool matches = false;
	for (size_t i = 0; i < client->topic_count && !matches; i++)
		mosquitto_topic_matches_sub(client->topics[i], topic, &matches);
	for (size_t i = 0; i < BROKER_PLACES && !matches; i++)
		matches = strcmp(client->followed[i], topic) == 0;
	return matches;
}

static void offer(struct broker *client, const char *topic, const char *text,
	bool is_retained)
{
	if (!is_subscribed(client, topic))
		return;
	for (int i = 0; i <= memory_broker.doubles; i++)
		append(&client->unread, topic, text, is_retained);
}

size_t memory_broker_count(const char *topic)
{
	size_t count = 0;
	for (struct broker *b = clients; b != NULL; b = b->next)
		count += is_subscribed(b, topic);
	return count;
}

void memory_broker_deliver(
	const char *topic, const char *text, bool is_retained)
{
	for (struct broker *b = clients; b != NULL; b = b->next)
		offer(b, topic, text, is_retained);
}

struct broker *broker_open(const struct broker_setup *setup)
{
	struct broker *b = malloc(sizeof(*b));
	CHECK(b != NULL);
	*b = (struct broker){clients, setup->topics, setup->topic_count};
	for (struct letter *l = retained; l != NULL; l = l->next)
		offer(b, l->topic, l->text, true);
	return clients = b;
}

void broker_close(struct broker **broker)
{
	struct broker **link = &clients;
	struct broker_message unread;

	if (*broker == NULL)
		return;
	while (broker_next(*broker, &unread))
		;
	while (*link != *broker)
		link = &(*link)->next;
	*link = (*broker)->next;
	free(*broker);
	*broker = NULL;
	if (clients == NULL)
		memory_broker_forget();
}

void memory_broker_forget(void)
{
	while (retained != NULL)
		drop(&retained);
}

unsigned broker_session(struct broker *broker)
{
	(void)broker;
	return memory_broker.session;
}

int broker_fd(const struct broker *broker)
{
	(void)broker;
	return -1;
}

bool broker_next(struct broker *b, struct broker_message *out)
{
	if (b->taken != NULL)
		drop(&b->taken);
	if (b->unread == NULL)
		return false;
	b->taken = b->unread;
	b->unread = b->taken->next;
	b->taken->next = NULL;
	*out = (struct broker_message){b->taken->topic,
		view_text(b->taken->text), b->taken->is_retained};
	return true;
}

void broker_follow(struct broker *broker, size_t place, const char *topic)
{
	CHECK(place < BROKER_PLACES);
	snprintf(broker->followed[place], BROKER_TOPIC_SIZE, "%s", topic);
}

void broker_publish(struct broker *broker, const char *topic, const char *text,
	enum delivery delivery)
{
	(void)broker;
	if (memory_broker.session == 0 ||
		(memory_broker.passes != NULL &&
			!memory_broker.passes(topic, text)))
		return;
	memory_broker_deliver(topic, text, false);
	if (delivery != DELIVER_RETAINED)
		return;
	for (struct letter **l = &retained; *l != NULL; l = &(*l)->next) {
		if (strcmp((*l)->topic, topic) == 0) {
			drop(l);
			break;
		}
	}
	append(&retained, topic, text, true);
}
