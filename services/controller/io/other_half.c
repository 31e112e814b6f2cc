/* controller/io/other_half.c -- see other_half.h.
 */
#include "other_half.h"

#include <stdlib.h>
#include <string.h>

static bool same_id(const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

/* Begin a search in place of another one. Return false if it is the same. */
static bool renew(struct other_halves *self, struct half_search wanted)
{
	struct half_search *search =
		&self->searches[2 * wanted.pad + wanted.is_origin];

	if (same_id(&search->id, &wanted.id) && search->stamp == wanted.stamp)
		return false;
	*search = wanted;
	return true;
}

static void find_clearances(struct other_halves *self, const struct core *core,
	const struct controller *controller)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;
		struct half_search wanted = {.pad = core->reservations[i].pad,
			.id = r->pair,
			.stamp = r->nonce,
			.height = core->read_height,
			.until = r->has_pair ? r->until : 0};

		if (r->state == PERCH_CLEARED &&
			r->movement == PERCH_DEPARTURE &&
			r->until > core->now && renew(self, wanted))
			controller->driver->destination(
				controller->device, wanted.pad, NULL);
	}
}

static bool is_awaited(const struct perch_reservation *r, int64_t now)
{
	return r->has_pair && r->movement != PERCH_DEPARTURE && r->end > now &&
	       r->start < now + OTHER_HALF_AHEAD_MS &&
	       (r->state == PERCH_CONFIRMED || r->state == PERCH_CLEARED ||
		       r->state == PERCH_CONTINGENT);
}

/* The take-off's clearance changes the landing's flags, so it also begins a new
 * search. */
static void find_landings(struct other_halves *self, const struct core *core)
{
	bool has_landing[PERCH_PADS_MAX] = {0};

	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;
		struct half_search wanted = {.pad = core->reservations[i].pad,
			.is_origin = true,
			.may_be_over = (r->flags & PERCH_AIRBORNE) != 0 ||
				       r->state != PERCH_CONFIRMED,
			.id = r->pair,
			.stamp = (uint64_t)r->version << 32 | r->flags,
			.height = core->read_height,
			.until = r->end};

		if (has_landing[wanted.pad] || !is_awaited(r, core->now))
			continue;
		has_landing[wanted.pad] = true;
		(void)renew(self, wanted);
	}

	for (size_t pad = 0; pad < PERCH_PADS_MAX; pad++) {
		if (!has_landing[pad])
			(void)renew(self, (struct half_search){.pad = pad,
						  .is_origin = true});
	}
}

/* Return the search that has been due for the longest time, or NULL. */
static struct half_search *find_due(struct other_halves *self, int64_t now)
{
	struct half_search *first = NULL;

	for (size_t i = 0; i < 2 * PERCH_PADS_MAX; i++) {
		struct half_search *search = &self->searches[i];

		/* The clock may have been set back. */
		if (search->due_at > now + OTHER_HALF_REFRESH_MS)
			search->due_at = now;
		if (search->until > now && search->due_at <= now &&
			(first == NULL || search->due_at < first->due_at))
			first = search;
	}
	return first;
}

static void ask_history(
	struct other_halves *self, struct perch *client, uint64_t after)
{
	if (perch_history(client, &self->present->id, NULL, NULL, after,
		    &self->request) != PERCH_OK)
		self->request = 0;
}

/* All searches count anew, or the next one would leave the new evaluator for
 * the failures of the old one. */
static void fail_over(struct other_halves *self, struct perch *client)
{
	(void)perch_switch_evaluator(client);
	for (size_t i = 0; i < 2 * PERCH_PADS_MAX; i++) {
		self->searches[i].tries = 0;
		self->searches[i].sequence = 0;
	}
}

void other_halves_step(struct other_halves *self, struct perch *client,
	const struct core *core, const struct controller *controller)
{
	struct half_search *search;

	if (controller->driver->destination != NULL)
		find_clearances(self, core, controller);
	if (controller->driver->origin != NULL)
		find_landings(self, core);
	if (self->request != 0 || self->reader.request != 0 ||
		(search = find_due(self, core->now)) == NULL)
		return;

	if (llabs(core->now - search->proved_at) >= OTHER_HALF_PROVE_MS)
		search->sequence = 0;
	if (search->sequence != 0) {
		search->due_at = core->now + OTHER_HALF_REFRESH_MS;
	} else {
		search->proved_at = core->now;
		search->due_at =
			core->now +
			(search->is_origin ? CORE_RETRY_MS : CORE_RETRY_MS / 4);
	}
	if (!search->may_be_over && search->sequence == 0 &&
		search->tries++ == OTHER_HALF_TRIES) {
		fail_over(self, client);
		search->tries = 1;
	}

	self->present = search;
	self->pages = 0;
	ask_history(self, client, search->sequence);
}

void other_halves_forget(struct other_halves *self)
{
	memset(self->searches, 0, sizeof(self->searches));
	self->request = self->reader.request = 0;
}

/* Each evaluator has its own sequence numbers, and any query can cause a
 * failover. */
static void note_evaluator(struct other_halves *self, unsigned evaluator)
{
	if (evaluator == self->evaluator)
		return;
	self->evaluator = evaluator;
	for (size_t i = 0; i < 2 * PERCH_PADS_MAX; i++)
		self->searches[i].sequence = 0;
}

static void on_history(struct other_halves *self, struct perch *client,
	const struct perch_event *event)
{
	const struct perch_history *history = event->history;
	const struct perch_transition *last;

	note_evaluator(self, event->evaluator);
	if (history->transitions_count == 0 || ++self->pages > OTHER_HALF_PAGES)
		return;
	last = &history->transitions[history->transitions_count - 1];
	if (history->more) {
		ask_history(self, client, last->sequence);
		return;
	}

	self->present->sequence = 0;
	self->sequence = last->sequence;
	memcpy(self->port, last->reservation.port, sizeof(self->port));
	self->reader.port = self->port;
	self->reader.until = last->reservation.start;
	self->reader.first = OTHER_HALF_FIRST;
	self->reader.is_proved = false;
	port_reader_request(&self->reader, client);
}

static void on_proved(
	struct other_halves *self, const struct controller *controller)
{
	const struct driver *driver = controller->driver;
	struct half_search *search = self->present;

	/* An older proof could show where the half was before a change. */
	if (self->reader.proof.height < search->height)
		return;

	/* A take-off that is over is never found. */
	if (search->may_be_over)
		search->sequence = self->sequence;
	for (size_t i = 0; i < self->reader.count; i++) {
		const struct perch_reservation *half = &self->reader.list[i];

		if (!same_id(&half->id, &search->id))
			continue;
		search->tries = 0;
		if (search->is_origin) {
			search->height = self->reader.proof.height;
			search->sequence = self->sequence;
			driver->origin(controller->device, search->pad, half);
		} else {
			search->until = 0;
			driver->destination(
				controller->device, search->pad, half);
		}
	}
}

static void on_timetable(struct other_halves *self, struct perch *client,
	const struct perch_event *event, const struct controller *controller)
{
	enum port_read_result result =
		port_reader_on_answer(&self->reader, client, event);

	if (result == PORT_READ_FALSE)
		fail_over(self, client);
	else if (result == PORT_READ_PROVED)
		on_proved(self, controller);
}

bool other_halves_on_event(struct other_halves *self, struct perch *client,
	const struct perch_event *event, const struct controller *controller)
{
	if (event->request == 0 ||
		(event->request != self->request &&
			event->request != self->reader.request))
		return false;
	self->request = 0;
	if (event->type == PERCH_EVENT_HISTORY)
		on_history(self, client, event);
	else if (event->type != PERCH_EVENT_PROOF &&
		 event->type != PERCH_EVENT_TIMETABLE)
		self->reader.request = 0;
	else
		on_timetable(self, client, event, controller);
	return true;
}
