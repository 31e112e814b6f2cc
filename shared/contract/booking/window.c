/* contract/booking/window.c -- checks whether a window can be reserved. */
#include "contract/booking/window.h"

#include <string.h>

#include "base/check.h"
#include "contract/booking/flight.h"
#include "contract/policy/check.h"
#include "contract/policy/slots.h"
#include "contract/rule_changes.h"
#include "contract/state/aircraft.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/record.h"
#include "contract/state/timetable.h"

bool effort_spend(struct state *state)
{
	if (state->effort >= EFFORT_MAX || state->rules_work >= TX_WORK_MAX)
		return false;
	set_u32(state, &state->effort, state->effort + 1);
	return true;
}

enum refusal window_check(
	const struct state *state, const struct window *window)
{
	const struct port *port = &state->ports[window->port];

	if (!pad_is_open(&port->pads[window->pad], window->start, window->end))
		return REFUSAL_PAD_CLOSED;
	if (window->start < state->time + port->lead)
		return REFUSAL_PAST;
	if (window->end - window->start < WINDOW_MS_MIN ||
		window->end - window->start > WINDOW_MS_MAX)
		return REFUSAL_BAD_WINDOW;
	if (window->end - state->time > HORIZON_MS)
		return REFUSAL_HORIZON;
	return REFUSAL_GRANTED;
}

/* Return the operator's name, or nothing if the reservation has confidential
 * details. A label is not confidential. */
static struct view public_operator(const struct state *state, uint32_t index)
{
	const struct reservation *one = reservation_at(state, index);
	static const uint8_t zeros[LABEL_ZEROS];

	if (one->is_private && memcmp(reservation_commitment(state, one).data,
				       zeros, sizeof(zeros)) != 0)
		return view_of(NULL, 0);
	return name_view(&state_party_at(state, one->party)->name);
}

void window_write_conflicts(struct op_context *context,
	const struct booking_request *request, bool on_any_pad,
	const uint32_t *conflicts, size_t count)
{
	struct detail_slot_taken detail = {.conflicts_count = count};

	for (size_t i = 0; i < count; i++) {
		struct record_reservation record;

		record_of_reservation(context->state,
			reservation_at(context->state, conflicts[i]), &record);
		detail.conflicts[i] = (struct in_the_way){
			.reservation = record.id,
			.pad = record.pad,
			.start = record.start,
			.end = record.end,
			.state = record.state,
			.operator_name =
				public_operator(context->state, conflicts[i]),
		};
	}
	detail.free_count =
		slots_find(context->state, request, on_any_pad, detail.free);
	context->details_size = detail_slot_taken_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
}

enum refusal window_check_free(
	struct op_context *context, const struct booking_request *request)
{
	uint32_t conflicts[DETAIL_SLOT_TAKEN_CONFLICTS_MAX];
	size_t count = window_conflicts(context->state, &request->window,
		request->self, conflicts, DETAIL_SLOT_TAKEN_CONFLICTS_MAX);
	if (count == 0)
		return REFUSAL_GRANTED;
	window_write_conflicts(context, request, false, conflicts, count);
	return REFUSAL_SLOT_TAKEN;
}

/* Return a window together with the flight's other half, which may be
 * TABLE_NONE, and the time between them. */
static struct period flight_time(
	const struct state *state, struct window window, uint32_t half)
{
	struct window other = half == TABLE_NONE
				      ? window
				      : window_of(reservation_at(state, half));

	return (struct period){
		other.start < window.start ? other.start : window.start,
		other.end > window.end ? other.end : window.end};
}

enum refusal window_check_partner(const struct state *state, struct view serial,
	uint32_t party, const struct window *window, uint32_t half)
{
	uint32_t partner = aircraft_partner(state, serial, party);

	if (partner == TABLE_NONE)
		return REFUSAL_GRANTED;

	struct period own = flight_time(state, *window, half);
	for (uint32_t index = aircraft_first(state, serial);
		index != TABLE_NONE;
		index = reservation_at(state, index)->aircraft_next) {
		const struct reservation *at = reservation_at(state, index);
		if (at->party != partner)
			continue;

		struct period busy = flight_time(
			state, window_of(at), reservation_half(state, at));
		if (own.from < busy.until &&
			(busy.from < own.until ||
				(at->flags & FLAG_AIRBORNE) != 0))
			return REFUSAL_AIRCRAFT_BUSY;
	}
	return REFUSAL_GRANTED;
}

/* True if the aircraft's limit applies. It keeps no reservation from changing,
 * and no aircraft in the air from landing. */
static bool is_limited(
	const struct state *state, const struct booking_request *request)
{
	if (request->self != TABLE_NONE) {
		const struct reservation *self =
			reservation_at(state, request->self);

		if (self->aircraft != TABLE_NONE &&
			self->state != RESERVATION_WAITLISTED)
			return false;
	}
	return !flight_needs_landing(state, request);
}

bool window_is_in_other_leg(
	const struct state *state, const struct booking_request *request)
{
	if (!rule_active(state, RULE_ONE_LEG_AT_A_TIME))
		return false;

	struct itinerary_leg leg = booking_request_leg(state, request);
	return itinerary_busy_until(state, &leg) != 0 &&
	       (leg.is_flight || !flight_needs_landing(state, request));
}

/* True if the order of the legs cannot refuse this: an aircraft in the air must
 * land, and another pad at the same time changes no leg. */
static bool keeps_its_leg(
	const struct reservation *self, const struct window *window)
{
	return (self->flags & FLAG_AIRBORNE) != 0 ||
	       (self->aircraft != TABLE_NONE &&
		       self->state != RESERVATION_WAITLISTED &&
		       self->start == window->start &&
		       self->end == window->end);
}

/* An unidentified landing whose pad is empty again holds only that pad. If it
 * is recalled, it may overlap the next leg, as any late landing may. */
static bool needs_aircraft(const struct reservation *self)
{
	return !self->unidentified || reservation_on_pad(self);
}

enum refusal window_check_aircraft(const struct state *state,
	const struct booking_request *request, const struct id *pair)
{
	const struct window *window = &request->window;
	uint32_t party = request->party, without = request->self;
	struct view serial = request->aircraft;
	uint32_t index = aircraft_first(state, serial), own = 0;

	if (index == TABLE_NONE)
		return REFUSAL_GRANTED;
	while (index != TABLE_NONE) {
		const struct reservation *at = reservation_at(state, index);

		if (at->start < window->end && window->start < at->end &&
			index != without && at->party == party &&
			needs_aircraft(at) &&
			(pair == NULL || !id_equal(&at->id, pair)))
			return REFUSAL_AIRCRAFT_BUSY;
		own += at->party == party;
		index = at->aircraft_next;
	}
	if (window_is_in_other_leg(state, request) &&
		(without == TABLE_NONE ||
			!keeps_its_leg(reservation_at(state, without), window)))
		return REFUSAL_AIRCRAFT_BUSY;
	if (own >= AIRCRAFT_LIVE_MAX && is_limited(state, request))
		return REFUSAL_FULL;

	if (aircraft_hirer(state, serial) == TABLE_NONE)
		return REFUSAL_GRANTED;

	const struct reservation *self =
		without == TABLE_NONE ? NULL : reservation_at(state, without);
	if (self != NULL && (self->flags & FLAG_AIRBORNE) != 0)
		return REFUSAL_GRANTED;

	uint32_t half = pair != NULL   ? reservation_find(state, pair)
			: self != NULL ? reservation_half(state, self)
				       : TABLE_NONE;
	if (half == TABLE_NONE && flight_needs_landing(state, request))
		return REFUSAL_GRANTED;
	return window_check_partner(state, serial, party, window, half);
}

enum refusal window_check_owner(
	const struct state *state, const struct booking_request *request)
{
	if (aircraft_is_usable(state, request->aircraft, request->party))
		return REFUSAL_GRANTED;
	if (request->movement == MOVEMENT_ARRIVAL &&
		flight_needs_landing(state, request))
		return REFUSAL_GRANTED;
	return REFUSAL_AIRCRAFT_TAKEN;
}

static size_t encode_priced(
	struct op_context *context, const struct detail_granted *granted)
{
	struct detail_priced detail = {granted->port, granted->pad,
		granted->start, granted->end, granted->version, granted->state,
		granted->until, granted->displaced, context->price,
		context->currency};
	return detail_priced_encode(
		context->details, sizeof(context->details), &detail);
}

void window_write_grant(struct op_context *context, uint32_t index)
{
	const struct reservation *at = reservation_at(context->state, index);
	struct record_reservation record;

	record_of_reservation(context->state, at, &record);
	/* Its `until` is that of an earlier clearance, or of its parking. */
	bool has_lapsed = record.state == RESERVATION_CONFIRMED ||
			  record.state == RESERVATION_OCCUPIED ||
			  record.state == RESERVATION_CONTINGENT ||
			  at->emergency;
	struct detail_granted detail = {
		.port = record.port,
		.pad = record.pad,
		.start = record.start,
		.end = record.end,
		.version = record.version,
		.state = record.state,
		.until = has_lapsed ? 0 : record.until,
		.displaced = context->displaced,
	};
	context->details_size =
		context->has_price ? encode_priced(context, &detail)
				   : detail_granted_encode(context->details,
					     sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	context->reservation = at->id;
	context->has_reservation = true;
}
