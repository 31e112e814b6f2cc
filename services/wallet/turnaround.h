/* wallet/turnaround.h -- hold an aircraft's pad between two legs.
 *
 * A take-off is on the pad of the landing before it, and that landing lasts
 * until the take-off, less the port's buffers. The transaction that books,
 * moves or cancels a flight keeps this true. --carried-away turns the rule off.
 * A stop that the ledger cannot hold gives a warning on standard error.
 */
#ifndef PERCH_WALLET_TURNAROUND_H
#define PERCH_WALLET_TURNAROUND_H

#include "quote.h"
#include "stops.h"

#define SETTING_CARRIED_AWAY                                                   \
	{                                                                      \
		"carried-away", NULL,                                          \
			"people move the aircraft before and after this "      \
			"flight: allow any pad, and hold none"                 \
	}

/* A flight that is about to be booked. */
struct planned_flight {
	struct perch_reserve halves[2]; /* a pad is NULL until it is chosen */
	char pads[2][PERCH_NAME_MAX + 1];
	struct stops stops;
	bool has_stops;  /* the evaluator has answered */
	bool is_full;    /* a port has no free pad, so a taken one was chosen */
	size_t first_op; /* the take-off's position in the transaction */
};

/* From now on, pass warnings to a function, and do not print the held stops. */
void turnaround_redirect(
	void (*on_warning)(void *context, const char *text), void *context);

/* Find the stops of a flight, or warn that they are unknown. */
void turnaround_find(struct wallet *wallet, struct planned_flight *flight);

/* True if a node says that the ledger has protocol version 1. */
bool turnaround_is_version_1(struct wallet *wallet);
/* Print that a booking also extends this landing. */
void turnaround_print(const struct wallet *wallet,
	const struct perch_reservation *landing, int64_t until);

/* The next three write a transaction. They return EXIT_GRANTED,
 * or the exit code after printing the error. */

/* Choose the missing pads, and reserve the flight with its stops. */
int turnaround_book(struct wallet *wallet, struct perch_tx *tx,
	struct planned_flight *flight);
/* Move a reservation. A stop that was held follows it. */
int turnaround_amend(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_reservation *old, struct perch_amend to);

/* If a pad is held for the take-off of this flight, replace the transaction
 * with one that cancels the flight and gives that time back. */
int turnaround_cancel(
	struct wallet *wallet, struct perch_tx *tx, const struct perch_id *id);

/* Like quotes_send, for the transaction that was written last. */
struct result turnaround_send(struct wallet *wallet, struct quotes *quotes,
	struct perch_tx *tx, uint64_t *request);
/* If the ledger has refused the hold that was written last, print the ways
 * out, and return true. `result` stays valid. */
bool turnaround_explain(struct wallet *wallet, struct result *result);
/* Like quotes_submit, with turnaround_explain. */
int turnaround_submit(struct wallet *wallet, struct perch_tx *tx);

#endif
