/* service/replay.h -- execute final blocks again, on a separate ledger state.
 *
 * This verifies each block, down to its state root. Queries can then be
 * answered from verified blocks, not from a node's reports.
 */
#ifndef PERCH_SERVICE_REPLAY_H
#define PERCH_SERVICE_REPLAY_H

#include "contract/chain.h"
#include "contract/invariants.h"

enum { REPLAY_ALARM_MAX = 400 };
/* A replay stores so many changes of one block. Otherwise a party could hide
 * others' changes behind its own. */
enum { REPLAY_TRANSITIONS_MAX = 1 << 20 };

struct replay {
	const struct genesis *genesis;
	uint8_t *memory; /* holds the three members below */
	struct arena arena;
	struct state *state;
	struct chain *chain;
	struct block_ref head; /* header and signature of the last block */
	uint8_t head_bytes[BLOCK_HEADER_BYTES_MAX];
	/* Changes of reservations by the last block. */
	struct transitions transitions;
	struct recent_events recent; /* last events, to check invariants */
	struct violation violation;
};

/* Start with the state of the genesis, which is borrowed. Errors: see
 * state_init. */
MUST_CHECK enum err replay_open(
	struct replay *replay, const struct genesis *genesis, unsigned chain);
void replay_close(struct replay *replay);
/* Continue from a snapshot: the state after the block `head`. The caller trusts
 * that block. After an error, the state is that of the genesis: see
 * state_load. */
MUST_CHECK enum err replay_restore(struct replay *replay,
	const struct block_ref *head, struct view snapshot);
/* The same for a snapshot of `size` bytes that is not in memory. `read` copies
 * exactly `size` bytes of it, or returns an error. */
MUST_CHECK enum err replay_restore_from(struct replay *replay,
	const struct block_ref *head, uint64_t size,
	enum err (*read)(const void *context, uint8_t *out, size_t size,
		uint64_t offset),
	const void *context);
/* Open and execute the next final block. alarm: empty, or a text about what is
 * wrong. After an error, the replay cannot continue: the block is invalid, or
 * this release does not support its protocol version (ERR_VERSION). ERR_OK with
 * an alarm: the block is valid, but has broken an invariant
 * (contract/invariants.h). The caller reports that and continues, because
 * aircraft must still land. */
MUST_CHECK enum err replay_block(struct replay *replay, struct view bytes,
	struct block_ref *block, char alarm[REPLAY_ALARM_MAX]);

/* Return the time that a block would have if it were made at `now`. */
time_ms replay_next_time(const struct replay *replay, time_ms now);
/* Execute a transaction in a block of the time `now`, which replay_next_time
 * has returned, and roll the state back. The signature is not checked. Write
 * the encoded receipt, and return its size; 0: the ledger has executed this
 * transaction already. */
size_t replay_try(struct replay *replay, const struct tx_view *tx, time_ms now,
	uint8_t receipt[RECEIPT_SCRATCH]);
/* The same in steps, between which the caller can read the state. The block can
 * have several transactions. Their changes and lines of statements are added to
 * `transitions`, if that is not NULL. */
arena_mark replay_try_begin(struct replay *replay, time_ms now);
size_t replay_try_execute(struct replay *replay, const struct tx_view *tx,
	uint8_t receipt[RECEIPT_SCRATCH], struct transitions *transitions);
void replay_try_end(struct replay *replay, arena_mark mark);

#endif
