/* fly/pilot/pause.c -- keep the pad for a battery change, and wait for the next
 * mission.
 */
#include "internal.h"

#include "plan/plan.h"

enum {
	STAY_AHEAD_MS = 60000,
	BATTERY_CHANGE_MS = 16 * 60000,
	STAY_TRIES = 4, /* each asks for half as much */
};

/* ---- a longer stay ---- */

static void end_stay(struct pilot *pilot)
{
	pilot_show_stay(pilot, &pilot->pause.stay);
	pilot->pause.stay.state = 0;
}

static void try_stay(struct pilot *pilot);

static void on_stay(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_pause *pause = &pilot->pause;

	if (answer->outcome == PILOT_UNKNOWN) {
		pause->unanswered_end = pause->stay.end;
	} else if (answer->outcome == PILOT_GRANTED) {
		pause->stay.end += BATTERY_CHANGE_MS >> pilot->change.tries;
		end_stay(pilot);
	} else {
		pilot->change.tries++;
		try_stay(pilot);
	}
}

/* Add the longest time that is free and within the limit. */
static void try_stay(struct pilot *pilot)
{
	const struct perch_reservation *stay = &pilot->pause.stay;
	const char *currency = stay->terms->rate->currency;

	if (!plan_limit_applies(pilot->settings.currency, currency))
		currency = pilot->settings.currency;

	if (pilot->change.tries < STAY_TRIES &&
		perch_tx_extend(pilot_empty(&pilot->change_tx), &stay->id,
			stay->end + (BATTERY_CHANGE_MS >> pilot->change.tries),
			budget_left(pilot), currency) == PERCH_OK)
		pilot_try(pilot, on_stay);
	else
		end_stay(pilot);
}

/* Extend the last landing once, shortly before its end. */
static void extend_stay(struct pilot *pilot)
{
	struct pilot_pause *pause = &pilot->pause;
	struct perch_reservation *stay = &pause->stay;

	if (stay->state != PERCH_OCCUPIED ||
		pilot->now + STAY_AHEAD_MS < stay->end ||
		!pilot_may_change(pilot) || !pilot->survey.is_complete)
		return;

	const struct pilot_entry *entry = pilot_entry(pilot, &stay->id);
	*stay = entry != NULL ? entry->reservation
			      : (struct perch_reservation){0};

	/* A parked aircraft has an `until`, and does not overstay. */
	if (stay->state != PERCH_OCCUPIED || stay->until != 0 ||
		(pause->unanswered_end != 0 &&
			stay->end > pause->unanswered_end))
		end_stay(pilot);
	else if (pilot->now + STAY_AHEAD_MS >= stay->end)
		try_stay(pilot);
}

/* ---- the next mission ---- */

/* A gap in the radio is no new battery: only a restart is. */
static bool has_new_battery(const struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;
	const struct sites *sites = &pilot->settings.sites;

	return is->restarts != pilot->pause.restarts &&
	       position_is_valid(is->position) &&
	       position_is_valid(pilot->origin) &&
	       sites_pad(sites, is->position) ==
		       sites_pad(sites, pilot->origin);
}

/* A parked aircraft must not book pads all day. */
static bool wants_to_fly(const struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;
	const struct pilot_pause *pause = &pilot->pause;

	return has_new_battery(pilot) || pilot->flight.was_in_air ||
	       is->mission.generation != pause->generation ||
	       (is->is_armed && !pause->was_armed) ||
	       (pause->was_manual && is->mode == FLIGHT_MISSION);
}

void pilot_serve_pause(struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;
	struct pilot_pause *pause = &pilot->pause;

	if (!is->is_connected) {
		pilot_serve_unheard(pilot);
	} else if (wants_to_fly(pilot)) {
		pause->is_on = pilot->is_delayed = false;
		pilot->next_leg = 0;
		pilot->began = pilot->now;
		pilot->flight.change_at = 0;
		budget_reset(pilot);
		return;
	} else {
		pilot_status(pilot, "idle", N_("waiting for the next mission"));
	}
	extend_stay(pilot);

	/* PX4 returns to its mission mode by itself after a failsafe. */
	if (is->is_armed)
		pause->busy_at = pilot->now;
	pause->was_armed = is->is_armed;
	if (is->is_connected)
		pause->was_manual =
			is->mode != FLIGHT_MISSION &&
			pilot->now >= pause->busy_at + PILOT_NOISE_MS;
}
