/* sim/apron/staff.h -- the workers of a port, who stop and close its pads.
 *
 * Each worker signs with a key of their own. A worker walks onto the pad when
 * the stop is final, and signs its release only after leaving. So the world
 * knows who is on a pad, whatever the ledger has made of these operations.
 */
#ifndef PERCH_SIM_APRON_STAFF_H
#define PERCH_SIM_APRON_STAFF_H

#include "facts.h"

void staff_make_keys(
	struct keypair *out, const struct apron_port *port, size_t worker);
/* Let the port give its workers their keys. */
void staff_hire(struct apron *apron, struct apron_port *port);
/* Release, open and unlock what is due on this pad. */
void staff_tend(struct apron *apron, struct apron_pad *pad);
/* Note an executed operation of the staff, granted or not, or a controller's
 * stop. */
void staff_on_op(struct apron *apron, const struct apron_fact *fact);

/* The port's controllers have lost their disks. */
void staff_on_wipe(struct apron *apron, struct apron_port *port);

/* These are troubles, as in trouble.c. */
bool staff_stop(struct apron *apron, struct apron_pad *pad);
bool staff_stop_together(struct apron *apron, struct apron_pad *pad);
bool staff_return(struct apron *apron, struct apron_pad *pad);
bool staff_press_button(struct apron *apron, struct apron_pad *pad);
bool staff_send_around(struct apron *apron, struct apron_pad *pad);
bool staff_close(struct apron *apron, struct apron_pad *pad);
bool staff_plan_closure(struct apron *apron, struct apron_pad *pad);
bool staff_close_twice(struct apron *apron, struct apron_pad *pad);
bool staff_sign_anything(struct apron *apron, struct apron_pad *pad);

#endif
