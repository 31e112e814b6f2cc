/* contract/booking/window.c -- checks whether a window can be reserved. */
#include "contract/booking/window.h"

#include <string.h>

#include "base/check.h"
#include "contract/booking/aircraft.h"
#include "contract/booking/flight.h"
#include "contract/booking/quota.h"

bool is_name(struct view text)
{
	for (size_t i = 0; i < text.size; i++) {
		uint8_t c = text.data[i];

		if (!((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
			    (c >= '0' && c <= '9') || c == '_' || c == '-'))
			return false;
	}
	return true;
}

void party_count_emergency(struct state *state, uint32_t index)
{
	struct party *party = state_party_at(state, index);

	set_u32(state, &party->emergencies, party->emergencies + 1);
	mark_party(state, index);
}

bool effort_spend(struct state *state)
{
	if (state->effort >= EFFORT_MAX || state->rules_work >= TX_WORK_MAX)
		return false;
	set_u32(state, &state->effort, state->effort + 1);
	return true;
}

struct window window_of(const struct reservation *reservation)
{
	return (struct window){
		.port = reservation->port,
		.pad = reservation->pad,
		.start = reservation->start,
		.end = reservation->end,
	};
}

enum refusal window_find_pad(const struct state *state, struct view port,
	struct view pad, struct window *out)
{
	uint32_t index;

	if (!port_find(state, port, &index))
		return REFUSAL_UNKNOWN_PAD;
	const struct port *at = &state->ports[index];
	for (uint8_t i = 0; i < at->pad_count; i++) {
		if (view_equal(name_view(&at->pads[i].name), pad)) {
			out->port = index;
			out->pad = i;
			return REFUSAL_GRANTED;
		}
	}
	return REFUSAL_UNKNOWN_PAD;
}

enum refusal window_check_signer(
	const struct op_context *context, const struct window *window)
{
	const struct state *state = context->state;
	const struct party *signer = state_party_at(state, context->party);
	const struct port *port = &state->ports[window->port];

	return signer->role == ROLE_AUTHORITY ||
			       key_equal(&port->controller, &signer->key)
		       ? REFUSAL_GRANTED
		       : REFUSAL_NOT_CONTROLLER;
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

/*~ This function enforces "one pad, one aircraft". The reservations of a pad
 * group are in order of start and do not overlap, so only the neighbours of a
 * window can be in its way. A binary search of about ten steps finds them, so
 * there is no need to scan all reservations of a day.
 */
size_t window_conflicts(const struct state *state, const struct window *window,
	uint32_t without, uint32_t *out, size_t max)
{
	const struct port *port = &state->ports[window->port];
	const struct group *at = group_of(state, window->port, window->pad);
	time_ms gap = port->before + port->after;
	uint32_t place = group_search_start(state, at, window->start, gap);
	size_t count = 0;

	for (; place < at->count && count < max; place++) {
		uint32_t index = group_at(state, at, place);
		const struct reservation *one = reservation_at(state, index);

		if (one->start >= window->end + gap)
			break;
		if (index != without && one->end + gap > window->start)
			out[count++] = index;
	}
	return count;
}

/* Return the operator's name, or nothing if the reservation has confidential
 * details. A label is not confidential. */
static struct view public_operator(const struct state *state, uint32_t index)
{
	const struct reservation *one = reservation_at(state, index);
	static const uint8_t zeros[LABEL_ZEROS];

	if (one->is_private &&
		memcmp(&one->commitment, zeros, sizeof(zeros)) != 0)
		return view_of(NULL, 0);
	return name_view(&state_party_at(state, one->party)->name);
}

void window_write_conflicts(struct op_context *context,
	const struct application *application, bool on_any_pad,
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
	detail.free_count = slots_find(
		context->state, application, on_any_pad, detail.free);
	context->details_size = detail_slot_taken_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
}

enum refusal window_check_free(
	struct op_context *context, const struct application *application)
{
	uint32_t conflicts[DETAIL_SLOT_TAKEN_CONFLICTS_MAX];
	size_t count = window_conflicts(context->state, &application->window,
		application->self, conflicts, DETAIL_SLOT_TAKEN_CONFLICTS_MAX);
	if (count == 0)
		return REFUSAL_GRANTED;
	window_write_conflicts(context, application, false, conflicts, count);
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

enum refusal window_check_aircraft(const struct state *state,
	const struct application *application, const struct id *pair)
{
	const struct window *window = &application->window;
	uint32_t party = application->party, without = application->self;
	struct view serial = application->aircraft;
	uint32_t index = aircraft_first(state, serial);

	if (index == TABLE_NONE)
		return REFUSAL_GRANTED;
	while (index != TABLE_NONE) {
		const struct reservation *at = reservation_at(state, index);

		if (at->start < window->end && window->start < at->end &&
			index != without && at->party == party &&
			(pair == NULL || !id_equal(&at->id, pair)))
			return REFUSAL_AIRCRAFT_BUSY;
		index = at->aircraft_next;
	}

	if (aircraft_hirer(state, serial) == TABLE_NONE)
		return REFUSAL_GRANTED;

	const struct reservation *self =
		without == TABLE_NONE ? NULL : reservation_at(state, without);
	if (self != NULL && (self->flags & FLAG_AIRBORNE) != 0)
		return REFUSAL_GRANTED;

	uint32_t half = pair != NULL   ? reservation_find(state, pair)
			: self != NULL ? reservation_half(state, self)
				       : TABLE_NONE;
	if (half == TABLE_NONE && flight_needs_landing(state, application))
		return REFUSAL_GRANTED;
	return window_check_partner(state, serial, party, window, half);
}

enum refusal window_check_owner(
	const struct state *state, const struct application *application)
{
	if (aircraft_is_usable(
		    state, application->aircraft, application->party))
		return REFUSAL_GRANTED;
	return application->movement == MOVEMENT_ARRIVAL &&
			       flight_needs_landing(state, application)
		       ? REFUSAL_GRANTED
		       : REFUSAL_AIRCRAFT_TAKEN;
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
	/* Its `until` is that of an earlier clearance. */
	bool has_lapsed = record.state == RESERVATION_CONFIRMED ||
			  record.state == RESERVATION_CONTINGENT;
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

struct id reservation_id_of(
	const struct key *wallet, const struct id *tx, size_t op_index)
{
	struct {
		char text[17];
		struct key wallet;
		struct id tx;
		uint8_t op_index;
	} parts = {.wallet = *wallet, .tx = *tx, .op_index = (uint8_t)op_index};
	struct id id;

	_Static_assert(sizeof(parts) == 17 + KEY_SIZE + ID_SIZE + 1,
		"there is no padding, so that one call can hash the parts");
	memcpy(parts.text, "perch/reservation", sizeof(parts.text));
	struct hash hash = hash_bytes(view_of(&parts, sizeof(parts)));
	memcpy(&id, &hash, sizeof(id));
	return id;
}

struct id window_reservation_id(const struct tx_view *tx, size_t op_index)
{
	return reservation_id_of(&tx->body.wallet, &tx->body.id, op_index);
}

struct application window_application(
	const struct op_context *context, const struct window_draft *draft)
{
	return (struct application){
		.window = draft->window,
		.party = context->party,
		.self = TABLE_NONE,
		.aircraft = draft->aircraft,
		.movement = draft->movement,
		.tier = draft->tier,
		/* The traffic is known when the window becomes free. */
		.skipped = draft->waits ? FIELDS_TRAFFIC : 0,
	};
}

enum refusal window_may_reserve(
	struct op_context *context, struct window_draft *draft)
{
	const struct state *state = context->state;
	struct application application = window_application(context, draft);

	enum refusal code = quota_check(context, NULL, &draft->window);
	if (code == REFUSAL_GRANTED)
		code = window_check_owner(state, &application);
	if (code == REFUSAL_GRANTED)
		code = window_check_aircraft(state, &application, draft->pair);
	if (code != REFUSAL_GRANTED)
		return code;
	if (!reservation_has_room(state, draft->window.port, draft->window.pad))
		return REFUSAL_FULL;
	if (draft->waits &&
		!waiting_has_place(state, &draft->window, context->party))
		return REFUSAL_WAITLIST_FULL;
	/* A transaction's id can be used again after the transaction has
	 * expired. If its reservation is still live, the new reservation would
	 * have the same id. */
	draft->id = window_reservation_id(context->tx, context->op_index);
	if (reservation_find(state, &draft->id) != TABLE_NONE)
		return REFUSAL_REPLAY;
	return REFUSAL_GRANTED;
}

static uint32_t insert_draft(
	struct op_context *context, const struct window_draft *draft)
{
	struct reservation made = {
		.id = draft->id,
		.pad = draft->window.pad,
		.state = draft->waits      ? RESERVATION_WAITLISTED
			 : draft->hold > 0 ? RESERVATION_HELD
					   : RESERVATION_CONFIRMED,
		.movement = draft->movement,
		.tier = draft->tier,
		.port = draft->window.port,
		.party = context->party,
		.version = 1,
		.start = draft->window.start,
		.end = draft->window.end,
		.height = context->height,
		.place = context->cause.tx_index * 64u +
			 (uint32_t)context->op_index,
		.alternate_port = draft->alternate_port,
		.alternate_pad = draft->alternate_pad,
	};

	if (draft->waits)
		waiting_make_place(context->state, &draft->window,
			context->party, &context->cause);

	name_set(&made.aircraft, draft->aircraft);

	if (made.state == RESERVATION_HELD)
		made.until = context->now + draft->hold < made.end
				     ? context->now + draft->hold
				     : made.end;
	if (draft->commitment.size > 0) {
		memcpy(&made.commitment, draft->commitment.data, HASH_SIZE);
		made.is_private = true;
	}
	if (draft->pair != NULL) {
		made.pair = *draft->pair;
		made.paired = true;
	}

	return reservation_insert(context->state, &made);
}

/* True if the draft is the only landing place of an aircraft in the air, within
 * the next hour. No price may keep that from it. */
static bool brings_down(const struct state *state,
	const struct window_draft *draft, const struct application *application)
{
	return draft->pair == NULL && !draft->waits &&
	       draft->window.end <= state->time + OVERDUE_MS &&
	       flight_needs_landing(state, application) &&
	       !flight_has_landing_place(
		       state, draft->aircraft, application->party);
}

enum refusal window_reserve(
	struct op_context *context, const struct window_draft *draft)
{
	struct state *state = context->state;
	struct application application = window_application(context, draft);
	struct window alternate = {draft->alternate_port, draft->alternate_pad};
	struct deal deal;

	enum refusal code = policy_enforce(context, &application);
	if (code != REFUSAL_GRANTED)
		return code;
	if (!deal_book(state, &application, &alternate, draft->bids,
		    context->now, &deal))
		return deal_refuse_unknown(context, &application, &alternate);
	if (deal.is_too_dear && !brings_down(state, draft, &application))
		return deal_refuse(context, &deal, &draft->window);

	uint32_t index = insert_draft(context, draft);
	const struct reservation *self = reservation_at(state, index);
	deal_close(state, index, &deal, &draft->window, self->state,
		&context->cause);
	transitions_add(state, self, RESERVATION_NONE, &context->cause);

	flight_rebook(state, index);
	flight_adopt(state, index, &context->cause);
	deal_report(context, index, amount_min(deal.price, deal.terms.limit));
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
