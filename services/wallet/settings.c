/* wallet/settings.c -- the settings that every command has, and parsers
 * for their values.
 */
#include "wallet.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "config/duration.h"
#include "service/translate.h"
#include "values.h"
#include "wire/aircraft_id.h"

static const struct setting common[] = {
	{"genesis", "FILE", "genesis file, which defines the network"},
	{"key", "FILE",
		"key file of this wallet; queries need none if the genesis has "
		"\"observers = anyone\""},
	{"passphrase-file", "FILE",
		"read the key's passphrase from the first line of FILE "
		"(default: from PERCH_PASSPHRASE)"},
	{"node", "NAME", "name of the node to contact first"},
	{"evaluator", "KEY@TCP",
		"public key and address of the evaluator, like "
		"b1c4...@tcp://127.0.0.1:7100; for failover, list several, "
		"separated by commas (default: the evaluators that the nodes "
		"announce)"},
	{"chain", "NAME",
		"chain to use, if the genesis defines several (default: the "
		"first chain)"},
	{"wait", "STEP",
		"the status of the transaction to wait for: received (on a "
		"node's disk), ordered (in a block) or final (default)",
		"final"},
	{"stay", NULL,
		"with --wait ordered: keep waiting until the transaction is "
		"final, and report if it is reverted in the meantime"},
	{"timeout", "DURATION",
		"how long to wait before the outcome is reported as unknown "
		"(default: 10s); above 60s, the transaction also stays valid "
		"that long, up to 4m",
		"10s"},
	{"json", NULL, "print one JSON object per line"},
	{"lang", "LANG", "output language: en or ja (default: the locale's)"},
	{0},
};

static void add(struct wallet *wallet, const struct setting *from)
{
	static char docs[WALLET_SETTINGS_MAX][256];
	size_t count = 0;

	while (wallet->settings[count].name != NULL)
		count++;
	for (; from != NULL && from->name != NULL; from++) {
		CHECK(count + 1 < WALLET_SETTINGS_MAX);
		wallet->settings[count] = *from;
		if (from->required) {
			snprintf(docs[count], sizeof(docs[count]),
				"%s (required)", from->doc);
			wallet->settings[count].doc = docs[count];
		}
		count++;
	}
}

bool wallet_is_flag(const char *name)
{
	for (const struct setting *s = common; s->name != NULL; s++) {
		if (strcmp(s->name, name) == 0)
			return s->argument == NULL;
	}
	return false;
}

const char *wallet_text(const struct wallet *wallet, const char *name)
{
	const char *text = options_text(&wallet->options, name);

	return text != NULL && text[0] == '\0' ? NULL : text;
}

void wallet_refuse(
	const struct wallet *wallet, const char *name, const char *text)
{
	fprintf(stderr, "%s: %s: %s\n", wallet->program, name,
		wallet_localize(wallet, text));
	exit(EXIT_USAGE);
}

void wallet_refuse_option(
	const struct wallet *wallet, const char *name, const char *text)
{
	char option[64];

	snprintf(option, sizeof(option), "--%s", name);
	wallet_refuse(wallet, option, text);
}

void wallet_refuse_value(
	const struct wallet *wallet, const char *name, const char *text)
{
	char option[256];

	snprintf(option, sizeof(option), "--%s \"%.160s\"", name,
		wallet_text(wallet, name));
	wallet_refuse(wallet, option, text);
}

static enum perch_status read_wait(const struct wallet *wallet)
{
	const char *text = wallet_text(wallet, "wait");

	for (int i = PERCH_RECEIVED; i <= PERCH_FINAL; i++) {
		if (text != NULL &&
			strcmp(text, perch_status_name((enum perch_status)i)) ==
				0)
			return (enum perch_status)i;
	}
	wallet_refuse(wallet, "--wait", "expected received, ordered or final");
}

/* Count the arguments in a text like "ID [FILE]". Those in brackets are
 * optional. */
static void count_words(struct options *options, const char *words)
{
	for (const char *at = words; at != NULL; at = strchr(at, ' ')) {
		at += *at == ' ';
		options->args_max++;
		options->args_min += *at != '[';
	}
}

/* Return the path of the user's own settings file, which may not exist, or NULL
 * without a home directory. The XDG specification ignores a relative path. */
static const char *user_config(void)
{
	static char path[PATH_MAX];
	const char *base = getenv("XDG_CONFIG_HOME"), *folder = "";

	if (base == NULL || base[0] != '/') {
		base = getenv("HOME");
		folder = "/.config";
	}
	if (base == NULL || base[0] != '/')
		return NULL;
	snprintf(path, sizeof(path), "%s%s/perch/wallet.conf", base, folder);
	return path;
}

/* Return the settings file for a command line without --config, or NULL. */
static const char *default_config(const struct wallet *wallet)
{
	const struct command *command = wallet->command;
	const char *path = getenv("PERCH_CONFIG");
	struct stat status;

	/* The default file may have the key and nodes of another network. */
	if (options_was_given(&wallet->options, "genesis") ||
		(command->ignores_default_config != NULL &&
			command->ignores_default_config(wallet)))
		return NULL;

	if (path == NULL || path[0] == '\0') {
		path = user_config();
		/* With lstat, a broken link is reported and not ignored. */
		return path != NULL && lstat(path, &status) == 0 ? path : NULL;
	}

	if (stat(path, &status) == 0 && S_ISDIR(status.st_mode))
		errno = EISDIR;
	else if (access(path, R_OK) == 0)
		return path;

	const char *cause = strerror(errno);
	fprintf(stderr,
		wallet_localize(wallet,
			"%s: PERCH_CONFIG=%s: %s; set this variable to the "
			"path of a wallet's settings file, or unset it\n"),
		wallet->program, path, translate_text(cause));
	exit(EXIT_USAGE);
}

void wallet_check_genesis(const struct wallet *wallet)
{
	const char *config = wallet->options.config, *own = user_config();
	char why[PATH_MAX + 512];

	if (wallet_text(wallet, "genesis") != NULL)
		return;
	if (config != NULL)
		snprintf(why, sizeof(why),
			wallet_localize(wallet,
				"missing; give the network's genesis file "
				"with --genesis, or in the settings file %s"),
			config);
	else
		snprintf(why, sizeof(why),
			wallet_localize(wallet,
				"missing, and no settings file was found; give "
				"--config FILE, set PERCH_CONFIG=FILE, or "
				"create %s"),
			own != NULL ? own : "~/.config/perch/wallet.conf");
	wallet_refuse(wallet, "--genesis", why);
}

void wallet_read(struct wallet *wallet, int argc, char **argv)
{
	const struct command *command = wallet->command;

	wallet->options = (struct options){
		.program = wallet->program,
		.doc = command->doc,
		.examples = command->examples,
		.settings = wallet->settings,
		.has_config = true,
		.config_note = command->ignores_default_config != NULL
				       ? NULL
				       : " (default, unless --genesis is "
					 "given: the file "
					 "in PERCH_CONFIG, or else "
					 "~/.config/perch/wallet.conf)",
		.reads_any_file = true,
		.args_doc = command->words,
	};
	wallet->options.notes =
		command->notes != NULL ? command->notes() : NULL;
	count_words(&wallet->options, command->words);
	wallet->signals = -1;
	wallet->japanese = uses_japanese();
	add(wallet, command->settings);
	add(wallet, common);

	options_read_arguments(&wallet->options, argc, argv);
	if (wallet->options.config == NULL)
		wallet->options.config = default_config(wallet);
	options_read_config(&wallet->options);

	wallet->japanese = options_japanese(&wallet->options);
	wallet->json = options_flag(&wallet->options, "json");
	wallet->wait = read_wait(wallet);
	wallet->stays = options_flag(&wallet->options, "stay");
	for (const struct setting *s = wallet->settings; s->name != NULL; s++)
		wallet->is_dry_run |= strcmp(s->name, "dry-run") == 0 &&
				      options_flag(&wallet->options, s->name);
	wallet->timeout_ms = wallet->tx_timeout_ms =
		wallet_duration(wallet, "timeout");
	if (wallet->timeout_ms <= 0)
		wallet_refuse(wallet, "--timeout",
			"expected a duration above zero, like 10s");
}

int64_t wallet_duration(const struct wallet *wallet, const char *name)
{
	const char *text = wallet_text(wallet, name);
	time_ms out;

	if (text == NULL)
		return -1;

	/* Where a setting has an old value, +5m could mean "5m more". */
	if (text[0] == '+' && strcmp(name, "for") == 0 &&
		strcmp(wallet->command->name, "amend") != 0)
		text++;
	if (duration_parse(text, &out) != ERR_OK)
		wallet_refuse_value(wallet, name,
			N_("expected a duration with its unit, like 90s, 5m or "
			   "2h"));
	return out;
}

static bool take_name(char out[PERCH_NAME_MAX + 1], const char *from, size_t n)
{
	if (n < 1 || n > PERCH_NAME_MAX)
		return false;
	memcpy(out, from, n);
	out[n] = '\0';
	return true;
}

bool wallet_parse_place(struct wallet_place *out, const char *text)
{
	size_t size = strcspn(text, "/");

	*out = (struct wallet_place){0};
	return text[size] != '\0' && take_name(out->port, text, size) &&
	       take_name(out->pad, text + size + 1, strlen(text + size + 1));
}

struct wallet_place wallet_place(const struct wallet *wallet, const char *name)
{
	const char *text = wallet_text(wallet, name);
	struct wallet_place place = {0};

	if (text != NULL && !wallet_parse_place(&place, text))
		wallet_refuse_value(
			wallet, name, N_("expected PORT/PAD, like haneda/A"));
	return place;
}

bool wallet_parse_pads(struct perch_port *port, const char *list)
{
	for (const char *at = list; at != NULL && *at != '\0';) {
		size_t size = strcspn(at, ","), name = strcspn(at, "/,");
		struct perch_pad *pad = &port->pads[port->pads_count];
		bool grouped = name < size;

		if (port->pads_count == PERCH_PADS_MAX ||
			!take_name(pad->name, at, name) ||
			(grouped && !take_name(pad->group, at + name + 1,
					    size - name - 1)))
			return false;
		port->pads_count++;
		at += size;
		if (*at == ',')
			at++;
	}
	return true;
}

bool wallet_port(const struct wallet *wallet, struct perch_port *out)
{
	const char *name = wallet_text(wallet, "name");

	memset(out, 0, sizeof(*out));
	out->lead = wallet_duration(wallet, "lead");
	out->before = wallet_duration(wallet, "before");
	out->after = wallet_duration(wallet, "after");
	out->duration = wallet_duration(wallet, "duration");
	out->hold = wallet_duration(wallet, "hold");
	out->no_show = wallet_duration(wallet, "no-show");
	return take_name(out->name, name, strlen(name)) &&
	       wallet_parse_pads(out, wallet_text(wallet, "pads"));
}

size_t wallet_read_file(const struct wallet *wallet, const char *path,
	uint8_t *out, size_t size_max)
{
	bool is_stdin = strcmp(path, "-") == 0;
	FILE *file = is_stdin ? stdin : fopen(path, "rb");
	size_t size = 0;

	if (file != NULL)
		size = fread(out, 1, size_max, file);
	if (file == NULL || ferror(file))
		wallet_refuse(wallet, path, strerror(errno));
	if (!is_stdin)
		fclose(file);
	return size;
}

const char *wallet_aircraft(const struct wallet *wallet, const char *text)
{
	static struct aircraft_id id;

	if (text == NULL)
		return NULL;

	enum err err = aircraft_id_read(&id, view_text(text));
	if (err != ERR_OK)
		wallet_refuse(wallet, text,
			aircraft_id_advice(err, wallet->japanese));
	return id.text;
}
