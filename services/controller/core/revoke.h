/* controller/core/revoke.h -- finds the pad that the staff's `revoke` stops.
 *
 * A `revoke` names only a reservation, which may have moved before and after
 * it. The operations of those moves can come in any order. So the likeliest pad
 * is stopped at once, and the choice is made again when no earlier operation is
 * missing. A pad that was stopped in error stays stopped: only the staff
 * release a pad.
 */
#ifndef PERCH_CONTROLLER_CORE_REVOKE_H
#define PERCH_CONTROLLER_CORE_REVOKE_H

#include "core.h"

void core_add_place(struct core_note *note, struct core_place place);

/* Process the CORE_OP of a `revoke` that no controller has sent. */
void core_on_staff_revoke(struct core *core, const struct core_event *event);

/* Stop the pad, unless the timetable shows a later release. */
void core_on_missed_revoke(struct core *core, const struct core_event *event);

/* Call this when more blocks are covered, and when the view becomes current. */
void core_settle_revokes(struct core *core);

/* Stop the likeliest pads, because the missing operations will never come. */
void core_end_revokes(struct core *core);

#endif
