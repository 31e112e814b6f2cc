/* client/leader.h -- the search for the leader. */
#ifndef PERCH_CLIENT_LEADER_H
#define PERCH_CLIENT_LEADER_H

#include "client/internal.h"

/* Ask a node for the leader if enough transactions were sent. Call this after
 * each message with transactions. */
void leader_search(struct perch *client, time_ms now);
MUST_CHECK enum err leader_on_answer(struct perch *client, struct view body);

#endif
