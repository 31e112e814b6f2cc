/* binding/calls/blocks.c -- the stream of perch/stream.h.
 *
 * The call "next" of any stream waits until it has items, and returns a list of
 * them. If it cannot make progress, it returns a string instead, which the
 * package shows as a warning before it calls again. A package has only one such
 * job at a time for each stream.
 */
#include <perch/stream.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "binding/job.h"
#include "binding/warning.h"
#include "client/host.h"

struct blocks_reading {
	struct perch *client;
	struct perch_stream stream;
	struct warning warning;
};

static void blocks_free(void *state)
{
	struct blocks_reading *self = state;

	perch_close(&self->client);
	free(self);
}

static const struct object_type blocks_type = {blocks_free};

/* The stream connects when it is first read. */
static bool run_blocks(struct perch_job *job)
{
	struct perch_stream stream = {
		.height = read_uint(
			job, "height", arg(job, "height"), 1, HEIGHT_MAX),
		.has_parent = arg(job, "parent") != NULL,
		/* No package returns the bytes of a block. */
		.omits_signatures = true,
	};

	if (stream.has_parent)
		read_hex(job, "parent", arg(job, "parent"), &stream.parent,
			sizeof(stream.parent));
	if (!job_is_valid(job))
		return false;

	struct blocks_reading *self = calloc(1, sizeof(*self));
	CHECK(self != NULL);
	self->stream = stream;
	job_make_object(job, &blocks_type, self);
	return true;
}

static bool run_next(struct perch_job *job)
{
	struct blocks_reading *self = job->state;
	struct perch_block block;

	job->call.timeout_ms = WARNING_FIRST_MS;
	if (!job_connect_own(job, &self->client))
		return false;
	while (!perch_next_block(&job->call, &self->stream, &block)) {
		if (job->call.error.kind != PERCH_NO_ANSWER)
			return false;
		if (warning_put(job, &self->warning))
			return true;
	}

	self->warning = (struct warning){0};
	put_list(job, NULL);
	do
		put_block(job, &block);
	while (perch_has_block(self->client) &&
		perch_next_block(&job->call, &self->stream, &block));
	put_end(job);
	return true;
}

const struct binding_call calls_blocks[] = {
	{"blocks", &client_type, LANE_AT_ONCE, run_blocks},
	{"next", &blocks_type, LANE_ENDLESS, run_next},
	{0},
};
