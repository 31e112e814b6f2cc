/* fly/pilot/traffic.c -- find a pad's stops, closures and other aircraft in its
 * port's timetable.
 */
#include "internal.h"

#include <stdio.h>
#include <string.h>

#include "client/history.h"
#include "plan/locked.h"
#include "plan/stop.h"
#include "wire/wire.h"

static bool is_seen_by_staff(const struct perch_pad *pad)
{
	return pad->standing_count > 0 && pad->standing->by_person;
}

bool traffic_is_pad_ready(const struct perch_timetable *timetable,
	const struct site *site, time_ms now)
{
	const struct perch_pad *pad =
		port_pad_named(&timetable->port, site->pad);

	for (size_t i = 0; i < timetable->reservations_count; i++) {
		if (site_is_booked(site, &timetable->reservations[i]) &&
			landing_is_on_pad(&timetable->reservations[i]))
			return false;
	}
	return pad != NULL && !pad->blocked && !is_seen_by_staff(pad) &&
	       pad->stops_count == 0 && perch_pad_unusable(pad, now) == NULL;
}

void pilot_watch(struct pilot *pilot, const struct site *site)
{
	struct pilot_traffic *traffic = &pilot->flight.traffic;

	if (traffic->site != site)
		*traffic = (struct pilot_traffic){.site = site};
	if (site != NULL && traffic->call == 0 && !pilot_is_stale(pilot) &&
		pilot->now >= traffic->read_at + PILOT_AGAIN_MS)
		pilot_call_timetable(pilot, &traffic->call, site->port, 1);
}

/* A late landing may have no open request. A flight from a field is in the air
 * only by its request. */
static bool waits_to_land(const struct perch_reservation *r)
{
	if ((r->flags & PERCH_PRESUMED) != 0 || stop_is_vacated(r))
		return false;
	if ((r->flags & PERCH_AIRBORNE) != 0)
		return r->nonce != 0 ||
		       (r->state == PERCH_CONTINGENT &&
			       (r->flags & PERCH_DISPUTED) == 0);
	return r->nonce != 0 && r->movement == PERCH_ARRIVAL && !r->has_pair;
}

/* An aircraft that people have put on a pad shows only by its take-off. */
static void take_other(const struct pilot *pilot, struct pilot_traffic *traffic,
	const struct perch_reservation *r)
{
	bool is_there =
		landing_is_on_pad(r) ||
		(r->movement == PERCH_DEPARTURE && r->start <= pilot->now);
	struct pilot_occupants *occupants = &traffic->occupants;

	if (is_there || r->state == PERCH_CLEARED) {
		occupants->count++;
		if (occupants->ids_count < PILOT_OCCUPANTS_MAX)
			occupants->ids[occupants->ids_count++] = r->id;
	}
	if (is_there)
		memcpy(traffic->leaving, r->aircraft, sizeof(r->aircraft));
	else if (waits_to_land(r) && traffic->waiting[0] == '\0')
		memcpy(traffic->waiting, r->aircraft, sizeof(r->aircraft));
}

/* The staff and their devices write these texts, and a terminal shows them. */
static void copy_text(char *out, size_t size, const char *text)
{
	snprintf(out, size, "%s", text);
	text_make_plain(out);
}

/* Only the staff's report bars a landing. A device's report is the controller's
 * own knowledge, so the port clears nobody while it is true. */
static void take_standing(struct pilot *pilot, const struct perch_pad *pad)
{
	struct pilot_traffic *traffic = &pilot->flight.traffic;
	struct pilot_occupants *occupants = &traffic->occupants;
	const char *aircraft = pad->standing->aircraft;

	occupants->report = *pad->standing;
	occupants->has_report = pad->standing_count > 0 &&
				strcmp(aircraft, pilot->settings.aircraft) != 0;
	traffic->is_reported = occupants->has_report && is_seen_by_staff(pad);
	if (!traffic->is_reported)
		return;
	occupants->count++;
	if (aircraft[0] != '\0')
		copy_text(traffic->leaving, sizeof(traffic->leaving), aircraft);
}

static bool has_id(
	const struct pilot_occupants *occupants, const struct perch_id *id)
{
	for (size_t i = 0; i < occupants->ids_count; i++) {
		if (history_same_id(&occupants->ids[i], id))
			return true;
	}
	return false;
}

/* A second report may have the same name: the staff have put the aircraft back
 * on a pad that the pilot had seen empty. */
static bool is_same_report(
	const struct perch_standing *a, const struct perch_standing *b)
{
	return a->time == b->time && strcmp(a->aircraft, b->aircraft) == 0;
}

/* True if the pad has a reservation, a report or an incursion that it did not
 * have before. The count alone does not show that: one aircraft can leave, and
 * another land, between two reads. A pilot who has overridden the hold for the
 * first aircraft knows nothing of the second. */
static bool has_newcomer(
	const struct pilot_occupants *before, const struct pilot_occupants *now)
{
	for (size_t i = 0; i < now->ids_count; i++) {
		if (!has_id(before, &now->ids[i]))
			return true;
	}
	if (now->has_report &&
		!(before->has_report &&
			is_same_report(&before->report, &now->report)))
		return true;
	return now->incursions > before->incursions ||
	       now->count > before->count;
}

static void take_pad(struct pilot *pilot, const struct perch_pad *pad)
{
	struct pilot_traffic *traffic = &pilot->flight.traffic;
	const char *fault = perch_pad_unusable(pad, pilot->now);
	const struct perch_stop *oldest = pad->stops;

	traffic->occupants = (struct pilot_occupants){.count = pad->blocked,
		.incursions = pad->blocked ? pad->incursions : 0};
	traffic->fault[0] = '\0';
	if (fault != NULL)
		copy_text(traffic->fault, sizeof(traffic->fault), fault);

	/* An uncleared descent can itself be reported as a fault. If each fault
	 * counted, the pilot could never override that hold. */
	traffic->hazards += fault != NULL && !traffic->had_fault;
	traffic->had_fault |= fault != NULL;

	for (size_t i = 1; i < pad->stops_count; i++) {
		if (pad->stops[i].since < oldest->since)
			oldest = &pad->stops[i];
	}
	for (size_t i = 0; i < pad->stops_count; i++) {
		if (pad->stops[i].number > traffic->newest_stop) {
			traffic->newest_stop = pad->stops[i].number;
			traffic->hazards++;
		}
	}
	traffic->is_stopped = pad->stops_count > 0;
	traffic->stop = *oldest;
	copy_text(traffic->stop.reason, sizeof(oldest->reason), oldest->reason);
}

static void take_locks(struct pilot *pilot,
	const struct perch_timetable *timetable, const struct perch_pad *own,
	enum leg_end end)
{
	struct pilot_traffic *traffic = &pilot->flight.traffic;
	const struct perch_reservation *r =
		&pilot->flight.legs[end].reservation;
	const struct perch_reservation *live =
		history_find_live(timetable, &r->id);
	/* The history has no entry when the company's key is replaced. */
	const struct perch_pad *locked = locked_in_way(
		&timetable->port, own->name, live != NULL ? live : r);

	traffic->has_own_lock =
		own->lock_count > 0 &&
		history_same_id(&own->lock->reservation, &r->id);
	copy_text(traffic->locked_by, sizeof(traffic->locked_by),
		locked != NULL ? locked->lock->aircraft : "");
	traffic->is_lock_overdue =
		locked != NULL && locked_is_overdue(locked->lock, pilot->now);
	/* The history has no entry when a flight becomes seen. */
	traffic->exceeds_share =
		live != NULL && locked_share(&timetable->port, own->name, live,
					pilot->now) != NULL;
}

/* Warn the crew of each new closure. */
static void take_closures(struct pilot *pilot, const struct perch_pad *pad)
{
	struct pilot_traffic *traffic = &pilot->flight.traffic;
	time_ms from = 0;

	traffic->closure = (struct perch_closure){0};
	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *one = &pad->closures[i];

		if ((one->planned && pilot->now < one->from) ||
			one->until <= pilot->now)
			continue;
		if (one->from > from)
			from = one->from;
		if (one->until > traffic->closure.until) {
			traffic->closure = *one;
			copy_text(traffic->closure.reason, sizeof(one->reason),
				one->reason);
		}
	}

	if (from > traffic->closed_from) {
		traffic->hazards++;
		pilot_report(pilot, "pad_closed",
			N_("%s is CLOSED: land elsewhere"),
			traffic->site->name);
	}
	traffic->closed_from = from;
	pilot->flight.open_site = from == 0 ? traffic->site : NULL;
}

bool traffic_bars_landing(const struct pilot_traffic *traffic)
{
	return traffic->occupants.count > 0 || traffic->is_stopped;
}

void pilot_on_traffic(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_traffic *traffic = &pilot->flight.traffic;
	const struct perch_timetable *timetable = answer->timetable;

	if (!pilot_is_answer(&traffic->call, answer))
		return;
	traffic->read_at = pilot->now;
	if (answer->outcome != PILOT_GRANTED)
		return;

	static const struct perch_pad none;
	const struct perch_pad *pad =
		port_pad_named(&timetable->port, traffic->site->pad);
	bool was_awaited = traffic->waiting[0] != '\0';
	struct pilot_occupants before = traffic->occupants;
	bool is_in_air = pilot->settings.has_autopilot
				 ? pilot->flight.was_in_air
				 : pilot_has_left(pilot);

	if (pad == NULL)
		pad = &none;
	traffic->height = timetable->as_of.height;
	traffic->answered_at = pilot->now;
	take_pad(pilot, pad);
	take_locks(
		pilot, timetable, pad, is_in_air ? LEG_LANDING : LEG_TAKE_OFF);
	if (is_in_air && !pilot->flight.is_down &&
		!pilot->flight.has_touched_down)
		take_closures(pilot, pad);

	traffic->leaving[0] = traffic->waiting[0] = '\0';
	for (size_t i = 0; i < timetable->reservations_count; i++) {
		const struct perch_reservation *r = &timetable->reservations[i];

		if (site_is_booked(traffic->site, r) &&
			strcmp(r->aircraft, pilot->settings.aircraft) != 0)
			take_other(pilot, traffic, r);
	}
	take_standing(pilot, pad);
	traffic->hazards += has_newcomer(&before, &traffic->occupants);
	if (!was_awaited && traffic->waiting[0] != '\0' && !is_in_air)
		pilot_report(pilot, "awaited",
			N_("%s waits to land: you leave first"),
			traffic->waiting);
}
