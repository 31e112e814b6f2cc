/* tests/bench/fill.c -- perch-fill: fills a running network with ports,
 * operators and flights.
 *
 * The network has the genesis and the keys of network.py. This program uses
 * only libperch, so the nodes write all their files themselves. It ends with
 * exit code 1 at the first transaction that has another result than planned.
 *
 * Each pad has one aircraft. All aircraft fly in rounds, which are spread over
 * the next 30 days. In each round, each pad has one take-off and one landing.
 * Their windows are the second half of a minute, and perch-load reserves the
 * first half, so the two programs never conflict.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <perch/client.h>

#include "base/check.h"
#include "contract/contract.h"
#include "service/options.h"
#include "service/process.h"

enum {
	WALLETS_MAX = 1000,
	PADS = 4, /* pads of each port */
	MINUTE_MS = 60000,
	FIRST_MINUTE = 6 * 60, /* no reservation ends during a benchmark */
	MINUTES = 29 * 24 * 60,
	FLIGHT_MINUTES = 11, /* odd, while take-offs have even minutes */
	ROUNDS_MAX = 1000,
	/* A node searches the whole transaction for the other half of each
	 * flight, so larger transactions fill no faster. */
	TX_FLIGHTS = 16,
	PRICE_MAX = 1000,
	REQUEST_TIMEOUT_MS = 50000,
	SCATTER = 7919, /* a prime */
};

static struct setting settings[] = {
	{"network", "DIR", "directory of the genesis and the keys", NULL, true},
	{"wallets", "N", "operators of the genesis (64)", "64"},
	{"first-port", "N", "ports of the genesis (20)", "20"},
	{"ports", "N", "register ports until there are so many (20)", "20"},
	{"operators", "N", "register so many more, which book nothing", "0"},
	{"reservations", "N", "book half as many flights", "0"},
	{"prices", NULL, "the new ports have a price; reservations accept it"},
	{"ending", "N", "book so many windows of a second", "0"},
	{"ending-at", "MS", "the time at which the first of these begin", "0"},
	{0},
};

/* A client with at most one transaction under way. */
struct sender {
	struct perch *client;
	uint64_t request; /* 0: none is under way */
};

static struct perch_tx tx;
static bool has_prices;

static _Noreturn void fail(const char *what, const char *why)
{
	fprintf(stderr, "perch-fill: %s: %s\n", what, why);
	exit(1);
}

static void open_sender(
	struct sender *sender, const char *directory, const char *key_file)
{
	static struct perch_network network;
	char path[PERCH_PATH_MAX], why[PERCH_WHY_MAX];
	uint8_t seed[32];
	struct perch_config config = {
		.network = &network,
		.seed = seed,
		.requests_max = 2,
		.timeout_ms = REQUEST_TIMEOUT_MS,
	};

	snprintf(path, sizeof(path), "%s/genesis.zpl", directory);
	if (network.node_count == 0 &&
		perch_genesis_read(path, &network, why) != PERCH_OK)
		fail(path, why);
	snprintf(path, sizeof(path), "%s/%s", directory, key_file);
	if (perch_key_read(path, NULL, seed, why) != PERCH_OK ||
		perch_open(&sender->client, &config, why) != PERCH_OK)
		fail(path, why);
}

/* Wait for the sender's transaction, and check its result. */
static void finish(struct sender *sender)
{
	struct perch_event event;

	if (sender->request == 0)
		return;
	enum perch_err err =
		perch_wait(sender->client, sender->request, &event);
	CHECK(err == PERCH_OK);
	sender->request = 0;

	if (event.failure != NULL)
		fail("a transaction is not final", event.failure->text);
	const struct perch_tx_status *status = event.tx_status;
	unsigned code = status->code;
	for (size_t i = 0; i < status->op_count; i++) {
		const char *name = perch_refusal_name((uint8_t)code);

		if (code == 0 || strcmp(name, "rolled_back") == 0)
			code = status->ops[i].code;
	}
	if (code != 0)
		fail("an operation is refused",
			perch_refusal_name((uint8_t)code));
}

/* Send `tx`, unless it is empty, and start the next one. */
static void send_tx(struct sender *sender)
{
	if (tx.op_count == 0)
		return;
	finish(sender);
	enum perch_err err = perch_submit(
		sender->client, &tx, PERCH_FINAL, &sender->request);
	CHECK(err == PERCH_OK);
	perch_tx_start(&tx, PERCH_ALL);
}

/* ---- ports and parties ---- */

/* Add a party. No file gets its key, so it never signs. */
static struct perch_key add_party(enum perch_role role, unsigned number)
{
	uint8_t seed[32] = {(uint8_t)role};
	char name[PERCH_NAME_MAX + 1];

	memcpy(seed + 1, &number, sizeof(number));
	struct perch_key key = perch_key_of(seed);
	snprintf(name, sizeof(name), "%s%u",
		role == PERCH_ROLE_OPERATOR ? "idle" : "c", number);
	enum perch_err err =
		perch_tx_register_party(&tx, &key, name, role, 100);
	CHECK(err == PERCH_OK);
	return key;
}

/* Add a port with its controller. The ports are on a grid of about 4 km, as in
 * network.py. */
static void add_port(unsigned number)
{
	static struct perch_port port = {
		.duration = 5 * MINUTE_MS, .pads_count = PADS};
	unsigned row = number / 128, column = number % 128;

	port.controller = add_party(PERCH_ROLE_CONTROLLER, number);
	snprintf(port.name, sizeof(port.name), "p%u", number);
	for (int i = 0; i < PADS; i++)
		port.pads[i].name[0] = (char)('a' + i);
	enum perch_err err = perch_tx_register_port(&tx, &port);
	CHECK(err == PERCH_OK);
	err = perch_tx_set_location(
		&tx, port.name, 34 + 0.04 * row, 135 + 0.04 * column);
	CHECK(err == PERCH_OK);

	struct perch_set_price price = {
		.port = port.name,
		.name = "base",
		.formula = "300 + 20 * length",
		.currency = "JPY",
	};
	if (has_prices)
		err = perch_tx_set_price(&tx, &price);
	CHECK(err == PERCH_OK);
}

static void enrol(struct sender *authority, unsigned first_port, unsigned ports,
	unsigned operators)
{
	for (unsigned i = first_port; i < ports; i++) {
		if (tx.op_count + 4 > PERCH_OPS_MAX)
			send_tx(authority);
		add_port(i);
	}
	for (unsigned i = 0; i < operators; i++) {
		if (tx.op_count == PERCH_OPS_MAX)
			send_tx(authority);
		add_party(PERCH_ROLE_OPERATOR, i);
	}
	send_tx(authority);
	finish(authority);
}

/* ---- flights ---- */

struct plan {
	uint64_t pads; /* pads of all ports together */
	uint64_t flights;
	uint64_t round_minutes; /* an even number */
	int64_t begin;          /* start of the first round, in ms */
};

struct pad_name {
	char port[16], pad[2];
};

static struct perch_reserve window_at(struct pad_name *room, uint64_t pad,
	const char *aircraft, int64_t start, int64_t length)
{
	snprintf(room->port, sizeof(room->port), "p%u", (unsigned)(pad / PADS));
	snprintf(room->pad, sizeof(room->pad), "%c", (char)('a' + pad % PADS));
	return (struct perch_reserve){
		.port = room->port,
		.pad = room->pad,
		.aircraft = aircraft,
		.start = start,
		.end = start + length,
		.price_max = has_prices ? PRICE_MAX : 0,
		.hourly_max = has_prices ? 60 * PRICE_MAX : 0,
		.currency = has_prices ? "JPY" : NULL,
	};
}

/* Add an aircraft's flight to the next port. */
static void add_flight(const struct plan *plan, uint64_t round, uint64_t number)
{
	uint64_t pad = (number + round * PADS) % plan->pads;
	uint64_t choices = (plan->round_minutes - FLIGHT_MINUTES) / 2;
	uint64_t minute =
		round * plan->round_minutes + 2 * (pad * SCATTER % choices);
	int64_t leaves =
		plan->begin + (int64_t)minute * MINUTE_MS + MINUTE_MS / 2;
	struct pad_name from, to;
	char aircraft[PERCH_NAME_MAX + 1];

	snprintf(aircraft, sizeof(aircraft), "1581F%015u", (unsigned)number);
	struct perch_reserve departure =
		window_at(&from, pad, aircraft, leaves, MINUTE_MS / 2);
	struct perch_reserve arrival = window_at(&to, (pad + PADS) % plan->pads,
		aircraft, leaves + FLIGHT_MINUTES * MINUTE_MS, MINUTE_MS / 2);
	enum perch_err err = perch_tx_pair(&tx, &departure, &arrival);
	CHECK(err == PERCH_OK);
}

static uint64_t rounds_of(const struct plan *plan)
{
	return (plan->flights + plan->pads - 1) / plan->pads;
}

/* Book all flights, round by round. Each TX_FLIGHTS aircraft in a row belong to
 * one operator. */
static void book(struct plan *plan, struct sender *operators, size_t count)
{
	plan->round_minutes = MINUTES / rounds_of(plan) / 2 * 2;
	plan->begin = (perch_now() / MINUTE_MS + FIRST_MINUTE) * MINUTE_MS;

	for (uint64_t flight = 0; flight < plan->flights; flight++) {
		uint64_t number = flight % plan->pads;

		add_flight(plan, flight / plan->pads, number);
		if ((number + 1) % TX_FLIGHTS == 0 ||
			number + 1 == plan->pads || flight + 1 == plan->flights)
			send_tx(&operators[number / TX_FLIGHTS % count]);
	}
}

/* Book windows that end as closely together as the pads allow: each second, one
 * on each pad. */
static void book_ending(uint64_t pads, uint64_t windows, int64_t begin,
	struct sender *operators, size_t count)
{
	for (uint64_t i = 0; i < windows; i++) {
		struct pad_name room;
		struct perch_reserve reserve = window_at(&room, i % pads, NULL,
			begin + (int64_t)(i / pads) * WINDOW_MS_MIN,
			WINDOW_MS_MIN);

		enum perch_err err = perch_tx_reserve(&tx, &reserve);
		CHECK(err == PERCH_OK);
		if (tx.op_count == PERCH_OPS_MAX || i + 1 == windows)
			send_tx(&operators[i / PERCH_OPS_MAX % count]);
	}
}

int main(int argc, char **argv)
{
	static struct sender authority, operators[WALLETS_MAX];
	struct options given = {
		.program = "perch-fill",
		.doc = "Fill a network with ports, operators and flights.",
		.settings = settings,
	};

	options_read(&given, argc, argv);
	const char *directory = options_text(&given, "network");
	size_t count = options_number(&given, "wallets", 1, WALLETS_MAX);
	CHECK(count > 0);
	unsigned ports = (unsigned)options_number(&given, "ports", 2, 1 << 20);
	struct plan plan = {.pads = (uint64_t)ports * PADS};
	uint64_t most = 2 * plan.pads * ROUNDS_MAX;
	plan.flights = options_number(&given, "reservations", 0, most) / 2;
	has_prices = options_flag(&given, "prices");
	limits_set();

	perch_tx_start(&tx, PERCH_ALL);
	open_sender(&authority, directory, "authority.key");
	enrol(&authority,
		(unsigned)options_number(&given, "first-port", 0, ports), ports,
		(unsigned)options_number(&given, "operators", 0, 1 << 20));
	perch_close(&authority.client);

	for (size_t i = 0; i < count; i++) {
		char file[32];

		snprintf(file, sizeof(file), i > 0 ? "%s.%zu" : "%s",
			"load.key", i);
		open_sender(&operators[i], directory, file);
	}
	if (plan.flights > 0)
		book(&plan, operators, count);
	book_ending(plan.pads, options_number(&given, "ending", 0, most),
		(int64_t)options_number(&given, "ending-at", 0, INT64_MAX),
		operators, count);
	for (size_t i = 0; i < count; i++) {
		finish(&operators[i]);
		perch_close(&operators[i].client);
	}
	return 0;
}
