/* tests/unit/flight_ops.h -- a function for each operation of a flight, which
 * runs it on a test's copy of the contract (ledger_fixture.h).
 *
 * new_flight_tx plans the flight: aircraft X1 from east/a, which TOWER
 * controls, to west/b, which WEST_TOWER controls.
 */
#ifndef PERCH_TESTS_UNIT_FLIGHT_OPS_H
#define PERCH_TESTS_UNIT_FLIGHT_OPS_H

#include "ledger_fixture.h"

enum { PAD_UNKNOWN, PAD_EMPTY, PAD_OCCUPIED };

/* Return the highest refusal code of the protocol version under test. */
UNUSED static int last_refusal(void)
{
	return test_protocol() == 1 ? REFUSAL_BAD_LIMIT : REFUSAL_LAST;
}

struct flight_plan {
	struct id departure, arrival;
	time_ms leaves, lands; /* starts of the two windows */
};

UNUSED static struct flight_plan plan_flight(time_ms from)
{
	struct flight_plan flight = {
		.leaves = f->now + from,
		.lands = f->now + from + 10 * MINUTE,
	};

	new_flight_tx(TX_MODE_ALL, flight.leaves, flight.lands, "X1");
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
	flight.departure = receipt_id(&f->result.receipt, 0);
	flight.arrival = receipt_id(&f->result.receipt, 1);
	return flight;
}

UNUSED static uint64_t request_clearance(
	enum who who, const struct id *id, uint64_t nonce)
{
	struct op_request_clearance op = {.reservation = *id, .nonce = nonce};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_request_clearance, &op);
	return submit_op();
}

/* Return a `clear` operation that the contract accepts now. */
UNUSED static struct op_clear good_clear(const struct id *id, uint64_t movement)
{
	struct record_reservation record;
	struct op_clear op = {
		.reservation = *id,
		.movement = movement,
		.until = (uint64_t)(f->now + MINUTE),
		.pad_state = movement == MOVEMENT_DEPARTURE ? PAD_OCCUPIED
							    : PAD_EMPTY,
		.measured = (uint64_t)f->now,
	};

	if (!state_reservation(f->memory.state, id, &record))
		return op;
	op.nonce = record.nonce;
	if (movement == MOVEMENT_DEPARTURE)
		op.on_pad = record.aircraft;
	if (op.until > record.end)
		op.until = record.end;
	return op;
}

UNUSED static uint64_t clear_with(enum who who, const struct op_clear *op)
{
	ADD_OP(new_tx(who, TX_MODE_ALL), op_clear, op);
	return submit_op();
}

UNUSED static uint64_t clear(
	enum who who, const struct id *id, uint64_t movement)
{
	struct op_clear op = good_clear(id, movement);

	return clear_with(who, &op);
}

UNUSED static uint64_t revoke_clearance(enum who who, const struct id *id)
{
	struct op_revoke op = {.reservation = *id};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_revoke, &op);
	return submit_op();
}

/* Return the details in the receipt of the last operation, which must be
 * `departed`, `landed` or `vacated`. */
UNUSED static struct detail_fact fact_detail(void)
{
	struct detail_fact detail;

	assert_int_equal(
		detail_fact_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	return detail;
}

/* Report a movement that was observed at `time`. */
UNUSED static uint64_t departed_at(time_ms time, enum who who, const char *port,
	const char *pad, const struct id *id, const char *aircraft)
{
	struct op_departed op = {
		.port = view_text(port),
		.pad = view_text(pad),
		.reservation = view_of(id, id == NULL ? 0 : ID_SIZE),
		.aircraft = view_text(aircraft),
		.time = (uint64_t)time,
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_departed, &op);
	return submit_op();
}

UNUSED static uint64_t departed(enum who who, const char *port, const char *pad,
	const struct id *id, const char *aircraft)
{
	return departed_at(f->now, who, port, pad, id, aircraft);
}

/* Report a movement that was observed at `time`. */
UNUSED static uint64_t landed_at(time_ms time, enum who who, const char *port,
	const char *pad, const struct id *id, const char *aircraft)
{
	struct op_landed op = {
		.port = view_text(port),
		.pad = view_text(pad),
		.reservation = view_of(id, id == NULL ? 0 : ID_SIZE),
		.aircraft = view_text(aircraft),
		.time = (uint64_t)time,
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_landed, &op);
	return submit_op();
}

UNUSED static uint64_t landed(enum who who, const char *port, const char *pad,
	const struct id *id, const char *aircraft)
{
	return landed_at(f->now, who, port, pad, id, aircraft);
}

/* Report that an aircraft was measured on the pad at `time`. */
UNUSED static uint64_t stayed_at(time_ms time, enum who who, const char *port,
	const char *pad, const struct id *id, const char *aircraft)
{
	struct op_stayed op = {
		.port = view_text(port),
		.pad = view_text(pad),
		.reservation = view_of(id, id == NULL ? 0 : ID_SIZE),
		.aircraft = view_text(aircraft),
		.time = (uint64_t)time,
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_stayed, &op);
	return submit_op();
}

/* Report that the aircraft of a flight is still on its pad. */
UNUSED static void stay(const struct flight_plan *flight)
{
	assert_int_equal(
		stayed_at(f->now, TOWER, "east", "a", &flight->departure, "X1"),
		0);
}

UNUSED static uint64_t join(
	enum who who, const struct id *first, const struct id *second)
{
	struct op_join op = {*first, *second};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_join, &op);
	return submit_op();
}

UNUSED static uint64_t split(enum who who, const struct id *id)
{
	struct op_split op = {*id};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_split, &op);
	return submit_op();
}

UNUSED static uint64_t terminate(enum who who, const struct id *id)
{
	struct op_terminate op = {*id, view_text("lost")};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_terminate, &op);
	return submit_op();
}

UNUSED static uint64_t vacated(enum who who, const char *port, const char *pad)
{
	struct op_vacated op = {
		.port = view_text(port),
		.pad = view_text(pad),
		.time = (uint64_t)f->now,
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_vacated, &op);
	return submit_op();
}

UNUSED static uint64_t abort_take_off(
	enum who who, const struct id *id, uint64_t nonce)
{
	struct op_abort_take_off op = {*id, nonce};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_abort_take_off, &op);
	return submit_op();
}

UNUSED static uint64_t leave_early(enum who who, const struct id *id)
{
	struct op_leave_early op = {*id};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_leave_early, &op);
	return submit_op();
}

UNUSED static uint64_t end_flight(enum who who, const struct id *id)
{
	struct op_end_flight op = {*id};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_end_flight, &op);
	return submit_op();
}

UNUSED static uint64_t parked(
	enum who who, const char *port, const char *pad, const char *aircraft)
{
	struct op_parked op = {
		view_text(port), view_text(pad), view_text(aircraft)};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_parked, &op);
	return submit_op();
}

/* Return a reservation's state; RESERVATION_NONE: it has ended. */
UNUSED static uint64_t state_of(const struct id *id)
{
	struct record_reservation record;

	return state_reservation(f->memory.state, id, &record)
		       ? record.state
		       : RESERVATION_NONE;
}

UNUSED static struct record_pad pad_at(const char *port, size_t pad)
{
	struct record_port record;
	size_t index;

	assert_true(state_port_find(f->memory.state, view_text(port), &index));
	state_port_at(f->memory.state, index, &record);
	return record.pads[pad];
}

/* Return a flight that has just been cleared to take off as planned. */
UNUSED static struct flight_plan begin_flight(void)
{
	struct flight_plan flight = plan_flight(HOUR);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(
		clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), 0);
	return flight;
}

/* Return a flight that has just taken off as planned. */
UNUSED static struct flight_plan take_off(void)
{
	struct flight_plan flight = begin_flight();

	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	return flight;
}

/* Return a flight that has just landed as planned. */
UNUSED static struct flight_plan fly_west(void)
{
	struct flight_plan flight = take_off();

	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(
		clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(
		landed(WEST_TOWER, "west", "b", &flight.arrival, "X1"), 0);
	return flight;
}

/* Plan the way back, from west/b to east/a. */
UNUSED static struct flight_plan plan_return(time_ms from)
{
	struct flight_plan back = {
		.leaves = f->now + from, .lands = f->now + from + 10 * MINUTE};
	struct tx_builder *tx = new_tx(ALICE, TX_MODE_ALL);

	add_reserve(tx, "west", "b", back.leaves, back.leaves + 5 * MINUTE,
		"X1", 1, MOVEMENT_DEPARTURE);
	add_reserve(tx, "east", "a", back.lands, back.lands + 5 * MINUTE, "X1",
		1, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), REFUSAL_GRANTED);
	back.departure = receipt_id(&f->result.receipt, 0);
	back.arrival = receipt_id(&f->result.receipt, 1);
	return back;
}

/* Return a take-off whose landing the authority has cancelled. */
UNUSED static struct id lone_take_off(void)
{
	struct flight_plan flight = plan_flight(5 * HOUR);

	assert_int_equal(split(ALICE, &flight.arrival), 0);
	assert_int_equal(cancel(AUTHORITY, &flight.arrival), 0);
	return flight.departure;
}

#endif
