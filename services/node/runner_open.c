/* node/runner_open.c -- load a node's state from disk and start the node.
 *
 * The newest snapshot that the log covers is restored, and the log's blocks
 * after it are executed again. If a result differs from the block, the node
 * does not start. Damaged data is removed with a warning, if the rest still
 * shows how far this node has acknowledged blocks. The peers then send the
 * removed blocks again.
 */
#include "runner_etcd.h"
#include "runner_verify.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"
#include "service/memory.h"

enum {
	REPAIRS_MAX = 4,
	NEWEST_WITHIN = 64, /* number of blocks searched for a certificate */
};

/* Read a block of the log to bytes, and decode its header. */
static enum err read_block(struct runner *runner, uint64_t height,
	uint8_t bytes[BLOCK_BYTES_MAX], struct block_ref *out)
{
	size_t size;
	enum err err = block_log_read(runner->log, height, bytes, &size);
	if (err == ERR_OK)
		err = block_open(out, view_of(bytes, size),
			&runner->config.genesis->network);
	return err;
}

/* Return a height up to which all blocks are final, or 0. The index has final
 * blocks only, and is at most a second behind. An index that belongs to another
 * log is ignored. */
static uint64_t find_final_height(struct runner *runner)
{
	uint64_t applied = index_applied(runner->index), height = 0;
	uint64_t tip = block_log_tip(runner->log);
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block_ref block;
	if (applied > tip)
		applied = tip;
	if (read_block(runner, applied, bytes, &block) != ERR_OK ||
		!index_find_block(runner->index, &block.hash, &height) ||
		height != applied)
		return 0;
	return applied;
}

/* Read which blocks are indexed. A new index can get only the blocks that the
 * log still has. */
static void open_indexer(struct runner *runner)
{
	struct indexer *indexer = &runner->indexer;
	struct index_extent *extent = &indexer->extent;
	uint64_t base = block_log_base(runner->log);
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block_ref block;

	indexer->index = runner->index;
	indexer->log = runner->log;
	indexer->deleted = 0;
	if (index_find_extent(runner->index, extent))
		return;

	*extent = (struct index_extent){.since = 1};
	if (base > 0)
		extent->since =
			read_block(runner, base + 1, bytes, &block) == ERR_OK
				? block.header.time - 1
				: (uint64_t)clock_wall();

	indexer_commit(indexer);
}

static enum err open_replica(struct runner *runner, char why[300])
{
	uint8_t record[LOG_VOTE_MAX];

	block_log_settle_backup(runner->log);
	struct replica_config config = {
		.engine = runner->config.engine,
		.genesis = runner->config.genesis,
		.self = runner->config.self,
		.limits = replica_limits_default,
		.election_ms = runner->config.election_ms,
		.heartbeat_ms = runner->config.heartbeat_ms,
		.skew_ms = runner->config.skew_ms,
		.mesh = runner->config.mesh,
		.mine = runner->config.mine,
		.lost_height = block_log_lost_tip(runner->log),
		.final_height = find_final_height(runner),
		.must_recover = block_log_must_recover(runner->log),
		.restored = block_log_restored(runner->log),
		.record = view_of(
			record, block_log_load_vote(runner->log, record)),
	};

	if (runner->config.keep_blocks > 0)
		config.limits.snapshot_every = runner->config.keep_blocks;
	runner->memory_size = replica_bytes(&config);
	runner->memory = memory_new(runner->memory_size);

	enum err err = replica_init(&runner->replica, runner->memory, &config);
	if (err != ERR_OK)
		snprintf(why, 300, "the genesis cannot be used: %s",
			err_text(err));
	return err;
}

/* Empty the log if its block at the snapshot's height is not the snapshot's.
 * This happens when the node crashed after a fetched snapshot became durable
 * and before the log was emptied: the log may still have blocks that never
 * became final. */
static void drop_other_branch(
	struct runner *runner, const struct block_ref *snapshot)
{
	uint64_t height = snapshot->header.height;
	struct block_ref block;
	uint8_t bytes[BLOCK_BYTES_MAX];
	if (read_block(runner, height, bytes, &block) == ERR_OK &&
		!hash_equal(&block.hash, &snapshot->hash)) {
		log_warn("store", "the log begins anew after height %llu",
			(unsigned long long)height);
		block_log_reset(runner->log, height);
	}
}

/* Restore the newest snapshot from which the log continues. ERR_NOT_FOUND:
 * there is none. */
static enum err restore_snapshot(struct runner *runner)
{
	uint8_t header[BLOCK_HEADER_BYTES_MAX], small[1];
	size_t header_size, size = sizeof(small);
	struct signature signature;
	uint64_t height = block_log_tip(runner->log), total;

	if (height == 0 ||
		!index_find_snapshot(runner->index, &height, header,
			&header_size, &signature, 0, small, &size, &total) ||
		height < block_log_base(runner->log))
		return ERR_NOT_FOUND;

	uint8_t *bytes = malloc(total);
	CHECK(bytes != NULL);

	size_t got = 0;
	enum err err = ERR_OK;
	while (got < total && err == ERR_OK) {
		size = total - got;
		if (!index_find_snapshot(runner->index, &height, header,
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
			&signature, &runner->config.genesis->network);
	if (err == ERR_OK)
		err = replica_restore_snapshot(
			runner->replica, &block, view_of(bytes, total));
	free(bytes);

	if (err == ERR_OK) {
		drop_other_branch(runner, &block);
		runner->snapshot_height = height;
		runner->handled_final = height;
	}
	return err;
}

/* Verify all signatures in a block. The node may have stopped after it wrote
 * its last blocks, but before it verified and acknowledged them. */
static enum err reverify_block(struct runner *runner, struct view bytes)
{
	struct block_ref block;
	const struct hash *network = &runner->config.genesis->network;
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
	struct runner *runner, uint64_t height, enum err damage, char why[300])
{
	const char *directory = runner->config.directory;
	char failed[200];
	block_log_close(&runner->log);
	enum err err = block_log_repair(directory, height, failed);
	snprintf(why, 300,
		"block %llu of the log in %.120s does not hold (%s); the log "
		"is cut there and peers give the rest%s%.60s",
		(unsigned long long)height, directory, err_name(damage),
		err == ERR_OK ? "" : ", but: ", err == ERR_OK ? "" : failed);
	return err == ERR_OK;
}

static bool is_own_block(struct runner *runner, uint64_t height)
{
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block_ref block;
	return runner_open_block(runner, height, bytes, &block) == ERR_OK &&
	       key_equal(&block.header.proposer, &runner->config.self->key);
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
	struct runner *runner, uint64_t height, enum err err, char why[300])
{
	uint8_t record[LOG_VOTE_MAX];
	const struct engine_ops *engine = runner->config.engine;

	if (engine->mines || err == ERR_IO || err == ERR_DAMAGED ||
		err == ERR_VERSION || err == ERR_NETWORK ||
		height <= find_final_height(runner) ||
		height + NODE_UNVERIFIED_MAX <= block_log_tip(runner->log))
		return false;

	size_t size = block_log_load_vote(runner->log, record);
	if (height <= replica_signed_height(engine, view_of(record, size)))
		return false;

	if (runner->config.genesis->liars > 0 || err == ERR_ROLE)
		block_log_truncate(runner->log, height - 1);
	else if (!is_own_block(runner, height))
		block_log_discard(runner->log, height - 1);
	else
		return false;

	snprintf(why, 300,
		"block %llu of the log in %.120s is invalid (%s); it is not "
		"known to be final, and is removed",
		(unsigned long long)height, runner->config.directory,
		err_name(err));
	return true;
}

static enum err replay(struct runner *runner, bool *repaired, char why[300])
{
	uint64_t tip = block_log_tip(runner->log);
	uint64_t from = chain_tip(replica_chain(runner->replica)).height + 1;
	uint8_t bytes[BLOCK_BYTES_MAX];
	enum err err = ERR_OK;

	for (uint64_t height = from; height <= tip; height++) {
		size_t size;
		err = block_log_read(runner->log, height, bytes, &size);
		if (err == ERR_OK && height + NODE_UNVERIFIED_MAX > tip)
			err = reverify_block(runner, view_of(bytes, size));
		if (err == ERR_OK)
			err = replica_restore_block(
				runner->replica, view_of(bytes, size));
		if (err == ERR_OK)
			continue;

		snprintf(why, 300,
			"block %llu of the log in %s does not replay (%s); "
			"start the release that wrote it, or move the "
			"directory away: then this node recovers",
			(unsigned long long)height, runner->config.directory,
			err_name(err));
		if (err == ERR_NETWORK)
			snprintf(why, 300,
				"the log in %s is of another network or "
				"engine; say the one that wrote it, or "
				"another directory",
				runner->config.directory);

		*repaired = cut_unchecked(runner, height, err, why);
		if (!*repaired && (err == ERR_DAMAGED || err == ERR_SIGNATURE))
			*repaired = repair_log(runner, height, err, why);
		break;
	}

	if (err == ERR_OK && tip > 0)
		log_info("store", "replayed blocks %llu to %llu",
			(unsigned long long)from, (unsigned long long)tip);
	return err;
}

static enum err open_log(struct runner *runner, char why[300])
{
	uint64_t first_bad = 0;
	const char *directory = runner->config.directory;
	enum err err = block_log_open(&runner->log, directory, &first_bad, why);
	if (err != ERR_DAMAGED)
		return err;
	log_warn("store", "%s", why);
	err = block_log_repair(directory, first_bad, why);
	if (err == ERR_OK)
		err = block_log_open(&runner->log, directory, &first_bad, why);
	return err;
}

static enum err open_index(struct runner *runner, char why[300])
{
	const char *directory = runner->config.directory;
	enum err err = index_open(&runner->index, directory, why);
	if (err == ERR_OK && why[0] != '\0')
		log_warn("store", "%s", why);
	if (err != ERR_DAMAGED)
		return err;
	log_warn("store", "%s; done", why);
	err = index_throw_away(directory, why);
	if (err == ERR_OK)
		err = index_open(&runner->index, directory, why);
	return err;
}

/* Empty the log, because the ledger's state before its first block is
 * missing. */
static void clear_log(struct runner *runner, char why[300])
{
	snprintf(why, 300,
		"the log in %s begins at height %llu but there is no snapshot "
		"of the state there; it begins anew, and peers give the state",
		runner->config.directory,
		(unsigned long long)block_log_base(runner->log) + 1);
	block_log_clear(runner->log);
}

static enum err try_state(struct runner *runner, bool *repaired, char why[300])
{
	enum err err = open_log(runner, why);
	if (err == ERR_OK)
		err = open_index(runner, why);
	if (err != ERR_OK)
		return err;

	open_indexer(runner);
	err = open_replica(runner, why);
	if (err != ERR_OK)
		return err;

	err = restore_snapshot(runner);
	if (err == ERR_VERSION) {
		snprintf(why, 300,
			"the snapshot in %.120s has the format of another "
			"release; run that release, or start with an empty "
			"directory",
			runner->config.directory);
		return err;
	}
	if (err != ERR_OK && block_log_base(runner->log) > 0) {
		clear_log(runner, why);
		*repaired = true;
		return ERR_DAMAGED;
	}

	return replay(runner, repaired, why);
}

static void close_state(struct runner *runner)
{
	if (runner->index != NULL) {
		indexer_commit(&runner->indexer);
		index_close(&runner->index);
	}
	if (runner->log != NULL)
		block_log_close(&runner->log);
	memory_free(runner->memory, runner->memory_size);
	runner->memory = NULL;
	runner->replica = NULL;
	runner->snapshot_height = 0;
	runner->handled_final = 0;
}

static enum err open_state(struct runner *runner, char why[300])
{
	for (int repairs = 0;; repairs++) {
		bool repaired = false;
		enum err err = try_state(runner, &repaired, why);
		if (err == ERR_OK || !repaired || repairs == REPAIRS_MAX)
			return err;
		log_warn("store", "%s", why);
		close_state(runner);
	}
}

static void open_core(struct runner *runner)
{
	const struct runner_config *config = &runner->config;
	uint64_t tip = block_log_tip(runner->log);
	uint64_t lost = block_log_lost_tip(runner->log);
	uint8_t record[LOG_VOTE_MAX];
	struct node_core_config core = {
		.engine = config->engine,
		.genesis = config->genesis,
		.self = config->self,
		.limits = &replica_limits_default,
		.must_recover = block_log_must_recover(runner->log),
		.record = view_of(
			record, block_log_load_vote(runner->log, record)),
		.log_tip = tip > lost ? tip : lost,
	};

	node_core_open(&runner->core, &core, runner->replica);
}

static void start_workers(struct runner *runner)
{
	struct bus *bus = runner->config.bus;
	log_writer_start(&runner->log_writer, bus, runner->log);
	verifier_start(&runner->verifier, bus);
	indexer_start(&runner->index_worker, bus, &runner->indexer);
	runner_mine_start(runner);
}

static enum err open_all(struct runner *runner, char why[300])
{
	char bound[128];
	enum err err = open_state(runner, why);
	if (err != ERR_OK)
		return err;

	struct chain_tip tip = chain_tip(replica_chain(runner->replica));
	if (tip.height > 0)
		clock_guard_start(
			&runner->clock_guard, tip.time, clock_uptime());

	err = runner_check_owner(runner, why);
	if (err == ERR_OK)
		err = runner_etcd_start(runner, why);
	if (err != ERR_OK)
		return err;

	open_core(runner);
	runner_space_start(runner);
	start_workers(runner);

	if (runner->config.first != NULL)
		return ERR_OK;
	err = bus_bind(runner->config.bus, &runner->peer_server,
		BUS_PEER_SERVER, runner->config.peer_endpoint, bound);
	if (err != ERR_OK)
		snprintf(why, 300, "listen: cannot listen on %s: %s",
			runner->config.peer_endpoint, bus_bind_text(err));
	return err;
}

enum err runner_open(
	struct runner **out, const struct runner_config *config, char why[300])
{
	struct runner *runner = calloc(1, sizeof(*runner));
	CHECK(runner != NULL);

	runner->config = *config;
	runner->timer_at = INT64_MAX;
	runner->index_commit_at = INT64_MAX;
	runner->unverified = tx_queue_new();
	runner->verified = memory_new(sizeof(*runner->verified));
	runner->relay = calloc(1, sizeof(*runner->relay));
	CHECK(runner->relay != NULL);

	runner->links = &runner->own_links;
	links_init(runner->links, config->bus, config->self,
		&config->genesis->network, config->finder);
	if (config->first != NULL) {
		CHECK(config->first->second == NULL);
		runner->links = config->first->links;
		config->first->second = runner;
	}

	why[0] = '\0';
	enum err err = open_all(runner, why);
	if (err == ERR_OK)
		*out = runner;
	else
		runner_close(&runner);
	return err;
}

void runner_close(struct runner **closed)
{
	struct runner *runner = *closed;
	*closed = NULL;
	if (runner == NULL)
		return;

	fetch_stop(&runner->fetch, runner->config.bus);
	CHECK(runner->second == NULL);
	if (runner->config.first != NULL)
		runner->config.first->second = NULL;

	links_close(&runner->own_links);
	miner_stop(&runner->miner);
	etcd_stop(&runner->etcd);
	verifier_stop(&runner->verifier);
	worker_stop(&runner->log_writer, free);
	worker_stop(&runner->index_worker, free);

	while (runner->verified_jobs != NULL) {
		struct verify_job *job = runner->verified_jobs;
		runner->verified_jobs = job->next;
		free(job);
	}
	while (runner->indexed_jobs != NULL) {
		struct index_job *job = runner->indexed_jobs;
		runner->indexed_jobs = job->next;
		free(job);
	}

	if (runner->peer_server != NULL)
		bus_drop(runner->config.bus, &runner->peer_server);
	close_state(runner);
	runner_rollback_close(runner);

	tx_queue_free(&runner->unverified);
	memory_free(runner->verified, sizeof(*runner->verified));
	free(runner->relay);
	free(runner);
}

/* Submit the transactions that were stored before the restart. Their clients
 * have a confirmation that this node received them. */
static void resubmit_received(struct runner *runner)
{
	uint64_t cursor = 0;
	size_t size;
	uint8_t bytes[TX_BYTES_MAX];
	while (index_next_received(
		runner->index, &cursor, bytes, &size, sizeof(bytes))) {
		enum err err =
			runner_queue_tx(runner, NULL, view_of(bytes, size), 0);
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
	struct runner *runner, uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size)
{
	uint64_t height = replica_final(runner->replica);
	uint64_t last = height > NEWEST_WITHIN ? height - NEWEST_WITHIN : 0;
	while (height > last &&
		!index_find_proof(runner->index, INDEX_CERTIFICATE, height, out,
			size, CERTIFICATE_BYTES_MAX))
		height--;
	return height > last;
}

static void load(struct runner *runner, enum node_event_type type,
	const char *name, struct view certificate)
{
	enum err err = runner_give(runner,
		&(struct node_event){.type = type, .bytes = certificate});
	if (err != ERR_OK)
		log_warn("checkpoint", "%s: %s", name, err_text(err));
}

/* Load the newest certificates. With them, this node can prove again which
 * blocks are final, and which block a quorum has attested (pow/attest.c) or
 * prevoted (bft/decide.c). */
static void load_certificates(struct runner *runner)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	size_t size;
	if (index_find_proof(runner->index, INDEX_JUSTIFIED, 0, bytes, &size,
		    sizeof(bytes)))
		load(runner, NODE_JUSTIFIED, "the kept attestations",
			view_of(bytes, size));
	if (find_newest(runner, bytes, &size))
		load(runner, NODE_CERTIFICATE, "the newest certificate",
			view_of(bytes, size));
}

void runner_start(struct runner *runner)
{
	if (runner->config.first == NULL)
		runner_peers_start(runner);
	runner_members_start(runner);

	if (runner->core.rolled_back) {
		log_error("store",
			"%s has lost blocks from before a change of the "
			"engine. This node begins again and recovers",
			runner->config.directory);
		return;
	}

	runner_give(runner, &(struct node_event){.type = NODE_START});
	if (block_log_must_recover(runner->log))
		log_warn("store",
			"%s/log is %s: this node has to recover. It votes and "
			"signs again when the others have made its return "
			"final",
			runner->config.directory,
			block_log_is_copy(runner->log) ? "a copy"
						       : "new or was damaged");

	runner_check_reset(runner);
	runner_restore_halt(runner);
	if (runner->core.halted)
		return;

	load_certificates(runner);
	resubmit_received(runner);
}
