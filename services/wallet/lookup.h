/* wallet/lookup.h -- queries that several commands need. */
#ifndef PERCH_WALLET_LOOKUP_H
#define PERCH_WALLET_LOOKUP_H

#include "client/history.h"
#include "wallet.h"

/* Query a transaction of this owner (NULL: this wallet). `event`: the answer.
 * `found`: false if no node has the transaction. Return EXIT_GRANTED, or the
 * exit code after printing the error. */
int lookup_tx(struct wallet *wallet, const struct perch_key *owner,
	const struct perch_id *id, struct perch_event *event, bool *found);

/* Reads the state changes of a reservation, a wallet or a port from the
 * evaluator, oldest first. Set one of the first three members, or none for the
 * changes of the whole ledger. */
struct history_reader {
	const struct perch_id *reservation;
	const struct perch_key *wallet;
	const char *port;
	struct history_cursor cursor;
	int64_t since; /* the evaluator has no older blocks; 1: it has all */
	struct perch_event event; /* last answer: a history, or a failure */
	size_t next;              /* index of the next change in `event` */
};
/* Return the next state change, which is valid until the next request. NULL:
 * there is none, or the evaluator did not answer (see history_check). */
const struct perch_transition *history_next(
	struct wallet *wallet, struct history_reader *history);
/* Return EXIT_GRANTED if the evaluator has answered, or the exit code after
 * printing the error. */
int history_check(
	const struct wallet *wallet, const struct history_reader *history);

/* Return true if an evaluator answers within seconds, after waiting until it
 * has the final blocks. */
bool lookup_can_ask(struct wallet *wallet);

/* Read the current state of a reservation from the evaluator. `found`: whether
 * a reservation has this id; if `found` is NULL, an unknown id is an error. It
 * is always one if the evaluator lacks blocks that may have it, or have its
 * end. Return EXIT_GRANTED, or the exit code after printing the error. */
int lookup_reservation(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, bool *found);
/* The same for the reservation of a new reader, which keeps the last answer. */
int lookup_newest(struct wallet *wallet, struct history_reader *history,
	struct perch_reservation *out, bool *found);

/* Read a reservation for a command that must not wait: the evaluator gets about
 * `limit_ms` to show the newest final block. Print nothing. False: it has not,
 * or does not know the reservation. */
bool lookup_quickly(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, int64_t limit_ms);
/* Wait until the evaluator has a block. False: it has not within `limit_ms`. */
bool lookup_await_height(
	struct wallet *wallet, uint64_t height, int64_t limit_ms);

/* Return a block, which is valid until the next request, or NULL. The caller
 * calls perch_unfollow in both cases. */
const struct perch_block *lookup_block(struct wallet *wallet, uint64_t height);

/* If a pad's closure has caused this state change, print its reason. Print
 * nothing if no node has the block any more. */
void lookup_print_closure(
	struct wallet *wallet, const struct perch_transition *transition);

/* ---- uncleared.c: why a clearance does not come ---- */

enum { UNCLEARED_TEXT_SIZE = 600 };

/* Searches the blocks for a refused `clear` of one reservation. */
struct uncleared {
	uint64_t height; /* the next block to read; 0: one of the last ones */
	char text[UNCLEARED_TEXT_SIZE]; /* the reason that was found last */
	struct perch_outcome outcome;   /* its code, and its rule if any */
};
/* Find why a pad of the flight cannot be used, or why its destination is not
 * ready, or else the last refusal since the request. Return false if there is
 * no reason, the same as before, or no answer. */
bool uncleared_find(struct wallet *wallet, struct uncleared *search,
	const struct perch_reservation *reservation);
void uncleared_print_text(const struct wallet *wallet, const char *text,
	const struct perch_reservation *r);
/* Print the reason that uncleared_find finds, also as JSON. */
void uncleared_print(struct wallet *wallet, struct uncleared *search,
	const struct perch_reservation *reservation);

/* Print that the evaluator has not found what the user asked for. Return
 * EXIT_REFUSED if it does not exist, EXIT_UNKNOWN if an old block may have it.
 */
int lookup_print_not_found(
	const struct wallet *wallet, const struct history_reader *history);

/* True if the evaluator says that a port has rules of its own. */
bool lookup_has_rules(struct wallet *wallet, const char *port);

/* Choose a pad of a port that is free in this window, according to the
 * evaluator. `pick`: index into the free pads, modulo their number. If no pad
 * is free, choose a reserved one or one that a rule forbids, and set `is_free`
 * to false: the ledger's refusal then says why, and lists the next free slots.
 * Return EXIT_GRANTED, or the exit code after printing the error. */
int lookup_pad(struct wallet *wallet, const char *port, int64_t start,
	int64_t end, uint64_t pick, char pad[PERCH_NAME_MAX + 1],
	bool *is_free);

/* Ask a node for its status. Return the part about the chain that this wallet
 * uses, which is valid until the next request. NULL: the node does not answer,
 * or has no such chain. */
const struct perch_chain_status *lookup_status(
	struct wallet *wallet, size_t node);

/* Ask for the head of the ledger; `fresh` as in perch_ask_head. Return
 * EXIT_GRANTED, or the exit code after printing the error. */
int lookup_head(struct wallet *wallet, bool fresh, struct perch_event *event);

/* Find the default height of a planned change, 10 blocks from now. Return
 * EXIT_GRANTED, or the exit code after printing the error. */
int lookup_planned_height(struct wallet *wallet, uint64_t *height);

/* Wait until a node can change without stopping the network, at most for
 * --timeout (ready.c). `update`: the node's key, and its role after the change.
 * `weight`: of its vote after the change, or NULL: as now. `peers`: the nodes
 * as they are, valid until the next request. Return EXIT_GRANTED, or the exit
 * code after printing the reason. */
int ready_wait(struct wallet *wallet, const struct perch_peer *update,
	const unsigned *weight, const struct perch_peers **peers);
/* Return true if enough voters stay up. Otherwise write the reason. */
enum { READY_REASON_SIZE = 300 };
bool ready_has_votes(const struct wallet *wallet,
	const struct perch_peers *peers, const struct perch_peer *update,
	const unsigned *weight, char reason[READY_REASON_SIZE]);

/* Compare the nodes' final blocks (split.c). Return EXIT_GRANTED if they agree,
 * or the exit code after printing which two nodes differ. */
int split_check(struct wallet *wallet);

#endif
