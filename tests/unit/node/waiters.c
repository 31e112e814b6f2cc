/* tests/unit/node/waiters.c -- the number of submissions that wait for the disk
 * is bounded, because the thread that writes them takes WORKER_JOBS_MAX at
 * most. The test replaces the I/O loop, and collects the answers. */
/* test: short */
#include "unit/fixtures/tx_builder.h"

#include "node/node.h"

enum { MANY = 2 * WORKER_JOBS_MAX };

/* Calls of the functions that this test replaces. */
static struct {
	uint64_t submitted[MANY]; /* submissions with an unverified signature */
	size_t submitted_count;
	uint64_t kept[MANY]; /* submissions that wait for the disk */
	size_t kept_count;
	size_t tx_statuses, busy;
} calls;

enum err io_submit(struct io *io, const struct share *client, struct view tx,
	uint64_t token)
{
	(void)io;
	(void)client;
	(void)tx;
	assert_true(calls.submitted_count < MANY);
	calls.submitted[calls.submitted_count++] = token;
	return ERR_OK;
}

void io_keep_received(struct io *io, struct view tx, uint64_t token)
{
	(void)io;
	(void)tx;
	assert_true(calls.kept_count < WORKER_JOBS_MAX);
	calls.kept[calls.kept_count++] = token;
}

struct index_extent searched_blocks(const struct node_chain *chain)
{
	(void)chain;
	return (struct index_extent){.since = 1};
}

bool find_tx_status(struct node_chain *chain, const struct key *wallet,
	const struct id *id, struct replica_tx_status *out)
{
	(void)chain;
	(void)wallet;
	(void)id;
	memset(out, 0, sizeof(*out));
	return false;
}

void answer_tx_status(struct node_chain *chain, const struct origin *origin,
	const struct key *wallet, const struct id *id)
{
	(void)chain;
	(void)origin;
	(void)wallet;
	(void)id;
	calls.tx_statuses++;
}

void send_tx_answers(struct node_chain *chain, const struct block_ref *block,
	struct tx_answer *answers, size_t count)
{
	(void)chain;
	(void)block;
	(void)answers;
	calls.tx_statuses += count;
}

enum err wait_for_majority(struct node_chain *chain, const struct query *query)
{
	(void)chain;
	(void)query;
	return ERR_BUSY;
}

void server_refuse(
	struct server *server, const struct origin *origin, enum err err)
{
	(void)server;
	(void)origin;
	fail_msg("refused: %s", err_name(err));
}

void server_refuse_because(struct server *server, const struct origin *origin,
	enum err err, const char *text)
{
	(void)text;
	server_refuse(server, origin, err);
}

void server_answer(struct server *server, const struct origin *origin,
	enum message_type type, size_t body_size)
{
	(void)server;
	(void)origin;
	(void)body_size;
	fail_msg("message %d was not asked for", type);
}

void server_flush(struct server *server)
{
	(void)server;
}

static struct node *fixture;

static void set_up(void)
{
	struct node *node = calloc(1, sizeof(*node));
	memset(&calls, 0, sizeof(calls));
	node->chain_count = 1;
	node->chains[0].node = node;
	node->waiters = waiters_new();
	fixture = node;
}

static void tear_down(void)
{
	struct node *node = fixture;
	waiters_free(&node->waiters);
	free(node);
}

AROUND_EACH(set_up, tear_down);

static void submit_as(struct node *node, uint64_t wait, uint8_t sender)
{
	struct query query = {
		.sender.bytes = {sender},
		.share = share_of_key(&(struct key){{sender}}),
		.origin.route_size = 1,
		.submit = {.tx = view_text("tx"), .wait = wait},
	};
	enum err err = serve_submit(&node->chains[0], &query);
	calls.busy += err == ERR_BUSY;
	assert_true(err == ERR_OK || err == ERR_BUSY);
}

static void submit(struct node *node, uint64_t wait)
{
	submit_as(node, wait, 0);
}

/* Report each waiting signature as valid. */
static void verify_all(struct node *node)
{
	struct tx_view tx = {.bytes = view_text("tx")};
	for (size_t i = 0; i < calls.submitted_count; i++) {
		tx.body.id = id_of(calls.submitted[i]);
		on_submit_result(
			&node->chains[0], calls.submitted[i], &tx, ERR_OK);
	}
	calls.submitted_count = 0;
}

static void write_all(struct node *node)
{
	for (size_t i = 0; i < calls.kept_count; i++)
		on_received(&node->chains[0], calls.kept[i]);
	calls.kept_count = 0;
}

/* One sender gets half of the places, the next one half of the rest. */
TEST(more_than_the_disk_takes_is_busy)
{
	enum { SHARE = DISK_WAITERS_MAX / 2 };
	struct node *node = fixture;

	for (size_t round = 1; round <= 3; round++) {
		for (size_t i = 0; i < MANY; i++)
			submit(node, 0);
		verify_all(node);
		assert_int_equal(calls.kept_count, SHARE);
		assert_int_equal(calls.busy, round * (MANY - SHARE));
		write_all(node);
		assert_int_equal(calls.tx_statuses, round * SHARE);
	}

	for (size_t i = 0; i < MANY; i++)
		submit(node, 0);
	calls.busy = 0;
	for (size_t i = 0; i < SHARE / 2; i++)
		submit_as(node, 0, 1);
	assert_int_equal(calls.busy, 0);

	submit_as(node, 0, 1);
	assert_int_equal(calls.busy, 1);
	submit_as(node, 0, 2);
	assert_int_equal(calls.busy, 1);
}

/* Submissions that wait for a block and those that wait for the disk have
 * separate limits. */
TEST(others_may_wait_for_a_block)
{
	struct node *node = fixture;
	for (size_t i = 0; i < DISK_WAITERS_MAX / 2; i++)
		submit(node, 0);
	for (size_t i = 0; i < DISK_WAITERS_MAX / 2; i++)
		submit(node, 2);
	assert_int_equal(calls.busy, 0);
	verify_all(node);
	assert_int_equal(calls.kept_count, DISK_WAITERS_MAX / 2);
}

/* ---- the time until final on a second chain ---- */

/* Give a transaction to a chain without a waiting client. Return its bytes. */
static struct view pass_on(struct node_chain *chain, uint64_t number)
{
	static struct tx_builder builder;
	struct id reservation = id_of(1);
	struct tx_view tx;

	start_tx(&builder, ALICE, number, 1000, 0);
	add_cancel(&builder, &reservation);
	size_t size = tx_sign(builder.signed_bytes, &builder.tx, keys_of(ALICE),
		&(struct hash){{0}});
	assert_int_equal(
		tx_open(&tx, view_of(builder.signed_bytes, size)), ERR_OK);
	on_submit_result(chain, 0, &tx, ERR_OK);
	return tx.bytes;
}

/* Return how many times the chain has measured, after a final block. */
static uint64_t finalise(struct node_chain *chain, struct view tx, time_ms time)
{
	static const uint8_t header[200];
	static struct block body;
	uint8_t bytes[1024];
	struct block_ref block = {.header.time = (uint64_t)time};

	body.header = view_of(header, sizeof(header));
	body.txs[0] = body.receipts[0] = tx;
	body.txs_count = body.receipts_count = 1;
	block.bytes = view_of(bytes, block_encode(bytes, sizeof(bytes), &body));
	waiters_block(chain, &block, TX_FINAL);
	return chain->latencies[TX_FINAL - TX_RECEIVED].count;
}

TEST(only_the_second_chain_is_timed_without_a_client)
{
	struct node_chain *first = &fixture->chains[0], *second = first + 1;

	second->node = fixture;
	assert_int_equal(finalise(first, pass_on(first, 1), 1), 0);
	assert_int_equal(finalise(second, pass_on(first, 2), 1), 0);
	assert_int_equal(finalise(second, pass_on(second, 3), 1), 1);
}

TEST(expired_transactions_make_room_for_timing)
{
	struct node_chain *second = &fixture->chains[1];

	second->node = fixture;
	for (uint64_t number = 1; number <= TIMED_TXS_MAX; number++)
		pass_on(second, number);
	assert_int_equal(finalise(second, pass_on(second, 100), 1000), 0);
	assert_int_equal(finalise(second, pass_on(second, 101), 1), 1);
}
