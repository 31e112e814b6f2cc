/* tests/fuzz/script.h -- makes unusual transactions from any bytes.
 *
 * The bytes are a script. It starts blocks, adds operations to a transaction,
 * and executes the transaction, all on a small genesis. Some operations have
 * random bodies. The others are well-formed, so that their windows collide.
 * The ledger begins with protocol version 1, and a script can upgrade it.
 * Aborts if a receipt cannot be encoded.
 */
#ifndef PERCH_TESTS_FUZZ_SCRIPT_H
#define PERCH_TESTS_FUZZ_SCRIPT_H

#include "contract/contract.h"

enum { SCRIPT_RESERVATIONS_MAX = 16, SCRIPT_BLOCKS_MAX = 100 };

struct script {
	struct view rest;
	struct state *state;
	struct tx tx;
	uint8_t bodies[TX_OPS_MAX][OP_BODY_BYTES_MAX];
	uint16_t tx_index;
	bool member_free;
	uint64_t serial; /* counts transactions: each gets its own id */
	size_t blocks;
	struct hash receipts; /* covers all its receipts */
	/* For each kind: how many operations have reached their own rules. */
	size_t applied[UINT8_MAX + 1];
	/* The last reservations that were made or changed. Later operations of
	 * the script can refer to them. */
	size_t reservation_count;
	struct id reservations[SCRIPT_RESERVATIONS_MAX];
};

/* Return the genesis, or one of two states that start from it. Each is made
 * only once. */
const struct genesis *script_genesis(void);
struct state *script_state(size_t number);

/* Start a script with its first block. */
void script_start(struct script *script, struct state *state);
/* Run these bytes. The next call continues the script. */
void script_run(struct script *script, struct view bytes);
/* The same, but begin a block first, even after SCRIPT_BLOCKS_MAX. */
void script_run_block(struct script *script, struct view bytes);

/* Return a hash of the state's root and of all timetables. The root is cached,
 * so a change that did not update it shows only in the timetables. */
struct hash script_fingerprint(struct state *state);

#endif
