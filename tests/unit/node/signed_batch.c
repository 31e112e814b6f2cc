/* tests/unit/node/signed_batch.c -- batch-signed transactions: each is valid
 * alone, none can be changed or slipped in, and a node verifies and charges
 * their signature once. */
/* test: short sanitized */
#include "unit/fixtures/tx_builder.h"

#include "contract/work.h"
#include "crypto/merkle.h"
#include "ledger/envelope.h"
#include "node/io/tx_queue.h"
#include "support/vectors.h"

static const struct hash network = {{0x4e}};
static size_t verifications;

__typeof__(signature_check) __real_signature_check, __wrap_signature_check;

enum err __wrap_signature_check(const struct signature *signature,
	const struct key *key, const char *type, const struct hash *of,
	struct view body)
{
	verifications++;
	return __real_signature_check(signature, key, type, of, body);
}

struct group {
	struct signed_batch batch;
	uint8_t bodies[SIGNED_BATCH_MAX][256], bytes[SIGNED_BATCH_MAX][512];
	struct view body[SIGNED_BATCH_MAX];
	struct hash hashes[SIGNED_BATCH_MAX];
	struct tx_view txs[SIGNED_BATCH_MAX];
};

static struct group one, other;

static void set_body(
	struct group *group, size_t index, enum who who, uint64_t number)
{
	static struct tx_builder builder;

	start_tx(&builder, who, number, T0, TX_MODE_ALL);
	add_reservation(&builder, "east");
	group->body[index] = view_of(group->bodies[index],
		tx_encode(group->bodies[index], 256, &builder.tx));
	group->hashes[index] = hash_bytes(group->body[index]);
}

static void write_tx(struct group *group, size_t index)
{
	size_t size = signed_batch_write(group->bytes[index], 512,
		&group->batch, index, group->body[index]);

	assert_int_equal(
		tx_open(&group->txs[index], view_of(group->bytes[index], size)),
		ERR_OK);
}

static void make(
	struct group *group, enum who who, uint64_t first, size_t count)
{
	for (size_t i = 0; i < count; i++)
		set_body(group, i, who, first + i);
	signed_batch_sign(
		&group->batch, group->hashes, count, keys_of(who), &network);
	for (size_t i = 0; i < count; i++)
		write_tx(group, i);
	verifications = 0;
}

static bool is_valid(struct view bytes)
{
	struct tx_view tx;

	return tx_open(&tx, bytes) == ERR_OK &&
	       tx_verify(&tx, &network) == ERR_OK;
}

/* ---- the format ---- */

TEST(each_is_valid_alone)
{
	static const struct hash elsewhere = {{0x4f}};

	for (size_t count = 2; count <= SIGNED_BATCH_MAX; count++) {
		make(&one, ALICE, 1, count);
		struct hash root = merkle_root(one.hashes, count);
		for (size_t i = 0; i < count; i++) {
			struct seal seal = seal_of(&one.txs[i]);

			assert_true(is_valid(one.txs[i].bytes));
			assert_true(hash_equal(&seal.hash, &root));
			assert_true(
				hash_equal(&one.txs[i].hash, &one.hashes[i]));
		}
	}
	assert_int_equal(tx_verify(&one.txs[0], &elsewhere), ERR_SIGNATURE);
}

/* Also where only one hash of a path differs from that of the path before. */
TEST(a_seal_does_not_depend_on_the_one_before)
{
	struct last_path last = {.count = 0};

	for (size_t count = 2; count <= SIGNED_BATCH_MAX; count++) {
		make(&one, ALICE, 1, count);
		for (size_t i = 0; i < count; i++) {
			const struct tx_view *tx = &one.txs[i];
			uint8_t *path =
				one.bytes[i] + (tx->path.data - tx->bytes.data);

			for (size_t at = 0; at < 2 * tx->path.size; at++) {
				path[at / 2] ^= 1;
				struct seal next = seal_of_next(&last, tx);
				struct seal alone = seal_of(tx);
				assert_true(seal_equal(&next, &alone));
			}
		}
	}
}

TEST(the_vectors)
{
	static struct vector id, root, envelope;
	struct hash of;
	struct tx_view tx;
	char label[] = "joined_0";

	vectors_find(&id, "", "network");
	vectors_find(&root, "", "joined_root");
	memcpy(&of, id.bytes, sizeof(of));
	for (; label[7] < '3'; label[7]++) {
		vectors_find(&envelope, "envelope", label);
		assert_int_equal(
			tx_open(&tx, view_of(envelope.bytes, envelope.size)),
			ERR_OK);
		assert_int_equal(tx_verify(&tx, &of), ERR_OK);
		struct seal seal = seal_of(&tx);
		assert_memory_equal(&seal.hash, root.bytes, HASH_SIZE);
	}
}

TEST(every_bit_counts)
{
	make(&one, ALICE, 1, 3);
	for (size_t bit = 0; bit < 8 * one.txs[1].bytes.size; bit++) {
		one.bytes[1][bit / 8] ^= (uint8_t)(1 << bit % 8);
		assert_false(is_valid(one.txs[1].bytes));
		one.bytes[1][bit / 8] ^= (uint8_t)(1 << bit % 8);
	}
}

/* The signature of a tree is none of a lone transaction, nor of a subtree. */
TEST(a_shorter_path_is_invalid)
{
	struct envelope envelope;
	uint8_t bytes[512];

	make(&one, ALICE, 1, SIGNED_BATCH_MAX);
	assert_int_equal(envelope_decode(&envelope, one.txs[0].bytes), ERR_OK);
	while (envelope.signature.size-- > 0)
		assert_false(is_valid(view_of(bytes,
			envelope_encode(bytes, sizeof(bytes), &envelope))));
}

/* ---- one verification ---- */

static struct verify_job *job_of(const struct group *group, size_t count)
{
	struct verify_job *job = verify_job_new(&network, 0);

	for (size_t i = 0; i < count; i++)
		assert_int_equal(
			verify_job_add_tx(job, group->txs[i].bytes, 0, false),
			ERR_OK);
	return job;
}

TEST(a_block_verifies_each_seal_once)
{
	static struct seals seals;
	struct verify_job *job = verify_job_new(&network, 0);

	make(&one, ALICE, 1, 8);
	make(&other, BOB, 1, 8);
	for (size_t i = 0; i < 16; i++) {
		const struct tx_view *tx = &(i % 2 ? &one : &other)->txs[i / 2];

		assert_int_equal(tx_verify_once(&seals, tx, &network), ERR_OK);
		assert_int_equal(
			verify_job_add_tx(job, tx->bytes, 0, false), ERR_OK);
	}
	assert_int_equal(verifications, 2);

	assert_int_equal(verify_job_signatures(job), 2);
	verify_job_run(job);
	assert_int_equal(verifications, 4);
	for (size_t i = 0; i < job->count; i++)
		assert_true(job->items[i].valid);
	free(job);
}

/* Alice signs a tree with a transaction that claims to be Bob's. It has the
 * root and the signature of her valid ones. */
TEST(no_other_wallet_is_slipped_in)
{
	static struct seals seals;

	set_body(&one, 0, ALICE, 1);
	set_body(&one, 1, BOB, 2);
	signed_batch_sign(&one.batch, one.hashes, 2, keys_of(ALICE), &network);
	write_tx(&one, 0);
	one.batch.wallet = keys_of(BOB)->key;
	write_tx(&one, 1);

	assert_int_equal(tx_verify_once(&seals, &one.txs[0], &network), ERR_OK);
	assert_int_equal(
		tx_verify_once(&seals, &one.txs[1], &network), ERR_SIGNATURE);

	struct verify_job *job = job_of(&one, 2);
	verify_job_run(job);
	assert_true(job->items[0].valid);
	assert_false(job->items[1].valid);
	free(job);
}

/* A transaction with a borrowed signature harms none of the group, wherever it
 * stands. */
TEST(a_false_one_harms_no_other)
{
	for (size_t false_one = 0; false_one < 3; false_one++) {
		make(&one, ALICE, 1, 3);
		set_body(&one, false_one, ALICE, 99);
		write_tx(&one, false_one);

		struct verify_job *job = job_of(&one, 3);
		verify_job_run(job);
		for (size_t i = 0; i < 3; i++)
			assert_int_equal(job->items[i].valid, i != false_one);
		free(job);
	}
}

/* ---- shares ---- */

static void put(struct tx_queue *queue, enum who sender,
	const struct tx_view *tx, uint64_t token)
{
	assert_int_equal(tx_queue_put(queue,
				 &(struct share){keys_of(sender)->key,
					 keys_of(sender)->key},
				 NULL, tx, token),
		ERR_OK);
}

/* Verify all that waits, in jobs as small as possible. Write the tokens. */
static void verify_queue(struct tx_queue *queue, uint64_t *tokens)
{
	while (tx_queue_count(queue) > 0) {
		struct verify_job *job = verify_job_new(&network, 0);

		tx_queue_take(queue, job, 1);
		verify_job_run(job);
		for (size_t i = 0; i < job->count; i++)
			*tokens++ = job->items[i].token;
		free(job);
	}
}

/* A client pays for a signature with each transaction that is not counted as
 * batch-signed. Whatever it sends, the node verifies no more than that. */
TEST(a_node_verifies_no_more_than_it_charges)
{
	enum { COUNT = 200 };
	struct tx_queue *queue = tx_queue_new();
	uint64_t tokens[COUNT];

	make(&one, ALICE, 1, SIGNED_BATCH_MAX);
	make(&other, ALICE, 100, SIGNED_BATCH_MAX);
	other.batch.signature.bytes[0] ^= 1;
	for (size_t i = 0; i < SIGNED_BATCH_MAX; i++)
		write_tx(&other, i);

	for (size_t run = 1; run <= 2 * SIGNED_BATCH_MAX; run *= 2) {
		uint64_t before = tx_queue_batched(queue);

		verifications = 0;
		for (size_t i = 0; i < COUNT; i++)
			put(queue, ALICE,
				&(i / run % 2 ? &one : &other)
					 ->txs[i % SIGNED_BATCH_MAX],
				0);
		verify_queue(queue, tokens);

		size_t together =
			run < SIGNED_BATCH_MAX ? run : SIGNED_BATCH_MAX;
		assert_int_equal(
			verifications, (COUNT + together - 1) / together);
		assert_int_equal(verifications,
			COUNT - (tx_queue_batched(queue) - before));
	}
	tx_queue_free(&queue);
}

/* Alice's first group leaves whole. Then Bob has as many turns as it took. */
TEST(batching_brings_no_more_turns)
{
	static const uint64_t expected[] = {1, 1, 1, 7, 7, 7, 2, 2, 2, 7};
	static struct group bobs;
	struct tx_queue *queue = tx_queue_new();
	uint64_t tokens[10];

	make(&one, ALICE, 1, 3);
	make(&other, ALICE, 4, 3);
	for (size_t i = 0; i < 6; i++)
		put(queue, ALICE, &(i < 3 ? &one : &other)->txs[i % 3],
			1 + i / 3);
	for (uint64_t i = 0; i < 4; i++) {
		make(&bobs, BOB, 2 * i, 2);
		put(queue, BOB, &bobs.txs[0], 7);
	}
	verify_queue(queue, tokens);
	assert_memory_equal(tokens, expected, sizeof(expected));
	tx_queue_free(&queue);
}

/* Return until when Alice has used up her share, after 1,600 transactions from
 * two groups in turn. */
static time_ms charged(const struct state *state, const struct group *even,
	const struct group *odd)
{
	struct work_shares *shares = calloc(1, sizeof(*shares));

	assert_non_null(shares);
	for (size_t i = 0; i < 100 * SIGNED_BATCH_MAX; i++)
		work_charge(shares, state,
			&(i % 2 == 0 ? even : odd)->txs[i % SIGNED_BATCH_MAX],
			0);

	time_ms until =
		work_free_at(shares, state, &keys_of(ALICE)->key, false);
	free(shares);
	return until;
}

/* A party pays for a signature whenever it differs from the one before. */
TEST(a_block_charges_each_change_of_signature)
{
	enum { SIGNATURE_US = WORK_SIGNATURE * WORK_STEP_NS / 1000 };
	enum {
		MORE_MS = 100 * SIGNED_BATCH_MAX * SIGNATURE_US / 10 /
			  WORK_PERCENT
	};
	struct genesis *genesis = genesis_new();
	struct state_memory memory;

	state_memory_open(&memory, genesis, &state_limits_small, 1 << 20);
	make(&one, ALICE, 1, SIGNED_BATCH_MAX);
	make(&other, ALICE, 100, SIGNED_BATCH_MAX);
	assert_in_range(charged(memory.state, &one, &other) -
				charged(memory.state, &one, &one),
		MORE_MS - 2, MORE_MS + 2);
	state_memory_close(&memory);
	free(genesis);
}
