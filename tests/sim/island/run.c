/* sim/island/run.c -- builds the island of a seed, and steps it. */
#include "run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "antenna.h"
#include "base/check.h"
#include "crew.h"
#include "laptop.h"
#include "mishap.h"
#include "sim/apron/flyer.h"
#include "sim/apron/ledger.h"
#include "sim/apron/rules.h"
#include "sim/apron/run.h"
#include "sim/apron/story.h"
#include "watch.h"

enum { VEER_M = 2 };

/* ---- the ledger ---- */

/* Name the twin's flight, for the checks of a take-off's clearance. */
static void note_flight(struct apron *apron, const struct apron_booking *first)
{
	struct apron_flight *flight = &first->aircraft->flight;
	struct record_reservation record;

	bool is_live = state_reservation(apron->state, &first->id, &record);
	CHECK(is_live);
	*flight = (struct apron_flight){
		FLIGHT_SINGLES, first->id, .from = first->pad};
	if (record.pair.size == sizeof(flight->landing)) {
		flight->kind = FLIGHT_PAIR;
		memcpy(&flight->landing, record.pair.data, record.pair.size);
	}
}

static void note_vacated(struct island *island, const struct apron_fact *fact)
{
	struct op_vacated op;

	bool is_read = op_vacated_decode(&op, fact->op->body) == ERR_OK;
	CHECK(is_read);
	const struct apron_pad *pad =
		apron_pad_named(&island->apron, op.port, op.pad);
	if ((time_ms)op.time < pad->device->changed_at)
		return;

	size_t number = island_pad_number(pad);
	island->apron.tally.looks += !island->needs_report[number];
	if (island->needs_report[number])
		island->report_due_at[number] =
			island->apron.now + DRIVER_VACATED_MS + SECOND_MS;
	island->needs_report[number] = false;
	for (size_t i = 0; i < island->aircraft_count; i++) {
		struct island_aircraft *aircraft = &island->aircraft[i];

		if (aircraft->carried_from == pad && aircraft->vacated_at == 0)
			aircraft->vacated_at = island->apron.now;
		if (aircraft->beside_until[number] == APRON_NEVER)
			aircraft->beside_until[number] =
				island->apron.now + READ_REPORT_MS;
		if (aircraft->doubt_until[number] == APRON_NEVER)
			aircraft->doubt_until[number] =
				island->apron.now + READ_REPORT_MS;
		if (aircraft->near_until[number] == APRON_NEVER)
			aircraft->near_until[number] =
				island->apron.now + READ_REPORT_MS;
	}
}

static void on_op(struct apron *apron, const struct apron_fact *fact)
{
	struct island *island = island_of(apron);
	const struct apron_letter *letter = fact->letter;
	bool is_granted = fact->receipt->code == REFUSAL_GRANTED;

	if (is_granted && fact->op->kind == OP_CLEAR &&
		fact->before.movement != MOVEMENT_ARRIVAL)
		note_flight(apron, &fact->before);
	facts_on_op(apron, fact);
	if (is_granted)
		watch_op(island, fact);
	if (is_granted && fact->op->kind == OP_VACATED &&
		letter->by == BY_STAFF)
		note_vacated(island, fact);
	if (letter->by == BY_PILOT && letter->aircraft->index < ISLAND_AIRCRAFT)
		laptop_on_tx(island, &island->aircraft[letter->aircraft->index],
			&letter->tx.id);
}

static void on_block(struct apron *apron, uint32_t ports)
{
	facts_on_block(apron, ports);
	evaluator_on_block(&island_of(apron)->evaluator, apron, ports);

	for (size_t i = 0; i < apron->transitions->count; i++) {
		const struct record_reservation *r =
			&apron->transitions->items[i].record;
		const struct apron_pad *pad =
			apron_pad_named(apron, r->port, r->pad);

		story_trace(apron, pad->port,
			"%s of %.*s on %s is %s, from %+d to %+d s, flags %u",
			r->movement == MOVEMENT_ARRIVAL ? "landing" : "slot",
			(int)r->aircraft.size, (const char *)r->aircraft.data,
			apron_pad_name(pad),
			perch_state_name((unsigned)r->state),
			(int)(((time_ms)r->start - apron->now) / SECOND_MS),
			(int)(((time_ms)r->end - apron->now) / SECOND_MS),
			(unsigned)r->flags);
	}
}

/* ---- the beginning ---- */

static void add_site(struct island *island, const struct apron_pad *pad)
{
	struct site *site = &island->sites[island->site_count++];

	*site = (struct site){.position = spot_position(island_pad_spot(pad)),
		.elevation_m = craft_ground_m(
			&island->aircraft->craft, island_pad_spot(pad)),
		.buffers_ms = pad->port->buffers};
	snprintf(site->port, sizeof(site->port), "%s", pad->port->name);
	snprintf(site->pad, sizeof(site->pad), "%s", apron_pad_name(pad));
	snprintf(site->name, sizeof(site->name), "%s/%s", pad->port->name,
		apron_pad_name(pad));
}

static void build(struct island *island)
{
	struct apron *apron = &island->apron;

	apron_build(apron, &antenna_driver);
	apron->on_op = on_op;
	apron->on_block = on_block;
	island->ticked_at = apron->now;

	time_ms pad_count = 0;
	for (size_t i = 0; i < APRON_PORTS; i++)
		pad_count += (time_ms)apron->ports[i].pad_count;
	island->aircraft_count = (size_t)apron_draw(
		apron, 2, earlier_of(ISLAND_AIRCRAFT, pad_count - 1));

	double slope = (double)apron_draw(apron, -15, 15) / 1000;
	for (size_t i = 0; i < island->aircraft_count; i++) {
		struct island_aircraft *aircraft = &island->aircraft[i];
		bool is_plane = apron_chance(apron, 40);

		aircraft->twin = &apron->aircraft[i];
		aircraft->craft = (struct craft){is_plane,
			.battery_action = CRAFT_RETURN, .item_count = 1,
			.slope = slope, .landed = ON_GROUND,
			.place = island_field_near(aircraft, (struct spot){0})};
		aircraft->craft.is_heavy = !is_plane && apron_chance(apron, 50);
		aircraft->craft.cruise_m_s =
			is_plane ? 25 : (double)apron_draw(apron, 10, 22);
		aircraft->craft.endurance_s = (int)apron_draw(apron, 500, 900);
		aircraft->crew.until = apron_later(apron, 10, 40);
		if (apron_chance(apron, 50))
			aircraft->wallet.divert_ms =
				apron_draw(apron, 15, 60) * SECOND_MS;
		laptop_kill(aircraft);
	}

	for (size_t i = 0; i < APRON_PORTS; i++) {
		for (size_t k = 0; k < apron->ports[i].pad_count; k++)
			add_site(island, &apron->ports[i].pads[k]);
	}
	mishap_start(island);
}

/* ---- aircraft ---- */

/* An aircraft that descends to a pad takes it up, wherever its GNSS leads it.
 */
static struct apron_pad *pad_below(
	struct island *island, const struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;

	if (aircraft->descent_pad != NULL && craft->landed != IN_AIR)
		return aircraft->descent_pad;
	return island_pad_taken(island, craft, craft_estimate(craft));
}

static void lift_off(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct apron_aircraft *twin = aircraft->twin;
	struct apron_pad *pad = twin->pad;

	story_add(apron, pad, twin, "%s takes off", twin->name);
	aircraft->watch.lifted_at = apron->now;
	twin->was_cleared_off =
		pad != NULL && watch_movement(island, aircraft, pad, false);
	if (pad != NULL)
		flyer_move(apron, twin, pad, false, true);
	twin->record.has_left_cleared = false; /* until its port's report */
	twin->phase = PHASE_CRUISING;
	twin->waited_ms = 0;
	/* An emergency outlasts a stop that the port has not heard. */
	const struct apron_booking *landing = island_landing(island, aircraft);
	twin->record.has_emergency &=
		landing != NULL && (landing->flags & RECORD_EMERGENCY) != 0;
	aircraft->is_forced = false;
	aircraft->crew.planned = aircraft->goal;
}

/* An aircraft that no port has placed on a pad, and whose position is on none,
 * may stand on each pad within the error of that position. That lasts until the
 * port has read a later report of the staff that the pad is empty. */
static void note_standing_beside(
	struct island *island, struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;
	time_ms now = island->apron.now;
	bool is_unplaced = craft->landed == ON_GROUND && craft->is_on &&
			   aircraft->watch.placed_at == 0 &&
			   island_pad_reported(island, craft) == NULL;

	for (size_t i = 0; i < ISLAND_PADS; i++) {
		struct apron_pad *pad = island_pad(island, i);
		time_ms *until = &aircraft->near_until[i];

		if (!is_unplaced || pad->index >= pad->port->pad_count ||
			spot_distance(craft_estimate(craft),
				island_pad_spot(pad)) >= BESIDE_M) {
			*until = 0;
			continue;
		}
		if (*until == 0 || craft->uptime_s <= 1 ||
			now < pad->port->awake_at)
			*until = APRON_NEVER;
		if (now < *until && pad->aircraft == NULL) {
			aircraft->claimed_at[i] = now;
			pad->device->blind_until = now + STATION_SETTLE_MS;
		}
	}
}

/* No port can tell a landing beside a pad from one on it with a GNSS error. It
 * judges by the first positions that it receives from the ground. */
static void note_landing_beside(
	struct island *island, struct island_aircraft *aircraft)
{
	struct spot estimate = craft_estimate(&aircraft->craft);
	time_ms now = island->apron.now;

	if (aircraft->craft.landed != ON_GROUND ||
		now > aircraft->unplaced_at + 2 * STATION_SETTLE_MS)
		return;
	if (aircraft->radios[RADIO_PORTS].flawed_at == now)
		aircraft->unplaced_at = now;

	for (size_t i = 0; i < ISLAND_PADS; i++) {
		const struct apron_pad *pad = island_pad(island, i);

		if (pad->index >= pad->port->pad_count ||
			spot_distance(estimate, island_pad_spot(pad)) >=
				BESIDE_M)
			continue;
		if (now < pad->port->awake_at)
			aircraft->unplaced_at = now;
		if (pad != aircraft->twin->pad) {
			island->needs_report[i] = true;
			aircraft->beside_until[i] = APRON_NEVER;
		}
	}
}

/* A position that is about to jump onto a pad puts the landing there, too. No
 * port can tell that from a GNSS error which ends at the touchdown. */
static struct apron_pad *pad_touched(
	struct island *island, const struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;
	struct apron_pad *pad = pad_below(island, aircraft);

	if (pad != NULL)
		return pad;
	pad = island_pad_near(
		island, spot_add(craft->place, 1, craft->gnss_error));
	return pad != NULL && pad->aircraft == NULL ? pad : NULL;
}

/* A port cannot measure a pad onto which a second aircraft comes down. */
static void blind_for_a_moment(const struct apron_pad *pad, time_ms now)
{
	pad->device->blind_until =
		latest(pad->device->blind_until, now + SECOND_MS);
}

static void touch_down(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct apron_tally *tally = &apron->tally;
	struct apron_aircraft *twin = aircraft->twin;
	struct apron_pad *pad = pad_touched(island, aircraft);
	bool is_planned = pad == aircraft->crew.planned;
	uint64_t *how = is_planned ? &tally->as_planned : &tally->in_field;

	story_add(apron, pad, twin, "%s lands%s", twin->name,
		pad != NULL ? "" : " in a field");
	if (pad != NULL) {
		if (!watch_movement(island, aircraft, pad, true))
			how = &tally->by_hand;
		else if (!is_planned)
			how = &tally->diverted;
		if (pad->aircraft != NULL)
			blind_for_a_moment(pad, apron->now);
		aircraft->carried_from = NULL;
		flyer_move(apron, twin, pad, true, true);
	} else if (!is_planned && aircraft->is_forced) {
		tally->forced_down++;
	}

	/* An aircraft that is down uses no other order to land. */
	for (size_t i = 0; i < ISLAND_PADS; i++)
		island_pad(island, i)->owed_until[twin->index] = 0;
	memset(aircraft->beside_until, 0, sizeof(aircraft->beside_until));
	aircraft->unplaced_at = apron->now;
	twin->phase = PHASE_IDLE;
	flyer_count_landing(apron, twin, how);
}

static void note_mode(struct island *island, struct island_aircraft *aircraft)
{
	static const char *const texts[CRAFT_MODES] = {"", "flies its mission",
		"holds", "returns", "flies its landing sequence",
		"lands where it is", "is steered", "is flown by hand"};
	const struct craft *craft = &aircraft->craft;

	if (craft->mode != aircraft->noted_mode && craft->is_armed)
		story_add(&island->apron, aircraft->goal, aircraft->twin,
			"%s %s%s, %.0f m away and %.0f m high",
			aircraft->twin->name, texts[craft->mode],
			craft->is_failsafe ? " in a failsafe" : "",
			spot_distance(craft->place, craft_destination(craft)),
			craft->height_m);
	aircraft->noted_mode = craft->mode;
}

static void trouble_group(const struct apron_pad *pad, time_ms now)
{
	for (size_t i = 0; i < pad->port->pad_count; i++) {
		if (pad->port->pads[i].group == pad->group)
			pad->port->pads[i].troubled_at = now;
	}
}

/* A port takes the start of an aircraft that was carried away for one from the
 * pad on which it has stood. After a touchdown with a GNSS error, that can also
 * be a neighbour: the staff's report for the true pad leaves only that one. */
static void note_carried_start(
	struct island *island, const struct island_aircraft *aircraft)
{
	if (aircraft->craft.landed != TAKEOFF || aircraft->carried_from == NULL)
		return;

	for (size_t i = 0; i < ISLAND_PADS; i++) {
		const struct apron_pad *pad = island_pad(island, i);

		if (pad == aircraft->carried_from ||
			island->apron.now < aircraft->beside_until[i])
			trouble_group(pad, island->apron.now);
	}
}

/* An aircraft that is above a pad without a clearance troubles the pad's group.
 * No aircraft lands on the edge of a pad. */
static void note_overhead(
	struct island *island, struct island_aircraft *aircraft)
{
	struct craft *craft = &aircraft->craft;
	struct apron_pad *pad = pad_below(island, aircraft);
	time_ms now = island->apron.now;

	if (pad == NULL || craft->landed == ON_GROUND)
		return;
	/* An order for this descent must still end: the port hears the other
	 * aircraft. */
	if (pad->aircraft != NULL && aircraft->descent_pad == pad &&
		apron_ordered(&island->apron, pad) != aircraft->twin)
		blind_for_a_moment(pad, now);
	if (craft->mode == CRAFT_LAND && craft->speed_m_s == 0 &&
		spot_length(craft->error) == 0)
		craft->place = island_pad_spot(pad);
	if (craft->mode == CRAFT_AUTO &&
		(craft->landed == TAKEOFF ||
			now < pad->bases[aircraft->twin->index][true]
					.cleared_until))
		return;
	trouble_group(pad, now);
}

/* An aircraft that breaks off its descent to a pad gives up that pad's order,
 * like one that goes around in apron/trouble.c. That includes an order which
 * the port renews before it has noticed. */
static void note_descent(
	struct island *island, struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;
	struct apron_pad *pad = aircraft->descent_pad;
	time_ms now = island->apron.now;

	if (pad != NULL && craft->landed == IN_AIR) {
		aircraft->broken_pad = pad;
		aircraft->broken_at = now;
	}
	if (aircraft->broken_pad != NULL && craft->landed == IN_AIR &&
		now <= aircraft->broken_at + STATION_SETTLE_MS)
		aircraft->broken_pad->owed_until[aircraft->twin->index] = 0;

	aircraft->descent_pad =
		craft->landed == LANDING ? pad_below(island, aircraft) : NULL;
	if (pad == NULL && aircraft->descent_pad != NULL)
		island_invite_mishap(island, aircraft, 10);
}

/* A disarmed aircraft cannot use an order that was stopped: its crew would have
 * to arm it against the port's word. */
static void note_disarmed(
	const struct island *island, const struct island_aircraft *aircraft)
{
	struct apron_pad *pad = aircraft->twin->pad;

	if (pad != NULL && !aircraft->craft.is_armed &&
		pad->device->order.until <= island->apron.now)
		pad->owed_until[aircraft->twin->index] = 0;
}

/* Somebody at the pad steers it off another aircraft, in the last moment. */
static void fly(struct island *island, struct island_aircraft *aircraft)
{
	struct craft *craft = &aircraft->craft;
	bool was_in_air = apron_is_in_air(aircraft->twin);
	bool comes_down = was_in_air && craft->height_m < VEER_M &&
			  (craft->landed == LANDING || craft->sink_m_s > 0);
	struct apron_pad *pad = comes_down ? pad_below(island, aircraft) : NULL;

	if (pad != NULL && pad->aircraft != NULL) {
		(void)watch_movement(island, aircraft, pad, true);
		crew_steer(island, aircraft, NULL);
		craft->height_m = VEER_M;
	}

	mishap_step_gnss(island, aircraft);
	craft_step(craft);
	note_disarmed(island, aircraft);
	note_carried_start(island, aircraft);
	note_overhead(island, aircraft);
	if (was_in_air && craft->landed == ON_GROUND)
		touch_down(island, aircraft);
	note_descent(island, aircraft);
	aircraft->goal = craft->landed == ON_GROUND
				 ? aircraft->twin->pad
				 : island_pad_taken(island, craft,
					   craft_destination(craft));
	note_mode(island, aircraft);
	if (!was_in_air && craft->landed != ON_GROUND)
		lift_off(island, aircraft);
	if (was_in_air && craft->mode == CRAFT_HOLD)
		aircraft->twin->waited_ms += SECOND_MS;
	aircraft->report_count = craft_report(craft, aircraft->reports);
}

/* ---- pads ---- */

/* True if the aircraft reports another place than the one at which it is, or
 * than the pad on which it stands. */
static bool is_misplaced(const struct island_aircraft *aircraft)
{
	const struct apron_pad *pad = aircraft->twin->pad;
	const struct craft *craft = &aircraft->craft;

	return spot_distance(craft_estimate(craft),
		       pad != NULL ? island_pad_spot(pad) : craft->place) >=
	       ISLAND_PAD_M;
}

/* Return the last time at which the ports lacked its true place. */
static time_ms unclear_at(const struct island_aircraft *aircraft)
{
	return latest(aircraft->radios[RADIO_PORTS].flawed_at,
		aircraft->gnss.misled_at);
}

/* A port has no sensor. So its pad is blind while it does not hear an aircraft
 * that is there, that it has last heard there, or that the ledger expects. A
 * wrong position near the pad does the same. */
static void note_silence(
	struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	const struct apron_booking *landing = island_landing(island, aircraft);
	struct apron_pad *here = aircraft->twin->pad != NULL
					 ? aircraft->twin->pad
					 : pad_below(island, aircraft);

	if (here != NULL && is_misplaced(aircraft))
		aircraft->gnss.misled_at = apron->now;
	bool is_received =
		apron->now > unclear_at(aircraft) + STATION_SETTLE_MS;

	if (landing != NULL)
		aircraft->twin->flight.landing = landing->id;
	if (here != NULL)
		aircraft->claimed_at[island_pad_number(here)] = apron->now;
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->aircraft == aircraft->twin &&
			(booking == landing || booking->asked != 0 ||
				booking->state >= RESERVATION_CLEARED))
			aircraft->claimed_at[island_pad_number(booking->pad)] =
				apron->now;
	}

	for (size_t i = 0; i < ISLAND_PADS && !is_received; i++) {
		if (apron->now >
			aircraft->claimed_at[i] + 3 * STATION_SETTLE_MS)
			continue;
		aircraft->claimed_at[i] = apron->now;
		island_pad(island, i)->device->blind_until =
			apron->now + SECOND_MS;
	}
}

/* A position on the ground may be wrong, and a flight elsewhere may be that of
 * another aircraft. So if a port has missed the movements of an aircraft, it
 * may keep each pad on which that may have been in doubt until the staff look.
 */
static void note_doubts(struct island *island, struct island_aircraft *aircraft)
{
	time_ms now = island->apron.now;

	for (size_t i = 0; i < ISLAND_PADS; i++) {
		const struct apron_pad *pad = island_pad(island, i);
		time_ms *until = &aircraft->doubt_until[i];
		time_ms missed_at =
			latest(aircraft->radios[RADIO_PORTS].flawed_at,
				pad->port->awake_at);

		if (pad->index >= pad->port->pad_count ||
			pad == aircraft->twin->pad) {
			*until = 0;
		} else if (now <= missed_at + STATION_SETTLE_MS) {
			if (now <= aircraft->claimed_at[i] + SECOND_MS)
				*until = APRON_NEVER;
		} else if (pad->aircraft == NULL &&
			   !station_is_unknown(
				   &pad->port->station, pad->index)) {
			*until = 0; /* telemetry has ended the doubt */
		}

		if (now < *until && now > missed_at && pad->aircraft == NULL)
			pad->device->blind_until = latest(
				pad->device->blind_until, now + SECOND_MS);
	}
}

/* True if the port cannot know yet that this pad has its aircraft. One or two
 * positions there, before a GNSS error, may be stray ones. */
static bool is_unnoticed(
	const struct island *island, const struct apron_pad *pad)
{
	const struct island_aircraft *aircraft =
		&island->aircraft[pad->aircraft->index];
	time_ms now = island->apron.now;

	return (pad->noticed_at >= now - SECOND_MS ||
		       aircraft->watch.placed_at == 0) &&
	       now <= latest(pad->port->awake_at, unclear_at(aircraft));
}

static void notice(struct island *island, struct apron_pad *pad)
{
	time_ms now = island->apron.now;
	size_t number = island_pad_number(pad);

	if (pad->aircraft == NULL || is_unnoticed(island, pad))
		pad->noticed_at = now;
	if (now <= island->report_due_at[number] && now < pad->port->awake_at)
		island->needs_report[number] = true;
	if (pad->aircraft == NULL && island->needs_report[number])
		pad->device->blind_until = now + STATION_SETTLE_MS;
}

/* The staff report an empty pad if an aircraft was carried off it, or if the
 * controller shows it as unknown. */
static void inspect(struct island *island, struct apron_pad *pad)
{
	struct apron *apron = &island->apron;
	time_ms *at = &island->inspect_at[island_pad_number(pad)];
	bool is_due =
		pad->aircraft == NULL &&
		(island->needs_report[island_pad_number(pad)] ||
			station_is_unknown(&pad->port->station, pad->index));

	for (size_t i = 0; i < island->aircraft_count; i++)
		is_due &= island->aircraft[i].goal != pad ||
			  island->aircraft[i].craft.mode == CRAFT_HOLD;

	if (!is_due) {
		*at = 0;
		return;
	}
	if (*at == 0)
		*at = apron_later(apron, 10, 30);
	if (apron->now < *at)
		return;

	struct op_vacated op = {view_text(pad->port->name),
		view_text(apron_pad_name(pad)), (uint64_t)apron->now,
		.by_person = 1};
	*at = apron_later(apron, 30, 40);
	LEDGER_SEND(apron, ledger_by_staff(apron, pad->port), OP_VACATED,
		op_vacated, &op);
}

/* ---- steps ---- */

static void tick(struct island *island)
{
	struct apron *apron = &island->apron;

	island->ticked_at = apron->now;
	mishap_step(island);
	for (size_t i = 0; i < island->aircraft_count; i++) {
		struct island_aircraft *aircraft = &island->aircraft[i];

		crew_step(island, aircraft);
		fly(island, aircraft);
		mishap_step_radios(island, aircraft);
		note_landing_beside(island, aircraft);
		note_standing_beside(island, aircraft);
		note_silence(island, aircraft);
		note_doubts(island, aircraft);
		watch_step(island, aircraft);
		watch_hold(island, aircraft);
		watch_wait(island, aircraft);
		laptop_tick(island, aircraft);
	}

	for (size_t i = 0; i < APRON_PORTS; i++) {
		struct apron_port *port = &apron->ports[i];

		station_on_pads(&port->station, apron->now);
		rules_check_view(apron, port);
		for (size_t k = 0; k < port->pad_count; k++) {
			notice(island, &port->pads[k]);
			inspect(island, &port->pads[k]);
			rules_check_orders(apron, &port->pads[k]);
			rules_check_records(apron, &port->pads[k]);
			rules_check_held(apron, &port->pads[k]);
		}
	}
}

static void step(struct island *island)
{
	struct apron *apron = &island->apron;
	time_ms next = earlier_of(
		apron_next_time(apron), island->ticked_at + SECOND_MS);

	for (size_t i = 0; i < island->aircraft_count; i++)
		next = earlier_of(next, island->aircraft[i].wallet.next_at);
	apron->now = latest(next, apron->now);

	apron_step_ledger(apron);
	if (apron->now >= island->ticked_at + SECOND_MS)
		tick(island);
	for (size_t i = 0; i < island->aircraft_count; i++) {
		if (apron->now >= island->aircraft[i].wallet.next_at)
			laptop_answer(island, &island->aircraft[i]);
	}
	apron_step_stations(apron);
}

struct apron_tally island_run(
	const struct apron_options *options, uint64_t seed)
{
	struct island *island = calloc(1, sizeof(*island));

	CHECK(island != NULL);
	island->apron.options = options;
	island->apron.seed = seed;
	build(island);
	while (apron_goes_on(&island->apron, island->apron.tally.missions))
		step(island);

	struct apron_tally tally = apron_finish(&island->apron);
	for (size_t i = 0; i < island->aircraft_count; i++)
		laptop_kill(&island->aircraft[i]);
	evaluator_free(&island->evaluator);
	free(island);
	return tally;
}
