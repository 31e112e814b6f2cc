/* node/io/dispatch.c -- dispatch the replica's effects, in their order. */
#include "etcd_events.h"
#include "verify.h"

#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "gen/peer.h"
#include "ledger/envelope.h"
#include "service/log.h"
#include "contradiction.h"

/* Find a block to attach to a message, in the replica's memory or in the log. A
 * block from the log, or a header without its body, is copied to room. */
static bool attach(struct io *io, const struct replica_effect *effect,
	size_t index, uint8_t *room, struct view *out)
{
	uint8_t header[REPLICA_HEADER_MAX];
	size_t size;
	if (!replica_attached(io->replica, effect, index, out)) {
		if (block_log_read(io->log, effect->blocks_from + index, room,
			    &size) != ERR_OK)
			return false;
		*out = view_of(room, size);
	}
	if (effect->headers) {
		size = replica_header_only(header, *out);
		memcpy(room, header, size);
		*out = view_of(room, size);
	}
	return true;
}

/* Send an engine's message to one member. If a block to attach is no longer
 * stored, nothing is sent: the engine gets no answer and retries. Blocks
 * beyond ENGINE_ATTACH_BYTES_MAX are left out. */
static void send_relay(struct io *io, const struct replica_effect *effect)
{
	struct relay_buffer *buffer = io->relay;
	struct relay relay = {
		.chain = io->config.engine->chain,
		.message = effect->message,
	};
	size_t bytes = 0;

	CHECK(effect->block_count <= ENGINE_ATTACH_MAX);
	for (size_t i = 0; i < effect->block_count; i++) {
		if (!attach(io, effect, i, buffer->room[i], &relay.blocks[i]))
			return;
		bytes += relay.blocks[i].size;
		if (bytes > ENGINE_ATTACH_BYTES_MAX)
			break;
		relay.blocks_count++;
	}

	size_t size = relay_encode(buffer->body, sizeof(buffer->body), &relay);
	CHECK(size > 0);
	links_send(io->links, &effect->to, MESSAGE_RELAY,
		view_of(buffer->body, size));
}

static void save(struct io *io, const struct replica_effect *effect)
{
	worker_submit(
		io->log_writer, log_job_save(effect->task, effect->message,
					effect->blocks, effect->block_count));
}

/* ---- storing ---- */

static void keep(struct io *io, enum index_kind kind,
	const struct replica_effect *effect)
{
	io_index(io, index_job_new(kind, effect->height, effect->bytes));
}

/* A certificate that was gathered for an old block evicts no newer one. */
static void keep_in_memory(struct io *io, const struct replica_effect *effect)
{
	struct newest_certificate *kept =
		&io->certificates[effect->height % NEWEST_CERTIFICATES];

	if (effect->height < kept->height)
		return;
	CHECK(effect->bytes.size <= sizeof(kept->bytes));
	kept->height = effect->height;
	kept->size = effect->bytes.size;
	memcpy(kept->bytes, effect->bytes.data, kept->size);
}

static void keep_certificate(struct io *io, const struct replica_effect *effect)
{
	uint8_t proof[CERTIFIED_BYTES_MAX];
	size_t size;

	if (effect->bytes.size == 0 || effect->err != ERR_OK)
		return; /* too few voters have signed */

	/* Store the certificate of a member change together with its block.
	 * With both, a client that has the earlier members can verify the new
	 * ones. */
	if (effect->ok && io_add_block(io, effect->height, effect->bytes, proof,
				  &size) == ERR_OK)
		io_keep_change(io, effect->height, view_of(proof, size));
	keep(io, INDEX_CERTIFICATE, effect);
	keep_in_memory(io, effect);

	/* If blocks are mined, a block is final only with its certificate, so
	 * write the certificate to disk at once. */
	if (io->config.engine->mines)
		io_index(io, index_job_new(INDEX_COMMIT, 0, view_of(NULL, 0)));

	if (effect->height > io->certified_height)
		io->certified_height = effect->height;
}

static void keep_evidence(struct io *io, const struct replica_effect *effect)
{
	const struct peer *peer = links_find(io->links, &effect->to);
	struct index_job *job =
		index_job_new(INDEX_EVIDENCE, effect->height, effect->bytes);
	job->key = effect->to;
	io_index(io, job);
	io_slash(io, effect);
	log_error("finality",
		"%s signed two blocks at height %llu; the evidence is stored. "
		"If perch-observer --status also reports that node, ask the "
		"authority to remove it: perch-wallet set-node --role none",
		peer == NULL ? "a node" : peer->name,
		(unsigned long long)effect->height);
}

static void store(struct io *io, const struct replica_effect *effect)
{
	if (effect->type == REPLICA_EFFECT_SNAPSHOT)
		io_feeds_store(io);

	if (effect->type == REPLICA_EFFECT_SNAPSHOT_PART)
		io_snapshots_write(io, SOURCE_OWN, effect->height,
			effect->offset, effect->bytes);
	else if (effect->type == REPLICA_EFFECT_SNAPSHOT)
		io_snapshots_command(
			io, SOURCE_OWN, SNAPSHOT_JOB_KEEP, &effect->block);
	else if (effect->type == REPLICA_EFFECT_JUSTIFIED)
		keep(io, INDEX_JUSTIFIED, effect);
	else if (io->config.engine->mines)
		keep(io, INDEX_SIGNED, effect);
}

/* ---- messages and reports ---- */

static void log_fault(struct io *io, const struct replica_effect *effect)
{
	char hash[2 * HASH_SIZE + 1];
	const struct peer *peer = links_find(io->links, &effect->to);
	const char *name = peer == NULL ? "an unknown node" : peer->name;

	hex_encode(hash, view_of(effect->hash.bytes, HASH_SIZE));
	if (effect->fault == ENGINE_FAULT_ETCD)
		io_etcd_contradicted(io, effect);
	else if (effect->fault == ENGINE_FAULT_RESTORED)
		log_error("store",
			"%s is a backup up to block %llu, but the other nodes "
			"have later blocks. A single failed node needs no "
			"backup: stop this node, move that directory aside, "
			"and start the node again. It then recovers from the "
			"other nodes",
			io->config.directory,
			(unsigned long long)effect->height);
	else if (io->config.engine->mines ||
		 effect->fault == ENGINE_FAULT_PREVOTE)
		log_warn("peer", "%s: %s (%s): height %llu, block %.16s", name,
			engine_fault_text(effect->fault),
			engine_fault_name(effect->fault),
			(unsigned long long)effect->height, hash);
	else if (effect->fault == ENGINE_FAULT_CENSORSHIP)
		log_error("leader",
			"%s leaves out the transaction %.16s from its blocks. "
			"All members now have the transaction, and will elect "
			"another leader if it is still not included",
			name, hash);
	else
		log_error("leader",
			"%s proposed an invalid block at height %llu. This "
			"node rejects the block, and supports another leader. "
			"Check the machine and the release of %s",
			name, (unsigned long long)effect->height, name);
}

static void ask_signature(struct io *io, const struct replica_effect *effect)
{
	struct precommit_query query = {
		.chain = io->config.engine->chain,
		.height = effect->height,
	};
	uint8_t body[PRECOMMIT_QUERY_BYTES_MAX];
	size_t size = precommit_query_encode(body, sizeof(body), &query);
	CHECK(size > 0);
	links_send(io->links, &effect->to, MESSAGE_PRECOMMIT_QUERY,
		view_of(body, size));
}

static void send_message(struct io *io, const struct replica_effect *effect)
{
	struct links *links = io->links;

	/* `bft` asks the members in turn. If most of its requests were dropped,
	 * a learner would never catch up. `pow` asks only members that it is
	 * connected to (receive.c). */
	if (links->learner && !io->config.engine->mines)
		links_keep(links, &effect->to, clock_monotonic());

	if (effect->type == REPLICA_EFFECT_SEND)
		send_relay(io, effect);
	else if (effect->type == REPLICA_EFFECT_FORWARD)
		links_forward(links, io->config.engine->chain, &effect->to,
			effect->bytes);
	else if (effect->type == REPLICA_EFFECT_PRECOMMIT_QUERY)
		ask_signature(io, effect);
	else
		links_send(links, &effect->to,
			effect->type == REPLICA_EFFECT_PRECOMMIT
				? MESSAGE_PRECOMMIT
				: MESSAGE_PREVOTE,
			effect->bytes);
}

static void on_recovered(struct io *io, uint64_t height)
{
	worker_submit(io->log_writer, log_job_recovered());
	log_info("store",
		"this node has recovered with block %llu and takes part again",
		(unsigned long long)height);
}

/* A fetched state takes over. The log writer runs its jobs in order, so it
 * empties the log before the writes that follow. */
static void on_reset(struct io *io, uint64_t height)
{
	worker_submit(io->log_writer, log_job_reset(height));
	io->pending_resets++;
	io->handled_final = height;
	feed_index_start(&io->feeds, height + 1);
	io->stored_feeds.first = io->stored_feeds.next; /* drop the old feeds */
	io->members_changed = true;
	log_info("snapshot", "the state is now that of height %llu",
		(unsigned long long)height);
}

static void log_rollback(struct io *io, const struct replica_effect *effect)
{
	const struct peer *peer = links_find(io->links, &effect->to);
	log_error("store",
		"%s was rolled back: %s has this node's signature for block "
		"%llu, but that block is not in the directory. This node "
		"restarts and recovers from the other nodes. If another "
		"machine also uses this node's key, stop the node on that "
		"machine",
		io->config.directory,
		peer == NULL ? "another node" : peer->name,
		(unsigned long long)effect->height);
}

/* Do what other files of the node need to know, too. */
static void report(struct io *io, const struct replica_effect *effect)
{
	if (effect->type == REPLICA_EFFECT_NEW_TIP)
		feed_index_add(&io->feeds, io_ledger(io), &effect->block,
			effect->transitions);
	else if (effect->type == REPLICA_EFFECT_FINAL)
		io_finalise(io, effect);
	else if (effect->type == REPLICA_EFFECT_CERTIFIED)
		keep_certificate(io, effect);
	else if (effect->type == REPLICA_EFFECT_EVIDENCE)
		keep_evidence(io, effect);
	else if (effect->type == REPLICA_EFFECT_MEMBERS)
		io->members_changed = true;
	else if (effect->type == REPLICA_EFFECT_REPLAY)
		/* The process restarts, and replays the log. */
		worker_submit(io->log_writer, log_job_discard(effect->height));

	if (effect->type == REPLICA_EFFECT_FINAL)
		io_feeds_finalise(io, effect->height);
	io->config.on_effect(io->config.context, effect);
}

static void dispatch(struct io *io, const struct replica_effect *effect)
{
	switch (effect->type) {
	case REPLICA_EFFECT_SEND:
	case REPLICA_EFFECT_FORWARD:
	case REPLICA_EFFECT_PRECOMMIT:
	case REPLICA_EFFECT_PRECOMMIT_QUERY:
	case REPLICA_EFFECT_PREVOTE:
		send_message(io, effect);
		return;
	case REPLICA_EFFECT_SAVE:
		save(io, effect);
		return;
	case REPLICA_EFFECT_TRUNCATE:
		worker_submit(io->log_writer, log_job_truncate(effect->height));
		return;
	case REPLICA_EFFECT_VERIFY:
		io_verify_save(io, effect);
		return;
	case REPLICA_EFFECT_TIMER:
		io->timer_at = effect->at;
		return;
	case REPLICA_EFFECT_FETCH:
		io_fetch_start(io, effect);
		return;
	case REPLICA_EFFECT_RESET:
		on_reset(io, effect->height);
		return;
	case REPLICA_EFFECT_MINE:
		io_mine_update(io, effect);
		return;
	case REPLICA_EFFECT_ETCD:
		if (io->etcd != NULL) /* else report.c logs the fix */
			etcd_ask(io->etcd, &effect->etcd, effect->bytes);
		return;
	case REPLICA_EFFECT_RECOVERED:
		on_recovered(io, effect->height);
		return;
	case REPLICA_EFFECT_FAULT:
		log_fault(io, effect);
		return;
	case REPLICA_EFFECT_ROLLED_BACK:
		log_rollback(io, effect);
		return;
	case REPLICA_EFFECT_CONTRADICTION:
		io_on_contradiction(io, effect);
		return;
	case REPLICA_EFFECT_SNAPSHOT_PART:
	case REPLICA_EFFECT_SNAPSHOT:
	case REPLICA_EFFECT_JUSTIFIED:
	case REPLICA_EFFECT_SIGNED:
		store(io, effect);
		return;
	case REPLICA_EFFECT_FINAL:
	case REPLICA_EFFECT_CERTIFIED:
	case REPLICA_EFFECT_EVIDENCE:
	case REPLICA_EFFECT_MEMBERS:
	case REPLICA_EFFECT_REPLAY:
	case REPLICA_EFFECT_HALT:
	case REPLICA_EFFECT_NEW_TIP:
	case REPLICA_EFFECT_REVERTED:
	case REPLICA_EFFECT_READ_DONE:
		report(io, effect);
		return;
	case REPLICA_EFFECT_SIGN:
		return; /* io_sign lets the replica sign */
	}
}

/*~ The replica returns a list of effects, in the order in which they must take
 * effect. This loop dispatches the whole list before the replica's next step.
 * That is enough for durability, so the loop needs no rule of any engine. For
 * example, a vote may be sent only when it is on disk. So the replica first
 * lists a SAVE of the vote. It lists the message to send only after this loop
 * has reported that the SAVE is durable.
 */
void io_dispatch(struct io *io)
{
	const struct replica_effects *effects = &io->effects;
	for (size_t i = 0; i < effects->count; i++)
		dispatch(io, &effects->items[i]);
}
