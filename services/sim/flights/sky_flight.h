/* sim/flights/sky_flight.h -- aircraft and their honest operators. */
#ifndef PERCH_SIM_FLIGHTS_SKY_FLIGHT_H
#define PERCH_SIM_FLIGHTS_SKY_FLIGHT_H

#include "sky.h"

/* Move an aircraft, and let its operator act. */
void sky_fly(struct sky *sky, struct sky_aircraft *aircraft);
/* Let an aircraft follow the order that its pad has got on this permit. */
void sky_obey(struct sky *sky, const struct sky_permit *permit, time_ms until);
void sky_obey_stop(struct sky *sky, size_t port, size_t pad);
/* Let the honest operators read the outcome of a final transaction. */
void sky_read_receipt(
	struct sky *sky, const struct tx *tx, const struct receipt *receipt);
/* Count the events that a transaction's transitions show. */
void sky_read_transitions(
	struct sky *sky, const struct transitions *transitions);

#endif
