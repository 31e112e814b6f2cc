/* web/model/flight_index.c -- each operator's reservations, in order of their
 * last change.
 *
 * Each change gets a number, and an entry at the end of its operator's list.
 * The row's former entry becomes a gap. So one binary search finds both the
 * next page of a long list, and the news since a reader's last question.
 */
#include "flight_index.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/block_reader.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "contract/keys.h"
#include "contract/limits.h"
#include "gen/table.h"
#include "plan/stop.h"
#include "service/memory.h"
#include "tx_closures.h"

enum { ROWS_MAX = LIMIT_RESERVATIONS_MAX + 2 * ENDED_ALL_MAX };

/* A device can begin to move so long after the end of its clearance. */
enum { ORDER_MS = 60000 };

/* A port has this long to answer a request, as in the rules for fees. */
enum { PORT_ANSWER_MS = 2 * 60 * 1000 };

/* A hash of operator and aircraft puts each row into a bucket. */
enum { BUCKET_BITS = 16 };

struct indexed_row {
	struct id id;
	uint32_t owner;      /* number of the party */
	uint32_t next_ended; /* the owner's row that has ended after this one */
	uint32_t bucket;     /* 0: none yet */
	uint64_t number;     /* its entry has this one; 0: none yet */
	struct flight_past past;
	uint8_t *ended; /* its last record, encoded and owned; NULL: live */
	size_t ended_size;
	size_t wait; /* 1 + its place in the index's `waits`; 0: none */
};

/* The ledger closes a request when its window moves or ends, and an emergency
 * replaces it. So only the index has the beginning of the aircraft's wait. */
struct landing_wait {
	uint32_t row;
	time_ms since;
};

struct row_entry {
	uint64_t number;
	uint32_t row; /* TABLE_NONE: a gap */
};

struct row_owner {
	struct row_entry *entries; /* owned */
	size_t count, room, gaps;
	uint32_t ended_count, ended_first, ended_last;
	uint64_t newest;  /* number of its last change */
	uint64_t dropped; /* highest number of an ended row that was dropped */
	time_ms may_start_until; /* the latest one of its ended rows */
};

struct flight_index {
	const struct state *state;
	uint64_t name;   /* random */
	uint64_t number; /* the newest change has this one */
	time_ms starts_known_from;
	uint64_t buckets[1 + (1 << BUCKET_BITS)]; /* each one's last change */
	struct table *rows;
	struct row_owner *owners; /* by number of the party */
	uint32_t owner_count, ended_share;
	struct landing_wait *waits; /* owned */
	size_t wait_count, wait_room;
	struct arena arena;    /* memory of the table and the owners */
	uint8_t journal[1024]; /* undo log of the arena, never read */
};

_Static_assert(4 * sizeof(struct indexed_row) <=
		       sizeof(((struct flight_index *)0)->journal),
	"an arena saves a quarter of its journal at most");

static struct indexed_row *row_at(const struct flight_index *index, uint32_t at)
{
	return table_at(index->rows, at);
}

/* ---- an operator's list ---- */

/* Return the position of the first entry with this number or a higher one. */
static size_t seek(const struct row_owner *owner, uint64_t number)
{
	size_t low = 0, high = owner->count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (owner->entries[middle].number < number)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Make a row's entry a gap. Close the gaps when they are the majority. */
static void unlist(struct row_owner *owner, const struct indexed_row *row)
{
	size_t kept = 0;

	if (row->number == 0)
		return;
	owner->entries[seek(owner, row->number)].row = TABLE_NONE;
	if (++owner->gaps <= owner->count / 2)
		return;

	for (size_t i = 0; i < owner->count; i++) {
		if (owner->entries[i].row != TABLE_NONE)
			owner->entries[kept++] = owner->entries[i];
	}
	owner->count = kept;
	owner->gaps = 0;
}

/* Note a row's change for its aircraft, and for the aircraft that it had. */
static void update_buckets(struct flight_index *index, struct indexed_row *row)
{
	const uint64_t golden = UINT64_C(0x9e3779b97f4a7c15);
	uint64_t hash = (index->name ^ row->owner) * golden;
	struct record_reservation record;

	index->buckets[row->bucket] = row->number;
	if (!state_reservation(index->state, &row->id, &record))
		return;

	for (size_t i = 0; i < record.aircraft.size; i++)
		hash = (hash ^ record.aircraft.data[i]) * golden;
	row->bucket = 1 + (uint32_t)(hash >> (64 - BUCKET_BITS));
	index->buckets[row->bucket] = row->number;
}

/* Move a row to the end of its operator's list. */
static void relist(struct flight_index *index, uint32_t at)
{
	struct indexed_row *row = row_at(index, at);
	struct row_owner *owner = &index->owners[row->owner];

	unlist(owner, row);
	if (owner->count == owner->room) {
		owner->room = 2 * owner->room + 8;
		owner->entries = realloc(
			owner->entries, owner->room * sizeof(*owner->entries));
		CHECK(owner->entries != NULL);
	}
	owner->newest = row->number = ++index->number;
	update_buckets(index, row);
	owner->entries[owner->count++] = (struct row_entry){row->number, at};
}

/* ---- ended rows ---- */

static void drop_oldest(struct flight_index *index, struct row_owner *owner)
{
	uint32_t at = owner->ended_first;
	struct indexed_row *row = row_at(index, at);

	owner->ended_first = row->next_ended;
	owner->ended_count--;
	owner->dropped = row->number;
	unlist(owner, row);
	free(row->ended);
	free(row->past.place);
	table_remove(index->rows, at);
}

static void keep_share(struct flight_index *index, struct row_owner *owner)
{
	while (owner->ended_count > index->ended_share)
		drop_oldest(index, owner);
}

static void end_row(struct flight_index *index, uint32_t at,
	const struct record_reservation *record)
{
	struct indexed_row *row = row_at(index, at);
	struct row_owner *owner = &index->owners[row->owner];
	uint8_t bytes[RECORD_RESERVATION_BYTES_MAX];

	row->ended_size =
		record_reservation_encode(bytes, sizeof(bytes), record);
	row->ended = malloc(row->ended_size);
	CHECK(row->ended_size > 0 && row->ended != NULL);
	memcpy(row->ended, bytes, row->ended_size);

	if (owner->may_start_until < row->past.may_start_until)
		owner->may_start_until = row->past.may_start_until;
	if (owner->ended_count++ == 0)
		owner->ended_first = at;
	else
		row_at(index, owner->ended_last)->next_ended = at;
	owner->ended_last = at;
	keep_share(index, owner);
}

/* ---- operators ---- */

static struct row_owner *find_owner(
	const struct flight_index *index, const struct key *key)
{
	uint32_t party;

	return state_party_number(index->state, key, &party)
		       ? &index->owners[party]
		       : NULL;
}

/* Follow new parties. They make each one's share of ended rows smaller. */
static void renew_owners(struct flight_index *index)
{
	uint64_t operators = limits_taken(index->state).operators;

	index->owner_count = state_party_count(index->state);
	index->ended_share = operators > ENDED_ALL_MAX / ENDED_OWN_MAX
				     ? (uint32_t)(ENDED_ALL_MAX / operators)
				     : ENDED_OWN_MAX;
	for (uint32_t i = 0; i < index->owner_count; i++)
		keep_share(index, &index->owners[i]);
}

/* Add a row without an entry. */
static uint32_t add_row(
	struct flight_index *index, const struct id *id, uint32_t party)
{
	uint32_t at = table_put(index->rows, id);

	CHECK(at != TABLE_NONE);
	row_at(index, at)->owner = party;
	return at;
}

/* ---- aircraft that wait in the air ---- */

static bool needs_clearance(const struct record_reservation *record)
{
	return (record->flags & (RECORD_AIRBORNE | RECORD_ON_PAD |
					RECORD_PRESUMED)) == RECORD_AIRBORNE &&
	       (record->state == RESERVATION_CONFIRMED ||
		       record->state == RESERVATION_CONTINGENT);
}

static void end_wait(struct flight_index *index, struct indexed_row *row)
{
	if (row->wait == 0)
		return;

	struct landing_wait last = index->waits[--index->wait_count];
	index->waits[row->wait - 1] = last;
	row_at(index, last.row)->wait = row->wait;
	row->wait = 0;
}

static void begin_wait(struct flight_index *index, uint32_t at, time_ms since)
{
	if (index->wait_count == index->wait_room) {
		index->wait_room = 2 * index->wait_room + 8;
		index->waits = realloc(
			index->waits, index->wait_room * sizeof(*index->waits));
		CHECK(index->waits != NULL);
	}
	index->waits[index->wait_count++] = (struct landing_wait){at, since};
	row_at(index, at)->wait = index->wait_count;
}

/* Follow a change at `time`. `is_urgent`: the aircraft needs its pad now,
 * whatever its window. A wait that has begun keeps its beginning. */
static void update_wait(struct flight_index *index, uint32_t at,
	const struct record_reservation *record, time_ms time, bool is_urgent)
{
	struct indexed_row *row = row_at(index, at);
	time_ms start = (time_ms)record->start;
	bool is_listed = row->wait != 0;

	if (is_listed && needs_clearance(record) &&
		index->waits[row->wait - 1].since <= time)
		return;

	end_wait(index, row);
	if (needs_clearance(record) &&
		(is_listed || is_urgent || record->asked != 0 ||
			record->state == RESERVATION_CONTINGENT))
		begin_wait(index, at, is_urgent || start < time ? time : start);
}

static bool has_lost_clearance(const struct transition *change)
{
	return change->from == RESERVATION_CLEARED &&
	       change->cause != OP_DEPARTED;
}

/* ---- requests without an answer ---- */

/* True if the port or the authority has taken a clearance back. */
static bool is_withdrawal(const struct transition *change)
{
	return change->from == RESERVATION_CLEARED &&
	       (change->cause == OP_REVOKE || change->cause == OP_STOP_PAD ||
		       change->cause == OP_CLOSE_PAD);
}

/* A pilot who gives up after the port's time to answer has still asked. */
static void update_unanswered(struct flight_past *past,
	const struct record_reservation *record, time_ms now)
{
	if (record->asked != 0 && past->unanswered == 0)
		past->unanswered = (time_ms)record->asked;
	if (record->asked == 0 &&
		(now < past->unanswered + PORT_ANSWER_MS ||
			now < (time_ms)record->start + PORT_ANSWER_MS))
		past->unanswered = 0;
}

static void take_unanswered(const struct flight_index *index,
	struct flight_past *past, const struct transition *change)
{
	const struct record_reservation *record = &change->record;

	if (change->to == RESERVATION_CLEARED || past->last.has_moved) {
		past->unanswered = 0;
		past->is_withdrawn = false;
	} else if (change->from == RESERVATION_CLEARED) {
		past->is_withdrawn = is_withdrawal(change);
	}
	if (change->to != RESERVATION_NO_SHOW ||
		record->movement != PERCH_ARRIVAL || record->pair.size == 0)
		return;

	uint32_t take_off = table_find(index->rows, record->pair.data);
	past->unanswered = take_off == TABLE_NONE
				   ? 0
				   : row_at(index, take_off)->past.unanswered;
	past->is_withdrawn = take_off != TABLE_NONE &&
			     row_at(index, take_off)->past.is_withdrawn;
}

/* ---- blocks ---- */

/* True if a landing is contingent although nothing was taken from it: its
 * emergency has landed, or waits for the next clearance, or the pad of an
 * unidentified landing is empty again. */
static bool is_regular_end(const struct transition *change)
{
	return (change->record.flags & PERCH_EMERGENCY) != 0 ||
	       change->cause == OP_VACATED ||
	       (change->cause == OP_LANDED &&
		       change->from == RESERVATION_CLEARED);
}

static bool is_setback(const struct transition *change, bool is_own)
{
	/* An operator's own reservation can displace another one of its own. */
	if (is_own)
		return change->cause == OP_RESERVE &&
		       change->from != RESERVATION_NONE &&
		       change->from != RESERVATION_WAITLISTED;
	if (change->cause == OP_REVOKE || change->cause == OP_TERMINATE ||
		change->cause == OP_END_EMERGENCY || is_withdrawal(change) ||
		change->to > RESERVATION_RELEASED)
		return true;
	if (change->left_port[0] != '\0')
		return change->from != RESERVATION_WAITLISTED;
	return change->to == RESERVATION_CONTINGENT &&
	       change->from != RESERVATION_CONTINGENT &&
	       !is_regular_end(change);
}

/* The same block may have removed or replaced the signer's key. */
static bool is_of_owner(const struct state *state, const struct key *signer,
	const struct transition *change)
{
	uint32_t party;

	return key_equal(signer, &change->record.operator_key) ||
	       (state_key(state, signer, &party, NULL) &&
		       party == change->party);
}

static void take_setback(const struct state *state, struct flight_past *past,
	const struct transition *change, const struct tx *tx)
{
	const struct record_reservation *record = &change->record;
	struct setback_place *place = realloc(past->place, sizeof(*place));

	CHECK(place != NULL);
	past->place = place;
	past->setback = past->last;
	*place = (struct setback_place){
		.start = (time_ms)record->start, .end = (time_ms)record->end};
	convert_text(place->port, sizeof(place->port), record->port);
	convert_text(place->pad, sizeof(place->pad), record->pad);
	if (tx == NULL || change->cause != OP_CLOSE_PAD)
		return;

	struct view reason = tx_closures_reason(state, tx, NULL);
	if (reason.size == 0 && !past->last.has_moved)
		reason = tx_closures_reason(state, tx, record);
	convert_text(place->reason, sizeof(place->reason), reason);
	convert_text(place->closed_port, sizeof(place->closed_port),
		tx_closures_port(tx));
	place->closed_until = tx_closures_until(state, tx, place->end);
}

/* `tx`: the transaction that has caused the change, or NULL. */
static void take_change(struct flight_index *index,
	const struct perch_block *block, const struct transition *change,
	const struct tx *tx)
{
	const struct record_reservation *record = &change->record;
	uint32_t at = table_find(index->rows, &record->id);

	/* A wallet may use a transaction's id again when that has expired. */
	while (at != TABLE_NONE && row_at(index, at)->ended != NULL) {
		drop_oldest(index, &index->owners[row_at(index, at)->owner]);
		at = table_find(index->rows, &record->id);
	}
	if (at == TABLE_NONE) {
		at = add_row(index, &record->id, change->party);
		row_at(index, at)->past.booked = block->height;
		row_at(index, at)->past.booked_at = block->time;
	}

	struct flight_past *past = &row_at(index, at)->past;
	past->last = (struct flight_change){
		.height = block->height,
		.time = block->time,
		.from = (uint8_t)change->from,
		.to = (uint8_t)change->to,
		.cause = change->cause,
		.has_moved = change->left_port[0] != '\0',
	};
	if (is_setback(change, tx != NULL && is_of_owner(index->state,
						     &tx->wallet, change)))
		take_setback(index->state, past, change, tx);
	take_unanswered(index, past, change);
	places_follow(&past->landing, change->cause, (time_ms)record->start);

	if (change->cause == OP_REASSIGN)
		past->reassigned = block->height;

	/* An early arrival makes a window longer, but that is no turnaround. */
	if (!past->is_held && past->own_length > 0 &&
		change->cause != OP_AMEND && change->cause != OP_EXTEND)
		past->own_length = (time_ms)(record->end - record->start);

	if (change->cause == OP_DEPARTED || change->cause == OP_UNUSED ||
		change->cause == OP_STAYED)
		past->may_start_until = 0;
	else if (change->to == RESERVATION_CLEARED &&
		 (record->flags & RECORD_UNREPORTED) != 0)
		past->may_start_until = (time_ms)record->until + ORDER_MS;

	update_wait(index, at, record, block->time, has_lost_clearance(change));
	relist(index, at);
	if (change->to >= RESERVATION_RELEASED)
		end_row(index, at, record);
}

/* True if a window ends just where its aircraft's take-off begins. */
static bool reaches_take_off(const struct state *state,
	const struct record_reservation *landing,
	const struct record_port *port)
{
	struct record_reservation next;
	uint64_t cursor = 0;

	while (state_aircraft_booking_next(
		state, landing->aircraft, &cursor, &next)) {
		if (next.movement == PERCH_DEPARTURE &&
			view_equal(next.port, landing->port) &&
			next.start == landing->end + port->before + port->after)
			return true;
	}
	return false;
}

/* Note the length of a window that was granted, unless it is a turnaround. */
static void take_length(const struct state *state, struct flight_past *past,
	const struct record_reservation *record)
{
	struct record_reservation half;
	struct record_port port;
	size_t at;

	CHECK(state_port_find(state, record->port, &at));
	state_port_at(state, at, &port);
	past->is_held = reaches_take_off(state, record, &port);
	if (!past->is_held) {
		past->own_length = (time_ms)(record->end - record->start);
	} else if (past->own_length == 0 && record->pair.size > 0 &&
		   state_reservation(state,
			   (const struct id *)record->pair.data, &half)) {
		past->own_length =
			stop_assumed_length((time_ms)(half.end - half.start),
				(time_ms)port.duration);
	}
}

/* A schedule can book a landing with its turnaround one transaction before the
 * take-off. Only then does that turnaround show. */
static void take_take_off(
	struct flight_index *index, const struct record_reservation *take_off)
{
	struct record_reservation record, landing = {0};
	uint64_t cursor = 0;

	while (state_aircraft_booking_next(
		index->state, take_off->aircraft, &cursor, &record)) {
		if (record.start < take_off->start &&
			record.start > landing.start)
			landing = record;
	}
	if (landing.movement != PERCH_ARRIVAL)
		return;

	uint32_t at = table_find(index->rows, &landing.id);
	struct flight_past *past = &row_at(index, at)->past, anew = {0};
	if (past->is_held || past->granted != past->booked)
		return;

	take_length(index->state, &anew, &landing);
	if (anew.is_held && anew.own_length > 0 &&
		anew.own_length < past->own_length) {
		past->own_length = anew.own_length;
		past->is_held = true;
		relist(index, at);
	}
}

/* Note a receipt about a live reservation. Some operations change it and its
 * other half without a transition, such as a request for a clearance. */
static void take_outcome(struct flight_index *index, uint64_t height,
	const struct perch_op *op, const struct perch_outcome *outcome)
{
	bool is_clear = op->kind == PERCH_OP_CLEAR;
	bool is_request = op->kind == PERCH_OP_REQUEST_CLEARANCE;
	struct record_reservation record;
	struct id id;

	/* The window and its price were granted earlier. */
	if (op->kind == PERCH_OP_REASSIGN)
		return;
	if (!is_clear && (outcome->code != 0 || !outcome->has_reservation))
		return;
	memcpy(&id, is_clear ? &op->reservation : &outcome->reservation,
		sizeof(id));
	if (!state_reservation(index->state, &id, &record))
		return;

	uint32_t at = table_find(index->rows, &id);
	struct flight_past *past = &row_at(index, at)->past;
	update_unanswered(past, &record, state_time(index->state));
	if (is_request || op->kind == PERCH_OP_DECLARE_EMERGENCY) {
		past->asked = height;
		update_wait(
			index, at, &record, state_time(index->state), false);
	}
	if (op->kind == PERCH_OP_RESERVE && record.movement == PERCH_DEPARTURE)
		take_take_off(index, &record);

	/* Each request's receipt has the window, but only an early or a late
	 * one changes it. */
	bool is_grant = !is_clear && outcome->has_slot &&
			(!is_request || (past->last.height == height &&
						past->last.cause == op->kind));
	if (is_grant && !is_request)
		take_length(index->state, past, &record);
	if (is_grant)
		past->granted = height;
	else if (is_clear && outcome->code == 0)
		past->cleared = height;
	else if (is_clear && outcome->code != REFUSAL_NOT_CONTROLLER &&
		 outcome->code != REFUSAL_ROLE)
		past->uncleared = height;
	else if (is_clear)
		return;

	relist(index, at);
	if (record.pair.size == 0)
		return;
	at = table_find(index->rows, record.pair.data);
	if (at != TABLE_NONE && row_at(index, at)->ended == NULL)
		relist(index, at);
}

/* A report changes its aircraft's requests and flags without a transition. Only
 * its receipt always names the aircraft. */
static void take_report(struct flight_index *index, const struct perch_op *op,
	const struct perch_outcome *outcome)
{
	struct record_reservation record;
	uint64_t cursor = 0;

	while (state_aircraft_booking_next(
		index->state, view_text(outcome->aircraft), &cursor, &record)) {
		uint32_t at = table_find(index->rows, &record.id);
		struct indexed_row *row = row_at(index, at);

		update_unanswered(
			&row->past, &record, state_time(index->state));
		if ((record.nonce != 0 && record.asked == 0) ||
			(record.flags & RECORD_AIRBORNE) != 0)
			relist(index, at);
		/* A request from before the take-off begins no wait. */
		if (op->kind == PERCH_OP_DEPARTED && row->past.cleared == 0 &&
			record.state == RESERVATION_CONFIRMED &&
			record.asked == 0)
			end_wait(index, row);
		update_wait(
			index, at, &record, state_time(index->state), false);
	}
}

void flight_index_take(struct flight_index *index,
	const struct perch_block *block, const struct transitions *transitions)
{
	static struct block_reader reader; /* too large for the stack */
	struct perch_outcome outcome;
	struct perch_op op;
	struct tx_view tx;
	size_t opened = SIZE_MAX;

	if (state_party_count(index->state) != index->owner_count)
		renew_owners(index);
	block_reader_start(&reader, block);

	for (size_t i = 0; i < transitions_stored(transitions); i++) {
		struct transition change = *transitions_at(transitions, i);

		change.cause = (uint8_t)perch_op_newest(change.cause);
		if (change.cause != 0 && change.tx_index != opened) {
			opened = change.tx_index;
			enum err err = tx_open(&tx, reader.block.txs[opened]);
			CHECK(err == ERR_OK); /* the state has executed it */
		}
		take_change(index, block, &change,
			change.cause != 0 ? &tx.body : NULL);
	}

	while (block_reader_next(&reader, &op, &outcome)) {
		op.kind = perch_op_newest(op.kind);
		take_outcome(index, block->height, &op, &outcome);
		if (outcome.code == 0 && outcome.has_fact &&
			outcome.aircraft[0] != '\0')
			take_report(index, &op, &outcome);
	}
}

/* ---- the index ---- */

struct flight_index *flight_index_new(const struct state *state)
{
	struct flight_index *index = calloc(1, sizeof(*index));
	size_t owners_size = LIMIT_PARTIES_MAX * sizeof(struct row_owner);
	size_t size = 4 * sizeof(struct table) + owners_size +
		      table_bytes(sizeof(struct indexed_row), ROWS_MAX);
	struct record_reservation record;
	uint32_t party;

	CHECK(index != NULL);
	index->state = state;
	index->name = clock_random();
	if (state_height(state) > 0)
		index->starts_known_from =
			state_time(state) + CLEARANCE_MS_MAX + ORDER_MS;
	arena_init(&index->arena, memory_new(size), size, index->journal,
		sizeof(index->journal));
	index->owners = arena_take(&index->arena, owners_size);
	index->rows = arena_take(&index->arena, sizeof(*index->rows));
	table_init(index->rows, &index->arena, sizeof(struct id),
		sizeof(struct indexed_row), ROWS_MAX);
	renew_owners(index);

	for (uint32_t cursor = 0;
		state_reservation_next(state, &cursor, &record);) {
		CHECK(state_party_number(state, &record.operator_key, &party));
		uint32_t at = add_row(index, &record.id, party);

		row_at(index, at)->past.granted = record.height;
		row_at(index, at)->past.unanswered = (time_ms)record.asked;
		row_at(index, at)->past.own_length =
			(time_ms)(record.end - record.start);
		relist(index, at);

		/* The state does not show when a closed request was made. */
		if (needs_clearance(&record) && record.nonce != 0 &&
			record.asked == 0)
			begin_wait(index, at, (time_ms)record.start);
		else
			update_wait(index, at, &record, (time_ms)record.asked,
				false);
	}
	return index;
}

static void free_owner(struct flight_index *index, struct row_owner *owner)
{
	while (owner->ended_count > 0)
		drop_oldest(index, owner);
	for (size_t i = 0; i < owner->count; i++) {
		if (owner->entries[i].row != TABLE_NONE)
			free(row_at(index, owner->entries[i].row)->past.place);
	}
	free(owner->entries);
}

void flight_index_free(struct flight_index **index)
{
	struct flight_index *self = *index;

	if (self == NULL)
		return;
	for (uint32_t i = 0; i < self->owner_count; i++)
		free_owner(self, &self->owners[i]);
	free(self->waits);
	memory_free(self->arena.memory, self->arena.size);
	free(self);
	*index = NULL;
}

/* ---- questions ---- */

static void read_row(
	const struct flight_index *index, uint32_t at, struct flight_row *out)
{
	const struct indexed_row *row = row_at(index, at);
	struct record_reservation record;
	bool is_read =
		row->ended == NULL
			? state_reservation(index->state, &row->id, &record)
			: record_reservation_decode(&record,
				  view_of(row->ended, row->ended_size)) ==
				  ERR_OK;

	CHECK(is_read);
	record_reservation_export(&out->reservation, &record);
	out->past = row->past;
}

bool flight_index_find(const struct flight_index *index, const struct id *id,
	struct flight_row *out)
{
	uint32_t at = table_find(index->rows, id);

	if (at != TABLE_NONE)
		read_row(index, at, out);
	return at != TABLE_NONE;
}

bool flight_index_next_ended(const struct flight_index *index,
	const struct key *operator_key, struct ended_cursor *cursor,
	struct flight_row *out)
{
	const struct row_owner *owner = find_owner(index, operator_key);

	if (owner == NULL || cursor->count == owner->ended_count)
		return false;
	cursor->row = cursor->count++ == 0
			      ? owner->ended_first
			      : row_at(index, cursor->row)->next_ended;
	read_row(index, cursor->row, out);
	return true;
}

time_ms flight_index_unanswered(const struct flight_index *index,
	const struct perch_reservation *reservation)
{
	if (reservation->state != PERCH_NO_SHOW)
		return 0;

	uint32_t at = table_find(index->rows, &reservation->id);
	return at == TABLE_NONE ? reservation->asked
				: row_at(index, at)->past.unanswered;
}

bool flight_index_is_withdrawn(const struct flight_index *index,
	const struct perch_reservation *reservation)
{
	uint32_t at = table_find(index->rows, &reservation->id);

	return reservation->state == PERCH_NO_SHOW && at != TABLE_NONE &&
	       row_at(index, at)->past.is_withdrawn;
}

bool flight_index_ended_start(const struct flight_index *index,
	const struct perch_reservation *leg, time_ms now,
	struct flight_row *out)
{
	uint32_t party =
		row_at(index, table_find(index->rows, &leg->id))->owner;
	const struct row_owner *owner = &index->owners[party];
	uint32_t at = owner->ended_first;

	if (now >= owner->may_start_until)
		return false;
	for (uint32_t i = 0; i < owner->ended_count;
		i++, at = row_at(index, at)->next_ended) {
		if (now >= row_at(index, at)->past.may_start_until)
			continue;
		read_row(index, at, out);
		if (strcmp(out->reservation.aircraft, leg->aircraft) == 0)
			return true;
	}
	return false;
}

time_ms flight_index_starts_known_from(const struct flight_index *index)
{
	return index->starts_known_from;
}

bool flight_index_next_wait(const struct flight_index *index, size_t *cursor,
	struct record_reservation *out, time_ms *since)
{
	while (*cursor < index->wait_count) {
		const struct landing_wait *wait = &index->waits[(*cursor)++];

		/* The flag airborne can end without a transition. */
		if (state_reservation(
			    index->state, &row_at(index, wait->row)->id, out) &&
			needs_clearance(out)) {
			*since = wait->since;
			return true;
		}
	}
	return false;
}

struct flight_cursor flight_index_begin(const struct flight_index *index)
{
	return (struct flight_cursor){index->name, index->number, 0};
}

uint64_t flight_index_version(
	const struct flight_index *index, const struct key *operator_key)
{
	const struct row_owner *owner = find_owner(index, operator_key);

	return owner == NULL ? 0 : index->name ^ owner->newest;
}

uint64_t flight_index_aircraft_version(
	const struct flight_index *index, const struct id *id)
{
	uint32_t at = table_find(index->rows, id);

	if (at == TABLE_NONE)
		return 0;
	return index->name ^ index->buckets[row_at(index, at)->bucket];
}

bool flight_index_continues(const struct flight_index *index,
	const struct key *operator_key, const struct flight_cursor *cursor)
{
	const struct row_owner *owner = find_owner(index, operator_key);

	return cursor->index == index->name && owner != NULL &&
	       cursor->after <= index->number &&
	       (owner->dropped <= cursor->after ||
		       owner->dropped <= cursor->begun);
}

bool flight_index_next(const struct flight_index *index,
	const struct key *operator_key, struct flight_cursor *cursor,
	struct flight_row *out)
{
	const struct row_owner *owner = find_owner(index, operator_key);

	if (owner == NULL)
		return false;
	for (size_t i = seek(owner, cursor->after + 1); i < owner->count; i++) {
		if (owner->entries[i].row == TABLE_NONE)
			continue;
		cursor->after = owner->entries[i].number;
		read_row(index, owner->entries[i].row, out);
		return true;
	}
	return false;
}
