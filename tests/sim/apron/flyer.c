/* sim/apron/flyer.c -- see flyer.h.
 *
 * An aircraft moves on its pad's order alone, whatever the ledger says. A pilot
 * reads the final ledger every few seconds, as the wallet does. A plain program
 * reads nothing: it flies to its booked pad, and asks for that.
 */
#include "flyer.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "choice.h"
#include "ledger.h"
#include "plan.h"
#include "rules.h"
#include "story.h"

enum {
	LOOK_MS = 3 * SECOND_MS,
	RENEW_MS = 30 * SECOND_MS,  /* a request to take off */
	REPEAT_MS = 8 * SECOND_MS,  /* a request that the ledger lacks */
	CHOICE_MS = 15 * SECOND_MS, /* a pilot needs this to choose a place */
	/* A pilot gives up on a pad that looks free, but gives no order. */
	UNANSWERED_MS = 70 * SECOND_MS,
	/* After this wait in the air, a pilot declares an emergency. After the
	 * longer one, the aircraft lands in a field. */
	LOW_BATTERY_MS = 6 * MINUTE_MS,
	EMPTY_BATTERY_MS = 12 * MINUTE_MS,
	/* A port has so long to report a movement, or that an aircraft has
	 * stayed. Then people end the flight. */
	PATIENCE_MS = 5 * MINUTE_MS,
};

static time_ms next_look(const struct apron *apron)
{
	return apron->now + LOOK_MS / apron->haste;
}

static void set_overhead(
	struct apron *apron, struct apron_pad *pad, const char *name)
{
	if (!pad->port->sees_flights)
		return;
	snprintf(pad->device->overhead, sizeof(pad->device->overhead), "%s",
		name);
	station_on_pads(&pad->port->station, apron->now);
}

static void enter(struct apron *apron, struct apron_aircraft *aircraft,
	enum apron_phase phase, time_ms done_at)
{
	if (aircraft->phase == PHASE_WAITING)
		aircraft->waited_ms += apron->now - aircraft->phase_at;
	if (aircraft->target != NULL && aircraft->target->mover == aircraft)
		aircraft->target->mover = NULL;
	if (aircraft->target != NULL &&
		strcmp(aircraft->target->device->overhead, aircraft->name) == 0)
		set_overhead(apron, aircraft->target, "");
	aircraft->target = NULL;
	aircraft->phase = phase;
	aircraft->phase_at = apron->now;
	aircraft->next_at = aircraft->done_at = done_at;
}

/* ---- on and off a pad ---- */

void flyer_guess_name(struct apron *apron, struct apron_pad *pad)
{
	struct station_pad *device = pad->device;

	if (pad->port->sensor == SENSOR_IDENTIFIES ||
		apron->now >= device->order.until || !device->order.is_arrival)
		return;

	device->is_unidentified = device->by_air = true;
	memset(device->aircraft, 0, sizeof(device->aircraft));
	if (pad->port->sensor == SENSOR_GUESSES)
		memcpy(device->aircraft, device->order.aircraft,
			sizeof(device->aircraft));
}

/* Before a take-off, the crew enters the name that the sensor cannot read. */
static void enter_name(
	struct apron *apron, const struct apron_aircraft *aircraft)
{
	struct station_pad *device = aircraft->pad->device;

	if (device->aircraft[0] != '\0')
		return;
	memcpy(device->aircraft, aircraft->name, sizeof(aircraft->name));
	device->is_unidentified = false;
	aircraft->pad->noticed_at = apron->now;
	station_on_pads(&aircraft->pad->port->station, apron->now);
}

void flyer_move(struct apron *apron, struct apron_aircraft *aircraft,
	struct apron_pad *pad, bool is_arrival, bool by_air)
{
	struct station_pad *device = pad->device;

	aircraft->pad = is_arrival ? pad : NULL;
	aircraft->stands_since = apron->now;
	pad->aircraft = is_arrival ? aircraft : NULL;
	device->is_occupied = is_arrival;
	memset(device->aircraft, 0, sizeof(device->aircraft));
	if (is_arrival)
		memcpy(device->aircraft, aircraft->name,
			sizeof(aircraft->name));
	device->by_air = by_air;
	device->is_unidentified = false;
	if (is_arrival && pad->mover == aircraft)
		flyer_guess_name(apron, pad);
	pad->changed_before = device->changed_at;
	device->changed_at = apron->now;
	station_on_pads(&pad->port->station, apron->now);
	rules_on_movement(apron, pad, aircraft, is_arrival);
}

static void carry_off(struct apron *apron, struct apron_aircraft *aircraft)
{
	story_add(apron, aircraft->pad, aircraft, "%s is carried off the pad",
		aircraft->name);
	flyer_move(apron, aircraft, aircraft->pad, false, false);
}

/* The crew keeps off a dock, and off a pad that has an order. */
static void carry_on(struct apron *apron, struct apron_aircraft *aircraft,
	struct apron_pad *pad)
{
	if (pad->device->is_occupied || pad->device->is_home ||
		pad->mover != NULL || apron->now < pad->device->order.until ||
		apron->now < pad->device->changed_at + 2 * STATION_SETTLE_MS)
		return;
	story_add(apron, pad, aircraft, "%s is carried onto the pad",
		aircraft->name);
	flyer_move(apron, aircraft, pad, true, false);
}

/* ---- the pilot's phone ---- */

static bool is_fixed(
	const struct apron *apron, const struct apron_aircraft *aircraft)
{
	return apron->now < aircraft->fixed_until;
}

struct apron_letter flyer_request(struct apron *apron,
	struct apron_aircraft *aircraft, const struct apron_booking *booking)
{
	struct apron_letter letter = ledger_by_pilot(apron, aircraft);
	const struct apron_pad *pad =
		is_fixed(apron, aircraft) ? aircraft->flight.to : booking->pad;
	struct op_request_clearance op = {booking->id,
		letter.is_in_air ? MOVEMENT_ARRIVAL : MOVEMENT_DEPARTURE,
		APRON_NAMES(pad),
		is_fixed(apron, aircraft) ? aircraft->fixed_version
					  : booking->version};

	LEDGER_OP(&letter, OP_REQUEST_CLEARANCE, op_request_clearance, &op);
	return letter;
}

static void request(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *booking, time_ms again_ms)
{
	struct apron_letter letter = flyer_request(apron, aircraft, booking);

	aircraft->ask_at = apron->now + again_ms;
	ledger_send(apron, &letter);
}

void flyer_declare(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_pad *pad)
{
	struct op_declare_emergency op = {aircraft->flight.landing};
	const struct apron_booking *seen = ledger_find(apron, &op.reservation);

	if (seen != NULL && seen->pad != NULL) {
		op.version = seen->version;
		op.from_port = view_text(seen->pad->port->name);
		op.from_pad = view_text(apron_pad_name(seen->pad));
		op.from_start = (uint64_t)seen->start;
	}
	if (pad != NULL) {
		op.port = view_text(pad->port->name);
		op.pad = view_text(apron_pad_name(pad));
		op.insists = apron_chance(apron, 70) ? (uint64_t)apron->now : 0;
	}
	aircraft->fixed_until = 0;
	aircraft->is_in_emergency = true;
	aircraft->declare_at = aircraft->emergency_moves > 0
				       ? apron_later(apron, 1, 6)
				       : apron->now + MINUTE_MS;
	LEDGER_SEND(apron, ledger_by_pilot(apron, aircraft),
		OP_DECLARE_EMERGENCY, op_declare_emergency, &op);
}

/* ---- the two ends of a flight ---- */

static void forget_flight(struct apron *apron, struct apron_aircraft *aircraft)
{
	aircraft->flight.kind = aircraft->next.kind = FLIGHT_NONE;
	aircraft->fixed_until = 0;
	aircraft->tidy_at = latest(aircraft->tidy_at, apron->now + PATIENCE_MS);
	enter(apron, aircraft, PHASE_IDLE, next_look(apron));
}

static void begin_flight(struct apron *apron, struct apron_aircraft *aircraft)
{
	aircraft->record = (struct apron_record){0};
	aircraft->has_given_up = aircraft->is_in_emergency = false;
	aircraft->was_cleared_off = false;
	aircraft->emergency_moves = 0;
	aircraft->ask_at = aircraft->resumes_at = aircraft->waited_ms = 0;
	aircraft->tidy_at = 0;
	enter(apron, aircraft, PHASE_READY, next_look(apron));
}

static void fly(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_flight *flight = &aircraft->flight;
	time_ms planned = flight->lands_at + apron_draw(apron, -25, 30) * 1000;

	planned = apron->now + (planned - apron->now) / apron->haste;
	aircraft->port = flight->to->port;
	aircraft->ask_at = 0;
	enter(apron, aircraft, PHASE_CRUISING,
		latest(planned, apron_later(apron, 20, 40)));
	aircraft->next_at = next_look(apron);
	apron_invite_trouble(apron, flight->to, 6);
}

static void lift_off(struct apron *apron, struct apron_aircraft *aircraft)
{
	story_add(apron, aircraft->pad, aircraft, "%s takes off for %s %s",
		aircraft->name, aircraft->flight.to->port->name,
		apron_pad_name(aircraft->flight.to));
	flyer_move(apron, aircraft, aircraft->pad, false, true);
	aircraft->was_cleared_off = aircraft->phase == PHASE_STARTING;
	fly(apron, aircraft);
}

void flyer_leave_unasked(struct apron *apron, struct apron_aircraft *aircraft)
{
	story_add(apron, aircraft->pad, aircraft,
		"the pilot of %s does not wait for an order", aircraft->name);
	lift_off(apron, aircraft);
	aircraft->ask_at = apron_later(apron, 1, 30);
}

void flyer_test_hover(struct apron *apron, struct apron_aircraft *aircraft)
{
	struct apron_pad *pad = aircraft->pad;

	story_add(apron, pad, aircraft, "a mechanic lets %s hover",
		aircraft->name);
	flyer_move(apron, aircraft, pad, false, true);
	set_overhead(apron, pad, aircraft->name);
	aircraft->test_pad = pad;
	aircraft->next_at = apron_later(apron, 5, 20);
}

/* A mechanic who sees that the pad is wanted lands beside it. */
static void end_test(struct apron *apron, struct apron_aircraft *aircraft)
{
	struct apron_pad *pad = aircraft->test_pad;
	bool is_free = !pad->device->is_occupied && pad->mover == NULL &&
		       apron->now >= pad->device->order.until;

	story_add(apron, pad, aircraft, "%s is down again, %s the pad",
		aircraft->name, is_free ? "on" : "beside");
	if (strcmp(pad->device->overhead, aircraft->name) == 0)
		set_overhead(apron, pad, "");
	if (is_free)
		flyer_move(apron, aircraft, pad, true, true);
	aircraft->test_pad = NULL;
}

void flyer_count_landing(
	struct apron *apron, struct apron_aircraft *aircraft, uint64_t *how)
{
	uint64_t waited = (uint64_t)aircraft->waited_ms;

	++*how;
	apron->tally.wait_ms += waited;
	if (waited > apron->tally.wait_ms_max)
		apron->tally.wait_ms_max = waited;
	aircraft->emergency_moves = 0;
}

void flyer_land_in_field(struct apron *apron, struct apron_aircraft *aircraft)
{
	story_add(apron, NULL, aircraft, "%s lands in a field", aircraft->name);
	forget_flight(apron, aircraft);
	flyer_count_landing(apron, aircraft, &apron->tally.in_field);
	aircraft->tidy_at = apron_later(apron, 10, 60);
}

static void touch_down(struct apron *apron, struct apron_aircraft *aircraft)
{
	struct apron_pad *pad = aircraft->target;
	struct apron_flight next = aircraft->next;
	struct apron_tally *tally = &apron->tally;

	story_add(apron, pad, aircraft, "%s lands%s", aircraft->name,
		aircraft->is_by_hand ? " by hand" : "");
	flyer_move(apron, aircraft, pad, true,
		!aircraft->is_by_hand || pad->port->sees_flights);
	aircraft->stays_until = apron_later(apron, 8, 40);
	/* After an early landing, people unload until the slot has begun. */
	if (aircraft->is_by_hand && aircraft->flight.kind == FLIGHT_INBOUND)
		aircraft->stays_until = latest(aircraft->stays_until,
			aircraft->flight.lands_at + 20 * SECOND_MS);

	flyer_count_landing(apron, aircraft,
		aircraft->is_by_hand         ? &tally->by_hand
		: pad == aircraft->flight.to ? &tally->as_planned
					     : &tally->diverted);
	forget_flight(apron, aircraft);
	/* A landing without a lock leaves the flight open on the ledger. */
	if (aircraft->is_by_hand)
		aircraft->tidy_at = apron_later(apron, 10, 90);
	if (next.kind != FLIGHT_NONE && next.from == pad)
		aircraft->next = next;
}

/* ---- orders ---- */

static bool has_order(struct apron *apron, const struct apron_pad *pad,
	const struct apron_aircraft *aircraft, bool is_arrival)
{
	return apron_ordered(apron, pad) == aircraft &&
	       pad->device->order.is_arrival == is_arrival &&
	       apron->now >= aircraft->resumes_at;
}

void flyer_descend(struct apron *apron, struct apron_aircraft *aircraft,
	struct apron_pad *pad, bool is_by_hand)
{
	enter(apron, aircraft, PHASE_DESCENDING, apron_later(apron, 6, 20));
	aircraft->target = pad;
	aircraft->is_by_hand = is_by_hand;
	if (!is_by_hand)
		pad->mover = aircraft;
	if (pad->device->overhead[0] == '\0')
		set_overhead(apron, pad, aircraft->name);
}

static void go_back(struct apron *apron, struct apron_aircraft *aircraft)
{
	bool is_start = aircraft->phase == PHASE_STARTING;

	story_add(apron, aircraft->target, aircraft, "%s breaks off its %s",
		aircraft->name, is_start ? "start" : "descent");
	enter(apron, aircraft, is_start ? PHASE_READY : PHASE_WAITING,
		next_look(apron));
}

bool flyer_break_off(struct apron *apron, struct apron_aircraft *aircraft)
{
	if (aircraft->target == NULL)
		return true;
	if (aircraft->done_at - apron->now <= LIMIT_COMMITTED_MS)
		return false;
	go_back(apron, aircraft);
	return true;
}

void flyer_on_order(
	struct apron *apron, struct apron_pad *pad, enum station_change change)
{
	struct apron_aircraft *aircraft = apron_ordered(apron, pad);

	if (change == STATION_STOPPED && pad->mover != NULL)
		(void)flyer_break_off(apron, pad->mover);
	if (change == STATION_ORDERED && aircraft != NULL &&
		aircraft->target == NULL && aircraft->test_pad == NULL &&
		!aircraft->is_phantom)
		aircraft->next_at = apron->now + 1;
}

/* ---- the phases ---- */

static void step_idle(struct apron *apron, struct apron_aircraft *aircraft)
{
	struct apron_flight *next = &aircraft->next;

	/* The next leg begins when the ledger has the landing. */
	if (next->kind != FLIGHT_NONE && ledger_find(apron, &next->take_off) &&
		apron->now < next->ends_at) {
		const struct apron_booking *last =
			ledger_find(apron, &aircraft->flight.landing);

		if (last != NULL && (last->flags & RECORD_AIRBORNE) != 0)
			return;
		aircraft->flight = *next;
		next->kind = FLIGHT_NONE;
		begin_flight(apron, aircraft);
		return;
	}

	next->kind = FLIGHT_NONE;
	if (aircraft->pad != NULL && apron->now < aircraft->stays_until)
		return;
	if (aircraft->pad != NULL && !aircraft->pad->device->is_home)
		carry_off(apron, aircraft);
	else if (plan_tidy(apron, aircraft) &&
		 plan_book(apron, &aircraft->flight, aircraft, NULL))
		begin_flight(apron, aircraft);
	aircraft->next_at = apron_later(apron, 3, 12);
}

/* The crew leaves the aircraft on its pad until the port has reported that it
 * has not used its clearance. */
static void give_up(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *take_off)
{
	if (aircraft->pad != NULL && take_off != NULL &&
		(take_off->flags & RECORD_UNREPORTED) != 0 &&
		apron->now < take_off->until + PATIENCE_MS)
		return;
	aircraft->stays_until = aircraft->has_given_up
					? apron_later(apron, 20, 120)
					: apron_later(apron, 3, 20);
	forget_flight(apron, aircraft);
}

/* An aircraft that is ready leaves early if a landing waits for its pad. */
static void make_way(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *take_off)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *landing = &apron->bookings[i];

		if (landing->pad == aircraft->pad && landing->asked != 0 &&
			(landing->flags & RECORD_AIRBORNE) != 0) {
			plan_leave_first(apron, aircraft, take_off);
			return;
		}
	}
}

static void step_ready(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_flight *flight = &aircraft->flight;
	const struct apron_booking *take_off = ledger_find(
		apron, flight->kind == FLIGHT_INBOUND ? &flight->landing
						      : &flight->take_off);

	if (aircraft->pad != NULL)
		enter_name(apron, aircraft);

	if (aircraft->pad != NULL && !aircraft->has_given_up &&
		has_order(apron, aircraft->pad, aircraft, false)) {
		enter(apron, aircraft, PHASE_STARTING,
			apron_later(apron, 3, 10));
		aircraft->target = aircraft->pad;
		aircraft->pad->mover = aircraft;
	} else if (take_off == NULL && apron->now < flight->booked_at + 5000) {
		return;
	} else if (take_off == NULL || aircraft->has_given_up ||
		   apron->now >= take_off->end) {
		give_up(apron, aircraft, take_off);
	} else if (aircraft->pad != NULL && flight->kind != FLIGHT_INBOUND &&
		   apron->now < take_off->start - 5 * SECOND_MS) {
		make_way(apron, aircraft, take_off);
	} else if (aircraft->pad == NULL &&
		   apron->now < flight->starts_at - 5 * SECOND_MS) {
		aircraft->next_at = flight->starts_at - 5 * SECOND_MS;
	} else if (flight->kind == FLIGHT_INBOUND) {
		story_add(apron, NULL, aircraft, "%s takes off from a field",
			aircraft->name);
		fly(apron, aircraft);
	} else if (aircraft->pad == NULL) {
		carry_on(apron, aircraft, take_off->pad);
	} else if (take_off->state == RESERVATION_CONFIRMED &&
		   apron->now >= aircraft->ask_at) {
		request(apron, aircraft, take_off, RENEW_MS);
	}
}

/* Return the landing, and turn towards it if it is at another port now. */
static const struct apron_booking *follow_landing(
	struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_booking *landing =
		ledger_find(apron, &aircraft->flight.landing);

	if (landing == NULL || landing->pad->port == aircraft->port ||
		is_fixed(apron, aircraft))
		return landing;
	aircraft->port = landing->pad->port;
	story_add(apron, NULL, aircraft, "%s turns towards %s", aircraft->name,
		aircraft->port->name);
	enter(apron, aircraft, PHASE_CRUISING, apron_later(apron, 20, 60));
	aircraft->next_at = next_look(apron);
	return landing;
}

/* A pilot who comes early from a field may ask, and land without waiting. */
static void land_early(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *landing)
{
	struct apron_pad *pad = aircraft->flight.to;

	if (landing == NULL || aircraft->flight.kind != FLIGHT_INBOUND ||
		(apron->troubles & 1) == 0 || aircraft->port != pad->port ||
		apron->now >= aircraft->flight.lands_at ||
		pad->device->is_occupied)
		return;

	struct apron_letter letter = flyer_request(apron, aircraft, landing);
	ledger_send(apron, &letter);
	flyer_descend(apron, aircraft, pad, true);
}

/* True if the ledger has the aircraft on the ground, although it flies: it has
 * left without a clearance, or something else has come onto its pad. */
static bool is_mistaken(const struct apron_aircraft *aircraft,
	const struct apron_booking *landing)
{
	if (landing == NULL)
		return false;
	return (landing->flags & RECORD_UNIDENTIFIED) != 0 ||
	       (aircraft->flight.kind == FLIGHT_PAIR &&
		       landing->state == RESERVATION_CONFIRMED &&
		       (landing->flags & RECORD_AIRBORNE) == 0);
}

static void step_cruising(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_booking *landing = follow_landing(apron, aircraft);

	if (apron->now < aircraft->done_at) {
		bool must_report = !aircraft->was_cleared_off &&
				   is_mistaken(aircraft, landing);

		if (must_report && apron->now >= aircraft->ask_at)
			request(apron, aircraft, landing, REPEAT_MS);
		if (aircraft->emergency_moves == 0 && !must_report)
			aircraft->next_at = aircraft->done_at;
		return;
	}

	if (landing != NULL && aircraft->flight.kind == FLIGHT_PAIR &&
		aircraft->next.kind == FLIGHT_NONE && apron_chance(apron, 25))
		(void)plan_book(apron, &aircraft->next, aircraft, landing);
	story_add(apron, NULL, aircraft, "%s has reached %s, and waits",
		aircraft->name, aircraft->port->name);
	enter(apron, aircraft, PHASE_WAITING, apron->now + 1);
	aircraft->choose_at = apron->now + CHOICE_MS / apron->haste;
	land_early(apron, aircraft, landing);
}

/* Return the pad on which the aircraft may land now, or NULL. */
static struct apron_pad *find_order(
	struct apron *apron, const struct apron_aircraft *aircraft)
{
	for (size_t i = 0; i < aircraft->port->pad_count; i++) {
		struct apron_pad *pad = &aircraft->port->pads[i];

		if (has_order(apron, pad, aircraft, true) &&
			!pad->device->is_occupied &&
			(pad == aircraft->flight.to ||
				!is_fixed(apron, aircraft)))
			return pad;
	}
	return NULL;
}

/* A new request can begin a window early, or get a new one at its end. */
static bool must_ask(const struct apron *apron,
	const struct apron_aircraft *aircraft,
	const struct apron_booking *landing)
{
	if (apron->now < aircraft->ask_at)
		return false;
	if (is_fixed(apron, aircraft) || is_mistaken(aircraft, landing))
		return true;
	if (landing->state == RESERVATION_CONTINGENT)
		return (landing->flags & RECORD_EMERGENCY) == 0;
	return landing->state == RESERVATION_CONFIRMED &&
	       (landing->asked == 0 || apron->now < landing->start ||
		       apron->now + RENEW_MS > landing->end);
}

static bool must_choose(const struct apron *apron,
	const struct apron_aircraft *aircraft,
	const struct apron_booking *landing)
{
	if (apron->now < latest(aircraft->choose_at, aircraft->resumes_at) ||
		is_fixed(apron, aircraft))
		return false;
	if ((landing->flags & RECORD_UNIDENTIFIED) != 0)
		return true;
	if (landing->state != RESERVATION_CONTINGENT)
		return landing->state == RESERVATION_CONFIRMED;
	return (landing->flags & RECORD_EMERGENCY) == 0 ||
	       apron->now >= aircraft->declare_at;
}

static void step_waiting(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_booking *landing = follow_landing(apron, aircraft);
	time_ms waited = aircraft->waited_ms + apron->now - aircraft->phase_at;

	if (aircraft->phase != PHASE_WAITING)
		return;

	struct apron_pad *ordered = find_order(apron, aircraft);
	if (ordered != NULL) {
		flyer_descend(apron, aircraft, ordered, false);
		return;
	}

	/* A pilot whose landing is gone tries an emergency, and then a field.
	 */
	bool is_lost = landing == NULL;
	if (waited >= EMPTY_BATTERY_MS || (is_lost && waited >= MINUTE_MS)) {
		flyer_land_in_field(apron, aircraft);
	} else if (!is_lost && must_choose(apron, aircraft, landing)) {
		aircraft->choose_at = apron->now + CHOICE_MS / apron->haste;
		choice_make(apron, aircraft, landing,
			apron->now >
				latest(aircraft->phase_at, landing->start) +
					UNANSWERED_MS);
	} else if (!is_lost && must_ask(apron, aircraft, landing)) {
		request(apron, aircraft, landing, REPEAT_MS);
	} else if ((is_lost || waited >= LOW_BATTERY_MS) &&
		   apron->now >= aircraft->declare_at) {
		flyer_declare(apron, aircraft,
			is_lost || apron_chance(apron, 50)
				? apron_any_pad(apron, aircraft->port)
				: NULL);
	}
}

/* Even an aircraft on an order does not land on something else. */
static void step_descending(
	struct apron *apron, struct apron_aircraft *aircraft)
{
	CHECK(aircraft->target != NULL);
	if (!aircraft->target->device->is_occupied) {
		touch_down(apron, aircraft);
		return;
	}
	if (!aircraft->is_by_hand)
		rules_on_blocked_descent(apron, aircraft);
	go_back(apron, aircraft);
}

void flyer_step(struct apron *apron, struct apron_aircraft *aircraft)
{
	aircraft->next_at = next_look(apron);
	if (aircraft->test_pad != NULL) {
		end_test(apron, aircraft);
		return;
	}

	if (aircraft->emergency_moves > 0 &&
		apron->now >= aircraft->declare_at) {
		aircraft->emergency_moves--;
		flyer_declare(apron, aircraft, apron_any_pad(apron, NULL));
	}

	if (aircraft->target != NULL && apron->now < aircraft->done_at) {
		aircraft->next_at = aircraft->done_at;
		return;
	}
	switch (aircraft->phase) {
	case PHASE_IDLE:
		step_idle(apron, aircraft);
		break;
	case PHASE_READY:
		step_ready(apron, aircraft);
		break;
	case PHASE_STARTING:
		lift_off(apron, aircraft);
		break;
	case PHASE_CRUISING:
		step_cruising(apron, aircraft);
		break;
	case PHASE_WAITING:
		step_waiting(apron, aircraft);
		break;
	case PHASE_DESCENDING:
		step_descending(apron, aircraft);
		break;
	}
}
