/* drivers/mavlink/beacon.h -- notices that the port's own radio has
 * failed.
 *
 * Without aircraft nearby, a dead radio looks like a quiet day, and flights
 * would start towards a port that cannot clear them. So a port may name a
 * sender that is always on. Its frames need no signature: they only let the
 * port be as ready as one without a beacon.
 */
#ifndef PERCH_DRIVERS_MAVLINK_BEACON_H
#define PERCH_DRIVERS_MAVLINK_BEACON_H

#include "controller/driver.h"

enum { BEACON_SILENT_MS = 10000 };

struct beacon {
	uint8_t system; /* its system id; 0: the port has none */
	time_ms opened_at;
	/* The last frame of the beacon or of a listed aircraft; 0: none. */
	time_ms received_at;
	bool is_missed; /* the silence is logged */
};

/* Read the setting mavlink-beacon. `own` is the controller's system id. */
void beacon_open(struct beacon *beacon, const struct driver_setup *setup,
	uint8_t own, time_ms now);
/* Log the start and the end of a silence. */
void beacon_poll(struct beacon *beacon, time_ms now);
bool beacon_is_silent(const struct beacon *beacon, time_ms now);

#endif
