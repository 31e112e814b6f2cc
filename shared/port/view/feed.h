/* port/view/feed.h -- the port's feed: the final blocks that concern it.
 *
 * The feed only makes the controller fast. A block wakes a read of the
 * timetable, and an operation may end an order before that (core/halt.h).
 * Nothing depends on a complete feed: without one, the next heartbeat shows the
 * change.
 */
#ifndef PERCH_PORT_VIEW_FEED_H
#define PERCH_PORT_VIEW_FEED_H

#include "step.h"

enum feed_state { FEED_OFF, FEED_STARTING, FEED_SERVED, FEED_STALLED };

struct port_feed {
	enum feed_state state;
	bool is_behind;   /* the nodes have no feed for its next block */
	time_ms lease_at; /* when voters last confirmed a heartbeat */

	/* The operations of the block that is being read. */
	bool names_port; /* one names this port, or a flight of its timetable */
	bool has_unlisted; /* one is of a flight that the timetable lacks */
};

/* Call this when the core has got a timetable. The first one starts the feed.
 */
void feed_on_timetable(const struct step *step);
/* Call this when enough voters have confirmed a heartbeat. */
void feed_on_lease(const struct step *step);
void feed_on_op(const struct step *step, const struct port_event *event);
void feed_on_block(const struct step *step, const struct port_event *event);
/* Process PORT_FEED_STATE. */
void feed_on_state(const struct step *step, enum perch_err err);

#endif
