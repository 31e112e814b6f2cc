/* perch/client.h -- libperch, the client library of a Perch network.
 *
 *	cc example.c $(pkg-config --cflags --libs perch)
 *
 * A client acts for one key. It connects to some nodes and, if you name one, to
 * an evaluator, which answers queries about ports and reservations. It sends
 * requests, many at a time, and returns the answers as events of perch_next. It
 * has no callbacks and no locking: use a client from one thread at a time. Its
 * tables have fixed sizes; if one is full, you get PERCH_ERR_FULL. Functions
 * return PERCH_OK or an error, and write outputs on success only.
 *
 *	perch_genesis_read("genesis.zpl", &network, why);
 *	config.network = &network;
 *	perch_open(&client, &config, why);
 *	perch_tx_start(&tx, PERCH_ALL);
 *	perch_tx_reserve(&tx, &landing);
 *	perch_submit(client, &tx, PERCH_FINAL, &request);
 *	while (perch_next(client, &event, 1000))
 *		if (event.type == PERCH_EVENT_TX_STATUS && ...)
 *
 * If a node does not answer in time, the client sends the same signed
 * transaction to the next node. This is safe: a transaction takes effect only
 * once. If no node answers in time, its outcome is PERCH_UNKNOWN, and a block
 * can take it until its valid_until. Ask after that, with perch_ask_tx.
 *
 * If the network has a max_faulty above 0, a status, refusal or head is proved,
 * or confirmed by more than max_faulty nodes. Otherwise the request times out.
 * The client then sets `prove`, and keeps 2 * max_faulty + 1 links or more.
 *
 * Threads: clients are independent, so each thread can use its own. The
 * functions of this header need less than 256 KiB of stack. Each client starts
 * three threads, which block all signals. The program's signals disturb no
 * call, and end no wait: see perch_wake_on. The library raises no SIGPIPE, and
 * changes no signal handler, locale or limit. Its descriptors are close-on-
 * exec.
 *
 * fork: a child can open clients of its own. A client that the parent has
 * opened keeps working in the parent, and sends and receives nothing in the
 * child. There, new requests return PERCH_ERR_FORKED, and perch_next never
 * waits: it fails each open request and the stream with this error, and then
 * returns false with this error in event.err. perch_close returns at once, and
 * leaves memory and descriptors until exec or exit. If another thread was
 * using the client during the fork, call only perch_is_inherited and
 * perch_close.
 */
#ifndef PERCH_CLIENT_H
#define PERCH_CLIENT_H

#include <perch/event.h>
#include <perch/files.h>
#include <perch/follow.h>
#include <perch/ops.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- a client ---- */

enum { PERCH_EVALUATORS_MAX = 8 }; /* limit of evaluator_count */
/* The settings for perch_open. Fields that are 0 get their default. */
struct perch_config {
	const struct perch_network *network; /* needed; perch_open copies it */
	const struct perch_node *evaluator;  /* NULL: none, or learnt ones */
	const uint8_t *seed;   /* 32 bytes; NULL: a temporary random key */
	unsigned requests_max; /* limit of open requests, <= 32768; 0: 1024 */
	unsigned links_max;    /* nodes to keep connected; 0 means 3 */
	int64_t timeout_ms;    /* time limit of a request; 0 means 10 s */
	int64_t patience_ms;   /* time for one node to answer; 0 means 2 s */
	/* Report PERCH_FINAL only if a quorum has signed the block. If no node
	 * has that old block any more, report it with proved == false. */
	bool prove;
	/* Length of the array `evaluator`; 0 means 1. The client fails over if
	 * an evaluator is silent, refuses, sends a false proof, or lacks a
	 * block that the client has known as final for about a second. */
	size_t evaluator_count;
	bool learns_evaluators; /* from the nodes, if `evaluator` is NULL */
	const char *spread_by;  /* a name whose hash picks the first servers */
};

struct perch; /* a client */

/* Create a client, start to connect and return at once. `why`: PERCH_WHY_MAX
 * bytes that explain PERCH_ERR_CONFIG, PERCH_ERR_KEY or PERCH_ERR_IO. */
enum perch_err perch_open(
	struct perch **out, const struct perch_config *config, char *why);
/* Close the client without waiting for answers. *client becomes NULL. */
void perch_close(struct perch **client);
/* True in a child of fork, if the parent has opened this client. */
bool perch_is_inherited(const struct perch *client);
/* Return the client's public key. */
struct perch_key perch_self(const struct perch *client);

/* Get the next event. Wait at most timeout_ms (0: do not wait, below 0: no
 * limit). Return false, with PERCH_EVENT_NONE, if there is none. */
bool perch_next(
	struct perch *client, struct perch_event *event, int64_t timeout_ms);

/* Let a file descriptor (signalfd, eventfd ...) end a wait: perch_next returns
 * PERCH_EVENT_WAKE while it is readable. -1: none. */
void perch_wake_on(struct perch *client, int fd);

/* Wait for the answer to a request. Other events are dropped, but not
 * PERCH_EVENT_REVERTED, which comes later. PERCH_ERR_NOT_FOUND: no such request
 * is open. PERCH_ERR_IN_USE: other requests are open, too. PERCH_ERR_TIMEOUT:
 * perch_wake_on ended the wait. The request stays open. */
enum perch_err perch_wait(
	struct perch *client, uint64_t request, struct perch_event *event);

/* ---- nodes ---- */

/* The state of the connection to a node or an evaluator. */
enum perch_link { PERCH_IDLE, PERCH_CONNECTING, PERCH_UP, PERCH_DOWN };

/* A node or an evaluator, and the client's connection to it. */
struct perch_node_info {
	struct perch_node node; /* name, key and addresses */
	enum perch_link link;   /* state of the connection */
	enum perch_err err; /* last failure; PERCH_OK while the node is up */
	char why[PERCH_WHY_MAX]; /* why the node is not connected, or empty */
	char release[PERCH_NAME_MAX + 1]; /* the server's release */
	unsigned in_flight;               /* number of unanswered requests */
	enum perch_err hint_err; /* last error in a published message */
};

/* Return the network. After PERCH_EVENT_MEMBERS, nodes may have new indices. */
const struct perch_network *perch_network_of(const struct perch *client);
enum { PERCH_EVALUATOR = -1 };
/* Describe a node or the current evaluator. Return false if there is none. */
bool perch_node_at(
	const struct perch *client, int index, struct perch_node_info *out);
/* Like perch_node_at, for the evaluator with this index, from 0 on. */
bool perch_evaluator_at(const struct perch *client, unsigned index,
	struct perch_node_info *out);
/* Send later queries to the next evaluator, for example because
 * perch_proof_check has failed. Return false if there is no other. */
bool perch_switch_evaluator(struct perch *client);
/* Ask this node first from now on. Later transactions go to the leader. */
void perch_prefer(struct perch *client, size_t index);

/* ---- requests ----
 * Each request gets one answer: an event with its request number, at the latest
 * when its time limit is over. PERCH_ERR_FULL: too many are unanswered. */

/* Set the time limit of later requests, above 0 ms. */
void perch_set_timeout(struct perch *client, int64_t timeout_ms);

/* Sign and send a transaction. The answer comes when it has reached the status
 * `wait`. tx->valid_until is set if it was 0. After the answer PERCH_ORDERED
 * the client watches the transaction until it is final: if its block is
 * reverted, you get PERCH_EVENT_REVERTED, and a new PERCH_EVENT_TX_STATUS
 * later. PERCH_ERR_FULL: too many open requests and watched transactions.
 * While a transaction is unanswered, bookings (not clearances) wait to share a
 * signature. perch_next sends them within 10 ms, and perch_flush at once. */
enum perch_err perch_submit(struct perch *client, struct perch_tx *tx,
	enum perch_status wait, uint64_t *request);
void perch_flush(struct perch *client); /* send waiting bookings now */
enum { PERCH_TX_BYTES_MAX = 40000 };
/* Sign a transaction, and write it to `out` (PERCH_TX_BYTES_MAX bytes) instead
 * of sending it. Any client can submit it until tx->valid_until, even twice. */
enum perch_err perch_sign(
	struct perch *client, struct perch_tx *tx, uint8_t *out, size_t *size);
/* Send the bytes of perch_sign. The answer is as for perch_submit. */
enum perch_err perch_submit_signed(struct perch *client, const uint8_t *bytes,
	size_t size, enum perch_status wait, uint64_t *request);

/* Ask for a transaction's outcome. `wallet`: its signer; NULL: this client. */
enum perch_err perch_ask_tx(struct perch *client,
	const struct perch_key *wallet, const struct perch_id *id,
	uint64_t *request);
/* Ask for the newest block. fresh: a majority of the voters must confirm it.
 * If nodes may lie and their heads differ, you get a certified final block. */
enum perch_err perch_ask_head(
	struct perch *client, bool fresh, uint64_t *request);
/* Ask for up to 256 final blocks, unverified: perch_follow verifies them. */
enum perch_err perch_ask_blocks(struct perch *client, uint64_t from,
	unsigned blocks_max, uint64_t *request);
/* Ask for the nodes of the network, and whether they are up. */
enum perch_err perch_ask_peers(struct perch *client, uint64_t *request);
/* Ask one node for its status. No other node is asked instead. */
enum perch_err perch_ask_status(
	struct perch *client, size_t node, uint64_t *request);
/* Ask for a part of a snapshot of the ledger's state. With offset 0, the node
 * chooses its newest snapshot at or below `height`. height 0: the newest. */
enum perch_err perch_ask_state(struct perch *client, uint64_t height,
	uint64_t offset, uint64_t *request);
/* Like perch_ask_state, from one node. Use it for all later parts, because two
 * nodes' bytes can differ. */
enum perch_err perch_ask_state_of(struct perch *client, size_t node,
	uint64_t height, uint64_t offset, uint64_t *request);
/* Ask for the certificate of a final block, for perch_certificate_check. If a
 * node cannot collect enough signatures, the next one is asked. */
enum perch_err perch_ask_certificate(
	struct perch *client, uint64_t height, uint64_t *request);
/* Ask one node for evidence of double signing. skip: how many items to omit. */
enum perch_err perch_ask_evidence(
	struct perch *client, size_t node, unsigned skip, uint64_t *request);

/* Without an evaluator, the functions from here to perch_aircraft return
 * PERCH_ERR_CONFIG. If an answer has `more`, it is only a part of a list.
 * While the caller continues an inquiry, a timetable, a history, a flight log
 * or a statement, the client fetches the next pages ahead. Such a page can be
 * older than its query: see its `as_of`. */

/* Ask which pads are free in [start, end), and for the reservations there. pad
 * NULL: any. more: ask again from the start of the last one; some repeat. */
enum perch_err perch_inquire(struct perch *client, const char *port,
	const char *pad, int64_t start, int64_t end, uint64_t *request);
/* Ask for a port's live reservations that end after `from`. more: as above. */
enum perch_err perch_timetable(struct perch *client, const char *port,
	int64_t from, uint64_t *request);
/* Ask for the history of a reservation, a wallet or a port; the other two are
 * NULL. `after`: the last sequence number that you have, or 0. Each evaluator
 * has its own numbers: if event.evaluator changes, start again from 0. */
enum perch_err perch_history(struct perch *client,
	const struct perch_id *reservation, const struct perch_key *wallet,
	const char *port, uint64_t after, uint64_t *request);
/* Ask for the flight log of an operator, an aircraft or a port; the other two
 * are NULL. It has the windows that start in [from, until). next: empty, or
 * `next` of the last answer. */
enum perch_err perch_ask_flight_log(struct perch *client,
	const struct perch_key *wallet, const char *aircraft, const char *port,
	int64_t from, int64_t until, struct perch_bytes next,
	uint64_t *request);
/* Simulate a transaction: ask for its result now, without any effect. */
enum perch_err perch_simulate(
	struct perch *client, struct perch_tx *tx, uint64_t *request);
/* Ask for a proof of a port's reservations, for perch_proof_check. */
enum perch_err perch_prove_port(
	struct perch *client, const char *port, uint64_t *request);
/* Ask for ports and locations. prefix NULL: all. more: skip those you have. */
enum perch_err perch_ports(struct perch *client, uint64_t *request);
enum perch_err perch_ports_after(struct perch *client, const char *prefix,
	unsigned skip, uint64_t *request);
/* Like perch_ports_after, for display names and telephone numbers. */
enum perch_err perch_ask_profiles(struct perch *client, const char *prefix,
	unsigned skip, uint64_t *request);
/* Ask which operator owns an aircraft. */
enum perch_err perch_aircraft(
	struct perch *client, const char *aircraft, uint64_t *request);
/* Ask for the party of a key (NULL: the client's), and for its devices. */
enum perch_err perch_ask_party(
	struct perch *client, const struct perch_key *key, uint64_t *request);

#ifdef __cplusplus
}
#endif

#endif
