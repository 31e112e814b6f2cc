/* monitor/evidence.c -- raise an alarm for each node that signed two blocks of
 * one height.
 *
 * A node's status has the number of double signings that this node has found.
 * If the number has grown, the monitor requests the new cases, and the client
 * library verifies their signatures. Each case raises one alarm, however many
 * nodes report it.
 */
#include "monitor/monitor.h"

#include <string.h>

void evidence_status(struct monitor *monitor, size_t node)
{
	struct observed_node *observed = &monitor->model.nodes[node];
	uint64_t count = 0;
	for (unsigned chain = 0; chain < CHAINS; chain++)
		count += observed_chain_number(
			&observed->chains[chain], "evidence");
	/* If the answer is lost, the next status causes another request. */
	if (count > observed->evidence &&
		perch_ask_evidence(monitor->client, node,
			(unsigned)observed->evidence,
			&observed->evidence_request) == PERCH_OK)
		monitor->unanswered++;
}

static bool is_new(
	struct monitor *monitor, const struct perch_double_signing *item)
{
	for (size_t i = 0; i < monitor->evidence_count && i < EVIDENCE_MAX;
		i++) {
		const struct perch_double_signing *had = &monitor->evidence[i];
		if (had->height == item->height && had->chain == item->chain &&
			memcmp(&had->signer, &item->signer,
				sizeof(had->signer)) == 0)
			return false;
	}
	monitor->evidence[monitor->evidence_count++ % EVIDENCE_MAX] = *item;
	return true;
}

void evidence_event(struct monitor *monitor, const struct perch_event *event)
{
	struct observed_node *node = &monitor->model.nodes[event->node];
	const struct perch_evidence *evidence = event->evidence;
	char room[12], a[11], b[11];

	/* Ignore an older request's answer: the newest answer has the same
	 * cases. */
	if (event->request != node->evidence_request)
		return;

	for (size_t i = 0; i < evidence->count; i++) {
		const struct perch_double_signing *item = &evidence->items[i];
		if (!is_new(monitor, item))
			continue;
		model_alarm(&monitor->model,
			"%s signed two blocks at %llu of chain %u: %s and %s; "
			"ask the authority to remove that node (perch-wallet "
			"set-node --role none)",
			model_name(&monitor->model, &item->signer, room),
			(unsigned long long)item->height, item->chain,
			perch_hex(a, &item->first, 5),
			perch_hex(b, &item->second, 5));
	}

	node->evidence += evidence->count;
}
