/* sim/files.c -- real log files on a disk in memory, and their power
 * cuts. */
#include "lab/cluster/files.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "node/io/log_writer.h"
#include "store/block_log.h"
#include "lab/world/grow.h"
#include "fake_disk.h"

enum { SEGMENT_SIZE = 1 << 17, CALLS_OF_A_JOB = 5 };

struct files {
	struct fake_disk *disk, *spare, *backup;
	bool has_backup;
	struct block_log *log;
	uint64_t saves; /* the number of the last save */
	size_t job_count, job_room;
	struct log_job **jobs;
	uint8_t block[LOG_BLOCK_MAX];
};

struct files *files_new(void)
{
	struct files *files = calloc(1, sizeof(*files));
	CHECK(files);
	files->disk = fake_disk_new(1);
	files->spare = fake_disk_new(1);
	files->backup = fake_disk_new(1);
	return files;
}

/* Close the log and drop the pending writes, as when the process ends. */
static void close_log(struct files *files)
{
	if (files->log)
		block_log_close(&files->log);
	for (size_t i = 0; i < files->job_count; i++)
		free(files->jobs[i]);
	files->job_count = 0;
}

void files_free(struct files *files)
{
	if (!files)
		return;
	close_log(files);
	fake_disk_free(files->disk);
	fake_disk_free(files->spare);
	fake_disk_free(files->backup);
	free(files->jobs);
	free(files);
}

/* Open the log as a node does at its start. A power cut alone must not damage
 * it. */
static void open_log(struct files *files)
{
	struct disk disk = fake_disk_of(files->disk);
	uint64_t first_bad;
	char why[200];
	files->disk->cut_at = 0;
	enum err err = block_log_open_on(
		&files->log, &disk, SEGMENT_SIZE, &first_bad, why);
	if (err != ERR_OK)
		fprintf(stderr, "the log does not open: %s\n", why);
	CHECK(err == ERR_OK);
}

static void swap(struct fake_disk **a, struct fake_disk **b)
{
	struct fake_disk *was = *a;
	*a = *b;
	*b = was;
}

void files_begin(struct files *files, uint64_t seed)
{
	close_log(files);
	fake_disk_clear(files->disk);
	random_seed(&files->disk->random, seed);
	files->disk->identity = 1;
	files->has_backup = false;
	open_log(files);
	block_log_set_recovered(files->log); /* a new node needs no recovery */
}

/* ---- pending writes, as jobs for node/io/log_writer.c ---- */

static void add_job(struct files *files, struct log_job *job)
{
	files->jobs = grow(files->jobs, &files->job_room, files->job_count + 1,
		sizeof(*files->jobs));
	files->jobs[files->job_count++] = job;
}

void files_save(struct files *files, struct view record,
	const struct engine_block *blocks, size_t count)
{
	add_job(files, log_job_save(++files->saves, record, blocks, count));
}

void files_cut(struct files *files, uint64_t height)
{
	add_job(files, log_job_truncate(height));
}

void files_reset(struct files *files, uint64_t height)
{
	add_job(files, log_job_reset(height));
}

void files_recovered(struct files *files)
{
	add_job(files, log_job_recovered());
}

static void run_jobs(struct files *files, size_t count)
{
	if (count == 0)
		return;
	log_writer_run(files->log, (void *const *)files->jobs, count);
	for (size_t i = 0; i < count; i++)
		free(files->jobs[i]);
	files->job_count -= count;
	memmove(files->jobs, files->jobs + count,
		files->job_count * sizeof(*files->jobs));
}

void files_finish_save(struct files *files)
{
	size_t count = 0;
	while (count < files->job_count && files->jobs[count]->task == 0)
		count++;
	CHECK(count < files->job_count);
	run_jobs(files, count + 1);
}

/* ---- calls that need a stopped node ---- */

void files_crash(struct files *files, bool kept_all)
{
	struct fake_disk *disk = files->disk;
	size_t calls = 1 + CALLS_OF_A_JOB * files->job_count;
	disk->image = files->spare;
	disk->cut_at =
		kept_all ? 0
			 : disk->calls + 1 + random_below(&disk->random, calls);
	run_jobs(files, files->job_count);
	if (kept_all)
		fake_disk_copy(files->spare, disk);
	else if (disk->calls < disk->cut_at)
		fake_disk_crash(disk, files->spare);
	disk->cut_at = 0;
	close_log(files);
	swap(&files->disk, &files->spare);
	open_log(files);
}

void files_damage(struct files *files, uint64_t height)
{
	struct disk disk = fake_disk_of(files->disk);
	char why[200];
	close_log(files);
	enum err err = block_log_repair_on(&disk, height + 1, why);
	CHECK(err == ERR_OK);
	open_log(files);
}

void files_truncate(struct files *files, uint64_t height)
{
	add_job(files, log_job_discard(height));
	run_jobs(files, files->job_count);
}

void files_forget(struct files *files, uint64_t height)
{
	files_cut(files, height);
	run_jobs(files, files->job_count);
}

void files_empty_log(struct files *files, uint64_t height)
{
	block_log_reset(files->log, height);
}

void files_discard_log(struct files *files)
{
	block_log_clear(files->log);
}

void files_lose(struct files *files, bool back_up)
{
	uint64_t identity = files->disk->identity;
	close_log(files);
	if (back_up && files->has_backup)
		fake_disk_copy(files->disk, files->backup);
	else
		fake_disk_clear(files->disk);
	files->disk->identity = identity + 1;
	open_log(files);
}

/* ---- calls for running and stopped nodes ---- */

void files_compact(struct files *files, uint64_t height)
{
	block_log_compact(files->log, height);
}

void files_back_up(struct files *files)
{
	struct random random = files->backup->random;
	fake_disk_copy(files->backup, files->disk);
	files->backup->random = random;
	files->has_backup = true;
}

void files_state_read(const struct files *files, struct files_state *out)
{
	const struct block_log *log = files->log;
	out->base = block_log_base(log);
	out->tip = block_log_tip(log);
	out->lost_tip = block_log_lost_tip(log);
	out->must_recover = block_log_must_recover(log);
	out->record_size = block_log_load_vote(log, out->record);
}

bool files_have_block(struct files *files, uint64_t height, struct view block)
{
	size_t size;
	enum err err = block_log_read(files->log, height, files->block, &size);
	return err == ERR_OK && view_equal(view_of(files->block, size), block);
}
