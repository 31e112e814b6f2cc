/* demo/ports/port.h -- a simulated ISO 5491 port. */
#ifndef PERCH_DEMO_PORTS_PORT_H
#define PERCH_DEMO_PORTS_PORT_H

#include "ports.h"

void iso_port_receive(struct simulated_ports *ports,
	struct simulated_port *port, const char *topic, const cJSON *json);
void iso_port_step(struct simulated_ports *ports, struct simulated_port *port);

#endif
