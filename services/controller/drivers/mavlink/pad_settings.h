/* controller/drivers/mavlink/pad_settings.h -- gives the fleet the pads'
 * positions from the ledger, and the setting mavlink-radius.
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_PAD_SETTINGS_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_PAD_SETTINGS_H

#include "fleet.h"

/* Give the fleet the pads that it lacks, and the positions that have changed. A
 * wrong setting ends the program. */
void pad_settings_read(struct fleet *fleet, const struct driver_setup *setup);
/* If the retired setting mavlink-pads is given, log the commands that replace
 * it. A port must come up again after an upgrade, so this is no error. */
void pad_settings_warn_of_list(const struct driver_setup *setup);

#endif
