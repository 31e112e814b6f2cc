/* overview/evidence.c -- raise an alarm for each node that signed two blocks of
 * one height.
 *
 * A node's status has the number of double signings that this node has found.
 * If the number has grown, the overview requests the new cases, and the client
 * library verifies their signatures. Each case raises one alarm, however many
 * nodes report it.
 */
#include "overview/overview.h"

#include <string.h>

void evidence_status(struct overview *overview, size_t node)
{
	struct seen_node *seen = &overview->model.nodes[node];
	uint64_t count = 0;
	for (unsigned chain = 0; chain < CHAINS; chain++)
		count += seen_chain_number(&seen->chains[chain], "evidence");
	/* If the answer is lost, the next status causes another request. */
	if (count > seen->evidence &&
		perch_ask_evidence(overview->client, node,
			(unsigned)seen->evidence,
			&seen->evidence_request) == PERCH_OK)
		overview->unanswered++;
}

static bool is_new(
	struct overview *overview, const struct perch_double_signing *item)
{
	for (size_t i = 0; i < overview->evidence_count && i < EVIDENCE_MAX;
		i++) {
		const struct perch_double_signing *had = &overview->evidence[i];
		if (had->height == item->height && had->chain == item->chain &&
			memcmp(&had->signer, &item->signer,
				sizeof(had->signer)) == 0)
			return false;
	}
	overview->evidence[overview->evidence_count++ % EVIDENCE_MAX] = *item;
	return true;
}

void evidence_event(struct overview *overview, const struct perch_event *event)
{
	struct seen_node *node = &overview->model.nodes[event->node];
	const struct perch_evidence *evidence = event->evidence;
	char room[12], a[11], b[11];

	/* Ignore an older request's answer: the newest answer has the same
	 * cases. */
	if (event->request != node->evidence_request)
		return;

	for (size_t i = 0; i < evidence->count; i++) {
		const struct perch_double_signing *item = &evidence->items[i];
		if (!is_new(overview, item))
			continue;
		model_alarm(&overview->model,
			"%s signed two blocks at %llu of chain %u: %s and %s; "
			"its key must be taken out of the network",
			model_name(&overview->model, &item->signer, room),
			(unsigned long long)item->height, item->chain,
			perch_hex(a, &item->first, 5),
			perch_hex(b, &item->second, 5));
	}

	node->evidence += evidence->count;
}
