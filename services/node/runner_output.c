/* node/runner_output.c -- carry out the core's outputs, in their order. */
#include "runner_etcd.h"
#include "runner_verify.h"

#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "gen/peer.h"
#include "ledger/envelope.h"
#include "service/log.h"
#include "service/memory.h"

/* Find a block to attach to a message, in the replica's memory or in the log. A
 * block from the log, or a header without its body, is copied to room. */
static bool attach(struct runner *runner, const struct output *output,
	size_t index, uint8_t *room, struct view *out)
{
	uint8_t header[REPLICA_HEADER_MAX];
	size_t size;
	if (!replica_attached(runner->replica, output, index, out)) {
		if (block_log_read(runner->log, output->blocks_from + index,
			    room, &size) != ERR_OK)
			return false;
		*out = view_of(room, size);
	}
	if (output->headers) {
		size = replica_header_only(header, *out);
		memcpy(room, header, size);
		*out = view_of(room, size);
	}
	return true;
}

/* Send an engine's message to one member. If a block to attach is no longer
 * stored, nothing is sent: the engine gets no answer and retries. */
static void send_relay(struct runner *runner, const struct output *output)
{
	struct relay_buffer *buffer = runner->relay;
	struct relay relay = {
		.chain = runner->config.engine->chain,
		.message = output->message,
		.blocks_count = output->block_count,
	};

	CHECK(output->block_count <= ENGINE_ATTACH_MAX);
	for (size_t i = 0; i < output->block_count; i++) {
		if (!attach(runner, output, i, buffer->room[i],
			    &relay.blocks[i]))
			return;
	}

	size_t size = relay_encode(buffer->body, sizeof(buffer->body), &relay);
	CHECK(size > 0);
	links_send(runner->links, &output->to, MESSAGE_RELAY,
		view_of(buffer->body, size));
}

static void save(struct runner *runner, const struct output *output)
{
	worker_give(runner->log_writer,
		log_job_save(output->task, output->message, output->blocks,
			output->block_count));
}

/* ---- storing ---- */

static void keep(struct runner *runner, enum index_kind kind,
	const struct output *output)
{
	runner_index(
		runner, index_job_new(kind, output->height, output->bytes));
}

static void keep_snapshot(struct runner *runner, const struct output *output)
{
	struct index_job *job =
		index_job_new(INDEX_SNAPSHOT, output->height, output->bytes);
	CHECK(output->block.header_bytes.size <= sizeof(job->header));
	job->header_size = output->block.header_bytes.size;
	memcpy(job->header, output->block.header_bytes.data, job->header_size);
	job->signature = output->block.signature;
	memory_release(output->bytes); /* unused until the next snapshot */
	runner_index(runner, job);
}

static void keep_certificate(struct runner *runner, const struct output *output)
{
	uint8_t proof[CERTIFIED_BYTES_MAX];
	size_t size;

	if (output->bytes.size == 0)
		return; /* too few voters have signed */

	/* Store the certificate of a member change together with its block.
	 * With both, a client that has the earlier members can verify the new
	 * ones. */
	if (output->ok && runner_add_block(runner, output->height,
				  output->bytes, proof, &size) == ERR_OK)
		runner_keep_change(
			runner, output->height, view_of(proof, size));
	keep(runner, INDEX_CERTIFICATE, output);

	/* If blocks are mined, a block is final only with its certificate, so
	 * write the certificate to disk at once. */
	if (runner->config.engine->mines)
		runner_index(runner,
			index_job_new(INDEX_COMMIT, 0, view_of(NULL, 0)));

	if (output->height > runner->certified_height)
		runner->certified_height = output->height;
}

static void keep_evidence(struct runner *runner, const struct output *output)
{
	const struct peer *peer = links_find(runner->links, &output->to);
	struct index_job *job =
		index_job_new(INDEX_EVIDENCE, output->height, output->bytes);
	job->key = output->to;
	runner_index(runner, job);
	runner_slash(runner, output);
	log_error("checkpoint",
		"%s signed two blocks at height %llu; the evidence is kept. "
		"Its key must be taken out of the network",
		peer == NULL ? "a node" : peer->name,
		(unsigned long long)output->height);
}

static void store(struct runner *runner, const struct output *output)
{
	if (output->type == OUTPUT_SNAPSHOT)
		keep_snapshot(runner, output);
	else if (output->type == OUTPUT_JUSTIFIED)
		keep(runner, INDEX_JUSTIFIED, output);
	else if (runner->config.engine->mines)
		keep(runner, INDEX_SIGNED, output);
}

/* ---- messages and reports ---- */

static void log_fault(struct runner *runner, const struct output *output)
{
	char hash[2 * HASH_SIZE + 1];
	const struct peer *peer = links_find(runner->links, &output->to);
	const char *name = peer == NULL ? "an unknown node" : peer->name;

	hex_encode(hash, view_of(output->hash.bytes, HASH_SIZE));
	if (output->fault == ENGINE_FAULT_ETCD)
		runner_etcd_contradicted(runner, output);
	else if (output->fault == ENGINE_FAULT_RESTORED)
		log_error("store",
			"%s is a backup up to block %llu, but the other nodes "
			"have later blocks. A single node needs no backup: "
			"stop it, delete that directory, and start it again. "
			"Then it recovers",
			runner->config.directory,
			(unsigned long long)output->height);
	else if (runner->config.engine->mines)
		log_warn("peer", "%s: %s (%s): height %llu, block %.16s", name,
			engine_fault_text(output->fault),
			engine_fault_name(output->fault),
			(unsigned long long)output->height, hash);
	else if (output->fault == ENGINE_FAULT_CENSORSHIP)
		log_error("leader",
			"%s leaves out the transaction %.16s. All members have "
			"it now; if it stays out, they elect another leader",
			name, hash);
	else
		log_error("leader",
			"%s gave an invalid block at height %llu. It is "
			"refused, and another leader is supported. Look at "
			"the machine and the release of %s",
			name, (unsigned long long)output->height, name);
}

static void ask_signature(struct runner *runner, const struct output *output)
{
	struct checkpoint_query query = {
		.chain = runner->config.engine->chain,
		.height = output->height,
	};
	uint8_t body[CHECKPOINT_QUERY_BYTES_MAX];
	size_t size = checkpoint_query_encode(body, sizeof(body), &query);
	CHECK(size > 0);
	links_send(runner->links, &output->to, MESSAGE_CHECKPOINT_QUERY,
		view_of(body, size));
}

static void send(struct runner *runner, const struct output *output)
{
	struct links *links = runner->links;

	/* `bft` asks the members in turn. If most of its requests were dropped,
	 * a stand-by would never catch up. `pow` asks only members that it is
	 * connected to (runner_receive.c). */
	if (links->standby && !runner->config.engine->mines)
		links_keep(links, &output->to, clock_monotonic());

	if (output->type == OUTPUT_SEND)
		send_relay(runner, output);
	else if (output->type == OUTPUT_FORWARD)
		links_forward(links, runner->config.engine->chain, &output->to,
			output->bytes);
	else if (output->type == OUTPUT_CHECKPOINT_QUERY)
		ask_signature(runner, output);
	else
		links_send(links, &output->to,
			output->type == OUTPUT_CHECKPOINT ? MESSAGE_CHECKPOINT
							  : MESSAGE_ATTESTATION,
			output->bytes);
}

static void on_recovered(struct runner *runner, uint64_t height)
{
	worker_give(runner->log_writer, log_job_new(LOG_JOB_RECOVERED, 0));
	log_info("store",
		"this node has recovered with block %llu and takes part again",
		(unsigned long long)height);
}

/* A fetched state takes over. The log writer runs its jobs in order, so it
 * empties the log before the writes that follow. */
static void on_reset(struct runner *runner, uint64_t height)
{
	worker_give(runner->log_writer, log_job_new(LOG_JOB_RESET, height));
	runner->handled_final = height;
	runner->members_changed = true;
	log_info("snapshot", "the state is now that of height %llu",
		(unsigned long long)height);
}

static void log_rollback(struct runner *runner, const struct output *output)
{
	const struct peer *peer = links_find(runner->links, &output->to);
	log_error("store",
		"%s was rolled back: %s has a signature of this node for block "
		"%llu, which is not there. This node begins again and "
		"recovers. If its key is in use on another machine, too, stop "
		"that one",
		runner->config.directory,
		peer == NULL ? "another node" : peer->name,
		(unsigned long long)output->height);
}

/* Do what other files of the node need to know, too. */
static void report(struct runner *runner, const struct output *output)
{
	if (output->type == OUTPUT_FINAL)
		runner_finalise(runner, output);
	else if (output->type == OUTPUT_CERTIFIED)
		keep_certificate(runner, output);
	else if (output->type == OUTPUT_EVIDENCE)
		keep_evidence(runner, output);
	else if (output->type == OUTPUT_MEMBERS)
		runner->members_changed = true;
	else if (output->type == OUTPUT_REPLAY)
		/* The process restarts, and replays the log. */
		worker_give(runner->log_writer,
			log_job_new(LOG_JOB_TRUNCATE_ACKED, output->height));
	runner->config.on_output(runner->config.context, output);
}

static void carry_out(struct runner *runner, const struct output *output)
{
	switch (output->type) {
	case OUTPUT_SEND:
	case OUTPUT_FORWARD:
	case OUTPUT_CHECKPOINT:
	case OUTPUT_CHECKPOINT_QUERY:
	case OUTPUT_ATTESTATION:
		send(runner, output);
		return;
	case OUTPUT_SAVE:
		save(runner, output);
		return;
	case OUTPUT_UNSAVE:
		worker_give(runner->log_writer,
			log_job_new(LOG_JOB_TRUNCATE, output->height));
		return;
	case OUTPUT_VERIFY:
		runner_verify_save(runner, output);
		return;
	case OUTPUT_TIMER:
		runner->timer_at = output->at;
		return;
	case OUTPUT_FETCH:
		runner_fetch_start(runner, output);
		return;
	case OUTPUT_RESET:
		on_reset(runner, output->height);
		return;
	case OUTPUT_MINE:
		runner_mine_update(runner, output);
		return;
	case OUTPUT_ETCD:
		etcd_ask(runner->etcd, &output->etcd, output->bytes);
		return;
	case OUTPUT_RECOVERED:
		on_recovered(runner, output->height);
		return;
	case OUTPUT_FAULT:
		log_fault(runner, output);
		return;
	case OUTPUT_ROLLED_BACK:
		log_rollback(runner, output);
		return;
	case OUTPUT_CONTRADICTION:
		runner_on_contradiction(runner, output);
		return;
	case OUTPUT_SNAPSHOT:
	case OUTPUT_JUSTIFIED:
	case OUTPUT_SIGNED:
		store(runner, output);
		return;
	case OUTPUT_FINAL:
	case OUTPUT_CERTIFIED:
	case OUTPUT_EVIDENCE:
	case OUTPUT_MEMBERS:
	case OUTPUT_REPLAY:
	case OUTPUT_HALT:
	case OUTPUT_NEW_TIP:
	case OUTPUT_REVERTED:
	case OUTPUT_READ_DONE:
		report(runner, output);
		return;
	case OUTPUT_SIGN:
		return; /* runner_flush lets the core sign */
	}
}

/*~ The core returns a list of outputs, in the order in which they must take
 * effect. This loop carries out the whole list before the core's next step.
 * That is enough for durability, so the loop needs no rule of any engine. For
 * example, a vote may be sent only when it is on disk. So the replica first
 * lists a SAVE of the vote. It lists the message to send only after the core
 * has reported that the SAVE is durable.
 */
void runner_carry_out(struct runner *runner)
{
	const struct outputs *outputs = &runner->outputs;
	for (size_t i = 0; i < outputs->count; i++)
		carry_out(runner, &outputs->items[i]);
}
