/* contract/booking/overlap.c -- see overlap.h. */
#include "contract/booking/overlap.h"

#include "contract/rule_changes.h"
#include "contract/state/timetable.h"

enum { OVERLAPPED_MAX = 8 };

/* Until a landing is due or has asked, its window keeps other aircraft from
 * being put on the pad. No port has seen an aircraft leave a field, so its
 * request to land is the only sign that it flies. */
static bool waits_for_pad(const struct state *state,
	const struct reservation *landing, const struct window *window)
{
	bool is_in_air =
		(landing->flags & FLAG_AIRBORNE) != 0 ||
		(!landing->paired && landing->movement == MOVEMENT_ARRIVAL &&
			landing->asked != 0);

	return landing->pad == window->pad && is_in_air &&
	       landing->state != RESERVATION_CLEARED &&
	       (landing->start <= state->time || landing->asked != 0);
}

bool overlap_is_permitted(const struct state *state, uint8_t movement,
	const struct window *window, uint32_t self)
{
	uint32_t others[OVERLAPPED_MAX + 1];

	if (!rule_active(state, RULE_TAKE_OFF_FIRST))
		return false;
	if (movement != MOVEMENT_DEPARTURE)
		return false;

	size_t count = window_conflicts(
		state, window, self, others, OVERLAPPED_MAX + 1);
	for (size_t i = 0; i < count; i++) {
		const struct reservation *other =
			reservation_at(state, others[i]);

		/* The starts of a pad group must be unique. */
		if (!waits_for_pad(state, other, window) ||
			other->start == window->start)
			return false;
	}
	return count > 0 && count <= OVERLAPPED_MAX;
}
