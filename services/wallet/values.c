/* wallet/values.c -- name the option whose value libperch has rejected.
 *
 * libperch returns one error for a whole operation. A user needs the option,
 * its value and the limit, so these functions search for them afterwards.
 */
#include "wallet/values.h"

#include <perch/details.h>
#include <stdio.h>
#include <string.h>

#define TIME_MAX INT64_C(4102444800000) /* 2100-01-01T00:00:00Z */

/* The longest texts that schemas/contract.cddl permits, in bytes. */
static const struct {
	const char *name;
	size_t size_max;
} text_limits[] = {
	{"currency", 8},
	{"details", PERCH_DETAILS_MAX},
	{"reason", 64},
	{"text", 110},
	{"text-ja", 150},
	{0},
};

/* True if the text is a name, or names with separators between them. */
static bool has_only_names(const char *text, const char *separators)
{
	for (;; text++) {
		size_t size = strspn(text, "abcdefghijklmnopqrstuvwxyz"
					   "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
					   "0123456789_-");

		if (size < 1 || size > PERCH_NAME_MAX)
			return false;
		text += size;
		if (*text == '\0' || strchr(separators, *text) == NULL)
			return *text == '\0';
	}
}

static void check_size(
	const struct wallet *wallet, const char *name, size_t size)
{
	char why[256];

	for (size_t i = 0; text_limits[i].name != NULL; i++) {
		if (strcmp(text_limits[i].name, name) != 0 ||
			size <= text_limits[i].size_max)
			continue;
		snprintf(why, sizeof(why),
			wallet_localize(wallet, "the text has %zu bytes, and "
						"the limit is %zu; shorten it"),
			size, text_limits[i].size_max);
		wallet_refuse_option(wallet, name, why);
	}
}

static void check_value(
	const struct wallet *wallet, const struct setting *setting)
{
	const char *name = setting->name, *kind = setting->argument;
	const char *text = wallet_text(wallet, name);
	struct perch_port port = {0};

	if (kind == NULL || text == NULL)
		return;
	check_size(wallet, name, strlen(text));

	bool is_place = strcmp(kind, "PLACE") == 0;
	if ((is_place || strcmp(kind, "NAME") == 0 ||
		    strcmp(kind, "PORT") == 0) &&
		!has_only_names(text, is_place ? "/" : ""))
		wallet_refuse_value(wallet, name, WALLET_NAME_RULE);
	if (strcmp(name, "currency") == 0 && !has_only_names(text, ""))
		wallet_refuse_value(wallet, name,
			N_("a currency is 1 to 8 letters, digits, _ or -, like "
			   "JPY"));
	if (strcmp(name, "pads") == 0 &&
		(!has_only_names(text, ",/") ||
			!wallet_parse_pads(&port, text)))
		wallet_refuse_value(wallet, name,
			N_("expected 1 to 16 pads, like A/north,B/north,C; a "
			   "name is 1 to 32 letters, digits, _ or -"));
	if (strcmp(kind, "TIME") == 0 && wallet_time(wallet, name) > TIME_MAX)
		wallet_refuse_value(wallet, name,
			N_("the time must be before the year 2100"));
}

void wallet_check_values(const struct wallet *wallet)
{
	const struct command *command = wallet->command;
	const char *word = wallet->options.args[0];

	for (const struct setting *s = command->settings;
		s != NULL && s->name != NULL; s++)
		check_value(wallet, s);
	if (wallet->options.arg_count > 0 &&
		strcmp(command->words, "[PORT]") == 0 &&
		!has_only_names(word, ""))
		wallet_refuse(wallet, word, WALLET_NAME_RULE);
}

void wallet_refuse_values(const struct wallet *wallet, const char *options)
{
	wallet_check_values(wallet);
	wallet_refuse(wallet, options,
		"a value is out of range or has invalid characters; see --help "
		"for the limits");
}
