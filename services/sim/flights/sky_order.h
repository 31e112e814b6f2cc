/* sim/flights/sky_order.h -- checks the orders at the pads of honest ports. */
#ifndef PERCH_SIM_FLIGHTS_SKY_ORDER_H
#define PERCH_SIM_FLIGHTS_SKY_ORDER_H

#include "sky.h"

/* Note the clearances and emergencies of a final transaction. */
void sky_read_grants(
	struct sky *sky, const struct tx *tx, const struct receipt *receipt);
/* Note what the last block permits, and which pads it has closed. */
void sky_read_permits(struct sky *sky);

/* Check an order that a pad has just got. Return what permits it, or NULL after
 * a failure. */
const struct sky_permit *sky_check_order(
	struct sky *sky, size_t port, size_t pad);
/* Check that no order of this port has outlived its permit. */
void sky_check_standing_orders(struct sky *sky, size_t port);

#endif
