/* drivers/mavlink/pad_settings.h -- gives the fleet the pads'
 * positions from the ledger, and the setting mavlink-radius.
 */
#ifndef PERCH_DRIVERS_MAVLINK_PAD_SETTINGS_H
#define PERCH_DRIVERS_MAVLINK_PAD_SETTINGS_H

#include "fleet.h"

/* Give the fleet the pads that it lacks, and the positions that have changed. A
 * wrong setting ends the program. */
void pad_settings_read(struct fleet *fleet, const struct driver_setup *setup);

#endif
