/* replica/restore.c -- the decisions of a node at its start. */
#include "replica/restore.h"

#include "base/check.h"
#include "ledger/signed_batch.h"
#include "replica/replica_state.h"

static struct restore_verdict verdict(
	enum restore_action action, uint64_t height, enum err err)
{
	return (struct restore_verdict){action, height, err};
}

/* A node must not start with the disk of another one: it would vote again where
 * it has voted already. A node that recovers uses none of the disk's votes. */
static bool is_foreign(const struct replica_config *config)
{
	static const struct key unknown;
	const struct replica_disk *disk = &config->disk;

	return !disk->must_recover && !key_equal(&disk->owner, &unknown) &&
	       !key_equal(&disk->owner, &config->self->key);
}

static struct restore_verdict finish(struct replica *replica)
{
	const struct replica_disk *disk = &replica->config.disk;
	struct rollback *rollback = &replica->rollback;

	if (is_foreign(&replica->config))
		return verdict(RESTORE_BAD_OWNER, 0, ERR_KEY);

	rollback_note_signed(rollback, disk->tip);
	rollback_note_signed(rollback, disk->lost_height);
	/* A crash can lose a signed block that another one was replacing. */
	if (!replica->config.engine->mines)
		rollback_note_signed(rollback, epoch_signed_height(replica));

	/* If the log has lost the last block of an earlier engine, that engine
	 * must not vote again. */
	if (!disk->must_recover &&
		epoch_of_record(replica) >
			state_epoch(replica->ledger.state).since)
		rollback_halt(replica);
	return verdict(RESTORE_DONE, disk->tip, ERR_OK);
}

static struct restore_verdict read_next(struct replica *replica)
{
	uint64_t height = chain_tip(replica->ledger.chain).height;

	if (height < replica->config.disk.tip)
		return verdict(RESTORE_READ, height + 1, ERR_OK);
	return finish(replica);
}

/* ---- the snapshot ---- */

/* Go on although no snapshot is loaded, for the reason `err`. */
static struct restore_verdict do_without(struct replica *replica, enum err err)
{
	const struct replica_disk *disk = &replica->config.disk;

	if (err == ERR_VERSION)
		return verdict(RESTORE_BAD_SNAPSHOT, 0, err);
	if (err == ERR_NETWORK) /* a wrong genesis must not cost the log */
		return verdict(RESTORE_BAD_BLOCK, 0, err);
	if (disk->base > 0)
		return verdict(RESTORE_CLEAR, disk->base + 1, ERR_DAMAGED);
	return read_next(replica); /* the log alone is enough */
}

struct restore_verdict replica_restore_snapshot(
	struct replica *replica, const struct stored_snapshot *snapshot)
{
	struct block_ref block;

	CHECK(!replica->host.is_ready);
	if (snapshot == NULL)
		return do_without(replica, ERR_NOT_FOUND);
	enum err err = block_open_header(&block, snapshot->header,
		&snapshot->signature, &replica->config.genesis->network);
	if (err != ERR_OK)
		return do_without(replica, err);

	CHECK(block.header.height <= replica->config.disk.tip);
	if (block.header.height < replica->config.disk.base)
		return do_without(replica, ERR_NOT_FOUND);
	ledger_load_begin(replica, &block, snapshot->size);
	return verdict(RESTORE_LOAD, block.header.height, ERR_OK);
}

struct restore_verdict replica_restore_state(struct replica *replica,
	const struct stored_snapshot *snapshot, struct view bytes)
{
	const struct block_ref *block = &replica->ledger.loading.block.ref;

	enum err err = ledger_load_step(replica, bytes);
	if (err == ERR_BUSY)
		return verdict(RESTORE_LOAD, block->header.height, ERR_OK);
	if (err != ERR_OK)
		return do_without(replica, err);

	/* The node crashed after a fetched snapshot became durable, and before
	 * the log was emptied. So the log has blocks that never became final.
	 */
	if (snapshot->logged != NULL &&
		!hash_equal(snapshot->logged, &block->hash))
		return verdict(RESTORE_RESET, block->header.height, ERR_PARENT);

	tally_note_final(replica);
	host_init(replica, block->header.engine, false);
	return read_next(replica);
}

/* ---- the blocks ---- */

/* True if the node may have stopped after it wrote this block, but before it
 * verified and executed it. */
static bool is_recent(const struct replica *replica, uint64_t height)
{
	return height + REPLICA_UNVERIFIED_MAX > replica->config.disk.tip;
}

static enum err verify_signatures(struct replica *replica, struct view bytes)
{
	const struct hash *network = &replica->config.genesis->network;
	struct block_ref block;
	struct seals seals;

	seals.count = 0;
	enum err err = block_open(&block, bytes, network);
	if (err == ERR_OK)
		err = block_verify(&block, network);
	if (err == ERR_OK)
		err = block_decode(&replica->body, bytes);

	for (size_t i = 0; err == ERR_OK && i < replica->body.txs_count; i++) {
		struct tx_view tx;
		err = tx_open(&tx, replica->body.txs[i]);
		/* Only the ledger can ask for a newer release. */
		if (err == ERR_VERSION &&
			chain_supports_next(replica->ledger.chain))
			err = ERR_ENCODING;
		if (err == ERR_OK)
			err = tx_verify_once(&seals, &tx, network);
	}
	return err;
}

static enum err execute(struct replica *replica, struct view bytes,
	struct transitions *transitions)
{
	struct engine_block block;

	if (!host_restore(replica))
		return ERR_ROLE;
	enum err err = ledger_replay(replica, &block, bytes, transitions);
	if (err == ERR_OK)
		host_restore_block(replica, &block);
	return err;
}

/* True if this block is invalid, and nothing shows that this node has ever
 * accepted it. A mined block is executed before it is written. */
static bool is_unchecked(const struct replica *replica, uint64_t height,
	enum err err, struct view bytes)
{
	bool is_invalid = err != ERR_IO && err != ERR_DAMAGED &&
			  err != ERR_VERSION && err != ERR_NETWORK;

	return is_invalid && !replica->config.engine->mines &&
	       is_recent(replica, height) &&
	       height > replica->config.disk.final_height &&
	       (height > epoch_signed_height(replica) ||
		       (replica->config.genesis->max_faulty > 0 &&
			       epoch_may_replace_signed(replica, bytes)));
}

static bool is_own(const struct replica *replica, struct view bytes)
{
	struct block_ref block;

	return block_open(&block, bytes, &replica->config.genesis->network) ==
		       ERR_OK &&
	       key_equal(&block.header.proposer, &replica->config.self->key);
}

/* Decide about a block that fails. If no member may be Byzantine, the record
 * can lack the last signatures, so an unchecked block may be final, and the
 * fault in this program. Then the proposer keeps the block, and the others
 * count it as lost: they elect no leader that lacks it. */
static enum restore_action on_failure(const struct replica *replica,
	uint64_t height, enum err err, struct view bytes)
{
	if (is_unchecked(replica, height, err, bytes)) {
		if (replica->config.genesis->max_faulty > 0 || err == ERR_ROLE)
			return RESTORE_TRUNCATE;
		if (!is_own(replica, bytes))
			return RESTORE_DISCARD;
	}
	return err == ERR_DAMAGED || err == ERR_SIGNATURE ? RESTORE_REPAIR
							  : RESTORE_BAD_BLOCK;
}

struct restore_verdict replica_restore_block(struct replica *replica,
	enum err err, struct view bytes, struct transitions *transitions)
{
	uint64_t height = chain_tip(replica->ledger.chain).height + 1;

	CHECK(height <= replica->config.disk.tip);
	if (err != ERR_OK)
		bytes = view_of(NULL, 0);
	if (err == ERR_OK && is_recent(replica, height))
		err = verify_signatures(replica, bytes);
	if (err == ERR_OK)
		err = execute(replica, bytes, transitions);

	if (err != ERR_OK)
		return verdict(
			on_failure(replica, height, err, bytes), height, err);
	return read_next(replica);
}

bool replica_predates_reset(const struct replica *replica,
	const struct vote_statement *reset, const struct hash *logged)
{
	const struct replica_disk *disk = &replica->config.disk;

	if (reset->height == 0 || disk->must_recover)
		return false;
	return disk->tip < reset->height ||
	       (logged != NULL && !hash_equal(logged, &reset->hash));
}
