/* node/io/space.h -- keeps a node's disk from becoming full. */
#ifndef PERCH_NODE_IO_SPACE_H
#define PERCH_NODE_IO_SPACE_H

#include "base/share.h"
#include "base/token_bucket.h"
#include "clock/clock.h"
#include "ledger/block.h"

struct io;

/* While a node is about to delete young blocks, it takes so many bytes a second
 * from each party, after a burst. That is more than a whole city sends. */
enum {
	SPACE_WALLET_BYTES = 20000,
	SPACE_BURST_MS = 30000,
	SPACE_WALLETS_MAX = 1024
};

struct space_use {
	struct share last; /* the party, and its key that was counted last */
	struct token_bucket bucket; /* bytes */
};

struct space {
	time_ms check_at;   /* next check of the free disk space */
	uint64_t free;      /* bytes, at the last check */
	time_ms backup_age; /* at the last check; 0: there is no backup */
	bool is_low;        /* this node refuses new transactions */
	/* Delete the oldest blocks when the log has more bytes. 0: never, or as
	 * config.keep_blocks says. */
	uint64_t log_max;
	uint64_t delete_to; /* blocks up to here are being deleted; 0: none */
	time_ms delete_at;  /* when the next file may go */
	bool keeps_records; /* the last 24 months may exceed log_max */
	bool has_pruned;    /* since the start */
	bool has_warned;    /* that the log is near log_max */
	bool is_tight; /* young blocks are deleted soon: wallets are limited */
	time_ms warn_at; /* the next warning about a wallet */
	size_t use_count;
	struct space_use uses[SPACE_WALLETS_MAX];
};

/* Return the number of bytes of blocks above which a node deletes those that
 * are older than 24 months, by default: as many as fit an ordinary disk, in
 * half of it at most. */
uint64_t space_default(uint64_t disk_size);
/* Find out how much space the log may take. */
void io_space_start(struct io *io);
/* Return up to which height blocks are too many for that space, but at most
 * `height`. */
uint64_t io_space_surplus(struct io *io, uint64_t height);
/* Return the lowest height at which a snapshot is kept for clients, or
 * UINT64_MAX for none. Such a snapshot is useless without the blocks after it,
 * and must not take the room of blocks or of the next snapshots. */
uint64_t io_space_oldest_snapshot(const struct io *io);
/* True if this node would keep one more file of blocks before its oldest one.
 */
bool io_space_wants_older(struct io *io);
/* Delete old blocks, one file at a time. Check once a second whether the disk
 * is nearly full. */
void io_space_work(struct io *io, time_ms now);
/* True if this node does not take this transaction now. Otherwise a single
 * party could make it delete the records of all others within a day. */
bool space_limits(struct space *space, const struct share *share,
	const struct tx_view *tx, time_ms now);
/* Count a new transaction, whose signature is verified, for its party. */
void space_count(struct space *space, const struct share *share,
	const struct tx_view *tx, time_ms now);
/* A snapshot has become durable after the one at `before`: delete old blocks
 * that are too many. True: the engine's log is to begin after `before`. */
bool io_compact(struct io *io, uint64_t before);

#endif
