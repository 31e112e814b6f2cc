/* consensus/raft/output.c -- the messages and jobs that a step adds to its
 * effects. */
#include "consensus/raft/output.h"

#include <string.h>

#include "base/check.h"

struct raft_message raft_new_message(const struct raft *r, enum raft_kind kind)
{
	return (struct raft_message){.kind = kind, .term = r->term};
}

void raft_send(struct effects *out, const struct key *to,
	const struct raft_message *message, uint64_t from, uint32_t count)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	size_t size = raft_message_encode(bytes, sizeof(bytes), message);
	CHECK(size > 0);
	struct effect *effect = effects_add(out, EFFECT_SEND);
	effect->send.to = *to;
	effect->send.message = effects_bytes(out, view_of(bytes, size));
	effect->send.blocks_from = from;
	effect->send.block_count = count;
}

void raft_send_voters(const struct raft *r, struct effects *out,
	const struct raft_message *message)
{
	for (size_t i = 0; i < r->peer_count; i++) {
		if (r->peers[i].role == MEMBER_VOTER)
			raft_send(out, &r->peers[i].key, message, 0, 0);
	}
}

struct effect *raft_new_job(struct raft *r, enum effect_type type)
{
	memset(&r->wanted, 0, sizeof(r->wanted));
	r->wanted.type = type;
	r->wanted.job.task = ++r->job_task;
	return &r->wanted;
}

void raft_emit_job(const struct raft *r, struct effects *out)
{
	*effects_add(out, r->wanted.type) = r->wanted;
}

void raft_cancel_job(struct raft *r, struct effects *out)
{
	if (r->wanted.type == EFFECT_CANCEL_JOB)
		return;
	raft_new_job(r, EFFECT_CANCEL_JOB);
	raft_emit_job(r, out);
}
