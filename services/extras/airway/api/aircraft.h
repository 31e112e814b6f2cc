/* airway/api/aircraft.h -- reservations of aircraft. */
#ifndef PERCH_AIRWAY_AIRCRAFT_H
#define PERCH_AIRWAY_AIRCRAFT_H

#include "airway/airway.h"

/* True if the company and group of an element of POST /reserve have reserved
 * its aircraft for exactly the element's window. */
bool aircraft_is_claimed(const cJSON *element);

#endif
