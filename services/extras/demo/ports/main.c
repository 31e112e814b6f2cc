/* demo/ports/main.c -- perch-ports: simulated docks and ports at a real
 * broker.
 */
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "clock/clock.h"
#include "config/duration.h"
#include "ports.h"
#include "service/log.h"
#include "service/process.h"

enum { STEP_MS = 100, ASK_MS = 5000, EXIT_SILENCE = 3 };

static struct setting settings[] = {
	BROKER_SETTINGS,
	{"docks", "LIST", "serial numbers of the DJI docks, like DOCK1,DOCK2"},
	{"ports", "LIST", "dronePortId of each ISO 5491 port"},
	{"fault", "NAME",
		"let a running simulation have a fault, and exit: silence, "
		"cover (stuck), stop (emergency stop), rain, intruder, outside "
		"(a landing misses the pad) or clock (30 s ahead)"},
	{"device", "ID", "the dock or port that has the fault"},
	{"for", "TIME", "how long the fault lasts; 0 ends it (default: 30s)",
		"30s"},
	{0},
};

static struct options options = {
	.program = "perch-ports",
	.doc = "Simulate DJI docks and ISO 5491 ports behind an MQTT broker.",
	.examples =
		"Examples:\n"
		"  perch-ports --mqtt-broker mqtt://127.0.0.1 --docks DOCK1\n"
		"  perch-ports --config ports.conf --device haneda-A --fault "
		"rain --for 1m\n"
		"Exit code: 0 done, 2 wrong usage, 3 no simulation has this "
		"device.\n",
	.settings = settings,
	.has_config = true,
};

static cJSON *read_fault(void)
{
	const char *name = options_text(&options, "fault");
	const char *device = options_text(&options, "device");
	size_t fault = 0;
	time_ms how_long;
	cJSON *json;

	while (fault < PORT_FAULTS &&
		strcmp(port_fault_names[fault], name) != 0)
		fault++;
	if (fault == PORT_FAULTS)
		options_refuse(&options, "fault",
			"expected silence, cover, stop, rain, intruder, "
			"outside or clock");

	if (device == NULL)
		options_refuse(&options, "device", "is needed with --fault");
	if (duration_parse(options_text(&options, "for"), &how_long) != ERR_OK)
		options_refuse(
			&options, "for", "expected a duration like 90s or 5m");

	json = cJSON_CreateObject();
	cJSON_AddStringToObject(json, "device", device);
	cJSON_AddStringToObject(json, "fault", name);
	cJSON_AddNumberToObject(json, "for", (double)how_long);
	return json;
}

/* Repeat the request until the simulation confirms it. */
static int request_fault(void)
{
	static const char *const done[] = {PORTS_FAULTS "/done"};
	const char *device = options_text(&options, "device");
	cJSON *json = read_fault();
	char *text = cJSON_PrintUnformatted(json);
	struct broker *broker = broker_open(&(struct broker_setup){
		.options = &options, .topics = done, .topic_count = 1});
	struct pollfd fd = {.fd = broker_fd(broker), .events = POLLIN};
	struct broker_message message;
	time_ms end = clock_monotonic() + ASK_MS;
	bool is_done = false;

	while (!is_done && clock_monotonic() < end) {
		broker_publish(broker, PORTS_FAULTS, text, DELIVER_NOW);
		poll(&fd, 1, STEP_MS);
		while (broker_next(broker, &message))
			is_done |=
				view_equal(message.payload, view_text(device));
	}

	broker_close(&broker);
	cJSON_free(text);
	cJSON_Delete(json);

	if (!is_done)
		fprintf(stderr,
			"perch-ports: no simulation answers for %s; check "
			"--device, and that perch-ports runs\n",
			device);
	return is_done ? 0 : EXIT_SILENCE;
}

int main(int argc, char **argv)
{
	static struct simulated_ports ports = {
		.has_crew = true, .checks_bookings = true};

	options_read(&options, argc, argv);
	if (options_text(&options, "fault") != NULL) {
		log_start(LOG_LEVEL_WARN, false);
		return request_fault();
	}

	if (!ports_add(&ports, options_text(&options, "docks"), true) ||
		!ports_add(&ports, options_text(&options, "ports"), false) ||
		ports.count == 0)
		options_refuse(&options, "docks",
			"name 1 to 16 devices, here or with --ports");

	int signals = signals_open();
	log_start(LOG_LEVEL_INFO, false);
	ports_connect(&ports, &options);

	struct pollfd fd = {.fd = signals, .events = POLLIN};
	while (poll(&fd, 1, STEP_MS) == 0)
		ports_step(&ports, clock_wall());

	ports_close(&ports);
	return 0;
}
