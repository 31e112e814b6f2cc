/* demo/ports/ports.c -- see ports.h. */
#include "ports.h"

#include <string.h>

#include "device.h"
#include "dock.h"
#include "port.h"

const char *const port_fault_names[PORT_FAULTS] = {
	"silence", "cover", "stop", "rain", "intruder", "outside", "clock"};

bool ports_add(struct simulated_ports *ports, const char *list, bool are_docks)
{
	while (list != NULL && *list != '\0') {
		size_t size = strcspn(list, ",");
		if (size == 0 || size >= PORTS_ID || ports->count == PORTS_MAX)
			return false;
		memcpy(ports->list[ports->count].id, list, size);
		ports->list[ports->count].model = 3;
		ports->list[ports->count].rtk_port = 8002;
		ports->list[ports->count++].is_dock = are_docks;
		list += size + (list[size] == ',');
	}
	return true;
}

void ports_connect(struct simulated_ports *ports, const struct options *options)
{
	static const char *const topics[] = {"thing/product/+/services",
		"thing/product/+/requests_reply", "thing/product/+/state_reply",
		"airway/operator/" PORTS_OPERATOR "/vis/droneport/+/cmd",
		"res/dadc/vis/droneport/booking/list/+", "perch/device/+",
		PORTS_FAULTS};
	ports->broker = broker_open(&(struct broker_setup){.options = options,
		.topics = topics,
		.topic_count = sizeof(topics) / sizeof(topics[0])});
}

void ports_close(struct simulated_ports *ports)
{
	broker_close(&ports->broker);
	for (size_t i = 0; i < ports->count; i++)
		cJSON_Delete(ports->list[i].claim);
}

static void on_fault(struct simulated_ports *ports, struct simulated_port *port,
	const cJSON *json)
{
	for (size_t i = 0; i < PORT_FAULTS; i++) {
		if (strcmp(message_text(json, "fault"), port_fault_names[i]) !=
			0)
			continue;
		port->faults[i] = ports->now + message_integer(json, "for");
		broker_publish(ports->broker, PORTS_FAULTS "/done", port->id,
			DELIVER_NOW);
	}
}

static bool names(const char *topic, const char *id)
{
	size_t size = strlen(id);
	for (; topic != NULL; topic = strchr(topic, '/')) {
		topic += *topic == '/';
		if (strncmp(topic, id, size) == 0 &&
			(topic[size] == '/' || topic[size] == '\0'))
			return true;
	}
	return false;
}

static void receive(struct simulated_ports *ports, struct simulated_port *port,
	const char *topic, const cJSON *json)
{
	if (strcmp(topic, PORTS_FAULTS) == 0 &&
		strcmp(message_text(json, "device"), port->id) == 0)
		on_fault(ports, port, json);
	if (!names(topic, port->id) &&
		(port->paired[0] == '\0' || !names(topic, port->paired)))
		return;
	if (strncmp(topic, "perch/", 6) == 0) {
		cJSON_Delete(port->claim);
		port->claim = cJSON_Duplicate(json, true);
	} else {
		(port->is_dock ? dock_receive : iso_port_receive)(
			ports, port, topic, json);
	}
}

static void send_crew(
	struct simulated_ports *ports, struct simulated_port *port)
{
	const char *next = message_text(port->claim, "next.aircraft");
	bool departs = strcmp(message_text(port->claim, "next.movement"),
			       "depart") == 0;
	bool is_busy = port->is_dock ? port->task.step != DOCK_IDLE
				     : port->booking.step != BOOKING_NONE;
	bool is_blind =
		message_integer(port->claim, "time") < ports->now - 3000 ||
		ports_has(ports, port, PORT_SILENCE);

	/* A claim that is older than the last flight may still name it. */
	if (port->is_dock && departs && !is_busy && !is_blind &&
		strcmp(next, port->aircraft) != 0 &&
		ports->now - port->task.since > PORTS_STAY_MS / 2)
		ports_put(ports, port, next);

	if (is_busy || is_blind ||
		(departs && strcmp(next, port->aircraft) == 0))
		port->needed_at = ports->now;
	if (port->aircraft[0] != '\0' &&
		ports->now - port->needed_at > PORTS_STAY_MS)
		ports_put(ports, port, "");
}

void ports_step(struct simulated_ports *ports, time_ms now)
{
	struct broker_message message;
	ports->now = now;
	while (broker_next(ports->broker, &message)) {
		cJSON *json = message_parse(message.payload);
		for (size_t i = 0; i < ports->count && json != NULL; i++)
			receive(ports, &ports->list[i], message.topic, json);
		cJSON_Delete(json);
	}
	for (size_t i = 0; i < ports->count; i++) {
		struct simulated_port *port = &ports->list[i];
		if (ports->has_crew)
			send_crew(ports, port);
		(port->is_dock ? dock_step : iso_port_step)(ports, port);
	}
}
