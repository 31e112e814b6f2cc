/* lab/faults/bug.h -- planted bugs, which prove that the checkers work: each
 * bug must be found, and the same seeds must pass without a bug.
 *
 * Some are bugs of the simulated disk or network. The others replace a function
 * of the replica, at link time. The bugs of the last list are in
 * the engine `bft` (bug_bft.c), and those of bug_flight.h in the contract.
 */
#ifndef PERCH_LAB_FAULTS_BUG_H
#define PERCH_LAB_FAULTS_BUG_H

#include "lab/cluster/block_store.h"
#include "bug_flight.h"

/* X(NAME, word, description of the bug) */
#define BUG_LIST(X)                                                            \
	X(NONE, "none", "nothing")                                             \
	X(EARLY_SAVED, "early-saved",                                          \
		"the disk reports a write as durable when it is only written") \
	X(SAVED_AHEAD, "saved-ahead",                                          \
		"SAVED is reported for a write that has not been done")        \
	X(FORGET_VOTE, "forget-vote", "a crash loses the vote")                \
	X(BEGIN_ANEW, "begin-anew",                                            \
		"a voter whose disk is lost begins anew with an empty one")    \
	X(FORGET_LOG, "forget-log", "a crash loses the last durable blocks")   \
	X(KEEP_OLD, "keep-old",                                                \
		"a block does not replace the one at its height")              \
	X(WRONG_SENDER, "wrong-sender",                                        \
		"a message is taken for another member's")                     \
	X(WRONG_BLOCKS, "wrong-blocks",                                        \
		"the blocks with a message are those of one height higher")    \
	X(NO_FORWARD, "no-forward",                                            \
		"transactions are never brought to the leader")                \
	X(NO_STATE, "no-state", "nobody gives a snapshot out")                 \
	X(STATE_NEEDS_BLOCK, "state-needs-block",                              \
		"a node gives a snapshot out only if its log has that block")  \
	X(KEEP_LOG, "keep-log",                                                \
		"the old log stays when a fetched state takes over")           \
	X(LOST_TIMER, "lost-timer", "a requested timer never fires")           \
	X(ACK_ORDERED, "ack-ordered",                                          \
		"a node reports a transaction as final when its block is "     \
		"only ordered")                                                \
	X(FORGED_RECEIPT, "forged-receipt",                                    \
		"a client gets another receipt than the ledger's")             \
	X(FORGET_RECEIVED, "forget-received",                                  \
		"a crash loses transactions that were reported as received")   \
	X(STALE_READ, "stale-read",                                            \
		"a read is answered without being confirmed")                  \
	X(OLD_STATE, "old-state",                                              \
		"a snapshot is given out with the state of an earlier one")    \
	X(TWICE, "twice",                                                      \
		"a transaction that is seen again has its effect again")       \
	X(OVERLAP, "overlap",                                                  \
		"a grant is reported and not stored, so that another gets "    \
		"the window")                                                  \
	X(NO_UNDO, "no-undo", "a refused transaction is not reverted")         \
	X(SIGN_ANY, "sign-any",                                                \
		"a node signs any block that another one asks for")            \
	X(FORGET_SAVE, "forget-save",                                          \
		"a write counts as done before it is on disk")                 \
	X(PEER_ACK, "peer-ack",                                                \
		"a follower takes one peer's acknowledgement for that of all") \
	X(ANY_SIGNATURE, "any-signature",                                      \
		"a Byzantine node's invalid signature under a block counts "   \
		"as valid")                                                    \
	X(LATE_RESULT, "late-result",                                          \
		"an invalid signature counts against the block that has "      \
		"replaced its own")

#define BUG_BFT_LIST(X)                                                        \
	X(EARLY_VOTE, "early-vote",                                            \
		"a vote is sent before the block and the lock are on disk")    \
	X(SAME_ROUND, "same-round",                                            \
		"after a restart, a node votes again in its last round")       \
	X(FORGET_LOCK, "forget-lock", "a restart releases the lock")           \
	X(DROP_LOCK, "drop-lock", "a lock is released without a newer quorum") \
	X(COUNT_TWICE, "count-twice", "a vote counts for the next voter, too") \
	X(COUNT_VOTERS, "count-voters",                                        \
		"a quorum needs as many votes as if each voter had one")

enum bug {
#define X(name, word, what) BUG_##name,
	BUG_LIST(X) BUG_BFT_LIST(X) BUG_FLIGHT_LIST(X) BUG_PAD_LIST(X)
#undef X
		BUGS
};

struct engine_ops;
struct sim_node;
struct replica_effect;
struct replica_event;
struct packet;
struct sim_tx;
struct sim_world;

const char *bug_name(enum bug bug);
const char *bug_text(enum bug bug);
bool bug_find(const char *name, enum bug *bug);
/* True if --plant-all plants this bug in runs of this engine, with so many
 * Byzantine nodes. */
bool bug_is_for(
	enum bug bug, const struct engine_ops *engine, unsigned byzantine);

/* True if the bug is in the contract's rules for flights. */
bool bug_is_of_flights(enum bug bug);
/* True if only the closed loop can find the bug. */
bool bug_is_of_pads(enum bug bug);

/* ---- hooks at the places where a bug can be planted ---- */
/* Set the bug of this run, for the functions that are replaced at link time. */
void bug_plant(enum bug bug);
/* Return that bug. */
enum bug bug_planted(void);
void bug_after_crash(struct sim_world *world, struct sim_node *node);
/* Return false if the planted bug suppresses the report that a write is
 * durable. One bug changes `*task`, so that another write is reported. */
bool bug_allows_saved(
	struct sim_world *world, const struct sim_node *node, uint64_t *task);
uint32_t bug_change_sender(
	struct sim_world *world, const struct packet *packet);
bool bug_loses_timer(struct sim_world *world);
void bug_change_result(const struct sim_world *world,
	const struct sim_node *node, struct replica_event *result);
bool bug_is_planted(const struct sim_world *world, enum bug bug);
struct view bug_change_receipt(struct sim_world *world, struct view receipt);
bool bug_loses_received(const struct sim_world *world);
const struct sim_snapshot *bug_change_snapshot(
	struct sim_world *world, const struct sim_snapshot *state);

#endif
