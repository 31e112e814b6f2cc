/* sim/apron/excuse.h -- the limits and the excuses of the safety rules.
 *
 * A check compares the world with a limit of limits.def. An outcome beyond that
 * limit fails the seed, unless the check names a cause of excuses.def.
 */
#ifndef PERCH_SIM_APRON_EXCUSE_H
#define PERCH_SIM_APRON_EXCUSE_H

#include "base/view.h"

enum {
#define LIMIT(name, ms, text) LIMIT_##name##_MS = (ms),
#include "limits.def"
#undef LIMIT
};

enum excuse {
	EXCUSE_NONE,
#define EXCUSE(name, rules, text) EXCUSE_##name,
#include "excuses.def"
#undef EXCUSE
	EXCUSES
};

/* An excuse, and the time at which its cause ends, or has ended. */
struct downtime {
	enum excuse excuse;
	time_ms until;
};

/* Return the outage that ends last, or `outage` if both end together. */
static inline struct downtime outage_or(
	struct downtime outage, enum excuse excuse, time_ms until)
{
	return until > outage.until ? (struct downtime){excuse, until} : outage;
}

/* Return the excuse of an outage that has lasted until `since` or longer. */
static inline enum excuse outage_excuse(struct downtime outage, time_ms since)
{
	return outage.until >= since ? outage.excuse : EXCUSE_NONE;
}

#endif
