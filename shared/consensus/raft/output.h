/* consensus/raft/output.h -- the messages and jobs that a step adds to its
 * effects. */
#ifndef PERCH_CONSENSUS_RAFT_OUTPUT_H
#define PERCH_CONSENSUS_RAFT_OUTPUT_H

#include "consensus/raft/raft.h"

struct raft_message raft_new_message(const struct raft *r, enum raft_kind kind);
void raft_send(struct effects *out, const struct key *to,
	const struct raft_message *message, uint64_t from, uint32_t count);
/* Send a message to every other voter. */
void raft_send_voters(const struct raft *r, struct effects *out,
	const struct raft_message *message);
/* Replace the current job. Return the new one, with its type and task
 * set. */
struct effect *raft_new_job(struct raft *r, enum effect_type type);
void raft_emit_job(const struct raft *r, struct effects *out);
void raft_cancel_job(struct raft *r, struct effects *out);

#endif
