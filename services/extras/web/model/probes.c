/* web/model/probes.c -- see probes.h. */
#include "probes.h"

#include "client/host.h"
#include "clock/clock.h"

enum { PROBE_MS = 5000 };

void probes_work(struct web *web)
{
	time_ms now = clock_monotonic();

	for (unsigned i = 0; i < perch_evaluator_count(web->monitor.client);
		i++) {
		struct evaluator_probe *probe = &web->probes[i];

		if (probe->request != 0 || now < probe->next_at)
			continue;
		probe->next_at = now + PROBE_MS;
		probe->due_height = probe->own_height;
		probe->own_height = chain_tip(web->replay.chain).height;
		/* If the client's table is full, the last result stands. */
		(void)perch_probe_evaluator(
			web->monitor.client, i, &probe->request);
	}
}

void probes_take(struct web *web, const struct perch_event *event)
{
	struct evaluator_probe *probe = &web->probes[event->evaluator];

	if (event->request == 0 || event->request != probe->request)
		return;
	probe->request = 0;
	probe->is_current = event->type == PERCH_EVENT_HISTORY &&
			    event->history->as_of.height >= probe->due_height;
}
