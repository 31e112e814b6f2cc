/* perch/changes.h -- follow the changes of reservations (perch/call.h).
 *
 *	struct perch_changes *changes;
 *	struct perch_change change;
 *
 *	if (!perch_changes_open(&call, &(struct perch_changes_config){0},
 *		    &changes))
 *		...
 *	while (perch_next_change(&call, changes, &change) ||
 *		call.error.kind == PERCH_NO_ANSWER)
 *		...
 *	perch_changes_close(&changes);
 *	perch_close(&call.client);
 *
 * A block does not name the reservations that it displaces or lets expire. So
 * the changes come from an evaluator's history, with two checks: they must lead
 * from one proved timetable to the next, and each must fit its certified block.
 * run/docs/explanation/verification.md lists what these checks leave open.
 *
 * Give each stream a client of its own, and close that client with the stream.
 */
#ifndef PERCH_CHANGES_H
#define PERCH_CHANGES_H

#include <perch/call.h>

#ifdef __cplusplus
extern "C" {
#endif

/* What a stream follows. Without a port and a company, the client's key
 * decides: an operator or its device follows its own company, and the authority
 * or an observer follows the whole network. Any other key is refused with
 * "not_found", so a client with a temporary key sets `whole_network`. */
struct perch_changes_config {
	const char *port; /* NULL, or only the reservations at this port */
	/* NULL, or only those of the operator that has this key or device */
	const struct perch_key *company;
	/* Without a port and a company: follow all, whatever the client's key.
	 */
	bool whole_network;
	/* The first block; 0: the next one. To resume, give the height of the
	 * last change that you have: that block's changes come again. */
	uint64_t height;
};

/* A new state or window of a reservation, or a request for its clearance. A
 * change never permits a movement. */
struct perch_change {
	uint64_t height; /* height of the block with the change */
	int64_t time;    /* time of that block, ms UTC */
	bool is_request; /* a request for a clearance, which changes no state */
	unsigned cause; /* the operation, as PERCH_OP_...; 0: time has passed */
	/* A proved timetable of this or a later block confirms the change: it
	 * has this state and window, has this request open, or lacks this ended
	 * reservation, which was proved to be live at this port before. */
	bool proved;
	/* The reservation after the change. A request may show a later window.
	 */
	struct perch_reservation reservation;
};

struct perch_changes; /* a stream of changes */

/* Open a stream. This downloads the timetables of the ports that it follows,
 * and as many of the missed changes as the time limit allows.
 * PERCH_REFUSED: there is no such port or operator, or the evaluators lack the
 * changes from that height on; with "too_large", they have too many. */
bool perch_changes_open(struct perch_call *call,
	const struct perch_changes_config *config, struct perch_changes **out);
/* Free a stream. *changes becomes NULL. */
void perch_changes_close(struct perch_changes **changes);
/* Return the height of the stream's first block. */
uint64_t perch_changes_height(const struct perch_changes *changes);

/* Wait for the next change. The call's time limit applies to the wait for a
 * block, and again to the verification of that block. After PERCH_NO_ANSWER,
 * call again: the code "idle" means that nothing has changed, and any other
 * code is the cause of an outage. PERCH_UNPROVED and PERCH_REFUSED mean that
 * every evaluator has answered falsely or refused. They end the stream, as do
 * PERCH_PRUNED and PERCH_OTHER_HISTORY. */
bool perch_next_change(struct perch_call *call, struct perch_changes *changes,
	struct perch_change *out);
/* True if perch_next_change has a change that needs no wait. */
bool perch_has_change(const struct perch_changes *changes);

#ifdef __cplusplus
}
#endif

#endif
