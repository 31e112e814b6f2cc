/* client/confirm.c -- compare the answers of several nodes, where an answer has
 * no proof.
 *
 * Up to max_faulty nodes may lie. So the request goes from node to node, in
 * rounds, until one sends a proof, enough agree, or the request times out. Only
 * the latest answer of each node counts.
 */
#include "client/confirm.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/host.h"
#include "client/tx_status.h"
#include "clock/clock.h"

/* The values of an answer in which honest nodes can differ. */
enum claim_value { CLAIM_HEIGHT, CLAIM_TIME, CLAIM_OLDEST, CLAIM_VALUES };

struct node_claim {
	enum message_type type;
	struct hash digest; /* covers the values that must be equal */
	uint64_t values[CLAIM_VALUES];
};

struct claims {
	uint64_t nodes;         /* nodes that have made a claim, one bit each */
	char last_refusal[280]; /* with the name of its node; or empty */
	struct node_claim by_node[];
};

static unsigned count_of(uint64_t nodes)
{
	return (unsigned)__builtin_popcountll(nodes);
}

unsigned confirm_count(const struct perch *client)
{
	const struct perch_network *net = &client->net;

	return net->signer_count > 0 && net->signer_count <= net->max_faulty
		       ? (unsigned)net->signer_count
		       : net->max_faulty + 1;
}

/* Return the voters among these nodes. max_faulty does not limit the number of
 * learners that lie. */
static uint64_t voters_of(const struct perch *client, uint64_t nodes)
{
	for (size_t i = 0; i < client->net.node_count; i++) {
		if (!signers_have(&client->signers, &client->conns[i].key))
			nodes &= ~(UINT64_C(1) << i);
	}
	return nodes;
}

unsigned confirm_voters(const struct perch *client, uint64_t nodes)
{
	return count_of(voters_of(client, nodes));
}

bool confirm_has_honest(const struct perch *client, uint64_t nodes)
{
	if (client->net.max_faulty == 0)
		return nodes != 0;
	return confirm_voters(client, nodes) >= confirm_count(client);
}

bool perch_has_honest(const struct perch *client, uint64_t nodes)
{
	return confirm_has_honest(client, nodes);
}

bool perch_is_quorum(const struct perch *client, uint64_t nodes)
{
	return conns_are_quorum(client, nodes);
}

bool confirm_is_needed(
	const struct perch *client, const struct request *request)
{
	/* The search for changes of members counts its answers itself. */
	return confirm_count(client) > 1 && !request->query.evaluator &&
	       (!request->pinned || request->checking) &&
	       request->purpose != REQUEST_MEMBERS;
}

/* ---- the claims about one request ---- */

/* Return the nodes whose claim has this type and, unless NULL, this digest. */
static uint64_t nodes_claiming(const struct claims *claims,
	enum message_type type, const struct hash *digest)
{
	uint64_t nodes = 0;

	for (size_t i = 0; i < PERCH_NODES_MAX; i++) {
		if ((claims->nodes >> i & 1) != 0 &&
			claims->by_node[i].type == type &&
			(digest == NULL ||
				hash_equal(&claims->by_node[i].digest, digest)))
			nodes |= UINT64_C(1) << i;
	}
	return nodes;
}

/* Record a node's claim. Return all voters that claim the same. */
static uint64_t record(const struct perch *client, struct request *request,
	const struct conn *conn, const struct node_claim *claim)
{
	size_t count = client->net.node_count;

	if (request->claims == NULL)
		request->claims = calloc(
			1, sizeof(struct claims) + count * sizeof(*claim));
	CHECK(request->claims != NULL && (size_t)conn->index < count);

	request->claims->nodes |= UINT64_C(1) << conn->index;
	request->claims->by_node[conn->index] = *claim;
	return voters_of(client,
		nodes_claiming(request->claims, claim->type, &claim->digest));
}

/* Return those of `nodes` whose value is at most `limit`. */
static uint64_t nodes_up_to(const struct claims *claims, uint64_t nodes,
	enum claim_value value, uint64_t limit)
{
	for (size_t i = 0; i < PERCH_NODES_MAX; i++) {
		if ((nodes >> i & 1) != 0 &&
			claims->by_node[i].values[value] > limit)
			nodes &= ~(UINT64_C(1) << i);
	}
	return nodes;
}

/* Return the n-th lowest value that these nodes claim; n counts from 1. */
static uint64_t nth_lowest(const struct claims *claims, uint64_t nodes,
	enum claim_value value, unsigned n)
{
	uint64_t found = UINT64_MAX;

	for (size_t i = 0; i < PERCH_NODES_MAX; i++) {
		if ((nodes >> i & 1) == 0)
			continue;
		uint64_t own = claims->by_node[i].values[value];
		if (own < found &&
			count_of(nodes_up_to(claims, nodes, value, own)) >= n)
			found = own;
	}
	return found;
}

/* Queue a request for the next node. Pause after each round. */
static void ask_next(
	struct perch *client, struct request *request, const struct conn *conn)
{
	if (request->node != conn->index)
		return; /* a late answer: the next node was asked */

	time_ms after = conns_next_after(client, request->tried, true);
	request_requeue(client, request,
		clock_monotonic() + (after < 0 ? CLIENT_TX_RETRY_MS : after));
}

/* True if a node that is or may soon be connected has not got the request. */
static bool has_unasked(struct perch *client, const struct request *request)
{
	return conns_next_after(client, request->asked, true) >= 0;
}

/* ---- the status of a transaction ---- */

static struct hash tx_status_digest(const struct tx_status *tx_status)
{
	struct {
		uint64_t status, height, index;
		struct hash block, receipt;
	} equal = {.status = tx_status->status};

	if (tx_status->status >= PERCH_ORDERED) {
		equal.height = tx_status->height;
		equal.index = tx_status->index;
		equal.block = tx_status->block;
		equal.receipt = hash_bytes(tx_status->receipt);
	}
	return hash_bytes(view_of(&equal, sizeof(equal)));
}

/* Narrow the span of searched blocks to one that enough of these nodes cover.
 */
static void narrow_span(const struct claims *claims, uint64_t nodes,
	unsigned needed, struct tx_status *tx_status)
{
	uint64_t since = nth_lowest(claims, nodes, CLAIM_OLDEST, needed);
	uint64_t covering = nodes_up_to(claims, nodes, CLAIM_OLDEST, since);
	unsigned n = count_of(covering) + 1 - needed;

	tx_status->since = since == UINT64_MAX ? 0 : since;
	tx_status->as_of = nth_lowest(claims, covering, CLAIM_HEIGHT, n);
	tx_status->as_of_time = nth_lowest(claims, covering, CLAIM_TIME, n);
}

/* True if another node may have a transaction that some have not found. If
 * those have searched all blocks, do not wait for a new connection. */
static bool may_be_elsewhere(struct perch *client,
	const struct request *request, const struct tx_status *tx_status)
{
	if (tx_status->status != PERCH_UNKNOWN)
		return false;
	return tx_status->since == SEARCHED_ALL
		       ? conns_next_after(client, request->asked, false) == 0
		       : has_unasked(client, request);
}

bool confirm_tx_status(struct perch *client, struct request *request,
	const struct conn *conn, struct tx_status *tx_status)
{
	uint64_t since = tx_status_since(&request->tx, tx_status);
	struct node_claim claim = {
		.type = MESSAGE_TX_STATUS,
		.digest = tx_status_digest(tx_status),
		.values[CLAIM_HEIGHT] = tx_status->as_of,
		.values[CLAIM_TIME] = tx_status->as_of_time,
		.values[CLAIM_OLDEST] = since == 0 ? UINT64_MAX : since,
	};
	uint64_t agreeing = record(client, request, conn, &claim);

	if (confirm_has_honest(client, agreeing)) {
		narrow_span(request->claims, agreeing, confirm_count(client),
			tx_status);
		if (!may_be_elsewhere(client, request, tx_status))
			return true;
	}
	ask_next(client, request, conn);
	return false;
}

/* ---- refusals ---- */

/* A node that refuses the proof of "final" also claims that status. */
static struct hash refusal_digest(
	const struct request *request, const struct refused *refused)
{
	struct hash equal[2] = {hash_bytes(refused->code)};

	if (request->checking && request_is_tx(request))
		equal[1] = tx_status_digest(&request->tx.tx_status);
	return hash_bytes(view_of(equal, sizeof(equal)));
}

static void keep_refusal(struct claims *claims, const struct conn *conn,
	const struct refused *refused)
{
	struct perch_failure sent;

	convert_printable(sent.code, sizeof(sent.code), refused->code);
	convert_printable(sent.text, 180, refused->text);
	snprintf(claims->last_refusal, sizeof(claims->last_refusal),
		". Unconfirmed, %s says %s: %.180s", conn->node.name, sent.code,
		sent.text);
}

bool confirm_refusal(struct perch *client, struct request *request,
	const struct conn *conn, const struct refused *refused)
{
	enum err err = err_from_name(refused->code, ERR_NOT_FOUND);
	struct node_claim claim = {
		.type = MESSAGE_REFUSED,
		.digest = refusal_digest(request, refused),
	};
	uint64_t agreeing = record(client, request, conn, &claim);

	/* The user books again after a refusal. An honest node that is behind
	 * can refuse a valid transaction, so a quorum must agree. */
	bool is_agreed = request->query.type == MESSAGE_SUBMIT
				 ? conns_are_quorum(client, agreeing)
				 : confirm_has_honest(client, agreeing);
	if (is_agreed && (err_again(err) != AGAIN_OTHER_NODE ||
				 !has_unasked(client, request)))
		return true;

	keep_refusal(request->claims, conn, refused);
	ask_next(client, request, conn);
	return false;
}

/* ---- the head of the chain ---- */

static struct hash head_digest(const struct perch_head *head)
{
	struct {
		uint64_t height, final_height;
		int64_t time;
		struct perch_hash hash, final_hash, state_root;
	} equal = {head->height, head->final_height, head->time, head->hash,
		head->final_hash, head->state_root};

	return hash_bytes(view_of(&equal, sizeof(equal)));
}

enum head_verdict confirm_head(struct perch *client, struct request *request,
	const struct conn *conn, struct perch_head *head)
{
	unsigned needed = confirm_count(client);
	struct node_claim claim = {
		.type = MESSAGE_HEAD,
		.digest = head_digest(head),
		.values[CLAIM_HEIGHT] = head->final_height,
		.values[CLAIM_TIME] = (uint64_t)head->time,
		.values[CLAIM_OLDEST] = head->first_height,
	};
	uint64_t agreeing = record(client, request, conn, &claim);
	const struct claims *claims = request->claims;
	uint64_t all = nodes_claiming(claims, MESSAGE_HEAD, NULL);

	head->first_height = nth_lowest(claims, all, CLAIM_OLDEST, 1);
	if (confirm_has_honest(client, agreeing))
		return HEAD_CONFIRMED;

	/* A busy chain grows between two answers. The median of 2 * max_faulty
	 * + 1 values lies between those of two honest nodes. */
	all = voters_of(client, all);
	uint64_t height = nth_lowest(claims, all, CLAIM_HEIGHT, needed);
	if (height == 0 || (count_of(all) < 2 * needed - 1 &&
				   count_of(all) < client->net.signer_count)) {
		ask_next(client, request, conn);
		return HEAD_UNCONFIRMED;
	}
	head->height = head->final_height = height;
	head->time = (int64_t)nth_lowest(claims, all, CLAIM_TIME, needed);
	return HEAD_NEEDS_CERTIFICATE;
}

void confirm_explain(const struct perch *client, const struct request *request,
	struct perch_failure *failure)
{
	if (request->claims == NULL)
		return;
	snprintf(failure->text, sizeof(failure->text),
		"too few nodes agree: %u of %u have answered, and %u may be "
		"Byzantine; check that the others are up%s",
		count_of(request->claims->nodes),
		(unsigned)client->net.node_count, client->net.max_faulty,
		request->claims->last_refusal);
}
