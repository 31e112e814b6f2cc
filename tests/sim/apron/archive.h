/* sim/apron/archive.h -- the final blocks, as nodes keep them for a station.
 *
 * The host executes each final block with the real contract, and adds it here.
 * Nothing is signed or proved: a station trusts the archive as libperch trusts
 * a certificate.
 */
#ifndef PERCH_SIM_APRON_ARCHIVE_H
#define PERCH_SIM_APRON_ARCHIVE_H

#include "contract/contract.h"
#include "contract/readiness/lease_book.h"
#include "gen/table.h"

enum { ARCHIVE_PORTS_MAX = 32, ARCHIVE_VOTERS = 4 };

struct archive_op {
	struct key wallet;
	struct id tx;
	struct hash tx_hash;
	uint64_t height;
	size_t index; /* position in its transaction */
	uint64_t kind, code;
	bool has_run; /* false: the whole transaction was refused */
	/* Offsets and sizes in archive.bytes. */
	struct archive_span {
		size_t at, size;
	} body, reservation, details;
};

struct archive_block {
	time_ms time, final_at;
	uint32_t ports; /* bit n: it is in the feed of the port with number n */
	size_t first, count; /* its operations */
};

struct sim_archive {
	struct state *state; /* after the last final block */
	uint64_t height;
	uint64_t changed[ARCHIVE_PORTS_MAX]; /* each port's last block */
	/* Until then, no majority confirms that a node is not behind. */
	time_ms leaderless_until;
	struct lease_book leases[ARCHIVE_PORTS_MAX][ARCHIVE_VOTERS];
	struct archive_block *blocks; /* by height */
	struct archive_op *ops;
	uint8_t *bytes;
	size_t op_count, bytes_used;
	size_t blocks_max, ops_max, bytes_max;
	struct archive_block next; /* the block that is being executed */
};

/* Begin with a state of height 0. `archive` is all zero, or was used before. */
void archive_start(struct sim_archive *archive, struct state *state);
void archive_free(struct sim_archive *archive);

/* Add a transaction of the block that is being executed. */
void archive_add_tx(struct sim_archive *archive, const struct tx_view *tx,
	const struct receipt *receipt);
/* Make that block final. This fills in `transitions->ports`. */
void archive_end_block(struct sim_archive *archive,
	struct transitions *transitions, time_ms now);

/* True if this block is in the feed of the port with this number. */
bool archive_concerns(
	const struct sim_archive *archive, uint32_t port, uint64_t height);
/* Return the final height at a recent time. */
uint64_t archive_height_at(const struct sim_archive *archive, time_ms time);
/* Return the port's last block up to a recent height, or 0. */
uint64_t archive_last_change(
	const struct sim_archive *archive, uint32_t port, uint64_t height);

/* Return the first operation of the last transaction with this id, or NULL. */
const struct archive_op *archive_find_tx(const struct sim_archive *archive,
	const struct key *wallet, const struct id *id);
/* The results borrow from the archive until it grows. */
struct op archive_op_of(
	const struct sim_archive *archive, const struct archive_op *op);
struct op_receipt archive_receipt_of(
	const struct sim_archive *archive, const struct archive_op *op);

#endif
