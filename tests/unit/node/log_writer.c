/* tests/unit/node/log_writer.c -- a block or record that the log writer reports
 * as written survives a power cut. */
/* test: short */
#include "unit/unit.h"

#include <string.h>

#include "crypto/crypto.h"
#include "unit/fixtures/log_model.h"
#include "node/io/log_writer.h"
#include "support/keys.h"

enum { SAVES = 60, DEADLINE_MS = 20000 };

/* Wait until the log writer has finished a job, and return that job. */
static struct log_job *take(struct bus *bus, struct worker *worker)
{
	struct log_job *job;

	while ((job = worker_take(worker)) == NULL)
		assert_true(
			bus_wait(bus, NULL, NULL, 0, -1, NULL, DEADLINE_MS));
	return job;
}

/* Make a job that saves a block, the engine's record, or both. */
static struct log_job *save(struct log_model *model, uint64_t task)
{
	static uint8_t bytes[LOG_BLOCK_MAX];
	uint8_t record[LOG_VOTE_MAX];
	struct engine_block block = {0};
	bool has_block = task % 3 != 0, has_record = task % 3 != 1;

	if (has_block) {
		model->content[++model->tip] = task;
		block.ref.header.height = model->synced = model->tip;
		block.ref.bytes = view_of(bytes, model_block(task, bytes));
	}
	if (has_record)
		model->record = task;
	return log_job_save(task,
		has_record ? model_record(task, record) : view_of(NULL, 0),
		&block, has_block);
}

static void assert_left(const struct log_model *model, struct fake_disk *fake)
{
	struct fake_disk *left = fake_disk_new(1);

	fake_disk_cut(fake, left, 0);
	struct block_log *log = must_open(left);
	assert_true(model_fits(model, log));
	block_log_close(&log);
	fake_disk_free(left);
}

TEST(a_batch_keeps_its_newest_record)
{
	struct fake_disk *fake = fake_disk_new(7);
	struct block_log *log = must_open(fake);
	static struct log_model model;
	void *jobs[SAVES];

	for (size_t i = 0; i < SAVES; i++)
		jobs[i] = save(&model, 1 + i);
	log_writer_run(log, jobs, SAVES);
	assert_left(&model, fake);

	for (size_t i = 0; i < SAVES; i++)
		free(jobs[i]);
	block_log_close(&log);
	fake_disk_free(fake);
}

TEST(power_cut)
{
	struct fake_disk *fake = fake_disk_new(7);
	static struct log_model model;
	struct keypair pair;
	struct worker *worker;
	struct bus *bus;

	pair = pair_of(1);
	assert_int_equal(bus_open(&bus, &pair), ERR_OK);
	struct block_log *log = must_open(fake);
	log_writer_start(&worker, bus, log);
	for (uint64_t task = 1; task <= SAVES; task++) {
		worker_submit(worker, save(&model, task));
		free(take(bus, worker));
		assert_left(&model, fake);
	}
	worker_stop(&worker, free);
	block_log_close(&log);
	bus_close(&bus);
	fake_disk_free(fake);
}
