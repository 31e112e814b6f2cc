/* controller/core/offer.h -- keeps the pad from which the port has moved a
 * landing.
 *
 * An offer does not steer an aircraft. So no other landing is cleared on its
 * old pad until the pilot accepts the new slot with a request, the old window
 * is over, or five minutes have passed. The ledger does not show the old pad,
 * so open offers are in the journal.
 */
#ifndef PERCH_CONTROLLER_CORE_OFFER_H
#define PERCH_CONTROLLER_CORE_OFFER_H

#include "state.h"

/* Call this with each `go_around` of the port. If the pilot has not accepted an
 * earlier offer, only the first pad stays kept. */
void core_open_offer(struct core *core, const struct core_reservation *landing);

/* Keep a pad that the landing has lost at the time `since`, unless it is kept
 * already. */
void core_keep_pad(struct core *core, const struct core_reservation *landing,
	size_t pad, int64_t since);

/* Remove the pad's offers whose pilots have accepted or declared an emergency,
 * or whose flights have left the port. */
void core_close_offers(struct core *core, size_t pad);

/* Call this with the first timetable. The offers have the times for which their
 * flights were booked. */
void core_resume_offers(struct core *core);

/* True if the aircraft of another reservation may still come to this pad. */
bool core_is_kept(const struct core *core, size_t pad,
	const struct core_reservation *self);

#endif
