/* sim/flights/sky_price.h -- the prices that operators sign and pay. */
#ifndef PERCH_SIM_FLIGHTS_SKY_PRICE_H
#define PERCH_SIM_FLIGHTS_SKY_PRICE_H

#include "sky.h"

/* Let a port want other prices now and then. False: none does now. */
bool sky_draw_prices(struct sky *sky, struct sky_price_change *out);
/* Give the operations of a transaction their highest prices. */
void sky_sign_prices(struct sky *sky, struct apron_letter *letter);
/* Check the lines of statements that time has caused, or a transaction. */
void sky_read_lines(struct sky *sky, const struct sky_changes *changes);
void sky_read_prices(struct sky *sky, const struct tx *tx,
	const struct receipt *receipt, const struct sky_changes *changes);
/* Check that the reservations that have ended are settled. */
void sky_close_accounts(struct sky *sky);

#endif
