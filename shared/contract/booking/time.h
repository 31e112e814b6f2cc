/* contract/booking/time.h -- effects of time on a reservation.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_TIME_H
#define PERCH_CONTRACT_BOOKING_TIME_H

#include "contract/state/layout.h"

/* Change a reservation whose deadline is reached. */
void time_apply_deadline(
	struct state *state, uint32_t index, const struct cause *cause);

/* True if the pad of this reservation, of its other half or of its destination
 * is closed in its window, or was unusable after the flight's start, and less
 * than 5 minutes before `at`. */
bool flight_was_hindered(
	const struct state *state, const struct reservation *self, time_ms at);
/* Keep a hindered flight to the end of its windows, although the port's no_show
 * has run out at `deadline`. False: it does not apply, and nothing changed. */
bool flight_spare(struct state *state, uint32_t index, time_ms deadline);

#endif
