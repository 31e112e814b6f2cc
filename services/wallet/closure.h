/* wallet/closure.h -- which pads open with their port, by the rule of
 * ledger/port_closure.h. Times are in ms since 1970.
 */
#ifndef PERCH_WALLET_CLOSURE_H
#define PERCH_WALLET_CLOSURE_H

#include <perch/answer.h>

struct closure_pads {
	size_t count;
	const char *names[PERCH_PADS_MAX];
	/* The end of the signer's immediate closure, if that is not the whole
	 * port's, but has a cause of its own, such as repairs; else 0. */
	int64_t own_until[PERCH_PADS_MAX];
	bool was_never_open[PERCH_PADS_MAX]; /* closed by the genesis */
	int64_t port_until; /* the end of the whole port's closure, or 0 */
	bool by_authority;
};

/* List the pads with the closures of one side: the port or the authority. The
 * names point into `port`. */
void closure_list_pads(struct closure_pads *out, const struct perch_port *port,
	bool by_authority, int64_t now);

/* Return a pad's end in an immediate closure of the whole port. `until` is the
 * end that the user wants; 0: none. */
int64_t closure_end_of(
	const struct closure_pads *pads, size_t pad, int64_t until);

#endif
