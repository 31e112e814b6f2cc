/* tests/unit/store/store_rot.c -- files that change on the disk by themselves.
 * The log never returns a wrong block, and reports all that is lost. */
/* test: ci sanitized */
#include "unit/unit.h"

#include <string.h>

#include "base/integers.h"
#include "unit/fixtures/log_model.h"
#include "store/block_log_verify.h"
#include "store/record.h"

/* A disk with a log of a few segments, and the model of its content. */
struct specimen {
	struct fake_disk *fake;
	struct log_model content;
	bool clean; /* the log was closed; false: power cut after last sync */
};

static void make_specimen(struct specimen *out, uint64_t seed, bool clean)
{
	struct fake_disk *live = fake_disk_new(seed);
	struct block_log *log = must_open(live);
	struct random random;
	uint64_t next = seed * 100000;

	memset(out, 0, sizeof(*out));
	out->clean = clean;
	out->fake = fake_disk_new(seed);
	random_seed(&random, seed);
	while (out->content.tip < 150)
		model_step(&out->content, log, &random, &next);
	block_log_sync(log);
	out->content.synced = out->content.tip;
	if (!clean)
		fake_disk_cut(live, out->fake, (unsigned)(seed % 3) * 500);
	block_log_close(&log);
	if (clean)
		fake_disk_cut(live, out->fake, 0);
	fake_disk_free(live);
}

static struct fake_file *file_of(struct fake_disk *fake, size_t name)
{
	return &fake->files[fake->names.items[name].file];
}

static bool is_vote(const struct fake_disk *fake, size_t name)
{
	return strcmp(fake->names.items[name].text, "vote") == 0;
}

/* True if the bytes [at, at + size) of a file are zero. */
static bool is_blank(const struct fake_file *file, uint32_t at, uint32_t size)
{
	for (uint32_t i = at; i < at + size; i++)
		if (file->now[i])
			return false;
	return true;
}

enum rot { ROT_FLIP, ROT_SHORTEN, ROT_SECTOR_LOST, ROT_SECTOR_MOVED, ROT_GONE };

/* Damage a file. True if bytes that the log wrote are lost. */
static bool damage_file(struct fake_disk *fake, struct random *random,
	enum rot rot, size_t name)
{
	struct fake_file *file = file_of(fake, name);
	uint32_t sectors = file->size / DISK_SECTOR;
	uint32_t at;
	uint32_t from;
	bool changed;

	switch (rot) {
	case ROT_FLIP:
		/* Prefer bytes that are not zero: the log has written them. */
		do
			at = (uint32_t)random_below(random, file->size);
		while (!file->now[at] && !random_chance(random, 50));
		changed = file->now[at] != 0;
		file->now[at] ^= (uint8_t)(1U << random_below(random, 8));
		return changed;
	case ROT_SHORTEN:
		at = (uint32_t)random_below(random, file->size);
		changed = !is_blank(file, at, file->size - at);
		memset(file->now + at, 0, file->size - at);
		file->size = at;
		return changed;
	case ROT_SECTOR_LOST:
		at = (uint32_t)random_below(random, sectors) * DISK_SECTOR;
		changed = !is_blank(file, at, DISK_SECTOR);
		memset(file->now + at, 0, DISK_SECTOR);
		return changed;
	case ROT_SECTOR_MOVED:
		from = (uint32_t)random_below(random, sectors) * DISK_SECTOR;
		at = (uint32_t)random_below(random, sectors) * DISK_SECTOR;
		changed = memcmp(file->now + at, file->now + from,
				  DISK_SECTOR) != 0 &&
			  !is_blank(file, at, DISK_SECTOR);
		memcpy(file->now + at, file->now + from, DISK_SECTOR);
		return changed;
	case ROT_GONE:
		fake->names.items[name] =
			fake->names.items[--fake->names.count];
		return true;
	}
	return false;
}

/* Read every block, and return the height of the first damaged one, or 0. All
 * others must be as they were written. */
static uint64_t first_damaged(
	const struct log_model *model, struct block_log *log)
{
	static uint8_t want[LOG_BLOCK_MAX];
	static uint8_t got[LOG_BLOCK_MAX];
	uint64_t first = 0;
	size_t size;

	for (uint64_t height = block_log_base(log) + 1;
		height <= block_log_tip(log); height++) {
		size_t want_size = model_block(model->content[height], want);
		enum err err = block_log_read(log, height, got, &size);

		if (err == ERR_DAMAGED && first == 0)
			first = height;
		if (err == ERR_DAMAGED)
			continue;
		assert_int_equal(err, ERR_OK);
		assert_int_equal(size, want_size);
		assert_memory_equal(got, want, size);
	}
	return first;
}

/* Run a pass of the background verification. Return the lowest height that it
 * reports, or 0. */
static uint64_t first_unsound(struct block_log *log)
{
	struct log_verification *verification;
	uint64_t first = 0;

	assert_int_equal(block_log_unverified(log),
		block_log_tip(log) - block_log_base(log));
	while ((verification = block_log_verify_begin(log)) != NULL) {
		while (!block_log_verify_is_done(verification))
			block_log_verify_step(verification, 5000);

		uint64_t bad = block_log_verify_end(log, &verification);
		assert_true(bad <= block_log_damaged(log));
		if (bad > 0)
			first = bad;
	}
	assert_int_equal(block_log_unverified(log), 0);
	return first;
}

/* Repair the log, check its other blocks, and append the lost ones again. */
static void repair_log(
	const struct specimen *specimen, struct fake_disk *fake, uint64_t bad)
{
	static uint8_t block[LOG_BLOCK_MAX];
	const struct log_model *model = &specimen->content;
	struct disk disk = fake_disk_of(fake);
	struct block_log *log;

	assert_int_equal(block_log_repair_on(&disk, bad, open_why), ERR_OK);
	assert_int_equal(try_open(&log, fake), ERR_OK);
	uint64_t tip = block_log_tip(log);
	assert_true(bad == 0 || tip < bad);
	/* After a power cut, a shortened file does not show how much it
	 * lost. */
	if (tip < model->tip)
		assert_true(block_log_lost_tip(log) >=
			    (specimen->clean ? model->tip : tip + 1));
	assert_int_equal(first_damaged(model, log), 0);
	assert_int_equal(first_unsound(log), 0);
	if (block_log_base(log) != model->base)
		block_log_reset(log, model->base);
	while (block_log_tip(log) < model->tip) {
		uint64_t height = block_log_tip(log) + 1;

		block_log_append(log, height,
			view_of(block,
				model_block(model->content[height], block)));
	}
	block_log_sync(log);
	if (block_log_lost_tip(log)) {
		/* The log may report one lost block too many, if the damage is
		 * in the unused space behind the last record. */
		assert_int_equal(block_log_lost_tip(log), model->tip + 1);
		block_log_append(log, model->tip + 1, view_text("the next"));
	}
	block_log_close(&log);
	log = must_open(fake);
	block_log_close(&log);
}

struct tally {
	unsigned changed, at_open, at_read, harmless;
};

static void check_damage(const struct specimen *specimen, struct random *random,
	struct fake_disk *fake, enum rot rot, struct tally *tally)
{
	const struct log_model *model = &specimen->content;
	struct block_log *log;

	fake_disk_copy(fake, specimen->fake);
	size_t name = random_below(random, fake->names.count);
	bool vote = is_vote(fake, name);
	bool changed = damage_file(fake, random, rot, name);
	tally->changed += changed;
	enum err err = try_open(&log, fake);
	if (err) {
		assert_int_equal(err, ERR_DAMAGED);
		assert_true(open_bad <= model->tip + 1);
		assert_non_null(strstr(open_why, "repair"));
		tally->at_open++;
		repair_log(specimen, fake, open_bad);
		return;
	}
	/* A log that opens has all acknowledged blocks. */
	assert_int_equal(block_log_tip(log), model->tip);
	assert_int_equal(block_log_base(log), model->base);
	assert_true(model_record_fits(model, log));
	/* The background finds all that a reader finds. A start repairs what
	 * it cannot read. */
	uint64_t bad = first_unsound(log);
	uint64_t unread = first_damaged(model, log);
	assert_true(bad > 0 || unread == 0);
	assert_true(unread <= block_log_damaged(log));
	block_log_close(&log);
	if (bad) {
		tally->at_read++;
		repair_log(specimen, fake, unread ? unread : bad);
	} else {
		/* Only damage to the file `vote` can have no effect, because it
		 * stores its data twice. */
		assert_true(vote || !changed);
		tally->harmless++;
	}
}

TEST(rot_is_reported_and_repaired)
{
	static struct specimen specimen;
	struct fake_disk *fake = fake_disk_new(1);
	struct tally tally = {0};
	struct random random;

	random_seed(&random, 11);
	for (uint64_t seed = 1; seed <= 14; seed++) {
		make_specimen(&specimen, seed, seed % 2);
		for (unsigned i = 0; i < 150; i++) {
			enum rot rot = ROT_FLIP;

			if (i >= 90)
				rot = ROT_SHORTEN;
			/* Remove sectors and files only from a closed log.
			 * After a power cut it can look like an unfinished
			 * write: a sector of zeros, or a file that does not
			 * exist. */
			if (i >= 110 && specimen.clean)
				rot = ROT_SECTOR_LOST;
			if (i >= 130 && specimen.clean)
				rot = ROT_SECTOR_MOVED;
			if (i >= 145 && specimen.clean)
				rot = ROT_GONE;
			check_damage(&specimen, &random, fake, rot, &tally);
		}
		fake_disk_free(specimen.fake);
	}
	fake_disk_free(fake);
	print_message("2100 changes: %u of them to bytes of the log; %u named "
		      "at open, %u at reading, %u did no harm\n",
		tally.changed, tally.at_open, tally.at_read, tally.harmless);
	assert_true(tally.changed >= 1000);
	assert_true(tally.at_open >= 500 && tally.at_read >= 400);
}

/* ---- damage after a power cut, when the stored log end is outdated ---- */

/* Write six blocks of 400 bytes, and sync every two. Then cut the power. */
static void make_small(struct fake_disk *left)
{
	static uint8_t block[400];
	struct fake_disk *live = fake_disk_new(1);
	struct block_log *log = must_open(live);

	for (uint64_t height = 1; height <= 6; height++) {
		memset(block, (int)height, sizeof(block));
		block_log_append(log, height, view_of(block, sizeof(block)));
		if (height % 2 == 0)
			block_log_sync(log);
	}
	fake_disk_cut(live, left, 0);
	block_log_close(&log);
	fake_disk_free(live);
}

/* Return the file offset of record i (from 0) that make_small wrote. */
static uint32_t small_at(uint32_t i)
{
	return 64 + i * record_span(400);
}

static struct fake_file *segment_file(struct fake_disk *fake)
{
	return is_vote(fake, 0) ? file_of(fake, 1) : file_of(fake, 0);
}

/* Check that the log reports this height as damaged. */
static void assert_bad(struct fake_disk *fake, uint64_t height)
{
	struct block_log *log;

	assert_int_equal(try_open(&log, fake), ERR_DAMAGED);
	assert_int_equal(open_bad, height);
}

/* Check that the log opens, but returns no block at the height `unread`, and
 * that the background reports the height `bad`. */
static void assert_bad_later(
	struct fake_disk *fake, uint64_t unread, uint64_t bad)
{
	static uint8_t block[LOG_BLOCK_MAX];
	struct block_log *log = must_open(fake);
	size_t size;

	assert_int_equal(block_log_damaged(log), 0);
	assert_int_equal(
		block_log_read(log, unread, block, &size), ERR_DAMAGED);
	assert_int_equal(block_log_damaged(log), unread);
	assert_int_equal(first_unsound(log), bad);
	block_log_close(&log);
}

/* Check that the log opens and ends at this height. */
static void assert_tip(struct fake_disk *fake, uint64_t height)
{
	struct block_log *log;

	assert_int_equal(try_open(&log, fake), ERR_OK);
	assert_int_equal(block_log_tip(log), height);
	block_log_close(&log);
}

TEST(a_later_block_is_a_witness)
{
	struct fake_disk *fake = fake_disk_new(7);

	/* Block 3 was synced before blocks 5 and 6, so its loss is an error. */
	make_small(fake);
	memset(segment_file(fake)->now + small_at(2), 0, 64);
	assert_bad(fake, 3);
	/* Blocks 5 and 6 were synced together, so both may be unfinished. */
	make_small(fake);
	memset(segment_file(fake)->now + small_at(4), 0, 64);
	assert_tip(fake, 4);
	fake_disk_free(fake);
}

TEST(rot_is_not_a_torn_write)
{
	struct fake_disk *fake = fake_disk_new(8);

	make_small(fake);
	segment_file(fake)->now[small_at(5) + 100] ^= 4;
	assert_bad(fake, 6);
	make_small(fake);
	segment_file(fake)->now[small_at(5) + 9] ^= 4;
	assert_bad(fake, 6);
	/* The power may have failed before this sector was written. */
	make_small(fake);
	memset(segment_file(fake)->now + 3072, 0, 512);
	assert_true(small_at(5) < 3072 && small_at(6) > 3072);
	assert_tip(fake, 5);
	fake_disk_free(fake);
}

TEST(an_old_copy_of_a_file_is_named)
{
	static uint8_t block[9000];
	struct fake_disk *fake = fake_disk_new(9);
	static struct fake_file copy;
	struct block_log *log = must_open(fake);

	/* Seven blocks of this size fill a segment, before and after the
	 * truncation. */
	for (uint64_t height = 1; height <= 7; height++)
		block_log_append(log, height, view_of(block, sizeof(block)));
	block_log_sync(log);
	copy = *segment_file(fake);
	block_log_truncate(log, 3);
	memset(block, 1, sizeof(block));
	for (uint64_t height = 4; height <= 10; height++)
		block_log_append(log, height, view_of(block, sizeof(block)));
	block_log_truncate(log, 9);
	block_log_close(&log);
	assert_tip(fake, 9);
	/* Replace only block 5 by its outdated version from before the
	 * truncation. The log reports it as damaged. */
	memcpy(segment_file(fake)->now + 64 + 4 * record_span(9000),
		copy.now + 64 + 4 * record_span(9000), record_span(9000));
	assert_bad_later(fake, 5, 5);
	/* All records of the old file are valid, but the next file does not
	 * continue them. */
	*segment_file(fake) = copy;
	assert_bad_later(fake, 4, 8);
	fake_disk_free(fake);
}

/* Write blocks 1 to 7, and replace all after the second by others, up to `tip`.
 * Then let the disk lose the writes to blocks 3 to 5. */
static void lose_writes(
	struct fake_disk *fake, struct block_log *log, uint64_t tip)
{
	static uint8_t block[9000];
	static struct fake_file copy;
	size_t span = record_span(sizeof(block)), at = 64 + 2 * span;

	memset(block, 0, sizeof(block));
	for (uint64_t height = 1; height <= 7; height++)
		block_log_append(log, height, view_of(block, sizeof(block)));
	block_log_sync(log);
	struct fake_file *file = segment_file(fake);
	copy = *file;

	block_log_truncate(log, 2);
	memset(block, 1, sizeof(block));
	for (uint64_t height = 3; height <= tip; height++)
		block_log_append(log, height, view_of(block, sizeof(block)));
	/* The vote file knows only the last truncation. */
	block_log_truncate(log, tip - 1);
	memcpy(file->now + at, copy.now + at, 3 * span);
}

TEST(outdated_records_in_a_row_are_never_read)
{
	/* The records are in the last segment, or in an older one. */
	for (uint64_t tip = 7; tip <= 10; tip += 3) {
		struct fake_disk *fake = fake_disk_new(10);
		struct block_log *log = must_open(fake);

		lose_writes(fake, log, tip);
		block_log_close(&log);
		for (uint64_t height = 3; height <= 5; height++)
			assert_bad_later(fake, height, 6);
		fake_disk_free(fake);
	}
}

TEST(outdated_records_are_not_read_after_a_pass_has_found_them)
{
	static uint8_t block[LOG_BLOCK_MAX];
	struct fake_disk *fake = fake_disk_new(11);
	struct block_log *log = must_open(fake);
	size_t size;

	lose_writes(fake, log, 10);
	block_log_verify_again(log);
	assert_int_equal(first_unsound(log), 6);
	assert_int_equal(block_log_read(log, 3, block, &size), ERR_DAMAGED);
	assert_int_equal(block_log_read(log, 6, block, &size), ERR_OK);
	block_log_close(&log);
	fake_disk_free(fake);
}

/* ---- a disk that brings back any earlier version of any file ---- */

enum { VERSIONS = 5 };

/* Write some segments, and truncate a part of them, again and again. Keep the
 * disk from before each truncation, and at the end. */
static void write_versions(struct fake_disk *disks[VERSIONS],
	struct log_model *model, struct random *random)
{
	static uint8_t block[LOG_BLOCK_MAX];
	struct fake_disk *live = disks[VERSIONS - 1];

	fake_disk_clear(live);
	struct block_log *log = must_open(live);
	memset(model, 0, sizeof(*model));
	for (size_t round = 0; round < VERSIONS - 1; round++) {
		uint64_t count = 2 + random_below(random, 12);

		while (count-- > 0) {
			size_t size = 9000 + random_below(random, 3) * 6000;

			model->content[++model->tip] = random_next(random);
			memcpy(block, &model->content[model->tip],
				sizeof(uint64_t));
			block_log_append(log, model->tip, view_of(block, size));
		}
		block_log_sync(log);
		fake_disk_copy(disks[round], live);
		model->tip -=
			random_below(random, model->tip < 12 ? model->tip : 12);
		block_log_truncate(log, model->tip);
	}
	block_log_close(&log);
}

/* Give a disk some segments of an earlier one, in place of its own. */
static void bring_back(
	struct fake_disk *fake, struct fake_disk *old, struct random *random)
{
	for (size_t i = 0; i < old->names.count; i++) {
		const char *name = old->names.items[i].text;

		if (is_vote(old, i) || !random_chance(random, 500))
			continue;
		fake->files[fake_open(fake, name, !fake_find(fake, name))] =
			*file_of(old, i);
	}
}

TEST(no_mix_of_old_files_returns_a_removed_block)
{
	static uint8_t block[LOG_BLOCK_MAX];
	static struct log_model model;
	struct fake_disk *disks[VERSIONS], *fake = fake_disk_new(1);
	unsigned returned = 0, refused = 0;
	struct random random;

	random_seed(&random, 14);
	for (size_t i = 0; i < VERSIONS; i++)
		disks[i] = fake_disk_new(i);

	for (unsigned i = 0; i < 1000; i++) {
		struct block_log *log;
		size_t size;

		if (i % 10 == 0)
			write_versions(disks, &model, &random);
		fake_disk_copy(fake, disks[VERSIONS - 1]);
		for (unsigned k = 0; k <= i % 2; k++)
			bring_back(fake,
				disks[random_below(&random, VERSIONS - 1)],
				&random);
		if (try_open(&log, fake) != ERR_OK)
			continue;

		assert_int_equal(block_log_tip(log), model.tip);
		for (uint64_t height = 1; height <= model.tip; height++) {
			if (block_log_read(log, height, block, &size) !=
				ERR_OK) {
				refused++;
				continue;
			}
			returned++;
			assert_memory_equal(block, &model.content[height],
				sizeof(uint64_t));
		}
		assert_true(
			block_log_damaged(log) == 0 || first_unsound(log) > 0);
		block_log_close(&log);
	}

	assert_true(returned > 1000 && refused > 1000);
	for (size_t i = 0; i < VERSIONS; i++)
		fake_disk_free(disks[i]);
	fake_disk_free(fake);
}

/* ---- random bytes, and false headers with a valid checksum ---- */

static void try_to_use(struct fake_disk *fake)
{
	static uint8_t out[LOG_BLOCK_MAX];
	struct disk disk = fake_disk_of(fake);
	struct block_log *log;
	size_t size;
	enum err err = try_open(&log, fake);

	if (err != ERR_OK &&
		block_log_repair_on(&disk, open_bad, open_why) == ERR_OK)
		err = try_open(&log, fake);
	if (err != ERR_OK)
		return;
	for (uint64_t i = 0; i < 5; i++)
		if (block_log_read(log, block_log_base(log) + i, out, &size) ==
			ERR_OK)
			assert_true(size <= LOG_BLOCK_MAX);
	(void)first_unsound(log);
	if (block_log_tip(log) < UINT64_MAX / 2) {
		block_log_append(
			log, block_log_tip(log) + 1, view_text("next"));
		block_log_sync(log);
	}
	block_log_close(&log);
}

TEST(random_bytes_do_no_harm)
{
	static struct specimen specimen;
	struct fake_disk *fake = fake_disk_new(2);
	struct random random;

	random_seed(&random, 12);
	make_specimen(&specimen, 3, true);
	for (unsigned i = 0; i < 400; i++) {
		struct fake_file *file;
		uint32_t from;

		fake_disk_copy(fake, specimen.fake);
		file = file_of(fake, random_below(&random, fake->names.count));
		from = (uint32_t)random_below(&random, file->size);
		if (i % 4 == 0)
			from = 0;
		for (uint32_t at = from; at < file->size; at++)
			file->now[at] = (uint8_t)random_next(&random);
		try_to_use(fake);
	}
	fake_disk_free(specimen.fake);
	fake_disk_free(fake);
}

TEST(false_heads_do_no_harm)
{
	static struct specimen specimen;
	struct fake_disk *fake = fake_disk_new(3);
	struct random random;

	random_seed(&random, 13);
	make_specimen(&specimen, 4, true);
	for (unsigned i = 0; i < 600; i++) {
		struct fake_file *file;
		uint8_t *head;
		const uint8_t *salt = NULL;
		size_t name = random_below(&random, specimen.fake->names.count);

		fake_disk_copy(fake, specimen.fake);
		if (is_vote(fake, name))
			continue;
		file = file_of(fake, name);
		salt = file->now + 32; /* the log's salt (store/record.h) */
		head = file->now;
		if (i % 8)
			head += 64 * random_below(&random, file->size / 64);
		/* Set a field of 4 or 8 bytes to -1, 0, 1 or a random value. */
		for (unsigned n = 1 + (unsigned)random_below(&random, 2); n;
			n--) {
			uint64_t value = random_below(&random, 3) - 1;
			uint8_t *field = head + 4 * random_below(&random, 10);

			if (random_chance(&random, 300))
				value = random_next(&random);
			if (random_chance(&random, 500))
				little_put32(field, (uint32_t)value);
			else
				little_put64(field, value);
		}
		head_set_checksum(head, salt);
		try_to_use(fake);
	}
	fake_disk_free(specimen.fake);
	fake_disk_free(fake);
}

/* ---- the file `vote` ---- */

static struct fake_file *vote_file(struct fake_disk *fake)
{
	return &fake->files[fake_find(fake, "vote")->file];
}

/* Check that the log has the record and the blocks from before the damage. */
static void assert_content(
	const struct specimen *specimen, struct fake_disk *fake)
{
	struct block_log *log = must_open(fake);

	assert_true(model_fits(&specimen->content, log));
	block_log_close(&log);
}

TEST(a_torn_vote_falls_back_to_the_other)
{
	static struct specimen specimen;
	struct fake_disk *fake = fake_disk_new(4);

	make_specimen(&specimen, 5, true);
	assert_true(specimen.content.record != 0);
	for (uint32_t sector = 0; sector < 4; sector++) {
		fake_disk_copy(fake, specimen.fake);
		memset(vote_file(fake)->now + sector * 4096 + 256, 0, 256);
		assert_content(&specimen, fake);
	}
	fake_disk_free(specimen.fake);
	fake_disk_free(fake);
}

/* The first two sectors of the file `vote` have the newest record. It is not
 * lost even if the power fails while the log is opened. */
TEST(a_vote_file_that_is_cut_in_half)
{
	static struct specimen specimen;
	struct fake_disk *fake = fake_disk_new(4);
	struct fake_disk *left = fake_disk_new(4);

	make_specimen(&specimen, 5, true);
	for (uint64_t cut_at = 0; cut_at < 12; cut_at++) {
		fake_disk_copy(fake, specimen.fake);
		struct fake_file *file = vote_file(fake);
		file->size = file->durable_size = 8192;
		memcpy(file->durable, file->now, 8192);
		memset(file->now + 8192, 0, 8192);
		memset(file->durable + 8192, 0, 8192);
		fake->calls = 0;
		fake->tears = true;
		fake->image = left;
		fake->cut_at = cut_at;
		assert_content(&specimen, fake);
		if (cut_at > 0 && fake->calls >= cut_at)
			assert_content(&specimen, left);
	}
	fake_disk_free(specimen.fake);
	fake_disk_free(fake);
	fake_disk_free(left);
}

TEST(a_lost_vote_is_named)
{
	static struct specimen specimen;
	struct fake_disk *fake = fake_disk_new(5);
	struct disk disk = fake_disk_of(fake);
	struct block_log *log;
	uint8_t record[LOG_VOTE_MAX];

	make_specimen(&specimen, 6, true);
	fake_disk_copy(fake, specimen.fake);
	fake_remove(fake, "vote");
	assert_int_equal(try_open(&log, fake), ERR_DAMAGED);
	assert_int_equal(open_bad, 0);
	assert_non_null(strstr(open_why, "must not vote"));
	assert_int_equal(block_log_repair_on(&disk, 0, open_why), ERR_OK);
	assert_int_equal(try_open(&log, fake), ERR_OK);
	assert_int_equal(block_log_tip(log), 0);
	assert_int_equal(block_log_load_vote(log, record), 0);
	assert_true(block_log_lost_tip(log) >= specimen.content.tip);
	block_log_close(&log);
	fake_disk_free(specimen.fake);
	fake_disk_free(fake);
}
