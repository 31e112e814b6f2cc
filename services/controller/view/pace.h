/* controller/view/pace.h -- how much of the ledger a controller reads, and how
 * often.
 *
 * With the port's feed, a proof of the timetable replaces the blocks of other
 * ports. The feed brings events at once, but only a proof shows that none is
 * missing. If a proof is late, the controller reads all blocks again before its
 * view expires. An idle controller lets its view expire between two proofs. The
 * core then clears nothing, until an event has caused a new proof.
 *
 * All times are milliseconds of the wall clock. `synced_at` is that of core.h.
 */
#ifndef PERCH_CONTROLLER_CORE_PACE_H
#define PERCH_CONTROLLER_CORE_PACE_H

#include <stdbool.h>
#include <stdint.h>

enum {
	PACE_SETTLE_MS = 10000, /* time without an event until it is idle */
	PACE_IDLE_MS = 30000,   /* between two proofs of an idle controller */
	/* The rest of CORE_SYNCED_MS is for fetching the blocks. */
	PACE_LATE_MS = 2500,
	/* If a head and a timetable take this long, no proof is late. */
	PACE_QUICK_MS = 1100,
	PACE_HOLD_MS_MIN = 5000, /* time with all blocks after a late proof */
	PACE_HOLD_MS_MAX = 10 * 60000,
};

struct pace {
	bool has_feed;      /* enough nodes serve the port's feed */
	int64_t stirred_at; /* when something last needed attention */
	int64_t woke_at;    /* when that last ended an idle time */
	int64_t read_ms; /* time that the last timetable took; 0: it was old */
	int64_t late_at; /* when a proof was last late */
	int64_t hold_ms; /* how long all blocks are read after that */
};

/* Note that something needs attention. Return true if that ends an idle time.
 */
bool pace_stir(struct pace *pace, int64_t now);
bool pace_is_idle(const struct pace *pace, int64_t now);
/* True if an expired view is no fault: the controller is idle, or is just
 * renewing its view after that. */
bool pace_excuses(const struct pace *pace, int64_t synced_at, int64_t now);

/* True if proofs may begin to replace the blocks. `head_ms`: the time that the
 * last confirmation of the majority took. */
bool pace_may_begin(const struct pace *pace, int64_t head_ms, int64_t now);
/* True if proofs may go on replacing the blocks while a movement is near. */
bool pace_may_go_on(const struct pace *pace, int64_t synced_at, int64_t now);
/* Note that they may not. Each relapse doubles the time until the next try. */
void pace_hold(struct pace *pace, int64_t now);

#endif
