/* lab/world/final_ledger.h -- the ledger after the last final block.
 *
 * A node can be down, behind, or ahead with blocks that are not final. So the
 * checkers execute the final blocks once more, as an observer does, and check
 * the contract's invariants after each block. Clients and faults read the
 * ledger's time and reservations from this state.
 */
#ifndef PERCH_LAB_WORLD_FINAL_LEDGER_H
#define PERCH_LAB_WORLD_FINAL_LEDGER_H

#include "contract/invariants.h"
#include "replica/replica.h"

struct final_ledger {
	struct state *state;
	struct transitions *transitions; /* the changes of the last block */
	struct chain *chain;
	struct recent_events *recent;
	struct violation violation;
	struct arena arena; /* of the state */
	void *memory;       /* all pointers above point into it */
	size_t memory_size;
};

/* Start again at the genesis. `engine` is the number of the first engine. A
 * struct of zeros can be started, too. */
void final_ledger_start(struct final_ledger *ledger,
	const struct genesis *genesis, const struct replica_limits *limits,
	uint8_t engine);
void final_ledger_free(struct final_ledger *ledger);

/* Execute the next final block. The errors are those of chain_connect. */
MUST_CHECK enum err final_ledger_append(
	struct final_ledger *ledger, const struct block_ref *block);
/* Return the text of an invariant that the block just appended or the state
 * violates, or NULL. Call this once for each block. */
const char *final_ledger_violation(
	struct final_ledger *ledger, const struct block_ref *block);

#endif
