/* service/options.c -- read the command line with argp, then the config file.
 */
#include "service/options.h"

#include <argp.h>
#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/text_file.h"
#include "config/zpl.h"
#include "po/po.h"
#include "service/log.h"
#include "service/nearest.h"
#include "service/path.h"
#include "service/process.h"
#include "service/translate.h"
#include "text/number.h"

enum { SETTINGS_MAX = 64, KEY_FIRST = 1000, KEY_CONFIG = 999 };
enum { FILE_SIZE_MAX = 64 << 10 };

/* The state that argp's callback works on. */
struct options_parser {
	struct options *options;
	bool written[SETTINGS_MAX]; /* set in the config file */
	char place[PATH_MAX + 32];  /* the config file, and the line in it */
};

static size_t count_settings(const struct options *options)
{
	size_t count = 0;
	while (options->settings[count].name != NULL)
		count++;
	CHECK(count < SETTINGS_MAX);
	return count;
}

static struct setting *find(const struct options *options, const char *name)
{
	for (struct setting *s = options->settings; s->name != NULL; s++) {
		if (strcmp(s->name, name) == 0)
			return s;
	}
	return NULL;
}

static _Noreturn void end_with(const struct options *options)
{
	fprintf(stderr, po_text(uses_japanese(), " (see %s --help)\n"),
		options->program);
	exit(EXIT_USAGE);
}

void options_refuse(
	const struct options *options, const char *name, const char *why)
{
	fprintf(stderr, "%s: %s: %s", options->program, name,
		translate_text(why));
	end_with(options);
}

static void take_argument(struct options *options, const char *word)
{
	CHECK(options->args_max <= OPTIONS_ARGS_MAX);
	if (options->arg_count == options->args_max)
		options_refuse(options, word,
			options->args_max == 0 ? "unexpected argument; this "
						 "command takes only options"
					       : "too many arguments; put a "
						 "value with spaces in quotes");
	options->args[options->arg_count++] = word;
}

/* True if the setting may be given more than once: its argument then ends with
 * "...". */
static bool repeats(const struct setting *setting)
{
	size_t size = setting->argument == NULL ? 0 : strlen(setting->argument);
	return size > 3 && strcmp(setting->argument + size - 3, "...") == 0;
}

/* Store a copy of a setting's value. If `again`, append it to the earlier
 * values, after a space, or after a newline if they are paths. */
static void keep(struct setting *setting, const char *text, bool again)
{
	char *kept;
	if (!again) {
		kept = strdup(text);
	} else {
		char *before = (char *)(uintptr_t)setting->value;
		char separator = strstr(setting->argument, "FILE") ? '\n' : ' ';
		if (asprintf(&kept, "%s%c%s", before, separator, text) < 0)
			kept = NULL;
		free(before);
	}
	CHECK(kept != NULL);
	setting->value = kept;
}

static error_t on_option(int key, char *text, struct argp_state *state)
{
	struct options_parser *parser = state->input;

	if (key == 'h')
		argp_state_help(state, state->out_stream, ARGP_HELP_STD_HELP);
	if (key == KEY_CONFIG) {
		parser->options->config = text;
		return 0;
	}
	if (key == ARGP_KEY_ARG) {
		take_argument(parser->options, text);
		return 0;
	}

	size_t index = (size_t)(key - KEY_FIRST);
	if (key < KEY_FIRST || index >= count_settings(parser->options))
		return ARGP_ERR_UNKNOWN;

	struct setting *setting = &parser->options->settings[index];
	if (repeats(setting))
		keep(setting, text, setting->given);
	else
		setting->value = text == NULL ? "1" : text;
	setting->given = true;
	return 0;
}

/* ---- the config file ---- */

/* Report an unknown setting in the file `where`, or on the command line if it
 * is NULL. */
static _Noreturn void refuse_key(
	const struct options *options, const char *where, const char *key)
{
	struct nearest nearest = {.typed = key};
	char hint[NEAREST_TEXT_SIZE];
	bool japanese = uses_japanese();

	for (const struct setting *s = options->settings; s->name != NULL; s++)
		nearest_offer(&nearest, view_text(s->name));

	fprintf(stderr, "%s: ", options->program);
	if (where == NULL)
		fprintf(stderr, "--%s: %s", key,
			translate_text("no such option"));
	else
		fprintf(stderr, po_text(japanese, "%s: unknown setting \"%s\""),
			where, key);
	if (nearest_is_close(&nearest))
		fputs(nearest_text(hint, &nearest, japanese), stderr);
	else if (options->lacks != NULL)
		fprintf(stderr, " (%s)", translate_text(options->lacks));
	end_with(options);
}

static _Noreturn void refuse_file(
	const struct options_parser *parser, const char *name, const char *why)
{
	fprintf(stderr, "%s: %s: %s%s%s", parser->options->program,
		parser->place, name == NULL ? "" : name,
		name == NULL ? "" : ": ", translate_text(why));
	end_with(parser->options);
}

/* The settings that files of Perch's programs have. Others belong on a command
 * line, so a file that has them has a mistake. */
static const char file_settings[] =
	" "
	"again aircraft announce api-key buttons chain clearance "
	"company control controller data desk dialect discover disk-limit dji "
	"dns driver election emergency etcd etcd-ca etcd-cert "
	"etcd-key etcd-password etcd-user evaluator evaluator-key "
	"for from genesis "
	"hash-rate health-file "
	"heartbeat host iso5491-empty iso5491-occupied iso5491-operator "
	"iso5491-stop iso5491-utm json jwt-audience jwt-issuer jwt-keys "
	"keep-blocks "
	"keep-gb key lang listen log-level lost-after "
	"mavlink-aircraft mavlink-beacon mavlink-buttons mavlink-key "
	"mavlink-listen mavlink-radius mavlink-system "
	"mavlink-vehicles max-hourly max-price "
	"mine miners mqtt-broker mqtt-ca mqtt-cert "
	"mqtt-devices mqtt-key mqtt-password mqtt-telemetry mqtt-user "
	"no-outside-ports node other owner pad pads page passphrase-file peer "
	"port port-id program proxy public publish receiver request "
	"rescind sim-faults "
	"sim-seed sim-speed sim-world skew skip standby stay tier tiles "
	"tiles-credit "
	"timeout to token "
	"topology user wait waits weather-span webhook ";

/* True if the file may be that of another program, which has this setting. */
static bool is_of_other(const struct options *options, const char *name)
{
	char word[64];
	snprintf(word, sizeof(word), " %s ", name);
	return options->reads_any_file && strchr(name, ' ') == NULL &&
	       strstr(file_settings, word) != NULL;
}

/* Return the path in a setting's value, or NULL. */
static const char *find_path(const struct setting *setting, const char *value)
{
	const char *argument = setting->argument ? setting->argument : "";

	if (strstr(argument, "=FILE") != NULL) {
		value += strcspn(value, "=");
		value += *value == '=';
	} else if (strstr(argument, "FILE") == NULL &&
		   strcmp(argument, "DIR") != 0) {
		return NULL;
	}

	/* "-" is the standard input, and "1" an option without its argument. */
	if (value[0] == '\0' || strcmp(value, "-") == 0 ||
		(setting->optional && strcmp(value, "1") == 0))
		return NULL;
	return value;
}

/* Store a value of the config file. */
static void keep_from_file(const char *config, struct setting *setting,
	const char *value, bool again)
{
	const char *written = find_path(setting, value);
	char *text;

	if (written == NULL) {
		keep(setting, value, again);
		return;
	}

	char *path = path_in_file(config, written);
	CHECK(asprintf(&text, "%.*s%s", (int)(written - value), value, path) >
		0);
	keep(setting, text, again);
	free(text);
	free(path);
}

static void take_setting(struct options_parser *parser, const struct zpl *item)
{
	struct setting *setting = find(parser->options, item->name);

	if (setting == NULL && is_of_other(parser->options, item->name))
		return;
	if (setting == NULL)
		refuse_key(parser->options, parser->place, item->name);

	size_t index = (size_t)(setting - parser->options->settings);
	bool again = parser->written[index];
	if (again && !repeats(setting))
		refuse_file(parser, setting->name,
			"given twice; remove the duplicate");
	parser->written[index] = true;

	if (setting->given)
		return; /* the command line has priority */
	keep_from_file(parser->options->config, setting, item->value, again);
}

static void read_text(
	const struct options_parser *parser, char text[FILE_SIZE_MAX])
{
	FILE *file = fopen(parser->options->config, "r");
	if (file == NULL)
		refuse_file(parser, NULL, strerror(errno));
	size_t size = fread(text, 1, FILE_SIZE_MAX, file);
	if (ferror(file))
		refuse_file(parser, NULL, strerror(errno));
	fclose(file);
	if (size == FILE_SIZE_MAX)
		refuse_file(parser, NULL,
			"not a text file of at most 64 KiB; check the path of "
			"--config");
	if (!text_file_clean(text, &size))
		refuse_file(parser, NULL, TEXT_FILE_NOT_UTF8);
	text[size] = '\0';
}

/* Read the config file. Its values are never freed, like those of the command
 * line. */
static void read_file(struct options_parser *parser)
{
	const char *path = parser->options->config;
	char text[FILE_SIZE_MAX], *rest = text;

	snprintf(parser->place, sizeof(parser->place), "%s", path);
	read_text(parser, text);
	for (size_t line = 1; rest != NULL; line++) {
		struct zpl item;
		const char *wrong =
			zpl_read_setting(&item, strsep(&rest, "\n"));

		snprintf(parser->place, sizeof(parser->place), "%s:%zu", path,
			line);
		if (wrong != NULL)
			refuse_file(
				parser, NULL, po_text(uses_japanese(), wrong));
		if (item.name != NULL)
			take_setting(parser, &item);
	}
}

/* ---- command line and config file ---- */

static void version(FILE *stream, struct argp_state *state)
{
	(void)state;
	fprintf(stream, "perch %s\n", PERCH_RELEASE);
}

enum options_request options_request_of(const char *word)
{
	static const struct {
		const char *word;
		enum options_request request;
	} words[] = {
		{"help", OPTIONS_HELP},
		{"--help", OPTIONS_HELP},
		{"-h", OPTIONS_HELP},
		{"-?", OPTIONS_HELP},
		{"version", OPTIONS_VERSION},
		{"--version", OPTIONS_VERSION},
		{"-V", OPTIONS_VERSION},
	};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (strcmp(words[i].word, word) == 0)
			return words[i].request;
	}
	return OPTIONS_RUN;
}

/* True for a subcommand whose first argument is a value, like PORT. A port or a
 * file may be named "help". */
static bool begins_with_value(const struct options *options)
{
	const char *names = options->args_doc;

	return strchr(options->program, ' ') != NULL && names != NULL &&
	       isupper((unsigned char)names[names[0] == '[']);
}

/* Turn "help [COMMAND]" and a single "version" into their options. Return the
 * new number of words. Only the first word counts, so that a missing pair of
 * quotes, as in --reason need help, remains an error. */
static int replace_request(const struct options *options, int argc, char **argv)
{
	static char help[] = "--help", release[] = "--version";

	if (argc < 2 || begins_with_value(options))
		return argc;

	enum options_request request = options_request_of(argv[1]);
	if (request == OPTIONS_RUN || (request == OPTIONS_VERSION && argc > 2))
		return argc;
	argv[1] = request == OPTIONS_HELP ? help : release;
	return 2;
}

/* Report all missing settings in one line. */
static void check_required(const struct options *options)
{
	char names[512] = "";
	size_t used = 0;

	for (const struct setting *s = options->settings; s->name != NULL;
		s++) {
		if (!s->required || (s->value != NULL && s->value[0] != '\0'))
			continue;
		int size = snprintf(names + used, sizeof(names) - used,
			"%s--%s", used == 0 ? "" : " ", s->name);
		CHECK(size > 0 && used + (size_t)size < sizeof(names));
		used += (size_t)size;
	}

	if (used > 0)
		options_refuse(options, names, "missing");
	if (options->arg_count < options->args_min)
		options_refuse(options, options->args_doc, "missing");
}

/* Turn "--name file.txt" into "--name=file.txt" for each setting with an
 * optional argument, because getopt accepts no other form. Return the new
 * number of words. */
static int join_optional(const struct options *options, int argc, char **argv)
{
	for (int i = 1; i + 1 < argc && strcmp(argv[i], "--") != 0; i++) {
		const struct setting *setting =
			strncmp(argv[i], "--", 2) == 0
				? find(options, argv[i] + 2)
				: NULL;

		if (setting == NULL || !setting->optional ||
			argv[i + 1][0] == '-' ||
			strchr(argv[i + 1], '.') == NULL)
			continue;
		CHECK(asprintf(&argv[i], "%s=%s", argv[i], argv[i + 1]) > 0);
		argc--;
		for (int j = i + 1; j < argc; j++)
			argv[j] = argv[j + 1];
	}
	return argc;
}

/* Report unknown options before argp does: argp's messages are only in English
 * and do not suggest a similar name. Argp reports an ambiguous abbreviation. */
static void check_option_names(const struct options *options,
	const struct argp_option *known, int argc, char **argv)
{
	struct option names[SETTINGS_MAX + 5] = {
		{"help", no_argument, NULL, 1},
		{"usage", no_argument, NULL, 1},
		{"version", no_argument, NULL, 1},
	};
	int found;

	for (size_t i = 0; known[i].name != NULL; i++)
		names[3 + i] = (struct option){known[i].name,
			known[i].arg == NULL ? no_argument
			: (known[i].flags & OPTION_ARG_OPTIONAL) != 0
				? optional_argument
				: required_argument,
			NULL, known[i].key};

	optind = 0; /* begin anew: a wallet may read its options twice */
	opterr = 0;
	while ((found = getopt_long(argc, argv, "-:", names, NULL)) != -1) {
		const char *word = argv[optind - 1];
		if (found == ':')
			options_refuse(
				options, word, "this option needs a value");
		if (found != '?' || optopt != 0)
			continue;

		const char *name = word + 2;
		size_t size = strcspn(name, "=");
		for (const struct option *o = names; o->name != NULL; o++) {
			if (strncmp(o->name, name, size) == 0)
				return;
		}
		refuse_key(options, NULL, strndup(name, size));
	}
}

void options_read_arguments(struct options *options, int argc, char **argv)
{
	struct argp_option table[SETTINGS_MAX + 3] = {0};
	struct options_parser parser = {.options = options};
	char doc[8192], config_doc[512];
	size_t count = count_settings(options);

	streams_open();
	snprintf(config_doc, sizeof(config_doc),
		"read settings from FILE, with \"option = value\" on each "
		"line; the command line takes precedence%s",
		options->config_note != NULL ? options->config_note : "");
	options->config = NULL;
	for (size_t i = 0; i < count; i++) {
		options->settings[i].given = false;
		table[i].name = options->settings[i].name;
		table[i].key = KEY_FIRST + (int)i;
		table[i].arg = options->settings[i].argument;
		table[i].doc = options->settings[i].doc;
		if (options->settings[i].optional)
			table[i].flags = OPTION_ARG_OPTIONAL;
	}

	if (options->has_config) {
		table[count].name = "config";
		table[count].key = KEY_CONFIG;
		table[count].arg = "FILE";
		table[count++].doc = config_doc;
	}
	table[count] = (struct argp_option){.key = 'h', .flags = OPTION_HIDDEN};

	snprintf(doc, sizeof(doc), "%s\v%s%s", options->doc,
		options->notes != NULL ? options->notes : "",
		options->examples != NULL ? options->examples : "");
	struct argp argp = {
		.options = table,
		.parser = on_option,
		.args_doc = options->args_doc,
		.doc = doc,
	};

	argp_program_version_hook = version;
	argp_err_exit_status = EXIT_USAGE;
	argc = replace_request(options, argc, argv);
	argc = join_optional(options, argc, argv);
	check_option_names(options, table, argc, argv);
	argp_parse(&argp, argc, argv, 0, NULL, &parser);
}

void options_read_config(struct options *options)
{
	struct options_parser parser = {.options = options};

	if (options->config != NULL)
		read_file(&parser);
	check_required(options);
}

void options_read(struct options *options, int argc, char **argv)
{
	options_read_arguments(options, argc, argv);
	options_read_config(options);
}

const char *options_text(const struct options *options, const char *name)
{
	const struct setting *setting = find(options, name);
	CHECK(setting != NULL);
	return setting->value;
}

void options_set_default(
	const struct options *options, const char *name, const char *value)
{
	if (options_text(options, name) == NULL)
		find(options, name)->value = value;
}

bool options_was_given(const struct options *options, const char *name)
{
	const struct setting *setting = find(options, name);
	CHECK(setting != NULL);
	return setting->given;
}

bool options_flag(const struct options *options, const char *name)
{
	const char *text = options_text(options, name);
	if (text == NULL || strcmp(text, "0") == 0 ||
		strcasecmp(text, "no") == 0 || strcasecmp(text, "false") == 0)
		return false;
	if (strcmp(text, "1") != 0 && strcasecmp(text, "yes") != 0 &&
		strcasecmp(text, "true") != 0)
		options_refuse(options, name, "expected 1 or 0, or yes or no");
	return true;
}

uint64_t options_number(const struct options *options, const char *name,
	uint64_t min, uint64_t max)
{
	const char *text = options_text(options, name);
	char why[128];
	uint64_t value;

	CHECK(text != NULL);
	if (number_parse_whole(&value, text) && value >= min && value <= max)
		return value;
	snprintf(why, sizeof(why),
		po_text(uses_japanese(),
			"\"%.20s\" is not a number from %llu to %llu"),
		text, (unsigned long long)min, (unsigned long long)max);
	options_refuse(options, name, why);
}

bool options_japanese(const struct options *options)
{
	const char *text = options_text(options, "lang");
	if (text == NULL || text[0] == '\0')
		return uses_japanese();
	if (strcmp(text, "en") != 0 && strcmp(text, "ja") != 0)
		options_refuse(options, "lang", "expected en or ja");
	return strcmp(text, "ja") == 0;
}

void options_start_log(const struct options *options)
{
	static const char *const words[] = {"debug", "info", "warn", "error"};
	const char *word = options_text(options, "log-level");
	size_t level = 0;
	while (level < 4 && strcmp(words[level], word) != 0)
		level++;
	if (level == 4)
		options_refuse(options, "log-level",
			"expected debug, info, warn or error");
	log_start((enum log_level)level, options_flag(options, "json"));
}
