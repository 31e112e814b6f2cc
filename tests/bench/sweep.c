/* tests/bench/sweep.c -- the sweep's calls of libperch.
 *
 *     sweep GENESIS KEY EVALUATOR PORT VERB COUNT NUMBER [TEXT]
 *
 * sweep.py compiles this program against each build that it measures. The
 * program connects, prints a line, and waits for a line of input. It then makes
 * COUNT calls, and prints a line for each result. NUMBER is a time or a height,
 * and TEXT is a port or a reservation.
 */
#include <perch/changes.h>
#include <perch/flight.h>
#include <perch/quote.h>
#include <perch/reading.h>
#include <perch/stream.h>
#include <perch/tx.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MINUTE_MS = 60000, DAY_MS = 86400000 };

static struct perch_call call = {.timeout_ms = 300000};
static struct perch_schedule schedule;
static struct perch_reservation made;
static int64_t number;
static const char *text;

static struct perch_reserve slot_of(int index)
{
	return (struct perch_reserve){
		.port = text,
		.pad = "d",
		.start = number + index * MINUTE_MS,
		.end = number + (index + 1) * MINUTE_MS,
		.price_max = 1000,
		.hourly_max = 60000,
		.currency = "JPY",
	};
}

static bool book(int index)
{
	struct perch_reserve slot = slot_of(index);

	return perch_book(&call, &slot, &made);
}

static bool quote(int index)
{
	static struct perch_tx tx;
	struct perch_reserve slot = slot_of(index);
	struct perch_outcome outcome;

	perch_tx_start(&tx, PERCH_ALL);
	return perch_tx_reserve(&tx, &slot) == PERCH_OK &&
	       perch_read_quote(&call, &tx, 0, &outcome);
}

static bool inquire(int)
{
	return perch_read_window(
		&call, text, number, number + DAY_MS, &schedule);
}

static bool clearance(int)
{
	struct perch_reservation seen;
	struct perch_id id;

	for (size_t i = 0; i < sizeof(id.bytes); i++)
		sscanf(text + 2 * i, "%2hhx", &id.bytes[i]);
	return perch_read_reservation(&call, &id, &seen) &&
	       perch_ask_clearance(
		       &call, &(struct perch_request){.seen = &seen}, &made);
}

static bool blocks(int index)
{
	static struct perch_stream stream;
	struct perch_block block;

	if (index == 0)
		stream.height = (uint64_t)number;
	return perch_next_block(&call, &stream, &block);
}

static bool changes(int index)
{
	static struct perch_changes *stream;
	struct perch_changes_config config = {.height = (uint64_t)number};
	struct perch_change change;

	return (index > 0 || perch_changes_open(&call, &config, &stream)) &&
	       perch_next_change(&call, stream, &change);
}

static const struct {
	const char *name;
	bool (*run)(int index);
} VERBS[] = {{"book", book}, {"quote", quote}, {"inquire", inquire},
	{"clearance", clearance}, {"blocks", blocks}, {"changes", changes}, {}};

int main(int argc, char **argv)
{
	size_t verb = 0;

	while (argc >= 8 && VERBS[verb].name != nullptr &&
		strcmp(VERBS[verb].name, argv[5]) != 0)
		verb++;
	if (argc < 8 || VERBS[verb].name == nullptr)
		return 2;
	number = strtoll(argv[7], nullptr, 10);
	text = argv[8];

	bool is_ok = perch_connect(&call, argv[1], argv[2], argv[3]) &&
		     perch_read_port(&call, argv[4], &schedule) &&
		     puts("ready") >= 0 && fflush(stdout) == 0 &&
		     getchar() == '\n';
	for (int i = 0; is_ok && i < strtol(argv[6], nullptr, 10); i++)
		is_ok = VERBS[verb].run(i) && puts("ok") >= 0;

	if (!is_ok)
		fprintf(stderr, "%s: %s\n", call.error.code, call.error.text);
	return !is_ok;
}
