/* contract/state/doubt.c -- see doubt.h. */
#include "contract/state/doubt.h"

#include <string.h>

#include "contract/rule_changes.h"
#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"

/* A copy of a pad's doubts, in the order in which they were first added. */
struct doubts {
	uint8_t count;
	struct pad_doubt items[DOUBTS_MAX];
};

enum { UNDO_DOUBTS = 256 }; /* the charge for an edit of a pad's doubts */
_Static_assert(sizeof(struct doubts) + 2 * UNDO_TRAILER <= UNDO_DOUBTS,
	"the charge covers what an edit saves");

static struct doubts load(const struct state *state, const struct window *where)
{
	const struct port *port = &state->ports[where->port];
	struct doubts doubts = {port->pads[where->pad].doubt_count};

	memcpy(doubts.items, port->restrictions[where->pad].doubts,
		doubts.count * sizeof(doubts.items[0]));
	return doubts;
}

static void store(struct state *state, const struct window *where,
	const struct doubts *doubts)
{
	struct port *port = &state->ports[where->port];
	struct pad_doubt *items = port->restrictions[where->pad].doubts;
	uint8_t *count = &port->pads[where->pad].doubt_count;

	undo_charge(state, UNDO_DOUBTS);
	arena_touch(state->arena, items, sizeof(doubts->items));
	arena_touch(state->arena, count, sizeof(*count));
	memcpy(items, doubts->items, sizeof(doubts->items));
	*count = doubts->count;
	mark_port(state, where->port);
}

static bool is_same(const struct pad_doubt *a, const struct pad_doubt *b)
{
	return a->has_landing == b->has_landing &&
	       id_equal(&a->landing, &b->landing) &&
	       view_equal(name_view(&a->aircraft), name_view(&b->aircraft));
}

/* Add a doubt, or renew its time. If the pad has no room for another one, the
 * last doubt covers several aircraft, and so names none. A flight that may be
 * invented must not cause that, because it could then leave that doubt behind
 * on one pad after the other. */
static void add(
	struct state *state, const struct window *where, struct pad_doubt added)
{
	struct doubts doubts = load(state, where);
	size_t at = 0;

	while (at < doubts.count && !is_same(&doubts.items[at], &added))
		at++;

	if (at < doubts.count) {
		added.is_reported |= doubts.items[at].is_reported;
		doubts.items[at] = added;
	} else if (doubts.count < DOUBTS_MAX) {
		doubts.items[doubts.count++] = added;
	} else if (added.unseen_of == 0) {
		doubts.items[DOUBTS_MAX - 1] = (struct pad_doubt){state->time};
	}
	store(state, where, &doubts);
}

void doubt_add(
	struct state *state, const struct window *where, struct view aircraft)
{
	struct pad_doubt doubt = {state->time, .is_reported = true};

	name_set(&doubt.aircraft, aircraft);
	add(state, where, doubt);
}

void doubts_end(struct state *state, const struct window *where, time_ms time)
{
	struct doubts old = load(state, where), kept = {0};

	/* After `set_time`, a doubt's time may lie in the future. */
	for (size_t i = 0; i < old.count; i++) {
		if (time < old.items[i].time &&
			old.items[i].time <= state->time)
			kept.items[kept.count++] = old.items[i];
	}
	if (kept.count != old.count)
		store(state, where, &kept);
}

/* ---- landings ---- */

/* True if the aircraft could have landed with this reservation by now, and no
 * port has reported a landing. A clearance before the window needs no doubt,
 * because its lock remains until the port has measured the pad. */
static bool is_due(const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_DOUBTS))
		return false;
	return (self->flags & (FLAG_AIRBORNE | FLAG_DISPUTED)) ==
		       FLAG_AIRBORNE &&
	       self->start <= state->time;
}

static void end_of_landing(struct state *state, const struct reservation *self)
{
	const struct window where = window_of(self);
	struct doubts old = load(state, &where), kept = {0};

	for (size_t i = 0; i < old.count; i++) {
		if (!old.items[i].has_landing ||
			!id_equal(&old.items[i].landing, &self->id))
			kept.items[kept.count++] = old.items[i];
	}
	if (kept.count != old.count)
		store(state, &where, &kept);
}

/* True if another pad of the port has a doubt with this `unseen_of`. */
static bool has_unseen(const struct state *state, const struct window *where,
	uint32_t unseen_of)
{
	const struct port *port = &state->ports[where->port];

	for (size_t pad = 0; pad < port->pad_count; pad++) {
		for (size_t i = 0; i < port->pads[pad].doubt_count; i++) {
			if (pad != where->pad &&
				port->restrictions[pad].doubts[i].unseen_of ==
					unseen_of)
				return true;
		}
	}
	return false;
}

void doubt_note_end(struct state *state, const struct reservation *self)
{
	const struct window where = window_of(self);
	struct pad_doubt doubt = {state->time};

	if (!is_due(state, self))
		return;

	name_set(&doubt.aircraft, reservation_aircraft(state, self));
	if (self->unbooked) {
		doubt.has_landing = true;
		doubt.landing = self->id;
		doubt.unseen_of = self->seen ? 0 : 1 + self->party;
	}
	if (doubt.unseen_of == 0 || !has_unseen(state, &where, doubt.unseen_of))
		add(state, &where, doubt);
}

void doubt_note_move(struct state *state, const struct reservation *self,
	const struct window *to)
{
	bool leaves_pad = to->port != self->port || to->pad != self->pad;

	if (leaves_pad && self->unbooked)
		end_of_landing(state, self);
	else if (leaves_pad || to->start > state->time)
		doubt_note_end(state, self);
}

/* One report disputes all landings of an aircraft, in an order that differs
 * between nodes. The result does not depend on that order, because booked
 * landings on one pad add the same doubt. */
void doubt_note_dispute(struct state *state, const struct reservation *self)
{
	if (!self->unbooked)
		doubt_note_end(state, self);
}

void doubt_set_unbooked(struct state *state, uint32_t index)
{
	if (!rule_active(state, RULE_DOUBTS))
		return;

	table_touch(&state->reservations, index);
	reservation_at(state, index)->unbooked = true;
	mark_reservation(state, reservation_at(state, index));
}

/* ---- records ---- */

void doubts_record(const struct port *port, uint8_t pad, struct record_pad *out)
{
	out->doubts_count = port->pads[pad].doubt_count;
	for (size_t i = 0; i < out->doubts_count; i++) {
		const struct pad_doubt *doubt =
			&port->restrictions[pad].doubts[i];

		out->doubts[i] = (struct record_doubt){
			.aircraft = name_view(&doubt->aircraft),
			.time = (uint64_t)doubt->time,
			.landing = view_of(&doubt->landing,
				doubt->has_landing ? ID_SIZE : 0),
			.unseen_of = doubt->unseen_of,
			.reported = doubt->is_reported,
		};
	}
}

void doubts_fill(
	struct port *port, uint8_t pad, const struct record_pad *record)
{
	port->pads[pad].doubt_count = (uint8_t)record->doubts_count;
	for (size_t i = 0; i < record->doubts_count; i++) {
		const struct record_doubt *in = &record->doubts[i];
		struct pad_doubt *doubt = &port->restrictions[pad].doubts[i];

		*doubt = (struct pad_doubt){(time_ms)in->time,
			.unseen_of = (uint32_t)in->unseen_of,
			.has_landing = in->landing.size == ID_SIZE,
			.is_reported = in->reported != 0};
		name_set(&doubt->aircraft, in->aircraft);
		if (doubt->has_landing)
			memcpy(&doubt->landing, in->landing.data, ID_SIZE);
	}
}
