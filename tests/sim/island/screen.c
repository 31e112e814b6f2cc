/* sim/island/screen.c -- see screen.h. */
#include "screen.h"

#include <string.h>

#include "sim/apron/story.h"
#include "watch.h"

static bool has(const char *text, const char *words)
{
	return strstr(text, words) != NULL;
}

/* People need some seconds, and a repeated text does not slow them down. */
static void plan(struct island *island, time_ms *at, time_ms seconds_max)
{
	if (*at == 0)
		*at = apron_later(&island->apron, 1, seconds_max);
}

/* The wallet gets the time to end its own hold. */
static void plan_resume(struct island *island, struct island_aircraft *aircraft)
{
	if (aircraft->craft.mode == CRAFT_HOLD &&
		aircraft->crew.resumes_at == 0)
		aircraft->crew.resumes_at = apron_later(&island->apron, 10, 15);
}

/* A crew that is half way through a switch of modes reads the new text first.
 * The wallet takes a mode of under 3 s for noise. */
static void plan_booking(
	struct island *island, struct island_aircraft *aircraft)
{
	time_ms *at = &aircraft->crew.books_at;

	plan(island, at, 20);
	if (aircraft->craft.mode != CRAFT_AUTO)
		*at = latest(*at, island->apron.now + 5 * SECOND_MS);
}

static void read_verdict(struct island *island,
	struct island_aircraft *aircraft, const char *text)
{
	struct island_crew *crew = &aircraft->crew;

	if (has(text, "CLEARED")) {
		bool is_to_land = has(text, "to land");

		watch_green(island, aircraft, island_pad_in(island, text),
			is_to_land);
		if (is_to_land && !has(text, "by hand"))
			watch_course(island, aircraft);
		if (!is_to_land)
			plan(island, &crew->arms_at, 6);
		plan_resume(island, aircraft);
		crew->takes_over_at = 0;
	} else if (has(text, "no clearance is needed")) {
		aircraft->watch.green_pad = NULL;
		plan(island, &crew->arms_at, 6);
		plan_resume(island, aircraft);
	} else if (has(text, "NOT cleared") || has(text, "not cleared") ||
		   has(text, "EMERGENCY") || has(text, "wait") ||
		   has(text, "will ask") || has(text, "landed") ||
		   has(text, "ledger silent") || has(text, "returning")) {
		aircraft->watch.green_pad = NULL;
		crew->arms_at = crew->resumes_at = 0;
	}
}

/* Most crews follow a diversion by their own policy. Some also take a place
 * that the wallet only shows, and the others wait. */
static void read_course(struct island *island, struct island_aircraft *aircraft,
	const char *text)
{
	struct island_crew *crew = &aircraft->crew;
	unsigned percent = 0;

	if (has(text, "take over") || has(text, ": divert"))
		percent = crew->is_distracted ? 0 : 100;
	else if (has(text, "by hand until"))
		percent = 100;
	else if (has(text, "DIVERT: fly to"))
		percent = 80;
	else if (has(text, "fly to") || has(text, "another place is free"))
		percent = 30;
	if (percent == 0 || !apron_chance(&island->apron, percent))
		return;

	bool is_anywhere = has(text, ": divert") && !has(text, "steer to");
	plan(island, &crew->takes_over_at, 6);
	crew->named_pad = is_anywhere ? NULL : island_pad_in(island, text);
}

/* A mission that is changed in a descent flies on at that height. And a new
 * landing can be on higher ground than the last waypoint was planned for. The
 * model follows the ground, but an autopilot keeps that waypoint's altitude. */
static bool may_pass_low(const struct craft *craft)
{
	const struct craft_item *last = NULL;

	if (craft->landed == ON_GROUND)
		return false;
	for (size_t i = 0; i < craft->item_count; i++) {
		if (craft->items[i].kind == CRAFT_WAYPOINT)
			last = &craft->items[i];
		if (craft->items[i].kind == CRAFT_LANDING && i >= craft->item)
			break;
	}

	double ground_m = craft_ground_m(craft, craft_destination(craft));
	return craft->height_m < WATCH_LOW_M ||
	       (last != NULL &&
		       craft_ground_m(craft, last->place) + last->height_m <
			       ground_m + WATCH_LOW_M);
}

void screen_show(struct island *island, struct island_aircraft *aircraft,
	const struct mavlink_frame *frame)
{
	struct mavlink_statustext shown = mavlink_unpack_statustext(frame);
	struct island_crew *crew = &aircraft->crew;
	char text[MAVLINK_TEXT_MAX + 1] = "";

	memcpy(text, shown.text, MAVLINK_TEXT_MAX);
	story_add(&island->apron, NULL, aircraft->twin, "%s reads \"%s\"",
		aircraft->twin->name, text);
	read_verdict(island, aircraft, text);
	read_course(island, aircraft, text);
	if (has(text, "cannot hold: take over"))
		aircraft->watch.hold.given_up_at = island->apron.now;
	if (has(text, "is low above") && may_pass_low(&aircraft->craft))
		aircraft->watch.hold.low_until = island->apron.now + MINUTE_MS;
	/* The ledger cannot know that this take-off needs no landing. */
	if (has(text, "landing was taken away") &&
		island_pad_at(island, craft_destination(&aircraft->craft)) ==
			NULL)
		aircraft->watch.stranded_until = island->apron.now + MINUTE_MS;
	if (has(text, "; disarm"))
		crew->until = earlier_of(
			crew->until, apron_later(&island->apron, 2, 10));
	if (has(text, "next mission"))
		plan_booking(island, aircraft);
	if (has(text, "ask again") || has(text, "call the port"))
		plan(island, &crew->asks_at, 20);
}
