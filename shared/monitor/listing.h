/* monitor/listing.h -- the common parts of an evaluator's long lists, the
 * statement and the flight log. */
#ifndef PERCH_MONITOR_LISTING_H
#define PERCH_MONITOR_LISTING_H

#include <perch/client.h>

/* The local days of a list, as the times of their midnights in UTC. */
struct listed_days {
	int64_t from, until;
};

/* True if a gap can hide something about a window that starts on these days. */
bool gap_matters(const struct perch_gap *gap, struct listed_days days);

/* Return the word for a reservation's state. An evaluator gives 0, "unknown",
 * if it has not seen the end. */
static inline const char *listing_state_name(unsigned state)
{
	return state == 0 ? "unknown" : perch_state_name(state);
}

/* The place at which the next part of a list begins. Zero: at the beginning. */
struct listing_place {
	uint8_t bytes[40];
	size_t size;
};

static inline struct perch_bytes listing_next(const struct listing_place *place)
{
	return (struct perch_bytes){place->bytes, place->size};
}

/* Go on to the `next` of an answer, which has `size` bytes if the list has more
 * parts. False: it has none, or the evaluator would lead in a circle. */
bool listing_advance(
	struct listing_place *place, struct perch_bytes next, size_t size);

#endif
