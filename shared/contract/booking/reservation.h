/* contract/booking/reservation.h -- live reservations: finding and changing
 * them.
 *
 * For shared/contract only. These functions keep a reservation's indexes,
 * deadline and hashes up to date.
 */
#ifndef PERCH_CONTRACT_BOOKING_RESERVATION_H
#define PERCH_CONTRACT_BOOKING_RESERVATION_H

#include "base/check.h"
#include "contract/internal.h"

/* Return the reservation at a valid index. Unlike table_at, this does not check
 * that the entry is live, which would cost a cache miss in each search step.
 * Every search comes here, so this is where its work is counted. */
static inline struct reservation *reservation_at(
	const struct state *state, uint32_t index)
{
	CHECK(index < state->reservations.used_max);
	work_add(state, WORK_VISIT);
	return (struct reservation *)(void *)state->reservations.records +
	       index;
}

static inline bool cause_is_by(const struct cause *cause, uint32_t party)
{
	return cause->kind != 0 && cause->signer == party;
}

uint32_t reservation_find(const struct state *state, const struct id *id);
/* True if the pad's group and the state have room for one more reservation. */
bool reservation_has_room(
	const struct state *state, uint32_t port, uint8_t pad);
/* Store a new reservation and return its index. `draft` has all fields but the
 * links to other reservations. There must be room in the tables, and the id
 * must be unused. */
uint32_t reservation_insert(
	struct state *state, const struct reservation *draft);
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
 * pad group changes, the caller has checked that the new one has room. */
struct window {
	uint32_t port; /* index in state->ports */
	uint8_t pad;
	time_ms start, end;
};
void reservation_set_window(struct state *state, uint32_t index,
	const struct window *window, enum reservation_state to,
	const struct cause *cause);
/* Assign a port's live reservations to its pad groups again, after its pads,
 * groups or buffers have changed. The caller has saved the whole port with
 * arena_touch. SLOT_TAKEN: *conflict now overlaps another reservation.
 * PAD_BUSY: a group would have two clearances. FULL, WAITLIST_FULL: a group is
 * full. */
enum refusal reservation_regroup(
	struct state *state, uint32_t port, uint32_t *conflict);
/* End a reservation in the final state `to`, and remove it from the tables. */
void reservation_end(struct state *state, uint32_t index,
	enum reservation_state to, const struct cause *cause);
bool reservation_on_pad(const struct reservation *self);
/* Return the other half of the flight: its other reservation while that is
 * live and names this one, or else TABLE_NONE. */
uint32_t reservation_half(
	const struct state *state, const struct reservation *reservation);

/* Return the first reservation of an aircraft, or TABLE_NONE. aircraft_next
 * leads to the next one. */
uint32_t aircraft_first(const struct state *state, struct view aircraft);
/* Void the aircraft's open requests for a clearance at this port, because it
 * has moved. */
void aircraft_void_requests(
	struct state *state, struct view aircraft, uint32_t port);
/* Name the aircraft of a reservation that had none. */
void reservation_set_aircraft(
	struct state *state, uint32_t index, struct view aircraft);

struct group *group_of(const struct state *state, uint32_t port, uint8_t pad);
/* Add a waitlisted reservation to a list of `count` others, in the order of
 * service. */
void waiting_sort_in(const struct state *state, uint32_t *list, size_t count,
	uint32_t index);
uint32_t group_at(
	const struct state *state, const struct group *group, uint32_t place);
/* Return the position of the group's first reservation that starts at or after
 * `start`. */
uint32_t group_place(
	const struct state *state, const struct group *group, time_ms start);
/* The positions [first, end) in a pad group. */
struct places {
	uint32_t first, end;
};
/* The same as group_place, but search only these positions. */
uint32_t group_place_in(const struct state *state, const struct group *group,
	struct places within, time_ms start);

/* Return the position of the group's first reservation that can end after
 * `start` - `gap`. */
uint32_t group_search_start(const struct state *state,
	const struct group *group, time_ms start, time_ms gap);

/* ---- deadline.c: when time alone changes a reservation ---- */

void deadline_put(struct state *state, uint32_t index, time_ms at);
/* Remove a reservation's deadline, if it has one. */
void deadline_remove(struct state *state, uint32_t index);
/* Compute all deadlines again, after a port's tolerance for late aircraft
 * (no_show) has changed. */
void deadline_renew(struct state *state);
/* Return the reservation with the earliest deadline (if several, the lowest
 * id), or TABLE_NONE. */
uint32_t deadline_first(const struct state *state);

/* ---- time.c: changes that time alone causes ---- */

/* Return when time alone changes this reservation; INT64_MAX: never. */
time_ms reservation_deadline(
	const struct state *state, const struct reservation *self);
/* Return by when a reservation must be confirmed if it is held from now on. */
time_ms reservation_hold_until(
	const struct state *state, const struct reservation *self);
/* Change a reservation whose deadline is reached. */
void time_apply_deadline(
	struct state *state, uint32_t index, const struct cause *cause);

/* ---- waiting.c: the waiting lists ---- */

/* True if an operator can join the list of a window's pad group. If that is
 * full, one that has at least two places more must give up its last. */
bool waiting_has_place(
	const struct state *state, const struct window *window, uint32_t party);
/* Let that reservation expire. waiting_has_place is true. */
void waiting_make_place(struct state *state, const struct window *window,
	uint32_t party, const struct cause *cause);
/* Record that a window has become free on a pad, or that a port's policy has
 * changed. */
void waiting_note_pad(struct state *state, uint32_t port, uint8_t pad);
void waiting_note_port(struct state *state, uint32_t port);
/* Note the lists of a party, if this granted operation may have ended the
 * reason for which it waits. */
void waiting_note_op(struct state *state, const struct op *op, uint32_t signer);
/* Give windows that have become free to waitlisted reservations. `in_tx`: a
 * transaction has freed them, so its limit of work applies. */
void waiting_serve(struct state *state, const struct cause *cause, bool in_tx);
/* Serve the lists of the pad groups in which a transaction asks for windows. */
void waiting_serve_before(
	struct state *state, const struct tx *tx, const struct cause *cause);

/* ---- transitions.c: allowed changes of state ---- */

bool transition_allowed(enum reservation_state from, enum reservation_state to);
/* Return a reservation's state after its deadline; NONE: no change. */
enum reservation_state transition_at_deadline(enum reservation_state from);
void transitions_add(const struct state *state, const struct reservation *after,
	enum reservation_state from, const struct cause *cause);

/* ---- root.c: marks for hashes that must be recomputed ---- */

/* Mark the hash of a port's or party's record as out of date. */
void mark_port(struct state *state, uint32_t port);
void mark_party(struct state *state, uint32_t party);
/* Mark the hash of the reservation's bucket as out of date. */
void mark_reservation(
	struct state *state, const struct reservation *reservation);

#endif
