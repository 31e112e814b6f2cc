/* port/view/pace.h -- how often a controller sends its heartbeat.
 *
 * The port's feed brings events at once. So an idle controller sends only the
 * heartbeats that its lease needs, and lets its view expire in between. The
 * core then clears nothing, until an event has caused a new heartbeat. All
 * times are monotonic, in ms.
 */
#ifndef PERCH_PORT_VIEW_PACE_H
#define PERCH_PORT_VIEW_PACE_H

#include <stdbool.h>
#include <stdint.h>

enum {
	PACE_SETTLE_MS = 10000, /* time without an event until it is idle */
	PACE_IDLE_MS = 5000,    /* between the heartbeats of an idle port */
	PACE_AWAKE_MS = 2500,   /* the same otherwise, on a fast link */
	PACE_LEAST_MS = 1000,
	PACE_MARGIN_MS =
		400, /* for a round trip that is slower than the last */
};

struct pace {
	int64_t stirred_at; /* the last call of pace_stir */
	/* When the port last left the idle pace; 0: never. */
	int64_t woke_at;
};

/* End the idle pace, for at least PACE_SETTLE_MS. */
void pace_stir(struct pace *pace, int64_t now);
bool pace_is_idle(const struct pace *pace, int64_t now);
/* Return the time between two heartbeats. `delay_ms`: how long the answers to
 * the last one took. `lacks_feed`: only a heartbeat would show a stop. */
int64_t pace_interval(const struct pace *pace, int64_t delay_ms,
	bool lacks_feed, int64_t now);
/* Return when to repeat a heartbeat that too few voters have answered, counted
 * from that heartbeat. */
int64_t pace_retry(int64_t interval, int64_t delay_ms);
/* True if an expired view is no fault: the controller is idle, or is just
 * renewing its view after that. `synced_at`: when it was current; 0: never. */
bool pace_excuses(const struct pace *pace, int64_t synced_at, int64_t now);

#endif
