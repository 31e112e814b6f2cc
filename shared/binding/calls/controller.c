/* binding/calls/controller.c -- the controller of perch/controller.h.
 *
 * A task is a record of the type Request, Clearance, Unreported or Occupant,
 *and also has that name as `kind`. An answer gets its fields back.
 *
 * The calls "tasks", "next_task" and "finish" return a map:
 *
 *	log      the new lines of the log, each with `is_warning` and `text`
 *	tasks    a list, which has at most one task after "next_task"
 *	failure  nil, or the `code` and the `text` of the controller's end
 */
#include <perch/controller.h>
#include <stdlib.h>
#include <string.h>

#include "binding/job.h"
#include "port/io/settings.h"
#include "port/io/thread.h"

enum {
	/* "next_task" returns after this time without a task. Only a package
	 * that calls again shows that its program still runs. */
	NEXT_TASK_MS = 200,
	REASON_MAX = 64,
};

static const char *const task_types[] = {
	[PERCH_TASK_REQUEST] = "Request",
	[PERCH_TASK_CLEARANCE] = "Clearance",
	[PERCH_TASK_UNREPORTED] = "Unreported",
	[PERCH_TASK_OCCUPANT] = "Occupant",
};

static void controller_free(void *state)
{
	perch_controller_close(&(struct perch_controller *){state});
}

static const struct object_type controller_type = {controller_free};

/* ---- opening ---- */

/* Return the settings in a file of perch-controller. Paths are bytes. */
static bool run_controller_settings(struct perch_job *job)
{
	struct controller_settings settings = {
		{.settings = arg_path(job, "path")}};
	const struct perch_controller_config *found = &settings.config;
	bool is_read = job_is_valid(job) &&
		       controller_settings_read(&job->call, &settings);

	if (is_read) {
		put_map(job, NULL, NULL);
		put_bytes(job, "genesis", view_text(found->genesis));
		put_bytes(job, "key", view_text(found->key));
		put_bytes(job, "port", view_text(found->port));
		put_bytes(job, "evaluator",
			view_text(found->evaluator != NULL ? found->evaluator
							   : ""));
		put_end(job);
	}
	free(settings.file);
	return is_read;
}

static bool run_controller(struct perch_job *job)
{
	const char *port = arg_name(job, "port");

	if (!job_can_sign(job))
		return false;

	struct perch_controller *controller =
		controller_start(&job->call, &job->settings->connection, port);
	if (controller != NULL)
		job_make_object(job, &controller_type, controller);
	return controller != NULL;
}

/* ---- tasks ---- */

static void put_task(struct perch_job *job, const struct perch_task *task)
{
	put_map(job, NULL, task_types[task->kind]);
	put_text(job, "kind", task_types[task->kind]);
	put_text(job, "pad", task->pad);
	put_text(job, "aircraft", task->aircraft);
	if (task->kind != PERCH_TASK_OCCUPANT) {
		put_hex(job, "reservation", &task->reservation,
			sizeof(task->reservation));
		put_flag(job, "is_landing", task->is_landing);
	}

	if (task->kind == PERCH_TASK_REQUEST) {
		put_flag(job, "is_emergency", task->is_emergency);
		put_time(job, "asked", task->asked);
		put_flag(job, "is_closed", task->is_closed);
		put_flag(job, "is_renewal", task->is_renewal);
	} else if (task->kind != PERCH_TASK_OCCUPANT) {
		put_uint(job, "lock", task->lock);
	}
	if (task->kind == PERCH_TASK_CLEARANCE)
		put_time(job, "until", task->until);
	put_end(job);
}

static bool put_tasks(struct perch_job *job, const struct perch_task *tasks,
	size_t count, enum perch_err err, const char *why)
{
	struct perch_log_line line;

	put_map(job, NULL, NULL);
	put_list(job, "log");
	while (perch_controller_log(job->state, &line)) {
		put_map(job, NULL, NULL);
		put_flag(job, "is_warning", line.is_warning);
		put_text(job, "text", line.text);
		put_end(job);
	}
	put_end(job);

	put_list(job, "tasks");
	for (size_t i = 0; i < count; i++)
		put_task(job, &tasks[i]);
	put_end(job);

	if (err == PERCH_OK) {
		put_nil(job, "failure");
	} else {
		put_map(job, "failure", NULL);
		put_text(job, "code", perch_err_name(err));
		put_text(job, "text", why);
		put_end(job);
	}
	put_end(job);
	return true;
}

static bool run_tasks(struct perch_job *job)
{
	struct perch_tasks tasks = {0};
	char why[PERCH_WHY_MAX];
	enum perch_err err = perch_controller_tasks(job->state, &tasks, why);

	return put_tasks(job, tasks.items, tasks.count, err, why);
}

static bool run_next_task(struct perch_job *job)
{
	struct perch_task task = {0};
	char why[PERCH_WHY_MAX];
	enum perch_err err = perch_controller_next_task(
		job->state, &task, NEXT_TASK_MS, why);

	return put_tasks(job, &task, task.kind != PERCH_TASK_NONE, err, why);
}

static bool run_finish(struct perch_job *job)
{
	perch_controller_finish(job->state);
	return put_tasks(job, NULL, 0, PERCH_OK, NULL);
}

static bool run_set_working(struct perch_job *job)
{
	bool is_working = arg_flag(job, "is_working");

	if (job_is_valid(job))
		perch_controller_set_working(job->state, is_working);
	return job_is_valid(job);
}

/* ---- answers ---- */

/* Read the arguments that are the fields of a task. False: one is wrong. */
static bool arg_task(struct perch_job *job, struct perch_task *out)
{
	const char *kind = arg_text(job, "kind", SIZE_MAX);
	const char *pad = arg_text(job, "pad", PERCH_NAME_MAX);
	const char *aircraft = arg_text(job, "aircraft", PERCH_NAME_MAX);

	*out = (struct perch_task){.is_landing = arg_flag(job, "is_landing"),
		.is_emergency = arg_flag(job, "is_emergency"),
		.is_closed = arg_flag(job, "is_closed"),
		.is_renewal = arg_flag(job, "is_renewal"),
		.lock = (unsigned)arg_uint(job, "lock", UINT32_MAX)};
	memcpy(out->pad, pad, strlen(pad));
	memcpy(out->aircraft, aircraft, strlen(aircraft));
	for (enum perch_task_kind i = PERCH_TASK_REQUEST;
		i <= PERCH_TASK_OCCUPANT; i++) {
		if (strcmp(kind, task_types[i]) == 0)
			out->kind = i;
	}

	if (out->kind == PERCH_TASK_NONE)
		return job_refuse(job, "task: this is not a controller's task");
	if (out->kind != PERCH_TASK_OCCUPANT)
		out->reservation = arg_id(job, "reservation");
	return job_is_valid(job);
}

static bool pass_task(struct perch_job *job,
	void (*answer)(struct perch_controller *, const struct perch_task *))
{
	struct perch_task task;

	if (!arg_task(job, &task))
		return false;
	answer(job->state, &task);
	return true;
}

static bool run_clear(struct perch_job *job)
{
	return pass_task(job, perch_controller_clear);
}

static bool run_revoke(struct perch_job *job)
{
	return pass_task(job, perch_controller_revoke);
}

static bool run_stayed(struct perch_job *job)
{
	return pass_task(job, perch_controller_stayed);
}

static bool run_postpone(struct perch_job *job)
{
	int64_t delay_ms = arg(job, "delay_ms") != NULL
				   ? arg_time(job, "delay_ms")
				   : PERCH_POSTPONE_MS;
	struct perch_task task;

	if (!arg_task(job, &task))
		return false;
	perch_controller_postpone(job->state, &task, delay_ms);
	return true;
}

static bool run_moved(struct perch_job *job)
{
	int64_t at = arg_time(job, "at");
	bool is_identified = arg_flag(job, "identified");
	struct perch_task task;

	if (!arg_task(job, &task))
		return false;
	perch_controller_moved(job->state, &task, at, is_identified);
	return true;
}

static bool run_vacated(struct perch_job *job)
{
	bool by_person = arg_flag(job, "by_person");
	struct perch_task task;

	if (!arg_task(job, &task))
		return false;
	perch_controller_vacated(job->state, &task, by_person);
	return true;
}

static bool run_stop_pad(struct perch_job *job)
{
	const char *pad = arg_name(job, "pad");
	const char *reason = arg_text(job, "reason", REASON_MAX);

	if (!job_is_valid(job))
		return false;

	enum perch_err err = perch_controller_stop_pad(job->state, pad, reason);
	if (err == PERCH_ERR_NOT_FOUND)
		return job_refuse(job, "pad: %s has no pad '%s'",
			perch_controller_port(job->state), pad);
	return err == PERCH_OK ||
	       job_refuse(job,
		       "the controller is closed, so the pad is not stopped");
}

const struct binding_call calls_controller[] = {
	{"controller_settings", NULL, LANE_AT_ONCE, run_controller_settings},
	{"controller", &client_type, LANE_AT_ONCE, run_controller},
	{"tasks", &controller_type, LANE_AT_ONCE, run_tasks},
	{"next_task", &controller_type, LANE_ENDLESS, run_next_task},
	{"finish", &controller_type, LANE_URGENT, run_finish},
	{"set_working", &controller_type, LANE_AT_ONCE, run_set_working},
	{"clear", &controller_type, LANE_AT_ONCE, run_clear},
	{"postpone", &controller_type, LANE_AT_ONCE, run_postpone},
	{"revoke", &controller_type, LANE_AT_ONCE, run_revoke},
	{"moved", &controller_type, LANE_AT_ONCE, run_moved},
	{"stayed", &controller_type, LANE_AT_ONCE, run_stayed},
	{"vacated", &controller_type, LANE_AT_ONCE, run_vacated},
	{"stop_pad", &controller_type, LANE_AT_ONCE, run_stop_pad},
	{0},
};
