/* sim/island/mishap.c -- see mishap.h.
 *
 * A mishap is a function of an aircraft that is switched on, and returns false
 * if it does not fit the moment.
 */
#include "mishap.h"

#include "laptop.h"
#include "sim/apron/ledger.h"
#include "sim/apron/story.h"

static time_ms some_seconds(struct apron *apron)
{
	return apron_draw(apron, 2, apron_chance(apron, 75) ? 15 : 90);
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

static bool call_back(struct island *island, struct island_aircraft *aircraft)
{
	(void)island;
	if (!is_under_way(&aircraft->craft) || aircraft->craft.landed != IN_AIR)
		return false;
	craft_set_mode(&aircraft->craft, CRAFT_RETURN);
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
	fail, fail, call_back, drain, crash, disturb_evaluator, book_rival};
enum { MISHAPS = sizeof(mishaps) / sizeof(*mishaps) };

void mishap_start(struct island *island)
{
	struct apron *apron = &island->apron;

	for (size_t i = 0; i < MISHAPS && !apron->is_quiet; i++)
		island->mishaps |= (uint32_t)apron_chance(apron, 65) << i;
	island->mishap_every = apron_draw(apron, 30, 120) * SECOND_MS /
			       (apron->options->rough ? 3 : 1);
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
	if ((island->mishaps >> kind & 1) != 0 && aircraft->craft.is_on &&
		mishaps[kind](island, aircraft))
		apron->tally.troubles++;
}
