/* controller/drivers/mqtt/dji_dock.c -- see dji_dock.h. */
#include "dji_dock.h"

#include <stdio.h>
#include <string.h>

static const struct {
	int64_t code;
	struct phrase reason;
} errors[] = {
	{314003, {"the route file has a wrong format",
			 "経路ファイルの形式が不正"}},
	{316016, {"the landing timed out; look for the aircraft",
			 "着陸が時間切れ。機体の確認を"}},
	{316026,
		{"the dock's emergency stop is pressed", "ドックが非常停止中"}},
	{316050, {"the aircraft has landed outside: low battery",
			 "電池不足でドック外に着陸"}},
	{316051, {"the aircraft has landed outside the dock",
			 "機体がドック外に着陸"}},
	{316052, {"the aircraft flies to its alternate site",
			 "機体が予備着陸点へ移動"}},
	{316053, {"a pilot has landed the aircraft outside",
			 "操縦者がドック外に着陸"}},
	{319001, {"the dock is busy with another task", "ドックは別の作業中"}},
	{322283, {"somebody has called the aircraft back",
			 "帰還の指示で経路を中断"}},
	{514107, {"the dock's cover does not open", "ドックの蓋が開きません"}},
	{514108, {"the dock's cover does not close", "ドックの蓋が閉じません"}},
	{514121,
		{"the dock's emergency stop is pressed", "ドックが非常停止中"}},
	{514134, {"heavy rain at the dock", "ドックで強い雨"}},
	{514135, {"too much wind at the dock", "ドックで強い風"}},
	{514159, {"an aircraft is in the landing dock",
			 "着陸先のドックに機体あり"}},
};

static const struct phrase other_error = {"the dock refuses", "ドックが拒否"};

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
	const struct phrase *reason = &other_error;
	for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
		if (errors[i].code == code)
			reason = &errors[i].reason;
	}
	snprintf(out, DRIVER_REASON_SIZE, code > 0 ? "%s (DJI %lld)" : "%s",
		mqtt_localize(m, reason), (long long)code);
}
