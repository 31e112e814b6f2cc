/* sim/apron/trouble.h -- the acts of people, and the faults of machines.
 *
 * Each seed draws which troubles are on, and how often they come. Most harm is
 * done around a movement, so such moments invite a trouble.
 */
#ifndef PERCH_SIM_APRON_TROUBLE_H
#define PERCH_SIM_APRON_TROUBLE_H

#include "apron.h"

void trouble_start(struct apron *apron);
/* Let one trouble happen. This is due at `trouble_at`. */
void trouble_step(struct apron *apron);
/* Let the staff open, release and tidy pads. This is due at `staff_at`. */
void trouble_step_staff(struct apron *apron);

/* Kill the port's controllers, which start at `until` with empty disks. */
void trouble_wipe(struct apron *apron, struct apron_port *port, time_ms until);

#endif
