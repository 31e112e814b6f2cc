/* client/directory.c -- see directory.h. */
#include "client/directory.h"

#include <stdio.h>
#include <string.h>

#include "client/confirm.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/renumber.h"
#include "ledger/envelope.h"
#include "po/po.h"

/* After an evaluator has failed, the pause between two queries doubles from
 * SOON_MS to REFRESH_MS, or only to OUTAGE_MS while no evaluator works. */
enum { SOON_MS = 125, OUTAGE_MS = 4000, REFRESH_MS = 60000, ANSWER_MS = 5000 };

/* ---- spreading the clients ---- */

/* Rendezvous hashing: a server that comes or goes does not reorder the rest. */
static bool is_preferred(
	const struct perch *client, const struct key *key, const struct key *to)
{
	struct {
		struct hash spread;
		struct key key;
	} input = {client->directory.spread, *key};
	struct hash first = hash_bytes(view_of(&input, sizeof(input)));

	input.key = *to;
	struct hash second = hash_bytes(view_of(&input, sizeof(input)));
	return memcmp(&first, &second, sizeof(first)) < 0;
}

void directory_begin(struct perch *client, const struct perch_config *config)
{
	struct client_directory *self = &client->directory;

	self->learns = config->learns_evaluators && config->evaluator == NULL;
	if (config->spread_by == NULL) {
		self->spread = hash_bytes(view_of(&client->pair.key, KEY_SIZE));
		return;
	}

	self->spread = hash_bytes(view_text(config->spread_by));
	size_t turn =
		(size_t)self->spread.bytes[0] << 8 | self->spread.bytes[1];
	for (size_t i = 0; i < client->net.node_count; i++) {
		client->prefer = (turn + i) % client->net.node_count;
		if (signers_have(&client->signers,
			    &client->conns[client->prefer].key))
			break;
	}
}

/* ---- comparing the nodes' lists ---- */

/* Return a node's list. It is empty unless the node is connected. */
static const struct directory_list *list_of(
	const struct perch *client, size_t node)
{
	static const struct directory_list none;
	const struct conn *conn = &client->conns[node];

	return conn_is_open(conn) && conn->list.hello_id == conn->hello_id
		       ? &conn->list
		       : &none;
}

/* Return the next entry of all lists, or NULL. `cursor` begins as 0. */
static const struct directory_entry *next_entry(
	const struct perch *client, size_t *cursor)
{
	while (*cursor < client->net.node_count * PERCH_EVALUATORS_MAX) {
		const struct directory_list *list =
			list_of(client, *cursor / PERCH_EVALUATORS_MAX);
		size_t index = (*cursor)++ % PERCH_EVALUATORS_MAX;

		if (index < list->count)
			return &list->entries[index];
	}
	return NULL;
}

/* Return the nodes (bits) that name this key. Unless `like` is NULL, they must
 * have its address, from an announcement that is not older. */
static uint64_t nodes_naming(const struct perch *client, const struct key *key,
	const struct directory_entry *like)
{
	const struct directory_entry *entry;
	uint64_t nodes = 0;

	for (size_t at = 0; (entry = next_entry(client, &at)) != NULL;) {
		if (key_equal(&entry->key, key) &&
			(like == NULL ||
				(entry->announced_at >= like->announced_at &&
					strcmp(entry->address, like->address) ==
						0)))
			nodes |= UINT64_C(1) << (at - 1) / PERCH_EVALUATORS_MAX;
	}
	return nodes;
}

static uint64_t nodes_answering(const struct perch *client)
{
	uint64_t nodes = 0;

	for (size_t i = 0; i < client->net.node_count; i++)
		nodes |= (uint64_t)list_of(client, i)->is_answered << i;
	return nodes;
}

enum directory_verdict { LISTED, UNLISTED, UNDECIDED };

static enum directory_verdict check_key(
	const struct perch *client, const struct key *key)
{
	uint64_t nodes = nodes_naming(client, key, NULL);

	if (confirm_has_honest(client, nodes))
		return LISTED;
	return conns_are_quorum(client, nodes_answering(client) & ~nodes)
		       ? UNLISTED
		       : UNDECIDED;
}

/* Return the newest address that an honest node has for this key, or NULL. */
static const char *find_address(
	const struct perch *client, const struct key *key)
{
	const struct directory_entry *entry, *best = NULL;

	for (size_t at = 0; (entry = next_entry(client, &at)) != NULL;) {
		if (key_equal(&entry->key, key) && entry->address[0] != '\0' &&
			(best == NULL ||
				entry->announced_at > best->announced_at) &&
			confirm_has_honest(
				client, nodes_naming(client, key, entry)))
			best = entry;
	}
	return best == NULL ? NULL : best->address;
}

/* ---- changing the client's evaluators ---- */

static struct conn *find_known(struct perch *client, const struct key *key)
{
	for (unsigned i = 0; i < client->failover.count; i++) {
		if (key_equal(&conn_of_evaluator(client, i)->key, key))
			return conn_of_evaluator(client, i);
	}
	return NULL;
}

/* Add the most preferred of the new evaluators. False: none was added. */
static bool add_next(struct perch *client)
{
	const struct directory_entry *entry, *best = NULL;
	struct perch_node node = {.name = "evaluator"};

	for (size_t at = 0; (entry = next_entry(client, &at)) != NULL;) {
		if (find_known(client, &entry->key) == NULL &&
			check_key(client, &entry->key) == LISTED &&
			key_is_valid(&entry->key) &&
			(best == NULL ||
				is_preferred(client, &entry->key, &best->key)))
			best = entry;
	}
	if (best == NULL || client->failover.count == PERCH_EVALUATORS_MAX)
		return false;

	convert_key(&node.key, &best->key);
	conn_init(client, client->conn_count, &node);
	client->conns[client->conn_count++].event_due = true;
	client->failover.count++;
	return true;
}

/* Nodes that name no evaluator at all have lost the setting. That must not
 * close a working port. */
static void remove_unlisted(struct perch *client, time_ms now)
{
	const struct directory_entry *entry;
	bool has_listed = false;

	for (size_t at = 0; (entry = next_entry(client, &at)) != NULL;)
		has_listed |= check_key(client, &entry->key) == LISTED;
	for (unsigned i = client->failover.count; has_listed && i-- > 0;) {
		if (check_key(client, &conn_of_evaluator(client, i)->key) ==
			UNLISTED)
			conns_remove_evaluator(client, i, now);
	}
}

/* A working connection stays: during a move, both machines may announce. */
static void follow_move(struct perch *client, struct conn *conn)
{
	const char *address = find_address(client, &conn->key);

	if (address == NULL || conn_is_open(conn) ||
		strcmp(address, conn->node.request) == 0)
		return;

	struct perch_node node = conn->node;
	snprintf(node.request, sizeof(node.request), "%s", address);
	conn_close(client, conn);
	bool was_wanted = conn->state != PERCH_IDLE;
	conn_init(client, (size_t)conn->index, &node);
	conn->event_due = true;
	if (was_wanted)
		conn_open(client, conn);
}

/* True if the list of one more node could change the client's evaluators. */
static bool needs_more_lists(struct perch *client)
{
	const struct directory_entry *entry;

	for (size_t at = 0; (entry = next_entry(client, &at)) != NULL;) {
		const struct conn *known = find_known(client, &entry->key);

		if (check_key(client, &entry->key) == UNDECIDED ||
			(known != NULL && known->err != ERR_OK &&
				entry->address[0] != '\0' &&
				strcmp(entry->address, known->node.request) !=
					0))
			return true;
	}
	for (unsigned i = 0; i < client->failover.count; i++) {
		if (check_key(client, &conn_of_evaluator(client, i)->key) ==
			UNDECIDED)
			return true;
	}
	return client->failover.count == 0 &&
	       !conns_are_quorum(client, nodes_answering(client));
}

static bool connect_another(struct perch *client)
{
	for (size_t i = 0; i < client->net.node_count; i++) {
		if (client->conns[i].state == PERCH_IDLE) {
			conn_open(client, &client->conns[i]);
			return true;
		}
	}
	return false;
}

static void apply_lists(struct perch *client, time_ms now)
{
	struct client_directory *self = &client->directory;

	remove_unlisted(client, now);
	while (add_next(client))
		continue;
	for (unsigned i = 0; i < client->failover.count; i++)
		follow_move(client, conn_of_evaluator(client, i));
	requests_check_by(client, now);

	bool needs_more = needs_more_lists(client);
	bool goes_on =
		needs_more && (self->awaited != 0 || connect_another(client));
	self->names_none = client->failover.count == 0 && !needs_more;
	self->is_searched |= client->failover.count > 0 || !goes_on;
}

/* ---- asking the nodes ---- */

static bool is_active(const struct client_directory *self)
{
	return self->learns || self->announced[0] != '\0';
}

static time_ms ask_at(const struct perch *client, const struct conn *conn)
{
	const struct client_directory *self = &client->directory;
	const struct directory_list *list = &conn->list;

	if (!conn_is_open(conn) || list->request_id != 0)
		return INT64_MAX;
	if (self->learns && self->failed == (1U << client->failover.count) - 1)
		return list->asked_at + earliest(list->pause_ms, OUTAGE_MS);
	if (self->failed != 0 || !list->is_answered)
		return list->asked_at + list->pause_ms;
	return list->asked_at +
	       (client->saves_data ? CLIENT_SAVING_MS : REFRESH_MS);
}

static void ask(struct perch *client, struct conn *conn, time_ms now)
{
	struct directory_list *list = &conn->list;
	struct request *request;

	list->asked_at = now;
	list->pause_ms = earliest(2 * list->pause_ms, REFRESH_MS);
	if (request_new(client, &request, REQUEST_DIRECTORY,
		    MESSAGE_EVALUATORS_QUERY, MESSAGE_EVALUATORS,
		    ENCODE(client, evaluators_query,
			    .announce = view_text(
				    client->directory.announced))) != ERR_OK)
		return;

	list->request_id = request->id;
	request->pinned = true;
	request->pin = conn->index;
	request->deadline = now + ANSWER_MS + 2 * conn->round_trip;
	request->wait_ms = ANSWER_MS; /* a late list ends no connection */
	conns_send(client, request, now);
}

/* Return true if the node's query has just ended. */
static bool node_tick(struct perch *client, struct conn *conn, time_ms now)
{
	struct directory_list *list = &conn->list;
	struct request *request = request_find(client, list->request_id);
	bool has_ended = list->request_id != 0 && request == NULL;

	if (has_ended) {
		list->request_id = 0;
		list->was_tried = true;
	}

	if (conn_is_open(conn) && list->hello_id != conn->hello_id) {
		if (request != NULL)
			request_end(client, request);
		*list = (struct directory_list){.hello_id = conn->hello_id,
			.pause_ms = SOON_MS,
			.was_tried = list->hello_id != 0};
		ask(client, conn, now);
	} else if (now >= ask_at(client, conn)) {
		ask(client, conn, now);
	}
	return has_ended;
}

void directory_tick(struct perch *client, time_ms now)
{
	struct client_directory *self = &client->directory;
	bool has_news = false;
	uint64_t awaited = 0;
	unsigned failed = 0;

	if (!is_active(self))
		return;

	for (unsigned i = 0; i < client->failover.count; i++)
		failed |=
			(unsigned)(conn_of_evaluator(client, i)->err != ERR_OK)
			<< i;
	bool has_new_failure = (failed & ~self->failed) != 0;
	self->failed = failed;

	for (size_t i = 0; i < client->net.node_count; i++) {
		struct conn *conn = &client->conns[i];

		if (has_new_failure)
			conn->list.pause_ms = SOON_MS;
		has_news |= node_tick(client, conn, now);
		if (conn->state != PERCH_IDLE && conn->err == ERR_OK &&
			!conn->list.was_tried)
			awaited |= UINT64_C(1) << i;
	}

	has_news |= awaited != self->awaited;
	self->awaited = awaited;
	if (has_news && self->learns)
		apply_lists(client, now);
}

time_ms directory_deadline(struct perch *client)
{
	time_ms at = INT64_MAX;

	if (!is_active(&client->directory))
		return at;
	for (size_t i = 0; i < client->net.node_count; i++) {
		const struct conn *conn = &client->conns[i];

		if (conn->list.request_id != 0 &&
			request_find(client, conn->list.request_id) == NULL)
			return 0;
		at = earliest(at, ask_at(client, conn));
	}
	return at;
}

void directory_on_answer(
	struct conn *conn, const struct envelope *envelope, time_ms now)
{
	struct directory_list *list = &conn->list;
	struct evaluators answer;
	struct endpoint endpoint;

	list->count = 0;
	list->is_answered = false;
	if (envelope->type != MESSAGE_EVALUATORS ||
		evaluators_decode(&answer, envelope->body) != ERR_OK)
		return;

	list->is_answered = true;
	list->count = answer.evaluators_count;
	for (size_t i = 0; i < list->count; i++) {
		const struct evaluator_entry *from = &answer.evaluators[i];

		list->entries[i] = (struct directory_entry){.key = from->key,
			.announced_at = now - (time_ms)from->age};
		if (endpoint_parse(
			    &endpoint, from->request, ENDPOINT_CONNECT) == NULL)
			endpoint_print(list->entries[i].address, &endpoint);
	}
}

void perch_announce(struct perch *client, const struct endpoint *address)
{
	endpoint_print(client->directory.announced, address);
}

/* ---- a client without evaluators ---- */

const char *perch_why_no_evaluator(const struct perch *client)
{
	if (!client->directory.names_none)
		return NULL;
	return N_("the nodes advertise no evaluator; add the evaluator's "
		  "enrolled key to each node's setting evaluator-key, or give "
		  "--evaluator KEY@tcp://host:port");
}

enum err directory_explain(
	const struct perch *client, struct perch_failure *failure)
{
	const char *why = perch_why_no_evaluator(client);
	enum err err = why != NULL ? ERR_CONFIG : ERR_UNREACHABLE;

	if (why == NULL && nodes_answering(client) == 0) {
		conns_explain_unreachable(client, client->prefer, failure);
		return err;
	}
	if (why == NULL)
		why = N_("too few nodes advertise the same evaluator; start "
			 "the nodes that are down, and compare the setting "
			 "evaluator-key of all nodes");
	snprintf(failure->code, sizeof(failure->code), "%s", err_name(err));
	snprintf(failure->text, sizeof(failure->text), "%s", why);
	return err;
}
