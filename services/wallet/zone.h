/* wallet/zone.h -- read a time zone, and check its name.
 *
 * The C library takes a name that it does not know for UTC, without a word.
 */
#ifndef PERCH_WALLET_ZONE_H
#define PERCH_WALLET_ZONE_H

#include <perch/policy.h>

#include "contract/policy/local_time.h"
#include "wallet.h"

/* True if the C library understands this value of TZ: a zone of the database, a
 * file, a rule of POSIX like JST-9, or UTC, which may be written as nothing. */
bool zone_is_known(const char *name);
/* Print why the zone in a setting is unknown, and exit with EXIT_USAGE.
 * `offset`: how this setting says nine hours east without the database. */
_Noreturn void zone_refuse(const struct wallet *wallet, const char *setting,
	const char *name, const char *offset);

/* A clock as the ledger has it: an offset and its next changes. */
struct zone {
	unsigned offset;
	size_t count;
	struct perch_offset_change changes[PERCH_OFFSET_CHANGES_MAX];
};

/* Read a zone like Asia/Tokyo, or an offset like +09:00. */
bool zone_read(struct zone *out, const char *name);
/* Return the first moment from `now` on at which a port's clock differs from a
 * zone, or INT64_MAX. A full list of changes ends earlier the older it is; that
 * counts only in its last year. */
time_ms zone_first_difference(
	const struct zone *zone, const struct local_time *clock, time_ms now);
/* True if a zone of the database has each change of this clock after `from`. */
bool zone_has_clock(const struct local_time *local, time_ms from);

/* Exit if the local time zone is unknown. */
void zone_require_local(const struct wallet *wallet);
/* The same, but only warn for a command that a flight may depend on. Such a
 * command prints UTC then, and still refuses a local time. */
void zone_check_local(const struct wallet *wallet);

#endif
