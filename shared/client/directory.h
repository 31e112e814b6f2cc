/* client/directory.h -- learns the evaluators from the nodes.
 *
 * A node's settings have the evaluators' keys, and each evaluator announces its
 * address to every node. The client keeps the last list of each connected node,
 * and takes a key or an address only from enough voters to include an honest
 * one. The rules are in schemas/protocol.md, "Finding the evaluators".
 */
#ifndef PERCH_CLIENT_DIRECTORY_H
#define PERCH_CLIENT_DIRECTORY_H

#include "gen/common.h"
#include "inet/endpoint.h"
#include <perch/client.h>

struct conn;

/* The evaluators that one node names. */
struct directory_list {
	uint64_t hello_id;   /* names the connection of this list */
	uint64_t request_id; /* the open query, or 0 */
	time_ms asked_at;
	time_ms pause_ms; /* until the next query, if something is missing */
	bool was_tried;   /* a query has ended, with or without an answer */
	bool is_answered;
	size_t count;
	struct directory_entry {
		struct key key;
		char address[ENDPOINT_SIZE]; /* empty: none was announced */
		time_ms announced_at;        /* on our monotonic clock */
	} entries[PERCH_EVALUATORS_MAX];
};

struct client_directory {
	bool learns;
	bool is_searched; /* the first search is over, whatever it has found */
	bool names_none;  /* a quorum names no evaluator, and none is known */
	unsigned failed;  /* evaluators (bits) without a working connection */
	uint64_t awaited; /* nodes (bits) whose first list may come soon */
	struct hash spread;            /* orders the servers for this client */
	char announced[ENDPOINT_SIZE]; /* an evaluator's own address */
};

/* Apply `learns_evaluators` and `spread_by`, before any connection opens. */
void directory_begin(struct perch *client, const struct perch_config *config);
void directory_tick(struct perch *client, time_ms now);
/* Return the time at which directory_tick has something to do. */
time_ms directory_deadline(struct perch *client);
/* Store a node's answer or refusal. The next directory_tick applies it. */
void directory_on_answer(
	struct conn *conn, const struct envelope *envelope, time_ms now);
/* Explain why the client has no evaluator. Return the error of its queries. */
enum err directory_explain(
	const struct perch *client, struct perch_failure *failure);

#endif
