/* sim/apron/plan.c -- see plan.h. */
#include "plan.h"

#include "ledger.h"
#include "story.h"

enum {
	/* Nobody books a window that begins later than this. */
	WAIT_MS_MAX = 4 * MINUTE_MS,
	FLIGHT_MS_MIN = 70 * SECOND_MS,
	PRICE_MAX = 10000,
};

/* Return the start of the pad's first free window from `start` on, or 0. */
static time_ms find_window(const struct apron *apron,
	const struct apron_pad *pad, time_ms start, time_ms length)
{
	struct free_slot slot;

	if (pad->stopped_at != 0 ||
		contract_free_slots(apron->state, pad->port->number,
			view_text(apron_pad_name(pad)), start, length, &slot,
			1) == 0)
		return 0;
	return slot.start <= start + WAIT_MS_MAX ? slot.start : 0;
}

static struct op_reserve reserve_of(const struct apron_aircraft *aircraft,
	const struct apron_pad *pad, time_ms start, time_ms end)
{
	return (struct op_reserve){.port = view_text(pad->port->name),
		.pad = view_text(apron_pad_name(pad)),
		.start = (uint64_t)start,
		.end = (uint64_t)end,
		.aircraft = view_text(aircraft->name),
		.price_max = PRICE_MAX,
		.hourly_max = PRICE_MAX,
		.currency = APRON_CURRENCY};
}

static void send_booking(struct apron *apron, struct apron_flight *flight,
	struct apron_aircraft *aircraft, time_ms landing_ms)
{
	struct apron_letter letter = ledger_by_pilot(apron, aircraft);
	struct op_reserve take_off = reserve_of(
		aircraft, flight->from, flight->starts_at, flight->ends_at);
	struct op_reserve landing = reserve_of(aircraft, flight->to,
		flight->lands_at, flight->lands_at + landing_ms);
	const struct apron_pad *alternate = apron_any_pad(apron, NULL);

	if (flight->kind == FLIGHT_PAIR) {
		take_off.pair = landing.pair = 1;
		take_off.movement = MOVEMENT_DEPARTURE;
		landing.movement = MOVEMENT_ARRIVAL;
	}
	if (flight->kind == FLIGHT_SINGLES && apron->options->has_rogues) {
		take_off.movement = apron_chance(apron, 70) ? MOVEMENT_DEPARTURE
							    : MOVEMENT_ANY;
		landing.movement = apron_chance(apron, 70) ? MOVEMENT_ARRIVAL
							   : MOVEMENT_ANY;
	}
	if (alternate != flight->to && apron_chance(apron, 50)) {
		landing.alternate_port = view_text(alternate->port->name);
		landing.alternate_pad = view_text(apron_pad_name(alternate));
		landing.alternate_price_max = landing.alternate_hourly_max =
			PRICE_MAX;
		landing.alternate_currency = APRON_CURRENCY;
	}

	if (flight->kind != FLIGHT_INBOUND) {
		flight->take_off =
			reservation_id_of(&letter.tx.wallet, &letter.tx.id, 0);
		LEDGER_OP(&letter, OP_RESERVE, op_reserve, &take_off);
	}
	flight->landing = reservation_id_of(
		&letter.tx.wallet, &letter.tx.id, letter.tx.count);
	LEDGER_OP(&letter, OP_RESERVE, op_reserve, &landing);
	ledger_send(apron, &letter);
}

/* Among rogues, the ledger must find more flights in single slots. */
static enum apron_flight_kind draw_kind(struct apron *apron, bool is_next_leg)
{
	if (apron->options->has_rogues && apron_chance(apron, 40))
		return FLIGHT_SINGLES;

	time_ms kind = is_next_leg ? 0 : apron_draw(apron, 0, 9);
	return kind < 8    ? FLIGHT_PAIR
	       : kind == 8 ? FLIGHT_SINGLES
			   : FLIGHT_INBOUND;
}

bool plan_book(struct apron *apron, struct apron_flight *out,
	struct apron_aircraft *aircraft, const struct apron_booking *after)
{
	struct apron_pad *here = after != NULL ? after->pad : aircraft->pad;
	struct apron_flight flight = {.kind = draw_kind(apron, here != NULL),
		.from = here ? here : apron_any_pad(apron, NULL),
		.to = apron_any_pad(apron, NULL),
		.booked_at = apron->now};
	time_ms take_off_ms = apron_draw(apron, 60, 180) * SECOND_MS;
	time_ms landing_ms = apron_draw(apron, 90, 240) * SECOND_MS;

	/* An aircraft comes to a dock only by air. */
	if (here == NULL && flight.from->device->is_home)
		return false;

	flight.starts_at = apron_later(apron, 10, 30);
	if (after != NULL)
		flight.starts_at = latest(flight.starts_at,
			after->end + after->pad->port->buffers);
	if (flight.kind != FLIGHT_INBOUND)
		flight.starts_at = find_window(
			apron, flight.from, flight.starts_at, take_off_ms);
	if (flight.starts_at == 0)
		return false;

	/* Single slots of one aircraft must not overlap. */
	flight.ends_at = flight.starts_at + take_off_ms;
	bool is_apart = flight.kind == FLIGHT_SINGLES ||
			flight.from->port == flight.to->port;
	flight.lands_at = find_window(apron, flight.to,
		latest(flight.starts_at + FLIGHT_MS_MIN,
			is_apart ? flight.ends_at + flight.to->port->buffers
				 : 0),
		landing_ms);
	if (flight.lands_at == 0)
		return false;

	send_booking(apron, &flight, aircraft, landing_ms);
	*out = flight;
	return true;
}

bool plan_book_landing(struct apron *apron, struct apron_aircraft *aircraft,
	struct apron_pad *pad)
{
	time_ms start =
		find_window(apron, pad, apron_later(apron, 2, 4), MINUTE_MS);

	if (start == 0)
		return false;
	aircraft->flight = (struct apron_flight){FLIGHT_INBOUND, .from = pad,
		.to = pad, .booked_at = apron->now, .lands_at = start};
	send_booking(apron, &aircraft->flight, aircraft, MINUTE_MS);
	return true;
}

void plan_go_around(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *landing, const struct apron_pad *pad,
	time_ms start, time_ms end)
{
	struct op_go_around op = {landing->id, landing->version};

	if (pad != NULL)
		op = (struct op_go_around){landing->id, landing->version,
			APRON_NAMES(pad), (uint64_t)start, (uint64_t)end,
			PRICE_MAX, PRICE_MAX, APRON_CURRENCY};
	LEDGER_SEND(apron, ledger_by_pilot(apron, aircraft), OP_GO_AROUND,
		op_go_around, &op);
}

/* `leave_early` also moves the landing, and is refused if that has no room. */
void plan_leave_first(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *take_off)
{
	struct apron_letter letter = ledger_by_pilot(apron, aircraft);
	time_ms start = apron->now + 2 * SECOND_MS;
	struct op_leave_early early = {take_off->id};
	struct op_amend amend = {take_off->id, take_off->version,
		view_text(apron_pad_name(take_off->pad)), (uint64_t)start,
		(uint64_t)(start + MINUTE_MS), PRICE_MAX, PRICE_MAX,
		APRON_CURRENCY};

	if (apron_chance(apron, 50))
		LEDGER_OP(&letter, OP_LEAVE_EARLY, op_leave_early, &early);
	else
		LEDGER_OP(&letter, OP_AMEND, op_amend, &amend);
	ledger_send(apron, &letter);
}

void plan_end_flight(struct apron *apron, struct apron_aircraft *aircraft,
	const struct id *landing)
{
	const struct apron_booking *booking = ledger_find(apron, landing);
	struct op_end_flight end = {
		*landing, booking != NULL ? booking->version : 0};

	LEDGER_SEND(apron, ledger_by_pilot(apron, aircraft), OP_END_FLIGHT,
		op_end_flight, &end);
}

bool plan_tidy(struct apron *apron, struct apron_aircraft *aircraft)
{
	bool is_free = true, is_due = apron->now >= aircraft->tidy_at;

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];
		struct op_cancel cancel = {booking->id};
		struct op_terminate terminate = {
			booking->id, view_text("it is down")};

		if (booking->aircraft != aircraft)
			continue;
		if ((booking->flags & (RECORD_AIRBORNE | RECORD_UNREPORTED)) ||
			booking->state == RESERVATION_CLEARED)
			is_free = false;

		if (is_due && (booking->flags & RECORD_AIRBORNE))
			plan_end_flight(apron, aircraft, &booking->id);
		else if (is_due && (booking->flags & RECORD_UNREPORTED))
			LEDGER_SEND(apron, ledger_by_authority(apron),
				OP_TERMINATE, op_terminate, &terminate);
		else if (booking->state == RESERVATION_CONFIRMED &&
			 (booking->flags &
				 (RECORD_AIRBORNE | RECORD_UNREPORTED)) == 0)
			LEDGER_SEND(apron, ledger_by_pilot(apron, aircraft),
				OP_CANCEL, op_cancel, &cancel);
	}
	return is_free;
}
