/* drivers/mqtt/dji_call.c -- see dji_call.h. */
#include "dji_call.h"

#include <string.h>

#include "dji_aircraft.h"

static cJSON *envelope(const struct mqtt *m, const char *tid, const char *bid,
	const char *method, cJSON *data)
{
	cJSON *json = cJSON_CreateObject();
	cJSON_AddStringToObject(json, "tid", tid);
	cJSON_AddStringToObject(json, "bid", bid);
	cJSON_AddNumberToObject(json, "timestamp", (double)m->now);
	cJSON_AddStringToObject(json, "method", method);
	cJSON_AddItemToObject(json, "data", data);
	return json;
}

void dji_end_call(struct dji_dock *dock)
{
	cJSON_Delete(dock->call.message);
	dock->call = (struct dji_call){0};
}

void dji_call(struct mqtt *m, size_t pad, const char *method, cJSON *data)
{
	struct dji_dock *dock = dji_dock(m, pad);
	char tid[DIALECT_UUID_SIZE], bid[DIALECT_UUID_SIZE];
	dji_end_call(dock);
	dock->call.message = envelope(
		m, mqtt_uuid(tid, NULL), mqtt_uuid(bid, NULL), method, data);
	dock->call.since = m->now;
}

bool dji_repeat_call(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const char *method = message_text(dock->call.message, "method");

	if (!mqtt_is_recent(m, dock->call.since, DIALECT_ANSWER_MS))
		return false;
	/* DJI does not say what this command does to an aircraft in the air. */
	if (strcmp(method, "flighttask_stop") == 0 &&
		dji_aircraft_flies(m, pad))
		return true;
	if (mqtt_is_recent(m, dock->call.sent_at, DIALECT_REPEAT_MS))
		return true;

	dock->call.sent_at = m->now;
	mqtt_publish(m, cJSON_Duplicate(dock->call.message, true), DELIVER_NOW,
		DJI_TOPIC, dock->serial, "services");
	return true;
}

void dji_reply(struct mqtt *m, const char *topic, const cJSON *to, cJSON *data)
{
	if (claim_must_be_silent(m)) {
		cJSON_Delete(data);
		return;
	}

	mqtt_publish(m,
		envelope(m, message_text(to, "tid"), message_text(to, "bid"),
			message_text(to, "method"), data),
		DELIVER_NOW, "%s_reply", topic);
}
