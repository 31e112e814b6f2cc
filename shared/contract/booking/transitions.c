/* contract/booking/transitions.c -- the table of transitions between the states
 * of a reservation.
 *
 * Every change of a reservation is CHECKed against this table. An operation
 * that makes a transition outside the table is a bug, not a refusal.
 */
#include "contract/booking/transitions.h"

#include <string.h>

#include "base/check.h"
#include "contract/state/record.h"

#define TO(name) (1u << RESERVATION_##name)

#define STATE_COUNT (RESERVATION_REVOKED + 1)

/*~ This table is the whole life of a reservation. If a row lists its own state,
 * a reservation in that state can get another window or flag and keep the
 * state. The missing transitions matter most: none leads from CLEARED or
 * OCCUPIED to CANCELLED, EXPIRED or NO_SHOW. So neither a wallet nor time alone
 * can free a pad while an aircraft is on it or on its way. A reservation
 * becomes CONTINGENT when something did not go as planned. From there, a new
 * window leads back to CONFIRMED, and the clearance of an emergency to CLEARED;
 * otherwise the reservation can only end.
 */
static const unsigned allowed[STATE_COUNT] = {
	[RESERVATION_NONE] = TO(HELD) | TO(CONFIRMED) | TO(WAITLISTED),
	[RESERVATION_WAITLISTED] =
		TO(HELD) | TO(CONFIRMED) | TO(CANCELLED) | TO(EXPIRED),
	[RESERVATION_HELD] = TO(HELD) | TO(CONFIRMED) | TO(CANCELLED) |
			     TO(EXPIRED) | TO(PREEMPTED) | TO(REVOKED) |
			     TO(CONTINGENT),
	[RESERVATION_CONFIRMED] = TO(CONFIRMED) | TO(CLEARED) | TO(CANCELLED) |
				  TO(NO_SHOW) | TO(EXPIRED) | TO(PREEMPTED) |
				  TO(REVOKED) | TO(CONTINGENT),
	[RESERVATION_CLEARED] = TO(CONFIRMED) | TO(RELEASED) | TO(OCCUPIED) |
				TO(CONTINGENT) | TO(CLEARED),
	[RESERVATION_OCCUPIED] =
		TO(OCCUPIED) | TO(RELEASED) | TO(OVERSTAY) | TO(CONTINGENT),
	[RESERVATION_OVERSTAY] =
		TO(OCCUPIED) | TO(OVERSTAY) | TO(RELEASED) | TO(CONTINGENT),
	[RESERVATION_CONTINGENT] =
		TO(CONTINGENT) | TO(CONFIRMED) | TO(CLEARED) | TO(RELEASED),
};

/* A reservation's state after its deadline. time.c has the exceptions: a
 * confirmed one whose aircraft is in the air, an emergency, and an outage. */
static const enum reservation_state at_deadline[STATE_COUNT] = {
	[RESERVATION_WAITLISTED] = RESERVATION_EXPIRED,
	[RESERVATION_HELD] = RESERVATION_EXPIRED,
	[RESERVATION_CONFIRMED] = RESERVATION_NO_SHOW,
	[RESERVATION_CLEARED] = RESERVATION_CONFIRMED,
	[RESERVATION_OCCUPIED] = RESERVATION_OVERSTAY,
	[RESERVATION_CONTINGENT] = RESERVATION_RELEASED,
};

bool transition_allowed(enum reservation_state from, enum reservation_state to)
{
	CHECK(from < STATE_COUNT && to < STATE_COUNT);
	return (allowed[from] >> to & 1) != 0;
}

enum reservation_state transition_at_deadline(enum reservation_state from)
{
	CHECK(from < STATE_COUNT);
	return at_deadline[from];
}

/* Copy a view's bytes into a transition's own storage. Returns the next free
 * byte. */
static char *copy_text(char *at, struct view *view)
{
	if (view->size > 0)
		memcpy(at, view->data, view->size);
	view->data = (const uint8_t *)at;
	return at + view->size;
}

struct transition *transitions_add(const struct state *state,
	const struct reservation *after, enum reservation_state from,
	const struct cause *cause)
{
	struct transitions *transitions = cause->transitions;

	CHECK(transition_allowed(from, after->state));
	if (transitions == NULL)
		return NULL;
	if (transitions->count == TRANSITIONS_MAX &&
		transitions->lost++ >= transitions->more_max)
		return NULL;

	struct transition *transition =
		transitions->count < TRANSITIONS_MAX
			? &transitions->items[transitions->count++]
			: &transitions->more[transitions->lost - 1];
	transition->from = from;
	transition->to = after->state;
	transition->cause = cause->kind;
	transition->tx_index = cause->tx_index;
	transition->party = after->party;
	transition->left_port[0] = '\0';
	record_of_reservation(state, after, &transition->record);
	char *at = transition->storage;
	at = copy_text(at, &transition->record.port);
	at = copy_text(at, &transition->record.pad);
	at = copy_text(at, &transition->record.aircraft);
	at = copy_text(at, &transition->record.pair);
	at = copy_text(at, &transition->record.alternate_port);
	at = copy_text(at, &transition->record.alternate_pad);
	at = copy_text(at, &transition->record.commitment);
	at = copy_text(at, &transition->record.terms[0].rate[0].currency);
	at = copy_text(at, &transition->record.terms[0].alternate[0].currency);
	at = copy_text(at, &transition->record.terms[0].booking[0].currency);
	CHECK(at <= transition->storage + sizeof(transition->storage));
	return transition;
}

size_t transitions_stored(const struct transitions *transitions)
{
	return transitions->count + (transitions->lost < transitions->more_max
						    ? transitions->lost
						    : transitions->more_max);
}

const struct transition *transitions_at(
	const struct transitions *transitions, size_t index)
{
	CHECK(index < transitions_stored(transitions));
	return index < TRANSITIONS_MAX
		       ? &transitions->items[index]
		       : &transitions->more[index - TRANSITIONS_MAX];
}

struct transitions_mark transitions_now(const struct transitions *transitions)
{
	if (transitions == NULL)
		return (struct transitions_mark){.count = 0};
	return (struct transitions_mark){transitions->count, transitions->lost,
		transitions->due_count, transitions->dues_lost};
}

void transitions_rollback(
	struct transitions *transitions, struct transitions_mark mark)
{
	if (transitions == NULL)
		return;
	transitions->count = mark.count;
	transitions->lost = mark.lost;
	transitions->due_count = mark.due_count;
	transitions->dues_lost = mark.dues_lost;
}
