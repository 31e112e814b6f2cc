/* tests/unit/contract/invariants.c -- contract/invariants.h detects each state
 * and block that must never occur. The tests break each rule by changing the
 * state directly, without the contract's operations. contract/invariants.h
 * lists the rules with their numbers. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/policy_ops.h"

#include "contract/booking/reservation.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/invariants.h"
#include "contract/state/aircraft.h"
#include "contract/state/name.h"
#include "contract/state/party.h"
#include "contract/state/policy_layout.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "unit/fixtures/chain_fixture.h"

AROUND_EACH(ledger_open, ledger_close);

static int violated_state_rule(void)
{
	struct violation found = {.rule = 0};
	bool bad = violation_in_state(f->memory.state, &found);

	assert_int_equal(bad, found.rule != 0);
	if (bad)
		assert_non_null(invariant_text(found.rule));
	return found.rule;
}

static struct reservation *reservation_of(const struct id *id)
{
	return reservation_at(
		f->memory.state, reservation_find(f->memory.state, id));
}

TEST(clean)
{
	struct flight_plan flight = take_off();

	assert_int_equal(violated_state_rule(), 0);
	assert_int_equal(emergency(ALICE, &flight.arrival, "east", "c"), 0);
	assert_int_equal(violated_state_rule(), 0);
	assert_null(invariant_text(16));
}

TEST(prices)
{
	assert_int_equal(set_price(TOWER, "east", "a", "1"), 0);
	assert_int_equal(set_price(TOWER, "east", "b", "2"), 0);
	assert_int_equal(violated_state_rule(), 0);

	uint32_t port;
	assert_true(port_find(f->memory.state, view_text("east"), &port));
	struct policy *policy = f->memory.state->ports[port].policy;
	struct port_clause *second =
		policy_slot(policy, policy->lists[EXPRESSION_PRICE].slots[1]);
	name_set(&second->currency, view_text("EUR"));
	assert_int_equal(violated_state_rule(), 20);

	name_set(&second->currency, view_text("JPY"));
	name_set(&second->name, view_text("a"));
	assert_int_equal(violated_state_rule(), 20);
}

TEST(positions)
{
	uint32_t east;

	assert_true(port_find(f->memory.state, view_text("east"), &east));
	struct pad_position *at =
		&f->memory.state->ports[east].pads[1].position;
	at->is_known = true;
	assert_int_equal(violated_state_rule(), 28);

	at->is_known = false;
	assert_int_equal(set_location(TOWER, "east", 0, 0), 0);
	at->is_known = true;
	assert_int_equal(violated_state_rule(), test_protocol() < 3 ? 28 : 0);
	at->latitude = 36000;
	assert_int_equal(violated_state_rule(), 28);
}

TEST(group)
{
	time_ms from = f->now + HOUR;
	struct id ids[2];

	for (int i = 0; i < 2; i++) {
		assert_int_equal(
			reserve(ALICE, "east", i == 0 ? "a" : "b",
				from + i * MINUTE, from + (i + 1) * MINUTE),
			0);
		ids[i] = granted_id();
	}
	reservation_of(&ids[0])->end++;
	assert_int_equal(violated_state_rule(), 2);
	reservation_of(&ids[0])->state = RESERVATION_CONTINGENT;
	assert_int_equal(violated_state_rule(), 0);
	reservation_of(&ids[0])->end--;
	for (int i = 0; i < 2; i++) {
		reservation_of(&ids[i])->state = RESERVATION_CLEARED;
		reservation_of(&ids[i])->until = f->now + MINUTE;
	}
	assert_int_equal(violated_state_rule(), 1);
	reservation_of(&ids[1])->until = f->now;
	assert_int_equal(violated_state_rule(), 0);
	reservation_of(&ids[1])->state = RESERVATION_OCCUPIED;
	assert_int_equal(violated_state_rule(), 11);
	reservation_of(&ids[1])->state = RESERVATION_CANCELLED;
	assert_int_equal(violated_state_rule(), 12);
}

TEST(flight)
{
	struct flight_plan flight = plan_flight(HOUR);
	struct cause cause = {.transitions = NULL};
	arena_mark mark = arena_now(&f->memory.arena);

	reservation_end(f->memory.state,
		reservation_find(f->memory.state, &flight.arrival),
		RESERVATION_CANCELLED, &cause);
	assert_int_equal(violated_state_rule(), 7);
	arena_rollback(&f->memory.arena, mark);
	reservation_end(f->memory.state,
		reservation_find(f->memory.state, &flight.departure),
		RESERVATION_CANCELLED, &cause);
	assert_int_equal(violated_state_rule(), 7);
	reservation_of(&flight.arrival)->flags = FLAG_AIRBORNE;
	assert_int_equal(violated_state_rule(), 0);
	reservation_of(&flight.arrival)->state = RESERVATION_HELD;
	assert_int_equal(violated_state_rule(), 8);
}

TEST(closure)
{
	begin_flight();
	assert_int_equal(violated_state_rule(), 0);
	port_ranked(f->memory.state, 0)->pads[0].closures[0].from = f->now;
	port_ranked(f->memory.state, 0)->pads[0].closures[0].until =
		f->now + HOUR;
	assert_int_equal(violated_state_rule(), 9);
}

TEST(no_go_around_explains_an_overlap_that_is_an_hour_ahead)
{
	struct flight_plan flight = plan_flight(HOUR);

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "c",
		flight.leaves + 30 * MINUTE, flight.leaves + HOUR, "X1", 0,
		MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);

	struct id id = granted_id();
	reservation_of(&id)->start = flight.leaves;
	reservation_of(&id)->version++;
	assert_int_equal(violated_state_rule(), 14);
}

TEST(aircraft_and_quota)
{
	struct flight_plan flight = plan_flight(HOUR);
	uint32_t alice =
		table_find(&f->memory.state->parties, &keys_of(ALICE)->key);

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "c",
		flight.leaves + 30 * MINUTE, flight.leaves + HOUR, "X1", 0, 0);
	assert_int_equal(submit_op(), 0);
	struct id id = granted_id();
	assert_int_equal(violated_state_rule(), 0);
	reservation_of(&id)->start = flight.leaves;
	assert_int_equal(violated_state_rule(), 14);
	reservation_of(&id)->start = flight.leaves + 30 * MINUTE;
	state_party_at(f->memory.state, alice)->live--;
	assert_int_equal(violated_state_rule(), 17);
}

/* ---- valid blocks that a test then corrupts ---- */

struct stage {
	struct genesis *genesis;
	struct chain_fixture fixture;
	struct recent_events watch;
	struct tx_builder builder;
	struct block_ref block;
	uint64_t number;
	time_ms now;
};

static struct stage *stage_open_with(uint8_t protocol_version)
{
	struct stage *s = calloc(1, sizeof(*s));

	assert_non_null(s);
	s->genesis = genesis_new();
	s->genesis->protocol_version = protocol_version;
	s->genesis->parties[0].tier = 1;
	chain_fixture_open(&s->fixture, s->genesis, &state_limits_small);
	s->now = T0;
	return s;
}

static struct stage *stage_open(void)
{
	return stage_open_with(test_protocol());
}

static void stage_close(struct stage *s)
{
	chain_fixture_close(&s->fixture);
	free(s->genesis);
	free(s);
}

static struct tx_builder *stage_write(struct stage *s, enum who who)
{
	start_tx(&s->builder, who, ++s->number, s->now + 2 * MINUTE,
		TX_MODE_ALL);
	return &s->builder;
}

/* Make a new block with the transaction that the test has written. */
static void stage_block(struct stage *s, enum who who)
{
	struct id id = s->builder.tx.id;
	struct key key = keys_of(who)->key;

	assert_int_equal(
		pool_put(&s->fixture, &s->builder, who, s->genesis), ERR_OK);
	s->now += 1000;
	s->block = build(&s->fixture, s->now, false);
	mempool_remove(s->fixture.pool, &key, &id);

	struct block body;
	struct receipt receipt;
	assert_int_equal(block_decode(&body, s->block.bytes), ERR_OK);
	assert_int_equal(
		receipt_decode(&receipt, body.receipts[body.txs_count - 1]),
		ERR_OK);
	assert_int_equal(receipt.ops[0].code, REFUSAL_GRANTED);
}

static int violated_rule(struct stage *s)
{
	struct recent_events *watch = malloc(sizeof(*watch));
	struct violation found = {.rule = 0};

	assert_non_null(watch);
	*watch = s->watch;
	bool bad = violation_in_block(watch, s->fixture.memory.state, &s->block,
		s->fixture.transitions, &found);
	assert_int_equal(bad, found.rule != 0);
	free(watch);
	return found.rule;
}

/* Check that the unchanged block is valid, and record its events in `watch`. */
static void accept_block(struct stage *s)
{
	struct violation found = {0};

	assert_false(violation_in_block(&s->watch, s->fixture.memory.state,
		&s->block, s->fixture.transitions, &found));
	assert_int_equal(
		violated_rule(s), 13); /* a repeated block breaks rule 13 */
}

static struct party *stage_party(struct stage *s, enum who who)
{
	struct state *state = s->fixture.memory.state;

	return state_party_at(
		state, table_find(&state->parties, &keys_of(who)->key));
}

/* Set a variable to a wrong value, expect a violation of `rule`, and restore
 * the variable. */
#define EXPECT_RULE(s, variable, value, rule)                                  \
	do {                                                                   \
		__typeof__(variable) was = (variable);                         \
		(variable) = (value);                                          \
		assert_int_equal(violated_rule(s), rule);                      \
		(variable) = was;                                              \
	} while (0)

static void plant_reserved(struct stage *s)
{
	struct transition *transition = &s->fixture.transitions->items[0];
	struct state *state = s->fixture.memory.state;
	uint32_t east;

	assert_true(port_find(state, view_text("east"), &east));
	struct pad *pad = &state->ports[east].pads[0];
	EXPECT_RULE(s, pad->open, false, 9);
	EXPECT_RULE(s, stage_party(s, ALICE)->tier, 0, 10);
	EXPECT_RULE(s, stage_party(s, ALICE)->live, 1000, 17);
	EXPECT_RULE(s, stage_party(s, ALICE)->role, ROLE_OBSERVER, 12);
	uint32_t bob = table_find(&state->parties, &keys_of(BOB)->key);
	aircraft_register(state, view_text("X1"), bob);
	assert_int_equal(violated_rule(s), 19);
	aircraft_register(state, view_text("X1"), TABLE_NONE);
	EXPECT_RULE(s, transition->to, RESERVATION_OCCUPIED, 12);
	EXPECT_RULE(s, transition->record.state, RESERVATION_HELD, 12);
	EXPECT_RULE(s, s->block.header.time, s->block.header.time + 1, 13);
}

static void plant_cleared(
	struct stage *s, const struct id *departure, const struct id *arrival)
{
	struct state *state = s->fixture.memory.state;
	struct reservation *landing =
		reservation_at(state, reservation_find(state, arrival));
	char text[2 * (NAME_BYTES_MAX + 1)] = "X1";
	uint64_t key;

	EXPECT_RULE(s, landing->state, RESERVATION_HELD, 6);
	/* A transition that was not stored may have changed the landing. */
	s->fixture.transitions->lost = 1;
	EXPECT_RULE(s, landing->state, RESERVATION_CONTINGENT, 0);
	s->fixture.transitions->lost = 0;

	state->time += 5001; /* the pad's measurement is now older than 5 s */
	EXPECT_RULE(s, s->block.header.time, (uint64_t)state->time, 3);
	state->time -= 5001;
	for (size_t i = 0; i < RECENT_EVENTS_MAX; i++) {
		if (!id_equal(&s->watch.requests[i].reservation, departure))
			continue;
		EXPECT_RULE(s, s->watch.requests[i].used, true, 5);
		EXPECT_RULE(s, s->watch.requests[i].nonce, 7, 5);
	}
	memcpy(text + NAME_BYTES_MAX + 1, "east", 4); /* the port */
	struct hash hash = hash_bytes(view_of(text, sizeof(text)));
	memcpy(&key, &hash, sizeof(key));
	size_t slot = key % RECENT_EVENTS_MAX;
	s->watch.movements[slot].aircraft = key;
	EXPECT_RULE(s, s->watch.movements[slot].moved, 1000, 5);
	EXPECT_RULE(s, stage_party(s, TOWER)->role, ROLE_OPERATOR, 12);
}

static void plant_departed(struct stage *s)
{
	struct transitions *transitions = s->fixture.transitions;
	struct state *state = s->fixture.memory.state;
	struct state_memory other;

	if (test_protocol() < 3) {
		EXPECT_RULE(s, transitions->count, 0, 4);
		EXPECT_RULE(s, transitions->items[0].record.aircraft,
			view_text("X2"), 4);
		EXPECT_RULE(
			s, transitions->items[0].record.pad, view_text("b"), 4);
	}
	EXPECT_RULE(s, transitions->items[0].record.flags, RECORD_AIRBORNE, 8);
	/* The block's transaction was never executed in this state, which
	 * breaks rule 15. */
	state_memory_open(
		&other, s->genesis, &state_limits_small, JOURNAL_BYTES);
	other.state->time = state->time;
	other.state->protocol.version = 1; /* no locks are checked */
	s->fixture.memory.state = other.state;
	assert_int_equal(violated_rule(s), 15);
	s->fixture.memory.state = state;
	state_memory_close(&other);
}

/* Another port reports a landing of the aircraft in the air. It may only mark
 * the landing place, which people can end then. */
static void plant_disputed(struct stage *s, const struct id *arrival)
{
	struct transition *transition = &s->fixture.transitions->items[0];
	struct op_cancel cancel = {.reservation = *arrival};

	add_landed_op(stage_write(s, TOWER), 0, "north", "a", NULL, "X1");
	stage_block(s, TOWER);
	assert_int_equal(s->fixture.transitions->count, 1);
	EXPECT_RULE(s, transition->record.flags, RECORD_AIRBORNE, 8);
	accept_block(s);
	ADD_OP(stage_write(s, AUTHORITY), op_cancel, &cancel);
	stage_block(s, AUTHORITY);
	assert_int_equal(transition->to, RESERVATION_CANCELLED);
	EXPECT_RULE(s, transition->cause, OP_REVOKE, 8);
	EXPECT_RULE(s, transition->record.flags, RECORD_AIRBORNE, 8);
	accept_block(s);
}

TEST(blocks_of_a_flight)
{
	struct stage *s = stage_open();
	time_ms start = s->now + 5 * 1000;
	struct id departure, arrival;

	struct op_reserve half =
		reserve_op("east", "a", start, start + 10 * MINUTE);
	half.aircraft = view_text("X1");
	half.pair = half.movement = half.tier = 1;
	struct tx_builder *builder = stage_write(s, ALICE);
	ADD_OP(builder, op_reserve, &half);
	half.port = view_text("west");
	half.pad = view_text("b");
	half.movement = MOVEMENT_ARRIVAL;
	half.start += (uint64_t)MINUTE;
	half.end += (uint64_t)MINUTE;
	ADD_OP(builder, op_reserve, &half);
	stage_block(s, ALICE);
	departure = s->fixture.transitions->items[0].record.id;
	arrival = s->fixture.transitions->items[1].record.id;
	plant_reserved(s);
	accept_block(s);

	struct op_request_clearance_v2 old = {departure, .nonce = 1};
	struct op_request_clearance ask = {departure, MOVEMENT_DEPARTURE,
		view_text("east"), view_text("a"), .version = 1};
	if (test_protocol() < 3)
		ADD_OP(stage_write(s, ALICE), op_request_clearance_v2, &old);
	else
		ADD_OP(stage_write(s, ALICE), op_request_clearance, &ask);
	stage_block(s, ALICE);
	accept_block(s);
	s->now = start;
	struct op_clear clear = {
		.reservation = departure,
		.nonce = 1,
		.movement = MOVEMENT_DEPARTURE,
		.until = (uint64_t)(start + MINUTE),
		.pad_state = PAD_OCCUPIED,
		.on_pad = view_text("X1"),
		.measured = (uint64_t)start + 1000,
	};
	ADD_OP(stage_write(s, TOWER), op_clear, &clear);
	stage_block(s, TOWER);
	plant_cleared(s, &departure, &arrival);
	accept_block(s);

	struct op_departed_v2 left = {
		.port = view_text("east"),
		.pad = view_text("a"),
		.reservation = view_of(&departure, ID_SIZE),
		.aircraft = view_text("X1"),
	};
	struct op_departed locked = {left.port, left.pad, .lock = 1};
	if (test_protocol() < 3)
		ADD_OP(stage_write(s, TOWER), op_departed_v2, &left);
	else
		ADD_OP(stage_write(s, TOWER), op_departed, &locked);
	stage_block(s, TOWER);
	plant_departed(s);
	accept_block(s);
	plant_disputed(s, &arrival);
	stage_close(s);
}

/* Only an aircraft that has left gets a landing after it has changed hands. A
 * loan of another aircraft in the same block is no excuse. */
TEST(blocks_of_a_landing_for_the_aircraft_of_another)
{
	struct stage *s = stage_open();
	struct state *state = s->fixture.memory.state;
	struct op_lend_aircraft loan = {.aircraft = view_text("X2")};

	ADD_OP(stage_write(s, BOB), op_lend_aircraft, &loan);
	assert_int_equal(
		pool_put(&s->fixture, &s->builder, BOB, s->genesis), ERR_OK);
	add_reserve(stage_write(s, ALICE), "east", "a", s->now + HOUR,
		s->now + 2 * HOUR, "X1", 0, MOVEMENT_ARRIVAL);
	stage_block(s, ALICE);
	aircraft_register(state, view_text("X1"),
		table_find(&state->parties, &keys_of(BOB)->key));
	assert_int_equal(violated_rule(s), 19);

	struct record_reservation *made =
		&s->fixture.transitions->items[0].record;
	unpaired_leg_add(state, UNPAIRED_DEPARTURE,
		reservation_at(state, reservation_find(state, &made->id)),
		s->now);
	assert_int_equal(violated_rule(s), 0);
	EXPECT_RULE(s, made->movement, MOVEMENT_ANY, 19);
	EXPECT_RULE(s, made->pair, view_of(&made->id, ID_SIZE), 19);
	EXPECT_RULE(s, made->start, (uint64_t)(s->now + 3 * HOUR + 1), 19);
	stage_close(s);
}

/* The state after the block no longer shows that the aircraft had left. */
TEST(blocks_of_a_landing_that_is_used_at_once)
{
	only_before_locks();

	struct stage *s = stage_open();
	struct state *state = s->fixture.memory.state;
	struct reservation left = {
		.party = table_find(&state->parties, &keys_of(ALICE)->key),
		.aircraft = aircraft_retain(state, view_text("X1")),
	};

	unpaired_leg_add(state, UNPAIRED_DEPARTURE, &left, s->now);
	aircraft_release(state, left.aircraft);
	aircraft_register(state, view_text("X1"),
		table_find(&state->parties, &keys_of(BOB)->key));

	add_reserve(stage_write(s, ALICE), "east", "a", s->now + MINUTE,
		s->now + HOUR, "X1", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(
		pool_put(&s->fixture, &s->builder, ALICE, s->genesis), ERR_OK);
	struct id id =
		reservation_id_of(&keys_of(ALICE)->key, &s->builder.tx.id, 0);
	struct op_landed_v2 landed = {view_text("east"), view_text("a"),
		view_of(&id, ID_SIZE), view_text("X1")};
	ADD_OP(stage_write(s, TOWER), op_landed_v2, &landed);
	stage_block(s, TOWER);

	assert_int_equal(violated_rule(s), 0);
	EXPECT_RULE(s, s->fixture.transitions->count, 1, 19);
	stage_close(s);
}

/* ---- locks, stops and late operations ---- */

static struct pad *stage_pad(struct stage *s)
{
	struct state *state = s->fixture.memory.state;
	uint32_t east;

	assert_true(port_find(state, view_text("east"), &east));
	return &state->ports[east].pads[0];
}

/* Return what the check remembers of the only pad with a lock or a stop. */
static struct recent_pad *known_pad(struct stage *s)
{
	for (size_t i = 0; i < RECENT_PADS_MAX; i++) {
		if (s->watch.pads[i].place != 0)
			return &s->watch.pads[i];
	}
	fail();
	return NULL;
}

static struct recent_flight *known_flight(struct stage *s)
{
	for (size_t i = 0; i < RECENT_PADS_MAX; i++) {
		if (s->watch.flights[i].flags != 0)
			return &s->watch.flights[i];
	}
	fail();
	return NULL;
}

static struct record_reservation stage_record(
	struct stage *s, const struct id *id)
{
	struct record_reservation record;

	assert_true(state_reservation(s->fixture.memory.state, id, &record));
	return record;
}

/* Make a block with one operation. The test accepts it. */
#define STAGE(s, who, kind, ...)                                               \
	do {                                                                   \
		struct kind staged = {__VA_ARGS__};                            \
		ADD_OP(stage_write(s, who), kind, &staged);                    \
		stage_block(s, who);                                           \
	} while (0)
#define EAST_A view_text("east"), view_text("a")

static void stage_request(struct stage *s, const struct id *id)
{
	STAGE(s, ALICE, op_request_clearance, *id, MOVEMENT_ARRIVAL, EAST_A,
		stage_record(s, id).version);
}

static void stage_clear(struct stage *s, const struct id *id)
{
	STAGE(s, TOWER, op_clear, *id, stage_record(s, id).nonce,
		MOVEMENT_ARRIVAL, (uint64_t)(s->now + MINUTE), PAD_EMPTY,
		.measured = (uint64_t)s->now);
}

/* Return a stage on which a landing is cleared on east/a. */
static struct stage *stage_approach(struct id *id)
{
	if (test_protocol() < 3)
		skip();

	struct stage *s = stage_open();
	add_reserve(stage_write(s, ALICE), "east", "a", s->now + 1000,
		s->now + HOUR, "X1", 0, MOVEMENT_ARRIVAL);
	stage_block(s, ALICE);
	*id = s->fixture.transitions->items[0].record.id;
	accept_block(s);
	stage_request(s, id);
	accept_block(s);
	stage_clear(s, id);
	accept_block(s);
	return s;
}

TEST(blocks_of_a_stop)
{
	struct id id;
	struct stage *s = stage_approach(&id);

	STAGE(s, TOWER, op_stop_pad, EAST_A);
	EXPECT_RULE(s, stage_pad(s)->lock.withdrawn, 0, 23);
	accept_block(s);

	/* Another operation takes the stop away. */
	STAGE(s, TOWER, op_unused, EAST_A, 1, .time = (uint64_t)s->now);
	EXPECT_RULE(s, stage_pad(s)->stop_count, 0, 23);
	accept_block(s);

	/* The release is by another key, or of an earlier stop. */
	STAGE(s, TOWER, op_release_stop, EAST_A, 1);
	EXPECT_RULE(s, known_pad(s)->stops[0].key, 7, 23);
	EXPECT_RULE(s, known_pad(s)->stops[0].number, 2, 23);
	accept_block(s);
	stage_close(s);
}

TEST(blocks_of_a_lock)
{
	struct id id, other = {{7}};
	struct stage *s = stage_approach(&id);

	STAGE(s, TOWER, op_revoke, id);
	EXPECT_RULE(s, stage_pad(s)->lock.withdrawn, 0, 24);
	EXPECT_RULE(s, stage_pad(s)->lock.number, 0, 24);
	accept_block(s);
	stage_request(s, &id);
	accept_block(s);

	/* The clearance replaces another lock, or is given during a stop. */
	stage_clear(s, &id);
	struct recent_pad foreign = *known_pad(s);
	foreign.reservation = other;
	foreign.aircraft++;
	EXPECT_RULE(s, *known_pad(s), foreign, 24);
	EXPECT_RULE(s, known_pad(s)->stops[0].number, 1, 23);
	accept_block(s);

	/* An unidentified landing ends no lock. */
	STAGE(s, TOWER, op_landed, EAST_A, 1, .time = (uint64_t)s->now);
	EXPECT_RULE(s, stage_pad(s)->lock.number, 0, 24);
	EXPECT_RULE(s, known_pad(s)->reservation, other, 25);
	EXPECT_RULE(s, known_pad(s)->first, 2, 4);
	accept_block(s);

	/* Nor does an `unused` from before a renewal. */
	STAGE(s, TOWER, op_unused, EAST_A, 2, .time = (uint64_t)s->now);
	EXPECT_RULE(s, known_pad(s)->number, 3, 24);
	accept_block(s);
	stage_close(s);
}

TEST(blocks_of_an_aircraft_in_the_air)
{
	struct id id;
	struct stage *s = stage_approach(&id);
	struct transition *first = &s->fixture.transitions->items[0];

	STAGE(s, ALICE, op_go_around, id, stage_record(s, &id).version, EAST_A,
		(uint64_t)s->now, (uint64_t)(s->now + 5 * MINUTE));
	EXPECT_RULE(s, first->party, first->party + 1, 26);
	EXPECT_RULE(s, first->record.version, 9, 27);
	accept_block(s);

	/* The request was signed before the go-around. */
	stage_request(s, &id);
	EXPECT_RULE(s, known_flight(s)->version, 9, 27);
	accept_block(s);

	STAGE(s, ALICE, op_declare_emergency, id);
	accept_block(s);
	stage_clear(s, &id);
	accept_block(s);
	STAGE(s, TOWER, op_revoke, id);
	EXPECT_RULE(s, first->record.flags, RECORD_AIRBORNE, 27);
	accept_block(s);

	STAGE(s, TOWER, op_end_emergency, id, stage_record(s, &id).nonce);
	EXPECT_RULE(s, first->record.nonce, 9, 27);
	accept_block(s);

	/* The end of the flight was signed before the emergency. */
	STAGE(s, ALICE, op_declare_emergency, id);
	accept_block(s);
	STAGE(s, ALICE, op_end_flight, id, stage_record(s, &id).version);
	EXPECT_RULE(s, known_flight(s)->version, 99, 27);
	accept_block(s);
	stage_close(s);
}

TEST(blocks_of_a_reservation_with_the_id_of_an_ended_one)
{
	if (test_protocol() < 3)
		skip();

	struct stage *s = stage_open();
	struct tx_builder *tx = stage_write(s, ALICE);
	struct id id = reservation_id_of(&keys_of(ALICE)->key, &tx->tx.id, 0);
	struct op_request_clearance request = {id, MOVEMENT_ARRIVAL, EAST_A, 1};

	add_reserve(tx, "east", "a", s->now + 1000, s->now + HOUR, "X1", 0,
		MOVEMENT_ARRIVAL);
	ADD_OP(tx, op_request_clearance, &request);
	stage_block(s, ALICE);
	for (size_t i = 0; i < RECENT_PADS_MAX; i++)
		s->watch.flights[i] =
			(struct recent_flight){id, 9, RECORD_WENT_AROUND};
	accept_block(s);
	stage_close(s);
}

/* ---- other blocks ---- */

TEST(blocks_of_tiers)
{
	struct stage *s = stage_open();
	time_ms start = s->now + HOUR;
	struct op_reserve op = reserve_op("east", "a", start, start + HOUR);

	ADD_OP(stage_write(s, BOB), op_reserve, &op);
	stage_block(s, BOB);
	accept_block(s);
	op.tier = 1;
	ADD_OP(stage_write(s, ALICE), op_reserve, &op);
	stage_block(s, ALICE);
	struct transitions *transitions = s->fixture.transitions;
	assert_int_equal(transitions->count, 2);
	assert_int_equal(transitions->items[0].to, RESERVATION_PREEMPTED);
	EXPECT_RULE(s, transitions->items[1].record.tier, 0, 10);
	EXPECT_RULE(s, transitions->items[0].cause, OP_CANCEL, 10);
	EXPECT_RULE(s, transitions->items[0].record.flags, RECORD_AIRBORNE, 8);
	transitions->dues[0] =
		(struct due){.reason = DUE_USED, .amount = 5, .limit = 5};
	transitions->due_count = 1;
	EXPECT_RULE(s, transitions->dues[0].amount, 6, 21);
	EXPECT_RULE(s, transitions->dues[0].limit, PRICE_ANY + 1, 21);
	EXPECT_RULE(s, transitions->dues[0].reason, DUE_IN_TIME, 21);
	struct transition was = transitions->items[0];
	transitions->items[0].from = RESERVATION_OVERSTAY;
	transitions->items[0].to = RESERVATION_RELEASED;
	transitions->items[0].record.state = RESERVATION_RELEASED;
	assert_int_equal(violated_rule(s), 11);
	transitions->items[0] = was;
	accept_block(s);
	stage_close(s);
}

/* Nodes send transactions, too: an empty operation after the loss of their
 * disk, and an announcement of the protocol version that they support. */
TEST(blocks_of_a_node)
{
	struct stage *s = stage_open();
	struct op_signal_version op = {.version = 1};
	uint8_t bytes[TX_BYTES_MAX];
	struct tx_view tx;

	for (int i = 0; i < 2; i++) {
		struct tx_builder *builder = stage_write(s, ALICE);

		builder->tx.wallet = node_keys(0)->key;
		builder->tx.ops_count = i == 0; /* i = 0: an empty operation */
		if (i == 1)
			ADD_OP(builder, op_signal_version, &op);
		size_t size = tx_sign(bytes, &builder->tx, node_keys(0),
			&s->genesis->network);
		assert_int_equal(tx_open(&tx, view_of(bytes, size)), ERR_OK);
		assert_int_equal(mempool_put(s->fixture.pool, &tx,
					 &tx.body.wallet, true),
			ERR_OK);
		s->now += 1000;
		s->block = build(&s->fixture, s->now, false);
		mempool_remove(s->fixture.pool, &tx.body.wallet, &tx.body.id);
		assert_int_equal(violated_rule(s), 0);
		accept_block(s);
	}
	stage_close(s);
}

/* An operator reserves and gets a new key in the same block. The check accepts
 * the block, though the old key is unknown after it. */
TEST(blocks_of_a_new_key)
{
	struct stage *s = stage_open();
	struct op_replace_key op = {
		.party = keys_of(ALICE)->key,
		.by = keys_of(UNKNOWN_KEY)->key,
	};

	add_reserve(stage_write(s, ALICE), "east", "a", s->now + HOUR,
		s->now + 2 * HOUR, "X1", 0, 0);
	assert_int_equal(
		pool_put(&s->fixture, &s->builder, ALICE, s->genesis), ERR_OK);
	ADD_OP(stage_write(s, AUTHORITY), op_replace_key, &op);
	stage_block(s, AUTHORITY);
	assert_int_equal(s->fixture.transitions->count, 1);
	assert_int_equal(violated_rule(s), 0);
	accept_block(s);
	stage_close(s);
}

/* The state after the block knows the signer's key as that of another party.
 * Only protocol version 1 gives a replaced key to somebody else. */
TEST(blocks_of_a_key_that_changes_its_party)
{
	struct stage *s = stage_open_with(1);
	struct op_replace_key away = {
		keys_of(ALICE)->key, keys_of(UNKNOWN_KEY)->key};
	struct op_replace_key over = {keys_of(OBSERVER)->key, away.party};
	struct op_reserve op =
		reserve_op("east", "a", s->now + HOUR, s->now + 2 * HOUR);

	op.tier = 1;
	ADD_OP(stage_write(s, ALICE), op_reserve, &op);
	assert_int_equal(
		pool_put(&s->fixture, &s->builder, ALICE, s->genesis), ERR_OK);
	ADD_OP(stage_write(s, AUTHORITY), op_replace_key, &away);
	ADD_OP(&s->builder, op_replace_key, &over);
	stage_block(s, AUTHORITY);
	assert_int_equal(stage_party(s, ALICE)->role, ROLE_OBSERVER);
	assert_int_equal(violated_rule(s), 0);
	stage_close(s);
}
