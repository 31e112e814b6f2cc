/* airway/ledger/quotes.h -- sign the price that the caller was told. */
#ifndef PERCH_AIRWAY_QUOTES_H
#define PERCH_AIRWAY_QUOTES_H

#include "contract/policy/local_time.h"
#include "names.h"

/* True if a price is in yen. One without a currency counts as that. */
bool is_yen(struct view currency);

/* Note the most that the company was told for a window, and the most that an
 * hour more could cost then. False: the database has failed. */
bool quotes_note(const struct airway_request *request,
	const struct named_pad *pad, struct period window, uint64_t price,
	uint64_t hourly);
/* Make the present prices the highest ones of a transaction. An operation that
 * costs more than the company was told gets none, so the ledger refuses it.
 * may_amend: the caller has asked for another window of a reservation. */
void quotes_sign_due(const struct airway_request *request, struct perch_tx *tx,
	bool may_amend);

#endif
