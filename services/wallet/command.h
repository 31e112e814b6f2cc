/* wallet/command.h -- describes a command of perch-wallet: commands/NAME.c
 * defines command_NAME.
 */
#ifndef PERCH_WALLET_COMMAND_H
#define PERCH_WALLET_COMMAND_H

#include <perch/client.h>

#include "service/options.h"

struct wallet;

/* Groups of commands, in the order of --help. */
enum command_group {
	GROUP_RESERVE,
	GROUP_FLY,
	GROUP_ASK,
	GROUP_CONTROL,
	GROUP_AUTHORITY,
	GROUP_KEYS,
	COMMAND_GROUPS
};

struct command {
	const char *name, *alias; /* alias: a second name, or NULL */
	enum command_group group;
	const char *summary; /* for `perch-wallet --help` */
	/* Unless NULL, this program beside perch-wallet is the command, and the
	 * remaining members are unused. */
	const char *program;
	/* For `perch-wallet COMMAND --help`. `words`: the arguments, like "ID
	 * [FILE]", or NULL. */
	const char *doc, *words, *examples;
	const char *(*notes)(void); /* returns more text for it, or is NULL */
	/* Settings of this command, ended by an empty entry, or NULL. The
	 * common settings are added. */
	const struct setting *settings;
	/* Returns true if this command line must not use PERCH_CONFIG or the
	 * user's settings file. NULL: only --config and --genesis prevent it.
	 */
	bool (*ignores_default_config)(const struct wallet *wallet);
	/* Sentence to print when the transaction is granted. */
	const char *granted;
	/* True: one granted operation is enough. (Cancelling one half of a pair
	 * cancels both, so cancelling the other half is refused.) */
	bool one_is_enough;
	/* Sends the transaction and prints its result, or is NULL for
	 * wallet_submit. */
	int (*submit)(struct wallet *wallet, struct perch_tx *tx);
	bool has_price; /* `write_tx` books or changes: see quote.h */
	/* Most commands have `write_tx`, which writes the operations of a
	 * transaction. If it returns EXIT_GRANTED, the transaction is sent. The
	 * other commands have `run`, which does everything and returns the exit
	 * code. */
	int (*write_tx)(struct wallet *wallet, struct perch_tx *tx);
	int (*run)(struct wallet *wallet);
};
extern const struct command *const commands[]; /* all commands, ended by NULL */

/* Run a command, and return its exit code. argv has the command's options and
 * arguments, but not its name. argv[0] is replaced. */
int command_run(const struct command *command, int argc, char **argv);

/* A setting of the commands that ask for a window. */
#define SETTING_DRY_RUN                                                        \
	{                                                                      \
		"dry-run", NULL,                                               \
			"dry run: send nothing, and show the result and the "  \
			"price that apply now"                                 \
	}

#endif
