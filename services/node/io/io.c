/* node/io/io.c -- one round of a chain: finished jobs, messages, timers. */
#include "io.h"

#include "etcd_events.h"
#include "verify.h"

#include <stdlib.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"
#include "contradiction.h"

/* Process what other files have for the replica. */
static void take_later(struct io *io)
{
	uint8_t before[PRECOMMIT_BYTES_MAX];

	for (size_t i = 0; i < io->later_count; i++)
		io_step(io, &io->later[i]);
	io->later_count = 0;

	for (size_t i = 0; i < io->certify_count; i++) {
		const struct vote_statement *next = &io->certify[i];
		struct replica_event event = {
			.type = REPLICA_EVENT_CERTIFY,
			.certify.statement = next,
			.certify.signed_before =
				io_signed_before(io, next->height, before),
		};
		io_step(io, &event);
	}
	io->certify_count = 0;
}

/* ---- finished jobs ---- */

static void take_log_jobs(struct io *io)
{
	struct log_job *job;
	struct replica_event event = {.type = REPLICA_EVENT_SAVED};
	while ((job = worker_take(io->log_writer)) != NULL) {
		if (job->task != 0)
			event.saved.task = job->task;
		io->pending_resets -= job->cut == block_log_reset;
		if (job->prefix != NULL)
			io_backfill_on_prepended(io);
		free(job);
	}
	if (event.saved.task != 0)
		io_step(io, &event);
}

static void take_justified(struct io *io, struct view certificate)
{
	struct replica_event event = {
		.type = REPLICA_EVENT_JUSTIFIED,
		.certificate = certificate,
	};
	enum err err = io_step(io, &event);
	if (err != ERR_OK)
		log_warn("finality",
			"ignoring the prevotes that were stored before the "
			"restart: %s",
			err_text(err));
}

static struct index_job *next_indexed(struct io *io)
{
	struct index_job *job = io->indexed_jobs;
	if (job == NULL)
		return worker_take(io->index_worker);
	io->indexed_jobs = job->next;
	return job;
}

static void take_index_jobs(struct io *io)
{
	struct index_job *job;
	while ((job = next_indexed(io)) != NULL) {
		if (job->command == INDEX_RECEIVED)
			io->config.on_received(io->config.context, job->token);
		else if (job->command == INDEX_JUSTIFIED)
			take_justified(io, view_of(job->bytes, job->size));
		else if (job->command == INDEX_OLD)
			io_backfill_on_indexed(io, job->height);
		free(job);
	}
}

static void take_nonces(struct io *io)
{
	struct search_job found;
	while (io->miner != NULL && miner_take(io->miner, &found)) {
		struct replica_event event = {
			.type = REPLICA_EVENT_MINED,
			.mined.task = found.task,
			.mined.extra = found.extra,
			.mined.nonce = found.nonce,
		};
		enum err err = io_step(io, &event);
		CHECK(err == ERR_OK); /* the miner has checked the target */
	}
}

static void take_etcd_answer(struct io *io)
{
	struct etcd_result *result =
		io->etcd == NULL ? NULL : etcd_take(io->etcd);
	if (result == NULL)
		return;

	struct replica_event event = {
		.type = REPLICA_EVENT_ETCD,
		.etcd.answer = &result->answer,
		.etcd.blocks = result->blocks,
		.etcd.block_count = result->block_count,
	};

	enum err err = io_step(io, &event);
	if (err != ERR_OK)
		log_warn("etcd", "cannot apply a block from etcd yet: %s",
			err_text(err));
	free(result);
}

/* ---- one round ---- */

bool io_work(struct io *io)
{
	struct bus_message message;
	struct verify_job *job;

	take_log_jobs(io);
	while ((job = verifier_take(&io->verifier)) != NULL) {
		io_on_verified(io, job);
		io_take_verified(io);
	}
	take_index_jobs(io);
	io_take_snapshot_jobs(io);
	take_nonces(io);
	take_etcd_answer(io);

	size_t taken = 0;
	bool receives =
		io->peer_server != NULL && !bus_is_empty(io->peer_server);
	while (receives && taken < RECEIVE_ROUND &&
		!replica_is_halted(io->replica)) {
		enum err err = bus_receive(io->peer_server, &message);
		if (err == ERR_TIMEOUT)
			break;
		taken++;
		if (err == ERR_OK)
			io_receive(io, &message);
	}

	io_fetch_work(io);
	if (clock_monotonic() >= io->timer_at &&
		!replica_is_halted(io->replica)) {
		io->timer_at = INT64_MAX;
		io_step(io,
			&(struct replica_event){.type = REPLICA_EVENT_TIMER});
	}
	return taken == RECEIVE_ROUND;
}

/* After a contradiction, keep sending the evidence to the members.
 *
 * The nodes with the other block need a quorum's signatures under this node's
 * block, or they would go on without an alarm. Once is not enough: a peer keeps
 * the second signature of a double signer only if it already has another node's
 * signature under that block (replica/certify.c). */
static void send_evidence(struct io *io, time_ms now)
{
	enum { EVIDENCE_MS = 2000 };
	struct links *links = io->links;

	links->recovers = true; /* so that the peers count this node as down */
	links_work(links, now);
	if (now < io->evidence_at)
		return;

	io->evidence_at = now + EVIDENCE_MS;
	for (size_t i = 0; i < links->count; i++) {
		if (links->items[i]->reached)
			io_on_query(
				io, &links->items[i]->key, io->contradiction);
	}
}

void io_flush(struct io *io)
{
	time_ms time = clock_monotonic();

	take_later(io);
	if (io->contradiction != 0)
		send_evidence(io, time);
	if (replica_is_halted(io->replica))
		return;

	io_verify_queued(io);
	io_take_verified(io);
	io_step(io, &(struct replica_event){.type = REPLICA_EVENT_FLUSH});
	links_flush(io->links);
	io_sign(io);

	io_peers_work(io, time);
	io_members_work(io, time);
	io_protocol_work(io, time);
	io_distance_work(io, time);
	io_replay_cache_work(io, time);
	io_limits_work(io, time);
	io_slash_work(io, time);
	io_signers_work(io, time);
	io_space_work(io, time);
	io_scrub_work(io, time);
	io_backfill_work(io, time);
	io_ancestors_work(io, time);
	io_slice_work(io);

	take_later(io);
	if (time >= io->index_commit_at)
		io_index(io, index_job_new(INDEX_COMMIT, 0, view_of(NULL, 0)));
}

/* ---- waiting ---- */

size_t io_sockets(
	const struct io *io, struct bus_socket *sockets[IO_SOCKETS_MAX])
{
	size_t count = 0;
	if (io->peer_server != NULL && !replica_is_halted(io->replica))
		sockets[count++] = io->peer_server;
	if (io_fetch_socket(io) != NULL)
		sockets[count++] = io_fetch_socket(io);
	if (replica_is_halted(io->replica))
		return count;
	if (io->backfill.call.is_open)
		sockets[count++] = io->backfill.call.socket;
	if (io->ancestors.call.is_open)
		sockets[count++] = io->ancestors.call.socket;
	return count;
}

bool io_is_idle(const struct io *io)
{
	struct replica *replica = io->replica;
	struct replica_head final;

	replica_final_head(replica, &final);
	return tx_queue_count(io->unverified) == 0 &&
	       io->txs_at_verifier == 0 &&
	       mempool_count(replica_mempool(replica)) == 0 &&
	       final.tip.height >= chain_tip(replica_chain(replica)).height;
}

time_ms io_timeout(const struct io *io)
{
	time_ms now = clock_monotonic();
	time_ms at = io->timer_at;
	if (replica_is_halted(io->replica))
		return HALTED_MS;
	if (io->later_count > 0 || io->certify_count > 0)
		return 0;
	if (io->index_commit_at < at)
		at = io->index_commit_at;
	if (replica_due(io->replica) < at)
		at = replica_due(io->replica);
	time_ms block_due = replica_block_due(io->replica);
	if (block_due < at)
		at = block_due;
	if (io_fetch_at(io) < at)
		at = io_fetch_at(io);
	if (io_scrub_at(io) < at)
		at = io_scrub_at(io);
	if (call_due(&io->backfill.call) < at)
		at = call_due(&io->backfill.call);
	if (call_due(&io->ancestors.call) < at)
		at = call_due(&io->ancestors.call);
	if (io_slice_at(io) < at)
		at = io_slice_at(io);
	return at <= now ? 0 : at - now;
}
