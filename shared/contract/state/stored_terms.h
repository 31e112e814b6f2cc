/* contract/state/stored_terms.h -- keeps the terms of reservations in few
 * bytes.
 *
 * For shared/contract only. Operations use prices/terms.h. All functions take
 * the index of a reservation.
 */
#ifndef PERCH_CONTRACT_STATE_STORED_TERMS_H
#define PERCH_CONTRACT_STATE_STORED_TERMS_H

#include "contract/state/layout.h"

/* Read the terms of a reservation that has some. Their currencies borrow from
 * the state, until the reservation ends or gets other rates. */
void stored_terms_get(
	const struct state *state, uint32_t index, struct record_terms *out);

/* Store a copy of the terms, instead of any earlier ones. Then the caller
 * sets the reservation's has_terms. */
void stored_terms_put(
	struct state *state, uint32_t index, const struct record_terms *terms);
/* Remove the terms of a reservation that has some. */
void stored_terms_remove(struct state *state, uint32_t index);

#endif
