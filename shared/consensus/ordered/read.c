/* consensus/ordered/read.c -- the messages that confirm a read (see reads.h).
 *
 * In ONGARO §6.4, the leader confirms a read. Here, the voters do, each for
 * itself. So a lying leader cannot hide a final block.
 */
#include "consensus/ordered/ordered.h"

/* Return a height above which this node has signed no block. */
static uint64_t signed_height(const struct ordered *o)
{
	if (o->must_recover)
		return UINT64_MAX;
	/* The leader of a later term has every committed block. So once one of
	 * its blocks is here, this node has signed nothing above the tip. */
	uint64_t unsure = o->entries.tip_term > o->unsure_term
				  ? min(o->unsure_height, o->entries.tip)
				  : o->unsure_height;
	return max(max(o->promised, o->sign_above), unsure);
}

void ordered_on_read(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message)
{
	struct ordered_message reply =
		ordered_new_message(o, ORDERED_READ_REPLY);
	if (o->must_recover)
		return;
	reply.round = message->round;
	reply.height = signed_height(o);
	ordered_send(out, from, &reply, 0, 0);
}

void ordered_update_reads(struct ordered *o, struct effects *out)
{
	const struct reads_context context = {
		.now = o->now,
		.final = o->final,
		.members = o->members.list,
		.member_count = o->members.count,
		.liars = o->liars,
		.self = o->self,
		.signed_height = signed_height(o),
	};
	if (!reads_update(&o->reads, out, &context))
		return;
	struct ordered_message message = ordered_new_message(o, ORDERED_READ);
	message.round = o->reads.round;
	ordered_send_voters(o, out, &message);
}
