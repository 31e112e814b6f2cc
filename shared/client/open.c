/* client/open.c -- create a client, close it, and describe its nodes.
 */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "base/check.h"
#include "base/hex.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/old_protocol.h"
#include "client/start.h"
#include "clock/clock.h"
#include "contract/rule_changes.h"
#include "inet/endpoint.h"
#include "os/os.h"
#include "po/po.h"

static enum err config_check(const struct perch_config *config, char *why)
{
	const char *wrong = NULL;

	if (config->network == NULL)
		wrong = "no network is given; set config.network";
	else if (config->network->node_count == 0 && config->evaluator == NULL)
		wrong = "neither a node nor an evaluator is given";
	else if (config->network->node_count > PERCH_NODES_MAX)
		wrong = "more than 64 nodes are given";
	else if (config->network->node_count > 0 &&
		 config->network->signers_needed == 0)
		wrong = "no signers are given; fill config.network with "
			"perch_genesis_read";
	else if (config->evaluator_count > PERCH_EVALUATORS_MAX)
		wrong = "more than 8 evaluators are given";
	else if (config->requests_max > CLIENT_REQUESTS_MAX)
		wrong = "requests_max is above 32768";
	else if (config->network->chain > 7)
		wrong = "there is no such chain; select a chain with "
			"perch_chain_select";
	else if (config->timeout_ms < 0 || config->patience_ms < 0)
		wrong = "a timeout in the config is negative; use 0 for the "
			"default";
	if (wrong == NULL)
		return ERR_OK;
	snprintf(why, PERCH_WHY_MAX, "%s", wrong);
	return ERR_CONFIG;
}

/* The ledger accepts any endpoint. So one that cannot be used fails only the
 * connection to its node. */
static enum err node_check(const struct perch_node *node, char *why)
{
	struct key key = write_key(&node->key);
	uint8_t curve[32];

	if (memchr(node->name, '\0', sizeof(node->name)) == NULL ||
		memchr(node->request, '\0', sizeof(node->request)) == NULL ||
		memchr(node->publish, '\0', sizeof(node->publish)) == NULL) {
		snprintf(why, PERCH_WHY_MAX,
			"the name or an endpoint of a node does not end with "
			"NUL");
		return ERR_CONFIG;
	}
	/* A connection needs the key in this form. */
	if (curve_from_key(curve, &key) == ERR_OK)
		return ERR_OK;
	snprintf(why, PERCH_WHY_MAX, "the key of %s is not a valid key",
		node->name);
	return ERR_KEY;
}

static void set_keypair(struct perch *client, const uint8_t *seed)
{
	uint8_t entropy[32];

	if (seed == NULL) {
		randombytes_buf(entropy, sizeof(entropy));
		seed = entropy;
	}
	/* Keep the key out of swap, as far as the system allows. */
	(void)mlock(&client->pair, sizeof(client->pair));
	keypair_from_seed(&client->pair, seed);
	crypto_wipe(entropy, sizeof(entropy));
}

static enum err conns_add(
	struct perch *client, const struct perch_config *config, char *why)
{
	const struct perch_network *net = &client->net;
	enum err err = ERR_OK;

	CHECK(client->failover.count == 0 || config->evaluator != NULL);
	for (size_t i = 0; i < net->node_count && err == ERR_OK; i++)
		err = node_check(&net->nodes[i], why);
	for (size_t i = 0; i < client->failover.count && err == ERR_OK; i++)
		err = node_check(&config->evaluator[i], why);
	if (err != ERR_OK)
		return err;
	members_begin(client);
	for (size_t i = 0; i < net->node_count; i++)
		conn_init(client, i, &net->nodes[i]);
	client->conn_count = net->node_count;
	for (size_t i = 0; i < client->failover.count; i++)
		conn_init(client, client->conn_count++, &config->evaluator[i]);
	return ERR_OK;
}

static void *zeroed(size_t count, size_t size)
{
	void *memory = calloc(count, size);

	CHECK(memory != NULL);
	return memory;
}

static unsigned or_default(unsigned value, unsigned otherwise)
{
	return value == 0 ? otherwise : value;
}

static struct perch *client_new(const struct perch_config *config)
{
	struct perch *client = os_pages_new(sizeof(*client));

	client->net = *config->network;
	client->network = write_hash(&client->net.id);
	client->chain = config->network->chain;
	client->prove = config->prove || config->network->max_faulty > 0;
	if (config->evaluator != NULL)
		client->failover.count =
			or_default((unsigned)config->evaluator_count, 1);
	client->wake_fd = -1;
	turns_init(&client->turns);
	client->conns_max = or_default(config->links_max, CLIENT_CONNS_DEFAULT);
	if (client->conns_max <= 2 * client->net.max_faulty)
		client->conns_max = 2 * client->net.max_faulty + 1;
	client->timeout_ms = config->timeout_ms == 0 ? CLIENT_TIMEOUT_MS
						     : config->timeout_ms;
	client->attempt_timeout_ms = config->patience_ms == 0
					     ? CLIENT_ATTEMPT_TIMEOUT_MS
					     : config->patience_ms;
	client->requests_max =
		or_default(config->requests_max, CLIENT_REQUESTS_DEFAULT);
	client->table_size = client->requests_max + CLIENT_REQUESTS_OWN +
			     FEED_NODES_MAX +
			     PERCH_NODES_MAX; /* directory.c asks each node */
	client->requests =
		zeroed(client->table_size, sizeof(*client->requests));
	client->check_at = INT64_MAX;
	conns_forget_leader(client, 1);
	/* Serial numbers of requests start at random, are never 0 and never
	 * wrap. */
	randombytes_buf(&client->serial, sizeof(client->serial));
	client->serial = 1 + (client->serial >> (CLIENT_INDEX_BITS + 8));
	client->stream.publisher = -1;
	client->watch_publisher = -1;
	client->watched = zeroed(CLIENT_WATCHED_MAX, sizeof(*client->watched));
	client->stream.buffer = zeroed(1, BUS_FRAME_MAX);
	client->answer = os_pages_new(sizeof(*client->answer));
	client->decoded = os_pages_new(sizeof(*client->decoded));
	client->block = zeroed(1, sizeof(*client->block));
	client->scratch = zeroed(1, BUS_FRAME_MAX);
	return client;
}

void perch_close(struct perch **closed)
{
	struct perch *client = *closed;

	*closed = NULL;
	if (client == NULL)
		return;
	/* Another thread may have been changing this client during the fork. */
	if (perch_is_inherited(client)) {
		crypto_wipe(&client->pair, sizeof(client->pair));
		return;
	}

	for (unsigned i = 0; i < client->table_size; i++) {
		if (client->requests[i].id != 0)
			request_end(client, &client->requests[i]);
	}
	bus_close(&client->bus);
	members_end(client);
	batcher_free(&client->batcher);
	turns_end(&client->turns);
	free(client->requests);
	free(client->watched);
	read_ahead_clear(&client->read_ahead);
	free(client->stream.buffer);
	free(client->feed.buffer);
	os_pages_free(client->answer, sizeof(*client->answer));
	os_pages_free(client->decoded, sizeof(*client->decoded));
	free(client->block);
	free(client->scratch);
	crypto_wipe(&client->pair, sizeof(client->pair));
	os_pages_free(client, sizeof(*client));
}

enum perch_err perch_open(
	struct perch **out, const struct perch_config *config, char *why)
{
	enum err err = config_check(config, why);
	struct perch *client;

	if (err != ERR_OK)
		return (enum perch_err)err;
	client_start_crypto();
	client = client_new(config);
	set_keypair(client, config->seed);
	err = conns_add(client, config, why);
	if (err == ERR_OK)
		err = bus_open(&client->bus, &client->pair);
	if (err == ERR_IO)
		snprintf(why, PERCH_WHY_MAX,
			"no socket could be opened, or no thread started; "
			"raise `ulimit -n` or `ulimit -u`");
	if (err != ERR_OK) {
		perch_close(&client);
		return (enum perch_err)err;
	}
	directory_begin(client, config);
	if (client->failover.count > 0)
		conn_open(client, conn_of_evaluator(client, 0));
	conns_tick(client, clock_monotonic());
	*out = client;
	return PERCH_OK;
}

/* ---- the client and its nodes ---- */

struct perch_key perch_self(const struct perch *client)
{
	struct perch_key key;

	convert_key(&key, &client->pair.key);
	return key;
}

const struct keypair *perch_keypair_of(const struct perch *client)
{
	return &client->pair;
}

void perch_change_key(struct perch *client, const struct keypair *pair)
{
	perch_flush(client);
	client->pair = *pair;
	bus_set_identity(client->bus, pair);

	for (size_t i = 0; i < client->conn_count; i++) {
		struct conn *conn = &client->conns[i];

		if (conn->state == PERCH_IDLE)
			continue;
		conn->backoff = CLIENT_BACKOFF_MIN_MS;
		conn_fail(client, conn, ERR_UNREACHABLE,
			"the client is reconnecting with another key");
		conn_open(client, conn);
	}
}

/* perch_open has begun to connect, with sockets that would send pings. */
void perch_save_data(struct perch *client)
{
	client->saves_data = true;
	bus_omit_pings(client->bus);

	for (size_t i = 0; i < client->conn_count; i++) {
		struct conn *conn = &client->conns[i];

		if (conn->state != PERCH_CONNECTING)
			continue;
		conn_close(client, conn);
		conn->state = PERCH_IDLE;
		conn_open(client, conn);
	}
}

void perch_set_timeout(struct perch *client, int64_t timeout_ms)
{
	if (timeout_ms > 0)
		client->timeout_ms = timeout_ms;
}

int64_t perch_timeout_of(const struct perch *client)
{
	return client->timeout_ms;
}

void perch_wake_on(struct perch *client, int fd)
{
	client->wake_fd = fd;
}

const struct perch_network *perch_network_of(const struct perch *client)
{
	return &client->net;
}

static void describe(struct perch_node_info *out, const struct conn *conn)
{
	memset(out, 0, sizeof(*out));
	out->node = conn->node;
	out->link = conn->state;
	out->err = (enum perch_err)conn->err;
	out->hint_err = (enum perch_err)conn->hint_err;
	out->in_flight = conn->in_flight;
	snprintf(out->why, sizeof(out->why), "%s", conn_why(conn));
	memcpy(out->release, conn->release, sizeof(out->release));
}

unsigned perch_evaluator_count(const struct perch *client)
{
	return client->failover.count;
}

const char *perch_evaluator_label(
	char out[PERCH_LABEL_SIZE], const struct perch_node *evaluator)
{
	if (evaluator->request[0] != '\0')
		return evaluator->request;
	return hex_encode(out, view_of(&evaluator->key, KEY_SIZE));
}

bool perch_evaluator_at(
	const struct perch *client, unsigned index, struct perch_node_info *out)
{
	if (index >= client->failover.count)
		return false;
	describe(out, &client->conns[client->net.node_count + index]);
	return true;
}

bool perch_node_at(
	const struct perch *client, int index, struct perch_node_info *out)
{
	if (index == PERCH_EVALUATOR)
		return perch_evaluator_at(
			client, client->failover.current, out);
	if (index < 0 || (size_t)index >= client->net.node_count)
		return false;
	describe(out, &client->conns[index]);
	return true;
}

void perch_prefer(struct perch *client, size_t index)
{
	if (index >= client->net.node_count)
		return;
	client->prefer = index;
	client->conns[index].avoid_until = 0;
	conns_forget_leader(client, 1);
	if (client->conns[index].state == PERCH_IDLE)
		conn_open(client, &client->conns[index]);
}

static const char *parse_evaluator(
	struct perch_node *out, const char *text, size_t size)
{
	enum { KEY_DIGITS = 2 * sizeof(struct perch_key) };
	const char *at = memchr(text, '@', size);
	struct perch_node node = {.name = "evaluator"};
	struct endpoint endpoint;
	char key[KEY_DIGITS + 1];

	snprintf(key, sizeof(key), "%.*s", KEY_DIGITS, text);
	if (at == NULL || at - text != KEY_DIGITS ||
		perch_unhex(&node.key, sizeof(node.key), key) != PERCH_OK)
		return N_("expected the evaluator as KEY@tcp://host:port, "
			  "where KEY is 64 hex digits");

	const char *why = endpoint_parse(&endpoint,
		view_of(at + 1, size - KEY_DIGITS - 1), ENDPOINT_CONNECT);
	if (why != NULL)
		return why;
	endpoint_print(node.request, &endpoint);
	*out = node;
	return NULL;
}

const char *perch_evaluators_parse(struct perch_node out[PERCH_EVALUATORS_MAX],
	size_t *count, const char *text)
{
	for (size_t i = 0; i < PERCH_EVALUATORS_MAX; i++) {
		size_t size = strcspn(text, ",");
		const char *why = parse_evaluator(&out[i], text, size);

		if (why != NULL)
			return why;
		if (text[size] == '\0') {
			*count = i + 1;
			return NULL;
		}
		text += size + 1;
		text += strspn(text, " ");
	}
	return N_("more than 8 evaluators are given; remove some");
}

const char *perch_evaluators_configure(struct perch_config *config,
	struct perch_node room[PERCH_EVALUATORS_MAX], const char *text)
{
	config->learns_evaluators = text == NULL;
	config->evaluator = text == NULL ? NULL : room;
	return text == NULL ? NULL
			    : perch_evaluators_parse(
				      room, &config->evaluator_count, text);
}

int perch_node_named(const struct perch_network *network, const char *name)
{
	for (size_t i = 0; i < network->node_count; i++) {
		if (strcmp(network->nodes[i].name, name) == 0)
			return (int)i;
	}
	return -1;
}

uint64_t perch_status_number(
	const struct perch_chain_status *chain, const char *name)
{
	for (size_t i = 0; i < chain->numbers_count; i++) {
		if (strcmp(chain->numbers[i].name, name) == 0)
			return chain->numbers[i].value;
	}
	return 0;
}

const char *perch_protocol_advice(
	const struct perch_chain_status *chain, const char *language)
{
	uint64_t version = perch_status_number(chain, "protocol_version");

	if (version == 0 || version >= PROTOCOL_NEWEST)
		return NULL;
	return po_text(strcmp(language, "ja") == 0, OLD_PROTOCOL_TEXT);
}
