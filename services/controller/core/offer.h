/* controller/core/offer.h -- keeps the pad that a landing in the air has lost.
 *
 * A new slot is only an offer: it does not steer the aircraft. So the journal
 * has the slot in which each aircraft is expected. While the timetable differs
 * from that slot, for whatever cause, no other landing is cleared in it. That
 * ends when the pilot accepts the new slot, or after five minutes.
 */
#ifndef PERCH_CONTROLLER_CORE_OFFER_H
#define PERCH_CONTROLLER_CORE_OFFER_H

#include "core.h"

/* Compare the expected slots with the timetable, and update the journal. */
void core_track_landings(struct core *core);

/* Process CORE_OP, before core_on_op. No timetable shows that a missing landing
 * has ended, or that the staff have released a pad. */
void core_track_op(struct core *core, const struct core_event *event);

/* Call this with the first timetable. The journal has the times for which moved
 * flights were booked. */
void core_resume_offers(struct core *core);

/* True if another aircraft may still come to this pad while `self` would land
 * there. `self` NULL: any aircraft, now. */
bool core_is_kept(const struct core *core, size_t pad,
	const struct core_reservation *self);

#endif
