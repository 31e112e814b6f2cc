/* bus/proxy_subscriptions.c -- the subscriptions of each client.
 *
 * libzmq reports the end of a subscription also if its sender never had it, and
 * does not say whose subscriptions end with a connection. So a count of its
 * reports would let one client end the subscription of another. The proxy sees
 * each connection end, and therefore keeps a set of prefixes for each client.
 * A report changes only the set of its sender.
 */
#include "bus/proxy_state.h"

#include <stdlib.h>

#include "base/check.h"

/* Add 1 or -1 to the number of subscriptions of each of these topics. */
static void count_topics(struct proxy *proxy, const struct client *client,
	unsigned topics, int by)
{
	for (size_t i = 0; i < BUS_TOPICS_MAX; i++) {
		if ((topics >> i & 1) != 0)
			atomic_fetch_add(
				&proxy->subscriptions[client->listener][i], by);
	}
}

/* Return the index of the prefix, or subscription_count if the client has not
 * subscribed to it. */
static size_t find_prefix(
	const struct client *client, const struct hash *prefix)
{
	size_t at = 0;

	while (at < client->subscription_count &&
		!hash_equal(&client->subscriptions[at].prefix, prefix))
		at++;
	return at;
}

size_t client_unused_topics(const struct client *client)
{
	size_t count = 0;

	for (size_t i = 0; i < client->subscription_count; i++)
		count += client->subscriptions[i].topics == 0;
	return count;
}

void client_subscribe(struct proxy *proxy, struct client *client,
	const struct proxy_subscription *subscription)
{
	size_t count = client->subscription_count;

	if (find_prefix(client, &subscription->prefix) < count)
		return;
	client->subscriptions = reallocarray(
		client->subscriptions, count + 1, sizeof(*subscription));
	CHECK(client->subscriptions != NULL);
	client->subscriptions[client->subscription_count++] = *subscription;
	count_topics(proxy, client, subscription->topics, 1);
}

void client_unsubscribe(
	struct proxy *proxy, struct client *client, const struct hash *prefix)
{
	size_t at = find_prefix(client, prefix);

	if (at == client->subscription_count)
		return;
	count_topics(proxy, client, client->subscriptions[at].topics, -1);
	client->subscriptions[at] =
		client->subscriptions[--client->subscription_count];
}

void client_unsubscribe_all(struct proxy *proxy, struct client *client)
{
	for (size_t i = 0; i < client->subscription_count; i++)
		count_topics(
			proxy, client, client->subscriptions[i].topics, -1);
	free(client->subscriptions);
	client->subscriptions = NULL;
	client->subscription_count = 0;
}
