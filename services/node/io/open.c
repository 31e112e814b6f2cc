/* node/io/open.c -- load a node's state from disk and start the node.
 *
 * The newest snapshot that the log covers is restored, and the log's blocks
 * after it are executed again. If a result differs from the block, the node
 * does not start. Damaged data is removed with a warning, if the rest still
 * shows how far this node has acknowledged blocks. The peers then send the
 * removed blocks again.
 */
#include "etcd_events.h"
#include "verify.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "replica/restore.h"
#include "service/log.h"
#include "service/memory.h"

enum {
	REPAIRS_MAX = 4,
	NEWEST_WITHIN = 64, /* number of blocks searched for a certificate */
};

/* Read a block of the log to bytes, and decode its header. */
static enum err read_block(struct io *io, uint64_t height,
	uint8_t bytes[BLOCK_BYTES_MAX], struct block_ref *out)
{
	size_t size;
	enum err err = block_log_read(io->log, height, bytes, &size);
	if (err == ERR_OK)
		err = block_open(out, view_of(bytes, size),
			&io->config.genesis->network);
	return err;
}

/* Return a height up to which all blocks are final, or 0. The index has final
 * blocks only, and is at most a second behind. An index that belongs to another
 * log is ignored. */
static uint64_t find_final_height(struct io *io)
{
	uint64_t applied = index_applied(io->index), height = 0;
	uint64_t tip = block_log_tip(io->log);
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block_ref block;
	if (applied > tip)
		applied = tip;
	if (read_block(io, applied, bytes, &block) != ERR_OK ||
		!index_find_block(io->index, &block.hash, &height) ||
		height != applied)
		return 0;
	return applied;
}

/* Read which blocks are indexed. A new index can get only the blocks that the
 * log still has. */
static void open_indexer(struct io *io)
{
	struct indexer *indexer = &io->indexer;
	struct index_extent *extent = &indexer->extent;
	uint64_t base = block_log_base(io->log);
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block_ref block;

	indexer->index = io->index;
	indexer->log = io->log;
	indexer->deleted = 0;
	if (index_find_extent(io->index, extent))
		return;

	*extent = (struct index_extent){.since = 1};
	if (base > 0)
		extent->since =
			read_block(io, base + 1, bytes, &block) == ERR_OK
				? block.header.time - 1
				: (uint64_t)clock_wall();

	indexer_commit(indexer);
}

static enum err open_replica(struct io *io, char why[300])
{
	uint8_t record[LOG_VOTE_MAX];

	block_log_settle_backup(io->log);
	struct replica_config config = {
		.engine = io->config.engine,
		.genesis = io->config.genesis,
		.self = io->config.self,
		.limits = replica_limits_default,
		.election_ms = io->config.election_ms,
		.heartbeat_ms = io->config.heartbeat_ms,
		.skew_ms = io->config.skew_ms,
		.mesh = io->config.mesh,
		.mine = io->config.mine,
		.disk.lost_height = block_log_lost_tip(io->log),
		.disk.final_height = find_final_height(io),
		.disk.must_recover = block_log_must_recover(io->log),
		.disk.restored = block_log_restored(io->log),
		.disk.record =
			view_of(record, block_log_load_vote(io->log, record)),
	};

	if (io->config.keep_blocks > 0)
		config.limits.snapshot_every = io->config.keep_blocks;
	io->memory_size = replica_bytes(&config);
	io->memory = memory_new(io->memory_size);

	enum err err = replica_init(&io->replica, io->memory, &config);
	if (err != ERR_OK)
		snprintf(why, 300, "the genesis cannot be used: %s",
			err_text(err));
	return err;
}

/* Empty the log if its block at the snapshot's height is not the snapshot's.
 * This happens when the node crashed after a fetched snapshot became durable
 * and before the log was emptied: the log may still have blocks that never
 * became final. */
static void drop_other_branch(struct io *io, const struct block_ref *snapshot)
{
	uint64_t height = snapshot->header.height;
	struct block_ref block;
	uint8_t bytes[BLOCK_BYTES_MAX];
	if (read_block(io, height, bytes, &block) == ERR_OK &&
		!hash_equal(&block.hash, &snapshot->hash)) {
		log_warn("store", "the log begins anew after height %llu",
			(unsigned long long)height);
		block_log_reset(io->log, height);
	}
}

/* Restore the newest snapshot from which the log continues. ERR_NOT_FOUND:
 * there is none. */
static enum err restore_snapshot(struct io *io)
{
	uint8_t header[BLOCK_HEADER_BYTES_MAX], small[1];
	size_t header_size, size = sizeof(small);
	struct signature signature;
	uint64_t height = block_log_tip(io->log), total;

	if (height == 0 ||
		!index_find_snapshot(io->index, &height, header, &header_size,
			&signature, 0, small, &size, &total) ||
		height < block_log_base(io->log))
		return ERR_NOT_FOUND;

	uint8_t *bytes = malloc(total);
	CHECK(bytes != NULL);

	size_t got = 0;
	enum err err = ERR_OK;
	while (got < total && err == ERR_OK) {
		size = total - got;
		if (!index_find_snapshot(io->index, &height, header,
			    &header_size, &signature, got, bytes + got, &size,
			    &total) ||
			size == 0)
			err = ERR_NOT_FOUND;
		else
			got += size;
	}

	struct block_ref block;
	if (err == ERR_OK)
		err = block_open_header(&block, view_of(header, header_size),
			&signature, &io->config.genesis->network);
	if (err == ERR_OK)
		err = replica_restore_snapshot(
			io->replica, &block, view_of(bytes, total));
	free(bytes);

	if (err == ERR_OK) {
		drop_other_branch(io, &block);
		io->snapshot_height = height;
		io->handled_final = height;
	}
	return err;
}

/* Verify all signatures in a block. The node may have stopped after it wrote
 * its last blocks, but before it verified and acknowledged them. */
static enum err reverify_block(struct io *io, struct view bytes)
{
	struct block_ref block;
	const struct hash *network = &io->config.genesis->network;
	struct block *body = malloc(sizeof(*body));
	CHECK(body != NULL);

	enum err err = block_open(&block, bytes, network);
	if (err == ERR_OK)
		err = block_verify(&block, network);
	if (err == ERR_OK)
		err = block_decode(body, block.bytes);

	for (size_t i = 0; err == ERR_OK && i < body->txs_count; i++) {
		struct tx_view tx;
		err = tx_open(&tx, body->txs[i]);
		if (err == ERR_OK)
			err = tx_verify(&tx, network);
	}

	free(body);
	return err;
}

/* Remove a damaged block and all later ones from the log. True: the log can be
 * opened again. */
static bool repair_log(
	struct io *io, uint64_t height, enum err damage, char why[300])
{
	const char *directory = io->config.directory;
	char failed[200];
	block_log_close(&io->log);
	enum err err = block_log_repair(directory, height, failed);
	snprintf(why, 300,
		"block %llu of the log in %.120s does not hold (%s); the log "
		"is cut there and peers give the rest%s%.60s",
		(unsigned long long)height, directory, err_name(damage),
		err == ERR_OK ? "" : ", but: ", err == ERR_OK ? "" : failed);
	return err == ERR_OK;
}

static bool is_own_block(struct io *io, uint64_t height)
{
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block_ref block;
	return io_open_block(io, height, bytes, &block) == ERR_OK &&
	       key_equal(&block.header.proposer, &io->config.self->key);
}

/* Remove an invalid block and all later ones from the log, unless they are
 * known to be signed. This node may have stopped after it wrote its last
 * blocks, but before it verified and executed them. False: nothing was removed.
 *
 * If no member may lie, the record can lack the last signatures, so the block
 * may be final, and the fault in this program. Then the proposer keeps the
 * block, and the others count it as lost: they elect no leader that lacks it.
 */
static bool cut_unchecked(
	struct io *io, uint64_t height, enum err err, char why[300])
{
	const struct engine_ops *engine = io->config.engine;

	if (engine->mines || err == ERR_IO || err == ERR_DAMAGED ||
		err == ERR_VERSION || err == ERR_NETWORK ||
		height <= find_final_height(io) ||
		height + REPLICA_UNVERIFIED_MAX <= block_log_tip(io->log))
		return false;

	if (height <= replica_signed_height(io->replica))
		return false;

	if (io->config.genesis->max_faulty > 0 || err == ERR_ROLE)
		block_log_truncate(io->log, height - 1);
	else if (!is_own_block(io, height))
		block_log_discard(io->log, height - 1);
	else
		return false;

	snprintf(why, 300,
		"block %llu of the log in %.120s is invalid (%s); it is not "
		"known to be final, and is removed",
		(unsigned long long)height, io->config.directory,
		err_name(err));
	return true;
}

static enum err replay(struct io *io, bool *repaired, char why[300])
{
	uint64_t tip = block_log_tip(io->log);
	uint64_t from = chain_tip(replica_chain(io->replica)).height + 1;
	uint8_t bytes[BLOCK_BYTES_MAX];
	enum err err = ERR_OK;

	for (uint64_t height = from; height <= tip; height++) {
		size_t size;
		err = block_log_read(io->log, height, bytes, &size);
		if (err == ERR_OK && height + REPLICA_UNVERIFIED_MAX > tip)
			err = reverify_block(io, view_of(bytes, size));
		if (err == ERR_OK)
			err = replica_restore_block(
				io->replica, view_of(bytes, size));
		if (err == ERR_OK)
			continue;

		snprintf(why, 300,
			"block %llu of the log in %s does not replay (%s); "
			"start the release that wrote it, or move the "
			"directory away: then this node recovers",
			(unsigned long long)height, io->config.directory,
			err_name(err));
		if (err == ERR_NETWORK)
			snprintf(why, 300,
				"the log in %s is of another network or "
				"chain; use the genesis that wrote it, or "
				"another directory",
				io->config.directory);

		*repaired = cut_unchecked(io, height, err, why);
		if (!*repaired && (err == ERR_DAMAGED || err == ERR_SIGNATURE))
			*repaired = repair_log(io, height, err, why);
		break;
	}

	if (err == ERR_OK && tip > 0)
		log_info("store", "replayed blocks %llu to %llu",
			(unsigned long long)from, (unsigned long long)tip);
	return err;
}

static enum err open_log(struct io *io, char why[300])
{
	uint64_t first_bad = 0;
	const char *directory = io->config.directory;
	enum err err = block_log_open(&io->log, directory, &first_bad, why);
	if (err != ERR_DAMAGED)
		return err;
	log_warn("store", "%s", why);
	err = block_log_repair(directory, first_bad, why);
	if (err == ERR_OK)
		err = block_log_open(&io->log, directory, &first_bad, why);
	return err;
}

static enum err open_index(struct io *io, char why[300])
{
	const char *directory = io->config.directory;
	enum err err = index_open(&io->index, directory, why);
	if (err == ERR_OK && why[0] != '\0')
		log_warn("store", "%s", why);
	if (err != ERR_DAMAGED)
		return err;
	log_warn("store", "%s; done", why);
	err = index_throw_away(directory, why);
	if (err == ERR_OK)
		err = index_open(&io->index, directory, why);
	return err;
}

/* Empty the log, because the ledger's state before its first block is
 * missing. */
static void clear_log(struct io *io, char why[300])
{
	snprintf(why, 300,
		"the log in %s begins at height %llu but there is no snapshot "
		"of the state there; it begins anew, and peers give the state",
		io->config.directory,
		(unsigned long long)block_log_base(io->log) + 1);
	block_log_clear(io->log);
}

static enum err try_state(struct io *io, bool *repaired, char why[300])
{
	enum err err = open_log(io, why);
	if (err == ERR_OK)
		err = open_index(io, why);
	if (err != ERR_OK)
		return err;

	open_indexer(io);
	err = open_replica(io, why);
	if (err != ERR_OK)
		return err;

	err = restore_snapshot(io);
	if (err == ERR_VERSION) {
		snprintf(why, 300,
			"the snapshot in %.120s has the format of another "
			"release; run that release, or start with an empty "
			"directory",
			io->config.directory);
		return err;
	}
	if (err != ERR_OK && block_log_base(io->log) > 0) {
		clear_log(io, why);
		*repaired = true;
		return ERR_DAMAGED;
	}

	return replay(io, repaired, why);
}

static void close_state(struct io *io)
{
	if (io->index != NULL) {
		indexer_commit(&io->indexer);
		index_close(&io->index);
	}
	if (io->log != NULL)
		block_log_close(&io->log);
	memory_free(io->memory, io->memory_size);
	io->memory = NULL;
	io->replica = NULL;
	io->snapshot_height = 0;
	io->handled_final = 0;
}

static enum err open_state(struct io *io, char why[300])
{
	for (int repairs = 0;; repairs++) {
		bool repaired = false;
		enum err err = try_state(io, &repaired, why);
		if (err == ERR_OK || !repaired || repairs == REPAIRS_MAX)
			return err;
		log_warn("store", "%s", why);
		close_state(io);
	}
}

static void start_workers(struct io *io)
{
	struct bus *bus = io->config.bus;
	log_writer_start(&io->log_writer, bus, io->log);
	verifier_start(&io->verifier, bus);
	indexer_start(&io->index_worker, bus, &io->indexer);
	io_mine_start(io);
}

static enum err open_all(struct io *io, char why[300])
{
	char bound[128];
	enum err err = open_state(io, why);
	if (err != ERR_OK)
		return err;

	struct chain_tip tip = chain_tip(replica_chain(io->replica));
	if (tip.height > 0)
		clock_guard_start(&io->clock_guard, tip.time, clock_uptime());

	err = io_check_owner(io, why);
	if (err == ERR_OK)
		err = io_etcd_start(io, why);
	if (err != ERR_OK)
		return err;

	replica_restore_end(io->replica);
	io_space_start(io);
	start_workers(io);

	if (io->config.first != NULL)
		return ERR_OK;
	err = bus_bind(io->config.bus, &io->peer_server, BUS_PEER_SERVER,
		io->config.peer_endpoint, bound);
	if (err != ERR_OK)
		snprintf(why, 300, "listen: cannot listen on %s: %s",
			io->config.peer_endpoint, bus_bind_text(err));
	return err;
}

enum err io_open(struct io **out, const struct io_config *config, char why[300])
{
	struct io *io = calloc(1, sizeof(*io));
	CHECK(io != NULL);

	io->config = *config;
	io->timer_at = INT64_MAX;
	io->index_commit_at = INT64_MAX;
	io->unverified = tx_queue_new();
	io->verified = memory_new(sizeof(*io->verified));
	io->relay = calloc(1, sizeof(*io->relay));
	CHECK(io->relay != NULL);

	io->links = &io->own_links;
	links_init(io->links, config->bus, config->self,
		&config->genesis->network, config->finder);
	if (config->first != NULL) {
		CHECK(config->first->second == NULL);
		io->links = config->first->links;
		config->first->second = io;
	}

	why[0] = '\0';
	enum err err = open_all(io, why);
	if (err == ERR_OK)
		*out = io;
	else
		io_close(&io);
	return err;
}

void io_close(struct io **closed)
{
	struct io *io = *closed;
	*closed = NULL;
	if (io == NULL)
		return;

	fetch_stop(&io->fetch, io->config.bus);
	CHECK(io->second == NULL);
	if (io->config.first != NULL)
		io->config.first->second = NULL;

	links_close(&io->own_links);
	miner_stop(&io->miner);
	etcd_stop(&io->etcd);
	verifier_stop(&io->verifier);
	worker_stop(&io->log_writer, free);
	worker_stop(&io->index_worker, free);

	while (io->verified_jobs != NULL) {
		struct verify_job *job = io->verified_jobs;
		io->verified_jobs = job->next;
		free(job);
	}
	while (io->indexed_jobs != NULL) {
		struct index_job *job = io->indexed_jobs;
		io->indexed_jobs = job->next;
		free(job);
	}

	if (io->peer_server != NULL)
		bus_drop(io->config.bus, &io->peer_server);
	bool is_rolled_back =
		io->replica != NULL && replica_is_rolled_back(io->replica);
	close_state(io);
	if (is_rolled_back)
		io_mark_rolled_back(io);

	tx_queue_free(&io->unverified);
	memory_free(io->verified, sizeof(*io->verified));
	free(io->relay);
	free(io);
}

/* Submit the transactions that were stored before the restart. Their clients
 * have a confirmation that this node received them. */
static void resubmit_received(struct io *io)
{
	uint64_t cursor = 0;
	size_t size;
	uint8_t bytes[TX_BYTES_MAX];
	while (index_next_received(
		io->index, &cursor, bytes, &size, sizeof(bytes))) {
		enum err err = io_queue_tx(io, NULL, view_of(bytes, size), 0);
		if (err != ERR_OK)
			log_warn("store",
				"a transaction that was received waits no "
				"more: %s",
				err_text(err));
	}
}

/* Find the newest certificate among the last NEWEST_WITHIN final blocks. Not
 * every block has one. */
static bool find_newest(
	struct io *io, uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size)
{
	uint64_t height = replica_final(io->replica);
	uint64_t last = height > NEWEST_WITHIN ? height - NEWEST_WITHIN : 0;
	while (height > last &&
		!index_find_proof(io->index, INDEX_CERTIFICATE, height, out,
			size, CERTIFICATE_BYTES_MAX))
		height--;
	return height > last;
}

static void load(struct io *io, enum replica_event_type type, const char *name,
	struct view certificate)
{
	enum err err = io_step(io, &(struct replica_event){.type = type,
					   .certificate = certificate});
	if (err != ERR_OK)
		log_warn("finality", "%s: %s", name, err_text(err));
}

/* Load the newest certificates. With them, this node can prove again which
 * blocks are final, and which block a quorum has prevoted (pow/votes.c) or
 * prevoted (bft/decide.c). */
static void load_certificates(struct io *io)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	size_t size;
	if (index_find_proof(
		    io->index, INDEX_JUSTIFIED, 0, bytes, &size, sizeof(bytes)))
		load(io, REPLICA_ON_JUSTIFIED, "the kept prevotes",
			view_of(bytes, size));
	if (find_newest(io, bytes, &size))
		load(io, REPLICA_ON_CERTIFICATE, "the newest certificate",
			view_of(bytes, size));
}

void io_start(struct io *io)
{
	if (io->config.first == NULL)
		io_peers_start(io);
	io_members_start(io);

	if (replica_is_rolled_back(io->replica)) {
		log_error("store",
			"%s has lost blocks from before a change of the "
			"engine. This node begins again and recovers",
			io->config.directory);
		return;
	}

	io_step(io, &(struct replica_event){.type = REPLICA_ON_START});
	if (block_log_must_recover(io->log))
		log_warn("store",
			"%s/log is %s: this node has to recover. It votes and "
			"signs again when the others have made its return "
			"final",
			io->config.directory,
			block_log_is_copy(io->log) ? "a copy"
						   : "new or was damaged");

	struct replica_event halt = {
		.type = REPLICA_ON_HALT,
		.halt.is_rolled_back = io_predates_reset(io),
	};
	if (io_has_contradiction(io) || halt.halt.is_rolled_back)
		io_step(io, &halt);
	if (replica_is_halted(io->replica))
		return;

	load_certificates(io);
	resubmit_received(io);
}
