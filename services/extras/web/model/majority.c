/* web/model/majority.c -- how long ago perch-web surely had the newest ledger.
 */
#include "majority.h"

#include "client/host.h"
#include "clock/clock.h"

enum { ASK_MS = 200, TIMEOUT_MS = 1500 };

static bool is_due(const struct majority *majority, time_ms now)
{
	return majority->request == 0 &&
	       now - majority->asked_at >=
		       (majority->has_answer ? MONITOR_TIMEOUT_MS : ASK_MS);
}

time_ms majority_age(struct majority *majority, const struct monitor *monitor)
{
	time_ms now = clock_monotonic();

	if (is_due(majority, now)) {
		majority->asked_at = now;
		majority->has_answer = false;
		perch_set_timeout(monitor->client, TIMEOUT_MS);
		if (perch_ask_head(monitor->client, true, &majority->request) !=
			PERCH_OK)
			majority->request = 0;
		perch_set_timeout(monitor->client, MONITOR_TIMEOUT_MS);
	}
	return majority->confirmed_at == 0 ? -1 : now - majority->confirmed_at;
}

void majority_take(struct majority *majority, const struct monitor *monitor,
	const struct perch_event *event)
{
	if (majority->request != 0 && event->request == majority->request) {
		majority->request = 0;
		majority->has_answer =
			event->type == PERCH_EVENT_HEAD &&
			event->head->final_height >= majority->confirmed_height;
		if (majority->has_answer)
			majority->height = event->head->final_height;
	}

	if (event->type == PERCH_EVENT_STALLED &&
		event->err == PERCH_ERR_RESTORED)
		*majority = (struct majority){0};
	if (perch_is_rolled_back(monitor->client)) {
		majority->has_answer = false;
		majority->confirmed_at = 0;
	}

	if (majority->has_answer &&
		chain_tip(monitor->replay->chain).height >= majority->height) {
		majority->has_answer = false;
		majority->confirmed_at = majority->asked_at;
		majority->confirmed_height = majority->height;
	}
}
