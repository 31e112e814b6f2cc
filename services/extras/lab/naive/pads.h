/* lab/naive/pads.h -- the naive contract (naive.h): the stops, closures and
 * positions of pads.
 */
#ifndef PERCH_LAB_NAIVE_PADS_H
#define PERCH_LAB_NAIVE_PADS_H

#include "contract/state/earth.h"
#include "ops.h"

/* Give each port its first number, once protocol version 3 has begun. Its
 * reports of unusable pads become stops. */
void naive_begin_numbers(struct naive *naive, time_ms now);
/* Make a stop of the signer's key on a pad; NAIVE_PADS: on all pads of the
 * port. Return its number. */
uint64_t naive_stop(struct naive *naive, const struct naive_context *context,
	const struct naive_window *where, size_t reason_size);
/* True if two pads of different ports are less than 10 m apart. */
bool naive_has_close_pads(const struct naive *naive);
/* True if a pad is too far from this location of its port. */
bool naive_has_far_pad(
	const struct naive *naive, size_t port, struct earth_point location);
/* True if the location of another port is within `cm` of a point. */
bool naive_has_neighbour(const struct naive *naive, size_t port,
	struct earth_point point, uint64_t cm);

#endif
