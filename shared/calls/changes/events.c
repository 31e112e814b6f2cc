/* calls/changes/events.c -- checks the history against a certified block, and
 * makes that block's events. See tracker.h.
 */
#include "calls/changes/tracker.h"

#include <string.h>

#include "client/history.h"
#include "plan/grow.h"

/* ---- the company's keys ---- */

bool tracker_follow_keys(struct tracker *self, const struct digest *block)
{
	bool is_replaced = false;

	for (size_t i = 0; i < block->count; i++) {
		const struct digest_op *op = &block->ops[i];

		if ((op->kind != DIGEST_DEVICE && op->kind != DIGEST_NEW_KEY) ||
			!tracker_has_key(self, &op->party))
			continue;
		tracker_add_key(self, &op->key);
		if (op->kind == DIGEST_NEW_KEY) {
			self->company = op->key;
			is_replaced = true;
		}
	}
	return is_replaced;
}

/* ---- bookings ---- */

static bool is_subjects(const struct tracker *self, const struct digest_op *op)
{
	if (self->port[0] != '\0')
		return strcmp(op->port, self->port) == 0;
	return self->key_count == 0 || tracker_has_key(self, &op->party);
}

/* Note what a booking shows about its reservation's entries. False: none of
 * them is the booking itself. */
static bool note_booking(
	struct tracker *self, const struct digest_op *booking, uint64_t height)
{
	struct entry_run run = entries_of(&self->entries, &booking->id);
	bool is_listed = false;

	for (struct entry **each = run.first; each != run.end; each++) {
		const struct perch_transition *change = &(*each)->change;

		(*each)->is_owned |= tracker_has_key(self, &booking->party);
		(*each)->was_live |=
			!booking->is_waitlisted &&
			strcmp(change->reservation.port, booking->port) == 0;
		is_listed |=
			change->from == PERCH_NONE && change->height == height;
	}
	return is_listed;
}

/* ---- changes ---- */

static const struct digest_op *find_op(const struct digest *block,
	enum digest_kind kind, const struct perch_id *id)
{
	for (size_t i = 0; i < block->count; i++) {
		const struct digest_op *op = &block->ops[i];

		if (op->kind == kind && history_same_id(&op->id, id))
			return op;
	}
	return NULL;
}

/* An entry of a lower height names a block that the feed has skipped. */
static bool fits_block(
	const struct perch_transition *change, const struct digest *block)
{
	const struct perch_reservation *record = &change->reservation;

	if (change->height != block->height ||
		(change->cause != 0 &&
			!block->has_kind[perch_op_newest(change->cause)]))
		return false;
	if (change->to == PERCH_CLEARED && change->from != PERCH_CLEARED &&
		find_op(block, DIGEST_CLEARANCE, &record->id) == NULL)
		return false;
	if (change->from != PERCH_NONE)
		return true;

	const struct digest_op *booking =
		find_op(block, DIGEST_BOOKING, &record->id);
	return booking != NULL && strcmp(booking->port, record->port) == 0;
}

static void add_change(const struct tracker *self, const struct entry *entry,
	const struct digest *block, struct change_list *out)
{
	const struct perch_transition *change = &entry->change;

	/* Only a port's history has the changes of other companies. */
	if (self->port[0] != '\0' && !entry->is_owned &&
		!tracker_covers(self, &change->reservation))
		return;

	/* A timetable also lacks the reservations that it has never had. */
	*APPEND(out->items, out->count) = (struct perch_change){
		.height = block->height,
		.time = block->time,
		.cause = perch_op_newest(change->cause),
		.proved = entry->is_confirmed && entry->was_live,
		.reservation = change->reservation,
	};
}

/* ---- requests, which no history has ---- */

/* True if a change of the requested reservation has come after the request. */
static bool follows_request(
	const struct perch_transition *change, const struct digest_op *request)
{
	return request->has_nonce
		       ? change->reservation.nonce >= request->nonce
		       : change->reservation.version > request->version;
}

/* Return the entries of a reservation that are not delivered yet. */
static struct entry_run waiting_entries(
	const struct tracker *self, const struct perch_id *id)
{
	struct entry_run run = entries_of(&self->entries, id);

	while (run.first != run.end &&
		(*run.first)->change.height <= self->done)
		run.first++;
	return run;
}

/* Return the first change of a reservation after this request, or NULL. */
static const struct perch_transition *change_after(
	const struct tracker *self, const struct digest_op *request)
{
	struct entry_run run = waiting_entries(self, &request->id);

	for (struct entry **each = run.first; each != run.end; each++) {
		if (follows_request(&(*each)->change, request))
			return &(*each)->change;
	}
	return NULL;
}

/* Return the place of a request among the block's events: before the changes
 * that answer it. */
static size_t place_of_request(const struct tracker *self,
	const struct digest_op *request, uint64_t height,
	const struct change_list *events)
{
	struct entry_run run = waiting_entries(self, &request->id);
	size_t answers = 0, place = events->count;

	for (struct entry **each = run.first; each != run.end; each++)
		answers += (*each)->change.height == height &&
			   follows_request(&(*each)->change, request);

	for (size_t i = events->count; answers > 0 && i-- > 0;) {
		const struct perch_change *event = &events->items[i];

		if (!event->is_request &&
			history_same_id(&event->reservation.id, &request->id)) {
			place = i;
			answers--;
		}
	}
	return place;
}

/* Describe a request. False: nothing has its reservation. */
static bool describe_request(const struct tracker *self,
	const struct digest_op *request, struct perch_change *out)
{
	const struct port_table *home =
		tracker_home(self, request->port, &request->id);
	const struct perch_reservation *record = NULL;
	struct entry_run run = waiting_entries(self, &request->id);

	if (home != NULL) {
		record = records_find(&home->records, &request->id);
		out->proved = record->state == PERCH_CONFIRMED &&
			      record->asked == out->time;
	} else if (run.first != run.end) {
		record = &(*run.first)->change.reservation;
	} else {
		return false;
	}

	const struct perch_transition *later = change_after(self, request);
	out->reservation = *record;
	out->reservation.state = PERCH_CONFIRMED;
	out->reservation.nonce = request->has_nonce ? request->nonce
				 : later != NULL    ? later->reservation.nonce
						    : record->nonce;
	if (self->port[0] != '\0')
		memcpy(out->reservation.port, self->port, sizeof(self->port));
	return true;
}

static bool is_owned(
	const struct tracker *self, const struct perch_reservation *record)
{
	struct entry_run run = entries_of(&self->entries, &record->id);

	return tracker_covers(self, record) ||
	       (run.first != run.end && (*run.first)->is_owned);
}

static const char *add_request(const struct tracker *self,
	const struct digest_op *request, const struct digest *block,
	struct change_list *out)
{
	bool has_port = request->port[0] != '\0';
	struct perch_change event = {
		.height = block->height,
		.time = block->time,
		.is_request = true,
		.cause = PERCH_OP_REQUEST_CLEARANCE,
	};

	if (has_port && !tracker_follows(self, request->port))
		return NULL;
	/* A company's stream may not know the ports of its older reservations.
	 */
	if (!describe_request(self, request, &event))
		return has_port && self->key_count == 0
			       ? "a history that lacks a requested reservation"
			       : NULL;
	if (!is_owned(self, &event.reservation))
		return NULL;

	size_t place = place_of_request(self, request, block->height, out);
	*APPEND(out->items, out->count) = event;
	memmove(&out->items[place + 1], &out->items[place],
		(out->count - 1 - place) * sizeof(event));
	out->items[place] = event;
	return NULL;
}

/* ---- a block ---- */

/* Write the events of a block, whose entries end before the index `end`. */
static const char *make_events(struct tracker *self, const struct digest *block,
	size_t end, struct change_list *out)
{
	const struct entry_list *entries = &self->entries;
	const char *wrong = NULL;

	for (size_t i = entries->delivered; i < end; i++) {
		const struct perch_transition *change =
			&entries->items[i].change;

		if (!fits_block(change, block))
			return "a change that is not in its block";
		/* A port's history has the diversions from it, but no booking
		 * of another port. */
		if (change->from == PERCH_NONE &&
			!tracker_follows(self, change->reservation.port))
			return "the history of another port";
	}

	for (size_t i = 0; i < block->count; i++) {
		const struct digest_op *op = &block->ops[i];

		if (op->kind == DIGEST_BOOKING &&
			!note_booking(self, op, block->height) &&
			is_subjects(self, op))
			return "a history that lacks a booking";
	}

	for (size_t i = entries->delivered; i < end; i++)
		add_change(self, &entries->items[i], block, out);
	for (size_t i = 0; wrong == NULL && i < block->count; i++) {
		if (block->ops[i].kind == DIGEST_REQUEST)
			wrong = add_request(self, &block->ops[i], block, out);
	}
	return wrong;
}

const char *tracker_deliver(struct tracker *self, const struct digest *block,
	struct change_list *out)
{
	struct entry_list *entries = &self->entries;
	size_t end = entries->delivered;

	while (end < entries->count &&
		entries->items[end].change.height <= block->height)
		end++;

	out->count = 0;
	const char *wrong = make_events(self, block, end, out);
	if (wrong != NULL) {
		out->count = 0;
		return wrong;
	}
	entries->delivered = end;
	self->done = block->height;
	return NULL;
}
