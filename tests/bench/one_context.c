/* tests/bench/one_context.c -- lets all wallets of perch-load share one I/O
 * thread of libzmq.
 *
 * Real wallets run on machines of their own. Here, a thread for each of them
 * would take time from the nodes. Each wallet still has its own key and its own
 * connections. The linker puts these functions in the place of libzmq's.
 */
#include <stddef.h>
#include <zmq.h>

#include "base/check.h"

enum { SOCKETS_MAX = 65535 };

__typeof__(zmq_ctx_new) __real_zmq_ctx_new, __wrap_zmq_ctx_new;
__typeof__(zmq_ctx_term) __wrap_zmq_ctx_term;
__typeof__(zmq_bind) __wrap_zmq_bind;

void *__wrap_zmq_ctx_new(void)
{
	static void *context;
	if (context == NULL) {
		context = __real_zmq_ctx_new();
		CHECK(zmq_ctx_set(context, ZMQ_MAX_SOCKETS, SOCKETS_MAX) == 0);
	}
	return context;
}

int __wrap_zmq_ctx_term(void *context)
{
	(void)context; /* the context ends with the process */
	return 0;
}

/* A client binds only its ZAP handler, which it never needs. A context can have
 * only one. */
int __wrap_zmq_bind(void *socket, const char *address)
{
	(void)socket;
	(void)address;
	return 0;
}
