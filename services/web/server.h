/* web/server.h -- perch-web's settings of the HTTP server (http/server.h). */
#ifndef PERCH_WEB_SERVER_H
#define PERCH_WEB_SERVER_H

#include "web.h"

/* Set web->server. */
void web_server_open(struct web *web, const struct service_listener *listener);

#endif
