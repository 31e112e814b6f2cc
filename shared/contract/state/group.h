/* contract/state/group.h -- the live reservations of a pad group, in order of
 * start.
 *
 * For shared/contract only. A place is a position in that order, from 0.
 * Finding, inserting and removing an entry take time and room in the undo
 * journal in proportion to the logarithm of the group's count. None of them
 * loads a reservation.
 */
#ifndef PERCH_CONTRACT_STATE_GROUP_H
#define PERCH_CONTRACT_STATE_GROUP_H

#include "contract/state/layout.h"

/* Return the size of the nodes of a state's groups, in the worst case. */
size_t group_nodes_bytes(const struct state_limits *limits);

/* Return the place of the first reservation that starts at or after `start`. */
uint32_t group_place(
	const struct state *state, const struct group *group, time_ms start);
/* True if a reservation of the group has this start. */
bool group_has_start(
	const struct state *state, const struct group *group, time_ms start);
/* Return the index of the reservation at a place, which is below the count. */
uint32_t group_at(
	const struct state *state, const struct group *group, uint32_t place);

/* Reads entries one after the other, faster than group_at does. Set the first
 * two members, and zero the others. The group must not change meanwhile. */
struct group_reader {
	const struct group *group;
	uint32_t place; /* the next entry's */
	const struct group_entry *next, *end;
};

/* For group_peek only. */
void group_read_on(const struct state *state, struct group_reader *reader);

/* Return the next entry, or NULL at the end of the group. */
static inline const struct group_entry *group_peek(
	const struct state *state, struct group_reader *reader)
{
	if (reader->next == reader->end)
		group_read_on(state, reader);
	return reader->next;
}

/* Pass the entry that group_peek has returned. */
static inline void group_skip(struct group_reader *reader)
{
	reader->next++;
	reader->place++;
}

/* Return the reader whose next entry starts first, or NULL after the last. */
struct group_reader *group_earliest(
	const struct state *state, struct group_reader *readers, size_t count);

void group_insert(
	struct state *state, struct group *group, struct group_entry entry);
/* Remove the entry of a reservation. It is the first one with its start. */
void group_remove(
	struct state *state, struct group *group, struct group_entry entry);

/* Like group_insert, for a group that was empty at the newest mark to which the
 * state may be rolled back. This saves each node once, not each change. */
void group_insert_new(
	struct state *state, struct group *group, struct group_entry entry);
/* Free the nodes of a group, which is not used afterwards. */
void group_free(struct state *state, const struct group *group);

#endif
