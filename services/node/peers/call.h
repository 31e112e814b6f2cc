/* node/peers/call.h -- one request at a time to a peer's client port.
 *
 * There, the peer's rate limits apply, and long answers never delay the
 * messages of the engine.
 */
#ifndef PERCH_NODE_PEERS_CALL_H
#define PERCH_NODE_PEERS_CALL_H

#include "ledger/envelope.h"
#include "links.h"

enum { CALL_TIMEOUT_MS = 10000, CALL_BODY_MAX = 64 };

/* Zeros: not connected. */
struct peer_call {
	struct bus_socket *socket;
	struct key peer;
	bool is_open;    /* a request has no answer yet */
	uint64_t number; /* counts the requests */
	time_ms send_at; /* INT64_MAX: it was sent */
	time_ms give_up_at;
	size_t size;
	uint8_t request[256];
};

/* Connect to a peer, in place of the last one. Errors: see bus_connect. */
MUST_CHECK enum err call_connect(struct peer_call *call,
	const struct links *links, const struct peer *peer);
void call_close(struct peer_call *call, const struct links *links);
/* Begin a request of CALL_BODY_MAX bytes at most. call_work sends it. */
void call_begin(struct peer_call *call, const struct links *links,
	enum message_type type, struct view body, time_ms now);
/* Send the open request, or take its answer. `answer` is valid until the next
 * call of a function here. ERR_BUSY: there is none yet. ERR_TIMEOUT: none came
 * in CALL_TIMEOUT_MS. ERR_NOT_FOUND: the peer refuses. Other errors: see
 * envelope_open. */
MUST_CHECK enum err call_work(struct peer_call *call, struct envelope *answer,
	const struct links *links, time_ms now);
/* Return when call_work must run, even if no message arrives. */
time_ms call_due(const struct peer_call *call);

#endif
