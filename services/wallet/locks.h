/* wallet/locks.h -- the locks of a port's pads, for reports and for people.
 *
 * A clearance locks its pad's group until a report names that lock. So the
 * staff's reports read the pad's record first.
 */
#ifndef PERCH_WALLET_LOCKS_H
#define PERCH_WALLET_LOCKS_H

#include "wallet.h"

/* Read a pad's lock from the evaluator. Its number is 0 if the pad has none.
 * Return EXIT_GRANTED, or the exit code after printing the error. */
int lock_read(struct wallet *wallet, struct perch_lock *out, const char *port,
	const char *pad);
/* True if this is the lock of a reservation's clearance for that movement. */
bool lock_belongs_to(const struct perch_lock *lock,
	const struct perch_reservation *reservation, unsigned movement);

enum { LOCK_TEXT_SIZE = 500 };
/* Write the lock of a pad that has one as a line, in the user's language.
 * Return `out`. */
const char *lock_text(const struct wallet *wallet, char out[LOCK_TEXT_SIZE],
	const char *port, const struct perch_pad *pad);
/* Add the array `locks` to `json`, or print a line for each lock if the wallet
 * prints no JSON. With the name of a pad in `only`, leave out the locks of
 * other pad groups. */
void locks_print(const struct wallet *wallet, struct json *json,
	const struct perch_port *port, const char *only);

#endif
