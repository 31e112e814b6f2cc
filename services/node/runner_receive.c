/* node/runner_receive.c -- messages of the other nodes. */
#include "runner_verify.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "gen/peer.h"
#include "gen/request.h"
#include "ledger/envelope.h"
#include "service/log.h"

/* Return the runner of the chain with this number, or NULL. A process can run
 * two chains over the same connections. */
static struct runner *runner_of(struct runner *runner, uint64_t chain)
{
	while (runner != NULL && runner->config.engine->chain != chain)
		runner = runner->second;
	return runner;
}

/* True if this node must ignore the peer's message. A miner announces its
 * blocks to every member. A stand-by (a node without a vote) connects to only a
 * few members, and cannot request a block from any other. */
static bool must_ignore(const struct runner *runner, const struct peer *peer)
{
	return runner->config.engine->mines && runner->links->standby &&
	       peer->socket == NULL;
}

static void receive_relay(
	struct runner *runner, struct peer *peer, struct view body)
{
	struct relay relay;
	enum err err = relay_decode(&relay, body);
	if (err == ERR_OK) {
		runner = runner_of(runner, relay.chain);
		err = runner == NULL ? ERR_NETWORK : ERR_OK;
	}

	if (err == ERR_OK) {
		if (must_ignore(runner, peer))
			return;
		struct node_event event = {
			.type = NODE_RECEIVE,
			.from = peer->key,
			.bytes = relay.message,
			.blocks = relay.blocks,
			.block_count = relay.blocks_count,
		};
		err = runner_give(runner, &event);
	}

	if (err != ERR_OK)
		log_warn("peer", "refused a message of %s: %s", peer->name,
			err_text(err));
}

static void receive_forward(
	struct runner *runner, const struct peer *peer, struct view body)
{
	struct forward forward;
	if (forward_decode(&forward, body) != ERR_OK)
		return;

	runner = runner_of(runner, forward.chain);
	if (runner == NULL)
		return;

	for (size_t i = 0; i < forward.txs_count; i++) {
		/* If the transaction is refused, only log that: the node to
		 * which the wallet sent it still has it. */
		enum err err =
			runner_queue_forwarded(runner, peer, forward.txs[i]);
		if (err != ERR_OK)
			log_debug("peer", "a forwarded transaction: %s",
				err_name(err));
	}
}

/* Process a `checkpoint` or an `attestation`. */
static void receive_signature(struct runner *runner, struct peer *peer,
	enum message_type type, struct view body)
{
	struct signed_checkpoint checkpoint;
	if (checkpoint_open(&checkpoint, body) != ERR_OK)
		return;

	runner = runner_of(runner, checkpoint.statement.chain);
	if (runner == NULL)
		return;

	/* The peer gets its last signature back when it connects again
	 * (core/rollback.c). */
	if (type == MESSAGE_CHECKPOINT && !runner->config.engine->mines &&
		key_equal(&checkpoint.signer, &peer->key) &&
		checkpoint.statement.height >
			peer->last_signed.statement.height)
		peer->last_signed = checkpoint;

	struct node_event event = {
		.type = type == MESSAGE_CHECKPOINT ? NODE_CHECKPOINT
						   : NODE_ATTESTATION,
		.from = peer->key,
		.bytes = body,
	};
	enum err err = runner_give(runner, &event);
	if (err != ERR_OK)
		log_warn("checkpoint", "refused one of %s: %s", peer->name,
			err_text(err));
}

/* Find the statement to sign for a peer. This node may have lost an old block,
 * because it fetched a newer state. If it still has the certificate, it signs
 * what a quorum has signed. Otherwise, the nodes that have the block could not
 * prove it any more. */
static enum err find_statement(struct runner *runner, uint64_t height,
	struct checkpoint_statement *out)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct certificate certificate;
	size_t size;
	enum err err = runner_statement(runner, height, out);
	if (err == ERR_OK || err == ERR_BEHIND ||
		!runner_certificate(runner, height, bytes, &size))
		return err;
	err = certificate_decode(&certificate, view_of(bytes, size));
	if (err == ERR_OK)
		err = checkpoint_statement_decode(out, certificate.statement);
	out->round = 0;
	return err;
}

void runner_on_query(
	struct runner *runner, const struct key *from, uint64_t height)
{
	struct checkpoint_statement statement;
	uint8_t before[CHECKPOINT_BYTES_MAX];
	bool is_known = find_statement(runner, height, &statement) == ERR_OK;
	struct node_event event = {
		.type = NODE_QUERY,
		.from = *from,
		.height = height,
		.statement = is_known ? &statement : NULL,
		.bytes = runner_signed_before(runner, height, before),
	};
	runner_give(runner, &event);
}

static void receive_checkpoint_query(
	struct runner *runner, const struct peer *peer, struct view body)
{
	struct checkpoint_query query;
	if (checkpoint_query_decode(&query, body) != ERR_OK)
		return;
	runner = runner_of(runner, query.chain);
	if (runner != NULL)
		runner_on_query(runner, &peer->key, query.height);
}

static void refuse_peer(
	struct runner *runner, const struct peer *peer, enum err err)
{
	struct refused refusal = {
		.code = view_text(err_name(err)),
		.text = view_text(err_text(err)),
	};
	uint8_t body[512];
	size_t size = refused_encode(body, sizeof(body), &refusal);
	CHECK(size > 0);
	links_send(runner->links, &peer->key, MESSAGE_REFUSED,
		view_of(body, size));
}

/* Check a peer's network, protocol version and key. Each refusal is sent to the
 * peer, but logged here only when its reason changes. */
static void receive_hello(
	struct runner *runner, struct peer *peer, struct view body)
{
	struct hello hello;

	enum err err = hello_decode(&hello, body);
	if (err == ERR_OK && hello.protocol != PROTOCOL_VERSION)
		err = ERR_VERSION;
	else if (err == ERR_OK &&
		 !hash_equal(&hello.network, &runner->config.genesis->network))
		err = ERR_NETWORK;
	else if (err == ERR_OK && !key_equal(&hello.key, &peer->key))
		err = ERR_KEY;
	peer->is_accepted = err == ERR_OK;
	if (err == ERR_OK)
		links_read_features(peer, &hello);
	else
		refuse_peer(runner, peer, err);

	if (err != ERR_OK && strcmp(peer->fault, err_name(err)) != 0)
		log_warn(
			"peer", "%s is refused: %s", peer->name, err_text(err));
	snprintf(peer->fault, sizeof(peer->fault), "%s",
		err == ERR_OK ? "" : err_name(err));
}

static void receive_refusal(struct peer *peer, struct view body)
{
	struct refused refusal;
	if (refused_decode(&refusal, body) == ERR_OK)
		log_warn("peer", "%s refuses this node: %.*s", peer->name,
			(int)refusal.text.size,
			(const char *)refusal.text.data);
}

void runner_receive(struct runner *runner, const struct bus_message *message)
{
	struct envelope envelope;

	if (!message->has_sender || message->frame_count != 1)
		return;
	struct peer *peer = links_find(runner->links, &message->sender);
	if (peer == NULL)
		return;

	enum err err = envelope_open(&envelope, message->frames[0],
		&runner->config.genesis->network);
	if (err == ERR_OK && !key_equal(&envelope.sender, &message->sender))
		err = ERR_KEY;
	if (err != ERR_OK) {
		log_warn("peer", "refused a frame of %s: %s", peer->name,
			err_text(err));
		return;
	}

	/* A peer of another protocol or network must not vote here. */
	enum message_type type = (enum message_type)envelope.type;
	if (type == MESSAGE_HELLO)
		receive_hello(runner, peer, envelope.body);
	if (type == MESSAGE_REFUSED)
		receive_refusal(peer, envelope.body);
	if (!peer->is_accepted)
		return;
	peer->received_at = clock_monotonic();

	switch (envelope.type) {
	case MESSAGE_RELAY:
		receive_relay(runner, peer, envelope.body);
		break;
	case MESSAGE_FORWARD:
		receive_forward(runner, peer, envelope.body);
		break;
	case MESSAGE_CHECKPOINT:
	case MESSAGE_ATTESTATION:
		receive_signature(runner, peer, type, envelope.body);
		break;
	case MESSAGE_CHECKPOINT_QUERY:
		receive_checkpoint_query(runner, peer, envelope.body);
		break;
	case MESSAGE_CHANGE_QUERY:
	case MESSAGE_CERTIFIED:
		for (; runner != NULL; runner = runner->second)
			runner_members_receive(
				runner, peer, type, envelope.body);
		break;
	case MESSAGE_PING:
	case MESSAGE_PONG:
	case MESSAGE_PEERS_QUERY:
	case MESSAGE_PEERS:
		runner_peers_receive(runner, peer, type, envelope.body);
		break;
	}
}
