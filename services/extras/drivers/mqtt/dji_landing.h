/* drivers/mqtt/dji_landing.h -- brings a flight into a DJI dock. */
#ifndef PERCH_DRIVERS_MQTT_DJI_LANDING_H
#define PERCH_DRIVERS_MQTT_DJI_LANDING_H

#include "dji_dock.h"

void dji_landing_step(struct mqtt *m, size_t pad);
/* Process a command that another controller has sent to its dock. */
void dji_landing_copy(
	struct mqtt *m, struct dji_dock *from, const cJSON *command);
/* Continue the landing that an earlier process has stored: the broker's copy
 * `kept`, which may be NULL, or a newer one on the disk. */
void dji_landing_resume(struct mqtt *m, size_t pad, const cJSON *kept);
/* Call this before the dock executes its own take-off. Unless that flight has a
 * landing elsewhere, its return is stored. */
void dji_landing_announce(struct mqtt *m, size_t pad);
/* True if the disk has a landing that was not seen to end. */
bool dji_landing_is_stored(const struct mqtt *m, size_t pad);
/* Return the progress of `other` for the pad's dock to read, or NULL. */
const struct dji_progress *dji_landing_progress(
	const struct mqtt *m, size_t pad, const struct dji_dock *other);

#endif
