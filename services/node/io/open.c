/* node/io/open.c -- load a node's state from disk and start the node.
 *
 * The replica decides which snapshot and blocks count, and what to do about bad
 * ones (replica/restore.h). This file reads them, changes the log as decided,
 * and explains that to the operator.
 */
#include "etcd_events.h"
#include "verify.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/format.h"
#include "base/hex.h"
#include "clock/clock.h"
#include "contract/snapshot.h"
#include "replica/restore.h"
#include "service/log.h"
#include "service/memory.h"
#include "service/progress_line.h"
#include "contradiction.h"

enum {
	REPAIRS_MAX = 8,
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
	uint64_t skipped = index_skipped(io->index);
	indexer->skipped = skipped > base ? skipped : base;
	if (index_find_extent(io->index, extent)) {
		if (skipped < base)
			indexer_commit(indexer);
		return;
	}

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
	io_note_restore(io);
	struct replica_config config = {
		.engine = io->config.engine,
		.genesis = io->config.genesis,
		.self = io->config.self,
		.limits = replica_limits_default,
		.election_ms = io->config.election_ms,
		.heartbeat_ms = io->config.heartbeat_ms,
		.skew_ms = io->config.skew_ms,
		.distant_ms = REPLICA_DISTANT_MS,
		.mesh = io->config.mesh,
		.mine = io->config.mine,
		.disk.base = block_log_base(io->log),
		.disk.tip = block_log_tip(io->log),
		.disk.owner = block_log_owner(io->log),
		.disk.lost_height = block_log_lost_tip(io->log),
		.disk.final_height = find_final_height(io),
		.disk.must_recover = block_log_must_recover(io->log),
		.disk.restored = block_log_restored(io->log),
		.disk.restored_next = block_log_restored_next(io->log),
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
	else
		memory_expect_state(chain_state(replica_chain(io->replica)));
	return err;
}

/* Let the replica load a snapshot. ERR_DAMAGED: it is left half loaded. */
static enum err load_snapshot(struct io *io, const struct snapshot_file *file,
	struct restore_verdict *verdict)
{
	uint8_t room[SNAPSHOT_READ_MIN], block[BLOCK_BYTES_MAX];
	struct stored_snapshot snapshot = {
		.header = view_of(file->header, file->header_size),
		.signature = file->signature,
		.size = file->size,
	};
	struct block_ref logged;
	struct view bytes;

	if (read_block(io, file->height, block, &logged) == ERR_OK)
		snapshot.logged = &logged.hash;

	*verdict = replica_restore_snapshot(io->replica, &snapshot);
	while (verdict->action == RESTORE_LOAD) {
		enum err err = snapshot_file_read(file, &bytes,
			replica_load_offset(io->replica), room, sizeof(room));
		if (err != ERR_OK)
			return ERR_DAMAGED;
		*verdict = replica_restore_state(io->replica, &snapshot, bytes);
	}

	io->snapshot_height = replica_final(io->replica);
	io->snapshots.newest_size = file->size;
	return ERR_OK;
}

/* Begin with the newest snapshot at or below the log's tip. ERR_DAMAGED: it was
 * deleted, so the node begins again. ERR_IO. */
static enum err restore_snapshot(
	struct io *io, struct restore_verdict *verdict, char why[300])
{
	const struct disk *disk = &io->snapshots.worker.disk;
	uint64_t height = snapshot_file_newest(disk, block_log_tip(io->log));
	struct snapshot_file file;
	char name[DISK_NAME_MAX];

	if (height == 0) {
		*verdict = replica_restore_snapshot(io->replica, NULL);
		return ERR_OK;
	}

	enum err err = snapshot_file_open(&file, disk, height);
	if (err == ERR_OK) {
		err = load_snapshot(io, &file, verdict);
		snapshot_file_close(&file);
	}

	/* Valid checksums do not prove that a state loads. The log is given up
	 * only if no older one can replace it. */
	if (err == ERR_OK && verdict->action == RESTORE_CLEAR &&
		snapshot_file_newest(disk, height - 1) >=
			block_log_base(io->log))
		err = ERR_DAMAGED;

	snapshot_file_name(name, height);
	if (err != ERR_OK)
		snprintf(why, 300, "%s/%s %s", disk->where, name,
			err == ERR_DAMAGED
				? "is damaged, and was deleted; the state is "
				  "rebuilt from an older snapshot and the log"
				: "cannot be opened; check its owner and mode");
	if (err == ERR_DAMAGED)
		snapshot_file_remove(disk, height);
	return err;
}

/* Execute a block of the log, and add it to the feeds if they lack it. */
static struct restore_verdict replay_one(
	struct io *io, uint64_t height, struct transitions *transitions)
{
	uint8_t bytes[BLOCK_BYTES_MAX];
	bool is_stored = height < io->feeds.next;
	struct block_ref block;
	size_t size = 0;

	transitions_rollback(transitions, (struct transitions_mark){0});
	enum err err = block_log_read(io->log, height, bytes, &size);
	struct restore_verdict verdict = replica_restore_block(io->replica, err,
		view_of(bytes, size), is_stored ? NULL : transitions);

	if (!is_stored &&
		chain_tip(replica_chain(io->replica)).height == height &&
		block_open(&block, view_of(bytes, size),
			&io->config.genesis->network) == ERR_OK)
		feed_index_add(&io->feeds, io_ledger(io), &block, transitions);
	return verdict;
}

static struct restore_verdict replay(
	struct io *io, struct restore_verdict verdict)
{
	static const struct replica_event slice = {
		.type = REPLICA_EVENT_SNAPSHOT};
	struct transitions *transitions = memory_new(sizeof(*transitions));

	io_feeds_start(io, find_final_height(io));
	while (verdict.action == RESTORE_READ) {
		progress_line_blocks("replaying the log", verdict.height,
			block_log_tip(io->log));
		verdict = replay_one(io, verdict.height, transitions);

		replica_step(io->replica, &slice, &io->effects);
		io_dispatch(io);
		io_snapshots_wait(io);
	}
	memory_free(transitions, sizeof(*transitions));
	progress_line_end();

	if (verdict.action == RESTORE_DONE &&
		verdict.height > io->snapshot_height)
		log_info("store", "replayed blocks %llu to %llu",
			(unsigned long long)io->snapshot_height + 1,
			(unsigned long long)verdict.height);
	return verdict;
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
		"block %llu of the log in %.120s is invalid (%s); the log is "
		"truncated; the rest comes from peers%s%.60s",
		(unsigned long long)height, directory, err_name(damage),
		err == ERR_OK ? "" : ", but: ", err == ERR_OK ? "" : failed);
	return err == ERR_OK;
}

/* Write a node's name to `room`, or the first digits of an unknown key. */
static const char *name_of(
	const struct io *io, const struct key *key, char room[33])
{
	struct record_node node;
	if (state_node(io_ledger(io), key, &node))
		snprintf(room, 33, "%.*s", (int)node.name.size,
			(const char *)node.name.data);
	else
		hex_encode(room, view_of(key, 5));
	return room;
}

static void explain_owner(const struct io *io, char why[300])
{
	struct key owner = block_log_owner(io->log);
	char names[2][33];

	snprintf(why, 300,
		"%.80s has the votes of the node %s, but this key belongs to "
		"%s. Give each node its own directory, or an empty directory "
		"if its own is lost",
		io->config.directory, name_of(io, &owner, names[0]),
		name_of(io, &io->config.self->key, names[1]));
}

static void explain_block(const struct io *io,
	const struct restore_verdict *verdict, char why[300])
{
	if (verdict->err == ERR_NETWORK)
		snprintf(why, 300,
			"the log in %s belongs to another network or chain; "
			"use the genesis with which the log was written, or "
			"another directory",
			io->config.directory);
	else
		snprintf(why, 300,
			"block %llu of the log in %s does not replay (%s); "
			"start the release that wrote the log, or move the "
			"directory away so that this node recovers from its "
			"peers",
			(unsigned long long)verdict->height,
			io->config.directory, err_name(verdict->err));
}

/* Act on the replica's last verdict. True: the log has changed, so the node
 * begins again. Unless the disk is restored, `why` gets the reason. */
static bool obey(
	struct io *io, const struct restore_verdict *verdict, char why[300])
{
	const char *directory = io->config.directory;
	const struct key *self = &io->config.self->key;
	struct key owner = block_log_owner(io->log);
	unsigned long long height = verdict->height;

	switch (verdict->action) {
	case RESTORE_LOAD:
	case RESTORE_READ:
	case RESTORE_DONE:
		if (!key_equal(&owner, self))
			block_log_set_owner(io->log, self);
		return false;

	case RESTORE_RESET:
		snprintf(why, 300,
			"the block log was reset, and continues after height "
			"%llu",
			height);
		block_log_reset(io->log, height);
		return true;
	case RESTORE_CLEAR:
		snprintf(why, 300,
			"the log in %s begins at height %llu, but the snapshot "
			"for that height is missing; clearing the log, to "
			"fetch the state from peers",
			directory, height);
		block_log_clear(io->log);
		return true;
	case RESTORE_TRUNCATE:
	case RESTORE_DISCARD:
		snprintf(why, 300,
			"block %llu of the log in %.120s is invalid (%s); it "
			"is not known to be final, and is removed",
			height, directory, err_name(verdict->err));
		if (verdict->action == RESTORE_TRUNCATE)
			block_log_truncate(io->log, height - 1);
		else
			block_log_discard(io->log, height - 1);
		return true;
	case RESTORE_REPAIR:
		return repair_log(io, height, verdict->err, why);

	case RESTORE_BAD_SNAPSHOT:
		snprintf(why, 300, "the snapshot in %.60s " FORMAT_REFUSAL,
			directory);
		break;
	case RESTORE_BAD_BLOCK:
		explain_block(io, verdict, why);
		break;
	case RESTORE_BAD_OWNER:
		explain_owner(io, why);
		break;
	}
	return false;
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

static enum err try_state(struct io *io, bool *repaired, char why[300])
{
	enum err err = open_log(io, why);
	if (err == ERR_OK)
		err = open_index(io, why);
	if (err == ERR_OK && io->snapshots.thread == NULL)
		err = io_snapshots_open(io, why);
	if (err != ERR_OK)
		return err;

	open_indexer(io);
	err = open_replica(io, why);
	if (err != ERR_OK)
		return err;

	struct restore_verdict verdict;
	err = restore_snapshot(io, &verdict, why);
	*repaired = err == ERR_DAMAGED;
	if (err != ERR_OK)
		return err;

	verdict = replay(io, verdict);
	*repaired = obey(io, &verdict, why);
	return verdict.err;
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
	io_scrub_start(io);
	log_prefix_sweep(io->log);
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

	err = io_etcd_start(io, why);
	if (err != ERR_OK)
		return err;

	io_feeds_confirm(io);
	io_space_start(io);
	start_workers(io);

	if (io->config.first != NULL)
		return ERR_OK;
	err = bus_bind(io->config.bus, &io->peer_server, BUS_PEER_SERVER,
		io->config.peer_endpoint, bound);
	if (err != ERR_OK)
		snprintf(why, 300, "listen: cannot listen on %s: %s",
			io->config.peer_endpoint,
			bus_bind_text(err, io->config.peer_endpoint));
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
	io->verified->secret = clock_random();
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

/* Mark the closed log, so that the node recovers at the next start. */
static void mark_rolled_back(const struct io *io)
{
	char why[200];

	if (block_log_mark_rolled_back(io->config.directory, why) != ERR_OK)
		log_error("store", "%s", why);
}

void io_close(struct io **closed)
{
	struct io *io = *closed;
	*closed = NULL;
	if (io == NULL)
		return;

	io_fetch_stop(io);
	io_snapshots_close(io);
	CHECK(io->second == NULL);
	if (io->config.first != NULL)
		io->config.first->second = NULL;

	links_close(&io->own_links);
	miner_stop(&io->miner);
	etcd_stop(&io->etcd);
	verifier_stop(&io->verifier);
	io_scrub_stop(io);
	worker_stop(&io->log_writer, free);
	worker_stop(&io->index_worker, free);
	io_backfill_stop(io);
	io_ancestors_stop(io);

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
		mark_rolled_back(io);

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
				"dropped a pending transaction that was "
				"received before the restart: %s",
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

/* Restore the peers' newest signatures from a certificate. Each peer gets its
 * own back, which detects a rollback of its disk (replica/rollback.c). */
static void restore_last_signed(struct io *io, struct view bytes)
{
	struct certificate certificate;
	struct vote_statement statement;

	if (io->config.engine->mines ||
		certificate_open(&certificate, &statement, bytes) != ERR_OK)
		return;
	for (size_t i = 0; i < certificate.signatures_count; i++) {
		const struct commit_signature *one = &certificate.signatures[i];
		struct peer *peer = links_find(io->links, &one->signer);

		if (peer != NULL)
			peer->last_signed = (struct signed_vote){
				statement, one->signer, one->signature};
	}
}

/* Load the newest certificates. With them, this node can prove again which
 * blocks are final, and which block a quorum has prevoted (pow/votes.c,
 * bft/decide.c). */
static void load_certificates(struct io *io)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	size_t size;
	if (index_find_proof(
		    io->index, INDEX_JUSTIFIED, 0, bytes, &size, sizeof(bytes)))
		load(io, REPLICA_EVENT_JUSTIFIED, "the stored prevotes",
			view_of(bytes, size));
	if (!find_newest(io, bytes, &size))
		return;
	restore_last_signed(io, view_of(bytes, size));
	load(io, REPLICA_EVENT_CERTIFICATE, "the newest certificate",
		view_of(bytes, size));
}

static bool predates_reset(struct io *io)
{
	const struct vote_statement *reset = &io_newest_members(io)->reset;
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block_ref block;
	bool is_logged = reset->height > 0 && io_open_block(io, reset->height,
						      bytes, &block) == ERR_OK;

	if (!replica_predates_reset(
		    io->replica, reset, is_logged ? &block.hash : NULL))
		return false;
	log_error("store",
		"%s is from before the authority reset the nodes in block "
		"%llu. Stop this node and move that directory aside: it may "
		"contain blocks that the network has lost. Until then, this "
		"node does not vote",
		io->config.directory, (unsigned long long)reset->height);
	return true;
}

void io_start(struct io *io)
{
	/* The index can be older than the snapshot, or new. */
	io->handled_final = block_log_base(io->log);
	io_index_log(io, io->snapshot_height);

	if (io->config.first == NULL)
		io_peers_start(io);
	io_members_start(io);

	if (replica_is_rolled_back(io->replica)) {
		log_error("store",
			"%s has lost blocks from before a change of the "
			"engine. This node restarts and recovers from the "
			"other nodes",
			io->config.directory);
		return;
	}

	io_step(io, &(struct replica_event){.type = REPLICA_EVENT_START});
	if (block_log_must_recover(io->log))
		log_warn("store",
			"%s/log is %s: this node has to recover. It votes and "
			"signs again when the other nodes have recorded its "
			"return in a final block",
			io->config.directory,
			block_log_is_copy(io->log) ? "a copy"
						   : "new or was damaged");

	struct replica_event halt = {
		.type = REPLICA_EVENT_HALT,
		.halt.is_rolled_back = predates_reset(io),
	};
	if (io_has_contradiction(io) || halt.halt.is_rolled_back)
		io_step(io, &halt);
	if (replica_is_halted(io->replica))
		return;

	load_certificates(io);
	resubmit_received(io);
}
