/* replica/limits.h -- the sizes of a replica's tables and buffers. */
#ifndef PERCH_REPLICA_LIMITS_H
#define PERCH_REPLICA_LIMITS_H

#include "contract/state.h"

enum {
	/* Maximum of blocks in the log whose signatures are not verified yet. A
	 * node that starts must verify so many again. */
	REPLICA_UNVERIFIED_MAX = 256,
	REPLICA_CERTIFICATES_MAX = 128, /* gathered at the same time */
};

struct replica_limits {
	const struct state_limits *state;
	/* A power of two. CHAIN_JOURNAL_BYTES_MIN, or more, unless the blocks
	 * are small (see below). */
	size_t journal_bytes;
	size_t cache_bytes; /* for recent blocks; a power of two, >= 256 KiB */
	/* BLOCK_TXS_MAX and BLOCK_BYTES_MAX. Only a simulation, which makes all
	 * transactions itself, may save memory with less: a larger block than
	 * this fails a CHECK. */
	size_t block_txs_max, block_bytes_max;
	/* Changed reservations are kept for so many blocks that are not final:
	 * 1 to 32. Each takes a megabyte. */
	size_t transitions_blocks;
	uint32_t mempool_txs_max;
	size_t mempool_bytes_max;
	size_t certify_heights; /* signatures are kept for this many heights */
	/* A snapshot begins only at a multiple of this height, or at a change
	 * of the engine. 0: only there. */
	uint64_t snapshot_every;
	/* After a snapshot of at least this size, the next one waits until new
	 * blocks add up to between half and all of that snapshot's size. */
	size_t snapshot_cheap_bytes;
	/* About so many bytes are written in one step. 0: no snapshots. */
	size_t snapshot_slice_bytes;
};
extern const struct replica_limits replica_limits_default;
extern const struct replica_limits replica_limits_small;

#endif
