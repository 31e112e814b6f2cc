/* web/server.h -- listen for HTTP requests, and route them. */
#ifndef PERCH_WEB_SERVER_H
#define PERCH_WEB_SERVER_H

#include "web.h"

/* Serve the clients of web->listener. */
void server_open(struct web *web);
void server_close(struct web *web);
/* Return a descriptor that is readable when server_run has to be called. */
int server_fd(const struct web *web);
/* Return after how many ms it has to be called at the latest. */
time_ms server_timeout(const struct web *web);
void server_run(struct web *web);

#endif
