/* consensus/pow/read.c -- messages that confirm that a read is up to date
 * (reads.h).
 */
#include "consensus/pow/read.h"

#include "consensus/pow/peer.h"
#include "consensus/pow/send.h"
#include "consensus/pow/votes.h"

void pow_on_read(struct pow *pow, struct effects *out, int slot,
	const struct pow_message *message)
{
	struct pow_message reply = {.kind = POW_READ_REPLY, .heights_count = 2};
	if (message->heights_count != 1) {
		pow_fault(pow, out, slot, ENGINE_FAULT_ENCODING, 0, NULL);
		return;
	}
	if (pow->must_recover)
		return;
	reply.heights[0] = message->heights[0];
	reply.heights[1] = pow_signed_height(pow);
	pow_send(pow, out, slot, &reply);
}

void pow_on_read_reply(struct pow *pow, struct effects *out, int slot,
	const struct pow_message *message)
{
	if (message->heights_count != 2) {
		pow_fault(pow, out, slot, ENGINE_FAULT_ENCODING, 0, NULL);
		return;
	}
	reads_answer(&pow->reads, &pow->peers[slot].key, message->heights[0],
		message->heights[1]);
}

void pow_update_reads(struct pow *pow, struct effects *out)
{
	const struct reads_context context = {
		.now = pow->now,
		.final = pow->final,
		.members = pow->members,
		.member_count = pow->member_count,
		.max_faulty = pow->config.max_faulty,
		.self = pow->config.self,
		.signed_height = pow_signed_height(pow),
	};
	struct pow_message message = {.kind = POW_READ, .heights_count = 1};

	if (!reads_update(&pow->reads, out, &context))
		return;

	message.heights[0] = pow->reads.round;
	for (int slot = 0; slot < POW_PEERS_MAX; slot++) {
		if (pow->peers[slot].used &&
			pow_is_voter(pow, &pow->peers[slot].key))
			pow_send(pow, out, slot, &message);
	}
}
