/* service/options.h -- a program's settings, in one table.
 *
 * The command line, the config file, --help and all error messages are made
 * from this table. Each setting is one long option and one key in the config
 * file (ZPL). The command line has priority. A relative FILE or DIR in the file
 * starts at the file's folder. A wrong setting ends the program with exit code
 * 2, and a line that names the file, the setting and the remedy.
 */
#ifndef PERCH_SERVICE_OPTIONS_H
#define PERCH_SERVICE_OPTIONS_H

#include "base/view.h"

enum { EXIT_USAGE = 2, OPTIONS_ARGS_MAX = 8 };

struct setting {
	const char *name; /* option and config key: "data" means --data */
	/* The argument's name in --help, like "DIR". NULL: a flag, whose value
	 * is "1" when given. "NAME..." may be given more than once: `value`
	 * then has all arguments, separated by spaces. A path may have spaces,
	 * so those of "FILE..." are separated by newlines. */
	const char *argument;
	const char *doc;
	const char *value; /* the default or NULL, until the setting is read */
	bool required;     /* must be set and not empty */
	bool given;        /* out: it is on the command line */
	/* The option may stand without its argument; its value is then "1". The
	 * next word is the argument if it has a dot, like the name of a file.
	 */
	bool optional;
};

struct options {
	const char *program;      /* the program's name, like "perch-node" */
	const char *doc;          /* one sentence for --help */
	const char *examples;     /* shown at the end of --help */
	const char *notes;        /* shown before the examples, or NULL */
	struct setting *settings; /* ends with an entry whose name is NULL */
	/* What this build lacks, or NULL. It may explain an unknown setting. */
	const char *lacks;
	bool has_config;         /* the program has the option --config FILE */
	const char *config_note; /* appended to its help text, or NULL */
	/* FILE may be that of another program: ignore the settings that only
	 * others have in their files. */
	bool reads_any_file;
	const char *config; /* out: this FILE; NULL: not given */
	/* Arguments without dashes, for example "cancel ID". */
	const char *args_doc; /* names for --help, like "ID"; NULL: none */
	size_t args_min, args_max;
	const char *args[OPTIONS_ARGS_MAX]; /* out: the arguments given */
	size_t arg_count;                   /* out: number of arguments */
};

/* What a word like -h, help or version requests. */
enum options_request { OPTIONS_RUN, OPTIONS_HELP, OPTIONS_VERSION };
enum options_request options_request_of(const char *word);

/* Fill the settings from the command line and the config file. A request for
 * help or the version is printed and ends the program. An error is printed and
 * ends it with EXIT_USAGE. */
void options_read(struct options *options, int argc, char **argv);
/* The two steps of options_read. A program that has a default config file sets
 * `config` between them. */
void options_read_arguments(struct options *options, int argc, char **argv);
void options_read_config(struct options *options);

/* Return the value of a setting. CHECKs that the table has this name. */
const char *options_text(const struct options *options, const char *name);
/* Give a setting that has no value a default that depends on other settings. */
void options_set_default(
	const struct options *options, const char *name, const char *value);
/* True if the setting is on the command line. */
bool options_was_given(const struct options *options, const char *name);
bool options_flag(const struct options *options, const char *name);
/* Return a number in [min, max]. Any other value ends the program with
 * EXIT_USAGE. */
uint64_t options_number(const struct options *options, const char *name,
	uint64_t min, uint64_t max);

/* Return true if the setting "lang" is ja, or if it is not given and the locale
 * is Japanese. */
bool options_japanese(const struct options *options);

/* Call log_start with the settings "log-level" (a word) and "json" (a flag). */
void options_start_log(const struct options *options);

/* Print what is wrong with a setting and end the program with EXIT_USAGE. */
_Noreturn void options_refuse(
	const struct options *options, const char *name, const char *why);

#endif
