/* contract/genesis.h -- the genesis as plain data.
 *
 * The ledger's first state is made from it. config/genesis.c reads it from its
 * file.
 */
#ifndef PERCH_CONTRACT_GENESIS_H
#define PERCH_CONTRACT_GENESIS_H

#include "contract/pow_rules.h"
#include "gen/contract.h"

/* A chain of the network. It keeps its name when its engine changes. */
struct genesis_chain {
	char name[33];
	uint8_t number; /* on the wire; it is that of the first engine */
};

enum { GENESIS_PORTS_MAX = 1024, GENESIS_PARTIES_MAX = 1024 };
enum { GENESIS_CHAINS_MAX = 2, GENESIS_APPROVALS_MAX = 8 };

struct genesis {
	struct hash network; /* hash of the canonical genesis: the network id */
	uint8_t protocol_version; /* at height 0; 0 means 1 */
	char name[33];
	time_ms time; /* block time of height 0 */
	bool observers_anyone;
	uint32_t max_faulty; /* Byzantine voters that the network tolerates */
	uint32_t default_quota; /* for wallets; the ledger does not read it */
	uint32_t approvals; /* authority keys that a change needs; 0 means 1 */
	struct pow_rules pow;
	/* All 0, which no file gives: the capacities of the state. */
	struct record_limits limits;
	size_t chain_count, port_count, party_count, node_count;
	struct genesis_chain chains[GENESIS_CHAINS_MAX];
	struct record_port ports[GENESIS_PORTS_MAX];
	struct record_party parties[GENESIS_PARTIES_MAX];
	struct record_node nodes[64];
	/* Locations of the ports. The name is empty if a port has none. */
	struct record_location locations[GENESIS_PORTS_MAX];
};

#endif
