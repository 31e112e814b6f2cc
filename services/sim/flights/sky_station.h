/* sim/flights/sky_station.h -- the real controllers of the honest ports.
 *
 * Each honest port is a station (apron/station.h). It reads the blocks of the
 * sky's copy of the ledger, measures the true pads, and sends its transactions
 * with the sky's mail.
 */
#ifndef PERCH_SIM_FLIGHTS_SKY_STATION_H
#define PERCH_SIM_FLIGHTS_SKY_STATION_H

#include "sky.h"

void sky_open_stations(struct sky *sky);
/* Switch the controllers off for good, if they are on. */
void sky_close_stations(struct sky *sky);

/* Let the stations act that are due. */
void sky_step_stations(struct sky *sky);
/* Return when the next station is due. */
time_ms sky_stations_due(const struct sky *sky);
/* Give the stations the block that has just been executed. */
void sky_publish_block(struct sky *sky);

#endif
