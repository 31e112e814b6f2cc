/* drivers/mqtt/dji_dock.c -- see dji_dock.h. */
#include "dji_dock.h"

#include <stdio.h>
#include <string.h>

#include "po/po.h"

static const struct {
	int64_t code;
	const char *reason;
} errors[] = {
	{314003, N_("the route file has a wrong format")},
	{316016, N_("the landing timed out; look for the aircraft")},
	{316026, NC_("error code", "the dock's emergency stop is pressed")},
	{316050, N_("the aircraft has landed outside: low battery")},
	{316051, N_("the aircraft has landed outside the dock")},
	{316052, N_("the aircraft flies to its alternate site")},
	{316053, N_("a pilot has landed the aircraft outside")},
	{319001, NC_("error code", "the dock is busy with another task")},
	{322283, N_("somebody has called the aircraft back")},
	{514107, N_("the dock's cover does not open")},
	{514108, N_("the dock's cover does not close")},
	{514121, NC_("error code", "the dock's emergency stop is pressed")},
	{514134, NC_("error code", "heavy rain at the dock")},
	{514135, N_("too much wind at the dock")},
	{514159, N_("an aircraft is in the landing dock")},
};

static const char other_error[] = N_("the dock refuses");

struct dji_dock *dji_dock(const struct mqtt *m, size_t pad)
{
	return &((struct dji *)m->own)->docks[pad];
}

struct dji_dock *dji_find(const struct mqtt *m, const char *serial)
{
	struct dji *dji = m->own;
	for (size_t i = 0; i < dji->count; i++) {
		if (strcmp(dji->docks[i].serial, serial) == 0)
			return &dji->docks[i];
	}
	return NULL;
}

static struct aircraft_id id_or_none(const char *text)
{
	struct aircraft_id id;

	return aircraft_id_read(&id, view_text(text)) == ERR_OK
		       ? id
		       : (struct aircraft_id){""};
}

struct aircraft_id dji_name(const struct mqtt *m, const char *serial)
{
	const struct dji *dji = m->own;
	struct aircraft_id id = id_or_none(serial);
	const cJSON *name;

	cJSON_ArrayForEach (name, message_at(dji->settings, "aircraft")) {
		if (strcmp(id_or_none(name->string).text, id.text) == 0)
			return id_or_none(name->valuestring);
	}
	return id;
}

void dji_translate(
	const struct mqtt *m, int64_t code, char out[DRIVER_REASON_SIZE])
{
	const char *reason = other_error;
	for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
		if (errors[i].code == code)
			reason = errors[i].reason;
	}
	snprintf(out, DRIVER_REASON_SIZE, code > 0 ? "%s (DJI %lld)" : "%s",
		mqtt_localize(m, reason), (long long)code);
}
