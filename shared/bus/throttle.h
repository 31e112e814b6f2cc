/* bus/throttle.h -- choose which request is served next, so that no client
 * uses up a server's time.
 *
 * Each party may use a share of the serving thread's time. All clients
 * without an enrolled key have one small share together. A client that has used
 * more must wait. Its requests are queued here, one queue for each connection,
 * and still count for the limits in proxy.h.
 *
 * A modest key does not wait for its party's other keys: it may overdraw the
 * party's account by a reserve, which the others then wait for.
 */
#ifndef PERCH_BUS_THROTTLE_H
#define PERCH_BUS_THROTTLE_H

#include <zmq.h>

#include "bus/bus.h"
#include "bus/proxy.h"

enum {
	/* PERCENT: share of the serving thread's time. BURST: microseconds of
	 * this time that may be used at once. */
	THROTTLE_UNKNOWN_PERCENT = 10,
	THROTTLE_UNKNOWN_BURST = 20000,
	THROTTLE_KEY_PERCENT = 25,
	THROTTLE_KEY_BURST = 50000,
	/* A key is modest while it uses less than this. */
	THROTTLE_MODEST_PERCENT = 3,
	THROTTLE_MODEST_BURST = 10000,
	THROTTLE_RESERVE = 200000, /* more than any one request costs */
	/* If a client has used up its share with transactions, it waits for so
	 * many microseconds. So they come together, and the nodes have time for
	 * others in between. */
	THROTTLE_PAUSE = 200000,
	/* Approximate microseconds that the threads of libzmq and the proxy
	 * spend on a message. */
	THROTTLE_MESSAGE_COST = 20,
};

struct throttle;

/* The numbers of the two token buckets that a client's requests are charged to.
 */
struct throttle_account {
	uint32_t party, key;
};

/* A waiting message with its parts as libzmq returned them, the route first. */
struct queued_request {
	struct queued_request *next;
	struct throttle_account account;
	size_t wire_bytes; /* encrypted size in bytes */
	size_t count;
	zmq_msg_t parts[];
};

struct throttle *throttle_new(void);
void throttle_free(struct throttle **throttle);

/* Return the account that is charged for a client's requests. All clients
 * without an enrolled key (`share` NULL) have one account. */
struct throttle_account throttle_account(
	struct throttle *throttle, const struct share *share);
void throttle_charge(struct throttle *throttle, struct throttle_account account,
	uint64_t cost_us, uint64_t now_us);
/* If this account has used up its share, let its clients wait for
 * THROTTLE_PAUSE.
 */
void throttle_pause(struct throttle *throttle, struct throttle_account account,
	uint64_t now_us);
/* True if a new request can be served now: no earlier request of its connection
 * waits, and its client has not used up its share of time. */
bool throttle_is_due(const struct throttle *throttle, uint32_t id,
	struct throttle_account account, uint64_t now_us);
/* Queue a request. This takes ownership of the parts. */
void throttle_put(struct throttle *throttle, uint32_t id,
	struct throttle_account account, size_t wire_bytes, zmq_msg_t *parts,
	size_t count);
/* Return the next waiting request whose client may use the server's time again,
 * or NULL. Connections take turns. The caller owns the parts and frees the
 * request. Requests of closed connections are dropped. */
struct queued_request *throttle_next(struct throttle *throttle, uint32_t *id,
	struct proxy *proxy, uint64_t now_us);
/* Return the time in us at which throttle_next will have a request;
 * UINT64_MAX: none waits. */
uint64_t throttle_next_at(const struct throttle *throttle);

#endif
