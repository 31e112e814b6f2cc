/* replica/epoch.h -- one engine after the other on one ledger.
 *
 * An epoch is the time in which one engine makes the blocks: see state_epoch.
 */
#ifndef PERCH_REPLICA_EPOCH_H
#define PERCH_REPLICA_EPOCH_H

#include "replica/effect.h"

struct replica;

/* A member that has a state of a newer epoch. */
struct epoch_claim {
	struct key from;
	uint64_t state; /* height of that state */
};

/* A node that has missed a change of the engine follows the others. */
struct newer_epoch {
	size_t claim_count;
	struct epoch_claim claims[ENGINE_MEMBERS_MAX];
	uint64_t final;      /* this node's final height when it last grew */
	uint64_t fetch_task; /* the state that is being fetched; 0: none */
	struct key fetch_from;
	time_ms fetch_at; /* when to fetch a state */
	uint32_t fetches;
	uint64_t task_count;
	time_ms announce_at; /* when to name this epoch to the others again */
};

/* Set up the engine of this ledger's epoch, with a log that begins after the
 * newest block. `field`: the engine's data in that block; empty if another
 * engine made it. leads_first: see struct engine_config. */
void replica_engine_init(
	struct replica *replica, struct view field, bool leads_first);
/* Return from which backup all nodes were restored in this epoch, if any. */
struct restored replica_restored(const struct replica *replica);
/* While the log is restored: set up the engine that made the next block. False:
 * the present engine has made its last block, and this node has not started
 * another one. */
bool replica_engine_restore(struct replica *replica);
/* Start the engine after its log was restored. It gets its own record, if the
 * record on disk is of this epoch. */
void replica_engine_start(struct replica *replica, struct replica_effects *out);
/* Start the engine of a new epoch after the newest block, which is final. */
void replica_enter_epoch(struct replica *replica, struct view field,
	struct replica_effects *out);

/* True if another engine makes the next block. */
bool replica_epoch_ends(const struct replica *replica);
/* If this epoch has ended, and its last block is final, start the next engine.
 */
void replica_change_engine(
	struct replica *replica, struct replica_effects *out);
/* Tell other members about this epoch, and follow them to a newer one. */
void replica_follow_epoch(struct replica *replica, struct replica_effects *out);

/* Add the epoch to an engine's record. Return bytes that are valid until the
 * next step. */
struct view replica_keep_record(struct replica *replica, struct view record);
/* Add the epoch to an engine's message. */
struct view replica_wrap(struct replica *replica, struct view message);
/* Take the epoch off a message. False: the message is not for this engine. */
bool replica_unwrap(
	struct replica *replica, const struct key *from, struct view *message);

#endif
