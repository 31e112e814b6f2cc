/* drivers/mqtt/dji_task.h -- starts the flight of an aircraft in a
 * DJI dock. */
#ifndef PERCH_DRIVERS_MQTT_DJI_TASK_H
#define PERCH_DRIVERS_MQTT_DJI_TASK_H

#include "dji_dock.h"

void dji_task_step(struct mqtt *m, size_t pad);
/* Process the answer of `from` to the pad's command. */
void dji_task_answered(struct mqtt *m, size_t pad, const struct dji_dock *from,
	int64_t result);
/* Return the route file of a flight that may start now, or NULL. */
const cJSON *dji_task_file(struct mqtt *m, size_t pad, const char *flight);

#endif
