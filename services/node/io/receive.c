/* node/io/receive.c -- messages of the other nodes. */
#include "verify.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "gen/peer.h"
#include "gen/request.h"
#include "ledger/envelope.h"
#include "service/log.h"

/* Return the I/O loop of the chain with this number, or NULL. A process can run
 * two chains over the same connections. */
static struct io *io_of(struct io *io, uint64_t chain)
{
	while (io != NULL && io->config.engine->chain != chain)
		io = io->second;
	return io;
}

/* True if this node must ignore the peer's message. A miner announces its
 * blocks to every member. A learner (a node without a vote) connects to only a
 * few members, and cannot request a block from any other. */
static bool must_ignore(const struct io *io, const struct peer *peer)
{
	return io->config.engine->mines && io->links->learner &&
	       peer->socket == NULL;
}

static void receive_relay(struct io *io, struct peer *peer, struct view body)
{
	struct relay relay;
	enum err err = relay_decode(&relay, body);
	if (err == ERR_OK) {
		io = io_of(io, relay.chain);
		err = io == NULL ? ERR_NETWORK : ERR_OK;
	}

	if (err == ERR_OK) {
		if (must_ignore(io, peer))
			return;
		struct replica_event event = {
			.type = REPLICA_EVENT_RECEIVE,
			.receive.from = peer->key,
			.receive.message = relay.message,
			.receive.blocks = relay.blocks,
			.receive.block_count = relay.blocks_count,
		};
		err = io_step(io, &event);
	}

	if (err != ERR_OK)
		log_warn("peer", "refused a message from %s: %s", peer->name,
			err_text(err));
}

static void receive_forward(
	struct io *io, const struct peer *peer, struct view body)
{
	struct forward forward;
	if (forward_decode(&forward, body) != ERR_OK)
		return;

	io = io_of(io, forward.chain);
	if (io == NULL)
		return;

	for (size_t i = 0; i < forward.txs_count; i++) {
		/* If the transaction is refused, only log that: the node to
		 * which the wallet sent it still has it. */
		enum err err = io_queue_forwarded(io, peer, forward.txs[i]);
		if (err != ERR_OK)
			log_debug("peer",
				"rejected a forwarded transaction: %s",
				err_name(err));
	}
}

/* Process a `precommit` or a `prevote`. */
static void receive_signature(struct io *io, struct peer *peer,
	enum message_type type, struct view body)
{
	struct signed_vote vote;
	if (vote_open(&vote, body) != ERR_OK)
		return;

	io = io_of(io, vote.statement.chain);
	if (io == NULL)
		return;

	/* The peer gets its last signature back when it connects again
	 * (replica/rollback.c). */
	if (type == MESSAGE_PRECOMMIT && !io->config.engine->mines &&
		key_equal(&vote.signer, &peer->key) &&
		vote.statement.height > peer->last_signed.statement.height)
		peer->last_signed = vote;

	/* With this node's own signature, a certificate needs one verification
	 * less. */
	io_sign(io);

	struct replica_event event = {
		.type = type == MESSAGE_PRECOMMIT ? REPLICA_EVENT_PRECOMMIT
						  : REPLICA_EVENT_PREVOTE,
		.receive.from = peer->key,
		.receive.message = body,
	};
	enum err err = io_step(io, &event);
	if (err != ERR_OK)
		log_warn("finality", "refused a vote from %s: %s", peer->name,
			err_text(err));
}

/* Find the statement to sign for a peer. This node may have lost an old block,
 * because it fetched a newer state. If it still has the certificate, it signs
 * what a quorum has signed. Otherwise, the nodes that have the block could not
 * prove it any more. */
static enum err find_statement(
	struct io *io, uint64_t height, struct vote_statement *out)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct certificate certificate;
	size_t size;
	enum err err = io_statement(io, height, out);
	if (err == ERR_OK || err == ERR_BEHIND ||
		!io_stored_certificate(io, height, bytes, &size))
		return err;
	err = certificate_open(&certificate, out, view_of(bytes, size));
	/* Without a voter set, a quorum of earlier voters may have signed a
	 * block that was lost. */
	if (err == ERR_OK && out->voter_set_count == 0 &&
		!replica_certificate_suffices(
			io->replica, view_of(bytes, size), NULL))
		return ERR_SIGNERS;
	out->round = 0;
	out->voter_set_count = 0;
	return err;
}

void io_on_query(struct io *io, const struct key *from, uint64_t height)
{
	struct vote_statement statement;
	uint8_t before[PRECOMMIT_BYTES_MAX];
	bool is_known = find_statement(io, height, &statement) == ERR_OK ||
			io_ancestor_statement(io, from, height, &statement);
	struct replica_event event = {
		.type = REPLICA_EVENT_QUERY,
		.query.from = *from,
		.query.height = height,
		.query.statement = is_known ? &statement : NULL,
		.query.signed_before = io_signed_before(io, height, before),
	};
	io_step(io, &event);
}

static void receive_precommit_query(
	struct io *io, const struct peer *peer, struct view body)
{
	struct precommit_query query;
	if (precommit_query_decode(&query, body) != ERR_OK)
		return;
	io = io_of(io, query.chain);
	if (io != NULL)
		io_on_query(io, &peer->key, query.height);
}

static void refuse_peer(struct io *io, const struct peer *peer, enum err err)
{
	struct refused refusal = {
		.code = view_text(err_name(err)),
		.text = view_text(err_text(err)),
	};
	uint8_t body[512];
	size_t size = refused_encode(body, sizeof(body), &refusal);
	CHECK(size > 0);
	links_send(io->links, &peer->key, MESSAGE_REFUSED, view_of(body, size));
}

/* Check a peer's network, wire version and key. Each refusal is sent to the
 * peer, but logged here only when its reason changes. */
static void receive_hello(struct io *io, struct peer *peer, struct view body)
{
	struct hello hello;

	enum err err = hello_decode(&hello, body);
	if (err == ERR_OK && hello.wire_version != WIRE_VERSION)
		err = ERR_VERSION;
	else if (err == ERR_OK &&
		 !hash_equal(&hello.network, &io->config.genesis->network))
		err = ERR_NETWORK;
	else if (err == ERR_OK && !key_equal(&hello.key, &peer->key))
		err = ERR_KEY;
	peer->is_accepted = err == ERR_OK;
	if (err == ERR_OK)
		links_read_features(peer, &hello);
	else
		refuse_peer(io, peer, err);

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

void io_receive(struct io *io, const struct bus_message *message)
{
	struct envelope envelope;

	if (!message->has_sender || message->frame_count != 1)
		return;
	struct peer *peer = links_find(io->links, &message->sender);
	if (peer == NULL)
		return;

	enum err err = envelope_open(
		&envelope, message->frames[0], &io->config.genesis->network);
	if (err == ERR_OK && !key_equal(&envelope.sender, &message->sender))
		err = ERR_KEY;
	if (err != ERR_OK) {
		log_warn("peer", "refused a frame from %s: %s", peer->name,
			err_text(err));
		return;
	}

	/* A peer of another protocol or network must not vote here. */
	enum message_type type = (enum message_type)envelope.type;
	if (type == MESSAGE_HELLO)
		receive_hello(io, peer, envelope.body);
	if (type == MESSAGE_REFUSED)
		receive_refusal(peer, envelope.body);
	if (!peer->is_accepted)
		return;
	peer->received_at = clock_monotonic();

	switch (envelope.type) {
	case MESSAGE_RELAY:
		receive_relay(io, peer, envelope.body);
		break;
	case MESSAGE_FORWARD:
		receive_forward(io, peer, envelope.body);
		break;
	case MESSAGE_PRECOMMIT:
	case MESSAGE_PREVOTE:
		receive_signature(io, peer, type, envelope.body);
		break;
	case MESSAGE_PRECOMMIT_QUERY:
		receive_precommit_query(io, peer, envelope.body);
		break;
	case MESSAGE_CHANGE_QUERY:
	case MESSAGE_CERTIFIED:
		for (; io != NULL; io = io->second)
			io_members_receive(io, peer, type, envelope.body);
		break;
	case MESSAGE_PING:
	case MESSAGE_PONG:
	case MESSAGE_PEERS_QUERY:
	case MESSAGE_PEERS:
		io_peers_receive(io, peer, type, envelope.body);
		break;
	}
}
