/* port/io/settings.h -- opens the client of perch/controller.h. */
#ifndef PERCH_PORT_IO_SETTINGS_H
#define PERCH_PORT_IO_SETTINGS_H

#include <perch/controller.h>

#include "port/port.h"

/* Open a client for these settings. Write the port's name and the number of
 * evaluators to `port`. The errors are those of perch_controller_open. */
enum perch_err settings_open_client(struct perch **out,
	struct port_config *port, const struct perch_controller_config *config,
	char *why);

#endif
