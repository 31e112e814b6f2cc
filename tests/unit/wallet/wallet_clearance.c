/* tests/unit/wallet/wallet_clearance.c -- `perch-wallet clearance`: saving and
 * showing a clearance that is old, too large or unknown to the nodes. */
/* test: short sanitized */
#include "unit/unit.h"
#include "wallet_fixture.h"

AROUND_EACH(setup, teardown);

/* Grant each operation a reservation that has ended long ago. */
static void grant_the_past(struct fake_chain *chain)
{
	struct detail_granted granted = {
		.port = view_text("haneda"),
		.pad = view_text("a"),
		.start = 1,
		.end = 2,
		.version = 1,
		.state = PERCH_CONFIRMED,
	};

	chain->details_size = detail_granted_encode(
		chain->details, sizeof(chain->details), &granted);
	assert_true(chain->details_size > 0);
}

/* A reservation that has ended is saved, and not called valid. */
TEST(an_old_clearance)
{
	char id[33], path[PATH_SIZE], args[512];

	grant_the_past(&fixture.net.chain);
	path_in(path, "old.clearance");
	assert_int_equal(run(RESERVE " --json --config %C"), 0);
	snprintf(id, sizeof(id), "%.32s", fixture.out + strlen("{\"id\":\""));
	snprintf(args, sizeof(args),
		"clearance %s --reservation --out %s --config %%C", id, path);
	assert_out(args, 0, "not valid: no longer valid");
	assert_has(fixture.out, "written to ");
	assert_int_equal(unlink(path), 0);
}

/* The proof of a transaction with many operations fits into no file. */
TEST(too_large_for_a_clearance_file)
{
	static uint8_t bytes[PERCH_TX_BYTES_MAX];
	uint8_t seed[32];
	char hex[33], args[256], why[PERCH_WHY_MAX];
	struct perch_tx tx;
	size_t size;

	grant_the_past(&fixture.net.chain);
	assert_int_equal(
		perch_key_read(fixture.key, NULL, seed, why), PERCH_OK);
	fixture.net.config.seed = seed;
	memcpy(&fixture.net.network.id, &fixture.net.chain.network,
		sizeof(fixture.net.network.id));
	fake_network_open(&fixture.net);
	fake_network_tx(&tx);
	while (tx.op_count < 24)
		assert_int_equal(
			perch_tx_reserve(&tx,
				&(struct perch_reserve){
					.port = "haneda",
					.pad = "a",
					.start = perch_now(),
					.end = perch_now() + 60000,
					.aircraft = "JA0123456789012345"
						    "67890123456789",
				}),
			PERCH_OK);
	assert_int_equal(
		perch_sign(fixture.net.client, &tx, bytes, &size), PERCH_OK);
	perch_close(&fixture.net.client);
	fake_chain_add(&fixture.net.chain, view_of(bytes, size));
	snprintf(args, sizeof(args), "clearance %s --qr --config %%C",
		perch_hex(hex, &tx.id, sizeof(tx.id)));
	assert_err(args, 1, "too large for a clearance file");
	assert_lacks(fixture.out, "written to ");
}

/* The evaluator names a block that no node has. */
TEST(no_block_for_a_clearance)
{
	assert_err("clearance 11220000000000000000000000000000 "
		   "--qr --timeout 1s --config %C",
		3, "behind");
}
