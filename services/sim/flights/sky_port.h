/* sim/flights/sky_port.h -- the staff of honest ports, and the authority. */
#ifndef PERCH_SIM_FLIGHTS_SKY_PORT_H
#define PERCH_SIM_FLIGHTS_SKY_PORT_H

#include "sky.h"

/* Let the staff of an honest port act. */
void sky_staff_act(struct sky *sky, size_t port);
/* Let the authority act, with the votes that it needs. */
void sky_govern(struct sky *sky);
/* Raise the protocol version of a day, within the next two blocks. */
void sky_upgrade(struct sky *sky);
/* Let the authority end its suspension of an honest operator, if it has one. */
void sky_end_suspension(struct sky *sky);

#endif
