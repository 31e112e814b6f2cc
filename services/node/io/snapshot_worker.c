/* node/io/snapshot_worker.c -- see snapshot_worker.h. */
#include "snapshot_worker.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "replica/validation.h"
#include "service/memory.h"

/* A loaded state has up to so many times the bytes of its snapshot. */
enum { STATE_FACTOR = 4 };

struct snapshot_job *snapshot_job_new(
	enum snapshot_command command, size_t room)
{
	struct snapshot_job *job = malloc(sizeof(*job) + room);

	CHECK(job != NULL);
	memset(job, 0, sizeof(*job));
	job->command = command;
	job->room = room;
	return job;
}

/* ---- the validation ---- */

static enum err load(struct snapshot_worker *worker, struct snapshot_job *job,
	const struct snapshot_file *file, void *memory)
{
	uint8_t room[SNAPSHOT_READ_MIN];
	struct snapshot_validation validation = {.state = NULL};
	struct header header;
	struct view bytes;

	enum err err = header_decode(&header, view_of(job->bytes, job->size));
	if (err == ERR_OK)
		err = validation_begin(&validation, memory, worker->limits,
			worker->genesis, &header, file->size);

	while (err == ERR_BUSY && !atomic_load(&worker->stops)) {
		/* A page that finds no room in its file ends the process. */
		if (job->spares_memory && snapshot_room(&worker->disk) == 0)
			return ERR_DISK;
		err = snapshot_file_read(file, &bytes, validation.loader.offset,
			room, sizeof(room));
		if (err == ERR_OK)
			err = validation_step(&validation, bytes);
	}
	job->epoch = validation.epoch;
	return err;
}

static void *validation_memory(const struct snapshot_worker *worker,
	const struct snapshot_job *job, size_t size)
{
	char path[PATH_MAX];

	if (!job->spares_memory)
		return memory_new(size);
	if (snapshot_room(&worker->disk) / STATE_FACTOR < job->offset)
		return NULL;
	snprintf(path, sizeof(path),
		"%s/" SNAPSHOT_DIRECTORY "/validation.draft",
		worker->directory);
	return memory_new_in_file(path, size);
}

static enum err try_draft(
	struct snapshot_worker *worker, struct snapshot_job *job)
{
	size_t size = validation_bytes(worker->limits);
	struct snapshot_file file;

	enum err err =
		snapshot_file_open_draft(&file, &worker->drafts[job->source]);
	if (err != ERR_OK)
		return err;

	void *memory = validation_memory(worker, job, size);
	err = memory == NULL ? ERR_DISK : load(worker, job, &file, memory);
	memory_free(memory, size);
	snapshot_file_close(&file);
	return err;
}

/* ---- the jobs ---- */

static int change_draft(
	struct snapshot_worker *worker, struct snapshot_job *job)
{
	static const char *const names[] = {"own.draft", "fetched.draft"};
	struct snapshot_draft *draft = &worker->drafts[job->source];
	struct view bytes = view_of(job->bytes, job->size);

	if (job->command == SNAPSHOT_JOB_WRITE && job->offset == 0)
		snapshot_draft_begin(
			draft, &worker->disk, names[job->source], job->height);
	if (draft->disk == NULL)
		return -ECANCELED;
	if (job->command == SNAPSHOT_JOB_PUBLISH)
		return snapshot_draft_publish(draft);

	CHECK(job->offset == draft->size && job->height == draft->height);
	if (job->command == SNAPSHOT_JOB_WRITE)
		return snapshot_draft_write(draft, bytes);

	int error = snapshot_draft_finish(draft, bytes, &job->signature);
	if (error != 0)
		return error;
	if (job->command == SNAPSHOT_JOB_KEEP)
		return snapshot_draft_publish(draft);
	job->err = try_draft(worker, job);
	return 0;
}

/* A client that resumes at a height executes the blocks from the snapshot
 * before it. So keep a snapshot if, without it, a client would execute more
 * than DETOUR_MAX old blocks for each block that it has missed. The gaps then
 * grow geometrically, and the number of snapshots is logarithmic. */
static void prune(const struct disk *disk, const struct snapshot_job *job)
{
	enum { DETOUR_MAX = 3 };
	uint64_t newer = job->height, older;

	for (uint64_t height = snapshot_file_newest(disk, newer - 1);
		height != 0; height = older) {
		older = snapshot_file_newest(disk, height - 1);
		bool is_needed =
			height >= job->oldest &&
			(older < job->oldest ||
				newer - older >
					DETOUR_MAX * (job->height - newer));

		if (is_needed || height == job->spared[0] ||
			height == job->spared[1])
			newer = height;
		else
			snapshot_file_remove(disk, height);
	}
}

static void run_job(struct snapshot_worker *worker, struct snapshot_job *job)
{
	switch (job->command) {
	case SNAPSHOT_JOB_WRITE:
	case SNAPSHOT_JOB_KEEP:
	case SNAPSHOT_JOB_VALIDATE:
	case SNAPSHOT_JOB_PUBLISH:
		job->error = change_draft(worker, job);
		if (job->error != 0)
			snapshot_draft_drop(&worker->drafts[job->source]);
		return;
	case SNAPSHOT_JOB_DROP:
		snapshot_draft_drop(&worker->drafts[job->source]);
		return;
	case SNAPSHOT_JOB_PRUNE:
		prune(&worker->disk, job);
		return;
	case SNAPSHOT_JOB_VERIFY:
		job->err = snapshot_file_verify(&worker->disk, job->height);
		if (job->err == ERR_DAMAGED)
			snapshot_file_remove(&worker->disk, job->height);
		return;
	}
}

static void run(void *context, void *const *jobs, size_t count)
{
	for (size_t i = 0; i < count; i++)
		run_job(context, jobs[i]);
}

void snapshot_worker_start(
	struct worker **out, struct bus *bus, struct snapshot_worker *worker)
{
	snapshot_file_sweep(&worker->disk);
	worker_start(out, bus, run, worker);
}

void snapshot_worker_stop(
	struct worker **thread, struct snapshot_worker *worker)
{
	atomic_store(&worker->stops, true);
	worker_stop(thread, free);
	for (size_t i = 0; i < SOURCES; i++)
		snapshot_draft_drop(&worker->drafts[i]);
}
