/* node/rpc/certify.c -- answers queries for certificates and for evidence.
 *
 * The signatures of a certificate are gathered only when a client asks for it.
 * Evidence proves that a node has signed two different statements for one
 * height.
 */
#include "node/node.h"

#include <string.h>

#include "base/check.h"
#include "gen/vote.h"

/* Answer with a certificate, and with its block if the client asked for both.
 */
static void send_certificate(struct node_chain *chain,
	const struct query *query, struct view certificate)
{
	struct server *server = &chain->node->server;
	enum message_type type = MESSAGE_CERTIFICATE;
	size_t size = certificate.size;
	enum err err = ERR_OK;

	if (query->type == MESSAGE_CERTIFIED_QUERY) {
		type = MESSAGE_CERTIFIED;
		err = io_add_block(chain->io, query->certificate.height,
			certificate, server->body, &size);
	} else {
		memcpy(server->body, certificate.data, size);
	}

	if (err == ERR_OK)
		server_answer(server, &query->origin, type, size);
	else
		server_refuse(server, &query->origin, err);
}

/* Answer a feed_query with the block at this height. */
static void send_feed(struct node_chain *chain, const struct query *query,
	uint64_t height, struct view certificate)
{
	struct server *server = &chain->node->server;
	uint8_t certified[CERTIFIED_BYTES_MAX];
	size_t size;
	enum err err =
		io_add_block(chain->io, height, certificate, certified, &size);

	if (err != ERR_OK) {
		server_refuse(server, &query->origin, err);
		return;
	}

	struct feed feed = {.chain = chain->number,
		.from = query->feed.from,
		.next = height + 1,
		.blocks_count = 1,
		.blocks = {view_of(certified, size)}};
	server_answer(server, &query->origin, MESSAGE_FEED,
		feed_encode(server->body, sizeof(server->body), &feed));
}

enum err wait_for_certificate(
	struct node_chain *chain, const struct query *query, uint64_t height)
{
	/* One block can wake all feeds. They must leave room for clearances. */
	size_t places = query->type == MESSAGE_FEED_QUERY ? CERTIFICATES_MAX / 2
							  : CERTIFICATES_MAX;
	struct waiting_query *wait =
		waiting_add(chain->node->certificates, places, chain, query);
	if (wait == NULL)
		return ERR_BUSY;

	wait->height = height;
	enum err err = io_certify(chain->io, height);
	if (err != ERR_OK)
		wait->chain = NULL;
	return err;
}

/* Answer a query for a certificate at once, or as soon as it is gathered. */
enum err serve_certificate(struct node_chain *chain, const struct query *query)
{
	uint64_t height = query->certificate.height;
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	size_t size;

	if (io_certificate(
		    chain->io, height, query_voter_set(query), bytes, &size)) {
		send_certificate(chain, query, view_of(bytes, size));
		return ERR_OK;
	}
	return wait_for_certificate(chain, query, height);
}

enum err serve_change(struct node_chain *chain, const struct query *query)
{
	struct server *server = &chain->node->server;
	uint64_t after = query->change.after;
	size_t size;

	/* If this node lacks an earlier change of the members, do not answer: a
	 * client that received a later change first would never ask for the
	 * missing one. */
	if (!io_has_all_proofs(chain->io))
		return ERR_BUSY;

	if (!index_find_change(chain->io->index, after, server->body, &size,
		    sizeof(server->body)))
		return after < chain->io->proved.current.height ? ERR_BUSY
								: ERR_NOT_FOUND;

	server_answer(server, &query->origin, MESSAGE_CERTIFIED, size);
	return ERR_OK;
}

static bool names_voters(struct view bytes)
{
	struct vote_statement statement;
	struct certificate certificate;

	return certificate_open(&certificate, &statement, bytes) == ERR_OK &&
	       statement.voter_set_count > 0;
}

/* True if the votes for a block have become a certificate just before this node
 * began to gather the one that the query needs. */
static bool is_for_other_voters(const struct node_chain *chain,
	const struct query *query, struct view bytes)
{
	return names_voters(bytes) &&
	       !replica_certificate_suffices(
		       chain->io->replica, bytes, query_voter_set(query));
}

void answer_certificates(
	struct node_chain *chain, const struct replica_effect *effect)
{
	struct node *node = chain->node;
	struct view certificate = effect->bytes;
	uint8_t stored[CERTIFICATE_BYTES_MAX];
	size_t size;

	/* Too few voters answer. An aircraft may still need the proof of its
	 * clearance, and most clients can verify the block's votes. */
	if (certificate.size == 0 && io_present_certificate(chain->io,
					     effect->height, stored, &size))
		certificate = view_of(stored, size);

	for (size_t i = 0; i < CERTIFICATES_MAX; i++) {
		struct waiting_query *wait = &node->certificates[i];
		const struct query *query = &wait->query;
		if (wait->chain != chain || wait->height != effect->height ||
			is_for_other_voters(chain, query, effect->bytes))
			continue;

		wait->chain = NULL;
		if (certificate.size == 0 || (query->origin.lacks_voter_set &&
						     names_voters(certificate)))
			server_refuse(&node->server, &query->origin,
				effect->err != ERR_OK ? effect->err
						      : ERR_SIGNERS);
		else if (query->type == MESSAGE_FEED_QUERY)
			send_feed(chain, query, effect->height, certificate);
		else
			send_certificate(chain, query, certificate);
	}
}

enum err serve_evidence(struct node_chain *chain, const struct query *query)
{
	struct node *node = chain->node;
	struct server *server = &node->server;
	struct evidence evidence = {.count = 0};
	uint8_t room[EVIDENCE_ITEMS_MAX][DOUBLE_SIGNING_BYTES_MAX];
	uint64_t skip = query->evidence.from;

	for (size_t i = 0; i < node->chain_count; i++) {
		struct index *index = node->chains[i].io->index;
		uint64_t count = index_evidence_count(index), cursor = skip;
		size_t size, at = evidence.items_count;

		skip -= count < skip ? count : skip;
		while (at < EVIDENCE_ITEMS_MAX &&
			index_next(index, INDEX_EVIDENCE, &cursor, room[at],
				&size, sizeof(room[at])) &&
			double_signing_decode(&evidence.items[at],
				view_of(room[at], size)) == ERR_OK)
			at++;

		/* The indexer may have added evidence since `count` was read:
		 * count that evidence, too. */
		if (at > evidence.items_count && cursor > count)
			count = cursor;
		evidence.count += count;
		evidence.items_count = at;
	}

	server_answer(server, &query->origin, MESSAGE_EVIDENCE,
		evidence_encode(server->body, sizeof(server->body), &evidence));
	return ERR_OK;
}
