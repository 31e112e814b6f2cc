/* controller/view/missed.c -- see missed.h. */
#include "missed.h"

#include <string.h>

#include "controller/core/query.h"
#include "view.h"

enum { GROWTH = 64 }; /* the factor between guesses, until one is too far */

void missed_search(const struct step *step, uint64_t after, uint64_t last)
{
	struct missed *self = &step->view->missed;

	if (after < step->core->stops_height)
		after = step->core->stops_height;
	if (last <= after)
		return;

	if (self->last == 0)
		self->after = after;
	self->last = last;
	step->core->may_lack_stops = true;
}

void missed_end(const struct step *step)
{
	step->view->missed = (struct missed){0};
	step->core->may_lack_stops = false;
}

bool missed_is_awaited(const struct missed *self)
{
	return self->last != 0 && self->heads < MISSED_WAIT_HEADS;
}

static void stop_pads(const struct step *step)
{
	for (size_t pad = 0; pad < PERCH_PADS_MAX; pad++) {
		struct missed_revoke *revoke = &step->view->missed.revokes[pad];
		struct core_event event = {.type = CORE_MISSED_REVOKE,
			.height = revoke->height,
			.as_of = revoke->time,
			.pad = pad};

		if (revoke->height != 0)
			step_to_core(step, event);
		revoke->height = 0;
	}
}

void missed_on_head(const struct step *step)
{
	struct missed *self = &step->view->missed;

	if (self->last == 0)
		return;
	self->has_failed = false;
	self->heads++;

	/* A controller that serves no pads can wait for the whole history. */
	bool is_over = self->heads == MISSED_HEADS_MAX;
	if (is_over || (!missed_is_awaited(self) && !step->core->is_waiting))
		stop_pads(step);
	if (is_over)
		missed_end(step);
}

static void take_change(
	const struct step *step, const struct perch_transition *change)
{
	struct missed *self = &step->view->missed;
	const struct perch_reservation *r = &change->reservation;
	const struct core_note *note = core_note_of(step->core, &r->id);
	int pad = core_pad_named(step->core, r->pad);

	if (change->height <= self->after || pad < 0 ||
		strcmp(r->port, step->core->config.port) != 0)
		return;

	bool was_read = note != NULL && note->basis_height == change->height;
	bool was_overdue = change->to == PERCH_REVOKED;
	if (change->cause == PERCH_OP_REVOKE && !was_read && !was_overdue)
		self->revokes[pad] =
			(struct missed_revoke){change->height, change->time};

	/* Another controller has served the pad since. An earlier `clear` may
	 * have crossed the `revoke`. */
	if (change->cause == PERCH_OP_CLEAR && change->to == PERCH_CLEARED &&
		change->time > self->revokes[pad].time + CORE_VALID_MS)
		self->revokes[pad].height = 0;
}

/* Return true if the page reaches the end of the skipped blocks. */
static bool take_page(const struct step *step, const struct perch_history *page)
{
	struct missed *self = &step->view->missed;

	for (size_t i = 0; i < page->transitions_count; i++) {
		const struct perch_transition *change = &page->transitions[i];

		if (change->height > self->last)
			return true;
		take_change(step, change);
		self->read = change->sequence;
		if (change->height > self->after)
			self->too_far = self->read;
	}
	return !page->more;
}

void missed_on_answer(const struct step *step, const struct port_event *event)
{
	struct missed *self = &step->view->missed;
	const struct perch_history *page = event->history;

	if (!self->is_open)
		return;
	self->is_open = false;
	if (event->err != PERCH_OK || page->as_of.height < self->last) {
		self->has_failed = true;
		return;
	}

	if (self->asked != 0 && event->evaluator != self->evaluator) {
		self->read = self->too_far = 0;
		return;
	}
	self->evaluator = event->evaluator;

	bool begins_early = page->transitions_count > 0 &&
			    page->transitions[0].height <= self->after;
	if (self->asked != self->read && !begins_early) {
		self->too_far = self->asked;
	} else if (take_page(step, page)) {
		stop_pads(step);
		missed_end(step);
	}
}

void missed_ask(const struct step *step)
{
	struct missed *self = &step->view->missed;

	if (self->last == 0 || self->is_open || self->has_failed)
		return;

	self->asked = self->read;
	if (self->too_far == 0)
		self->asked *= GROWTH;
	else if (self->too_far > self->read)
		self->asked += (self->too_far - self->read) / 2;
	self->is_open = true;
	step_add(step, PORT_READ_HISTORY)->sequence = self->asked;
}
