/* service/verifier.h -- verify signatures in batches, in worker threads.
 *
 * Signatures are most of a transaction's cost, so two threads verify them. Jobs
 * go to the threads in turn and are taken back in turn, which keeps their
 * order. A table of verified transactions saves verifying the same bytes twice.
 */
#ifndef PERCH_SERVICE_VERIFIER_H
#define PERCH_SERVICE_VERIFIER_H

#include "ledger/block.h"
#include "service/worker.h"

enum { VERIFY_ITEMS_MAX = 128, VERIFY_BYTES_MAX = 128 * 1024 };
enum { VERIFIER_THREADS = 2 };

/* A signature to verify, and what the job's sender needs with the result. */
struct verify_item {
	bool is_block;
	bool valid;     /* the signature is valid; if set, it is not verified */
	bool local;     /* transaction from a client of this node */
	uint64_t token; /* the client request's token; 0: none */
	struct key member;      /* the node that forwarded it, if not `local` */
	struct tx_view tx;      /* transaction; points into the job's bytes */
	struct block_ref block; /* the block, if is_block is true */
};

struct verify_job {
	struct verify_job *next; /* for the owner */
	uint64_t task; /* number of the log write that waits; 0: none */
	bool is_last;  /* no further job belongs to that write */
	struct hash network;
	size_t count;
	size_t used;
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
 * that it had then. Return the new item, with zeros in its other fields; NULL:
 * the job is full. */
struct verify_item *verify_job_add_opened(
	struct verify_job *job, struct view bytes, const struct hash *hash);
MUST_CHECK enum err verify_job_add_block(
	struct verify_job *job, const struct block_ref *block);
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

/* ---- recently verified transactions ---- */

enum { VERIFIED_MAX = 1 << 16 };
/* The hash covers the wallet and everything that it has signed. */
struct verified_tx {
	struct hash hash;
	struct signature signature;
};
struct verified {
	struct verified_tx txs[VERIFIED_MAX];
};
void verified_add(struct verified *verified, const struct tx_view *tx);
bool verified_has(const struct verified *verified, const struct tx_view *tx);

#endif
