/* pilot/inbound.c -- move the landing of a flight that began in a field.
 *
 * No port has seen its take-off, so the ledger does not have it in the air. A
 * request does not let its window begin early, and no port can move it. So the
 * pilot amends it. It pays for that only in the air.
 */
#include "internal.h"

enum {
	UNANSWERED_MS = 15000, /* a port clears a free pad sooner */
	ROOM_MS = 20000, /* for the other pilot to move a take-off forward */
};

static void amend(
	struct pilot *pilot, time_ms start, time_ms end, pilot_handler *on_end)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_LANDING].reservation;

	pilot->change.may_pay = pilot->flight.was_in_air;
	if (perch_tx_amend(pilot_empty(&pilot->change_tx),
		    &(struct perch_amend){&r->id, r->version, r->pad, start,
			    end}) == PERCH_OK)
		pilot_try(pilot, on_end);
}

static time_ms soonest_at(const struct pilot *pilot, const struct site *site)
{
	return pilot->now + PILOT_SOON_MS + pilot->latency_ms + site->lead_ms;
}

/* The end stays if a next flight follows it. */
bool pilot_advance_inbound(
	struct pilot *pilot, const struct site *site, time_ms in_ms)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_LANDING].reservation;
	time_ms ahead = r->start - soonest_at(pilot, site) - in_ms;

	if (ahead <= PILOT_AGAIN_MS)
		return false;
	if (pilot->now >= pilot->flight.room_until && pilot_may_change(pilot))
		amend(pilot, r->start - ahead,
			r->end - (pilot->booked_count > 1 ? 0 : ahead), NULL);
	return true;
}

static void on_room(struct pilot *pilot, const struct pilot_answer *answer);

static void go_behind(struct pilot *pilot)
{
	const struct pilot_flight *flight = &pilot->flight;
	time_ms start =
		flight->traffic.queued_end + pilot->change.site->buffers_ms;

	pilot->change.tries++;
	amend(pilot, start,
		start + flight->goal.remaining_ms + 2 * GOAL_SPARE_MS, on_room);
}

/* After an emergency, the other aircraft's stay covers the whole window. */
static void on_room(struct pilot *pilot, const struct pilot_answer *answer)
{
	pilot->flight.room_until = pilot->now + ROOM_MS;
	if (answer->outcome == PILOT_REFUSED && pilot->change.tries == 0)
		go_behind(pilot);
}

/* The port does not clear the landing, and a take-off is booked behind
 * it. So that aircraft is probably on the pad, and must leave first. */
static bool make_room(struct pilot *pilot, const struct site *site)
{
	const struct pilot_traffic *traffic = &pilot->flight.traffic;
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct perch_reservation *r = &leg->reservation;
	time_ms start = soonest_at(pilot, site) + ROOM_MS + traffic->queued_ms +
			site->buffers_ms;
	bool is_blocked =
		traffic->leaving[0] != '\0' ||
		(leg->nonce != 0 && pilot->now >= r->start + UNANSWERED_MS &&
			pilot->now >= leg->ask_at + UNANSWERED_MS);

	if (traffic->queued_ms == 0 || !is_blocked ||
		r->start >= start - ROOM_MS ||
		pilot->now < pilot->flight.room_until ||
		pilot->flight.goal.urgent_since != 0)
		return false;
	if (!pilot_may_change(pilot))
		return true;

	if (start + GOAL_SPARE_MS < r->end)
		amend(pilot, start, r->end, on_room);
	else
		go_behind(pilot);
	return true;
}

bool pilot_serve_inbound(struct pilot *pilot)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_LANDING].reservation;
	const struct site *site = pilot->flight.goal.site;

	if (r->has_pair || (r->flags & PERCH_AIRBORNE) != 0)
		return false;
	return make_room(pilot, site) ||
	       (!pilot->flight.traffic.is_occupied &&
		       pilot_advance_inbound(pilot, site, 0));
}
