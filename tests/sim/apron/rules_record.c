/* sim/apron/rules_record.c -- rule 9: each measured movement reaches the ledger
 * once, with its measured time, and a cleared one is no incursion. An uncleared
 * one uses up no reservation. */
#include "rules.h"

#include <stdlib.h>

#include "ledger.h"
#include "story.h"

enum {
	/* A state must last this long before and after a change. */
	MEASURE_MS = STATION_SETTLE_MS + 2000,
};

static const char *name_of(bool is_arrival)
{
	return is_arrival ? "landing" : "take-off";
}

static struct apron_movement *last_movement(struct apron_pad *pad)
{
	return &pad->movements[(pad->movement_count - 1) % APRON_MOVEMENTS_MAX];
}

void rules_on_movement(struct apron *apron, struct apron_pad *pad,
	struct apron_aircraft *aircraft, bool is_arrival)
{
	const struct apron_basis *basis =
		&pad->bases[aircraft->index][is_arrival];
	const struct station_pad *device = pad->device;
	bool is_crowded = pad->changed_before > apron->now - MEASURE_MS;

	/* Anything but an ordered flight can be in the way of an order. */
	if (pad->mover != aircraft)
		pad->troubled_at = aircraft->troubled_at = apron->now;

	/* island/watch.c judges the movements of missions. */
	if (device->by_air && pad->stopped_at != 0 &&
		!apron->options->has_missions)
		rules_on_stopped_pad(apron, pad, aircraft);

	pad->owed_until[aircraft->index] = 0;
	pad->movement_count++;
	*last_movement(pad) = (struct apron_movement){aircraft, apron->now,
		is_arrival, device->by_air, device->is_unidentified,
		.has_lock = pad->lock.aircraft == aircraft &&
			    pad->lock.is_arrival == is_arrival,
		.was_cleared =
			apron->now + LIMIT_TIME_MS < basis->cleared_until &&
			(pad->mover == aircraft ||
				apron->now < device->order.until),
		.was_on_time = pad->port->station.until[STATION_SKEWED] <
			       earlier_of(apron->now - MEASURE_MS,
				       state_time(apron->state)),
		.is_checked = is_crowded,
		/* If it is never checked, the next change has come too soon. */
		.unmeasured = EXCUSE_QUICK_CHANGE};
}

void rules_on_object(struct apron *apron, struct apron_pad *pad)
{
	pad->movement_count++;
	*last_movement(pad) = (struct apron_movement){NULL, apron->now, true,
		.is_unidentified = true, .is_checked = true,
		.unmeasured = EXCUSE_NOT_SEEN_FLYING};
}

/* The ledger dates a lock and its withdrawal by their blocks. In a stall, that
 * can be long before they are final, and so before a movement that did not know
 * of them. */
void rules_on_lock(struct apron *apron, struct apron_pad *pad)
{
	const struct apron_lock *lock = &pad->lock;

	for (size_t i = 0; i < APRON_MOVEMENTS_MAX; i++) {
		struct apron_movement *movement = &pad->movements[i];

		if (movement->aircraft != lock->aircraft ||
			movement->is_arrival != lock->is_arrival)
			continue;
		if (state_time(apron->state) <=
			movement->at + 2 * MEASURED_MS_MAX)
			movement->has_lock = true;
		if (lock->withdrawn != 0 &&
			lock->withdrawn <= movement->at + LIMIT_TIME_MS)
			movement->was_cleared = false;
	}
}

static enum excuse why_unwatched(
	const struct apron_pad *pad, const struct apron_movement *movement)
{
	if (!movement->by_air)
		return EXCUSE_NOT_SEEN_FLYING;
	return outage_excuse(
		rules_sensor_outage(pad), movement->at - MEASURE_MS);
}

/* A movement counts as measured if a running controller with a working sensor
 * has watched the pad before and after it. */
static void check_measured(struct apron *apron, struct apron_pad *pad)
{
	struct apron_movement *movement = last_movement(pad);
	const struct station_pad *device = pad->device;

	if (movement->is_checked || apron->now < movement->at + MEASURE_MS)
		return;
	movement->is_checked = true;
	movement->was_on_time &=
		pad->port->station.until[STATION_SKEWED] < movement->at;
	if (why_unwatched(pad, movement) != EXCUSE_NONE)
		movement->unmeasured = why_unwatched(pad, movement);
	else if (pad->known_at >= movement->at - MEASURE_MS)
		movement->unmeasured = EXCUSE_PAD_UNMEASURED;
	else if (device->changed_at == movement->at)
		movement->unmeasured = EXCUSE_NONE;

	/* A measured movement ends its order. After an unidentified landing,
	 * the interlock keeps that order until the aircraft takes off under a
	 * later one. */
	if (movement->unmeasured == EXCUSE_NONE && !movement->is_unidentified &&
		device->order.is_arrival == movement->is_arrival)
		pad->held_until[movement->aircraft->index] = apron->now;
}

void rules_check_records(struct apron *apron, struct apron_pad *pad)
{
	if (pad->movement_count == 0)
		return;
	check_measured(apron, pad);

	for (; pad->movements_checked < pad->movement_count;
		pad->movements_checked++) {
		const struct apron_movement *movement =
			&pad->movements[pad->movements_checked %
					APRON_MOVEMENTS_MAX];
		struct downtime outage = rules_landing_outage(apron, pad->port);
		time_ms since = apron->now - LIMIT_REPORT_MS;

		if (movement->is_reported || !movement->by_air)
			continue;
		if (movement->at >= since)
			return;

		/* The report is late during an outage, and missing after it. */
		bool is_late = outage.until >= since;
		story_judge(apron,
			is_late ? outage.excuse : movement->unmeasured, 9, pad,
			movement->aircraft,
			"the %s of %s, %.0f s ago, is not on the ledger",
			name_of(movement->is_arrival), movement->aircraft->name,
			(double)(apron->now - movement->at) / SECOND_MS);
		if (is_late)
			return;
	}
}

/* An unidentified landing may be any newcomer. */
static bool fits(const struct apron_movement *movement,
	const struct apron_aircraft *aircraft,
	const struct apron_report *report)
{
	if (movement->at == 0 || movement->at > report->made_at ||
		movement->is_arrival != report->is_arrival)
		return false;
	if (!report->is_identified)
		return movement->is_unidentified ||
		       movement->aircraft == aircraft;
	return movement->aircraft != NULL &&
	       (aircraft == NULL || movement->aircraft == aircraft);
}

/* Return the movement that a report is about: the nearest in time. The time of
 * a movement that nobody has watched is that of a later measurement. */
static struct apron_movement *find_movement(struct apron_pad *pad,
	const struct apron_aircraft *aircraft,
	const struct apron_report *report)
{
	struct apron_movement *best = NULL;
	time_ms best_gap = APRON_NEVER;

	for (size_t i = 0; i < APRON_MOVEMENTS_MAX; i++) {
		struct apron_movement *movement = &pad->movements[i];
		time_ms gap = llabs(report->time - movement->at);

		if (!fits(movement, aircraft, report))
			continue;
		/* A wrong clock can give any time, also at a later measurement.
		 */
		if ((!movement->was_on_time ||
			    (movement->is_checked &&
				    movement->unmeasured != EXCUSE_NONE)) &&
			!movement->is_reported &&
			(movement->by_air || movement->aircraft == NULL) &&
			gap > LIMIT_TIME_MS)
			gap = LIMIT_TIME_MS + 1 +
			      (movement != last_movement(pad) &&
				      movement->unmeasured != EXCUSE_NONE);
		if (gap < best_gap) {
			best = movement;
			best_gap = gap;
		}
	}
	return best;
}

/* Return why the controller has not watched the movement with the right time.
 * One that is not checked yet has just been measured. */
static enum excuse why_untimed(
	const struct apron_pad *pad, const struct apron_movement *movement)
{
	if (!movement->was_on_time)
		return EXCUSE_CLOCK_WRONG;
	return movement->is_checked ? movement->unmeasured
				    : why_unwatched(pad, movement);
}

static void check_time(struct apron *apron, const struct apron_pad *pad,
	const struct apron_movement *movement,
	const struct apron_report *report)
{
	const char *name = name_of(movement->is_arrival);
	enum excuse excuse = why_untimed(pad, movement);

	if (llabs(report->time - movement->at) > LIMIT_TIME_MS)
		story_judge(apron, excuse, 9, pad, movement->aircraft,
			"the %s of %s is reported with a time that is "
			"wrong by %.0f s",
			name, movement->aircraft->name,
			(double)(report->time - movement->at) / SECOND_MS);

	if (pad->unlocked_at >= movement->at)
		excuse = EXCUSE_STAFF_REPORT;
	if (movement->was_cleared && report->is_incursion)
		story_judge(apron, excuse, 9, pad, movement->aircraft,
			"the cleared %s of %s is recorded as an "
			"incursion",
			name, movement->aircraft->name);
}

/* True if this block has ended a take-off of the aircraft that had
 * no clearance. The bookings are still those of the last block. */
static bool has_lost_take_off(
	struct apron *apron, const struct apron_aircraft *aircraft)
{
	for (size_t i = 0; i < apron->transitions->count; i++) {
		const struct record_reservation *record =
			&apron->transitions->items[i].record;
		const struct apron_booking *before =
			ledger_find(apron, &record->id);

		if (before != NULL && before->aircraft == aircraft &&
			before->movement == MOVEMENT_DEPARTURE &&
			before->state == RESERVATION_CONFIRMED &&
			(before->flags & RECORD_UNREPORTED) == 0 &&
			record->state == RESERVATION_RELEASED)
			return aircraft->overruled_at < apron->now &&
			       !apron_is_in_air(aircraft);
	}
	return false;
}

static void check_uncleared(struct apron *apron, const struct apron_pad *pad,
	const struct apron_movement *movement,
	const struct apron_report *report)
{
	if (!movement->has_lock && why_untimed(pad, movement) == EXCUSE_NONE &&
		(report->ends_flight ||
			has_lost_take_off(apron, movement->aircraft)))
		story_fail(apron, 9, pad, movement->aircraft,
			"the %s of %s had no lock, but has used up a "
			"reservation",
			name_of(movement->is_arrival),
			movement->aircraft->name);
}

/* The ledger takes a report for news only while it is fresh, and only if it
 * names the aircraft. */
static void note_departure(struct apron *apron,
	const struct apron_movement *movement,
	const struct apron_report *report)
{
	struct apron_aircraft *aircraft = movement->aircraft;

	if (movement->is_arrival || movement->at != aircraft->stands_since ||
		!apron_is_in_air(aircraft))
		return;
	aircraft->record.has_left_cleared = report->ends_flight;
	if (apron->now < movement->at + 2 * MEASURE_MS && movement->was_on_time)
		aircraft->record.departed_at = apron->now;
}

void rules_on_report(struct apron *apron, struct apron_pad *pad,
	struct apron_aircraft *aircraft, const struct apron_report *report)
{
	struct apron_movement *movement = find_movement(pad, aircraft, report);
	const char *name = name_of(report->is_arrival);

	/* People may name an aircraft after its landing was reported. */
	if (movement != NULL && movement->is_reported &&
		movement->is_unidentified && report->is_identified) {
		movement->is_unidentified = false;
		return;
	}
	if (movement == NULL || movement->is_reported) {
		story_fail(apron, 9, pad, aircraft, "the ledger has a %s %s",
			name,
			movement == NULL ? "that has not happened" : "twice");
		return;
	}

	movement->is_reported = true;
	if (movement->aircraft == NULL)
		return;
	if (report->is_arrival &&
		report->is_identified == movement->is_unidentified &&
		why_untimed(pad, movement) == EXCUSE_NONE &&
		pad->noticed_at < movement->at)
		story_fail(apron, 9, pad, aircraft,
			"the report is wrong about whether the sensor has "
			"identified %s",
			movement->aircraft->name);
	check_time(apron, pad, movement, report);
	check_uncleared(apron, pad, movement, report);
	if (aircraft != NULL)
		note_departure(apron, movement, report);
}
