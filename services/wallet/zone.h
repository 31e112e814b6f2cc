/* wallet/zone.h -- check the name of a time zone.
 *
 * The C library takes a name that it does not know for UTC, without a word.
 */
#ifndef PERCH_WALLET_ZONE_H
#define PERCH_WALLET_ZONE_H

#include "contract/policy/local_time.h"
#include "wallet.h"

/* True if the C library understands this value of TZ: a zone of the database, a
 * file, a rule of POSIX like JST-9, or UTC, which may be written as nothing. */
bool zone_is_known(const char *name);
/* Print why the zone in a setting is unknown, and exit with EXIT_USAGE.
 * `offset`: how this setting says nine hours east without the database. */
_Noreturn void zone_refuse(const struct wallet *wallet, const char *setting,
	const char *name, const char *offset);

/* Make a zone that of the process. Return the former value of TZ, which
 * zone_leave sets again and frees. */
char *zone_enter(const char *name);
void zone_leave(char *former);
/* True if a zone of the database has each change of this clock after `from`. */
bool zone_has_clock(const struct local_time *local, time_ms from);

/* Exit if the local time zone is unknown. */
void zone_require_local(const struct wallet *wallet);
/* The same, but only warn for a command that a flight may depend on. Such a
 * command prints UTC then, and still refuses a local time. */
void zone_check_local(const struct wallet *wallet);

#endif
