/* controller/destination.c -- see destination.h.
 */
#include "destination.h"

#include <string.h>

static bool same_id(const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

static void find_clearances(struct destinations *self, const struct core *core,
	const struct controller *controller)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;
		size_t pad = core->reservations[i].pad;
		if (r->state != PERCH_CLEARED ||
			r->movement != PERCH_DEPARTURE ||
			r->until <= core->now ||
			(same_id(&self->pads[pad].landing, &r->pair) &&
				self->pads[pad].nonce == r->nonce))
			continue;

		self->pads[pad].landing = r->pair;
		self->pads[pad].nonce = r->nonce;
		self->pads[pad].height = core->height;
		self->pads[pad].missing_until = r->has_pair ? r->until : 0;
		controller->driver->destination(controller->device, pad, NULL);
	}
}

void destinations_step(struct destinations *self, struct perch *client,
	const struct core *core, const struct controller *controller)
{
	if (controller->driver->destination == NULL)
		return;

	find_clearances(self, core, controller);
	if (self->request != 0 || self->reader.request != 0 ||
		(core->now >= self->asked_at &&
			core->now - self->asked_at < CORE_RETRY_MS / 4))
		return;

	for (size_t i = 1; i <= PERCH_PADS_MAX; i++) {
		size_t pad = (self->pad + i) % PERCH_PADS_MAX;
		if (self->pads[pad].missing_until <= core->now)
			continue;

		self->pad = pad;
		self->landing = self->pads[pad].landing;
		self->asked_at = core->now;
		if (perch_history(client, &self->landing, NULL, NULL, 0,
			    &self->request) != PERCH_OK)
			self->request = 0;
		return;
	}
}

static void on_history(struct destinations *self, struct perch *client,
	const struct perch_history *history)
{
	const struct perch_move *last;
	if (history->moves_count == 0)
		return;
	last = &history->moves[history->moves_count - 1];
	if (history->more) {
		if (perch_history(client, &self->landing, NULL, NULL,
			    last->sequence, &self->request) != PERCH_OK)
			self->request = 0;
		return;
	}
	memcpy(self->port, last->reservation.port, sizeof(self->port));
	self->reader.port = self->port;
	self->reader.is_proved = false;
	port_reader_request(&self->reader, client);
}

static void on_proved(
	struct destinations *self, const struct controller *controller)
{
	/* An older proof could show where the landing was before a change. */
	if (!same_id(&self->landing, &self->pads[self->pad].landing) ||
		self->reader.proof.height < self->pads[self->pad].height)
		return;
	for (size_t i = 0; i < self->reader.count; i++) {
		if (!same_id(&self->reader.list[i].id, &self->landing))
			continue;
		self->pads[self->pad].missing_until = 0;
		controller->driver->destination(
			controller->device, self->pad, &self->reader.list[i]);
	}
}

bool destinations_on_event(struct destinations *self, struct perch *client,
	const struct perch_event *event, const struct controller *controller)
{
	if (event->request == 0 ||
		(event->request != self->request &&
			event->request != self->reader.request))
		return false;
	self->request = 0;
	if (event->type == PERCH_EVENT_HISTORY)
		on_history(self, client, event->history);
	else if (event->type != PERCH_EVENT_PROOF &&
		 event->type != PERCH_EVENT_TIMETABLE)
		self->reader.request = 0;
	else if (port_reader_on_answer(&self->reader, client, event) ==
		 PORT_READ_PROVED)
		on_proved(self, controller);
	return true;
}
