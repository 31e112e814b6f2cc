/* controller/core/query.h -- questions about the core's pads and reservations.
 * They change nothing. */
#ifndef PERCH_CONTROLLER_CORE_QUERY_H
#define PERCH_CONTROLLER_CORE_QUERY_H

#include "core.h"

bool core_same_id(const struct perch_id *a, const struct perch_id *b);

/* ---- the port and its pads ---- */
/* True if the core has the newest ledger and may issue clearances. */
bool core_is_synced(const struct core *core);
/* Return the index of a pad of this port, or -1. */
int core_pad_named(const struct core *core, const char *name);
/* True if both pads share one approach. */
bool core_same_group(const struct core *core, size_t a, size_t b);
bool core_pad_is_fresh(const struct core *core, size_t pad);
/* True if an aircraft is on the pad, or was when the device last answered. */
bool core_was_occupied(const struct core_pad *pad);
/* True if the pad's device refuses even an aircraft that must come down. */
bool core_is_unusable(const struct core_pad *pad);
/* True if the ledger has a report that the pad is unusable. */
bool core_is_reported(const struct core_pad *pad);
/* Return how long a clearance for a landing or a take-off lasts. */
int64_t core_clearance_ms(const struct core *core, bool is_arrival);
/* Call the driver's `check_aircraft`, if it has one. */
enum err core_check_aircraft(const struct core *core, const char *aircraft);

/* ---- reservations ---- */
struct core_reservation *core_find(
	struct core *core, const struct perch_id *id);
/* Return the reservation that occupies the pad on the ledger, or NULL. */
struct core_reservation *core_occupant(struct core *core, size_t pad);
bool core_is_cleared(
	const struct core *core, const struct core_reservation *reservation);
/* True if an order may go on. Only a landing can do without a clearance. */
bool core_permits(const struct core *core,
	const struct core_reservation *reservation, bool is_take_off);
/* Return the reservation that is cleared on this pad now, or NULL. */
struct core_reservation *core_find_cleared(struct core *core, size_t pad);
/* True if the reservation is cleared, or its operator waits for that now. */
bool core_is_waiting(
	const struct core *core, const struct core_reservation *reservation);

#endif
