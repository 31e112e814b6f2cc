/* web/api/ports.c -- find ports by name and by place.
 *
 * A search by place or by words reads every port, which is 16,384 at most. No
 * answer grows with their number.
 */
#include "ports.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "contract/state/standing.h"
#include "plan/landing_pad.h"
#include "service/nearest.h"
#include "web/request.h"
#include "profiles.h"
#include "text/number.h"

enum {
	/* An answer has so many at most. It ends earlier beyond so many bytes,
	 * because a port with all its stops and closures has up to 80 kB. */
	ANSWER_PORTS_MAX = 256,
	ANSWER_BYTES = JSON_BYTES_MAX / 2,
	HINT_PORTS_MAX = 1024, /* a larger network gives no hints for a name */
	GRID_MAX = 64,         /* columns or rows of a map */
	GRID_DEFAULT = 16,
	/* These bound the work and the bytes for a port's `without_pad`. */
	LANDINGS_AHEAD_MS = 2 * 3600 * 1000,
	LANDINGS_MAX = 64,
};

/* ---- names ---- */

bool find_port(struct http_request *request, const char *name, size_t *index)
{
	const struct state *state = web_of(request)->replay.state;
	struct nearest nearest = {.typed = name};
	char hint[NEAREST_TEXT_SIZE];
	struct record_port port;

	if (state_port_find(state, view_text(name), index))
		return true;

	/* A stranger's wrong name costs time for each port. */
	size_t count = state_port_count(state);
	bool hints =
		strlen(name) <= NEAREST_NAME_MAX && count <= HINT_PORTS_MAX;
	for (size_t i = 0; hints && i < count; i++) {
		state_port_at(state, i, &port);
		nearest_offer(&nearest, port.name);
	}
	web_refuse(request, HTTP_NOT_FOUND, "not_found",
		"no port has this name; /api/v1/ports lists them%s",
		nearest_text(hint, &nearest, false));
	return false;
}

bool select_ports(struct http_request *request, struct port_set *out)
{
	const char *list = http_parameter(request, "port");

	out->end = state_port_count(web_of(request)->replay.state);
	for (out->count = 0; list != NULL; out->count++) {
		const char *comma = strchr(list, ',');
		char name[PERCH_NAME_MAX + 2]; /* too long stays too long */

		if (out->count == PORT_SET_MAX) {
			web_refuse(request, HTTP_BAD_REQUEST, "parameter",
				"port: expected %d names at most; ask for the "
				"others in another request",
				PORT_SET_MAX);
			return false;
		}

		snprintf(name, sizeof(name), "%.*s", (int)strcspn(list, ","),
			list);
		if (!find_port(request, name, &out->ports[out->count]))
			return false;
		list = comma == NULL ? NULL : comma + 1;
	}
	return true;
}

size_t port_set_next(const struct port_set *set, size_t from)
{
	size_t next = set->count == 0 && from < set->end ? from : set->end;

	for (size_t i = 0; i < set->count; i++) {
		if (set->ports[i] >= from && set->ports[i] < next)
			next = set->ports[i];
	}
	return next;
}

bool select_pad(struct http_request *request, const struct record_port *port,
	size_t *index)
{
	const char *name = http_parameter(request, "pad");

	if (name == NULL)
		return true;

	for (*index = 0; *index < port->pads_count; ++*index) {
		if (view_equal(port->pads[*index].name, view_text(name)))
			return true;
	}
	web_refuse(request, HTTP_NOT_FOUND, "not_found",
		"the port has no pad of this name; /api/v1/ports lists them");
	return false;
}

/* ---- places ---- */

/* A part of the earth, in degrees. If it crosses the 180th meridian, `east` is
 * above 180. The API then has an east below the west (RFC 7946, 5.2). */
struct box {
	double west, south, east, north;
};

/* Read the parameter `box`. If it is missing, `out` keeps its value. Return
 * false after an answer with an error. */
static bool read_box(struct http_request *request, struct box *out)
{
	const char *text = http_parameter(request, "box");
	double edges[4] = {0};
	size_t count = 0;

	if (text == NULL)
		return true;

	for (; count < 4; count++, text++) {
		if (!number_scan(&text, &edges[count]) ||
			*text != (count < 3 ? ',' : '\0') ||
			!(fabs(edges[count]) <= (count % 2 == 0 ? 180 : 90)))
			break;
	}
	if (count < 4 || edges[1] > edges[3]) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"box: expected WEST,SOUTH,EAST,NORTH in degrees, like "
			"139.5,35.4,140,35.9");
		return false;
	}

	*out = (struct box){edges[0], edges[1], edges[2], edges[3]};
	if (out->east < out->west)
		out->east += 360;
	return true;
}

static double wrapped(double longitude)
{
	return longitude > 180 ? longitude - 360 : longitude;
}

/* Find a port's location, with a longitude from `west` to `west` + 360. */
static bool locate(const struct state *state, size_t port, double west,
	struct perch_location *out)
{
	struct record_location record;

	if (!state_location_at(state, port, &record))
		return false;
	record_location_export(out, &record);
	if (out->longitude < west)
		out->longitude += 360;
	return true;
}

static bool is_inside(const struct box *box, const struct perch_location *place)
{
	return box->west <= place->longitude && place->longitude <= box->east &&
	       box->south <= place->latitude && place->latitude <= box->north;
}

/* Return the smallest box with all ports that does not cross the meridian
 * `west`. */
static struct box bounds_from(const struct state *state, double west)
{
	struct box box = {west + 360, 90, west, -90};
	struct perch_location place;

	for (size_t i = 0; i < state_port_count(state); i++) {
		if (locate(state, i, west, &place))
			box = (struct box){fmin(box.west, place.longitude),
				fmin(box.south, place.latitude),
				fmax(box.east, place.longitude),
				fmax(box.north, place.latitude)};
	}
	return box;
}

/* Find a box with all ports, across the 180th meridian if that is narrower.
 * Return false if no port has a location. */
static bool find_bounds(const struct state *state, struct box *out)
{
	struct box box = bounds_from(state, -180);

	if (box.west > box.east)
		return false;
	if (box.east - box.west > 180) {
		struct box across = bounds_from(state, 0);

		if (across.east - across.west < box.east - box.west)
			box = across;
	}

	*out = box;
	return true;
}

/* ---- the list ---- */

static void put_stop(struct json *json, const struct perch_stop *stop)
{
	static const struct perch_key common; /* that of keys beyond 7 */

	json_object(json, NULL);
	json_number(json, "number", stop->number);
	if (memcmp(&stop->key, &common, sizeof(common)) == 0)
		json_null(json, "key");
	else
		json_hex(json, "key", view_of(&stop->key, sizeof(stop->key)));
	json_text(json, "reason", stop->reason);
	json_number(json, "since", stop->since);
	json_end(json);
}

static void put_closure(struct json *json, const struct perch_closure *closure)
{
	json_object(json, NULL);
	json_number(json, "number", closure->number);
	json_bool(json, "by_authority", closure->by_authority);
	json_bool(json, "planned", closure->planned);
	json_text(json, "reason", closure->reason);
	json_number(json, "from", closure->from);
	json_number(json, "until", closure->until);
	json_end(json);
}

static void put_lock(struct json *json, const struct perch_lock *lock)
{
	json_object(json, "lock");
	json_number(json, "number", lock->number);
	json_number(json, "first", lock->first);
	json_hex(json, "reservation",
		view_of(&lock->reservation, sizeof(lock->reservation)));
	json_hex(json, "wallet",
		view_of(&lock->operator_key, sizeof(lock->operator_key)));
	json_text(json, "aircraft", lock->aircraft);
	json_text(json, "movement",
		lock->movement == PERCH_DEPARTURE ? "departure" : "arrival");

	json_number(json, "from", lock->from);
	json_number(json, "until", lock->until);
	json_number(json, "withdrawn", lock->withdrawn);
	json_bool(json, "by_operator", lock->by_operator);
	json_bool(json, "unseen", lock->unseen);
	json_end(json);
}

static void put_standing(
	struct json *json, const struct perch_standing *standing, time_ms end)
{
	json_object(json, "standing");
	json_text(json, "aircraft", standing->aircraft);
	json_number(json, "time", standing->time);
	json_bool(json, "by_person", standing->by_person);
	if (end == STANDING_FOR_EVER)
		json_null(json, "until");
	else
		json_number(json, "until", end == STANDING_NONE ? 0 : end);
	json_end(json);
}

static void put_pad(
	struct json *json, const struct perch_pad *pad, time_ms until)
{
	json_object(json, NULL);
	json_text(json, "name", pad->name);
	describe_text(json, "group", pad->group);
	json_bool(json, "open", pad->open);
	json_bool(json, "blocked", pad->blocked);
	if (pad->position_count > 0) {
		json_degrees(json, "latitude", pad->position->latitude);
		json_degrees(json, "longitude", pad->position->longitude);
		json_degrees(json, "elevation", pad->position->elevation);
	}

	json_array(json, "stops");
	for (size_t i = 0; i < pad->stops_count; i++)
		put_stop(json, &pad->stops[i]);
	json_end(json);

	json_array(json, "closures");
	for (size_t i = 0; i < pad->closures_count; i++)
		put_closure(json, &pad->closures[i]);
	json_end(json);

	if (pad->lock_count > 0)
		put_lock(json, &pad->lock[0]);
	else
		json_null(json, "lock");
	json_number(json, "reports", pad->reports);
	if (pad->standing_count > 0)
		put_standing(json, &pad->standing[0], until);
	else
		json_null(json, "standing");

	describe_text(json, "unusable", pad->unusable);
	json_number(json, "unusable_until", pad->unusable_until);
	json_number(json, "incursions", pad->incursions);
	json_end(json);
}

/* The monitor has no verifier, so it gets this verdict from the server. */
static void put_without_pad(struct json *json, const struct state *state,
	size_t index, const struct perch_port *port)
{
	struct record_reservation record;
	struct perch_reservation landing;
	struct uncleared_question question = {&landing, clock_wall(), port};
	uint64_t cursor = 0;
	size_t count = 0;

	json_array(json, "without_pad");
	while (count < LANDINGS_MAX &&
		state_timetable_next(
			state, index, question.now, &cursor, &record) &&
		(time_ms)record.start < question.now + LANDINGS_AHEAD_MS) {
		record_reservation_export(&landing, &record);

		bool is_flying = (landing.flags & PERCH_AIRBORNE) != 0 ||
				 (landing.state == PERCH_CLEARED &&
					 landing.movement == PERCH_ARRIVAL);
		if (is_flying && landing_pad_trouble(&question).cause !=
					 UNCLEARED_NONE) {
			json_hex(json, NULL,
				view_of(&landing.id, sizeof(landing.id)));
			count++;
		}
	}
	json_end(json);
}

static void put_port(struct json *json, const char *name,
	const struct state *state, size_t index, const struct perch_port *port,
	enum readiness_state readiness)
{
	struct perch_location place;
	uint32_t number;

	CHECK(state_port_number(state, view_text(port->name), &number));
	json_object(json, name);
	json_text(json, "name", port->name);
	put_profile(json, state_port_profile(state, index));
	json_hex(json, "controller",
		view_of(&port->controller, sizeof(port->controller)));
	json_number(json, "lead", port->lead);
	json_number(json, "before", port->before);
	json_number(json, "after", port->after);
	json_number(json, "duration", port->duration);
	json_number(json, "hold", port->hold);
	json_number(json, "no_show", port->no_show);
	json_text(json, "readiness", readiness_name(readiness));

	if (locate(state, index, -180, &place)) {
		json_degrees(json, "latitude", place.latitude);
		json_degrees(json, "longitude", place.longitude);
	}

	json_array(json, "pads");
	for (size_t i = 0; i < port->pads_count; i++)
		put_pad(json, &port->pads[i],
			standing_until(state, number, (uint8_t)i));
	json_end(json);
	put_without_pad(json, state, index, port);
	json_end(json);
}

/* Return how many ports come before those whose name begins with `prefix`.
 * with_own: count these, too. */
static size_t ports_before(
	const struct state *state, const char *prefix, bool with_own)
{
	size_t low = 0, high = state_port_count(state);

	while (low < high) {
		size_t middle = (low + high) / 2;
		struct record_port port;
		char name[PERCH_NAME_MAX + 1];

		state_port_at(state, middle, &port);
		convert_text(name, sizeof(name), port.name);
		int order = strncmp(name, prefix, strlen(prefix));
		if (order < 0 || (order == 0 && with_own))
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

struct match {
	size_t port;
	enum search_rank rank;
	double distance; /* from the middle of the box, squared */
};

static int compare_matches(const void *left, const void *right)
{
	const struct match *a = left, *b = right;

	if (a->rank != b->rank)
		return a->rank < b->rank ? -1 : 1;
	if (a->distance < b->distance || a->distance > b->distance)
		return a->distance < b->distance ? -1 : 1;
	return (a->port > b->port) - (a->port < b->port);
}

/* Return false if the port is not in the box. */
static bool measure(
	const struct state *state, const struct box *box, struct match *match)
{
	double longitude = (box->west + box->east) / 2;
	double latitude = (box->south + box->north) / 2;
	struct perch_location place;

	if (!locate(state, match->port, box->west, &place) ||
		!is_inside(box, &place))
		return false;

	double x = (place.longitude - longitude) * cos(latitude * M_PI / 180);
	double y = place.latitude - latitude;
	match->distance = x * x + y * y;
	return true;
}

/* Write those of the ports [begin, end) that match a search and lie in a box,
 * the best first. Either may be NULL. Return how many. */
static size_t match_ports(const struct state *state,
	const struct port_search *search, const struct box *box, size_t begin,
	size_t end, struct match *out)
{
	size_t count = 0;

	for (size_t i = begin; i < end; i++) {
		struct match match = {.port = i};

		if (search != NULL)
			match.rank = port_search_rank(search, i);
		if (match.rank != SEARCH_NO_MATCH &&
			(box == NULL || measure(state, box, &match)))
			out[count++] = match;
	}

	qsort(out, count, sizeof(*out), compare_matches);
	return count;
}

/* Bring the index up to the state, and begin the search. Return false after an
 * answer with an error. */
static bool begin_search(struct http_request *request, const char *text)
{
	struct web *web = web_of(request);
	const struct state *state = web->replay.state;
	size_t count = state_port_count(state);
	struct record_port port;

	if (count < web->search.count) /* the replay has begun again */
		port_search_free(&web->search);
	if (!port_search_begin(&web->search, text)) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"search: expected UTF-8 of %d bytes at most",
			SEARCH_BYTES_MAX);
		return false;
	}

	uint64_t height = chain_tip(web->replay.chain).height;
	if (web->search.count == count && web->search_height == height)
		return true;

	web->search_height = height;
	for (size_t i = 0; i < count; i++) {
		state_port_at(state, i, &port);
		port_search_put(&web->search, i, port.name,
			state_port_profile(state, i).display_name);
	}
	return true;
}

void put_port_at(
	struct json *json, const char *name, struct web *web, size_t index)
{
	const struct state *state = web->replay.state;
	struct record_port record;
	struct perch_port port;

	state_port_at(state, index, &record);
	record_port_export(&port, &record);
	put_port(json, name, state, index, &port,
		readings_watch(&web->readings, state, record.name).state);
}

static void serve_ports(struct http_request *request)
{
	const struct state *state = web_of(request)->replay.state;
	const char *prefix = http_parameter(request, "prefix");
	const char *search = http_parameter(request, "search");
	bool has_box = http_parameter(request, "box") != NULL;
	uint64_t skip = 0, limit = ANSWER_PORTS_MAX;
	struct box box = {0};

	if (!web_number(request, "skip", INT32_MAX, &skip) ||
		!web_number(request, "limit", ANSWER_PORTS_MAX, &limit) ||
		!read_box(request, &box))
		return;

	struct json *json = json_start();
	if (!put_as_of(request, json) ||
		(search != NULL && !begin_search(request, search)))
		return;

	size_t begin = ports_before(state, prefix ? prefix : "", false);
	size_t found = ports_before(state, prefix ? prefix : "", true) - begin;
	struct match *matches = NULL;
	if (found > 0 && (has_box || search != NULL)) {
		matches = malloc(found * sizeof(*matches));
		CHECK(matches != NULL);
		found = match_ports(state,
			search != NULL ? &web_of(request)->search : NULL,
			has_box ? &box : NULL, begin, begin + found, matches);
	}

	json_number(json, "total", (int64_t)state_port_count(state));
	json_number(json, "found", (int64_t)found);

	size_t next = skip;
	json_array(json, "ports");
	for (; next < found && next < skip + limit && json->used < ANSWER_BYTES;
		next++)
		put_port_at(json, NULL, web_of(request),
			matches != NULL ? matches[next].port : begin + next);
	json_end(json);
	json_bool(json, "more", next < found);

	free(matches);
	web_answer(request, json);
}

/* ---- the map ---- */

/* The columns or the rows of a map. Their size is a power of two, and they are
 * counted from the prime meridian or the equator. So the same ports stay
 * together while a viewer moves the box. */
struct axis {
	double size; /* degrees */
	double first;
};

struct cell {
	size_t count, port;         /* one of its ports */
	double longitude, latitude; /* sums */
};

/* Return the finest axis that covers [low, high] with `count` + 1 cells. */
static struct axis axis_of(double low, double high, uint64_t count)
{
	double size = 1.0 / (1 << 24); /* finer than any location */

	while (size * (double)count < high - low && size < 360)
		size *= 2;
	return (struct axis){size, floor(low / size)};
}

static size_t axis_cell(struct axis axis, double degrees)
{
	double cell = floor(degrees / axis.size) - axis.first;

	return (size_t)fmin(cell, GRID_MAX); /* high - low was rounded */
}

static void put_cell(
	struct json *json, const struct state *state, const struct cell *cell)
{
	struct record_port port;

	json_object(json, NULL);
	json_degrees(json, "latitude", cell->latitude / (double)cell->count);
	json_degrees(json, "longitude",
		wrapped(cell->longitude / (double)cell->count));
	json_number(json, "count", (int64_t)cell->count);
	if (cell->count == 1) {
		struct record_profile profile =
			state_port_profile(state, cell->port);

		state_port_at(state, cell->port, &port);
		json_view(json, "name", port.name);
		if (profile.display_name.size > 0)
			json_view(json, "display_name", profile.display_name);
	}
	json_end(json);
}

static void put_cells(struct json *json, const struct state *state,
	const struct box *box, uint64_t columns, uint64_t rows)
{
	static struct cell cells[GRID_MAX + 1][GRID_MAX + 1];
	struct axis x = axis_of(box->west, box->east, columns);
	struct axis y = axis_of(box->south, box->north, rows);
	struct perch_location place;

	memset(cells, 0, sizeof(cells));
	for (size_t i = 0; i < state_port_count(state); i++) {
		if (!locate(state, i, box->west, &place) ||
			!is_inside(box, &place))
			continue;

		struct cell *cell = &cells[axis_cell(y, place.latitude)]
					  [axis_cell(x, place.longitude)];
		*cell = (struct cell){cell->count + 1, i,
			cell->longitude + place.longitude,
			cell->latitude + place.latitude};
	}

	json_array(json, "cells");
	for (size_t row = 0; row <= GRID_MAX; row++) {
		for (size_t column = 0; column <= GRID_MAX; column++) {
			if (cells[row][column].count > 0)
				put_cell(json, state, &cells[row][column]);
		}
	}
	json_end(json);
}

static void serve_map(struct http_request *request)
{
	const struct state *state = web_of(request)->replay.state;
	uint64_t columns = GRID_DEFAULT, rows = GRID_DEFAULT;
	struct box box = {-180, -90, 180, 90};

	if (!web_number(request, "columns", GRID_MAX, &columns) ||
		!web_number(request, "rows", GRID_MAX, &rows) ||
		!read_box(request, &box))
		return;

	struct json *json = json_start();
	if (!put_as_of(request, json))
		return;

	if (http_parameter(request, "box") == NULL &&
		!find_bounds(state, &box)) {
		json_null(json, "box");
	} else {
		json_array(json, "box");
		json_degrees(json, NULL, box.west);
		json_degrees(json, NULL, box.south);
		json_degrees(json, NULL, wrapped(box.east));
		json_degrees(json, NULL, box.north);
		json_end(json);
	}

	put_cells(json, state, &box, columns, rows);
	web_answer(request, json);
}

const struct web_route routes_ports[] = {
	{{"GET", "/api/v1/ports"}, serve_ports},
	{{"GET", "/api/v1/map"}, serve_map},
	{{0}},
};
