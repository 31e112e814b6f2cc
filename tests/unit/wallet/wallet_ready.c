/* tests/unit/wallet/wallet_ready.c -- which removal of a voter would stop the
 * network. */
/* test: short */
#include "unit/unit.h"

#include "ledger/block.h"
#include "wallet/lookup.h"

enum { VOTERS = 5, DOWN = 4 };

/* One of five voters may lie, and one is down. */
static bool may_remove(unsigned chain, size_t node)
{
	static struct perch_network network;
	static struct perch_peers peers = {.peers_count = VOTERS};
	static struct wallet wallet = {.network = &network};
	char reason[READY_REASON_SIZE];

	network = (struct perch_network){.chain = chain,
		.max_faulty = 1,
		.signer_count = VOTERS,
		.signers_needed = 4};
	for (size_t i = 0; i < VOTERS; i++) {
		network.signers[i].bytes[0] = (uint8_t)(i + 1);
		network.weights[i] = 1;
		peers.peers[i] = (struct perch_peer){.key = network.signers[i],
			.role = PERCH_NODE_VOTER,
			.up = i != DOWN};
	}

	struct perch_peer update = {
		.key = network.signers[node], .role = PERCH_NODE_NONE};
	return ready_has_votes(&wallet, &peers, &update, NULL, reason);
}

TEST(a_miner_does_not_count_for_its_own_removal)
{
	assert_false(may_remove(CHAIN_POW, 0));
	assert_true(may_remove(CHAIN_POW, DOWN));
	assert_true(may_remove(CHAIN_BFT, 0));
}
