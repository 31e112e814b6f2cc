/* tests/unit/wallet/wallet_fixture.h -- runs perch-wallet against fake nodes,
 * with a config, a genesis and a key file of its own. */
#ifndef PERCH_TESTS_UNIT_WALLET_WALLET_FIXTURE_H
#define PERCH_TESTS_UNIT_WALLET_WALLET_FIXTURE_H

#include "unit/unit.h"

#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "clock/clock.h"
#include "support/fake/network.h"
#include "gen/contract.h"
#include "gen/table.h"

extern char **environ;

enum { ARGS_MAX = 24, OUTPUT_MAX = 16384, PATH_SIZE = 128 };

#define RESERVE "reserve --port haneda --pad a --from +10m --for 5m"

static struct {
	struct fake_network net;
	char dir[64];
	char config[PATH_SIZE], genesis[PATH_SIZE], key[PATH_SIZE];
	char out[OUTPUT_MAX], err[OUTPUT_MAX]; /* output of the last run */
} fixture;

static void path_in(char out[PATH_SIZE], const char *name)
{
	snprintf(out, PATH_SIZE, "%s/%s", fixture.dir, name);
}

/* ---- running the wallet ---- */

static void read_output(const char *name, char out[OUTPUT_MAX])
{
	char path[PATH_SIZE];
	FILE *file;
	size_t size;

	path_in(path, name);
	file = fopen(path, "r");
	assert_non_null(file);
	size = fread(out, 1, OUTPUT_MAX - 1, file);
	out[size] = '\0';
	fclose(file);
}

/* Start the wallet. In `args`, %C is the config, %G the genesis, %K the key. If
 * PERCH_BIN is set, it is the folder of the program. */
static pid_t start(const char *args)
{
	static char words[4096];
	const char *programs = getenv("PERCH_BIN");
	char program[PATH_SIZE];
	char *argv[ARGS_MAX] = {"perch-wallet"}, *rest = words, *word;
	char out[PATH_SIZE], err[PATH_SIZE];
	size_t count = 1;
	posix_spawn_file_actions_t actions;
	pid_t child;

	snprintf(words, sizeof(words), "%s", args);
	while ((word = strsep(&rest, " ")) != NULL) {
		if (word[0] == '\0')
			continue;
		/* A tilde is a space within a word. */
		while (strchr(word, '~') != NULL)
			*strchr(word, '~') = ' ';
		assert_true(count + 1 < ARGS_MAX);
		argv[count++] = strcmp(word, "%C") == 0   ? fixture.config
				: strcmp(word, "%G") == 0 ? fixture.genesis
				: strcmp(word, "%K") == 0 ? fixture.key
							  : word;
	}
	path_in(out, "out");
	path_in(err, "err");
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_addopen(
		&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, out,
		O_WRONLY | O_CREAT | O_TRUNC, 0600);
	posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, err,
		O_WRONLY | O_CREAT | O_TRUNC, 0600);
	snprintf(program, sizeof(program), "%s/perch-wallet",
		programs != NULL ? programs : PERCH_BIN);
	assert_int_equal(
		posix_spawn(&child, program, &actions, NULL, argv, environ), 0);
	posix_spawn_file_actions_destroy(&actions);
	return child;
}

static int finish(pid_t child)
{
	int status = 0;

	while (waitpid(child, &status, WNOHANG) == 0)
		fake_network_step(&fixture.net);
	read_output("out", fixture.out);
	read_output("err", fixture.err);
	assert_true(WIFEXITED(status));
	return WEXITSTATUS(status);
}

static int run(const char *args)
{
	return finish(start(args));
}

static void assert_has(const char *output, const char *what)
{
	if (strstr(output, what) == NULL)
		fail_msg("\"%s\" is not in: %s", what, output);
}

static void assert_lacks(const char *output, const char *what)
{
	if (strstr(output, what) != NULL)
		fail_msg("\"%s\" is in: %s", what, output);
}

/* Run the wallet. Check its exit code, and a text in its standard output. */
static void assert_out(const char *args, int code, const char *text)
{
	assert_int_equal(run(args), code);
	assert_has(fixture.out, text);
}

/* Run the wallet. Check its exit code, and a text in its standard error. */
static void assert_err(const char *args, int code, const char *text)
{
	assert_int_equal(run(args), code);
	assert_has(fixture.err, text);
}

/* ---- files for the wallet ---- */

static void write_node(FILE *file, const char *name, const struct fake *fake)
{
	char hex[65];

	fprintf(file,
		"    %s\n        key = %s\n        request = %s\n"
		"        publish = %s\n        peer = tcp://127.0.0.1:1\n",
		name, perch_hex(hex, &fake->pair.key, 32), fake->request_at,
		fake->publish_at);
}

static void write_genesis(const char *observers)
{
	struct perch_network network;
	char hex[65], why[PERCH_WHY_MAX];
	FILE *file = fopen(fixture.genesis, "w");

	assert_non_null(file);
	fprintf(file,
		"perch\n    name = test\n    time = 2026-01-31T08:30:00Z\n"
		"    observers = %s\nnodes\n",
		observers);
	for (int i = 0; i < FAKE_NODES; i++)
		write_node(file, fixture.net.network.nodes[i].name,
			&fixture.net.nodes[i]);
	fprintf(file,
		"ports\n    haneda\n        controller = %s\n"
		"        pads\n            a\n            b\n",
		perch_hex(hex, &fixture.net.chain.other_pair.key, 32));
	fclose(file);
	assert_int_equal(
		perch_genesis_read(fixture.genesis, &network, why), PERCH_OK);
	memcpy(&fixture.net.chain.network, &network.id, sizeof(network.id));
	fixture.net.chain.tip = fixture.net.chain.network;
}

static void write_config(void)
{
	const struct fake *evaluator = &fixture.net.evaluator;
	char hex[65];
	FILE *file = fopen(fixture.config, "w");

	assert_non_null(file);
	fprintf(file, "genesis = \"%s\"\nkey = \"%s\"\nevaluator = \"%s@%s\"\n",
		fixture.genesis, fixture.key,
		perch_hex(hex, &evaluator->pair.key, 32),
		evaluator->request_at);
	fclose(file);
}

static void setup(void)
{
	memset(&fixture, 0, sizeof(fixture));
	struct perch_key key;
	char why[PERCH_WHY_MAX];

	unsetenv("LC_ALL");
	unsetenv("LC_MESSAGES");
	setenv("LANG", "C.UTF-8", 1);
	setenv("TZ", "JST-9", 1);
	setenv("PERCH_CONFIG", "/dev/null", 1);
	fake_network_start(&fixture.net);
	snprintf(fixture.dir, sizeof(fixture.dir), "/tmp/perch-wallet-XXXXXX");
	assert_non_null(mkdtemp(fixture.dir));
	path_in(fixture.config, "wallet.conf");
	path_in(fixture.genesis, "genesis.zpl");
	path_in(fixture.key, "wallet.key");
	assert_int_equal(perch_key_new(fixture.key, NULL, &key, why), PERCH_OK);
	write_genesis("anyone");
	write_config();
}

static void teardown(void)
{
	static const char *const names[] = {"wallet.conf", "genesis.zpl",
		"wallet.key", "out", "err", "new.key", "secret"};
	char path[PATH_SIZE];

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		path_in(path, names[i]);
		unlink(path);
	}
	assert_int_equal(rmdir(fixture.dir), 0);
	fake_network_stop(&fixture.net);
}

/* Let the fake nodes refuse each reservation with slot_taken. */
static inline void take_slot(struct fake_chain *chain)
{
	struct detail_slot_taken taken = {
		.conflicts_count = 1,
		.conflicts = {{
			.reservation = {{0xab, 0xcd}},
			.pad = view_text("a"),
			.start = 1769848200000,
			.end = 1769848500000,
		}},
		.free_count = 1,
		.free = {{
			.pad = view_text("a"),
			.start = 1769848500000,
			.end = 1769848800000,
		}},
	};

	chain->code = 1;
	chain->details_size = detail_slot_taken_encode(
		chain->details, sizeof(chain->details), &taken);
	assert_true(chain->details_size > 0);
}

#endif
