/* contract/booking/reservation.h -- makes, changes and ends reservations.
 *
 * For shared/contract only. These functions keep a reservation's indexes,
 * deadline and hashes up to date.
 */
#ifndef PERCH_CONTRACT_BOOKING_RESERVATION_H
#define PERCH_CONTRACT_BOOKING_RESERVATION_H

#include "contract/state/layout.h"

/* Store a new reservation and return its index. `draft` has all fields but
 * `aircraft`, `is_private` and the links to other reservations. The serial
 * number may be empty. The commitment is empty, or has HASH_SIZE bytes. There
 * must be room in the tables, and the id must be unused. */
uint32_t reservation_insert(struct state *state,
	const struct reservation *draft, struct view serial,
	struct view commitment);
/* Change fields other than the pad, the start and the aircraft: call
 * reservation_begin_edit, write to its result, call reservation_end_edit.
 * `from` is the state before the change. If `cause` is NULL, the state must be
 * the same, and no transition is recorded. */
struct reservation *reservation_begin_edit(struct state *state, uint32_t index);
void reservation_end_edit(struct state *state, uint32_t index,
	enum reservation_state from, const struct cause *cause);
/* Change the end of the window, between these two calls. */
void reservation_set_end(
	struct state *state, struct reservation *self, time_ms end);
/* Move a reservation from one live state to another, and set `until` (the end
 * of a hold or clearance) to 0. */
void reservation_set_state(struct state *state, uint32_t index,
	enum reservation_state to, const struct cause *cause);
/* The same, but keep the end of a clearance that nobody has reported as used:
 * the report may still come (fact.h). */
void reservation_lapse(struct state *state, uint32_t index,
	enum reservation_state to, const struct cause *cause);
/* Move a reservation to another window, and perhaps to another state. If its
 * pad group changes, the caller has checked that the new one has room. Only an
 * emergency keeps its request, and ends if it becomes CONFIRMED. */
void reservation_set_window(struct state *state, uint32_t index,
	const struct window *window, enum reservation_state to,
	const struct cause *cause);
/* End a reservation in the final state `to`, and remove it from the tables. */
void reservation_end(struct state *state, uint32_t index,
	enum reservation_state to, const struct cause *cause);
/* Void the aircraft's open requests for a clearance at this port, because it
 * has moved. That of an emergency stays open. */
void aircraft_void_requests(
	struct state *state, struct view aircraft, uint32_t port);

#endif
