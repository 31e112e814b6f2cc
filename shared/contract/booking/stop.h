/* contract/booking/stop.h -- stops the movements on a pad.
 *
 * For shared/contract only. A stop is like the padlock that each worker in a
 * factory hangs on a switch: the pad is used again when the last one is gone.
 */
#ifndef PERCH_CONTRACT_BOOKING_STOP_H
#define PERCH_CONTRACT_BOOKING_STOP_H

#include "contract/state/restriction.h"

/* False if the protocol version lacks a field that the operation uses. */
bool stop_is_in_version(
	const struct state *state, const struct op_stop_pad *op);
/* Make a stop that belongs to `owner`, with one new number for these pads.
 * Withdraw their clearances, and end their requests to take off. Returns the
 * stop of the first pad, whose reason borrows from the state. */
struct record_stop stop_pads(struct op_context *context,
	const struct pad_range *pads, const struct key *owner,
	struct view reason);
/* Add this stop to one pad, with the same effects. Returns the stored stop. */
struct record_stop stop_pad_as(struct state *state, uint32_t port, uint8_t pad,
	struct record_stop wanted, const struct cause *cause);

#endif
