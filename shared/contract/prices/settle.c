/* contract/prices/settle.c -- settles the terms of a window that is left.
 *
 * fees.c decides what is due, or fees_v1.c in protocol version 1.
 */
#include "contract/prices/settle.h"

#include "contract/prices/fees.h"
#include "contract/prices/fees_v1.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"

enum due_reason terms_leave(const struct state *state, uint32_t index,
	struct record_terms *terms, const struct window *next, time_ms now,
	bool is_own)
{
	if (!is_own && !terms->interrupted &&
		!landing_was_missed(reservation_at(state, index), now))
		return terms_waive(state, index, terms, now, DUE_TAKEN_AWAY);
	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return fees_v1_give_back(state, index, terms, next, now);
	return fees_give_back(state, index, terms, next, now);
}

void terms_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause)
{
	if (!rule_active(state, RULE_FOUR_FEE_RULES)) {
		fees_v1_end(state, index, to, cause);
		return;
	}
	fees_end(state, index, to, cause);
}

void terms_end_window(struct state *state, uint32_t index, time_ms start,
	const struct cause *cause)
{
	terms_end(state, index, RESERVATION_CANCELLED, cause);
	if (!reservation_at(state, index)->has_terms)
		return;

	struct record_terms terms = terms_of(state, index);
	terms.window++;
	terms.booked = terms.until = (uint64_t)start;
	terms.due = terms.limit = terms.carried = 0;
	terms.extended = terms.added = terms.added_limit = 0;
	terms.gone = 0;
	terms_clear_disputes(&terms);
	terms_store(state, index, &terms);
}
