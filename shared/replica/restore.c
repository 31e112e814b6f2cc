/* replica/restore.c -- restoring the chain at start. */
#include "replica/restore.h"

#include "base/check.h"
#include "replica/replica_state.h"

enum err replica_restore_snapshot(struct replica *replica,
	const struct block_ref *block, struct view bytes)
{
	CHECK(!replica->host.is_ready);
	enum err err = ledger_install(replica, block, bytes);
	if (err != ERR_OK)
		return err;
	tally_note_final(replica);
	host_init(replica, block->header.engine, false);
	return ERR_OK;
}

enum err replica_restore_block(struct replica *replica, struct view bytes)
{
	struct engine_block block;

	if (!host_restore(replica))
		return ERR_ROLE;
	enum err err = ledger_replay(replica, &block, bytes);
	if (err == ERR_OK)
		host_restore_block(replica, &block);
	return err;
}

uint64_t replica_signed_height(const struct replica *replica)
{
	return epoch_signed_height(replica->config.engine,
		view_of(replica->epoch.record, replica->epoch.record_size));
}

void replica_restore_end(struct replica *replica)
{
	struct rollback *rollback = &replica->rollback;

	rollback_note_signed(rollback, chain_tip(replica->ledger.chain).height);
	rollback_note_signed(rollback, replica->config.disk.lost_height);
	/* A crash can lose a signed block that another one was replacing. */
	if (!replica->config.engine->mines)
		rollback_note_signed(rollback, replica_signed_height(replica));

	/* If the log has lost the last block of an earlier engine, that engine
	 * must not vote again. */
	if (!replica->config.disk.must_recover &&
		epoch_of_record(replica) >
			state_epoch(replica->ledger.state).since)
		rollback_halt(replica);
}
