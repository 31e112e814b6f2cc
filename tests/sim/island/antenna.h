/* sim/island/antenna.h -- the pad driver of the island's ports: the real
 * lookout of the driver `mavlink`, behind the simulated radios. */
#ifndef PERCH_SIM_ISLAND_ANTENNA_H
#define PERCH_SIM_ISLAND_ANTENNA_H

#include "controller/driver.h"

extern const struct driver antenna_driver;

#endif
