/* controller/core/match.h -- finds the reservation of a measured movement.
 *
 * A report uses up the reservation that it names. Times are ms UTC.
 */
#ifndef PERCH_CONTROLLER_CORE_MATCH_H
#define PERCH_CONTROLLER_CORE_MATCH_H

#include "core.h"

/* Return the aircraft's unreported take-off with the last clearance, or NULL.
 */
struct core_reservation *core_find_last_unreported(
	struct core *core, size_t pad, const char *aircraft);

/* Return this aircraft's live reservation for this movement, or NULL. Of
 * several landings, prefer that of the present flight. */
struct core_reservation *core_find_planned(struct core *core, size_t pad,
	const char *aircraft, enum perch_movement movement);

/* True if the pilot had asked to land by this time. A flight from a field is in
 * the air only by that request, unless it has yet to leave this pad. */
bool core_was_announced(struct core *core,
	const struct core_reservation *landing, int64_t time);

/* Return the reservation with which an aircraft has landed at `time`, or NULL.
 * A later window is the next flight's, unless its aircraft is in the air. */
struct core_reservation *core_find_arrival(
	struct core *core, size_t pad, const char *aircraft, int64_t time);

/* Return the take-off that the ledger has cleared for an aircraft, or NULL. */
struct core_reservation *core_find_cleared_departure(
	struct core *core, size_t pad, const char *aircraft);

/* Note the time of a block. After an outage, that shows which reservations were
 * made before a movement that is not reported yet. */
void core_date_block(struct core *core, uint64_t height, int64_t time);

/* Return the reservation for the pad's next report, or NULL. An aircraft that
 * has left the pad since its landing may be on its next flight here, which an
 * old report must not end. */
const struct core_reservation *core_find_reported(
	struct core *core, size_t pad);

#endif
