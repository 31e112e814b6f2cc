/* node/runner.c -- one round of a chain: finished jobs, messages, timers. */
#include "runner_etcd.h"
#include "runner_verify.h"

#include <stdlib.h>

#include "clock/clock.h"
#include "service/log.h"

static void give_engine(struct runner *runner, struct event event)
{
	struct node_event for_engine = {.type = NODE_ENGINE, .engine = event};
	runner_give(runner, &for_engine);
}

/* Process what other files have for the core. */
static void take_later(struct runner *runner)
{
	uint8_t before[CHECKPOINT_BYTES_MAX];

	for (size_t i = 0; i < runner->later_count; i++)
		give_engine(runner, runner->later[i]);
	runner->later_count = 0;

	for (size_t i = 0; i < runner->certify_count; i++) {
		const struct checkpoint_statement *next = &runner->certify[i];
		struct node_event event = {
			.type = NODE_CERTIFY,
			.statement = next,
			.bytes = runner_signed_before(
				runner, next->height, before),
		};
		runner_give(runner, &event);
	}
	runner->certify_count = 0;
}

/* ---- finished jobs ---- */

static void take_log_jobs(struct runner *runner)
{
	struct log_job *job;
	struct node_event event = {.type = NODE_SAVED};
	while ((job = worker_take(runner->log_writer)) != NULL) {
		if (job->kind == LOG_JOB_SAVE)
			event.task = job->task;
		free(job);
	}
	if (event.task != 0)
		runner_give(runner, &event);
}

/* A snapshot is durable now. If it was fetched, it replaces this node's
 * state. */
static void take_snapshot(struct runner *runner, uint64_t height)
{
	const struct fetch *fetch = &runner->fetch;
	struct block_ref block;
	runner_compact(runner, height);
	take_later(runner);
	if (!runner_fetch_is_done(runner, height, &block))
		return;
	struct node_event event = {
		.type = NODE_FETCHED,
		.task = fetch->task,
		.block = &block,
		.bytes = view_of(fetch->bytes, fetch->total),
	};
	runner_give(runner, &event);
	runner_fetch_stop(runner);
}

static void take_justified(struct runner *runner, struct view certificate)
{
	struct node_event event = {
		.type = NODE_JUSTIFIED,
		.bytes = certificate,
	};
	enum err err = runner_give(runner, &event);
	if (err != ERR_OK)
		log_warn("checkpoint", "the kept attestations: %s",
			err_text(err));
}

static struct index_job *next_indexed(struct runner *runner)
{
	struct index_job *job = runner->indexed_jobs;
	if (job == NULL)
		return worker_take(runner->index_worker);
	runner->indexed_jobs = job->next;
	return job;
}

static void take_index_jobs(struct runner *runner)
{
	struct index_job *job;
	while ((job = next_indexed(runner)) != NULL) {
		if (job->verb == INDEX_SNAPSHOT)
			take_snapshot(runner, job->height);
		else if (job->verb == INDEX_RECEIVED)
			runner->config.on_received(
				runner->config.context, job->token);
		else if (job->verb == INDEX_JUSTIFIED)
			take_justified(runner, view_of(job->bytes, job->size));
		free(job);
	}
}

static void take_nonces(struct runner *runner)
{
	struct search_job found;
	while (runner->miner != NULL && miner_take(runner->miner, &found)) {
		struct node_event event = {
			.type = NODE_MINED,
			.task = found.task,
			.extra = found.extra,
			.nonce = found.nonce,
		};
		runner_give(runner, &event);
	}
}

static void take_etcd_answer(struct runner *runner)
{
	struct etcd_result *result =
		runner->etcd == NULL ? NULL : etcd_take(runner->etcd);
	if (result == NULL)
		return;

	struct node_event event = {
		.type = NODE_ETCD,
		.etcd = &result->answer,
		.blocks = result->blocks,
		.block_count = result->block_count,
	};

	enum err err = runner_give(runner, &event);
	if (err != ERR_OK)
		log_warn("etcd", "a block in etcd is not used yet: %s",
			err_text(err));
	free(result);
}

/* ---- one round ---- */

bool runner_work(struct runner *runner)
{
	struct bus_message message;
	struct verify_job *job;

	take_log_jobs(runner);
	while ((job = verifier_take(&runner->verifier)) != NULL) {
		runner_on_verified(runner, job);
		runner_take_verified(runner);
	}
	take_index_jobs(runner);
	take_nonces(runner);
	take_etcd_answer(runner);

	size_t taken = 0;
	bool receives = runner->peer_server != NULL &&
			!bus_is_empty(runner->peer_server);
	while (receives && taken < RECEIVE_ROUND && !runner->core.halted) {
		enum err err = bus_receive(runner->peer_server, &message);
		if (err == ERR_TIMEOUT)
			break;
		taken++;
		if (err == ERR_OK)
			runner_receive(runner, &message);
	}

	runner_fetch_work(runner);
	if (clock_monotonic() >= runner->timer_at && !runner->core.halted) {
		runner->timer_at = INT64_MAX;
		runner_give(runner, &(struct node_event){.type = NODE_TIMER});
	}
	return taken == RECEIVE_ROUND;
}

void runner_flush(struct runner *runner)
{
	time_ms time = clock_monotonic();

	take_later(runner);
	if (runner->core.halted)
		return;

	runner_verify_queued(runner);
	runner_take_verified(runner);
	give_engine(runner, (struct event){.type = EVENT_SUBMIT});
	links_flush(runner->links);
	while (runner->core.sign_count > 0 && !runner->core.halted)
		runner_give(runner, &(struct node_event){.type = NODE_SIGN});

	runner_peers_work(runner, time);
	runner_members_work(runner, time);
	runner_rules_work(runner, time);
	runner_distance_work(runner, time);
	runner_crowd_work(runner, time);
	runner_slash_work(runner, time);
	runner_space_work(runner, time);

	take_later(runner);
	if (time >= runner->index_commit_at)
		runner_index(runner,
			index_job_new(INDEX_COMMIT, 0, view_of(NULL, 0)));
}

/* ---- waiting ---- */

size_t runner_sockets(const struct runner *runner,
	struct bus_socket *sockets[RUNNER_SOCKETS_MAX])
{
	size_t count = 0;
	if (runner->peer_server != NULL && !runner->core.halted)
		sockets[count++] = runner->peer_server;
	if (runner->fetch.socket != NULL)
		sockets[count++] = runner->fetch.socket;
	return count;
}

time_ms runner_timeout(const struct runner *runner)
{
	time_ms now = clock_monotonic();
	time_ms at = runner->timer_at;
	if (runner->core.halted)
		return HALTED_MS;
	if (runner->later_count > 0 || runner->certify_count > 0)
		return 0;
	if (runner->index_commit_at < at)
		at = runner->index_commit_at;
	if (node_core_due(&runner->core) < at)
		at = node_core_due(&runner->core);
	time_ms share_due = replica_share_due(runner->replica);
	if (share_due < at)
		at = share_due;
	if (runner_fetch_at(runner) < at)
		at = runner_fetch_at(runner);
	return at <= now ? 0 : at - now;
}
