/* tests/unit/client/client_substitutes.c -- a node answers with a valid proof
 * of something else: of another transaction, height, chain or block.
 *
 * Node 0 lies, and the client must get the truth from another node.
 */
/* test: short sanitized arm64 */
#include "unit/fixtures/client_fixture.h"

#include <poll.h>

#include "unit/fixtures/certificate_builder.h"
#include "client/host.h"
#include "client/voters.h"

static struct fake_chain other; /* has other blocks than net.chain */

static void setup(void)
{
	net_setup();
	net.config.prove = true;
	fake_chain_start(&other, 1);
}

static void teardown(void)
{
	net_teardown();
	fake_chain_free(&other);
}

AROUND_EACH(setup, teardown);

static void add_blocks(struct fake_chain *chain, size_t count)
{
	for (size_t i = 0; i < count; i++)
		fake_chain_add(chain, (struct view){0});
}

/* ---- transactions ---- */

static void add_tx(struct fake_chain *chain, uint8_t wallet_seed, uint8_t id)
{
	struct keypair wallet = fake_pair(wallet_seed);
	struct tx tx = {
		.wallet = wallet.key,
		.id = {{id}},
		.ops_count = 1,
		.ops = {{1, view_text("\x90")}},
	};
	uint8_t bytes[TX_BYTES_MAX];
	size_t size = tx_sign(bytes, &tx, &wallet, &chain->network);

	assert_true(size > 0);
	fake_chain_add(chain, view_of(bytes, size));
}

enum { WALLET = 20, ID = 1 };

/* Put the wallet's transaction into block 2, and ask for it. Node 0 names its
 * block 1 instead. */
static void assert_tx_is_found(enum perch_err lie)
{
	struct keypair pair = fake_pair(WALLET);
	struct perch_id id = {{ID}};
	struct perch_key wallet;
	uint64_t request;

	add_tx(&net.chain, WALLET, ID);
	net.nodes[0].substitute = 1;
	open_connected();
	memcpy(&wallet, &pair.key, sizeof(wallet));
	assert_int_equal(
		perch_ask_tx(net.client, &wallet, &id, &request), PERCH_OK);

	assert_int_equal(answered(request)->type, PERCH_EVENT_TX_STATUS);
	assert_true(net.event.tx_status->proved);
	assert_int_equal(net.event.tx_status->height, 2);
	assert_node_err(0, lie);
}

TEST(a_transaction_with_another_id)
{
	add_tx(&net.chain, WALLET, ID + 1);
	assert_tx_is_found(PERCH_ERR_ROOT);
}

TEST(a_transaction_of_another_wallet)
{
	add_tx(&net.chain, WALLET + 1, ID);
	assert_tx_is_found(PERCH_ERR_ROOT);
}

/* A receipt names neither wallet nor id, so its proof cannot answer a query. */
TEST(a_proved_receipt_with_another_id)
{
	net.nodes[0].attaches_proofs = true;
	add_tx(&net.chain, WALLET, ID + 1);
	assert_tx_is_found(PERCH_ERR_ROOT);
}

/* Node 1 is honest, and needs no second request. The time of the status is that
 * of the proved header. */
TEST(a_proved_receipt_of_another_submission)
{
	struct perch_tx tx;
	uint64_t request;

	add_tx(&net.chain, WALLET, ID);
	net.network.max_faulty = 1;
	net.chain.forced_time = 1800000000000;
	net.nodes[0].substitute = 1;
	net.nodes[0].attaches_proofs = net.nodes[1].attaches_proofs = true;
	open_connected();
	fake_network_tx(&tx);
	assert_int_equal(
		perch_submit(net.client, &tx, PERCH_FINAL, &request), PERCH_OK);

	assert_int_equal(answered(request)->type, PERCH_EVENT_TX_STATUS);
	assert_true(net.event.tx_status->proved);
	assert_int_equal(net.event.tx_status->height, 2);
	assert_int_equal(net.event.tx_status->as_of_time, net.chain.time);
	assert_int_equal(requests_of(MESSAGE_CERTIFIED_QUERY), 0);
	assert_node_err(0, PERCH_ERR_REPLAY);
}

/* The same voters sign both chains of a network. */
TEST(a_transaction_on_another_chain)
{
	other.number = 1;
	add_tx(&other, WALLET, ID);
	other.number = 0;
	net.nodes[0].chain = &other;
	add_blocks(&net.chain, 1);
	assert_tx_is_found(PERCH_ERR_NETWORK);
}

/* No block proves an ordered transaction, but its receipt has its hash. */
TEST(the_receipt_of_another_transaction)
{
	struct perch_tx tx;
	uint64_t request;

	add_tx(&net.chain, WALLET, ID);
	net.chain.not_final = 2;
	net.nodes[0].substitute = 1;
	open_connected();
	fake_network_tx(&tx);
	assert_int_equal(perch_submit(net.client, &tx, PERCH_ORDERED, &request),
		PERCH_OK);

	assert_int_equal(answered(request)->type, PERCH_EVENT_TX_STATUS);
	assert_int_equal(net.event.tx_status->height, 2);
	assert_node_err(0, PERCH_ERR_REPLAY);
}

/* ---- blocks ---- */

static struct view block_at(const struct fake_chain *chain, uint64_t height)
{
	return view_of(chain->blocks[height].bytes, chain->blocks[height].size);
}

TEST(a_block_of_another_height)
{
	struct certified certified;
	uint64_t request;

	add_blocks(&net.chain, 2);
	net.nodes[0].substitute = 1;
	open_connected();
	assert_int_equal(
		perch_ask_certified(net.client, 2, &request), PERCH_OK);

	assert_int_equal(answered(request)->type, PERCH_EVENT_CERTIFIED);
	struct view body =
		view_of(net.event.certified->data, net.event.certified->size);
	assert_int_equal(certified_decode(&certified, body), ERR_OK);
	assert_true(view_equal(certified.block, block_at(&net.chain, 2)));
}

/* The caller passes the signatures on, so they must be valid each time. */
TEST(a_known_block_with_other_signatures)
{
	uint64_t request;

	add_blocks(&net.chain, 1);
	open_connected();
	for (int node = 0; node < 2; node++) {
		assert_int_equal(
			perch_ask_certified(net.client, 1, &request), PERCH_OK);
		assert_int_equal(
			answered(request)->type, PERCH_EVENT_CERTIFIED);
		assert_int_equal(net.event.node, node);
		net.nodes[0].lie = FAKE_SIGNATURE;
	}
}

/* A node can add the valid signature of any key to a certificate. */
TEST(a_signer_that_is_no_voter)
{
	struct certified certified = {.signatures_count = 3};

	certified.signatures[0].signer = fake_pair(1).key;
	certified.signatures[1].signer = fake_pair(99).key;
	certified.signatures[2].signer = fake_pair(2).key;
	struct key last = certified.signatures[2].signer;
	open_connected();

	voters_filter_signatures(net.client, &certified);
	assert_int_equal(certified.signatures_count, 2);
	assert_true(key_equal(&certified.signatures[1].signer, &last));
}

static struct view certificate_of_tip(const struct fake_chain *chain)
{
	const struct keypair signers[] = {fake_pair(2), fake_pair(3)};
	struct block_ref ref;

	assert_int_equal(block_open(&ref, block_at(chain, chain->count),
				 &chain->network),
		ERR_OK);
	struct vote_statement statement = statement_of(&ref);
	return signed_certificate(&statement, signers, 2, &chain->network);
}

static void assert_block(uint64_t height)
{
	await(PERCH_EVENT_BLOCK);
	assert_memory_equal(&net.event.block->hash,
		&net.chain.blocks[height].hash, HASH_SIZE);
}

TEST(an_invented_block_with_the_true_certificate)
{
	add_blocks(&net.chain, 1);
	other.later_ms = 1;
	add_blocks(&other, 1);
	net.nodes[0].chain = &other;
	net.nodes[0].certificate = certificate_of_tip(&net.chain);

	open_connected();
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
	assert_block(1);
	assert_node_err(0, PERCH_ERR_PARENT);
}

/* Published blocks that arrive together share the last one's certificate. */
TEST(an_invented_block_before_a_true_one)
{
	struct fake *liar = &net.nodes[0];

	add_blocks(&net.chain, 1);
	add_blocks(&other, 1);
	open_connected();
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
	assert_block(1);
	assert_int_equal(
		perch_subscribe(net.client, 0, PERCH_TOPIC_STATUS), PERCH_OK);
	do {
		fake_publish_status(liar);
		fake_network_step(&net);
	} while (net.event.type != PERCH_EVENT_HINT_STATUS);

	add_blocks(&net.chain, 2);
	other.later_ms = 1;
	add_blocks(&other, 1);
	liar->chain = &other;
	fake_publish_block(liar, 2);
	liar->chain = &net.chain;
	fake_publish_block(liar, 3);

	/* Let both arrive. The result must be the same if one is late. */
	poll(NULL, 0, 50);
	assert_block(2);
	assert_block(3);
}

/* A stream that began after the other chain's block would take the next true
 * block for another history, and stop. */
TEST(a_start_on_another_chain)
{
	add_blocks(&net.chain, 1);
	other.number = 1;
	add_blocks(&other, 1);
	net.nodes[0].certificate = certificate_of_tip(&other);

	open_connected();
	assert_int_equal(perch_follow(net.client, 0, NULL), PERCH_OK);

	time_ms until = clock_monotonic() + 20000;
	while (requests_of(MESSAGE_CERTIFICATE_QUERY) ==
		net.nodes[0].request_counts[MESSAGE_CERTIFICATE_QUERY]) {
		assert_true(clock_monotonic() < until);
		if (fake_network_step(&net))
			assert_int_not_equal(net.event.err, PERCH_ERR_RESTORED);
	}
	assert_node_err(0, PERCH_ERR_NETWORK);

	add_blocks(&net.chain, 1);
	assert_block(2);
}
