/* controller/core/predecessor.h -- the orders that another controller of the
 * port may have given.
 *
 * Two controllers share no disk. But each order rests on a final block: a
 * clearance or an emergency. So a waiting
 * controller assumes an order for each of these, and takes them over as if an
 * earlier process of its own had given them.
 */
#ifndef PERCH_CONTROLLER_CORE_PREDECESSOR_H
#define PERCH_CONTROLLER_CORE_PREDECESSOR_H

#include "core.h"

/* Call this before core_on_op. */
void predecessor_on_op(struct core *core, const struct core_event *event);
/* Call this after each timetable, until core_enter_service. */
void predecessor_on_timetable(struct core *core);
/* Call this after the first timetable if the journal is new, so that no older
 * block will be read. */
void predecessor_on_new_journal(struct core *core);
/* Put off the ends of rights that a slow clock has dated. */
void predecessor_correct_clock(struct core *core, int64_t step);
/* Return the oldest block with an assumed order that may still be open, or
 * UINT64_MAX. */
uint64_t predecessor_height(const struct core *core);

/* Add the assumed orders to the interlock. The other controller has given none
 * after the time `lease_end`. `was_replaced`: it has served since this one did,
 * and has reported the pads as it found them. */
void predecessor_hand_over(struct core *core, struct interlock *interlock,
	int64_t lease_end, bool was_replaced);

#endif
