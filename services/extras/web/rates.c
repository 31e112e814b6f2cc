/* web/rates.c -- see rates.h. */
#include "rates.h"

#include "base/check.h"

enum {
	BUCKET_US = WEB_SHARE * WEB_BURST_US,
	REFILL_US_MAX = 10000000, /* then a silent client's bucket is full */
	NODES_BURST_US = 16 * WEB_QUESTION_US,
};

/* The two buckets that all clients share refill as fast as the clock runs. */
static const struct token_rate pace = {.tokens = 1, .period = 1};
static const struct token_rate pace_with_burst = {
	.tokens = 1, .period = 1, .burst = NODES_BURST_US};

static const unsigned open_max[CONCURRENCY_KINDS] = {
	[CONCURRENCY_QUESTION] = QUESTIONS_MAX,
	[CONCURRENCY_SUBMIT] = SUBMITS_MAX,
	[CONCURRENCY_POLL] = POLLS_MAX,
	[CONCURRENCY_ARCHIVE] = ARCHIVE_READERS_MAX,
	[CONCURRENCY_DOWNLOAD] = DOWNLOADS_MAX,
	[CONCURRENCY_PLAN] = PLANS_MAX,
};

/* A /56 has twice the share of a /64, and a /48 four times. */
static unsigned weight_of(size_t level)
{
	return 1u << (IP_SUBNET - level);
}

/* A party gets no more time than one of its keys. */
static struct token_rate rate_of(const struct http_client *client, size_t level)
{
	bool is_narrow = level > IP_SITE && web_client_is_wallet(client);

	return (struct token_rate){
		.tokens = is_narrow ? 1 : weight_of(level),
		.period = WEB_SHARE,
		.burst = BUCKET_US,
		.wait_max = REFILL_US_MAX - BUCKET_US,
	};
}

/* ---- clients ---- */

static size_t index_of(
	const struct web_rates *rates, struct view name, size_t tag)
{
	uint8_t bytes[sizeof(rates->secret) + 1 + KEY_SIZE] = {0};
	size_t index;

	CHECK(name.size <= KEY_SIZE);
	memcpy(bytes, rates->secret, sizeof(rates->secret));
	bytes[sizeof(rates->secret)] = (uint8_t)tag;
	memcpy(bytes + sizeof(rates->secret) + 1, name.data, name.size);

	struct hash hash = hash_bytes(view_of(bytes, sizeof(bytes)));
	memcpy(&index, &hash, sizeof(index));
	return index % WEB_BUCKETS_MAX;
}

static struct web_usage *usage_of(
	const struct http_client *client, size_t level)
{
	return (struct web_usage *)client->levels[level];
}

struct http_client web_client_of_address(
	struct web_rates *rates, struct ip address, bool is_urgent)
{
	struct http_client client = {.level_count = IP_LEVELS};

	for (enum ip_level level = IP_SITE; level <= IP_SUBNET; level++) {
		struct ip network = ip_network(address, level);
		size_t index =
			index_of(rates, view_of(&network, sizeof(network)),
				2 * (size_t)level + is_urgent);

		client.levels[level] = &rates->of_addresses[index].http;
	}
	return client;
}

struct http_client web_client_of_wallet(
	struct web_rates *rates, const struct key *key)
{
	struct http_client client = {.level_count = IP_LEVELS};

	for (size_t level = 0; level < IP_LEVELS; level++) {
		size_t index =
			index_of(rates, view_of(key, sizeof(*key)), level);

		rates->of_wallets[index].is_wallet = true;
		client.levels[level] = &rates->of_wallets[index].http;
	}
	return client;
}

struct http_client web_client_of_signer(struct web_rates *rates,
	const struct state *state, const struct key *signer)
{
	struct http_client client = web_client_of_wallet(rates, signer);
	struct record_party party;

	if (state_party(state, signer, &party)) {
		struct http_usage *own = client.levels[IP_SUBNET];

		client = web_client_of_wallet(rates, &party.key);
		client.levels[IP_SUBNET] = own;
	}
	return client;
}

bool web_client_is_wallet(const struct http_client *client)
{
	return usage_of(client, 0)->is_wallet;
}

/* ---- rate limits ---- */

static bool is_throttled(const struct http_client *client, uint64_t now)
{
	for (size_t level = 0; level < IP_LEVELS; level++) {
		struct token_rate rate = rate_of(client, level);

		if (token_bucket_is_throttled(
			    &client->levels[level]->bucket, &rate, now))
			return true;
	}
	return false;
}

static void charge_client(
	const struct http_client *client, uint64_t cost_us, uint64_t now)
{
	for (size_t level = 0; level < IP_LEVELS; level++) {
		struct token_rate rate = rate_of(client, level);

		token_bucket_charge(
			&client->levels[level]->bucket, &rate, cost_us, now);
	}
}

/* After work for a throttled client, all such clients rest for as long. So they
 * get half of the thread together, and the other half stays free. */
static void charge(void *context, const struct http_ticket *ticket,
	uint64_t cost_us, uint64_t now)
{
	struct web_rates *rates = context;

	if (is_throttled(&ticket->client, now))
		token_bucket_charge(&rates->throttled, &pace, cost_us, now);
	charge_client(&ticket->client, cost_us, now);
}

void web_rates_charge_nodes(struct web_rates *rates,
	const struct http_client *client, uint64_t cost_us, uint64_t now)
{
	/* Wallets within their rates must not stop all questions. */
	if (!web_client_is_wallet(client) || is_throttled(client, now))
		token_bucket_charge(&rates->nodes, &pace, cost_us, now);
	charge_client(client, cost_us, now);
}

void web_rates_rest(struct web_rates *rates, uint64_t turn_us, uint64_t now)
{
	if (turn_us > HTTP_COST_US_MAX)
		turn_us = HTTP_COST_US_MAX;
	token_bucket_charge(&rates->long_turns, &pace, 2 * turn_us, now);
}

/* ---- concurrency limits ---- */

/* A client may have as many requests open as the limit has left. So no client
 * can take all. */
static bool is_below_limit(const struct web_rates *rates,
	const struct http_client *client, unsigned kind)
{
	unsigned left = open_max[kind] - rates->open[kind];

	for (size_t level = 0; level < IP_LEVELS; level++) {
		if (usage_of(client, level)->open[kind] >=
			left * weight_of(level))
			return false;
	}
	return true;
}

void web_rates_acquire(struct web_rates *rates,
	const struct http_client *client, enum concurrency kind)
{
	rates->open[kind]++;
	for (size_t level = 0; level < IP_LEVELS; level++)
		usage_of(client, level)->open[kind]++;
}

void web_rates_release(struct web_rates *rates,
	const struct http_client *client, enum concurrency kind)
{
	CHECK(rates->open[kind] > 0);
	rates->open[kind]--;
	for (size_t level = 0; level < IP_LEVELS; level++)
		usage_of(client, level)->open[kind]--;
}

/* ---- the queue ---- */

static uint64_t ready_at(
	void *context, const struct http_ticket *ticket, uint64_t now)
{
	const struct web_rates *rates = context;
	const struct http_client *client = &ticket->client;
	bool asks_nodes = ticket->step == CONCURRENCY_QUESTION ||
			  ticket->step == CONCURRENCY_SUBMIT ||
			  ticket->step == CONCURRENCY_ARCHIVE;

	if (ticket->step == CONCURRENCY_LONG_TURN)
		return token_bucket_ready_at(&rates->long_turns, &pace);
	if (ticket->step != CONCURRENCY_NONE &&
		!is_below_limit(rates, client, ticket->step))
		return UINT64_MAX;

	if (is_throttled(client, now)) {
		uint64_t thread =
			token_bucket_ready_at(&rates->throttled, &pace);
		uint64_t nodes = token_bucket_ready_at(&rates->nodes, &pace);

		return asks_nodes && nodes > thread ? nodes : thread;
	}

	/* An attacker can have any number of addresses, but no wallet. */
	if (asks_nodes && !web_client_is_wallet(client))
		return token_bucket_ready_at(&rates->nodes, &pace_with_burst);
	return 0;
}

const struct http_rates web_http_rates = {
	.ready_at = ready_at,
	.charge = charge,
	.request_us = 30,
	.timeout_us = 10000000,
	.queue_max = QUEUE_MAX,
};
