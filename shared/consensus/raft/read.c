/* consensus/raft/read.c -- the messages that confirm a read (see reads.h).
 *
 * In ONGARO §6.4, the leader confirms a read. Here, the voters do, each for
 * itself. So a lying leader cannot hide a final block.
 */
#include "consensus/raft/read.h"

#include "consensus/raft/output.h"

/* Return a height above which this node has signed no block. */
static uint64_t signed_height(const struct raft *r)
{
	if (r->must_recover)
		return UINT64_MAX;
	/* The leader of a later term has every committed block. So once one of
	 * its blocks is here, this node has signed nothing above the tip. */
	uint64_t unsure = r->entries.tip_term > r->unsure_term
				  ? min(r->unsure_height, r->entries.tip)
				  : r->unsure_height;
	return max(max(r->promised, r->sign_above), unsure);
}

void raft_on_read(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message)
{
	struct raft_message reply = raft_new_message(r, RAFT_READ_REPLY);
	if (r->must_recover)
		return;
	reply.round = message->round;
	reply.height = signed_height(r);
	raft_send(out, from, &reply, 0, 0);
}

void raft_update_reads(struct raft *r, struct effects *out)
{
	const struct reads_context context = {
		.now = r->now,
		.final = r->final,
		.members = r->members.list,
		.member_count = r->members.count,
		.max_faulty = r->max_faulty,
		.self = r->self,
		.signed_height = signed_height(r),
	};
	if (!reads_update(&r->reads, out, &context))
		return;
	struct raft_message message = raft_new_message(r, RAFT_READ);
	message.round = r->reads.round;
	raft_send_voters(r, out, &message);
}
