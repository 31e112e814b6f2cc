/* notify/setback.c -- see setback.h. */
#include "setback.h"

#include "gen/table.h"

/* The two halves of a flight end so near each other in a block's changes. */
enum { HALF_DISTANCE_MAX = 4 };

/* True if a landing is contingent although it has lost nothing: it has an
 * emergency, or has landed without being identified. */
static bool is_regular(const struct transition *change)
{
	return (change->record.flags & RECORD_EMERGENCY) != 0 ||
	       change->cause == OP_VACATED ||
	       (change->cause == OP_LANDED &&
		       change->from == RESERVATION_CLEARED);
}

bool setback_is_unwanted(const struct transition *change, bool is_own)
{
	bool is_wanted = is_own && change->cause != OP_RESERVE;

	if (change->from == RESERVATION_NONE ||
		change->from == RESERVATION_WAITLISTED)
		return false;
	if (change->left_port[0] != '\0')
		return !is_wanted || !view_equal(change->record.port,
					     view_text(change->left_port));
	if (is_wanted)
		return false;
	if (change->to == RESERVATION_CONTINGENT)
		return change->from != change->to && !is_regular(change);
	return change->to > RESERVATION_RELEASED ||
	       (change->to == RESERVATION_RELEASED &&
		       (change->cause == OP_TERMINATE ||
			       change->cause == OP_REVOKE));
}

/* True if `second` ends the other half of the flight that `first` ends. */
static bool ends_with(
	const struct transition *first, const struct transition *second)
{
	return first->to > RESERVATION_RELEASED && second->to == first->to &&
	       view_equal(first->record.pair,
		       view_of(&second->record.id, sizeof(struct id)));
}

bool setback_is_first_half(
	const struct transitions *transitions, size_t index, struct view *other)
{
	const struct transition *change = transitions_at(transitions, index);

	for (size_t i = 1; i <= HALF_DISTANCE_MAX; i++) {
		if (i <= index &&
			ends_with(
				transitions_at(transitions, index - i), change))
			return false;
		if (index + i < transitions_stored(transitions) &&
			ends_with(
				change, transitions_at(transitions, index + i)))
			*other = transitions_at(transitions, index + i)
					 ->record.port;
	}
	return true;
}
