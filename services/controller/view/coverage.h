/* controller/view/coverage.h -- brings the core every operation that concerns
 * the port, and tells it up to which block none is missing.
 *
 * A timetable does not show that a pilot has declared an emergency.
 * So the operations matter even if they are old: after a restart or an
 * outage, the view is not current until it has read those in between.
 *
 * They come from the port's feed. Only while too few nodes serve that, the
 * controller follows all blocks. A gap that it can read in neither way within
 * COVERAGE_GAP_MS is skipped, because aircraft may be waiting.
 */
#ifndef PERCH_CONTROLLER_VIEW_COVERAGE_H
#define PERCH_CONTROLLER_VIEW_COVERAGE_H

#include "step.h"

enum {
	COVERAGE_GAP_MS = 6000,
	/* If the nodes have no feed for a gap, only its newest blocks are read.
	   They matter most, and that time would not suffice for more. */
	COVERAGE_GAP_BLOCKS = 2048,
};

enum feed_state { FEED_OFF, FEED_STARTING, FEED_SERVED, FEED_STALLED };

struct coverage {
	bool may_lie;           /* the network has a max_faulty above 0 */
	uint64_t resume_height; /* the feed begins here or earlier; 0: anywhere
				 */
	/* No operation is missing up to this block. Its hash may be 0. */
	struct port_block covered;
	uint64_t needed; /* with less, the view is not current */

	enum feed_state feed;
	bool is_following;
	enum perch_err stall; /* as last logged since the last block */

	time_ms head_at;     /* when the last head came */
	time_ms gap_at;      /* when one first came that was not covered */
	uint64_t gap_height; /* the height that it needs; 0: there is no gap */

	/* The operations of the block that is being read. */
	bool names_port; /* one names this port, or a flight of its timetable */
	bool has_unlisted; /* one is of a flight that the timetable lacks */
};

/* True if no operation that is missing keeps a head from being reached. */
bool coverage_suffices(const struct coverage *coverage, uint64_t height);

/* Call this when the core has got a timetable. The first one starts the feed.
 */
void coverage_on_timetable(const struct step *step);
/* Let the next head count only with all operations up to it, like the first. */
void coverage_renew(struct coverage *coverage);
void coverage_on_head(const struct step *step, uint64_t height);
void coverage_on_op(const struct step *step, const struct port_event *event);
void coverage_on_block(const struct step *step, const struct port_event *event);
/* Process PORT_FEED_COVERED. */
void coverage_on_feed(const struct step *step, uint64_t height);
void coverage_on_feed_state(const struct step *step, enum perch_err err);
void coverage_on_stall(const struct step *step, const struct port_event *event);
/* Begin or end following all blocks. */
void coverage_ask(const struct step *step);

#endif
