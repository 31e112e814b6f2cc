/* contract/booking/tolerance.c -- see tolerance.h. */
#include "contract/booking/tolerance.h"

#include "contract/booking/deadline.h"
#include "contract/state/group.h"

/* Return the start at which a step from this one ends, or INT64_MAX. */
static time_ms step_end(
	const struct state *state, const struct port *port, time_ms from)
{
	uint32_t each = TOLERANCE_STEP_MAX / (uint32_t)port->group_count;
	time_ms end = INT64_MAX;

	for (size_t i = 0; i < port->group_count; i++) {
		struct group_reader reader = {.group = &port->groups[i]};

		reader.place = group_place(state, reader.group, from) + each;
		if (group_peek(state, &reader) != NULL)
			end = earlier_of(end, reader.next->start);
	}
	return end;
}

static void step(struct state *state, struct record_tolerance change)
{
	const struct port *port = &state->ports[change.port];
	time_ms from = (time_ms)change.from, end = step_end(state, port, from);

	change.from = (uint64_t)end;
	arena_touch(state->arena, &state->tolerance, sizeof(change));
	state->tolerance =
		end == INT64_MAX ? (struct record_tolerance){0} : change;

	for (size_t i = 0; i < port->group_count; i++) {
		struct group_reader reader = {.group = &port->groups[i]};
		const struct group_entry *entry;

		reader.place = group_place(state, reader.group, from);
		for (; (entry = group_peek(state, &reader)) != NULL &&
			entry->start < end;
			group_skip(&reader))
			deadline_renew(state, entry->index);
	}
}

bool tolerance_change(struct state *state, uint32_t port, time_ms former)
{
	if (state->tolerance.from != 0)
		return false;
	step(state, (struct record_tolerance){port, (uint64_t)former, 0});
	return true;
}

void tolerance_step(struct state *state)
{
	if (state->tolerance.from != 0)
		step(state, state->tolerance);
}

void record_of_tolerance(
	const struct state *state, struct record_tolerance *out)
{
	*out = state->tolerance;
}

enum err state_add_tolerance(
	struct state *state, const struct record_tolerance *record)
{
	/* The state root covers the record only while a change is under way. */
	if (record->from == 0 ? record->port != 0 || record->former != 0
			      : record->port >= state->port_count)
		return ERR_ENCODING;
	state->tolerance = *record;
	return ERR_OK;
}
