/* evaluator/fill.c -- fills the gaps of the history with blocks from a backup.
 *
 * A backup is trusted no more than a node. A quorum has signed the last block
 * of a gap, and each block has the hash of the one before. So the blocks are
 * read twice. The first pass checks that they lead to the signed block, and
 * changes nothing. The second one executes them, and verifies every signature.
 * It stores its progress as a narrower gap, so it can be killed at any time.
 *
 * The nodes send the blocks that the backup lacks, if they still have them.
 */
#include "evaluator.h"

#include <stdio.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"
#include "store/block_log.h"
#include "store/log_format.h"

enum { NODES_MS = 10000, SIGNATURES_MS = 5 };

struct filling {
	struct evaluator *evaluator;
	const char *directory;
	struct block_log *backup;
	struct archived_gap gap;
	struct chain_tip tip; /* the last block that was read */
	bool follows;         /* the nodes send the blocks after `tip` */
	uint8_t bytes[LOG_BLOCK_MAX];
};

static bool open_backup(struct filling *self)
{
	struct disk disk;
	uint64_t bad = 0;
	char why[200];
	enum err err = log_format_check(self->directory, why);

	if (err == ERR_OK)
		err = disk_open_to_read(&disk, self->directory, "log", why);
	if (err == ERR_OK)
		err = block_log_open_on(
			&self->backup, &disk, LOG_SEGMENT_SIZE, &bad, why);

	if (err == ERR_DAMAGED)
		log_error("fill",
			"%s is damaged at block %llu; name another backup",
			self->directory, (unsigned long long)bad);
	else if (err != ERR_OK)
		log_error("fill",
			"%s. Name a directory that `perch-node backup` has "
			"written",
			why);
	return err == ERR_OK;
}

/* ---- reading blocks ---- */

/* Log why the next block cannot be used. Return false. */
static bool refuse(const struct filling *self, const char *why)
{
	log_error("fill",
		"block %llu %s. %s has the blocks %llu to %llu; name a backup "
		"of this network that has the blocks %llu to %llu",
		(unsigned long long)self->tip.height + 1, why, self->directory,
		(unsigned long long)block_log_base(self->backup) + 1,
		(unsigned long long)block_log_tip(self->backup),
		(unsigned long long)self->gap.blocks.first,
		(unsigned long long)self->gap.blocks.last);
	return false;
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
			return refuse(self,
				"is not in the backup, and no node sends it");
		perch_next(client, &event, until - clock_monotonic());
	}
	*out = view_of(event.block->bytes, event.block->size);
	return true;
}

static bool read_bytes(struct filling *self, struct view *out)
{
	size_t size = 0;
	enum err err = block_log_read(
		self->backup, self->tip.height + 1, self->bytes, &size);

	if (err == ERR_NOT_FOUND)
		return read_from_nodes(self, out);

	self->follows = false;
	*out = view_of(self->bytes, size);
	return err == ERR_OK ||
	       refuse(self, "is damaged, or a new backup has just replaced it");
}

/* Read the block after `tip`, and check all that needs no state. */
static bool read_block(struct filling *self, struct view *out)
{
	const struct hash *network = &self->evaluator->genesis->network;
	struct block *body = &self->evaluator->block_body;
	struct block_ref block;

	if (!read_bytes(self, out))
		return false;
	enum err err = block_open(&block, *out, network);
	if (err == ERR_NETWORK)
		return refuse(self, "is of another network");
	if (err != ERR_OK || block_verify(&block, network) != ERR_OK ||
		block_decode(body, *out) != ERR_OK ||
		!block_is_whole(&block.header, body))
		return refuse(self, "is not what its proposer has signed");

	bool is_last = self->tip.height + 1 == self->gap.blocks.last;
	if (!hash_equal(&block.header.parent, &self->tip.hash) ||
		(is_last && !hash_equal(&block.hash, &self->gap.hash)))
		return refuse(self, "is of another history than the archive");

	self->tip.height++;
	self->tip.hash = block.hash;
	return true;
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
		if (!read_block(self, &bytes))
			return false;
	}
	return true;
}

static bool save(struct filling *self)
{
	struct evaluator *evaluator = self->evaluator;

	if (!signatures_wait(evaluator))
		return false;
	gaps_narrow(evaluator->archive, &self->gap, &evaluator->replay);
	archive_commit(evaluator->archive);
	log_info("fill", "the gap is filled up to block %llu of %llu",
		(unsigned long long)self->tip.height,
		(unsigned long long)self->gap.blocks.last);
	return true;
}

static bool execute_blocks(struct filling *self)
{
	struct evaluator *evaluator = self->evaluator;
	struct archived_gap *gap = &self->gap;
	struct view bytes;

	start_pass(self);
	while (self->tip.height < gap->blocks.last) {
		while (signatures_are_behind(evaluator))
			bus_wait(evaluator->bus, NULL, NULL, 0, -1, NULL,
				SIGNATURES_MS);
		if (!read_block(self, &bytes) ||
			!execute_missed(evaluator, bytes, &gap->sequence))
			return false;

		if ((self->tip.height == gap->blocks.last ||
			    self->tip.height + 1 - gap->blocks.first ==
				    SAVE_BLOCKS) &&
			!save(self))
			return false;
	}
	return true;
}

static bool load_state(struct filling *self)
{
	struct evaluator *evaluator = self->evaluator;
	enum err err = execute_load(evaluator, self->gap.blocks.last);

	if (err == ERR_OK && chain_tip(evaluator->replay.chain).height + 1 ==
				     self->gap.blocks.first)
		return true;
	log_error("fill",
		"the archive's state before block %llu is damaged; start a "
		"second evaluator with a new data directory, and fill that one",
		(unsigned long long)self->gap.blocks.first);
	return false;
}

bool fill_gaps(struct evaluator *evaluator, const char *backup)
{
	struct filling self = {.evaluator = evaluator, .directory = backup};
	struct archive *archive = evaluator->archive;
	uint64_t height = archive_height(archive);
	bool is_whole = true;

	if (!open_backup(&self))
		return false;
	uint64_t tip = block_log_tip(self.backup);

	/* The backup may fit a later gap, even if it does not fit this one. */
	while (gaps_next(archive, self.gap.blocks.last, &self.gap)) {
		if (!load_state(&self) || !check_blocks(&self)) {
			is_whole = false;
		} else if (!execute_blocks(&self)) {
			/* The next commit would store a part of this work. */
			is_whole = false;
			break;
		}
	}
	block_log_close(&self.backup);

	if (is_whole)
		log_info("fill", "the history up to block %llu has no gap%s",
			(unsigned long long)height,
			tip <= height ? ""
				      : ". Start the evaluator for the later "
					"blocks. If it then reports a gap, "
					"fill again");
	return is_whole && height > 0;
}
