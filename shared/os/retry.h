/* os/retry.h -- repeat a call that a signal has interrupted. */
#ifndef PERCH_OS_RETRY_H
#define PERCH_OS_RETRY_H

#include <errno.h>

/* Repeat a call while it returns -1 with EINTR, and yield its last result.
 *
 * A host program may have signal handlers without SA_RESTART, as Python has.
 * libzmq fails with EINTR even with SA_RESTART, and even in calls that do not
 * wait: bind, connect, send, receive, and the query of ZMQ_EVENTS. */
#define RETRY(call)                                                            \
	__extension__({                                                        \
		__typeof__(call) retried;                                      \
		do                                                             \
			retried = (call);                                      \
		while (retried == -1 && errno == EINTR);                       \
		retried;                                                       \
	})

#endif
