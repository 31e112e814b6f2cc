/* ledger/port_closure.h -- tells a whole port's closure from a pad's own.
 *
 * The ledger keeps only the start and the end of a pad's immediate closure, and
 * the later end wins. So the end carries a mark: a whole port's closure ends
 * 7 ms before a full second. A pad's own closure until the same time, or
 * without an end, then outlasts it. The desk has a copy: port/closures.js.
 */
#ifndef PERCH_LEDGER_PORT_CLOSURE_H
#define PERCH_LEDGER_PORT_CLOSURE_H

#include <stdbool.h>
#include <stdint.h>

enum {
	PORT_CLOSURE_MARK_MS = 7, /* not 1: programs like 23:59:59.999 */
	/* The rounds of a busy port give its pads new starts for so long. A pad
	 * with a later start was closed again, for a cause of its own. */
	PORT_CLOSURE_ROUNDS_MS = 60000,
};

static inline bool port_closure_is_marked(int64_t until)
{
	return (until + PORT_CLOSURE_MARK_MS) % 1000 == 0;
}

static inline int64_t port_closure_mark(int64_t until)
{
	return (until + 999) / 1000 * 1000 - PORT_CLOSURE_MARK_MS;
}

static inline int64_t port_closure_unmark(int64_t until)
{
	return port_closure_is_marked(until) ? until + PORT_CLOSURE_MARK_MS
					     : until;
}

#endif
