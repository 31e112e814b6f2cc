/* contract/booking/divert.h -- reservations that a higher tier or a closure
 * displaces.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_DIVERT_H
#define PERCH_CONTRACT_BOOKING_DIVERT_H

#include "contract/state/layout.h"

/* True if a reservation can move to the window `to` while another one takes the
 * window `taken` (or NULL). The start can be in the past: an aircraft in the
 * air needs no lead time, and may overlap an emergency that no port has seen.
 */
bool can_divert_to(const struct state *state, uint32_t index,
	const struct window *to, const struct window *taken);
/* The same, without regard to the other plans of its aircraft. */
bool pad_is_free_for(const struct state *state, uint32_t index,
	const struct window *to, const struct window *taken);
/* Return the start of `to`, or some milliseconds more if emergencies that the
 * landing may overlap begin then. The starts of a pad group must be unique. */
time_ms landing_free_start(
	const struct state *state, uint32_t index, const struct window *to);
/* True if the reservation's aircraft has no other leg in that window. */
bool aircraft_is_free_for(
	const struct state *state, uint32_t index, const struct window *to);
/* True if the rules of the port permit such a move; with `only_authority`,
 * those that the authority has set. */
bool rules_permit_diversion(struct state *state, uint32_t index,
	const struct window *to, bool only_authority);
/* Move a reservation to the window `to` on its alternate pad. False: that is
 * not free, or a rule of its port refuses. */
bool divert_to(struct state *state, uint32_t index, const struct window *to,
	const struct window *taken, const struct cause *cause);
/* Move a reservation to its alternate pad, in the same window. False: it has no
 * alternate pad, that pad is not free, or a rule of its port refuses. */
bool divert(struct state *state, uint32_t index, const struct window *taken,
	const struct cause *cause);
/* Find up to `max` reservations in the way of a new one of this tier, and
 * return how many. It may overlap an unseen emergency of a lower tier. */
size_t tier_conflicts(const struct state *state, const struct window *window,
	uint8_t tier, uint32_t *out, size_t max);
/* True if a reservation of this tier (priority) may displace the one at
 * `index`. */
bool can_displace(const struct state *state, uint32_t index, uint8_t tier);
/* True if this tier may end a reservation's window at `end`, although it
 * cannot displace it. */
bool can_shorten(
	const struct state *state, uint32_t index, uint8_t tier, time_ms end);
/* End a window earlier. The lost time is free of charge, unless the operator's
 * own higher tier takes it. */
void shorten(struct state *state, uint32_t index, time_ms end,
	const struct cause *cause);
/* End a reservation and its flight's other half in the final state `to`. */
void flight_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause);
/* Move a reservation to its alternate pad, or else end it and its flight's
 * other half in state `to`. */
void displace(struct state *state, uint32_t index, const struct window *taken,
	enum reservation_state to, const struct cause *cause);
/* Cancel the reservations for a registered aircraft of all who may not use it.
 * Those that are too many for one block stay, but get no clearance. */
void aircraft_cancel_others(struct op_context *context, struct view serial);

#endif
