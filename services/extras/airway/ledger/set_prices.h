/* airway/ledger/set_prices.h -- change a pad's prices on the ledger. */
#ifndef PERCH_AIRWAY_SET_PRICES_H
#define PERCH_AIRWAY_SET_PRICES_H

#include "names.h"

/* Write the priceId of the rate that this API has set for a pad at this time.
 * False: there is none. */
bool price_id_at(char out[UUID_SIZE], const struct state *state,
	const struct named_pad *pad, time_ms at);
/* Add the operations that make the request's priceInfos the pad's prices on the
 * ledger. False: the request is refused. */
bool prices_write(struct perch_tx *tx, struct airway_request *request,
	const struct named_pad *pad);

#endif
