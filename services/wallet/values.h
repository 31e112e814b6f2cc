/* wallet/values.h -- report a wrong value of an option, and exit with
 * EXIT_USAGE.
 */
#ifndef PERCH_WALLET_VALUES_H
#define PERCH_WALLET_VALUES_H

#include "wallet/wallet.h"

#define WALLET_NAME_RULE N_("a name is 1 to 32 letters, digits, _ or -")

/* After libperch has rejected an operation or a query, report the command's
 * first invalid name, text or time. Return if there is none. */
void wallet_check_values(const struct wallet *wallet);
/* The same, but if there is none, blame `options`, like "--from --for". */
_Noreturn void wallet_refuse_values(
	const struct wallet *wallet, const char *options);

/* Read an argument of the form PORT/PAD. False: it is malformed. */
bool wallet_parse_place(struct wallet_place *out, const char *text);

#endif
