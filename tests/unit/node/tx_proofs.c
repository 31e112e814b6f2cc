/* tests/unit/node/tx_proofs.c -- libperch accepts each proof that a node sends
 * with an answer, and none with a changed part. The test replaces the node's
 * chain and its server. */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdlib.h>

#include "client/prove.h"
#include "node/node.h"
#include "support/fake/fake.h"
#include "support/vectors.h"
#include "unit/fixtures/certificate_builder.h"

enum { HEIGHTS = TX_PROOFS_HEADERS_MAX + 1, CLIENTS = 3 };
enum { LONG_RECEIPT = ENVELOPE_BODY_BYTES_MAX / 4 };

static struct {
	struct node *node;
	struct perch *client;
	struct keypair voter;

	uint8_t headers[HEIGHTS + 1][HEADER_BYTES_MAX];
	struct block_ref blocks[HEIGHTS + 1]; /* index: height */
	uint64_t certified; /* the only height with a certificate */
	uint8_t receipts[4 * LONG_RECEIPT];

	size_t proved, plain, messages; /* answers of each kind */
	bool is_answered[BLOCK_TXS_MAX];
	bool are_old; /* the clients lack the feature `voter_set` */
} scene;

__typeof__(replica_final) __wrap_replica_final;
__typeof__(io_present_certificate) __wrap_io_present_certificate;
__typeof__(io_open_block) __wrap_io_open_block;
__typeof__(server_answer) __wrap_server_answer;

uint64_t __wrap_replica_final(const struct replica *replica)
{
	(void)replica;
	return HEIGHTS;
}

bool __wrap_io_present_certificate(struct io *io, uint64_t height,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size)
{
	struct vote_statement statement = statement_of(&scene.blocks[height]);

	(void)io;
	if (height != scene.certified)
		return false;

	statement.round = height % 2;
	statement.voter_set_count = height % 3 > 0;
	statement.voter_set[0] = signers_id(&scene.client->signers);
	struct view bytes = signed_certificate(
		&statement, &scene.voter, 1, &scene.client->network);
	memcpy(out, bytes.data, bytes.size);
	*size = bytes.size;
	return true;
}

enum err __wrap_io_open_block(struct io *io, uint64_t height,
	uint8_t bytes[BLOCK_BYTES_MAX], struct block_ref *out)
{
	(void)io;
	*out = scene.blocks[height];
	memcpy(bytes, out->header_bytes.data, out->header_bytes.size);
	out->header_bytes.data = bytes;
	return ERR_OK;
}

static enum err prove(const struct tx_status *tx_status,
	const struct proved_status *proof, const struct tx_proofs *proofs)
{
	struct header header;
	enum err err =
		prove_receipt(scene.client, &header, tx_status, proof, proofs);

	if (err == ERR_OK)
		assert_int_equal(header.height, tx_status->height);
	return err;
}

/* A request's id begins with its transaction's index. */
static void note_answer(const struct origin *origin, const uint8_t *request,
	const struct tx_status *tx_status)
{
	assert_int_equal(request[0], tx_status->index);
	assert_int_equal(origin->client, tx_status->index % CLIENTS);
	assert_false(scene.is_answered[tx_status->index]);
	scene.is_answered[tx_status->index] = true;
}

void __wrap_server_answer(struct server *server, const struct origin *origin,
	enum message_type type, size_t body_size)
{
	struct view body = view_of(server->body, body_size);
	struct tx_status tx_status;
	struct tx_proofs proofs;

	if (type == MESSAGE_TX_STATUS) {
		assert_int_equal(tx_status_decode(&tx_status, body), ERR_OK);
		note_answer(origin, origin->request, &tx_status);
		scene.plain++;
		return;
	}

	assert_true(origin->takes_proofs && !origin->is_bundled);
	assert_int_equal(tx_proofs_decode(&proofs, body), ERR_OK);
	for (size_t i = 0; i < proofs.answers_count; i++) {
		const struct proved_status *proof = &proofs.answers[i];

		assert_int_equal(
			tx_status_decode(&tx_status, proof->status), ERR_OK);
		note_answer(origin, proof->request.data, &tx_status);
		assert_int_equal(prove(&tx_status, proof, &proofs), ERR_OK);
	}
	scene.proved += proofs.answers_count;
	scene.messages++;
}

static void set_up(void)
{
	crypto_start();
	memset(&scene, 0, sizeof(scene));
	scene.node = calloc(1, sizeof(*scene.node));
	scene.node->chains[0].node = scene.node;
	scene.node->chains[0].io = calloc(1, sizeof(struct io));
	scene.client = calloc(1, sizeof(*scene.client));
	scene.voter = fake_pair(1);
	scene.certified = 1;
	signers_set(&scene.client->signers, &scene.voter.key, 1);
	signers_set_needed(&scene.client->signers, 0);
}

static void tear_down(void)
{
	free(scene.node->chains[0].io);
	free(scene.node);
	free(scene.client);
}

AROUND_EACH(set_up, tear_down);

/* Make a chain whose first block has these receipts. */
static void make_chain(size_t count, size_t receipt_size)
{
	static const struct signature none;
	struct block *body = &scene.node->decoded;

	body->receipts_count = count;
	for (size_t i = 0; i < count; i++) {
		scene.receipts[i * receipt_size] = (uint8_t)i;
		body->receipts[i] = view_of(
			scene.receipts + i * receipt_size, receipt_size);
	}

	struct header header = {
		.version = 1,
		.time = 1700000000000,
		.receipt_root = block_items_root(body->receipts, count),
		.engine = view_of("\x91\x01", 2),
	};
	while (++header.height <= HEIGHTS) {
		uint8_t *bytes = scene.headers[header.height];
		size_t size = header_encode(bytes, HEADER_BYTES_MAX, &header);

		assert_int_equal(block_open_header(&scene.blocks[header.height],
					 view_of(bytes, size), &none,
					 &scene.client->network),
			ERR_OK);
		header.parent = scene.blocks[header.height].hash;
	}
}

/* Answer each transaction of block 1. The first `takers` clients take proofs.
 */
static void answer(size_t count, size_t receipt_size, size_t takers)
{
	static struct tx_answer answers[BLOCK_TXS_MAX];

	make_chain(count, receipt_size);
	for (size_t i = 0; i < count; i++)
		answers[i] = (struct tx_answer){
			.origin.client = (uint32_t)(i % CLIENTS),
			.origin.request = {(uint8_t)i},
			.origin.is_bundled = true,
			.origin.takes_proofs = i % CLIENTS < takers,
			.origin.lacks_voter_set = scene.are_old,
			.tx_status.status = TX_FINAL,
			.tx_status.height = 1,
			.tx_status.index = i,
			.tx_status.block = scene.blocks[1].hash,
			.tx_status.receipt = scene.node->decoded.receipts[i],
		};

	scene.proved = scene.plain = scene.messages = 0;
	memset(scene.is_answered, 0, sizeof(scene.is_answered));
	send_tx_answers(
		&scene.node->chains[0], &scene.blocks[1], answers, count);
	assert_int_equal(scene.proved + scene.plain, count);
}

TEST(each_place_in_a_block_of_each_size_is_proved)
{
	for (size_t count = 1; count <= BLOCK_TXS_MAX; count++) {
		answer(count, 1, CLIENTS);
		assert_int_equal(scene.proved, count);
	}
}

TEST(a_client_gets_its_answers_together_and_only_proofs_that_it_takes)
{
	answer(CLIENTS * TX_PROOFS_ANSWERS_MAX, 1, 2);
	assert_int_equal(scene.messages, 2);
	assert_int_equal(scene.plain, TX_PROOFS_ANSWERS_MAX);
}

TEST(an_old_client_gets_no_votes_that_name_their_voters)
{
	scene.are_old = true;
	answer(5, 1, CLIENTS);
	assert_int_equal(scene.proved, 0);
	scene.certified = 3; /* its certificate names no voters */
	answer(5, 1, CLIENTS);
	assert_int_equal(scene.proved, 5);
}

TEST(a_later_certificate_proves_a_block)
{
	for (; scene.certified <= HEIGHTS; scene.certified++) {
		answer(5, 1, CLIENTS);
		assert_int_equal(scene.proved,
			scene.certified <= TX_PROOFS_HEADERS_MAX ? 5 : 0);
	}
}

/* Client 0 gets the receipts 0 and 3, and 0 and 2 as earlier ones. */
TEST(answers_that_are_too_long_have_no_proof)
{
	answer(4, LONG_RECEIPT, CLIENTS);
	assert_int_equal(scene.plain, 2);
}

/* ---- the example of schemas/vectors.txt ---- */

static void read_value(void *out, const char *label)
{
	struct vector vector;

	vectors_find(&vector, "", label);
	memcpy(out, vector.bytes, vector.size);
}

static void open_example(struct tx_proofs *proofs, struct tx_status *tx_status)
{
	static const char *const names[] = {"signer_0", "signer_1", "signer_2"};
	static struct vector vector;
	struct signers *signers = &scene.client->signers;
	struct key key;

	read_value(&scene.client->network, "network");
	signers->count = 0;
	for (size_t i = 0; i < 3; i++) {
		read_value(&key, names[i]);
		signers_set(signers, &key, 1);
	}
	signers_set_needed(signers, 0);

	vectors_find(&vector, "tx_proofs", "proved");
	assert_int_equal(
		tx_proofs_decode(proofs, view_of(vector.bytes, vector.size)),
		ERR_OK);
	assert_int_equal(
		tx_status_decode(tx_status, proofs->answers[0].status), ERR_OK);
	scene.client->certified = (struct hash){{0}};
}

#define assert_refused(change, err)                                            \
	do {                                                                   \
		open_example(&proofs, &status);                                \
		change;                                                        \
		assert_int_equal(prove(&status, proof, &proofs), err);         \
	} while (0)

TEST(each_part_of_a_proof_counts)
{
	struct tx_proofs proofs;
	struct tx_status status;
	struct proved_status *proof = &proofs.answers[0];
	struct proved_receipt *earlier = &proofs.earlier[0];

	open_example(&proofs, &status);
	assert_int_equal(prove(&status, proof, &proofs), ERR_OK);

	assert_refused(status.height++, ERR_ROOT);
	assert_refused(status.block.bytes[0] ^= 1, ERR_ROOT);
	assert_refused(status.receipt = earlier->receipt, ERR_ROOT);
	assert_refused(proof->path[0].bytes[0] ^= 1, ERR_ROOT);
	assert_refused(proof->sides = 3, ERR_ROOT);
	assert_refused(proofs.headers[1] = proofs.headers[0], ERR_PARENT);
	assert_refused(proofs.headers_count--, ERR_SIGNATURE);
	assert_refused(proofs.round++, ERR_SIGNATURE);
	assert_refused(proofs.signatures_count--, ERR_SIGNERS);
	assert_refused(scene.client->network.bytes[0] ^= 1, ERR_NETWORK);

	/* With 2 receipts, the one with these sides would have the index 1. */
	assert_refused(status.index = 1, ERR_ROOT);
	assert_refused((status.index = 1, earlier->path_count = 1), ERR_ROOT);
	assert_refused((status.index = 1, earlier->receipt = status.receipt,
			       earlier->path[0] = proof->path[0],
			       earlier->path_count = 1, earlier->sides = 1),
		ERR_ROOT);
	assert_refused(proofs.earlier_count = 0, ERR_ROOT);

	assert_refused(scene.client->chain = CHAIN_BFT, ERR_NETWORK);
}
