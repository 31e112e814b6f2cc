/* tests/support/booker/booker.c -- libperch, with the commands that
 * run/conformance.sh describes: follow the blocks, or reserve. It also follows
 * a feed.
 */
#include <perch/client.h>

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

static int follow(struct perch *client)
{
	struct perch_event event;

	if (perch_follow(client, 1, NULL) != PERCH_OK)
		return 2;
	while (perch_next(client, &event, -1)) {
		if (event.type == PERCH_EVENT_BLOCK)
			print_block(event.block);
		if (event.type != PERCH_EVENT_STALLED)
			continue;

		/* Perch's own readers give up their place after these errors.
		 */
		fprintf(stderr, "%s\n", event.failure->text);
		if (event.err == PERCH_ERR_RESTORED ||
			event.err == PERCH_ERR_NOT_FOUND ||
			strcmp(event.failure->code, "network") == 0)
			break;
	}
	return 1;
}

static int print_outcome(const struct perch_event *event)
{
	const struct perch_tx_status *status = event->tx_status;
	const struct perch_outcome *op = &status->ops[0];
	char id[2 * sizeof(op->reservation) + 1];

	if (status->refused)
		printf("refused %s\n", event->failure->code);
	else if (status->status != PERCH_FINAL)
		return 3;
	else if (status->code != 0 || op->code != 0)
		printf("refused %s\n",
			perch_refusal_name(
				status->code != 0 ? status->code : op->code));
	else
		printf("reserved %s\n", perch_hex(id, &op->reservation,
						sizeof(op->reservation)));
	return 0;
}

/* words: PORT PAD START END */
static int reserve(struct perch *client, char **words)
{
	struct perch_reserve slot = {
		.port = words[0],
		.pad = words[1],
		.start = strtoll(words[2], NULL, 10),
		.end = strtoll(words[3], NULL, 10),
	};
	struct perch_event event;
	struct perch_tx tx;
	uint64_t request;

	perch_set_timeout(client, 60000);
	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_reserve(&tx, &slot) != PERCH_OK ||
		perch_submit(client, &tx, PERCH_FINAL, &request) != PERCH_OK ||
		perch_wait(client, request, &event) != PERCH_OK)
		return 2;
	return print_outcome(&event);
}

int main(int argc, char **argv)
{
	static struct perch_network network;
	char why[PERCH_WHY_MAX] =
		"usage: booker GENESIS [reserve KEY PORT PAD START END | "
		"feed SUBJECT FROM]";
	bool feeds = argc == 5 && strcmp(argv[2], "feed") == 0;
	bool reserves = argc == 8 && strcmp(argv[2], "reserve") == 0;
	uint8_t seed[32];
	struct perch_config config = {
		.network = &network,
		.seed = reserves ? seed : NULL,
		.prove = true,
	};
	struct perch *client;

	if ((argc != 2 && !reserves && !feeds) ||
		perch_genesis_read(argv[1], &network, why) != PERCH_OK ||
		(reserves &&
			perch_key_read(argv[3], NULL, seed, why) != PERCH_OK) ||
		perch_open(&client, &config, why) != PERCH_OK) {
		fprintf(stderr, "%s\n", why);
		return 2;
	}

	int code = reserves ? reserve(client, argv + 4)
		   : feeds  ? follow_feed(client, argv + 3)
			    : follow(client);
	perch_close(&client);
	return code;
}
