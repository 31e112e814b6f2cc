/* client/members_refresh.c -- follow the changes of the network's members.
 *
 * A quorum of the voters before a change has signed it, so no node can invent a
 * change. But a lying node could hide a change and send the next one. So the
 * client asks enough voters to include an honest one, and applies the earliest
 * change that they send. The exception is members_trust_survivor.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/confirm.h"
#include "client/convert.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/renumber.h"
#include "clock/clock.h"
#include "po/po.h"

enum { SEARCH_MS = 60000, SEARCH_SOON_MS = 200, RESET_MS = 2000 };

void members_begin(struct perch *client)
{
	(void)members_load(
		&client->net, client->chain, &client->member_changes);
	members_signers(&client->net, &client->signers);
}

void members_end(struct perch *client)
{
	member_changes_free(&client->member_changes);
	free(client->member_search.bytes);
	client->member_search.bytes = NULL;
}

struct perch_bytes perch_member_changes(const struct perch *client)
{
	return (struct perch_bytes){
		client->member_changes.bytes, client->member_changes.size};
}

/* ---- asking nodes for the next change ---- */

/* Ask a node for the next change. `first`: index of the node to ask if it is
 * connected; -1: any node that was not asked yet. */
static enum err ask(struct perch *client, int first, time_ms now)
{
	struct member_search *search = &client->member_search;
	struct request *request;
	enum err err = request_new(client, &request, REQUEST_MEMBERS,
		MESSAGE_CHANGE_QUERY, MESSAGE_CERTIFIED,
		ENCODE(client, change_query, .chain = client->chain,
			.after = client->net.changed));

	if (err != ERR_OK)
		return err;
	if (search->deadline == 0)
		search->deadline = request->deadline;
	request->deadline = search->deadline;
	search->request_id = request->id;
	request->tried =
		first < 0 ? search->asked : ~(UINT64_C(1) << (unsigned)first);
	conns_send(client, request, now);
	return ERR_OK;
}

/* Note the end of the open query, and return true if one of these nodes is new.
 * Only that gives the search more time. A query that busy nodes refuse goes to
 * the others again, and their repeated answers would keep the search alive. */
static bool note_asked(struct member_search *search, uint64_t nodes)
{
	bool is_new = (nodes & ~search->asked) != 0;

	search->request_id = 0;
	search->asked |= nodes;
	if (is_new)
		search->deadline = 0;
	return is_new;
}

static uint64_t bit_of(int node)
{
	return node >= 0 ? UINT64_C(1) << node : 0;
}

/* Drop the answers of the last search. A new one may start at any time. */
static void search_clear(struct perch *client)
{
	struct member_search *search = &client->member_search;

	free(search->bytes);
	*search = (struct member_search){
		.next_at = search->next_at,
		.seen_height = search->seen_height,
		.reset_at = search->reset_at,
	};
}

static void search_cancel(struct perch *client)
{
	struct request *request =
		request_find(client, client->member_search.request_id);

	if (request != NULL)
		request_end(client, request);
	search_clear(client);
}

enum err members_refresh(
	struct perch *client, const struct conn *conn, time_ms now)
{
	if (client->net.node_count == 0)
		return ERR_KEY;
	if (client->member_search.request_id != 0)
		return ERR_OK;
	search_clear(client);
	return ask(client,
		conn->index < (int)client->net.node_count ? conn->index : -1,
		now);
}

bool members_refresh_retry(struct perch *client, struct request *request,
	const struct conn *conn, time_ms now)
{
	if (request->unverified_node == conn->index + 1 ||
		members_refresh(client, conn, now) != ERR_OK)
		return false;
	/* Send the request again when the changes of the members are known. It
	 * may go to the same node. */
	request_requeue(client, request, INT64_MAX);
	if (conn->index >= 0 && conn->index < (int)client->net.node_count)
		request->tried &= ~(UINT64_C(1) << conn->index);
	request->unverified_node = conn->index + 1;
	return true;
}

const char *members_explain(const struct perch *client, enum err err)
{
	if ((err != ERR_KEY && err != ERR_SIGNERS) || client->net.changed == 0)
		return NULL;
	return N_("the nodes' signatures do not match the voters in the file "
		  "GENESIS.members. If the network was restored from a backup, "
		  "that file records a change of voters that the restore has "
		  "lost: move the file aside, and restart this program");
}

/* True if an honest node has sent a change. The node that the earliest change
 * makes a voter counts as one: it may have replaced the voters that are known.
 */
static bool is_confirmed(const struct perch *client)
{
	const struct member_search *search = &client->member_search;

	return confirm_has_honest(client, search->shown) ||
	       confirm_voters(client, search->shown) +
			       ((search->shown & search->promoted) != 0) >
		       client->net.max_faulty;
}

/* Return the bit of the known node that this change makes a voter, or 0. */
static uint64_t promoted_by(
	const struct perch *client, const struct op_set_node *change)
{
	int index = node_index_of(client, &change->node);

	if (index < 0 || change->role != NODE_VOTER ||
		signers_have(&client->signers, &change->node))
		return 0;
	return UINT64_C(1) << index;
}

static void search_end(struct perch *client, time_ms now)
{
	struct member_search *search = &client->member_search;
	bool soon = search->seen_height > client->net.changed;
	bool is_unconfirmed = search->shown != 0;
	time_ms routine = client->saves_data ? CLIENT_SAVING_MS : SEARCH_MS;
	time_ms pause = is_unconfirmed ? RESET_MS : routine;

	client->net.settled =
		!soon && confirm_has_honest(client, search->unchanged);
	search_clear(client);
	search->is_unconfirmed = is_unconfirmed;
	search->next_at = now + (soon ? SEARCH_SOON_MS : pause);
	client->check_at = now;
	for (unsigned i = 0; i < client->table_size; i++) {
		struct request *request = &client->requests[i];

		if (request->id != 0 && request->not_before == INT64_MAX)
			request->not_before = now;
	}
}

static bool has_unasked_node(const struct perch *client)
{
	for (size_t i = 0; i < client->net.node_count; i++) {
		if (client->conns[i].state == PERCH_UP &&
			(client->member_search.asked & UINT64_C(1) << i) == 0)
			return true;
	}
	return false;
}

static void ask_next(struct perch *client, time_ms now)
{
	if (!has_unasked_node(client) || ask(client, -1, now) != ERR_OK)
		search_end(client, now);
}

/* ---- the survivor of a lost quorum ---- */

static bool is_survivor(const struct perch *client, const struct key *key)
{
	return client->has_survivor &&
	       memcmp(&client->survivor.key, key, sizeof(*key)) == 0;
}

/* The survivor may have joined or moved in a change that is still to come. A
 * place among the nodes gives it no vote. */
static void keep_survivor(struct perch *client)
{
	struct perch_network *net = &client->net;
	struct key key = write_key(&client->survivor.key);
	int index = node_index_of(client, &key);

	if (index < 0) {
		net->node_count += net->node_count < PERCH_NODES_MAX;
		index = (int)net->node_count - 1;
	}
	net->nodes[index] = client->survivor;
}

static void on_new_members(struct perch *client)
{
	if (client->has_survivor)
		keep_survivor(client);
	client->members_event_due = true;
	members_signers(&client->net, &client->signers);
	conns_renumber(client);
}

void members_trust_survivor(
	struct perch *client, const struct perch_node *survivor)
{
	client->has_survivor = true;
	client->survivor = *survivor;
	on_new_members(client);
}

size_t members_survivor_index(const struct perch *client)
{
	struct key key = write_key(&client->survivor.key);

	CHECK(client->has_survivor);
	return (size_t)node_index_of(client, &key);
}

void members_ask_survivor(struct perch *client, bool accepts_reset)
{
	time_ms now = clock_monotonic();

	if (accepts_reset) {
		client->reset_node = write_key(&client->survivor.key);
		client->member_search.reset_at = 0;
	}
	search_cancel(client);
	if (ask(client, (int)members_survivor_index(client), now) != ERR_OK)
		search_end(client, now);
}

bool members_is_searching(const struct perch *client)
{
	return client->member_search.request_id != 0;
}

/* ---- handling the answers ---- */

/* Store the changes in GENESIS.members. The whole file is rewritten: it is
 * small and rarely changes. */
static void store_changes(struct perch *client)
{
	struct perch_network *net = &client->net;
	char path[MEMBERS_PATH_MAX];

	net->unkept[0] = '\0';
	if (net->genesis[0] == '\0' ||
		member_changes_path(path, net->genesis, client->chain) !=
			ERR_OK ||
		member_changes_write(&client->member_changes, path) == ERR_OK)
		return;
	snprintf(net->unkept, sizeof(net->unkept),
		"%.150s cannot be written (%s). Make the file writable: it "
		"lists the current nodes, and is needed once the genesis nodes "
		"are replaced",
		path, strerror(errno));
}

/* Apply the earliest change that nodes have sent: none was made before it. If
 * the file has news, take those instead. Writing it would delete them, and one
 * may be a reset that the user has confirmed. */
static void apply_earliest(struct perch *client)
{
	struct member_search *search = &client->member_search;
	struct view certified = view_of(search->bytes, search->size);
	struct node_change change;
	enum err err =
		members_check(&client->net, client->chain, certified, &change);

	CHECK(err == ERR_OK);
	if (!members_load(
		    &client->net, client->chain, &client->member_changes)) {
		members_apply(&client->net, &change);
		member_changes_add(&client->member_changes, certified);
		if (!client->has_survivor ||
			(change.node.role == NODE_ALONE &&
				is_survivor(client, &change.node.node)))
			store_changes(client);
	}
	on_new_members(client);
}

/* A reset to another node is a part of the survivor's history. It is stored
 * only once the user has confirmed a later reset to the survivor itself. */
static bool may_accept_reset(const struct perch *client,
	const struct key *sender, const struct key *stays)
{
	return key_equal(stays, &client->reset_node) ||
	       (is_survivor(client, sender) && !is_survivor(client, stays));
}

enum err members_on_answer(struct perch *client, const struct conn *conn,
	struct view body, time_ms now)
{
	struct member_search *search = &client->member_search;
	struct key key = conn->key; /* a change can renumber `conn` */
	struct node_change change;
	enum err err =
		members_check(&client->net, client->chain, body, &change);

	note_asked(search, bit_of(conn->index));
	if (err == ERR_OK && change.node.role == NODE_ALONE &&
		!may_accept_reset(client, &key, &change.node.node)) {
		search->reset_at = now;
		err = ERR_RESET;
	}

	if (err == ERR_OK) {
		search->shown |= bit_of(conn->index);
		if (search->bytes == NULL ||
			change.statement.height < search->height) {
			free(search->bytes);
			search->bytes = malloc(body.size);
			CHECK(search->bytes != NULL);
			memcpy(search->bytes, body.data, body.size);
			search->size = body.size;
			search->height = change.statement.height;
			search->promoted = promoted_by(client, &change.node);
		}
	}

	/* For a reset, one answer is enough: no other node is left. */
	if (err != ERR_OK ||
		(change.node.role != NODE_ALONE && !is_survivor(client, &key) &&
			!is_confirmed(client))) {
		ask_next(client, now);
		/* Keep the link: the user may still confirm this reset. */
		return err == ERR_RESET && is_survivor(client, &key) ? ERR_OK
								     : err;
	}

	apply_earliest(client);
	search_clear(client);
	/* Ask for the next change. The node may have another index now. */
	if (ask(client, node_index_of(client, &key), now) != ERR_OK)
		search_end(client, now);
	return err;
}

void members_on_failure(
	struct perch *client, int node, bool unchanged, time_ms now)
{
	struct member_search *search = &client->member_search;

	note_asked(search, bit_of(node));
	if (unchanged)
		search->unchanged |= bit_of(node);
	if (search->shown == 0 && confirm_has_honest(client, search->unchanged))
		search_end(client, now);
	else
		ask_next(client, now);
}

void members_on_timeout(
	struct perch *client, struct request *request, time_ms now)
{
	struct member_search *search = &client->member_search;
	/* A liar can hold the query until the next node has no time left. So
	 * that node keeps its turn, unless it was the only one. */
	uint64_t earlier =
		request->asked & ~search->asked & ~bit_of(request->node);
	uint64_t late = earlier != 0 ? earlier : request->asked;

	request_end(client, request);
	if (note_asked(search, late))
		ask_next(client, now);
	else
		search_end(client, now);
}

/* ---- changes found in blocks and in GENESIS.members ---- */

void members_on_block(
	struct perch *client, uint64_t height, const struct block *block)
{
	struct node_change change;

	if (height <= client->member_search.seen_height ||
		height <= client->net.changed ||
		!node_change_find(block, &change))
		return;
	client->member_search.seen_height = height;
	client->member_search.next_at = 0;
}

static const struct conn *first_connected(const struct perch *client)
{
	for (size_t i = 0; i < client->net.node_count; i++) {
		if (client->conns[i].state == PERCH_UP)
			return &client->conns[i];
	}
	return NULL;
}

/* Read GENESIS.members again: the user may have copied the authority's file. */
static void read_members_file(struct perch *client, time_ms now)
{
	if (!members_load(&client->net, client->chain, &client->member_changes))
		return;

	/* A running search is about the members before: begin a new one. */
	search_cancel(client);

	client->member_search.reset_at = 0;
	client->member_search.next_at = now;
	on_new_members(client);
	for (size_t i = 0; i < client->net.node_count; i++)
		conn_retry_reset(&client->conns[i], now);
}

void members_tick(struct perch *client, time_ms now)
{
	struct member_search *search = &client->member_search;
	const struct conn *conn;

	if (search->reset_at != 0 && now >= search->reset_at) {
		search->reset_at = now + RESET_MS;
		read_members_file(client, now);
	}
	if (search->request_id != 0 || now < search->next_at)
		return;
	/* A reset may follow the change that too few nodes have confirmed. */
	if (search->is_unconfirmed) {
		search->is_unconfirmed = false;
		read_members_file(client, now);
	}
	conn = first_connected(client);
	if (conn != NULL && members_refresh(client, conn, now) != ERR_OK)
		search->next_at = now + SEARCH_SOON_MS;
}

time_ms members_deadline(const struct perch *client)
{
	const struct member_search *search = &client->member_search;
	time_ms at = INT64_MAX;

	if (search->request_id == 0 && first_connected(client) != NULL)
		at = search->next_at;
	return search->reset_at != 0 ? earliest(at, search->reset_at) : at;
}
