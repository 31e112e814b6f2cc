/* calls/refusal_facts.h -- collects the facts from which contract/cause.h
 * chooses the message of a refusal.
 */
#ifndef PERCH_CALLS_REFUSAL_FACTS_H
#define PERCH_CALLS_REFUSAL_FACTS_H

#include <perch/client.h>

#include "base/view.h"
#include "contract/cause.h"

/* Begin with {0}. A fact for which there is no room stays unknown. */
struct refusal_facts {
	char text[1024];
};

/* Add an operation's name and signers, and its fields if `body` is valid. */
void refusal_facts_add_op(
	struct refusal_facts *facts, unsigned kind, struct view body);
/* Add the quota's numbers. The programs print other details by themselves. */
void refusal_facts_add_outcome(
	struct refusal_facts *facts, const struct perch_outcome *outcome);
/* Add the quote, the port's rule or the fault of an expression, for a message
 * that is shown without them. Call this first. */
void refusal_facts_add_details(struct refusal_facts *facts,
	const struct perch_outcome *outcome, bool is_japanese);
void refusal_facts_add_reservation(struct refusal_facts *facts,
	const struct perch_reservation *reservation);

#endif
