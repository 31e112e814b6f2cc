/* run/cluster/traffic.c -- perch-traffic: makes random reservations at a steady
 * rate, for run/cluster.sh and for tests. Some are cancelled again.
 *
 * Two wallets compete for the same slots, so that the ledger refuses some. Each
 * result is one JSON line, with `id`, `status`, `code` and `height`.
 */
#include <stdlib.h>

#include <perch/client.h>

#include "base/check.h"
#include "base/random.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "config/duration.h"
#include "config/genesis.h"
#include "text/json.h"
#include "service/options.h"
#include "service/output.h"
#include "service/process.h"
#include "text/number.h"

#define NOTICE_MS_MAX (INT64_C(30) * 86400000) /* any that a port can set */

enum { RECENT = 64, OPEN_REQUESTS_MAX = 256, WALLETS = 2, AHEAD_SLOTS = 24 };

static struct setting settings[] = {
	{"genesis", "FILE", "genesis file of the network", NULL, true},
	{"key", "FILE", "key file of the first wallet", NULL, true},
	{"other", "FILE", "key file of the second wallet", NULL, true},
	{"chain", "NAME",
		"chain to use, if the genesis defines several (default: the "
		"first chain)"},
	{"timeout", "TIME",
		"how long to wait for the outcome of a transaction (default: "
		"10s)",
		"10s"},
	{"rate", "TX/S", "transactions per second (default: 1)", "1"},
	{"max-price", "AMOUNT",
		"agree to a port's price, and to its hourly rate, up to this "
		"amount (default: 10000)",
		"10000"},
	{"currency", "CODE", "currency of --max-price (default: JPY)", "JPY"},
	{"skip", "N",
		"leave the next N slots of each pad to others (default: 0)",
		"0"},
	{"seed", "N", "seed of the random numbers (default: 1)", "1"},
	{0},
};

static struct options options = {
	.program = "perch-traffic",
	.doc = "Make random reservations until stopped, and cancel some.",
	.settings = settings,
	.has_config = true,
	.reads_any_file = true,
};

struct actor {
	struct perch *client;
	unsigned open_requests;
	size_t recent_count; /* granted reservations, to be cancelled later */
	struct perch_id recent[RECENT];
};

struct traffic {
	struct genesis genesis;
	struct random random;
	struct actor actors[WALLETS];
};

static void make_reservation(struct traffic *traffic, struct perch_tx *tx)
{
	const struct genesis *genesis = &traffic->genesis;
	size_t index = random_below(&traffic->random, genesis->port_count);
	struct perch_port port;
	uint64_t limit =
		options_number(&options, "max-price", 0, PERCH_PRICE_ANY - 1);
	struct perch_reserve reserve = {.port = port.name,
		.price_max = limit,
		.hourly_max = limit,
		.currency = options_text(&options, "currency"),
		.notice_max = NOTICE_MS_MAX};
	int64_t slot;
	enum perch_err err;

	record_port_export(&port, &genesis->ports[index]);
	index = random_below(&traffic->random, port.pads_count);
	reserve.pad = port.pads[index].name;
	slot = (perch_now() + port.lead) / port.duration + 1 +
	       (int64_t)options_number(&options, "skip", 0, AHEAD_SLOTS) +
	       (int64_t)random_below(&traffic->random, AHEAD_SLOTS);
	reserve.start = slot * port.duration;
	reserve.end = reserve.start + port.duration - port.before - port.after;
	err = perch_tx_reserve(tx, &reserve);
	if (err != PERCH_OK) /* names from the genesis are valid */
		options_refuse(&options, "currency",
			"expected a currency code like JPY");
}

static void send_one(struct traffic *traffic)
{
	struct actor *actor =
		&traffic->actors[random_below(&traffic->random, WALLETS)];
	struct perch_tx tx;
	uint64_t request;

	if (actor->open_requests == OPEN_REQUESTS_MAX)
		return; /* requests wait: the network is slower than --rate */
	perch_tx_start(&tx, PERCH_ALL);
	if (actor->recent_count == RECENT ||
		(actor->recent_count > 0 &&
			random_chance(&traffic->random, 300))) {
		size_t index =
			random_below(&traffic->random, actor->recent_count);
		enum perch_err err =
			perch_tx_cancel(&tx, &actor->recent[index]);

		CHECK(err == PERCH_OK);
		actor->recent[index] = actor->recent[--actor->recent_count];
	} else {
		make_reservation(traffic, &tx);
	}
	if (perch_submit(actor->client, &tx, PERCH_FINAL, &request) == PERCH_OK)
		actor->open_requests++;
}

static void on_tx_status(
	struct actor *actor, const struct perch_tx_status *tx_status)
{
	const struct perch_outcome *op =
		tx_status->op_count > 0 ? tx_status->ops : NULL;
	unsigned code =
		tx_status->code == 0 && op != NULL ? op->code : tx_status->code;
	char line[256];
	struct json json = json_of(line, sizeof(line));
	json_object(&json, NULL);
	json_hex(&json, "id", view_of(&tx_status->id, sizeof(tx_status->id)));
	json_text(&json, "status", perch_status_name(tx_status->status));
	json_text(&json, "code",
		tx_status->has_receipt ? perch_refusal_name(code) : "unknown");
	json_number(&json, "height", (int64_t)tx_status->height);
	json_end(&json);
	puts(json_line(&json));
	fflush(stdout);
	actor->open_requests--;
	if (tx_status->status == PERCH_FINAL && code == 0 && op != NULL &&
		op->has_slot && actor->recent_count < RECENT)
		actor->recent[actor->recent_count++] = op->reservation;
}

/* Send transactions at this rate until a signal comes. The loop waits for
 * events of the first wallet's client only, and polls the second one in
 * between. */
static void run(struct traffic *traffic, double rate)
{
	uint64_t start = clock_monotonic_us(), sent = 0;

	for (;;) {
		double passed = (double)(clock_monotonic_us() - start) / 1e6;
		struct perch_event event;

		for (; (double)sent < passed * rate; sent++)
			send_one(traffic);
		for (size_t i = 0; i < WALLETS; i++) {
			struct actor *actor = &traffic->actors[i];
			int64_t wait = i == 0 ? 5 : 0;

			while (perch_next(actor->client, &event, wait)) {
				if (event.type == PERCH_EVENT_WAKE)
					return;
				if (event.type == PERCH_EVENT_TX_STATUS)
					on_tx_status(actor, event.tx_status);
				wait = 0;
			}
		}
	}
}

static void open_wallets(struct traffic *traffic)
{
	static struct perch_network network;
	static const char *const keys[WALLETS] = {"key", "other"};
	const char *path = options_text(&options, "genesis");
	char why[GENESIS_WHY + PERCH_WHY_MAX] =
		"the genesis has no ports to book";
	uint8_t seed[32];
	struct perch_config config = {
		.network = &network,
		.seed = seed,
	};

	if (duration_parse(options_text(&options, "timeout"),
		    &config.timeout_ms) != ERR_OK)
		options_refuse(&options, "timeout",
			"expected a duration above zero, like 10s");
	if (perch_genesis_read(path, &network, why) != PERCH_OK ||
		genesis_load(&traffic->genesis, path, why) != ERR_OK ||
		traffic->genesis.port_count == 0)
		options_refuse(&options, "genesis", why);
	if (perch_chain_select(
		    &network, options_text(&options, "chain"), why) != PERCH_OK)
		options_refuse(&options, "chain", why);

	for (size_t i = 0; i < WALLETS; i++) {
		struct perch **client = &traffic->actors[i].client;
		config.prove = i == 0; /* nodes get both kinds of requests */
		if (perch_key_read(options_text(&options, keys[i]), NULL, seed,
			    why) != PERCH_OK ||
			perch_open(client, &config, why) != PERCH_OK)
			options_refuse(&options, keys[i], why);
	}
}

int main(int argc, char **argv)
{
	static struct traffic traffic;
	options_read(&options, argc, argv);
	limits_set();
	double rate;
	if (!number_parse(&rate, options_text(&options, "rate")) || rate <= 0 ||
		rate > 100000)
		options_refuse(&options, "rate", "expected a number above 0");
	random_seed(&traffic.random,
		options_number(&options, "seed", 0, UINT64_MAX));
	int signals = signals_open();
	open_wallets(&traffic);
	perch_wake_on(traffic.actors[0].client, signals);
	output_in_background(true);
	run(&traffic, rate);
	for (size_t i = 0; i < WALLETS; i++)
		perch_close(&traffic.actors[i].client);
	return !output_flush(options.program);
}
