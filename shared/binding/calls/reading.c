/* binding/calls/reading.c -- the calls of perch/reading.h, and any query. */
#include <perch/device.h>
#include <stdio.h>
#include <string.h>

#include "binding/job.h"
#include "bus/bus.h"
#include "calls/evaluators.h"
#include "calls/query.h"

/* ---- proved answers ---- */

static void put_inquiry(struct perch_job *job,
	const struct perch_schedule *schedule, int64_t start, int64_t end)
{
	const struct perch_port *port = &schedule->proof.port;

	put_map(job, NULL, "Inquiry");
	put_list(job, "free");
	for (size_t i = 0; i < port->pads_count; i++) {
		if (perch_schedule_is_free(
			    schedule, &port->pads[i], start, end))
			put_text(job, NULL, port->pads[i].name);
	}
	put_end(job);

	put_list(job, "reservations");
	for (size_t i = 0; i < schedule->count; i++) {
		const struct perch_reservation *each =
			&schedule->reservations[i];

		if (each->start < end && start < each->end)
			put_reservation(job, NULL, each);
	}
	put_end(job);
	put_uint(job, "height", schedule->proof.height);
	put_end(job);
}

static bool run_inquire(struct perch_job *job)
{
	const char *port = arg_name(job, "port");
	int64_t start = arg_time(job, "start"), end = arg_time(job, "end");
	struct perch_schedule schedule = {0};

	bool is_read = job_connect(job) && perch_read_window(&job->call, port,
						   start, end, &schedule);
	if (is_read)
		put_inquiry(job, &schedule, start, end);
	perch_schedule_free(&schedule);
	return is_read;
}

static bool run_pads(struct perch_job *job)
{
	const char *port = arg_name(job, "port");
	struct perch_schedule schedule = {0};
	int64_t now = perch_now();

	bool is_read = job_connect(job) && perch_read_window(&job->call, port,
						   now, now + 1, &schedule);
	put_list(job, NULL);
	for (size_t i = 0; is_read && i < schedule.proof.port.pads_count; i++)
		put_pad(job, NULL, &schedule.proof.port.pads[i], now);
	put_end(job);
	perch_schedule_free(&schedule);
	return is_read;
}

static bool run_reservation(struct perch_job *job)
{
	struct perch_id id = arg_id(job, "reservation");
	struct perch_reservation found;

	if (!job_connect(job) ||
		!perch_read_reservation(&job->call, &id, &found))
		return false;
	put_reservation(job, NULL, &found);
	return true;
}

static bool run_height(struct perch_job *job)
{
	uint64_t height;

	if (!job_connect(job) || !perch_read_height(&job->call, &height))
		return false;
	put_uint(job, NULL, height);
	return true;
}

/* ---- answers without a proof ---- */

static bool run_ask(struct perch_job *job)
{
	struct query_answer answer;
	uint8_t room[BUS_FRAME_MAX];
	char name[80];

	snprintf(name, sizeof(name), "%s_query",
		arg_text(job, "name", SIZE_MAX));
	const struct schema_rule *rule = schema_find(name);
	if (rule == NULL || rule->message == 0)
		return job_refuse(
			job, "schemas/messages.md has no message %s", name);
	struct view body = fields_encode(
		job, rule, arg(job, "fields"), room, sizeof(room));
	if (!job_connect(job))
		return false;

	CALL_SCOPE(&job->call);
	if (!query_ask(&job->call, rule, body, &answer))
		return false;
	put_fields(job, NULL, answer.rule, answer.body);
	return true;
}

static bool read_devices(struct asking *asking, void *context)
{
	struct perch_job *job = context;
	struct perch_event event;
	uint64_t request;

	if (!asking_await(asking,
		    perch_ask_party(asking->call->client, NULL, &request),
		    &request, &event) ||
		!asking_is_current(asking, event.party->as_of.height))
		return false;

	put_list(job, NULL);
	for (size_t i = 0; i < event.party->keys_count; i++) {
		const struct perch_party_key *each = &event.party->keys[i];

		put_map(job, NULL, "Device");
		put_hex(job, "key", &each->key, sizeof(each->key));
		put_text(job, "role", perch_device_role_name(each->role));
		put_text(job, "label", each->label);
		put_time_or_nil(job, "since", each->since);
		put_time_or_nil(job, "until", each->until);
		put_end(job);
	}
	put_end(job);
	return true;
}

static bool run_devices(struct perch_job *job)
{
	if (!job_connect(job))
		return false;

	CALL_SCOPE(&job->call);
	return evaluators_ask(&job->call, call_memory(&job->call)->final_height,
		read_devices, job);
}

/* ---- readiness ---- */

/* The argument is "port" or "reservation". */
static bool run_readiness(struct perch_job *job)
{
	bool is_flight = arg_flag(job, "is_flight");
	struct perch_id id =
		is_flight ? arg_id(job, "reservation") : (struct perch_id){0};
	const char *port = is_flight ? NULL : arg_name(job, "port");
	struct perch_port_verdict verdict;

	if (!job_connect(job) ||
		!(is_flight ? perch_flight_readiness(&job->call, &id, &verdict)
			    : perch_port_readiness(&job->call, port, &verdict)))
		return false;

	put_map(job, NULL, "Readiness");
	put_text(job, "state", perch_port_state_name(verdict.state));
	put_flag(job, "must_wait", verdict.must_wait);
	put_flag(job, "standby", verdict.has_standby);
	put_flag(job, "second", verdict.has_second);
	put_end(job);
	return true;
}

static enum perch_port_state arg_port_state(struct perch_job *job)
{
	const char *word = arg_text(job, "state", SIZE_MAX);

	for (enum perch_port_state state = PERCH_PORT_READY;
		state <= PERCH_PORT_OTHER; state++) {
		if (strcmp(word, perch_port_state_name(state)) == 0)
			return state;
	}
	job_refuse(job,
		"state: '%.60s' is not ready, silent, ledger, clock, key, "
		"disk, pads, waiting, unlisted or other",
		word);
	return PERCH_PORT_UNKNOWN;
}

/* "lasts_ms" counts from the start of the job, so that a package can add it to
 * an earlier reading of its own clock. It is nil if no lease was ever granted.
 */
static bool run_heartbeat(struct perch_job *job)
{
	const char *port = arg_name(job, "port");
	enum perch_port_state state = arg_port_state(job);
	bool is_standby = arg_flag(job, "standby"), is_granted;

	if (!job_connect_signer(job))
		return false;

	struct perch_tenure *tenure = job_tenure(job, port);
	CALL_SCOPE(&job->call);
	tenure->is_standby = is_standby;
	if (!perch_heartbeat(&job->call, tenure, state, &is_granted))
		return false;

	put_map(job, NULL, NULL);
	put_flag(job, "granted", is_granted);
	if (tenure->until == 0)
		put_nil(job, "lasts_ms");
	else
		put_int(job, "lasts_ms", tenure->until - job->started_at);
	put_flag(job, "taken", tenure->is_taken);
	put_int(job, "other_age_ms", tenure->other_age_ms);
	put_end(job);
	return true;
}

const struct binding_call calls_reading[] = {
	{"inquire", &client_type, LANE_ORDINARY, run_inquire},
	{"pads", &client_type, LANE_ORDINARY, run_pads},
	{"reservation", &client_type, LANE_ORDINARY, run_reservation},
	{"height", &client_type, LANE_ORDINARY, run_height},
	{"ask", &client_type, LANE_ORDINARY, run_ask},
	{"devices", &client_type, LANE_ORDINARY, run_devices},
	{"readiness", &client_type, LANE_URGENT, run_readiness},
	{"heartbeat", &client_type, LANE_URGENT, run_heartbeat},
	{0},
};
