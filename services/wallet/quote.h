/* wallet/quote.h -- read the user's price limits, show quotes, ask the user,
 * and send a transaction with calls/quotes.h. */
#ifndef PERCH_WALLET_QUOTE_H
#define PERCH_WALLET_QUOTE_H

#include "calls/quotes.h"
#include "wallet.h"

/* The settings of each command that books or changes. */
#define SETTINGS_PRICE                                                         \
	{"max-price", "AMOUNT",                                                \
		"pay at most this, like 500JPY; the default currency is yen "  \
		"(default: ask if run on a terminal, otherwise pay nothing)"}, \
	{                                                                      \
		"max-hourly", "AMOUNT",                                        \
			"pay at most this for an hour of overstay (default: "  \
			"the rate of --max-price)"                             \
	}

/* Read the limits. Exit if one is malformed. has_max_price is false only if the
 * user can be asked, and in a dry run. */
struct quotes quotes_read(const struct wallet *wallet);
/* The same, but only warn of a wrong limit in the settings file. */
struct quotes quotes_read_in_air(const struct wallet *wallet);
/* True if a price without a limit would wait for an answer on the terminal. */
bool quotes_would_ask(const struct wallet *wallet);
/* True if no limit applies, so that a price needs the user's answer. */
bool quotes_must_ask(const struct wallet *wallet, const struct quotes *self);
/* True if the user answers yes. A signal counts as no, and a line that was
 * typed before the question does not count. */
bool quotes_ask_user(const struct wallet *wallet);
/* Return why a quote is not signed, or NULL for QUOTE_AGREED. */
const char *quotes_verdict_text(
	const struct wallet *wallet, enum quote_verdict verdict);
/* Like wallet_send, for a transaction whose operations name no price yet. */
struct result quotes_send(
	struct wallet *wallet, struct quotes *quotes, struct perch_tx *tx);
/* The same for wallet_submit. */
int quotes_submit(struct wallet *wallet, struct perch_tx *tx);

/* Like perch_read_quote, but also false if the operation has no quote. */
bool quote_ask(struct wallet *wallet, const struct perch_tx *tx, size_t index,
	struct perch_outcome *out);

/* ---- print/quote.c ---- */

/* Print a quote's price and terms. */
void quote_print(const struct wallet *wallet, FILE *out,
	const struct perch_outcome *quote);
/* Print only its notice, its rate of overstay and its alternate. */
void quote_print_rates(const struct wallet *wallet, FILE *out,
	const struct perch_outcome *quote);
/* False if a quote is free, and so not worth printing. */
bool quote_has_amount(const struct perch_outcome *quote);
/* Print until when time can be given back for nothing. */
void quote_print_notice(const struct wallet *wallet, FILE *out, int64_t notice);
/* Print the price that a reservation was agreed at, if it has one. */
void quote_print_terms(
	const struct wallet *wallet, const struct perch_reservation *r);
/* Add the change of the company's bills. */
void quote_json_cost(struct json *json, const struct plan_cost *cost);
/* Add the quotes that a transaction has signed, if there are any. */
void quote_json_signed(struct json *json, const struct result *result);

#endif
