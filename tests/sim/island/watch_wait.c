/* sim/island/watch_wait.c -- rule 6: nobody waits in the air beside a free pad,
 * or for an aircraft that is ready to leave it. Also: nothing is stuck.
 *
 * A wait counts while no reason for it is left in the world.
 */
#include "watch.h"

#include "sim/apron/ledger.h"
#include "sim/apron/rules.h"
#include "sim/apron/story.h"

/* A new flight needs its pads open until the end of its landing's window. */
enum { FLIGHT_MS = 12 * MINUTE_MS };
/* An aircraft that has sunk counts as descending for this long. */
enum { DESCENT_MS = 10 * SECOND_MS };

static const char beside_free_pad[] =
	"has waited in the air beside its free pad";

/* Return the last cause that has kept the aircraft's wallet from asking. */
static struct downtime service_outage(
	const struct island *island, const struct island_aircraft *aircraft)
{
	struct downtime outage = watch_wallet_outage(island, aircraft);

	outage = outage_or(outage, EXCUSE_RADIO_DOWN,
		aircraft->radios[RADIO_PORTS].flawed_at);
	outage = outage_or(outage, EXCUSE_GNSS_ERROR, aircraft->gnss.misled_at);
	outage = outage_or(
		outage, EXCUSE_EVALUATOR_DOWN, watch_informed_since(island));
	outage = outage_or(
		outage, EXCUSE_LEDGER_STALLED, island->apron.stalled_until);
	return outage_or(outage, EXCUSE_TRANSACTION_LATE,
		aircraft->wallet.mislaid_until);
}

/* Another aircraft may not have had its step of this second yet. */
static bool is_served(
	const struct island *island, const struct island_aircraft *aircraft)
{
	return aircraft->crew.asks_at == 0 &&
	       island->apron.now - SECOND_MS >
		       service_outage(island, aircraft).until;
}

static bool is_in_order(const struct apron *apron, const struct apron_pad *pad)
{
	return pad->stopped_at == 0 && !pad->is_shown_stopped &&
	       !rules_is_closed(apron, pad, apron->now + FLIGHT_MS) &&
	       apron->now > pad->device->blind_until &&
	       apron->now > rules_healthy_since(apron, pad->port);
}

/* True if only these two aircraft have to do with the pad's group. */
static bool is_left_to(const struct apron *apron, const struct apron_pad *pad,
	const struct apron_aircraft *one, const struct apron_aircraft *other)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->aircraft != one && booking->aircraft != other &&
			booking->pad->port == pad->port &&
			booking->pad->group == pad->group)
			return false;
	}
	return (pad->aircraft == NULL || pad->aircraft == one) &&
	       rules_is_group_quiet(apron, pad, one);
}

/* True if the ledger still has the aircraft on a pad that it has left. Another
 * check holds that port to its report. After a landing before its slot, the
 * ledger keeps it there until that slot. */
static bool has_old_stay(
	const struct apron *apron, const struct apron_aircraft *twin)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->aircraft == twin &&
			(booking->pad != twin->pad ||
				booking->start > apron->now) &&
			booking->state > RESERVATION_CLEARED &&
			rules_has_occupant(apron, booking->pad))
			return true;
	}
	return false;
}

/* True if the crew waits for a take-off, and its mission's pads are free. The
 * aircraft `waiting` may have a slot on the first one. */
static bool is_ready(struct island *island,
	const struct island_aircraft *aircraft,
	const struct apron_aircraft *waiting)
{
	const struct craft *craft = &aircraft->craft;
	const struct apron_aircraft *twin = aircraft->twin;

	if ((aircraft->crew.task != CREW_WAITING && !craft->is_armed) ||
		has_old_stay(&island->apron, twin) ||
		craft_battery_percent(craft) <= CRAFT_LOW_PERCENT)
		return false;
	for (size_t i = craft->item; i < craft->item_count; i++) {
		const struct apron_pad *pad =
			craft->items[i].kind == CRAFT_LANDING
				? island_pad_at(island, craft->items[i].place)
				: NULL;

		if (pad != NULL &&
			(!is_in_order(&island->apron, pad) ||
				!is_left_to(&island->apron, pad, twin, NULL)))
			return false;
	}
	return twin->pad == NULL ||
	       (is_in_order(&island->apron, twin->pad) &&
		       is_left_to(&island->apron, twin->pad, twin, waiting));
}

/* The ledger keeps such a take-off until the port reports that it has stayed.
 */
static bool has_unused_clearance(
	const struct apron *apron, const struct apron_aircraft *twin)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		if (apron->bookings[i].aircraft == twin &&
			(apron->bookings[i].flags & RECORD_UNREPORTED) != 0)
			return true;
	}
	return false;
}

/* A restarted wallet takes an earlier hold for the crew's own mode. After its
 * diversion, it keeps the new pad, and asks the crew to steer there. */
static bool awaits_crew(
	const struct island *island, const struct island_aircraft *aircraft)
{
	const struct apron_booking *landing = island_landing(island, aircraft);

	return landing != NULL && landing->pad != aircraft->goal &&
	       aircraft->wallet.divert_ms != 0 &&
	       aircraft->watch.hold.since < aircraft->wallet.began_at;
}

/* No port clears an aircraft beneath another one that hovers above the pad. */
static bool has_other_above(struct island *island, const struct apron_pad *pad,
	const struct apron_aircraft *user)
{
	for (size_t i = 0; i < island->aircraft_count; i++) {
		const struct island_aircraft *other = &island->aircraft[i];

		if (other->twin != user && apron_is_in_air(other->twin) &&
			island_pad_taken(island, &other->craft,
				craft_estimate(&other->craft)) == pad)
			return true;
	}
	return false;
}

/* An aircraft blocks a pad's group from a climb, a descent or a low hover above
 * that pad until it has flown away. One that only waits higher blocks nothing.
 */
static void note_used_pad(
	struct island *island, struct island_aircraft *aircraft)
{
	struct island_watch *watch = &aircraft->watch;
	const struct craft *craft = &aircraft->craft;
	struct apron_pad *below = aircraft->descent_pad != NULL
					  ? aircraft->descent_pad
					  : island_pad_taken(island, craft,
						    craft_estimate(craft));

	/* Until it has read the staff's report, a port takes the start of an
	 * aircraft that was carried a short way off for one from its pad. */
	if (below == NULL && aircraft->carried_from != NULL &&
		spot_distance(craft_estimate(craft),
			island_pad_spot(aircraft->carried_from)) <
			(craft->landed == TAKEOFF ? FLEET_DRIFT_M : BESIDE_M) &&
		(aircraft->vacated_at == 0 ||
			watch->used_pad == aircraft->carried_from ||
			island->apron.now <
				aircraft->vacated_at + READ_REPORT_MS))
		below = aircraft->carried_from;

	if (craft->sink_m_s > 0)
		watch->sank_at = island->apron.now;
	bool is_using = craft->landed != IN_AIR ||
			craft->height_m < WATCH_LOW_M ||
			island->apron.now <= watch->sank_at + DESCENT_MS;
	bool goes_on = below == watch->used_pad &&
		       below == island_pad_reported(island, craft);

	watch->used_pad = craft->landed != ON_GROUND && (is_using || goes_on)
				  ? below
				  : NULL;
}

static bool is_group_in_use(
	const struct island *island, const struct island_aircraft *waiting)
{
	const struct apron_pad *pad = waiting->goal;

	for (size_t i = 0; i < island->aircraft_count && pad != NULL; i++) {
		const struct island_aircraft *other = &island->aircraft[i];
		const struct apron_pad *used = other->watch.used_pad;

		if (other != waiting && used != NULL &&
			used->port == pad->port && used->group == pad->group)
			return true;
	}
	return false;
}

/* Only a flight that the ledger has in the air gets an earlier window, and only
 * if the pad is open until that window ends. */
static bool awaits_window(
	const struct apron *apron, const struct island_aircraft *aircraft)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->aircraft == aircraft->twin &&
			booking->pad == aircraft->goal &&
			booking->movement == MOVEMENT_ARRIVAL &&
			apron->now < booking->start &&
			((booking->flags & RECORD_AIRBORNE) == 0 ||
				rules_is_closed(
					apron, booking->pad, booking->end)))
			return true;
	}
	return false;
}

static void note_crowd(
	struct island *island, const struct island_aircraft *aircraft)
{
	struct apron_pad *pad = island_pad_taken(
		island, &aircraft->craft, craft_estimate(&aircraft->craft));

	if (pad != NULL && apron_is_in_air(aircraft->twin) &&
		has_other_above(island, pad, aircraft->twin))
		pad->crowded_at = island->apron.now;
}

static const char *why_not_landed(
	struct island *island, const struct island_aircraft *aircraft)
{
	const struct apron_pad *pad = aircraft->goal;
	const struct apron *apron = &island->apron;

	if (aircraft->craft.mode != CRAFT_HOLD || pad == NULL ||
		aircraft->crew.gives_back_at != 0 ||
		awaits_crew(island, aircraft) || awaits_window(apron, aircraft))
		return NULL;

	if (pad->aircraft == NULL)
		return rules_is_in_order(apron, pad) &&
				       !pad->is_shown_stopped &&
				       is_left_to(apron, pad, aircraft->twin,
					       NULL) &&
				       apron->now >=
					       pad->bases[aircraft->twin->index]
							 [true]
								 .cleared_until
			       ? beside_free_pad
			       : NULL;

	const struct island_aircraft *other =
		&island->aircraft[pad->aircraft->index];
	return is_ready(island, other, aircraft->twin) &&
			       is_served(island, other) &&
			       apron->now >= other->watch.stranded_until &&
			       !other->craft.is_armed &&
			       other->crew.books_at == 0 &&
			       !has_unused_clearance(apron, other->twin)
		       ? "has waited in the air for an aircraft that is ready "
			 "to leave"
		       : NULL;
}

/* A restarted wallet cannot know that a later slot was not wanted so. */
static bool has_inherited_slot(const struct island_aircraft *aircraft)
{
	return aircraft->crew.task == CREW_WAITING &&
	       aircraft->wallet.began_at > aircraft->crew.since;
}

static const char *why_stuck(
	struct island *island, const struct island_aircraft *aircraft)
{
	const struct apron_booking *landing = island_landing(island, aircraft);

	if (aircraft->crew.task == CREW_UNLOADING && !aircraft->crew.has_wish &&
		aircraft->watch.was_seen_flying && landing != NULL &&
		is_in_order(&island->apron, landing->pad))
		return "has been down, but in the air on the ledger";
	return is_ready(island, aircraft, NULL) && !has_inherited_slot(aircraft)
		       ? "has been ready to take off, with nothing in its way"
		       : NULL;
}

void watch_wait(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct island_watch *watch = &aircraft->watch;
	bool is_in_air = apron_is_in_air(aircraft->twin);
	const struct apron_booking *landing = island_landing(island, aircraft);
	/* The ledger limits how often a pilot moves back after a diversion.
	 */
	bool is_diverted = landing != NULL && landing->pad != aircraft->goal;
	const char *why = NULL;

	note_crowd(island, aircraft);
	note_used_pad(island, aircraft);
	if (is_group_in_use(island, aircraft))
		watch->blocked_at = apron->now;
	/* Only a reported take-off lets a landing begin early. */
	if (landing != NULL && apron->now < landing->start &&
		has_unused_clearance(apron, aircraft->twin))
		aircraft->twin->unreported_at = apron->now;
	if (aircraft->crew.asks_at == 0)
		why = is_in_air ? why_not_landed(island, aircraft)
				: why_stuck(island, aircraft);
	if (why == NULL || why != watch->wait ||
		(watch->was_diverted && !is_diverted))
		watch->excused_at = apron->now;

	time_ms limit = !is_in_air || is_diverted ? LIMIT_STUCK_MS
			: why == beside_free_pad  ? LIMIT_ANSWER_MS
						  : LIMIT_LEAVE_MS;
	if (apron->now > watch->excused_at + limit) {
		const struct apron_pad *pad =
			is_in_air ? aircraft->goal : aircraft->twin->pad;
		struct downtime outage = service_outage(island, aircraft);

		if (is_in_air) {
			struct downtime port = rules_outage(apron, pad->port);

			outage = outage_or(outage, port.excuse, port.until);
			outage = outage_or(
				outage, EXCUSE_LOW_PASS, watch->hold.low_until);
			outage = outage_or(outage, EXCUSE_AIRCRAFT_ABOVE,
				watch->blocked_at);
			outage = rules_request_outage(
				apron, pad, aircraft->twin, outage);
		} else {
			outage = outage_or(outage, EXCUSE_LANDING_LOST,
				watch->stranded_until);
		}
		story_judge(apron, outage_excuse(outage, apron->now - limit),
			is_in_air ? 6 : APRON_RULE_HELD, pad, aircraft->twin,
			"for %d s, %s %s",
			(int)((apron->now - watch->excused_at) / SECOND_MS),
			aircraft->twin->name, why);
	}
	watch->wait = why;
	watch->was_diverted = is_diverted;
}
