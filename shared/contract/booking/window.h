/* contract/booking/window.h -- common checks for operations on a pad's time
 * window.
 *
 * Operations run these checks in the order of their declarations here, and
 * report the first refusal. Between two reservations of a pad group there are
 * at least the port's buffers, `before` + `after`.
 */
#ifndef PERCH_CONTRACT_BOOKING_WINDOW_H
#define PERCH_CONTRACT_BOOKING_WINDOW_H

#include "contract/booking/pad.h"
#include "contract/prices/terms.h"

/* True if text has only characters that names may have: [a-zA-Z0-9_-]. */
bool is_name(struct view text);
void party_count_emergency(struct state *state, uint32_t index);
/* Count one expensive step. False: this block has reached EFFORT_MAX, or this
 * transaction TX_WORK_MAX. */
bool effort_spend(struct state *state);

/* Return the pad and the times of a reservation. */
struct window window_of(const struct reservation *reservation);

/* Find a pad by name, and set out->port and out->pad. Refusal: UNKNOWN_PAD. */
enum refusal window_find_pad(const struct state *state, struct view port,
	struct view pad, struct window *out);

/* Check that the authority or the port's controller signed. Refusal:
 * NOT_CONTROLLER. */
enum refusal window_check_signer(
	const struct op_context *context, const struct window *window);

/* Check the pad and the times. Refusals: PAD_CLOSED, PAST, BAD_WINDOW,
 * HORIZON. */
enum refusal window_check(
	const struct state *state, const struct window *window);

/* Return REFUSAL_SLOT_TAKEN, with details in the context, if a reservation
 * overlaps the application's window, other than the one that it changes. */
enum refusal window_check_free(
	struct op_context *context, const struct application *application);

/* Find the reservations of a pad's group that overlap a window, buffers
 * included. Writes at most `max` indexes to `out`, and returns how many. */
size_t window_conflicts(const struct state *state, const struct window *window,
	uint32_t without, uint32_t *out, size_t max);

/* Write the details of the refusal slot_taken: the reservations in the way, and
 * the next free slots of this length on the pad, or on any pad. */
void window_write_conflicts(struct op_context *context,
	const struct application *application, bool on_any_pad,
	const uint32_t *conflicts, size_t count);

/* Return REFUSAL_AIRCRAFT_BUSY if the party that shares the aircraft with this
 * one needs it in this window, or between that and the flight's other half
 * (TABLE_NONE: there is none). A flight needs it from take-off to landing. */
enum refusal window_check_partner(const struct state *state, struct view serial,
	uint32_t party, const struct window *window, uint32_t half);
/* The same, but no plan of the other party keeps an aircraft in the air. Refuse
 * also if this party has reserved for the aircraft in this window. The
 * application's own reservation and `pair` (the flight's other half, or NULL)
 * do not count. */
enum refusal window_check_aircraft(const struct state *state,
	const struct application *application, const struct id *pair);
/* Return REFUSAL_AIRCRAFT_TAKEN if the aircraft is another party's. But an
 * operator can lose one that is in the air, and then still gets an arrival. */
enum refusal window_check_owner(
	const struct state *state, const struct application *application);

/* Write the receipt's details for a grant: the reservation as it is now, and
 * the price in the context. */
void window_write_grant(struct op_context *context, uint32_t index);

/* Return the id of the reservation that this operation makes. */
struct id window_reservation_id(const struct tx_view *tx, size_t op_index);

/* A reservation to be made. window_may_reserve runs the last checks (quota,
 * aircraft, room, unused id) and sets `id`, and window_reserve applies the
 * port's rules and prices, and makes the change. */
struct window_draft {
	struct id id;
	struct window window;
	struct view aircraft;
	const struct id *pair; /* id of the flight's other half, or NULL */
	uint8_t movement;
	uint8_t tier;
	bool waits;
	time_ms hold; /* time in which to confirm; 0: no confirmation needed */
	uint32_t alternate_port; /* port's index; TABLE_NONE: no alternate */
	uint8_t alternate_pad;
	struct view commitment; /* hash of confidential details, or empty */
	struct bid bids[2];     /* for its port, and for its alternate */
};
/* Return what the signer applies for with this draft. */
struct application window_application(
	const struct op_context *context, const struct window_draft *draft);
enum refusal window_may_reserve(
	struct op_context *context, struct window_draft *draft);
enum refusal window_reserve(
	struct op_context *context, const struct window_draft *draft);

/* ---- landing.c: when people end what time does not ---- */

/* True if an aircraft in the air is probably not coming: a port reports that it
 * is on the ground there, or its window ended an hour ago. False while its
 * take-off waits for a report. */
bool landing_is_doubtful(
	const struct state *state, const struct reservation *self);
/* True if a reservation may get this end. Nobody can displace that of an
 * aircraft in the air, so it cannot move more than an hour ahead. */
bool landing_may_end_at(
	const struct state *state, const struct reservation *self, time_ms end);
/* True if it is doubtful, and its window ended an hour ago. */
bool landing_is_overdue(
	const struct state *state, const struct reservation *self);
/* End the landing place of such an aircraft in the state `to`. A contingent one
 * is released. */
void landing_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause);
/* True if the reservation is contingent and its window is not over: it blocks
 * the pad for other aircraft. */
bool contingent_blocks(
	const struct state *state, const struct reservation *self);
/* End the window of such a reservation. An aircraft in the air keeps the
 * reservation, but it needs another window. `cause` NULL: record no transition.
 */
void contingent_end_window(
	struct state *state, uint32_t index, const struct cause *cause);

/* ---- divert.c: reservations that are displaced ---- */

/* True if a reservation can move to the window `to` while another one takes the
 * window `taken` (or NULL). The start can be in the past: an aircraft in the
 * air needs no lead time. */
bool can_divert_to(const struct state *state, uint32_t index,
	const struct window *to, const struct window *taken);
/* The same, without regard to the other plans of its aircraft. */
bool pad_is_free_for(const struct state *state, uint32_t index,
	const struct window *to, const struct window *taken);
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
/* True if a reservation of this tier (priority) may displace the one at
 * `index`. */
bool can_displace(const struct state *state, uint32_t index, uint8_t tier);
/* End a reservation and its flight's other half in the final state `to`. */
void flight_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause);
/* Move a reservation to its alternate pad, or else end it and its flight's
 * other half in state `to`. */
void displace(struct state *state, uint32_t index, const struct window *taken,
	enum reservation_state to, const struct cause *cause);

#endif
