/* sim/flights/sky_people.c -- see sky_people.h.
 *
 * The troubles of apron/trouble.c test a controller. These ones test the
 * ledger: they leave it in doubt about a flight, and then act on that flight.
 */
#include "sky_people.h"

#include "sim/apron/disturb.h"
#include "sim/apron/flyer.h"
#include "sim/apron/plan.h"
#include "sim/apron/staff.h"
#include "sim/apron/story.h"
#include "lab/world/world.h"
#include "sky_check.h"
#include "sky_mail.h"

/* A landing is postponed in steps too short to pass the next leg. */
enum { POSTPONED_MS_MAX = MINUTE_MS };

/* ---- events ---- */

const char *sky_event_name(enum sky_event event)
{
	static const char *const names[] = {
#define X(name, word) word,
		SKY_EVENT_LIST(X)
#undef X
	};
	return names[event];
}

static void count(struct sky *sky, enum sky_event event, bool has_happened)
{
	if (sky->is_day && !sky->step)
		sky->world->totals.day_events[event] += has_happened;
}

void sky_count_changes(struct sky *sky, const struct sky_changes *changes)
{
	for (size_t i = 0; i < changes->count; i++) {
		const struct transition *change = &changes->items[i];
		const struct apron_aircraft *aircraft = apron_aircraft_named(
			&sky->apron, change->record.aircraft);

		if (!aircraft || aircraft->is_phantom)
			continue;
		count(sky, SKY_DISPLACED,
			change->to == RESERVATION_PREEMPTED ||
				change->to == RESERVATION_REVOKED);
		count(sky, SKY_PARKED, change->cause == OP_PARKED);
		count(sky, SKY_EARLY_ARRIVAL,
			change->cause == OP_REQUEST_CLEARANCE &&
				apron_is_in_air(aircraft) &&
				(time_ms)change->record.start ==
					state_time(sky->apron.state));
	}
}

static void count_take_off(
	struct sky *sky, const struct apron_aircraft *aircraft)
{
	const struct sky_flight *flight = &sky->flights[aircraft->index];

	sky->world->totals.take_offs[sky->is_day]++;
	count(sky, SKY_NEXT_LEG, flight->has_landed);
	count(sky, SKY_TURNAROUND,
		id_equal(&flight->extended, &aircraft->flight.landing));
	count(sky, SKY_EARLY_DEPARTURE,
		aircraft->was_cleared_off &&
			sky->apron.now < aircraft->flight.starts_at);
	count(sky, SKY_UNCLEARED_DEPARTURE, !aircraft->was_cleared_off);
}

/* ---- the staff ---- */

static void blind(struct apron *apron, struct apron_pad *pad)
{
	time_ms *until = &pad->device->blind_until;

	*until = latest(*until, apron_some_time_later(apron));
	story_add(apron, pad, NULL, "the sensor fails for %.0f s",
		(double)(*until - apron->now) / SECOND_MS);
	station_on_pads(&pad->port->station, apron->now);
}

/* The port cannot report the movement, perhaps until the flight is over. */
static void delay_report(struct apron *apron, struct apron_pad *pad)
{
	if (apron_chance(apron, 40))
		blind(apron, pad);
	else if (apron_chance(apron, 70))
		disturb_cut_link(apron, pad);
	else
		disturb_port(
			apron, pad->port, STATION_OFF, "the controller is off");
}

/* People name whichever lock the pad has. The ledger must see if that is for
 * another aircraft or movement. */
static void report_by_hand(struct sky *sky, const struct apron_pad *pad,
	const struct apron_movement *movement)
{
	struct op_departed departed = {APRON_NAMES(pad), pad->lock.number,
		.aircraft = view_text(movement->aircraft->name),
		.time = (uint64_t)movement->at};
	struct op_landed landed = {APRON_NAMES(pad), departed.lock,
		.aircraft = departed.aircraft, .identified = 1,
		.time = departed.time};

	if (movement->is_arrival)
		SKY_SEND(sky, &pad->port->key, OP_LANDED, op_landed, &landed);
	else
		SKY_SEND(sky, &pad->port->key, OP_DEPARTED, op_departed,
			&departed);
}

/* Report that the aircraft has stood on the pad at this time. `lock`: the one
 * that it had not used then, or 0. */
static void report_stay(struct sky *sky, const struct apron_pad *pad,
	const struct apron_aircraft *aircraft, uint64_t lock, time_ms time)
{
	struct op_stayed stayed = {APRON_NAMES(pad),
		view_of(&aircraft->flight.take_off, ID_SIZE),
		view_text(aircraft->name), (uint64_t)time};
	struct op_unused unused = {
		APRON_NAMES(pad), lock, stayed.aircraft, stayed.time};

	if (lock != 0)
		SKY_SEND(sky, &pad->port->key, OP_UNUSED, op_unused, &unused);
	else
		SKY_SEND(sky, &pad->port->key, OP_STAYED, op_stayed, &stayed);
}

static void on_movement(struct sky *sky, struct apron_pad *pad,
	const struct apron_movement *movement)
{
	struct apron *apron = &sky->apron;
	const struct apron_aircraft *aircraft = movement->aircraft;
	struct sky_flight *flight = &sky->flights[aircraft->index];
	bool lands = movement->is_arrival && movement->by_air;
	bool leaves = apron_is_in_air(aircraft);

	sky->world->totals.landings[sky->is_day] += lands;
	if (leaves)
		count_take_off(sky, aircraft);
	count(sky, SKY_CARRIED_AWAY,
		flight->has_landed && !movement->by_air &&
			apron->now < pad->device->blind_until);
	flight->has_landed = lands;
	if (!lands && !leaves)
		return;

	if (apron_chance(apron, leaves ? 30 : 10))
		delay_report(apron, pad);
	if (apron_chance(apron, 20))
		report_by_hand(sky, pad, movement);
}

static void watch_pad(struct sky *sky, struct apron_pad *pad)
{
	size_t *seen = &sky->movements_seen[pad->port->index][pad->index];

	while (*seen < pad->movement_count) {
		const struct apron_movement *movement =
			&pad->movements[(*seen)++ % APRON_MOVEMENTS_MAX];

		if (movement->aircraft)
			on_movement(sky, pad, movement);
	}
}

/* Walk to the pad of a reservation, and report an empty pad, or an aircraft
 * that has not used its clearance and cannot any more. */
static void look(struct sky *sky, const struct apron_booking *booking)
{
	const struct apron_pad *pad = booking->pad;
	time_ms now = sky->apron.now;
	struct op_vacated vacated = {
		APRON_NAMES(pad), (uint64_t)now, .by_person = 1};

	if (!pad->device->is_occupied)
		SKY_SEND(
			sky, &pad->port->key, OP_VACATED, op_vacated, &vacated);
	else if (pad->aircraft == booking->aircraft && !pad->mover &&
		 now >= latest(pad->device->order.until, pad->lock.until) &&
		 id_equal(&booking->id, &pad->aircraft->flight.take_off))
		report_stay(sky, pad, pad->aircraft,
			id_equal(&pad->lock.reservation, &booking->id)
				? pad->lock.number
				: 0,
			now);
}

/* A report from before the take-off's clearance comes only now. */
static void report_too_late(
	struct sky *sky, const struct apron_booking *take_off)
{
	const struct apron_pad *pad = take_off->pad;
	const struct apron_aircraft *aircraft = take_off->aircraft;
	bool names_lock = pad->lock.number > 0 && apron_chance(&sky->apron, 70);

	report_stay(sky, pad, aircraft, names_lock ? pad->lock.number - 1 : 0,
		aircraft->record.answered.block_time);
}

/* A withdrawal or a closure does most harm where the ledger is in doubt. */
static void attend(struct sky *sky, const struct apron_booking *booking)
{
	struct apron *apron = &sky->apron;
	struct op_revoke revoke = {booking->id};
	bool is_cleared = booking->state == RESERVATION_CLEARED;
	bool is_unreported = (booking->flags & RECORD_UNREPORTED) != 0;
	bool is_uncertain =
		apron_is_in_air(booking->aircraft) &&
		(is_unreported || (booking->flags & RECORD_DISPUTED) != 0);
	unsigned percent = is_uncertain ? 15 : is_cleared ? 3 : 0;

	if (apron_chance(apron, percent))
		LEDGER_SEND(apron, ledger_by_staff(apron, booking->pad->port),
			OP_REVOKE, op_revoke, &revoke);
	else if (is_cleared && apron_chance(apron, percent))
		staff_close(apron, booking->pad);
	else if (is_uncertain && is_unreported && apron_chance(apron, 30))
		report_too_late(sky, booking);
	else if (apron_chance(apron, is_unreported && !is_cleared ? 30 : 2))
		look(sky, booking);
}

/* ---- pilots ---- */

static void confirm(struct apron *apron, const struct apron_booking *booking)
{
	struct op_confirm op = {booking->id, booking->version};

	LEDGER_SEND(apron, ledger_by_pilot(apron, booking->aircraft),
		OP_CONFIRM, op_confirm, &op);
}

static void postpone(struct apron *apron, const struct apron_booking *landing)
{
	time_ms delay = apron_draw(apron, 1, POSTPONED_MS_MAX);
	struct op_amend op = {landing->id, landing->version,
		view_text(apron_pad_name(landing->pad)),
		(uint64_t)(landing->start + delay),
		(uint64_t)(landing->end + delay)};

	LEDGER_SEND(apron, ledger_by_pilot(apron, landing->aircraft), OP_AMEND,
		op_amend, &op);
}

static void join(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_flight *flight = &aircraft->flight;
	struct op_join op = {flight->take_off, flight->landing};

	if (apron_chance(apron, 50))
		op = (struct op_join){flight->landing, flight->take_off};
	LEDGER_SEND(
		apron, ledger_by_pilot(apron, aircraft), OP_JOIN, op_join, &op);
}

/* The ledger must not confuse the two legs. For a turnaround, the landing holds
 * the pad until the next take-off. */
static void book_ahead(struct sky *sky, const struct apron_booking *landing)
{
	struct apron *apron = &sky->apron;
	struct apron_aircraft *aircraft = landing->aircraft;
	struct apron_booking stay = *landing;

	stay.end += apron_draw(apron, 0, MINUTE_MS);
	if (!plan_book(apron, &aircraft->next, aircraft, &stay) ||
		apron_chance(apron, 40))
		return;

	struct op_extend op = {
		landing->id, (uint64_t)(aircraft->next.starts_at -
					landing->pad->port->buffers)};
	LEDGER_SEND(apron, ledger_by_pilot(apron, aircraft), OP_EXTEND,
		op_extend, &op);
	sky->flights[aircraft->index].extended = aircraft->next.landing;
}

static void abort_take_off(struct sky *sky, struct apron_aircraft *aircraft)
{
	struct apron *apron = &sky->apron;
	struct op_abort_take_off op = {aircraft->flight.take_off};

	count(sky, SKY_ABORT, true);
	aircraft->ask_at = apron_later(apron, 8, 30);
	LEDGER_SEND(apron, ledger_by_pilot(apron, aircraft), OP_ABORT_TAKE_OFF,
		op_abort_take_off, &op);
}

static void act_when_ready(struct sky *sky,
	const struct apron_booking *take_off,
	const struct apron_booking *landing)
{
	struct apron *apron = &sky->apron;
	struct apron_aircraft *aircraft = landing->aircraft;
	bool is_settled =
		aircraft->pad && !aircraft->has_given_up &&
		apron->now >= aircraft->stands_since + 2 * STATION_SETTLE_MS;

	if (aircraft->flight.kind == FLIGHT_SINGLES && apron_chance(apron, 15))
		join(apron, aircraft);
	else if (aircraft->next.kind == FLIGHT_NONE && apron_chance(apron, 20))
		book_ahead(sky, landing);
	else if (aircraft->next.kind == FLIGHT_SINGLES &&
		 apron_chance(apron, 8))
		staff_close(apron,
			landing->pad); /* only the next leg has a landing */
	else if (take_off->asked != 0 && apron_chance(apron, 10))
		abort_take_off(sky, aircraft);
	else if (is_settled && apron_chance(apron, 4))
		flyer_leave_unasked(apron, aircraft);
	else if (is_settled && apron->now < take_off->start &&
		 apron_chance(apron, 20))
		plan_leave_first(apron, aircraft, take_off);
	else if (apron_chance(apron, 2))
		postpone(apron, landing);
}

/* The autopilot returns to the pad of its take-off, and asks nobody. */
static void return_by_failsafe(struct sky *sky, struct apron_aircraft *aircraft)
{
	struct apron_pad *pad = aircraft->flight.from;

	if (pad->device->is_occupied)
		return;
	count(sky, SKY_FAILSAFE_RETURN, true);
	story_add(&sky->apron, pad, aircraft, "a failsafe returns %s",
		aircraft->name);
	flyer_descend(&sky->apron, aircraft, pad, true);
}

/* The operator of a lost aircraft leaves its flight to the authority. */
static void come_down(struct sky *sky, struct apron_aircraft *aircraft)
{
	bool is_lost = sky_is_known_to_fly(sky, aircraft) &&
		       apron_chance(&sky->apron, 50);

	flyer_land_in_field(&sky->apron, aircraft);
	if (!is_lost)
		return;
	sky->flights[aircraft->index].lost = aircraft->flight.landing;
	aircraft->tidy_at = apron_later(&sky->apron, 300, 600);
}

static void act_in_air(struct sky *sky, const struct apron_booking *landing)
{
	struct apron *apron = &sky->apron;
	struct apron_aircraft *aircraft = landing->aircraft;

	if (apron_chance(apron, 2))
		postpone(apron, landing);
	else if (sky->is_day && apron_chance(apron, 1))
		return_by_failsafe(sky, aircraft);
	else if (sky->is_day && apron_chance(apron, 1))
		come_down(sky, aircraft);
}

static void act_as_pilot(struct sky *sky, struct apron_aircraft *aircraft)
{
	struct apron *apron = &sky->apron;
	const struct apron_booking *take_off =
		ledger_find(apron, &aircraft->flight.take_off);
	const struct apron_booking *landing =
		ledger_find(apron, &aircraft->flight.landing);

	if (!landing || aircraft->target || aircraft->test_pad)
		return;
	if (apron_is_in_air(aircraft))
		act_in_air(sky, landing);
	else if (aircraft->phase == PHASE_READY && take_off)
		act_when_ready(sky, take_off, landing);
	else if (aircraft->phase == PHASE_IDLE && aircraft->pad &&
		 apron_chance(apron, 5))
		blind(apron, aircraft->pad); /* the aircraft is switched off */
}

void sky_people_act(struct sky *sky)
{
	struct apron *apron = &sky->apron;

	for (size_t i = 0; i < APRON_PORTS; i++) {
		for (size_t k = 0; k < apron->ports[i].pad_count; k++)
			watch_pad(sky, &apron->ports[i].pads[k]);
	}
	if (apron->now < sky->people_at)
		return;
	sky->people_at = apron_later(apron, 5, 25);

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->state == RESERVATION_HELD &&
			!booking->aircraft->is_phantom)
			confirm(apron, booking);
		else
			attend(sky, booking);
	}
	for (size_t i = 0; i < APRON_REAL_AIRCRAFT; i++)
		act_as_pilot(sky, &apron->aircraft[i]);
}
