/* contract/waiting.c -- gives freed windows to waitlisted reservations.
 *
 * A window is given away in the block in which it becomes free: after the
 * changes that time causes, and after each operation. The order is the same on
 * every node: by tier (priority), then by height and place in the block.
 */
#include "contract/flight.h"

static bool can_reserve(
	const struct state *state, uint32_t index, const struct window *window)
{
	struct application application = application_of(state, index, window);
	uint32_t other;

	return window_check(state, window) == REFUSAL_GRANTED &&
	       window_conflicts(state, window, TABLE_NONE, &other, 1) == 0 &&
	       window_check_owner(state, &application) == REFUSAL_GRANTED &&
	       window_check_aircraft(state, &application, NULL) ==
		       REFUSAL_GRANTED &&
	       group_of(state, window->port, window->pad)->count <
		       state->limits.group_max;
}

/* The other rules of the port have decided when it joined the list. */
static bool traffic_permits(
	struct state *state, uint32_t index, const struct window *window)
{
	struct application application = application_of(state, index, window);
	const struct port *port = &state->ports[window->port];
	if (!port->has_policy || (port->policy->fields & FIELDS_TRAFFIC) == 0)
		return true;
	application.needed = FIELDS_TRAFFIC;
	return state->rules_work < TX_WORK_MAX &&
	       policy_permits(state, &application);
}

static void serve(struct state *state, const struct freed *freed,
	const struct cause *cause)
{
	const struct port *port = &state->ports[freed->port];
	const struct group *group = &port->groups[freed->group];
	enum reservation_state to =
		port->hold > 0 ? RESERVATION_HELD : RESERVATION_CONFIRMED;

	for (uint32_t i = 0; i < group->waiting_count;) {
		uint32_t index = group->waiting[i];
		const struct reservation *self = reservation_at(state, index);
		struct window window = window_of(self);
		if (can_reserve(state, index, &window) &&
			traffic_permits(state, index, &window)) {
			reservation_set_window(
				state, index, &window, to, cause);
			flight_strand_new(state, index);
			flight_adopt(state, index, cause);
		} else {
			i++;
		}
	}
}

void waiting_serve(struct state *state, const struct cause *cause, bool in_tx)
{
	for (uint32_t i = 0; i < state->freed_count; i++) {
		/* Each group has its own limit, so no port delays another. */
		if (!in_tx)
			state->rules_work = 0;
		serve(state, &state->freed[i], cause);
	}
	state->freed_count = 0;
}
