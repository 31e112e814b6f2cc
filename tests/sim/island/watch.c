/* sim/island/watch.c -- see watch.h. */
#include "watch.h"

#include "base/check.h"
#include "sim/apron/ledger.h"
#include "sim/apron/rules.h"
#include "sim/apron/story.h"

enum {
	PLACED_S = 4,    /* a port needs these reports to place an aircraft */
	APPROACH_M = 30, /* an aircraft this near may be using the pad */
};

time_ms watch_informed_since(const struct island *island)
{
	const struct island_evaluator *evaluator = &island->evaluator;

	return latest(evaluator->lags_until,
		latest(evaluator->slow_until + 8 * SECOND_MS,
			evaluator->silent_until + 10 * SECOND_MS));
}

struct downtime watch_wallet_outage(
	const struct island *island, const struct island_aircraft *aircraft)
{
	const struct island_wallet *wallet = &aircraft->wallet;
	struct downtime outage = {EXCUSE_WALLET_DOWN,
		wallet->pilot == NULL ? island->apron.now : wallet->began_at};

	return outage_or(outage, EXCUSE_RADIO_DOWN,
		aircraft->radios[RADIO_WALLET].flawed_at);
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

static void check_green(struct island *island, struct island_aircraft *aircraft,
	time_ms lost_at)
{
	const struct island_watch *watch = &aircraft->watch;
	struct apron *apron = &island->apron;
	const struct apron_pad *pad = watch->green_pad;
	/* A clearance can begin and end between two steps. */
	time_ms cleared_at = latest(watch->cleared_at[island_pad_number(pad)]
						     [watch->is_green_to_land],
		basis_of(aircraft, pad, watch->is_green_to_land)->lost_at -
			SECOND_MS);
	struct downtime outage = {EXCUSE_RADIO_DOWN, lost_at + LIMIT_REPEAT_MS};

	if (watch_informed_since(island) > cleared_at)
		outage = outage_or(outage, EXCUSE_EVALUATOR_DOWN,
			cleared_at + LIMIT_SCREEN_STALE_MS);
	if (!is_cleared(island, aircraft, pad, watch->is_green_to_land) &&
		apron->now > cleared_at + LIMIT_SCREEN_MS)
		story_judge(apron, outage_excuse(outage, apron->now), 10, pad,
			aircraft->twin,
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
	if (apron->now > latest(aimed_at, aircraft->watch.steered_at) +
				 LIMIT_SCREEN_STALE_MS &&
		apron->now > aircraft->watch.hold.unread_until &&
		aircraft->goal != pad &&
		spot_distance(aircraft->craft.place, island_pad_spot(pad)) >
			near_m)
		story_fail(apron, 10, pad, aircraft->twin,
			"the screen of %s shows CLEARED for this pad, but it "
			"lands elsewhere",
			aircraft->twin->name);
}

/* ---- rules 2 and 4: movements ---- */

static void check_take_off(struct island *island,
	const struct island_aircraft *aircraft, const struct apron_pad *pad)
{
	struct apron *apron = &island->apron;
	struct downtime outage = watch_wallet_outage(island, aircraft);

	if (is_cleared(island, aircraft, pad, false))
		return;
	outage.until += LIMIT_WALLET_START_MS;
	outage = outage_or(
		outage, EXCUSE_EVALUATOR_DOWN, watch_informed_since(island));
	outage = outage_or(outage, EXCUSE_TOO_LATE,
		aircraft->watch.cleared_at[island_pad_number(pad)][false]);
	outage = outage_or(
		outage, EXCUSE_FLOWN_BY_HAND, aircraft->crew.switched_at);
	if (aircraft->craft.mode != CRAFT_AUTO &&
		aircraft->craft.mode != CRAFT_HOLD)
		outage = (struct downtime){aircraft->craft.is_failsafe
						   ? EXCUSE_FAILSAFE
						   : EXCUSE_FLOWN_BY_HAND,
			apron->now};
	story_judge(apron,
		outage_excuse(outage,
			apron->now - LIMIT_SCREEN_MS - LIMIT_COMMITTED_MS),
		4, pad, aircraft->twin, "%s takes off without a clearance",
		aircraft->twin->name);
}

/* Add the last loss of the aircraft's telemetry to an outage. */
static struct downtime telemetry_outage(
	const struct island_aircraft *aircraft, struct downtime outage)
{
	return outage_or(outage, EXCUSE_RADIO_DOWN,
		aircraft->radios[RADIO_PORTS].flawed_at);
}

static void check_landing(struct island *island,
	const struct island_aircraft *aircraft, const struct apron_pad *pad)
{
	struct apron *apron = &island->apron;

	if (!is_cleared(island, aircraft, pad, true)) {
		story_judge(apron, aircraft->watch.hold.cause, 2, pad,
			aircraft->twin, "%s comes down without a clearance%s",
			aircraft->twin->name,
			pad->aircraft != NULL  ? " on another aircraft"
			: pad->stopped_at != 0 ? " on a stopped pad"
					       : "");
		return;
	}
	if (pad->aircraft == NULL)
		return;

	const struct island_aircraft *other =
		&island->aircraft[pad->aircraft->index];
	struct downtime outage =
		outage_or(rules_landing_outage(apron, pad->port),
			EXCUSE_TOO_LATE, pad->device->changed_at);
	if (other->watch.placed_at == 0 ||
		other->watch.placed_at > apron->now - LIMIT_UNORDERED_MS)
		outage = telemetry_outage(other, outage);
	story_judge(apron,
		outage_excuse(outage,
			apron->now - LIMIT_UNORDERED_MS - LIMIT_FINAL_MS),
		2, pad, aircraft->twin, "%s comes down on %s, with a clearance",
		aircraft->twin->name, pad->aircraft->name);
}

bool watch_movement(struct island *island, struct island_aircraft *aircraft,
	struct apron_pad *pad, bool is_arrival)
{
	struct island_watch *watch = &aircraft->watch;
	const struct apron_basis *basis = basis_of(aircraft, pad, is_arrival);
	bool has_clearance = is_cleared(island, aircraft, pad, is_arrival);

	watch->green_pad = NULL;
	watch->movements[island_pad_number(pad)][is_arrival] =
		(struct island_movement){island->apron.now,
			has_clearance ? basis->cleared_until : 0,
			pad->device->order.until > basis->cleared_at};
	(is_arrival ? check_landing : check_take_off)(island, aircraft, pad);
	return has_clearance;
}

/* ---- rule 11: an aircraft leaves a pad by a flight, or by the staff's word */

/* Count the seconds in which a running port has received the aircraft from its
 * pad, or from the descent to it. A later error of its GNSS changes nothing. */
static void note_place(struct island *island, struct island_aircraft *aircraft)
{
	struct island_watch *watch = &aircraft->watch;
	struct apron_pad *pad = aircraft->twin->pad != NULL
					? aircraft->twin->pad
					: aircraft->descent_pad;
	time_ms now = island->apron.now;

	if (pad != watch->placed_pad ||
		(pad != NULL && pad->denied_at >= now - LIMIT_SCREEN_STALE_MS))
		watch->placed_at = watch->placed_s = 0;
	watch->placed_pad = pad;
	if (pad == NULL || watch->placed_at != 0)
		return;

	if (aircraft->radios[RADIO_PORTS].flawed_at == now ||
		now < pad->port->awake_at ||
		spot_distance(craft_estimate(&aircraft->craft),
			island_pad_spot(pad)) >= ISLAND_PAD_M)
		watch->placed_s = 0;
	else if (++watch->placed_s > PLACED_S)
		watch->placed_at = now;
}

/* The controller has signed an operation that needs an empty pad. */
static void check_empty(struct island *island, const struct apron_fact *fact,
	const struct apron_pad *pad, time_ms at, const char *what)
{
	if (pad->aircraft == NULL || pad->aircraft == fact->before.aircraft)
		return;

	const struct island_aircraft *aircraft =
		&island->aircraft[pad->aircraft->index];
	if (aircraft->watch.placed_at != 0 &&
		at > latest(aircraft->watch.placed_at,
			     pad->device->changed_at) &&
		spot_distance(aircraft->craft.place, island_pad_spot(pad)) <
			2 * ISLAND_PAD_M)
		story_fail(&island->apron, 11, pad, pad->aircraft,
			"the port %s, but %s stands on it", what,
			pad->aircraft->name);
}

/* Before a late report of a landing, `vacated` ends the stay before it. */
static void check_vacated(struct island *island, const struct apron_fact *fact)
{
	struct op_vacated op;

	bool is_read = op_vacated_decode(&op, fact->op->body) == ERR_OK;
	CHECK(is_read);
	const struct apron_pad *pad =
		apron_pad_named(&island->apron, op.port, op.pad);
	const struct apron_movement *last =
		&pad->movements[(pad->movement_count - 1) %
				APRON_MOVEMENTS_MAX];
	if (!last->by_air || last->is_reported)
		check_empty(island, fact, pad,
			earlier_of((time_ms)op.time, fact->letter->made_at),
			"reports the pad as empty");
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

		if (other->carried_from != NULL &&
			other->carried_from->port == pad->port &&
			other->craft.landed == TAKEOFF)
			return true;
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
		apron->now > aircraft->watch.rivalled_at + LIMIT_REASON_MS)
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

	/* A landing whose flight was ended holds no pad that it could give
	 * away. */
	if ((fact->before.flags & RECORD_PRESUMED) != 0)
		return;
	/* Its user's policy may move an aircraft that waits for its crew. */
	if (fact->op->kind == OP_GO_AROUND && aircraft->wallet.divert_ms != 0 &&
		aircraft->watch.paused_at >
			fact->letter->made_at - LIMIT_SCREEN_STALE_MS)
		return;
	if (pad != old && old == aircraft->goal && fact->letter->is_in_air &&
		aircraft->watch.aimed_at[island_pad_number(pad)] <
			fact->letter->made_at - LIMIT_SCREEN_STALE_MS &&
		aircraft->watch.aimed_since < fact->letter->made_at)
		story_fail(apron, 7, old, aircraft->twin,
			"the wallet gives away the pad to which %s flies",
			aircraft->twin->name);
}

/* A move can end the clearance that the aircraft is using. The wallet may do
 * that only to one that came too late for it to read, or that ends too soon. An
 * emergency on the same pad keeps the clearance, unless that pad is closed. */
static void check_own_clearance(struct island *island,
	const struct island_aircraft *aircraft, const struct apron_fact *fact)
{
	struct apron *apron = &island->apron;
	const struct apron_booking *before = &fact->before;
	time_ms made_at = fact->letter->made_at;

	if (before->state != RESERVATION_CLEARED ||
		before->movement != MOVEMENT_ARRIVAL ||
		before->pad != aircraft->goal)
		return;

	struct apron_booking after = ledger_read(apron, &before->id);
	if (after.pad != before->pad || (after.state == RESERVATION_CLEARED &&
						after.until == before->until))
		return;
	if (before->until < made_at + LIMIT_SHORT_MS)
		return;

	time_ms cleared_at = basis_of(aircraft, before->pad, true)->cleared_at;
	struct downtime outage = {EXCUSE_CROSSED, cleared_at};
	if (watch_informed_since(island) > cleared_at)
		outage = (struct downtime){EXCUSE_EVALUATOR_DOWN,
			cleared_at + LIMIT_SCREEN_STALE_MS / 2 -
				LIMIT_SCREEN_MS};
	story_judge(apron, outage_excuse(outage, made_at - LIMIT_SCREEN_MS), 7,
		before->pad, aircraft->twin,
		"the wallet of %s ends the clearance for its own pad",
		aircraft->twin->name);
}

static void check_pilot(struct island *island, struct island_aircraft *aircraft,
	const struct apron_fact *fact)
{
	struct apron *apron = &island->apron;
	const struct apron_letter *letter = fact->letter;
	uint64_t kind = fact->op->kind;

	if (kind == OP_GO_AROUND || kind == OP_DECLARE_EMERGENCY) {
		check_move(island, aircraft, fact);
		check_own_clearance(island, aircraft, fact);
	}
	if (kind == OP_END_FLIGHT && letter->is_in_air &&
		(fact->before.flags & RECORD_UNIDENTIFIED) == 0)
		story_fail(apron, 7, fact->before.pad, aircraft->twin,
			"the wallet ends the flight of %s in the air",
			aircraft->twin->name);
	if (kind == OP_RESERVE &&
		letter->made_at > aircraft->crew.wished_at + LIMIT_SCREEN_MS)
		story_fail(apron, 7, NULL, aircraft->twin,
			"the wallet books a flight that the crew of %s has not "
			"asked for",
			aircraft->twin->name);
}

/* ---- rule 9 ---- */

static enum excuse why_incursion(const struct island *island,
	const struct island_aircraft *aircraft, const struct apron_pad *pad,
	bool lands)
{
	const struct apron *apron = &island->apron;
	size_t number = island_pad_number(pad);
	const struct island_movement *moved =
		&aircraft->watch.movements[number][lands];

	/* A stop can be in a block from before the movement, which became final
	 * only after it. */
	if (apron->stalled_until >= moved->at &&
		(pad->stopped_at != 0 || pad->released_at >= moved->at))
		return EXCUSE_LEDGER_STALLED;
	if (pad->unlocked_at >= moved->at)
		return EXCUSE_STAFF_REPORT;
	if (lands && apron->now < moved->until)
		return EXCUSE_NONE;

	/* A port needs a few reports to notice a movement, and a silence. In a
	 * stall, a clearance is withdrawn long before that becomes final. */
	time_ms lasted_until = aircraft->watch.cleared_at[number][lands];
	if (pad->lock.aircraft == aircraft->twin && pad->lock.withdrawn != 0)
		lasted_until = earlier_of(lasted_until, pad->lock.withdrawn);
	if (lasted_until <= moved->at + 2 * LIMIT_SCREEN_MS)
		return EXCUSE_TOO_LATE;

	/* Such a port gives no order, and cannot know whether the movement came
	 * before a withdrawal. */
	struct downtime outage = outage_or(
		(struct downtime){EXCUSE_CONTROLLER_DOWN, pad->port->awake_at},
		EXCUSE_RADIO_DOWN, aircraft->radios[RADIO_PORTS].flawed_at);
	if (!moved->was_ordered)
		return outage_excuse(
			telemetry_outage(aircraft,
				rules_landing_outage(apron, pad->port)),
			moved->at - LIMIT_UNORDERED_MS);
	if (lasted_until + 2 * LIMIT_SCREEN_MS <
		earlier_of(moved->until, apron->now))
		return outage_excuse(
			outage, lasted_until - 2 * LIMIT_SCREEN_MS);
	return EXCUSE_NONE;
}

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
	const struct island_aircraft *aircraft = &island->aircraft[twin->index];

	/* After an outage, the report can be about the take-off before the stay
	 * from which the aircraft was carried away. */
	if (!lands && aircraft->carried_from == pad &&
		(time_ms)departed.time >= watch->movements[number][true].at) {
		story_fail(apron, 9, pad, twin,
			"%s has started elsewhere, but the ledger has "
			"its take-off from this pad",
			twin->name);
		return;
	}
	/* A movement without a clearance is an incursion, and so is one whose
	 * lock people or another aircraft have withdrawn. */
	time_ms disturbed_at = latest(lands ? watch->rivalled_at : 0,
		latest(pad->overruled_at, twin->overruled_at));
	if (moved->until == 0 || disturbed_at >= moved->at - LIMIT_SCREEN_MS ||
		(lands &&
			(twin->pad != pad || twin->stands_since != moved->at)))
		return;

	story_judge(apron, why_incursion(island, aircraft, pad, lands), 9, pad,
		twin, "the cleared %s of %s is recorded as an incursion",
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
	else if (kind == OP_VACATED)
		check_vacated(island, fact);
	else if (kind == OP_CLEAR && fact->before.movement == MOVEMENT_ARRIVAL)
		check_empty(island, fact, fact->before.pad, letter->made_at,
			"clears a landing on the pad");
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

/* An aircraft that stops in its descent has broken off the approach. One whose
 * pilot takes over, and goes on down, has not. */
static void note_break_off(
	struct island *island, struct island_aircraft *aircraft)
{
	struct island_watch *watch = &aircraft->watch;
	const struct craft *craft = &aircraft->craft;

	if (watch->was_landing && craft->landed == IN_AIR &&
		craft->sink_m_s <= 0)
		watch->rivalled_at = island->apron.now;
	watch->was_landing = craft->landed == LANDING ||
			     (watch->was_landing && craft->sink_m_s > 0);
}

void watch_step(struct island *island, struct island_aircraft *aircraft)
{
	const struct island_radio *radio = &aircraft->radios[RADIO_WALLET];
	struct island_watch *watch = &aircraft->watch;
	time_ms now = island->apron.now;

	note_clearances(island, aircraft);
	if (aircraft->twin->pad != NULL && aircraft->twin->pad->stopped_at != 0)
		watch->rivalled_at = now;
	if (aircraft->craft.mode == CRAFT_GUIDED ||
		aircraft->craft.mode == CRAFT_STICKS ||
		(aircraft->craft.mode == CRAFT_LAND &&
			watch->steered_at >= now - SECOND_MS))
		watch->steered_at = now;
	if (aircraft->craft.mode == CRAFT_HOLD || watch->steered_at == now)
		watch->paused_at = now;
	if (aircraft->craft.landed == IN_AIR)
		watch->level_at = now;
	note_break_off(island, aircraft);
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
	if (radio->received_at == now && now >= watch->hold.unread_until &&
		now != aircraft->crew.uploaded_at)
		watch->received_goal = aircraft->goal;
	if (aircraft->craft.mode == CRAFT_RETURN &&
		aircraft->craft.speed_m_s > 0)
		note_course(island, aircraft);
	if (watch->received_goal != NULL)
		watch->aimed_at[island_pad_number(watch->received_goal)] = now;
	/* A wallet may read a new mission sooner than it must. */
	if (radio->received_at == now && aircraft->goal != NULL)
		watch->aimed_at[island_pad_number(aircraft->goal)] = now;

	if (watch->green_pad != NULL &&
		watch->is_green_to_land == apron_is_in_air(aircraft->twin))
		check_green(island, aircraft, radio->flawed_at);
	note_place(island, aircraft);
}
