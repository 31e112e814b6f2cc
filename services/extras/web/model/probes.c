/* web/model/probes.c -- see probes.h. */
#include "probes.h"

#include "client/host.h"
#include "clock/clock.h"
#include "gen/table.h"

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
		if (probe->disk_request == 0)
			(void)perch_ask_evaluator_status(
				web->monitor.client, i, &probe->disk_request);
	}
}

/* Store the numbers of an evaluator's status. False: it is malformed. */
static bool read_disk(struct evaluator_probe *probe, struct raw_answer answer)
{
	struct status status;

	if (answer.type != MESSAGE_STATUS ||
		status_decode(&status, answer.body) != ERR_OK ||
		status.chains_count == 0)
		return false;

	for (size_t i = 0; i < status.chains[0].numbers_count; i++) {
		const struct named_number *number =
			&status.chains[0].numbers[i];

		if (view_equal(number->name, view_text("disk_free")))
			probe->disk_free = number->value;
		if (view_equal(number->name, view_text("disk_full")))
			probe->disk_full = number->value;
	}
	return true;
}

void probes_take(struct web *web, const struct perch_event *event)
{
	struct evaluator_probe *probe = &web->probes[event->evaluator];

	if (event->request != 0 && event->request == probe->disk_request) {
		probe->disk_request = 0;
		probe->has_disk =
			event->type == PERCH_EVENT_RAW &&
			read_disk(probe, perch_raw_answer(web->monitor.client));
	}
	if (event->request == 0 || event->request != probe->request)
		return;
	probe->request = 0;
	probe->is_current = event->type == PERCH_EVENT_HISTORY &&
			    event->history->as_of.height >= probe->due_height;
}
