/* drivers/mqtt/dji_aircraft.h -- follows the aircraft of a DJI dock.
 */
#ifndef PERCH_DRIVERS_MQTT_DJI_AIRCRAFT_H
#define PERCH_DRIVERS_MQTT_DJI_AIRCRAFT_H

#include "dji_dock.h"

/* Subscribe to the aircraft that the pad's dock has or expects. */
void dji_aircraft_follow(struct mqtt *m, size_t pad);
void dji_aircraft_read_osd(struct mqtt *m, size_t pad, const cJSON *json);
void dji_aircraft_read_state(struct mqtt *m, size_t pad, const cJSON *json);
/* Return the phase that the aircraft has reported in the last seconds. If it is
 * silent, its last report and the dock's state of the route may show it. */
enum dji_phase dji_aircraft_phase(const struct mqtt *m, size_t pad);
/* True if the aircraft last said that it flies, and may still do so. */
bool dji_aircraft_flies(const struct mqtt *m, size_t pad);
/* True if the dock's task brings an aircraft here, perhaps an unbooked one. */
bool dji_aircraft_may_come(const struct dji_dock *dock);
/* True if the dock's task brings `landing_aircraft` to a booked landing. */
bool dji_aircraft_is_coming(const struct dji_dock *dock);
/* Return the metres between the aircraft's last report and a dock, or INFINITY
 * if a position is not known. */
double dji_aircraft_distance(
	const struct dji_aircraft *aircraft, const struct dji_dock *dock);

#endif
