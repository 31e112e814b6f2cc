/* contract/state/timetable.h -- finds live reservations, and keeps their
 * indexes.
 *
 * For shared/contract only. Operations change a reservation through
 * booking/reservation.h.
 */
#ifndef PERCH_CONTRACT_STATE_TIMETABLE_H
#define PERCH_CONTRACT_STATE_TIMETABLE_H

#include "contract/state/group.h"

uint32_t reservation_find(const struct state *state, const struct id *id);
/* Assign a port's live reservations to its pad groups again, after these have
 * changed. The caller has saved the whole port with arena_touch. PAD_BUSY: a
 * group would have two clearances. FULL, WAITLIST_FULL: a group is full. After
 * a refusal, the caller must roll back. */
enum refusal reservation_regroup(struct state *state, uint32_t port);
/* Return the first reservation of a port that overlaps an earlier one of its
 * group, buffers included, or TABLE_NONE. */
uint32_t reservation_find_overlap(const struct state *state, uint32_t port);

static inline bool reservation_on_pad(const struct reservation *self)
{
	return self->state == RESERVATION_OCCUPIED ||
	       self->state == RESERVATION_OVERSTAY ||
	       (self->state == RESERVATION_CONTINGENT &&
		       (self->flags & FLAG_ON_PAD) != 0);
}

/* True if a reservation may overlap others of its pad group: a contingent one,
 * a take-off in the window of a landing (booking/overlap.h), or an emergency.
 */
static inline bool reservation_is_irregular(const struct reservation *self)
{
	return self->state == RESERVATION_CONTINGENT || self->overlaps ||
	       self->emergency;
}

/* Return the other half of the flight: its other reservation while that is
 * live and names this one, or else TABLE_NONE. */
uint32_t reservation_half(
	const struct state *state, const struct reservation *reservation);

/* Return the serial number of a reservation's aircraft; empty if it names none.
 * For a reservation that has ended, the result is valid only until another
 * reservation names a new aircraft, which may reuse the entry. */
static inline struct view reservation_aircraft(
	const struct state *state, const struct reservation *self)
{
	const struct aircraft *all = (const void *)state->aircraft.records;

	return self->aircraft == TABLE_NONE
		       ? view_of(NULL, 0)
		       : name_view(&all[self->aircraft].serial);
}

/* Return the commitment of a reservation in the state; empty if it has none. */
struct view reservation_commitment(
	const struct state *state, const struct reservation *self);

/* Count a reservation that names an aircraft, and return the value for its
 * member `aircraft`. An empty serial number gives TABLE_NONE. */
uint32_t aircraft_retain(struct state *state, struct view serial);
/* Undo that. The reservation is in no index. */
void aircraft_release(struct state *state, uint32_t aircraft);
/* Return the first live reservation of an aircraft, or TABLE_NONE.
 * aircraft_next leads to the next one. */
uint32_t aircraft_first(const struct state *state, struct view aircraft);
/* Name the aircraft of a reservation that is not waitlisted; empty: none. */
void reservation_set_aircraft(
	struct state *state, uint32_t index, struct view aircraft);

static inline struct group *group_of(
	const struct state *state, uint32_t port, uint8_t pad)
{
	struct port *at = &state->ports[port];

	return &at->groups[at->pads[pad].group];
}

/* Return an entry's reservation, in a walk that may pass a whole group. */
static inline const struct reservation *scanned_at(
	const struct state *state, const struct group_entry *entry)
{
	work_add(state, WORK_SCAN);
	return reservation_at(state, entry->index);
}

/* A walk along the reservations whose aircraft is on a pad, in order of start.
 * It ends at the last one, so it passes none of the later days. The caller may
 * end the reservation that it has got. */
struct occupant_walk {
	const struct group *group;
	uint8_t pad;
	uint32_t left;
	time_ms from;
};

static inline struct occupant_walk occupants_of(
	const struct state *state, uint32_t port, uint8_t pad)
{
	return (struct occupant_walk){group_of(state, port, pad), pad,
		state->ports[port].pads[pad].occupants, INT64_MIN};
}

/* Return the next one, or TABLE_NONE. */
uint32_t occupant_next(const struct state *state, struct occupant_walk *walk);

/* Add a waitlisted reservation to a list of `count` others, in the order of
 * service. */
void waiting_sort_in(const struct state *state, uint32_t *list, size_t count,
	uint32_t index);

/* Return the position of the group's first reservation that ends after
 * `start` - `gap`, or that starts at `start` or later. */
uint32_t group_search_start(const struct state *state,
	const struct group *group, time_ms start, time_ms gap);

/* Return the pad and the times of a reservation. */
static inline struct window window_of(const struct reservation *reservation)
{
	return (struct window){
		.port = reservation->port,
		.pad = reservation->pad,
		.start = reservation->start,
		.end = reservation->end,
	};
}

/* Find the reservations of a pad's group that overlap a window, buffers
 * included. Writes at most `max` indexes to `out`, and returns how many. */
size_t window_conflicts(const struct state *state, const struct window *window,
	uint32_t without, uint32_t *out, size_t max);
/* Add a reservation to the counts of its pad and its group, or take it out.
 * Its state and its flags change only between the two. */
void timetable_count_in(struct state *state, uint32_t index);
void timetable_count_out(struct state *state, uint32_t index);

/* Enter `self`, the reservation at this index, into all indexes, or remove it
 * from them. Its pad, window and aircraft change only between the two. */
void timetable_add(
	struct state *state, uint32_t index, struct reservation *self);
void timetable_remove(
	struct state *state, uint32_t index, const struct reservation *self);

#endif
