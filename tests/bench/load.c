/* tests/bench/load.c -- perch-load: sends transactions at a fixed rate, or
 * keeps a fixed number of them pending, and measures the time of each from the
 * call to "final".
 *
 * The genesis names its ports p0, p1 ... and their pads a, b ... The
 * transactions reserve one window after another. With --conflicts, every third
 * reservation asks for a window that is taken. --live limits the live
 * reservations. At the limit, the program cancels the oldest ones or, with
 * --fill, ends. SIGUSR1 ends it, too.
 *
 * With --wallets, as many wallets share the pending transactions evenly. Each
 * has its own key (the files KEY, KEY.1, KEY.2 ...) and its own connection.
 * Each transaction is one call of perch_submit, so libperch decides which of
 * them share a signature.
 *
 * Prints one JSON line. Refused transactions are counted by refusal code. They
 * count in `max_ms`, but not as throughput or in the percentiles.
 */
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <perch/client.h>

#include "base/check.h"
#include "clock/clock.h"
#include "samples.h"
#include "service/options.h"
#include "service/process.h"

enum {
	LATENCIES_MAX = 4000000,
	PENDING_MAX = 16384,
	LIVE_MAX = 1 << 22,
	PORTS_MAX = 16384,
	SCATTER = 104729, /* a prime, so the factor of no number of pads */
	/* Windows start within this many minutes. A ledger accepts windows up
	 * to 43,200 minutes ahead. */
	MINUTES_MAX = 40000,
	FAILURES_MAX = 8,
	WALLETS_MAX = 1000,
	OLDEST_MS = 20, /* time to wait for the oldest transaction alone */
};

static struct setting settings[] = {
	{"genesis", "FILE", "the network", NULL, true},
	{"key", "FILE", "the operator's key", NULL, true},
	{"name", "NAME", "name of this measurement", "load"},
	{"flight", "N", "most transactions under way (1)", "1"},
	{"rate", "N", "transactions a second; 0: as fast as answered", "0"},
	{"seconds", "N", "duration (5)", "5"},
	{"ops", "N", "reservations in each transaction (1)", "1"},
	{"ports", "N", "ports of the genesis (20)", "20"},
	{"pads", "N", "pads of each port (4)", "4"},
	{"conflicts", NULL, "every third window is taken"},
	{"pay", NULL, "accept the prices of perch-fill"},
	{"scatter", NULL,
		"reserve at distant ports in turn, not at neighbours"},
	{"prove", NULL, "verify the signatures of each block, as wallets do"},
	{"node", "NAME", "ask only this node"},
	{"chain", "NAME",
		"chain to use, if the genesis defines several (default: the "
		"first chain)"},
	{"wallets", "N", "number of wallets (1)", "1"},
	{"seed", "N", "first window", "0"},
	{"live", "N", "most live reservations (60000)", "60000"},
	{"fill", NULL, "end when as many live; cancel none"},
	{0},
};

static struct {
	const char *name;
	bool pays;
	unsigned pending_max, ports, pads, ops, live, wallets;
	bool conflicts, fill, proves, scatters;
	double rate, seconds;
} options;

static volatile sig_atomic_t must_end;

struct wallet {
	struct perch *client;
	unsigned pending_count;
	/* Its live reservations, oldest first, in a ring of options.live. With
	 * --fill, none is cancelled, so there is no ring. */
	struct perch_id *live;
	size_t live_first, live_count;
};

struct pending_tx {
	struct wallet *wallet;
	uint64_t request;
	uint64_t sent_us;
	bool cancels;
	unsigned ops;
};

/* Transactions that failed without a receipt, by error code. */
struct failure {
	char code[PERCH_NAME_MAX + 1];
	uint64_t count;
};

struct counts {
	uint64_t sent;
	/* Transactions whose operations were all granted: `granted` counts
	 * those that reserve, `cancels` those that cancel. */
	uint64_t granted, cancels;
	/* `partly`: transactions with some operations refused. `refused`: with
	 * all operations refused. */
	uint64_t partly, refused;
	uint64_t longest_us; /* longest time until any answer */
	uint64_t lost;       /* transactions without a receipt */
	uint64_t ops_granted, ops_cancelled, ops_refused;
	uint64_t refused_by[UINT8_MAX + 1]; /* refused operations, by code */
	size_t failure_count;
	struct failure failures[FAILURES_MAX];
};

struct load {
	struct wallet wallets[WALLETS_MAX];
	struct wallet *reading; /* has had the last event, and may have more */
	unsigned turn;          /* index of the wallet that has sent last */
	uint64_t next_window;
	int64_t epoch; /* start time of the first window */
	struct pending_tx pending[PENDING_MAX]; /* oldest first */
	size_t pending_count;
	size_t live_count;  /* live reservations of all wallets */
	size_t pending_ops; /* number of operations in pending transactions */
	struct counts counts;
	uint32_t *latencies; /* time from the call to "final", in us */
	size_t latency_count;
};

/* Return port, pad and start of the window with this number. A window is 30 s
 * long, and each pad has one every minute. */
static void window(const struct load *load, uint64_t number, char port[16],
	char pad[4], int64_t *start)
{
	unsigned pads = options.ports * options.pads;
	unsigned pad_index =
		(unsigned)(number * (options.scatters ? SCATTER : 1) % pads);
	snprintf(port, 16, "p%u", pad_index / options.pads);
	snprintf(pad, 4, "%c", (char)('a' + pad_index % options.pads));
	*start = load->epoch + (int64_t)(number / pads) * 60000;
}

static int64_t next_epoch(void)
{
	return (perch_now() / 60000 + 10) * 60000;
}

/* Return the number of the next window. After the last window, start again at
 * 0: the oldest reservations have been cancelled by then. */
static uint64_t take_window(struct load *load)
{
	uint64_t pads = (uint64_t)options.ports * options.pads;
	if (load->next_window >= pads * MINUTES_MAX) {
		load->next_window = 0;
		load->epoch = next_epoch();
	}
	return load->next_window++;
}

static void write_reserves(struct load *load, struct perch_tx *tx)
{
	for (unsigned i = 0; i < options.ops; i++) {
		char port[16], pad[4];
		int64_t start;
		uint64_t number = take_window(load);
		if (options.conflicts && number % 3 == 2)
			number -= 1;
		window(load, number, port, pad, &start);
		struct perch_reserve reserve = {
			.port = port,
			.pad = pad,
			.start = start,
			.end = start + 30000,
		};
		if (options.pays) {
			reserve.price_max = 1000;
			reserve.hourly_max = 60000;
			reserve.currency = "JPY";
		}
		enum perch_err err = perch_tx_reserve(tx, &reserve);
		CHECK(err == PERCH_OK);
	}
}

static void write_cancels(
	struct load *load, struct wallet *wallet, struct perch_tx *tx)
{
	for (unsigned i = 0; i < options.ops; i++) {
		enum perch_err err =
			perch_tx_cancel(tx, &wallet->live[wallet->live_first]);
		CHECK(err == PERCH_OK);
		wallet->live_first = (wallet->live_first + 1) % options.live;
		wallet->live_count--;
		load->live_count--;
	}
}

/* True if the live reservations stay within --live, even if the next
 * transaction and all pending ones are granted. */
static bool has_room(const struct load *load)
{
	return load->live_count + load->pending_ops + options.ops <=
	       options.live;
}

static bool may_send(const struct load *load)
{
	return load->pending_count < options.pending_max &&
	       (has_room(load) || !options.fill);
}

/* Return the next wallet that has less than its part of the pending
 * transactions. */
static struct wallet *next_wallet(struct load *load)
{
	do
		load->turn = (load->turn + 1) % options.wallets;
	while (load->wallets[load->turn].pending_count * options.wallets >=
		options.pending_max);
	return &load->wallets[load->turn];
}

static void send_one(struct load *load, struct wallet *wallet)
{
	static struct perch_tx tx = {.mode = PERCH_EACH};
	struct pending_tx *pending = &load->pending[load->pending_count++];
	*pending = (struct pending_tx){
		.wallet = wallet,
		.cancels = !has_room(load) && wallet->live_count >= options.ops,
		.ops = options.ops,
	};

	/* perch_tx_start would clear 80 KB each time. */
	tx.id = perch_id_random();
	tx.valid_until = 0;
	tx.op_count = 0;
	if (pending->cancels)
		write_cancels(load, wallet, &tx);
	else
		write_reserves(load, &tx);

	pending->sent_us = clock_monotonic_us();
	enum perch_err err = perch_submit(
		wallet->client, &tx, PERCH_FINAL, &pending->request);
	CHECK(err == PERCH_OK);
	wallet->pending_count++;
	load->pending_ops += pending->ops;
	load->counts.sent++;
}

static void count_failure(
	struct counts *counts, const struct perch_failure *failure)
{
	const char *code = failure != NULL ? failure->code : "unanswered";
	struct failure *at = counts->failures;
	counts->lost++;
	while (at < counts->failures + counts->failure_count &&
		strcmp(at->code, code) != 0)
		at++;
	if (at == counts->failures + counts->failure_count) {
		if (counts->failure_count == FAILURES_MAX)
			return;
		counts->failure_count++;
		snprintf(at->code, sizeof(at->code), "%s", code);
	}
	at->count++;
}

static void add_live(
	struct load *load, struct wallet *wallet, const struct perch_id *id)
{
	load->live_count++;
	if (options.fill)
		return;
	CHECK(wallet->live_count < options.live);
	wallet->live[(wallet->live_first + wallet->live_count++) %
		     options.live] = *id;
}

/* Count the results of a transaction's operations. Return how many were
 * granted. */
static unsigned count_ops(struct load *load, const struct pending_tx *pending,
	const struct perch_tx_status *tx_status)
{
	struct counts *counts = &load->counts;
	unsigned granted = 0;

	if (tx_status->code != 0)
		counts->refused_by[tx_status->code] += pending->ops;
	for (size_t i = 0; tx_status->code == 0 && i < tx_status->op_count;
		i++) {
		const struct perch_outcome *outcome = &tx_status->ops[i];
		if (outcome->code != 0) {
			counts->refused_by[outcome->code]++;
			continue;
		}
		granted++;
		if (!pending->cancels)
			add_live(load, pending->wallet, &outcome->reservation);
	}

	counts->ops_refused += pending->ops - granted;
	if (pending->cancels)
		counts->ops_cancelled += granted;
	else
		counts->ops_granted += granted;
	return granted;
}

static void on_tx_status(struct load *load, struct wallet *wallet,
	const struct perch_event *event)
{
	struct counts *counts = &load->counts;
	size_t i = 0;

	while (i < load->pending_count &&
		(load->pending[i].wallet != wallet ||
			load->pending[i].request != event->request))
		i++;
	if (i == load->pending_count)
		return;

	struct pending_tx pending = load->pending[i];
	uint64_t took = clock_monotonic_us() - pending.sent_us;
	memmove(load->pending + i, load->pending + i + 1,
		(--load->pending_count - i) * sizeof(pending));
	wallet->pending_count--;
	load->pending_ops -= pending.ops;
	if (took > counts->longest_us)
		counts->longest_us = took;

	const struct perch_tx_status *tx_status = event->tx_status;
	if (event->type != PERCH_EVENT_TX_STATUS ||
		tx_status->status != PERCH_FINAL) {
		count_failure(counts, event->failure);
		return;
	}

	unsigned granted = count_ops(load, &pending, tx_status);
	if (granted == 0)
		counts->refused++;
	else if (granted < pending.ops)
		counts->partly++;
	else if (pending.cancels)
		counts->cancels++;
	else
		counts->granted++;

	if (granted == pending.ops && !pending.cancels &&
		load->latency_count < LATENCIES_MAX)
		load->latencies[load->latency_count++] = (uint32_t)took;
}

static void report_codes(const struct counts *counts)
{
	const char *comma = "";
	printf(",\"refused_by\":{");
	for (unsigned code = 0; code <= UINT8_MAX; code++) {
		if (counts->refused_by[code] == 0)
			continue;
		printf("%s\"%s\":%" PRIu64, comma,
			perch_refusal_name((uint8_t)code),
			counts->refused_by[code]);
		comma = ",";
	}
	printf("},\"lost_by\":{");
	for (size_t i = 0; i < counts->failure_count; i++)
		printf("%s\"%s\":%" PRIu64, i > 0 ? "," : "",
			counts->failures[i].code, counts->failures[i].count);
	printf("}");
}

/* Print the results. tx_per_second counts only transactions whose operations
 * were all granted. */
static void report(struct load *load, double seconds)
{
	const struct counts *counts = &load->counts;
	size_t count = load->latency_count;

	qsort(load->latencies, count, sizeof(load->latencies[0]), by_value);
	double ms[3] = {0, 0, (double)counts->longest_us / 1000};
	if (count > 0) {
		ms[0] = load->latencies[count / 2] / 1000.0;
		ms[1] = load->latencies[count * 99 / 100] / 1000.0;
	}

	printf("{\"name\":\"%s\",\"seconds\":%.2f,\"sent\":%" PRIu64
	       ",\"granted\":%" PRIu64 ",\"cancels\":%" PRIu64
	       ",\"partly\":%" PRIu64 ",\"refused\":%" PRIu64
	       ",\"lost\":%" PRIu64 ",\"ops_granted\":%" PRIu64
	       ",\"ops_cancelled\":%" PRIu64 ",\"ops_refused\":%" PRIu64,
		options.name, seconds, counts->sent, counts->granted,
		counts->cancels, counts->partly, counts->refused, counts->lost,
		counts->ops_granted, counts->ops_cancelled,
		counts->ops_refused);

	report_codes(counts);
	printf(",\"tx_per_second\":%.0f,\"reservations_per_second\":%.0f,"
	       "\"cancels_per_second\":%.0f,\"p50_ms\":%.2f,\"p99_ms\":%.2f,"
	       "\"max_ms\":%.2f}\n",
		(double)(counts->granted + counts->cancels) / seconds,
		(double)counts->ops_granted / seconds,
		(double)counts->ops_cancelled / seconds, ms[0], ms[1], ms[2]);
	fflush(stdout);
}

/* Handle a wallet's next event. False: none came within wait_ms. */
static bool receive_from(
	struct load *load, struct wallet *wallet, int64_t wait_ms)
{
	struct perch_event event;
	if (!perch_next(wallet->client, &event, wait_ms))
		return false;
	if (event.request != 0)
		on_tx_status(load, wallet, &event);
	if (options.pending_max > options.wallets)
		load->reading = wallet;
	return true;
}

/* Wait for an answer. To ask each wallet again and again would take a quarter
 * of the machine from the nodes. Answers mostly come in the order of the
 * requests, so ask the other wallets only if the oldest request takes long. An
 * answer that is noticed late makes the result worse, never better.
 *
 * A wallet with several requests is asked until it has no more answers, as by a
 * program of its own. libperch holds back its next requests until then. */
static void receive(struct load *load)
{
	if (load->reading != NULL && receive_from(load, load->reading, 0))
		return;
	load->reading = NULL;

	struct wallet *oldest = load->pending_count > 0
					? load->pending[0].wallet
					: &load->wallets[0];
	if (receive_from(load, oldest, options.rate > 0 ? 1 : OLDEST_MS))
		return;
	for (size_t i = load->pending_count; options.wallets > 1 && i-- > 0;) {
		if (receive_from(load, load->pending[i].wallet, 0))
			return;
	}
}

static void run(struct load *load)
{
	uint64_t start = clock_monotonic_us();
	uint64_t end = start + (uint64_t)(options.seconds * 1e6);
	uint64_t now = start;

	while (now < end || load->pending_count > 0) {
		uint64_t due = options.rate > 0
				       ? (uint64_t)((double)(now - start) /
						    1e6 * options.rate) +
						 1
				       : UINT64_MAX;

		if (now < end &&
			(must_end || (options.fill && !has_room(load))))
			end = now;
		while (now < end && may_send(load) && load->counts.sent < due) {
			send_one(load, next_wallet(load));
			now = clock_monotonic_us();
		}

		receive(load);
		now = clock_monotonic_us();
		if (now > end + 15000000)
			break;
	}

	for (; load->pending_count > 0; load->pending_count--)
		count_failure(&load->counts, NULL);
	report(load, (double)(now - start) / 1e6);
}

/* Send transactions that are not measured, so that all links are up. */
static void warm_up(struct load *load, struct wallet *wallet, unsigned count)
{
	struct perch_event event;
	for (unsigned i = 0; i < count; i++) {
		send_one(load, wallet);
		do
			CHECK(perch_next(wallet->client, &event, 20000));
		while (event.type != PERCH_EVENT_TX_STATUS);
		on_tx_status(load, wallet, &event);
	}
}

static void read_options(const struct options *given)
{
	options.name = options_text(given, "name");
	options.pending_max =
		(unsigned)options_number(given, "flight", 1, PENDING_MAX);
	options.ports = (unsigned)options_number(given, "ports", 1, PORTS_MAX);
	options.pads = (unsigned)options_number(given, "pads", 1, 16);
	options.ops = (unsigned)options_number(given, "ops", 1, PERCH_OPS_MAX);

	options.conflicts = options_flag(given, "conflicts");
	options.fill = options_flag(given, "fill");

	options.wallets =
		(unsigned)options_number(given, "wallets", 1, WALLETS_MAX);
	/* A wallet cancels only its own reservations. So one that has none
	 * reserves beyond --live, and its ring needs room for these. */
	unsigned txs_min = options.fill ? 1 : options.pending_max + 1;
	options.live = (unsigned)options_number(
		given, "live", txs_min * options.ops, LIVE_MAX);

	options.pays = options_flag(given, "pay");
	options.scatters = options_flag(given, "scatter");
	options.proves = options_flag(given, "prove");
	options.rate = strtod(options_text(given, "rate"), NULL);
	options.seconds = strtod(options_text(given, "seconds"), NULL);
}

/* Remove all other nodes from the network. Return false if it has no node with
 * this name. */
static bool keep_node(struct perch_network *network, const char *name)
{
	for (size_t i = 0; i < network->node_count; i++) {
		if (strcmp(network->nodes[i].name, name) != 0)
			continue;
		network->nodes[0] = network->nodes[i];
		network->node_count = 1;
		return true;
	}
	return false;
}

/* Open a client for each wallet, and wait until it has made a reservation. A
 * node refuses too many new connections at once. */
static bool open_wallets(struct load *load, const char *key,
	const struct perch_network *network, char why[PERCH_WHY_MAX])
{
	uint8_t seed[32];
	struct perch_config config = {
		.network = network,
		.seed = seed,
		.requests_max = options.pending_max + 1,
		.links_max = 5,
		.prove = options.proves,
	};

	for (unsigned i = 0; i < options.wallets; i++) {
		struct wallet *wallet = &load->wallets[i];
		char path[PERCH_PATH_MAX];

		snprintf(path, sizeof(path), i > 0 ? "%s.%u" : "%s", key, i);
		if (perch_key_read(path, NULL, seed, why) != PERCH_OK ||
			perch_open(&wallet->client, &config, why) != PERCH_OK)
			return false;
		if (!options.fill) {
			wallet->live =
				calloc(options.live, sizeof(*wallet->live));
			CHECK(wallet->live != NULL);
		}
		warm_up(load, wallet, options.wallets > 1 ? 1 : 20);
	}

	load->counts = (struct counts){.sent = 0};
	load->latency_count = 0;
	return true;
}

static void on_signal(int number)
{
	(void)number;
	must_end = 1;
}

int main(int argc, char **argv)
{
	struct options given = {
		.program = "perch-load",
		.doc = "Send transactions to a network, and measure them.",
		.settings = settings,
	};
	static struct load load;
	static struct perch_network network;
	char why[PERCH_WHY_MAX];

	options_read(&given, argc, argv);
	read_options(&given);
	limits_set();

	if (perch_genesis_read(options_text(&given, "genesis"), &network,
		    why) != PERCH_OK ||
		perch_chain_select(&network, options_text(&given, "chain"),
			why) != PERCH_OK) {
		fprintf(stderr, "perch-load: %s\n", why);
		return 2;
	}
	if (options_text(&given, "node") != NULL &&
		!keep_node(&network, options_text(&given, "node")))
		options_refuse(&given, "node", "the genesis has no such node");

	load.latencies = malloc(LATENCIES_MAX * sizeof(uint32_t));
	CHECK(load.latencies != NULL);
	load.next_window = options_number(&given, "seed", 0, UINT32_MAX);
	load.epoch = next_epoch();

	if (!open_wallets(&load, options_text(&given, "key"), &network, why)) {
		fprintf(stderr, "perch-load: %s\n", why);
		return 2;
	}

	sigaction(SIGUSR1, &(struct sigaction){.sa_handler = on_signal}, NULL);
	fprintf(stderr, "perch-load: connected, measuring\n");
	run(&load);

	for (unsigned i = 0; i < options.wallets; i++) {
		perch_close(&load.wallets[i].client);
		free(load.wallets[i].live);
	}
	free(load.latencies);
	return load.counts.lost > 0;
}
