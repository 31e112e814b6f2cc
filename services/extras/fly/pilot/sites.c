/* fly/pilot/sites.c -- see sites.h. */
#include "sites.h"

#include <math.h>
#include <string.h>

enum {
	PAD_M = 5, /* the default of a port's --mavlink-radius */
	AMBIGUOUS_M = 1,
	FIELD_M = GNSS_ERROR_M, /* the radius of a declared field */
};

static struct site_match match_pad(
	const struct sites *sites, struct position at, double near_m)
{
	struct site_match best = {SITE_UNKNOWN, NULL, INFINITY};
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

/* A declared field counts last, so that no declaration hides a known pad. */
static struct site_match match_place(
	const struct sites *sites, struct position at, double near_m)
{
	if (!position_is_valid(at))
		return (struct site_match){SITE_NO_POSITION};

	struct site_match match = match_pad(sites, at, near_m);
	if (match.fit != SITE_UNKNOWN)
		return match;

	for (size_t i = 0; i < sites->count; i++) {
		const struct site *site = &sites->all[i];

		if (!position_is_valid(site->position) &&
			is_within(at, site->location, SITE_PORT_M))
			return (struct site_match){
				SITE_UNPLACED, site, INFINITY};
	}

	for (size_t i = 0; i < sites->field_count; i++) {
		if (is_within(at, sites->fields[i], FIELD_M))
			match.fit = SITE_FIELD;
	}
	return match;
}

struct site_match sites_match(const struct sites *sites, struct position at)
{
	return match_place(sites, at, SITE_NEAR_M);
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
	return match_place(sites, at, GNSS_ERROR_M);
}
