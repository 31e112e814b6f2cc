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
 *
 * An enrolled party waits only while the server has other work: the parties
 * that have used their share take turns in its idle time (base/spare_time.h).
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
	/* A turn in idle time ends after this cost: two transactions, or one
	 * bundle. The others' latency grows with it. */
	THROTTLE_TURN = 1000,
	/* A request in a turn is charged in full for its cost above these
	 * microseconds: in the serving thread, and elsewhere. */
	THROTTLE_STEP_MAX = 300,
	THROTTLE_ELSEWHERE_MAX = 2500,
	THROTTLE_CREDIT = 20000,
	/* A transaction stays on every disk, also if the server was idle. So
	 * turns end when a party's transactions are this many seconds ahead of
	 * its share. */
	THROTTLE_AHEAD_S = 3600,
};

struct throttle;

/* The numbers of the two token buckets that a client's requests are charged to.
 */
struct throttle_account {
	uint32_t party, key;
	bool is_spare; /* the request is served in idle time */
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
/* Charge time of the serving thread. */
void throttle_charge(struct throttle *throttle, struct throttle_account account,
	uint64_t cost_us, uint64_t now_us);
/* Charge what a transaction costs other threads and nodes. If the account has
 * then used up its share, it gets only idle time for THROTTLE_PAUSE. */
void throttle_charge_elsewhere(struct throttle *throttle,
	struct throttle_account account, uint64_t cost_us, uint64_t now_us);
/* Offer one turn if the server is idle, or else withdraw the offer. */
void throttle_set_idle(struct throttle *throttle, bool is_idle);
/* Note that a request is served without a wait. Its sender may send another one
 * soon, so the next turn begins a little later. */
void throttle_expect(struct throttle *throttle, struct throttle_account account,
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
/* The same for a request that may use the present turn in idle time. Parties
 * take turns, however many connections each one has. */
struct queued_request *throttle_next_spare(
	struct throttle *throttle, uint32_t *id, uint64_t now_us);
/* Return the time in us at which one of these two will have a request;
 * UINT64_MAX: none waits. */
uint64_t throttle_next_at(const struct throttle *throttle);

#endif
