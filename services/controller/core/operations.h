/* controller/core/operations.h -- reads the operations of final blocks.
 *
 * A timetable shows states, and not who has caused them. `contingent` can be an
 * emergency, a closure or a go-around; a withdrawn clearance can be the staff's
 * word or the controller's own. Only the operation tells them apart. So the
 * core keeps a note of the operations about each reservation. Without a note, a
 * contingent reservation permits nothing.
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

#endif
