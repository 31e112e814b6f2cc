/* controller/drivers/mavlink/pad_settings.h -- reads the settings mavlink-pads
 * and mavlink-radius.
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_PAD_SETTINGS_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_PAD_SETTINGS_H

#include "fleet.h"

/* Give the fleet the pads that it lacks. A wrong setting ends the program. */
void pad_settings_read(struct fleet *fleet, const struct driver_setup *setup);

#endif
