/* contract/booking/landing.h -- landing places that people end or move.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_LANDING_H
#define PERCH_CONTRACT_BOOKING_LANDING_H

#include "contract/state/layout.h"

enum {
	/* An aircraft in the air that has less of its window left is late. */
	LANDING_MS_MIN = 30 * 1000,
	LATE_LANDING_MS = 3 * 60 * 1000, /* the window that it then gets */
};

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
/* Return when the window ends if it is ended now: after its start. */
time_ms landing_present_end(
	const struct state *state, const struct reservation *self);
/* True if the reservation is contingent and its window is not over: nobody else
 * can book that time. */
bool contingent_blocks(
	const struct state *state, const struct reservation *self);
/* End the window of such a reservation. An aircraft in the air keeps the
 * reservation, but it needs another window. `cause` NULL: record no transition.
 */
void contingent_end_window(
	struct state *state, uint32_t index, const struct cause *cause);

/* ---- after `end_flight` ---- */

/* True if only the operator's word says that this landing's aircraft is on the
 * ground. The landing is contingent, has no window, and is paid for. It remains
 * for ENDURANCE_MS, so that a pilot can still declare an emergency. */
static inline bool landing_is_ended(const struct reservation *self)
{
	return self->movement == MOVEMENT_ARRIVAL &&
	       (self->flags & FLAG_PRESUMED) != 0;
}
/* Make a landing such a one, and bill it as cancelled. */
void landing_set_ended(
	struct state *state, uint32_t index, const struct cause *cause);
/* Remove the ended landing of a take-off that did not happen, if it has one. */
void landing_drop_ended(
	struct state *state, uint32_t take_off, const struct cause *cause);

/* ---- moves between pad groups ---- */

/* A port keeps an approach free for almost MOVES_MS after it has withdrawn an
 * order to land. So an aircraft blocks each pad group that it has left in that
 * time. An emergency may be its second move, and a go-around only its first. */
enum { MOVES_MS = 2 * 60 * 1000, EMERGENCY_MOVES = 2, GO_AROUND_MOVES = 1 };

/* True if the operator may move a landing to this pad: the move does not count,
 * or its aircraft has made fewer than `moves_max` in the last MOVES_MS. A move
 * counts if it leads to another pad group, from a pad that is open, in service
 * and empty. */
bool landing_may_move(const struct state *state, const struct reservation *self,
	const struct window *to, uint32_t moves_max);
/* Call this before the operator moves a landing. */
void landing_count_move(struct state *state, const struct reservation *self,
	const struct window *to);

#endif
