/* web/server.h -- perch-web's settings of the HTTP server (http/server.h). */
#ifndef PERCH_WEB_SERVER_H
#define PERCH_WEB_SERVER_H

#include "web.h"

/* Set web->server. */
void web_server_open(struct web *web, const struct service_listener *listener);
/* True if `host`, which a client has signed, is this server. It may have a
 * port. Otherwise, answer with 403. */
MUST_CHECK bool web_check_signed_host(
	struct http_request *request, const char *host);

#endif
