/* sim/island/crew.c -- see crew.h. */
#include "crew.h"

#include "laptop.h"
#include "sim/apron/ledger.h"
#include "sim/apron/plan.h"
#include "sim/apron/story.h"

enum {
	PATIENCE_S = 200, /* on the ground, without a clearance */
	FULL_PERCENT = 60,
	SIGHT_M = 250,
};

static void begin(struct island *island, struct island_crew *crew,
	enum crew_task task, time_ms low_s, time_ms high_s)
{
	crew->task = task;
	crew->since = island->apron.now;
	crew->until = apron_later(&island->apron, low_s, high_s);
}

static bool is_due(const struct island *island, time_ms *at)
{
	if (*at == 0 || island->apron.now < *at)
		return false;
	*at = 0;
	return true;
}

/* ---- missions ---- */

/* Most crews look at the timetable for a pad that is little used. */
static struct apron_pad *choose_pad(struct island *island, struct spot not_near)
{
	struct apron *apron = &island->apron;

	for (;;) {
		struct apron_pad *pad = apron_any_pad(apron, NULL);
		bool is_used = pad->aircraft != NULL;

		for (size_t i = 0; i < apron->booking_count; i++)
			is_used |= apron->bookings[i].pad == pad;
		if (spot_distance(island_pad_spot(pad), not_near) > SIGHT_M &&
			(!is_used || apron_chance(apron, 15)))
			return pad;
	}
}

static size_t write_leg(struct island *island, struct craft_item *out,
	struct spot from, struct spot to, bool has_sequence)
{
	struct apron *apron = &island->apron;
	double height_m = (double)apron_draw(apron, 15, 30);
	struct spot way = {(from.north + to.north) / 2,
		(from.east + to.east) / 2 + (double)apron_draw(apron, -60, 60)};
	size_t count = 0;

	if (spot_distance(from, to) < SIGHT_M)
		way.north -= 400;
	/* The wallet books again only for a mission that differs. */
	way.east += (double)(apron->tally.missions % 100) / 50;
	out[count++] = (struct craft_item){CRAFT_TAKE_OFF, from, height_m};
	out[count++] = (struct craft_item){CRAFT_WAYPOINT, way, height_m};
	if (has_sequence)
		out[count++] = (struct craft_item){CRAFT_LAND_START};
	out[count++] = (struct craft_item){CRAFT_LANDING, to};
	return count;
}

/* A mission goes to another port, to a field, or back to its own pad. A copter
 * may also deliver on a pad, and return. */
static void upload(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct craft *craft = &aircraft->craft;
	struct craft_item items[CRAFT_ITEMS_MAX];
	struct spot from = craft->place;
	struct spot to = island_pad_spot(choose_pad(island, from));
	time_ms kind = apron_draw(apron, aircraft->twin->pad ? 0 : 3, 9);
	bool has_stop = kind == 9 && !craft->is_plane;
	size_t count = 0;

	if (kind < 2)
		to = island_field_near(aircraft, to);
	else if (kind == 2)
		to = from;

	const struct apron_pad *pad = island_pad_at(island, to);
	story_add(apron, aircraft->twin->pad, aircraft->twin,
		"%s, a %s, gets a mission to %s %s%s", aircraft->twin->name,
		craft->is_plane ? "QuadPlane" : "copter",
		pad ? pad->port->name : "a",
		pad ? apron_pad_name(pad) : "field",
		has_stop ? " and back" : "");
	aircraft->crew.uploaded_at = apron->now;

	if (has_stop) {
		count = write_leg(island, items, from, to, false);
		items[count++] = (struct craft_item){
			CRAFT_DELAY, .seconds = (int)apron_draw(apron, 25, 40)};
		from = to;
		to = craft->place;
	}
	count += write_leg(island, items + count, from, to,
		!craft->is_plane && apron_chance(apron, 50));
	craft_upload(craft, items, count);
	craft_set_mode(craft, CRAFT_AUTO);
}

/* The current item keeps its number. Half of the new missions keep their pad.
 */
void crew_replan(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct craft *craft = &aircraft->craft;
	struct craft_item *landing = &craft->items[craft->item];

	while (landing->kind != CRAFT_LANDING)
		landing++;
	if (landing + 1 == craft->items + craft->item_count &&
		apron_chance(apron, 50))
		landing->place =
			island_pad_spot(choose_pad(island, craft->place));
	craft->items[1].height_m++;
	craft->has_new_mission = true;

	struct apron_pad *pad = island_pad_near(island, landing->place);
	story_add(apron, pad, aircraft->twin,
		"%s gets another mission in the air, to %s",
		aircraft->twin->name, pad != NULL ? "this pad" : "a field");
	aircraft->crew.planned = pad;
	aircraft->crew.uploaded_at = apron->now;
	if (craft->mode == CRAFT_HOLD)
		aircraft->crew.gives_back_at = apron_later(apron, 1, 20);
}

/* ---- on the ground ---- */

/* The staff keep people off a pad that has a clearance, or a landing in sight.
 * Sometimes they overlook a later slot. */
static bool may_enter(struct island *island, const struct apron_pad *pad)
{
	struct apron *apron = &island->apron;

	for (size_t i = 0; i < island->aircraft_count; i++) {
		const struct island_aircraft *other = &island->aircraft[i];

		if (other->goal == pad && other->craft.is_armed &&
			spot_distance(other->craft.place,
				island_pad_spot(pad)) < SIGHT_M)
			return false;
	}
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->pad == pad &&
			(booking->state != RESERVATION_CONFIRMED ||
				booking->asked != 0 || apron->is_quiet ||
				apron_chance(apron, 80)))
			return false;
	}
	return pad->aircraft == NULL && apron->now > pad->device->order.until &&
	       apron->now > pad->device->changed_at + 10 * SECOND_MS &&
	       island->inspect_at[island_pad_number(pad)] == 0;
}

static void step_resting(
	struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct apron_pad *pad = apron_any_pad(apron, NULL);
	struct spot spot = island_pad_spot(pad);
	bool is_from_field = apron_chance(apron, 8);

	begin(island, &aircraft->crew, CREW_RESTING, 3, 10);
	if (!plan_tidy(apron, aircraft->twin) ||
		apron->now < aircraft->radios[RADIO_PORTS].gap_until ||
		(!is_from_field && !may_enter(island, pad)))
		return;

	aircraft->craft.has_rally = apron_chance(apron, 50);
	aircraft->craft.rally = island_pad_spot(apron_any_pad(apron, NULL));
	craft_boot(&aircraft->craft);
	island_carry(island, aircraft,
		is_from_field ? island_field_near(aircraft, spot) : spot);
	if (!is_from_field && !apron->is_quiet && apron_chance(apron, 10))
		begin(island, &aircraft->crew, CREW_PARKING, 20, 120);
	else
		begin(island, &aircraft->crew, CREW_PREPARING, 4, 8);
}

static void step_parking(
	struct island *island, struct island_aircraft *aircraft)
{
	begin(island, &aircraft->crew,
		apron_chance(&island->apron, 70) ? CREW_PREPARING
						 : CREW_LEAVING,
		0, 0);
}

static void step_preparing(
	struct island *island, struct island_aircraft *aircraft)
{
	struct island_crew *crew = &aircraft->crew;

	/* An aircraft that has come down beside its pad is put onto it. */
	if (aircraft->twin->pad != NULL)
		aircraft->craft.place = island_pad_spot(aircraft->twin->pad);

	crew->has_wish = true;
	if (!aircraft->craft.is_on) {
		story_add(&island->apron, NULL, aircraft->twin,
			"%s has a new battery", aircraft->twin->name);
		craft_boot(&aircraft->craft);
		begin(island, crew, CREW_PREPARING, 1, 5);
		return;
	}
	if (aircraft->radios[RADIO_WALLET].is_deaf)
		return;

	upload(island, aircraft);
	if (aircraft->wallet.pilot == NULL)
		laptop_start(island, aircraft);
	crew->arms_at = crew->asks_at = crew->books_at = crew->restarts_at = 0;
	begin(island, crew, CREW_WAITING, PATIENCE_S, PATIENCE_S + 30);
}

static void leave(struct island *island, struct island_aircraft *aircraft)
{
	laptop_signal(island, aircraft);
	aircraft->crew.restarts_at = 0;
	begin(island, &aircraft->crew, CREW_LEAVING, 1, 3);
}

static void give_up(struct island *island, struct island_aircraft *aircraft)
{
	story_add(&island->apron, aircraft->twin->pad, aircraft->twin,
		"the crew of %s gives up", aircraft->twin->name);
	island->apron.tally.given_up++;
	aircraft->craft.is_armed = false;
	leave(island, aircraft);
}

static void step_waiting(
	struct island *island, struct island_aircraft *aircraft)
{
	struct island_crew *crew = &aircraft->crew;

	/* After a gap, the crew waits for a new text. */
	if (island->apron.now < aircraft->radios[RADIO_WALLET].gap_until) {
		if (aircraft->twin->pad != NULL)
			crew->arms_at = 0;
		return;
	}

	/* Selecting the mission mode again asks for a new booking. */
	if (is_due(island, &crew->books_at)) {
		bool is_auto = aircraft->craft.mode == CRAFT_AUTO;

		craft_set_mode(
			&aircraft->craft, is_auto ? CRAFT_MANUAL : CRAFT_AUTO);
		crew->books_at =
			is_auto ? apron_later(&island->apron, 8, 10) : 0;
	}

	if (is_due(island, &crew->arms_at)) {
		story_add(&island->apron, aircraft->twin->pad, aircraft->twin,
			"%s is armed", aircraft->twin->name);
		craft_set_mode(&aircraft->craft, CRAFT_AUTO);
		craft_arm(&aircraft->craft);
		crew->takes_over_at = crew->resumes_at = crew->books_at = 0;
		crew->gives_back_at = 0;
		crew->is_distracted = apron_chance(&island->apron, 20);
		begin(island, crew, CREW_FLYING, PATIENCE_S, PATIENCE_S);
	} else if (island->apron.now >= crew->until) {
		give_up(island, aircraft);
	}
}

/* True if the ledger waits for the port's report about the aircraft. */
static bool awaits_report(
	const struct island *island, const struct island_aircraft *aircraft)
{
	const struct apron *apron = &island->apron;

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->aircraft == aircraft->twin &&
			(booking->state == RESERVATION_CLEARED ||
				(booking->flags & RECORD_AIRBORNE) != 0))
			return apron->now <
			       aircraft->crew.since + PATIENCE_S * SECOND_MS;
	}
	return false;
}

static void step_unloading(
	struct island *island, struct island_aircraft *aircraft)
{
	struct craft *craft = &aircraft->craft;

	bool is_busy = aircraft->wallet.pilot != NULL &&
		       aircraft->crew.books_at == 0 &&
		       !aircraft->crew.has_wish &&
		       island->apron.now <
			       aircraft->crew.since + PATIENCE_S * SECOND_MS;

	/* The crew waits until the wallet has ended the mission. */
	if (is_busy || awaits_report(island, aircraft))
		return;
	if (aircraft->twin->pad == NULL || apron_chance(&island->apron, 35) ||
		island_landing(island, aircraft) != NULL) {
		leave(island, aircraft);
	} else if (craft->is_failsafe ||
		   craft_battery_percent(craft) < FULL_PERCENT) {
		craft->is_on = false;
		begin(island, &aircraft->crew, CREW_PREPARING, 8, 25);
	} else {
		begin(island, &aircraft->crew, CREW_PREPARING, 0, 0);
	}
}

/* The staff then report the empty pad, also if the aircraft is switched on. */
static void step_leaving(
	struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct craft *craft = &aircraft->craft;

	laptop_kill(aircraft);
	if (aircraft->twin->pad == NULL) {
		craft->is_on = aircraft->crew.has_wish = false;
		begin(island, &aircraft->crew, CREW_RESTING, 1, 5);
	} else if (!awaits_report(island, aircraft)) {
		craft->is_on = apron_chance(apron, 80);
		island_carry(island, aircraft,
			island_field_near(aircraft, craft->place));
		begin(island, &aircraft->crew, CREW_LEAVING, 5, 8);
	}
}

/* ---- the flight ---- */

static void choose_mode(struct island *island, struct island_aircraft *aircraft,
	enum craft_mode mode)
{
	aircraft->crew.switched_at = island->apron.now;
	aircraft->crew.gives_back_at = 0;
	aircraft->craft.hovers = aircraft->craft.lands_by_hand = false;
	craft_set_mode(&aircraft->craft, mode);
}

void crew_interrupt(struct island *island, struct island_aircraft *aircraft,
	enum craft_mode mode, time_ms seconds)
{
	choose_mode(island, aircraft, mode);
	aircraft->crew.gives_back_at = island->apron.now + seconds * SECOND_MS;
}

void crew_steer(struct island *island, struct island_aircraft *aircraft,
	const struct apron_pad *pad)
{
	struct craft *craft = &aircraft->craft;
	bool is_by_hand = apron_chance(&island->apron, 40);

	story_add(&island->apron, pad, aircraft->twin,
		"the crew of %s takes over, for %s", aircraft->twin->name,
		pad != NULL ? "this pad" : "a field");
	choose_mode(island, aircraft, is_by_hand ? CRAFT_STICKS : CRAFT_GUIDED);
	craft->lands_by_hand = is_by_hand;
	craft->target = pad != NULL ? island_pad_spot(pad)
				    : island_field_near(aircraft, craft->place);
}

/* Do `perch-wallet request` for the aircraft's next reservation. */
static void ask_again(struct apron *apron, struct apron_aircraft *twin)
{
	const struct apron_booking *next = NULL;

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->aircraft == twin &&
			booking->state == RESERVATION_CONFIRMED &&
			(booking->movement == MOVEMENT_ARRIVAL) ==
				apron_is_in_air(twin) &&
			(next == NULL || booking->start < next->start))
			next = booking;
	}
	if (next == NULL)
		return;

	struct op_request_clearance op = {next->id,
		apron_is_in_air(twin) ? MOVEMENT_ARRIVAL : MOVEMENT_DEPARTURE,
		APRON_NAMES(next->pad), next->version};
	LEDGER_SEND(apron, ledger_by_pilot(apron, twin), OP_REQUEST_CLEARANCE,
		op_request_clearance, &op);
}

static void step_flying(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct island_crew *crew = &aircraft->crew;
	struct craft *craft = &aircraft->craft;

	if (!craft->is_armed) {
		apron->tally.missions++;
		/* Starting a wallet is a sign, unless that has seen the flight.
		 */
		crew->has_wish = aircraft->watch.linked_ms < 10 * SECOND_MS;
		crew->restarts_at = 0;
		begin(island, crew, CREW_UNLOADING, 8,
			apron_chance(apron, 5) ? 240 : 25);
		return;
	}
	if (craft->landed != ON_GROUND)
		crew->until = apron->now + PATIENCE_S * SECOND_MS;
	if (apron->now >= crew->until)
		give_up(island, aircraft);
	if (aircraft->radios[RADIO_WALLET].is_deaf)
		return;

	if (is_due(island, &crew->takes_over_at) && craft->landed != ON_GROUND)
		crew_steer(island, aircraft, crew->named_pad);

	/* The wallet ends only a hold of its own that nobody has touched. */
	bool is_cleared =
		is_due(island, &crew->resumes_at) && craft->mode == CRAFT_HOLD;
	bool gives_back = is_due(island, &crew->gives_back_at) &&
			  craft->landed == IN_AIR && !craft->is_failsafe;
	if (is_cleared || gives_back) {
		story_add(apron, NULL, aircraft->twin,
			"the crew of %s resumes the mission",
			aircraft->twin->name);
		choose_mode(island, aircraft, CRAFT_AUTO);
	}
}

void crew_step(struct island *island, struct island_aircraft *aircraft)
{
	static void (*const steps[])(
		struct island *, struct island_aircraft *) = {
		[CREW_RESTING] = step_resting,
		[CREW_PARKING] = step_parking,
		[CREW_PREPARING] = step_preparing,
		[CREW_WAITING] = step_waiting,
		[CREW_FLYING] = step_flying,
		[CREW_UNLOADING] = step_unloading,
		[CREW_LEAVING] = step_leaving,
	};
	struct island_crew *crew = &aircraft->crew;
	bool is_at_screen =
		crew->task == CREW_WAITING || crew->task == CREW_FLYING;

	if (is_due(island, &crew->restarts_at))
		laptop_start(island, aircraft);
	if (is_due(island, &crew->asks_at) && is_at_screen)
		ask_again(&island->apron, aircraft->twin);
	if (is_at_screen || island->apron.now >= crew->until)
		steps[crew->task](island, aircraft);
	if (crew->has_wish)
		crew->wished_at = island->apron.now;
}
