/* demo/ports/device.h -- faults, clock, messages and pad of a simulated dock or
 * port. */
#ifndef PERCH_DEMO_PORTS_DEVICE_H
#define PERCH_DEMO_PORTS_DEVICE_H

#include "ports.h"

bool ports_has(const struct simulated_ports *ports,
	const struct simulated_port *port, enum port_fault fault);
/* Return the time on the device's clock. */
time_ms ports_clock(
	const struct simulated_ports *ports, const struct simulated_port *port);
/* Publish on the topic that `format` makes of the device's id. In the message,
 * ' stands for ". */
__attribute__((format(printf, 4, 5))) void ports_publish(
	struct simulated_ports *ports, const struct simulated_port *port,
	const char *topic, const char *format, ...);
/* Put an aircraft on the pad, or with "" take it away. */
void ports_put(struct simulated_ports *ports, struct simulated_port *port,
	const char *aircraft);

#endif
