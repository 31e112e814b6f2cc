/* calls/connect.c -- see connect.h. */
#include "calls/connect.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "client/host.h"
#include "os/os.h"

bool call_fail_file(struct perch_call *call, const char *path, int system)
{
	call_fail(call, PERCH_FILE, "io", "%s: %s", path, strerror(system));
	call->error.system = system;
	return false;
}

/* `kind` says what the file should have been. */
static bool check_read(struct perch_call *call, const char *path,
	const char *kind, enum perch_err err, const char *why)
{
	if (err == PERCH_OK)
		return true;
	if (access(path, R_OK) != 0)
		return call_fail_file(call, path, errno);
	return call_fail(call, PERCH_INVALID, perch_err_name(err),
		"cannot use the %s file: %s", kind, why);
}

static bool read_genesis(
	struct perch_call *call, struct perch_network *out, const char *path)
{
	char why[PERCH_WHY_MAX];
	enum perch_err err = perch_genesis_read(path, out, why);

	return check_read(call, path, "genesis", err, why);
}

static bool read_seed(
	struct perch_call *call, uint8_t seed[32], const char *path)
{
	char why[PERCH_WHY_MAX];

	if (path == NULL) {
		os_random(seed, 32);
		return true;
	}

	enum perch_err err = perch_key_read(path, NULL, seed, why);
	if (err == PERCH_ERR_PASSPHRASE)
		return call_fail(call, PERCH_INVALID, perch_err_name(err),
			"%s has a passphrase; use an unencrypted key file",
			path);
	return check_read(call, path, "key", err, why);
}

bool connection_read(struct perch_call *call, struct connection *out,
	const char *genesis, const char *key, const char *evaluators)
{
	out->evaluator_count = 0;
	const char *wrong =
		evaluators == NULL ? NULL
				   : perch_evaluators_parse(out->evaluators,
					     &out->evaluator_count, evaluators);
	if (wrong != NULL)
		return call_fail(
			call, PERCH_INVALID, "config", "evaluator: %s", wrong);

	return read_genesis(call, &out->network, genesis) &&
	       read_seed(call, out->seed, key);
}

bool connection_open(struct perch_call *call, const struct connection *self)
{
	bool learns = self->evaluator_count == 0;
	struct perch_config config = {
		.network = &self->network,
		.seed = self->seed,
		.evaluator = learns ? NULL : self->evaluators,
		.evaluator_count = self->evaluator_count,
		.learns_evaluators = learns,
		.prove = true,
	};
	char why[PERCH_WHY_MAX];
	enum perch_err err = perch_open(&call->client, &config, why);

	return err == PERCH_OK ||
	       call_fail(call, err == PERCH_ERR_IO ? PERCH_FILE : PERCH_INVALID,
		       perch_err_name(err), "%s", why);
}

bool perch_connect(struct perch_call *call, const char *genesis,
	const char *key, const char *evaluators)
{
	struct connection *settings = malloc(sizeof(*settings));

	CHECK(settings != NULL);
	bool is_open =
		connection_read(call, settings, genesis, key, evaluators) &&
		connection_open(call, settings);
	crypto_wipe(settings->seed, sizeof(settings->seed));
	free(settings);
	return is_open;
}
