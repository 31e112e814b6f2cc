/* sim/bug_flight.c -- planted bugs in the contract's rules for flights.
 *
 * The linker puts each function here in the place of one of the contract. Each
 * bug was once a real one, or is its near relative. Only the day of a run has
 * them, so the checks against the true flights have to find them. The last ones
 * are for the closed loop.
 */
#include "lab/faults/bug_flight.h"

#include "lab/faults/bug.h"
#include "contract/booking/divert.h"
#include "contract/booking/fact.h"
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/reservation.h"
#include "contract/booking/stay.h"
#include "contract/booking/window.h"
#include "contract/governance/approvals.h"
#include "contract/rule_changes.h"
#include "contract/state/aircraft.h"
#include "contract/state/itinerary.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/restriction.h"
#include "contract/state/timetable.h"
#include "contract/policy/policy.h"
#include "gen/operations.h"
#include "gen/table.h"
#include "wire/aircraft_id.h"

#define WRAPPED(name) __typeof__(name) __real_##name, __wrap_##name

WRAPPED(reservation_lapse);
WRAPPED(flight_stop_movement);
WRAPPED(flight_landing);
WRAPPED(flight_protect);
WRAPPED(flight_strand);
WRAPPED(flight_note_departure);
WRAPPED(fact_find_lock);
WRAPPED(aircraft_id_is_canonical);
WRAPPED(approvals_check);
WRAPPED(op_clear_apply);
WRAPPED(op_unused_apply);
WRAPPED(op_revoke_apply);
WRAPPED(op_go_around_apply);
WRAPPED(op_declare_emergency_apply);
WRAPPED(op_terminate_apply);
WRAPPED(op_describe_aircraft_apply);
WRAPPED(rule_active);
WRAPPED(window_check_free);
WRAPPED(stay_outlast);
WRAPPED(op_leave_early_apply);
WRAPPED(op_extend_apply);
WRAPPED(op_parked_apply);
WRAPPED(op_vacated_apply);
WRAPPED(op_end_flight_apply);
WRAPPED(op_abort_take_off_apply);
WRAPPED(op_stop_pad_apply);
WRAPPED(op_release_stop_apply);
WRAPPED(op_request_clearance_apply);
WRAPPED(op_close_pad_apply);
WRAPPED(op_open_pad_apply);
WRAPPED(op_landed_apply);
WRAPPED(op_departed_apply);

/* ---- a flight that the ledger does not know ---- */

static void remove_flag(struct state *state, uint32_t index, unsigned flag)
{
	struct reservation *self = reservation_begin_edit(state, index);

	self->flags &= (uint8_t)~flag;
	reservation_end_edit(state, index, self->state, NULL);
}

/* Take a take-off without a report for one that did not happen. */
static void assume_on_ground(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	uint32_t landing = reservation_half(state, self);

	if ((self->flags & FLAG_UNREPORTED) == 0 || landing == TABLE_NONE ||
		reservation_at(state, landing)->state != RESERVATION_CONFIRMED)
		return;
	remove_flag(state, index, FLAG_UNREPORTED);
	remove_flag(state, landing, FLAG_AIRBORNE);
}

void __wrap_reservation_lapse(struct state *state, uint32_t index,
	enum reservation_state to, const struct cause *cause)
{
	__real_reservation_lapse(state, index, to, cause);
	if (bug_planted() == BUG_LAPSE_GROUNDS && to == RESERVATION_CONFIRMED)
		assume_on_ground(state, index);
}

void __wrap_flight_stop_movement(
	struct state *state, uint32_t index, const struct cause *cause)
{
	enum bug bug = bug_planted();

	__real_flight_stop_movement(state, index, cause);
	if ((bug == BUG_CLOSURE_GROUNDS && cause->kind == OP_CLOSE_PAD) ||
		(bug == BUG_REVOKE_GROUNDS && cause->kind == OP_REVOKE))
		assume_on_ground(state, index);
}

enum refusal __wrap_op_unused_apply(
	struct op_context *context, const struct op_unused *op)
{
	struct op_unused read = *op;
	struct fact fact;

	if (bug_planted() == BUG_OLD_STAY &&
		fact_find_pad(context, op->port, op->pad, &fact) ==
			REFUSAL_GRANTED) {
		const struct port *port =
			&context->state->ports[fact.where.port];

		read.lock = port->pads[fact.where.pad].lock.number;
		read.time = (uint64_t)context->now;
	}
	return __real_op_unused_apply(context, &read);
}

uint32_t __wrap_flight_landing(const struct state *state, uint32_t departure)
{
	const struct reservation *self = reservation_at(state, departure);
	uint32_t landing = __real_flight_landing(state, departure);

	if (landing == TABLE_NONE || self->paired)
		return landing;
	if (bug_planted() == BUG_TWO_CALLS ||
		(bug_planted() == BUG_ROUND_TRIP &&
			reservation_at(state, landing)->port == self->port))
		return TABLE_NONE;
	return landing;
}

void __wrap_flight_protect(
	struct state *state, uint32_t departure, const struct cause *cause)
{
	if (__wrap_flight_landing(state, departure) != TABLE_NONE)
		__real_flight_protect(state, departure, cause);
}

void __wrap_flight_strand(struct state *state, uint32_t landing)
{
	if (bug_planted() != BUG_NO_DESTINATION)
		__real_flight_strand(state, landing);
}

static void borrow_next_leg(struct state *state, const struct id *take_off)
{
	uint32_t index = reservation_find(state, take_off);

	if (bug_planted() == BUG_NEXT_LEG && index != TABLE_NONE &&
		(reservation_at(state, index)->flags & FLAG_STRANDED) != 0 &&
		flight_landing(state, index) != TABLE_NONE)
		remove_flag(state, index, FLAG_STRANDED);
}

enum refusal __wrap_op_clear_apply(
	struct op_context *context, const struct op_clear *op)
{
	struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (bug_planted() == BUG_OWN_BLOCK && index != TABLE_NONE) {
		const struct reservation *self = reservation_at(state, index);
		if (state->ports[self->port].pads[self->pad].blocked)
			return REFUSAL_PAD_BUSY;
	}
	borrow_next_leg(state, &op->reservation);
	return __real_op_clear_apply(context, op);
}

enum refusal __wrap_op_revoke_apply(
	struct op_context *context, const struct op_revoke *op)
{
	struct state *state = context->state;
	enum refusal code = __real_op_revoke_apply(context, op);
	uint32_t index = reservation_find(state, &op->reservation);

	if (bug_planted() != BUG_LATE_REVOKE || code != REFUSAL_STATE ||
		!landing_is_doubtful(state, reservation_at(state, index)))
		return code;
	landing_end(state, index, RESERVATION_REVOKED, &context->cause);
	return REFUSAL_GRANTED;
}

bool __wrap_aircraft_id_is_canonical(struct view text)
{
	return bug_planted() == BUG_TWINS ||
	       __real_aircraft_id_is_canonical(text);
}

/* ---- "in the air" is a right without an end ---- */

enum refusal __wrap_op_go_around_apply(
	struct op_context *context, const struct op_go_around *op)
{
	struct state *state = context->state;
	enum refusal code = __real_op_go_around_apply(context, op);
	uint32_t index = reservation_find(state, &op->reservation);
	struct window to = {
		.start = (time_ms)op->start, .end = (time_ms)op->end};
	bool is_long = to.end - to.start > EMERGENCY_MS;

	if (bug_planted() ==
			(is_long ? BUG_LONG_GO_AROUND : BUG_FAR_GO_AROUND) &&
		code == REFUSAL_GRANTED && to.start >= context->now &&
		window_find_pad(state, op->port, op->pad, &to) ==
			REFUSAL_GRANTED &&
		can_divert_to(state, index, &to, NULL))
		reservation_set_window(state, index, &to, RESERVATION_CONFIRMED,
			&context->cause);
	return code;
}

enum refusal __wrap_op_declare_emergency_apply(
	struct op_context *context, const struct op_declare_emergency *op)
{
	struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (bug_planted() == BUG_NO_EMERGENCY && index != TABLE_NONE &&
		reservation_half(state, reservation_at(state, index)) !=
			TABLE_NONE)
		return REFUSAL_GROUNDED;

	enum refusal code = __real_op_declare_emergency_apply(context, op);
	if (bug_planted() == BUG_MADE_UP && code == REFUSAL_GRANTED)
		flight_note_seen(
			state, reservation_find(state, &context->reservation));
	if (bug_planted() == BUG_LONG_EMERGENCY && code == REFUSAL_GRANTED) {
		index = reservation_find(state, &context->reservation);
		struct reservation *self = reservation_begin_edit(state, index);
		reservation_set_end(state, self, self->start + WINDOW_MS_MAX);
		reservation_end_edit(state, index, self->state, NULL);
	}
	return code;
}

enum refusal __wrap_op_terminate_apply(
	struct op_context *context, const struct op_terminate *op)
{
	const struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (index != TABLE_NONE) {
		const struct reservation *self = reservation_at(state, index);
		bool is_up = state_party_at(state, self->party)->up;
		if ((self->flags & FLAG_AIRBORNE) != 0 &&
			bug_planted() ==
				(is_up ? BUG_KEEP_LOST : BUG_KEEP_SUSPENDED))
			return REFUSAL_STATE;
	}
	return __real_op_terminate_apply(context, op);
}

void __wrap_fact_find_lock(const struct op_context *context, uint64_t number,
	struct view aircraft, uint64_t movement, uint64_t time,
	struct fact *out)
{
	const struct state *state = context->state;

	__real_fact_find_lock(context, number, aircraft, movement, time, out);
	if (bug_planted() != BUG_FAR_REPORT || out->lock.number != 0 ||
		movement != MOVEMENT_DEPARTURE)
		return;

	for (uint32_t at = aircraft_first(state, aircraft); at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (one->state == RESERVATION_CONFIRMED &&
			one->movement == MOVEMENT_DEPARTURE &&
			one->port == out->where.port &&
			one->pad == out->where.pad) {
			out->index = at;
			out->id = one->id;
		}
	}
}

enum refusal __wrap_approvals_check(const struct op_context *context)
{
	enum bug bug = bug_planted();
	uint64_t kind = context->tx->body.ops[0].kind;

	if ((bug == BUG_ONE_KEY_CLOSES && kind == OP_CLOSE_PAD) ||
		(bug == BUG_ONE_KEY_GIVES && kind == OP_REGISTER_AIRCRAFT))
		return REFUSAL_GRANTED;
	return __real_approvals_check(context);
}

enum refusal __wrap_op_describe_aircraft_apply(
	struct op_context *context, const struct op_describe_aircraft *op)
{
	enum refusal code = __real_op_describe_aircraft_apply(context, op);

	if (bug_planted() != BUG_OWN_MASS || code != REFUSAL_AUTHORITY_MASS)
		return code;
	aircraft_describe(
		context->state, &(struct record_description){op->aircraft,
					op->aircraft_class, op->mass});
	return REFUSAL_GRANTED;
}

/* ---- the ledger knows slots, and no aircraft ---- */

void __wrap_flight_note_departure(
	struct state *state, uint32_t departure, time_ms time)
{
	if (bug_planted() != BUG_UNSEEN_LEG)
		__real_flight_note_departure(state, departure, time);
}

bool __wrap_rule_active(const struct state *state, enum rule_change rule)
{
	enum bug bug = bug_planted();

	if ((bug == BUG_TWO_FLIGHTS && rule == RULE_ONE_LEG_AT_A_TIME) ||
		(bug == BUG_SILENT_STRAND && rule == RULE_LANDING_LOST) ||
		(bug == BUG_REVOKE_UNDONE && rule == RULE_STAFF_REVOKE_STOPS) ||
		(bug == BUG_NO_EARLY_LANDING && rule == RULE_EARLY_ARRIVAL))
		return false;
	return __real_rule_active(state, rule);
}

enum refusal __wrap_window_check_free(
	struct op_context *context, const struct booking_request *request)
{
	struct booking_request read = *request;

	if (bug_planted() == BUG_BUSY_OFFER)
		read.aircraft = view_text("");
	return __real_window_check_free(context, &read);
}

void __wrap_stay_outlast(
	struct state *state, uint32_t stay, const struct cause *cause)
{
	if (bug_planted() == BUG_WAIT_OVERSTAYS)
		reservation_set_state(state, stay, RESERVATION_OVERSTAY, cause);
	else
		__real_stay_outlast(state, stay, cause);
}

enum refusal __wrap_op_vacated_apply(
	struct op_context *context, const struct op_vacated *op)
{
	const struct state *state = context->state;
	struct window at;

	if (bug_planted() == BUG_ENDLESS_OVERSTAY &&
		window_find_pad(state, op->port, op->pad, &at) ==
			REFUSAL_GRANTED) {
		struct occupant_walk walk =
			occupants_of(state, at.port, at.pad);
		uint32_t stay = occupant_next(state, &walk);
		if (stay != TABLE_NONE && reservation_at(state, stay)->state ==
						  RESERVATION_OVERSTAY)
			return REFUSAL_GRANTED;
	}
	return __real_op_vacated_apply(context, op);
}

/* The operation is granted and does nothing, so no refusal reveals the bug. */
#define IGNORED(rule, bug)                                                     \
	enum refusal __wrap_##rule##_apply(                                    \
		struct op_context *context, const struct rule *op)             \
	{                                                                      \
		return bug_planted() == (bug)                                  \
			       ? REFUSAL_GRANTED                               \
			       : __real_##rule##_apply(context, op);           \
	}

IGNORED(op_leave_early, BUG_NO_EARLY_LEAVE)
IGNORED(op_extend, BUG_NO_TURNAROUND)
IGNORED(op_parked, BUG_DOCK_OVERSTAYS)
IGNORED(op_end_flight, BUG_ENDLESS_FLIGHT)
IGNORED(op_abort_take_off, BUG_ABORT_IGNORED)

/* ---- a stop has no owner, and the port moves flights ---- */

enum refusal __wrap_op_stop_pad_apply(
	struct op_context *context, const struct op_stop_pad *op)
{
	if (bug_planted() == BUG_SUSPENDED_STOP &&
		!state_party_at(context->state, context->party)->up)
		return REFUSAL_SUSPENDED;
	return __real_op_stop_pad_apply(context, op);
}

/* Read the pad that an operation names. False: it names all, or none. */
static bool read_pad(const struct state *state, struct view port,
	struct view pad, struct record_pad *out)
{
	struct record_port record;
	struct window at;

	if (window_find_pad(state, port, pad, &at) != REFUSAL_GRANTED)
		return false;
	state_port_at(state, at.port, &record);
	*out = record.pads[at.pad];
	return true;
}

enum refusal __wrap_op_release_stop_apply(
	struct op_context *context, const struct op_release_stop *op)
{
	enum refusal code = __real_op_release_stop_apply(context, op);
	struct record_pad pad;

	if (bug_planted() != BUG_RELEASE_ALL || code != REFUSAL_GRANTED ||
		!read_pad(context->state, op->port, op->pad, &pad))
		return code;

	for (size_t i = 0; i < pad.stops_count; i++)
		(void)__real_op_release_stop_apply(
			context, &(struct op_release_stop){op->port, op->pad,
					 pad.stops[i].number, 1});
	return code;
}

enum refusal __wrap_op_open_pad_apply(
	struct op_context *context, const struct op_open_pad *op)
{
	enum refusal code = __real_op_open_pad_apply(context, op);
	struct record_pad pad;

	if (bug_planted() != BUG_OPEN_ALL || code != REFUSAL_GRANTED ||
		!read_pad(context->state, op->port, op->pad, &pad))
		return code;

	for (size_t i = 0; i < pad.closures_count; i++)
		(void)__real_op_open_pad_apply(
			context, &(struct op_open_pad){op->port, op->pad,
					 pad.closures[i].number});
	return code;
}

enum refusal __wrap_op_request_clearance_apply(
	struct op_context *context, const struct op_request_clearance *op)
{
	struct op_request_clearance read = *op;
	struct record_reservation record;

	borrow_next_leg(context->state, &op->reservation);
	if (bug_planted() == BUG_REQUEST_FOLLOWS &&
		state_reservation(context->state, &op->reservation, &record)) {
		read.port = record.port;
		read.pad = record.pad;
		if (op->movement == MOVEMENT_ARRIVAL)
			read.version = record.version;
	}
	return __real_op_request_clearance_apply(context, &read);
}

enum refusal __wrap_op_close_pad_apply(
	struct op_context *context, const struct op_close_pad *op)
{
	enum refusal code = __real_op_close_pad_apply(context, op);
	struct state *state = context->state;
	struct record_reservation record;
	uint32_t cursor = 0;

	while (bug_planted() == BUG_PORT_DIVERTS && code == REFUSAL_GRANTED &&
		state_reservation_next(state, &cursor, &record)) {
		if (record.state == RESERVATION_CONFIRMED &&
			(record.flags & RECORD_AIRBORNE) != 0 &&
			view_equal(record.port, op->port) &&
			view_equal(record.pad, op->pad))
			(void)divert(state, reservation_find(state, &record.id),
				NULL, &context->cause);
	}
	return code;
}

/* ---- the ledger guesses which flight a movement belongs to ---- */

enum refusal __wrap_op_landed_apply(
	struct op_context *context, const struct op_landed *op)
{
	struct op_landed read = *op;

	if (bug_planted() == BUG_PASSER_BY)
		read.identified = 1;
	return __real_op_landed_apply(context, &read);
}

enum refusal __wrap_op_departed_apply(
	struct op_context *context, const struct op_departed *op)
{
	enum refusal code = __real_op_departed_apply(context, op);
	struct state *state = context->state;

	if (bug_planted() != BUG_TEST_HOVER || code != REFUSAL_GRANTED ||
		op->lock != 0)
		return code;

	uint32_t next = itinerary_next_leg(state, op->aircraft);
	if (next != TABLE_NONE &&
		reservation_at(state, next)->state == RESERVATION_CONFIRMED &&
		reservation_at(state, next)->movement == MOVEMENT_DEPARTURE) {
		reservation_set_state(
			state, next, RESERVATION_CONTINGENT, &context->cause);
		reservation_end(
			state, next, RESERVATION_RELEASED, &context->cause);
	}
	return code;
}
