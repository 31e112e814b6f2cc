/* drivers/mqtt/dji_read.c -- reads the values in the reports of
 * DJI's docks.
 *
 * A value of another type is converted. One that is still not understood, is
 * null, or is no code that DJI lists makes the dock's pad unknown.
 */
#include "dji_read.h"

#include <stdio.h>
#include <string.h>

#include "port/core/interlock.h"
#include "service/log.h"

enum { NETWORK_RTK = 3 }; /* source_type */
/* wayline_mission_state, which Dock 1 and 2 number alike */
enum { TO_THE_ROUTE = 5, ON_THE_ROUTE = 6, ROUTE_ENDED = 9 };

static const struct {
	const char *path;
	int64_t last;
} codes[DJI_FIELDS] = {
	[DJI_INSIDE] = {"data.drone_in_dock", 1},
	[DJI_COVER] = {"data.cover_state", 3},
	[DJI_MODE] = {"data.mode_code", 4},
	[DJI_STOP] = {"data.emergency_stop_state", 1},
	[DJI_RAIN] = {"data.rainfall", 3},
};

/* The meaning of a `status`. */
enum outcome { OUTCOME_UNKNOWN, OUTCOME_RUNS, OUTCOME_DONE, OUTCOME_FAILED };

static enum outcome outcome_of(const char *status)
{
	static const struct {
		const char *status;
		enum outcome outcome;
	} all[] = {{"sent", OUTCOME_RUNS}, {"in_progress", OUTCOME_RUNS},
		{"paused", OUTCOME_RUNS}, {"ok", OUTCOME_DONE},
		{"partially_done", OUTCOME_FAILED}, {"failed", OUTCOME_FAILED},
		{"canceled", OUTCOME_FAILED}, {"rejected", OUTCOME_FAILED},
		{"timeout", OUTCOME_FAILED}};

	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
		if (strcmp(status, all[i].status) == 0)
			return all[i].outcome;
	}
	return OUTCOME_UNKNOWN;
}

bool dji_is_final(const struct dji_progress *progress)
{
	return outcome_of(progress->status) != OUTCOME_RUNS;
}

/* ---- single values ---- */

void dji_note_unclear(const struct mqtt *m, struct dji_dock *dock,
	const struct message_reader *reader)
{
	if (reader->unclear == NULL)
		return;

	if (!mqtt_is_recent(m, dock->unclear_at, DIALECT_FRESH_MS))
		log_warn("dji",
			"%s reports an unrecognised value of %s; inspect the "
			"message at the broker, and ask DJI what the value "
			"means",
			dock->serial, reader->unclear);
	dock->unclear = reader->unclear;
	dock->unclear_at = m->now;
}

/* A dock leaves out what a message does not report. So a field that is there
 * without a value is unclear. */
static bool has_value(struct message_reader *reader, enum message_value found,
	const char *path)
{
	if (found == VALUE_ABSENT && message_at(reader->object, path) != NULL)
		(void)message_reject(reader, path);
	return found == VALUE_READ;
}

int64_t dji_read_code(
	struct message_reader *reader, const char *path, int64_t last)
{
	int64_t code = -1;

	if (has_value(
		    reader, message_read_integer(reader, &code, path), path) &&
		(code < 0 || code > last)) {
		(void)message_reject(reader, path);
		return -1;
	}
	return code;
}

time_ms dji_read_time(const struct mqtt *m, struct message_reader *reader)
{
	time_ms stamp = dji_read_code(reader, "timestamp", INT64_MAX);

	/* After a power cut, neither NTP nor the ledger may have corrected this
	 * computer's clock. A driver that only holds permits nothing, so it can
	 * take each message as new. */
	if (stamp > 0)
		return m->only_holds ? m->now : stamp;
	(void)message_reject(reader, "timestamp");
	return 0;
}

/* Copy a text, or "" if it is missing or unclear. */
static void read_text(
	struct message_reader *reader, char *out, size_t size, const char *path)
{
	char digits[MESSAGE_DIGITS_SIZE];
	const char *text = "";

	(void)message_read_text(reader, &text, digits, path);
	if (strlen(text) >= size) {
		(void)message_reject(reader, path);
		text = "";
	}
	snprintf(out, size, "%s", text);
}

/* Return the code of an event or a reply; -1: an error without one. */
static int64_t read_result(struct message_reader *reader, enum outcome outcome)
{
	int64_t result = -1;

	if (message_read_integer(reader, &result, "data.result") ==
		VALUE_ABSENT)
		(void)message_reject(reader, "data.result");
	return result < 0 || (result == 0 && outcome == OUTCOME_FAILED)
		       ? -1
		       : result;
}

/* ---- properties ---- */

/* Return a copy of a property in DJI's type for it, or NULL. */
static cJSON *read_property(
	struct message_reader *reader, const char *name, bool is_number)
{
	const cJSON *value = message_at(reader->object, name);
	double number;

	if (is_number &&
		message_read_number(reader, &number, name) == VALUE_READ)
		return cJSON_CreateNumber(number);
	if (!is_number && cJSON_IsObject(value))
		return cJSON_Duplicate(value, true);

	(void)message_reject(reader, name);
	return NULL;
}

bool dji_read_properties(const struct mqtt *m, struct dji_dock *dock,
	const cJSON *from, bool is_old)
{
	enum { NUMBERS = 5 };
	static const char *const names[] = {"latitude", "longitude", "height",
		"heading", "home_position_is_valid", "alternate_land_point",
		"rtcm_info", "wireless_link_topo", "aircraft_topo"};
	struct message_reader reader = {.object = from};
	bool found = false;

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (message_at(from, names[i]) == NULL ||
			(is_old &&
				message_at(dock->properties, names[i]) != NULL))
			continue;

		cJSON *value = read_property(&reader, names[i], i < NUMBERS);
		cJSON_DeleteItemFromObjectCaseSensitive(
			dock->properties, names[i]);
		if (value != NULL)
			cJSON_AddItemToObject(
				dock->properties, names[i], value);
		found = true;
	}

	dji_note_unclear(m, dock, &reader);
	return found;
}

bool dji_share_rtk(const struct dji_dock *a, const struct dji_dock *b)
{
	static const char *const paths[] = {
		"rtcm_info.host", "rtcm_info.port", "rtcm_info.mount_point"};
	struct message_reader docks[] = {
		{.object = a->properties}, {.object = b->properties}};
	char texts[2][BROKER_TOPIC_SIZE];

	for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
		for (size_t j = 0; j < 2; j++)
			read_text(&docks[j], texts[j], sizeof(texts[j]),
				paths[i]);
		if (strcmp(texts[0], texts[1]) != 0 ||
			(i == 0 && texts[0][0] == '\0') ||
			cJSON_IsNull(message_at(a->properties, paths[i])) ||
			cJSON_IsNull(message_at(b->properties, paths[i])))
			return false;
	}

	for (size_t j = 0; j < 2; j++) {
		if (dji_read_code(&docks[j], "rtcm_info.source_type",
			    NETWORK_RTK) != NETWORK_RTK ||
			docks[j].unclear != NULL)
			return false;
	}
	return true;
}

/* ---- measurements ---- */

/* True if an aircraft that has come or left has flown. */
static bool has_flown(const struct mqtt *m, size_t pad, bool is_inside)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct movement *order = &m->pads[pad].order;
	time_ms known_at = dock->fields[DJI_INSIDE].at;
	if (known_at != 0 && dock->fields[DJI_MODE].value == DJI_AT_WORK)
		return true;
	return is_inside ? order->is_arrival && !m->pads[pad].is_spent &&
				   known_at < order->until + INTERLOCK_SETTLE_MS
			 : dock->executed_at != 0;
}

static bool is_newer(const struct mqtt *m, time_ms stamp, time_ms last)
{
	return stamp > last || !mqtt_is_recent(m, last, DIALECT_FRESH_MS);
}

/* True for a value that counts even if it is older than the last one. Else one
 * message from a clock that was ahead would hide it. */
static bool is_warning(enum dji_field field, int64_t value)
{
	return field != DJI_INSIDE &&
	       (field != DJI_MODE || value != DJI_AT_WORK);
}

static void read_wind(const struct mqtt *m, struct dji_dock *dock,
	struct message_reader *reader, time_ms stamp)
{
	static const char path[] = "data.wind_speed";
	double wind = -1; /* m/s */

	if (message_at(reader->object, path) == NULL)
		return;

	if (message_read_number(reader, &wind, path) != VALUE_READ || wind < 0)
		(void)message_reject(reader, path);
	if (is_newer(m, stamp, dock->wind.at))
		dock->wind = (struct weather_reading){wind, stamp};
	else if (wind > dock->wind.value)
		dock->wind.value = wind;
}

static void read_paired(const struct mqtt *m, struct dji_dock *dock,
	struct message_reader *reader, time_ms stamp)
{
	char serial[DIALECT_ID_SIZE];
	struct aircraft_id id;

	if (message_at(reader->object, "data.sub_device") == NULL ||
		!is_newer(m, stamp, dock->aircraft_at))
		return;

	read_text(reader, serial, sizeof(serial), "data.sub_device.device_sn");
	enum err err = aircraft_id_read(&id, view_text(serial));
	if (err != ERR_OK && strcmp(serial, dock->aircraft) != 0)
		log_warn("dji",
			"%s reports a device_sn that is not a valid aircraft "
			"id: %s",
			dock->serial, aircraft_id_advice(err, false));

	snprintf(dock->aircraft, sizeof(dock->aircraft), "%s",
		mqtt_is_id(serial) ? serial : "");
	dock->aircraft_at = stamp;
}

void dji_read_other_osd(
	const struct mqtt *m, struct dji_dock *dock, const cJSON *json)
{
	read_paired(m, dock, &(struct message_reader){.object = json}, m->now);
}

void dji_read_osd(struct mqtt *m, size_t pad, const cJSON *json)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_reading *mode = &dock->fields[DJI_MODE];
	struct message_reader reader = {.object = json};
	time_ms stamp = dji_read_time(m, &reader);

	/* A press counts whatever its time is, and whatever follows it. */
	if (dji_read_code(&(struct message_reader){.object = json},
		    codes[DJI_STOP].path, codes[DJI_STOP].last) == 1)
		m->pads[pad].pressed_at = m->now;

	dji_note_unclear(m, dock, &reader);
	if (stamp == 0 || !mqtt_is_current(m, pad, stamp))
		return;

	read_wind(m, dock, &reader, stamp);
	read_paired(m, dock, &reader, stamp);
	for (enum dji_field i = 0; i < DJI_FIELDS; i++) {
		struct dji_reading *field = &dock->fields[i];
		int64_t value =
			dji_read_code(&reader, codes[i].path, codes[i].last);

		if (value > field->value && is_warning(i, value))
			field->value = value;
		if (i == DJI_INSIDE && value >= 0 && value != field->value &&
			field->at > m->now && !is_newer(m, stamp, field->at))
			(void)message_reject(&reader, codes[i].path);
		if (value < 0 || !is_newer(m, stamp, field->at))
			continue;
		if (i == DJI_INSIDE &&
			(field->at == 0 || value != field->value))
			dock->by_air = has_flown(m, pad, value == 1);
		*field = (struct dji_reading){value, stamp};
	}
	dji_note_unclear(m, dock, &reader);

	/* An idle dock has no task, even if its last event was lost. */
	if (mode->value != DJI_AT_WORK && !dji_is_final(&dock->progress) &&
		mode->at > dock->progress.at + DIALECT_FRESH_MS)
		dock->progress = (struct dji_progress){.at = dock->progress.at};
}

/* ---- tasks and commands ---- */

/* An event may come late and twice, but an older one never counts. */
static bool replaces(const struct mqtt *m, const struct dji_progress *event,
	const struct dji_progress *last)
{
	return event->at < m->now + DIALECT_FRESH_MS &&
	       (event->at > last->at ||
		       (event->at == last->at && dji_is_final(event)) ||
		       last->at >= m->now + DIALECT_FRESH_MS);
}

/* Only a route that was seen to begin can end: before the take-off, the state
 * may be the last flight's. */
static void follow_route(struct dji_progress *event,
	const struct dji_progress *last, int64_t state)
{
	if (state == TO_THE_ROUTE || state == ON_THE_ROUTE) {
		event->is_on_route = true;
	} else if (state == ROUTE_ENDED && last->is_on_route) {
		event->route_ended_at = event->at;
	} else {
		event->is_on_route = last->is_on_route;
		event->route_ended_at = last->route_ended_at;
	}
}

void dji_read_progress(
	const struct mqtt *m, struct dji_dock *dock, const cJSON *json)
{
	static const char status[] = "data.output.status",
			  flight[] = "data.output.ext.flight_id";
	struct message_reader reader = {.object = json};
	struct dji_progress event = {.at = dji_read_time(m, &reader)};

	read_text(&reader, event.status, sizeof(event.status), status);
	read_text(&reader, event.flight, sizeof(event.flight), flight);
	if (outcome_of(event.status) == OUTCOME_UNKNOWN)
		(void)message_reject(&reader, status);
	if (event.flight[0] == '\0')
		(void)message_reject(&reader, flight);
	bool is_usable = reader.unclear == NULL;

	event.result = read_result(&reader, outcome_of(event.status));
	(void)message_read_integer(
		&reader, &event.step, "data.output.progress.current_step");
	(void)message_read_integer(
		&reader, &event.percent, "data.output.progress.percent");
	int64_t route = dji_read_code(
		&reader, "data.output.ext.wayline_mission_state", ROUTE_ENDED);
	dji_note_unclear(m, dock, &reader);

	bool goes_on = strcmp(event.flight, dock->progress.flight) == 0 &&
		       !dji_is_final(&dock->progress);
	event.began_at = goes_on ? dock->progress.began_at : event.at;
	follow_route(&event,
		goes_on ? &dock->progress : &(struct dji_progress){0}, route);
	if (!is_usable || !replaces(m, &event, &dock->progress))
		return;

	dock->progress = event;
	if (!goes_on)
		dock->urged_at = 0;
}

int64_t dji_read_reply(struct message_reader *reader)
{
	static const char path[] = "data.output.status";
	char status[DJI_STATUS_SIZE];

	read_text(reader, status, sizeof(status), path);
	if (status[0] != '\0' && outcome_of(status) == OUTCOME_UNKNOWN)
		(void)message_reject(reader, path);
	return read_result(reader, outcome_of(status));
}
