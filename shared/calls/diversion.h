/* calls/diversion.h -- chooses where a landing in the air goes instead.
 *
 * plan/places.h lists and ranks the places. This file adds what a program must
 * not do without a person: pay an unknown price, or fly to a pad that is held
 * up.
 */
#ifndef PERCH_CALLS_DIVERSION_H
#define PERCH_CALLS_DIVERSION_H

#include <perch/flight.h>

#include "plan/places.h"

enum { DIVERSIONS_MAX = 6 };

/* A pad with a window. Without a port, it is the booked alternate. */
struct diversion_place {
	char port[PERCH_NAME_MAX + 1], pad[PERCH_NAME_MAX + 1];
	time_ms start, end;
};

struct diversion_wishes {
	struct perch_price_limit limit;
	bool must_leave_port;
	/* These pads come last, so that no aircraft shuttles between two. */
	size_t left_count;
	struct diversion_place left[DIVERSIONS_MAX];
};

/* Return the place to take from a final list, or NULL. `alternate`: NULL, or
 * the place whose price the booking has signed. This function is pure. */
const struct landing_place *diversion_pick(const struct place_list *list,
	const struct landing_place *alternate,
	const struct diversion_wishes *wishes);

/* Find the first window of `to` for a proved landing; NULL: the best place.
 * Refused with "no_place" if there is none. */
bool diversion_find(struct perch_call *call,
	const struct perch_reservation *landing, const struct perch_place *to,
	const struct diversion_wishes *wishes, struct diversion_place *out);

#endif
