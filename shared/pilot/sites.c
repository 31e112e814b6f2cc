/* pilot/sites.c -- see sites.h. */
#include "sites.h"

#include <math.h>
#include <string.h>

enum {
	PAD_M = 5, /* the default of a port's --mavlink-radius */
	AMBIGUOUS_M = 1,
};

static struct site_match match_pad(
	const struct sites *sites, struct position at, double near_m)
{
	struct site_match best = {SITE_FIELD, NULL, INFINITY};
	double second_m = INFINITY;

	for (size_t i = 0; i < sites->count; i++) {
		const struct site *site = &sites->all[i];

		if (!position_is_valid(site->position))
			continue;
		double metres = position_distance(at, site->position);
		second_m = fmin(second_m, fmax(metres, best.distance_m));
		if (metres < best.distance_m && metres <= near_m)
			best = (struct site_match){
				metres <= PAD_M ? SITE_PAD : SITE_BESIDE, site,
				metres};
	}

	if (best.fit == SITE_PAD && second_m - best.distance_m < AMBIGUOUS_M)
		best.fit = SITE_AMBIGUOUS;
	return best;
}

static bool is_within(struct position at, struct position place, double metres)
{
	return position_is_valid(place) &&
	       position_distance(at, place) <= metres;
}

struct site_match sites_match(const struct sites *sites, struct position at)
{
	if (!position_is_valid(at))
		return (struct site_match){SITE_NO_POSITION};

	/* A place that may be a pad must not count as a field, or the aircraft
	 * would land there without a clearance. */
	struct site_match match = match_pad(sites, at, SITE_NEAR_M);
	for (size_t i = 0; i < sites->count && match.fit == SITE_FIELD; i++) {
		const struct site *site = &sites->all[i];
		bool was_here = is_within(at, site->former, SITE_NEAR_M);

		if (position_is_valid(site->position) && was_here)
			match = (struct site_match){SITE_BESIDE, site,
				position_distance(at, site->position)};
		else if (!position_is_valid(site->position) &&
			 (was_here ||
				 is_within(at, site->location, SITE_PORT_M)))
			match = (struct site_match){
				SITE_UNPLACED, site, INFINITY};
	}
	return match;
}

const struct site *sites_pad(const struct sites *sites, struct position at)
{
	struct site_match match = sites_match(sites, at);

	return match.fit == SITE_PAD ? match.site : NULL;
}

const struct site *sites_find(
	const struct sites *sites, const char *port, const char *pad)
{
	for (size_t i = 0; i < sites->count; i++) {
		if (strcmp(sites->all[i].port, port) == 0 &&
			strcmp(sites->all[i].pad, pad) == 0)
			return &sites->all[i];
	}
	return NULL;
}

bool site_is_booked(const struct site *site, const struct perch_reservation *r)
{
	if (site == NULL)
		return r->port[0] == '\0';
	return strcmp(site->port, r->port) == 0 &&
	       strcmp(site->pad, r->pad) == 0;
}

struct site_match sites_match_start(
	const struct sites *sites, struct position at)
{
	struct site_match match = sites_match(sites, at);

	return match.fit == SITE_FIELD ? match_pad(sites, at, GNSS_ERROR_M)
				       : match;
}
