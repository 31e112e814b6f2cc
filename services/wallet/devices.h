/* wallet/devices.h -- functions of the commands that manage devices.
 *
 * The list of devices is the evaluator's word. So a command that takes a key or
 * a value from it prints the device that it has signed for.
 */
#ifndef PERCH_WALLET_DEVICES_H
#define PERCH_WALLET_DEVICES_H

#include <perch/device.h>

#include "wallet.h"

/* Ask for the party of a key (NULL: the wallet's). `out` is valid until the
 * next request. Return EXIT_GRANTED, or the exit code after printing why. */
int devices_read(struct wallet *wallet, const struct perch_key *key,
	const struct perch_party_info **out);
/* Return the present device that has this key or label. Exit if there is none,
 * or more than one. */
const struct perch_party_key *devices_find(const struct wallet *wallet,
	const struct perch_party_info *party, const char *word);

/* Return the setting "label", or NULL if it is not given. Exit if it is no
 * label. */
const char *device_read_label(const struct wallet *wallet);
/* Read a setting that is a past time or "all", which is 0. Exit if it is not.
 */
int64_t devices_read_since(const struct wallet *wallet, const char *name);

/* ---- device_record.c ---- */

/* True if a record is of a device that was not removed. It may have ended. */
bool device_is_present(const struct perch_party_key *device);
/* Print a device's key, role, end and label on one line. */
void device_print(const struct wallet *wallet, const char *prefix,
	const struct perch_party_key *device);
/* Print the start of a key as the desk shows it, to standard error. */
void device_print_fingerprint(
	const struct wallet *wallet, const struct perch_key *key);

#endif
