/* lab/cluster/random_tx.c -- random transactions of clients: windows that
 * collide, changes of any operator's reservations, false reports of a port, its
 * rules and prices, and some requests that must be refused. */
#include "random_tx.h"

#include "base/check.h"
#include "gen/table.h"
#include "lab/world/registry.h"
#include "lab/world/world.h"

enum { DRAFT_OPS_MAX = 4, DRAFT_BODY_MAX = 512 };

/* A transaction that is being built. */
struct tx_draft {
	struct tx body;
	uint8_t bodies[DRAFT_OPS_MAX][DRAFT_BODY_MAX];
};

static uint8_t *next_body(struct tx_draft *draft)
{
	CHECK(draft->body.ops_count < DRAFT_OPS_MAX);
	return draft->bodies[draft->body.ops_count];
}

static void add_encoded_op(
	struct tx_draft *draft, enum op_number kind, size_t size)
{
	struct op *op = &draft->body.ops[draft->body.ops_count];
	CHECK(size > 0);
	op->kind = kind;
	op->body = view_of(draft->bodies[draft->body.ops_count], size);
	draft->body.ops_count++;
}

/* Append an operation, as in ADD_OP(draft, OP_CANCEL, op_cancel, &op). */
#define ADD_OP(draft, kind, rule, in)                                          \
	add_encoded_op(draft, kind,                                            \
		rule##_encode(next_body(draft), DRAFT_BODY_MAX, in))

static const char *const pads[SIM_PORTS][4] = {
	{"a", "b", "c", "d"}, /* the port has no pad d */
	{"x", "y", "x", "y"},
};

static struct view any_pad(struct sim_world *world, uint32_t port)
{
	/* The last pad of the list does not exist at every port, so choose it
	 * rarely. */
	size_t pick = world_chance(world, 30) ? 3 : world_random(world, 3);
	return view_text(pads[port][pick]);
}

static struct view port_name(uint32_t port)
{
	return view_text(port == 0 ? "east" : "west");
}

/* Draw a window. There are only few start times, so that many windows
 * collide. */
static void any_window(struct sim_world *world, uint64_t *start, uint64_t *end)
{
	time_ms mark = 2000;
	time_ms now = world_wall(world);
	time_ms from = (now / mark + world_between(world, 0, 12)) * mark;
	if (world_chance(world, 20))
		from += INT64_C(31) * 24 * 3600 * 1000;
	*start = (uint64_t)from;
	*end = (uint64_t)(from + world_between(world, 1, 6) * mark / 2);
	if (world_chance(world, 10))
		*end = *start;
}

static struct view any_aircraft(struct sim_world *world)
{
	static const char *const names[] = {"KITE1", "KITE2", "KITE3"};
	if (world_chance(world, 600))
		return view_text("");
	return view_text(names[world_random(world, 3)]);
}

static void reserve(struct sim_world *world, struct tx_draft *draft)
{
	uint32_t port = (uint32_t)world_random(world, SIM_PORTS);
	struct op_reserve op = {
		.port = port_name(port),
		.pad = any_pad(world, port),
		.aircraft = any_aircraft(world),
		.movement = world_random(world, 3),
		.price_max = PRICE_ANY,
		.hourly_max = PRICE_ANY,
	};
	any_window(world, &op.start, &op.end);
	ADD_OP(draft, OP_RESERVE, op_reserve, &op);
}

/* Reserve a departure from one port and an arrival at the other, sometimes too
 * soon after the departure. */
static void pair(struct sim_world *world, struct tx_draft *draft)
{
	struct op_reserve op = {
		.port = port_name(0),
		.pad = any_pad(world, 0),
		.aircraft = any_aircraft(world),
		.pair = 1,
		.movement = 1,
		.price_max = PRICE_ANY,
		.hourly_max = PRICE_ANY,
	};
	any_window(world, &op.start, &op.end);
	ADD_OP(draft, OP_RESERVE, op_reserve, &op);
	uint64_t flight = world_chance(world, 150) ? 30000 : 60000;
	op.port = port_name(1);
	op.pad = any_pad(world, 1);
	op.movement = 2;
	op.start += flight;
	op.end += flight;
	ADD_OP(draft, OP_RESERVE, op_reserve, &op);
}

static void reservation(struct sim_world *world, struct tx_draft *draft)
{
	uint32_t port = (uint32_t)world_random(world, SIM_PORTS);
	struct op_reservation op = {port_name(port), PRICE_ANY, PRICE_ANY};
	ADD_OP(draft, OP_RESERVATION, op_reservation, &op);
}

static struct sim_grant *any_grant(struct sim_world *world)
{
	struct clients *clients = &world->clients;
	if (clients->grant_count == 0)
		return NULL;
	return &clients->grants[world_random(world, clients->grant_count)];
}

static void amend(struct sim_world *world, struct tx_draft *draft)
{
	const struct sim_grant *grant = any_grant(world);
	if (!grant) {
		reserve(world, draft);
		return;
	}
	struct op_amend op = {
		.reservation = grant->id,
		.version = grant->version,
		.pad = any_pad(world, grant->port),
		.price_max = PRICE_ANY,
		.hourly_max = PRICE_ANY,
	};
	any_window(world, &op.start, &op.end);
	ADD_OP(draft, OP_AMEND, op_amend, &op);
}

static void cancel(struct sim_world *world, struct tx_draft *draft)
{
	const struct sim_grant *grant = any_grant(world);
	struct op_cancel op = {{{0}}};
	if (grant)
		op.reservation = grant->id;
	ADD_OP(draft, OP_CANCEL, op_cancel, &op);
}

static void any_op(struct sim_world *world, struct tx_draft *draft)
{
	uint64_t pick = world_random(world, 100);
	if (pick < 50)
		reserve(world, draft);
	else if (pick < 65)
		amend(world, draft);
	else if (pick < 80)
		cancel(world, draft);
	else if (pick < 90 || draft->body.ops_count + 2 > DRAFT_OPS_MAX)
		reservation(world, draft);
	else
		pair(world, draft);
}

static time_ms valid_until(struct sim_world *world)
{
	if (world_chance(world, 50))
		return world_wall(world) + world_between(world, 1, 3000);
	/* The ledger stores a limited number of transaction ids until they
	 * expire. So the transactions of a run with many requests expire
	 * soon. */
	if (world->clients.slots == CLIENT_REQUESTS)
		return world_wall(world) + world_between(world, 5000, 15000);
	return world_wall(world) + world_between(world, 60000, 200000);
}

/* Return a random operator, mostly the owner of a known reservation. */
static uint32_t any_operator(struct sim_world *world)
{
	const struct sim_grant *grant = any_grant(world);
	if (grant && grant->owner < OPERATORS && world_chance(world, 600))
		return grant->owner;
	return (uint32_t)world_random(world, OPERATORS);
}

/* Return an old transaction of this wallet, or NULL. The next transaction gets
 * the same id, and only the first of the two is allowed to have an effect. */
static struct sim_tx *replayed(
	struct sim_world *world, const struct keypair *wallet)
{
	struct clients *clients = &world->clients;
	if (clients->tx_count == 0 || !world_chance(world, 15))
		return NULL;
	struct sim_tx *old =
		clients->txs[world_random(world, clients->tx_count)];
	bool same = key_equal(&old->view.body.wallet, &wallet->key);
	return same && !old->twin ? old : NULL;
}

bool client_must_set_time(const struct sim_world *world)
{
	return world->fault.ahead_us == 0 &&
	       check_ledger_time(world) > world_wall(world) + TX_VALID_MS_MAX;
}

/* Correct the ledger's time, which is ahead. */
static struct sim_tx *set_time(struct sim_world *world)
{
	struct tx_draft draft = {.body = {.mode = 0}};
	struct op_set_time op = {.now = (uint64_t)world_wall(world)};
	ADD_OP(&draft, OP_SET_TIME, op_set_time, &op);
	draft.body.valid_until = (uint64_t)(check_ledger_time(world) + 10000);
	return registry_sign(
		world, &world->setup->authority, OPERATORS, &draft.body, NULL);
}

/* Plan the last protocol version for one of the next blocks. */
static struct sim_tx *upgrade(struct sim_world *world)
{
	struct tx_draft draft = {.body = {.mode = 0}};
	struct op_upgrade op = {
		.version = world->setup->last_protocol,
		.height =
			world->checker.final_tip + 3 + world_random(world, 12),
	};

	ADD_OP(&draft, OP_UPGRADE, op_upgrade, &op);
	draft.body.valid_until = (uint64_t)valid_until(world);
	return registry_sign(
		world, &world->setup->authority, OPERATORS, &draft.body, NULL);
}

/* Find a flight's reservation at east that a take-off can end. Few flights are
 * in the air at a time, because none ever lands. */
static bool find_departure(
	const struct sim_world *world, struct record_reservation *out)
{
	const struct state *state = world->checker.ledger.state;
	struct record_reservation one;
	size_t flying = 0;
	bool is_found = false;

	for (uint32_t at = 0; state_reservation_next(state, &at, &one);) {
		flying += (one.flags & RECORD_AIRBORNE) != 0;
		if (one.pair.size > 0 && one.movement == MOVEMENT_DEPARTURE) {
			*out = one;
			is_found = true;
		}
	}
	return is_found && flying < 5;
}

/* A report of the old form names its reservation, and ends that take-off. */
static void report_v2(struct tx_draft *draft, const struct op_departed *fact,
	const struct record_reservation *departure)
{
	struct op_departed_v2 departed = {fact->port, fact->pad,
		.aircraft = fact->aircraft, .time = fact->time};
	struct op_landed_v2 landed = {fact->port, fact->pad,
		.aircraft = fact->aircraft, .time = fact->time};

	if (departure) {
		departed.reservation = view_of(&departure->id, ID_SIZE);
		ADD_OP(draft, OP_DEPARTED_V2, op_departed_v2, &departed);
	} else {
		ADD_OP(draft, OP_LANDED_V2, op_landed_v2, &landed);
	}
}

/* Let the controller of east report a take-off or, which is a lie, that an
 * aircraft has landed there. The flights go to west. Locks and sequences are
 * guessed, so most are wrong. */
static struct sim_tx *report(struct sim_world *world)
{
	struct record_reservation found;
	const struct record_reservation *departure =
		world_chance(world, 500) && find_departure(world, &found)
			? &found
			: NULL;
	struct tx_draft draft = {.body = {.mode = 0}};
	struct view pad = departure
				  ? departure->pad
				  : view_text(pads[0][world_random(world, 3)]);
	struct op_departed op = {
		port_name(0), pad, .time = (uint64_t)world_wall(world)};

	op.lock = world_random(world, 2);
	op.sequence = world_random(world, 3);
	op.aircraft = departure ? departure->aircraft : any_aircraft(world);
	struct op_landed lie = {op.port, op.pad, op.lock, op.sequence,
		op.aircraft, world_random(world, 2), op.time};

	if (check_protocol(world) < 3)
		report_v2(&draft, &op, departure);
	else if (departure)
		ADD_OP(&draft, OP_DEPARTED, op_departed, &op);
	else
		ADD_OP(&draft, OP_LANDED, op_landed, &lie);

	draft.body.valid_until = (uint64_t)valid_until(world);
	return registry_sign(world, &world->setup->controllers[0], OPERATORS,
		&draft.body, NULL);
}

/* Let a port's controller or the authority change its policy, as a node that is
 * up has it. */
static struct sim_tx *change_policy(
	struct sim_world *world, const struct sim_node *node)
{
	static const uint8_t kinds[] = {OP_SET_PORT_RULE, OP_SET_PORT_RULE,
		OP_SET_PORT_RULE, OP_SET_PRICE, OP_SET_PRICE, OP_SET_LOCAL_TIME,
		OP_REPORT_WEATHER, OP_SET_HOURS, OP_SET_HOLIDAYS,
		OP_SET_LOCATION};
	uint8_t body[OP_BODY_BYTES_MAX];
	const struct state *state = chain_state(replica_chain(node->replica));

	size_t port = world_random(world, SIM_PORTS);
	uint8_t kind = kinds[world_random(world, sizeof(kinds))];
	size_t size = world->write_policy_op(world, state, kind, port, body);
	struct tx tx = {
		.valid_until = (uint64_t)valid_until(world),
		.ops_count = 1,
		.ops = {{kind, view_of(body, size)}},
	};

	return registry_sign(world,
		world_chance(world, 200) ? &world->setup->authority
					 : &world->setup->controllers[port],
		OPERATORS, &tx, NULL);
}

static void any_draft(struct sim_world *world, struct tx_draft *draft)
{
	draft->body = (struct tx){.mode = world_random(world, 2)};
	size_t ops = world_chance(world, 800) ? 1 : 2;
	for (size_t i = 0; i < ops; i++)
		any_op(world, draft);
	draft->body.valid_until = (uint64_t)valid_until(world);
}

size_t client_random_group(
	struct sim_world *world, struct sim_tx *out[RANDOM_GROUP_MAX])
{
	struct tx_draft drafts[RANDOM_GROUP_MAX];
	struct tx *bodies[RANDOM_GROUP_MAX];
	uint32_t owner = any_operator(world);
	size_t count = (size_t)world_between(world, 2, RANDOM_GROUP_MAX);

	for (size_t i = 0; i < count; i++) {
		any_draft(world, &drafts[i]);
		bodies[i] = &drafts[i].body;
	}
	registry_sign_together(world, out, owner, bodies, count);
	return count;
}

struct sim_tx *client_large_tx(struct sim_world *world)
{
	static const uint8_t zeros[384];
	uint8_t bytes[OP_RESERVE_BYTES_MAX];
	uint32_t owner = any_operator(world);
	struct op_reserve op = {
		.port = port_name(0),
		.pad = any_pad(world, 0),
		.aircraft = view_text(""),
		.commitment = view_of(zeros, HASH_SIZE),
		.sealed = view_of(zeros, sizeof(zeros)),
		.price_max = PRICE_ANY,
		.hourly_max = PRICE_ANY,
	};
	struct tx tx = {.valid_until = (uint64_t)valid_until(world)};

	any_window(world, &op.start, &op.end);
	size_t size = op_reserve_encode(bytes, sizeof(bytes), &op);
	CHECK(size > 0);

	tx.ops_count = (size_t)world_between(world, 56, 64);
	for (size_t i = 0; i < tx.ops_count; i++)
		tx.ops[i] = (struct op){OP_RESERVE, view_of(bytes, size)};
	return registry_sign(
		world, &world->setup->operators[owner], owner, &tx, NULL);
}

struct sim_tx *client_random_tx(struct sim_world *world)
{
	if (client_must_set_time(world))
		return set_time(world);
	if (check_protocol(world) < world->setup->last_protocol &&
		world_chance(world, 15))
		return upgrade(world);
	if (world_chance(world, 50))
		return report(world);
	if (world_chance(world, 50)) {
		const struct sim_node *node =
			&world->nodes[world_random(world, world->node_count)];
		if (node->up)
			return change_policy(world, node);
	}

	struct tx_draft draft;
	uint32_t owner = any_operator(world);
	const struct keypair *pair = &world->setup->operators[owner];
	any_draft(world, &draft);

	if (world_chance(world, 10)) {
		owner = OPERATORS;
		pair = &world->setup->observer;
	} else if (world_chance(world, 10)) {
		owner = OPERATORS;
		pair = &world->setup->unknown_key;
	}

	return registry_sign(
		world, pair, owner, &draft.body, replayed(world, pair));
}
