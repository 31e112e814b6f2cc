/* tests/unit/node/tx_queue.c -- senders take turns to have their signatures
 * verified, and one of them cannot fill the queue.
 */
/* test: short */
#include "unit/fixtures/tx_builder.h"

#include "node/io/tx_queue.h"

static struct {
	struct tx_queue *queue;
	struct hash network;
	struct tx_builder builder;
} bench;

static void set_up(void)
{
	memset(&bench, 0, sizeof(bench));
	bench.queue = tx_queue_new();
}

static void tear_down(void)
{
	tx_queue_free(&bench.queue);
}

AROUND_EACH(set_up, tear_down);

/* Put a transaction of a client, and let its token be the number. */
static enum err put(enum who who, uint64_t number)
{
	static struct tx_view tx;
	static uint8_t bytes[TX_BYTES_MAX];

	if (tx.bytes.size == 0) {
		start_tx(&bench.builder, ALICE, 1, T0, TX_MODE_ALL);
		add_reservation(&bench.builder, "east");
		size_t size = tx_sign(bytes, &bench.builder.tx, keys_of(ALICE),
			&bench.network);
		enum err err = tx_open(&tx, view_of(bytes, size));
		assert_int_equal(err, ERR_OK);
	}

	struct share share = share_of_key(&keys_of(who)->key);
	return tx_queue_put(bench.queue, &share, NULL, &tx, number);
}

static void expect_tokens(const uint64_t *tokens, size_t count)
{
	struct verify_job *job = verify_job_new(&bench.network, 0);

	tx_queue_take(bench.queue, job, count);
	assert_int_equal(job->count, count);
	for (size_t i = 0; i < count; i++) {
		assert_int_equal(job->items[i].token, tokens[i]);
		assert_true(job->items[i].local);
		assert_false(job->items[i].valid);
	}
	verify_job_run(job);
	assert_true(job->items[0].valid);
	free(job);
}

TEST(senders_take_turns)
{
	for (uint64_t i = 1; i <= 5; i++)
		assert_int_equal(put(ALICE, i), ERR_OK);
	assert_int_equal(put(BOB, 10), ERR_OK);
	assert_int_equal(put(BOB, 11), ERR_OK);
	expect_tokens((const uint64_t[]){1, 10, 2}, 3);
	assert_int_equal(put(AUTHORITY, 20), ERR_OK);
	expect_tokens((const uint64_t[]){11, 20, 3, 4, 5}, 5);
	assert_int_equal(tx_queue_count(bench.queue), 0);
}

/* One sender gets half of the queue, the next one half of the rest. */
TEST(shares)
{
	uint32_t alice = 0, bob = 0;

	while (put(ALICE, 0) == ERR_OK)
		alice++;
	while (put(BOB, 0) == ERR_OK)
		bob++;
	assert_int_equal(alice, TX_QUEUE_MAX / 2);
	assert_int_equal(bob, TX_QUEUE_MAX / 4);
	assert_int_equal(put(AUTHORITY, 0), ERR_OK);
}
