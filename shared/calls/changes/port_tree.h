/* calls/changes/port_tree.h -- finds the ports whose reservations have changed,
 * without a proof of each port.
 *
 * The state root covers a Merkle tree over the hashes of all ports' live
 * reservations (contract/state/tree.h). This is the same tree over the
 * timetables that a reader has. The path in one port's proof confirms every
 * subtree beside it that has the reader's own hash. So a round needs one proof
 * for each port that has changed, and a few more to find an unexpected one.
 */
#ifndef PERCH_CALLS_CHANGES_PORT_TREE_H
#define PERCH_CALLS_CHANGES_PORT_TREE_H

#include <perch/answer.h>

#include "contract/state/tree.h"

/* Zero this before its first use. */
struct port_tree {
	size_t count; /* number of ports */
	struct port_node {
		struct hash hash;
		uint64_t round;   /* the last one that has confirmed the hash */
		const char *name; /* of a leaf's port; NULL: it is not known */
	} * levels[TREE_DEPTH_MAX + 1];
};

void port_tree_free(struct port_tree *self);

/* Note a verified proof, after storing its timetable. Rounds count from 1. The
 * tree borrows `name`. */
void port_tree_note(struct port_tree *self, const struct perch_proof *proof,
	const char *name, uint64_t round);
/* Find a port that this round has not confirmed. *name is NULL if the tree has
 * had no proof of that port. False: all ports are confirmed. */
bool port_tree_find_stale(
	const struct port_tree *self, uint64_t round, const char **name);

#endif
