/* binding/calls/changes.c -- the stream of perch/changes.h. See blocks.c for
 * the call "next".
 */
#include <perch/changes.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "binding/job.h"
#include "binding/warning.h"
#include "client/history.h"

struct change_stream {
	struct perch *client;
	struct perch_changes *stream;
	struct warning warning;
	int64_t limit_ms; /* the time limit of the next call */
};

static void changes_free(void *state)
{
	struct change_stream *self = state;

	perch_changes_close(&self->stream);
	perch_close(&self->client);
	free(self);
}

static const struct object_type changes_type = {changes_free};

/* Return the height of the first block. */
static bool run_changes(struct perch_job *job)
{
	struct perch_changes_config config = {
		.whole_network = !job->settings->can_sign};
	struct perch_key company;

	if (arg(job, "port") != NULL)
		config.port = arg_name(job, "port");
	if (arg(job, "company") != NULL) {
		read_hex(job, "company", arg(job, "company"), &company,
			sizeof(company));
		config.company = &company;
	}
	if (arg(job, "height") != NULL)
		config.height = read_uint(
			job, "height", arg(job, "height"), 1, HEIGHT_MAX);

	struct change_stream *self = calloc(1, sizeof(*self));
	CHECK(self != NULL);
	self->limit_ms = WARNING_FIRST_MS;
	/* The object owns the client also after a failure, because the job uses
	 * the client until it ends. */
	job_make_object(job, &changes_type, self);
	if (!job_connect_own(job, &self->client) ||
		!perch_changes_open(&job->call, &config, &self->stream))
		return false;

	put_uint(job, NULL, perch_changes_height(self->stream));
	return true;
}

static void put_change(struct perch_job *job, const struct perch_change *change)
{
	const struct perch_reservation *record = &change->reservation;

	put_map(job, NULL, "Change");
	put_text(job, "pad", record->pad);
	put_time(job, "start", record->start);
	put_time(job, "end", record->end);
	put_uint(job, "height", change->height);
	put_time(job, "time", change->time);
	put_text(job, "kind", change->is_request ? "requested" : "changed");
	put_hex(job, "reservation", &record->id, sizeof(record->id));
	put_text(job, "state", perch_state_name(record->state));
	put_text(job, "port", record->port);
	if (change->cause == 0)
		put_text(job, "cause", "time");
	else
		put_operation_name(job, "cause", change->cause);

	put_hex(job, "operator", &record->operator_key,
		sizeof(record->operator_key));
	put_text(job, "aircraft", record->aircraft);
	put_text(job, "movement", movement_name(record->movement));
	put_uint(job, "nonce", record->nonce);
	put_flag(job, "proved", change->proved);
	put_flag(job, "emergency", (record->flags & PERCH_EMERGENCY) != 0);
	put_flag(job, "landed", reservation_has_landed(record));
	put_end(job);
}

/* A short time limit gives an early warning. But a large timetable on a slow
 * link needs longer, so the limit doubles up to the client's own. */
static void choose_limit(
	struct change_stream *self, const struct perch_job *job)
{
	if (strcmp(job->call.error.code, "idle") == 0)
		self->limit_ms = WARNING_FIRST_MS;
	else if (self->limit_ms < job->settings->timeout_ms)
		self->limit_ms *= 2;
}

static bool run_next_changes(struct perch_job *job)
{
	struct change_stream *self = job->state;
	struct perch_change change;

	if (!job_connect_own(job, &self->client))
		return false;
	for (;;) {
		job->call.timeout_ms = self->limit_ms;
		if (perch_next_change(&job->call, self->stream, &change))
			break;
		if (job->call.error.kind != PERCH_NO_ANSWER)
			return false;
		choose_limit(self, job);
		if (warning_put(job, &self->warning))
			return true;
	}

	self->warning = (struct warning){0};
	put_list(job, NULL);
	do
		put_change(job, &change);
	while (perch_has_change(self->stream) &&
		perch_next_change(&job->call, self->stream, &change));
	put_end(job);
	return true;
}

const struct binding_call calls_changes[] = {
	{"changes", &client_type, LANE_ORDINARY, run_changes},
	{"next", &changes_type, LANE_ENDLESS, run_next_changes},
	{0},
};
