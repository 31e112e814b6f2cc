/* wallet/profile.c -- see profile.h. */
#include "profile.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "service/output.h"
#include "wire/wire.h"

enum { DIGITS_MIN = 3, DIGITS_MAX = 15 }; /* as in contract.cddl */

/* ---- settings ---- */

/* Take the first character of a text. Return the ASCII one for a full-width
 * form, and '-' for the dashes that Japanese keyboards give. */
static uint32_t take_narrow(const char **text)
{
	struct character first = text_first(view_text(*text));
	uint32_t code = first.code;

	*text += first.size;
	if (code >= 0xff01 && code <= 0xff5e)
		return code - 0xff01 + '!';
	if ((code >= 0x2010 && code <= 0x2015) || code == 0x2212 ||
		code == 0x30fc || code == 0xff70)
		return '-';
	return code == 0xa0 || code == 0x3000 ? ' ' : code;
}

static void read_display_name(const struct wallet *wallet, const char *text,
	struct perch_profile *out)
{
	char why[400];

	if (strlen(text) >= sizeof(out->display_name)) {
		snprintf(why, sizeof(why),
			wallet_localize(wallet,
				"the name has %zu bytes, and the limit "
				"is 128; shorten it (a Japanese "
				"character has 3 bytes)"),
			strlen(text));
		wallet_refuse(wallet, "--display-name", why);
	}
	if (!text_is_utf8(view_text(text)))
		wallet_refuse(wallet, "--display-name",
			"the name is not UTF-8; set the terminal's encoding to "
			"UTF-8");

	for (const char *at = text; *at != '\0';) {
		struct character next = text_first(view_text(at));

		if (!next.visible) {
			snprintf(why, sizeof(why),
				wallet_localize(wallet,
					"the ledger refuses the invisible "
					"character U+%04X; type the name again "
					"without it"),
				(unsigned)next.code);
			wallet_refuse(wallet, "--display-name", why);
		}
		at += next.size;
	}
	memcpy(out->display_name, text, strlen(text) + 1);
}

bool profile_parse_telephone(const char *text, struct perch_profile *out)
{
	size_t size = 0, digits = 0;
	char separator = '\0';

	/* Nobody dials the (0) of "+81 (0)3". */
	for (char last[4] = ""; *text != '\0';) {
		uint32_t code = take_narrow(&text);

		if (code == 0 || code > 0x7f)
			return false;
		memmove(last, last + 1, 2);
		last[2] = (char)code;

		if (strcmp(last, "(0)") == 0 && out->telephone[0] == '+') {
			size -= strchr(" -", out->telephone[size - 2]) ? 2 : 1;
			digits--;
			separator = ' ';
		} else if (strchr(" ().-", (int)code) != NULL) {
			separator = code == '-' || separator == '-' ? '-' : ' ';
		} else if (isdigit((int)code) || (code == '+' && size == 0)) {
			bool is_apart = separator != '\0' && digits > 0;

			if (size + is_apart + 1 >= sizeof(out->telephone))
				return false;
			if (is_apart)
				out->telephone[size++] = separator;
			out->telephone[size++] = (char)code;
			digits += code != '+';
			separator = '\0';
		} else {
			return false;
		}
	}

	out->telephone[size] = '\0';
	return digits >= DIGITS_MIN && digits <= DIGITS_MAX;
}

unsigned profile_read(const struct wallet *wallet, struct perch_profile *out)
{
	const char *name = options_text(&wallet->options, "display-name");
	const char *number = options_text(&wallet->options, "telephone");

	if (name != NULL)
		read_display_name(wallet, name, out);
	if (number != NULL)
		out->telephone[0] = '\0';
	if (number != NULL && number[0] != '\0' &&
		!profile_parse_telephone(number, out))
		wallet_refuse(wallet, "--telephone",
			"expected 3 to 15 digits in at most 24 characters, "
			"like "
			"+81-3-0000-0000");
	return (unsigned)(name != NULL) + (number != NULL);
}

/* Make a unique name of a text's Latin letters and digits. It may be empty. */
static void propose_name(char out[PERCH_NAME_MAX + 1], const char *text)
{
	/* U+00C0 to U+00FF without their accents */
	static const char latin[] = "AAAAAAACEEEEIIIIDNOOOOO-OUUUUYTs"
				    "aaaaaaaceeeeiiiidnooooo-ouuuuyty";
	size_t size = 0;

	while (*text != '\0' && size < PERCH_NAME_MAX) {
		uint32_t code = take_narrow(&text);

		if (code >= 0xc0 && code <= 0xff)
			code = (uint32_t)latin[code - 0xc0];
		if (code < 0x80 && (isalnum((int)code) || code == '_'))
			out[size++] = (char)code;
		else if (code != '\'' && size > 0 && out[size - 1] != '-')
			out[size++] = '-';
	}
	out[size > 0 && out[size - 1] == '-' ? size - 1 : size] = '\0';
}

void profile_check_name(const struct wallet *wallet, const char *kind,
	const struct perch_key *key, bool has_display_name)
{
	const char *text = options_text(&wallet->options, "name");
	size_t size = strspn(text, "abcdefghijklmnopqrstuvwxyz"
				   "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-");
	char name[PERCH_NAME_MAX + 1], why[600];

	if (size > 0 && size <= PERCH_NAME_MAX && text[size] == '\0')
		return;

	propose_name(name, text);
	if (name[0] == '\0')
		snprintf(name, sizeof(name), "%s-%02x%02x%02x", kind,
			key->bytes[0], key->bytes[1], key->bytes[2]);
	snprintf(why, sizeof(why),
		has_display_name
			? wallet_localize(wallet,
				  "names are 1 to 32 letters, digits, "
				  "_ or -; try --name %s, and give the "
				  "display name with --display-name")
			: wallet_localize(wallet,
				  "names are 1 to 32 letters, digits, _ or -; "
				  "try --name %s"),
		name);
	wallet_refuse(wallet, "--name", why);
}

/* ---- the ledger's values ---- */

const struct perch_profiles *profiles_ask(
	struct wallet *wallet, const char *prefix, unsigned skip)
{
	struct perch_event event;
	uint64_t request;

	return perch_ask_profiles(wallet->client, prefix, skip, &request) ==
				       PERCH_OK &&
			       wallet_wait(wallet, request, &event) &&
			       event.type == PERCH_EVENT_PROFILES
		       ? event.profiles
		       : NULL;
}

const struct perch_profile *profiles_find(
	const struct perch_profiles *profiles, const char *port)
{
	for (size_t i = 0; profiles != NULL && i < profiles->ports_count; i++) {
		if (strcmp(profiles->ports[i].port, port) == 0)
			return &profiles->ports[i].profile;
	}
	return NULL;
}

/* An unknown port or party leaves `out` as it is: the ledger's refusal says
 * more. Return false if there is no answer. */
static bool ask_present(struct wallet *wallet, const char *port,
	const struct perch_key *party, struct perch_profile *out)
{
	struct perch_event event;
	uint64_t request;

	if (port != NULL) {
		const struct perch_profiles *all =
			profiles_ask(wallet, port, 0);
		const struct perch_profile *found = profiles_find(all, port);

		if (found != NULL)
			*out = *found;
		return all != NULL;
	}

	if (perch_ask_party(wallet->client, party, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_PARTY)
		return false;
	*out = event.party->profile;
	return true;
}

int profile_change(struct wallet *wallet, const char *port,
	const struct perch_key *party, struct perch_profile *out)
{
	*out = (struct perch_profile){{0}, {0}};
	unsigned given = profile_read(wallet, out);

	if (given == 0)
		wallet_refuse(wallet, "--display-name --telephone",
			"missing; give at least one of these options");
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	if (given == 2)
		return EXIT_GRANTED;

	/* An evaluator that is behind would bring an old value back. */
	if (!wallet_has_evaluator(wallet) || !wallet_catch_up(wallet) ||
		!ask_present(wallet, port, party, out))
		return wallet_print_error(wallet, EXIT_UNKNOWN, "no_answer",
			wallet_localize(wallet,
				"nothing was sent: no evaluator "
				"returned the current values; give "
				"both --display-name and --telephone"));
	profile_read(wallet, out);
	return EXIT_GRANTED;
}

/* ---- output ---- */

bool profile_print(const struct wallet *wallet, struct json *json,
	const char *name, const struct perch_profile *profile)
{
	bool has_name = profile != NULL && profile->display_name[0] != '\0';
	bool has_number = profile != NULL && profile->telephone[0] != '\0';

	if (has_name)
		json_text(json, "display_name", profile->display_name);
	if (has_number)
		json_text(json, "telephone", profile->telephone);

	/* The display name is last, because it may run from right to left. */
	if (!wallet->json && (has_name || has_number))
		output_line("%s:%s%s%s%s", name,
			has_number ? wallet_localize(wallet, " tel. ") : "",
			profile->telephone,
			!has_name    ? ""
			: has_number ? ", "
				     : " ",
			profile->display_name);
	return has_name || has_number;
}
