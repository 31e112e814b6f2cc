/* tests/unit/evaluator/evaluator_fixture.h -- an evaluator that answers the
 * queries of the client in client_fixture.h. */
#ifndef PERCH_TESTS_UNIT_EVALUATOR_EVALUATOR_FIXTURE_H
#define PERCH_TESTS_UNIT_EVALUATOR_EVALUATOR_FIXTURE_H

#include "unit/fixtures/client_fixture.h"

#include "evaluator/evaluator.h"

static bool admit(void *context, enum bus_kind kind, const struct key *enrolled)
{
	(void)context;
	(void)kind;
	(void)enrolled;
	return true;
}

/* Let the evaluator listen, and net.client send its queries there. */
static void listen_for_queries(struct evaluator *evaluator)
{
	struct server *server = &evaluator->server;
	struct perch_node *node = &net.config_evaluator;

	server->self = evaluator->self;
	server->network = &net.chain.network;
	enum err err = bus_open(&evaluator->bus, evaluator->self);
	assert_int_equal(err, ERR_OK);
	bus_set_admission(evaluator->bus, admit, NULL);
	err = bus_bind(evaluator->bus, &server->socket, BUS_REQUEST_SERVER,
		"tcp://127.0.0.1:*", node->request);
	assert_int_equal(err, ERR_OK);
	memcpy(&node->key, &evaluator->self->key, sizeof(node->key));
}

#endif
