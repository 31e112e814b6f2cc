/* service/parties.h -- admit the clients that are enrolled on the ledger. */
#ifndef PERCH_SERVICE_PARTIES_H
#define PERCH_SERVICE_PARTIES_H

#include "bus/bus.h"
#include "contract/limits.h"

/* Progress of parties_add_keys. Zero it before the first call. */
struct parties {
	uint32_t revision;  /* result of state_keys_version at the last call */
	uint32_t count;     /* parties whose key the bus has got */
	uint32_t next;      /* the one whose key is compared next */
	uint32_t unchecked; /* keys to compare, because one may be replaced */
	struct key *keys;   /* those that the bus has got, by party */
};

/* Register the keys of the clients in the ledger's state with the bus, so that
 * they may connect. A new key takes 50 us, and a call 2 ms at most. Return true
 * if work is left: then call this again without waiting. Before the first
 * client may connect, call this until none is left, and then after each block.
 */
bool parties_add_keys(
	struct parties *parties, struct bus *bus, const struct state *state);
void parties_free(struct parties *parties);

#endif
