/* demo/ports/dock.h -- a simulated DJI dock. */
#ifndef PERCH_DEMO_PORTS_DOCK_H
#define PERCH_DEMO_PORTS_DOCK_H

#include "ports.h"

void dock_receive(struct simulated_ports *ports, struct simulated_port *dock,
	const char *topic, const cJSON *json);
void dock_step(struct simulated_ports *ports, struct simulated_port *dock);

#endif
