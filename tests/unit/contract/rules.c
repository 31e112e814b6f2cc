/* tests/unit/contract/rules.c -- the contract's rules for holds, waiting lists,
 * tiers, closures, emergencies, diversions, and the registry. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/ledger_ops.h"

#include "contract/state/port.h"

AROUND_EACH(ledger_open, ledger_close);

TEST(hold)
{
	ledger_restart_hold(MINUTE, 5 * MINUTE);
	struct flight_plan flight = plan_flight(HOUR);
	struct id none = {{9}};

	/* A reservation expires if it is not confirmed within the port's hold
	 * time. For a flight, the longer hold time of its two ports applies. */
	assert_int_equal(grant_detail().state, RESERVATION_HELD);
	assert_int_equal(grant_detail().until, f->now + 5 * MINUTE);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_HELD);
	assert_int_equal(confirm(ALICE, &none, 1), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(confirm(BOB, &flight.departure, 1), REFUSAL_NOT_OWNER);
	assert_int_equal(confirm(ALICE, &flight.departure, 2), REFUSAL_VERSION);
	next_block(5 * MINUTE - 1);
	assert_int_equal(confirm(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);
	assert_int_equal(confirm(ALICE, &flight.departure, 2), REFUSAL_STATE);
	next_block(HOUR / 2);
	assert_int_equal(state_live_count(f->memory.state), 2);

	flight = plan_flight(2 * HOUR);
	next_block(5 * MINUTE);
	assert_int_equal(state_of(&flight.departure), RESERVATION_NONE);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_NONE);
	for (int i = 0; i < 2; i++)
		assert_int_equal(
			f->transitions->items[i].to, RESERVATION_EXPIRED);
}

/* An expired hold cannot be confirmed, even if no block has removed it. */
TEST(hold_backlog)
{
	ledger_restart_hold(MINUTE, 0);
	assert_int_equal(
		reserve(ALICE, "east", "a", f->now + HOUR, f->now + 2 * HOUR),
		0);
	struct id id = granted_id();
	f->memory.state->time =
		f->now + MINUTE; /* time passes without blocks */
	f->now = f->memory.state->time;
	assert_int_equal(confirm(ALICE, &id, 1), REFUSAL_EXPIRED);
}

TEST(no_show)
{
	port_ranked(f->memory.state, 0)->no_show = MINUTE; /* port "east" */
	assert_int_equal(
		reserve(ALICE, "east", "a", f->now + HOUR, f->now + 2 * HOUR),
		0);
	struct id id = granted_id();
	next_block(HOUR + MINUTE - 1);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	next_block(1);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_NO_SHOW);
}

TEST(waiting)
{
	time_ms at = f->now + HOUR;
	struct id waits[3];
	struct record_party party;

	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	struct id first = granted_id();
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(CAROL)->key, 2), 0);

	assert_int_equal(reserve_wait(BOB, "east", "b", at, at + MINUTE), 0);
	waits[0] = granted_id();
	assert_int_equal(grant_detail().state, RESERVATION_WAITLISTED);
	assert_int_equal(reserve_wait(ALICE, "east", "a", at, at + MINUTE), 0);
	waits[1] = granted_id();

	/* A waiting reservation has no slot, but counts for the quota. */
	next_block(30 * MINUTE);
	assert_int_equal(
		request_clearance(ALICE, &waits[0], 1), REFUSAL_NOT_OWNER);
	assert_int_equal(state_live_count(f->memory.state), 1);
	assert_true(state_party(f->memory.state, &keys_of(BOB)->key, &party));
	assert_int_equal(party.live, 1);

	add_cancel(new_tx(ALICE, TX_MODE_ALL), &first);
	f->transitions->count = 0;
	assert_int_equal(submit_op(), 0);
	/* The first waiting reservation gets the slot in the same block. */
	assert_int_equal(f->transitions->count, 2);
	assert_int_equal(f->transitions->items[1].from, RESERVATION_WAITLISTED);
	assert_int_equal(f->transitions->items[1].cause, 0);
	assert_int_equal(state_of(&waits[0]), RESERVATION_CONFIRMED);
	assert_int_equal(state_of(&waits[1]), RESERVATION_WAITLISTED);

	/* A cancellation that is rolled back gives its slot to nobody. */
	add_cancel(new_tx(BOB, TX_MODE_ALL), &waits[0]);
	add_cancel(&f->builder, &first);
	assert_int_equal(submit_op(), REFUSAL_ROLLED_BACK);
	assert_int_equal(state_of(&waits[0]), RESERVATION_CONFIRMED);

	/* A reservation that still waits when its slot begins expires. */
	next_block(at - f->now);
	assert_int_equal(state_of(&waits[1]), RESERVATION_NONE);
	assert_int_equal(f->transitions->items[0].to, RESERVATION_EXPIRED);

	/* The owner may cancel a reservation on the waiting list. */
	assert_int_equal(
		reserve(ALICE, "east", "c", at + HOUR, at + 2 * HOUR), 0);
	assert_int_equal(
		reserve_wait(BOB, "east", "c", at + HOUR, at + 2 * HOUR), 0);
	waits[2] = granted_id();
	assert_int_equal(cancel(BOB, &waits[2]), 0);
	assert_true(state_party(f->memory.state, &keys_of(BOB)->key, &party));
	assert_int_equal(party.live, 1);

	/* A flight's pair of reservations cannot join the waiting list. */
	new_flight_tx(TX_MODE_ALL, at + HOUR, at + 2 * HOUR, "X1");
	assert_int_equal(submit_op(), 0);
	struct op_reserve op =
		reserve_op("east", "a", at + HOUR, at + 2 * HOUR);
	op.wait = 1;
	op.pair = 1;
	op.movement = MOVEMENT_DEPARTURE;
	assert_int_equal(reserve_as(BOB, &op), REFUSAL_SLOT_TAKEN);
}

TEST(tiers)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(
		grant_tier(ALICE, &keys_of(BOB)->key, 1), REFUSAL_ROLE);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 2), 0);

	/* Three reservations are in the way: one with a free alternate pad, one
	 * without an alternate, and half of a flight. */
	struct op_reserve op = reserve_op("east", "a", at, at + 10 * MINUTE);
	op.alternate_port = view_text("east");
	op.alternate_pad = view_text("c");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id moved = granted_id();

	assert_int_equal(
		reserve(CAROL, "east", "b", at + 10 * MINUTE, at + 20 * MINUTE),
		0);
	struct id ended = granted_id();
	struct flight_plan flight = plan_flight(HOUR + 20 * MINUTE);

	f->transitions->count = 0;
	assert_int_equal(reserve_tier(BOB, "east", "a", at, at + HOUR, 2), 0);
	assert_int_equal(grant_detail().displaced, 3);
	assert_int_equal(state_of(&moved), RESERVATION_CONFIRMED);

	struct record_reservation record;
	assert_true(state_reservation(f->memory.state, &moved, &record));
	assert_true(view_equal(record.pad, view_text("c")));
	assert_int_equal(record.start, at);
	assert_int_equal(record.alternate_port.size, 0);
	assert_int_equal(state_of(&ended), RESERVATION_NONE);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_NONE);
	assert_int_equal(f->transitions->items[1].to, RESERVATION_PREEMPTED);

	/* No priority tier displaces a flight that is in the air. */
	ledger_restart(&state_limits_small);
	flight = take_off();
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 2), 0);
	assert_int_equal(reserve_tier(BOB, "west", "b", flight.lands,
				 flight.lands + MINUTE, 2),
		REFUSAL_PRIORITY);
}

/* A reservation loses its pad to a higher tier. Then it ends, because its
 * alternate pad shares the approach with the lost pad. */
TEST(alternate_taken)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1), 0);
	struct op_reserve op = reserve_op("east", "a", at, at + HOUR);
	op.alternate_port = view_text("east");
	op.alternate_pad = view_text("b");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	assert_int_equal(reserve_tier(BOB, "east", "a", at, at + HOUR, 1), 0);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
	op.alternate_pad = view_text("z");
	assert_int_equal(reserve_as(ALICE, &op), REFUSAL_UNKNOWN_PAD);
	op.alternate_pad = view_text("");
	assert_int_equal(reserve_as(ALICE, &op), REFUSAL_MALFORMED);
}

TEST(closures)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(
		close_pad(ALICE, "east", "a", 0, 0, "ice"), REFUSAL_ROLE);
	assert_int_equal(close_pad(WEST_TOWER, "east", "a", 0, 0, "ice"),
		REFUSAL_NOT_CONTROLLER);
	assert_int_equal(
		close_pad(TOWER, "east", "z", 0, 0, ""), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(
		close_pad(TOWER, "east", "a", 0, 0, ""), REFUSAL_NOTICE);
	assert_int_equal(close_pad(TOWER, "east", "a", f->now + 10 * MINUTE - 1,
				 0, "ice"),
		REFUSAL_NOTICE);
	assert_int_equal(
		close_pad(TOWER, "east", "a", at, at, ""), REFUSAL_BAD_WINDOW);

	struct flight_plan flight = plan_flight(HOUR);
	assert_int_equal(
		reserve(BOB, "east", "b", at + 30 * MINUTE, at + 40 * MINUTE),
		0);
	struct id other = granted_id();

	assert_int_equal(
		close_pad(TOWER, "east", "a", at + MINUTE, at + HOUR, ""), 0);
	assert_int_equal(closure_detail().ended, 2);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_NONE);
	assert_int_equal(state_of(&other), RESERVATION_CONFIRMED);
	assert_int_equal(pad_at("east", 0).closures[0].from, at + MINUTE);
	assert_int_equal(reserve(BOB, "east", "a", at, at + MINUTE + 1),
		REFUSAL_PAD_CLOSED);
	assert_int_equal(reserve(BOB, "east", "a", at, at + MINUTE), 0);
	assert_int_equal(
		reserve(BOB, "east", "a", at + HOUR, at + 2 * HOUR), 0);

	next_block(HOUR + 2 * MINUTE);
	assert_int_equal(close_pad(TOWER, "east", "a", at + 2 * HOUR, 0, ""),
		ledger_is_v2() ? REFUSAL_PAD_CLOSED : 0);
	if (!ledger_is_v2())
		assert_int_equal(end_plan(TOWER, "east", "a"), 0);

	assert_int_equal(
		open_pad(WEST_TOWER, "east", "a"), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(open_pad(TOWER, "east", "z"), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(end_plan(TOWER, "east", "a"), 0);
	assert_int_equal(pad_at("east", 0).closures_count, 0);
	/* This pad was closed in the genesis. */
	assert_int_equal(open_pad(WEST_TOWER, "west", "a"), 0);
	assert_int_equal(reserve(BOB, "west", "a", f->now, f->now + MINUTE), 0);
}

/* An immediate closure also applies to a cleared aircraft and to one in the
 * air. */
TEST(closed_in_flight)
{
	struct flight_plan flight = take_off();

	assert_int_equal(close_pad(WEST_TOWER, "west", "b", 0, 0, "fire"), 0);
	assert_int_equal(closure_detail().diverted, ledger_is_v2());
	assert_int_equal(state_of(&flight.arrival), state_without_a_place());
	/* The aircraft gets another pad that is free. */
	assert_int_equal(go_around(ALICE, &flight.arrival, "east", "c",
				 f->now + MINUTE, f->now + 10 * MINUTE),
		0);
	assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);
	next_block(MINUTE);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(clear(TOWER, &flight.arrival, 2), 0);
	assert_int_equal(close_pad(TOWER, "east", "c", 0, 0, "ice"), 0);
	assert_int_equal(closure_detail().diverted, ledger_is_v2());
	assert_int_equal(state_of(&flight.arrival), state_without_a_place());
	assert_int_equal(landed(TOWER, "east", "c", &flight.arrival, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 1);

	/* An aircraft that is cleared to land keeps a place to land, although
	 * no take-off was reported. */
	ledger_restart(&state_limits_small);
	struct op_reserve op =
		reserve_op("east", "c", f->now, f->now + 10 * MINUTE);
	struct record_reservation record;
	op.movement = MOVEMENT_ARRIVAL;
	op.aircraft = view_text("X2");
	op.alternate_port = view_text("west");
	op.alternate_pad = view_text("b");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(close_pad(TOWER, "east", "c", 0, 0, "ice"), 0);
	assert_true(state_reservation(f->memory.state, &id, &record));
	assert_int_equal(record.state, RESERVATION_CONFIRMED);
	assert_int_equal(record.flags, RECORD_AIRBORNE);

	/* The clearance of a departure is revoked. The flight ends when the
	 * aircraft is found on the pad. */
	ledger_restart(&state_limits_small);
	flight = plan_flight(HOUR);
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(clear(TOWER, &flight.departure, 1), 0);
	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(closure_detail().ended, 0);
	stay(&flight);
	assert_int_equal(state_live_count(f->memory.state), 0);

	/* Also in a block that has used up its effort. */
	ledger_restart(&state_limits_small);
	flight = begin_flight();
	f->memory.state->effort = UINT32_MAX;
	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);

	/* The landing's pad is closed when the departure is cleared already.
	 * The aircraft may be on its way, so it keeps a slot. */
	ledger_restart(&state_limits_small);
	flight = plan_flight(HOUR);
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(clear(TOWER, &flight.departure, 1), 0);
	assert_int_equal(close_pad(WEST_TOWER, "west", "b", 0, 0, "ice"), 0);
	assert_int_equal(state_of(&flight.arrival), state_without_a_place());
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	next_block(HOUR);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONTINGENT);
}

TEST(go_around)
{
	struct flight_plan flight = plan_flight(HOUR);
	struct id none = {{9}};
	const struct id *id = &flight.arrival;

	assert_int_equal(go_around(ALICE, &none, NULL, NULL, 0, 0),
		REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(go_around(ALICE, id, NULL, NULL, 0, 0), REFUSAL_STATE);
	ledger_restart(&state_limits_small);
	flight = take_off();
	assert_int_equal(
		go_around(BOB, id, NULL, NULL, 0, 0), REFUSAL_NOT_OWNER);
	assert_int_equal(go_around(TOWER, id, NULL, NULL, 0, 0),
		ledger_is_v2() ? REFUSAL_NOT_CONTROLLER : REFUSAL_ROLE);
	assert_int_equal(
		reserve(BOB, "east", "c", f->now, f->now + 5 * MINUTE), 0);
	/* The requested pad is not free, so the aircraft keeps its old slot. */
	assert_int_equal(go_around(port_or_alice(WEST_TOWER), id, "east", "c",
				 f->now + MINUTE, f->now + 2 * MINUTE),
		0);
	assert_int_equal(grant_detail().state, state_without_a_place());
	/* A go-around gets a pad of another port for minutes only. */
	time_ms at = f->now + 10 * MINUTE;
	assert_int_equal(go_around(port_or_alice(WEST_TOWER), id, "east", "c",
				 at, at + 15 * MINUTE + 1),
		0);
	assert_int_equal(grant_detail().state, state_without_a_place());
	assert_int_equal(go_around(port_or_alice(WEST_TOWER), id, "east", "c",
				 at, at + 15 * MINUTE),
		0);
	assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);
	struct record_reservation record;
	assert_true(state_reservation(f->memory.state, id, &record));
	assert_true(view_equal(record.port, view_text("east")));
	assert_int_equal(record.flags,
		RECORD_AIRBORNE |
			from_version_3(RECORD_SEEN | RECORD_WENT_AROUND));
}

TEST(alternate)
{
	time_ms at = f->now + HOUR;

	struct op_reserve op = reserve_op("west", "b", at, at + 10 * MINUTE);
	op.aircraft = view_text("X1");
	op.movement = MOVEMENT_ARRIVAL;
	op.alternate_port = view_text("north");
	op.alternate_pad = view_text("a");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	next_block(HOUR + MINUTE);
	assert_int_equal(
		go_around(ALICE, &id, NULL, NULL, 0, 0), REFUSAL_STATE);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &id, 2), 0);
	assert_int_equal(go_around(ALICE, &id, NULL, NULL, 0, 0), 0);
	assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);
	assert_true(view_equal(grant_detail().port, view_text("north")));
	assert_int_equal(go_around(ALICE, &id, NULL, NULL, 0, 0), 0);
	assert_int_equal(grant_detail().state, state_without_a_place());
}

static struct keypair numbered_pair(uint8_t number)
{
	struct keypair pair;
	uint8_t seed[32] = {77, number};

	keypair_from_seed(&pair, seed);
	return pair;
}

TEST(parties)
{
	struct keypair other = numbered_pair(0);
	const struct key *unknown = &keys_of(UNKNOWN_KEY)->key;

	assert_int_equal(
		register_party(AUTHORITY, unknown, "someone", ROLE_OPERATOR),
		0);
	assert_int_equal(
		reserve(UNKNOWN_KEY, "east", "a", f->now, f->now + HOUR), 0);
	assert_int_equal(
		register_party(AUTHORITY, unknown, "someone", ROLE_OBSERVER),
		REFUSAL_EXISTS);
	assert_int_equal(
		register_party(AUTHORITY, &other.key, "x",
			test_protocol() < 3 ? ROLE_AUTHORITY : ROLE_NODE),
		REFUSAL_MALFORMED);
	assert_int_equal(
		register_party(AUTHORITY, &other.key, "x y", ROLE_OPERATOR),
		REFUSAL_MALFORMED);
	assert_int_equal(
		set_party(AUTHORITY, &other.key, 1, 1), REFUSAL_UNKNOWN_PARTY);
	assert_int_equal(set_party(AUTHORITY, &keys_of(AUTHORITY)->key, 1, 0),
		test_protocol() < 3 ? REFUSAL_ROLE : REFUSAL_TOO_FEW_KEYS);
	assert_int_equal(set_party(AUTHORITY, unknown, 1, 1), 0);
	assert_int_equal(
		reserve(UNKNOWN_KEY, "east", "c", f->now, f->now + HOUR),
		REFUSAL_QUOTA);
	assert_int_equal(set_party(AUTHORITY, unknown, 9, 0), 0);
	add_reservation(new_tx(UNKNOWN_KEY, TX_MODE_ALL), "east");
	assert_int_equal(submit(), REFUSAL_SUSPENDED);
}

/* A suspended party can neither reserve nor clear, but its reports of
 * movements and its diversions are still accepted. */
TEST(down_in_flight)
{
	struct flight_plan flight = take_off();
	const struct id *id = &flight.arrival;

	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 9, 0), 0);
	assert_int_equal(
		set_party(AUTHORITY, &keys_of(WEST_TOWER)->key, 0, 0), 0);
	add_cancel(new_tx(ALICE, TX_MODE_ALL), id);
	assert_int_equal(submit(), REFUSAL_SUSPENDED);
	/* A suspended party may go around only in a transaction without other
	 * operations. */
	struct op_go_around op = go_around_op(id, NULL, NULL, 0, 0);
	add_go_around_op(new_tx(ALICE, TX_MODE_EACH), &op);
	add_reservation(&f->builder, "east");
	assert_int_equal(submit(), REFUSAL_SUSPENDED);
	assert_int_equal(state_of(id), RESERVATION_CONFIRMED);
	assert_int_equal(go_around(ALICE, id, NULL, NULL, 0, 0), 0);
	assert_int_equal(state_of(id), state_without_a_place());
	if (!ledger_is_v2()) {
		assert_int_equal(emergency(ALICE, id, NULL, NULL), 0);
		assert_int_equal(clear(WEST_TOWER, id, MOVEMENT_ARRIVAL), 0);
	}
	assert_int_equal(landed(WEST_TOWER, "west", "b", id, "X1"), 0);
	next_block(2 * HOUR);
	assert_int_equal(state_of(id), RESERVATION_CONTINGENT);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(state_of(id), RESERVATION_NONE);
	assert_int_equal(departed(WEST_TOWER, "west", "b", NULL, "X9"), 0);
	assert_int_equal(pad_at("west", 1).blocked, 1);
}

static uint64_t register_port(const struct op_register_port *op)
{
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_register_port, op);
	return submit_op();
}

/* Check that a snapshot of the state can be loaded. */
static void assert_loads(void)
{
	struct state_memory copy;
	size_t index;

	ledger_copy(&copy);
	assert_true(state_port_find(copy.state, view_text("Central"), &index));
	assert_int_equal(index, 0);
	state_memory_close(&copy);
}

TEST(ports)
{
	struct keypair tower = numbered_pair(1);
	struct op_register_port op = {
		.name = view_text("Central"),
		.controller = tower.key,
		.duration = (uint64_t)MINUTE,
		.pads_count = 2,
		.pads = {{view_text("A"), view_text("g")},
			{view_text("A"), view_text("g")}},
	};

	struct hash before = state_root(f->memory.state);
	arena_mark mark = arena_now(&f->memory.arena);
	assert_int_equal(register_port(&op), REFUSAL_MALFORMED);
	op.pads[1].name = view_text("B");
	assert_int_equal(register_port(&op), REFUSAL_UNKNOWN_PARTY);
	assert_int_equal(register_party(AUTHORITY, &tower.key, "central_tower",
				 ROLE_CONTROLLER),
		0);
	assert_int_equal(register_port(&op), 0);
	assert_int_equal(
		reserve(ALICE, "Central", "B", f->now, f->now + HOUR), 0);
	assert_int_equal(reserve(ALICE, "east", "a", f->now, f->now + HOUR), 0);
	op.name = view_text("other");
	assert_int_equal(register_port(&op), REFUSAL_EXISTS);
	op.controller = keys_of(ALICE)->key;
	assert_int_equal(register_port(&op), REFUSAL_NOT_CONTROLLER);
	assert_loads();
	/* A rollback also removes registered ports and parties. */
	arena_rollback(&f->memory.arena, mark);
	struct hash root = state_root(f->memory.state);
	assert_true(hash_equal(&root, &before));
}

/* A reservation's details may be encrypted for a few readers. The ledger has
 * only their hash, and a refusal does not name the operator. */
TEST(encrypted_details)
{
	struct op_reserve op =
		reserve_op("east", "a", f->now + HOUR, f->now + 2 * HOUR);
	struct detail_slot_taken taken;
	struct record_reservation record;
	uint8_t commitment[32] = {1, 2, 3};

	op.commitment = view_of(commitment, 31);
	assert_int_equal(reserve_as(ALICE, &op), REFUSAL_MALFORMED);
	/* Encrypted details without a hash are refused, because nobody could
	 * verify them later. */
	op.commitment = view_of(NULL, 0);
	op.sealed = view_text("for those who may know");
	assert_int_equal(reserve_as(ALICE, &op), REFUSAL_MALFORMED);
	op.commitment = view_of(commitment, 32);
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	assert_true(state_reservation(f->memory.state, &id, &record));
	assert_true(view_equal(record.commitment, op.commitment));
	for (int i = 0; i < 2; i++) {
		const char *pad = i == 0 ? "a" : "c";

		assert_int_equal(reserve(BOB, "east", pad, f->now + HOUR,
					 f->now + 2 * HOUR),
			i == 0 ? REFUSAL_SLOT_TAKEN : REFUSAL_GRANTED);
		assert_int_equal(reserve(CAROL, "east", pad, f->now + HOUR,
					 f->now + 2 * HOUR),
			REFUSAL_SLOT_TAKEN);
		assert_int_equal(detail_slot_taken_decode(&taken,
					 f->result.receipt.ops[0].details),
			ERR_OK);
		assert_true(view_equal(taken.conflicts[0].operator_name,
			view_text(i == 0 ? "" : "bob")));
		assert_int_equal(
			taken.conflicts[0].state, RESERVATION_CONFIRMED);
	}
}
