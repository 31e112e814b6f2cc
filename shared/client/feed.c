/* client/feed.c -- the final blocks that concern one port or company.
 *
 * Each block comes with its certificate, so no node can invent one. But a node
 * can hide one, or be cut off from the others. So several nodes have a waiting
 * query at the same time, each with its own position, and a block is delivered
 * when the first of them sends it. A node that replaces another one begins
 * where an honest node has been.
 *
 * A node that has fetched a state has no feed for the blocks before. It does
 * not count as serving then. But it is asked for the later blocks until enough
 * others serve, because it may be the only honest node that sends a stop.
 *
 * A controller's queries wait for minutes, so its leases must show a node that
 * is cut off. A node could also waste its data with the blocks of other ports.
 * So the nodes take turns of equal cost, and a liar costs no more than the
 * port's real events do.
 */
#include "client/feed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/confirm.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/prove.h"
#include "clock/clock.h"
#include "ledger/envelope.h"

enum {
	WAIT_MS = 30000,
	STALL_MS = 2000,
	RETRY_MS = 1000,
	TURN_BYTES = 512 * 1024,
	READ_BYTES = 16 * 1024, /* the read that a block causes */
	GAPS_MAX = 2,           /* for each time that a node is chosen */
};

/* ---- starting and ending a feed ---- */

static void release(struct perch *client, struct conn *conn)
{
	struct request *request = request_find(client, conn->feed.request_id);

	if (request != NULL)
		request_end(client, request);
	conn->feed = (struct conn_feed){0};
}

void perch_feed_end(struct perch *client)
{
	for (size_t i = 0; i < client->net.node_count; i++)
		release(client, &client->conns[i]);
	client->feed = (struct client_feed){.buffer = client->feed.buffer};
}

static enum perch_err start(struct perch *client, uint64_t from)
{
	struct client_feed *feed = &client->feed;

	if (client->net.node_count == 0)
		return PERCH_ERR_CONFIG;
	if (from == 0 || !block_is_possible(from, clock_wall()))
		return PERCH_ERR_LENGTH;

	perch_feed_end(client);
	if (feed->buffer == NULL)
		feed->buffer = malloc(BUS_FRAME_MAX);
	CHECK(feed->buffer != NULL);
	feed->on = true;
	feed->next = from;
	feed->err = ERR_UNREACHABLE;
	return PERCH_OK;
}

enum perch_err perch_feed_port(
	struct perch *client, const char *port, uint64_t from)
{
	if (port[0] == '\0' ||
		ENCODE(client, feed_query, .port = view_text(port)).size == 0)
		return PERCH_ERR_LENGTH;

	enum perch_err err = start(client, from);
	if (err == PERCH_OK)
		snprintf(client->feed.port, sizeof(client->feed.port), "%s",
			port);
	return err;
}

enum perch_err perch_feed_company(
	struct perch *client, const struct perch_key *company, uint64_t from)
{
	enum perch_err err = start(client, from);

	if (err == PERCH_OK)
		client->feed.company = write_key(company);
	return err;
}

void perch_feed_skip(struct perch *client, uint64_t height)
{
	if (height >= client->feed.next &&
		block_is_possible(height, clock_wall()))
		client->feed.next = height + 1;
}

void perch_feed_watch(struct perch *client, int64_t since)
{
	client->feed.since = since;
}

bool perch_feed_is_alone(const struct perch *client)
{
	const struct client_feed *feed = &client->feed;

	return feed->delivered > 0 && feed->is_alone[feed->delivered - 1];
}

uint64_t perch_feed_covered(const struct perch *client)
{
	const struct client_feed *feed = &client->feed;

	return feed->delivered == feed->count ? feed->next : 0;
}

bool perch_feed_is_served(const struct perch *client)
{
	return client->feed.is_served;
}

/* ---- choosing and asking nodes ---- */

/* Stop asking a node. It may be chosen again after `pause_ms`. */
static void give_up(struct perch *client, struct conn *conn, enum err err,
	time_ms pause_ms, time_ms now)
{
	release(client, conn);
	conn->feed.retry_at = now + pause_ms;
	client->feed.err = err;
}

/* The first query does not wait, so that it shows whether the node serves. */
static void ask(struct perch *client, struct conn *conn, time_ms now)
{
	const struct client_feed *feed = &client->feed;
	time_ms longest = client->saves_data ? CLIENT_SAVING_MS : WAIT_MS;
	time_ms wait_ms = conn->feed.has_answered ? longest : 0;
	size_t key_size = feed->port[0] == '\0' ? sizeof(feed->company) : 0;
	struct request *request;
	enum err err = request_new(client, &request, REQUEST_FEED,
		MESSAGE_FEED_QUERY, MESSAGE_FEED,
		ENCODE(client, feed_query, .chain = client->chain,
			.from = conn->feed.next, .port = view_text(feed->port),
			.company = view_of(&feed->company, key_size),
			.wait = (uint64_t)wait_ms));

	if (err != ERR_OK) {
		give_up(client, conn, err, RETRY_MS, now);
		return;
	}
	conn->feed.request_id = request->id;
	conn->feed.final_height =
		wait_ms > 0 ? client->failover.final_height : 0;
	request->pinned = true;
	request->pin = conn->index;
	request->wait_ms = wait_ms;
	request->deadline = now + wait_ms + client->attempt_timeout_ms +
			    2 * conn->round_trip;
	conns_send(client, request, now);
}

static bool is_voter(const struct perch *client, const struct conn *conn)
{
	return signers_have(&client->signers, &conn->key);
}

/* True if a node has left out blocks that the feed has not covered. */
static bool has_gap(const struct perch *client, const struct conn *conn)
{
	return conn->feed.first > client->feed.next;
}

/* Return the nodes that serve the feed, one bit each. */
static uint64_t serving_nodes(const struct perch *client)
{
	uint64_t nodes = 0;

	for (size_t i = 0; i < client->net.node_count; i++) {
		const struct conn *conn = &client->conns[i];

		if (conn->feed.has_answered && !has_gap(client, conn))
			nodes |= UINT64_C(1) << i;
	}
	return nodes;
}

/* Return the nodes that have covered the blocks below `next`, in this turn or
 * in their last one: one bit each. */
static uint64_t nodes_at(const struct perch *client, uint64_t next)
{
	uint64_t nodes = 0;

	for (size_t i = 0; i < client->net.node_count; i++) {
		const struct conn *conn = &client->conns[i];

		if (conn->feed.next >= next && !has_gap(client, conn))
			nodes |= UINT64_C(1) << i;
	}
	return nodes;
}

/* If `wanted` nodes serve the feed, stop asking all others. */
static void drop_surplus(struct perch *client, size_t wanted)
{
	uint64_t serving = serving_nodes(client);

	if ((size_t)__builtin_popcountll(serving) < wanted)
		return;
	for (size_t i = 0; i < client->net.node_count; i++) {
		struct conn *conn = &client->conns[i];

		if (wanted > 0 && (serving >> i & 1) != 0)
			wanted--;
		else if (conn->feed.request_id != 0)
			release(client, conn);
	}
}

/* Return the nodes, one bit each, that the feed may use. If `wanted` voters are
 * current by their leases, it uses no others. */
static uint64_t usable_nodes(
	const struct perch *client, size_t wanted, time_ms now)
{
	uint64_t voters = 0, current = 0;

	for (size_t i = 0; i < client->net.node_count; i++) {
		const struct conn *conn = &client->conns[i];

		if (!is_voter(client, conn))
			continue;
		voters |= UINT64_C(1) << i;
		if (now < conn->current_until)
			current |= UINT64_C(1) << i;
	}
	return (size_t)__builtin_popcountll(current) >= wanted ? current
							       : voters;
}

/* Give up the nodes that have failed. Return how many are still asked, and have
 * no gap. */
static size_t drop_failed(struct perch *client, uint64_t usable, time_ms now)
{
	size_t count = 0;

	for (size_t i = 0; i < client->net.node_count; i++) {
		struct conn *conn = &client->conns[i];

		if (conn->feed.request_id == 0)
			continue;
		if (conn->state != PERCH_UP || (usable >> i & 1) == 0)
			give_up(client, conn, ERR_UNREACHABLE, 0, now);
		else if (request_find(client, conn->feed.request_id) == NULL)
			give_up(client, conn, ERR_TIMEOUT, CLIENT_AVOID_MS,
				now);
		else if (!has_gap(client, conn))
			count++;
	}
	return count;
}

static void choose_nodes(struct perch *client, time_ms now)
{
	size_t wanted = confirm_count(client) < 2 ? 2 : confirm_count(client);
	uint64_t usable = usable_nodes(client, wanted, now);
	size_t count = drop_failed(client, usable, now);
	size_t first = client->prefer + client->feed.turn;
	uint64_t useless = 0;

	for (size_t i = 0; i < client->net.node_count && count < wanted; i++) {
		size_t index = (first + i) % client->net.node_count;
		struct conn *conn = &client->conns[index];
		bool is_free = conn->feed.request_id == 0 &&
			       now >= conn->feed.retry_at &&
			       (usable >> index & 1) != 0;

		if (is_free && conn->state != PERCH_UP)
			continue;
		useless |= UINT64_C(1) << index;
		if (!is_free)
			continue;
		if (conn->feed.next < client->feed.next)
			conn->feed.next = client->feed.next;
		ask(client, conn, now);
		count++;
		if (client->saves_data)
			client->feed.turn = first - client->prefer + i + 1;
	}

	if (count < wanted) /* connect to another node, if there is one */
		(void)conns_next_after(client, useless, true);
	drop_surplus(client, wanted);
}

/* Even where no node may lie, one can be cut off. So two must serve. */
static bool are_enough(const struct perch *client, uint64_t nodes)
{
	return confirm_has_honest(client, nodes) &&
	       (__builtin_popcountll(nodes) > 1 || client->signers.count == 1);
}

/* ---- answers ---- */

/* Return the nodes that have sent a block, or NULL if none has. */
static uint64_t *senders_of(struct client_feed *feed, const struct hash *block)
{
	for (size_t i = 0; i < FEED_SEEN_MAX; i++) {
		if (hash_equal(&feed->seen[i], block))
			return &feed->senders[i];
	}
	return NULL;
}

/* Verify a block with a height in [*from, next), and keep it for delivery
 * unless another node has sent it. Advance `from` past it. */
static enum err take_block(
	struct perch *client, struct view bytes, uint64_t *from, uint64_t next)
{
	struct client_feed *feed = &client->feed;
	struct certified *certified = &client->decoded->certified;
	struct block_ref ref;
	enum err err = certified_decode(certified, bytes);

	if (err == ERR_OK)
		err = block_open(&ref, certified->block, &client->network);
	if (err != ERR_OK)
		return err;

	uint64_t height = ref.header.height;
	if (height < *from || height >= next)
		return ERR_PARENT;
	*from = height + 1;

	bool is_old = (time_ms)ref.header.time < feed->since;
	uint64_t *senders = senders_of(feed, &ref.hash);
	bool is_new = senders == NULL;

	if (is_new) {
		size_t index = feed->seen_count % FEED_SEEN_MAX;

		err = prove_block(client, height, certified);
		if (err != ERR_OK)
			return err;
		feed->seen_count++;
		feed->seen[index] = ref.hash;
		senders = &feed->senders[index];
		*senders = 0;
	} else if (!is_old || are_enough(client, *senders)) {
		return ERR_OK;
	} else { /* the hash does not cover this copy's body */
		err = block_check(
			client, &ref, client->block, certified->block);
		if (err != ERR_OK)
			return err;
	}

	*senders |= UINT64_C(1) << feed->source;
	feed->is_alone[feed->count] = is_old && !are_enough(client, *senders);
	if (is_new || !feed->is_alone[feed->count])
		feed->blocks[feed->count++] = certified->block;
	return ERR_OK;
}

/* Go on at the first block that a node has indexed. A full index loses its
 * oldest blocks all the time, so after a second gap go on at the newest one. */
static enum err pass_gap(
	const struct perch *client, struct conn_feed *node, uint64_t first)
{
	if (node->gaps == GAPS_MAX || !block_is_possible(first, clock_wall()))
		return ERR_NOT_FOUND;

	if (++node->gaps == GAPS_MAX && first < client->failover.final_height)
		first = client->failover.final_height;
	node->first = node->next = first;
	return ERR_OK;
}

/* ERR_NOT_FOUND: the node keeps leaving out blocks that were asked for.
 * ERR_BEHIND: it has waited, and still lacks a block that was final before. */
static enum err take_answer(struct perch *client, struct conn *conn,
	struct view body, bool is_early)
{
	struct client_feed *feed = &client->feed;
	uint64_t from = conn->feed.next;
	struct feed answer;

	CHECK(body.size <= BUS_FRAME_MAX && feed->delivered == feed->count);
	memcpy(feed->buffer, body.data, body.size);
	feed->count = feed->delivered = 0;
	feed->source = conn->index;

	enum err err = feed_decode(&answer, view_of(feed->buffer, body.size));
	if (err != ERR_OK)
		return err;
	if (answer.chain != client->chain)
		return ERR_NETWORK;
	if (answer.from > from)
		return pass_gap(client, &conn->feed, answer.from);
	/* Empty answers without a pause would use up a metered link. */
	if (answer.from < from || answer.next < from ||
		!block_is_possible(answer.next, clock_wall()) ||
		(answer.blocks_count == 0 && is_early))
		return ERR_LENGTH;
	if (answer.blocks_count == 0 && answer.next <= conn->feed.final_height)
		return ERR_BEHIND;

	for (size_t i = 0; err == ERR_OK && i < answer.blocks_count; i++)
		err = take_block(client, answer.blocks[i], &from, answer.next);
	if (err == ERR_OK)
		conn->feed.next = answer.next;
	return err;
}

/* Move the position at which a new node begins. */
static void advance(struct perch *client)
{
	for (size_t i = 0; i < client->net.node_count; i++) {
		uint64_t next = client->conns[i].feed.next;

		if (next > client->feed.next &&
			are_enough(client, nodes_at(client, next)))
			client->feed.next = next;
	}
}

/* The node keeps its position. Otherwise a liar that stays behind would make
 * each new turn repeat the same blocks, and never reach the newest one. */
static void end_turn(struct perch *client, struct conn *conn)
{
	uint64_t next = has_gap(client, conn) ? 0 : conn->feed.next;

	release(client, conn);
	conn->feed.next = next;
}

static enum err refusal_of(struct view body)
{
	struct refused refused;
	enum err err = refused_decode(&refused, body);

	if (err == ERR_OK)
		err = err_from_name(refused.code, ERR_NOT_FOUND);
	return err == ERR_OK ? ERR_ENCODING : err;
}

void feed_on_answer(struct perch *client, struct conn *conn,
	struct request *request, const struct envelope *envelope, time_ms now)
{
	bool is_early = now - request->sent_at < request->wait_ms / 2;
	enum err err = ERR_TYPE;

	request_end(client, request);
	if (envelope->type == MESSAGE_REFUSED) {
		err = refusal_of(envelope->body);
		give_up(client, conn, err, RETRY_MS, now);
		return;
	}

	if (envelope->type == MESSAGE_FEED)
		err = take_answer(client, conn, envelope->body, is_early);
	if (err == ERR_OK) {
		conn->feed.has_answered = true;
		conn->feed.cost +=
			envelope->body.size + READ_BYTES * client->feed.count;
		advance(client);
		if (client->saves_data && conn->feed.cost >= TURN_BYTES)
			end_turn(client, conn);
		else
			ask(client, conn, now);
		return;
	}

	give_up(client, conn, err, CLIENT_BACKOFF_MAX_MS, now);
	/* Unknown signers may be new members. */
	if (err == ERR_SIGNERS && members_refresh(client, conn, now) == ERR_OK)
		return;
	if (err != ERR_NOT_FOUND && err != ERR_BEHIND)
		conn_distrust(client, conn, err,
			"the node's feed failed verification; trying the next "
			"node");
}

/* ---- events ---- */

static void deliver(struct perch *client, struct perch_event *event)
{
	struct client_feed *feed = &client->feed;
	struct block_ref ref;
	enum err err = block_check(
		client, &ref, client->block, feed->blocks[feed->delivered++]);

	CHECK(err == ERR_OK); /* take_block has verified it */
	block_export(client, &ref, ref.header.height, &client->answer->block);
	members_on_block(client, ref.header.height, client->block);
	event->type = PERCH_EVENT_FEED_BLOCK;
	event->node = feed->source;
	event->block = &client->answer->block;
}

static void explain_stall(struct perch *client)
{
	struct perch_failure *failure = &client->failure;
	enum err err = client->feed.err;

	snprintf(failure->code, sizeof(failure->code), "%s", err_name(err));
	snprintf(failure->text, sizeof(failure->text),
		"too few nodes serve the feed; follow all blocks meanwhile. "
		"The last cause: %s",
		err == ERR_NOT_FOUND
			? "a node does not have the port or company, or has no "
			  "feed for blocks this old"
			: err_text(err));
}

static bool has_any_gap(const struct perch *client)
{
	for (size_t i = 0; i < client->net.node_count; i++) {
		if (has_gap(client, &client->conns[i]))
			return true;
	}
	return false;
}

/* Report that the feed is served, or is no longer. Report a stall again if it
 * now has a gap, because that lasts until the user skips it. */
static bool report_state(
	struct perch *client, struct perch_event *event, time_ms now)
{
	struct client_feed *feed = &client->feed;
	bool is_served = are_enough(client, serving_nodes(client));

	if (is_served)
		feed->stall_at = 0;
	else if (feed->stall_at == 0)
		feed->stall_at = now + STALL_MS;

	bool is_gap = !is_served && has_any_gap(client);
	bool is_new_stall = !feed->is_stalled || (is_gap && !feed->has_gap);
	if (is_served ? feed->is_served : !is_new_stall || now < feed->stall_at)
		return false;

	feed->is_served = is_served;
	feed->is_stalled = !is_served;
	feed->has_gap = is_gap;
	if (is_gap)
		feed->err = ERR_NOT_FOUND;
	event->type = PERCH_EVENT_FEED_STATE;
	if (!is_served) {
		explain_stall(client);
		event->err = (enum perch_err)feed->err;
		event->failure = &client->failure;
	}
	return true;
}

bool feed_tick(struct perch *client, struct perch_event *event, time_ms now)
{
	struct client_feed *feed = &client->feed;

	if (!feed->on)
		return false;
	if (feed->delivered < feed->count) {
		deliver(client, event);
		return true;
	}
	choose_nodes(client, now);
	return report_state(client, event, now);
}

time_ms feed_deadline(const struct perch *client, time_ms now)
{
	const struct client_feed *feed = &client->feed;
	time_ms at = INT64_MAX;

	if (feed->stall_at != 0 && !feed->is_stalled)
		at = feed->stall_at;
	for (size_t i = 0; i < client->net.node_count; i++) {
		if (client->conns[i].feed.retry_at > now)
			at = earliest(at, client->conns[i].feed.retry_at);
	}
	return at;
}
