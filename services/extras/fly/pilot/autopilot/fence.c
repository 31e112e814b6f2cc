/* fly/pilot/autopilot/fence.c -- see fence.h.
 */
#include "fence.h"

#include <math.h>

#include "flat.h"

/* ---- reading ---- */

struct fence_point fence_point_of(const struct mavlink_mission_item_int *report)
{
	/* MAV_CMD_NAV_FENCE_* */
	enum { POLYGON_IN = 5001, POLYGON_OUT, CIRCLE_IN, CIRCLE_OUT };
	uint16_t command = report->command;
	float value = report->param1 > 0 ? fminf(report->param1, 1e8f) : 0;
	struct fence_point point = {{report->x, report->y},
		.is_exclusion =
			command == POLYGON_OUT || command == CIRCLE_OUT};

	if (command == POLYGON_IN || command == POLYGON_OUT)
		point.corners = (uint16_t)fminf(value, UINT16_MAX);
	if (command == CIRCLE_IN || command == CIRCLE_OUT) {
		point.is_circle = true;
		point.radius_m = value;
	}
	return point;
}

/* The parameters that every release with a fence has. */
static const struct fence_parameter {
	enum parameter which;
	unsigned airframes;
} needed[] = {
	{FENCE_ENABLE, ARDUPILOT},
	{FENCE_AUTOENABLE, ARDUPLANE},
	{FENCE_ACTION, ARDUPILOT},
	{FENCE_TYPE, ARDUPILOT},
	{FENCE_RADIUS, ARDUPILOT},
	{FENCE_ALT_MAX, ARDUPILOT},
	{GF_ACTION, PX4},
	{GF_MAX_HOR_DIST, PX4},
	{GF_MAX_VER_DIST, PX4},
};

static enum parameter find_needed(
	const struct autopilot_parameters *parameters, bool is_known)
{
	for (size_t i = 0; i < sizeof(needed) / sizeof(*needed); i++) {
		if ((needed[i].airframes & parameters->airframe) != 0 &&
			(parameters_get(parameters, needed[i].which) >= 0) ==
				is_known)
			return needed[i].which;
	}
	return PARAMETER_COUNT;
}

enum parameter fence_unknown_parameter(
	const struct autopilot_parameters *parameters)
{
	return find_needed(parameters, false);
}

bool fence_is_supported(const struct autopilot_parameters *parameters)
{
	return find_needed(parameters, true) != PARAMETER_COUNT;
}

static struct fence_rules px4_rules(
	const struct autopilot_parameters *parameters)
{
	enum { ONLY_WARNS = 1 };

	if (parameters_get(parameters, GF_ACTION) <= ONLY_WARNS)
		return (struct fence_rules){0};
	return (struct fence_rules){true, parameters->values[GF_MAX_HOR_DIST],
		parameters->values[GF_MAX_VER_DIST], .switched_by = GF_ACTION,
		.radius_by = GF_MAX_HOR_DIST, .height_by = GF_MAX_VER_DIST,
		.uses_list = true};
}

struct fence_rules fence_rules_of(const struct autopilot_parameters *parameters)
{
	enum { ONLY_REPORTS = 0 };
	enum { HEIGHT = 1, RADIUS = 2, LIST = 4 }; /* FENCE_TYPE */
	enum { UNION = 2 };                        /* FENCE_OPTIONS */
	enum { SEA = 0, TERRAIN = 3 };             /* FENCE_ALT_MAX_TP */
	int level = parameters_get(parameters, FENCE_ALT_MAX_TP);
	int types = parameters_get(parameters, FENCE_TYPE);
	int options = parameters_get(parameters, FENCE_OPTIONS);
	bool is_automatic = parameters_get(parameters, FENCE_AUTOENABLE) > 0;

	if ((parameters->airframe & ARDUPILOT) == 0)
		return px4_rules(parameters);
	if (types < 0 ||
		parameters_get(parameters, FENCE_ACTION) == ONLY_REPORTS)
		return (struct fence_rules){0};

	return (struct fence_rules){
		.is_on = is_automatic ||
			 parameters_get(parameters, FENCE_ENABLE) > 0,
		.radius_m = (types & RADIUS) != 0
				    ? parameters->values[FENCE_RADIUS]
				    : 0,
		.height_m = (types & HEIGHT) != 0
				    ? parameters->values[FENCE_ALT_MAX]
				    : 0,
		.is_above_sea = level == SEA,
		.is_above_terrain = level == TERRAIN,
		.switched_by = is_automatic ? FENCE_AUTOENABLE : FENCE_ENABLE,
		.radius_by = FENCE_RADIUS,
		.height_by = FENCE_ALT_MAX,
		.uses_list = (types & LIST) != 0,
		.is_union = options > 0 && (options & UNION) != 0,
		.plans_around = parameters_get(parameters, OA_TYPE) > 0,
	};
}

/* ---- shapes ---- */

/* A line with the room to each side of it. */
struct fence_corridor {
	struct flat_map map;
	struct flat_line line;
	double room_m;
};

/* True if the corridor is all on the permitted side of a circle. */
static bool keeps_to_circle(
	const struct fence_corridor *way, const struct fence_point *circle)
{
	struct flat_point centre = flat_point_of(&way->map, circle->place);

	if (circle->is_exclusion)
		return flat_distance_to_point(way->line, centre) - way->room_m >
		       circle->radius_m;
	return fmax(flat_distance(way->line.from, centre),
		       flat_distance(way->line.to, centre)) +
		       way->room_m <
	       circle->radius_m;
}

/* A point is inside if an odd number of edges lies to the east of it. */
static bool is_to_the_east(struct flat_line edge, struct flat_point point)
{
	if ((edge.from.north_m > point.north_m) ==
		(edge.to.north_m > point.north_m))
		return false;

	double part = (point.north_m - edge.from.north_m) /
		      (edge.to.north_m - edge.from.north_m);
	return flat_along(edge, part).east_m > point.east_m;
}

/* True if the ranges a..b and c..d are more than `gap` apart. The ends of each
 * range may come in either order. */
static bool are_apart(double a, double b, double c, double d, double gap)
{
	return (a > b ? a : b) + gap < (c < d ? c : d) ||
	       (c > d ? c : d) + gap < (a < b ? a : b);
}

/* True if an edge touches the corridor. The two tests of ranges are cheap, and
 * spare most edges the exact distance. */
static bool touches(const struct fence_corridor *way, struct flat_line edge)
{
	const struct flat_line *line = &way->line;

	return !are_apart(line->from.north_m, line->to.north_m,
		       edge.from.north_m, edge.to.north_m, way->room_m) &&
	       !are_apart(line->from.east_m, line->to.east_m, edge.from.east_m,
		       edge.to.east_m, way->room_m) &&
	       flat_distance_to_line(*line, edge) <= way->room_m;
}

/* True if the corridor is all on the permitted side of a polygon. */
static bool keeps_to_polygon(
	const struct fence_corridor *way, const struct fence_point *corners)
{
	size_t count = corners->corners;
	struct flat_line edge = {
		.to = flat_point_of(&way->map, corners[count - 1].place)};
	bool is_inside = false;

	for (size_t i = 0; i < count; i++) {
		edge = (struct flat_line){
			edge.to, flat_point_of(&way->map, corners[i].place)};
		if (touches(way, edge))
			return false;
		is_inside ^= is_to_the_east(edge, way->line.from);
	}
	return is_inside != corners->is_exclusion;
}

struct fence_tally {
	/* Inclusion zones: all of them, and those that the corridor leaves. */
	size_t inclusions, left;
	bool enters_exclusion;
};

static struct fence_tally count_breaches(
	const struct fence_list *list, const struct fence_corridor *way)
{
	size_t count = list->count <= FENCE_POINTS_MAX ? list->count : 0;
	struct fence_tally tally = {0};

	for (size_t i = 0; i < count;) {
		const struct fence_point *first = &list->points[i];
		bool is_polygon =
			first->corners >= 3 && first->corners <= count - i;

		i += is_polygon ? first->corners : 1;
		if (!is_polygon && !first->is_circle)
			continue;

		bool is_kept = is_polygon ? keeps_to_polygon(way, first)
					  : keeps_to_circle(way, first);
		if (first->is_exclusion) {
			tally.enters_exclusion |= !is_kept;
		} else {
			tally.inclusions++;
			tally.left += !is_kept;
		}
	}
	return tally;
}

/* The way may pass from one inclusion of a union into another. So it is taken
 * in pieces, each of which must fit into one of them. */
static bool keeps_to_list(const struct fence_list *list, bool is_union,
	const struct fence_corridor *way)
{
	enum { PIECES_MAX = 256, PIECE_M = 1 };
	double length_m = flat_distance(way->line.from, way->line.to);
	struct fence_corridor piece = *way;
	double done = 0, size = 1; /* as parts of the way */

	for (int i = 0; i < PIECES_MAX && done < 1; i++) {
		piece.line = (struct flat_line){flat_along(way->line, done),
			flat_along(way->line, done + size)};
		struct fence_tally tally = count_breaches(list, &piece);

		if (tally.enters_exclusion || (tally.left > 0 && !is_union))
			return false;
		if (tally.left == 0 || tally.left < tally.inclusions) {
			done += size;
			size = fmin(2 * size, 1 - done);
		} else if (size * length_m > PIECE_M) {
			size /= 2;
		} else {
			return false;
		}
	}
	return done >= 1;
}

/* ---- the whole fence ---- */

static bool is_too_high(const struct fence_rules *rules,
	const struct path_point *point, double home_m)
{
	if (point->is_above_terrain && !rules->is_above_terrain)
		return false;
	return rules->height_m > 0 &&
	       point->height_m + (rules->is_above_sea ? home_m : 0) >=
		       rules->height_m;
}

enum fence_breach fence_check(const struct fence_rules *rules,
	const struct fence_list *list, const struct mission_start *start,
	const struct path_stretch *stretch, double room_m)
{
	struct fence_corridor way = {
		flat_map_at(stretch->to.place), .room_m = room_m};
	struct position home = start->home;
	double far_m = fmax(position_distance(home, stretch->from.place),
		position_distance(home, stretch->to.place));

	if (!stretch->is_fenced)
		return BREACH_NONE;
	if (is_too_high(rules, &stretch->to, start->home_m))
		return BREACH_HEIGHT;
	if (rules->radius_m > 0 && position_is_valid(home) &&
		far_m + room_m >= rules->radius_m)
		return BREACH_RADIUS;

	if (!rules->plans_around)
		way.line.from = flat_point_of(&way.map, stretch->from.place);
	return !rules->uses_list || keeps_to_list(list, rules->is_union, &way)
		       ? BREACH_NONE
		       : BREACH_LIST;
}
