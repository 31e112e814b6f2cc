/* client/host.h -- functions of the client for Perch's own services. This
 * header is not installed.
 */
#ifndef PERCH_CLIENT_HOST_H
#define PERCH_CLIENT_HOST_H

#include "bus/bus.h"
#include <perch/client.h>

/* Return the client's bus (its sockets), for services that also answer
 * requests: a process has only one bus. */
struct bus *perch_bus(const struct perch *client);

/* Save data, for a port's controller. Call this before the first request. The
 * caller must send heartbeats (voters.h), and probe the evaluators: those alone
 * show a dead connection or a useless feed. The client then sends no pings, and
 * repeats its own queries only every 10 minutes. */
void perch_save_data(struct perch *client);

/* Return the value of perch_set_timeout. */
int64_t perch_timeout_of(const struct perch *client);
/* Drop a request if it is open. A transaction can still take effect. */
void perch_abandon(struct perch *client, uint64_t number);

/* Let perch_next return PERCH_EVENT_WAKE when a message arrives on this socket.
 * NULL: no socket. */
void perch_wake_on_socket(struct perch *client, struct bus_socket *socket);

/* Return the client's keys, to sign something else than a transaction. */
const struct keypair *perch_keypair_of(const struct perch *client);

/* Connect to the nodes anew, with this key. Open requests are sent again.
 * Subscriptions keep the old key, so this is for perch_follow_lazily. */
void perch_change_key(struct perch *client, const struct keypair *pair);

/* Like perch_submit, for another wallet than the client's own. `pair` must stay
 * valid until the answer. Each wallet's transactions wait only for each other.
 */
enum perch_err perch_submit_as(struct perch *client, const struct keypair *pair,
	struct perch_tx *tx, enum perch_status wait, uint64_t *request);
/* True unless a transaction has only an operator's bookings. */
bool perch_is_urgent(const struct perch_tx *tx);
/* True if the transaction that was submitted last shares the signature of an
 * earlier one. */
bool perch_was_batched(const struct perch *client);

/* Parse a list of evaluators, each KEY@tcp://host:port, with commas between
 * them. Return NULL, or the cause and the fix, which po.h can translate. */
const char *perch_evaluators_parse(struct perch_node out[PERCH_EVALUATORS_MAX],
	size_t *count, const char *text);
/* The same for the setting `evaluator`. NULL: learn them from the nodes. */
const char *perch_evaluators_configure(struct perch_config *config,
	struct perch_node room[PERCH_EVALUATORS_MAX], const char *text);
unsigned perch_evaluator_count(const struct perch *client);
/* Send later queries to the next evaluator after this one that has no bit in
 * `useless`, if there is one. */
void perch_leave_evaluator(
	struct perch *client, unsigned evaluator, unsigned useless);
/* Return an evaluator's address, or its key if it has announced none. */
enum { PERCH_LABEL_SIZE = 65 };
const char *perch_evaluator_label(
	char out[PERCH_LABEL_SIZE], const struct perch_node *evaluator);
/* True if the client has an evaluator. If no request is open, the first call
 * waits for the nodes' lists, and drops events as perch_wait does. */
bool perch_await_evaluators(struct perch *client);
/* Return the cause and the fix if a quorum names no evaluator, or else NULL. */
const char *perch_why_no_evaluator(const struct perch *client);
/* For an evaluator, before perch_next: keep announcing this address. */
struct endpoint;
void perch_announce(struct perch *client, const struct endpoint *address);
/* Like perch_ask_status, but the request fails as soon as the node's address
 * refuses the connection. A slow or silent node still gets the whole timeout.
 */
enum perch_err perch_poll_status(
	struct perch *client, size_t node, uint64_t *request);
/* Ask one evaluator for its status, which has only the numbers of its disk. The
 * answer is a PERCH_EVENT_RAW, because PERCH_EVENT_STATUS belongs to a node. */
enum perch_err perch_ask_evaluator_status(
	struct perch *client, unsigned evaluator, uint64_t *request);
/* Ask one evaluator for its height, without failover. The answer is an empty
 * PERCH_EVENT_HISTORY. */
enum perch_err perch_probe_evaluator(
	struct perch *client, unsigned evaluator, uint64_t *request);
/* The same with failover: it fails only if no evaluator answers. */
enum perch_err perch_probe_evaluators(struct perch *client, uint64_t *request);
/* Return the index of the node that has this name, or -1. */
int perch_node_named(const struct perch_network *network, const char *name);

/* Like perch_ask_peers, but ask this node, also if it is cut off from the
 * others. No other node is asked instead. */
enum perch_err perch_ask_peers_of(
	struct perch *client, size_t node, uint64_t *request);

/* Send any query. The answer is PERCH_EVENT_RAW, whatever its type, and nothing
 * verifies it. `node`: an index, or one of these constants. */
enum { RAW_ANY_NODE = -1, RAW_EVALUATOR = -2 };
enum perch_err perch_ask_raw(struct perch *client, int node, uint8_t type,
	struct view body, uint64_t *request);
struct raw_answer {
	uint8_t type;
	struct view body;
};
/* Return the answer of the last event, which was PERCH_EVENT_RAW. */
struct raw_answer perch_raw_answer(const struct perch *client);

/* Encode a status as the message `tx_status`. The bytes are valid as long as
 * the status is. */
struct view perch_encode_status(
	struct perch *client, const struct perch_tx_status *status);

/* True if these nodes, one bit for each index, are a quorum of the voters. */
bool perch_is_quorum(const struct perch *client, uint64_t nodes);
/* True if these nodes, one bit for each index, include an honest one. */
bool perch_has_honest(const struct perch *client, uint64_t nodes);

/* Like perch_ask_head, but report the first answer without confirming it. This
 * is for a caller that compares the nodes' heads itself. */
enum perch_err perch_ask_any_head(struct perch *client, uint64_t *request);

/* Ask the evaluator for the names that are nearest to a typed one:
 * PERCH_EVENT_NAMES. */
struct names_query;
enum perch_err perch_ask_names(struct perch *client,
	const struct names_query *query, uint64_t *request);

/* Ask for the message `certified` of a final block, to pass it on to somebody
 * who verifies it, too: PERCH_EVENT_CERTIFIED. A node whose answer does not
 * hold is dropped for the next one. */
enum perch_err perch_ask_certified(
	struct perch *client, uint64_t height, uint64_t *request);
/* Return the block of the last event, which was PERCH_EVENT_CERTIFIED. */
struct perch_block perch_certified_block(struct perch *client);
/* Return all known changes of the members, in the format of GENESIS.members.
 * The bytes are valid until the next call of perch_next. */
struct perch_bytes perch_member_changes(const struct perch *client);

/* Like perch_follow, from the block after this one. The time of this block
 * lets the stream notice that the nodes have replaced it and older ones:
 * PERCH_ERR_RESTORED. */
enum perch_err perch_follow_after(struct perch *client, uint64_t height,
	const struct perch_hash *hash, int64_t time);

/* Let the stream fetch new blocks every 2 s, and not subscribe to them. That
 * takes less processor time. Call this before perch_follow. */
void perch_follow_lazily(struct perch *client);
/* Let the stream fetch the blocks up to this height now, from the node that has
 * reported it as final. */
void perch_follow_to(struct perch *client, int node, uint64_t height);

/* While the stream is held, it fetches and reports nothing. So its user can
 * wait for other answers without losing a block. perch_follow releases it. */
void perch_hold_stream(struct perch *client, bool is_held);

/* True if the stream has a verified block that needs no wait. */
bool perch_has_block(const struct perch *client);
/* True while a node has reported a final block that the stream has not
 * delivered yet. */
bool perch_is_fetching(const struct perch *client);

/* True while a quorum says that it lacks the last block that the stream has
 * delivered. That block was final, so most nodes have lost their disks, or were
 * restored from a backup. */
bool perch_is_rolled_back(const struct perch *client);

/* Call this after perch_feed_port. A block before the time `since`, which a
 * restore may have lost, then comes again when enough nodes have sent it to
 * include an honest one. Until then, perch_feed_is_alone is true after it. */
void perch_feed_watch(struct perch *client, int64_t since);
bool perch_feed_is_alone(const struct perch *client);
/* Return a height below which the feed has delivered every block that an honest
 * node has for it. 0: ask again after the blocks that are being delivered. */
uint64_t perch_feed_covered(const struct perch *client);
/* True if the last PERCH_EVENT_FEED_STATE has reported that the feed is served.
 */
bool perch_feed_is_served(const struct perch *client);
/* State that the block at this height is final. An evaluator that lacks it a
 * moment later is left for the next one. */
void perch_note_height(struct perch *client, uint64_t height);
/* After a restore, stop expecting the lost blocks of nodes and evaluators. */
void perch_forget_heights(struct perch *client);

/* Return the number with this name, like "work", from a node's status, or 0. */
uint64_t perch_status_number(
	const struct perch_chain_status *chain, const char *name);

/* True if the machine of a node answers, or its name is being looked up. If no
 * node answers, the link or the name server may be slow, and it can help to
 * wait longer. */
bool perch_is_reached(const struct perch *client);
/* True while the name of this node is being looked up. */
bool perch_is_resolving(const struct perch *client, size_t node);

#endif
