/* calls/connect.h -- the settings from which any number of clients can be
 * opened. perch_connect reads them and opens one.
 */
#ifndef PERCH_CALLS_CONNECT_H
#define PERCH_CALLS_CONNECT_H

#include "client/call.h"

/* This contains a secret: clear it after use. */
struct connection {
	struct perch_network network;
	uint8_t seed[32];
	size_t evaluator_count; /* 0: the nodes name them */
	struct perch_node evaluators[PERCH_EVALUATORS_MAX];
};

/* Read the arguments of perch_connect. This sends nothing. */
bool connection_read(struct perch_call *call, struct connection *out,
	const char *genesis, const char *key, const char *evaluators);
/* Set call->client to a new client. */
bool connection_open(struct perch_call *call, const struct connection *self);

/* Fail with PERCH_FILE and this value of errno. */
bool call_fail_file(struct perch_call *call, const char *path, int system);

#endif
