/* client/joining.h -- transactions that wait to share a signature.
 *
 * A transaction waits only if others are likely to follow: the one before it is
 * unanswered, as in Nagle's algorithm (RFC 896), or the user is taking answers,
 * and may submit a new transaction for each. So a lone
 * transaction leaves at once, and groups grow with the load.
 */
#ifndef PERCH_CLIENT_JOINING_H
#define PERCH_CLIENT_JOINING_H

#include "ledger/joined.h"

struct perch;
struct request;

enum {
	/* An answer that takes longer is not waited for: its node may be down,
	 * busy or far away. No transaction waits longer, either. */
	JOINING_WAIT_MS = 10,
	/* JOINED_MAX bodies of this size fit in one message. The signature of
	 * a larger one is a small part of its cost. */
	JOINING_BODY_BYTES_MAX = 2048,
	/* Wallets that are active within JOINING_WAIT_MS. The transactions of
	 * more wallets leave alone. */
	JOINING_LANES_MAX = 64,
};

/* The transactions of one wallet. */
struct joining_lane {
	struct key wallet;
	const struct keypair *pair; /* valid while transactions wait */

	size_t under_way; /* all that were signed, and are unanswered */

	/* Those that were signed last. Older ones hold up nothing. */
	uint64_t group; /* see request.group */
	size_t unanswered;
	time_ms sent_at;

	size_t count;  /* number of those that wait */
	time_ms since; /* when the first of them came */
	struct request *requests[JOINED_MAX];
	size_t sizes[JOINED_MAX];
	uint8_t (*bodies)[JOINING_BODY_BYTES_MAX]; /* JOINED_MAX; owned */
};

struct joining {
	uint64_t groups; /* number of signatures so far */
	bool has_joined; /* see perch_has_joined */
	/* When perch_next returned the outcome of a transaction; 0: it has
	 * found no more events since. */
	time_ms answered_at;
	size_t lane_count;
	struct joining_lane lanes[JOINING_LANES_MAX];
};

void joining_free(struct joining *joining);

/* Encode a transaction if it should be joined with others, and return its body.
 * Then create its request, and call joining_add. Empty: it leaves alone. */
struct view joining_encode(
	struct perch *client, const struct tx *tx, time_ms now);
void joining_add(struct perch *client, struct request *request,
	const struct keypair *pair, time_ms now);
/* Send a transaction that has a signature already, after those of its wallet
 * that wait. */
void joining_send_signed(struct perch *client, struct request *request,
	struct view envelope, time_ms now);

/* Sign and send all transactions that wait. */
void joining_flush(struct perch *client, time_ms now);
/* Do that with those that have no more reason to wait. */
void joining_tick(struct perch *client, time_ms now);
/* Return the time at which joining_tick has something to do. */
time_ms joining_deadline(const struct perch *client);

#endif
