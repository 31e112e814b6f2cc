/* node/rpc/latencies.c -- collect waiting times, and find their median. */
#include "node/rpc/latencies.h"

#include <stdlib.h>
#include <string.h>

void latencies_add(struct latencies *latencies, uint64_t us)
{
	latencies->us[latencies->count++ % LATENCIES_KEPT] = us;
}

static int by_size(const void *left, const void *right)
{
	const uint64_t *a = left, *b = right;
	return (*a > *b) - (*a < *b);
}

uint64_t latencies_median(const struct latencies *latencies)
{
	uint64_t sorted[LATENCIES_KEPT];
	size_t count = latencies->count < LATENCIES_KEPT ? latencies->count
							 : LATENCIES_KEPT;
	if (count == 0)
		return 0;
	memcpy(sorted, latencies->us, count * sizeof(sorted[0]));
	qsort(sorted, count, sizeof(sorted[0]), by_size);
	return sorted[count / 2];
}

void timed_txs_add(
	struct timed_txs *timed, const struct tx_view *tx, uint64_t now_us)
{
	for (size_t i = 0; i < TIMED_TXS_MAX; i++) {
		if (timed->items[i].valid_until == 0) {
			timed->items[i] =
				(struct timed_tx){tx->body.wallet, tx->body.id,
					now_us, (time_ms)tx->body.valid_until};
			return;
		}
	}
}

static bool has_timed_tx(const struct block *block, const struct timed_tx *tx)
{
	for (size_t i = 0; i < block->txs_count; i++) {
		struct key wallet;
		struct id id;

		tx_read_id(&wallet, &id, block->txs[i]);
		if (id_equal(&id, &tx->id) && key_equal(&wallet, &tx->wallet))
			return true;
	}
	return false;
}

void timed_txs_finish(struct timed_txs *timed, struct latencies *latencies,
	const struct block *block, time_ms block_time, uint64_t now_us)
{
	for (size_t i = 0; i < TIMED_TXS_MAX; i++) {
		struct timed_tx *tx = &timed->items[i];
		bool is_final = tx->valid_until != 0 && has_timed_tx(block, tx);

		if (is_final)
			latencies_add(latencies, now_us - tx->since_us);
		if (is_final || tx->valid_until <= block_time)
			tx->valid_until = 0;
	}
}
