/* port/io/thread.h -- starts the controller of perch/controller.h for settings
 * that have been read. */
#ifndef PERCH_PORT_IO_THREAD_H
#define PERCH_PORT_IO_THREAD_H

#include <perch/controller.h>

#include "calls/connect.h"

/* Return the running controller, which has a client of its own. NULL:
 * call->error has the cause. */
struct perch_controller *controller_start(struct perch_call *call,
	const struct connection *connection, const char *port);

#endif
