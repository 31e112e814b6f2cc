/* node/io/backfill.c -- see backfill.h. */
#include "io_state.h"

#include <string.h>

#include "service/log.h"
#include "service/memory.h"

enum {
	CHECK_MS = 1000,
	/* A peer that lacks a block may be fetching it, too. */
	AGAIN_MS = 60000,
	/* A peer begins no batch after its turn, and has BATCH_MS more to end
	 * the last one. The largest batch then needs 32 kB a second. */
	TURN_MS = 30000,
	BATCH_MS = 120000,
};

/* ---- the worker ---- */

static void store_block(struct backfill_batch *batch, struct view bytes)
{
	struct block_ref block;
	struct block body;

	batch->err = block_open_whole(&block, &body, bytes, &batch->network);
	if (batch->err == ERR_OK && !hash_equal(&block.hash, &batch->hash))
		batch->err = ERR_PARENT;
	/* The hash does not cover the signature. */
	if (batch->err == ERR_OK)
		batch->err = block_verify(&block, &batch->network);
	if (batch->err != ERR_OK)
		return;

	batch->error = log_prefix_add(batch->prefix, bytes);
	batch->height--;
	batch->hash = block.header.parent;
}

void backfill_store(struct backfill_batch *batch)
{
	batch->err = ERR_OK;
	batch->is_finished = batch->count == 0;
	for (size_t i = batch->count; i > 0 && !batch->is_finished; i--) {
		store_block(batch, batch->blocks[i - 1]);
		if (batch->err != ERR_OK || batch->error != 0)
			return;
		batch->is_finished = log_prefix_is_full(batch->prefix);
	}
	if (batch->is_finished)
		batch->error = log_prefix_finish(batch->prefix);
}

static void run(void *context, void *const *jobs, size_t count)
{
	(void)context;
	for (size_t i = 0; i < count; i++)
		backfill_store(jobs[i]);
}

static void submit(struct io *io)
{
	struct backfill *fill = &io->backfill;

	if (fill->worker == NULL)
		worker_start(&fill->worker, io->config.bus, run, NULL);
	worker_submit(fill->worker, fill->batch);
	fill->phase = BACKFILL_STORING;
}

/* ---- the prefix ---- */

static void pause_until(struct io *io, time_ms at)
{
	call_close(&io->backfill.call, io->links);
	io->backfill.phase = BACKFILL_IDLE;
	io->backfill.check_at = at;
}

static void drop_prefix(struct backfill *fill)
{
	if (fill->batch == NULL)
		return;
	log_prefix_free(&fill->batch->prefix);
	memory_free(fill->batch, sizeof(*fill->batch));
	fill->batch = NULL;
}

/* Find the hash of the block before the log: in the next block if that is
 * final, else in the snapshot. */
static bool find_base_hash(struct io *io, uint64_t base, struct hash *out)
{
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct vote_statement statement;
	struct block_ref first;

	if (replica_final(io->replica) > base &&
		io_open_block(io, base + 1, bytes, &first) == ERR_OK)
		*out = first.header.parent;
	else if (io_statement(io, base, &statement) == ERR_OK)
		*out = statement.hash;
	else
		return false;
	return true;
}

static bool begin_prefix(struct io *io)
{
	struct backfill *fill = &io->backfill;
	struct hash hash;

	if (!find_base_hash(io, fill->base, &hash))
		return false;
	struct log_prefix *prefix = log_prefix_new(io->log, fill->base);
	if (prefix == NULL)
		return false;

	fill->batch = memory_new(sizeof(*fill->batch));
	fill->batch->network = io->config.genesis->network;
	fill->batch->prefix = prefix;
	fill->batch->height = fill->base;
	fill->batch->hash = hash;
	fill->finish_at = clock_monotonic() + AGAIN_MS;
	return true;
}

void io_backfill_on_prepended(struct io *io)
{
	struct backfill *fill = &io->backfill;

	if (block_log_base(io->log) == fill->batch->height)
		log_info("store", "the old blocks %llu to %llu are fetched",
			(unsigned long long)fill->batch->height + 1,
			(unsigned long long)fill->base);
	drop_prefix(fill);
	pause_until(io, 0);
}

/* ---- choosing a peer ---- */

/* A member that is down counts: it may have the only copy. */
static bool may_exist(const struct links *links, uint64_t height)
{
	for (size_t i = 0; i < links->count; i++) {
		if (links->items[i]->lacks_height < height)
			return true;
	}
	return false;
}

static const struct peer *next_peer(struct io *io, time_ms now)
{
	struct backfill *fill = &io->backfill;
	const struct links *links = io->links;

	for (size_t i = 0; i < links->count; i++) {
		const struct peer *peer =
			links->items[fill->turn++ % links->count];

		/* A learner has links to only a few members. */
		if ((links->learner || links_is_up(peer, now)) &&
			(peer->lacks_height < fill->batch->height ||
				now >= peer->lacks_until))
			return peer;
	}
	return NULL;
}

static void ask_head(struct io *io, const struct peer *peer, time_ms now)
{
	struct backfill *fill = &io->backfill;
	struct head_query query = {.chain = io->config.engine->chain};
	uint8_t body[CALL_BODY_MAX];

	if (call_connect(&fill->call, io->links, peer) != ERR_OK)
		return;
	call_begin(&fill->call, io->links, MESSAGE_HEAD_QUERY,
		view_of(body, head_query_encode(body, sizeof(body), &query)),
		now);
	fill->phase = BACKFILL_HEAD;
	fill->turn_until = now + TURN_MS;
}

/* Count the missing blocks, and ask the next peer for them. */
static void check(struct io *io, uint64_t base, time_ms now)
{
	struct backfill *fill = &io->backfill;
	bool is_wanted = base > 0 && io_space_wants_older(io);

	if (base != fill->base || !is_wanted)
		drop_prefix(fill);
	fill->base = base;
	fill->check_at = now + CHECK_MS;
	fill->missing = is_wanted && may_exist(io->links, base) ? base : 0;
	if (!is_wanted || io->pending_resets > 0)
		return;

	/* An idle network adds no block after the snapshot. */
	if (block_log_bytes(io->log) == 0) {
		if (worker_load(io->log_writer) == 0)
			worker_submit(io->log_writer, log_job_begin(base));
		return;
	}
	if (fill->batch == NULL && !begin_prefix(io)) {
		fill->missing = 0;
		return;
	}

	/* Store what has arrived, also if a member withholds the rest. */
	if (fill->batch->height < base &&
		(now >= fill->finish_at ||
			!may_exist(io->links, fill->batch->height))) {
		fill->batch->count = 0;
		submit(io);
		return;
	}

	const struct peer *peer = next_peer(io, now);
	if (peer != NULL)
		ask_head(io, peer, now);
}

static void give_up(struct io *io, enum err err, time_ms now)
{
	const struct peer *peer =
		links_find(io->links, &io->backfill.call.peer);

	log_warn("store",
		"%s did not send the old blocks up to %llu: %s. Retrying with "
		"the next node",
		peer == NULL ? "a former member" : peer->name,
		(unsigned long long)io->backfill.batch->height, err_text(err));
	pause_until(io, now + CHECK_MS);
}

/* ---- fetching a batch ---- */

/* Return how many blocks the batch still lacks. */
static uint64_t count_lacking(const struct backfill *fill)
{
	uint64_t count = fill->batch->height - fill->peer_first + 1;

	return (count < BACKFILL_BATCH ? count : BACKFILL_BATCH) -
	       fill->batch->count;
}

static void ask_blocks(struct io *io, time_ms now)
{
	struct backfill *fill = &io->backfill;
	uint8_t body[CALL_BODY_MAX];
	struct blocks_query query = {
		.chain = io->config.engine->chain,
		.from = fill->batch->height - count_lacking(fill) + 1,
		.blocks_max = count_lacking(fill),
	};

	call_begin(&fill->call, io->links, MESSAGE_BLOCKS_QUERY,
		view_of(body, blocks_query_encode(body, sizeof(body), &query)),
		now);
	fill->phase = BACKFILL_BLOCKS;
}

static void begin_batch(struct io *io, time_ms now)
{
	struct backfill *fill = &io->backfill;

	fill->batch->count = fill->batch->bytes_used = 0;
	if (fill->peer_first > fill->batch->height || now >= fill->turn_until)
		pause_until(io, now);
	else
		ask_blocks(io, now);
}

static enum err take_head(struct io *io, struct view body, time_ms now)
{
	struct backfill *fill = &io->backfill;
	struct peer *peer = links_find(io->links, &fill->call.peer);
	struct head head;

	if (head_decode(&head, body) != ERR_OK || head.first_height == 0)
		return ERR_ENCODING;
	if (peer == NULL)
		return ERR_KEY;

	fill->peer_first = head.first_height;
	peer->lacks_height = head.first_height - 1;
	peer->lacks_until = now + AGAIN_MS;
	if (fill->peer_first <= fill->batch->height)
		fill->missing = fill->base;
	begin_batch(io, now);
	return ERR_OK;
}

static enum err take_blocks(struct io *io, struct view body, time_ms now)
{
	struct backfill *fill = &io->backfill;
	struct backfill_batch *batch = fill->batch;
	struct blocks blocks;

	if (blocks_decode(&blocks, body) != ERR_OK ||
		blocks.blocks_count > count_lacking(fill))
		return ERR_ENCODING;
	if (blocks.blocks_count == 0)
		return ERR_BEHIND;

	for (size_t i = 0; i < blocks.blocks_count; i++) {
		struct view block = blocks.blocks[i];
		uint8_t *copy = batch->bytes + batch->bytes_used;

		memcpy(copy, block.data, block.size);
		batch->blocks[batch->count++] = view_of(copy, block.size);
		batch->bytes_used += block.size;
	}

	if (count_lacking(fill) == 0)
		submit(io);
	else if (now < fill->turn_until + BATCH_MS)
		ask_blocks(io, now);
	else
		return ERR_TIMEOUT;
	return ERR_OK;
}

static void take_answer(struct io *io, time_ms now)
{
	struct envelope answer;

	enum err err = call_work(&io->backfill.call, &answer, io->links, now);
	if (err == ERR_OK)
		err = io->backfill.phase == BACKFILL_HEAD
			      ? take_head(io, answer.body, now)
			      : take_blocks(io, answer.body, now);
	if (err != ERR_OK && err != ERR_BUSY)
		give_up(io, err, now);
}

static void on_stored(struct io *io, time_ms now)
{
	struct backfill *fill = &io->backfill;
	const struct backfill_batch *batch = fill->batch;

	if (batch->error != 0) {
		log_warn("store",
			"cannot store old blocks in %s: %s. The node retries "
			"later. Check that disk, and free space on it",
			io->config.directory, strerror(-batch->error));
		drop_prefix(fill);
		pause_until(io, now + AGAIN_MS);
	} else if (batch->err != ERR_OK) {
		give_up(io, batch->err, now);
	} else if (batch->is_finished) {
		worker_submit(io->log_writer, log_job_prepend(batch->prefix));
		fill->phase = BACKFILL_PREPENDING;
	} else {
		fill->finish_at = now + AGAIN_MS;
		begin_batch(io, now);
	}
}

/* ---- the index ---- */

/* The index follows the log, so that a restart can interrupt either. */
static void index_old_blocks(struct io *io, uint64_t base, time_ms now)
{
	uint64_t skipped = index_skipped(io->index);

	io->backfill.index_at = now + CHECK_MS;
	/* After a fetched snapshot, the log has its outdated blocks until its
	 * writer has emptied it. */
	if (skipped <= base || skipped > replica_final(io->replica) ||
		io->pending_resets > 0)
		return;
	io_index(io, index_job_new(INDEX_OLD, skipped, view_of(NULL, 0)));
	io->backfill.index_at = INT64_MAX;
}

void io_backfill_on_indexed(struct io *io, uint64_t height)
{
	bool is_unreadable = index_skipped(io->index) == height;

	io->backfill.index_at =
		is_unreadable ? clock_monotonic() + 5 * CHECK_MS : 0;
}

/* ---- one round ---- */

void io_backfill_work(struct io *io, time_ms now)
{
	struct backfill *fill = &io->backfill;
	uint64_t base = block_log_base(io->log);

	if (fill->call.is_open)
		take_answer(io, now);
	if (fill->phase == BACKFILL_STORING &&
		worker_take(fill->worker) != NULL)
		on_stored(io, now);
	if (fill->phase == BACKFILL_IDLE &&
		(now >= fill->check_at || base != fill->base))
		check(io, base, now);
	if (now >= fill->index_at)
		index_old_blocks(io, base, now);
}

/* The job is backfill.batch, which drop_prefix frees. */
static void leave_job(void *job)
{
	(void)job;
}

void io_backfill_stop(struct io *io)
{
	worker_stop(&io->backfill.worker, leave_job);
	call_close(&io->backfill.call, io->links);
	drop_prefix(&io->backfill);
}
