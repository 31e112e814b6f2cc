/* contract/prices/recalled.c -- see recalled.h. */
#include "contract/prices/recalled.h"

#include "contract/prices/lines.h"
#include "contract/prices/rate.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/name.h"
#include "contract/state/pad.h"
#include "contract/state/standing.h"
#include "contract/state/timetable.h"

static time_ms later_of(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

static const struct pad *pad_at(
	const struct state *state, const struct window *where)
{
	return &state->ports[where->port].pads[where->pad];
}

void recalled_open(
	struct state *state, uint32_t index, const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	const struct record_terms terms = terms_of(state, index);
	const struct record_rate *rate = terms.rate;
	const struct window where = window_of(self);

	if (!rule_active(state, RULE_RECALL_KEEPS_BILL))
		return;
	if (terms.rate_count == 0 || !reservation_on_pad(self) ||
		!pad_at(state, &where)->standing.is_set)
		return;

	recalled_settle(state, &where, cause);
	struct pad_recalled *bill = standing_edit_bill(state, &where, true);
	bool is_parked = self->until == CLOSED_FOR_EVER;
	*bill = (struct pad_recalled){
		.reservation = self->id,
		.height = self->height,
		.window = terms.window,
		.hourly = is_parked
				  ? 0
				  : amount_min(rate->hourly, rate->hourly_max),
		.start = self->start,
		.end = self->end,
		.until = later_of(state->time, (time_ms)terms.gone),
		.party = self->party,
	};
	name_set(&bill->aircraft, reservation_aircraft(state, self));
	name_set(&bill->currency, rate->currency);
	terms_list_recalled(state, &where, bill, DUE_OPEN, cause);
}

bool recalled_is_unidentified(
	const struct state *state, const struct reservation *self)
{
	const struct window where = window_of(self);
	const struct pad_recalled *bill = standing_bill(state, &where);

	return bill != NULL && id_equal(&bill->reservation, &self->id) &&
	       bill->height == self->height &&
	       pad_at(state, &where)->standing.aircraft.size == 0;
}

/* Return until when the aircraft's live windows that have begun by `time` pay
 * for the pad, or 0. */
static time_ms booked_until(const struct state *state,
	const struct pad_recalled *bill, const struct window *where,
	time_ms time)
{
	time_ms until = 0;

	for (uint32_t at = aircraft_first(state, name_view(&bill->aircraft));
		at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (one->party != bill->party || one->port != where->port ||
			one->pad != where->pad || one->start > time)
			continue;

		struct record_terms terms = terms_of(state, at);
		if (terms.due + terms.added > 0)
			until = later_of(until, (time_ms)terms.until);
	}
	return until;
}

void recalled_measure(struct state *state, const struct window *where,
	time_ms time, const struct cause *cause)
{
	const struct pad_recalled *known = standing_bill(state, where);
	const struct pad *pad = pad_at(state, where);

	time = earlier_of(time, state->time);
	if (known == NULL || time <= known->until)
		return;

	/* A stay pays for its own overstay, and another aircraft is not this
	 * operator's concern. */
	if (pad->occupants > 0 ||
		!standing_could_be(pad, name_view(&known->aircraft)))
		return;

	struct pad_recalled *bill = standing_edit_bill(state, where, true);
	time_ms from =
		later_of(bill->until, booked_until(state, bill, where, time));
	if (from < time && time - from <= MEASURED_GAP_MS)
		bill->length =
			earlier_of(bill->length + time - from, OVERSTAY_MS_MAX);
	bill->until = time;
	if (bill->length == OVERSTAY_MS_MAX)
		recalled_settle(state, where, cause);
}

void recalled_settle(struct state *state, const struct window *where,
	const struct cause *cause)
{
	const struct pad_recalled *bill = standing_bill(state, where);

	if (bill == NULL)
		return;

	bool is_free = bill->length == 0 || bill->hourly == 0;
	terms_list_recalled(state, where, bill,
		is_free ? DUE_IN_TIME : DUE_UNCONFIRMED, cause);
	standing_edit_bill(state, where, false);
}
