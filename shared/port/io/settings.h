/* port/io/settings.h -- reads the settings of perch/controller.h from a
 * settings file of perch-controller. */
#ifndef PERCH_PORT_IO_SETTINGS_H
#define PERCH_PORT_IO_SETTINGS_H

#include <perch/controller.h>

#include "calls/connect.h"

/* Zero this, and set `config`. */
struct controller_settings {
	struct perch_controller_config config;
	struct zpl *file; /* the caller frees it */
	char genesis[PERCH_PATH_MAX], key[PERCH_PATH_MAX];
};

/* Complete `config` from its file, if it names one. False: call->error says
 * what is missing. */
bool controller_settings_read(
	struct perch_call *call, struct controller_settings *self);

#endif
