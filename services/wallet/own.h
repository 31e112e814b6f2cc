/* wallet/own.h -- lists the reservations of the wallet's company.
 *
 * The list comes from the evaluator's flight log. A proof shows that a listed
 * reservation exists, but nothing proves that the list is complete.
 */
#ifndef PERCH_WALLET_OWN_H
#define PERCH_WALLET_OWN_H

#include "calls/fetch.h"
#include "wallet.h"

struct own_list {
	struct fetcher fetch;
	struct perch_logged_flight *lines; /* in order of start */
	size_t count;
	unsigned role; /* of the company, like PERCH_ROLE_OPERATOR */
};

/* Connect, and list the live and waitlisted reservations. With a `prefix` of
 * hex digits, list the reservations whose ids begin with it instead, also those
 * of the last two days that have ended. `proves`: also prove the live ones,
 * and add their records to fetch.facts. Return EXIT_GRANTED, or the exit code
 * after printing the error. Call own_list_close in both cases. */
int own_list_read(struct own_list *self, struct wallet *wallet,
	const char *prefix, bool proves);
void own_list_close(struct own_list *self);

#endif
