/* wallet/notify/attempts.h -- when to send the oldest message, and in which
 * form.
 *
 * Pure. No message is given up, because a receiver's refusal looks like its
 * outage. But a spam filter may refuse the words of another party. So after
 * some failures, the bare form follows each failure of the full form at once.
 */
#ifndef PERCH_WALLET_NOTIFY_ATTEMPTS_H
#define PERCH_WALLET_NOTIFY_ATTEMPTS_H

#include "base/view.h"

enum {
	ATTEMPTS_PAUSE_MS = 250, /* the first pause; each later one doubles */
	ATTEMPTS_PAUSE_MS_MAX = 30000,
	ATTEMPTS_BEFORE_BARE = 3,
};

/* All zeros: send the full form now. */
struct attempts {
	unsigned failures; /* counts only the full form */
	bool is_bare;      /* the form of the next attempt */
	time_ms due;       /* monotonic */
};

/* `has_bare`: the bare form differs from the full one. */
static inline void attempts_fail(
	struct attempts *attempts, bool has_bare, time_ms now)
{
	time_ms pause = ATTEMPTS_PAUSE_MS;

	attempts->failures += !attempts->is_bare;
	attempts->is_bare = has_bare && !attempts->is_bare &&
			    attempts->failures >= ATTEMPTS_BEFORE_BARE;
	for (unsigned i = 1;
		i < attempts->failures && pause < ATTEMPTS_PAUSE_MS_MAX; i++)
		pause *= 2;
	if (pause > ATTEMPTS_PAUSE_MS_MAX)
		pause = ATTEMPTS_PAUSE_MS_MAX;
	attempts->due = attempts->is_bare ? now : now + pause;
}

#endif
