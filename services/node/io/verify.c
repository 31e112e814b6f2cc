/* node/io/verify.c -- verify the signatures of transactions and blocks.
 *
 * One or two signatures are verified in the main thread, more by the worker
 * threads. A block's transactions are not verified again if that was done when
 * they entered the mempool, nor is the proposer's signature if the replica
 * verified it when the block arrived.
 */
#include "verify.h"

#include <stdlib.h>

#include "base/check.h"
#include "contract/keys.h"

enum {
	/* Maximum of transactions at the verifier, which also verifies blocks,
	 * and in one of its jobs. */
	TXS_AT_VERIFIER_MAX = 128,
	TXS_IN_JOB_MAX = 32,
};

/* Verify a few signatures here, and more in the worker threads. */
static void start_job(struct io *io, struct verify_job *job)
{
	struct verify_job **end = &io->verified_jobs;
	if (verify_job_signatures(job) > INLINE_MAX ||
		verifier_load(&io->verifier) > 0) {
		verifier_submit(&io->verifier, job);
		return;
	}
	verify_job_run(job);
	while (*end != NULL)
		end = &(*end)->next;
	*end = job;
}

/* Add a block's transaction to the job. If its seal was verified before,
 * mark it as valid. */
static enum err add_tx(struct io *io, struct verify_job *job, struct view tx)
{
	enum err err = verify_job_add_tx(job, tx, 0, false);
	if (err != ERR_OK)
		return err;
	struct verify_item *item = &job->items[job->count - 1];
	item->valid = verified_has(io->verified, &item->seal);
	return ERR_OK;
}

/* Add the proposer's signature to the job. A signature that was verified before
 * is added too, marked as valid: its item names the block to remove if one of
 * the transactions after it is invalid. */
static enum err add_header(
	struct verify_job *job, const struct engine_block *block)
{
	enum err err = verify_job_add_block(job, &block->ref);
	if (err != ERR_OK)
		return err;
	job->items[job->count - 1].valid = block->is_verified;
	return ERR_OK;
}

enum err io_queue_tx(struct io *io, const struct share *client,
	struct view bytes, uint64_t token)
{
	struct tx_view tx;
	enum err err = tx_open(&tx, bytes);
	if (err != ERR_OK)
		return err;

	struct share share =
		client != NULL ? *client
			       : state_share(io_ledger(io), &tx.body.wallet);
	return tx_queue_put(io->unverified, &share, NULL, &tx, token);
}

/* The wallet takes the turn: an honest member has verified its signature. A
 * member that lies about it is soon ignored. */
enum err io_queue_forwarded(
	struct io *io, const struct peer *peer, struct view bytes)
{
	struct tx_view tx;
	if (peer->forged >= PEER_FORGED_MAX)
		return ERR_SIGNATURE;
	enum err err = tx_open(&tx, bytes);
	if (err != ERR_OK)
		return err;
	if (!state_may_send(io_ledger(io), &tx.body.wallet))
		return ERR_ROLE;

	struct share share = state_share(io_ledger(io), &tx.body.wallet);
	return tx_queue_put(io->unverified, &share, &peer->key, &tx, 0);
}

/* Only a few transactions are at the verifier at one time, so that the
 * signatures of a block never wait long behind them. The others wait in a queue
 * in which their senders take turns. */
void io_verify_queued(struct io *io)
{
	while (tx_queue_count(io->unverified) > 0 &&
		io->txs_at_verifier < TXS_AT_VERIFIER_MAX) {
		struct verify_job *job =
			verify_job_new(&io->config.genesis->network, 0);
		tx_queue_take(io->unverified, job, TXS_IN_JOB_MAX);
		for (size_t i = 0; i < job->count; i++)
			job->items[i].valid =
				verified_has(io->verified, &job->items[i].seal);
		io->txs_at_verifier += job->count;
		start_job(io, job);
	}
}

enum err io_submit(struct io *io, const struct share *client, struct view tx,
	uint64_t token)
{
	if (replica_is_halted(io->replica))
		return ERR_BEHIND;
	if (io->space.is_low)
		return ERR_DISK;
	return io_queue_tx(io, client, tx, token);
}

/* Give the job to the worker threads, and return the next one of this save. */
static struct verify_job *next_job(struct io *io, struct verify_job *job)
{
	struct verify_job *next = verify_job_new(&job->network, job->task);
	verifier_submit(&io->verifier, job);
	return next;
}

/* Add a block's signatures to the job. False if a transaction does not
 * decode. */
static bool add_block(struct io *io, struct verify_job **job,
	const struct engine_block *block)
{
	struct block *body = malloc(sizeof(*body));
	CHECK(body != NULL);

	enum err err = add_header(*job, block);
	if (err == ERR_FULL) {
		*job = next_job(io, *job);
		err = add_header(*job, block);
	}

	if (err == ERR_OK)
		err = block_decode(body, block->ref.bytes);
	for (size_t i = 0; err == ERR_OK && i < body->txs_count; i++) {
		struct view tx = body->txs[i];
		err = add_tx(io, *job, tx);
		if (err != ERR_FULL)
			continue;
		*job = next_job(io, *job);
		err = add_tx(io, *job, tx);
	}

	free(body);
	return err == ERR_OK;
}

void io_verify_save(struct io *io, const struct replica_effect *effect)
{
	struct verify_job *job =
		verify_job_new(&io->config.genesis->network, effect->task);
	/* Ignore a block that does not decode: the replica refuses it. */
	for (size_t i = 0; i < effect->block_count; i++) {
		if (!add_block(io, &job, &effect->blocks[i]))
			break;
	}
	job->is_last = true;
	start_job(io, job);
}
