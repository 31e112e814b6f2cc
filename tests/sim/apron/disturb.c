/* sim/apron/disturb.c -- see disturb.h. */
#include "disturb.h"

#include "rules.h"
#include "story.h"

bool disturb_port(struct apron *apron, struct apron_port *port,
	enum station_trouble trouble, const char *text)
{
	station_disturb(&port->station, trouble, apron->now,
		apron_some_time_later(apron));
	story_add_port(apron, port, "%s for %.0f s", text,
		(double)(port->station.until[trouble] - apron->now) /
			SECOND_MS);
	rules_on_disturbance(apron, port);
	return true;
}

bool disturb_cut_link(struct apron *apron, struct apron_pad *pad)
{
	return disturb_port(
		apron, pad->port, STATION_CUT, "the controller has no link");
}

bool disturb_spoil_link(struct apron *apron, struct apron_pad *pad)
{
	return disturb_port(apron, pad->port, STATION_FLAKY,
		"the controller's link delays and loses messages");
}

bool disturb_delay_evaluator(struct apron *apron, struct apron_pad *pad)
{
	return disturb_port(
		apron, pad->port, STATION_LAGGING, "the evaluator lags");
}

/* The checks excuse this like a lag, which lasts until the last query fails. */
bool disturb_move_evaluators(struct apron *apron, struct apron_pad *pad)
{
	struct station *station = &pad->port->station;

	disturb_port(
		apron, pad->port, STATION_MOVED, "the evaluators are moving");
	station_disturb(station, STATION_LAGGING, apron->now,
		station->until[STATION_MOVED] + 5 * SECOND_MS);
	rules_on_disturbance(apron, pad->port);
	return true;
}

bool disturb_lie(struct apron *apron, struct apron_pad *pad)
{
	static const char *const texts[STATION_LIES] = {
		[LIE_HIDES] = "a voter hides all changes",
		[LIE_INVENTS] = "a voter names blocks that do not exist",
		[LIE_NAMES_ALL] = "a voter names every block as a change",
		[LIE_STALE] = "a voter names an old height",
		[LIE_UNCONFIRMED] = "a voter pretends to have no majority",
		[LIE_MIXED] = "a voter changes its lie in each answer",
	};
	struct station *station = &pad->port->station;

	station->lie = (enum station_lie)apron_draw(apron, 0, STATION_LIES - 1);
	station->is_liar_fast = apron_chance(apron, 70);
	return disturb_port(
		apron, pad->port, STATION_LIED_TO, texts[station->lie]);
}

bool disturb_restart_nodes(struct apron *apron, struct apron_pad *pad)
{
	return disturb_port(apron, pad->port, STATION_UNFED,
		"the nodes restart in turn, and their feeds have gaps");
}

bool disturb_cheat(struct apron *apron, struct apron_pad *pad)
{
	pad->port->station.cheat = apron_chance(apron, 50);
	pad->port->cheated_at = apron->now;
	return disturb_port(apron, pad->port, STATION_CHEATED,
		"one of two evaluators lies");
}

bool disturb_isolate_voter(struct apron *apron, struct apron_pad *pad)
{
	return disturb_port(apron, pad->port, STATION_ISOLATED,
		"a voter is cut off from the other nodes");
}

bool disturb_narrow_link(struct apron *apron, struct apron_pad *pad)
{
	return disturb_port(apron, pad->port, STATION_NARROWED,
		"the controller reaches only two voters");
}

/* A satellite takes over from the usual link, often for several flights. */
bool disturb_slow_link(struct apron *apron, struct apron_pad *pad)
{
	struct station *station = &pad->port->station;

	if (rules_link_delay(apron, pad->port) != 0)
		return false;
	pad->port->slowed_at = apron->now;
	station->round_trip_ms = apron_chance(apron, 50) ? 600 : 1200;
	if (apron_chance(apron, 50))
		station_disturb(station, STATION_SLOW, apron->now,
			apron_later(apron, 120, 900));
	return disturb_port(apron, pad->port, STATION_SLOW,
		station->round_trip_ms == 600 ? "a round trip takes 600 ms"
					      : "a round trip takes 1,200 ms");
}
