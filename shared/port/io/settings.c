/* port/io/settings.c -- see settings.h. */
#include "settings.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "config/zpl.h"

static const char *value_in_file(
	const struct controller_settings *self, const char *name)
{
	const struct zpl *found = zpl_find(self->file, name);

	return found != NULL && found->value[0] != '\0' ? found->value : NULL;
}

/* A relative path in the file starts at the file's folder. */
static const char *path_in_file(const struct controller_settings *self,
	const char *name, char out[PERCH_PATH_MAX])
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

static bool read_file(struct perch_call *call, struct controller_settings *self)
{
	struct perch_controller_config *config = &self->config;
	char why[ZPL_WHY];
	struct hash hash;

	if (access(config->settings, R_OK) != 0)
		return call_fail_file(call, config->settings, errno);
	if (zpl_load(&self->file, &hash, config->settings, why) != ERR_OK)
		return call_fail(call, PERCH_INVALID, "config", "%s", why);

	if (config->port == NULL)
		config->port = value_in_file(self, "port");
	if (config->genesis == NULL)
		config->genesis = path_in_file(self, "genesis", self->genesis);
	if (config->key == NULL)
		config->key = path_in_file(self, "key", self->key);
	if (config->evaluator == NULL)
		config->evaluator = value_in_file(self, "evaluator");
	return true;
}

bool controller_settings_read(
	struct perch_call *call, struct controller_settings *self)
{
	const struct perch_controller_config *config = &self->config;

	if (config->settings != NULL && !read_file(call, self))
		return false;

	const char *lacking = config->port == NULL      ? "port"
			      : config->genesis == NULL ? "genesis"
			      : config->key == NULL     ? "key"
							: NULL;
	return lacking == NULL ||
	       call_fail(call, PERCH_INVALID, "config",
		       "%s lacks the setting %s; give the settings of the "
		       "port's controller",
		       config->settings != NULL ? config->settings
						: "the controller",
		       lacking);
}
