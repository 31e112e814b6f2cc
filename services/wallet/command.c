/* wallet/command.c -- see command.h. */
#include "command.h"

#include <stdio.h>

#include "names.h"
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

static struct wallet running;

static int run_once(void)
{
	int code = running.command->run != NULL ? running.command->run(&running)
						: write_and_submit(&running);

	return output_flush(running.program) ? code : EXIT_UNKNOWN;
}

/* A stop's port and pad are corrected one after the other. */
static int run_again(void)
{
	static unsigned repeats;

	if (++repeats == 2)
		running.repeat = NULL;
	return run_once();
}

int command_run(const struct command *command, int argc, char **argv)
{
	if (argc > WORDS_MAX) {
		fprintf(stderr,
			"perch-wallet: too many arguments; give at most 255\n");
		return EXIT_USAGE;
	}

	limits_set();
	running.command = command;
	snprintf(running.program, sizeof(running.program), "perch-wallet %s",
		command->name);
	argv[0] = running.program;
	wallet_read(&running, argc, argv);
	zone_check_local(&running);

	running.repeat = run_again;
	names_prepare(&running);
	return run_once();
}
