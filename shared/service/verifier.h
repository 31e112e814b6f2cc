/* service/verifier.h -- verify signatures in batches, in worker threads.
 *
 * Signatures are most of a transaction's cost, so two threads verify them. Jobs
 * go to the threads in turn and are taken back in turn, which keeps their
 * order. Batch-signed transactions of one job need one verification together,
 * also if it fails. A table of valid seals saves verifying one again in a later
 * job.
 */
#ifndef PERCH_SERVICE_VERIFIER_H
#define PERCH_SERVICE_VERIFIER_H

#include "ledger/signed_batch.h"
#include "service/worker.h"

enum { VERIFY_ITEMS_MAX = 128, VERIFY_BYTES_MAX = 128 * 1024 };
enum { VERIFIER_THREADS = 2, VERIFY_PATHS = 32 };

/* A signature to verify, and what the job's sender needs with the result. */
struct verify_item {
	bool is_block;
	bool valid;     /* the signature is valid; if set, it is not verified */
	bool local;     /* transaction from a client of this node */
	uint64_t token; /* the client request's token; 0: none */
	struct key member; /* the node that forwarded it, if not `local` */
	/* The job's first transaction with the same seal; NULL: this one. */
	const struct verify_item *first;
	struct tx_view tx;      /* transaction; points into the job's bytes */
	struct seal seal;       /* that of `tx` */
	struct block_ref block; /* the block, if is_block is true */
};

struct verify_job {
	struct verify_job *next; /* for the owner */
	uint64_t task; /* number of the log write that waits; 0: none */
	bool is_last;  /* no further job belongs to that write */
	struct hash network;
	size_t count;
	size_t used;
	/* By a byte of the signature, because the wallets take turns in a
	 * block. */
	struct last_path last_paths[VERIFY_PATHS];
	struct verify_item items[VERIFY_ITEMS_MAX];
	uint8_t bytes[VERIFY_BYTES_MAX];
};

struct verify_job *verify_job_new(const struct hash *network, uint64_t task);
/* Copy a transaction, or a block's header and signature, into the job.
 * ERR_FULL: start another job. Other errors are those of tx_open and
 * block_open_header. */
MUST_CHECK enum err verify_job_add_tx(
	struct verify_job *job, struct view bytes, uint64_t token, bool local);
/* The same for a transaction that tx_open has accepted before, with the hash
 * and the seal that it had then. Return the new item, with zeros in the
 * sender's fields. The job must have room (CHECK). */
struct verify_item *verify_job_add_opened(struct verify_job *job,
	struct view bytes, const struct hash *hash, const struct seal *seal);
MUST_CHECK enum err verify_job_add_block(
	struct verify_job *job, const struct block_ref *block);
/* True if the job can take so many more items with so many bytes in all. */
bool verify_job_has_room(
	const struct verify_job *job, size_t items, size_t bytes);
/* Return how many signatures verify_job_run has to verify. */
size_t verify_job_signatures(const struct verify_job *job);
/* Verify a job in the calling thread. For one or two signatures this is cheaper
 * than waking a worker. */
void verify_job_run(struct verify_job *job);

/* Zero this struct before verifier_start. */
struct verifier {
	struct worker *workers[VERIFIER_THREADS];
	uint64_t given, taken;
};
void verifier_start(struct verifier *verifier, struct bus *bus);
/* Finish all pending jobs, free them and end the threads. */
void verifier_stop(struct verifier *verifier);
/* Pass a job to a worker. CHECKs that fewer than WORKER_JOBS_MAX are
 * pending. */
void verifier_submit(struct verifier *verifier, struct verify_job *job);
/* Return how many jobs were given and not taken back yet. */
size_t verifier_load(const struct verifier *verifier);
/* Return the oldest pending job, or NULL if it is not finished. */
struct verify_job *verifier_take(struct verifier *verifier);

/* ---- recently verified seals ---- */

enum { VERIFIED_MAX = 1 << 14, VERIFIED_SLOT_BITS = 16 };
/* A ring of the newest seals, and a slot with the place of each. Zero this
 * struct, and set `secret` to a random number. So a wallet cannot choose seals
 * that take each other's slot, or that of another wallet's seal. */
struct verified {
	uint64_t secret;
	uint16_t next; /* the place of the next seal */
	uint16_t places[1 << VERIFIED_SLOT_BITS];
	struct seal seals[VERIFIED_MAX];
};
void verified_add(struct verified *verified, const struct seal *seal);
bool verified_has(const struct verified *verified, const struct seal *seal);

#endif
