/* fly/pilot/route.c -- turn a mission's legs into flights between pads. */
#include "route.h"

#include <math.h>
#include <string.h>

#include "contract/contract.h"
#include "overflight.h"

enum {
	CLEARANCE_MS = 60000, /* the default of a port's --clearance */
	ERROR_PART = 4,       /* an estimate may be wrong by a quarter */
};

static const struct site *visit(
	struct trip_route *route, struct site_match match, unsigned item)
{
	if (match.fit > SITE_FIELD && route->fault.fit == SITE_PAD) {
		route->fault = match;
		route->fault_item = item;
	}
	return match.fit == SITE_PAD ? match.site : NULL;
}

static void check_overflight(struct trip_route *route,
	const struct sites *sites, const struct aircraft_status *aircraft,
	size_t leg)
{
	struct pad_use use = overflight_find(sites, aircraft, leg);

	route->overflight = use;
	if (use.site == NULL || route->fault.fit != SITE_PAD)
		return;
	route->fault = (struct site_match){
		use.is_release ? SITE_DELIVERY : SITE_LOW, use.site};
	if (!position_is_valid(use.site->position))
		route->fault.fit = SITE_UNPLACED;
	route->fault_item = use.item;
}

void route_plan(struct trip_route *out, const struct sites *sites,
	const struct aircraft_status *aircraft, size_t leg)
{
	const struct mission_plan *mission = &aircraft->mission;
	bool is_flying = aircraft->landed != ON_GROUND;
	struct hop hop = {.legs = {leg}};

	*out = (struct trip_route){0};
	if (!is_flying && leg < mission->leg_count)
		hop.sites[LEG_TAKE_OFF] =
			visit(out, sites_match_start(sites, aircraft->position),
				mission->legs[leg].take_off_item);
	out->is_fault_at_start = out->fault.fit != SITE_PAD;

	for (size_t i = leg; i < mission->leg_count; i++) {
		const struct mission_leg *one = &mission->legs[i];
		const struct site *to = visit(
			out, sites_match(sites, one->to), one->landing_item);

		if (i == hop.legs[LEG_TAKE_OFF])
			hop.ground_ms = one->ground_ms;
		else
			hop.flight_ms += one->ground_ms;
		hop.flight_ms += is_flying && i == leg ? aircraft->remaining_ms
						       : one->flight_ms;
		if (to == NULL && i + 1 < mission->leg_count)
			continue;

		hop.sites[LEG_LANDING] = to;
		hop.legs[LEG_LANDING] = i;
		out->hops[out->count++] = hop;
		hop = (struct hop){.sites = {to}, .legs = {i + 1}};
	}

	check_overflight(out, sites, aircraft, leg);
}

/* Return the time from the start of a take-off's window to its landing's. */
static time_ms gap_of(const struct hop *hop, time_ms length_ms)
{
	const struct site *from = hop->sites[LEG_TAKE_OFF];
	const struct site *to = hop->sites[LEG_LANDING];
	time_ms gap =
		hop->flight_ms - hop->flight_ms / ERROR_PART - CLEARANCE_MS;
	time_ms least = from != NULL ? PAIR_FLIGHT_MS_MIN : 0;

	if (gap < least)
		gap = least;
	if (to != NULL && gap < to->lead_ms)
		gap = to->lead_ms;

	/* Two pads of one port may share their approach. */
	if (from != NULL && to != NULL && strcmp(from->port, to->port) == 0 &&
		gap < length_ms + to->buffers_ms)
		gap = length_ms + to->buffers_ms;
	return gap;
}

void route_schedule(struct trip_route *route, size_t first, time_ms depart,
	time_ms length_ms)
{
	for (size_t i = first; i < route->count; i++) {
		struct hop *hop = &route->hops[i];
		time_ms gap = gap_of(hop, length_ms);
		time_ms last = length_ms + hop->flight_ms +
			       hop->flight_ms / ERROR_PART;

		hop->start[LEG_TAKE_OFF] = depart;
		hop->end[LEG_TAKE_OFF] = depart + length_ms;
		hop->start[LEG_LANDING] = depart + gap;
		hop->end[LEG_LANDING] =
			depart + (last > gap ? last : gap) + CLEARANCE_MS;
		if (i + 1 == route->count)
			break;

		hop->end[LEG_LANDING] += hop[1].ground_ms;
		depart = hop->end[LEG_LANDING] +
			 hop->sites[LEG_LANDING]->buffers_ms;
	}
}
