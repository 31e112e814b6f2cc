/* sim/island/mishap.c -- see mishap.h.
 *
 * A mishap is a function of an aircraft that is switched on, and returns false
 * if it does not fit the moment.
 */
#include "mishap.h"

#include <math.h>

#include "crew.h"
#include "laptop.h"
#include "sim/apron/ledger.h"
#include "sim/apron/story.h"

enum { ERROR_MAX_M = 20, WIND_MAX_M_S = 8 };

static time_ms some_seconds(struct apron *apron)
{
	return apron_draw(apron, 2, apron_chance(apron, 75) ? 15 : 90);
}

static struct spot any_direction(struct apron *apron, double length)
{
	double angle = (double)apron_draw(apron, 0, 359) * M_PI / 180;

	return (struct spot){length * cos(angle), length * sin(angle)};
}

/* Telemetry cannot tell a lower hop from a drifting barometer. */
static bool has_left_ground(const struct craft *craft)
{
	return craft->landed != ON_GROUND &&
	       (craft->landed != TAKEOFF || craft->height_m > 4);
}

/* ---- radios ---- */

/* Return bits of enum radio_end. */
static unsigned choose_radios(struct apron *apron,
	const struct island_aircraft *aircraft, const char *text,
	time_ms seconds)
{
	static const char *const names[] = {
		"its wallet", "the ports", "everybody"};
	unsigned ends = (unsigned)earlier_of(apron_draw(apron, 1, 4), 3);

	story_add(apron, NULL, aircraft->twin, "the radio of %s to %s %s %d s",
		aircraft->twin->name, names[ends - 1], text, (int)seconds);
	return ends;
}

static bool cut_radio(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	time_ms seconds = some_seconds(apron);
	unsigned ends = choose_radios(apron, aircraft, "fails for", seconds);

	for (size_t i = 0; i < RADIO_ENDS; i++) {
		if (ends >> i & 1)
			aircraft->radios[i].gap_until =
				apron->now + seconds * SECOND_MS;
	}
	return true;
}

static bool spoil_radio(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	time_ms seconds = apron_draw(apron, 20, 200);
	unsigned ends =
		choose_radios(apron, aircraft, "loses frames for", seconds);

	for (size_t i = 0; i < RADIO_ENDS; i++) {
		if (ends >> i & 1)
			aircraft->radios[i].lossy_until =
				apron->now + seconds * SECOND_MS;
	}
	return true;
}

static bool shade_radio(struct island *island, struct island_aircraft *aircraft)
{
	time_ms seconds = some_seconds(&island->apron);
	unsigned ends = choose_radios(&island->apron, aircraft,
		"will fail in the last 10 m, and then for", seconds);

	for (size_t i = 0; i < RADIO_ENDS; i++) {
		if (ends >> i & 1)
			aircraft->radios[i].shadow_ms = seconds * SECOND_MS;
	}
	return true;
}

/* A real autopilot sends each report but the heartbeat twice a second or more.
 */
static unsigned draw_losses(struct apron *apron)
{
	enum { TWICE = ISLAND_LOSS_PERCENT * ISLAND_LOSS_PERCENT / 100 };
	unsigned lost = apron_chance(apron, ISLAND_LOSS_PERCENT);

	for (size_t i = 1; i < CRAFT_REPORTS_MAX; i++)
		lost |= (unsigned)apron_chance(apron, TWICE) << i;
	return lost;
}

void mishap_step_radios(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct craft *craft = &aircraft->craft;

	for (size_t i = 0; i < RADIO_ENDS; i++) {
		struct island_radio *radio = &aircraft->radios[i];
		bool is_lossy = apron->now < radio->lossy_until;

		if (craft->landed == LANDING &&
			craft->height_m < ISLAND_SHADOW_M)
			radio->gap_until = latest(radio->gap_until,
				apron->now + radio->shadow_ms);
		else if (apron->now < radio->gap_until)
			radio->shadow_ms = 0;

		bool is_out = !craft->is_on || apron->now < radio->gap_until;
		radio->lost = is_out ? ~0u : is_lossy ? draw_losses(apron) : 0;
		radio->is_deaf =
			is_out ||
			(is_lossy && apron_chance(apron, ISLAND_LOSS_PERCENT));
		if (is_out || is_lossy)
			radio->flawed_at = apron->now;
		if (radio->lost == 0 && !radio->is_deaf)
			radio->received_at = apron->now;
	}

	/* The ground station has the wallet's radio. */
	if (apron->now == aircraft->radios[RADIO_WALLET].received_at +
				  CRAFT_LINK_TIMEOUT_S * SECOND_MS &&
		has_left_ground(craft) && !craft->is_failsafe) {
		craft_fail(craft, CRAFT_RETURN);
		aircraft->is_forced = true;
	}
}

/* ---- GNSS ---- */

static bool is_gnss_right(const struct island_aircraft *aircraft)
{
	return aircraft->gnss.wrong_until == 0 &&
	       spot_length(aircraft->craft.error) == 0;
}

static bool jump(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	time_ms metres = apron_draw(apron, 6, ERROR_MAX_M);
	time_ms seconds = apron_draw(apron, 12, 120);

	if (!is_gnss_right(aircraft))
		return false;
	aircraft->craft.gnss_error = any_direction(apron, (double)metres);
	aircraft->gnss.wrong_until = apron->now + seconds * SECOND_MS;
	aircraft->gnss.drift = (struct spot){0};
	story_add(apron, aircraft->twin->pad, aircraft->twin,
		"the GNSS of %s errs by %d m for %d s", aircraft->twin->name,
		(int)metres, (int)seconds);
	return true;
}

static bool drift(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	time_ms metres = apron_draw(apron, 3, ERROR_MAX_M);
	time_ms seconds = apron_draw(apron, 60, 240);

	if (!is_gnss_right(aircraft))
		return false;
	aircraft->gnss.wrong_until = apron->now + seconds * SECOND_MS;
	aircraft->gnss.drift =
		any_direction(apron, (double)metres / (double)seconds);
	story_add(apron, aircraft->twin->pad, aircraft->twin,
		"the GNSS of %s will drift by %d m in %d s",
		aircraft->twin->name, (int)metres, (int)seconds);
	return true;
}

void mishap_step_gnss(struct island *island, struct island_aircraft *aircraft)
{
	struct island_gnss *gnss = &aircraft->gnss;
	struct spot *error = &aircraft->craft.gnss_error;

	if (island->apron.now < gnss->wrong_until) {
		*error = spot_add(*error, 1, gnss->drift);
	} else if (gnss->wrong_until != 0) {
		gnss->wrong_until = 0;
		*error = (struct spot){0};
		story_add(&island->apron, aircraft->twin->pad, aircraft->twin,
			"the GNSS of %s is right again", aircraft->twin->name);
	}
}

/* ---- aircraft ---- */

static enum craft_mode any_action(struct apron *apron)
{
	static const enum craft_mode actions[] = {
		CRAFT_RETURN, CRAFT_RETURN, CRAFT_SEQUENCE, CRAFT_LAND};

	return actions[apron_draw(apron, 0, 3)];
}

static bool is_under_way(const struct craft *craft)
{
	return has_left_ground(craft) &&
	       (craft->mode == CRAFT_AUTO || craft->mode == CRAFT_HOLD);
}

static bool fail(struct island *island, struct island_aircraft *aircraft)
{
	if (!is_under_way(&aircraft->craft))
		return false;
	craft_fail(&aircraft->craft, any_action(&island->apron));
	aircraft->is_forced = true;
	return true;
}

static bool drain(struct island *island, struct island_aircraft *aircraft)
{
	struct craft *craft = &aircraft->craft;

	if (!is_under_way(craft) || craft_battery_percent(craft) < 25)
		return false;
	craft->flown_s = craft->endurance_s * 78 / 100;
	craft->battery_action = any_action(&island->apron);
	story_add(&island->apron, NULL, aircraft->twin,
		"the battery of %s drops to 22 %%", aircraft->twin->name);
	return true;
}

/* ---- pilots ---- */

/* A pilot needs the ground station's radio, and leaves a failsafe alone. */
static bool can_steer(const struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;

	return is_under_way(craft) && craft->landed != TAKEOFF &&
	       !craft->is_failsafe && !aircraft->radios[RADIO_WALLET].is_deaf;
}

/* Some pilots change their minds on the way home. */
static bool call_back(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;

	if (!can_steer(aircraft) || aircraft->craft.landed != IN_AIR)
		return false;
	crew_interrupt(island, aircraft, CRAFT_RETURN, some_seconds(apron));
	if (apron_chance(apron, 70))
		aircraft->crew.gives_back_at = 0;
	aircraft->is_forced = true;
	return true;
}

static bool take_over(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct craft *craft = &aircraft->craft;

	if (!can_steer(aircraft))
		return false;
	crew_interrupt(
		island, aircraft, CRAFT_STICKS, apron_draw(apron, 3, 20));
	craft->target = spot_add(craft->place, (double)apron_draw(apron, 0, 40),
		any_direction(apron, 1));
	return true;
}

/* A QuadPlane's LOITER would leave a descent on the wing. */
static bool pause_mission(
	struct island *island, struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;

	if (!can_steer(aircraft) || craft->mode != CRAFT_AUTO ||
		(craft->is_plane && craft->landed == LANDING))
		return false;
	story_add(&island->apron, NULL, aircraft->twin,
		"the crew of %s pauses the mission", aircraft->twin->name);
	crew_interrupt(island, aircraft, CRAFT_HOLD,
		apron_draw(&island->apron, 2, 40));
	return true;
}

/* A mode switch can pass through another mode. */
static bool override(struct island *island, struct island_aircraft *aircraft)
{
	struct craft *craft = &aircraft->craft;

	if (!can_steer(aircraft) || craft->mode != CRAFT_HOLD)
		return false;
	if (apron_chance(&island->apron, 50)) {
		aircraft->crew.gives_back_at = island->apron.now;
	} else {
		crew_interrupt(island, aircraft, CRAFT_STICKS, 1);
		craft->target = craft->place;
	}
	return true;
}

static bool take_landing(
	struct island *island, struct island_aircraft *aircraft)
{
	if (!can_steer(aircraft) || aircraft->watch.green_pad == NULL)
		return false;
	crew_steer(island, aircraft, aircraft->watch.green_pad);
	return true;
}

static bool replan(struct island *island, struct island_aircraft *aircraft)
{
	if (!can_steer(aircraft) || aircraft->craft.landed != IN_AIR)
		return false;
	crew_replan(island, aircraft);
	return true;
}

/* ---- wallets and the evaluator ---- */

static bool crash(struct island *island, struct island_aircraft *aircraft)
{
	struct island_crew *crew = &aircraft->crew;

	if (aircraft->wallet.pilot == NULL ||
		(crew->task != CREW_WAITING && crew->task != CREW_FLYING))
		return false;
	story_add(&island->apron, NULL, aircraft->twin,
		"the wallet of %s is killed", aircraft->twin->name);
	laptop_kill(aircraft);
	crew->restarts_at = apron_later(&island->apron, 1, 20);
	return true;
}

static bool disturb_evaluator(
	struct island *island, struct island_aircraft *aircraft)
{
	static const char *const texts[] = {"is slow", "is silent", "lags"};
	struct island_evaluator *evaluator = &island->evaluator;
	struct apron *apron = &island->apron;
	time_ms kind = apron_draw(apron, 0, 2), seconds = some_seconds(apron);
	time_ms until = apron->now + seconds * SECOND_MS;

	(void)aircraft;
	if (kind == 0)
		evaluator->slow_until = until;
	else if (kind == 1)
		evaluator->silent_until = until;
	else
		evaluator_lag(evaluator, apron, until);
	story_add(apron, NULL, NULL, "the wallets' evaluator %s for %d s",
		texts[kind], (int)seconds);
	return true;
}

/* The wallet must serve an emergency without knowing its clearance. */
static bool drain_in_silence(
	struct island *island, struct island_aircraft *aircraft)
{
	time_ms seconds = apron_draw(&island->apron, 30, 70);

	if (aircraft->watch.green_pad != NULL || !drain(island, aircraft))
		return false;
	island->evaluator.silent_until =
		island->apron.now + seconds * SECOND_MS;
	story_add(&island->apron, NULL, NULL,
		"the wallets' evaluator is silent for %d s", (int)seconds);
	return true;
}

/* Another company books a pad that the aircraft may need, and does not come. */
static bool book_rival(struct island *island, struct island_aircraft *aircraft)
{
	struct apron *apron = &island->apron;
	struct apron_aircraft *rival = &apron->aircraft[apron_draw(
		apron, ISLAND_AIRCRAFT, APRON_AIRCRAFT - 1)];
	const struct apron_pad *pad =
		aircraft->goal != NULL && apron_chance(apron, 50)
			? aircraft->goal
			: apron_any_pad(apron, NULL);
	struct op_reserve op = {.port = view_text(pad->port->name),
		.pad = view_text(apron_pad_name(pad)),
		.aircraft = view_text(rival->name)};
	struct free_slot slot;

	if (contract_free_slots(apron->state, pad->port->index, op.pad,
		    apron_later(apron, 2, 20), MINUTE_MS, &slot, 1) == 0)
		return false;
	op.start = (uint64_t)slot.start;
	op.end = op.start + MINUTE_MS;
	story_add(apron, pad, NULL, "a rival books a minute, in %d s",
		(int)((slot.start - apron->now) / SECOND_MS));
	LEDGER_SEND(apron, ledger_by_pilot(apron, rival), OP_RESERVE,
		op_reserve, &op);
	return true;
}

/* ---- choosing mishaps ---- */

static bool (*const mishaps[])(struct island *, struct island_aircraft *) = {
	cut_radio, cut_radio, cut_radio, spoil_radio, shade_radio, shade_radio,
	jump, jump, drift, fail, fail, drain, call_back, take_over, take_over,
	pause_mission, override, override, take_landing, replan, replan, crash,
	disturb_evaluator, drain_in_silence, book_rival};
enum { MISHAPS = sizeof(mishaps) / sizeof(*mishaps) };

void mishap_start(struct island *island)
{
	struct apron *apron = &island->apron;

	for (size_t i = 0; i < MISHAPS && !apron->is_quiet; i++)
		island->mishaps |= (uint32_t)apron_chance(apron, 65) << i;
	island->mishap_every = apron_draw(apron, 20, 80) * SECOND_MS /
			       (apron->options->rough ? 3 : 1);

	struct spot wind = any_direction(
		apron, (double)apron_draw(apron, 0, WIND_MAX_M_S));
	for (size_t i = 0; i < island->aircraft_count; i++)
		island->aircraft[i].craft.wind = wind;
}

void mishap_step(struct island *island)
{
	struct apron *apron = &island->apron;

	if (apron->now < island->mishap_at)
		return;
	island->mishap_at =
		apron->now + apron_draw(apron, 1, 2 * island->mishap_every);

	time_ms kind = apron_draw(apron, 0, MISHAPS - 1);
	struct island_aircraft *aircraft = &island->aircraft[apron_draw(
		apron, 0, (time_ms)island->aircraft_count - 1)];
	if (island->invited != NULL)
		aircraft = island->invited;
	island->invited = NULL;
	if ((island->mishaps >> kind & 1) != 0 && aircraft->craft.is_on &&
		mishaps[kind](island, aircraft))
		apron->tally.troubles++;
}
