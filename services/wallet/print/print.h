/* wallet/print/print.h -- the result of a command, and how results, errors and
 * reservations are printed. */
#ifndef PERCH_WALLET_PRINT_PRINT_H
#define PERCH_WALLET_PRINT_PRINT_H

#include <perch/client.h>

#include "text/json.h"

struct wallet;

/* Whether a take-off may start its aircraft. */
struct start_verdict {
	const char *text; /* translated; NULL: there is no verdict */
	bool may_start;
};

struct result {
	struct perch_id id;
	enum perch_status status;
	int exit_code; /* EXIT_GRANTED, EXIT_REFUSED or EXIT_UNKNOWN */
	const char *reason, *text;
	const struct perch_tx_status *tx_status; /* NULL: there is no receipt */
	/* The transaction may still get into a block until then. 0: it cannot,
	 * or nothing is known about it. */
	int64_t valid_until;
	bool not_sent; /* no node has the transaction */
	/* The quote that each operation has signed (quote.h), or NULL. */
	const struct perch_outcome *quotes;
	/* JSON first lists these receipts of the command's other transactions.
	 */
	const struct perch_outcome *earlier;
	size_t earlier_count;
	size_t first_op; /* JSON lists the receipts before this one last */
	bool is_flight;  /* its halves are at first_op; others are a turnaround
			  */
	struct start_verdict start;
	const struct plan_cost *cost; /* the change of the bills, or NULL */
	/* Stops and closures to list with the result, or NULL. */
	const struct restrictions *restrictions;
};

/* Print a result as one JSON object (--json) or as sentences. Return
 * result->exit_code. */
int wallet_print_result(
	const struct wallet *wallet, const struct result *result);
/* Print that the block of an ordered transaction was reverted. */
void wallet_print_reverted(
	const struct wallet *wallet, const struct perch_tx_status *tx_status);
/* Derive a result, with its exit code and texts, from a transaction's
 * `tx_status` (its status and receipt). The result points to `tx_status`. */
struct result wallet_result_of(
	const struct wallet *wallet, const struct perch_tx_status *tx_status);
/* Print why a query failed. Return EXIT_REFUSED if the answer was no (not
 * found, not permitted, no such chain), EXIT_UNKNOWN if there was no answer. */
int wallet_print_failure(
	const struct wallet *wallet, const struct perch_event *event);
/* Print the error of the last complete call. Return its exit code. */
int wallet_print_call_error(const struct wallet *wallet);
/* Print that the requested thing does not exist. Return EXIT_REFUSED. */
int wallet_print_not_found(const struct wallet *wallet, const char *text);

/* Print an error that concerns no transaction: a stable `word` for scripts and
 * a sentence. Return `code`. */
int wallet_print_error(const struct wallet *wallet, int code, const char *word,
	const char *text);

/* wallet_json begins a JSON object, wallet_json_print prints it as one line.
 * All objects share one buffer: print one before you begin the next. */
struct json wallet_json(void);
void wallet_json_print(struct json *json);
void wallet_json_reservation(struct json *json, const char *name,
	const struct perch_reservation *reservation);
void wallet_json_outcome(const struct wallet *wallet, struct json *json,
	const struct perch_outcome *outcome);
void wallet_json_start(struct json *json, const struct start_verdict *start);
void wallet_json_as_of(struct json *json, const struct perch_as_of *as_of);
/* Return the sentence for a reservation with an open request. */
const char *wallet_open_request_text(
	const struct wallet *wallet, const struct perch_reservation *r);
/* Return the cause of a no-show for which the operator may not be to blame, or
 * NULL. */
const char *wallet_no_show_text(
	const struct wallet *wallet, const struct perch_reservation *r);
void wallet_print_reservation(
	const struct wallet *wallet, const struct perch_reservation *r);
/* Print a state change of a reservation: one JSON object, or two text lines. */
void wallet_print_transition(
	const struct wallet *wallet, const struct perch_transition *transition);

/* Return the last words of a suggested command, followed by the options that
 * select this wallet's network and key. Without them, the command could run
 * with the default settings of another party. Valid until the next call. */
const char *wallet_with_settings(
	const struct wallet *wallet, const char *words);

#endif
