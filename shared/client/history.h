/* client/history.h -- reads reservations from an evaluator's history, for the
 * pilot and the wallet's other commands.
 */
#ifndef PERCH_CLIENT_HISTORY_H
#define PERCH_CLIENT_HISTORY_H

#include <perch/client.h>
#include <string.h>

/* The last change that was read. Each evaluator has its own sequence numbers,
 * so after a failover the reader finds its place by the height. */
struct history_cursor {
	unsigned evaluator;
	uint64_t after;      /* that evaluator's sequence number */
	uint64_t height;     /* the change's block; 0: nothing was read */
	int64_t time;        /* that block's */
	size_t count;        /* changes of that block that were read */
	size_t repeated;     /* those that this evaluator has yet to repeat */
	uint64_t old_height; /* `height` before a restore, or 0 */
};

/* Begin a page. False: it is from another evaluator, so ask again. */
bool history_begin_page(struct history_cursor *cursor, unsigned evaluator);
/* Return the time of the block that has recorded the last restore, or 0. */
int64_t history_restored_at(const struct perch_history *page);
/* Begin again with the first change, after a restore. */
void history_rewind(struct history_cursor *cursor);
/* True if a whole history is empty, and no gap of the evaluator explains it. */
bool history_is_gone(
	const struct history_cursor *cursor, const struct perch_history *page);
/* Move the cursor to a change. Return false if it was read before. */
bool history_advance(
	struct history_cursor *cursor, const struct perch_transition *to);

/* The history has no entry for a request, or when a landing becomes airborne.
 * Return the reservation as its port's timetable has it, or NULL. */
const struct perch_reservation *history_find_live(
	const struct perch_timetable *timetable, const struct perch_id *id);
/* Return the pad with this name, or NULL. `name` can be NULL. */
static inline const struct perch_pad *port_pad_named(
	const struct perch_port *port, const char *name)
{
	for (size_t i = 0; name != NULL && i < port->pads_count; i++) {
		if (strcmp(port->pads[i].name, name) == 0)
			return &port->pads[i];
	}
	return NULL;
}

bool history_same_id(const struct perch_id *a, const struct perch_id *b);
bool history_same_pad(
	const struct perch_reservation *a, const struct perch_reservation *b);

static inline bool landing_is_on_pad(const struct perch_reservation *landing)
{
	return landing->state == PERCH_OCCUPIED ||
	       landing->state == PERCH_OVERSTAY ||
	       (landing->flags & PERCH_ON_PAD) != 0;
}

/* True if the port has reported the landing. An unidentified one stays on the
 * ledger after its pad was vacated, and counts until its pilot recalls it. */
bool reservation_has_landed(const struct perch_reservation *reservation);
/* True if the reported landing may have been a passer-by, and its operator can
 * still say that the aircraft flies. */
bool landing_can_be_recalled(
	const struct perch_reservation *landing, int64_t now);

/* Rewrite a change as this aircraft sees it. A flight that is reassigned to
 * another aircraft appears as cancelled, and an old kind of operation as its
 * newest kind. False: skip the change, because it concerns only another
 * aircraft, or is a reassignment before the version `since`. */
bool history_view_for(
	struct perch_transition *change, const char *aircraft, uint64_t since);

#endif
