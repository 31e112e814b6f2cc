/* sim/island/craft.c -- see craft.h. */
#include "craft.h"

#include <math.h>
#include <string.h>

#include "base/check.h"

enum {
	SPIN_UP_S = 3,
	PLANE_SETTLE_S = 3,
	PLANE_RETURN_M = 15,
	GLITCH_S = 10, /* the estimate ignores a step of the receiver so long */
	SEA_M = 40,    /* the sea lies this far below the origin */
};

static const double acceleration_m_s2 = 2.5;

struct spot spot_add(struct spot a, double times, struct spot b)
{
	return (struct spot){
		a.north + times * b.north, a.east + times * b.east};
}

double spot_length(struct spot spot)
{
	return sqrt(spot.north * spot.north + spot.east * spot.east);
}

double spot_distance(struct spot a, struct spot b)
{
	return spot_length(spot_add(a, -1, b));
}

struct position spot_position(struct spot spot)
{
	return (struct position){355494000 + (int32_t)(spot.north * 89.932),
		1397798000 + (int32_t)(spot.east * 110.534)};
}

int craft_battery_percent(const struct craft *craft)
{
	int percent = 100 - 100 * craft->flown_s / craft->endurance_s;

	return percent > 0 ? percent : 0;
}

double craft_ground_m(const struct craft *craft, struct spot spot)
{
	return SEA_M + craft->slope * spot.north;
}

/* ---- the estimate ---- */

struct spot craft_estimate(const struct craft *craft)
{
	return spot_add(craft->place, 1, craft->error);
}

/* Return the true place at which the aircraft has this estimate. */
static struct spot truth_of(const struct craft *craft, struct spot estimate)
{
	return spot_add(estimate, -1, craft->error);
}

/* A drift is followed at once, and so it moves an aircraft in the air. A step
 * is followed later, in one jump that moves nothing. */
static void follow_receiver(struct craft *craft)
{
	struct spot change = spot_add(craft->gnss_error, -1, craft->error);
	bool is_step = spot_length(change) > 1;

	if (is_step && ++craft->glitch_s <= GLITCH_S)
		return;
	if (!is_step && craft->landed != ON_GROUND &&
		craft->mode != CRAFT_STICKS)
		craft->place = spot_add(craft->place, -1, change);
	craft->error = craft->gnss_error;
	craft->glitch_s = 0;
}

/* ---- commands ---- */

void craft_boot(struct craft *craft)
{
	craft->is_on = true;
	craft->is_armed = craft->is_failsafe = false;
	craft->mode = CRAFT_MANUAL;
	craft->landed = ON_GROUND;
	craft->item = 0;
	craft->uptime_s = craft->flown_s = 0;
	craft->home = craft_estimate(craft);
}

void craft_set_item(struct craft *craft, size_t item)
{
	while (item + 1 < craft->item_count &&
		craft->items[item].kind == CRAFT_LAND_START)
		item++;
	craft->item = item;
	craft->waited_s = 0;
}

void craft_upload(
	struct craft *craft, const struct craft_item *items, size_t count)
{
	CHECK(count < CRAFT_ITEMS_MAX);
	memcpy(craft->items + 1, items, count * sizeof(*items));
	craft->item_count = count + 1;
	craft->base_m = craft_ground_m(craft, craft->place);
	craft->has_new_mission = true;
	craft_set_item(craft, 1);
}

void craft_arm(struct craft *craft)
{
	craft->is_armed = true;
	craft->home = craft_estimate(craft);
	craft->waited_s = 0;
}

/* RALLY_INCL_HOME is 1, and RALLY_LIMIT_KM 0. */
static struct spot end_of_return(const struct craft *craft)
{
	bool is_nearer = spot_distance(craft->place, craft->rally) <
			 spot_distance(craft->place, craft->home);

	return craft->has_rally && is_nearer ? craft->rally : craft->home;
}

static size_t find_land_start(const struct craft *craft)
{
	for (size_t i = 1; i < craft->item_count && !craft->is_plane; i++) {
		if (craft->items[i].kind == CRAFT_LAND_START)
			return i;
	}
	return 0;
}

void craft_set_mode(struct craft *craft, enum craft_mode mode)
{
	if (mode == CRAFT_SEQUENCE && find_land_start(craft) == 0)
		mode = CRAFT_RETURN;
	if (mode == craft->mode)
		return;

	craft->mode = mode;
	craft->waited_s = 0;
	if (craft->landed != ON_GROUND)
		craft->landed = mode == CRAFT_LAND ? LANDING : IN_AIR;

	if (mode == CRAFT_AUTO && craft->item == 0)
		craft_set_item(craft, 1);
	else if (mode == CRAFT_SEQUENCE)
		craft_set_item(craft, find_land_start(craft));
	else if (mode == CRAFT_RETURN)
		craft->target = end_of_return(craft);
	else if (mode == CRAFT_HOLD)
		craft->target = craft->place;
}

void craft_fail(struct craft *craft, enum craft_mode action)
{
	craft->is_failsafe = true;
	craft_set_mode(craft, craft->landed == LANDING ? CRAFT_LAND : action);
}

struct spot craft_destination(const struct craft *craft)
{
	if (craft->mode == CRAFT_RETURN || craft->mode == CRAFT_GUIDED)
		return craft->target;
	if (craft->mode == CRAFT_STICKS && craft->lands_by_hand)
		return spot_add(craft->target, 1, craft->error);
	for (size_t i = craft->item;
		i < craft->item_count && craft->mode != CRAFT_LAND; i++) {
		if (craft->items[i].kind == CRAFT_LANDING)
			return craft->items[i].place;
	}
	return craft_estimate(craft);
}

/* ---- movements ---- */

static void advance(struct craft *craft, double speed_m_s)
{
	craft->speed_m_s = speed_m_s;
	craft->place = spot_add(craft->place, speed_m_s, craft->heading);
}

/* A copter keeps its speed over the ground, and a wing its airspeed. */
static double next_speed(const struct craft *craft)
{
	double tailwind = craft->wind.north * craft->heading.north +
			  craft->wind.east * craft->heading.east;

	return fmin(craft->cruise_m_s + (craft->is_plane ? tailwind : 0),
		craft->speed_m_s + acceleration_m_s2);
}

static double braking_m_s2(const struct craft *craft)
{
	return craft->is_heavy ? acceleration_m_s2 : 2 * acceleration_m_s2;
}

static void brake(struct craft *craft)
{
	advance(craft, fmax(craft->speed_m_s - braking_m_s2(craft), 0));
}

double craft_stopping_m(const struct craft *craft)
{
	double speed = craft->cruise_m_s;

	return craft->is_plane ? CRAFT_CIRCLE_M + speed
			       : speed * speed / (2 * braking_m_s2(craft));
}

static bool climb_to(struct craft *craft, double height_m)
{
	double rate = craft->is_plane ? 2.2 : 1.7;

	craft->sink_m_s = fmax(fmin(craft->height_m - height_m, 1.5), -rate);
	craft->height_m -= craft->sink_m_s;
	return fabs(craft->height_m - height_m) < 0.01;
}

/* A copter brakes before it turns. A wing flies a curve. Return false while the
 * heading is not the wanted one. */
static bool turn(struct craft *craft, struct spot wanted, double distance_m)
{
	const double cosine = 0.9211, sine = 0.3894; /* 23 degrees a second */
	struct spot is = craft->heading;
	double side =
		is.north * wanted.east > is.east * wanted.north ? sine : -sine;

	if (craft->speed_m_s <= 2 * acceleration_m_s2 ||
		is.north * wanted.north + is.east * wanted.east >= cosine) {
		craft->heading = wanted;
		return true;
	}

	craft->heading = (struct spot){is.north * cosine - is.east * side,
		is.north * side + is.east * cosine};
	if (craft->is_plane && distance_m > 2 * CRAFT_CIRCLE_M)
		advance(craft, craft->speed_m_s);
	else
		brake(craft);
	return false;
}

/* Return true when it is there. */
static bool fly_to(struct craft *craft, struct spot to, bool stops)
{
	double metres = spot_distance(craft->place, to);

	if (metres < 0.1) {
		craft->speed_m_s = 0;
		return true;
	}
	if (!turn(craft,
		    (struct spot){(to.north - craft->place.north) / metres,
			    (to.east - craft->place.east) / metres},
		    metres))
		return false;

	/* The last metres are slow. */
	double speed = next_speed(craft);
	if (stops)
		speed = fmin(speed, fmin(sqrt(2 * acceleration_m_s2 * metres),
					    1.5 + metres / 4));
	advance(craft, fmin(speed, metres));
	return !stops && metres <= 2 * speed;
}

/* Fly along the circle around `target`, or outwards to it. */
static void circle(struct craft *craft)
{
	double angle = atan2(craft->place.east - craft->target.east,
			       craft->place.north - craft->target.north) +
		       next_speed(craft) / CRAFT_CIRCLE_M;
	struct spot to = spot_add(craft->target, CRAFT_CIRCLE_M,
		(struct spot){cos(angle), sin(angle)});
	double metres = spot_distance(craft->place, to);

	if (spot_distance(craft->place, craft->target) > CRAFT_CIRCLE_M / 2.0)
		craft->heading =
			(struct spot){(to.north - craft->place.north) / metres,
				(to.east - craft->place.east) / metres};
	advance(craft, next_speed(craft));
}

static void descend(struct craft *craft)
{
	craft->sink_m_s = craft->height_m > 11 ? 1.5 : 0.45;
	craft->height_m -= craft->sink_m_s;
	if (craft->height_m > 0)
		return;

	craft->height_m = craft->sink_m_s = craft->speed_m_s = 0;
	craft->landed = ON_GROUND;
	craft->waited_s = 0;
}

/* Return true when the autopilot ends the landing. */
static bool land_at(struct craft *craft, struct spot place)
{
	if (craft->landed == ON_GROUND)
		return ++craft->waited_s >= PLANE_SETTLE_S || !craft->is_plane;

	if (craft->landed == LANDING)
		descend(craft);
	else if (fly_to(craft, place, true))
		craft->landed = LANDING;
	return false;
}

static bool take_off(struct craft *craft, double height_m)
{
	if (craft->landed == ON_GROUND && !craft->is_plane &&
		craft->item == 1 && ++craft->waited_s <= SPIN_UP_S)
		return false;

	craft->landed = climb_to(craft, height_m) ? IN_AIR : TAKEOFF;
	return craft->landed == IN_AIR;
}

/* ---- modes ---- */

/* A QuadPlane stays at the last item of its mission. */
static void disarm(struct craft *craft)
{
	craft->is_armed = false;
	if (craft->mode == CRAFT_SEQUENCE)
		craft->mode = CRAFT_AUTO;
	if (craft->mode != CRAFT_AUTO)
		craft->item = 0;
	else if (!craft->is_plane)
		craft->item = 1;
}

static bool fly_item(struct craft *craft, const struct craft_item *item)
{
	switch (item->kind) {
	case CRAFT_TAKE_OFF:
		return take_off(craft, item->height_m);
	case CRAFT_WAYPOINT:
		(void)climb_to(craft, item->height_m);
		return fly_to(craft, truth_of(craft, item->place), false);
	case CRAFT_LANDING:
		return land_at(craft, truth_of(craft, item->place));
	case CRAFT_DELAY:
		return craft->is_plane || ++craft->waited_s >= item->seconds;
	case CRAFT_LAND_START:
		break;
	}
	return true;
}

static void fly_mission(struct craft *craft)
{
	if (!fly_item(craft, &craft->items[craft->item]))
		return;
	if (craft->item + 1 < craft->item_count)
		craft_set_item(craft, craft->item + 1);
	else
		disarm(craft);
}

/* A landing by hand reports IN_AIR until it is down. */
static void fly_by_hand(struct craft *craft)
{
	if (craft->landed == ON_GROUND) {
		if (++craft->waited_s >= PLANE_SETTLE_S)
			disarm(craft);
	} else if (fly_to(craft, craft->target, true) && craft->lands_by_hand) {
		descend(craft);
	}
}

static void fly(struct craft *craft)
{
	bool is_wing = craft->is_plane && craft->landed == IN_AIR;

	if (craft->mode == CRAFT_AUTO || craft->mode == CRAFT_SEQUENCE) {
		fly_mission(craft);
	} else if (craft->mode == CRAFT_GUIDED) {
		if (fly_to(craft, truth_of(craft, craft->target), true))
			craft_set_mode(craft, CRAFT_LAND);
	} else if (craft->mode == CRAFT_STICKS) {
		fly_by_hand(craft);
	} else if (craft->mode == CRAFT_RETURN) {
		if (is_wing)
			(void)climb_to(craft, PLANE_RETURN_M);
		if (land_at(craft, truth_of(craft, craft->target)))
			disarm(craft);
	} else if (is_wing && !craft->hovers) {
		circle(craft);
	} else {
		brake(craft);
		if (craft->mode == CRAFT_LAND && land_at(craft, craft->place))
			disarm(craft);
	}
}

void craft_step(struct craft *craft)
{
	craft->uptime_s++;
	craft->sink_m_s = 0;
	follow_receiver(craft);
	if (!craft->is_armed)
		return;

	if (craft->landed != ON_GROUND) {
		craft->flown_s++;
		if (!craft->is_failsafe &&
			craft_battery_percent(craft) <= CRAFT_FAILSAFE_PERCENT)
			craft_fail(craft, craft->battery_action);
	}
	fly(craft);
}
