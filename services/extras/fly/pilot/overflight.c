/* fly/pilot/overflight.c -- see overflight.h.
 */
#include "overflight.h"

#include <math.h>
#include <string.h>

#include "fly/pilot/autopilot/flat.h"
#include "fly/pilot/autopilot/path.h"

enum {
	LOW_M = 9,        /* a route that is planned at 10 m passes */
	BELOW_PLAN_M = 3, /* an autopilot keeps a height better than this */
	/* The depth below a pad that still counts as low above it. If a pad's
	 * elevation is given above the ellipsoid by mistake, it is about this
	 * much too great. */
	BELOW_M = 40,
	/* A take-off and a landing may differ this much from the direct way. A
	 * hold begins 30 m or more before a pad, and a clearance lasts 60 s. */
	DETOUR_M = 30,
	REVERSAL_M = 6,
	WAIT_S = 60,
	DRIFT_M = 5, /* a hover may move this far from its place */
};

/* One stretch near one site. The map's origin is that site. */
struct site_pass {
	const struct mission_path *path;
	const struct path_stretch *stretch;
	const struct site *site;
	struct flat_map map;
	struct flat_line line;
	/* Where the use of the site begins and ends, as parts of `line`: 0 is
	 * its start, and 1 its end. */
	double parts[2];
};

/* A pad without a position may be anywhere around its port's location. */
static struct position centre_of(const struct site *site)
{
	return position_is_valid(site->position) ? site->position
						 : site->location;
}

/* Return the distance from its centre within which a site is used. */
static double reach_of(const struct site *site)
{
	return position_is_valid(site->position) ? SITE_NEAR_M : SITE_PORT_M;
}

/* A pad without a position counts as level with home. */
static double height_above(
	const struct site *site, const struct path_point *point, double home_m)
{
	if (point->is_above_terrain || !position_is_valid(site->position))
		return point->height_m;
	return home_m + point->height_m - site->elevation_m;
}

/* Narrow `parts` to where the stretch is between BELOW_M below a level and
 * LOW_M above it. `from_m` and `to_m` are the heights of the stretch's ends
 * above that level. Return false, and change nothing, if no part is left. */
static bool keep_level(double parts[2], double from_m, double to_m)
{
	if (from_m == to_m)
		return from_m >= -BELOW_M && from_m < LOW_M;

	double top = (LOW_M - from_m) / (to_m - from_m);
	double bottom = (-BELOW_M - from_m) / (to_m - from_m);
	double first = fmax(parts[0], fmin(top, bottom));
	double last = fmin(parts[1], fmax(top, bottom));

	if (first > last || fmin(from_m, to_m) >= LOW_M)
		return false;
	parts[0] = first;
	parts[1] = last;
	return true;
}

/* Narrow the parts to the low ones. Return false if none is left. No aircraft
 * flies far below a pad, so such a pad's elevation is wrong, and it counts as
 * level with home. */
static bool keep_low(struct site_pass *pass, double home_m)
{
	const struct path_stretch *stretch = pass->stretch;
	double from_m = height_above(pass->site, &stretch->from, home_m);
	double to_m = height_above(pass->site, &stretch->to, home_m);

	if (keep_level(pass->parts, from_m, to_m))
		return true;
	return from_m + pass->parts[0] * (to_m - from_m) < 0 &&
	       keep_level(pass->parts, stretch->from.height_m,
		       stretch->to.height_m);
}

/* True if the pass ends in a wait that is nearer to its site than to any other,
 * and not at the place of the movement. */
static bool waits_aside(const struct site_pass *pass, const struct sites *sites,
	struct position at)
{
	struct position end = pass->stretch->to.place;

	return pass->stretch->own.wait_s > 0 && pass->parts[1] == 1 &&
	       position_distance(end, at) > DRIFT_M &&
	       sites_match(sites, end).site == pass->site;
}

/* True if a take-off or landing at `at` cannot avoid this pass: the pass is
 * above its own pad, or above a pad so near that the two areas overlap. A wait
 * above that other pad can be avoided, and so can a loop. */
static bool is_unavoidable(const struct site_pass *pass,
	const struct sites *sites, struct position at)
{
	const struct site *site = pass->site;
	const struct site *own = sites_match(sites, at).site;

	if (own == NULL || pass->stretch->is_repeated)
		return false;
	if (own == site)
		return true;
	return position_distance(centre_of(site), at) <=
		       reach_of(site) + SITE_NEAR_M &&
	       !waits_aside(pass, sites, at);
}

static double distance_at(
	const struct site_pass *pass, double part, struct position to)
{
	return flat_distance(
		flat_along(pass->line, part), flat_point_of(&pass->map, to));
}

/* True if the aircraft has come directly from its lift-off to the end of the
 * pass. */
static bool is_leaving(const struct site_pass *pass, struct position lift_off)
{
	const struct path_sums *before = &pass->stretch->before;
	const struct path_sums *own = &pass->stretch->own;
	double part = pass->parts[1];

	return before->length_m + part * own->length_m <=
		       distance_at(pass, part, lift_off) + DETOUR_M &&
	       before->sink_m + part * own->sink_m <= REVERSAL_M &&
	       before->wait_s + (part == 1 ? own->wait_s : 0) <= WAIT_S;
}

/* True if the aircraft goes directly from the start of the pass to its
 * touchdown. */
static bool is_arriving(const struct site_pass *pass)
{
	const struct path_sums *before = &pass->stretch->before;
	const struct path_sums *own = &pass->stretch->own;
	const struct path_sums *total = &pass->path->total;
	double part = pass->parts[0];

	return total->length_m - before->length_m - part * own->length_m <=
		       distance_at(pass, part, pass->path->leg->to) +
			       DETOUR_M &&
	       total->climb_m - before->climb_m - part * own->climb_m <=
		       REVERSAL_M &&
	       total->wait_s - before->wait_s <= WAIT_S;
}

/* True if the aircraft is already low above the site, and its mission leads
 * away from it. A pilot or a failsafe has brought the aircraft there. */
static bool is_behind(const struct site_pass *pass)
{
	const struct path_start *start = &pass->path->start;

	return start->is_flying && pass->parts[0] == 0 && pass->parts[1] < 1 &&
	       memcmp(&pass->stretch->from.place, &start->at.place,
		       sizeof(start->at.place)) == 0;
}

static bool find_near(struct site_pass *pass)
{
	const struct site *site = pass->site;

	pass->map = flat_map_at(centre_of(site));
	pass->line = (struct flat_line){
		flat_point_of(&pass->map, pass->stretch->from.place),
		flat_point_of(&pass->map, pass->stretch->to.place)};
	return flat_find_within(pass->parts, pass->line, reach_of(site));
}

/* True if a site has no place, or lies far north or south of the latitudes
 * between `from` and `to`. This spares most sites of a large network the exact
 * test. */
static bool is_far(const struct site *site, int64_t from, int64_t to)
{
	int64_t margin =
		100 * (int64_t)reach_of(site); /* a unit is about 1 cm */
	int64_t at = centre_of(site).latitude;

	return !position_is_valid(centre_of(site)) ||
	       (at < from - margin && at < to - margin) ||
	       (at > from + margin && at > to + margin);
}

/* The sites that a leg may use. */
struct site_choice {
	const struct site *few[256];
	size_t count; /* with `is_all`, the number of all sites */
	bool is_all;
};

static void choose_sites(struct site_choice *out, const struct sites *sites,
	const struct mission_path *path)
{
	*out = (struct site_choice){0};
	for (size_t i = 0; i < sites->count; i++) {
		const struct site *site = &sites->all[i];

		if (is_far(site, path->south, path->north) ||
			position_distance(centre_of(site), path->leg->to) >
				path->far_m + 2 * reach_of(site))
			continue;
		if (out->count == sizeof(out->few) / sizeof(*out->few)) {
			out->count = sites->count;
			out->is_all = true;
			return;
		}
		out->few[out->count++] = site;
	}
}

static struct pad_use use_of(const struct site_pass *pass)
{
	struct pad_use use = {pass->site, pass->stretch->item,
		pass->stretch->is_release, pass->site->position};

	if (!position_is_valid(use.place))
		use.place = flat_position_of(
			&pass->map, flat_along(pass->line, pass->parts[0]));
	return use;
}

/* A pad that has no position, at a port that has no location, may be anywhere.
 * So a release uses that pad, unless it is above a declared field. */
static struct pad_use find_blind_release(
	const struct path_stretch *stretch, const struct sites *sites)
{
	struct position at = stretch->from.place;

	if (!stretch->is_release || sites_match(sites, at).fit != SITE_UNKNOWN)
		return (struct pad_use){0};

	for (size_t i = 0; i < sites->count; i++) {
		const struct site *site = &sites->all[i];

		if (!position_is_valid(centre_of(site)))
			return (struct pad_use){site, stretch->item, true, at};
	}
	return (struct pad_use){0};
}

/* `home_m` is the height of home on the scale of the pads' heights. */
static struct pad_use find_on_path(
	struct mission_path *path, const struct sites *sites, double home_m)
{
	struct position lift_off =
		path->start.is_flying ? path->leg->from : path->start.at.place;
	const struct path_stretch *stretch;
	struct site_choice choice;

	choose_sites(&choice, sites, path);
	while ((stretch = path_next(path)) != NULL) {
		for (size_t i = 0; i < choice.count; i++) {
			const struct site *site =
				choice.is_all ? &sites->all[i] : choice.few[i];

			if (is_far(site, stretch->from.place.latitude,
				    stretch->to.place.latitude))
				continue;

			struct site_pass pass = {path, stretch, site};
			if (!find_near(&pass))
				continue;
			if (stretch->is_release)
				return use_of(&pass);

			if (!keep_low(&pass, home_m) || is_behind(&pass) ||
				(is_leaving(&pass, lift_off) &&
					is_unavoidable(
						&pass, sites, lift_off)) ||
				(is_arriving(&pass) &&
					is_unavoidable(
						&pass, sites, path->leg->to)))
				continue;
			return use_of(&pass);
		}

		struct pad_use use = find_blind_release(stretch, sites);
		if (use.site != NULL)
			return use;
	}
	return (struct pad_use){0};
}

/* Return the ledger's height of the pad at a place, or `otherwise_m`. */
static double elevation_at(
	const struct sites *sites, struct position at, double otherwise_m)
{
	const struct site *site = sites_pad(sites, at);

	return site != NULL ? site->elevation_m : otherwise_m;
}

/* An autopilot's height above the sea errs by metres, so a pad under its home
 * corrects that. A stop in a field counts as level with home. */
struct pad_use overflight_find(const struct sites *sites,
	const struct aircraft_status *aircraft, size_t leg)
{
	const struct mission_plan *plan = &aircraft->mission;
	struct pad_use use = {0};

	if (plan->items == NULL)
		return use;

	struct path_start start = path_start_of(aircraft);
	double error_m = start.at.home_m -
			 elevation_at(sites, start.at.home, start.at.home_m);
	for (size_t i = leg; i < plan->leg_count && use.site == NULL; i++) {
		const struct mission_leg *one = &plan->legs[i];
		double home_m = start.at.home_m - error_m;
		struct mission_path path;

		/* Assume the planned height unless the aircraft is well below
		 * it. Otherwise a small error of the height would cause a hold,
		 * which cannot cure that error and would never end. During a
		 * take-off, the aircraft is still climbing, so the planned
		 * height always counts. */
		if (start.is_flying)
			path_start_as_planned(&start, plan->items, one,
				aircraft->landed == TAKEOFF ? INFINITY
							    : BELOW_PLAN_M);
		path_begin(&path, plan->items, one, &start);
		use = find_on_path(&path, sites, home_m);
		path_start_after(&start, one,
			elevation_at(sites, one->to, home_m) - home_m);
	}
	return use;
}
