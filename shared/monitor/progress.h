/* monitor/progress.h -- do the nodes and the network make progress, and may a
 * node be stopped?
 *
 * A node's report about itself may be false. So a height, or a statement about
 * another node, counts only if more than max-faulty voters report it. This
 * module has no clock and no socket.
 */
#ifndef PERCH_MONITOR_PROGRESS_H
#define PERCH_MONITOR_PROGRESS_H

#include "monitor/model.h"

enum {
	PROGRESS_BEHIND_MS =
		3000, /* time in which a node must get a final block */
	PROGRESS_STALLED_MS =
		5000, /* longer than an election, or two rounds of bft */
	PROGRESS_TEXT_SIZE = 1400,
};

/* Judge a node and the network after this node's status. `now` is monotonic,
 * and not 0. */
void progress_update(struct model *model, const struct perch_network *network,
	size_t node, int64_t now);
/* Forget the targets, which may stem from the reports of only a few nodes, and
 * judge all nodes anew. */
void progress_restart(
	struct model *model, const struct perch_network *network, int64_t now);

/* Return why the votes of a running node do not count, or NULL if they do:
 * "stopped", "recovers", "alone" (it reaches too few voters), "behind" or
 * "mute". */
const char *progress_fault(const struct observed_node *node);
/* If a running node is "behind" or "mute", write the cause and the fix, and
 * return true. */
bool progress_explain(const struct model *model, char text[PROGRESS_TEXT_SIZE],
	const struct observed_node *node);
/* True if transactions wait for a final block that should come at once, as it
 * does unless blocks are mined. */
bool progress_is_due(const struct model *model);
/* True if that has lasted for PROGRESS_STALLED_MS. */
bool progress_is_stalled(const struct model *model);
#define PROGRESS_STALLED_TEXT                                                  \
	"transactions wait, but nothing becomes final. Run perch-node doctor " \
	"on each machine: check the clocks, the disks and the network "        \
	"between the nodes"

/* Return a running node that still fetches old blocks, other than the one with
 * the index `except`, or NULL. */
const struct observed_node *progress_find_fetching(
	const struct model *model, size_t except);
/* True if blocks go on to become final without this node, and no other node
 * waits for old blocks. Write the answer with its reason, without a full stop.
 * A voter that does not answer this machine does not count. `keeps_disk`: the
 * node's blocks are not erased, so others may still wait for them. */
bool progress_may_stop(const struct model *model, char text[PROGRESS_TEXT_SIZE],
	const struct perch_network *network, size_t node, bool keeps_disk);

/* Protocol versions; 0: none. */
struct protocol_offer {
	uint64_t version; /* the one in force */
	uint64_t planned, planned_from;
	uint64_t available; /* a later one that all nodes support */
};
struct protocol_offer progress_protocol(
	const struct model *model, const struct perch_network *network);
/* If an upgrade is planned or available, write that with its command, and
 * return true. */
bool progress_explain_protocol(
	char text[PROGRESS_TEXT_SIZE], struct protocol_offer offer);

#endif
