/* replica/handover.c -- stopping one engine, and starting the next one. */
#include "replica/handover.h"

#include "replica/replica_state.h"

void handover_enter(
	struct replica *replica, struct view field, struct replica_effects *out)
{
	struct block_ref last;
	/* The proposer of the last block leads first, because it was running a
	 * moment ago. */
	bool leads_first =
		field.size == 0 && !replica->recovery.needed &&
		ledger_open_recent(replica, replica->ledger.final, &last) &&
		key_equal(&last.header.proposer, &replica->config.self->key);

	/* This node may have refused a block of the next engine that came
	 * before the change. That block can be valid now. */
	ledger_forget_refused(replica);
	pool_resend_soon(replica); /* another node may lead now */
	reset_clear(replica);
	catchup_clear(replica);
	recovery_forget_lost_blocks(replica, out);

	host_init(replica, field, leads_first);
	host_start(replica, out);
	host_repeat_reads(replica, out);
}

void handover_if_due(struct replica *replica, struct replica_effects *out)
{
	if (replica->halted || !epoch_ends(replica) ||
		replica->ledger.final !=
			chain_tip(replica->ledger.chain).height)
		return;
	/* All other blocks that the engine's record names are final. */
	if (epoch_may_lose_signed(replica))
		epoch_note_lost(replica, replica->host.status.sign_above);
	(void)epoch_keep_record(replica, view_of(NULL, 0));
	handover_enter(replica, view_of(NULL, 0), out);
}
