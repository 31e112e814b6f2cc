/* schemas/examples/libperch.c -- a first program with libperch: reserve a pad,
 * and print the result. It is built with pkg-config alone.
 *
 *     cc libperch.c $(pkg-config --cflags --libs perch) -o example
 *     ./example genesis.zpl wallet.key haneda a
 *
 * Exit: 0 granted, 1 refused, 2 wrong usage, 3 the outcome is unknown.
 */
#include <perch/client.h>

#include <stdio.h>

static int print_result(const struct perch_event *event)
{
	const struct perch_tx_status *tx_status = event->tx_status;
	const struct perch_outcome *op = &tx_status->ops[0];
	char id[2 * sizeof(tx_status->id) + 1];

	if (event->failure != NULL) {
		printf("%s %s: %s\n",
			perch_hex(id, &tx_status->id, sizeof(tx_status->id)),
			event->failure->code, event->failure->text);
		return tx_status->refused ? 1 : 3;
	}
	if (tx_status->status != PERCH_FINAL || !tx_status->has_receipt)
		return 3;
	if (tx_status->code != 0 || op->code != 0) {
		printf("refused: %s\n",
			perch_refusal_text(tx_status->code != 0
						   ? tx_status->code
						   : op->code,
				"en"));
		return 1;
	}
	printf("reserved %s %s at height %llu\n", op->port, op->pad,
		(unsigned long long)tx_status->height);
	return 0;
}

static int reserve(struct perch *client, const char *port, const char *pad)
{
	struct perch_reserve landing = {
		.port = port,
		.pad = pad,
		.start = perch_now() + 600000,
		.end = perch_now() + 900000,
	};
	struct perch_event event;
	struct perch_tx tx;
	uint64_t request;
	enum perch_err err;

	perch_tx_start(&tx, PERCH_ALL);
	err = perch_tx_reserve(&tx, &landing);
	if (err == PERCH_OK)
		err = perch_submit(client, &tx, PERCH_FINAL, &request);
	if (err == PERCH_OK)
		err = perch_wait(client, request, &event);
	if (err == PERCH_OK)
		return print_result(&event);
	fprintf(stderr, "%s: %s\n", perch_err_name(err), perch_err_text(err));
	return 2;
}

int main(int argc, char **argv)
{
	static struct perch_network network;
	struct perch_config config = {.timeout_ms = 3000, .prove = true};
	struct perch *client = NULL;
	uint8_t seed[32];
	char why[PERCH_WHY_MAX] = "usage: example GENESIS KEY PORT PAD";
	int rc = 2;

	if (argc != 5 ||
		perch_genesis_read(argv[1], &network, why) != PERCH_OK ||
		perch_key_read(argv[2], NULL, seed, why) != PERCH_OK) {
		fprintf(stderr, "%s\n", why);
		return rc;
	}
	config.network = &network;
	config.seed = seed;
	if (perch_open(&client, &config, why) == PERCH_OK)
		rc = reserve(client, argv[3], argv[4]);
	else
		fprintf(stderr, "%s\n", why);
	perch_close(&client);
	return rc;
}
