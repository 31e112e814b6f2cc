/* airway/server.h -- perch-airway's settings of the HTTP server
 * (http/server.h). */
#ifndef PERCH_AIRWAY_SERVER_H
#define PERCH_AIRWAY_SERVER_H

#include "airway.h"

/* Set airway->server. */
void airway_server_open(
	struct airway *airway, const struct service_listener *listener);

#endif
