/* bus/fair_queue.c -- see fair_queue.h.
 *
 * An account is the time until which its clients have used up their share of
 * the server's time, and the time until which their requests wait.
 */
#include "bus/fair_queue.h"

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

struct fair_queue {
	uint64_t secret; /* random: clients cannot predict their account */
	uint64_t used_until[ACCOUNTS], waits_until[ACCOUNTS]; /* us */
	struct client_queue clients[PROXY_CLIENTS_MAX];
	size_t last_served, waiting;
};

struct fair_queue *fair_queue_new(void)
{
	struct fair_queue *queue = calloc(1, sizeof(*queue));
	CHECK(queue != NULL);
	queue->secret = clock_random() | 1;
	return queue;
}

static void drop_all(struct fair_queue *queue, struct client_queue *client)
{
	while (client->first != NULL) {
		struct queued_request *request = client->first;
		client->first = request->next;
		for (size_t i = 0; i < request->count; i++)
			zmq_msg_close(&request->parts[i]);
		free(request);
		queue->waiting--;
	}
}

void fair_queue_free(struct fair_queue **queue)
{
	for (size_t i = 0; *queue != NULL && i < PROXY_CLIENTS_MAX; i++)
		drop_all(*queue, &(*queue)->clients[i]);
	free(*queue);
	*queue = NULL;
}

size_t fair_queue_account(const struct fair_queue *queue, const struct key *key)
{
	uint64_t number;

	if (key == NULL)
		return UNKNOWN_CLIENTS;
	memcpy(&number, key->bytes, sizeof(number));
	return 1 + (size_t)(number * queue->secret >> (64 - ACCOUNT_BITS));
}

void fair_queue_charge(struct fair_queue *queue, size_t account,
	uint64_t cost_us, uint64_t now_us)
{
	uint64_t percent = FAIR_KEY_PERCENT, burst = FAIR_KEY_BURST;
	uint64_t *used_until = &queue->used_until[account];

	if (account == UNKNOWN_CLIENTS) {
		percent = FAIR_UNKNOWN_PERCENT;
		burst = FAIR_UNKNOWN_BURST;
	}
	burst = burst * 100 / percent;
	if (*used_until + burst < now_us)
		*used_until = now_us - burst;
	*used_until += cost_us * 100 / percent;
	if (queue->waits_until[account] < *used_until)
		queue->waits_until[account] = *used_until;
}

void fair_queue_pause(struct fair_queue *queue, size_t account, uint64_t now_us)
{
	uint64_t *waits_until = &queue->waits_until[account];

	if (queue->used_until[account] > now_us &&
		*waits_until < now_us + FAIR_PAUSE)
		*waits_until = now_us + FAIR_PAUSE;
}

bool fair_queue_is_due(const struct fair_queue *queue, uint32_t id,
	size_t account, uint64_t now_us)
{
	const struct client_queue *client =
		&queue->clients[proxy_client_index(id)];

	return queue->waits_until[account] <= now_us &&
	       (client->first == NULL || client->id != id);
}

void fair_queue_put(struct fair_queue *queue, uint32_t id, size_t account,
	size_t wire_bytes, zmq_msg_t *parts, size_t count)
{
	struct client_queue *client = &queue->clients[proxy_client_index(id)];
	struct queued_request *request =
		malloc(sizeof(*request) + count * sizeof(request->parts[0]));

	CHECK(request != NULL);
	*request = (struct queued_request){
		.account = account, .wire_bytes = wire_bytes, .count = count};
	memcpy(request->parts, parts, count * sizeof(request->parts[0]));
	if (client->id != id)
		drop_all(queue, client);
	client->id = id;
	if (client->first == NULL)
		client->first = request;
	else
		client->last->next = request;
	client->last = request;
	queue->waiting++;
}

struct queued_request *fair_queue_next(struct fair_queue *queue, uint32_t *id,
	struct proxy *proxy, uint64_t now_us)
{
	for (size_t i = 0; queue->waiting > 0 && i < PROXY_CLIENTS_MAX; i++) {
		queue->last_served =
			(queue->last_served + 1) % PROXY_CLIENTS_MAX;
		struct client_queue *client =
			&queue->clients[queue->last_served];

		if (client->first != NULL &&
			!proxy_is_connected(proxy, client->id))
			drop_all(queue, client);
		struct queued_request *request = client->first;
		if (request == NULL ||
			queue->waits_until[request->account] > now_us)
			continue;

		client->first = request->next;
		queue->waiting--;
		*id = client->id;
		return request;
	}
	return NULL;
}

uint64_t fair_queue_next_at(const struct fair_queue *queue)
{
	uint64_t at = UINT64_MAX;

	for (size_t i = 0; queue->waiting > 0 && i < PROXY_CLIENTS_MAX; i++) {
		const struct queued_request *request = queue->clients[i].first;
		if (request != NULL &&
			queue->waits_until[request->account] < at)
			at = queue->waits_until[request->account];
	}
	return at;
}
