/* airway/http.h -- connections, routes and tokens. */
#ifndef PERCH_AIRWAY_HTTP_H
#define PERCH_AIRWAY_HTTP_H

#include "airway.h"

/* Serve the clients of airway->listener. */
void http_open(struct airway *airway);
void http_close(struct airway *airway);
int http_fd(const struct airway *airway);
time_ms http_timeout(const struct airway *airway);
void http_run(struct airway *airway);

#endif
