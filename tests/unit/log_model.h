/* tests/unit/log_model.h -- a model of what a block log must contain. */
#ifndef PERCH_TESTS_UNIT_LOG_MODEL_H
#define PERCH_TESTS_UNIT_LOG_MODEL_H

#include <stdio.h>

#include "base/view.h"
#include "sim/fake_disk.h"
#include "store/block_log.h"

enum { MODEL_MAX = 4096, MODEL_SEGMENT = 1 << 16 };

struct log_model {
	uint64_t base, synced, tip;
	uint64_t compacted; /* highest block that the log can have deleted */
	uint64_t record;    /* seed of the engine record's bytes; 0: none */
	uint64_t content[MODEL_MAX]; /* by height: seed of the block's bytes */
};

/* Set by the last try_open(): the first damaged height, and the reason. */
__attribute__((unused)) static uint64_t open_bad;
__attribute__((unused)) static char open_why[200];

static inline enum err try_open(struct block_log **log, struct fake_disk *fake)
{
	struct disk disk = fake_disk_of(fake);

	*log = NULL;
	open_bad = UINT64_MAX;
	return block_log_open_on(
		log, &disk, MODEL_SEGMENT, &open_bad, open_why);
}

/* Open a log. Fail if it is damaged or lacks an acknowledged block. */
static inline struct block_log *must_open(struct fake_disk *fake)
{
	struct block_log *log;
	enum err err = try_open(&log, fake);

	if (err)
		print_error("%s\n", open_why);
	assert_int_equal(err, ERR_OK);
	assert_int_equal(block_log_lost_tip(log), 0);
	return log;
}

/* Write a random block, made from the seed `content`, to `out`. Return its
 * size. */
static inline size_t model_block(uint64_t content, uint8_t out[LOG_BLOCK_MAX])
{
	struct random random;
	size_t size;

	random_seed(&random, content);
	switch (random_below(&random, 8)) {
	case 0:
		size = 1 + random_below(&random, 12000);
		break;
	case 1:
		size = 1 + random_below(&random, 64);
		break;
	default:
		size = 1 + random_below(&random, 1500);
		break;
	}
	for (size_t i = 0; i < size; i++)
		out[i] = (uint8_t)random_next(&random);
	return size;
}

static inline struct view model_record(
	uint64_t record, uint8_t out[LOG_VOTE_MAX])
{
	struct random random;
	size_t size;

	random_seed(&random, record);
	size = record ? 1 + random_below(&random, LOG_VOTE_MAX) : 0;
	for (size_t i = 0; i < size; i++)
		out[i] = (uint8_t)random_next(&random);
	return view_of(out, size);
}

static inline bool model_record_fits(
	const struct log_model *model, const struct block_log *log)
{
	uint8_t want[LOG_VOTE_MAX];
	uint8_t got[LOG_VOTE_MAX];
	struct view record = model_record(model->record, want);

	return view_equal(record, view_of(got, block_log_load_vote(log, got)));
}

/* True if the log holds what the model holds. Only blocks that were not synced
 * are allowed to be missing, at the end. */
static inline bool model_fits(
	const struct log_model *model, struct block_log *log)
{
	static uint8_t want[LOG_BLOCK_MAX];
	static uint8_t got[LOG_BLOCK_MAX];
	uint64_t base = block_log_base(log);
	uint64_t tip = block_log_tip(log);
	size_t size;

	if (base < model->base || base > model->compacted ||
		tip < model->synced || tip > model->tip ||
		!model_record_fits(model, log))
		return false;
	for (uint64_t height = base + 1; height <= tip; height++) {
		size_t want_size = model_block(model->content[height], want);

		if (block_log_read(log, height, got, &size) != ERR_OK ||
			!view_equal(
				view_of(want, want_size), view_of(got, size)))
			return false;
	}
	return block_log_read(log, tip + 1, got, &size) == ERR_NOT_FOUND &&
	       block_log_read(log, base, got, &size) == ERR_NOT_FOUND;
}

/* Set the model's heights to those of a log that was opened again. All its
 * blocks are durable now. */
static inline void model_settle(struct log_model *model, struct block_log *log)
{
	model->base = block_log_base(log);
	model->compacted = model->base;
	model->tip = block_log_tip(log);
	model->synced = model->tip;
}

/* Make the same random change to the model and to the log. `*next` is the seed
 * of the next block or record. No seed is used twice. */
static inline void model_step(struct log_model *model, struct block_log *log,
	struct random *random, uint64_t *next)
{
	static uint8_t block[LOG_BLOCK_MAX];
	uint8_t record[LOG_VOTE_MAX];
	unsigned what = (unsigned)random_below(random, 100);
	uint64_t block_count = model->tip - model->base;
	uint64_t height;

	if (what < 60 && model->tip + 1 < MODEL_MAX) {
		model->tip++;
		model->content[model->tip] = (*next)++;
		block_log_append(log, model->tip,
			view_of(block, model_block(model->content[model->tip],
					       block)));
	} else if (what < 80) {
		model->synced = model->tip;
		block_log_sync(log);
	} else if (what < 88) {
		height = model->tip - random_below(random, block_count / 2 + 1);
		/* Truncation is durable at once, unless it removes nothing. */
		if (height < model->tip)
			model->synced = height;
		model->tip = height;
		block_log_truncate(log, height);
	} else if (what < 96) {
		model->record = (*next)++;
		block_log_save_vote(log, model_record(model->record, record));
	} else if (what < 99) {
		model->compacted += random_below(random, block_count + 1);
		block_log_compact(log, model->compacted);
		model->base = block_log_base(log);
		assert_true(model->base <= model->compacted);
		model->compacted = model->base;
	} else if (model->tip + 10 < MODEL_MAX) {
		height = model->tip + random_below(random, 10);
		model->base = height;
		model->compacted = height;
		model->synced = height;
		model->tip = height;
		block_log_reset(log, height);
	}
}

#endif
