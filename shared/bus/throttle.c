/* bus/throttle.c -- see throttle.h.
 *
 * An account is the time until which its clients have used up their share of
 * the server's time, and the time until which their requests wait.
 */
#include "bus/throttle.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"

enum {
	UNKNOWN_CLIENTS = 0,
	ACCOUNT_BITS = 12,
	ACCOUNTS = 1 + (1 << ACCOUNT_BITS)
};

struct client_queue {
	uint32_t id; /* the connection's id */
	struct queued_request *first, *last;
};

struct throttle {
	uint64_t secret; /* random: clients cannot predict their account */
	uint64_t used_until[ACCOUNTS], waits_until[ACCOUNTS]; /* us */
	struct client_queue clients[PROXY_CLIENTS_MAX];
	size_t last_served, waiting;
};

struct throttle *throttle_new(void)
{
	struct throttle *throttle = calloc(1, sizeof(*throttle));
	CHECK(throttle != NULL);
	throttle->secret = clock_random() | 1;
	return throttle;
}

static void drop_all(struct throttle *throttle, struct client_queue *client)
{
	while (client->first != NULL) {
		struct queued_request *request = client->first;
		client->first = request->next;
		for (size_t i = 0; i < request->count; i++)
			zmq_msg_close(&request->parts[i]);
		free(request);
		throttle->waiting--;
	}
}

void throttle_free(struct throttle **throttle)
{
	for (size_t i = 0; *throttle != NULL && i < PROXY_CLIENTS_MAX; i++)
		drop_all(*throttle, &(*throttle)->clients[i]);
	free(*throttle);
	*throttle = NULL;
}

size_t throttle_account(const struct throttle *throttle, const struct key *key)
{
	uint64_t number;

	if (key == NULL)
		return UNKNOWN_CLIENTS;
	memcpy(&number, key->bytes, sizeof(number));
	return 1 + (size_t)(number * throttle->secret >> (64 - ACCOUNT_BITS));
}

void throttle_charge(struct throttle *throttle, size_t account,
	uint64_t cost_us, uint64_t now_us)
{
	uint64_t percent = THROTTLE_KEY_PERCENT, burst = THROTTLE_KEY_BURST;
	uint64_t *used_until = &throttle->used_until[account];

	if (account == UNKNOWN_CLIENTS) {
		percent = THROTTLE_UNKNOWN_PERCENT;
		burst = THROTTLE_UNKNOWN_BURST;
	}
	burst = burst * 100 / percent;
	if (*used_until + burst < now_us)
		*used_until = now_us - burst;
	*used_until += cost_us * 100 / percent;
	if (throttle->waits_until[account] < *used_until)
		throttle->waits_until[account] = *used_until;
}

void throttle_pause(struct throttle *throttle, size_t account, uint64_t now_us)
{
	uint64_t *waits_until = &throttle->waits_until[account];

	if (throttle->used_until[account] > now_us &&
		*waits_until < now_us + THROTTLE_PAUSE)
		*waits_until = now_us + THROTTLE_PAUSE;
}

bool throttle_is_due(const struct throttle *throttle, uint32_t id,
	size_t account, uint64_t now_us)
{
	const struct client_queue *client =
		&throttle->clients[proxy_client_index(id)];

	return throttle->waits_until[account] <= now_us &&
	       (client->first == NULL || client->id != id);
}

void throttle_put(struct throttle *throttle, uint32_t id, size_t account,
	size_t wire_bytes, zmq_msg_t *parts, size_t count)
{
	struct client_queue *client =
		&throttle->clients[proxy_client_index(id)];
	struct queued_request *request =
		malloc(sizeof(*request) + count * sizeof(request->parts[0]));

	CHECK(request != NULL);
	*request = (struct queued_request){
		.account = account, .wire_bytes = wire_bytes, .count = count};
	memcpy(request->parts, parts, count * sizeof(request->parts[0]));
	if (client->id != id)
		drop_all(throttle, client);
	client->id = id;
	if (client->first == NULL)
		client->first = request;
	else
		client->last->next = request;
	client->last = request;
	throttle->waiting++;
}

struct queued_request *throttle_next(struct throttle *throttle, uint32_t *id,
	struct proxy *proxy, uint64_t now_us)
{
	for (size_t i = 0; throttle->waiting > 0 && i < PROXY_CLIENTS_MAX;
		i++) {
		throttle->last_served =
			(throttle->last_served + 1) % PROXY_CLIENTS_MAX;
		struct client_queue *client =
			&throttle->clients[throttle->last_served];

		if (client->first != NULL &&
			!proxy_is_connected(proxy, client->id))
			drop_all(throttle, client);
		struct queued_request *request = client->first;
		if (request == NULL ||
			throttle->waits_until[request->account] > now_us)
			continue;

		client->first = request->next;
		throttle->waiting--;
		*id = client->id;
		return request;
	}
	return NULL;
}

uint64_t throttle_next_at(const struct throttle *throttle)
{
	uint64_t at = UINT64_MAX;

	for (size_t i = 0; throttle->waiting > 0 && i < PROXY_CLIENTS_MAX;
		i++) {
		const struct queued_request *request =
			throttle->clients[i].first;
		if (request != NULL &&
			throttle->waits_until[request->account] < at)
			at = throttle->waits_until[request->account];
	}
	return at;
}
