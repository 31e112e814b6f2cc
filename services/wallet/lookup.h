/* wallet/lookup.h -- queries that several commands need. */
#ifndef PERCH_WALLET_LOOKUP_H
#define PERCH_WALLET_LOOKUP_H

#include "wallet.h"

/* Query a transaction of this owner (NULL: this wallet). `event`: the answer.
 * `found`: false if no node has the transaction. Return EXIT_GRANTED, or the
 * exit code after printing the error. */
int lookup_tx(struct wallet *wallet, const struct perch_key *owner,
	const struct perch_id *id, struct perch_event *event, bool *found);

/* Call history_reader_next with the wallet's time limit. */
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

enum proved_age {
	/* The proof must be from the block that wallet_await_evaluator has
	 * seen, or from a later block. */
	PROVED_CURRENT,
	/* A proof from any block suffices. This is for the staff's reports,
	 * which must not wait for a slow evaluator. They use only the pad and
	 * the aircraft of a movement that has begun. */
	PROVED_ANY_AGE,
};

/* Like lookup_reservation, but a live reservation has a proof. A record that
 * decides what the wallet signs needs one. Any other reservation has none, so
 * its version and flags are 0: the ledger refuses to change it. */
int lookup_proved(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, enum proved_age age);
/* Connect, and read the reservation that an argument names. Exit unless its
 * aircraft is on the pad. Returns as lookup_proved does. */
int lookup_stay(struct wallet *wallet, const char *argument,
	struct perch_reservation *out);

/* Read a reservation for a command that must not wait: the evaluator gets about
 * `limit_ms` to show the newest final block. Print nothing. False: it has not,
 * or does not know the reservation. */
bool lookup_quickly(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, int64_t limit_ms);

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

/* Print that no current proof has come. Return EXIT_UNKNOWN. */
int lookup_print_unanswered(const struct wallet *wallet);

/* Call free_pad_choose. Return EXIT_GRANTED, or the exit code after printing
 * the error. */
int lookup_pad(struct wallet *wallet, const char *port, int64_t start,
	int64_t end, uint64_t pick, char pad[PERCH_NAME_MAX + 1],
	bool *is_free);

/* Ask a node for its status. Return the part about the chain that this wallet
 * uses, which is valid until the next request. NULL: the node does not answer,
 * or has no such chain. */
const struct perch_chain_status *lookup_status(
	struct wallet *wallet, size_t node);

/* Ask all nodes for their status at once, and call `take` for each response
 * about this wallet's chain. A node that refuses the connection causes no wait,
 * and a silent node gets `limit_ms`. If the link is too slow for any response,
 * ask again with the wallet's timeout. The client keeps the last of these two
 * timeouts for its next requests. Return false after a signal. */
bool lookup_all_statuses(struct wallet *wallet, time_ms limit_ms,
	void (*take)(void *context, size_t node,
		const struct perch_chain_status *chain),
	void *context);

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
