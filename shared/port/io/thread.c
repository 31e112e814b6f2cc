/* port/io/thread.c -- the controller of perch/controller.h: a thread that runs
 * link.h, with attendant/attendant.h in place of a pad driver.
 *
 * One mutex guards all state. The thread releases it only while it waits for
 * the client, which no other thread uses. It takes a step every POLL_MS, so an
 * answer needs no signal to wake it.
 */
#include "thread.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "crypto/crypto.h"
#include "link.h"
#include "log.h"
#include "os/os.h"
#include "port/attendant/answers.h"
#include "port/attendant/tasks.h"
#include "port/core/query.h"
#include "settings.h"

enum {
	FINISH_MS = 5000, /* for the remaining answers */
	RESIGN_MS = 2000, /* for the heartbeat that gives the lease back */
};

struct perch_controller {
	unsigned forks; /* os_fork_count of the process that has the thread */
	pthread_t thread;
	pthread_mutex_t mutex;
	pthread_cond_t stepped; /* is signalled until is_over */

	struct port_link link;
	struct attendant attendant;
	struct port_log log;
	struct perch_tasks tasks; /* room for perch_controller_next_task */
	bool was_hung;            /* as last logged */
	time_ms finish_at;        /* monotonic; 0: it is not finished */
	bool is_over;
};

/* ---- the thread ---- */

static void on_action(void *context, const struct port_action *action)
{
	struct perch_controller *self = context;

	attendant_on_action(&self->attendant, action);
	port_log_action(&self->log, &self->link.port, action);
}

static void on_core_action(void *context, const struct core_action *action)
{
	struct perch_controller *self = context;

	attendant_on_core_action(&self->attendant, action);
	port_log_core_action(&self->log, &self->link.port, action);
}

static void on_notice(void *context, const char *topic, const char *text)
{
	struct perch_controller *self = context;

	port_log_warn(&self->log, "%s: %s", topic, text);
}

static const struct port_host thread_host = {
	on_action, on_core_action, on_notice};

static void take_step(struct perch_controller *self)
{
	struct port_link *link = &self->link;
	struct port_event event = {PORT_TIME, port_link_clocks()};

	self->attendant.key_fault = port_link_check_key(link);
	attendant_update(&self->attendant, event.clocks);
	port_step(&link->port, &event, &link->actions);
	port_link_carry_out(link);
	port_link_flush(link);

	bool is_hung = link->port.duty.tenure.is_absent &&
		       self->attendant.end == ATTENDANT_SERVES;
	if (is_hung && !self->was_hung)
		port_log_warn(&self->log,
			"%s is silent: the program has not called tasks() in "
			"time",
			perch_controller_port(self));
	self->was_hung = is_hung;
}

/* Take a step, and process the client's events until the next one is due. */
static void run_period(struct perch_controller *self)
{
	time_ms end = clock_uptime() + POLL_MS;

	take_step(self);
	for (time_ms left; (left = end - clock_uptime()) > 0;) {
		struct perch_event event;

		pthread_mutex_unlock(&self->mutex);
		bool has_event = perch_next(self->link.client, &event, left);
		pthread_mutex_lock(&self->mutex);

		attendant_update(&self->attendant, port_link_clocks());
		if (has_event)
			port_link_on_event(&self->link, &event);
	}
	pthread_cond_broadcast(&self->stepped);
}

static void log_unsent(struct perch_controller *self)
{
	for (size_t i = 0; i < PERCH_PADS_MAX; i++) {
		const struct journal_pad *kept =
			&self->attendant.journal.pads[i];

		if (kept->count > 0)
			port_log_warn(&self->log,
				"pad %s: the ledger may lack the report '%s'",
				kept->name,
				kept->movements->is_arrival ? "landed"
							    : "departed");
		if (kept->press[0] != '\0')
			port_log_warn(&self->log,
				"pad %s: the ledger may lack the operation "
				"'stop_pad'",
				kept->name);
	}
	for (size_t i = 0; i < self->attendant.early_count; i++)
		port_log_warn(&self->log,
			"pad %s: the ledger lacks the operation 'stop_pad'",
			self->attendant.early_stops[i].pad);
}

static bool has_resigned(const struct port_link *link)
{
	const struct heartbeats *beats = &link->heartbeats;

	return link->port.duty.tenure.claims_since == 0 &&
	       beats->rounds[(beats->count - 1) % HEARTBEAT_ROUNDS].open == 0;
}

static void *run_thread(void *context)
{
	struct perch_controller *self = context;
	struct attendant *attendant = &self->attendant;

	pthread_mutex_lock(&self->mutex);
	while (self->finish_at == 0 ||
		(!attendant_is_settled(attendant) &&
			clock_uptime() < self->finish_at))
		run_period(self);
	log_unsent(self);

	attendant->end = ATTENDANT_FINISHED;
	for (time_ms end = clock_uptime() + RESIGN_MS;
		!has_resigned(&self->link) && clock_uptime() < end;)
		run_period(self);

	perch_close(&self->link.client);
	self->is_over = true;
	pthread_cond_broadcast(&self->stepped);
	pthread_mutex_unlock(&self->mutex);
	return NULL;
}

/* ---- opening and closing ---- */

static void free_controller(struct perch_controller *self)
{
	port_end(&self->link.port);
	pthread_cond_destroy(&self->stepped);
	pthread_mutex_destroy(&self->mutex);
	free(self);
}

struct perch_controller *controller_start(struct perch_call *call,
	const struct connection *connection, const char *name)
{
	struct port_config port = {
		.evaluator_count = connection->evaluator_count};

	if (name[0] == '\0' || strlen(name) > PERCH_NAME_MAX) {
		call_fail(call, PERCH_INVALID, "config",
			"port: expected a name of 1 to %d bytes",
			PERCH_NAME_MAX);
		return NULL;
	}
	if (!connection_open(call, connection))
		return NULL;
	memcpy(port.core.port, name, strlen(name));
	os_random(&port.id, sizeof(port.id));

	struct perch_controller *self = calloc(1, sizeof(*self));
	CHECK(self != NULL);
	self->forks = os_fork_count();
	self->link.host = &thread_host;
	self->link.context = self;
	self->link.client = call->client;
	call->client = NULL;
	attendant_start(
		&self->attendant, &self->link.port, &port, port_link_clocks());
	port_link_start(&self->link, &port);

	pthread_mutex_init(&self->mutex, NULL);
	pthread_cond_init(&self->stepped, NULL);
	if (os_thread_start(&self->thread, run_thread, self))
		return self;
	call_fail_file(call, "the controller's thread", EAGAIN);
	perch_close(&self->link.client);
	free_controller(self);
	return NULL;
}

enum perch_err perch_controller_open(struct perch_controller **out,
	const struct perch_controller_config *config, char *why)
{
	struct controller_settings settings = {*config};
	struct connection *connection = malloc(sizeof(*connection));
	struct perch_controller *self = NULL;
	struct perch_call call = {0};

	CHECK(connection != NULL);
	config = &settings.config;
	if (controller_settings_read(&call, &settings) &&
		connection_read(&call, connection, config->genesis, config->key,
			config->evaluator))
		self = controller_start(&call, connection, config->port);
	crypto_wipe(connection->seed, sizeof(connection->seed));
	free(connection);
	free(settings.file);

	if (self == NULL) {
		snprintf(why, PERCH_WHY_MAX, "%.*s", PERCH_WHY_MAX - 1,
			call.error.text);
		return call.error.kind == PERCH_FILE ? PERCH_ERR_IO
						     : PERCH_ERR_CONFIG;
	}
	*out = self;
	return PERCH_OK;
}

/* Lock the controller, and bring it up to the present time. Return false in a
 * child process, which has no thread, and in which the mutex may be locked for
 * ever. */
static bool enter(struct perch_controller *self)
{
	if (self->forks != os_fork_count())
		return false;
	pthread_mutex_lock(&self->mutex);
	attendant_update(&self->attendant, port_link_clocks());
	return true;
}

/* An answer takes effect at once, even if its cause passes before the next
 * step. */
static void leave(struct perch_controller *self)
{
	attendant_update(&self->attendant, port_link_clocks());
	pthread_mutex_unlock(&self->mutex);
}

void perch_controller_finish(struct perch_controller *self)
{
	if (!enter(self))
		return;
	if (self->finish_at == 0)
		self->finish_at = clock_uptime() + FINISH_MS;
	while (!self->is_over)
		pthread_cond_wait(&self->stepped, &self->mutex);
	leave(self);
}

/* A child process leaves the memory alone: the parent's thread may have been
 * changing it. */
void perch_controller_close(struct perch_controller **controller)
{
	struct perch_controller *self = *controller;

	*controller = NULL;
	if (self == NULL || self->forks != os_fork_count())
		return;
	perch_controller_finish(self);
	pthread_join(self->thread, NULL);
	free_controller(self);
}

const char *perch_controller_port(const struct perch_controller *self)
{
	return self->link.port.config.core.port;
}

/* ---- tasks ---- */

static enum perch_err explain_end(
	const struct perch_controller *self, char *why)
{
	const char *port = perch_controller_port(self);

	switch (self->attendant.end) {
	case ATTENDANT_SERVES:
		return PERCH_OK;
	case ATTENDANT_REPLACED:
		snprintf(why, PERCH_WHY_MAX,
			"another controller serves %s; stop it first", port);
		return PERCH_ERR_IN_USE;
	case ATTENDANT_NO_PORT:
		snprintf(why, PERCH_WHY_MAX,
			"the ledger has no port %s; correct the name, or "
			"register the port",
			port);
		return PERCH_ERR_NOT_FOUND;
	case ATTENDANT_OLD_NETWORK:
		snprintf(why, PERCH_WHY_MAX,
			"the network's protocol version is older than 4; ask "
			"the authority to raise the version "
			"(run/docs/operating/upgrade.md)");
		return PERCH_ERR_VERSION;
	case ATTENDANT_FINISHED:
		break;
	}
	snprintf(why, PERCH_WHY_MAX, "the controller is closed");
	return PERCH_ERR_UNREACHABLE;
}

static enum perch_err refuse_child(char *why)
{
	snprintf(why, PERCH_WHY_MAX,
		"the controller belongs to the parent process; open it after "
		"fork()");
	return PERCH_ERR_UNREACHABLE;
}

enum perch_err perch_controller_tasks(
	struct perch_controller *self, struct perch_tasks *out, char *why)
{
	if (!enter(self))
		return refuse_child(why);

	enum perch_err err = explain_end(self, why);
	if (err == PERCH_OK)
		tasks_read(&self->attendant, out);
	leave(self);
	return err;
}

enum perch_err perch_controller_next_task(struct perch_controller *self,
	struct perch_task *out, int64_t timeout_ms, char *why)
{
	time_ms began = clock_uptime();
	enum perch_err err;

	if (!enter(self))
		return refuse_child(why);

	while ((err = explain_end(self, why)) == PERCH_OK) {
		tasks_read(&self->attendant, &self->tasks);

		const struct perch_task *next =
			tasks_next(&self->attendant, &self->tasks);
		if (next != NULL ||
			(timeout_ms >= 0 &&
				clock_uptime() - began >= timeout_ms)) {
			*out = next != NULL ? *next : (struct perch_task){0};
			break;
		}
		pthread_cond_wait(&self->stepped, &self->mutex);
		attendant_update(&self->attendant, port_link_clocks());
	}
	leave(self);
	return err;
}

void perch_controller_set_working(
	struct perch_controller *self, bool is_working)
{
	if (!enter(self))
		return;
	self->attendant.is_working = is_working;
	leave(self);
}

bool perch_controller_log(
	struct perch_controller *self, struct perch_log_line *out)
{
	if (!enter(self))
		return false;

	bool has_line = port_log_take(&self->log, out);
	leave(self);
	return has_line;
}

/* ---- answers ---- */

/* Like enter, unless the program has damaged the task. */
static bool enter_for(
	struct perch_controller *self, const struct perch_task *task)
{
	return memchr(task->pad, '\0', sizeof(task->pad)) != NULL &&
	       memchr(task->aircraft, '\0', sizeof(task->aircraft)) != NULL &&
	       enter(self);
}

void perch_controller_clear(
	struct perch_controller *self, const struct perch_task *request)
{
	if (!enter_for(self, request))
		return;
	answer_clear(&self->attendant, request);
	leave(self);
}

void perch_controller_postpone(struct perch_controller *self,
	const struct perch_task *task, int64_t delay_ms)
{
	if (!enter_for(self, task))
		return;
	answer_postpone(&self->attendant, task, delay_ms);
	leave(self);
}

void perch_controller_revoke(
	struct perch_controller *self, const struct perch_task *clearance)
{
	if (!enter_for(self, clearance))
		return;
	answer_revoke(&self->attendant, clearance);
	leave(self);
}

void perch_controller_moved(struct perch_controller *self,
	const struct perch_task *task, int64_t at, bool is_identified)
{
	if (!enter_for(self, task))
		return;
	answer_moved(&self->attendant, task, at, is_identified);
	leave(self);
}

void perch_controller_stayed(
	struct perch_controller *self, const struct perch_task *unreported)
{
	if (!enter_for(self, unreported))
		return;
	answer_stayed(&self->attendant, unreported);
	leave(self);
}

void perch_controller_vacated(struct perch_controller *self,
	const struct perch_task *occupant, bool by_person)
{
	if (!enter_for(self, occupant))
		return;
	if (answer_vacated(&self->attendant, occupant, by_person))
		port_log_warn(&self->log,
			"pad %s: the staff have reported an aircraft on the "
			"pad; look at the pad and, if it is empty, answer "
			"`vacated` with by_person",
			occupant->pad);
	leave(self);
}

enum perch_err perch_controller_stop_pad(
	struct perch_controller *self, const char *pad, const char *reason)
{
	if (!enter(self))
		return PERCH_ERR_UNREACHABLE;

	enum perch_err err =
		self->is_over ? PERCH_ERR_UNREACHABLE
			      : answer_stop_pad(&self->attendant, pad, reason);
	leave(self);
	return err;
}
