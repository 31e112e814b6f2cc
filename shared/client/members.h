/* client/members.h -- the members of the network (its nodes), and how the
 * client follows their changes.
 */
#ifndef PERCH_CLIENT_MEMBERS_H
#define PERCH_CLIENT_MEMBERS_H

#include "config/member_changes.h"
#include "contract/governance/node_change.h"
#include <perch/client.h>

struct genesis;
struct perch;
struct conn;
struct request;

/* The search for the next change of the members (members_refresh.c). */
struct member_search {
	uint64_t request_id; /* id of the open query, or 0 */
	uint64_t asked;      /* nodes that have had their turn, one bit each */
	uint64_t shown;      /* nodes that sent a change */
	uint64_t unchanged;  /* nodes that reported no change */
	uint64_t promoted; /* the node that the earliest change makes a voter */
	uint64_t height;   /* height of the earliest change that was sent */
	uint8_t *bytes;
	size_t size;
	uint64_t seen_height; /* height of the last change seen in a block */
	time_ms next_at;      /* time of the next routine search */
	time_ms deadline;     /* for `asked` to grow; 0: it has just grown */
	/* If a node claims that the authority made it the only member: next
	 * time to look for this change in GENESIS.members. 0: no node claims
	 * this. */
	time_ms reset_at;
	/* Too few nodes have confirmed the change of the last search. */
	bool is_unconfirmed;
};

/* ---- members.c: the present members ---- */

enum { FORMER_VOTER_MS = 24 * 60 * 60 * 1000 };

/* Set `out` to the network as it begins. It has no path of a genesis file. */
void members_at_genesis(struct perch_network *out, const struct genesis *in);
void members_signers(const struct perch_network *network, struct signers *out);
void members_set_signers(
	struct perch_network *network, const struct signers *signers);
/* Check that a change is newer than the applied ones, and signed by a quorum of
 * the voters before it. A reset (NODE_ALONE) has only the signature of the node
 * that stays: accept it only if the user submitted it or copied it into
 * GENESIS.members. */
MUST_CHECK enum err members_check(const struct perch_network *network,
	unsigned chain, struct view certified, struct node_change *out);
void members_apply(
	struct perch_network *network, const struct node_change *change);
/* Apply the new changes of a file, and add them to `applied`. Stop at an
 * invalid one, and return its error: the changes before it stay. */
enum err members_apply_all(struct perch_network *network, unsigned chain,
	const struct member_changes *file, struct member_changes *applied);
/* Apply the changes that are stored in GENESIS.members, and add them to
 * `member_changes`. Return false if none is new. */
bool members_load(struct perch_network *network, unsigned chain,
	struct member_changes *member_changes);
/* Get the voters at the height of an old block, by reverting later changes.
 * Keep changes older than FORMER_VOTER_MS: the secret key of a former voter may
 * be public by then. Return false if the result is the present voters. */
bool members_signers_at(const struct perch_network *network, uint64_t height,
	int64_t now, struct signers *out);

/* ---- members_refresh.c: following the changes ---- */

void members_begin(struct perch *client);
void members_end(struct perch *client);
/* Ask a node how the members changed, because an unknown member has signed its
 * answer. */
MUST_CHECK enum err members_refresh(
	struct perch *client, const struct conn *conn, time_ms now);
/* Repeat a request whose answer an unknown member has signed, after asking the
 * node how the members changed. Return false if this was tried before with the
 * same node. */
MUST_CHECK bool members_refresh_retry(struct perch *client,
	struct request *request, const struct conn *conn, time_ms now);
/* Return the probable cause and its fix if a node's answer has failed with
 * `err` because of its signers, and the client has applied changes of members.
 * Otherwise return NULL. The client never drops those changes by itself: former
 * voters could then take it back to a time when they were a quorum. */
const char *members_explain(const struct perch *client, enum err err);
/* Handle a node's answer about changed members. Nodes may get new indices. */
MUST_CHECK enum err members_on_answer(struct perch *client,
	const struct conn *conn, struct view body, time_ms now);
/* Handle a query for changes that found none. `node`: index of the node that
 * had it last, or -1. `unchanged`: the node reported that none exists. */
void members_on_failure(
	struct perch *client, int node, bool unchanged, time_ms now);
/* End a query for changes that no node has answered in time. The search goes on
 * with the nodes that did not get it. */
void members_on_timeout(
	struct perch *client, struct request *request, time_ms now);
/* Search for changes soon if this proved block has changed the members. */
void members_on_block(
	struct perch *client, uint64_t height, const struct block *block);
void members_tick(struct perch *client, time_ms now);
time_ms members_deadline(const struct perch *client);

/* ---- members_refresh.c: for the authority, after a lost quorum ---- */

/* Accept certified changes from this node alone, and keep it among the nodes,
 * at this address. It could omit a change, so GENESIS.members gets them only
 * together with the reset that leaves the whole ledger to this node. */
void members_trust_survivor(
	struct perch *client, const struct perch_node *survivor);
size_t members_survivor_index(const struct perch *client);
/* Begin a search at that node. With `accepts_reset`, accept a reset to it that
 * has happened already. */
void members_ask_survivor(struct perch *client, bool accepts_reset);
bool members_is_searching(const struct perch *client);

#endif
