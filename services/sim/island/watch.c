/* sim/island/watch.c -- see watch.h. */
#include "watch.h"

#include "base/check.h"
#include "sim/apron/ledger.h"
#include "sim/apron/rules.h"
#include "sim/apron/story.h"

enum {
	NEWS_MS = 3 * SECOND_MS,    /* from a block to the screen */
	STALE_MS = 15 * SECOND_MS,  /* the same, if the evaluator has trouble */
	REPEAT_MS = 25 * SECOND_MS, /* a lost warning comes again */
	BOOT_MS = 10 * SECOND_MS,   /* a wallet reads mission and parameters */
	CHANCES_MAX = 6,
	HOLD_M = 30,     /* a hold begins at least this far from the pad */
	TOO_LOW_M = 6,   /* no descent is stopped below this */
	APPROACH_M = 30, /* an aircraft this near may be using the pad */
	REASON_MS = 45 * SECOND_MS,
};

time_ms watch_informed_since(const struct island *island)
{
	const struct island_evaluator *evaluator = &island->evaluator;

	return latest(evaluator->lags_until,
		latest(evaluator->slow_until + 8 * SECOND_MS,
			evaluator->silent_until + 10 * SECOND_MS));
}

static const struct apron_basis *basis_of(
	const struct island_aircraft *aircraft, const struct apron_pad *pad,
	bool is_arrival)
{
	return &pad->bases[aircraft->twin->index][is_arrival];
}

static bool is_cleared(const struct island *island,
	const struct island_aircraft *aircraft, const struct apron_pad *pad,
	bool is_arrival)
{
	return island->apron.now <
	       basis_of(aircraft, pad, is_arrival)->cleared_until;
}

/* ---- rule 10: the screen ---- */

static void check_green(
	struct island *island, struct island_aircraft *aircraft, time_ms since)
{
	const struct island_watch *watch = &aircraft->watch;
	struct apron *apron = &island->apron;
	const struct apron_pad *pad = watch->green_pad;
	time_ms cleared_at = watch->cleared_at[island_pad_number(pad)]
					      [watch->is_green_to_land];
	time_ms delay =
		watch_informed_since(island) > cleared_at ? STALE_MS : NEWS_MS;

	if (!is_cleared(island, aircraft, pad, watch->is_green_to_land) &&
		apron->now > latest(cleared_at + delay, since))
		story_fail(apron, 10, pad, aircraft->twin,
			"the screen of %s shows CLEARED, but the ledger has no "
			"clearance",
			aircraft->twin->name);
}

void watch_green(struct island *island, struct island_aircraft *aircraft,
	struct apron_pad *pad, bool is_to_land)
{
	CHECK(pad != NULL);
	aircraft->watch.green_pad = pad;
	aircraft->watch.is_green_to_land = is_to_land;
	check_green(island, aircraft, 0);
}

void watch_course(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	const struct apron_pad *pad = aircraft->watch.green_pad;

	/* A return can end on any pad that it passes. A held mission goes on to
	 * its own. */
	double near_m = aircraft->craft.mode == CRAFT_HOLD
				? -1
				: APPROACH_M + 6 * aircraft->craft.speed_m_s *
						       (aircraft->craft.mode ==
							       CRAFT_RETURN);

	/* Nobody can know where the crew steers. */
	time_ms aimed_at = aircraft->watch.aimed_at[island_pad_number(pad)];
	if (!aircraft->crew.has_steered && apron->now > aimed_at + STALE_MS &&
		aircraft->goal != pad &&
		spot_distance(aircraft->craft.place, island_pad_spot(pad)) >
			near_m)
		story_fail(apron, 10, pad, aircraft->twin,
			"the screen of %s shows CLEARED for this pad, but it "
			"lands elsewhere",
			aircraft->twin->name);
}

/* ---- rules 2 and 4: holds ---- */

/* True if the wallet has all that it needs to stop the mission now. */
static bool can_hold(
	const struct island *island, const struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;

	return aircraft->wallet.pilot != NULL &&
	       aircraft->watch.linked_ms > BOOT_MS &&
	       aircraft->radios[RADIO_WALLET].received_at ==
		       island->apron.now &&
	       craft->mode == CRAFT_AUTO && craft->is_armed &&
	       !aircraft->crew.has_steered &&
	       craft_battery_percent(craft) > CRAFT_LOW_PERCENT;
}

/* A clearance also covers the rest of a descent that it has begun, and one
 * whose end the evaluator hides. */
static bool must_hold(
	const struct island *island, const struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;
	const struct island_watch *watch = &aircraft->watch;
	const struct apron_pad *pad = aircraft->goal;
	time_ms now = island->apron.now;

	if (pad == NULL || craft->items[craft->item].kind != CRAFT_LANDING ||
		craft->height_m < TOO_LOW_M ||
		spot_distance(craft->place, island_pad_spot(pad)) >
			HOLD_M + 4 * craft->cruise_m_s)
		return false;

	time_ms cleared_at = watch->cleared_at[island_pad_number(pad)][true];
	if (craft->landed == LANDING &&
		cleared_at > watch->level_at - NEWS_MS &&
		watch->cleared_until <= cleared_at + NEWS_MS)
		return false;
	return now > cleared_at + NEWS_MS &&
	       now > earlier_of(watch->cleared_until + MINUTE_MS,
			     watch_informed_since(island) + NEWS_MS);
}

static void check_hold(struct island *island, struct island_aircraft *aircraft)
{
	struct island_watch *watch = &aircraft->watch;

	if (!must_hold(island, aircraft) || aircraft->craft.mode != CRAFT_AUTO)
		watch->chances = 0;
	else if (can_hold(island, aircraft) && ++watch->chances > CHANCES_MAX &&
		 island->apron.now > watch->warned_at + REPEAT_MS)
		story_fail(&island->apron, 2, aircraft->goal, aircraft->twin,
			"%s comes to land without a clearance%s, and is not "
			"held",
			aircraft->twin->name,
			aircraft->goal->aircraft ? " on another aircraft" : "");
}

/* True if nothing has kept the wallet from protecting the aircraft since then.
 */
static bool was_protected(const struct island *island,
	const struct island_aircraft *aircraft, time_ms since)
{
	return can_hold(island, aircraft) &&
	       latest(aircraft->wallet.began_at,
		       aircraft->radios[RADIO_WALLET].flawed_at) +
			       BOOT_MS <
		       since;
}

bool watch_movement(struct island *island, struct island_aircraft *aircraft,
	struct apron_pad *pad, bool is_arrival)
{
	struct apron *apron = &island->apron;
	struct apron_aircraft *twin = aircraft->twin;
	struct island_watch *watch = &aircraft->watch;
	time_ms cleared_at =
		watch->cleared_at[island_pad_number(pad)][is_arrival];
	const struct apron_basis *basis = basis_of(aircraft, pad, is_arrival);
	bool has_clearance = is_cleared(island, aircraft, pad, is_arrival);
	/* From then on, the movement could not be stopped any more. */
	time_ms bound_at = is_arrival ? watch->level_at - 30 * SECOND_MS
				      : apron->now - 10 * SECOND_MS;

	watch->green_pad = NULL;
	watch->movements[island_pad_number(pad)][is_arrival] =
		(struct island_movement){apron->now,
			has_clearance ? basis->cleared_until : 0,
			pad->device->order.until > basis->cleared_at};
	if (latest(cleared_at, watch_informed_since(island)) < bound_at &&
		!has_clearance && was_protected(island, aircraft, bound_at))
		story_fail(apron, is_arrival ? 2 : 4, pad, twin,
			"%s %s as planned, without a clearance", twin->name,
			is_arrival ? "lands" : "takes off");

	/* The port must have heard the other aircraft there. */
	if (is_arrival && has_clearance && pad->aircraft != NULL &&
		apron->now > latest(pad->noticed_at,
				     rules_healthy_since(apron, pad->port)) +
				     STALE_MS)
		story_fail(apron, 2, pad, twin,
			"%s comes down on %s, with a clearance", twin->name,
			pad->aircraft->name);
	return has_clearance;
}

/* ---- rule 7 ---- */

/* True if a port has a reason to end this aircraft's landing on its pad. Its
 * own silence is none. */
static bool is_contested(const struct island *island,
	const struct island_aircraft *aircraft, const struct apron_pad *pad)
{
	const struct apron *apron = &island->apron;

	for (size_t i = 0; i < island->aircraft_count; i++) {
		const struct island_aircraft *other = &island->aircraft[i];
		const struct apron_booking *landing =
			island_landing(island, other);

		if (other != aircraft &&
			((landing != NULL && landing->pad->port == pad->port &&
				 landing->start <= apron->now) ||
				spot_distance(other->craft.place,
					island_pad_spot(pad)) < 2 * APPROACH_M))
			return true;
	}
	return pad->stopped_at != 0 || aircraft->goal != pad ||
	       aircraft->craft.mode == CRAFT_HOLD ||
	       rules_is_closed(apron, pad, apron->now + LOOKOUT_LANDING_MS) ||
	       apron->now < rules_healthy_since(apron, pad->port);
}

static void check_withdrawal(struct island *island,
	struct island_aircraft *aircraft, const struct apron_booking *before)
{
	struct apron *apron = &island->apron;

	/* By rule 10, a clearance that has got no order is withdrawn. */
	if (before->state == RESERVATION_CLEARED &&
		before->pad->device->order.until >
			basis_of(aircraft, before->pad, true)->cleared_at &&
		before->movement == MOVEMENT_ARRIVAL &&
		!is_contested(island, aircraft, before->pad) &&
		apron->now > aircraft->watch.rivalled_at + REASON_MS)
		story_fail(apron, 7, before->pad, aircraft->twin,
			"the port takes the clearance of %s, which is landing "
			"there",
			aircraft->twin->name);
}

static void check_move(struct island *island, struct island_aircraft *aircraft,
	const struct apron_fact *fact)
{
	struct apron *apron = &island->apron;
	const struct apron_pad *old = fact->before.pad;
	const struct apron_pad *pad = ledger_read(apron, &fact->before.id).pad;

	/* Its user's policy may move an aircraft that waits for its crew. */
	if (fact->op->kind == OP_GO_AROUND && aircraft->wallet.divert_ms != 0 &&
		aircraft->watch.paused_at > fact->letter->made_at - STALE_MS)
		return;
	if (pad != old && old == aircraft->goal && fact->letter->is_in_air &&
		aircraft->watch.aimed_at[island_pad_number(pad)] <
			fact->letter->made_at - STALE_MS &&
		aircraft->watch.aimed_since < fact->letter->made_at)
		story_fail(apron, 7, old, aircraft->twin,
			"the wallet gives away the pad to which %s flies",
			aircraft->twin->name);
}

static void check_pilot(struct island *island, struct island_aircraft *aircraft,
	const struct apron_fact *fact)
{
	struct apron *apron = &island->apron;
	const struct apron_letter *letter = fact->letter;
	uint64_t kind = fact->op->kind;

	if (kind == OP_GO_AROUND || kind == OP_DECLARE_EMERGENCY)
		check_move(island, aircraft, fact);
	if (kind == OP_END_FLIGHT && letter->is_in_air &&
		(fact->before.flags & RECORD_UNIDENTIFIED) == 0)
		story_fail(apron, 7, fact->before.pad, aircraft->twin,
			"the wallet ends the flight of %s in the air",
			aircraft->twin->name);
	if (kind == OP_RESERVE &&
		letter->made_at > aircraft->crew.wished_at + NEWS_MS)
		story_fail(apron, 7, NULL, aircraft->twin,
			"the wallet books a flight that the crew of %s has not "
			"asked for",
			aircraft->twin->name);
}

/* ---- rule 9 ---- */

/* This also holds for a movement that the port has not heard. People can have
 * closed the pad, or ended its lock, before the report. */
static void check_report(struct island *island, const struct apron_fact *fact)
{
	struct apron *apron = &island->apron;
	struct detail_fact detail;
	struct op_landed op = {0};
	struct op_departed departed;
	bool lands = fact->op->kind == OP_LANDED;

	bool is_read =
		(lands ? op_landed_decode(&op, fact->op->body)
		       : op_departed_decode(&departed, fact->op->body)) ==
			ERR_OK &&
		detail_fact_decode(&detail, fact->receipt->details) == ERR_OK;
	CHECK(is_read);
	const struct apron_pad *pad =
		apron_pad_named(apron, detail.port, detail.pad);
	const struct apron_aircraft *twin = apron_aircraft_named(
		apron, lands ? op.aircraft : departed.aircraft);
	if (twin == NULL || !detail.incursion)
		return;

	const struct island_watch *watch = &island->aircraft[twin->index].watch;
	size_t number = island_pad_number(pad);
	const struct island_movement *moved = &watch->movements[number][lands];
	time_ms disturbed_at = latest(lands ? watch->rivalled_at : 0,
		latest(pad->overruled_at, twin->overruled_at));

	/* A stop can be in a block from before the movement, which became final
	 * only after it. */
	bool was_stopped_unseen =
		apron->stalled_until >= moved->at &&
		(pad->stopped_at != 0 || pad->released_at >= moved->at);

	apron->tally.incursions++;
	if (moved->until == 0 || was_stopped_unseen ||
		pad->unlocked_at >= moved->at ||
		disturbed_at >= moved->at - NEWS_MS ||
		(lands &&
			(twin->pad != pad || twin->stands_since != moved->at)))
		return;

	/* A port needs a few reports to notice a movement, and a silence. In a
	 * stall, a clearance is withdrawn long before that becomes final. */
	time_ms lasted_until = watch->cleared_at[number][lands];
	if (pad->lock.aircraft == twin && pad->lock.withdrawn != 0)
		lasted_until = earlier_of(lasted_until, pad->lock.withdrawn);
	bool has_lasted = lasted_until > moved->at + 2 * NEWS_MS;
	if ((lands && apron->now < moved->until) ||
		(moved->was_ordered && has_lasted))
		story_fail(apron, 9, pad, twin,
			"the cleared %s of %s is recorded as an incursion",
			lands ? "landing" : "take-off", twin->name);
}

/* ---- entry points ---- */

void watch_op(struct island *island, const struct apron_fact *fact)
{
	const struct apron_letter *letter = fact->letter;
	uint64_t kind = fact->op->kind;

	if (letter->by == BY_PILOT && letter->aircraft->index < ISLAND_AIRCRAFT)
		check_pilot(island, &island->aircraft[letter->aircraft->index],
			fact);
	if (letter->by != BY_CONTROLLER)
		return;

	if (kind == OP_LANDED || kind == OP_DEPARTED)
		check_report(island, fact);
	else if (kind == OP_REVOKE)
		check_withdrawal(island,
			&island->aircraft[fact->before.aircraft->index],
			&fact->before);
}

static void note_clearances(
	struct island *island, struct island_aircraft *aircraft)
{
	struct island_watch *watch = &aircraft->watch;
	const struct apron *apron = &island->apron;

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];
		bool is_arrival = booking->movement == MOVEMENT_ARRIVAL;

		if (booking->aircraft != aircraft->twin ||
			booking->state != RESERVATION_CLEARED ||
			booking->until <= apron->now)
			continue;
		watch->cleared_at[island_pad_number(booking->pad)][is_arrival] =
			apron->now;
		if (is_arrival)
			watch->cleared_until = booking->until;
		if (is_arrival && is_contested(island, aircraft, booking->pad))
			watch->rivalled_at = apron->now;
		if (is_arrival && aircraft->goal != booking->pad)
			aircraft->twin->troubled_at = apron->now;
	}
}

/* Nothing shows at which of two pads in a line a return ends. */
static void note_course(struct island *island, struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;

	for (size_t i = 0; i < ISLAND_PADS; i++) {
		struct spot to = island_pad_spot(island_pad(island, i));
		double ahead_m =
			(to.north - craft->place.north) * craft->heading.north +
			(to.east - craft->place.east) * craft->heading.east;

		if (ahead_m >
			0.98 * spot_distance(craft->place, to)) /* 11 degrees */
			aircraft->watch.aimed_at[i] = island->apron.now;
	}
}

void watch_step(struct island *island, struct island_aircraft *aircraft)
{
	const struct island_radio *radio = &aircraft->radios[RADIO_WALLET];
	struct island_watch *watch = &aircraft->watch;
	time_ms now = island->apron.now;

	note_clearances(island, aircraft);
	if (aircraft->twin->pad != NULL && aircraft->twin->pad->stopped_at != 0)
		watch->rivalled_at = now;
	if (aircraft->craft.mode == CRAFT_HOLD ||
		aircraft->craft.mode == CRAFT_GUIDED)
		watch->paused_at = now;
	if (aircraft->craft.landed == IN_AIR)
		watch->level_at = now;
	if (aircraft->wallet.pilot == NULL)
		watch->linked_ms = 0;
	else if (radio->flawed_at != now)
		watch->linked_ms += SECOND_MS;

	if (aircraft->craft.landed == TAKEOFF || aircraft->wallet.pilot == NULL)
		watch->was_seen_flying = false;
	else if (aircraft->craft.landed != ON_GROUND &&
		 radio->received_at == now)
		watch->was_seen_flying = true;

	if (watch->received_goal != aircraft->goal)
		watch->aimed_since = now;
	if (radio->received_at == now)
		watch->received_goal = aircraft->goal;
	if (aircraft->craft.mode == CRAFT_RETURN &&
		aircraft->craft.speed_m_s > 0)
		note_course(island, aircraft);
	if (watch->received_goal != NULL)
		watch->aimed_at[island_pad_number(watch->received_goal)] = now;

	if (watch->green_pad != NULL &&
		watch->is_green_to_land == apron_is_in_air(aircraft->twin))
		check_green(island, aircraft, radio->flawed_at + REPEAT_MS);
	check_hold(island, aircraft);
}
