/* calls/place_list.h -- makes the list of plan/places.h with an evaluator.
 *
 * The ports' timetables are proved. The rules, the dry runs and the quotes are
 * not, so "no place" stands only when each evaluator has had its turn.
 */
#ifndef PERCH_CALLS_PLACE_LIST_H
#define PERCH_CALLS_PLACE_LIST_H

#include "calls/evaluators.h"
#include "plan/places.h"

/* Set the flight of a question from either half, and read its past. Refused
 * with "not_found" if the flight has ended. Call this inside a scope. */
bool place_question_read(struct perch_call *call,
	struct place_question *question, const struct perch_reservation *half);

/* Make a final list with one evaluator. This sets the question's time. */
bool place_list_try(struct asking *asking, struct place_list *out,
	const struct place_question *question);
/* Return the outcome that a transaction's one operation would have now. */
bool place_list_dry_run(
	struct asking *asking, struct perch_tx *tx, struct perch_outcome *out);

/* Do all of that, as a complete call. `asks_all`: while a list has no free
 * place with a price, ask the next evaluator. */
bool place_list_read(struct perch_call *call, struct place_list *out,
	struct place_question *question, const struct perch_reservation *half,
	bool asks_all);

#endif
