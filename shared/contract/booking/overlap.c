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

static bool has_stay(
	const struct state *state, uint32_t party, const struct window *window)
{
	struct occupant_walk walk =
		occupants_of(state, window->port, window->pad);
	uint32_t at;

	while ((at = occupant_next(state, &walk)) != TABLE_NONE) {
		if (reservation_at(state, at)->party == party)
			return true;
	}
	return false;
}

bool overlap_is_permitted(const struct state *state, uint32_t party,
	uint8_t movement, const struct window *window, uint32_t self)
{
	uint32_t others[OVERLAPPED_MAX + 1];

	if (!rule_active(state, RULE_TAKE_OFF_FIRST))
		return false;
	if (movement != MOVEMENT_DEPARTURE)
		return false;

	/* An aircraft that was carried onto the pad has no stay. But a stranger
	 * must not book the later hours of a landing by claiming to have one.
	 */
	if (window->end > state->time + GO_AROUND_MS_MAX &&
		!has_stay(state, party, window))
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
