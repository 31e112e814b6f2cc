/* tests/support/fake/network.c -- lets the fake nodes answer while a test waits
 * for the client.
 */
#include "support/fake/network.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"

enum { DEADLINE_MS = 20000, EVALUATOR_SEED = 9 };

static void node_of(
	struct perch_node *out, const struct fake *fake, const char *name)
{
	memset(out, 0, sizeof(*out));
	snprintf(out->name, sizeof(out->name), "%s", name);
	memcpy(&out->key, &fake->pair.key, sizeof(out->key));
	memcpy(out->request, fake->request_at, sizeof(fake->request_at));
	memcpy(out->publish, fake->publish_at, sizeof(fake->publish_at));
}

void fake_network_start(struct fake_network *net)
{
	memset(net, 0, sizeof(*net));
	fake_chain_start(&net->chain, 1);
	for (size_t i = 0; i < FAKE_NODES; i++) {
		char name[] = "node_0";

		name[5] = (char)('0' + i);
		fake_start(&net->nodes[i], &net->chain, (uint8_t)(1 + i));
		node_of(&net->network.nodes[i], &net->nodes[i], name);
	}
	fake_start(&net->evaluator, &net->chain, EVALUATOR_SEED);
	node_of(&net->config_evaluator, &net->evaluator, "evaluator");
	memcpy(&net->network.id, &net->chain.network, sizeof(net->network.id));
	net->network.node_count = FAKE_NODES;
	net->config.network = &net->network;
	net->config.evaluator = &net->config_evaluator;
	/* Use long timeouts: the fakes answer at once, but the system can
	 * suspend this process for a while. */
	net->config.patience_ms = 3000;
	net->config.timeout_ms = 15000;
}

void fake_network_stop(struct fake_network *net)
{
	perch_close(&net->client);
	for (size_t i = 0; i < FAKE_NODES; i++)
		fake_stop(&net->nodes[i]);
	fake_stop(&net->evaluator);
	fake_chain_free(&net->chain);
}

void fake_network_open(struct fake_network *net)
{
	struct perch_network *network = &net->network;
	char why[PERCH_WHY_MAX];

	network->signer_count = 0;
	for (size_t i = 0; i < network->node_count; i++) {
		if (i < FAKE_NODES && (net->learners >> i & 1) != 0)
			continue;
		network->signers[network->signer_count] = network->nodes[i].key;
		network->weights[network->signer_count++] = 1;
	}
	network->signers_needed = network->signer_count / 2 + 1;
	enum perch_err err = perch_open(&net->client, &net->config, why);

	CHECK(err == PERCH_OK);
}

bool fake_network_step(struct fake_network *net)
{
	for (size_t i = 0; i < FAKE_NODES; i++)
		fake_step(&net->nodes[i], 0);
	/* If the client is another process, leave it the processor for up to a
	 * millisecond. */
	fake_step(&net->evaluator, net->client == NULL ? 1 : 0);
	return net->client != NULL && perch_next(net->client, &net->event, 1);
}

bool fake_network_until(struct fake_network *net, enum perch_event_type type)
{
	time_ms until = clock_monotonic() + DEADLINE_MS;

	while (clock_monotonic() < until) {
		if (fake_network_step(net) && net->event.type == type)
			return true;
	}
	return false;
}

bool fake_network_until_link(struct fake_network *net, int node,
	enum perch_link link, struct perch_node_info *info)
{
	time_ms until = clock_monotonic() + DEADLINE_MS;

	while (clock_monotonic() < until) {
		fake_network_step(net);
		if (perch_node_at(net->client, node, info) &&
			info->link == link)
			return true;
	}
	return false;
}

void fake_network_tx(struct perch_tx *tx)
{
	struct perch_reserve reserve = {
		.port = "haneda",
		.pad = "a",
		.start = 1700000600000,
		.end = 1700000900000,
	};
	enum perch_err err;

	perch_tx_start(tx, PERCH_ALL);
	err = perch_tx_reserve(tx, &reserve);
	CHECK(err == PERCH_OK);
}
