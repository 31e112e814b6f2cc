/* wallet/main.c -- perch-wallet: find the command, like `reserve`, on the
 * command line and run it.
 */
#include "wallet.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "contract/rule_changes.h"
#include "contract/state.h"
#include "service/nearest.h"
#include "service/translate.h"

static const char *const groups[COMMAND_GROUPS] = {
	[GROUP_RESERVE] = "Reservations",
	[GROUP_FLY] = "Flights and clearances",
	[GROUP_ASK] = "Queries",
	[GROUP_CONTROL] = "For controllers and the authority",
	[GROUP_AUTHORITY] = "For the authority",
	[GROUP_KEYS] = "Keys and new networks",
};

/* The help begins with these commands, in this order. */
static const char *const most_used[] = {"inquire", "reserve", "pair", "list",
	"amend", "cancel", "status", "fly", "clearance", "verify"};

static const char examples[] =
	"  export PERCH_CONFIG=$PWD/alice.conf\n"
	"  perch-wallet inquire haneda\n"
	"  perch-wallet reserve --port haneda --pad A --from +10m --for 5m\n"
	"  perch-wallet status 5f0c... --json --config bob.conf\n";

static const struct command *find(const char *name)
{
	for (size_t i = 0; commands[i] != NULL; i++) {
		if (strcmp(commands[i]->name, name) == 0 ||
			(commands[i]->alias != NULL &&
				strcmp(commands[i]->alias, name) == 0))
			return commands[i];
	}
	return NULL;
}

static void print_command(FILE *file, const struct command *command)
{
	fprintf(file, "  %-17s  %s", command->name, command->summary);
	if (command->alias != NULL)
		fprintf(file, " (also: %s)", command->alias);
	fputc('\n', file);
}

static void help(FILE *file)
{
	fprintf(file, "Usage: perch-wallet COMMAND [OPTION...]\n"
		      "Manage keys, and send signed transactions and queries "
		      "to a Perch network.\n\nCommon commands:\n");
	for (size_t i = 0; i < sizeof(most_used) / sizeof(most_used[0]); i++)
		print_command(file, find(most_used[i]));

	for (int group = 0; group < COMMAND_GROUPS; group++) {
		fprintf(file, "\n%s:\n", groups[group]);
		for (size_t i = 0; commands[i] != NULL; i++) {
			if (commands[i]->group == (enum command_group)group)
				print_command(file, commands[i]);
		}
	}

	fprintf(file,
		"\n"
		"Run `perch-wallet help COMMAND` for the options of a "
		"command.\n\n"
		"The settings come from --config FILE, or else from the file "
		"in PERCH_CONFIG,\n"
		"or else from ~/.config/perch/wallet.conf. --genesis disables "
		"both defaults.\n\n"
		"Exit code: 0 granted or done, 1 refused or not found, 2 usage "
		"error,\n"
		"3 no answer or outcome unknown.\n\n"
		"Examples:\n"
		"%s",
		examples);
}

/* Return the index in argv of the next command, like `reserve`, or of a request
 * like --help; argc if there is none. Options may stand before the command. */
static int find_command_index(int argc, char **argv, int at)
{
	while (at < argc && strncmp(argv[at], "--", 2) == 0 &&
		options_request_of(argv[at]) == OPTIONS_RUN) {
		bool whole = strchr(argv[at], '=') != NULL ||
			     wallet_is_flag(argv[at] + 2);

		at += whole ? 1 : 2;
	}
	return at < argc ? at : argc;
}

/* Scripts take the second line for the version of a new network. */
static void print_version(void)
{
	printf("perch %s\nprotocol version %d\n", PERCH_RELEASE,
		PROTOCOL_NEWEST);
}

static int refuse_without_command(int argc, char **argv)
{
	if (argc == 1) {
		help(stderr);
		return EXIT_USAGE;
	}

	fprintf(stderr,
		po_text(uses_japanese(), "perch-wallet: %s: a command is "
					 "missing (see perch-wallet --help)\n"),
		argv[1]);
	return EXIT_USAGE;
}

static int refuse_command(const char *word)
{
	struct nearest nearest = {.typed = word};
	char hint[NEAREST_TEXT_SIZE] = "";

	for (size_t i = 0; commands[i] != NULL; i++)
		nearest_offer(&nearest, view_text(commands[i]->name));
	if (nearest_is_close(&nearest))
		nearest_text(hint, &nearest, uses_japanese());

	fprintf(stderr,
		po_text(uses_japanese(), "perch-wallet: %s: no such command "
					 "(see perch-wallet --help)%s\n"),
		word, hint);
	return EXIT_USAGE;
}

/* Replace this process with the program of a command, so that signals, streams
 * and the exit code are those of that program. PATH is not searched, because it
 * could lead to the program of another release. Return only on an error. */
static int run_program(const struct command *command, char **argv)
{
	char self[PATH_MAX + 1] = "", path[2 * PATH_MAX] = "/proc/self/exe";

	if (readlink(path, self, PATH_MAX) > 0) {
		snprintf(path, sizeof(path), "%s/%s", dirname(self),
			command->program);
		argv[0] = path;
		execv(path, argv);
	}

	fprintf(stderr,
		po_text(uses_japanese(), "perch-wallet %s: cannot run %s: %s; "
					 "install the Debian "
					 "package perch, or build Perch with "
					 "-DPERCH_EXTRAS=ON\n"),
		command->name, path, strerror(errno));
	return EXIT_USAGE;
}

/* Run the command whose name is argv[at]. */
static int run(int argc, char **argv, int at)
{
	const struct command *command = find(argv[at]);

	if (command == NULL)
		return refuse_command(argv[at]);

	/* Remove the command's name. The NULL at the end moves, too. */
	memmove(argv + at, argv + at + 1, (size_t)(argc - at) * sizeof(*argv));
	return command->program != NULL ? run_program(command, argv)
					: command_run(command, argc - 1, argv);
}

/* Print the help of the command that follows argv[at], or else the wallet's. */
static int run_help(int argc, char **argv, int at)
{
	static char option[] = "--help";

	at = find_command_index(argc, argv, at + 1);
	if (at < argc && options_request_of(argv[at]) == OPTIONS_RUN)
		return run(3, (char *[]){argv[0], argv[at], option, NULL}, 1);
	help(stdout);
	return 0;
}

int main(int argc, char **argv)
{
	int at = find_command_index(argc, argv, 1);

	if (at == argc)
		return refuse_without_command(argc, argv);

	switch (options_request_of(argv[at])) {
	case OPTIONS_HELP:
		return run_help(argc, argv, at);
	case OPTIONS_VERSION:
		print_version();
		return 0;
	case OPTIONS_RUN:
		break;
	}
	return run(argc, argv, at);
}
