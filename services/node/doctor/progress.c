/* node/doctor/progress.c -- do the nodes make progress, and may this one be
 * stopped?
 *
 * The verdicts are those of `perch-observer --status`.
 */
#include "doctor_state.h"

#include <string.h>

#include "monitor/monitor.h"

static void check_nodes(struct diagnosis *diagnosis, const struct model *model)
{
	char text[PROGRESS_TEXT_SIZE];

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];

		if (progress_explain(model, text, node))
			doctor_fault(diagnosis, "%s", text);
		else if (doctor_is_self(diagnosis, &node->key) &&
			 node->has_kept_up && progress_fault(node) == NULL)
			doctor_good("the last final block of this node is %llu",
				(unsigned long long)node->chains[model->chain]
					.final_height);
	}
	if (progress_is_stalled(model))
		doctor_fault(diagnosis, PROGRESS_STALLED_TEXT);
}

static void advise(
	const struct diagnosis *diagnosis, const struct monitor *monitor)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	const struct model *model = &monitor->model;
	char text[PROGRESS_TEXT_SIZE];

	for (size_t i = 0; i < model->node_count; i++) {
		if (!doctor_is_self(diagnosis, &model->nodes[i].key))
			continue;
		(void)progress_may_stop(model, text, network, i, false);
		doctor_note(text);
	}
	if (progress_explain_protocol(text, progress_protocol(model, network)))
		doctor_note(text);
}

void doctor_check_progress(struct diagnosis *diagnosis)
{
	static struct monitor monitor; /* too large for the stack */
	const struct genesis *genesis = &diagnosis->genesis;
	char why[PERCH_WHY_MAX];

	for (size_t i = 0; i < genesis->chain_count; i++) {
		memset(&monitor, 0, sizeof(monitor));
		if (monitor_open(&monitor, genesis, diagnosis->config->genesis,
			    genesis->chains[i].name, diagnosis->self.secret,
			    why) != PERCH_OK) {
			doctor_fault(diagnosis, "%s", why);
			return;
		}

		(void)monitor_survey(&monitor);
		check_nodes(diagnosis, &monitor.model);
		if (i == 0)
			advise(diagnosis, &monitor);
		monitor_close(&monitor);
	}
}
