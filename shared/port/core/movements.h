/* port/core/movements.h -- detects take-offs and landings, and reports
 * each one once.
 *
 * A movement goes into the journal when it is measured. The oldest one of a pad
 * gets the pad's next sequence number, which the ledger takes only once. So its
 * report is sent again, with any key and any id, until a timetable has counted
 * that number. A timetable does not show whose report it has counted. Only the
 * feed does, so without one, a predecessor's late report can cost a movement.
 */
#ifndef PERCH_PORT_CORE_MOVEMENTS_H
#define PERCH_PORT_CORE_MOVEMENTS_H

#include "core.h"

/* Store a pad's measurement. Put a take-off or landing into the journal. */
void core_on_measured(
	struct core *core, size_t pad, const struct pad_state *state);
/* Put a movement on an attended pad into the journal. */
void core_on_answered_movement(
	struct core *core, size_t pad, struct measured_movement movement);
/* Put a movement into the journal that no process has measured, but that the
 * pad's lock and its present state show. */
void core_find_missed_movement(struct core *core, size_t pad);
/* Report the oldest movement of the pad's journal, which must have one. */
void core_report_movement(
	struct core *core, size_t pad, struct core_actions *out);
/* Process the event CORE_OP, if it is anybody's report of a movement here. */
void core_on_reported_movement(
	struct core *core, const struct core_event *event);
/* Remove the pad's oldest movement if the timetable has counted its report. */
void core_drop_final_movement(struct core *core, size_t pad);

#endif
