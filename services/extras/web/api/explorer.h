/* web/api/explorer.h -- the lookups of the block explorer.
 *
 * Each lookup is one question to a node or to the evaluator, which answer from
 * their indexes. Only a block is verified: the other answers name blocks.
 */
#ifndef PERCH_WEB_EXPLORER_H
#define PERCH_WEB_EXPLORER_H

#include "web/web.h"

/* The open question of a request. */
struct lookup {
	struct perch *client; /* NULL: there is none */
	uint64_t number;      /* each client numbers its own requests */
	void (*take)(
		struct http_request *request, const struct perch_event *event);
	uint64_t asked_nodes; /* a bit for each index */
};

/* Take an event of the monitor's client. */
void explorer_take(struct web *web, const struct perch_event *event);
/* Take the events of the other chain's client. */
void explorer_work(struct web *web);
/* True while a request waits for the other chain's client. */
bool explorer_is_busy(const struct web *web);

#endif
