/* service/known_names.h -- search a ledger's state for the names that are
 * nearest to a typed one.
 *
 * An evaluator answers a names_query with this. A wallet without an evaluator
 * searches a state of its own.
 */
#ifndef PERCH_SERVICE_KNOWN_NAMES_H
#define PERCH_SERVICE_KNOWN_NAMES_H

#include "contract/state.h"
#include "gen/request.h"
#include "service/nearest.h"

/* The values of names_query.kind. */
enum name_kind {
	NAME_OF_PORT,
	NAME_OF_PAD,
	NAME_OF_RULE,
	NAME_OF_PRICE,
	NAME_OF_KEY,
	NAME_OF_AIRCRAFT,
};

/* Offer the names that a query asks for to `nearest`, which has the typed one.
 * An unknown port, reservation or party has no names. */
void known_names_offer(struct nearest *nearest, const struct state *state,
	const struct names_query *query);

#endif
