/* node/io/dispatch.c -- carry out the core's outputs, in their order. */
#include "etcd_events.h"
#include "verify.h"

#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "gen/peer.h"
#include "ledger/envelope.h"
#include "service/log.h"
#include "service/memory.h"

/* Find a block to attach to a message, in the replica's memory or in the log. A
 * block from the log, or a header without its body, is copied to room. */
static bool attach(struct io *io, const struct output *output, size_t index,
	uint8_t *room, struct view *out)
{
	uint8_t header[REPLICA_HEADER_MAX];
	size_t size;
	if (!replica_attached(io->replica, output, index, out)) {
		if (block_log_read(io->log, output->blocks_from + index, room,
			    &size) != ERR_OK)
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
static void send_relay(struct io *io, const struct output *output)
{
	struct relay_buffer *buffer = io->relay;
	struct relay relay = {
		.chain = io->config.engine->chain,
		.message = output->message,
		.blocks_count = output->block_count,
	};

	CHECK(output->block_count <= ENGINE_ATTACH_MAX);
	for (size_t i = 0; i < output->block_count; i++) {
		if (!attach(io, output, i, buffer->room[i], &relay.blocks[i]))
			return;
	}

	size_t size = relay_encode(buffer->body, sizeof(buffer->body), &relay);
	CHECK(size > 0);
	links_send(io->links, &output->to, MESSAGE_RELAY,
		view_of(buffer->body, size));
}

static void save(struct io *io, const struct output *output)
{
	worker_submit(
		io->log_writer, log_job_save(output->task, output->message,
					output->blocks, output->block_count));
}

/* ---- storing ---- */

static void keep(
	struct io *io, enum index_kind kind, const struct output *output)
{
	io_index(io, index_job_new(kind, output->height, output->bytes));
}

static void keep_snapshot(struct io *io, const struct output *output)
{
	struct index_job *job =
		index_job_new(INDEX_SNAPSHOT, output->height, output->bytes);
	CHECK(output->block.header_bytes.size <= sizeof(job->header));
	job->header_size = output->block.header_bytes.size;
	memcpy(job->header, output->block.header_bytes.data, job->header_size);
	job->signature = output->block.signature;
	memory_release(output->bytes); /* unused until the next snapshot */
	io_index(io, job);
}

static void keep_certificate(struct io *io, const struct output *output)
{
	uint8_t proof[CERTIFIED_BYTES_MAX];
	size_t size;

	if (output->bytes.size == 0)
		return; /* too few voters have signed */

	/* Store the certificate of a member change together with its block.
	 * With both, a client that has the earlier members can verify the new
	 * ones. */
	if (output->ok && io_add_block(io, output->height, output->bytes, proof,
				  &size) == ERR_OK)
		io_keep_change(io, output->height, view_of(proof, size));
	keep(io, INDEX_CERTIFICATE, output);

	/* If blocks are mined, a block is final only with its certificate, so
	 * write the certificate to disk at once. */
	if (io->config.engine->mines)
		io_index(io, index_job_new(INDEX_COMMIT, 0, view_of(NULL, 0)));

	if (output->height > io->certified_height)
		io->certified_height = output->height;
}

static void keep_evidence(struct io *io, const struct output *output)
{
	const struct peer *peer = links_find(io->links, &output->to);
	struct index_job *job =
		index_job_new(INDEX_EVIDENCE, output->height, output->bytes);
	job->key = output->to;
	io_index(io, job);
	io_slash(io, output);
	log_error("finality",
		"%s signed two blocks at height %llu; the evidence is kept. "
		"Its key must be taken out of the network",
		peer == NULL ? "a node" : peer->name,
		(unsigned long long)output->height);
}

static void store(struct io *io, const struct output *output)
{
	if (output->type == OUTPUT_SNAPSHOT)
		keep_snapshot(io, output);
	else if (output->type == OUTPUT_JUSTIFIED)
		keep(io, INDEX_JUSTIFIED, output);
	else if (io->config.engine->mines)
		keep(io, INDEX_SIGNED, output);
}

/* ---- messages and reports ---- */

static void log_fault(struct io *io, const struct output *output)
{
	char hash[2 * HASH_SIZE + 1];
	const struct peer *peer = links_find(io->links, &output->to);
	const char *name = peer == NULL ? "an unknown node" : peer->name;

	hex_encode(hash, view_of(output->hash.bytes, HASH_SIZE));
	if (output->fault == ENGINE_FAULT_ETCD)
		io_etcd_contradicted(io, output);
	else if (output->fault == ENGINE_FAULT_RESTORED)
		log_error("store",
			"%s is a backup up to block %llu, but the other nodes "
			"have later blocks. A single node needs no backup: "
			"stop it, delete that directory, and start it again. "
			"Then it recovers",
			io->config.directory,
			(unsigned long long)output->height);
	else if (io->config.engine->mines)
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

static void ask_signature(struct io *io, const struct output *output)
{
	struct precommit_query query = {
		.chain = io->config.engine->chain,
		.height = output->height,
	};
	uint8_t body[PRECOMMIT_QUERY_BYTES_MAX];
	size_t size = precommit_query_encode(body, sizeof(body), &query);
	CHECK(size > 0);
	links_send(io->links, &output->to, MESSAGE_PRECOMMIT_QUERY,
		view_of(body, size));
}

static void send(struct io *io, const struct output *output)
{
	struct links *links = io->links;

	/* `bft` asks the members in turn. If most of its requests were dropped,
	 * a learner would never catch up. `pow` asks only members that it is
	 * connected to (receive.c). */
	if (links->learner && !io->config.engine->mines)
		links_keep(links, &output->to, clock_monotonic());

	if (output->type == OUTPUT_SEND)
		send_relay(io, output);
	else if (output->type == OUTPUT_FORWARD)
		links_forward(links, io->config.engine->chain, &output->to,
			output->bytes);
	else if (output->type == OUTPUT_PRECOMMIT_QUERY)
		ask_signature(io, output);
	else
		links_send(links, &output->to,
			output->type == OUTPUT_PRECOMMIT ? MESSAGE_PRECOMMIT
							 : MESSAGE_PREVOTE,
			output->bytes);
}

static void on_recovered(struct io *io, uint64_t height)
{
	worker_submit(io->log_writer, log_job_new(LOG_JOB_RECOVERED, 0));
	log_info("store",
		"this node has recovered with block %llu and takes part again",
		(unsigned long long)height);
}

/* A fetched state takes over. The log writer runs its jobs in order, so it
 * empties the log before the writes that follow. */
static void on_reset(struct io *io, uint64_t height)
{
	worker_submit(io->log_writer, log_job_new(LOG_JOB_RESET, height));
	io->handled_final = height;
	io->members_changed = true;
	log_info("snapshot", "the state is now that of height %llu",
		(unsigned long long)height);
}

static void log_rollback(struct io *io, const struct output *output)
{
	const struct peer *peer = links_find(io->links, &output->to);
	log_error("store",
		"%s was rolled back: %s has a signature of this node for block "
		"%llu, which is not there. This node begins again and "
		"recovers. If its key is in use on another machine, too, stop "
		"that one",
		io->config.directory,
		peer == NULL ? "another node" : peer->name,
		(unsigned long long)output->height);
}

/* Do what other files of the node need to know, too. */
static void report(struct io *io, const struct output *output)
{
	if (output->type == OUTPUT_FINAL)
		io_finalise(io, output);
	else if (output->type == OUTPUT_CERTIFIED)
		keep_certificate(io, output);
	else if (output->type == OUTPUT_EVIDENCE)
		keep_evidence(io, output);
	else if (output->type == OUTPUT_MEMBERS)
		io->members_changed = true;
	else if (output->type == OUTPUT_REPLAY)
		/* The process restarts, and replays the log. */
		worker_submit(io->log_writer,
			log_job_new(LOG_JOB_TRUNCATE_ACKED, output->height));
	io->config.on_output(io->config.context, output);
}

static void carry_out(struct io *io, const struct output *output)
{
	switch (output->type) {
	case OUTPUT_SEND:
	case OUTPUT_FORWARD:
	case OUTPUT_PRECOMMIT:
	case OUTPUT_PRECOMMIT_QUERY:
	case OUTPUT_PREVOTE:
		send(io, output);
		return;
	case OUTPUT_SAVE:
		save(io, output);
		return;
	case OUTPUT_TRUNCATE:
		worker_submit(io->log_writer,
			log_job_new(LOG_JOB_TRUNCATE, output->height));
		return;
	case OUTPUT_VERIFY:
		io_verify_save(io, output);
		return;
	case OUTPUT_TIMER:
		io->timer_at = output->at;
		return;
	case OUTPUT_FETCH:
		io_fetch_start(io, output);
		return;
	case OUTPUT_RESET:
		on_reset(io, output->height);
		return;
	case OUTPUT_MINE:
		io_mine_update(io, output);
		return;
	case OUTPUT_ETCD:
		etcd_ask(io->etcd, &output->etcd, output->bytes);
		return;
	case OUTPUT_RECOVERED:
		on_recovered(io, output->height);
		return;
	case OUTPUT_FAULT:
		log_fault(io, output);
		return;
	case OUTPUT_ROLLED_BACK:
		log_rollback(io, output);
		return;
	case OUTPUT_CONTRADICTION:
		io_on_contradiction(io, output);
		return;
	case OUTPUT_SNAPSHOT:
	case OUTPUT_JUSTIFIED:
	case OUTPUT_SIGNED:
		store(io, output);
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
		report(io, output);
		return;
	case OUTPUT_SIGN:
		return; /* io_flush lets the core sign */
	}
}

/*~ The core returns a list of outputs, in the order in which they must take
 * effect. This loop carries out the whole list before the core's next step.
 * That is enough for durability, so the loop needs no rule of any engine. For
 * example, a vote may be sent only when it is on disk. So the replica first
 * lists a SAVE of the vote. It lists the message to send only after the core
 * has reported that the SAVE is durable.
 */
void io_dispatch(struct io *io)
{
	const struct outputs *outputs = &io->outputs;
	for (size_t i = 0; i < outputs->count; i++)
		carry_out(io, &outputs->items[i]);
}
