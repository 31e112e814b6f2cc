/* contract/prices/rate.h -- the price of a window, and that of other lengths.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_PRICES_RATE_H
#define PERCH_CONTRACT_PRICES_RATE_H

#include "contract/policy/booking_request.h"

static inline uint64_t amount_min(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static inline bool rate_is_dearer(
	const struct record_rate *a, const struct record_rate *b)
{
	return a->price > b->price || a->hourly > b->hourly;
}

/* Return the number by which a rate names this port. A port's index would
 * differ on a node that started from a snapshot. */
uint64_t rate_port(const struct state *state, uint32_t port);
/* Evaluate the port's prices for a booking request at the time `now`, and set
 * all of `out` but the signed limits. *count is 0 if no price applies, or
 * else 1. False: a price has no value. */
bool rate_make(const struct state *state, const struct booking_request *request,
	time_ms now, struct record_rate *out, size_t *count);
/* Return what `more` ms cost after `before` ms, by the rate that a reservation
 * has at this port. */
uint64_t rate_cost(const struct state *state, uint32_t index, uint32_t port,
	const struct record_rate *rate, uint64_t before, uint64_t more);

#endif
