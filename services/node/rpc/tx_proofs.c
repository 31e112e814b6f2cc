/* node/rpc/tx_proofs.c -- sends the proof of a final transaction with its
 * status, so that a client that verifies needs no second round trip.
 *
 * The node never waits for a proof. If it lacks a certificate, it sends the
 * status alone, and the client asks for the certified block.
 */
#include "node/node.h"

#include <string.h>

#include "base/check.h"
#include "crypto/merkle.h"

/* The parts of a proof that are the same for all clients. */
struct block_proof {
	struct tx_proofs message; /* its answers are those of one client */
	struct merkle_tree tree;
	uint8_t headers[TX_PROOFS_HEADERS_MAX][BLOCK_HEADER_BYTES_MAX];
};

/* ---- the proof of a block ---- */

/* Voters that finalise several blocks at once sign only the last one. So find
 * the first certificate from this height on. Return its height, or 0. */
static uint64_t add_signatures(
	struct tx_proofs *out, struct io *io, uint64_t first)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct certificate certificate;
	struct vote_statement statement;
	size_t size;

	for (uint64_t height = first; height < first + TX_PROOFS_HEADERS_MAX &&
				      height <= replica_final(io->replica);
		height++) {
		if (!io_present_certificate(io, height, bytes, &size) ||
			certificate_open(&certificate, &statement,
				view_of(bytes, size)) != ERR_OK)
			continue;

		out->signatures_count = certificate.signatures_count;
		memcpy(out->signatures, certificate.signatures,
			sizeof(out->signatures));
		out->round = statement.round;
		out->voter_set_count = statement.voter_set_count;
		out->voter_set[0] = statement.voter_set[0];
		return height;
	}
	return 0;
}

/* Add the headers from `block` up to the height `last`. */
static bool add_headers(struct block_proof *out, struct io *io,
	const struct block_ref *block, uint64_t last)
{
	struct tx_proofs *message = &out->message;
	uint8_t bytes[BLOCK_BYTES_MAX];

	message->headers[0] = block->header_bytes;
	message->headers_count = 1;
	for (uint64_t height = block->header.height + 1; height <= last;
		height++) {
		size_t at = message->headers_count++;
		struct block_ref later;

		if (io_open_block(io, height, bytes, &later) != ERR_OK)
			return false;
		memcpy(out->headers[at], later.header_bytes.data,
			later.header_bytes.size);
		message->headers[at] =
			view_of(out->headers[at], later.header_bytes.size);
	}
	return true;
}

/* Add a receipt from each left subtree along the tree's right edge. Take the
 * shortest, so that no party can lengthen the answers of the others. */
static void add_earlier(struct block_proof *out, const struct block *body)
{
	struct proved_receipt *earlier = out->message.earlier;
	size_t first = 0;

	for (size_t size = BLOCK_TXS_MAX / 2; size > 0; size /= 2) {
		size_t best = first;

		if (first + size >= body->receipts_count)
			continue;
		for (size_t i = first; i < first + size; i++) {
			if (body->receipts[i].size < body->receipts[best].size)
				best = i;
		}

		earlier->receipt = body->receipts[best];
		earlier->path_count = merkle_tree_path(
			&out->tree, best, earlier->path, &earlier->sides);
		earlier++;
		first += size;
	}
}

static bool build_proof(struct block_proof *out, struct node_chain *chain,
	const struct block_ref *block)
{
	const struct block *body = &chain->node->decoded;
	uint64_t last =
		add_signatures(&out->message, chain->io, block->header.height);

	if (last == 0 || !add_headers(out, chain->io, block, last))
		return false;
	merkle_tree_build(&out->tree, body->receipts, body->receipts_count);
	add_earlier(out, body);
	return true;
}

/* ---- answers ---- */

static void send_status(struct server *server, const struct tx_answer *answer)
{
	server_answer(server, &answer->origin, MESSAGE_TX_STATUS,
		tx_status_encode(server->body, sizeof(server->body),
			&answer->tx_status));
}

/* Encode the answers of one client in server->body. Return the size, or 0 if
 * they are too long. */
static size_t encode_proofs(struct server *server, struct block_proof *proof,
	const struct tx_answer *answers, size_t count)
{
	struct tx_proofs *message = &proof->message;
	uint8_t room[ENVELOPE_BODY_BYTES_MAX];
	size_t used = 0;

	message->answers_count = count;
	message->earlier_count = 0;
	for (size_t i = 0; i < count; i++) {
		const struct tx_status *tx_status = &answers[i].tx_status;
		struct proved_status *out = &message->answers[i];
		size_t size = tx_status_encode(
			room + used, sizeof(room) - used, tx_status);

		CHECK(size > 0); /* the receipts have fit in one block */
		out->request =
			view_of(answers[i].origin.request, REQUEST_ID_SIZE);
		out->status = view_of(room + used, size);
		out->path_count = merkle_tree_path(
			&proof->tree, tx_status->index, out->path, &out->sides);
		used += size;

		size_t subtrees =
			merkle_right_turns(out->path_count, out->sides);
		if (subtrees > message->earlier_count)
			message->earlier_count = subtrees;
	}
	return tx_proofs_encode(server->body, sizeof(server->body), message);
}

static void send_proofs(struct server *server, struct block_proof *proof,
	const struct tx_answer *answers, size_t count)
{
	struct origin origin = answers[0].origin;
	bool can_read =
		proof->message.voter_set_count == 0 || !origin.lacks_voter_set;
	size_t size =
		can_read ? encode_proofs(server, proof, answers, count) : 0;

	origin.is_bundled = false; /* the message has its own ids */
	if (size > 0)
		server_answer(server, &origin, MESSAGE_TX_PROOFS, size);
	for (size_t i = 0; size == 0 && i < count; i++)
		send_status(server, &answers[i]);
}

/* Move more answers for the client of answers[0] behind that one. Return how
 * many go into its message. */
static size_t group_by_client(struct tx_answer *answers, size_t count)
{
	size_t found = 1;

	for (size_t i = 1; i < count && found < TX_PROOFS_ANSWERS_MAX; i++) {
		if (!origin_same_client(&answers[i].origin, &answers[0].origin))
			continue;
		struct tx_answer other = answers[found];
		answers[found++] = answers[i];
		answers[i] = other;
	}
	return found;
}

void send_tx_answers(struct node_chain *chain, const struct block_ref *block,
	struct tx_answer *answers, size_t count)
{
	struct server *server = &chain->node->server;
	struct block_proof proof;
	size_t wanted = 0;

	for (size_t i = 0; i < count; i++) {
		if (answers[i].origin.takes_proofs &&
			answers[i].tx_status.status == TX_FINAL)
			answers[wanted++] = answers[i];
		else
			send_status(server, &answers[i]);
	}

	if (wanted == 0 || !build_proof(&proof, chain, block)) {
		for (size_t i = 0; i < wanted; i++)
			send_status(server, &answers[i]);
		return;
	}

	for (size_t done = 0, group; done < wanted; done += group) {
		group = group_by_client(answers + done, wanted - done);
		send_proofs(server, &proof, answers + done, group);
	}
}
