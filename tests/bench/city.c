/* tests/bench/city.c -- makes the transactions of all flights in a city's day.
 */
#include "city.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "gen/table.h"
#include "support/keys.h"

enum {
	ALL_PADS = CITY_PORTS * CITY_PADS,
	SLOT_S = 120,
	CYCLE_S = 2 * SLOT_S, /* seconds for a departure and an arrival slot */
	AHEAD_S = 900,        /* time from the reservation to the departure */
};
#define T0 INT64_C(1700000000000)

static struct city city;
static char names[CITY_PORTS][8];
static const char *const pads[CITY_PADS] = {"a", "b", "c", "d"};
static uint64_t number;
/* Each clearance has one report, so this is also the sequence of that report.
 */
static uint32_t last_lock[ALL_PADS];

static void add_party(struct keypair *pair, uint8_t role, uint8_t a, uint8_t b)
{
	struct genesis *genesis = &city.genesis;
	uint8_t seed[32] = {a, b, 3};

	keypair_from_seed(pair, seed);
	genesis->parties[genesis->party_count++] = (struct record_party){
		.key = pair->key,
		.name = view_text("party"),
		.role = role,
		.quota = role == ROLE_OPERATOR ? 999999 : 0,
		.up = 1,
	};
}

static void add_port(uint8_t i)
{
	struct genesis *genesis = &city.genesis;
	struct record_port *port = &genesis->ports[genesis->port_count++];

	add_party(&city.controllers[i], ROLE_CONTROLLER, 2, i);
	snprintf(names[i], sizeof(names[i]), "port%02d", i);
	port->name = view_text(names[i]);
	port->controller = city.controllers[i].key;
	port->duration = 100000;
	port->before = port->after = 10000;
	for (int k = 0; k < CITY_PADS; k++)
		port->pads[port->pads_count++] = (struct record_pad){
			.name = view_text(pads[k]),
			.group = view_text(pads[k]),
			.open = 1,
		};
}

struct city *city_open(void)
{
	for (unsigned i = 0; i < CITY_NODES; i++)
		city.nodes[i] = pair_of(1 + i);
	city.genesis.time = T0;
	city.genesis.protocol_version = protocol_supported();
	for (uint8_t i = 0; i < CITY_OPERATORS; i++)
		add_party(&city.operators[i], ROLE_OPERATOR, 1, i);
	for (uint8_t i = 0; i < CITY_PORTS; i++)
		add_port(i);
	return &city;
}

time_ms city_time(int64_t second)
{
	return T0 + second * 1000;
}

/* ---- the data of a flight ---- */

struct flight {
	int pad, landing; /* pads of departure and landing, 0 to ALL_PADS - 1 */
	int64_t leaves, lands;
	char aircraft[24];
	struct id ids[2];
	const struct keypair *operator_pair;
};

static int64_t stagger(int pad)
{
	return (int64_t)pad * SLOT_S / ALL_PADS;
}

/* Compute the ids of a flight's reservations from their transaction's id. */
static void set_reservation_ids(struct flight *flight, const struct id *tx)
{
	for (uint8_t i = 0; i < 2; i++) {
		struct view parts[] = {
			view_text("perch/reservation"),
			view_of(&flight->operator_pair->key, KEY_SIZE),
			view_of(tx, ID_SIZE),
			view_of(&i, 1),
		};
		struct hash hash = hash_parts(parts, 4);
		memcpy(&flight->ids[i], &hash, ID_SIZE);
	}
}

/* Return the flight that leaves from this pad at this time. Pad and time
 * determine all its other data. */
static struct flight flight_of(int pad, int64_t leaves)
{
	struct flight flight = {
		.pad = pad,
		.landing = (pad + 17 * CITY_PADS) % ALL_PADS,
		.leaves = leaves,
		.operator_pair = &city.operators[pad % CITY_OPERATORS],
	};
	int64_t phase = stagger(flight.landing) + SLOT_S;
	int64_t late = (leaves + 480 - phase) % CYCLE_S;
	struct id tx = {{9}};

	flight.lands = leaves + 480 + (late == 0 ? 0 : CYCLE_S - late);
	snprintf(flight.aircraft, sizeof(flight.aircraft), "F%dN%lld", pad,
		(long long)(leaves % 100000000));
	memcpy(tx.bytes + 4, &pad, 4);
	memcpy(tx.bytes + 8, &leaves, 8);
	set_reservation_ids(&flight, &tx);
	return flight;
}

/* ---- the transactions of a flight ---- */

enum step { RESERVE, ASK, CLEAR, DEPART, ASK_2, CLEAR_2, LAND, VACATE, STEPS };

static size_t write_reserve(
	const struct flight *flight, bool lands, uint8_t out[1280])
{
	int pad = lands ? flight->landing : flight->pad;
	time_ms start = city_time(lands ? flight->lands : flight->leaves);
	struct op_reserve op = {
		.port = view_text(names[pad / CITY_PADS]),
		.pad = view_text(pads[pad % CITY_PADS]),
		.start = (uint64_t)start,
		.end = (uint64_t)(start + 100000),
		.aircraft = view_text(flight->aircraft),
		.pair = 1,
		.movement = lands ? MOVEMENT_ARRIVAL : MOVEMENT_DEPARTURE,
	};

	return op_reserve_encode(out, 1280, &op);
}

/* Nothing changes a take-off before its request, so it has its first version.
 */
static size_t write_request(
	const struct flight *flight, bool lands, uint8_t out[1280])
{
	int pad = lands ? flight->landing : flight->pad;
	struct op_request_clearance op = {
		.reservation = flight->ids[lands],
		.movement = lands ? MOVEMENT_ARRIVAL : MOVEMENT_DEPARTURE,
		.port = view_text(names[pad / CITY_PADS]),
		.pad = view_text(pads[pad % CITY_PADS]),
		.version = 1,
	};

	return op_request_clearance_encode(out, 1280, &op);
}

static size_t write_clear(
	const struct flight *flight, bool lands, int64_t now, uint8_t out[1280])
{
	struct op_clear op = {
		.reservation = flight->ids[lands],
		.nonce = 1,
		.movement = lands ? MOVEMENT_ARRIVAL : MOVEMENT_DEPARTURE,
		.until = (uint64_t)city_time(now + 60),
		.pad_state = lands ? 1 : 2,
		.on_pad = view_text(lands ? "" : flight->aircraft),
		.measured = (uint64_t)city_time(now),
	};

	last_lock[lands ? flight->landing : flight->pad]++;
	return op_clear_encode(out, 1280, &op);
}

static size_t write_fact(
	const struct flight *flight, enum step step, uint8_t out[1280])
{
	int pad = step == DEPART ? flight->pad : flight->landing;
	struct op_departed op = {
		.port = view_text(names[pad / CITY_PADS]),
		.pad = view_text(pads[pad % CITY_PADS]),
		.lock = last_lock[pad],
		.sequence = last_lock[pad],
		.aircraft = view_text(flight->aircraft),
	};
	struct op_landed landed = {op.port, op.pad, op.lock, op.sequence,
		op.aircraft, .identified = 1};
	struct op_vacated vacated = {op.port, op.pad, 0};

	if (step == DEPART)
		return op_departed_encode(out, 1280, &op);
	return step == LAND ? op_landed_encode(out, 1280, &landed)
			    : op_vacated_encode(out, 1280, &vacated);
}

static size_t write_step(const struct flight *flight, enum step step,
	int64_t now, uint8_t out[1280], uint64_t *kind)
{
	static const uint64_t kinds[STEPS] = {OP_RESERVE, OP_REQUEST_CLEARANCE,
		OP_CLEAR, OP_DEPARTED, OP_REQUEST_CLEARANCE, OP_CLEAR,
		OP_LANDED, OP_VACATED};

	*kind = kinds[step];
	if (step == RESERVE)
		return write_reserve(flight, false, out);
	if (step == ASK || step == ASK_2)
		return write_request(flight, step == ASK_2, out);
	if (step == CLEAR || step == CLEAR_2)
		return write_clear(flight, step == CLEAR_2, now, out);
	return write_fact(flight, step, out);
}

static const struct keypair *signer(const struct flight *flight, enum step step)
{
	int pad =
		step == CLEAR || step == DEPART ? flight->pad : flight->landing;

	if (step == RESERVE || step == ASK || step == ASK_2)
		return flight->operator_pair;
	return &city.controllers[pad / CITY_PADS];
}

static void add_tx(struct mempool *pool, const struct flight *flight,
	enum step step, int64_t now)
{
	static uint8_t bodies[2][1280], out[TX_BYTES_MAX];
	static struct tx tx;
	const struct keypair *pair = signer(flight, step);
	struct tx_view view;
	uint64_t kind;
	size_t size = write_step(flight, step, now, bodies[0], &kind);

	CHECK(size > 0);
	memset(&tx, 0, sizeof(tx));
	tx.wallet = pair->key;
	tx.valid_until = (uint64_t)city_time(now + 60);
	tx.ops[tx.ops_count++] =
		(struct op){.kind = kind, .body = view_of(bodies[0], size)};
	number++;
	memcpy(&tx.id, &number, sizeof(number));
	if (step == RESERVE) {
		tx.id = (struct id){{9}};
		memcpy(tx.id.bytes + 4, &flight->pad, 4);
		memcpy(tx.id.bytes + 8, &flight->leaves, 8);
		size = write_reserve(flight, true, bodies[1]);
		tx.ops[tx.ops_count++] = (struct op){
			.kind = kind, .body = view_of(bodies[1], size)};
	}
	size = tx_sign(out, &tx, pair, &city.genesis.network);
	enum err err = tx_open(&view, view_of(out, size));
	CHECK(err == ERR_OK);
	err = mempool_put(pool, &view, &view.body.wallet, false);
	CHECK(err == ERR_OK);
}

void city_fill(struct mempool *pool, int64_t now)
{
	/* Times of a flight's eight transactions, in seconds: the first four
	 * count from the reserved departure, the others from the reserved
	 * landing. */
	static const int64_t after[STEPS] = {-AHEAD_S, 1, 2, 3, 1, 2, 3, 30};

	static int64_t flying[ALL_PADS]; /* seconds from departure to landing */

	if (now == 1)
		memset(last_lock, 0, sizeof(last_lock));
	for (int pad = 0; flying[ALL_PADS - 1] == 0 && pad < ALL_PADS; pad++) {
		struct flight flight = flight_of(pad, stagger(pad));
		flying[pad] = flight.lands - flight.leaves;
	}
	for (int pad = 0; pad < ALL_PADS; pad++) {
		for (enum step step = RESERVE; step < STEPS; step++) {
			bool lands = step >= ASK_2;
			int64_t leaves = now - after[step];

			if (lands)
				leaves -= flying[pad];
			if (leaves < AHEAD_S ||
				(leaves - stagger(pad)) % CYCLE_S != 0)
				continue;
			struct flight flight = flight_of(pad, leaves);
			add_tx(pool, &flight, step, now);
		}
	}
}
