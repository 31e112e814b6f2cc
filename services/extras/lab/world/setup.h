/* lab/world/setup.h -- the keys and the genesis that all runs share. */
#ifndef PERCH_LAB_WORLD_SETUP_H
#define PERCH_LAB_WORLD_SETUP_H

#include "contract/state.h"
#include "lab/cluster/net.h"

enum {
	OPERATORS = 4,
	SIM_PORTS = 2,  /* east and west, which the wallets use */
	ALL_PORTS = 5,  /* with the honest ports of the sky */
	PILOTS = 2,     /* honest operators of the sky */
	SKEW_MS = 2000, /* how far a block's time may be ahead of a clock */
};

struct setup {
	struct keypair nodes[SIM_NODES_MAX];
	struct keypair operators[OPERATORS];
	struct keypair observer;    /* party that may not reserve */
	struct keypair unknown_key; /* key that the ledger does not have */
	struct keypair authority;
	struct keypair controllers[ALL_PORTS];
	struct keypair pilots[PILOTS];
	struct keypair rogue;         /* operator that acts in bad faith */
	struct keypair deputy, thief; /* further keys of the authority */
	struct genesis *genesis;
	uint8_t last_protocol; /* the version to which the authority upgrades */
	time_ms start;         /* wall clock when a run begins */
};

void setup_open(struct setup *setup);
/* Add the ports and parties of the sky (sky.h) to the genesis. */
void setup_add_sky(struct setup *setup);
/* Return the keys of a port or an operator of the sky, or NULL. */
const struct keypair *setup_find_keys(
	const struct setup *setup, const struct key *key);
void setup_close(struct setup *setup);
/* Set the members of the genesis: first the voters, then the learners. */
void setup_members(struct setup *setup, size_t voters, size_t learners);

struct view setup_node_name(size_t number);

#endif
