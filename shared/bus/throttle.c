/* bus/throttle.c -- see throttle.h.
 *
 * An account is a token bucket of the server's microseconds, and the end of its
 * pause.
 */
#include "bus/throttle.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "base/check.h"
#include "base/token_bucket.h"
#include "bus/key_map.h"

enum { UNKNOWN_CLIENTS = 0, THROTTLE_ACCOUNTS_MAX = 1 + BUS_KEYS_MAX };

static const struct token_rate UNKNOWN_RATE = {
	.tokens = THROTTLE_UNKNOWN_PERCENT,
	.period = 100,
	.burst = THROTTLE_UNKNOWN_BURST * 100 / THROTTLE_UNKNOWN_PERCENT,
};
static const struct token_rate KEY_RATE = {
	.tokens = THROTTLE_KEY_PERCENT,
	.period = 100,
	.burst = THROTTLE_KEY_BURST * 100 / THROTTLE_KEY_PERCENT,
};

struct client_queue {
	uint32_t id; /* the connection's id */
	struct queued_request *first, *last;
	TAILQ_ENTRY(client_queue) link; /* while `first` is not NULL */
};

struct throttle {
	struct key_map accounts; /* the number of each key's account */
	struct token_bucket buckets[THROTTLE_ACCOUNTS_MAX];
	uint64_t paused_until[THROTTLE_ACCOUNTS_MAX]; /* us */
	struct client_queue clients[PROXY_CLIENTS_MAX];
	TAILQ_HEAD(, client_queue) waiting; /* the next turn first */
};

struct throttle *throttle_new(void)
{
	struct throttle *throttle = calloc(1, sizeof(*throttle));
	CHECK(throttle != NULL);
	TAILQ_INIT(&throttle->waiting);
	return throttle;
}

static void drop_all(struct throttle *throttle, struct client_queue *client)
{
	if (client->first != NULL)
		TAILQ_REMOVE(&throttle->waiting, client, link);
	while (client->first != NULL) {
		struct queued_request *request = client->first;
		client->first = request->next;
		for (size_t i = 0; i < request->count; i++)
			zmq_msg_close(&request->parts[i]);
		free(request);
	}
}

void throttle_free(struct throttle **throttle)
{
	struct throttle *freed = *throttle;

	*throttle = NULL;
	if (freed == NULL)
		return;
	while (!TAILQ_EMPTY(&freed->waiting))
		drop_all(freed, TAILQ_FIRST(&freed->waiting));
	key_map_free(&freed->accounts);
	free(freed);
}

size_t throttle_account(struct throttle *throttle, const struct key *key)
{
	if (key == NULL)
		return UNKNOWN_CLIENTS;

	size_t *account =
		key_map_at(&throttle->accounts, key->bytes, sizeof(*account));
	if (*account == 0)
		*account = throttle->accounts.count;
	CHECK(*account < THROTTLE_ACCOUNTS_MAX); /* the bus has no more keys */
	return *account;
}

static const struct token_rate *rate_of(size_t account)
{
	return account == UNKNOWN_CLIENTS ? &UNKNOWN_RATE : &KEY_RATE;
}

/* Return the time from which an account is neither throttled nor paused. */
static uint64_t ready_at(const struct throttle *throttle, size_t account)
{
	uint64_t refilled_at = token_bucket_ready_at(
		&throttle->buckets[account], rate_of(account));
	uint64_t paused_until = throttle->paused_until[account];

	return refilled_at > paused_until ? refilled_at : paused_until;
}

void throttle_charge(struct throttle *throttle, size_t account,
	uint64_t cost_us, uint64_t now_us)
{
	token_bucket_charge(
		&throttle->buckets[account], rate_of(account), cost_us, now_us);
}

void throttle_pause(struct throttle *throttle, size_t account, uint64_t now_us)
{
	if (token_bucket_is_throttled(
		    &throttle->buckets[account], rate_of(account), now_us))
		throttle->paused_until[account] = now_us + THROTTLE_PAUSE;
}

bool throttle_is_due(const struct throttle *throttle, uint32_t id,
	size_t account, uint64_t now_us)
{
	const struct client_queue *client =
		&throttle->clients[proxy_client_index(id)];

	return ready_at(throttle, account) <= now_us &&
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
	if (client->first == NULL) {
		client->first = request;
		TAILQ_INSERT_TAIL(&throttle->waiting, client, link);
	} else {
		client->last->next = request;
	}
	client->last = request;
}

struct queued_request *throttle_next(struct throttle *throttle, uint32_t *id,
	struct proxy *proxy, uint64_t now_us)
{
	for (struct client_queue *client = TAILQ_FIRST(&throttle->waiting),
				 *next;
		client != NULL; client = next) {
		next = TAILQ_NEXT(client, link);
		if (!proxy_is_connected(proxy, client->id))
			drop_all(throttle, client);
		struct queued_request *request = client->first;
		if (request == NULL ||
			ready_at(throttle, request->account) > now_us)
			continue;

		client->first = request->next;
		TAILQ_REMOVE(&throttle->waiting, client, link);
		if (client->first != NULL)
			TAILQ_INSERT_TAIL(&throttle->waiting, client, link);
		*id = client->id;
		return request;
	}
	return NULL;
}

uint64_t throttle_next_at(const struct throttle *throttle)
{
	const struct client_queue *client;
	uint64_t at = UINT64_MAX;

	TAILQ_FOREACH (client, &throttle->waiting, link) {
		uint64_t client_at = ready_at(throttle, client->first->account);

		if (client_at < at)
			at = client_at;
	}
	return at;
}
