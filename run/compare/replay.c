/* run/compare/replay.c -- perch-replay: sends the transactions of one wallet at
 * recorded times, and prints a line for each event.
 *
 * A line of the file --workload is "at wallet id port pad start length wait":
 * the time to send it (ms after --begin), the wallet that signs, 32 hex digits,
 * the slot (ms after --epoch), and the status to wait for first. After any
 * status below final, the program waits for final.
 *
 * Prints lines "time,event,id,step,status,code,height", with the time in
 * microseconds UTC. The step is the status that the request waits for. The
 * events are: sent; told (an answer arrived); reverted (its block was);
 * again (the new status after that); failed (an error, or no answer in time).
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <perch/client.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/options.h"

enum { ITEMS_MAX = 100000 };

struct item {
	int64_t at, start, length;
	struct perch_id id;
	char port[PERCH_NAME_MAX + 1], pad[PERCH_NAME_MAX + 1];
	enum perch_status wait; /* status that the newest request waits for */
	uint64_t request;       /* id of the pending request; 0: none */
	/* Id of the first request. libperch uses this id to report that the
	 * transaction's block was reverted. */
	uint64_t first;
	uint8_t *bytes; /* signed transaction */
	size_t size;
};

static struct setting settings[] = {
	{"genesis", "FILE", "the network", NULL, true},
	{"key", "FILE", "key of the wallet", NULL, true},
	{"workload", "FILE", "transactions to send", NULL, true},
	{"wallet", "NAME", "name of the wallet in that file", NULL, true},
	{"epoch", "MS", "UTC; slots are counted from here", "0"},
	{"begin", "MS", "UTC; lines are sent from here on", "0"},
	{"patience", "S", "how long to wait after the last line (60)", "60"},
	{0},
};

static struct {
	const char *workload, *wallet;
	int64_t epoch, begin, timeout_ms;
} options;

static struct {
	struct perch *client;
	size_t count, next, open;
	struct item items[ITEMS_MAX];
	int64_t wall_us; /* wall clock minus monotonic clock */
} replay;

/* ---- sending the transactions ---- */

static enum perch_status step_of(const char *word)
{
	for (int i = PERCH_RECEIVED; i <= PERCH_FINAL; i++) {
		if (strcmp(word, perch_status_name((enum perch_status)i)) == 0)
			return (enum perch_status)i;
	}
	fprintf(stderr, "perch-replay: %s is no step\n", word);
	exit(2);
}

static _Noreturn void fail(const char *what)
{
	fprintf(stderr, "perch-replay: %s: %s\n", options.workload, what);
	exit(2);
}

static const char *next_word(char **rest)
{
	const char *found = strtok_r(NULL, " \n", rest);
	if (found == NULL)
		fail("a line has eight words");
	return found;
}

static int64_t parse_number(const char *text)
{
	char *end;
	int64_t value = strtoll(text, &end, 10);
	if (*text == '\0' || *end != '\0')
		fail("a time is a whole number");
	return value;
}

/* Parse a line of the workload. Return false if another wallet signs it. */
static bool read_item(char *line, struct item *out)
{
	char *rest;
	const char *at = strtok_r(line, " \n", &rest);
	*out = (struct item){.at = parse_number(at == NULL ? "" : at)};
	if (strcmp(next_word(&rest), options.wallet) != 0)
		return false;
	if (perch_unhex(&out->id, sizeof(out->id), next_word(&rest)) !=
		PERCH_OK)
		fail("an id is 32 hexadecimal digits");
	snprintf(out->port, sizeof(out->port), "%s", next_word(&rest));
	snprintf(out->pad, sizeof(out->pad), "%s", next_word(&rest));
	out->start = parse_number(next_word(&rest));
	out->length = parse_number(next_word(&rest));
	out->wait = step_of(next_word(&rest));
	return true;
}

static void read_workload(void)
{
	char line[256];
	FILE *file = fopen(options.workload, "r");
	if (file == NULL)
		fail("cannot be read");
	while (fgets(line, sizeof(line), file) != NULL) {
		if (replay.count == ITEMS_MAX)
			fail("too many lines");
		if (read_item(line, &replay.items[replay.count]))
			replay.count++;
	}
	fclose(file);
}

static void print_event(const struct item *item, const char *event,
	enum perch_status status, const char *code, uint64_t height)
{
	char id[33];
	printf("%" PRId64 ",%s,%s,%s,%s,%s,%" PRIu64 "\n",
		(int64_t)clock_monotonic_us() + replay.wall_us, event,
		perch_hex(id, &item->id, sizeof(item->id)),
		perch_status_name(item->wait), perch_status_name(status), code,
		height);
}

static void submit(struct item *item)
{
	enum perch_err err = perch_submit_signed(replay.client, item->bytes,
		item->size, item->wait, &item->request);
	if (err == PERCH_OK)
		return;
	print_event(item, "failed", PERCH_UNKNOWN, perch_err_name(err), 0);
	item->request = 0;
	replay.open--;
}

static void send_item(struct item *item)
{
	struct perch_tx tx;
	struct perch_reserve reserve = {
		.port = item->port,
		.pad = item->pad,
		.start = options.epoch + item->start,
		.end = options.epoch + item->start + item->length,
	};
	uint8_t bytes[PERCH_TX_BYTES_MAX];

	perch_tx_start(&tx, PERCH_ALL);
	tx.id = item->id;
	CHECK(perch_tx_reserve(&tx, &reserve) == PERCH_OK);
	CHECK(perch_sign(replay.client, &tx, bytes, &item->size) == PERCH_OK);

	item->bytes = malloc(item->size);
	CHECK(item->bytes != NULL);
	memcpy(item->bytes, bytes, item->size);

	print_event(item, "sent", PERCH_UNKNOWN, "", 0);
	replay.open++;
	submit(item);
	item->first = item->request;
}

/* ---- events that libperch reports ---- */

static const char *code_of(const struct perch_tx_status *tx_status)
{
	if (!tx_status->has_receipt)
		return "";
	return perch_refusal_name(
		tx_status->code == 0 && tx_status->op_count > 0
			? tx_status->ops[0].code
			: tx_status->code);
}

static void on_tx_status(struct item *item, const struct perch_event *event)
{
	const struct perch_tx_status *tx_status = event->tx_status;
	if (event->failure != NULL || tx_status->status == PERCH_UNKNOWN) {
		print_event(item, "failed", PERCH_UNKNOWN,
			event->failure != NULL ? event->failure->code
					       : "not_found",
			0);
		item->request = 0;
		replay.open--;
		return;
	}
	print_event(item, "told", tx_status->status, code_of(tx_status),
		tx_status->height);
	item->request = 0;
	if (tx_status->status == PERCH_FINAL) {
		replay.open--;
		return;
	}
	item->wait = PERCH_FINAL;
	submit(item);
}

static void on_event(const struct perch_event *event)
{
	for (size_t i = 0; i < replay.next && event->request != 0; i++) {
		struct item *item = &replay.items[i];
		if (event->type == PERCH_EVENT_REVERTED &&
			item->first == event->request)
			print_event(item, "reverted", PERCH_RECEIVED, "",
				event->tx_status->height);
		else if (event->type == PERCH_EVENT_TX_STATUS &&
			 item->request == event->request)
			on_tx_status(item, event);
		else if (event->type == PERCH_EVENT_TX_STATUS &&
			 item->first == event->request)
			print_event(item, "again", event->tx_status->status,
				code_of(event->tx_status),
				event->tx_status->height);
		else
			continue;
		return;
	}
}

static void run(void)
{
	struct perch_event event;
	int64_t offset = replay.wall_us / 1000, give_up = INT64_MAX;

	for (;;) {
		int64_t now = clock_monotonic() + offset;
		int64_t wait = give_up - now;

		for (; replay.next < replay.count; replay.next++) {
			struct item *item = &replay.items[replay.next];
			wait = options.begin + item->at - now;
			if (wait > 0)
				break;
			send_item(item);
		}

		if (replay.next == replay.count) {
			if (give_up == INT64_MAX)
				give_up = now + options.timeout_ms;
			if (replay.open == 0 || now >= give_up)
				return;
			wait = give_up - now;
		}

		if (perch_next(replay.client, &event, wait))
			on_event(&event);
		fflush(stdout);
	}
}

int main(int argc, char **argv)
{
	struct options given = {
		.program = "perch-replay",
		.doc = "Send a recorded workload, and print what happens.",
		.settings = settings,
	};
	static struct perch_network network;
	uint8_t seed[32];
	char why[PERCH_WHY_MAX];

	options_read(&given, argc, argv);
	options.workload = options_text(&given, "workload");
	options.wallet = options_text(&given, "wallet");
	options.epoch =
		(int64_t)options_number(&given, "epoch", 0, INT64_MAX / 2);
	options.begin =
		(int64_t)options_number(&given, "begin", 0, INT64_MAX / 2);
	options.timeout_ms =
		1000 * (int64_t)options_number(&given, "patience", 1, 86400);

	read_workload();
	if (perch_genesis_read(options_text(&given, "genesis"), &network,
		    why) != PERCH_OK ||
		perch_key_read(options_text(&given, "key"), NULL, seed, why) !=
			PERCH_OK) {
		fprintf(stderr, "perch-replay: %s\n", why);
		return 2;
	}

	struct perch_config config = {
		.network = &network,
		.seed = seed,
		.requests_max = 8192,
		.timeout_ms = options.timeout_ms,
	};
	if (perch_open(&replay.client, &config, why) != PERCH_OK) {
		fprintf(stderr, "perch-replay: %s\n", why);
		return 2;
	}

	replay.wall_us = 1000 * clock_wall() - (int64_t)clock_monotonic_us();
	run();

	for (size_t i = 0; i < replay.count; i++) {
		if (replay.items[i].request != 0)
			print_event(&replay.items[i], "failed", PERCH_UNKNOWN,
				"timeout", 0);
		free(replay.items[i].bytes);
	}
	perch_close(&replay.client);
	return 0;
}
