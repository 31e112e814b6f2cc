/* port/view/view.h -- keeps a proved timetable of this port, and works
 * out how fresh that is.
 *
 * The port's pads, locks and reservations come from the evaluator, as one
 * timetable with a proof (reading.h). The port's feed and the receipts only say
 * when to read it again (feed.h, receipt.h).
 *
 * The answers to each heartbeat show whether that timetable is still current
 * (beats.h). So nothing is read while nothing happens at the port.
 */
#ifndef PERCH_PORT_VIEW_VIEW_H
#define PERCH_PORT_VIEW_VIEW_H

#include "beats.h"
#include "feed.h"
#include "pace.h"
#include "probe.h"
#include "reading.h"
#include "restore.h"
#include "rules.h"

struct port_view {
	uint64_t newest;   /* the highest final block that is known */
	time_ms synced_at; /* when the timetable was last known to be current */
	/* As last logged: the view is current, or that of an idle port, and an
	 * evaluator would prove a change. */
	bool is_synced;
	bool is_old_network; /* as last logged */
	struct beats beats;
	struct pace pace;
	struct reading reading;
	struct port_probe probe;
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
/* Return the monotonic time at which the view needs the next heartbeat. */
time_ms view_next_heartbeat(const struct step *step);
/* Note that a heartbeat is sent in this step. */
void view_on_heartbeat(const struct step *step);
/* Return the monotonic time until which nothing is due but a heartbeat, or a
 * routine query that can be late. 0: the port does not rest. */
time_ms view_rests_until(const struct port_view *view, const struct core *core);

#endif
