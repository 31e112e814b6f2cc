/* tests/unit/contract/pads_fixture.h -- the scenes of the tests of protocol
 * version 3: workers with keys of their own, and aircraft on their way. */
#ifndef PERCH_TESTS_UNIT_CONTRACT_PADS_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTRACT_PADS_FIXTURE_H

#include "halves.h"
#include "unit/fixtures/device_ops.h"

#define GRANT(operation) assert_int_equal(operation, REFUSAL_GRANTED)

/* Devices of TOWER. The first two have the role `manage`. */
enum { ANN = 1, BEN, BOX };

static inline void needs_version_4(void)
{
	if (test_protocol() < 4)
		skip();
}

static inline void needs_version_3(void)
{
	if (test_protocol() < 3)
		skip();
}

static inline void hire_workers(void)
{
	needs_version_3();
	GRANT(add_device(TOWER, ANN, DEVICE_MANAGE));
	GRANT(add_device(TOWER, BEN, DEVICE_MANAGE));
	GRANT(add_device(TOWER, BOX, DEVICE_CONTROL));
}

/* Let a device stop a pad of east. Return the stop's number. */
static inline uint64_t stop_by(int worker, const char *pad)
{
	GRANT(stop_pad_in(phone_tx(worker), "east", pad, "sweeping"));
	return granted_stop();
}

static inline uint64_t release_by(int worker, const char *pad, uint64_t number)
{
	return release_stop_in(phone_tx(worker), "east", pad, number, false);
}

static inline uint64_t override_by(int worker, const char *pad, uint64_t number)
{
	return release_stop_in(phone_tx(worker), "east", pad, number, true);
}

static inline size_t stops_on(const char *pad)
{
	return pad_named("east", pad).stops_count;
}

/* Reserve a pad of east for one movement. */
static inline uint64_t reserve_for(enum who who, const char *aircraft,
	const char *pad, time_ms start, time_ms end, uint64_t movement)
{
	add_reserve(new_tx(who, TX_MODE_ALL), "east", pad, start, end, aircraft,
		0, movement);
	return submit_op();
}

/* Return the landing of X1, which has just left west/b. It has east/a for five
 * minutes from 10 minutes on, and east/c as its alternate. */
static inline struct id fly_east(void)
{
	struct op_reserve up = reserve_op("west", "b", f->now, f->now + MINUTE);
	struct op_reserve down = reserve_op(
		"east", "a", f->now + 10 * MINUTE, f->now + 15 * MINUTE);

	up.aircraft = down.aircraft = view_text("X1");
	up.pair = down.pair = 1;
	up.movement = MOVEMENT_DEPARTURE;
	down.movement = MOVEMENT_ARRIVAL;
	down.alternate_port = view_text("east");
	down.alternate_pad = view_text("c");
	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_reserve, &up);
	ADD_OP(&f->builder, op_reserve, &down);
	GRANT(submit_op());

	struct id take_off = granted_id();
	struct id landing = receipt_id(&f->result.receipt, 1);
	GRANT(request_clearance(ALICE, &take_off, 1));
	GRANT(clear(WEST_TOWER, &take_off, MOVEMENT_DEPARTURE));
	GRANT(departed(WEST_TOWER, "west", "b", &take_off, "X1"));
	return landing;
}

/* The same, when it has just been cleared to land at the start of its window.
 */
static inline struct id approach_east(void)
{
	struct id landing = fly_east();

	next_block(10 * MINUTE);
	GRANT(request_clearance(ALICE, &landing, 1));
	GRANT(clear(TOWER, &landing, MOVEMENT_ARRIVAL));
	return landing;
}

/* Return a landing from outside the network, whose pilot has asked to land on a
 * pad of east. Its window is five minutes from now on. */
static inline struct id call_in(
	enum who who, const char *aircraft, const char *pad)
{
	GRANT(reserve_for(who, aircraft, pad, f->now, f->now + 5 * MINUTE,
		MOVEMENT_ARRIVAL));
	struct id id = granted_id();

	GRANT(request_clearance(who, &id, 1));
	return id;
}

static inline bool has_flag(const struct id *id, uint64_t flag)
{
	return (record_at(id).flags & flag) != 0;
}

static inline bool is_on(const struct id *id, const char *pad)
{
	return view_equal(record_at(id).pad, view_text(pad));
}

/* Return a reservation's last transition since the block began, or NULL. */
static inline const struct transition *last_transition(const struct id *id)
{
	for (size_t i = f->transitions->count; i-- > 0;) {
		if (id_equal(&f->transitions->items[i].record.id, id))
			return &f->transitions->items[i];
	}
	return NULL;
}

/* Start the ledger again with protocol version 2. */
static inline void restart_in_version_2(void)
{
	needs_version_3();
	f->genesis->protocol_version = 2;
	ledger_restart(&state_limits_small);
}

static inline void raise_to_version_3(void)
{
	for (int i = 0; i < NODES; i++)
		GRANT(signal_version(i, 3));
	GRANT(upgrade(3, f->height + 1));
	next_block(1);
	assert_false(ledger_is_v2());
}

#endif
