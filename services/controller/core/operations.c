/* controller/core/operations.c -- see operations.h.
 *
 * An operation can come twice, or after later ones. So each part of a note has
 * the height of the block that has set it.
 */
#include "operations.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/contract.h"
#include "permit.h"
#include "predecessor.h"
#include "query.h"

enum {
	/* Beyond so many notes, only a reservation that the timetable has, or
	 * an emergency, gets one. The ledger bounds the number of both. */
	NOTES_MAX = 1024,
	EARLY_NOTES_MAX = NOTES_MAX / 8,
	NOTE_MS = 2 * EMERGENCY_MS, /* a restart needs no older note */
	/* A flight can leave the timetable, and come back. */
	LINGER_MS = 30000,
};

static bool is_here(const struct core *core, const char *port)
{
	return strcmp(port, core->config.port) == 0;
}

/* ---- notes ---- */

static struct core_note *add_note(struct core *core, const struct perch_id *id)
{
	core->notes = realloc(
		core->notes, (core->note_count + 1) * sizeof(*core->notes));
	CHECK(core->notes != NULL);
	core->notes[core->note_count] =
		(struct core_note){.id = *id, .pad = -1};
	return &core->notes[core->note_count++];
}

/* Return the note of a reservation, and make it if the reservation is at this
 * port. NULL: it is elsewhere. */
static struct core_note *take_note(struct core *core, const struct perch_id *id,
	const struct core_event *event)
{
	struct core_note *note = core_note_of(core, id);
	bool has_room = core->note_count < NOTES_MAX ||
			event->op->kind == PERCH_OP_DECLARE_EMERGENCY;

	if (note == NULL) {
		if (core_find(core, id) == NULL &&
			!(has_room && is_here(core, event->outcome->port)))
			return NULL;
		note = add_note(core, id);
	}

	if (event->as_of - note->time > NOTE_MS ||
		event->height < note->first_height)
		note->first_height = event->height;
	if (event->height > note->height) {
		note->height = event->height;
		note->time = event->as_of;
	}
	return note;
}

/* Give a landing the report about its take-off that came before the timetable
 * had the flight. */
static void take_early_report(
	struct core *core, const struct perch_reservation *r)
{
	struct core_note *note = core_note_of(core, &r->id);
	const struct core_note *early =
		r->has_pair ? core_note_of(core, &r->pair) : NULL;

	if (early == NULL || r->movement == PERCH_DEPARTURE ||
		early->origin.height <=
			(note != NULL ? note->origin.height : 0))
		return;

	struct core_origin origin =
		early->origin; /* add_note moves the notes */
	if (note == NULL)
		note = add_note(core, &r->id);
	note->origin = origin;
}

void core_prune_notes(struct core *core)
{
	for (size_t i = 0; i < core->count; i++)
		take_early_report(core, &core->reservations[i].ledger);

	for (size_t i = core->note_count; i-- > 0;) {
		struct core_note *note = &core->notes[i];
		const struct core_reservation *own = core_find(core, &note->id);

		if (note->height > core->read_height)
			continue;
		if (own != NULL || note->listed_at == 0 ||
			note->listed_at > core->now)
			note->listed_at = core->now;
		if (own != NULL && (own->ledger.flags & PERCH_DISPUTED) == 0 &&
			note->origin.height <= core->read_height)
			note->origin.is_grounded = false;
		if (core->now - note->listed_at > LINGER_MS)
			*note = core->notes[--core->note_count];
	}
}

uint64_t core_resume_height(const struct core *core)
{
	uint64_t height = predecessor_height(core);

	if (height > core->covered_height)
		height = core->covered_height + 1;

	for (size_t i = 0; i < core->note_count; i++) {
		const struct core_note *note = &core->notes[i];

		if (core->now - note->time <= NOTE_MS &&
			note->first_height < height)
			height = note->first_height;
	}
	return height;
}

uint64_t core_emergency_height(const struct core *core)
{
	uint64_t height = 0;

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *one = &core->reservations[i];

		if (core_looks_like_emergency(core, one) &&
			(height == 0 || one->ledger.height < height))
			height = one->ledger.height;
	}
	return height;
}

/* Note whether this block leaves the reservation with an emergency. Return
 * false if a later block has said that already. */
static bool set_basis(
	struct core_note *note, bool is_emergency, uint64_t height)
{
	if (note == NULL || height < note->basis_height)
		return false;
	note->is_emergency = is_emergency;
	note->basis_height = height;
	return true;
}

/* A pilot's operation about a landing also ends its take-off. The `clear` of a
 * single take-off pairs it with a landing, which the timetable may not show
 * yet. */
static void withdraw_flight(
	struct core *core, const struct perch_id *id, uint64_t height)
{
	const struct core_reservation *landing = core_find(core, id);

	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;
		bool is_half =
			r->has_pair
				? core_same_id(&r->pair, id)
				: landing != NULL &&
					  core->reservations[i].permit.height >
						  core->read_height &&
					  strcmp(r->aircraft,
						  landing->ledger.aircraft) ==
						  0;

		if (core_same_id(&r->id, id) ||
			(is_half && r->movement == PERCH_DEPARTURE))
			core_withdraw(core, &core->reservations[i], height);
	}
}

/* ---- the pilot's operations ---- */

/* The ledger grants a request only if the last clearance is over. But the
 * repetition of an open request ends nothing, and must not make the answer wait
 * for yet another timetable. That answer can be in the same block. */
static void on_request(struct core *core, const struct core_event *event)
{
	struct core_reservation *own = core_find(core, &event->op->reservation);

	if (own == NULL || own->permit.height == event->height)
		return;

	bool is_unanswered = own->ledger.state == PERCH_CONFIRMED &&
			     own->ledger.asked != 0 && !own->pending.is_sent;
	if (!is_unanswered)
		core_withdraw(core, own, event->height);
}

static void on_emergency(struct core *core, const struct core_event *event)
{
	const struct perch_op *op = event->op;
	const struct perch_outcome *outcome = event->outcome;
	struct core_note *note = take_note(core, &outcome->reservation, event);

	withdraw_flight(core, &outcome->reservation, event->height);
	if (set_basis(note, true, event->height)) {
		note->pad = core_pad_at(core, outcome->port, outcome->pad);
		note->start = outcome->start;
		note->insists = op->insists && core_pad_at(core, op->port,
						       op->pad) == note->pad;
		core->is_unsaved = true;
	}

	/* The destination must learn again that this aircraft has stayed. */
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct reported_stay *stay = &core->pads[i].stay;

		if (stay->aircraft[0] != '\0' &&
			(core_same_id(&stay->landing, &outcome->reservation) ||
				core_same_id(
					&stay->take_off, &op->reservation)))
			stay->is_contradicted = true;
	}
}

/* A go-around ends the clearance, and an emergency. */
static void on_go_around(struct core *core, const struct core_event *event)
{
	const struct perch_id *id = &event->op->reservation;

	withdraw_flight(core, id, event->height);
	set_basis(take_note(core, id, event), false, event->height);
}

/* ---- the port's operations ---- */

static void on_clear(struct core *core, const struct core_event *event)
{
	struct core_note *note =
		take_note(core, &event->op->reservation, event);

	set_basis(note, false, event->height);
	if (note != NULL && event->outcome->until > note->cleared_until)
		note->cleared_until = event->outcome->until;
}

static void raise_height(uint64_t *height, uint64_t to)
{
	if (to > *height)
		*height = to;
}

/* A `revoke` by a manager's device also stops the pad. Only a timetable shows
 * whether another key is such a device. */
static void on_revoke(struct core *core, const struct core_event *event)
{
	const struct perch_id *id = &event->op->reservation;
	struct core_reservation *revoked = core_find(core, id);

	if (revoked != NULL && memcmp(&event->signer, &core->config.key,
				       sizeof(event->signer)) != 0)
		raise_height(&core->pads[revoked->pad].stopped_height,
			event->height);
	core_withdraw(core, revoked, event->height);
	set_basis(take_note(core, id, event), false, event->height);
}

/* A stop or a closure bars its pads until a timetable has its block. That
 * timetable shows whether it still holds, so no operation opens a pad. */
static void on_restriction(struct core *core, const struct core_event *event)
{
	const struct perch_op *op = event->op;
	bool is_stop = op->kind == PERCH_OP_STOP_PAD;

	/* A planned closure leaves ten minutes to read the timetable. An
	 * operation with a number only continues an earlier closure. */
	if (!is_here(core, op->port) ||
		(!is_stop && (op->from != 0 || op->number != 0)))
		return;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct core_pad *p = &core->pads[i];

		if (op->pad[0] == '\0' || strcmp(op->pad, p->ledger.name) == 0)
			raise_height(is_stop ? &p->stopped_height
					     : &p->closed_height,
				event->height);
	}
}

/* ---- reports of the port of departure ---- */

/* Any port can dispute a flight. But the ledger matches a report to the
 * take-off only if the take-off's own port has signed it. */
static void set_origin(const struct core *core, struct core_origin *origin,
	const struct core_event *event)
{
	const struct perch_op *op = event->op;
	bool is_matched =
		event->outcome->state != PERCH_NONE || is_here(core, op->port);

	if (event->height < origin->height ||
		!(is_matched || strcmp(origin->port, op->port) == 0))
		return;
	origin->height = event->height;
	origin->is_grounded = op->kind == PERCH_OP_STAYED;
	snprintf(origin->port, sizeof(origin->port), "%s",
		origin->is_grounded ? op->port : "");
}

/* True if the timetable lacks an emergency at this port. */
static bool has_unread_emergency(const struct core *core)
{
	for (size_t i = 0; i < core->note_count; i++) {
		const struct core_note *note = &core->notes[i];

		if (note->is_emergency && note->pad >= 0 &&
			note->basis_height > core->read_height)
			return true;
	}
	return false;
}

/* An emergency takes a landing out of its pair. Then only this port's own
 * report still counts for it. */
static bool is_landing_of(const struct core *core,
	const struct perch_reservation *r, const struct perch_op *report)
{
	if (r->has_pair)
		return r->movement != PERCH_DEPARTURE &&
		       core_same_id(&r->pair, &report->reservation);
	return is_here(core, report->port) &&
	       (r->flags & PERCH_AIRBORNE) != 0 &&
	       strcmp(r->aircraft, report->aircraft) == 0;
}

static void on_take_off_report(
	struct core *core, const struct core_event *event)
{
	const struct perch_id *take_off = &event->op->reservation;

	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;

		if (is_landing_of(core, r, event->op)) {
			set_origin(core,
				&take_note(core, &r->id, event)->origin, event);
			return;
		}
	}

	/* Only the next timetable can tell whether this flight lands here. The
	 * flights of other ports must leave room for an emergency's. */
	if (core_note_of(core, take_off) == NULL &&
		event->outcome->state != PERCH_NONE &&
		event->height > core->read_height &&
		core->note_count < (has_unread_emergency(core)
						   ? NOTES_MAX
						   : EARLY_NOTES_MAX))
		add_note(core, take_off);
	if (core_note_of(core, take_off) != NULL &&
		!is_here(core, event->op->port))
		set_origin(
			core, &take_note(core, take_off, event)->origin, event);
}

void core_on_op(struct core *core, const struct core_event *event)
{
	const struct perch_id *id = &event->op->reservation;

	switch (event->op->kind) {
	case PERCH_OP_REQUEST_CLEARANCE:
		on_request(core, event);
		return;
	case PERCH_OP_CLEAR:
		on_clear(core, event);
		return;
	case PERCH_OP_ABORT_TAKE_OFF:
		/* The operation may name the landing; the receipt names the
		 * take-off. */
		withdraw_flight(
			core, &event->outcome->reservation, event->height);
		return;
	case PERCH_OP_DECLARE_EMERGENCY:
		on_emergency(core, event);
		return;
	case PERCH_OP_GO_AROUND:
		on_go_around(core, event);
		return;
	case PERCH_OP_END_FLIGHT:
	case PERCH_OP_TERMINATE:
		withdraw_flight(core, id, event->height);
		set_basis(core_note_of(core, id), false, event->height);
		return;
	case PERCH_OP_REVOKE:
		on_revoke(core, event);
		return;
	case PERCH_OP_STOP_PAD:
	case PERCH_OP_CLOSE_PAD:
		on_restriction(core, event);
		return;
	case PERCH_OP_DEPARTED:
	case PERCH_OP_STAYED:
		on_take_off_report(core, event);
		return;
	default:
		return;
	}
}
