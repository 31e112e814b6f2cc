/* tests/unit/contract/domain_fixture.h -- the state of a run of domain.c, and
 * its random operations. */
#ifndef PERCH_TESTS_UNIT_CONTRACT_DOMAIN_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTRACT_DOMAIN_FIXTURE_H

#include "model_fixture.h"

#include "base/random.h"
#include "contract/keys.h"
#include "model/random_policy.h"

enum { OPS = 90000, TXS = 8, RESERVATIONS_MAX = 40, VOTERS = 7 };

static const char *const ports[] = {"west", "east", "north", "wide", "none"};
static const char *const pads[] = {"a", "b", "c", "d"};
static const char *const serials[] = {"", "X1", "X2", "X3"};

struct test_run {
	struct genesis *genesis;
	struct chain_fixture fixture;
	struct tx_builder builder;
	struct model_timetable model, before;
	struct recent_events watch, watch_before;
	struct random random;
	time_ms now;
	uint64_t number;
	/* Write a transaction, and return the party that signs it. */
	enum who (*write_tx)(struct test_run *t);
	bool breaks_flights;      /* see the test broken_flights */
	size_t upgrade_from;      /* count of operations before an upgrade */
	size_t upgrade_step;      /* the same from one upgrade to the next */
	uint64_t grounded_height; /* the last block of put_grounding */
	size_t ops, own_ops, reverted, epochs, disputed, overlaps, shared_stops,
		cleared_emergencies, recallable, recalled_bills, waivers,
		codes[REFUSAL_LAST + 1], kinds[OP_LAST + 1];
};

static uint64_t draw(struct test_run *t, uint64_t bound)
{
	return random_below(&t->random, bound);
}

/* ---- the ledger, as the random operations see it ---- */

static struct state *state_in(const struct test_run *t)
{
	return t->fixture.memory.state;
}

static struct protocol protocol_of(const struct test_run *t)
{
	return state_protocol(state_in(t));
}

static uint64_t height_of(const struct test_run *t)
{
	return state_height(state_in(t));
}

static struct record_party party_of(const struct test_run *t, enum who who)
{
	struct record_party party;

	assert_true(state_party(state_in(t), &keys_of(who)->key, &party));
	return party;
}

static struct record_port port_of(const struct test_run *t, struct view name)
{
	struct record_port port;
	size_t index;

	assert_true(state_port_find(state_in(t), name, &index));
	state_port_at(state_in(t), index, &port);
	return port;
}

static struct record_pad pad_of(
	const struct test_run *t, const struct record_reservation *at)
{
	struct record_port port = port_of(t, at->port);
	size_t i = 0;

	while (!view_equal(port.pads[i].name, at->pad))
		assert_true(++i < port.pads_count);
	return port.pads[i];
}

static bool has_flag(const struct record_reservation *at, uint64_t flag)
{
	return (at->flags & flag) != 0;
}

static bool is_on_pad(const struct record_reservation *at)
{
	return at->state == RESERVATION_OCCUPIED ||
	       at->state == RESERVATION_OVERSTAY ||
	       (at->state == RESERVATION_CONTINGENT &&
		       has_flag(at, RECORD_ON_PAD));
}

/* ---- random operations ---- */

/* True if the runs send this operation. They rely on the parties, ports and
 * nodes of the genesis, and on an authority that acts with one key. */
static bool is_sent(uint64_t kind)
{
	return op_find(kind) != NULL && kind != OP_REGISTER_PARTY &&
	       kind != OP_REPLACE_KEY && kind != OP_REGISTER_PORT &&
	       kind != OP_SET_PORT && kind != OP_SET_NODE &&
	       kind != OP_RESET_NODES && kind != OP_SET_APPROVALS &&
	       kind != OP_WITHDRAW;
}

static time_ms some_time(struct test_run *t, uint64_t minutes)
{
	time_ms at = t->now + (time_ms)draw(t, minutes) * MINUTE;

	return draw(t, 2) ? at / MINUTE * MINUTE : at + (time_ms)draw(t, 3);
}

/* Return a reservation that does not exist, on the first pad of a port. */
static struct record_reservation nothing_at(struct test_run *t, size_t port)
{
	return (struct record_reservation){
		.id = {{1, 2, 3}},
		.port = t->genesis->ports[port].name,
		.pad = t->genesis->ports[port].pads[0].name,
	};
}

/* Return one of the reservations, of which there must be some. */
static struct record_reservation any_entry(struct test_run *t)
{
	return record_in(state_in(t), &t->model.list[draw(t, t->model.count)]);
}

static struct record_reservation some_entry(struct test_run *t)
{
	struct record_reservation one;

	if (t->model.count == 0 || draw(t, 30) == 0)
		return nothing_at(t, 0);
	/* Prefer a reservation whose window has begun, or begins soon. */
	for (int i = 0; i < 12; i++) {
		one = any_entry(t);
		if ((time_ms)one.start <= t->now + MINUTE)
			break;
	}
	return one;
}

static struct op_reserve some_reserve(struct test_run *t)
{
	time_ms start = some_time(t, draw(t, 3) ? 20 : 90);
	struct op_reserve op = {
		.port = view_text(ports[draw(t, 40) ? draw(t, 4) : 4]),
		.pad = view_text(pads[draw(t, 10) ? draw(t, 2) : draw(t, 4)]),
		.start = (uint64_t)start,
		.end = (uint64_t)(start + 1 + (time_ms)draw(t, 9) * MINUTE),
		.aircraft = view_text(serials[draw(t, 4)]),
		.movement = draw(t, 3),
		.wait = draw(t, 3) == 0,
		.tier = draw(t, 6) == 0 ? draw(t, 4) : 0,
		.price_max = draw(t, 12) ? PRICE_ANY : draw(t, 3000),
		.hourly_max = draw(t, 30) ? PRICE_ANY : draw(t, 3000),
		.currency = view_text("JPY"),
		.alternate_price_max = draw(t, 12) ? PRICE_ANY : draw(t, 3000),
		.alternate_hourly_max = draw(t, 30) ? PRICE_ANY : draw(t, 3000),
		.alternate_currency = view_text("JPY"),
		.notice_max = draw(t, 2) * HOUR,
	};

	if (draw(t, 30) == 0)
		op.end = op.start + draw(t, 7) * (uint64_t)HOUR / 2;
	if (draw(t, 100) == 0)
		op.end = op.start + 24 * (uint64_t)HOUR * draw(t, 2) +
			 draw(t, 2);
	if (draw(t, 100) == 0) {
		op.start += 30 * 24 * (uint64_t)HOUR;
		op.end += 30 * 24 * (uint64_t)HOUR;
	}
	if (draw(t, 3) == 0) {
		op.alternate_port = view_text(ports[draw(t, 4)]);
		op.alternate_pad = view_text(pads[draw(t, 2)]);
	}
	return op;
}

static void add_pair(struct test_run *t, struct tx_builder *builder)
{
	struct op_reserve departure = some_reserve(t),
			  arrival = some_reserve(t);

	departure.pair = arrival.pair = 1 + draw(t, 200);
	departure.movement = draw(t, 20) ? MOVEMENT_DEPARTURE : 0;
	arrival.movement = MOVEMENT_ARRIVAL;
	if (draw(t, 15))
		arrival.aircraft = departure.aircraft;
	if (draw(t, 15))
		arrival.tier = departure.tier;
	if (draw(t, 6)) {
		arrival.start = departure.start + 60000 + draw(t, 5) * 60000;
		arrival.end = arrival.start + (1 + draw(t, 6)) * 60000;
	}
	ADD_OP(builder, op_reserve, &departure);
	ADD_OP(builder, op_reserve, &arrival);
}

static uint64_t draw_for_op(void *t, uint64_t bound)
{
	return draw(t, bound);
}

/* Choose an operation about this reservation, in most cases the next step of
 * its flight. Operations of the authority are rare, because each changes a lot.
 * Movements without a clearance are rare, because they block the pad. */
static uint64_t some_kind(
	struct test_run *t, const struct record_reservation *at)
{
	bool cleared = at->state == RESERVATION_CLEARED;
	uint64_t kind = next_op(t->fixture.memory.state, &at->id);

	if (cleared && draw(t, 4) == 0)
		return draw(t, 2) ? OP_REVOKE : OP_GO_AROUND;
	/* Stays are rare, and each run must see one parked. */
	if (is_on_pad(at) && t->kinds[OP_PARKED] == 0 &&
		protocol_of(t).version >= 2)
		return OP_PARKED;
	if (is_on_pad(at) && draw(t, 3) == 0)
		return draw(t, 2) ? OP_PARKED : OP_DEPARTED;
	if (has_flag(at, RECORD_AIRBORNE) && draw(t, 12) == 0)
		return draw(t, 2) ? OP_END_FLIGHT : OP_ABORT_TAKE_OFF;
	if (protocol_of(t).version >= 3 && draw(t, 16) == 0)
		return OP_REASSIGN;
	if (kind != OP_RESERVE && draw(t, 3))
		return kind;
	do {
		kind = 1 + draw(t, OP_LAST);
	} while (kind == OP_RESERVE || !is_sent(kind) ||
		 (op_find(kind)->roles >> ROLE_AUTHORITY & 1 &&
			 kind != OP_OPEN_PAD && kind != OP_OPEN_PAD_V2 &&
			 kind != OP_SET_WEIGHT && kind != OP_SET_ENGINE &&
			 kind != OP_SET_TIME && kind != OP_REGISTER_AIRCRAFT &&
			 kind != OP_DESCRIBE_AIRCRAFT && draw(t, 8)) ||
		 ((kind == OP_DEPARTED || kind == OP_LANDED ||
			  kind == OP_DEPARTED_V2 || kind == OP_LANDED_V2 ||
			  kind == OP_PLACED || kind == OP_REMOVE_DEVICE ||
			  kind == OP_STOP_PAD) &&
			 draw(t, 8)));
	return kind;
}

/* Return a party that, in most cases, has the right to sign this operation. */
static enum who some_signer(
	struct test_run *t, uint64_t kind, const struct record_reservation *at)
{
	unsigned roles = op_find(kind)->roles;
	bool west = view_equal(at->port, view_text("west"));

	if (draw(t, 25) == 0)
		return (enum who)draw(t, WHO_COUNT - 1);
	if ((roles >> ROLE_OPERATOR & 1) != 0 && draw(t, 4))
		return owner_of(at);
	if ((roles >> ROLE_CONTROLLER & 1) != 0 && draw(t, 4))
		return west ? WEST_TOWER : TOWER;
	return (roles >> ROLE_AUTHORITY & 1) != 0 ? AUTHORITY : owner_of(at);
}

static struct op_source source_of(struct test_run *t)
{
	static const enum who parties[] = {
		ALICE, BOB, CAROL, DOWN, UNKNOWN_KEY};
	static struct key keys[sizeof(parties) / sizeof(parties[0])];
	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		keys[i] = keys_of(parties[i])->key;
	return (struct op_source){
		.state = t->fixture.memory.state,
		.now = t->now,
		.keys = keys,
		.key_count = sizeof(keys) / sizeof(keys[0]),
		.draw = draw_for_op,
		.context = t,
	};
}

/* Add an operation about a reservation. Return the party that signs it. */
static enum who add_op_on(
	struct test_run *t, const struct record_reservation *at, uint64_t kind)
{
	uint8_t body[OP_BODY_BYTES_MAX];
	struct op_source source = source_of(t);

	if (draw(t, 50) != 0)
		kind = op_in_force(source.state, (uint8_t)kind);
	size_t size = random_op(&source, kind, &at->id, body);

	assert_true(size <= sizeof(t->builder.bodies[0]));
	memcpy(t->builder.bodies[t->builder.tx.ops_count], body, size);
	add_encoded_op(&t->builder, kind, size);
	return some_signer(t, kind, at);
}

/* Return an operation that this run has never granted, or 0. */
static uint64_t missing_kind(struct test_run *t)
{
	uint64_t first = draw(t, OP_LAST);

	for (uint64_t i = 0; i < OP_LAST; i++) {
		uint64_t kind = 1 + (first + i) % OP_LAST;

		if (kind > OP_RESERVE && is_sent(kind) && t->kinds[kind] == 0 &&
			op_is_in_version(op_find(kind), protocol_of(t).version))
			return kind;
	}
	return 0;
}

/* Write a random transaction. Return the party that signs it. */
static enum who write_random_tx(struct test_run *t)
{
	enum who who = (enum who)draw(t, 3);
	struct op_reservation short_op = {view_text(ports[draw(t, 5)]),
		draw(t, 4) ? PRICE_ANY : 0, PRICE_ANY};

	start_tx(&t->builder, who, ++t->number, t->now + MINUTE, draw(t, 2));

	/* Chance alone grants some operations only about twice in a run. */
	uint64_t missing = t->ops > OPS / 2 ? missing_kind(t) : 0;
	if (missing != 0 && t->model.count > 0 && draw(t, 4) == 0) {
		struct record_reservation at = any_entry(t);

		return add_op_on(t, &at, missing);
	}

	if (draw(t, 8) == 0) {
		t->builder.tx.mode = TX_MODE_ALL;
		add_pair(t, &t->builder);
		return who;
	}
	/* Now and then, add an operation on a reservation even if there are
	 * few: otherwise the authority could not act once all operators are
	 * suspended. */
	if ((draw(t, 3) != 0 && t->model.count > 8) || draw(t, 50) == 0) {
		struct record_reservation at = some_entry(t);
		who = add_op_on(t, &at, some_kind(t, &at));
		if (draw(t, 4))
			return who;
		at = some_entry(t);
		add_op_on(t, &at, some_kind(t, &at));
	}
	for (uint64_t i = draw(t, 50) ? 1 + draw(t, 3) : 60; i > 0; i--) {
		struct op_reserve op = some_reserve(t);

		if (draw(t, 15) == 0)
			ADD_OP(&t->builder, op_reservation, &short_op);
		else
			ADD_OP(&t->builder, op_reserve, &op);
	}
	return who;
}

/* ---- operations on reservations of their own transaction ---- */

static struct id own_id(const struct tx *tx, size_t op_index)
{
	return reservation_id_of(&tx->wallet, &tx->id, op_index);
}

/* Move the last operation to this place. The id of a reservation depends on
 * the place of its `reserve`, so correct the ids in all operations. */
static void move_last_op(struct tx_builder *builder, size_t place)
{
	struct tx *tx = &builder->tx;
	struct op last = tx->ops[tx->ops_count - 1];

	for (size_t i = tx->ops_count - 1; i > place; i--) {
		struct id before = own_id(tx, i - 1), after = own_id(tx, i);

		tx->ops[i] = tx->ops[i - 1];
		for (size_t k = 0; k < tx->ops_count; k++) {
			void *at = memmem(builder->bodies[k],
				sizeof(builder->bodies[k]), &before, ID_SIZE);

			if (at != NULL)
				memcpy(at, &after, ID_SIZE);
		}
	}
	tx->ops[place] = last;
}

static uint64_t some_operator_kind(struct test_run *t)
{
	uint64_t kind;

	do {
		kind = 1 + draw(t, OP_LAST);
	} while ((op_find(kind)->roles >> ROLE_OPERATOR & 1) == 0);
	return kind;
}

/* Insert an operation about a reservation that this transaction makes, at any
 * later place: also between the two halves of a flight, unless version 1 would
 * then break an invariant. A dry run makes that reservation, so that the
 * operation's fields fit it. */
static void insert_own_op(struct test_run *t)
{
	static struct tx_result result;
	struct state *state = t->fixture.memory.state;
	size_t count = t->builder.tx.ops_count, target = draw(t, count);
	struct id own = own_id(&t->builder.tx, target);
	struct record_reservation made;
	arena_mark mark = arena_now(state_arena(state));
	bool member_free = false;
	/* The dry run can begin the next protocol version. */
	bool may_split_flight = t->breaks_flights || protocol_of(t).version > 1;

	contract_begin(state, state_height(state) + 1, t->now, NULL);
	execute_tx(state, &t->builder, 0, &member_free, &result, NULL);
	if (state_reservation(state, &own, &made)) {
		add_op_on(t, &made, some_operator_kind(t));
		move_last_op(&t->builder,
			may_split_flight ? target + 1 + draw(t, count - target)
					 : count);
		t->own_ops++;
	}
	arena_rollback(state_arena(state), mark);
}

#endif
