/* tests/unit/contract/codes.c -- every operation is refused with each code that
 * schemas/contract.cddl declares for it, and with no other.
 *
 * The files in ops/ add their tests to this program. The last test compares the
 * codes that occurred with the schema.
 */
/* test: short sanitized version_1 version_2 version_3 sources=unit/contract/ops
 */
#include "contract/booking/window.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "unit/fixtures/policy_ops.h"

AROUND_EACH(ledger_open, ledger_close);

static const struct id nothing = {{9}};

static uint64_t register_port(const char *name, const struct key *controller)
{
	struct op_register_port op = {
		.name = view_text(name),
		.controller = *controller,
		.duration = 1000,
		.pads_count = 1,
		.pads = {{view_text("A"), view_text("g")}},
	};

	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_register_port, &op);
	return submit_op();
}

TEST(role_and_form)
{
	for (uint64_t kind = OP_RESERVE; kind <= OP_LAST; kind++) {
		const struct op_kind *op = op_find(kind);
		enum who who = op->roles >> ROLE_OPERATOR & 1    ? ALICE
			       : op->roles >> ROLE_AUTHORITY & 1 ? AUTHORITY
								 : TOWER;

		if (!op_is_in_version(op, test_protocol()))
			continue;
		write_empty(OBSERVER, kind);
		assert_int_equal(submit_op(), REFUSAL_ROLE);
		write_empty(who, kind);
		if (op->roles == 1u << ROLE_NODE)
			f->builder.tx.wallet = node_keys(0)->key;
		assert_int_equal(submit_op(), REFUSAL_MALFORMED);
	}
}

TEST(no_such)
{
	const uint64_t one = REFUSAL_UNKNOWN_RESERVATION;
	const uint64_t pad = REFUSAL_UNKNOWN_PAD;
	const uint64_t party = REFUSAL_UNKNOWN_PARTY;
	const struct key *nobody = &keys_of(UNKNOWN_KEY)->key;
	time_ms now = f->now;

	assert_int_equal(amend(ALICE, &nothing, 1, "a", now, now + 1), one);
	assert_int_equal(cancel(ALICE, &nothing), one);
	assert_int_equal(confirm(ALICE, &nothing, 1), one);
	assert_int_equal(request_clearance(ALICE, &nothing, 1), one);
	assert_int_equal(clear(TOWER, &nothing, 1), one);
	assert_int_equal(revoke_clearance(TOWER, &nothing), one);
	assert_int_equal(go_around(ALICE, &nothing, NULL, NULL, 0, 0), one);
	assert_int_equal(emergency(ALICE, &nothing, NULL, NULL), one);

	assert_int_equal(reserve(ALICE, "east", "a", now, now + HOUR), 0);
	struct id id = granted_id();
	assert_int_equal(reserve(ALICE, "east", "z", now, now + HOUR), pad);
	assert_int_equal(amend(ALICE, &id, 1, "z", now, now + 1), pad);
	assert_int_equal(reserve_soon(ALICE, "south"), pad);
	assert_int_equal(departed(TOWER, "east", "z", NULL, "X1"), pad);
	assert_int_equal(landed(TOWER, "south", "a", NULL, "X1"), pad);
	assert_int_equal(vacated(TOWER, "east", "z"), pad);
	assert_int_equal(emergency(ALICE, &id, "east", "z"), pad);
	assert_int_equal(close_pad(TOWER, "east", "z", 0, 0, "ice"), pad);
	assert_int_equal(open_pad(TOWER, "east", "z"), pad);
	assert_int_equal(report_unusable(TOWER, "east", "z", ""), pad);

	assert_int_equal(grant_tier(AUTHORITY, nobody, 1), party);
	assert_int_equal(set_party(AUTHORITY, nobody, 1, 1), party);
	assert_int_equal(register_port("new", nobody), party);
	assert_int_equal(set_node(9, 0), REFUSAL_UNKNOWN_NODE);
}

TEST(not_yours)
{
	const uint64_t owner = REFUSAL_NOT_OWNER;
	const uint64_t tower = REFUSAL_NOT_CONTROLLER;
	time_ms now = f->now;

	assert_int_equal(reserve(ALICE, "east", "a", now, now + HOUR), 0);
	struct id id = granted_id();
	assert_int_equal(amend(BOB, &id, 1, "a", now, now + 1), owner);
	assert_int_equal(cancel(BOB, &id), owner);
	assert_int_equal(confirm(BOB, &id, 1), owner);
	assert_int_equal(request_clearance(BOB, &id, 1), owner);
	assert_int_equal(go_around(BOB, &id, NULL, NULL, 0, 0), owner);
	assert_int_equal(emergency(BOB, &id, NULL, NULL), owner);

	assert_int_equal(clear(WEST_TOWER, &id, 1), tower);
	assert_int_equal(revoke_clearance(WEST_TOWER, &id), tower);
	assert_int_equal(departed(WEST_TOWER, "east", "a", NULL, ""), tower);
	assert_int_equal(landed(WEST_TOWER, "east", "a", NULL, ""), tower);
	assert_int_equal(vacated(WEST_TOWER, "east", "a"), tower);
	assert_int_equal(go_around(WEST_TOWER, &id, NULL, NULL, 0, 0),
		ledger_is_v2() ? tower : REFUSAL_ROLE);
	assert_int_equal(
		close_pad(WEST_TOWER, "east", "a", 0, 0, "ice"), tower);
	assert_int_equal(open_pad(WEST_TOWER, "east", "a"), tower);
	assert_int_equal(report_unusable(WEST_TOWER, "east", "a", ""), tower);
	assert_int_equal(close_pad(AUTHORITY, "east", "c", 0, 0, "ice"), 0);
	assert_int_equal(open_pad(TOWER, "east", "c"), REFUSAL_OTHER_CLOSURE);
	assert_int_equal(open_pad(AUTHORITY, "east", "c"), 0);
	assert_int_equal(register_port("new", &keys_of(ALICE)->key), tower);
}

TEST(flights)
{
	struct flight_plan flight = take_off();
	const struct id *flies = &flight.arrival;
	time_ms at = f->now + 2 * HOUR;
	struct op_reserve op = reserve_op("east", "a", at, at + MINUTE);

	assert_int_equal(
		amend(ALICE, flies, 1, "b", at, at + MINUTE), REFUSAL_AIRBORNE);
	assert_int_equal(extend(ALICE, flies, at), REFUSAL_AIRBORNE);
	assert_int_equal(stayed_at(at, TOWER, "east", "z", NULL, "X1"),
		REFUSAL_UNKNOWN_PAD);
	assert_int_equal(stayed_at(at, WEST_TOWER, "east", "a", NULL, "X1"),
		REFUSAL_NOT_CONTROLLER);

	op.aircraft = view_text("X2");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	assert_int_equal(
		reserve(ALICE, "west", "b", at + HOUR, at + 2 * HOUR), 0);
	struct id other = granted_id();
	assert_int_equal(
		join(ALICE, &id, &nothing), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(join(BOB, &id, &other), REFUSAL_NOT_OWNER);
	assert_int_equal(join(ALICE, &id, flies), REFUSAL_STATE);
	struct op_reserve foreign = op;
	foreign.aircraft = view_text("X3");
	foreign.start += 5 * HOUR;
	foreign.end += 5 * HOUR;
	assert_int_equal(reserve_as(ALICE, &foreign), 0);
	struct id third = granted_id();
	assert_int_equal(join(ALICE, &id, &third), REFUSAL_AIRCRAFT);
	op.start += HOUR;
	op.end += HOUR;
	assert_int_equal(reserve_as(ALICE, &op), 0);
	assert_int_equal(join(ALICE, &id, &other), REFUSAL_AIRCRAFT_BUSY);
	assert_int_equal(join(ALICE, &id, &id), REFUSAL_PAIR_TIME);

	assert_int_equal(split(ALICE, &nothing), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(split(BOB, &id), REFUSAL_NOT_OWNER);
	assert_int_equal(split(ALICE, &id), REFUSAL_STATE);
	assert_int_equal(
		reserve(ALICE, "north", "a", at + 4 * HOUR, at + 6 * HOUR), 0);
	other = granted_id();
	assert_int_equal(join(ALICE, &other, &third), 0);
	assert_int_equal(split(ALICE, &third), REFUSAL_AIRCRAFT_BUSY);

	assert_int_equal(
		terminate(AUTHORITY, &nothing), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(terminate(AUTHORITY, &id), REFUSAL_STATE);
	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 9, 0), 0);
	assert_int_equal(request_clearance(ALICE, &id, 1), REFUSAL_SUSPENDED);
}

TEST(days)
{
	if (test_protocol() < 2)
		skip();
	assert_int_equal(abort_take_off(ALICE, &nothing, 0),
		REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(
		leave_early(ALICE, &nothing), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(
		end_flight(ALICE, &nothing), REFUSAL_UNKNOWN_RESERVATION);

	struct id id = fly_west().arrival;
	assert_int_equal(abort_take_off(BOB, &id, 0), REFUSAL_NOT_OWNER);
	assert_int_equal(leave_early(BOB, &id), REFUSAL_NOT_OWNER);
	assert_int_equal(end_flight(BOB, &id), REFUSAL_NOT_OWNER);
	assert_int_equal(abort_take_off(ALICE, &id, 0), REFUSAL_STATE);
	assert_int_equal(leave_early(ALICE, &id), REFUSAL_STATE);
	assert_int_equal(end_flight(ALICE, &id), REFUSAL_STATE);

	struct flight_plan back = plan_return(5 * MINUTE);
	assert_int_equal(reserve(BOB, "east", "a", f->now, back.lands), 0);
	assert_int_equal(
		leave_early(ALICE, &back.departure), REFUSAL_DESTINATION);
	assert_int_equal(departed(WEST_TOWER, "west", "b", &id, "X1"), 0);
	if (!ledger_is_v2()) /* only the pilot says which flight that was */
		assert_int_equal(request_clearance(ALICE, &back.arrival, 1), 0);
	assert_int_equal(
		abort_take_off(ALICE, &back.arrival, 0), REFUSAL_AIRBORNE);

	id = lone_take_off();
	assert_int_equal(leave_early(ALICE, &id), REFUSAL_TOO_EARLY);
	assert_int_equal(
		request_clearance(ALICE, &id, 1), REFUSAL_LANDING_LOST);
}

/* A take-off that was cleared outlasts a short closure. */
TEST(join_after_a_closure)
{
	struct flight_plan flight = begin_flight();

	assert_int_equal(
		close_pad(TOWER, "east", "a", 0, f->now + MINUTE, "birds"), 0);
	next_block(2 * MINUTE);
	stay(&flight);
	assert_int_equal(split(ALICE, &flight.departure), 0);
	assert_int_equal(join(ALICE, &flight.departure, &flight.arrival),
		test_protocol() < 2 ? 0 : REFUSAL_PAD_CLOSED);
}

TEST(windows)
{
	time_ms at = f->now + HOUR, month = 30 * 24 * HOUR;
	struct {
		time_ms start, end;
		uint64_t code;
	} bad[] = {
		{f->now - 1, at, REFUSAL_PAST},
		{at, at, REFUSAL_BAD_WINDOW},
		{at, at + 999, REFUSAL_BAD_WINDOW},
		{at, at + 24 * HOUR + 1, REFUSAL_BAD_WINDOW},
		{at + month - HOUR, at + month, REFUSAL_HORIZON},
		{at + 3 * HOUR, at + 4 * HOUR, REFUSAL_SLOT_TAKEN},
		{at + 40 * HOUR, at + 41 * HOUR, REFUSAL_PAD_CLOSED},
	};

	struct op_reserve op = reserve_op("east", "a", at, at + HOUR);
	op.aircraft = view_text("X1");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	assert_int_equal(
		reserve(BOB, "east", "b", at + 3 * HOUR, at + 4 * HOUR), 0);
	assert_int_equal(close_pad(TOWER, "east", "a", at + 40 * HOUR,
				 at + 42 * HOUR, ""),
		0);

	op = reserve_op("west", "b", at + 9 * HOUR, at + 10 * HOUR);
	op.aircraft = view_text("X1");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	op.port = view_text("north");
	op.pad = view_text("a");
	assert_int_equal(reserve_as(ALICE, &op), REFUSAL_AIRCRAFT_BUSY);
	assert_int_equal(
		amend(ALICE, &id, 1, "a", at + 9 * HOUR, at + 10 * HOUR),
		REFUSAL_AIRCRAFT_BUSY);

	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		assert_int_equal(
			reserve(ALICE, "east", "a", bad[i].start, bad[i].end),
			bad[i].code);
		assert_int_equal(
			amend(ALICE, &id, 1, "a", bad[i].start, bad[i].end),
			bad[i].code);
	}

	new_flight_tx(TX_MODE_ALL, at + HOUR, at + HOUR, "X1");
	assert_int_equal(submit_op(), REFUSAL_PAIR_TIME);
	struct flight_plan flight = plan_flight(20 * HOUR);
	assert_int_equal(amend(ALICE, &flight.arrival, 1, "b", flight.leaves,
				 flight.leaves + HOUR),
		REFUSAL_PAIR_TIME);
}

TEST(changed_meanwhile)
{
	ledger_restart_hold(MINUTE, 5 * MINUTE);
	struct flight_plan flight = plan_flight(HOUR);
	const struct id *id = &flight.departure;
	time_ms at = flight.leaves;

	assert_int_equal(
		amend(ALICE, id, 7, "a", at, at + MINUTE), REFUSAL_VERSION);
	assert_int_equal(confirm(ALICE, id, 7), REFUSAL_VERSION);
	assert_int_equal(request_clearance(ALICE, id, 1), REFUSAL_STATE);
	assert_int_equal(confirm(ALICE, id, 1), 0);
	assert_int_equal(confirm(ALICE, id, 2), REFUSAL_STATE);
	assert_int_equal(revoke_clearance(TOWER, id), REFUSAL_STATE);
	assert_int_equal(go_around(ALICE, id, NULL, NULL, 0, 0), REFUSAL_STATE);
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, id, 1), 0);
	assert_int_equal(clear(TOWER, id, 1), 0);
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_STATE);
	assert_int_equal(
		amend(ALICE, id, 3, "a", at, at + MINUTE), REFUSAL_STATE);
	assert_int_equal(cancel(ALICE, id), REFUSAL_STATE);
	assert_int_equal(departed(TOWER, "east", "a", id, "X1"), 0);
	assert_int_equal(cancel(ALICE, &flight.arrival), REFUSAL_AIRBORNE);
	/* The time to confirm this reservation is over, but no block has
	 * removed it yet. */
	assert_int_equal(
		reserve(ALICE, "east", "c", f->now + HOUR, f->now + 2 * HOUR),
		0);
	struct id held = granted_id();
	f->memory.state->time = f->now += MINUTE;
	assert_int_equal(confirm(ALICE, &held, 1), REFUSAL_EXPIRED);
}

TEST(requests)
{
	time_ms at = f->now + HOUR;

	struct op_reserve op = reserve_op("west", "b", at, at + HOUR);
	op.aircraft = view_text("X1");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	struct id id = granted_id();
	assert_int_equal(request_naming(ALICE, &id, ""), REFUSAL_AIRCRAFT);
	if (ledger_is_v2())
		assert_int_equal(
			request_clearance(ALICE, &id, 0), REFUSAL_NONCE);
	assert_int_equal(
		request_naming(ALICE, &id, "X1"), REFUSAL_AIRCRAFT_BUSY);
}

TEST(clear)
{
	struct flight_plan flight = plan_flight(HOUR);
	const struct id *id = &flight.departure;
	struct op_clear op;

	assert_int_equal(request_clearance(ALICE, id, 1), 0);
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_WINDOW);
	next_block(HOUR);
	op = good_clear(id, 1);
	op.nonce = 2;
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_NONCE);
	op = good_clear(id, 1);
	op.measured -= 5001;
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_PAD_STALE);
	op = good_clear(id, 1);
	op.on_pad = view_text("X2");
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_PAD_BUSY);
	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 9, 0), 0);
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_SUSPENDED);
	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 9, 1), 0);
	/* A closure ends the reservations in its window, sometimes only after
	 * several blocks. Until then, such a reservation gets no clearance. */
	uint32_t east;
	assert_true(port_find(f->memory.state, view_text("east"), &east));
	struct pad *pad = &f->memory.state->ports[east].pads[0];
	pad->closures[0] = (struct pad_closure){f->now, f->now + 1};
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_PAD_CLOSED);
	pad->closures[0] = (struct pad_closure){0};
	assert_int_equal(report_unusable(TOWER, "east", "a", "bird"), 0);
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_PAD_UNUSABLE);
	assert_int_equal(report_unusable(TOWER, "east", "a", ""), 0);
	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL),
		REFUSAL_GROUNDED);

	ledger_restart_hold(0, 90 * MINUTE);
	flight = plan_flight(10 * MINUTE);
	assert_int_equal(confirm(ALICE, id, 1), 0);
	next_block(10 * MINUTE);
	assert_int_equal(request_clearance(ALICE, id, 1), 0);
	uint32_t landing = reservation_find(f->memory.state, &flight.arrival);
	reservation_at(f->memory.state, landing)->state = RESERVATION_HELD;
	assert_int_equal(clear(TOWER, id, 1), REFUSAL_DESTINATION);
	reservation_at(f->memory.state, landing)->state = RESERVATION_CONFIRMED;
	assert_int_equal(clear(TOWER, id, 1), 0);
}

TEST(who_is_first)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(reserve(BOB, "east", "a", at, at + HOUR), 0);
	assert_int_equal(reserve_tier(BOB, "east", "a", at, at + HOUR, 1),
		REFUSAL_TIER_NOT_GRANTED);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1), 0);
	assert_int_equal(reserve_tier(BOB, "east", "a", at, at + HOUR, 1), 0);
	assert_int_equal(reserve_tier(BOB, "east", "a", at, at + HOUR, 1),
		REFUSAL_PRIORITY);
	for (int i = 0; i < 8; i++)
		assert_int_equal(
			reserve_wait(ALICE, "east", "a", at, at + HOUR), 0);
	assert_int_equal(reserve_wait(ALICE, "east", "a", at, at + HOUR),
		REFUSAL_WAITLIST_FULL);
	assert_int_equal(set_party(AUTHORITY, &keys_of(CAROL)->key, 0, 1), 0);
	assert_int_equal(
		reserve(CAROL, "east", "c", at, at + 1000), REFUSAL_QUOTA);
	assert_int_equal(reserve_soon(CAROL, "east"), REFUSAL_QUOTA);
	assert_int_equal(set_party(AUTHORITY, &keys_of(AUTHORITY)->key, 0, 0),
		test_protocol() < 3 ? REFUSAL_ROLE : REFUSAL_TOO_FEW_KEYS);
}

/* The operation `reservation` names only a port. It is refused if the port is
 * closed, or if the port's usual slots or its lead time are too long. */
TEST(reserve_soon)
{
	assert_int_equal(reserve_soon(ALICE, "west"), 0);
	assert_int_equal(reserve_soon(ALICE, "west"), REFUSAL_SLOT_TAKEN);
	assert_int_equal(close_pad(WEST_TOWER, "west", "b", 0, 0, "ice"), 0);
	assert_int_equal(reserve_soon(ALICE, "west"), REFUSAL_PAD_CLOSED);

	uint32_t east;
	assert_true(port_find(f->memory.state, view_text("east"), &east));
	struct port *port = &f->memory.state->ports[east];
	port->duration = 25 * HOUR;
	assert_int_equal(reserve_soon(ALICE, "east"), REFUSAL_BAD_WINDOW);
	struct op_set_port change = unchanged_port("east");
	change.duration = 999;
	next_block(1);
	assert_int_equal(set_port(&change), REFUSAL_MALFORMED);
	port->duration = HOUR;
	port->lead = 30 * 24 * HOUR;
	assert_int_equal(reserve_soon(ALICE, "east"), REFUSAL_HORIZON);
	port->lead = 0;

	/* The state drops the ids of expired transactions. A new transaction
	 * with such an id would make the same reservation ids again, so it is
	 * refused. */
	assert_int_equal(reserve_soon(ALICE, "east"), 0);
	next_block(2 * MINUTE);
	f->number--;
	assert_int_equal(reserve_soon(ALICE, "east"), REFUSAL_REPLAY);

	next_block(2 * MINUTE);
	f->number--;
	assert_int_equal(reserve(ALICE, "east", "c", f->now + 2 * HOUR,
				 f->now + 3 * HOUR),
		REFUSAL_REPLAY);
}

TEST(full)
{
	struct state_limits limits = state_limits_small;
	struct keypair tower, other;
	uint8_t seed[32] = {77};

	keypair_from_seed(&tower, seed);
	seed[1] = 1;
	keypair_from_seed(&other, seed);

	limits.reservations_max = 1;
	limits.parties_max = 9 + NODES;
	limits.operators_max = 4;
	limits.ports_max = 4;
	f->genesis->limits = (struct record_limits){1, 3, 4};
	limits.nodes_max = NODES;
	ledger_restart(&limits);

	assert_int_equal(register_party(AUTHORITY, &keys_of(BOB)->key, "bob",
				 ROLE_OPERATOR),
		REFUSAL_EXISTS);
	f->memory.state->effort = EFFORT_MAX;
	assert_int_equal(register_party(AUTHORITY, &tower.key, "tower2",
				 ROLE_CONTROLLER),
		REFUSAL_FULL);
	next_block(1);
	assert_int_equal(register_party(AUTHORITY, &tower.key, "tower2",
				 ROLE_CONTROLLER),
		0);
	assert_int_equal(
		register_party(AUTHORITY, &other.key, "other", ROLE_OPERATOR),
		REFUSAL_LIMIT);
	assert_int_equal(register_party(AUTHORITY, &node_keys(0)->key, "node",
				 ROLE_OPERATOR),
		REFUSAL_EXISTS);

	assert_int_equal(register_port("east", &tower.key), REFUSAL_EXISTS);
	assert_int_equal(register_port("new", &tower.key), REFUSAL_LIMIT);
	assert_int_equal(set_limits(AUTHORITY, 2, 0, 0), REFUSAL_BAD_LIMIT);
	assert_int_equal(set_limits(AUTHORITY, 0, 4, 0), 0);
	f->memory.state->effort = EFFORT_MAX;
	assert_int_equal(register_port("new", &tower.key), REFUSAL_FULL);
	next_block(1);
	assert_int_equal(set_node(9, 1), REFUSAL_FULL);
	f->member_free = false;
	add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), 9, "node", 1);
	assert_int_equal(submit_op(), REFUSAL_MEMBERSHIP);

	assert_int_equal(
		reserve(ALICE, "east", "a", f->now + HOUR, f->now + 2 * HOUR),
		0);
	struct id id = granted_id();
	assert_int_equal(reserve(ALICE, "east", "c", f->now, f->now + HOUR),
		REFUSAL_FULL);
	assert_int_equal(reserve_soon(ALICE, "east"), REFUSAL_FULL);

	reservation_at(f->memory.state, reservation_find(f->memory.state, &id))
		->version = UINT32_MAX;
	assert_int_equal(
		amend(ALICE, &id, UINT32_MAX, "a", f->now, f->now + HOUR),
		REFUSAL_FULL);
}

TEST(closing)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(
		close_pad(TOWER, "east", "a", 0, 0, ""), REFUSAL_NOTICE);
	assert_int_equal(
		close_pad(TOWER, "east", "a", at, at, ""), REFUSAL_BAD_WINDOW);
	assert_int_equal(close_pad(TOWER, "east", "a", at, at + HOUR, ""), 0);
	assert_int_equal(close_pad(TOWER, "east", "a", at, at + 2 * HOUR, ""),
		ledger_is_v2() ? REFUSAL_PAD_CLOSED : 0);
}

/* The authority plans upgrades and replaces keys while the network runs. */
TEST(upgrades_and_keys)
{
	enum { NEXT = PROTOCOL_NEWEST + 1 };
	const struct key *alice = &keys_of(ALICE)->key;
	struct key fresh = {{1}};

	while (!key_is_valid(&fresh))
		fresh.bytes[0]++;
	assert_int_equal(upgrade(NEXT, 9), REFUSAL_PROTOCOL_VERSION);
	assert_int_equal(signal_version(0, NEXT), 0);
	assert_int_equal(upgrade(NEXT, 9), REFUSAL_PROTOCOL_VERSION);
	for (int i = 1; i < NODES; i++)
		assert_int_equal(signal_version(i, NEXT), 0);
	assert_int_equal(upgrade(test_protocol(), 9), REFUSAL_PROTOCOL_VERSION);
	assert_int_equal(upgrade(NEXT, f->height), REFUSAL_PAST);
	assert_int_equal(upgrade(NEXT, 9), 0);
	assert_int_equal(set_node(9, 2), REFUSAL_PROTOCOL_VERSION);
	assert_int_equal(register_party(AUTHORITY, &node_keys(8)->key, "new",
				 ROLE_OBSERVER),
		0);
	assert_int_equal(set_node(8, 1), REFUSAL_EXISTS);
	next_block(1); /* a block has room for 8 new keys */

	assert_int_equal(replace_key(&fresh, &fresh), REFUSAL_UNKNOWN_PARTY);
	assert_int_equal(replace_key(alice, alice), REFUSAL_EXISTS);
	assert_int_equal(
		replace_key(alice, &node_keys(0)->key), REFUSAL_EXISTS);
	for (int i = 0; i < 8; i++) {
		assert_int_equal(
			replace_key(alice, &node_keys(20 + i)->key), 0);
		alice = &node_keys(20 + i)->key;
	}
	assert_int_equal(replace_key(alice, &fresh), REFUSAL_FULL);
}

/* A node of the genesis that was removed can return with the same key. */
TEST(a_removed_node_returns)
{
	assert_int_equal(set_node(1, 0), 0);
	next_block(1);
	assert_int_equal(set_node(1, 1), 0);
}

/* Pad groups are not merged if the new group would have two clearances,
 * overlapping reservations, or too long a waiting list. */
TEST(merged_groups)
{
	struct flight_plan flight = plan_flight(HOUR);
	struct op_reserve other =
		reserve_op("east", "c", flight.leaves, flight.leaves + HOUR);
	time_ms at = f->now + 9 * HOUR;

	other.aircraft = view_text("X2");
	other.movement = MOVEMENT_DEPARTURE;
	assert_int_equal(reserve_as(BOB, &other), 0);
	struct id id = granted_id();
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(request_clearance(BOB, &id, 1), 0);
	assert_int_equal(
		clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(set_group("east", "c", "a"), REFUSAL_PAD_BUSY);
	assert_int_equal(revoke_clearance(TOWER, &id), 0);
	if (!ledger_is_v2())
		assert_int_equal(unused(TOWER, "east", "c", ""), 0);

	assert_int_equal(set_group("south", "a", "b"), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	assert_int_equal(reserve(ALICE, "east", "c", at, at + HOUR), 0);
	assert_int_equal(set_group("east", "c", "a"), REFUSAL_SLOT_TAKEN);
	for (int i = 0; i < 5; i++) {
		assert_int_equal(
			reserve_wait(BOB, "east", "a", at, at + HOUR), 0);
		assert_int_equal(
			reserve_wait(BOB, "east", "c", at, at + HOUR), 0);
	}
	assert_int_equal(set_group("east", "c", "a"), REFUSAL_WAITLIST_FULL);
	assert_int_equal(set_group("east", "d", "a"), 0);
	struct op_set_port op = unchanged_port("east");
	assert_int_equal(set_port(&op), REFUSAL_FULL);
	assert_int_equal(set_approvals(AUTHORITY, 2), REFUSAL_TOO_FEW_KEYS);
	assert_int_equal(reset_nodes(&node_keys(9)->key), REFUSAL_UNKNOWN_NODE);
	f->member_free = false;
	assert_int_equal(reset_nodes(&node_keys(0)->key), REFUSAL_MEMBERSHIP);
}

/* A window can only become as long as the operator's quota permits. */
TEST(quota_of_a_longer_window)
{
	time_ms at = f->now;

	assert_int_equal(reserve(CAROL, "east", "a", at, at + HOUR), 0);
	struct id id = granted_id();
	assert_int_equal(
		amend(CAROL, &id, 1, "a", at, at + 3 * HOUR), REFUSAL_QUOTA);
	assert_int_equal(extend(CAROL, &id, at + 3 * HOUR), REFUSAL_QUOTA);
}

/* A reservation can be extended after it has begun, but not into a closure, or
 * into the next reservation of its pad group or of its aircraft. Its request
 * for a clearance stays open. */
TEST(extend)
{
	time_ms at = f->now + HOUR, end = at + HOUR;
	struct op_reserve op = reserve_op("west", "b", at, end);

	op.aircraft = view_text("X1");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	assert_int_equal(
		extend(ALICE, &nothing, end + 1), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(extend(BOB, &id, end + 1), REFUSAL_NOT_OWNER);
	next_block(HOUR + MINUTE);
	assert_int_equal(request_movement(ALICE, &id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(extend(ALICE, &id, end), REFUSAL_BAD_WINDOW);
	assert_int_equal(
		extend(ALICE, &id, at + 24 * HOUR + 1), REFUSAL_BAD_WINDOW);
	assert_int_equal(
		reserve(BOB, "west", "b", end + HOUR, end + 2 * HOUR), 0);
	assert_int_equal(
		extend(ALICE, &id, end + HOUR + 1), REFUSAL_SLOT_TAKEN);
	op = reserve_op("east", "a", end + MINUTE, end + HOUR);
	op.aircraft = view_text("X1");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	assert_int_equal(extend(ALICE, &id, end + HOUR), REFUSAL_AIRCRAFT_BUSY);
	assert_int_equal(extend(ALICE, &id, end + MINUTE), 0);
	assert_int_equal(grant_detail().end, end + MINUTE);

	assert_int_equal(clear(WEST_TOWER, &id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(extend(ALICE, &id, end + HOUR), REFUSAL_STATE);
	assert_int_equal(landed(WEST_TOWER, "west", "b", &id, "X1"), 0);
	assert_int_equal(
		extend(ALICE, &id, end + HOUR + 1), REFUSAL_SLOT_TAKEN);
	next_block(HOUR);
	struct record_reservation record;
	assert_true(state_reservation(f->memory.state, &id, &record));
	assert_int_equal(record.state, RESERVATION_OVERSTAY);

	end = f->now + 30 * 24 * HOUR;
	assert_int_equal(reserve(ALICE, "east", "c", end - HOUR, end), 0);
	id = granted_id();
	assert_int_equal(extend(ALICE, &id, end + 1), REFUSAL_HORIZON);
	assert_int_equal(close_pad(TOWER, "east", "c", end, 0, ""), 0);
	next_block(HOUR);
	assert_int_equal(extend(ALICE, &id, end + 1), REFUSAL_PAD_CLOSED);
}

/* The state root has the locations only after one was set, and a port keeps its
 * own when a port is registered whose name comes before. */
TEST(set_location)
{
	const enum refusal refused = REFUSAL_NOT_CONTROLLER;
	struct record_location location;
	struct state *state = f->memory.state;
	size_t east, index;

	assert_true(state_port_find(state, view_text("east"), &east));
	assert_int_equal(
		set_location(TOWER, "south", 1, 2), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(set_location(WEST_TOWER, "east", 1, 2), refused);
	assert_false(state_location_at(state, east, &location));
	assert_int_equal(set_location(TOWER, "east", 1, 2), 0);
	assert_int_equal(set_location(AUTHORITY, "east", 1800000000, 3), 0);
	assert_int_equal(register_party(AUTHORITY, &keys_of(AUTHORITY_2)->key,
				 "new", ROLE_CONTROLLER),
		0);
	assert_int_equal(register_port("a", &keys_of(AUTHORITY_2)->key), 0);
	assert_true(state_port_find(state, view_text("east"), &index));
	assert_int_equal(index, east + 1);
	assert_true(state_location_at(state, index, &location));
	assert_true(view_equal(location.port, view_text("east")));
	assert_int_equal(location.latitude, 1800000000);
	assert_int_equal(location.longitude, 3);
	assert_false(state_location_at(state, east, &location));
}

TEST(aircraft_id)
{
	struct op_reserve op =
		reserve_op("east", "a", f->now + HOUR, f->now + 2 * HOUR);

	op.aircraft = view_text("x1");
	assert_int_equal(reserve_as(ALICE, &op), REFUSAL_AIRCRAFT_ID);
	assert_int_equal(
		request_naming(ALICE, &nothing, "x1"), REFUSAL_AIRCRAFT_ID);
	assert_int_equal(
		register_aircraft(ALICE, "x1", ALICE), REFUSAL_AIRCRAFT_ID);
	assert_int_equal(
		describe_aircraft(ALICE, "x1", 1, 1), REFUSAL_AIRCRAFT_ID);
	assert_int_equal(lend_aircraft(ALICE, "x1", BOB), REFUSAL_AIRCRAFT_ID);
}

/* unit_aircraft tests the rest. */
TEST(aircraft)
{
	enum { taken = REFUSAL_AIRCRAFT_TAKEN, nobody = REFUSAL_UNKNOWN_PARTY };
	char serial[16];

	for (int i = 0; i <= AIRCRAFT_MAX; i++) {
		snprintf(serial, sizeof(serial), "X%d", i);
		assert_int_equal(register_aircraft(BOB, serial, BOB),
			i < AIRCRAFT_MAX ? 0 : REFUSAL_TOO_MANY_AIRCRAFT);
	}
	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), taken);
	assert_int_equal(lend_aircraft(ALICE, "X1", ALICE), taken);
	assert_int_equal(lend_aircraft(BOB, "Y1", ALICE), REFUSAL_UNREGISTERED);
	assert_int_equal(lend_aircraft(BOB, "X1", UNKNOWN_KEY), nobody);
	assert_int_equal(
		register_aircraft(AUTHORITY, "X1", UNKNOWN_KEY), nobody);
	struct op_reserve op =
		reserve_op("east", "a", f->now + HOUR, f->now + 2 * HOUR);
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	assert_int_equal(request_naming(ALICE, &id, "X1"), taken);
	op.pad = view_text("c");
	op.aircraft = view_text("X1");
	assert_int_equal(reserve_as(ALICE, &op), taken);
}

TEST(an_aircraft_changes_hands)
{
	struct id down = lose_aircraft_with_landing();
	time_ms at = f->now + 9 * HOUR;

	assert_int_equal(amend(ALICE, &down, 1, "b", at, at + MINUTE),
		REFUSAL_AIRCRAFT_TAKEN);
	assert_int_equal(reserve(ALICE, "east", "c", f->now, at), 0);
	struct id up = granted_id();
	assert_int_equal(join(ALICE, &up, &down), REFUSAL_AIRCRAFT_TAKEN);
}

/* unit_weights and unit_epochs test the rest. */
TEST(weights)
{
	struct vote_statement vote = {.chain = 2, .height = 5};

	assert_int_equal(slash(0, 1, &vote), REFUSAL_ONE_VOTE);
	assert_int_equal(set_weight(0, 2), REFUSAL_ONE_VOTE);
	state_set_chain(f->memory.state, CHAIN_BFT);
	assert_int_equal(set_weight(9, 2), REFUSAL_UNKNOWN_NODE);
	assert_int_equal(set_weight(1, 0), 0);
	f->member_free = false;
	add_encoded_op(new_tx(AUTHORITY, TX_MODE_ALL), OP_SET_WEIGHT,
		op_set_weight_encode(f->builder.bodies[0],
			sizeof(f->builder.bodies[0]),
			&(struct op_set_weight){node_keys(0)->key, 2}));
	assert_int_equal(submit_op(), REFUSAL_MEMBERSHIP);
	assert_int_equal(slash(0, 2, &vote), REFUSAL_EVIDENCE);
	assert_int_equal(set_weight(2, 0), 0);
	assert_int_equal(set_weight(0, 0), REFUSAL_UNBALANCED);
	vote.round = 1;
	assert_int_equal(slash(1, 0, &vote), REFUSAL_UNBALANCED);
	assert_int_equal(set_engine(CHAIN_RAFT, 9), REFUSAL_ONE_VOTE);
	assert_int_equal(set_engine(CHAIN_RAFT, 1), REFUSAL_PAST);
	assert_int_equal(set_engine(CHAIN_POW, 9), REFUSAL_ENGINE);
	assert_int_equal(set_time(f->now), REFUSAL_NO_JUMP);
}

/* unit_policy tests the rest. */
TEST(policies)
{
	struct flight_plan flight = plan_flight(MINUTE);
	const struct id *id = &flight.departure;
	refuse_policies();
	assert_int_equal(
		amend(ALICE, id, 1, "a", flight.leaves, flight.leaves + 1000),
		REFUSAL_PORT_RULE);
	assert_int_equal(extend(ALICE, id, flight.leaves + 6 * MINUTE),
		REFUSAL_PORT_RULE);
	assert_int_equal(reserve_soon(ALICE, "east"), REFUSAL_PORT_RULE);
	assert_int_equal(set_rule(TOWER, "east", "1", "wind > 5"), 0);
	next_block(MINUTE);
	assert_int_equal(request_clearance(ALICE, id, 1), 0);
	assert_int_equal(
		clear(TOWER, id, MOVEMENT_DEPARTURE), REFUSAL_PORT_RULE);
}

/* An aircraft has as many reservations as it may, and is in the air without a
 * landing. */
TEST(a_full_aircraft)
{
	struct state_limits limits = state_limits_small;
	time_ms at = f->now + 24 * HOUR;
	struct id named;

	limits.reservations_max = limits.group_max = 2 * AIRCRAFT_LIVE_MAX;
	f->genesis->parties[0].quota = limits.reservations_max;
	ledger_restart(&limits);
	struct op_reserve op = reserve_op("east", "a", f->now, f->now + MINUTE);
	op.aircraft = view_text("X1");
	op.movement = MOVEMENT_DEPARTURE;
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id departure = granted_id();
	leave_cleared(TOWER, "east", "a", &departure);

	for (int i = 0; i <= AIRCRAFT_LIVE_MAX; i++, at += MINUTE) {
		op.start = (uint64_t)at;
		op.end = op.start + 1000;
		if (i == AIRCRAFT_LIVE_MAX)
			named = granted_id();
		next_block(1);
		assert_int_equal(reserve_as(ALICE, &op),
			i < AIRCRAFT_LIVE_MAX ? 0 : REFUSAL_FULL);
	}
	assert_int_equal(reserve(ALICE, "west", "b", at, at + 1000), 0);
	struct id unnamed = granted_id();
	assert_int_equal(join(ALICE, &named, &unnamed), REFUSAL_FULL);
	assert_int_equal(reassign(ALICE, &unnamed, 1, "X1"),
		test_protocol() < 3 ? REFUSAL_MALFORMED : REFUSAL_FULL);
	assert_int_equal(request_naming(ALICE, &unnamed, "X1"), REFUSAL_FULL);

	op.start = (uint64_t)(f->now + 10 * MINUTE);
	op.end = op.start + 1000;
	op.movement = MOVEMENT_ARRIVAL;
	assert_int_equal(reserve_as(ALICE, &op), 0);
	assert_int_equal(amend(ALICE, &named, 1, "c", at, at + 1000), 0);
}

/* Return how many refusal codes the schema declares for an operation. */
static size_t count_declared(uint64_t kind)
{
	const char *at = schema_of_op((uint8_t)kind)->refusals;
	size_t words = 3; /* `role`, `device_role` and `malformed` */

	for (; *at != '\0'; at++)
		words += at[0] == ' ' && at[1] > ' ';
	return words;
}

/* True if the protocol version under test has this refusal of an operation. */
static bool is_in_force(uint64_t kind, int code)
{
	if (kind == OP_JOIN && code == REFUSAL_PAD_CLOSED)
		return test_protocol() >= 2;
	if (kind == OP_SET_PARTY && code == REFUSAL_TOO_FEW_KEYS)
		return test_protocol() >= 3;
	if (code == REFUSAL_DEVICE_ROLE)
		return false; /* unit_devices tries each operation and role */
	return op_is_in_version(op_find(kind), test_protocol()) &&
	       code <= last_refusal();
}

/* The codes that occurred are exactly the declared ones. */
TEST_LAST(table)
{
	size_t pairs = 0;

	for (uint64_t kind = OP_RESERVE; kind <= OP_LAST; kind++) {
		const char *name = op_find(kind)->name;
		size_t found = 0;

		for (int code = 1; code <= REFUSAL_LAST; code++) {
			bool declared = code_is_declared(kind, (uint64_t)code);

			if (code == REFUSAL_ROLLED_BACK)
				continue;
			if (declared && !refused_with[kind][code] &&
				is_in_force(kind, code))
				fail_msg(
					"no test has %s refused: %s; add it to "
					"tests/unit/contract/ops/%s.c",
					name, refusal_name((enum refusal)code),
					name);
			if (!declared && refused_with[kind][code])
				fail_msg("%s says %s, which its rule in "
					 "schemas/contract.cddl does not have",
					name, refusal_name((enum refusal)code));
			found += declared;
		}
		if (found != count_declared(kind))
			fail_msg("%s declares a refusal that does not exist:%s",
				name, schema_of_op((uint8_t)kind)->refusals);
		pairs += found;
	}
	print_message("%zu pairs of operation and code\n", pairs);
}
