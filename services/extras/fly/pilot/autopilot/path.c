/* fly/pilot/autopilot/path.c -- see path.h.
 */
#include "path.h"

#include <math.h>

#include "base/check.h"
#include "flat.h"

enum { ENDLESS_S = 24 * 3600 };

/* ---- stretches ---- */

/* Add a stretch of the current item. The aircraft's place does not change. */
static void add(struct mission_path *path, struct path_stretch stretch)
{
	if (!position_is_valid(stretch.from.place) ||
		!position_is_valid(stretch.to.place))
		return;

	stretch.item = (uint16_t)path->order.index;
	stretch.is_fenced = path->is_fenced;
	stretch.is_repeated = path->rounds[path->order.index] > 0;
	stretch.before = path->done;
	path->done.length_m += stretch.own.length_m;
	path->done.climb_m += stretch.own.climb_m;
	path->done.sink_m += stretch.own.sink_m;
	path->done.wait_s += stretch.own.wait_s;
	if (path->is_known)
		return;

	CHECK(path->ready_count < sizeof(path->ready) / sizeof(*path->ready));
	path->ready[path->ready_count++] = stretch;
}

static void move(struct mission_path *path, struct path_point to, double wait_s)
{
	struct path_stretch stretch = {path->at, to, .own.wait_s = wait_s};

	/* If the mission has no take-off item, PX4 first climbs to the
	 * waypoint's height. */
	if (!path->is_flying) {
		stretch.from = to;
		stretch.from.place = path->at.place;
	}
	stretch.own.length_m = position_distance(stretch.from.place, to.place);
	if (stretch.from.is_above_terrain == to.is_above_terrain) {
		stretch.own.climb_m =
			fmax(0, to.height_m - stretch.from.height_m);
		stretch.own.sink_m =
			fmax(0, stretch.from.height_m - to.height_m);
	}
	add(path, stretch);

	path->at = to;
	path->is_flying = true;
	path->near = NULL;
	path->later_s = 0;
}

/* Return where an item takes the aircraft. */
static struct path_point target_of(
	const struct mission_path *path, const struct mission_item *item)
{
	struct path_point to = path->at;

	if (item->kind == ITEM_LAND || item->kind == ITEM_RETURN)
		to.place = path->leg->to;
	else if (item->kind != ITEM_TAKE_OFF && position_is_valid(item->place))
		to.place = item->place;

	/* A landing and a payload place fly there at the last height. */
	if (item->level == LEVEL_KEPT || item->kind == ITEM_LAND ||
		item->kind == ITEM_PLACE)
		return to;
	to.height_m = item->height_m;
	if (item->level == LEVEL_SEA)
		to.height_m -= path->start.at.home_m;
	to.is_above_terrain = item->level == LEVEL_TERRAIN;
	return to;
}

/* ---- items ---- */

/* Fly to the nearest point of a circle, and once around it. */
static void circle(struct mission_path *path, struct path_point centre,
	double radius_m, double wait_s)
{
	struct flat_map map = flat_map_at(centre.place);
	struct flat_point from = flat_point_of(&map, path->at.place);
	double first = atan2(from.east_m, from.north_m);
	int chords = path->is_known ? 1 : PATH_CHORDS;

	for (int i = 0; i <= chords; i++) {
		double angle = first + 2 * M_PI * i / chords;
		struct path_point to = centre;

		to.place = flat_position_of(
			&map, (struct flat_point){radius_m * cos(angle),
				      radius_m * sin(angle)});
		if (i == 0)
			move(path, to, 0);
		else
			add(path, (struct path_stretch){path->at, to,
					  .own.wait_s = wait_s / chords});
		path->at = to;
	}
}

static void fly(struct mission_path *path, const struct mission_item *item)
{
	struct path_point to = target_of(path, item);
	double radius_m = item->radius_m > 0 ? item->radius_m
					     : path->start.habits.circle_m;
	double wait_s = item->kind == ITEM_LOITER
				? ENDLESS_S
				: mission_wait_s(item, &path->start.at,
					  path->speed_m_s);

	if (item->shape == SHAPE_CIRCLE ||
		(item->shape == SHAPE_HOVER_OR_CIRCLE &&
			!path->start.habits.can_hover))
		circle(path, to, radius_m, wait_s);
	else
		move(path, to, wait_s);

	if (item->kind == ITEM_PLACE)
		add(path, (struct path_stretch){to, to, .is_release = true});
}

/* Return where the aircraft flies while the current item is carried out. */
static struct path_point next_target(const struct mission_path *path)
{
	const struct mission *mission = path->mission;
	size_t next = mission_next_move(mission, path->order.index);

	for (size_t i = path->order.index; i < next; i++) {
		if (mission->items[i].kind == ITEM_DELAY)
			return path->at;
	}
	return next < mission->count ? target_of(path, &mission->items[next])
				     : path->at;
}

/* A condition puts a release off, while the aircraft flies on. Its speed is not
 * exact, so a wait in seconds spreads the release over a part of the way. */
static void release(struct mission_path *path)
{
	struct path_stretch stretch = {path->at, path->at, .is_release = true};
	struct position to = next_target(path).place;

	if (position_is_valid(to)) {
		struct flat_map map = flat_map_at(path->at.place);
		struct flat_line way = {.to = flat_point_of(&map, to)};
		double length_m = fmax(1, flat_distance(way.from, way.to));
		double near =
			path->near != NULL
				? fmax(0, 1 - path->near->value / length_m)
				: 0;
		double later = path->later_s * path->speed_m_s / length_m;

		stretch.from.place = flat_position_of(
			&map, flat_along(way, fmin(1, near + 0.5 * later)));
		stretch.to.place = flat_position_of(
			&map, flat_along(way, fmin(1, near + 1.25 * later)));
	}
	add(path, stretch);
}

/* The order of the items leaves an endless pattern after one round, so the way
 * back to its start would be missing. */
static void close_pattern(struct mission_path *path)
{
	const struct mission *mission = path->mission;
	size_t first = mission_next_move(
		mission, mission_jump_target(
				 mission, &mission->items[path->order.index]));
	struct path_stretch stretch = {
		path->at, path->at, .own.wait_s = ENDLESS_S};

	if (first < path->order.index)
		stretch.to = target_of(path, &mission->items[first]);
	add(path, stretch);
}

/* Follow an item that changes how the later ones are flown. */
static void note_setting(
	struct mission_path *path, const struct mission_item *item)
{
	if (item->kind == ITEM_FENCE)
		path->is_fenced = item->value != 0;
	if (item->kind == ITEM_SPEED)
		path->speed_m_s = item->value > 0 ? item->value
						  : path->start.at.cruise_m_s;
}

static void follow(struct mission_path *path, const struct mission_item *item)
{
	note_setting(path, item);
	if (mission_is_flight(item->kind))
		fly(path, item);
	else if (item->kind == ITEM_LAND || item->kind == ITEM_RETURN)
		move(path, target_of(path, item), 0);
	else if (item->kind == ITEM_DELAY)
		move(path, path->at, item->value);
	else if (item->kind == ITEM_RELEASE)
		release(path);
	else if (item->kind == ITEM_NEAR)
		path->near = item;
	else if (item->kind == ITEM_LATER)
		path->later_s += item->value;
	else if (mission_ends_pattern(path->mission, path->order.index))
		close_pattern(path);
}

/* Return a digest (FNV-1a, by words) of all that shapes the next stretches. */
static uint32_t state_of(const struct mission_path *path)
{
	enum { GRID = 16 }; /* a circle's rounding moves a place by less */
	const int64_t facts[] = {path->at.place.latitude / GRID,
		path->at.place.longitude / GRID,
		llround(10 * path->at.height_m), path->at.is_above_terrain,
		path->is_fenced, llround(10 * path->speed_m_s),
		llround(path->later_s),
		path->near != NULL ? path->near - path->mission->items : -1};
	uint32_t digest = 2166136261u;

	for (size_t i = 0; i < sizeof(facts) / sizeof(*facts); i++)
		digest = (digest ^ (uint32_t)facts[i]) * 16777619u;
	return digest;
}

/* Follow the current item. From its third round on, it yields no stretches if
 * it begins in the same state as the last time. The number of rounds alone
 * would not suffice: another jump may have run out, and changed the way. */
static void follow_round(struct mission_path *path)
{
	size_t index = path->order.index;
	uint32_t state = state_of(path);

	path->is_known =
		path->rounds[index] == 2 && path->states[index] == state;
	follow(path, &path->mission->items[index]);
	path->states[index] = state;
	if (path->rounds[index] < 2)
		path->rounds[index]++;
}

/* ---- the whole leg ---- */

/* Arming moves home to the aircraft, also in height. */
struct path_start path_start_of(const struct aircraft_status *status)
{
	double height_m = status->is_armed ? status->height_m : 0;
	struct mission_start at = {status->position, status->home, height_m,
		status->home_m + status->height_m - height_m,
		status->habits.cruise_m_s, status->habits.is_arduplane};

	return (struct path_start){
		at, status->habits, status->landed != ON_GROUND, status->item};
}

void path_start_after(struct path_start *start, const struct mission_leg *leg,
	double ground_m)
{
	start->is_flying = start->is_above_terrain = false;
	start->at.place = leg->to;
	start->at.height_m = ground_m;
	if (start->habits.disarms_at_stops) {
		start->at.home = leg->to;
		start->at.home_m += ground_m;
		start->at.height_m = 0;
	}
}

/* Return the point of a stretch that is as far from its end as a place is. A
 * height above the terrain and one above home cannot be interpolated, so then
 * the end with the greater height counts. */
static struct path_point point_beside(
	const struct path_stretch *stretch, struct position place)
{
	struct path_point from = stretch->from, to = stretch->to;
	double length_m = position_distance(from.place, to.place);
	double left_m = position_distance(place, to.place);

	if (from.is_above_terrain != to.is_above_terrain)
		return from.height_m > to.height_m ? from : to;
	if (left_m >= length_m)
		return from;
	to.height_m += (from.height_m - to.height_m) * left_m / length_m;
	return to;
}

/* A loop or a circle gives an item several stretches. The nearest counts. */
void path_start_as_planned(struct path_start *start,
	const struct mission *mission, const struct mission_leg *leg,
	double margin_m)
{
	struct flat_map map = flat_map_at(start->at.place);
	double real_m = start->at.height_m;
	size_t next = mission_next_move(mission, start->item);
	struct path_start ground = *start;
	const struct path_stretch *stretch;
	double nearest_m = INFINITY;
	struct mission_path path;

	ground.is_flying = false;
	if (position_is_valid(leg->from))
		ground.at.place = leg->from;
	path_begin(&path, mission, leg, &ground);
	while ((stretch = path_next(&path)) != NULL) {
		if (stretch->is_release ||
			(stretch->item != start->item && stretch->item != next))
			continue;

		struct flat_line line = {
			flat_point_of(&map, stretch->from.place),
			flat_point_of(&map, stretch->to.place)};
		double metres =
			flat_distance_to_point(line, (struct flat_point){0});
		if (metres >= nearest_m)
			continue;

		struct path_point point =
			point_beside(stretch, start->at.place);
		nearest_m = metres;
		start->at.height_m = point.height_m;
		if (!point.is_above_terrain &&
			real_m < point.height_m - margin_m)
			start->at.height_m = real_m;
		start->is_above_terrain = point.is_above_terrain;
	}
}

const struct path_stretch *path_next(struct mission_path *path)
{
	struct mission_order *order = &path->order;

	while (path->taken_count == path->ready_count) {
		if (order->index > path->leg->landing_item ||
			order->steps == MISSION_STEPS_MAX)
			return NULL;

		path->ready_count = path->taken_count = 0;
		follow_round(path);
		mission_advance(order, path->mission, true);
	}
	return &path->ready[path->taken_count++];
}

static void include(struct mission_path *path, struct position place)
{
	if (place.latitude < path->south)
		path->south = place.latitude;
	if (place.latitude > path->north)
		path->north = place.latitude;
	path->far_m =
		fmax(path->far_m, position_distance(place, path->leg->to));
}

void path_begin(struct mission_path *out, const struct mission *mission,
	const struct mission_leg *leg, const struct path_start *start)
{
	size_t first = start->is_flying && start->item > leg->take_off_item
			       ? start->item
			       : leg->take_off_item;

	*out = (struct mission_path){mission, leg, *start, .order.index = first,
		.at = {start->at.place, start->at.height_m,
			start->is_above_terrain},
		.is_flying = start->is_flying, .is_fenced = start->is_fenced,
		.speed_m_s = start->at.cruise_m_s};
	for (size_t i = 0; i < first && i < leg->landing_item; i++)
		note_setting(out, &mission->items[i]);
	if (start->is_flying && position_is_valid(leg->from))
		out->done.length_m =
			position_distance(leg->from, start->at.place);

	struct mission_path whole = *out;
	const struct path_stretch *stretch;

	out->south = INT32_MAX;
	out->north = INT32_MIN;
	while ((stretch = path_next(&whole)) != NULL) {
		include(out, stretch->from.place);
		include(out, stretch->to.place);
	}
	out->total = whole.done;
}
