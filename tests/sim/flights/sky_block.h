/* sim/flights/sky_block.h -- a sky's blocks: apron/ledger.h with its checks. */
#ifndef PERCH_SIM_FLIGHTS_SKY_BLOCK_H
#define PERCH_SIM_FLIGHTS_SKY_BLOCK_H

#include "sky.h"

void sky_begin_block(struct sky *sky, time_ms time);
/* Execute and check a letter's transaction, set sky->receipt, and return its
 * code. */
enum refusal sky_execute_tx(struct sky *sky, const struct apron_letter *letter,
	const struct tx_view *tx);
/* The same in a day, where an operator signs the prices of this moment. */
enum refusal sky_execute_letter(struct sky *sky, struct apron_letter *letter);
/* Renew sky->records, and check the ledger against the truth. */
void sky_end_block(struct sky *sky);

/* Execute a letter of a day now, in a block of its own. Does nothing after a
 * failed check. */
void sky_execute(struct sky *sky, struct apron_letter *letter);
/* Let a day's time pass, in which nobody acts. */
void sky_wait(struct sky *sky, time_ms until);

#endif
