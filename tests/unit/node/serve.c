/* tests/unit/node/serve.c -- old blocks can be proved, although most voters no
 * longer have them. The test replaces the server, and collects the answers.
 */
/* test: short sanitized */
#include "io_fixture.h"

#include "node/node.h"
#include "replica/replica_state.h"

static struct blocks answered;

void server_answer(struct server *server, const struct origin *origin,
	enum message_type type, size_t body_size)
{
	(void)origin;
	assert_int_equal(type, MESSAGE_BLOCKS);
	assert_int_equal(
		blocks_decode(&answered, view_of(server->body, body_size)),
		ERR_OK);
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

void server_refuse_until(struct server *server, const struct origin *origin,
	enum err err, time_ms retry_ms)
{
	(void)retry_ms;
	server_refuse(server, origin, err);
}

void server_dismiss(struct server *server, const struct origin *origin,
	enum err err, const char *text)
{
	server_refuse_because(server, origin, err, text);
}

bool origin_same_client(const struct origin *a, const struct origin *b)
{
	return a->client == b->client;
}

void server_flush(struct server *server)
{
	(void)server;
}

bool server_work(struct server *server, size_t requests_max,
	enum err (*serve)(void *context, struct query *query), void *context)
{
	(void)server;
	(void)requests_max;
	(void)serve;
	(void)context;
	return false;
}

enum err query_decode(struct query *query)
{
	(void)query;
	return ERR_TYPE;
}

/* Return the number of blocks that a client gets from this height on. */
static size_t ask_blocks(struct node *node, uint64_t from, uint64_t blocks_max)
{
	static const struct genesis open = {.observers_anyone = true};
	struct node_chain *chain = &node->chains[0];
	node->genesis = &open;
	chain->node = node;
	chain->io = bench.io;
	chain->next_due = chain->next_pause = 0;
	chain->next_waiters[0].until = 1;
	chain->next_waiters[0].query.next =
		(struct next_query){.from = from, .blocks_max = blocks_max};
	chain->next_list[chain->next_count++] = &chain->next_waiters[0];
	answer_next(chain, clock_monotonic());
	return answered.blocks_count;
}

static bool has_certificate(uint64_t height)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	size_t size;
	return io_certificate(bench.io, height, NULL, bytes, &size);
}

/* A client needs the signatures under the last block of an answer. */
TEST(an_answer_ends_with_a_certified_block)
{
	struct node *node = calloc(1, sizeof(*node));
	make_ledger();
	assert_int_equal(index_throw_away(top, bench.why), ERR_OK);
	bench.final = 0;
	start_io();
	until_final(BLOCKS + 1);
	assert_false(has_certificate(2) || has_certificate(4));
	assert_int_equal(ask_blocks(node, 1, 4), 4);
	assert_int_equal(io_certify(bench.io, 2), ERR_OK);
	while (!has_certificate(2))
		work();
	assert_int_equal(ask_blocks(node, 1, 4), 2);
	assert_int_equal(ask_blocks(node, 3, 4), 4);
	/* The voters still have the newest block. */
	assert_int_equal(ask_blocks(node, bench.final - 1, 4), 2);
	free(node);
}

/* A node may have the certificate of a block that it has no more. Its signature
 * may be needed to prove this block elsewhere. */
TEST(a_lost_block_is_signed)
{
	struct block_log *log;
	uint64_t bad;
	bench.keep_blocks = BLOCKS + 1;
	make_ledger();
	assert_int_equal(block_log_open(&log, top, &bad, bench.why), ERR_OK);
	block_log_reset(log, BLOCKS + 1);
	block_log_close(&log);
	start_io();
	assert_int_equal(io_first_height(bench.io), BLOCKS + 2);
	assert_true(has_certificate(3));
	bench.io->replica->rollback.signed_height = 0;
	io_on_query(bench.io, &node_keys(1)->key, 3);
	assert_int_equal(bench.io->replica->rollback.signed_height, 3);
}

/* The index returns a certificate only after its next commit. */
TEST(a_new_block_has_its_certificate_at_once)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct certificate certificate;
	struct vote_statement statement;
	size_t size;

	start_io();
	until_final(1);
	for (uint64_t height = 2; height <= NEWEST_CERTIFICATES + 2; height++) {
		assert_int_equal(
			io_submit(bench.io, NULL, small_signed_tx(height), 1),
			ERR_OK);
		until_final(height);

		assert_true(
			io_certificate(bench.io, height, NULL, bytes, &size));
		assert_int_equal(
			certificate_decode(&certificate, view_of(bytes, size)),
			ERR_OK);
		assert_int_equal(vote_statement_decode(
					 &statement, certificate.statement),
			ERR_OK);
		assert_int_equal(statement.height, height);
		assert_false(has_certificate(height + 1));
	}
}
