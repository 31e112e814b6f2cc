/* wallet/command.c -- see command.h. */
#include "command.h"

#include <stdio.h>

#include "quote.h"
#include "service/output.h"
#include "service/process.h"
#include "zone.h"

enum { WORDS_MAX = 255 };

/* Let the command write a transaction, and submit it. Return the exit code. */
static int write_and_submit(struct wallet *wallet)
{
	struct perch_tx tx;
	int code;

	perch_tx_start(&tx, PERCH_ALL);
	code = wallet->command->write_tx(wallet, &tx);
	if (code != EXIT_GRANTED)
		return wallet->client == NULL ? code
					      : wallet_close(wallet, code);
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	if (wallet->command->submit != NULL)
		return wallet->command->submit(wallet, &tx);
	return wallet->command->has_price ? quotes_submit(wallet, &tx)
					  : wallet_submit(wallet, &tx);
}

int command_run(const struct command *command, int argc, char **argv)
{
	static struct wallet wallet;

	if (argc > WORDS_MAX) {
		fprintf(stderr,
			"perch-wallet: too many arguments; give at most 255\n");
		return EXIT_USAGE;
	}

	limits_set();
	wallet.command = command;
	snprintf(wallet.program, sizeof(wallet.program), "perch-wallet %s",
		command->name);
	argv[0] = wallet.program;
	wallet_read(&wallet, argc, argv);
	zone_check_local(&wallet);

	int code = command->run != NULL ? command->run(&wallet)
					: write_and_submit(&wallet);
	return output_flush(wallet.program) ? code : EXIT_UNKNOWN;
}
