/* node/rpc/evaluators.h -- names the network's evaluators to clients.
 *
 * The keys come from the settings, so no party can appoint itself. An address
 * comes only over the evaluator's own connection, so it needs no signature. It
 * is not stored: an evaluator announces it again whenever it connects.
 */
#ifndef PERCH_NODE_RPC_EVALUATORS_H
#define PERCH_NODE_RPC_EVALUATORS_H

#include "node/node.h"

struct named_evaluators {
	size_t count;
	struct named_evaluator {
		struct key key;
		char address[ENDPOINT_SIZE]; /* empty: not announced yet */
		time_ms announced_at;
		time_ms log_at; /* rate limit for the log of its moves */
	} all[EVALUATORS_EVALUATORS_MAX];
};

/* Read the setting evaluator-key. Return NULL, or the cause and the fix. */
const char *evaluators_set_keys(
	struct named_evaluators *self, const char *text);
enum err serve_evaluators(struct node_chain *chain, const struct query *query);

#endif
