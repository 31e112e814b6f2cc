/* controller/view/pace.h -- when a controller is idle.
 *
 * The port's feed brings events at once. So a controller without any lets its
 * view expire between two proofs. The core then clears nothing, until an event
 * has caused a new proof. All times are monotonic, in ms.
 */
#ifndef PERCH_CONTROLLER_VIEW_PACE_H
#define PERCH_CONTROLLER_VIEW_PACE_H

#include <stdbool.h>
#include <stdint.h>

enum {
	PACE_SETTLE_MS = 10000, /* time without an event until it is idle */
	PACE_IDLE_MS = 30000,   /* between two proofs of an idle controller */
};

struct pace {
	int64_t stirred_at; /* when something last needed attention */
	int64_t woke_at;    /* when that last ended an idle time; 0: never */
};

/* Note that something needs attention. Return true if that ends an idle time.
 */
bool pace_stir(struct pace *pace, int64_t now);
bool pace_is_idle(const struct pace *pace, int64_t now);
/* True if an expired view is no fault: the controller is idle, or is just
 * renewing its view after that. `synced_at`: when it was current; 0: never. */
bool pace_excuses(const struct pace *pace, int64_t synced_at, int64_t now);

#endif
