/* replica/internal.h -- functions that the files of the core share. */
#ifndef PERCH_REPLICA_INTERNAL_H
#define PERCH_REPLICA_INTERNAL_H

#include "replica/node_core.h"

/* ---- saves.c ---- */

/* True if this node writes or verifies more slowly than others send blocks. */
bool core_is_full(const struct node_core *core);
/* Note a write that the replica requests, and request the check of its
 * signatures. */
void core_note_save(struct node_core *core, const struct replica_effect *save,
	struct replica_effects *out);
/* Note that the blocks above `height` are removed from the log. */
void core_note_truncate(struct node_core *core, uint64_t height);
void core_verified(struct node_core *core, const struct node_event *event,
	struct replica_effects *out);
/* Report the writes that are done to the replica. False: there are none. */
bool core_report_saves(struct node_core *core, struct replica_effects *out);

/* ---- sign.c ---- */

/* Queue the block of a REPLICA_SIGN. */
void core_queue_signing(
	struct node_core *core, const struct replica_effect *effect);
void core_sign_next(struct node_core *core, struct replica_effects *out);
/* Sign a final block. `before`: an earlier signature at this height, or empty.
 * False: this node must not sign it. */
bool core_sign(struct node_core *core, const struct vote_statement *statement,
	struct view before, struct signed_vote *own,
	struct replica_effects *out);
void core_answer_query(struct node_core *core, const struct node_event *event,
	struct replica_effects *out);

/* ---- certificates.c ---- */

void core_certify(struct node_core *core, const struct node_event *event,
	struct replica_effects *out);
void core_note_certified(struct node_core *core, uint64_t height);
/* Do the next thing that is due. False: nothing is. */
bool core_gather(struct node_core *core, struct replica_effects *out);
/* After this node has halted: report the next certificate as missing. False:
 * nobody waits. */
bool core_give_up(struct node_core *core, struct replica_effects *out);

/* ---- rollback.c ---- */

/* Note that this node may sign a block at this height. */
void core_raise_signed(struct node_core *core, uint64_t height);
/* True if a member's message proves that this disk was rolled back. The core
 * has halted then. */
bool core_find_rollback(struct node_core *core, const struct node_event *event,
	struct replica_effects *out);

#endif
