/* replica/epoch.h -- the epoch, which an engine's record and messages name.
 *
 * An epoch is the time in which one engine makes the blocks: see state_epoch.
 * An engine's messages and its record on disk have a meaning only in their
 * epoch. So after the first change of the engine, both name it. An engine that
 * mines is never changed, and its record never names an epoch.
 */
#ifndef PERCH_REPLICA_EPOCH_H
#define PERCH_REPLICA_EPOCH_H

#include "replica/replica.h"

enum { UNFINAL_MAX = 16 }; /* maximum of signed blocks that are not final */

struct replica_epoch {
	struct epoch current;
	uint64_t log_base;    /* the engine's log begins after this block */
	uint64_t signed_lost; /* see epoch_note_lost */
	size_t record_size;   /* the newest record, as it is on disk */
	uint8_t record[ENGINE_RECORD_MAX];
};

/* Return the engine with this number. */
const struct engine_ops *epoch_engine(uint8_t number);
/* Enter the epoch of the ledger's state. Its log begins after the tip. */
void epoch_follow_state(struct replica *replica);
/* True if another engine makes the next block. */
bool epoch_ends(const struct replica *replica);
/* Note that a snapshot replaces the log's blocks up to `height`. */
void epoch_compacted(struct replica *replica, uint64_t height);
/* Return from which backup all nodes were restored in this epoch, if any. */
struct restored epoch_restored(const struct replica *replica);
/* True if this statement is about a block that was lost when all nodes restored
 * a backup (base/rounds.h). */
bool epoch_has_lost(
	const struct replica *replica, const struct vote_statement *statement);
/* True if a block that this node has signed can lose against another one: etcd
 * can lose it, or a lying leader can give most nodes a second block. */
bool epoch_may_lose_signed(const struct replica *replica);
/* Blocks can be lost after this node has signed them (epoch_may_lose_signed).
 * Later engines must not sign others at these heights. UINT64_MAX: unknown. */
void epoch_note_lost(struct replica *replica, uint64_t height);
/* True if this node may have signed another block than the final one at this
 * height. A second signature there would be evidence against it. */
bool epoch_signed_another(const struct replica *replica, uint64_t height);
/* Return the highest block that this node may have signed, according to its
 * record. The ledger's first engine must be one that does not mine. */
uint64_t epoch_signed_height(const struct replica *replica);
/* True if this block of the log may have replaced another block that this node
 * has signed. */
bool epoch_may_replace_signed(const struct replica *replica, struct view bytes);
/* Return the last block of the epoch before the one of the record on disk. */
uint64_t epoch_of_record(const struct replica *replica);
/* Find the engine's part of the record on disk, when the engine starts. False:
 * the record is that of another epoch. */
bool epoch_load_record(struct replica *replica, struct view *out);
/* Add the epoch to an engine's record. Return the bytes to save, which are
 * valid until the next call. */
struct view epoch_keep_record(struct replica *replica, struct view record);
/* Add the epoch to an engine's message. */
struct view epoch_wrap(const struct replica *replica, struct view message,
	struct replica_effects *out);

#endif
