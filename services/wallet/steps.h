/* wallet/steps.h -- runs a step of a flight (calls/exchange.h), and prints its
 * result.
 *
 * libperch decides which transactions a step takes. The wallet sends them as it
 * sends any other, so --wait and --stay apply.
 */
#ifndef PERCH_WALLET_STEPS_H
#define PERCH_WALLET_STEPS_H

#include "calls/exchange.h"
#include "wallet.h"

/* Return the exchange for a command's one step. The wallet must be open. */
struct exchange *step_begin(struct wallet *wallet);
/* After the step, return the result of its decisive transaction. NULL: it has
 * none, and the call has the error. */
struct result *step_result(const struct exchange *exchange);
/* Print that result or error, and disconnect. Return the exit code. */
int step_finish(const struct exchange *exchange);

/* Exit if --port or --pad is wrong. Call this before a passphrase is asked for.
 */
void step_check_place(
	const struct wallet *wallet, const struct perch_place *to);
/* Read --seen-version into a sighting, if it is on the command line. */
void step_read_version(const struct wallet *wallet, struct sighting *seen);

#endif
