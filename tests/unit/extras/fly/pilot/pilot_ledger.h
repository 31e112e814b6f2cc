/* tests/unit/extras/fly/pilot/pilot_ledger.h -- a ledger with one aircraft's
 * reservations and almost no rules. A test plays the ports, and chooses the
 * refusals.
 */
#ifndef PERCH_TESTS_UNIT_PILOT_PILOT_LEDGER_H
#define PERCH_TESTS_UNIT_PILOT_PILOT_LEDGER_H

#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "contract/contract.h"
#include "client/history.h"
#include "fly/pilot/pilot.h"

enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE };
enum { FAKE_MAX = 60, PRICE = 100 /* per reservation */ };

static const time_ms began = 1800000000000;
static time_ms now; /* since `began` */

static struct fake_ledger {
	uint64_t height;
	time_ms time; /* that of the last change */
	size_t count, change_count;
	struct perch_reservation all[FAKE_MAX];
	struct perch_transition changes[FAKE_MAX];
	struct perch_gap gap; /* the evaluator lacks these blocks */
	time_ms restored_at;  /* the last recorded restore, or 0 */
	struct pilot_bookings bookings;
	uint8_t booking_count;
	struct perch_reservation other; /* another aircraft's, or all zero */
	bool is_blocked;                /* each pad */
	unsigned incursions;            /* on each pad */
	struct perch_standing standing; /* on each pad, or all zero */
	const char *fault, *stop;       /* the reason for each pad, or NULL */
	unsigned stops_before;          /* the number of earlier stops */
	time_ms closed_from;            /* each pad; 0: it is open */
	time_ms closed_until;           /* 0: it has no end */
	bool has_no_window;             /* a go-around keeps its slot */
	bool keeps_ended;               /* an ended flight keeps its landing */
	bool insists;                   /* the last emergency */
	bool has_read;                  /* and its landing was current */
	struct perch_lock lock;         /* each pad's, unless its number is 0 */
} ledger;

/* ---- changes ---- */

/* Give a reservation a new state, in a block of its own. */
static inline void change(
	struct perch_reservation *r, unsigned cause, unsigned state)
{
	unsigned from = r->state;
	size_t i = ledger.change_count++;

	assert_true(i < FAKE_MAX);
	r->state = state;
	if (cause == PERCH_OP_GO_AROUND) {
		r->flags &= ~(unsigned)(PERCH_EMERGENCY | PERCH_INSISTS);
		r->flags |= PERCH_WENT_AROUND;
	}
	if ((r->flags & PERCH_EMERGENCY) == 0)
		r->asked = 0;
	r->version++;
	ledger.time = began + now;
	ledger.changes[i] = (struct perch_transition){
		i + 1, ++ledger.height, began + now, from, state, cause, *r};
}

static inline struct perch_reservation *find(const void *id)
{
	size_t i = 0;

	while (memcmp(&ledger.all[i].id, id, sizeof(struct perch_id)) != 0)
		assert_true(++i < ledger.count);
	return &ledger.all[i];
}

static inline void begin_booking(void)
{
	assert_true(ledger.booking_count < PILOT_BOOKINGS_MAX);
	ledger.booking_count++;
	ledger.bookings.ids[ledger.booking_count - 1].bytes[0] =
		ledger.booking_count;
}

/* The wallet's key is all zero. */
static inline struct perch_id id_of(size_t op)
{
	struct id made = reservation_id_of(
		&(struct key){0}, &(struct id){{ledger.booking_count}}, op);
	struct perch_id id;

	memcpy(&id, &made, sizeof(id));
	return id;
}

static inline void set_window(struct perch_reservation *r, struct view port,
	uint64_t start, uint64_t end)
{
	if (port.size > 0)
		snprintf(r->port, sizeof(r->port), "%.*s", (int)port.size,
			(const char *)port.data);
	r->start = (time_ms)start;
	r->end = (time_ms)end;
}

/* ---- operations ---- */

#define DECODE(type, name, body)                                               \
	struct type name;                                                      \
	assert_int_equal(type##_decode(&name, body), ERR_OK)

static inline void reserve(struct view body, size_t index)
{
	DECODE(op_reserve, op, body);
	struct perch_reservation *r = &ledger.all[ledger.count++];

	*r = (struct perch_reservation){id_of(index), .pad = "A",
		.aircraft = "JA01", .movement = (unsigned)op.movement,
		.has_pair = op.pair != 0, .terms_count = 1,
		.terms = {{.due = PRICE}}};
	if (r->has_pair)
		r->pair = id_of(
			r->movement == PERCH_ARRIVAL ? index - 1 : index + 1);
	set_window(r, op.port, op.start, op.end);
	change(r, PERCH_OP_RESERVE, PERCH_CONFIRMED);
}

static inline bool recall(struct perch_reservation *r)
{
	bool is_recalled = (r->flags & PERCH_UNIDENTIFIED) != 0;

	if (is_recalled)
		r->flags = PERCH_AIRBORNE;
	return is_recalled;
}

static inline void declare(struct view body)
{
	DECODE(op_declare_emergency, op, body);
	struct perch_reservation *r = find(&op.reservation);
	uint64_t start = (uint64_t)(began + now);
	bool stays_cleared =
		r->state == PERCH_CLEARED &&
		(op.port.size == 0 || view_equal(op.port, view_text(r->port)));

	ledger.insists = op.insists != 0;
	ledger.has_read = op.version == r->version &&
			  view_equal(op.from_port, view_text(r->port)) &&
			  view_equal(op.from_pad, view_text(r->pad)) &&
			  (time_ms)op.from_start == r->start;
	r->flags = PERCH_AIRBORNE | PERCH_EMERGENCY |
		   (ledger.insists ? PERCH_INSISTS : 0);
	r->nonce++;
	r->asked = began + now;
	set_window(r, op.port, start, start + 15 * MINUTE);
	change(r, PERCH_OP_DECLARE_EMERGENCY,
		stays_cleared ? PERCH_CLEARED : PERCH_CONTINGENT);
}

static inline void cancel_flight(struct perch_reservation *r, unsigned cause)
{
	change(r, cause, PERCH_CANCELLED);
	if (r->has_pair && find(&r->pair)->state < PERCH_RELEASED)
		change(find(&r->pair), cause, PERCH_CANCELLED);
}

/* An unidentified landing remains, and gives only its window back. */
static inline void end_flight(struct perch_reservation *r)
{
	if (ledger.keeps_ended) {
		r->flags = PERCH_PRESUMED;
	} else if ((r->flags & PERCH_UNIDENTIFIED) == 0) {
		cancel_flight(r, PERCH_OP_END_FLIGHT);
		return;
	}
	r->end = began + now;
	change(r, PERCH_OP_END_FLIGHT, PERCH_CONTINGENT);
}

static inline void execute_op(unsigned kind, struct view body)
{
	struct perch_reservation *r;

	if (kind == PERCH_OP_REQUEST_CLEARANCE) {
		DECODE(op_request_clearance, op, body);
		assert_true(view_equal(op.aircraft, view_text("JA01")));
		r = find(&op.reservation);
		r->flags &= ~(unsigned)PERCH_WENT_AROUND;
		if (recall(r))
			change(r, kind, PERCH_CONTINGENT);
		if ((r->end < began + now + 30 * SECOND ||
			    r->state == PERCH_CONTINGENT) &&
			(r->flags & PERCH_AIRBORNE) != 0 &&
			!ledger.is_blocked) {
			r->start = began + now;
			r->end = r->start + 3 * MINUTE;
			change(r, kind, PERCH_CONFIRMED);
		}
		r->nonce++;
		r->asked = began + now;
	} else if (kind == PERCH_OP_ABORT_TAKE_OFF) {
		DECODE(op_abort_take_off, op, body);
		change(find(&op.reservation), kind, PERCH_CONFIRMED);
	} else if (kind == PERCH_OP_GO_AROUND) {
		DECODE(op_go_around, op, body);
		recall(find(&op.reservation));
		if (op.end >= op.start + MINUTE && !ledger.has_no_window)
			set_window(find(&op.reservation), op.port, op.start,
				op.end);
		change(find(&op.reservation), kind, PERCH_CONFIRMED);
	} else if (kind == PERCH_OP_DECLARE_EMERGENCY) {
		declare(body);
	} else if (kind == PERCH_OP_AMEND) {
		DECODE(op_amend, op, body);
		r = find(&op.reservation);
		set_window(r, (struct view){0}, op.start, op.end);
		change(r, kind, r->state);
	} else if (kind == PERCH_OP_EXTEND) {
		DECODE(op_extend, op, body);
		r = find(&op.reservation);
		r->end = (time_ms)op.end;
		change(r, kind, r->state);
	} else if (kind == PERCH_OP_LEAVE_EARLY) {
		DECODE(op_leave_early, op, body);
		find(&op.reservation)->start = began + now;
		change(find(&op.reservation), kind, PERCH_CONFIRMED);
	} else if (kind == PERCH_OP_END_FLIGHT) {
		DECODE(op_end_flight, op, body);
		end_flight(find(&op.reservation));
	} else {
		DECODE(op_cancel, op, body);
		if (memcmp(&op.reservation, &(struct perch_id){0},
			    sizeof(struct perch_id)) == 0)
			ledger.time = began + now; /* only a new block */
		else
			cancel_flight(find(&op.reservation), kind);
	}
}

/* Return why the ledger refuses an operation for what its sender has seen. */
static inline enum refusal check_seen(unsigned kind, struct view body)
{
	if (kind == PERCH_OP_GO_AROUND) {
		DECODE(op_go_around, op, body);
		if (op.version != find(&op.reservation)->version)
			return REFUSAL_VERSION;
	} else if (kind == PERCH_OP_END_FLIGHT) {
		DECODE(op_end_flight, op, body);
		if (op.version != find(&op.reservation)->version)
			return REFUSAL_VERSION;
	} else if (kind == PERCH_OP_DECLARE_EMERGENCY) {
		DECODE(op_declare_emergency, op, body);
		const struct perch_reservation *r = find(&op.reservation);

		if (!r->has_pair && r->flags == 0 && began + now < r->start)
			return REFUSAL_GROUNDED;
	} else if (kind == PERCH_OP_REQUEST_CLEARANCE) {
		DECODE(op_request_clearance, op, body);
		const struct perch_reservation *r = find(&op.reservation);

		assert_int_equal(op.movement, r->movement);
		if (!view_equal(op.port, view_text(r->port)) ||
			!view_equal(op.pad, view_text(r->pad)))
			return REFUSAL_MOVED;
		if ((r->movement == PERCH_DEPARTURE ||
			    (r->flags & (PERCH_WENT_AROUND |
						PERCH_UNIDENTIFIED)) != 0) &&
			op.version != r->version)
			return REFUSAL_VERSION;
		if ((r->flags & PERCH_EMERGENCY) != 0)
			return REFUSAL_STATE;
		if (r->movement == PERCH_DEPARTURE && ledger.stop != NULL)
			return REFUSAL_PAD_STOPPED;
		if ((r->flags & PERCH_STRANDED) != 0)
			return REFUSAL_LANDING_LOST;
		if (r->state == PERCH_CONTINGENT && ledger.is_blocked)
			return REFUSAL_SLOT_TAKEN;
	}
	return REFUSAL_GRANTED;
}

static inline struct view body_of(const struct perch_tx *tx, size_t op)
{
	return view_of(tx->ops[op].body, tx->ops[op].size);
}

static inline void execute(const struct perch_tx *tx)
{
	ledger.height++;
	for (size_t i = 0; i < tx->op_count; i++) {
		if (tx->ops[i].kind == PERCH_OP_RESERVE)
			reserve(body_of(tx, i), i);
		else
			execute_op(tx->ops[i].kind, body_of(tx, i));
	}
}

/* ---- queries ---- */

static inline void read_history(
	struct perch_history *out, const struct pilot_action *query)
{
	out->as_of.height = ledger.height;
	out->as_of.time = ledger.time;
	out->transitions_count = 0;
	out->gaps_count = 0;
	if (ledger.restored_at != 0)
		out->gaps[out->gaps_count++] = (struct perch_gap){
			1, 1, .until = ledger.restored_at, .is_restore = true};
	if (ledger.gap.last != 0)
		out->gaps[out->gaps_count++] = ledger.gap;
	for (size_t i = query->number; i < ledger.change_count; i++) {
		if (ledger.changes[i].height <= ledger.gap.last)
			continue;
		if (history_same_id(
			    &ledger.changes[i].reservation.id, &query->id))
			out->transitions[out->transitions_count++] =
				ledger.changes[i];
	}
}

static inline void read_log(struct perch_flight_log *out, struct perch_key key)
{
	out->as_of.height = ledger.height;
	out->as_of.time = ledger.time;
	out->flights_count = ledger.count;
	for (size_t i = 0; i < ledger.count; i++)
		out->flights[i] = (struct perch_logged_flight){
			.reservation = ledger.all[i].id,
			.operator_key = key,
			.state = ledger.all[i].state,
			.start = ledger.all[i].start,
			.end = ledger.all[i].end,
			.landed =
				landing_is_on_pad(&ledger.all[i]) ||
				(ledger.all[i].flags & PERCH_UNIDENTIFIED) != 0,
		};
}

static inline void read_timetable(struct perch_timetable *out, const char *port)
{
	out->as_of.height = ledger.height;
	out->as_of.time = ledger.time;
	struct perch_pad *pad = out->port.pads;

	out->port.pads_count = 1;
	*pad = (struct perch_pad){.name = "A",
		.blocked = ledger.is_blocked,
		.incursions = ledger.incursions,
		.standing_count = ledger.standing.by_person ||
				  ledger.standing.aircraft[0] != '\0',
		.standing = {ledger.standing},
		.closures_count = ledger.closed_from != 0,
		.closures = {{.from = ledger.closed_from,
			.until = ledger.closed_until != 0 ? ledger.closed_until
							  : INT64_MAX,
			.reason = "repair"}},
		.stops_count = ledger.stop != NULL,
		.stops = {{.number = 1 + ledger.stops_before, .since = began}},
		.lock_count = ledger.lock.number != 0,
		.lock = {ledger.lock}};
	if (ledger.stop != NULL)
		snprintf(pad->stops->reason, sizeof(pad->stops->reason), "%s",
			ledger.stop);
	if (ledger.fault != NULL) {
		snprintf(pad->unusable, sizeof(pad->unusable), "%s",
			ledger.fault);
		pad->unusable_until = INT64_MAX;
	}

	out->reservations_count = 0;
	for (size_t i = 0; i <= ledger.count; i++) {
		const struct perch_reservation *r =
			i < ledger.count ? &ledger.all[i] : &ledger.other;

		if (r->state < PERCH_RELEASED && strcmp(r->port, port) == 0)
			out->reservations[out->reservations_count++] = *r;
	}
}

static inline void read_proof(struct perch_clearance *out, uint64_t height)
{
	size_t i = 0;

	while (ledger.changes[i].height != height)
		assert_true(++i < ledger.change_count);

	const struct perch_reservation *r = &ledger.changes[i].reservation;
	*out = (struct perch_clearance){.pad = "A",
		.until = r->until,
		.nonce = r->nonce,
		.height = height};
	memcpy(out->port, r->port, sizeof(out->port));
}

#endif
