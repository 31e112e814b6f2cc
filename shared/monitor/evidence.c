/* monitor/evidence.c -- raise an alarm for each node that signed two blocks of
 * one height.
 *
 * A node's status has the number of double signings that this node has found.
 * If the number has grown, the monitor requests the new cases, and the client
 * library verifies their signatures. Each case raises one alarm, however many
 * nodes report it.
 *
 * In round 0, two signatures alone prove no fault, because an honest voter may
 * have forgotten the first one. An honest node reports no such case
 * (replica/recovery.c), so the alarm needs the reports of enough voters.
 */
#include "monitor/monitor.h"

#include <string.h>

#include "ledger/vote.h"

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

static bool accuses(
	const struct observed_node *node, const struct perch_key *key)
{
	for (size_t i = 0; i < node->accused_count && i < PERCH_NODES_MAX;
		i++) {
		if (memcmp(&node->accused[i], key, sizeof(*key)) == 0)
			return true;
	}
	return false;
}

/* True if an honest voter that would know of this signer's new disk accuses it.
 * A quorum of other voters has signed its return. So besides the liars, only
 * the voters outside that quorum can accuse an honest signer. */
static bool is_convicted(
	const struct monitor *monitor, const struct perch_key *signer)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	size_t quorum = quorum_of(network->signer_count, network->max_faulty);
	size_t others = 0, accusers = 0;

	for (size_t i = 0; i < network->signer_count; i++) {
		const struct perch_key *key = &network->signers[i];
		const struct observed_node *node =
			model_node(&monitor->model, key);

		if (memcmp(key, signer, sizeof(*key)) == 0)
			continue;
		others++;
		accusers += node != NULL && accuses(node, signer);
	}

	size_t outside = others > quorum ? others - quorum : 0;
	return accusers > network->max_faulty + outside;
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
		if (item->round == 0 && !accuses(node, &item->signer))
			node->accused[node->accused_count++ % PERCH_NODES_MAX] =
				item->signer;
		if ((item->round == 0 &&
			    !is_convicted(monitor, &item->signer)) ||
			!is_new(monitor, item))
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
