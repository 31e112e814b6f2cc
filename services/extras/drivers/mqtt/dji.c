/* drivers/mqtt/dji.c -- the dialect of DJI's docks: their messages
 * and questions.
 */
#include <stdio.h>
#include <string.h>

#include "contract/readiness/lease_book.h"
#include "dji_aircraft.h"
#include "dji_call.h"
#include "dji_landing.h"
#include "dji_read.h"
#include "dji_settings.h"
#include "dji_task.h"
#include "po/po.h"

enum { COVER_CLOSED = 0, COVER_FAULTY = 3, HEAVY_RAIN = 3 };

static const char stopped[] = N_("the dock's emergency stop is pressed");
static const char stuck[] = N_("the dock's cover is stuck");
static const char serviced[] = N_("the dock is being serviced or upgraded");
static const char rain[] = N_("heavy rain at the dock");
static const char left_open[] =
	N_("the dock is open, so something may lie in it");

/* Return the data of a reply. It takes `output`; NULL: the request fails. */
static cJSON *result_of(cJSON *output)
{
	cJSON *data = cJSON_CreateObject();
	cJSON_AddNumberToObject(data, "result", output == NULL);
	if (output != NULL)
		cJSON_AddItemToObject(data, "output", output);
	return data;
}

/* ---- a dock's questions ---- */

/* The settings name this port's docks, so each one counts as bound. */
static cJSON *bind_status(const struct mqtt *m, const cJSON *request)
{
	const cJSON *device, *devices = message_at(request, "data.devices");
	cJSON *output = cJSON_CreateObject();
	cJSON *list = cJSON_AddArrayToObject(output, "bind_status");

	cJSON_ArrayForEach (device, devices) {
		cJSON *one = cJSON_CreateObject();
		cJSON_AddStringToObject(one, "sn", message_text(device, "sn"));
		cJSON_AddBoolToObject(one, "is_device_bind_organization", true);
		cJSON_AddStringToObject(one, "organization_id", m->setup.port);
		cJSON_AddStringToObject(
			one, "organization_name", m->setup.port);
		cJSON_AddStringToObject(
			one, "device_callsign", message_text(device, "sn"));
		cJSON_AddItemToArray(list, one);
	}

	return output;
}

/* Dock 2 names the other dock in target_sn, and Dock 3 in sn. */
static cJSON *progress_of(
	const struct mqtt *m, size_t pad, const cJSON *request)
{
	const char *target = message_text(request, "data.target_sn");
	const struct dji_dock *dock = dji_find(m,
		target[0] != '\0' ? target : message_text(request, "data.sn"));
	const struct dji_progress *known =
		dock == NULL ? NULL : dji_landing_progress(m, pad, dock);
	cJSON *output, *progress;

	if (known == NULL || known->flight[0] == '\0' || known->at == 0)
		return NULL;

	output = cJSON_CreateObject();
	cJSON_AddStringToObject(output, "flight_id", known->flight);
	cJSON_AddStringToObject(output, "status", known->status);
	progress = cJSON_AddObjectToObject(output, "progress");
	cJSON_AddNumberToObject(progress, "current_step", (double)known->step);
	cJSON_AddNumberToObject(progress, "percent", (double)known->percent);
	return output;
}

static cJSON *file_of(struct mqtt *m, size_t pad, const char *flight)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const cJSON *file = dji_task_file(m, pad, flight);
	cJSON *output;
	if (file == NULL && strcmp(flight, dock->landing) == 0)
		file = dock->landing_file;
	if (file == NULL)
		return NULL;
	output = cJSON_CreateObject();
	cJSON_AddItemToObject(output, "file", cJSON_Duplicate(file, true));
	return output;
}

static cJSON *answer(struct mqtt *m, size_t pad, const cJSON *request)
{
	const char *method = message_text(request, "method");
	const struct dji *dji = m->own;
	cJSON *output = NULL;

	if (strcmp(method, "config") == 0)
		return cJSON_Duplicate(
			message_at(dji->settings, "config"), true);
	if (strcmp(method, "airport_bind_status") == 0) {
		output = bind_status(m, request);
	} else if (strcmp(method, "airport_organization_get") == 0) {
		output = cJSON_CreateObject();
		cJSON_AddStringToObject(
			output, "organization_name", m->setup.port);
	} else if (strcmp(method, "airport_organization_bind") == 0) {
		output = cJSON_CreateObject();
		cJSON_AddArrayToObject(output, "err_infos");
	} else if (strcmp(method, "flighttask_resource_get") == 0) {
		output = file_of(
			m, pad, message_text(request, "data.flight_id"));
	} else if (strcmp(method, "flighttask_progress_get") == 0) {
		output = progress_of(m, pad, request);
	} else {
		return NULL; /* another program on the broker may answer it */
	}

	return result_of(output);
}

/* ---- messages ---- */

/* A dock sends some properties only when they change, so the broker keeps them.
 */
static void keep_properties(struct mqtt *m, size_t pad, const cJSON *from)
{
	struct dji_dock *dock = dji_dock(m, pad);

	if (dji_read_properties(m, dock, from, false) &&
		pad < m->setup.pad_count)
		mqtt_publish(m, cJSON_Duplicate(dock->properties, true),
			DELIVER_RETAINED, DJI_KEPT, dock->serial, "properties");
}

/* A dock repeats such a message until it is answered. A needless reply does no
 * harm, so an unclear need_reply gets one. */
static void confirm(struct mqtt *m, const char *topic, const cJSON *json)
{
	struct message_reader reader = {.object = json};
	bool is_needed = true;

	if (message_read_flag(&reader, &is_needed, "need_reply") !=
			VALUE_ABSENT &&
		is_needed)
		dji_reply(m, topic, json, result_of(cJSON_CreateObject()));
}

/* Process a message on thing/product/SERIAL/`kind` of the pad's aircraft. */
static void on_aircraft(struct mqtt *m, size_t pad, const char *topic,
	const char *kind, const cJSON *json)
{
	const cJSON *topo = message_at(json, "data.wireless_link_topo");

	if (strcmp(kind, "osd") == 0) {
		dji_aircraft_read_osd(m, pad, json);
		return;
	}

	if (strcmp(kind, "state") == 0)
		dji_aircraft_read_state(m, pad, json);

	/* Between two docks, the one that relays a message has it answered. */
	if (strcmp(message_text(json, "gateway"), dji_dock(m, pad)->serial) !=
		0)
		return;
	confirm(m, topic, json);

	if (topo != NULL && strcmp(kind, "state") == 0) {
		cJSON *pairing = cJSON_CreateObject();
		cJSON_AddItemToObject(
			pairing, "aircraft_topo", cJSON_Duplicate(topo, true));
		keep_properties(m, pad, pairing);
		cJSON_Delete(pairing);
	}
}

static void on_reply(struct mqtt *m, struct dji_dock *from, const cJSON *json)
{
	struct message_reader reader = {.object = json};
	int64_t result = dji_read_reply(&reader);

	/* Replies to other programs' commands have other forms. */
	for (size_t i = 0; i < m->setup.pad_count; i++) {
		const cJSON *call = dji_dock(m, i)->call.message;
		if (call == NULL || strcmp(message_text(call, "tid"),
					    message_text(json, "tid")) != 0)
			continue;

		dji_note_unclear(m, from, &reader);
		if (reader.unclear == NULL)
			dji_task_answered(m, i, from, result);
	}
}

/* Do the same for a dock. */
static void on_dock(struct mqtt *m, struct dji_dock *dock, const char *topic,
	const char *kind, const cJSON *json)
{
	size_t pad = (size_t)(dock - dji_dock(m, 0));
	bool is_event = strcmp(kind, "events") == 0;
	bool is_state = strcmp(kind, "state") == 0;
	cJSON *data = NULL;

	if (strcmp(kind, "osd") == 0)
		(void)dji_read_properties(
			m, dock, message_at(json, "data"), false);
	if (is_state)
		keep_properties(m, pad, message_at(json, "data"));
	if (is_event && strcmp(message_text(json, "method"),
				"flighttask_progress") == 0)
		dji_read_progress(m, dock, json);
	if (strcmp(kind, "services_reply") == 0)
		on_reply(m, dock, json);
	if (strcmp(kind, "services") == 0)
		dji_landing_copy(m, dock, json);

	if (pad >= m->setup.pad_count) {
		if (strcmp(kind, "osd") == 0)
			dji_read_other_osd(m, dock, json);
		return;
	}
	if (strcmp(kind, "osd") == 0)
		dji_read_osd(m, pad, json);
	else if (strcmp(kind, "requests") == 0)
		data = answer(m, pad, json);
	else if (strcmp(kind, "status") == 0)
		data = result_of(cJSON_CreateObject());
	else if (is_event || is_state)
		confirm(m, topic, json);
	if (data != NULL)
		dji_reply(m, topic, json, data);
}

static void dji_receive(
	struct mqtt *m, const struct broker_message *message, const cJSON *json)
{
	char family[8] = "", serial[DIALECT_ID_SIZE] = "", kind[24] = "";
	const char *topic = message->topic;
	struct dji_dock *dock;

	if (sscanf(topic, "%7[^/]/%*[^/]/%64[^/]/%23s", family, serial, kind) !=
		3)
		return;
	dock = dji_find(m, serial);

	if (json == NULL) {
		if (dock != NULL && !message->is_retained &&
			(strcmp(kind, "osd") == 0 ||
				strcmp(kind, "events") == 0))
			dji_note_unclear(m, dock,
				&(struct message_reader){.unclear = "no JSON"});
		return;
	}

	if (dock != NULL &&
		mqtt_is_topic(topic, DJI_KEPT, serial, "properties"))
		(void)dji_read_properties(m, dock, json, message->is_retained);
	else if (dock != NULL && !message->is_retained)
		on_dock(m, dock, topic, kind, json);

	for (size_t i = 0; i < m->setup.pad_count; i++) {
		const struct dji_dock *own = dji_dock(m, i);

		if (message->is_retained &&
			mqtt_is_topic(topic, DJI_KEPT, own->serial, "landing"))
			dji_landing_resume(m, i, json);
		if (!message->is_retained && dock == NULL &&
			strcmp(serial, own->followed.serial) == 0)
			on_aircraft(m, i, topic, kind, json);
	}
}

/* ---- functions of the dialect ---- */

static const char *find_fault(const struct dji_reading *fields)
{
	if (fields[DJI_STOP].value != 0)
		return stopped;
	if (fields[DJI_COVER].value == COVER_FAULTY)
		return stuck;
	if (fields[DJI_MODE].value != 0 &&
		fields[DJI_MODE].value != DJI_AT_WORK)
		return serviced;
	if (fields[DJI_RAIN].value == HEAVY_RAIN)
		return rain;
	return NULL;
}

static void name_aircraft(const struct mqtt *m, const struct dji_dock *dock,
	struct pad_state *out)
{
	struct aircraft_id id = dji_name(m, dock->aircraft);

	if (mqtt_is_recent(m, dock->aircraft_at, DIALECT_FRESH_MS))
		memcpy(out->aircraft, id.text, sizeof(id.text));
}

/* "Outside" does not mean that nothing lies on the pad. It is empty only under
 * a closed cover, right after a take-off, or while the dock itself has opened
 * it for a flight. */
static void dji_measure(const struct mqtt *m, size_t pad, struct pad_state *out)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_reading *fields = dock->fields;
	const char *fault = find_fault(fields);

	out->measured = fields[DJI_INSIDE].at;
	for (size_t i = 0; i < DJI_FIELDS; i++) {
		if (fields[i].at < out->measured)
			out->measured = fields[i].at;
	}

	out->is_stop_pressed =
		fields[DJI_STOP].value != 0 &&
		mqtt_is_recent(m, fields[DJI_STOP].at, DIALECT_FRESH_MS);
	/* The rainfall is a grade from 0 to 3, which gives no mm/h. */
	out->weather[WEATHER_WIND] = dock->wind;
	out->by_air = dock->by_air;
	out->is_bound = out->ready.is_arrival = true;
	if (dji_aircraft_is_coming(dock))
		memcpy(out->ready.aircraft, dock->landing_aircraft,
			DRIVER_NAME_SIZE);

	if (mqtt_is_recent(m, dock->unclear_at, DIALECT_FRESH_MS)) {
		out->measured = dock->unclear_at;
		mqtt_name_unclear(m, out->refusal, dock->unclear);
		return;
	}

	if (fields[DJI_INSIDE].value == 1) {
		out->is = PAD_OCCUPIED;
		out->may_leave = dock->step != DJI_IDLE ||
				 dock->executed_at != 0 ||
				 fields[DJI_MODE].value == DJI_AT_WORK;
		out->is_idle = !out->may_leave && !m->pads[pad].is_permitted &&
			       !dock->is_undo_unanswered &&
			       dji_is_final(&dock->progress);
		name_aircraft(m, dock, out);
		out->is_home = dji_is_home(m, pad, out->aircraft);
	} else if (fields[DJI_COVER].value == COVER_CLOSED ||
		   dock->executed_at != 0 ||
		   mqtt_is_recent(m, dock->left_at, DIALECT_ANSWER_MS) ||
		   (fields[DJI_MODE].value == DJI_AT_WORK &&
			   fields[DJI_COVER].value != COVER_FAULTY)) {
		out->is = PAD_EMPTY;
	} else if (fault == NULL) {
		fault = left_open;
	}

	/* A refusal would abort a flight that the dock may still start. */
	if (dock->executed_at != 0)
		return;
	out->is_weather = dock->lost == 0 && fault == rain;
	if (dock->lost != 0)
		dji_translate(m, dock->lost, out->refusal);
	else if (fault != NULL)
		driver_copy_reason(
			out->refusal, view_text(mqtt_localize(m, fault)));
}

/* A dock takes only an aircraft that starts in a known dock. A dock without an
 * aircraft adds the tag of "", because an empty list would accept all. */
static void dji_list_aircraft(const struct mqtt *m, struct aircraft_tags *out)
{
	const struct dji *dji = m->own;

	/* An incomplete list would ground aircraft that can land. */
	if (dji->count > AIRCRAFT_TAGS_MAX)
		return;
	for (size_t i = 0; i < dji->count; i++) {
		struct aircraft_id id = dji_name(m, dji->docks[i].aircraft);

		aircraft_tags_add(out, view_text(id.text));
	}
}

/* A driver that only holds has no order, so its steps of a task can only end an
 * earlier process's start. They do so after a press of the stop button, and
 * leave the commands for an aircraft in the air alone. */
static bool must_end_start(const struct mqtt *m, size_t pad)
{
	const struct dji_dock *dock = dji_dock(m, pad);

	return m->pads[pad].is_barred && claim_holds(m, pad) &&
	       (dock->fields[DJI_INSIDE].value == 1 || dock->step != DJI_IDLE);
}

static void dji_step(struct mqtt *m, size_t pad)
{
	/* A retained landing would have come before the claim's echo. */
	if (!dji_dock(m, pad)->is_resumed && m->pads[pad].echo_at != 0)
		dji_landing_resume(m, pad, NULL);

	dji_aircraft_follow(m, pad);
	if (!m->only_holds || must_end_start(m, pad))
		dji_task_step(m, pad);
	if (dji_dock(m, pad)->step == DJI_IDLE)
		dji_landing_step(m, pad);
}

static void dji_resume(struct mqtt *m, size_t pad)
{
	if (!m->pads[pad].order.is_arrival)
		dji_dock(m, pad)->executed_at = m->now;
}

static void dji_open(struct mqtt *m)
{
	static const char *const kinds[] = {
		"osd", "state", "events", "services", "services_reply"};
	struct dji *dji = m->own;

	dji_read_settings(m);

	for (size_t i = 0; i < dji->count; i++) {
		const char *serial = dji->docks[i].serial;
		dji->docks[i].properties = cJSON_CreateObject();
		for (size_t j = 0; j < sizeof(kinds) / sizeof(kinds[0]); j++)
			mqtt_subscribe(m, DJI_TOPIC, serial, kinds[j]);
		mqtt_subscribe(m, DJI_KEPT, serial, "properties");

		if (i >= m->setup.pad_count)
			continue;
		mqtt_subscribe(m, DJI_TOPIC, serial, "requests");
		mqtt_subscribe(m, DJI_KEPT, serial, "landing");
		mqtt_subscribe(m, "sys/product/%s/status", serial);
	}
}

static void dji_end(struct mqtt *m)
{
	struct dji *dji = m->own;
	for (size_t i = 0; i < dji->count; i++) {
		dji_end_call(&dji->docks[i]);
		cJSON_Delete(dji->docks[i].properties);
		cJSON_Delete(dji->docks[i].prepare);
		cJSON_Delete(dji->docks[i].landing_file);
		cJSON_Delete(dji->docks[i].landing_prepare);
		cJSON_Delete(dji->docks[i].withheld);
		cJSON_Delete(dji->docks[i].kept_landing);
	}
	cJSON_Delete(dji->settings);
}

const struct dialect dialect_dji = {
	.name = "dji",
	.size = sizeof(struct dji),
	.open = dji_open,
	.end = dji_end,
	.expects_aircraft = dji_landing_is_stored,
	.receive = dji_receive,
	.reads_garbage = true,
	.measure = dji_measure,
	.list_aircraft = dji_list_aircraft,
	.step = dji_step,
	.resume = dji_resume,
};
