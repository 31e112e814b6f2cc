/* drivers/mqtt/dji_settings.h -- the setting `dji`. A wrong one ends
 * the program. */
#ifndef PERCH_DRIVERS_MQTT_DJI_SETTINGS_H
#define PERCH_DRIVERS_MQTT_DJI_SETTINGS_H

#include "dji_dock.h"

void dji_read_settings(struct mqtt *m);
/* Return the field of "routes" or "docks" for the reservation's PORT/PAD, or
 * else for its port, or NULL. `r` is NULL: return the field "*". */
const cJSON *dji_place(const struct mqtt *m, const char *table,
	const struct perch_reservation *r);
/* Return the dock of that place, or NULL. */
struct dji_dock *dji_dock_at(
	const struct mqtt *m, const struct perch_reservation *r);
/* True if the pad's dock is the home of the aircraft with this id. */
bool dji_is_home(const struct mqtt *m, size_t pad, const char *aircraft);

#endif
