/* sim/apron/rules_record.c -- rule 9: each measured movement reaches the ledger
 * once, with its measured time, and a cleared one is no incursion. */
#include "rules.h"

#include <stdlib.h>

#include "story.h"

enum {
	/* A state must last this long before and after a change. */
	MEASURE_MS = STATION_SETTLE_MS + 2000,
	TIME_MS = STATION_SETTLE_MS + 1000, /* tolerance of a reported time */
	REPORT_MS = 90 * SECOND_MS,         /* at a healthy controller */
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

	pad->owed_until[aircraft->index] = 0;
	pad->movement_count++;
	*last_movement(pad) = (struct apron_movement){aircraft, apron->now,
		is_arrival, device->by_air,
		.was_cleared = apron->now < basis->cleared_until &&
			       pad->stopped_at == 0 &&
			       (pad->mover == aircraft ||
				       apron->now < device->order.until),
		.was_on_time = pad->port->station.until[STATION_SKEWED] <
			       earlier_of(apron->now - MEASURE_MS,
				       state_time(apron->state)),
		.is_checked = is_crowded};
}

/* The ledger dates a stop by its block. In a stall, that can be long before the
 * stop is final, and so before a movement that nobody could have stopped. */
void rules_on_stop(struct apron *apron, struct apron_pad *pad)
{
	for (size_t i = 0; i < APRON_MOVEMENTS_MAX; i++) {
		if (state_time(apron->state) <= pad->movements[i].at)
			pad->movements[i].was_cleared = false;
	}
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
	movement->was_measured =
		movement->by_air && device->changed_at == movement->at &&
		pad->known_at < movement->at - MEASURE_MS &&
		latest(pad->port->awake_at, device->blind_until) <
			movement->at - MEASURE_MS;

	/* A measured movement ends its order for certain. */
	if (movement->was_measured &&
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
		time_ms since = latest(
			movement->at, rules_healthy_since(apron, pad->port));

		if (movement->is_reported)
			continue;
		if (apron->now < since + REPORT_MS)
			return;
		if (movement->was_measured)
			story_fail(apron, 9, pad, movement->aircraft,
				"the %s of %s, measured %.0f s ago, is not on "
				"the ledger",
				name_of(movement->is_arrival),
				movement->aircraft->name,
				(double)(apron->now - movement->at) /
					SECOND_MS);
	}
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

		if (movement->aircraft != aircraft || aircraft == NULL ||
			movement->is_arrival != report->is_arrival)
			continue;
		/* A wrong clock can give any time, also at a later measurement.
		 */
		if ((!movement->was_on_time ||
			    (movement->is_checked &&
				    !movement->was_measured)) &&
			!movement->is_reported && movement->by_air &&
			gap > TIME_MS)
			gap = TIME_MS + 1 +
			      (movement != last_movement(pad) &&
				      !movement->was_measured);
		if (gap < best_gap) {
			best = movement;
			best_gap = gap;
		}
	}
	return best;
}

/* The contract calls a cleared movement an incursion if people have closed the
 * pad or ended the flight before its report; no controller can prevent that. A
 * movement after the staff's stop is not cleared, even if `revoke` is late. */
void rules_on_report(struct apron *apron, struct apron_pad *pad,
	struct apron_aircraft *aircraft, const struct apron_report *report)
{
	struct apron_movement *movement = find_movement(pad, aircraft, report);
	const char *name = name_of(report->is_arrival);

	if (movement == NULL) {
		story_fail(apron, 9, pad, aircraft,
			"the ledger has a %s that has not happened", name);
		return;
	}

	/* A movement that is not checked yet has just been measured. */
	bool is_timed = !movement->is_reported && movement->was_on_time &&
			(movement->was_measured ||
				(!movement->is_checked && movement->by_air &&
					latest(pad->port->awake_at,
						pad->device->blind_until) <
						movement->at - MEASURE_MS));
	bool is_overtaken = latest(pad->overruled_at, aircraft->overruled_at) >=
			    movement->at - STATION_CLEARANCE_MS;

	/* After the staff's false `vacated`, only the disk has the landing. */
	bool is_forgotten =
		movement->is_lost ||
		earlier_of(pad->denied_at, pad->port->wiped_at) > movement->at;

	/* A report that has crossed the flight's take-off or diversion blocks
	 * the pad, but only a second one can end the flight. */
	if (movement->is_reported && !movement->is_premature && !is_forgotten)
		story_fail(apron, 9, pad, aircraft,
			"the ledger has the %s of %s twice", name,
			aircraft->name);
	else if (is_timed && llabs(report->time - movement->at) > TIME_MS)
		story_fail(apron, 9, pad, aircraft,
			"the %s of %s is reported with a time that is wrong by "
			"%.0f s",
			name, aircraft->name,
			(double)(report->time - movement->at) / SECOND_MS);
	else if (is_timed && movement->was_cleared && report->is_incursion &&
		 !is_overtaken)
		story_fail(apron, 9, pad, aircraft,
			"the cleared %s of %s is recorded as an incursion",
			name, aircraft->name);
	movement->is_premature = !movement->is_reported && report->is_arrival &&
				 report->is_premature;
	movement->is_reported = true;
}
