/* node/rpc/latencies.h -- how long transactions wait, for the node's status.
 *
 * A node measures the time for which its clients wait. No client waits for the
 * copy of a transaction on a second chain, so the node times some of those
 * itself. They take no waiter's slot: a stalled second chain keeps nobody out.
 *
 * Times that end with _us are monotonic, in microseconds.
 */
#ifndef PERCH_NODE_RPC_LATENCIES_H
#define PERCH_NODE_RPC_LATENCIES_H

#include "gen/ledger.h"
#include "ledger/block.h"

enum {
	LATENCIES_KEPT = 64, /* waiting times kept for the median */
	TIMED_TXS_MAX = 16,  /* transactions that are timed at once */
};

/* The last waiting times for one step: received, ordered or final. */
struct latencies {
	uint64_t count;
	uint64_t us[LATENCIES_KEPT];
};

struct timed_txs {
	struct timed_tx {
		struct key wallet;
		struct id id;
		uint64_t since_us;
		time_ms valid_until; /* 0: unused entry */
	} items[TIMED_TXS_MAX];
};

void latencies_add(struct latencies *latencies, uint64_t us);
/* Return the median of the last waiting times, or 0 if there are none. */
uint64_t latencies_median(const struct latencies *latencies);

/* Begin to time a transaction, unless all entries are in use. */
void timed_txs_add(
	struct timed_txs *timed, const struct tx_view *tx, uint64_t now_us);
/* Add the waiting time of each timed transaction in a final block to
 * `latencies`. Drop those that have expired at the block's time. */
void timed_txs_finish(struct timed_txs *timed, struct latencies *latencies,
	const struct block *block, time_ms block_time, uint64_t now_us);

#endif
