/* binding/calls/client.c -- opens a client, and the calls that send nothing. */
#include <perch/device.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "binding/job.h"
#include "crypto/crypto.h"

enum { EVALUATORS_TEXT_MAX = 4096, LINK_MAX = 4096, TYPED_ID_MAX = 200 };

static bool select_chain(struct perch_job *job, struct perch_network *network)
{
	char why[PERCH_WHY_MAX];

	if (arg(job, "chain") == NULL)
		return true;
	const char *name = arg_name(job, "chain");
	return job_is_valid(job) &&
	       (perch_chain_select(network, name, why) == PERCH_OK ||
		       job_refuse(job, "chain: %s", why));
}

static bool read_settings(struct perch_job *job, struct session_settings *out)
{
	const char *genesis = arg_path(job, "genesis"),
		   *key = arg_path(job, "key");
	const char *evaluators =
		arg(job, "evaluator") != NULL
			? arg_text(job, "evaluator", EVALUATORS_TEXT_MAX)
			: NULL;

	out->can_sign = key != NULL;
	out->timeout_ms = arg_time(job, "timeout_ms");
	out->timeout_ms += out->timeout_ms == 0; /* 0 would mean a minute */
	if (genesis == NULL)
		job_refuse(job, "genesis: the path is missing; give the "
				"network's genesis file");
	return job_is_valid(job) &&
	       connection_read(&job->call, &out->connection, genesis, key,
		       evaluators) &&
	       select_chain(job, &out->connection.network);
}

/* Return the client's public key. It connects at its first call. */
static bool run_open(struct perch_job *job)
{
	struct session_settings *settings = calloc(1, sizeof(*settings));

	CHECK(settings != NULL);
	bool is_read = read_settings(job, settings);
	if (is_read) {
		struct perch_key key = perch_key_of(settings->connection.seed);

		job_make_client(job, settings);
		put_hex(job, NULL, &key, sizeof(key));
	}
	crypto_wipe(
		settings->connection.seed, sizeof(settings->connection.seed));
	free(settings);
	return is_read;
}

static bool run_states(struct perch_job *job)
{
	put_list(job, NULL);
	for (unsigned state = PERCH_NONE; state <= PERCH_REVOKED; state++)
		put_text(job, NULL, perch_state_name(state));
	put_end(job);
	return true;
}

static bool run_aircraft_id(struct perch_job *job)
{
	const char *text = arg_text(job, "aircraft", TYPED_ID_MAX);
	char id[PERCH_NAME_MAX + 1];

	if (!job_is_valid(job) || perch_aircraft_id(id, text) != PERCH_OK)
		return job_refuse(job,
			"aircraft: '%s' is not 1 to 32 letters A to Z and "
			"digits",
			text);
	put_text(job, NULL, id);
	return true;
}

/* ---- devices ---- */

static bool run_join_request(struct perch_job *job)
{
	const struct connection *own = &job->settings->connection;
	const char *company = arg_text(job, "company", SIZE_MAX);
	const char *label = arg_text(job, "label", PERCH_LABEL_MAX);
	struct perch_join_request request;
	char text[PERCH_JOIN_TEXT_SIZE];

	if (!job_can_sign(job))
		return false;
	if (perch_join_request_make(&request, &own->network, own->seed, company,
		    label) != PERCH_OK)
		return job_refuse(job,
			"company: '%.60s' is not a unique name of 1 to 32 "
			"letters, digits, _ or -; or the label contains an "
			"invisible character",
			company);
	put_text(job, NULL, perch_join_request_text(text, &request));
	return true;
}

static unsigned arg_role(struct perch_job *job)
{
	const char *word = arg_text(job, "role", SIZE_MAX);

	for (unsigned role = PERCH_DEVICE_MANAGE; role <= PERCH_DEVICE_WIRED;
		role++) {
		if (role != PERCH_DEVICE_REPLACED &&
			strcmp(word, perch_device_role_name(role)) == 0)
			return role;
	}
	job_refuse(job,
		"role: '%.60s' is not manage, book, fly, control or wired",
		word);
	return 0;
}

/* Return the fields of op_add_device for a join request and a role. */
static bool run_admission(struct perch_job *job)
{
	const char *text = arg_text(job, "request", LINK_MAX);
	struct perch_join_request request;

	if (perch_join_request_read(&request, text) != PERCH_OK)
		job_refuse(job,
			"request: this is not a complete join request; copy "
			"all of it again");
	unsigned role = arg_role(job);
	if (!job_is_valid(job))
		return false;

	put_map(job, NULL, NULL);
	put_bytes(job, "device",
		view_of(&request.device, sizeof(request.device)));
	put_bytes(job, "consent",
		view_of(request.consent, sizeof(request.consent)));
	put_text(job, "label", request.label);
	put_uint(job, "role", role);
	put_end(job);
	return true;
}

/* Return the bytes of the hex digits "value", which errors call "name". */
static bool run_unhex(struct perch_job *job)
{
	uint8_t bytes[sizeof(struct perch_key)];
	size_t size = arg_uint(job, "size", sizeof(bytes));
	const char *name = arg_name(job, "name");
	const msgpack_object *value = arg(job, "value");
	const msgpack_object *id = map_find(value, "id");

	read_hex(job, name, id != NULL ? id : value, bytes, size);
	put_bytes(job, NULL, view_of(bytes, size));
	return job_is_valid(job);
}

const struct binding_call calls_client[] = {
	{"open", NULL, LANE_AT_ONCE, run_open},
	{"states", NULL, LANE_AT_ONCE, run_states},
	{"aircraft_id", NULL, LANE_AT_ONCE, run_aircraft_id},
	{"unhex", NULL, LANE_AT_ONCE, run_unhex},
	{"admission", NULL, LANE_AT_ONCE, run_admission},
	{"join_request", &client_type, LANE_AT_ONCE, run_join_request},
	{0},
};
