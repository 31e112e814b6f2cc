/* contract/booking/deadline.c -- when time alone changes a reservation, and a
 * heap of these times.
 *
 * Reservations that change at the same time are in order of id, not of table
 * index: indexes differ on a node that started from a snapshot. A reservation
 * stores its position in the heap, so that a cancelled one can be removed from
 * the middle. An entry has its own copy of the time, so that a comparison of
 * two entries does not load their reservations.
 */
#include "contract/booking/deadline.h"

#include <string.h>

#include "base/check.h"

/* How long a reservation is kept after an unused clearance. Perhaps it was
 * used, and the report is late. */
enum { REPORT_MS = 5 * 60 * 1000 };

static time_ms later_of(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

/* Return until when a pad is kept for an aircraft that does not come: to the
 * end of the window if it is in the air, or else for the port's tolerance
 * (no_show). */
static time_ms no_show_deadline(
	const struct state *state, const struct reservation *self)
{
	time_ms no_show = state->ports[self->port].no_show;

	if (no_show == 0 || (self->flags & (FLAG_AIRBORNE | FLAG_SPARED)) != 0)
		return self->end;
	return earlier_of(self->end, self->start + no_show);
}

time_ms reservation_own_deadline(
	const struct state *state, const struct reservation *self)
{
	if ((self->flags & FLAG_UNREPORTED) != 0 &&
		self->state != RESERVATION_CLEARED)
		return later_of(self->end, self->until + OVERDUE_MS);

	switch ((enum reservation_state)self->state) {
	case RESERVATION_HELD:
	case RESERVATION_CLEARED:
		return self->until;
	case RESERVATION_CONFIRMED: /* until: of a clearance that has lapsed */
		return later_of(no_show_deadline(state, self),
			self->until == 0 ? 0 : self->until + REPORT_MS);
	case RESERVATION_OCCUPIED:
		return self->end;
	case RESERVATION_CONTINGENT:
		return (self->flags & (FLAG_AIRBORNE | FLAG_ON_PAD)) == 0
			       ? self->end
			       : INT64_MAX;
	case RESERVATION_WAITLISTED:
		return self->start;
	case RESERVATION_NONE:
	case RESERVATION_OVERSTAY:
	case RESERVATION_RELEASED:
	case RESERVATION_CANCELLED:
	case RESERVATION_EXPIRED:
	case RESERVATION_NO_SHOW:
	case RESERVATION_PREEMPTED:
	case RESERVATION_REVOKED:
		break;
	}
	return INT64_MAX;
}

time_ms pause_extend(const struct state *state, const struct reservation *self,
	time_ms deadline)
{
	const struct pause *pause = &state->pause;
	time_ms grace = pause->end + PAUSE_GRACE_MS;
	bool is_ended_by_time = self->state == RESERVATION_HELD ||
				self->state == RESERVATION_WAITLISTED ||
				(self->state == RESERVATION_CONFIRMED &&
					(self->flags & FLAG_AIRBORNE) == 0);

	return is_ended_by_time && self->height < pause->height &&
			       deadline > pause->since && deadline < grace
		       ? grace
		       : deadline;
}

time_ms reservation_deadline(
	const struct state *state, const struct reservation *self)
{
	return pause_extend(state, self, reservation_own_deadline(state, self));
}

time_ms reservation_hold_until(
	const struct state *state, const struct reservation *self)
{
	return earlier_of(
		self->end, state->time + state->ports[self->port].hold);
}

/* ---- the heap ---- */

static bool sooner(const struct state *state, const struct deadline *a,
	const struct deadline *b)
{
	if (a->at != b->at)
		return a->at < b->at;
	return memcmp(&reservation_at(state, a->index)->id,
		       &reservation_at(state, b->index)->id,
		       sizeof(struct id)) < 0;
}

static void set(struct state *state, uint32_t place, struct deadline deadline)
{
	arena_touch(state->arena, &state->deadlines[place],
		sizeof(state->deadlines[place]));
	state->deadlines[place] = deadline;
	set_u32(state, &reservation_at(state, deadline.index)->heap_index,
		place);
}

/* Put an entry into a free position, and restore the order of the heap. */
static void settle(struct state *state, uint32_t place, struct deadline self)
{
	const struct deadline *heap = state->deadlines;

	while (place > 0) {
		uint32_t above = (place - 1) / 2;

		if (!sooner(state, &self, &heap[above]))
			break;
		set(state, place, heap[above]);
		place = above;
	}
	for (;;) {
		uint32_t below = 2 * place + 1;

		if (below >= state->deadline_count)
			break;
		if (below + 1 < state->deadline_count &&
			sooner(state, &heap[below + 1], &heap[below]))
			below++;
		if (!sooner(state, &heap[below], &self))
			break;
		set(state, place, heap[below]);
		place = below;
	}
	set(state, place, self);
}

void deadline_put(struct state *state, uint32_t index, time_ms at)
{
	CHECK(state->deadline_count < state->limits.reservations_max);
	set_u32(state, &state->deadline_count, state->deadline_count + 1);
	settle(state, state->deadline_count - 1,
		(struct deadline){.at = at, .index = index});
}

void deadline_remove(struct state *state, uint32_t index)
{
	uint32_t place = reservation_at(state, index)->heap_index;

	if (place == TABLE_NONE)
		return;
	struct deadline last = state->deadlines[state->deadline_count - 1];
	CHECK(state->deadlines[place].index == index);
	set_u32(state, &reservation_at(state, index)->heap_index, TABLE_NONE);
	set_u32(state, &state->deadline_count, state->deadline_count - 1);
	if (last.index != index)
		settle(state, place, last);
}

/* Rebuild the heap in place: an entry is read before it is overwritten. */
void deadline_renew(struct state *state)
{
	uint32_t count = state->deadline_count;

	set_u32(state, &state->deadline_count, 0);
	for (uint32_t i = 0; i < count; i++) {
		uint32_t index = state->deadlines[i].index;

		deadline_put(state, index,
			reservation_deadline(
				state, reservation_at(state, index)));
	}
}

uint32_t deadline_first(const struct state *state)
{
	return state->deadline_count > 0 ? state->deadlines[0].index
					 : TABLE_NONE;
}

time_ms state_deadline(const struct state *state)
{
	return state->deadline_count > 0 ? state->deadlines[0].at : INT64_MAX;
}
