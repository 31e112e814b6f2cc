/* port/io/settings.c -- see settings.h. */
#include "settings.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/host.h"
#include "config/zpl.h"

/* The settings with the values of their file, and the room for a client's. */
struct settings {
	struct perch_controller_config config;
	struct zpl *file;
	char genesis[PERCH_PATH_MAX], key[PERCH_PATH_MAX];
	struct perch_network network;
	struct perch_node evaluators[PERCH_EVALUATORS_MAX];
};

static const char *value_in_file(const struct settings *self, const char *name)
{
	const struct zpl *found = zpl_find(self->file, name);

	return found != NULL && found->value[0] != '\0' ? found->value : NULL;
}

/* A relative path in the file starts at the file's folder. */
static const char *path_in_file(
	const struct settings *self, const char *name, char out[PERCH_PATH_MAX])
{
	const char *path = value_in_file(self, name),
		   *file = self->config.settings;
	const char *slash = strrchr(file, '/');

	if (path == NULL || path[0] == '/' || slash == NULL)
		return path;
	snprintf(out, PERCH_PATH_MAX, "%.*s/%s", (int)(slash - file), file,
		path);
	return out;
}

static enum perch_err read_settings(struct settings *self, char *why)
{
	struct perch_controller_config *config = &self->config;
	char cause[ZPL_WHY];
	struct hash hash;
	enum err err = zpl_load(&self->file, &hash, config->settings, cause);

	if (err != ERR_OK) {
		snprintf(why, PERCH_WHY_MAX, "%.*s", PERCH_WHY_MAX - 1, cause);
		return err == ERR_IO ? PERCH_ERR_IO : PERCH_ERR_CONFIG;
	}

	if (config->port == NULL)
		config->port = value_in_file(self, "port");
	if (config->genesis == NULL)
		config->genesis = path_in_file(self, "genesis", self->genesis);
	if (config->key == NULL)
		config->key = path_in_file(self, "key", self->key);
	if (config->evaluator == NULL)
		config->evaluator = value_in_file(self, "evaluator");
	return PERCH_OK;
}

static enum perch_err check_settings(
	const struct perch_controller_config *config, char *why)
{
	const char *lacking = config->port == NULL      ? "port"
			      : config->genesis == NULL ? "genesis"
			      : config->key == NULL     ? "key"
							: NULL;

	if (lacking != NULL)
		snprintf(why, PERCH_WHY_MAX,
			"%s lacks the setting %s; give the settings of the "
			"port's controller",
			config->settings != NULL ? config->settings
						 : "the controller",
			lacking);
	else if (config->port[0] == '\0' ||
		 strlen(config->port) > PERCH_NAME_MAX)
		snprintf(why, PERCH_WHY_MAX,
			"port: expected a name of 1 to %d bytes",
			PERCH_NAME_MAX);
	else
		return PERCH_OK;
	return PERCH_ERR_CONFIG;
}

static enum perch_err connect_client(struct perch **out,
	struct port_config *port, struct settings *self, char *why)
{
	const struct perch_controller_config *given = &self->config;
	uint8_t seed[32];
	struct perch_config config = {.network = &self->network,
		.seed = seed,
		.spread_by = given->port,
		.prove = true};

	const char *fault = perch_evaluators_configure(
		&config, self->evaluators, given->evaluator);
	if (fault != NULL) {
		snprintf(why, PERCH_WHY_MAX, "evaluator: %s", fault);
		return PERCH_ERR_CONFIG;
	}
	port->evaluator_count = config.evaluator_count;
	snprintf(port->core.port, sizeof(port->core.port), "%s", given->port);

	enum perch_err err =
		perch_genesis_read(given->genesis, &self->network, why);
	if (err == PERCH_OK && self->file != NULL)
		err = perch_chain_select(
			&self->network, value_in_file(self, "chain"), why);
	if (err == PERCH_OK)
		err = perch_key_read(given->key, given->passphrase, seed, why);
	if (err == PERCH_OK)
		err = perch_open(out, &config, why);
	sodium_memzero(seed, sizeof(seed));
	return err;
}

enum perch_err settings_open_client(struct perch **out,
	struct port_config *port, const struct perch_controller_config *config,
	char *why)
{
	struct settings *self = calloc(1, sizeof(*self));

	if (self == NULL) {
		snprintf(why, PERCH_WHY_MAX, "out of memory");
		return PERCH_ERR_FULL;
	}

	self->config = *config;
	enum perch_err err =
		config->settings != NULL ? read_settings(self, why) : PERCH_OK;
	if (err == PERCH_OK)
		err = check_settings(&self->config, why);
	if (err == PERCH_OK)
		err = connect_client(out, port, self, why);
	free(self->file);
	free(self);
	return err;
}
