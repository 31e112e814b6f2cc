/* contract/work.h -- each party's share of the time in which nodes execute
 * transactions.
 *
 * One transaction can cost a thousand times as much as another of the same
 * size, and only its execution shows that. So the contract counts its work, and
 * a node charges it to the signer. If a party has used up its share, the node
 * that builds a block lets its transactions wait. It does not matter to which
 * node the party has sent them. Emergencies have a second account, so that they
 * do not wait behind the party's other transactions.
 *
 * The accounts are no part of the ledger: they decide when a transaction is
 * executed, never what it does.
 */
#ifndef PERCH_CONTRACT_WORK_H
#define PERCH_CONTRACT_WORK_H

#include "base/token_bucket.h"
#include "contract/limits.h"
#include "ledger/block.h"

/* The work of a transaction, in steps of about 5 ns. A port's rules count their
 * own steps (policy/booking_request.h). */
enum {
	WORK_STEP_NS = 5,
	WORK_TX = 800, /* opening it, and hashing a party or a policy */
	WORK_BYTE = 2, /* the transaction and its receipt */
	WORK_OP = 200,
	WORK_VISIT = 1, /* reading one reservation or aircraft */
	WORK_SCAN =
		12, /* fetching one of many that do not wait for each other */
	WORK_LOAD = 60,       /* fetching one from memory, in a list */
	WORK_CHANGE = 400,    /* hashing the path above a changed reservation */
	WORK_RECORD = 40,     /* hashing one reservation */
	WORK_COMPILE = 48000, /* expression_check, in its worst case */
	WORK_SIGNATURE = 7200, /* verifying one */
};

enum {
	WORK_PERCENT = 10,  /* a party's share of a node's time */
	WORK_BURST_MS = 10, /* work that it may cause at once */
	/* A node that catches up executes old blocks much faster than they were
	 * made. This limits what their parties owe then. */
	WORK_WAIT_MS_MAX = 2000,
	WORK_ACCOUNTS_MAX = LIMIT_PARTIES_MAX + 16, /* and the nodes */
};

/* Zeroed memory is a valid value. */
struct work_shares {
	time_ms now; /* monotonic; the owner keeps it up to date */
	struct work_account {
		/* Microseconds of work, at the party's rate and at half of it.
		 */
		struct token_bucket whole, half;
		/* The end of the signature that it has paid for last. */
		uint8_t paid[16];
	} accounts[WORK_ACCOUNTS_MAX][2]; /* [1]: for emergencies */
};

/* Return the steps of the operations that `state` has just executed. */
size_t work_of_operations(const struct state *state);

/* Charge a wallet for the transaction that `state` has just executed.
 * Batch-signed
 * transactions that follow each other pay for their signature once. */
void work_charge(struct work_shares *shares, const struct state *state,
	const struct tx_view *tx, size_t receipt_size);

/* Return the time from which a block may have the wallet's next transaction. */
time_ms work_free_at(const struct work_shares *shares,
	const struct state *state, const struct key *wallet, bool is_emergency);

/* True if the wallet has used more than half of its share lately. Then another
 * node, which has executed the same blocks at other moments, may find that it
 * has used all. */
bool work_is_heavy(const struct work_shares *shares, const struct state *state,
	const struct key *wallet, bool is_emergency);

#endif
