/* tests/support/booker/booker.c -- libperch, with the commands that
 * run/conformance.sh describes: follow the blocks, reserve, or inquire. It also
 * follows a feed, and buys a slot within a budget.
 */
#include <perch/booking.h>
#include <perch/quote.h>
#include <perch/reading.h>
#include <perch/stream.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void print_block(const struct perch_block *block)
{
	char hash[2 * sizeof(block->hash) + 1];

	printf("%llu %s\n", (unsigned long long)block->height,
		perch_hex(hash, &block->hash, sizeof(block->hash)));
	fflush(stdout);
}

/* words: PORT or a company's key, and the first height */
static int follow_feed(struct perch *client, char **words)
{
	uint64_t from = strtoull(words[1], NULL, 10);
	struct perch_event event;
	struct perch_key company;
	bool is_company =
		perch_unhex(&company, sizeof(company), words[0]) == PERCH_OK;

	if ((is_company ? perch_feed_company(client, &company, from)
			: perch_feed_port(client, words[0], from)) != PERCH_OK)
		return 2;
	while (perch_next(client, &event, -1)) {
		if (event.type == PERCH_EVENT_FEED_BLOCK)
			print_block(event.block);
	}
	return 1;
}

static int fail(const struct perch_call *call)
{
	fprintf(stderr, "%s: %s\n", call->error.code, call->error.text);
	return 1;
}

static int follow(struct perch_call *call)
{
	struct perch_stream stream = {.height = 1};
	struct perch_block block;

	do {
		while (perch_next_block(call, &stream, &block))
			print_block(&block);
	} while (call->error.kind == PERCH_NO_ANSWER);
	return fail(call);
}

/* words: PORT PAD START END */
static int reserve(struct perch_call *call, char **words)
{
	struct perch_reserve slot = {
		.port = words[0],
		.pad = words[1],
		.start = strtoll(words[2], NULL, 10),
		.end = strtoll(words[3], NULL, 10),
	};
	struct perch_reservation made;
	char id[2 * sizeof(made.id) + 1];

	if (perch_book(call, &slot, &made))
		printf("reserved %s\n",
			perch_hex(id, &made.id, sizeof(made.id)));
	else if (call->error.kind == PERCH_REFUSED)
		printf("refused %s\n", call->error.code);
	else
		return fail(call);
	return 0;
}

static bool print_quote(void *answer, const struct perch_outcome *quote)
{
	printf("quote %llu\n", (unsigned long long)quote->price);
	return strcmp(answer, "yes") == 0;
}

/* words: PORT PAD START END MAX_PRICE, and yes or no for a quote */
static int buy(struct perch_call *call, char **words)
{
	struct perch_reserve slot = {words[0], words[1],
		strtoll(words[2], NULL, 10), strtoll(words[3], NULL, 10)};
	struct perch_budget budget = {
		.max_price = strtoull(words[4], NULL, 10),
		.agrees = print_quote,
		.context = words[5],
	};
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_reserve(&tx, &slot) != PERCH_OK)
		return 2;

	if (perch_transact_within(call, &tx, &budget, NULL))
		puts("reserved");
	else if (call->error.kind == PERCH_REFUSED)
		printf("refused %s %llu\n", call->error.code,
			(unsigned long long)call->error.outcome.price);
	else
		return fail(call);
	return 0;
}

/* words: PORT START END */
static int inquire(struct perch_call *call, char **words)
{
	int64_t start = strtoll(words[1], NULL, 10);
	int64_t end = strtoll(words[2], NULL, 10);
	struct perch_schedule schedule = {0};
	char id[2 * sizeof(struct perch_id) + 1];

	bool is_read = perch_read_window(call, words[0], start, end, &schedule);
	if (is_read)
		printf("reservations");
	for (size_t i = 0; is_read && i < schedule.count; i++) {
		const struct perch_reservation *each =
			&schedule.reservations[i];

		if (each->start < end && start < each->end)
			printf(" %s",
				perch_hex(id, &each->id, sizeof(each->id)));
	}
	perch_schedule_free(&schedule);
	return is_read ? puts("") == EOF : fail(call);
}

int main(int argc, char **argv)
{
	bool feeds = argc == 5 && strcmp(argv[2], "feed") == 0;
	bool inquires = argc == 7 && strcmp(argv[2], "inquire") == 0;
	bool reserves = argc == 8 && strcmp(argv[2], "reserve") == 0;
	bool buys = argc == 10 && strcmp(argv[2], "buy") == 0;
	struct perch_call call = {0};

	if (argc != 2 && !buys && !feeds && !inquires && !reserves) {
		fputs("usage: booker GENESIS [reserve KEY PORT PAD START END | "
		      "buy KEY PORT PAD START END MAX_PRICE yes|no | "
		      "inquire EVALUATOR PORT START END | feed SUBJECT FROM]\n",
			stderr);
		return 2;
	}
	if (!perch_connect(&call, argv[1], reserves || buys ? argv[3] : NULL,
		    inquires ? argv[3] : NULL))
		return fail(&call);

	int code = reserves   ? reserve(&call, argv + 4)
		   : buys     ? buy(&call, argv + 4)
		   : inquires ? inquire(&call, argv + 4)
		   : feeds    ? follow_feed(call.client, argv + 3)
			      : follow(&call);
	perch_close(&call.client);
	return code;
}
