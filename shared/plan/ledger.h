/* plan/ledger.h -- facts and dry runs for a program that has the ledger's
 * state. */
#ifndef PERCH_PLAN_LEDGER_H
#define PERCH_PLAN_LEDGER_H

#include "contract/contract.h"
#include "plan/places.h"

/* Add the facts of a PLAN_NEED_PORT or a PLAN_NEED_TIMETABLE. Return the work,
 * in steps of about 5 ns. */
size_t plan_read_state(struct plan_facts *facts, const struct state *state,
	const struct plan_need *need, bool is_japanese);

/* A dry run. It is too large for the stack. */
struct plan_trial {
	size_t work;
	struct plan_cost cost; /* from the ledger's own lines of statements */

	/* The first refusal. Its code is 0 if all steps are granted. */
	struct perch_outcome refusal;
	size_t refused_tx, refused_step; /* positions in the plan */
	struct receipt receipt;          /* the last transaction's */

	struct perch_tx tx;
	struct transitions transitions;
	uint8_t scratch[RECEIPT_SCRATCH];
};

/* Execute a plan in the name of a key, up to its first refusal, and give the
 * steps their prices. The caller has begun a block, and undoes it afterwards.
 * `id` is random. ERR_FULL: the plan takes more than `work_max`, or has too
 * many currencies. ERR_ENCODING: no operation can have a step's values. */
MUST_CHECK enum err plan_try(struct plan_trial *out, struct plan *plan,
	struct state *state, const struct key *signer, const struct id *id,
	size_t work_max);

/* Begin a list of places to land, and add all facts that a state has. */
void places_read_state(struct place_list *list, struct plan_facts *facts,
	const struct state *state, const struct place_question *question);
/* Make all dry runs of such a list, like plan_try. */
void places_try(struct plan_trial *trial, struct place_list *list,
	struct state *state, const struct key *signer, const struct id *id);

#endif
