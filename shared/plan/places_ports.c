/* plan/places_ports.c -- the ports of a list of places: which ones, when the
 * aircraft can be there, and their weather. */
#include <math.h>

#include "contract/policy/expression.h"
#include "contract/policy/weather.h"
#include "geo/position.h"
#include "plan/facts_state.h"
#include "plan/places.h"

/* Speeds in m/s. A flight that seems slower than the least speed is not
 * straight, so it gets the usual speed of a multicopter. */
enum { SPEED_LEAST = 5, SPEED_USUAL = 12, SPEED_MOST = 50 };

struct flight_track {
	const struct perch_location *locations;
	size_t count;
	bool has_goal, has_aircraft;
	struct position goal, aircraft;
	double speed; /* m/s */
};

static struct position position_of(const struct perch_location *location)
{
	return (struct position){(int32_t)lround(location->latitude * 1e7),
		(int32_t)lround(location->longitude * 1e7)};
}

static const struct perch_location *find_location(
	const struct flight_track *track, const char *port)
{
	for (size_t i = 0; i < track->count; i++) {
		if (strcmp(track->locations[i].port, port) == 0)
			return &track->locations[i];
	}
	return NULL;
}

/* The way between two ports can cross 180 degrees. */
static struct position between(const struct perch_location *from,
	const struct perch_location *to, double part)
{
	double north = to->latitude - from->latitude;
	double east = remainder(to->longitude - from->longitude, 360);

	return position_of(&(struct perch_location){
		.latitude = from->latitude + part * north,
		.longitude = remainder(from->longitude + part * east, 360)});
}

static time_ms due_of(const struct place_question *question)
{
	return question->past.due != 0 ? question->past.due
				       : question->landing.start;
}

/* A slot that is too late hides a free pad, but a request renews one that is
 * too early. So each doubt makes the estimate earlier. */
static time_ms own_arrival(const struct place_question *question)
{
	const struct perch_reservation *landing = &question->landing;

	if (landing->asked != 0 || strcmp(question->origin, landing->port) == 0)
		return question->now;
	return latest_of(
		question->now, earlier_of(due_of(question), landing->start));
}

static void locate_aircraft(
	struct flight_track *track, const struct place_question *question)
{
	const struct perch_location *from = find_location(
					    track, question->origin),
				    *to = find_location(
					    track, question->landing.port);
	double flight_ms = (double)(due_of(question) - question->left);
	double flown_ms = (double)(question->now - question->left);

	track->speed = SPEED_USUAL;
	track->has_goal = to != NULL;
	track->has_aircraft = to != NULL || from != NULL;
	if (track->has_aircraft)
		track->goal = track->aircraft =
			position_of(to != NULL ? to : from);
	if (from == NULL || to == NULL || flight_ms <= 0)
		return;

	double speed = position_distance(position_of(from), track->goal) /
		       (flight_ms / 1000);
	if (speed >= SPEED_LEAST)
		track->speed = fmin(speed, SPEED_MOST);
	track->aircraft =
		between(from, to, fmax(0, fmin(flown_ms / flight_ms, 1)));
}

static bool is_listed(const struct place_list *list, const char *name)
{
	for (size_t i = 0; i < list->port_count; i++) {
		if (strcmp(list->ports[i].name, name) == 0)
			return true;
	}
	return false;
}

/* `arrival` counts unless the locations give a better estimate. */
static void add_port(struct place_list *list, const struct flight_track *track,
	const char *name, enum place_kind kind, time_ms arrival)
{
	const struct perch_location *at = find_location(track, name);
	const char *only = list->question.only_port;
	time_ms now = list->question.now;

	if (name[0] == '\0' || is_listed(list, name) ||
		(only != NULL && strcmp(name, only) != 0))
		return;

	struct place_port *port = &list->ports[list->port_count++];
	SET_TEXT(port->name, name);
	port->kind = kind;
	port->distance_m = kind == PLACE_SAME_PORT ? 0 : -1;
	port->arrival = latest_of(arrival, now);
	if (kind == PLACE_SAME_PORT || at == NULL || !track->has_goal)
		return;

	double way_m = position_distance(track->aircraft, position_of(at));
	port->distance_m =
		llround(position_distance(track->goal, position_of(at)));
	port->arrival = now + llround(1000 * way_m / track->speed);
	if (kind == PLACE_BACK)
		port->arrival =
			earlier_of(port->arrival, latest_of(arrival, now));
}

struct near_port {
	const char *name;
	double metres;
};

static int by_metres(const void *a, const void *b)
{
	const struct near_port *one = a, *other = b;

	if (one->metres != other->metres)
		return one->metres < other->metres ? -1 : 1;
	return strcmp(one->name, other->name);
}

static int by_distance(const void *a, const void *b)
{
	const struct place_port *one = a, *other = b;

	return by_metres(
		&(struct near_port){one->name, (double)one->distance_m},
		&(struct near_port){other->name, (double)other->distance_m});
}

/* A port near the destination serves the cargo, and one near the aircraft
 * serves an emergency. */
static void add_nearest(
	struct place_list *list, const struct flight_track *track)
{
	struct near_port nearest[PLACES_NEARBY_MAX + 1];
	size_t count = 0, first = list->port_count;

	for (size_t i = 0; i < track->count; i++) {
		struct position at = position_of(&track->locations[i]);
		struct near_port port = {track->locations[i].port,
			fmin(position_distance(track->goal, at),
				position_distance(track->aircraft, at))};
		size_t rank = count;

		if (is_listed(list, port.name))
			continue;
		for (; rank > 0 && by_metres(&port, &nearest[rank - 1]) < 0;
			rank--)
			nearest[rank] = nearest[rank - 1];
		nearest[rank] = port;
		count += count < PLACES_NEARBY_MAX;
	}

	for (size_t i = 0; i < count; i++)
		add_port(list, track, nearest[i].name, PLACE_NEARBY,
			list->arrival);
	qsort(&list->ports[first], list->port_count - first,
		sizeof(*list->ports), by_distance);
}

void places_follow(struct landing_past *past, unsigned cause, time_ms start)
{
	if (cause == PERCH_OP_RESERVE || cause == PERCH_OP_AMEND ||
		cause == PERCH_OP_LEAVE_EARLY)
		past->due = start;
}

bool places_set_flight(struct place_question *question,
	const struct perch_reservation *half,
	const struct perch_reservation *other)
{
	bool is_take_off = other != NULL && half->movement == PERCH_DEPARTURE;
	const struct perch_reservation *take_off = is_take_off ? half : other;

	question->landing = is_take_off ? *other : *half;
	if (take_off != NULL) {
		SET_TEXT(question->origin, take_off->port);
		question->left = take_off->start;
	}
	return question->landing.state >= PERCH_HELD &&
	       question->landing.state < PERCH_WAITLISTED;
}

void places_begin(struct place_list *list,
	const struct place_question *question,
	const struct perch_location *locations, size_t location_count)
{
	const struct perch_reservation *landing = &question->landing;
	struct flight_track track = {locations, location_count};
	time_ms now = question->now;
	time_ms flown_ms = earlier_of(now, due_of(question)) - question->left;

	memset(list, 0, sizeof(*list));
	list->question = *question;
	list->arrival = own_arrival(question);
	/* The margins cover the ports' buffers. */
	list->period = (struct period){
		now - GO_AROUND_MS_MAX, now + 2 * GO_AROUND_MS_MAX};

	locate_aircraft(&track, question);
	add_port(list, &track, landing->port, PLACE_SAME_PORT, list->arrival);
	add_port(list, &track, landing->alternate_port, PLACE_ALTERNATE,
		list->arrival);
	if (question->only_booked)
		return;

	add_port(list, &track, question->origin, PLACE_BACK, now + flown_ms);
	if (question->only_port != NULL)
		add_port(list, &track, question->only_port, PLACE_NEARBY,
			list->arrival);
	else if (track.has_aircraft)
		add_nearest(list, &track);
}

/* ---- the weather ---- */

static struct weather report_of(const struct perch_weather *report, time_ms now)
{
	/* A clock that is behind must not hide a new report. */
	time_ms measured = report->measured < now ? report->measured : now;

	return (struct weather){(uint64_t)measured, report->has, report->wind,
		report->gust, report->rain, report->visibility};
}

static uint32_t fields_read(const struct perch_policy *policy)
{
	uint32_t fields = 0;

	for (size_t i = 0; i < policy->rules_count; i++) {
		struct expression expression;
		struct expression_error error;

		if (expression_parse(&expression, &error,
			    view_text(policy->rules[i].expression),
			    EXPRESSION_RULE))
			fields |= expression.fields;
	}
	return fields;
}

/* A rule that needs any other field has no value, and so gives a warning. */
static void read_fields(int64_t out[FIELD_COUNT],
	const struct place_question *question,
	const struct perch_policy *policy)
{
	struct weather measured = report_of(&policy->weather, question->now);
	struct weather by_hand = {0};

	if (policy->weather_by_hand_count > 0)
		by_hand = report_of(policy->weather_by_hand, question->now);

	for (size_t i = 0; i < FIELD_COUNT; i++)
		out[i] = NO_VALUE;
	out[FIELD_MOVEMENT] = PERCH_ARRIVAL;
	out[FIELD_TIER] = question->landing.tier;
	weather_fill_fields(
		out, &measured, &by_hand, fields_read(policy), question->now);
}

static bool may_forbid(const struct perch_clause *rule,
	const int64_t fields[FIELD_COUNT], time_ms arrival)
{
	struct expression expression;
	struct expression_error error;

	return rule->from <= arrival &&
	       (rule->until == 0 || arrival < rule->until) &&
	       expression_parse(&expression, &error,
		       view_text(rule->expression), EXPRESSION_RULE) &&
	       (expression.fields & FIELDS_WEATHER) != 0 &&
	       expression_run(&expression, fields) != 0;
}

void places_add_weather(const struct place_list *list, struct place_port *port,
	const struct perch_port *record, const struct perch_policy *policy)
{
	int64_t fields[FIELD_COUNT];

	read_fields(fields, &list->question, policy);
	for (size_t i = 0; i < policy->rules_count; i++) {
		const struct perch_clause *rule = &policy->rules[i];

		if (!may_forbid(rule, fields, port->arrival))
			continue;
		for (size_t k = 0; k < record->pads_count; k++) {
			if (rule->pad[0] == '\0' ||
				strcmp(rule->pad, record->pads[k].name) == 0)
				port->bad_weather |= 1u << k;
		}
		SET_TEXT(port->weather_rule,
			list->question.is_japanese && rule->text_ja[0] != '\0'
				? rule->text_ja
				: rule->text);
	}
}
