/* contract/booking/moves.c -- the table of moves between the states of a
 * reservation.
 *
 * Every change of a reservation is CHECKed against this table. An operation
 * that makes a move outside the table is a bug, not a refusal.
 */
#include "contract/booking/reservation.h"

#include <string.h>

#include "base/check.h"

#define TO(name) (1u << RESERVATION_##name)

#define STATE_COUNT (RESERVATION_REVOKED + 1)

/*~ This table is the whole life of a reservation. If a row lists its own state,
 * a reservation in that state can get another window or flag and keep the
 * state. The missing moves matter most: none leads from CLEARED or OCCUPIED to
 * CANCELLED, EXPIRED or NO_SHOW. So neither a wallet nor time alone can free a
 * pad while an aircraft is on it or on its way. A reservation becomes
 * CONTINGENT when something did not go as planned. From there, a new window
 * leads back to CONFIRMED; otherwise the reservation can only end.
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
	[RESERVATION_OVERSTAY] = TO(RELEASED) | TO(CONTINGENT),
	[RESERVATION_CONTINGENT] =
		TO(CONTINGENT) | TO(CONFIRMED) | TO(RELEASED),
};

/* A reservation's state after its deadline. time.c has two exceptions, for a
 * confirmed one whose aircraft is in the air, and after a pause. */
static const enum reservation_state at_deadline[STATE_COUNT] = {
	[RESERVATION_WAITLISTED] = RESERVATION_EXPIRED,
	[RESERVATION_HELD] = RESERVATION_EXPIRED,
	[RESERVATION_CONFIRMED] = RESERVATION_NO_SHOW,
	[RESERVATION_CLEARED] = RESERVATION_CONFIRMED,
	[RESERVATION_OCCUPIED] = RESERVATION_OVERSTAY,
	[RESERVATION_CONTINGENT] = RESERVATION_RELEASED,
};

bool move_allowed(enum reservation_state from, enum reservation_state to)
{
	CHECK(from < STATE_COUNT && to < STATE_COUNT);
	return (allowed[from] >> to & 1) != 0;
}

enum reservation_state move_at_deadline(enum reservation_state from)
{
	CHECK(from < STATE_COUNT);
	return at_deadline[from];
}

/* Copy a view's bytes into a move's own storage. Returns the next free byte. */
static char *copy_text(char *at, struct view *view)
{
	if (view->size > 0)
		memcpy(at, view->data, view->size);
	view->data = (const uint8_t *)at;
	return at + view->size;
}

void moves_add(const struct state *state, const struct reservation *after,
	enum reservation_state from, const struct cause *cause)
{
	struct moves *moves = cause->moves;

	CHECK(move_allowed(from, after->state));
	if (moves == NULL)
		return;
	if (moves->count == MOVES_MAX && moves->lost++ >= moves->more_max)
		return;

	struct move *move = moves->count < MOVES_MAX
				    ? &moves->items[moves->count++]
				    : &moves->more[moves->lost - 1];
	move->from = from;
	move->to = after->state;
	move->cause = cause->kind;
	move->tx_index = cause->tx_index;
	record_of_reservation(state, after, &move->record);
	char *at = move->storage;
	at = copy_text(at, &move->record.port);
	at = copy_text(at, &move->record.pad);
	at = copy_text(at, &move->record.aircraft);
	at = copy_text(at, &move->record.pair);
	at = copy_text(at, &move->record.alternate_port);
	at = copy_text(at, &move->record.alternate_pad);
	at = copy_text(at, &move->record.commitment);
	at = copy_text(at, &move->record.terms[0].rate[0].currency);
	at = copy_text(at, &move->record.terms[0].alternate[0].currency);
	at = copy_text(at, &move->record.terms[0].booking[0].currency);
	CHECK(at <= move->storage + sizeof(move->storage));
}

struct moves_mark moves_now(const struct moves *moves)
{
	if (moves == NULL)
		return (struct moves_mark){.count = 0};
	return (struct moves_mark){
		moves->count, moves->lost, moves->due_count, moves->dues_lost};
}

void moves_rollback(struct moves *moves, struct moves_mark mark)
{
	if (moves == NULL)
		return;
	moves->count = mark.count;
	moves->lost = mark.lost;
	moves->due_count = mark.due_count;
	moves->dues_lost = mark.dues_lost;
}
