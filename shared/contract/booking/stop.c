/* contract/booking/stop.c -- see stop.h. */
#include "contract/booking/stop.h"

#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/prices/settle.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/timetable.h"

/* A controller answers no request to take off that is older. So a request for a
 * later window is too old when that window begins. */
enum { REQUEST_AGE_MS_MAX = 2 * 60 * 1000 };

bool stop_is_in_version(const struct state *state, const struct op_stop_pad *op)
{
	if (!rule_active(state, RULE_BUTTON_STOPS))
		return op->button == 0;
	return true;
}

static void withdraw_clearance(struct state *state, uint32_t port, uint8_t pad,
	const struct cause *cause)
{
	uint32_t index = group_of(state, port, pad)->cleared;

	if (index == TABLE_NONE || reservation_at(state, index)->pad != pad)
		return;

	if (!landing_was_missed(reservation_at(state, index), state->time))
		terms_note_hindrance(state, index);
	flight_stop_movement(state, index, cause);
}

/* Otherwise the release would start an aircraft whose pilot asked before the
 * stop, and has walked to the pad since. */
static void end_take_off_requests(struct state *state, uint32_t port,
	uint8_t pad, const struct cause *cause)
{
	struct group_reader reader = {.group = group_of(state, port, pad)};
	const struct group_entry *entry;

	reader.place = group_search_start(state, reader.group, state->time, 0);
	for (; (entry = group_peek(state, &reader)) != NULL &&
		entry->start <= state->time + REQUEST_AGE_MS_MAX;
		group_skip(&reader)) {
		const struct reservation *one = scanned_at(state, entry);

		if (one->pad != pad || one->asked == 0 ||
			one->end <= state->time ||
			one->state != RESERVATION_CONFIRMED ||
			one->movement == MOVEMENT_ARRIVAL ||
			(one->flags & FLAG_AIRBORNE) != 0)
			continue;

		terms_note_hindrance(state, entry->index);
		reservation_begin_edit(state, entry->index)->asked = 0;
		reservation_end_edit(
			state, entry->index, RESERVATION_CONFIRMED, cause);
	}
}

struct record_stop stop_pad_as(struct state *state, uint32_t port, uint8_t pad,
	struct record_stop wanted, const struct cause *cause)
{
	struct record_stop stored = stop_add(state, port, pad, wanted);

	end_take_off_requests(state, port, pad, cause);
	withdraw_clearance(state, port, pad, cause);
	return stored;
}

struct record_stop stop_pads(struct op_context *context,
	const struct pad_range *pads, const struct key *owner,
	struct view reason)
{
	struct state *state = context->state;
	const struct record_stop wanted = {
		.number = restriction_take_number(state, pads->port),
		.key = *owner,
		.reason = reason,
		.since = (uint64_t)state->time,
	};

	struct record_stop first = wanted;
	for (uint8_t pad = pads->first; pad < pads->end; pad++) {
		struct record_stop stored = stop_pad_as(
			state, pads->port, pad, wanted, &context->cause);

		if (pad == pads->first)
			first = stored;
	}
	return first;
}
