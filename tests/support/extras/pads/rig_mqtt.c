/* tests/support/extras/pads/rig_mqtt.c -- tests both dialects of the driver
 * `mqtt` with the simulated devices of services/extras/demo/ports.
 */
#include "support/extras/pads/rig.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "drivers/mqtt/dialect.h"
#include "support/extras/broker/memory_broker.h"
#include "demo/ports/settings.h"
#include "demo/ports/device.h"

struct mqtt_rig {
	struct simulated_ports ports;
	struct movement rolled_in[RIG_PADS];
	struct perch_reservation landing; /* at a dock; aircraft "": none */
};

static struct simulated_ports *ports_of(const struct rig *rig)
{
	return &((struct mqtt_rig *)rig->own)->ports;
}

static bool has_unsafe_command;
static const struct rig *watched;
static struct rig_wire commanded; /* at pad A */

/* A dock has many more services, such as drone_close, device_reboot and
 * drone_emergency_stop. These ones only change a task or its route. */
static bool is_safe_service(const char *method)
{
	static const char *const methods[] = {"flighttask_prepare",
		"flighttask_execute", "flighttask_undo", "flighttask_stop",
		"return_home", "return_home_cancel", "return_specific_home"};

	for (size_t i = 0; i < sizeof(methods) / sizeof(methods[0]); i++) {
		if (strcmp(method, methods[i]) == 0)
			return true;
	}
	return false;
}

static bool is_among(const char *method, const char *list)
{
	return method != NULL && strstr(list, method) != NULL;
}

/* A dock moves its aircraft on commands. At an ISO 5491 port, the operator
 * reads the claim, and the commands only prepare the port. */
static void note_command(const char *topic, const cJSON *json)
{
	const char *method = message_text(json, "method");
	bool starts = false, stops = false;

	if (strcmp(topic, "thing/product/haneda-A/services") == 0) {
		starts = is_among(method, "flighttask_execute return_home "
					  "return_specific_home");
		stops = !starts && strcmp(method, "flighttask_prepare") != 0;
		commanded.is_permitted =
			starts || (commanded.is_permitted && !stops);
	} else if (strstr(topic, "/haneda-A/cmd") != NULL &&
		   message_at(json, "utm_id") != NULL) {
		starts = message_integer(json, "request_kind") < 2;
		stops = message_integer(json, "request_kind") >= 4;
	} else if (watched->ops == &rig_iso5491 &&
		   strcmp(topic, "perch/device/haneda-A") == 0) {
		bool has_order = message_at(json, "order") != NULL;

		stops = commanded.is_permitted && !has_order;
		commanded.is_permitted = has_order;
	}

	commanded.starts += starts;
	commanded.stops += stops;
}

static struct rig_wire wire(struct rig *rig, bool is_arrival)
{
	(void)rig, (void)is_arrival;
	return commanded;
}

static void cut(struct rig *rig, bool is_cut)
{
	static unsigned sessions = 1;

	(void)rig;
	memory_broker.session = is_cut ? 0 : ++sessions;
}

/* Check each message at the broker that commands a device. */
static bool watch(const char *topic, const char *text)
{
	const char *last = strrchr(topic, '/');
	cJSON *json = cJSON_Parse(text);
	const cJSON *kind = cJSON_GetObjectItem(json, "request_kind");
	const char *method =
		cJSON_GetStringValue(cJSON_GetObjectItem(json, "method"));
	bool is_safe = strstr(topic, "/drc/") == NULL &&
		       strstr(topic, "/property/set") == NULL;

	if (strcmp(last, "/services") == 0)
		is_safe = method != NULL && is_safe_service(method);
	else if (strcmp(last, "/cmd") ==
		 0) /* ISO 5491: prepare, done, cancel */
		is_safe = kind != NULL && kind->valueint >= 0 &&
			  kind->valueint <= 5;
	if (!is_safe)
		fprintf(stderr, "may stop motors: %s %s\n", topic, text);

	has_unsafe_command |= !is_safe;
	if (!watched->is_crashing)
		note_command(topic, json);
	cJSON_Delete(json);
	return !watched->is_crashing;
}

static bool spares_motors(struct rig *rig)
{
	(void)rig;
	return !has_unsafe_command;
}

static void begin(struct rig *rig, const struct driver_setup *setup)
{
	static const struct setting settings[] = {PORTS_SETTINGS};
	bool are_docks = rig->ops == &rig_dji;
	rig->own = calloc(1, sizeof(struct mqtt_rig));
	has_unsafe_command = false;
	watched = rig;
	commanded = (struct rig_wire){0};
	memory_broker.passes = watch;
	rig_set(rig, "dialect", are_docks ? "dji" : "iso5491");
	for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++)
		rig_set(rig, settings[i].name, settings[i].value);
	CHECK(ports_add(ports_of(rig), "haneda-A,haneda-B", are_docks));
	ports_connect(ports_of(rig), setup->options);
}

static void end(struct rig *rig)
{
	ports_close(ports_of(rig));
	free(rig->own);
}

/* A port names no aircraft. So prepare for the one that is there, again and
 * again, as a controller does. */
static void send_reports(struct rig *rig)
{
	struct mqtt_rig *own = rig->own;
	for (size_t i = 0; i < RIG_PADS; i++) {
		struct simulated_port *port = &own->ports.list[i];
		port->faults[PORT_SILENCE] = rig->is_silent ? INT64_MAX : 0;
		if (!port->is_dock && port->aircraft[0] != '\0' &&
			strcmp(port->aircraft, own->rolled_in[i].aircraft) == 0)
			(void)rig->ops->driver->prepare(
				rig->device, i, &own->rolled_in[i]);
		if (rig->is_slow)
			port->task.since = port->ordered_since = rig->now;
	}
	if (own->landing.aircraft[0] != '\0')
		rig->ops->driver->timetable(rig->device, &own->landing, 1);
	ports_step(&own->ports, rig->now);
}

static void roll_in(struct rig *rig, size_t pad, const char *aircraft)
{
	struct mqtt_rig *own = rig->own;
	own->rolled_in[pad].until = INT64_MAX;
	snprintf(
		own->rolled_in[pad].aircraft, DRIVER_NAME_SIZE, "%s", aircraft);
	ports_put(&own->ports, &own->ports.list[pad], aircraft);
}

/* Do nothing: the device or the operator moves the aircraft that is cleared. */
static void move(struct rig *rig, size_t pad, const char *aircraft)
{
	(void)rig, (void)pad, (void)aircraft;
}

/* A dock receives only the aircraft of its task, which the ledger must have. */
static void fly_here(struct rig *rig, const char *aircraft)
{
	struct simulated_port *dock = &ports_of(rig)->list[0];
	struct perch_reservation landing = {.pad = "A",
		.state = PERCH_CONFIRMED,
		.has_pair = true,
		.pair = {{1}},
		.movement = PERCH_ARRIVAL};
	if (!dock->is_dock)
		return;
	snprintf(landing.aircraft, sizeof(landing.aircraft), "%s", aircraft);
	rig->ops->driver->timetable(rig->device, &landing, 1);
	((struct mqtt_rig *)rig->own)->landing = landing;
	dock->task = (struct dock_task){
		.step = rig->is_slow ? DOCK_RETURNS : DOCK_FLIES,
		.is_landing = true,
		.since = rig->now};
	mqtt_uuid(dock->task.flight, &landing.pair);
	snprintf(dock->task.aircraft, PORTS_ID, "%s", aircraft);
	snprintf(dock->paired, PORTS_ID, "%s", aircraft);
}

static void intrude(struct rig *rig, size_t pad, const char *aircraft)
{
	struct simulated_port *port = &ports_of(rig)->list[pad];
	port->faults[PORT_INTRUDER] = INT64_MAX;
	ports_put(ports_of(rig), port, port->is_dock ? aircraft : "");
}

/* The port's own button. A dock's is tested in dji_reports.c. */
static void press(struct rig *rig, size_t pad)
{
	(void)rig;
	memory_broker_deliver(pad == 0 ? "perch/device/haneda-A/stop"
				       : "perch/device/haneda-B/stop",
		"ON", false);
}

extern const struct driver driver_mqtt;

#define RIG_MQTT                                                               \
	{                                                                      \
		.driver = &driver_mqtt, .begin = begin, .end = end,            \
		.send_reports = send_reports, .roll_in = roll_in,              \
		.depart = move, .fly_here = fly_here, .land = move,            \
		.intrude = intrude, .press = press, .cut = cut, .wire = wire,  \
		.spares_motors = spares_motors,                                \
	}

const struct rig_ops rig_dji = RIG_MQTT, rig_iso5491 = RIG_MQTT;
