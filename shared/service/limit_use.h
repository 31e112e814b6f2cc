/* service/limit_use.h -- how much of the network's limits is taken.
 *
 * A node reports the limits (contract/limits.h) in its status. All programs
 * that warn of them ask this file, so that they agree.
 */
#ifndef PERCH_SERVICE_LIMIT_USE_H
#define PERCH_SERVICE_LIMIT_USE_H

#include "contract/limits.h"

enum { LIMIT_KINDS = 3, LIMIT_TEXT_SIZE = 300 };

struct limit_kind {
	/* Names of the numbers in a status: what is taken, and its limit. The
	 * first one is also the option of `set-limits`. */
	const char *name, *limit_name;
	uint64_t max; /* no network can have a higher limit */
};
extern const struct limit_kind limit_kinds[LIMIT_KINDS];

struct limit_use {
	const struct limit_kind *kind;
	uint64_t taken, limit; /* limit 0: not known */
};

/* Return the use of limit_kinds[kind] in a state. */
struct limit_use limit_use_of(const struct state *state, size_t kind);
/* True if 80 % or more are taken. */
bool limit_is_near(struct limit_use use);
/* Write the warning and its fix to `room`. Return `room`. */
const char *limit_text(char room[LIMIT_TEXT_SIZE], struct limit_use use);

#endif
