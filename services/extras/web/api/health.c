/* web/api/health.c -- the health check: can this network make blocks final, and
 * does perch-web get them?
 */
#include <math.h>

#include "http/health.h"
#include "monitor/ahead.h"
#include "monitor/replay_cache.h"
#include "web/request.h"

enum { LEADER_MS = 3000 }; /* an election takes less */

static void check_freshness(struct http_health *health, const struct web *web)
{
	double age = freshness_age(&web->freshness, &web->monitor);

	if (isinf(age))
		http_health_fail(health, "behind",
			"no block has come from the nodes yet; if this lasts, "
			"check the network between this machine and the nodes, "
			"and the setting `chain`");
	else if (age > FRESH_S)
		http_health_fail(health, "behind",
			"no update from the nodes for %.0f s; check the "
			"network between this machine and the nodes",
			age);
	else if (freshness_is_behind(&web->freshness, &web->monitor))
		http_health_fail(health, "behind",
			"this server has not received the newest blocks from "
			"the nodes yet; try again in a second");
}

static void check_progress(
	struct http_health *health, const struct monitor *monitor)
{
	struct quorum quorum = monitor_quorum(monitor);

	if (quorum.up < quorum.needed)
		http_health_fail(health, "quorum",
			"a final block needs %zu voters, but only %zu can "
			"sign; start the nodes that are down, and repair the "
			"network between them",
			quorum.needed, quorum.up);
	else if (monitor_is_leaderless(monitor, LEADER_MS))
		http_health_fail(health, "leader",
			"no node is the leader, so nothing becomes final; "
			"check the network between the nodes, and their "
			"clocks");
	else if (progress_is_stalled(&monitor->model))
		http_health_fail(health, "stalled", PROGRESS_STALLED_TEXT);
}

static void serve_health(struct http_request *request)
{
	const struct web *web = web_of(request);
	int64_t ahead = model_ahead(&web->monitor.model, clock_wall());
	unsigned percent = model_replay_cache_full(&web->monitor.model);
	struct http_health health = {0};
	char text[AHEAD_TEXT_SIZE];

	check_freshness(&health, web);
	check_progress(&health, &web->monitor);
	if (ahead > 0)
		http_health_fail(
			&health, "time", "%s", ahead_text(text, ahead));

	/* One operator that sends too much must not make a load balancer drop
	 * the page of all. */
	if (percent > 0)
		http_health_warn(&health, "replay_cache_full",
			replay_cache_text(text, percent));
	http_respond_health(request, &health);
}

const struct web_route routes_health[] = {
	{{"GET", "/healthz"}, serve_health, .is_urgent = true,
		.is_public = true},
	{{0}},
};
