/* tests/unit/client_fixture.h -- the fake network of a test of libperch, with
 * its client.
 */
#ifndef PERCH_TESTS_UNIT_CLIENT_FIXTURE_H
#define PERCH_TESTS_UNIT_CLIENT_FIXTURE_H

#include "unit.h"

#include <stdio.h>
#include <string.h>

#include "clock/clock.h"
#include "support/fake/network.h"
#include "gen/table.h"

static struct fake_network net;

static inline void net_setup(void)
{
	fake_network_start(&net);
}

static inline void net_teardown(void)
{
	fake_network_stop(&net);
}

/* Open the client and wait until all nodes and its evaluator are connected, so
 * that no link comes up in the middle of a test. The client then asks node 0
 * first, and node 1 next. */
static inline void open_connected(void)
{
	struct perch_node_info info;

	fake_network_open(&net);
	for (int i = 0; i < FAKE_NODES; i++)
		assert_true(fake_network_until_link(&net, i, PERCH_UP, &info));
	if (net.config.evaluator != NULL)
		assert_true(fake_network_until_link(
			&net, PERCH_EVALUATOR, PERCH_UP, &info));
}

/* Wait for the next event of this type. */
static inline void await(enum perch_event_type type)
{
	assert_true(fake_network_until(&net, type));
}

/* Wait for the event that ends a request. */
static inline const struct perch_event *answered(uint64_t request)
{
	do
		while (!fake_network_step(&net))
			;
	while (net.event.request != request);
	return &net.event;
}

/* Check the last error of a node, or of the evaluator if `node` is
 * PERCH_EVALUATOR. */
static inline void assert_node_err(int node, enum perch_err err)
{
	struct perch_node_info info;

	assert_true(perch_node_at(net.client, node, &info));
	assert_int_equal(info.err, err);
}

/* Return how many requests of a type all nodes have received. */
static inline unsigned requests_of(enum message_type type)
{
	unsigned count = 0;

	for (size_t i = 0; i < FAKE_NODES; i++)
		count += net.nodes[i].request_counts[type];
	return count;
}

#endif
