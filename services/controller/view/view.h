/* controller/view/view.h -- keeps a proved timetable of this port, and works
 * out how fresh that is.
 *
 * The port's pads, locks and reservations come from the evaluator, as one
 * timetable with a proof (reading.h). The port's feed and the receipts only say
 * when to read it again (feed.h, receipt.h).
 *
 * Each second, a majority of the nodes names the newest block: the head. The
 * view is current as of that question when it has a timetable of that block.
 */
#ifndef PERCH_CONTROLLER_VIEW_VIEW_H
#define PERCH_CONTROLLER_VIEW_VIEW_H

#include "feed.h"
#include "pace.h"
#include "reading.h"
#include "restore.h"
#include "rules.h"

enum {
	VIEW_HEAD_MS = 1000,
	/* The same at rest. If a node is silent, another one is asked 2 s
	 * later, and that must be within CORE_SYNCED_MS. */
	VIEW_HEAD_REST_MS = 1500,
	VIEW_HEADS_MAX =
		CORE_SYNCED_MS / VIEW_HEAD_MS, /* older ones are stale */
};

struct head_claim {
	uint64_t height;
	time_ms asked_at;
};

struct heads {
	bool is_open; /* a query is unanswered */
	time_ms asked_at, next_at;
	/* Confirmed heads that the view has not reached yet, oldest first. */
	size_t count;
	struct head_claim waiting[VIEW_HEADS_MAX];
};

struct port_view {
	uint64_t newest;   /* the highest final block that is known */
	time_ms synced_at; /* when the last head that it reached was asked for
			    */
	/* The view is current, or that of an idle port, as last logged. */
	bool is_synced;
	bool is_old_network; /* as last logged */
	struct heads heads;
	struct pace pace;
	struct reading reading;
	struct port_feed feed;
	struct rules rules;
	struct restore restore;
};

struct view_config {
	size_t evaluator_count;
	time_ms ahead_ms;     /* how far the timetable is read at least */
	uint64_t seen_height; /* the newest block that an earlier process saw */
};

void view_start(
	struct port_view *view, const struct view_config *config, time_ms now);

/* Process an event, and pass on to the core what follows from it. */
void view_update(const struct step *step, const struct port_event *event);
/* Call this after the core has decided. Ask for what is due. */
void view_ask(const struct step *step);
/* Return the monotonic time until which nothing is due. 0: something may be,
 * because the port does not rest. */
time_ms view_rests_until(const struct port_view *view, const struct core *core);

#endif
