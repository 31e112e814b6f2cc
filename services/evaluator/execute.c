/* evaluator/execute.c -- execute every final block again, for the state from
 * which the evaluator answers queries.
 */
#include "evaluator.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/format.h"
#include "service/log.h"
#include "operators.h"

void execute_close(struct evaluator *evaluator)
{
	if (evaluator->marking.before != NULL)
		replay_close(evaluator->marking.before);
	free(evaluator->marking.before);
	evaluator->marking = (struct marking){0};
	saver_close(&evaluator->saver);
	replay_close(&evaluator->replay);
}

void execute_reset(struct evaluator *evaluator)
{
	execute_close(evaluator);
	enum err err = replay_open(&evaluator->replay, evaluator->genesis,
		evaluator->chain_number);
	CHECK(err == ERR_OK); /* execute_open has used this genesis */
}

enum err execute_load(
	struct evaluator *evaluator, uint64_t name, uint64_t height)
{
	execute_reset(evaluator);
	enum err err = stored_load(&evaluator->replay, &evaluator->saver,
		evaluator->archive, name, height);
	saver_open(&evaluator->saver, evaluator->archive, &evaluator->replay,
		name);
	return err;
}

bool execute_skip(struct evaluator *evaluator, struct chain_tip before)
{
	struct archive *archive = evaluator->archive;
	struct chain_tip after = chain_tip(evaluator->replay.chain);

	saver_open(
		&evaluator->saver, archive, &evaluator->replay, STORED_NEWEST);
	if (!saver_skip(&evaluator->saver)) {
		enum err err =
			execute_load(evaluator, STORED_NEWEST, before.height);
		CHECK(err == ERR_OK);
		return false;
	}

	gaps_add(archive, before, after);
	archive_commit(archive);
	evaluator->saved_height = after.height;
	gaps_check_marks(evaluator);
	return true;
}

static enum err restore(struct evaluator *evaluator, char *why)
{
	enum err err = execute_load(
		evaluator, STORED_NEWEST, archive_height(evaluator->archive));
	if (err == ERR_NETWORK) {
		snprintf(why, WHY_MAX,
			"the data directory belongs to a different network "
			"than the genesis; correct the setting genesis, or use "
			"another directory");
		return err;
	}
	if (err == ERR_VERSION) {
		snprintf(why, WHY_MAX, "the stored state " FORMAT_REFUSAL);
		return err;
	}
	if (err != ERR_OK) {
		bool moved = archive_mark_damaged(evaluator->archive);
		snprintf(why, WHY_MAX, "cannot load the stored state (%s); %s",
			err_name(err),
			moved ? "start the evaluator again to rebuild the "
				"state from the nodes' blocks. " ARCHIVE_KEPT
			      : "rename the data directory and keep it, then "
				"start the evaluator again. It builds a new "
				"directory from the nodes' blocks, and --fill "
				"adds older blocks from a backup");
		return err;
	}

	gaps_check_marks(evaluator);
	evaluator->saved_height = chain_tip(evaluator->replay.chain).height;
	if (evaluator->saved_height == 0)
		return ERR_OK;

	if (evaluator->replay.head.header.chain != evaluator->chain_number) {
		snprintf(why, WHY_MAX,
			"the data directory has the state of another chain; "
			"correct the setting chain, or use another directory");
		return ERR_CHAIN;
	}

	log_info("state", "resuming from height %llu",
		(unsigned long long)evaluator->saved_height);
	return ERR_OK;
}

enum err execute_open(struct evaluator *evaluator, char *why)
{
	evaluator->newest = &evaluator->replay;
	enum err err = replay_open(&evaluator->replay, evaluator->genesis,
		evaluator->chain_number);
	if (err != ERR_OK) {
		snprintf(why, WHY_MAX, "the genesis cannot be used: %s",
			err_text(err));
		return err;
	}

	return restore(evaluator, why);
}

/* Execute a block. Return false after an alarm. */
static bool run(struct evaluator *evaluator, struct replay *replay,
	struct view bytes, struct block_ref *block)
{
	char alarm[REPLAY_ALARM_MAX];
	enum err err = replay_block(replay, bytes, block, alarm);
	if (err == ERR_OK && alarm[0] != '\0')
		log_error("invariant", "%s", alarm);
	if (err == ERR_OK)
		return true;

	log_error(err == ERR_VERSION ? "upgrade" : "alarm",
		"%s. All queries are refused", alarm);
	evaluator->alarm = ERR_ROOT;
	return false;
}

static void archive_op(struct evaluator *evaluator, const struct tx *tx,
	size_t tx_index, size_t op_index, const struct op_receipt *receipt)
{
	const struct op *op = &tx->ops[op_index];

	if (receipt->code != REFUSAL_GRANTED)
		return;
	if (op->kind == OP_REPLACE_KEY)
		operators_add_replacement(evaluator->archive,
			evaluator->replay.state, &evaluator->block_body,
			tx_index, op_index, op);
	else
		flights_add_op(evaluator->archive, &evaluator->replay, tx,
			tx_index, op_index, receipt);
}

/* Archive the prices and the proposals of the block that was just executed. */
static void archive_receipts(struct evaluator *evaluator, struct view bytes)
{
	struct block *body = &evaluator->block_body;
	struct receipt receipt;
	struct tx_view tx;

	CHECK(block_decode(body, bytes) == ERR_OK);
	for (size_t i = 0; i < body->txs_count; i++) {
		CHECK(tx_open(&tx, body->txs[i]) == ERR_OK &&
			receipt_decode(&receipt, body->receipts[i]) == ERR_OK);
		if (receipt.code == REFUSAL_APPROVALS)
			proposals_add(
				evaluator->archive, &tx.body, body->txs[i]);
		for (size_t k = 0; k < receipt.ops_count; k++)
			archive_op(evaluator, &tx.body, i, k, &receipt.ops[k]);
	}

	charges_add_lines(evaluator->archive, evaluator->replay.state,
		&evaluator->replay.transitions, body->txs);
}

/* Archive the block that was just executed. Its changes get the sequence
 * numbers from `first` on. */
static void archive_block(
	struct evaluator *evaluator, struct view bytes, uint64_t first)
{
	const struct replay *replay = &evaluator->replay;

	saver_add_block(&evaluator->saver, bytes);
	archive_receipts(evaluator, bytes);
	for (size_t i = 0;
		i < transitions_stored(&evaluator->replay.transitions); i++) {
		const struct transition *transition =
			transitions_at(&replay->transitions, i);

		archive_put_transition(evaluator->archive, first + i,
			&replay->head.header, transition);
		flights_add_transition(evaluator->archive, replay->state,
			first + i, transition, &evaluator->block_body);
	}

	if (replay->transitions.lost > replay->transitions.more_max)
		log_error("history",
			"block %llu exceeds the limit of changes per block, so "
			"some changes are missing from the history; read them "
			"from the receipts of that block",
			(unsigned long long)replay->head.header.height);
}

bool execute_block(struct evaluator *evaluator, struct view bytes)
{
	struct block_ref block;
	if (!run(evaluator, &evaluator->replay, bytes, &block))
		return false;
	signatures_submit(evaluator, &block);
	evaluator->is_stalled = false;

	archive_block(evaluator, bytes,
		archive_advance(evaluator->archive, block.header.height,
			transitions_stored(&evaluator->replay.transitions)));
	return true;
}

bool execute_missed(
	struct evaluator *evaluator, struct view bytes, uint64_t *sequence)
{
	struct block_ref block;
	if (!run(evaluator, &evaluator->replay, bytes, &block))
		return false;
	signatures_submit(evaluator, &block);

	archive_block(evaluator, bytes, *sequence);
	*sequence += transitions_stored(&evaluator->replay.transitions);
	return true;
}

void execute_newest(struct evaluator *evaluator, struct view bytes)
{
	struct block_ref block;
	(void)run(evaluator, &evaluator->present.replay, bytes, &block);
}

void execute_restored(struct evaluator *evaluator, const struct replay *replay)
{
	if (evaluator->alarm == ERR_OK)
		log_error("alarm",
			"the nodes have replaced final blocks, up to block "
			"%llu, with different blocks that a quorum has signed. "
			"All queries are refused. If the nodes were restored "
			"from a backup, or reset by the "
			"authority, " ARCHIVE_RESTART
			". Otherwise, stop all landings: the nodes are "
			"Byzantine, and the data of this evaluator is the "
			"evidence",
			(unsigned long long)chain_tip(replay->chain).height);
	evaluator->alarm = ERR_RESTORED;
}

void execute_follow(struct perch *client, const struct replay *replay)
{
	struct chain_tip tip = chain_tip(replay->chain);
	struct perch_hash hash;
	memcpy(&hash, &tip.hash, sizeof(hash));
	enum perch_err err =
		perch_follow_after(client, tip.height, &hash, tip.time);
	CHECK(err == PERCH_OK);
}

void execute_save(struct evaluator *evaluator, bool last)
{
	const struct replay *replay = &evaluator->replay;
	uint64_t height = chain_tip(replay->chain).height;
	uint64_t since = height - evaluator->saved_height;
	bool is_due = last || since >= SAVE_BLOCKS ||
		      archive_is_due(evaluator->archive);

	if (!signatures_wait(evaluator) ||
		(!is_due && archive_is_committing(evaluator->archive)))
		return;

	/* saver_finish deletes a snapshot that the last commit has replaced. */
	archive_wait(evaluator->archive);
	is_due = is_due && since > 0;
	if (is_due)
		saver_begin_if_due(&evaluator->saver);
	(void)saver_step(&evaluator->saver); /* enough for a small state */
	if (!saver_finish(&evaluator->saver) && !is_due)
		return;
	archive_begin_commit(evaluator->archive);
	if (last)
		archive_wait(evaluator->archive);
	evaluator->saved_height = height;
}
