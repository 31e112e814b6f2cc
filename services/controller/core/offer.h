/* controller/core/offer.h -- keeps the pad from which a `go_around` has moved
 * a landing.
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

/* The same for a person's `go_around`. The pad is kept only within the old
 * window, so that an operator cannot take time that others have booked. */
void core_keep_window(
	struct core *core, const struct core_reservation *landing);

/* Let the landing's offers outlast its move to another port. This port does not
 * read the pilot's request there, so only time ends them. They hold only within
 * the old window. */
void core_keep_after_leaving(
	struct core *core, const struct core_reservation *landing);

/* Keep a pad that the landing has lost at the time `since`, unless it is kept
 * already. */
void core_keep_pad(struct core *core, const struct core_reservation *landing,
	size_t pad, int64_t since);

/* Remove the pad's offers whose pilots have accepted or declared an emergency,
 * or whose flights have ended. */
void core_close_offers(struct core *core, size_t pad);

/* Call this with the first timetable. The offers have the times for which their
 * flights were booked. */
void core_resume_offers(struct core *core);

/* True if the aircraft of another reservation may still come to this pad. */
bool core_is_kept(const struct core *core, size_t pad,
	const struct core_reservation *self);

#endif
