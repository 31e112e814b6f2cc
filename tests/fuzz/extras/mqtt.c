/* tests/fuzz/extras/mqtt.c -- one fuzz target: a dock or a port whose messages
 * are false.
 *
 * Simulated devices fly an aircraft out and back with the driver `mqtt`. Each
 * four bytes of the input spoil one of their messages: they remove a field, or
 * give it another value. A few also cut the text short. The whole input is also
 * read as a time, and as a port's message.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "config/duration.h"
#include "drivers/mqtt/dialect.h"
#include "fuzz/extras/targets.h"
#include "mqtt/telemetry.h"
#include "support/extras/broker/memory_broker.h"
#include "demo/ports/settings.h"
#include "service/log.h"
#include "wire/wire.h"
#include "demo/ports/device.h"

#define KEPT "perch/device/haneda-B/landing"

enum { STEP_MS = 1000, STEPS = 24 };

static struct view input;
static unsigned skipped;

static cJSON *false_value(uint8_t choice)
{
	static const double numbers[] = {
		0, 1, 2, 3, 4, 9, 10, -1, 0.5, 316051, 0x1p53, 1e300};
	static const char *const texts[] = {"", "ok", "failed", "EMPTY", "%s",
		"a/+/#", "\x1b\xff", "haneda-B", "受付済み",
		"判定NG 0123456789012345678901234567890123456789012345678901234"
		"56789012345678901234567890123456789"};
	switch (choice % 4) {
	case 0:
		return cJSON_CreateNumber(numbers[choice / 4 % 12]);
	case 1:
		return cJSON_CreateString(texts[choice / 4 % 10]);
	case 2:
		return choice & 4 ? cJSON_CreateBool(choice & 8) : NULL;
	default:
		return choice & 4
			       ? cJSON_CreateObject()
			       : cJSON_CreateStringArray(texts, choice / 8 % 3);
	}
}

static void spoil(cJSON *parent, unsigned path, uint8_t choice)
{
	unsigned count = (unsigned)cJSON_GetArraySize(parent);
	cJSON *field = cJSON_GetArrayItem(parent, (int)(path % count)), *value;
	if (field->child != NULL && path / count % 4 != 0) {
		spoil(field, path / count / 4, choice);
		return;
	}
	value = false_value(choice);
	cJSON_DetachItemViaPointer(parent, field);
	if (value != NULL && field->string != NULL)
		cJSON_AddItemToObject(parent, field->string, value);
	else if (value != NULL)
		cJSON_AddItemToArray(parent, value);
	cJSON_Delete(field);
}

static bool passes(const char *topic, const char *text)
{
	cJSON *json;
	char *spoilt;
	if (input.size < 4 || skipped++ < input.data[0] % 32)
		return true;
	json = message_parse(view_text(text));
	if (json != NULL && json->child != NULL) {
		spoil(json, input.data[1] + 256u * input.data[2],
			input.data[3]);
		CHECK((spoilt = cJSON_PrintUnformatted(json)) != NULL);
		if (input.data[0] >= 240)
			spoilt[input.data[1] % strlen(spoilt)] = '\0';
		memory_broker_deliver(topic, spoilt, strcmp(topic, KEPT) == 0);
		cJSON_free(spoilt);
	}
	cJSON_Delete(json);
	input = view_of(input.data + 4, input.size - 4);
	skipped = 0;
	return false;
}

/* The aircraft flies from pad A to pad B. */
static void fly(const struct driver *driver, void *device,
	struct simulated_ports *ports)
{
	struct perch_reservation both[] = {{.id = {{1}},
						   .pair = {{2}},
						   .pad = "A",
						   .movement = PERCH_DEPARTURE},
		{.id = {{2}},
			.pair = {{1}},
			.pad = "B",
			.movement = PERCH_ARRIVAL}};
	struct movement movement = {"JA01", false, ports->now + 60000};
	struct pad_state state;

	for (size_t i = 0; i < 2; i++) {
		snprintf(both[i].port, sizeof(both[i].port), "haneda");
		snprintf(both[i].aircraft, sizeof(both[i].aircraft), "JA01");
		both[i].has_pair = true;
		both[i].state = PERCH_CLEARED;
		both[i].end = movement.until;
	}

	driver->timetable(device, both, 2);
	driver->destination(device, 0, &both[1]);
	driver->origin(device, 1, &both[0]);
	ports_put(ports, &ports->list[0], "JA01");

	for (size_t i = 0; i < 2 * STEPS; i++) {
		size_t pad = i % 2;
		if (pad == 0)
			ports_step(ports, ports->now + STEP_MS);
		driver->poll(device, ports->now);

		movement.is_arrival = pad == 1;
		(void)driver->prepare(device, pad, &movement);
		if (pad == 0 || i > STEPS)
			(void)driver->clear_departure(device, pad, &movement);

		driver->pad_state(device, pad, &state);
		CHECK(text_is_plain(view_text(state.refusal)));
		CHECK(state.is == PAD_UNKNOWN ||
			(state.measured <= ports->now &&
				state.measured > ports->now - 5000));
	}
}

static void read_time(struct view bytes)
{
	char text[64] = "";
	time_ms time;
	if (bytes.size > 0 && bytes.size < sizeof(text))
		memcpy(text, bytes.data, bytes.size);
	CHECK(rfc3339_parse(text, &time) != ERR_OK || time >= 0);
}

static void read_telemetry(struct view bytes)
{
	struct broker_message message = {PORTS_TELEMETRY, bytes, false};
	struct telemetry telemetry;
	cJSON *json = message_parse(bytes);

	telemetry_read(&telemetry, json);
	CHECK(json != NULL || telemetry.unclear != NULL);
	(void)telemetry_seems_from(&message, PORTS_TELEMETRY, "haneda-A");
	cJSON_Delete(json);
}

void fuzz_mqtt(struct view bytes)
{
	static struct setting settings[] = {{"dialect"}, PORTS_SETTINGS, {0}};
	static const struct options options = {.settings = settings};
	static const struct driver_setup setup = {.port = "haneda",
		.pad_count = 2,
		.pads = {"A", "B"},
		.options = &options};
	static struct simulated_ports ports;
	static bool is_quiet;
	const struct driver *driver = driver_find("mqtt");
	void *device = calloc(1, driver->size);
	bool are_docks = bytes.size % 2 == 0;

	if (!is_quiet)
		log_start(LOG_LEVEL_ERROR, false);
	is_quiet = true;

	read_time(bytes);
	read_telemetry(bytes);
	input = bytes;
	skipped = 0;
	memory_broker.passes = passes;

	settings[0].value = are_docks ? "dji" : "iso5491";
	ports = (struct simulated_ports){
		.now = 1800000000000, .checks_bookings = true};
	CHECK(device != NULL &&
		ports_add(&ports, "haneda-A,haneda-B", are_docks));
	ports_connect(&ports, &options);

	driver->open(device, &setup, ports.now);
	/* The broker has kept a spoilt landing of an earlier process. */
	if (bytes.size % 8 == 0)
		(void)passes(KEPT,
			"{\"flight_id\":\"old\",\"guest\":\"JA01\",\"origin\":"
			"\"haneda-A\",\"is_held\":true,\"is_answered\":false,"
			"\"is_urgent\":true}");
	fly(driver, device, &ports);

	driver->end(device);
	ports_close(&ports);
	free(device);
}
