/* wallet/names.c -- see names.h.
 *
 * A refusal does not say which name is unknown. So each name on the command
 * line is looked up, and the first unknown one gets the hint.
 */
#include "names.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/host.h"
#include "crypto/crypto.h"
#include "devices.h"
#include "service/known_names.h"
#include "wire/wire.h"

static char hint[NEAREST_TEXT_SIZE + 160];

/* Return a setting that not every command has, or "". */
static const char *typed(const struct wallet *wallet, const char *name)
{
	for (const struct setting *s = wallet->settings; s->name != NULL; s++) {
		if (strcmp(s->name, name) == 0 && s->value != NULL)
			return s->value;
	}
	return "";
}

/* Return the first argument, if --help calls it `word`; else `otherwise`. */
static const char *typed_word(
	const struct wallet *wallet, const char *word, const char *otherwise)
{
	const char *words = wallet->command->words;

	return wallet->options.arg_count > 0 &&
			       strncmp(words + (words[0] == '['), word,
				       strlen(word)) == 0
		       ? wallet->options.args[0]
		       : otherwise;
}

/* Write the hint, unless the name is known. Return true if there is one. */
static bool write_hint(const struct wallet *wallet,
	const struct nearest *nearest, const char *kind)
{
	char text[NEAREST_TEXT_SIZE];

	if (nearest_text(text, nearest, wallet->japanese)[0] == '\0')
		return false;
	snprintf(hint, sizeof(hint),
		wallet_localize(wallet, ". The %s \"%.64s\" is unknown%s"),
		wallet_localize(wallet, kind), nearest->typed, text);
	return true;
}

/* Offer the names of the evaluator's answer. Return false if there is none. */
static bool ask_evaluator(const struct wallet *wallet, struct nearest *nearest,
	const struct names_query *query)
{
	struct perch_event event;
	uint64_t request;

	if (!wallet_has_evaluator(wallet) ||
		perch_ask_names(wallet->client, query, &request) != PERCH_OK ||
		perch_wait(wallet->client, request, &event) != PERCH_OK ||
		event.type != PERCH_EVENT_NAMES)
		return false;

	for (size_t i = 0; i < event.names->names_count; i++) {
		struct view name = view_text(event.names->names[i].text);

		if (text_is_plain(name))
			nearest_offer(nearest, name);
	}
	return true;
}

/* Search for a typed name, and write the hint if it is unknown. `kind`: the
 * word for it in the hint. Return true if there is a hint. */
static bool hint_name(const struct wallet *wallet, const char *name,
	const char *kind, struct names_query query)
{
	struct nearest nearest = {
		.typed = name, .only_slips = query.kind == NAME_OF_KEY};

	if (name[0] == '\0')
		return false;
	query.typed = view_of(name, strnlen(name, NEAREST_NAME_MAX));
	if (!ask_evaluator(wallet, &nearest, &query) &&
		names_state(wallet) != NULL)
		known_names_offer(&nearest, names_state(wallet), &query);
	return write_hint(wallet, &nearest, kind);
}

/* ---- ports and pads ---- */

static bool hint_place(
	const struct wallet *wallet, const char *port, const char *pad)
{
	struct names_query ports = {NAME_OF_PORT};
	struct names_query pads = {NAME_OF_PAD, .port = view_text(port)};

	return port[0] != '\0' &&
	       (hint_name(wallet, port, N_("port"), ports) ||
		       hint_name(wallet, pad, N_("pad"), pads));
}

/* Look for --pad at the port of the reservation that the command changes. */
static bool hint_own_pad(const struct wallet *wallet)
{
	struct id id = {{0}};
	struct names_query query = {
		NAME_OF_PAD, .reservation = view_of(&id, sizeof(id))};

	return typed(wallet, "port")[0] == '\0' &&
	       perch_unhex(&id, sizeof(id), typed_word(wallet, "ID", "")) ==
		       PERCH_OK &&
	       hint_name(wallet, typed(wallet, "pad"), N_("pad"), query);
}

static bool hint_places(const struct wallet *wallet)
{
	if (hint_place(wallet,
		    typed_word(wallet, "PORT", typed(wallet, "port")),
		    typed(wallet, "pad")) ||
		hint_place(wallet, typed(wallet, "to-port"),
			typed(wallet, "to-pad")))
		return true;

	for (const struct setting *s = wallet->settings; s->name != NULL; s++) {
		if (s->argument == NULL || s->value == NULL)
			continue;

		struct wallet_place place = {"", ""};
		if (strcmp(s->argument, "PLACE") == 0)
			place = wallet_place(wallet, s->name);
		else if (strcmp(s->argument, "PORT") == 0 ||
			 (strcmp(s->name, "name") == 0 &&
				 strcmp(wallet->command->name, "set-port") ==
					 0))
			snprintf(
				place.port, sizeof(place.port), "%s", s->value);
		if (hint_place(wallet, place.port, place.pad))
			return true;
	}
	return hint_own_pad(wallet);
}

/* ---- rules, parties and aircraft ---- */

static bool hint_clause(const struct wallet *wallet)
{
	bool is_price = strcmp(wallet->command->name, "set-price") == 0;
	struct names_query query = {is_price ? NAME_OF_PRICE : NAME_OF_RULE,
		.port = view_text(typed(wallet, "port"))};

	return hint_name(wallet, typed(wallet, "name"),
		is_price ? N_("price") : N_("rule"), query);
}

static bool hint_party(const struct wallet *wallet)
{
	if (strcmp(wallet->command->name, "register-aircraft") == 0 &&
		typed(wallet, "party")[0] == '\0') {
		snprintf(hint, sizeof(hint), "%s",
			wallet_localize(wallet,
				". A device needs the evaluator for this, or "
				"--party with its company's own key"));
		return true;
	}

	return hint_name(wallet, typed(wallet, "party"), N_("key"),
		(struct names_query){NAME_OF_KEY});
}

/* Only the wallet's own aircraft are suggested. */
static bool hint_aircraft(const struct wallet *wallet)
{
	const char *serial = typed_word(wallet, "SERIAL", NULL);
	struct perch_key self = perch_self(wallet->client);
	struct names_query query = {
		NAME_OF_AIRCRAFT, .party = view_of(&self, sizeof(self))};

	return serial != NULL &&
	       hint_name(wallet, wallet_aircraft(wallet, serial),
		       N_("aircraft"), query);
}

/* A node refuses a key that has ended as if it had never known that key. */
static bool hint_own_key(const struct wallet *wallet)
{
	struct perch_key self = perch_self(wallet->client);
	struct perch_event event;
	uint64_t request;
	char when[64];

	if (perch_ask_party(wallet->client, NULL, &request) != PERCH_OK ||
		perch_wait(wallet->client, request, &event) != PERCH_OK ||
		event.type != PERCH_EVENT_PARTY)
		return false;

	const struct perch_party_key *key =
		devices_with_key(event.party, &self);
	if (key == NULL ||
		(device_is_present(key) &&
			(key->until == 0 || key->until > perch_now())))
		return false;

	snprintf(hint, sizeof(hint),
		key->role == PERCH_DEVICE_REPLACED
			? wallet_localize(wallet, "this key was replaced at "
						  "%s; use the new one")
		: key->role == PERCH_DEVICE_REMOVED
			? wallet_localize(wallet,
				  "this device was removed at %s; "
				  "join again with a new key")
			: wallet_localize(wallet,
				  "this device has ended at %s; a "
				  "manager extends it with "
				  "`perch-wallet add-device --until`"),
		wallet_format_time(when, key->until));
	return true;
}

/* ---- messages ---- */

/* Return the end of the message for a refusal with this code, or "". */
static const char *find_hint(const struct wallet *wallet, const char *code)
{
	static const struct {
		const char *code;
		bool (*write)(const struct wallet *wallet);
	} kinds[] = {
		{"not_found", hint_places},
		{"unknown_pad", hint_places},
		{"unknown_rule", hint_clause},
		{"unknown_party", hint_party},
		{"unregistered", hint_aircraft},
		{"role", hint_own_key},
	};
	bool has_hint = false;

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		if (wallet->client == NULL || strcmp(code, kinds[i].code) != 0)
			continue;
		perch_set_timeout(wallet->client, NAMES_MS);
		has_hint = kinds[i].write(wallet);
		perch_set_timeout(wallet->client, wallet->timeout_ms);
	}
	return has_hint ? hint : "";
}

struct result names_add_hint(const struct wallet *wallet, struct result result)
{
	static struct perch_tx_status tx_status;
	static char reason[64], text[2048];

	if (result.exit_code != EXIT_REFUSED)
		return result;
	if (result.tx_status != NULL) {
		tx_status = *result.tx_status;
		result.tx_status = &tx_status;
	}
	snprintf(reason, sizeof(reason), "%s", result.reason);
	snprintf(text, sizeof(text), "%s", result.text);

	/* The usual advice for `role` is wrong for a key that has ended. */
	const char *more = find_hint(wallet, reason);
	size_t size = more[0] != '\0' && strcmp(reason, "role") == 0
			      ? 0
			      : strlen(text);
	snprintf(text + size, sizeof(text) - size, "%s", more);
	result.reason = reason;
	result.text = text;
	return result;
}

void names_check_filter(const struct wallet *wallet)
{
	const char *port = typed(wallet, "port");
	const struct genesis *genesis =
		port[0] == '\0' ? NULL : names_genesis(wallet);

	if (genesis == NULL)
		return;
	for (size_t i = 0; i < genesis->port_count; i++) {
		if (view_equal(genesis->ports[i].name, view_text(port)))
			return;
	}

	if (find_hint(wallet, "not_found")[0] != '\0')
		fprintf(stderr, "%s: --port: %s%s\n", wallet->program,
			wallet_localize(wallet, "the output may stay empty"),
			hint);
}

/* Exit because the setting `name` is no key. If it is near the name of a party
 * in the genesis, print that party's key. */
static _Noreturn void refuse_key(const struct wallet *wallet, const char *name)
{
	const struct genesis *genesis = names_genesis(wallet);
	struct nearest nearest = {.typed = typed(wallet, name)};
	size_t count = genesis == NULL ? 0 : genesis->party_count;
	char hex[2 * KEY_SIZE + 1], text[300];

	for (size_t i = 0; i < count; i++)
		nearest_offer(&nearest, genesis->parties[i].name);

	for (size_t i = 0; nearest_is_close(&nearest) && i < count; i++) {
		const struct record_party *party = &genesis->parties[i];

		if (!view_equal(party->name, view_text(nearest.names[0].text)))
			continue;
		snprintf(text, sizeof(text),
			wallet_localize(wallet,
				"a key is 64 hex digits; in the "
				"genesis, \"%s\" has the key %s"),
			nearest.names[0].text,
			perch_hex(hex, &party->key, KEY_SIZE));
		wallet_refuse_option(wallet, name, text);
	}
	wallet_refuse_option(wallet, name, N_("a key is 64 hex digits"));
}

/* Exit because the setting `name` has the form of a key, but is none. */
static _Noreturn void refuse_point(struct wallet *wallet, const char *name)
{
	const char *slip = "";

	if (strcmp(name, "party") == 0) {
		if (wallet->client == NULL)
			wallet_open(wallet, NEED_NODES);
		slip = find_hint(wallet, "unknown_party");
	}

	fprintf(stderr, "%s: %s: %s%s\n", wallet->program, name,
		wallet_localize(wallet,
			"this is not a valid public key; copy it again "
			"from `perch-wallet key show FILE`, and never "
			"the seed of a key file"),
		slip);
	exit(EXIT_USAGE);
}

/* A refused transaction is in a block, too. So a secret seed that was copied by
 * mistake must not be sent. */
bool wallet_parse_key(struct perch_key *out, const char *text)
{
	struct key point;

	if (perch_unhex(&point, sizeof(point), text) != PERCH_OK ||
		!key_is_valid(&point))
		return false;
	memcpy(out->bytes, point.bytes, KEY_SIZE);
	return true;
}

struct perch_key wallet_key(struct wallet *wallet, const char *name)
{
	const char *text = wallet_text(wallet, name);
	struct perch_key key;

	if (perch_unhex(&key, sizeof(key), text) != PERCH_OK)
		refuse_key(wallet, name);
	if (!wallet_parse_key(&key, text))
		refuse_point(wallet, name);
	return key;
}

struct own_company *wallet_company(struct wallet *wallet)
{
	const struct genesis *genesis = names_genesis(wallet);
	struct own_company *company = &wallet->company;

	for (size_t i = 0; genesis != NULL && i < genesis->party_count; i++)
		company->has_own_key |= memcmp(&genesis->parties[i].key,
						&company->self, KEY_SIZE) == 0;
	return company;
}
