/* tests/support/fake/network.h -- a client of libperch with three fake nodes
 * and a fake evaluator, all in one thread.
 */
#ifndef PERCH_TESTS_SUPPORT_FAKE_NETWORK_H
#define PERCH_TESTS_SUPPORT_FAKE_NETWORK_H

#include "support/fake/fake.h"
#include <perch/client.h>

enum { FAKE_NODES = 3 };

struct fake_network {
	struct fake_chain chain;
	struct fake nodes[FAKE_NODES]; /* the first node signs all blocks */
	struct fake evaluator;
	struct perch_network network;
	struct perch_node config_evaluator;
	struct perch_config config; /* set this before fake_network_open */
	unsigned learners; /* likewise: nodes (bits) that do not vote */
	struct perch *client;
	struct perch_event event; /* newest event of `client` */
};

void fake_network_start(struct fake_network *net);
void fake_network_stop(struct fake_network *net);
/* Open the client with the configuration net->config. */
void fake_network_open(struct fake_network *net);
/* Let the fakes and the client run for a moment. Return true if net->event is
 * a new event. */
bool fake_network_step(struct fake_network *net);
/* Wait for an event of this type, and drop all others. Return false if none
 * comes within 20 s. */
bool fake_network_until(struct fake_network *net, enum perch_event_type type);
/* Wait until the link to a node is in this state. `node` is an index in the
 * configuration, or PERCH_EVALUATOR. Return false after 20 s. */
bool fake_network_until_link(struct fake_network *net, int node,
	enum perch_link link, struct perch_node_info *info);
/* Fill in a transaction with one valid reservation. */
void fake_network_tx(struct perch_tx *tx);

#endif
