/* calls/query.h -- sends any query of the schemas. Nothing verifies the answer,
 * except that enough nodes must confirm the status of a transaction.
 */
#ifndef PERCH_CALLS_QUERY_H
#define PERCH_CALLS_QUERY_H

#include "client/call.h"
#include "gen/table.h"

struct query_answer {
	const struct schema_rule *rule; /* which accepts `body` */
	struct view body;
};

/* Send a query to a node or an evaluator, as its rule says. Call this inside a
 * scope. The answer is valid until the call waits again. */
bool query_ask(struct perch_call *call, const struct schema_rule *rule,
	struct view body, struct query_answer *out);

#endif
