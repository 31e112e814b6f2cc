/* client/renumber.h -- the indices of the nodes. */
#ifndef PERCH_CLIENT_RENUMBER_H
#define PERCH_CLIENT_RENUMBER_H

#include "client/internal.h"

/* Create, move or close connections, so that conns[i] belongs to node i. */
void conns_renumber(struct perch *client);
/* Return the index of the node with this key, or -1. */
int node_index_of(const struct perch *client, const struct key *key);
/* Remove an evaluator. Those after it move up, and all open queries to
 * evaluators start again. */
void conns_remove_evaluator(
	struct perch *client, unsigned evaluator, time_ms now);

#endif
