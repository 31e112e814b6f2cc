/* sim/flights/sky_block.h -- blocks in the sky's copy of the ledger. */
#ifndef PERCH_SIM_FLIGHTS_SKY_BLOCK_H
#define PERCH_SIM_FLIGHTS_SKY_BLOCK_H

#include "sky.h"

void sky_begin_block(struct sky *sky, time_ms time);
/* Execute and check the block's transaction with this index. Returns its code.
 */
enum refusal sky_execute_tx(
	struct sky *sky, const struct tx_view *tx, size_t index);
/* The same for a transaction that nobody has signed. */
enum refusal sky_execute_letter(
	struct sky *sky, const struct sky_letter *letter);
/* Renew sky->records, and check the ledger against the truth. */
void sky_end_block(struct sky *sky);

/* Execute a transaction of a day now, in a block of its own, and set
 * sky->receipt. Does nothing after a failed check. */
void sky_execute(struct sky *sky, struct sky_letter *letter);
/* Let a day's time pass, in which nobody acts. */
void sky_wait(struct sky *sky, time_ms until);

#endif
