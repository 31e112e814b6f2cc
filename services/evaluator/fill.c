/* evaluator/fill.c -- fills the gaps of the history with blocks from a backup.
 *
 * A backup is trusted no more than a node. A quorum has signed the last block
 * of a gap, and each block has the hash of the one before. So the blocks are
 * read twice. The first pass checks that they lead to the signed block, and
 * changes nothing. The second one executes them, and verifies every signature.
 * It stores its progress as a narrower gap, so it can be killed at any time. A
 * backup can change between the passes, so only a block whose hash the first
 * pass has seen is stored as progress.
 *
 * The nodes send the blocks that all backups lack, if they still have them.
 */
#include "evaluator.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"
#include "service/progress_line.h"
#include "store/block_log.h"
#include "store/log_format.h"

enum { NODES_MS = 10000, SIGNATURES_MS = 5 };
/* Progress can be stored after every so many blocks. */
enum { STOP_BLOCKS = SAVE_BLOCKS / 20 };

struct opened_backup {
	const char *directory;
	struct block_log *log;
	uint64_t time; /* the time of its last block */
};

struct filling {
	struct evaluator *evaluator;
	struct opened_backup *backups; /* the newest one first */
	size_t count;
	struct archived_gap gap;
	struct hash *stops;   /* the hash of every STOP_BLOCKS-th block */
	struct chain_tip tip; /* the last block that was read */
	bool follows;         /* the nodes send the blocks after `tip` */
	uint8_t bytes[LOG_BLOCK_MAX];
};

/* ---- backups ---- */

static bool open_backup(struct opened_backup *backup)
{
	struct disk disk;
	uint64_t bad = 0;
	char why[200];
	enum err err = log_format_check(backup->directory, why);

	if (err == ERR_OK)
		err = disk_open_to_read(&disk, backup->directory, "log", why);
	if (err == ERR_OK)
		err = block_log_open_on(
			&backup->log, &disk, LOG_SEGMENT_SIZE, &bad, why);

	if (err == ERR_DAMAGED)
		log_error("fill",
			"%s is damaged at block %llu; use another backup",
			backup->directory, (unsigned long long)bad);
	else if (err != ERR_OK)
		log_error("fill",
			"%s. Specify a directory that `perch-node backup` has "
			"written",
			why);
	return err == ERR_OK;
}

/* Return false for a backup of another network. The passes would not name it if
 * it has no block of a gap. */
static bool read_last_block(struct filling *self, struct opened_backup *backup)
{
	struct block_ref block;
	size_t size;
	enum err err = block_log_read(
		backup->log, block_log_tip(backup->log), self->bytes, &size);

	if (err == ERR_OK)
		err = block_open(&block, view_of(self->bytes, size),
			&self->evaluator->genesis->network);
	if (err == ERR_OK)
		backup->time = block.header.time;

	if (err == ERR_NETWORK)
		log_error("fill",
			"%s belongs to another network; use only backups of "
			"this network",
			backup->directory);
	return err != ERR_NETWORK;
}

static int compare_ages(const void *a, const void *b)
{
	const struct opened_backup *one = a, *other = b;

	return (one->time < other->time) - (one->time > other->time);
}

/* After the nodes were restored, an older backup can have blocks of a history
 * that is lost. So the newest one is read first. */
static bool open_backups(struct filling *self, const char *const *directories)
{
	for (size_t i = 0; i < self->count; i++) {
		struct opened_backup *backup = &self->backups[i];

		backup->directory = directories[i];
		if (!open_backup(backup) || !read_last_block(self, backup))
			return false;
		log_info("fill", "%s has the blocks %llu to %llu",
			backup->directory,
			(unsigned long long)block_log_base(backup->log) + 1,
			(unsigned long long)block_log_tip(backup->log));
	}

	qsort(self->backups, self->count, sizeof(*self->backups), compare_ages);
	return true;
}

/* ---- reading blocks ---- */

/* Log why the next block from this source cannot be used. Return false. */
static bool refuse(
	const struct filling *self, const char *source, const char *why)
{
	log_error("fill",
		"%s: block %llu %s; specify backups of this network that "
		"together contain the blocks %llu to %llu",
		source, (unsigned long long)self->tip.height + 1, why,
		(unsigned long long)self->gap.blocks.first,
		(unsigned long long)self->gap.blocks.last);
	return false;
}

/* Check all that needs no state, and let the block be `tip`. Return NULL, or
 * else why it cannot be used. */
static const char *take_block(struct filling *self, struct view bytes)
{
	const struct hash *network = &self->evaluator->genesis->network;
	struct block *body = &self->evaluator->block_body;
	struct block_ref block;

	enum err err = block_open(&block, bytes, network);
	if (err == ERR_NETWORK)
		return "belongs to another network";
	if (err != ERR_OK || block_verify(&block, network) != ERR_OK ||
		block_decode(body, bytes) != ERR_OK ||
		!block_is_whole(&block.header, body))
		return "does not match its proposer's signature";

	bool is_last = self->tip.height + 1 == self->gap.blocks.last;
	if (!hash_equal(&block.header.parent, &self->tip.hash) ||
		(is_last && !hash_equal(&block.hash, &self->gap.hash)))
		return "belongs to a different history than the archive";

	self->tip.height++;
	self->tip.hash = block.hash;
	return NULL;
}

static bool read_from_nodes(struct filling *self, struct view *out)
{
	struct perch *client = self->evaluator->client;
	time_ms until = clock_monotonic() + NODES_MS;
	struct perch_event event = {0};

	if (!self->follows) {
		enum perch_err err =
			perch_follow(client, self->tip.height + 1, NULL);
		CHECK(err == PERCH_OK);
		self->follows = true;
	}

	while (event.type != PERCH_EVENT_BLOCK) {
		if (event.err == PERCH_ERR_NOT_FOUND ||
			clock_monotonic() >= until)
			return refuse(self, "the nodes",
				"is in no backup, and no node sends it");
		perch_next(client, &event, until - clock_monotonic());
	}
	*out = view_of(event.block->bytes, event.block->size);
	const char *why = take_block(self, *out);
	return why == NULL || refuse(self, "the nodes", why);
}

/* Read the block after `tip` from the first backup that has it intact. */
static bool read_block(struct filling *self, struct view *out)
{
	const char *why = NULL, *source = NULL;

	for (size_t i = 0; i < self->count; i++) {
		size_t size = 0;
		enum err err = block_log_read(self->backups[i].log,
			self->tip.height + 1, self->bytes, &size);

		if (err == ERR_NOT_FOUND)
			continue;
		self->follows = false;
		*out = view_of(self->bytes, size);
		source = self->backups[i].directory;
		why = err == ERR_OK ? take_block(self, *out)
				    : "is damaged, or a new backup has just "
				      "replaced it";
		if (why == NULL)
			return true;
	}

	return why == NULL ? read_from_nodes(self, out)
			   : refuse(self, source, why);
}

/* ---- the two passes ---- */

static void start_pass(struct filling *self)
{
	self->tip = chain_tip(self->evaluator->replay.chain);
	self->follows = false;
}

static bool check_blocks(struct filling *self)
{
	struct view bytes;

	start_pass(self);
	while (self->tip.height < self->gap.blocks.last) {
		progress_line_blocks("verifying the backups", self->tip.height,
			self->gap.blocks.last);
		if (!read_block(self, &bytes))
			return false;
		if (self->tip.height % STOP_BLOCKS == 0)
			self->stops[self->tip.height / STOP_BLOCKS] =
				self->tip.hash;
	}
	return true;
}

static bool save(struct filling *self)
{
	struct evaluator *evaluator = self->evaluator;

	if (self->tip.height < self->gap.blocks.last &&
		!hash_equal(&self->tip.hash,
			&self->stops[self->tip.height / STOP_BLOCKS])) {
		log_error("fill", "a backup has changed while it was being "
				  "read; copy the backup to a disk that "
				  "nothing else writes to, and use that copy");
		return false;
	}

	if (!signatures_wait(evaluator))
		return false;
	if (self->gap.sequence > self->gap.marks) {
		log_error("fill",
			"the gap has too many changes to insert into this "
			"archive; start a second evaluator with a new data "
			"directory, and run --fill for that evaluator");
		return false;
	}

	if (self->tip.height < self->gap.blocks.last)
		saver_begin_if_due(&evaluator->saver);
	while (saver_step(&evaluator->saver))
		continue;
	(void)saver_finish(&evaluator->saver);
	gaps_narrow(evaluator->archive, &self->gap,
		chain_tip(evaluator->replay.chain));
	archive_commit(evaluator->archive);
	log_info("fill", "the gap is filled up to block %llu of %llu",
		(unsigned long long)self->tip.height,
		(unsigned long long)self->gap.blocks.last);
	return true;
}

static bool is_save_due(const struct filling *self)
{
	uint64_t height = self->tip.height;

	return height == self->gap.blocks.last || height % SAVE_BLOCKS == 0 ||
	       (height % STOP_BLOCKS == 0 &&
		       archive_is_due(self->evaluator->archive));
}

static void mark_all(struct evaluator *evaluator)
{
	gaps_check_marks(evaluator);
	while (evaluator->marking.is_needed)
		gaps_mark(evaluator);
}

static bool execute_blocks(struct filling *self)
{
	struct evaluator *evaluator = self->evaluator;
	struct archived_gap *gap = &self->gap;
	struct view bytes;

	start_pass(self);
	while (self->tip.height < gap->blocks.last) {
		progress_line_blocks(
			"filling the gap", self->tip.height, gap->blocks.last);
		while (signatures_are_behind(evaluator))
			bus_wait(evaluator->bus, NULL, NULL, 0, -1, NULL,
				SIGNATURES_MS);
		if (!read_block(self, &bytes) ||
			!execute_missed(evaluator, bytes, &gap->sequence))
			return false;

		if (is_save_due(self) && !save(self))
			return false;
	}

	progress_line_end();
	mark_all(evaluator);
	stored_sweep(evaluator->archive);
	return true;
}

static bool load_state(struct filling *self)
{
	struct evaluator *evaluator = self->evaluator;
	enum err err = execute_load(
		evaluator, self->gap.blocks.last, self->gap.blocks.first - 1);

	if (err == ERR_OK)
		return true;
	log_error("fill",
		"the archive's state before block %llu is damaged; start a "
		"second evaluator with a new data directory, and run --fill "
		"for that evaluator",
		(unsigned long long)self->gap.blocks.first);
	return false;
}

static bool fill_each(struct filling *self)
{
	struct archive *archive = self->evaluator->archive;
	bool is_whole = true;

	mark_all(self->evaluator);
	/* The backups may fit a later gap, even if they do not fit this one. */
	while (gaps_next(archive, self->gap.blocks.last, &self->gap)) {
		if (!load_state(self) || !check_blocks(self))
			is_whole = false;
		else if (!execute_blocks(self))
			return false; /* a commit would store a part of this */
	}
	return is_whole;
}

bool fill_gaps(struct evaluator *evaluator, const char *const *directories,
	size_t count)
{
	uint64_t height = archive_height(evaluator->archive), tip = 0;
	struct filling self = {
		.evaluator = evaluator,
		.backups = calloc(count, sizeof(*self.backups)),
		.count = count,
		.stops = calloc(height / STOP_BLOCKS + 1, sizeof(*self.stops)),
	};

	CHECK(self.backups != NULL && self.stops != NULL);
	bool is_whole = open_backups(&self, directories) && fill_each(&self);

	for (size_t i = 0; i < count && self.backups[i].log != NULL; i++) {
		if (tip < block_log_tip(self.backups[i].log))
			tip = block_log_tip(self.backups[i].log);
		block_log_close(&self.backups[i].log);
	}
	free(self.backups);
	free(self.stops);

	if (is_whole)
		log_info("fill", "the history up to block %llu has no gap%s",
			(unsigned long long)height,
			tip <= height ? ""
				      : ". Start the evaluator to fetch the "
					"later blocks. If it then reports a "
					"gap, run --fill again");
	return is_whole && height > 0;
}
