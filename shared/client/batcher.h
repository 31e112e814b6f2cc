/* client/batcher.h -- transactions that wait to share a signature.
 *
 * A transaction waits only if others are likely to follow: the one before it is
 * unanswered, as in Nagle's algorithm (RFC 896), or the user is taking answers,
 * and may submit a new transaction for each. So a lone
 * transaction leaves at once, and groups grow with the load.
 */
#ifndef PERCH_CLIENT_BATCHER_H
#define PERCH_CLIENT_BATCHER_H

#include "ledger/signed_batch.h"

struct perch;
struct request;

enum {
	/* An answer that takes longer is not waited for: its node may be down,
	 * busy or far away. No transaction waits longer, either. */
	BATCHER_WAIT_MS = 10,
	/* SIGNED_BATCH_MAX bodies of this size fit in one message. The
	 * signature of a larger one is a small part of its cost. */
	BATCHER_BODY_BYTES_MAX = 2048,
	/* Wallets that are active within BATCHER_WAIT_MS. The transactions of
	 * more wallets leave alone. */
	BATCHER_LANES_MAX = 64,
};

/* The transactions of one wallet. */
struct batcher_lane {
	struct key wallet;
	const struct keypair *pair; /* valid while transactions wait */

	size_t under_way; /* all that were signed, and are unanswered */

	/* Those that were signed last. Older ones hold up nothing. */
	uint64_t group; /* see request.group */
	size_t unanswered;
	time_ms sent_at;

	size_t count;  /* number of those that wait */
	time_ms since; /* when the first of them came */
	struct request *requests[SIGNED_BATCH_MAX];
	size_t sizes[SIGNED_BATCH_MAX];
	uint8_t (*bodies)[BATCHER_BODY_BYTES_MAX]; /* SIGNED_BATCH_MAX; owned */
};

struct batcher {
	uint64_t groups;  /* number of signatures so far */
	bool was_batched; /* see perch_was_batched */
	/* When perch_next returned the outcome of a transaction; 0: it has
	 * found no more events since. */
	time_ms answered_at;
	size_t lane_count;
	struct batcher_lane lanes[BATCHER_LANES_MAX];
};

void batcher_free(struct batcher *batcher);

/* Encode a transaction if it should share a signature with others, and return
 * its body. Then create its request, and call batcher_add. Empty: it leaves
 * alone. */
struct view batcher_encode(
	struct perch *client, const struct tx *tx, time_ms now);
void batcher_add(struct perch *client, struct request *request,
	const struct keypair *pair, time_ms now);
/* Send a transaction that has a signature already, after those of its wallet
 * that wait. */
void batcher_send_signed(struct perch *client, struct request *request,
	struct view envelope, time_ms now);

/* Sign and send all transactions that wait. */
void batcher_flush(struct perch *client, time_ms now);
/* Do that with those that have no more reason to wait. */
void batcher_tick(struct perch *client, time_ms now);
/* Return the time at which batcher_tick has something to do. */
time_ms batcher_deadline(const struct perch *client);

#endif
