/* sim/apron/rules_view.c -- checks a controller's view of the ledger, and the
 * queries that keep it current.
 *
 * One faulty voter is no excuse here, and neither is a slow link.
 */
#include "rules.h"

#include <inttypes.h>

#include "story.h"

enum {
	COUNT_MS = 30 * SECOND_MS,
	/* The limits for one controller in that time. An awake one needs 12
	 * heartbeats, or 30 on a slow link. */
	HEARTBEATS_MAX = 24,
	HEARTBEATS_SLOW_MAX = 45,
	IDLE_READS_MAX = 3,
};

/* Rule 10. No trouble excuses this. */
static void check_changes(struct apron *apron, struct apron_port *port)
{
	uint64_t missed = port->station.missed;

	if (missed == 0)
		return;
	port->station.missed = 0;
	story_fail(apron, 10, port->pads, NULL,
		"the controller has called a view current that lacks block "
		"%" PRIu64 ", final %.1f s ago",
		missed,
		(double)(apron->now - apron->archive->blocks[missed].final_at) /
			SECOND_MS);
}

/* Rule 10. Without a majority, no node can know that it is not behind. */
static void check_majority(struct apron *apron, struct apron_port *port)
{
	if (apron->now >= apron->archive->leaderless_until)
		port->majority_at = apron->now;
	else if (apron->now > port->majority_at + LIMIT_NOTICE_MS &&
		 station_count_serving(&port->station) > 0)
		story_fail(apron, 10, port->pads, NULL,
			"the controller calls its view current, although no "
			"majority has answered for %d s",
			LIMIT_NOTICE_MS / SECOND_MS);
}

/* Rule 8: one faulty voter does not stop the port. A lying evaluator does so
 * once, because only the next read of the timetable shows its lie. */
static void check_service(struct apron *apron, struct apron_port *port)
{
	time_ms switched = port->station.deceived_at + LIMIT_SWITCH_MS +
			   2 * rules_link_delay(apron, port);

	/* A block that comes as the view expires needs the timetable. A gap in
	 * a feed needs a heartbeat before that. */
	time_ms unserved_ms = LIMIT_UNSERVED_MS + rules_link_delay(apron, port);
	if (port->serving_at < port->station.until[STATION_UNFED])
		unserved_ms += rules_link_delay(apron, port);

	if (apron->now <= latest(rules_healthy_since(apron, port), switched) ||
		apron->now <= rules_two_faulty_until(port) + LIMIT_SWITCH_MS ||
		station_count_serving(&port->station) > 0)
		port->serving_at = apron->now;
	else if (apron->now > port->serving_at + unserved_ms)
		story_fail(apron, 8, port->pads, NULL,
			"for %.0f s, the port has had no controller with a "
			"current view",
			(double)(apron->now - port->serving_at) / SECOND_MS);
}

static void count_anew(struct apron *apron, struct apron_port *port)
{
	port->counted_at = apron->now;
	port->heartbeats = port->station.heartbeats;
	port->idle_reads = port->station.idle_reads;
}

/* Rule 8: a liar does not double the port's queries. Nodes that restart, and a
 * second controller that comes or goes, need more of them. */
static void check_queries(struct apron *apron, struct apron_port *port)
{
	const struct station *station = &port->station;
	const time_ms *until = station->until;
	uint64_t controllers = station->has_standby ? 2 : 1;
	uint64_t heartbeats = station->heartbeats - port->heartbeats;
	uint64_t reads = station->idle_reads - port->idle_reads;
	uint64_t heartbeats_max = until[STATION_SLOW] > port->counted_at
					  ? HEARTBEATS_SLOW_MAX
					  : HEARTBEATS_MAX;
	time_ms busy =
		latest(latest(until[STATION_UNFED], until[STATION_SPARE]),
			latest(until[STATION_DEAD], until[STATION_PARTED]));

	if (apron->now <=
		latest(rules_healthy_since(apron, port), busy + LEASE_MS)) {
		count_anew(apron, port);
		return;
	}

	if (heartbeats > controllers * heartbeats_max ||
		reads > controllers * IDLE_READS_MAX)
		story_fail(apron, 8, port->pads, NULL,
			"within %.0f s, the port has sent %" PRIu64
			" heartbeats, and read an unchanged timetable %" PRIu64
			" times",
			(double)(apron->now - port->counted_at) / SECOND_MS,
			heartbeats, reads);
	if (apron->now >= port->counted_at + COUNT_MS)
		count_anew(apron, port);
}

void rules_check_view(struct apron *apron, struct apron_port *port)
{
	check_changes(apron, port);
	check_majority(apron, port);
	check_service(apron, port);
	check_queries(apron, port);
}
