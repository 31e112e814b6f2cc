/* contract/booking/window.h -- common checks for operations on a pad's time
 * window.
 *
 * Operations run these checks in the order of their declarations here, and
 * report the first refusal. Between two reservations of a pad group there are
 * at least the port's buffers, `before` + `after`.
 */
#ifndef PERCH_CONTRACT_BOOKING_WINDOW_H
#define PERCH_CONTRACT_BOOKING_WINDOW_H

#include "contract/policy/booking_request.h"

/* Live reservations of one operator for one aircraft: 68 flights a day for 30
 * days. Most operations read all of them. */
enum { AIRCRAFT_LIVE_MAX = 4096 };

/* Count one expensive step. False: this block has reached EFFORT_MAX, or this
 * transaction TX_WORK_MAX. */
bool effort_spend(struct state *state);

/* Check the pad and the times. Refusals: PAD_CLOSED, PAST, BAD_WINDOW,
 * HORIZON. */
enum refusal window_check(
	const struct state *state, const struct window *window);

/* Return REFUSAL_SLOT_TAKEN, with details in the context, if a reservation
 * overlaps the request's window, other than the one that it changes. */
enum refusal window_check_free(
	struct op_context *context, const struct booking_request *request);

/* Write the details of the refusal slot_taken: the reservations in the way, and
 * the next free slots of this length on the pad, or on any pad. */
void window_write_conflicts(struct op_context *context,
	const struct booking_request *request, bool on_any_pad,
	const uint32_t *conflicts, size_t count);

/* Return REFUSAL_AIRCRAFT_BUSY if the party that shares the aircraft with this
 * one needs it in this window, or between that and the flight's other half
 * (TABLE_NONE: there is none). A flight needs it from take-off to landing. */
enum refusal window_check_partner(const struct state *state, struct view serial,
	uint32_t party, const struct window *window, uint32_t half);
/* The same, but no plan of the other party keeps an aircraft in the air. Refuse
 * also if this party has reserved for the aircraft in this window. The
 * request's own reservation and `pair` (the flight's other half, or NULL)
 * do not count. REFUSAL_FULL: the party has AIRCRAFT_LIVE_MAX others for it. */
enum refusal window_check_aircraft(const struct state *state,
	const struct booking_request *request, const struct id *pair);
/* True if the request would put its aircraft on two legs at once.
 * window_check_aircraft includes this. */
bool window_is_in_other_leg(
	const struct state *state, const struct booking_request *request);
/* Return REFUSAL_AIRCRAFT_TAKEN if the aircraft is another party's. But an
 * operator can lose one that is in the air, and then still gets an arrival. */
enum refusal window_check_owner(
	const struct state *state, const struct booking_request *request);

/* Write the receipt's details for a grant: the reservation as it is now, and
 * the price in the context. */
void window_write_grant(struct op_context *context, uint32_t index);

#endif
