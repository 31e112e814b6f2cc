/* controller/view/concern.h -- which operations of a block can change this
 * port's timetable.
 *
 * A controller may read every block of the country. If it asked the evaluator
 * after each flight somewhere else, it would never stop asking.
 */
#ifndef PERCH_CONTROLLER_CORE_CONCERN_H
#define PERCH_CONTROLLER_CORE_CONCERN_H

#include <perch/block.h>

#include "client/port_reader.h"

/* True if the timetable must be read again after this granted operation.
 * `is_current`: the timetable has all changes that are known so far. */
bool op_concerns(const struct port_reader *timetable, bool is_current,
	const struct perch_op *op, const struct perch_outcome *outcome);
/* True if this operation can move a reservation to another pad. No receipt
 * names the reservations that were diverted to their alternates. */
bool op_may_move(const struct perch_op *op);

#endif
