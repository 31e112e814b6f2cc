/* fly/pilot/find.c -- find a mission's flights in a survey.
 *
 * A survey lists the aircraft's unused reservations in order of time. This file
 * joins them into flights (`booked`), and compares those with the mission's
 * route. The pilot follows flights that fit, whoever has booked them, so a
 * restart or a booking from the desk causes no second booking.
 */
#include "internal.h"

#include "base/check.h"
#include "monitor/describe.h"

/* True if `r` is the take-off of the mission's first flight, however late it is
 * booked. If the pilot ignored it, a crew that is hours early would book and
 * pay for a second flight. A crew that has chosen a time of departure does want
 * that second flight. */
static bool is_awaited(struct pilot *pilot, const struct perch_reservation *r)
{
	const struct hop *hop = &pilot->route.hops[0];
	const struct pilot_entry *landing = pilot_entry(pilot, &r->pair);

	return pilot->booked_count == 0 && pilot->next_leg == 0 &&
	       !pilot->flight.was_in_air && !pilot->settings.has_departure &&
	       r->has_pair && site_is_booked(hop->sites[LEG_TAKE_OFF], r) &&
	       (landing == NULL || site_is_booked(hop->sites[LEG_LANDING],
					   &landing->reservation));
}

/* True if the reservation has had a request, is past CONFIRMED, or has its
 * aircraft in the air. */
static bool has_begun(const struct perch_reservation *r)
{
	return r->nonce != 0 || r->state > PERCH_CONFIRMED ||
	       (r->flags & PERCH_AIRBORNE) != 0;
}

/* Move a landing whose aircraft is in the air before the flights that have not
 * begun. A go-around can have put its window behind the next flights, and the
 * pilot would then follow one of those in place of the present flight. */
static void put_airborne_first(struct pilot_survey *survey)
{
	struct pilot_entry **unused = survey->unused;

	for (size_t i = 1; i < survey->unused_count; i++) {
		struct pilot_entry *entry = unused[i];
		size_t at = i;

		if ((entry->reservation.flags & PERCH_AIRBORNE) == 0)
			continue;
		for (; at > 0 && !has_begun(&unused[at - 1]->reservation); at--)
			unused[at] = unused[at - 1];
		unused[at] = entry;
	}
}

/* Return a reported landing that may have been a passer-by, or NULL. The
 * aircraft is in the air, has not been seen on the ground since the pilot
 * started, and has no flight that has begun. So a sensor may have ended its
 * flight by mistake. The pilot follows that landing, which a request recalls,
 * and books no second one. */
static const struct pilot_entry *find_recalled(const struct pilot *pilot)
{
	const struct pilot_survey *survey = &pilot->survey;

	if (!pilot->flight.was_in_air || pilot->on_ground_at != 0 ||
		survey->stay == NULL ||
		!landing_can_be_recalled(
			&survey->stay->reservation, pilot->now))
		return NULL;
	for (size_t i = 0; i < survey->unused_count; i++) {
		if (has_begun(&survey->unused[i]->reservation))
			return NULL;
	}
	return survey->stay;
}

/* Put the survey's next flights into `booked`. A landing joins the take-off
 * before it. A half without such a partner is a flight from or to a field. */
static void list_flights(struct pilot *pilot)
{
	struct booked_flight *open = NULL; /* the flight that lacks a landing */
	const struct pilot_entry *recalled = find_recalled(pilot);
	time_ms last = pilot_departure(pilot);

	if (pilot->flight.was_in_air)
		put_airborne_first(&pilot->survey);

	pilot->booked_count = 0;
	pilot->flight.generation = pilot->aircraft.mission.generation;
	if (recalled != NULL)
		pilot->booked[pilot->booked_count++] = (struct booked_flight){
			.halves[LEG_LANDING] = recalled->reservation};

	for (size_t i = 0; i < pilot->survey.unused_count; i++) {
		const struct pilot_entry *entry = pilot->survey.unused[i];
		const struct perch_reservation *r = &entry->reservation;
		bool is_airborne = (r->flags & PERCH_AIRBORNE) != 0;
		bool is_landing = is_airborne || r->movement == PERCH_ARRIVAL;

		if (describe_is_ended(r) || r->state >= PERCH_RELEASED ||
			(!is_airborne && (r->state > PERCH_CLEARED ||
						 r->movement == PERCH_ANY)))
			continue;

		if (!is_landing || open == NULL) {
			/* After a long gap, a flight of the desk belongs to
			 * another mission, and ends the list. */
			if (pilot->booked_count == MISSION_LEGS_MAX ||
				(!is_airborne && !entry->is_own &&
					!is_awaited(pilot, r) &&
					r->start > last + PILOT_GAP_MS))
				break;
			open = &pilot->booked[pilot->booked_count++];
			*open = (struct booked_flight){0};
		}
		open->halves[is_landing] = *r;
		last = r->end;
		if (is_landing)
			open = NULL;
	}
}

/* Return the number of booked flights that agree with the route. In the air,
 * the first one always counts: it has the landing. */
static size_t count_matches(const struct pilot *pilot)
{
	size_t i = pilot->flight.was_in_air && pilot->booked_count > 0;

	for (; i < pilot->booked_count && i < pilot->route.count; i++) {
		const struct perch_reservation *halves =
			pilot->booked[i].halves;
		const struct hop *hop = &pilot->route.hops[i];

		if (!site_is_booked(hop->sites[0], &halves[0]) ||
			!site_is_booked(hop->sites[1], &halves[1]))
			break;
	}
	return i;
}

bool pilot_fits_mission(const struct pilot *pilot)
{
	return pilot->route.fault.fit == SITE_PAD &&
	       pilot->route.count == pilot->booked_count &&
	       count_matches(pilot) == pilot->booked_count;
}

/* After a restart in the air, the pilot reads the ledger before it has the
 * mission. So pilot_find has adopted only the present landing. Add the later
 * flights when the mission is there, or when it has changed. */
void pilot_find_later(struct pilot *pilot)
{
	const struct pilot_leg *landing = &pilot->flight.legs[LEG_LANDING];

	if (pilot->flight.generation == pilot->aircraft.mission.generation ||
		pilot->booked_count >= pilot->route.count || !landing->exists ||
		leg_is_over(landing) || !pilot_may_change(pilot) ||
		!pilot->survey.is_complete)
		return;

	list_flights(pilot);
	pilot->booked_count = count_matches(pilot);
	budget_count_booked(pilot);
}

/* Confirm those of the first `count` flights that are only held, and would
 * expire. Confirming one half confirms both. Return true if no flight is held.
 */
static bool confirm_flights(struct pilot *pilot, size_t count)
{
	struct perch_tx *tx = pilot_empty(&pilot->change_tx);

	for (size_t i = 0; i < count; i++) {
		const struct perch_reservation *halves =
			pilot->booked[i].halves;
		const struct perch_reservation *r =
			&halves[halves[0].state != PERCH_HELD];

		if (r->state == PERCH_HELD)
			CHECK(perch_tx_confirm(tx, &r->id, r->version) ==
				PERCH_OK);
	}

	if (tx->op_count > 0)
		pilot_try(pilot, NULL);
	return tx->op_count == 0;
}

/* Take the first `count` flights of `booked` as the mission's, and follow the
 * first. On the ground, cancel the pilot's own flights after them. */
static void adopt(struct pilot *pilot, size_t count)
{
	bool is_in_air = pilot->flight.was_in_air;

	/* Wait until all flights are confirmed. In the air, wait only for the
	 * present one: a later flight that cannot be confirmed must not keep
	 * the aircraft from its landing. */
	if (!confirm_flights(pilot, count) &&
		(!is_in_air || first_half(pilot->booked)->state == PERCH_HELD))
		return;
	if (!is_in_air)
		(void)pilot_give_back(pilot, count, 0);

	pilot->booked_count = count;
	budget_count_booked(pilot);
	if (!is_in_air && pilot->next_leg == 0)
		pilot_show_plan(pilot);
	pilot_follow_first(pilot);
}

/* Show how booked[index] differs from the mission, and the way out. */
static void show_obstacle(struct pilot *pilot, size_t index)
{
	const struct perch_reservation *halves = pilot->booked[index].halves;
	const struct perch_reservation *first =
		first_half(&pilot->booked[index]);
	const struct hop *hop = &pilot->route.hops[index];
	enum leg_end end = site_is_booked(hop->sites[0], &halves[0])
				   ? LEG_LANDING
				   : LEG_TAKE_OFF;
	time_ms repeat_at = pilot->repeat_at;

	/* The ledger has the aircraft in the air, although it stands here. Do
	 * not end that flight: if the user has given a wrong name, it is the
	 * landing of another aircraft that still flies. Only a pilot that has
	 * seen the flight ends it. */
	if ((first->flags & PERCH_AIRBORNE) != 0)
		pilot_status(pilot, "airborne",
			N_("NOT cleared: the last flight has not ended"));
	else
		pilot_show_mismatch(pilot, end, hop->sites[end], &halves[end]);

	/* `repeat_at` has changed if the status was shown just now. Add the
	 * details only then, and not in each step. */
	if (pilot->repeat_at != repeat_at)
		pilot_act(pilot, PILOT_SHOW_OBSTACLE)->reservation = *first;
}

void pilot_find(struct pilot *pilot)
{
	const struct hop *hop = &pilot->route.hops[0];

	if (!pilot_may_change(pilot))
		return;
	if (!pilot->survey.is_complete) {
		pilot_status(pilot, "not_cleared",
			N_("NOT cleared: no answer from the ledger"));
		return;
	}

	list_flights(pilot);
	size_t count = count_matches(pilot);
	if (pilot->flight.was_in_air || count == pilot->route.count) {
		adopt(pilot, count);
	} else if (count < pilot->booked_count) {
		show_obstacle(pilot, count);
		(void)pilot_give_back(pilot, count, 0);
	} else if (hop->sites[0] == NULL && hop->sites[1] == NULL) {
		pilot_status(pilot, "bad_mission",
			N_("NOT cleared: the mission uses no pad; a port's "
			   "owner states where its pads are with set-pad"));
	} else if (pilot->survey.unused_count == PILOT_HALVES_MAX ||
		   pilot->entry_count == PILOT_ENTRIES_MAX) {
		/* The survey may lack the mission's flights, and would lack
		 * each new booking of them. */
		pilot_status(pilot, "not_reserved",
			N_("NOT cleared: the aircraft has too many "
			   "reservations; cancel some"));
	} else if (pilot->now >= pilot->pending_until &&
		   !pilot_end_left_over(pilot)) {
		/* Any unanswered booking has expired by now. Before that, it
		 * could still be granted. A second booking would find its pads
		 * taken and move behind it, and the company would pay for both.
		 */
		pilot_book_rest(pilot);
	}
}
