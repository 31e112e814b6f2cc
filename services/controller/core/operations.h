/* controller/core/operations.h -- reads the operations of final blocks.
 *
 * An operation that stops a movement takes effect at once, without waiting for
 * the next timetable.
 *
 * A timetable does not show why a landing is `contingent`: that can be an
 * emergency, or a window that is over. So the core keeps a note of the
 * operations about each reservation. Without a note, a contingent reservation
 * permits nothing.
 */
#ifndef PERCH_CONTROLLER_CORE_OPERATIONS_H
#define PERCH_CONTROLLER_CORE_OPERATIONS_H

#include "core.h"

/* Process the event CORE_OP. */
void core_on_op(struct core *core, const struct core_event *event);
/* Drop what the timetable that was just read has made obsolete. */
void core_prune_notes(struct core *core);
/* Return the first block whose operations a restarted controller needs. */
uint64_t core_resume_height(const struct core *core);
/* The same for a controller with a new journal: the oldest block that has
 * booked a landing which may have an emergency now. 0: there is none. */
uint64_t core_emergency_height(const struct core *core);

#endif
