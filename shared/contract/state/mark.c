/* contract/state/mark.c -- marks the parts of the state root that must be
 * hashed again.
 */
#include "contract/state/mark.h"

void mark_port(struct state *state, uint32_t port)
{
	tree_mark(&state->ports_tree, state->ports[port].rank);
}

void mark_party(struct state *state, uint32_t party)
{
	tree_mark(&state->parties_tree, state->party_rank[party]);
}

void mark_reservation(
	struct state *state, const struct reservation *reservation)
{
	struct port *port = &state->ports[reservation->port];

	/* The state root will hash all reservations of its bucket. */
	size_t live = 0;
	for (size_t i = 0; i < port->group_count; i++)
		live += port->groups[i].count;
	work_add(state, WORK_CHANGE + WORK_RECORD * live / LIVE_BUCKETS);

	tree_mark(&port->live, reservation->id.bytes[0]);
	mark_port(state, reservation->port);
}
