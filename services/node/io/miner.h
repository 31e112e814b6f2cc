/* node/io/miner.h -- the threads of a node that search for nonces.
 *
 * Each thread has at most one job. When the header to mine changes, each thread
 * notices it after SEARCH_SLICE nonces, returns its job and receives the new
 * one. So outdated jobs never pile up, however often the chain changes.
 *
 * Without a limit, the threads take all idle CPU time, and no other. With a
 * limit of their hash rate, they take the same small share on an idle machine
 * and on a busy one.
 */
#ifndef PERCH_NODE_IO_MINER_H
#define PERCH_NODE_IO_MINER_H

#include <pthread.h>

#include "crypto/sha256d.h"
#include "gen/ledger.h"
#include "service/worker.h"

enum {
	MINER_THREADS_MAX = 16,
	SEARCH_SLICE = 1024, /* nonces between checks for a new header */
};

/* ---- the search in one thread ---- */

/* The limit of the hash rate, for all threads together. */
struct search_limit {
	uint64_t hash_rate; /* hashes a second; 0: no limit */
	pthread_mutex_t lock;
	pthread_cond_t new_round;
	uint64_t next_us; /* monotonic time at which the next slice may begin */
};

/* Without a limit, threads share only two numbers, so they need no lock. */
struct search {
	_Atomic uint64_t round; /* increased to stop the jobs of older rounds */
	_Atomic uint64_t hashes;
	struct search_limit limit;
	/* Compute the 80 bytes to hash from a header and `extra`, a second
	 * nonce (consensus/pow/mined_header.h). field: offset of the engine
	 * field in the header. */
	void (*build_header)(uint8_t out[MINED_HEADER_SIZE], struct view header,
		size_t field, uint64_t extra);
};

struct search_job {
	uint64_t round;
	uint64_t task; /* the caller's number for this search */
	uint8_t target[32];
	/* `extra` and `nonce`: the first values to try, then the solution if
	 * found. */
	uint64_t extra;
	uint32_t nonce;
	bool found; /* out: `extra` and `nonce` are the solution */
	size_t field;
	size_t header_size;
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
};

/* Try all nonces, then all nonces with the next extra value, and so on. Returns
 * when one meets the target, or when search->round is no longer the job's. */
void search_run(struct search *search, struct search_job *job);

/* ---- the miner: several threads that search ---- */

struct miner;

/* Start the threads. Together they try `hash_rate` nonces a second at most;
 * with 0, they have no limit and the lowest CPU priority. `random` is the seed
 * for the nonces at which they start. build_header: see struct search. */
void miner_start(struct miner **out, struct bus *bus, size_t threads,
	uint64_t hash_rate, uint64_t random,
	void (*build_header)(uint8_t out[MINED_HEADER_SIZE], struct view header,
		size_t field, uint64_t extra));
/* Stop searching and end the threads. */
void miner_stop(struct miner **miner);

/* Search for a nonce of this header and drop the previous search. `header` is
 * copied; it has at most BLOCK_HEADER_BYTES_MAX bytes. */
void miner_search(struct miner *miner, uint64_t task, struct view header,
	size_t field, const uint8_t target[32]);
/* Stop searching until the next miner_search. */
void miner_cancel(struct miner *miner);
/* Pause or resume. A header given while paused is searched after the pause. */
void miner_pause(struct miner *miner, bool paused);

/* Take finished jobs and give idle threads the current one. True: `out` has a
 * solution; call again. Results for an outdated header are dropped. */
bool miner_take(struct miner *miner, struct search_job *out);

/* Return how many threads have a job, or a result for miner_take. */
size_t miner_busy(const struct miner *miner);

/* Return the number of hashes since the start, and the hashes per second. The
 * rate is an average over the last second or longer, updated by the call. */
uint64_t miner_hashes(const struct miner *miner);
uint64_t miner_rate(struct miner *miner, time_ms now);

#endif
