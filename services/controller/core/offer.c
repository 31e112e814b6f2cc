/* controller/core/offer.c -- see offer.h. */
#include "offer.h"

#include <string.h>

#include "actions.h"
#include "contract/contract.h"
#include "query.h"

enum {
	KEEP_MS = 5 * 60000,
	/* So soon after the end of a stop, a release merely repeats that. */
	REPEAT_MS = 60000,
};

static int64_t later_of(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* ---- the journal's entries ---- */

/* Return the landing's only entry, or NULL. */
static struct expected_slot *find_slot(
	const struct core *core, const struct perch_id *id)
{
	for (size_t pad = 0; pad < core->port.pads_count; pad++) {
		struct expected_slot *slots = core_journal(core, pad)->expected;

		for (size_t i = 0; i < JOURNAL_PAD_EXPECTED_MAX; i++) {
			if (slots[i].end != 0 &&
				core_same_id(&slots[i].reservation, id))
				return &slots[i];
		}
	}
	return NULL;
}

static void set_time(struct core *core, int64_t *field, int64_t time)
{
	core->is_unsaved |= *field != time;
	*field = time;
}

static void drop_slot(struct core *core, struct expected_slot *slot)
{
	set_time(core, &slot->end, 0);
}

/* A full pad evicts the highest rank: a past window, or else the latest one. */
static int64_t rank_of(
	const struct core *core, const struct expected_slot *slot)
{
	if (slot->end == 0)
		return INT64_MAX;
	return slot->end <= core->now ? INT64_MAX - 1 : slot->start;
}

/* Expect the landing's aircraft in this slot, and in no other. */
static void expect(struct core *core, const struct core_reservation *landing,
	size_t pad, int64_t start, int64_t end)
{
	struct expected_slot *old = find_slot(core, &landing->ledger.id);
	struct expected_slot slot = {landing->ledger.id, landing->ledger.pair,
		start, end, .wanted_at = landing->wanted_at,
		.was_diverted = landing->was_diverted};

	memcpy(slot.aircraft, landing->ledger.aircraft, sizeof(slot.aircraft));
	if (old != NULL) {
		slot.ended_height = old->ended_height;
		slot.was_diverted |= old->was_diverted;
		drop_slot(core, old);
	}

	struct expected_slot *slots = core_journal(core, pad)->expected;
	struct expected_slot *room = slots;
	for (size_t i = 1; i < JOURNAL_PAD_EXPECTED_MAX; i++) {
		if (rank_of(core, &slots[i]) > rank_of(core, room))
			room = &slots[i];
	}
	if (rank_of(core, &slot) < rank_of(core, room)) {
		*room = slot;
		core->is_unsaved = true;
	}
}

static bool has_expired(
	const struct core *core, const struct expected_slot *slot)
{
	int64_t from = later_of(slot->start, slot->moved_at);

	return core_surely_reached(core) >=
	       earlier_of(slot->end, from + KEEP_MS);
}

/* ---- the timetable ---- */

static bool is_inbound(const struct perch_reservation *r)
{
	return (r->flags & PERCH_AIRBORNE) != 0 ||
	       (r->state == PERCH_CLEARED && r->movement == PERCH_ARRIVAL);
}

/* True if the landing still has the pad when its aircraft is expected. */
static bool is_in_place(const struct core *core, size_t pad,
	const struct expected_slot *slot,
	const struct core_reservation *landing)
{
	return landing->pad == pad && slot->start < landing->ledger.end &&
	       landing->ledger.start <= later_of(slot->start, core->now);
}

/* True if the pilot has chosen the landing's present slot. Each move ends an
 * open request. */
static bool is_accepted(
	const struct core *core, const struct core_reservation *landing)
{
	return landing->ledger.asked != 0 ||
	       landing->ledger.state == PERCH_CLEARED ||
	       core_is_emergency(core, landing);
}

static void note_move(struct core *core, struct expected_slot *slot)
{
	if (slot->moved_at == 0)
		set_time(core, &slot->moved_at, core->now);
}

/* Timetables and operations come in any order: the newest block counts. */
static void set_end(struct core *core, struct expected_slot *slot,
	struct core_reservation *landing, uint64_t height, int64_t end)
{
	if (height < landing->end_height)
		return;
	landing->end_height = height;
	set_time(core, &slot->end, end);
}

static void track_listed(struct core *core, size_t pad,
	struct expected_slot *slot, struct core_reservation *landing)
{
	const struct perch_reservation *r = &landing->ledger;

	if (landing->wanted_at != 0)
		set_time(core, &slot->wanted_at, landing->wanted_at);
	/* The timetable lacks an operation that may have moved the landing. */
	if (landing->withdrawn_height > core->read_height &&
		landing->withdrawn_height > landing->request_height)
		return;

	if (slot->ended_height != 0 &&
		slot->ended_height <= core->read_height) {
		slot->ended_height = 0;
		core->is_unsaved = true;
	}

	if (!is_inbound(r)) {
		drop_slot(core, slot);
	} else if (is_in_place(core, pad, slot, landing)) {
		set_time(core, &slot->start, r->start);
		set_end(core, slot, landing, core->read_height, r->end);
		set_time(core, &slot->moved_at, 0);
	} else {
		note_move(core, slot);
		if (is_accepted(core, landing) || has_expired(core, slot))
			expect(core, landing, landing->pad, r->start, r->end);
	}
}

/* True if the aircraft is on a later flight, whose pilot has chosen a slot
 * here. The port does not always learn that a diverted flight has landed. */
static bool has_next_landing(
	const struct core *core, const struct expected_slot *slot)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *next = &core->reservations[i];

		if (is_inbound(&next->ledger) && is_accepted(core, next) &&
			strncmp(slot->aircraft, next->ledger.aircraft,
				DRIVER_NAME_SIZE) == 0)
			return true;
	}
	return false;
}

/* A missing landing is at another port, unless an operation has ended it. A
 * flight that moves from port to port must not keep a pad at each. */
static void track_missing(struct core *core, struct expected_slot *slot)
{
	note_move(core, slot);
	if (slot->ended_height != 0 || slot->was_diverted ||
		has_expired(core, slot) || has_next_landing(core, slot))
		drop_slot(core, slot);
}

static void track_pad(struct core *core, size_t pad)
{
	struct expected_slot *slots = core_journal(core, pad)->expected;

	for (size_t i = 0; i < JOURNAL_PAD_EXPECTED_MAX; i++) {
		if (slots[i].end == 0)
			continue;

		struct core_reservation *landing =
			core_find(core, &slots[i].reservation);
		if (landing != NULL)
			track_listed(core, pad, &slots[i], landing);
		else
			track_missing(core, &slots[i]);
	}
}

void core_track_landings(struct core *core)
{
	/* An unconfirmed timetable may be older than the journal. */
	if (core_is_synced(core)) {
		for (size_t pad = 0; pad < core->port.pads_count; pad++)
			track_pad(core, pad);
	}

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *landing = &core->reservations[i];
		const struct perch_reservation *r = &landing->ledger;

		if (is_inbound(r) && find_slot(core, &r->id) == NULL)
			expect(core, landing, landing->pad, r->start, r->end);
	}
}

void core_resume_offers(struct core *core)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *landing = &core->reservations[i];
		const struct expected_slot *slot =
			find_slot(core, &landing->ledger.id);

		if (slot != NULL)
			landing->wanted_at = slot->wanted_at;
	}
}

/* ---- operations ---- */

static void note_end(
	struct core *core, struct expected_slot *slot, uint64_t height)
{
	if (slot != NULL && height > slot->ended_height) {
		slot->ended_height = height;
		core->is_unsaved = true;
	}
}

/* True if a `landed` or `stayed` shows the expected aircraft on a pad. Another
 * port counts only if the ledger has matched its report to this flight. */
static bool shows_on_ground(const struct core *core,
	const struct expected_slot *slot, const struct core_event *event)
{
	const struct perch_op *op = event->op;

	if (strncmp(slot->aircraft, op->aircraft, DRIVER_NAME_SIZE) != 0)
		return false;
	return strcmp(op->port, core->config.port) == 0 ||
	       (event->outcome->state != PERCH_NONE &&
		       core_same_id(&event->outcome->reservation,
			       op->kind == PERCH_OP_STAYED
				       ? &slot->take_off
				       : &slot->reservation));
}

/* An operation that ends a flight can name either of its halves. */
static bool may_end(const struct core *core, const struct expected_slot *slot,
	const struct core_event *event)
{
	const struct perch_op *op = event->op;

	if (op->kind == PERCH_OP_LANDED || op->kind == PERCH_OP_STAYED)
		return shows_on_ground(core, slot, event);
	return core_same_id(&op->reservation, &slot->reservation) ||
	       core_same_id(&op->reservation, &slot->take_off);
}

static void on_end(struct core *core, const struct core_event *event)
{
	for (size_t pad = 0; pad < core->port.pads_count; pad++) {
		struct expected_slot *slots = core_journal(core, pad)->expected;

		for (size_t i = 0; i < JOURNAL_PAD_EXPECTED_MAX; i++) {
			if (slots[i].end != 0 &&
				may_end(core, &slots[i], event))
				note_end(core, &slots[i], event->height);
		}
	}
}

/* The pilot has chosen this slot, even if a `go_around` takes it away before a
 * timetable shows it. By rule 8, an emergency keeps no other pad. */
static void on_emergency(struct core *core, const struct core_event *event)
{
	const struct perch_outcome *outcome = event->outcome;
	const struct perch_id *id = &outcome->reservation;
	const struct core_reservation *landing = core_find(core, id);
	const struct core_note *note = core_note_of(core, id);
	int pad = core_pad_at(core, outcome->port, outcome->pad);

	if (pad < 0)
		note_end(core, find_slot(core, id), event->height);
	else if (landing != NULL && find_slot(core, id) != NULL &&
		 (note == NULL || note->word_height <= event->height))
		expect(core, landing, (size_t)pad, outcome->start,
			outcome->end);
}

/* A `go_around` may take the longer window away before a timetable shows it. */
static void on_longer_window(struct core *core, const struct core_event *event)
{
	const struct perch_outcome *outcome = event->outcome;
	struct core_reservation *landing =
		core_find(core, &outcome->reservation);
	int pad = core_pad_at(core, outcome->port, outcome->pad);

	if (pad < 0)
		return;

	struct expected_slot *slots = core_journal(core, (size_t)pad)->expected;
	for (size_t i = 0; i < JOURNAL_PAD_EXPECTED_MAX; i++) {
		struct expected_slot *slot = &slots[i];

		if (!core_same_id(&slot->reservation, &outcome->reservation) ||
			slot->end == 0 || slot->start < outcome->start ||
			outcome->end <= slot->end)
			continue;
		if (landing != NULL)
			set_end(core, slot, landing, event->height,
				outcome->end);
		else
			set_time(core, &slot->end, outcome->end);
	}
}

/* A standby may never have seen the old slot. Then the id of the controller's
 * transaction names the pad. No proof lists a port's devices, so any key but
 * the operator's counts. */
static void on_go_around(struct core *core, const struct core_event *event)
{
	const struct core_reservation *landing =
		core_find(core, &event->op->reservation);
	int pad = core_tx_lost_pad(core, &event->id);

	if (core->is_in_service || landing == NULL || pad < 0 ||
		landing->pad_height < event->height ||
		memcmp(&event->signer, &landing->ledger.operator_key,
			sizeof(event->signer)) == 0)
		return;

	const struct expected_slot *slot = find_slot(core, &landing->ledger.id);
	if (slot == NULL ||
		(slot->start == landing->ledger.start && slot->moved_at == 0))
		expect(core, landing, (size_t)pad, event->as_of,
			event->as_of + KEEP_MS);
}

/* The release of a stop says nothing about the aircraft that the stop has sent
 * away. So only the release of a pad without a stop frees it. */
static void on_release(struct core *core, const struct core_event *event)
{
	int pad = core_pad_at(core, event->op->port, event->op->pad);

	if (pad < 0 || core_is_stopped(core, (size_t)pad))
		return;

	struct journal_pad *kept = core_journal(core, (size_t)pad);
	if (event->as_of < kept->released_at + REPEAT_MS)
		return;
	for (size_t i = 0; i < JOURNAL_PAD_EXPECTED_MAX; i++) {
		struct expected_slot *slot = &kept->expected[i];

		if (slot->moved_at != 0 && slot->moved_at < event->as_of)
			drop_slot(core, slot);
	}
}

void core_track_op(struct core *core, const struct core_event *event)
{
	const struct perch_op *op = event->op;

	if (event->height <= core->stops_height)
		return; /* the journal has its effect */

	switch (op->kind) {
	case PERCH_OP_DECLARE_EMERGENCY:
		on_emergency(core, event);
		return;
	case PERCH_OP_AMEND:
	case PERCH_OP_EXTEND:
		on_longer_window(core, event);
		return;
	case PERCH_OP_GO_AROUND:
		on_go_around(core, event);
		return;
	case PERCH_OP_CANCEL:
	case PERCH_OP_END_FLIGHT:
	case PERCH_OP_TERMINATE:
	case PERCH_OP_LANDED:
	case PERCH_OP_STAYED:
		on_end(core, event);
		return;
	case PERCH_OP_REPORT_UNUSABLE:
		if (op->reason[0] == '\0' && !core_tx_is_own(&event->id))
			on_release(core, event);
		return;
	default:
		return;
	}
}

/* ---- the answer ---- */

/* A landing that was booked before the lost window ends before it, too. So a
 * move takes no time from anybody. */
static bool is_in_the_way(const struct core *core,
	const struct expected_slot *slot, const struct core_reservation *self)
{
	if (self == NULL)
		return slot->start <= core->now;

	const struct perch_reservation *r = &self->ledger;
	int64_t lands_by =
		earlier_of(r->end, core->now + core_clearance_ms(core, true));
	return (slot->start <= core->now || slot->start < lands_by) &&
	       !core_same_id(&slot->reservation, &r->id) &&
	       strncmp(slot->aircraft, r->aircraft, DRIVER_NAME_SIZE) != 0;
}

bool core_is_kept(const struct core *core, size_t pad,
	const struct core_reservation *self)
{
	const struct expected_slot *slots = core_journal(core, pad)->expected;

	for (size_t i = 0; i < JOURNAL_PAD_EXPECTED_MAX; i++) {
		if (slots[i].moved_at != 0 && !has_expired(core, &slots[i]) &&
			is_in_the_way(core, &slots[i], self))
			return true;
	}
	return false;
}
