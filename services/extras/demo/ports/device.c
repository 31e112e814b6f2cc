/* demo/ports/device.c -- see device.h. */
#include "device.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

bool ports_has(const struct simulated_ports *ports,
	const struct simulated_port *port, enum port_fault fault)
{
	return ports->now < port->faults[fault];
}

time_ms ports_clock(
	const struct simulated_ports *ports, const struct simulated_port *port)
{
	return ports->now + (ports_has(ports, port, PORT_CLOCK) ? 30000 : 0);
}

void ports_publish(struct simulated_ports *ports,
	const struct simulated_port *port, const char *topic,
	const char *format, ...)
{
	char name[BROKER_TOPIC_SIZE], text[2048];
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	snprintf(name, sizeof(name), topic, port->id);
	if (!ports_has(ports, port, PORT_SILENCE))
		broker_publish(ports->broker, name, text, DELIVER_NOW);
}

void ports_put(struct simulated_ports *ports, struct simulated_port *port,
	const char *aircraft)
{
	snprintf(port->aircraft, sizeof(port->aircraft), "%s", aircraft);
	snprintf(port->paired, sizeof(port->paired), "%s",
		port->is_dock ? aircraft : "");
	port->needed_at = ports->now;
	port->report_at = 0;
}
