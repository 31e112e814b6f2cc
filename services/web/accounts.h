/* web/accounts.h -- counts what each client uses of perch-web and of the nodes.
 *
 * A client is an address with its networks (inet/ip.h), or an enrolled wallet.
 * It pays for the time of the one thread, and it holds a place while its answer
 * is not ready. These functions only count and decide: shares.h makes a request
 * wait. Times are microseconds of the monotonic clock, which the caller reads.
 */
#ifndef PERCH_WEB_ACCOUNTS_H
#define PERCH_WEB_ACCOUNTS_H

#include "crypto/crypto.h"
#include "inet/ip.h"

/* The kinds of places, by what a request waits for. */
enum place_kind {
	PLACE_NONE,
	PLACE_QUEUE,    /* its turn */
	PLACE_QUESTION, /* a node's answer */
	PLACE_SUBMIT,   /* the same, for an enrolled wallet's new transaction */
	PLACE_POLL,     /* the answer to another request */
	PLACE_ARCHIVE,  /* old blocks */
	PLACE_DOWNLOAD, /* a long list from the evaluator */
	PLACES,
};

enum {
	/* With STREAMS_MAX, all places are fewer than CONNECTIONS_MAX. */
	QUEUE_MAX = 160,
	QUESTIONS_MAX = 64,
	SUBMITS_MAX = 128,
	POLLS_MAX = 96,
	ARCHIVE_READERS_MAX = 4,
	DOWNLOADS_MAX = 4,

	ACCOUNTS_MAX = 16384,
	ACCOUNT_SHARE = 8,         /* a client gets one part in so many */
	ACCOUNT_BURST_US = 100000, /* work that a rested client gets at once */
	/* The price of a request to the nodes. 100 a second stay below the
	 * share that a node gives perch-web's key (bus/throttle.h). */
	ACCOUNT_QUESTION_US = 10000,
};

struct account {
	uint64_t used_until; /* the client has used its share up to then */
	uint16_t places[PLACES];
};

/* Zero this struct, and make `secret` random. An account has no owner: a keyed
 * hash chooses it. So a debt outlasts the client's connections, the table is
 * never full, and nobody can choose whose account to share. */
struct accounts {
	uint64_t secret[2];
	struct account of_addresses[ACCOUNTS_MAX], of_wallets[ACCOUNTS_MAX];
	unsigned places[PLACES];
	uint64_t debtors_at; /* a client in debt gets the thread again then */
	uint64_t nodes_at;   /* the nodes have been asked enough until then */
};

/* The accounts that pay for one request, and the place that it holds. */
struct payer {
	struct account *accounts[IP_LEVELS]; /* the widest network first */
	bool is_wallet;
	enum place_kind place;
};

/* An address has a second set of accounts for its urgent requests. */
struct payer payer_of_address(
	struct accounts *accounts, struct ip address, bool is_urgent);
struct payer payer_of_wallet(struct accounts *accounts, const struct key *key);

/* Return from when on the payer may use the thread and take this place, which
 * can be PLACE_NONE. UINT64_MAX: not before another request gives one back. */
uint64_t accounts_turn_at(const struct accounts *accounts,
	const struct payer *payer, enum place_kind place, uint64_t now);
/* Charge time of the thread. */
void accounts_charge(struct accounts *accounts, const struct payer *payer,
	uint64_t cost_us, uint64_t now);
/* Charge requests to the nodes, in the unit of ACCOUNT_QUESTION_US. */
void accounts_charge_nodes(struct accounts *accounts, const struct payer *payer,
	uint64_t cost_us, uint64_t now);
/* Give the payer's place back, and take this one, which can be PLACE_NONE. */
void accounts_hold(
	struct accounts *accounts, struct payer *payer, enum place_kind place);

/* Compare two payers. The widest networks that differ decide. */
bool payer_owes_less(
	const struct payer *a, const struct payer *b, uint64_t now);
bool payer_queues_less(const struct payer *a, const struct payer *b);

#endif
