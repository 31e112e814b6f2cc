/* wallet/print/text.h -- sentences and times in the user's language. */
#ifndef PERCH_WALLET_PRINT_TEXT_H
#define PERCH_WALLET_PRINT_TEXT_H

#include <perch/call.h>

struct wallet;

/* Reason in a result: the answer may be in old blocks, which are missing.
 * libperch has the same word in a failure. */
#define OLD_BLOCKS "old_blocks"

/* Return a text in the user's language (po/po.h). */
__attribute__((format_arg(2))) const char *wallet_localize(
	const struct wallet *wallet, const char *text);
/* Return the user's language for libperch: "en" or "ja". */
const char *wallet_language(const struct wallet *wallet);
/* Return the sentence for a libperch error, in English if there is no Japanese
 * one. */
const char *wallet_err_text(const struct wallet *wallet, enum perch_err err);
/* Return the sentence for a failed request, in the user's language. */
const char *wallet_failure_text(const struct wallet *wallet, enum perch_err err,
	const struct perch_failure *failure);
/* Return the sentence for the error of a complete call, in the user's language.
 */
const char *wallet_error_text(
	const struct wallet *wallet, const struct perch_error *error);
/* Return `err`, or why the request has timed out, such as PERCH_ERR_RESET. */
enum perch_err wallet_failure_cause(
	enum perch_err err, const struct perch_failure *failure);
/* Format a time as "2026-01-31 17:30:00 JST (08:30:00Z)". Return `out`. */
const char *wallet_format_time(char out[64], int64_t time);
/* Format a slot as its pad, start and end. Return `out`. */
const char *wallet_format_slot(
	char out[160], const char *pad, int64_t start, int64_t end);

/* Return the name of a reservation's state. The evaluator has the state 0 for
 * one whose end is unknown. */
const char *wallet_state_name(unsigned state);
/* Return the word for people: an unidentified landing reads as "landed" when
 * its pad is empty again. */
const char *wallet_state_word(const struct perch_reservation *r);

#endif
