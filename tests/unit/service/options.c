/* tests/unit/service/options.c -- a program's settings, read from the command
 * line and a file. Each run is a process of its own, because a wrong setting
 * ends the program. */
/* test: short sanitized */
#include "unit/unit.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "service/options.h"

enum { TEXT_MAX = 8192, ARGUMENTS_MAX = 12 };

struct run {
	int exit_code;
	char out[TEXT_MAX];
	char error[TEXT_MAX];
};

static struct {
	char directory[64];
	char config[96];
} files;

/* The program under test: print the settings that it received. */
static _Noreturn void program(int argc, char **argv)
{
	struct setting settings[] = {
		{"data", "DIR", "where blocks are kept", NULL, true},
		{"key", "FILE", "the key file", NULL, true},
		{"election", "MS", "election timeout", "500"},
		{"engine", "NAME", "consensus engine", "raft"},
		{"json", NULL, "JSON lines"},
		{"peer", "NAME...", "any number of them"},
		{"company", "ID=FILE...", "ids with their files"},
		{"draw", "FILE", "a picture", .optional = true},
		{0},
	};
	struct options options = {
		.program = "perch-test",
		.doc = "Shows its settings.",
		.examples = "Examples:\n  perch-test --data d --key k\n",
		.settings = settings,
		.has_config = true,
		.args_doc = "[ID [NAME]]",
		.args_max = 2,
	};

	options_read(&options, argc, argv);
	printf("%s %s %llu %s %d", options_text(&options, "data"),
		options_text(&options, "key"),
		(unsigned long long)options_number(
			&options, "election", 10, 60000),
		options_text(&options, "engine"),
		options_flag(&options, "json"));
	for (size_t i = 0; i < options.arg_count; i++)
		printf(" %s", options.args[i]);
	if (options_text(&options, "peer") != NULL)
		printf(" [%s]", options_text(&options, "peer"));
	if (options_text(&options, "draw") != NULL)
		printf(" draw %s", options_text(&options, "draw"));
	if (options_text(&options, "company") != NULL)
		printf(" [%s]", options_text(&options, "company"));
	printf("\n");
	exit(0);
}

static void read_text(FILE *file, char text[TEXT_MAX])
{
	rewind(file);
	size_t size = fread(text, 1, TEXT_MAX - 1, file);
	text[size] = '\0';
	fclose(file);
}

/* Run the program with these arguments, separated by single spaces. */
static struct run run(const char *arguments)
{
	struct run run = {0};
	char words[1024], *argv[ARGUMENTS_MAX + 2] = {"perch-test"};
	FILE *out = tmpfile(), *error = tmpfile();
	int argc = 1, status;

	snprintf(words, sizeof(words), "%s", arguments);
	for (char *at = words, *next; at != NULL && *at != '\0'; at = next) {
		next = strchr(at, ' ');
		if (next != NULL)
			*next++ = '\0';
		assert_true(argc <= ARGUMENTS_MAX);
		argv[argc++] = at;
	}
	fflush(NULL);
	pid_t child = fork();
	assert_true(child >= 0);
	if (child == 0) {
		dup2(fileno(out), STDOUT_FILENO);
		dup2(fileno(error), STDERR_FILENO);
		program(argc, argv);
	}
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_true(WIFEXITED(status));
	run.exit_code = WEXITSTATUS(status);
	read_text(out, run.out);
	read_text(error, run.error);
	return run;
}

static void set_up(void)
{
	memset(&files, 0, sizeof(files));

	snprintf(files.directory, sizeof(files.directory),
		"/tmp/perch-options-XXXXXX");
	assert_non_null(mkdtemp(files.directory));
	snprintf(files.config, sizeof(files.config), "%s/test.conf",
		files.directory);
}

static void tear_down(void)
{
	unlink(files.config);
	rmdir(files.directory);
}

AROUND_EACH(set_up, tear_down);

/* Run the program with these arguments and a config file of this text. */
static struct run run_file(const char *text, const char *arguments)
{
	char all[1024];
	FILE *file = fopen(files.config, "w");

	assert_non_null(file);
	assert_int_equal(fwrite(text, 1, strlen(text), file), strlen(text));
	fclose(file);
	snprintf(all, sizeof(all), "--config %s%s%s", files.config,
		arguments[0] == '\0' ? "" : " ", arguments);
	return run(all);
}

TEST(command_line)
{
	struct run got = run("--data d --key k");

	assert_string_equal(got.out, "d k 500 raft 0\n");
	assert_string_equal(got.error, "");
	assert_int_equal(got.exit_code, 0);
	got = run("--key=k one --json --election 10 --data=d two");
	assert_string_equal(got.out, "d k 10 raft 1 one two\n");
	got = run("--data d --key k --key l");
	assert_string_equal(got.out, "d l 500 raft 0\n");
}

TEST(file)
{
	struct run got = run_file("# a comment\n"
				  "data = /var/lib/perch   # another\n"
				  "key = \"/blue sky.key\"\n"
				  "json = yes\n"
				  "election = 1000\n",
		"");

	assert_string_equal(got.error, "");
	assert_string_equal(
		got.out, "/var/lib/perch /blue sky.key 1000 raft 1\n");
	/* A tab counts as a space, except inside a value. */
	got = run_file("  #\ta\n\t\ndata\t=\t/d\t# b\nkey = /k\tl\t\n", "");
	assert_string_equal(got.out, "/d /k\tl 500 raft 0\n");
	/* The command line overrides the file. */
	got = run_file(
		"data = /d\nkey = k\nelection = 1\n", "--election 20 --key l");
	assert_string_equal(got.out, "/d l 20 raft 0\n");
	/* A Windows program has written the file. */
	got = run_file("\xef\xbb\xbf"
		       "data = /d\r\nkey = \"/k\"\r\njson = yes\r\n\x1a",
		"");
	assert_string_equal(got.error, "");
	assert_string_equal(got.out, "/d /k 500 raft 1\n");
	/* Another program has appended a line end after Ctrl-Z. */
	got = run_file("data = /d\r\r\nkey = \"/k\"\r\n\x1a\r\n", "");
	assert_string_equal(got.error, "");
	assert_string_equal(got.out, "/d /k 500 raft 0\n");
}

/* A relative path in a file starts at the file's folder. */
TEST(relative_paths)
{
	char expected[TEXT_MAX];
	struct run got =
		run_file("data = ./d\nkey = ../k\nengine = e\ndraw = 1\n", "");

	snprintf(expected, sizeof(expected), "%s/d %s/../k 500 e 0 draw 1\n",
		files.directory, files.directory);
	assert_string_equal(got.out, expected);

	got = run_file("data = d\nkey = -\n", "--data e");
	assert_string_equal(got.out, "e - 500 raft 0\n");

	got = run_file("company = a=a.key\ncompany = b=/b\ncompany = c\n",
		"--data d --key k");
	snprintf(expected, sizeof(expected),
		"d k 500 raft 0 [a=%s/a.key\nb=/b\nc]\n", files.directory);
	assert_string_equal(got.out, expected);
}

/* If a setting is given several times, all its values count. Values on the
 * command line replace those of the file. */
TEST(repeated)
{
	struct run got = run("--data d --key k --peer a --peer=b=c");

	assert_string_equal(got.error, "");
	assert_string_equal(got.out, "d k 500 raft 0 [a b=c]\n");
	got = run_file("data = /d\nkey = /k\npeer = \"a b\"\npeer = c\n", "");
	assert_string_equal(got.out, "/d /k 500 raft 0 [a b c]\n");
	got = run_file("data = /d\nkey = /k\npeer = a\n", "--peer b --peer c");
	assert_string_equal(got.out, "/d /k 500 raft 0 [b c]\n");
}

/* An option may stand without its argument. The next word is the argument if it
 * has a dot. */
TEST(optional_argument)
{
	static const struct {
		const char *arguments, *out;
	} cases[] = {
		{"--draw", " draw 1\n"},
		{"--draw one", " one draw 1\n"},
		{"--draw a.png one", " one draw a.png\n"},
		{"one --draw a.png", " one draw a.png\n"},
		{"one --draw=a", " one draw a\n"},
		{"--draw --peer a.png", " [a.png] draw 1\n"},
		{"--draw -- a.png", " a.png draw 1\n"},
		{"-- --draw a.png", " --draw a.png\n"},
	};
	char all[128];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(all, sizeof(all), "--data d --key k %s",
			cases[i].arguments);
		struct run got = run(all);
		assert_string_equal(got.error, "");
		assert_non_null(strstr(got.out, "d k 500 raft 0"));
		assert_string_equal(
			got.out + strlen("d k 500 raft 0"), cases[i].out);
	}
	assert_non_null(strstr(run("--help").out, "--draw[=FILE]"));
}

TEST(help)
{
	struct run got = run("--help");

	assert_int_equal(got.exit_code, 0);
	assert_string_equal(got.error, "");
	assert_non_null(strstr(got.out, "Shows its settings."));
	assert_non_null(strstr(got.out, "  perch-test --data d --key k\n"));
	assert_non_null(strstr(got.out, "--election=MS"));
	assert_non_null(strstr(got.out, "--config=FILE"));
	assert_non_null(strstr(got.out, "[ID [NAME]]"));
	got = run("--version");
	assert_int_equal(got.exit_code, 0);
	assert_string_equal(got.out, "perch " PERCH_RELEASE "\n");
}

/* Wrong arguments or a wrong config file, and a part of the error message. */
struct mistake {
	const char *text, *error;
};

/* Check that the error names the setting, that the exit code is 2, and that
 * standard output is empty. */
static void assert_named(const struct run *got, const struct mistake *mistake)
{
	if (got->exit_code != EXIT_USAGE || got->out[0] != '\0' ||
		strstr(got->error, mistake->error) == NULL)
		fail_msg("\"%s\" ends with %d and says: %s %s", mistake->text,
			got->exit_code, got->out, got->error);
}

TEST(wrong_command_line)
{
	static const struct mistake cases[] = {
		{"", "perch-test: --data --key: missing (see perch-test "
		     "--help)\n"},
		{"--data d", "perch-test: --key: missing (see perch-test "
			     "--help)\n"},
		{"--data= --key k", "--data: missing"},
		{"--data d --key k --colour red", "--colour"},
		{"--data d --key", "--key"},
		{"--data d --key k --json=1", "--json"},
		{"--data d --key k 1 2 3", "3: too many arguments"},
		{"--data d --key k --election 9",
			"election: \"9\" is not a number from 10 to 60000"},
		{"--data d --key k --election 60001", "is not a number from"},
		{"--data d --key k --election 1x", "is not a number from"},
		{"--data d --key k --election -1", "is not a number from"},
		{"--data d --key k --election +100", "is not a number from"},
		{"--data d --key k --election=", "is not a number from"},
		{"--data d --key k --election 99999999999999999999999",
			"is not a number from"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct run got = run(cases[i].text);
		assert_named(&got, &cases[i]);
	}
}

/* Errors are in the locale's language. A misspelt option gets a suggestion. */
TEST(japanese)
{
	static const struct mistake cases[] = {
		{"", "--data --key: 指定されていません (perch-test --help "
		     "を参照)"},
		{"--data d --key k --electoin 5",
			"--electoin: このようなオプションはありません。"
			"\"election\" のことですか"},
		{"--data d --key", "値が必要です"},
		{"--data d --key k 1 2 3", "3: 引数が多すぎます"},
		{"--data d --key k --election 9",
			"\"9\" は 10 から 60000 までの数ではありません"},
	};

	setenv("LC_ALL", "ja_JP.UTF-8", 1);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct run got = run(cases[i].text);
		assert_named(&got, &cases[i]);
	}
	setenv("LC_ALL", "C.UTF-8", 1);
	assert_non_null(strstr(run("--data d --key k --electoin 5").error,
		"did you mean \"election\"?"));
	assert_int_equal(run("--dat d --key k").exit_code, 0);
}

TEST(wrong_file)
{
	static const struct mistake cases[] = {
		{"datta = d\n",
			"unknown setting \"datta\"; did you mean \"data\"?"},
		{"\nelektion = 5\n", ":2: unknown setting \"elektion\"; did "
				     "you mean \"election\"?"},
		{"zzzzzzzzz = 5\n", "unknown setting \"zzzzzzzzz\" (see"},
		{"data\n    key = k\n", ":2: the line is indented"},
		{"dat\n    key = k\n", "unknown setting \"dat\"; did"},
		{"data = d\ndata = d\n", ":2: data: given twice"},
		{"config = x\n", "unknown setting \"config\""},
		{"# a\r\n\r\ndata: d\r\n", ":3: syntax error"},
		{"\xff\xfe"
		 "d",
			"iconv -f UTF-16"},
		{"data = \"d\n", ":1: a quotation mark is not closed"},
		{"  data = d\n", ":1: the line is indented"},
		{"", "--data --key: missing"},
		{"data =\nkey = k\n", "--data: missing"},
		{"data = d\nkey = k\njson = maybe\n", "json: expected 1 or 0"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct run got = run_file(cases[i].text, "");
		assert_named(&got, &cases[i]);
	}
	struct run got = run_file("datta = d\n", "");
	assert_non_null(strstr(got.error, files.config));
	char *large = malloc(70000);
	memset(large, '#', 70000);
	large[69999] = '\0';
	got = run_file(large, "");
	assert_int_equal(got.exit_code, EXIT_USAGE);
	assert_non_null(strstr(got.error, "not a text file of at most 64 KiB"));
	free(large);
}

TEST(no_file)
{
	char arguments[128];
	struct run got = run("--config /nowhere/test.conf");

	assert_int_equal(got.exit_code, EXIT_USAGE);
	assert_string_equal(got.error,
		"perch-test: /nowhere/test.conf: No such file or directory "
		"(see perch-test --help)\n");
	snprintf(arguments, sizeof(arguments), "--config %s", files.directory);
	got = run(arguments);
	assert_int_equal(got.exit_code, EXIT_USAGE);
	assert_non_null(strstr(got.error, "Is a directory"));
}
