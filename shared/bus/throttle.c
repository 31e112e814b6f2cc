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
#include "base/spare_time.h"
#include "bus/key_map.h"
#include "clock/clock.h"
#include "os/os.h"

enum { UNKNOWN_CLIENTS = 0, THROTTLE_ACCOUNTS_MAX = 1 + BUS_PARTIES_MAX };
/* Keys come and go, so they are hashed to their buckets (McKenney, "Stochastic
 * fairness queueing", 1990). A key that collides with a flooding one still gets
 * its connection's turns. */
enum { KEY_BUCKET_BITS = 16 };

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

static const struct token_rate STORED_RATE = {
	.tokens = THROTTLE_KEY_PERCENT,
	.period = 100,
	.burst = UINT64_C(1000000) * THROTTLE_AHEAD_S,
};

static const struct token_rate RESERVE_RATE = {
	.tokens = THROTTLE_KEY_PERCENT,
	.period = 100,
	.burst = (THROTTLE_KEY_BURST + THROTTLE_RESERVE) * 100 /
		 THROTTLE_KEY_PERCENT,
};
static const struct token_rate MODEST_RATE = {
	.tokens = THROTTLE_MODEST_PERCENT,
	.period = 100,
	.burst = THROTTLE_MODEST_BURST * 100 / THROTTLE_MODEST_PERCENT,
	.wait_max = 10000000,
};

struct client_queue {
	uint32_t id; /* the connection's id */
	struct queued_request *first, *last;
	TAILQ_ENTRY(client_queue) link; /* while `first` is not NULL */
};

struct throttle {
	struct key_map accounts; /* the number of each party's account */
	struct token_bucket buckets[THROTTLE_ACCOUNTS_MAX];
	struct token_bucket stored[THROTTLE_ACCOUNTS_MAX]; /* transactions */
	uint64_t paused_until[THROTTLE_ACCOUNTS_MAX];      /* us */
	struct token_bucket key_buckets[1 << KEY_BUCKET_BITS];
	uint64_t secret; /* so that nobody can choose a key that collides */
	struct spare_time spare; /* its clients are the buckets of keys */
	struct client_queue clients[PROXY_CLIENTS_MAX];
	TAILQ_HEAD(, client_queue) waiting; /* the next turn first */
};

struct throttle *throttle_new(void)
{
	struct throttle *throttle = calloc(1, sizeof(*throttle));
	CHECK(throttle != NULL);
	os_random(&throttle->secret, sizeof(throttle->secret));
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

struct throttle_account throttle_account(
	struct throttle *throttle, const struct share *share)
{
	uint64_t word;

	if (share == NULL)
		return (struct throttle_account){.party = UNKNOWN_CLIENTS};

	uint32_t *party = key_map_at(
		&throttle->accounts, share->party.bytes, sizeof(*party));
	if (*party == 0)
		*party = (uint32_t)throttle->accounts.count;
	CHECK(*party < THROTTLE_ACCOUNTS_MAX); /* see bus_put_key */

	memcpy(&word, share->key.bytes, sizeof(word));
	word *= throttle->secret | 1;
	return (struct throttle_account){
		.party = *party,
		.key = (uint32_t)(word >> (64 - KEY_BUCKET_BITS)),
	};
}

static const struct token_rate *rate_of(struct throttle_account account)
{
	return account.party == UNKNOWN_CLIENTS ? &UNKNOWN_RATE : &KEY_RATE;
}

static uint64_t later(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static uint64_t earlier(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

/* Return the time from which a party is neither throttled nor paused, or a
 * modest key may use the reserve. */
static uint64_t ready_at(
	const struct throttle *throttle, struct throttle_account account)
{
	const struct token_bucket *party = &throttle->buckets[account.party];
	uint64_t at = later(token_bucket_ready_at(party, rate_of(account)),
		throttle->paused_until[account.party]);

	if (account.party == UNKNOWN_CLIENTS)
		return at;

	uint64_t modest_at = later(token_bucket_ready_at(party, &RESERVE_RATE),
		token_bucket_ready_at(
			&throttle->key_buckets[account.key], &MODEST_RATE));
	return earlier(modest_at, at);
}

/* Return the time from which an account may use the present turn. */
static uint64_t spare_at(
	const struct throttle *throttle, struct throttle_account account)
{
	if (account.party == UNKNOWN_CLIENTS)
		return UINT64_MAX;

	uint64_t turn_at = spare_time_ready_at(&throttle->spare, account.key,
		token_bucket_ready_at(
			&throttle->buckets[account.party], &KEY_RATE),
		THROTTLE_CREDIT);
	return later(
		turn_at, token_bucket_ready_at(&throttle->stored[account.party],
				 &STORED_RATE));
}

static void charge(struct throttle *throttle, struct throttle_account account,
	uint64_t cost_us, uint64_t step_max_us, uint64_t now_us)
{
	spare_time_charge(&throttle->buckets[account.party], rate_of(account),
		cost_us, account.is_spare ? step_max_us : 0, THROTTLE_CREDIT,
		now_us);
	spare_time_use(&throttle->spare, cost_us);
	if (account.party != UNKNOWN_CLIENTS)
		token_bucket_charge(&throttle->key_buckets[account.key],
			&MODEST_RATE, cost_us, now_us);
}

void throttle_charge(struct throttle *throttle, struct throttle_account account,
	uint64_t cost_us, uint64_t now_us)
{
	charge(throttle, account, cost_us, THROTTLE_STEP_MAX, now_us);
}

/* A request that is served during a pause does not prolong it. */
void throttle_charge_elsewhere(struct throttle *throttle,
	struct throttle_account account, uint64_t cost_us, uint64_t now_us)
{
	uint64_t *until = &throttle->paused_until[account.party];

	charge(throttle, account, cost_us, THROTTLE_ELSEWHERE_MAX, now_us);
	token_bucket_charge(&throttle->stored[account.party], &STORED_RATE,
		cost_us, now_us);
	if (*until <= now_us &&
		token_bucket_is_throttled(&throttle->buckets[account.party],
			rate_of(account), now_us))
		*until = now_us + THROTTLE_PAUSE;
}

void throttle_set_idle(struct throttle *throttle, bool is_idle)
{
	spare_time_offer(&throttle->spare, is_idle ? THROTTLE_TURN : 0);
}

void throttle_expect(struct throttle *throttle, struct throttle_account account,
	uint64_t now_us)
{
	if (account.party != UNKNOWN_CLIENTS)
		spare_time_expect(&throttle->spare, account.key, now_us);
}

bool throttle_is_due(const struct throttle *throttle, uint32_t id,
	struct throttle_account account, uint64_t now_us)
{
	const struct client_queue *client =
		&throttle->clients[proxy_client_index(id)];

	return ready_at(throttle, account) <= now_us &&
	       (client->first == NULL || client->id != id);
}

void throttle_put(struct throttle *throttle, uint32_t id,
	struct throttle_account account, size_t wire_bytes, zmq_msg_t *parts,
	size_t count)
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

/* Take a connection's first request, and give the others the next turn. */
static struct queued_request *take_first(
	struct throttle *throttle, struct client_queue *client, uint32_t *id)
{
	struct queued_request *request = client->first;

	client->first = request->next;
	TAILQ_REMOVE(&throttle->waiting, client, link);
	if (client->first != NULL)
		TAILQ_INSERT_TAIL(&throttle->waiting, client, link);
	*id = client->id;
	return request;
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
		if (client->first != NULL &&
			ready_at(throttle, client->first->account) <= now_us)
			return take_first(throttle, client, id);
	}
	return NULL;
}

/* The party with the least debt goes first. Among parties that have used their
 * credit, that is the one whose last turn is the oldest. */
struct queued_request *throttle_next_spare(
	struct throttle *throttle, uint32_t *id, uint64_t now_us)
{
	struct client_queue *client, *next = NULL;
	uint64_t least = UINT64_MAX;

	TAILQ_FOREACH (client, &throttle->waiting, link) {
		struct throttle_account account = client->first->account;
		uint64_t debt = token_bucket_refill_time(
			&throttle->buckets[account.party], now_us);

		if (debt < least && spare_at(throttle, account) <= now_us) {
			least = debt;
			next = client;
		}
	}
	if (next == NULL)
		return NULL;

	next->first->account.is_spare = true;
	return take_first(throttle, next, id);
}

uint64_t throttle_next_at(const struct throttle *throttle)
{
	const struct client_queue *client;
	uint64_t at = UINT64_MAX;

	TAILQ_FOREACH (client, &throttle->waiting, link) {
		struct throttle_account account = client->first->account;

		at = earlier(at, earlier(ready_at(throttle, account),
					 spare_at(throttle, account)));
	}
	return at;
}
