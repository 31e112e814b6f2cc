/* wallet/names.c -- see names.h.
 *
 * A refusal does not say which name is unknown. So each name on the command
 * line is looked up, and the first unknown one gets the hint.
 *
 * An exact name must cost no query. So the letter case of a port or pad is
 * corrected before the command only if the genesis suggests that it is wrong.
 * Any other name is corrected after its refusal, and the command runs again.
 * If the evaluator is silent, the names come from the nodes' state.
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

static bool is_stop(const struct wallet *wallet)
{
	return strcmp(wallet->command->name, "stop-pad") == 0;
}

static bool uses_evaluator(const struct wallet *wallet)
{
	return !is_stop(wallet) && wallet_has_evaluator(wallet);
}

/* Return how long a query for names may wait for the evaluator. */
static time_ms evaluator_ms(const struct wallet *wallet)
{
	time_ms limit =
		wallet->command->group == GROUP_FLY ? NAMES_MS / 2 : NAMES_MS;

	return wallet->timeout_ms < limit ? wallet->timeout_ms : limit;
}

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

/* Offer the names of the evaluator's answer, and write its height. Return false
 * if there is none. */
static bool ask_evaluator(const struct wallet *wallet, struct nearest *nearest,
	const struct names_query *query, uint64_t *height)
{
	struct perch_event event = {0};
	uint64_t request;

	if (!uses_evaluator(wallet))
		return false;

	perch_set_timeout(wallet->client, evaluator_ms(wallet));
	bool is_answered =
		perch_ask_names(wallet->client, query, &request) == PERCH_OK &&
		perch_wait(wallet->client, request, &event) == PERCH_OK &&
		event.type == PERCH_EVENT_NAMES;
	perch_set_timeout(wallet->client, NAMES_MS);
	wallet_evaluator_is_silent = event.err == PERCH_ERR_TIMEOUT ||
				     event.err == PERCH_ERR_UNREACHABLE;
	if (!is_answered)
		return false;

	*height = event.names->as_of.height;
	for (size_t i = 0; i < event.names->names_count; i++) {
		struct view name = view_text(event.names->names[i].text);

		if (text_is_plain(name))
			nearest_offer(nearest, name);
	}
	return true;
}

/* Offer the known names that are nearest to the typed one. Return false if they
 * come from an outdated state, or from an evaluator below the height `least`.
 */
static bool search(const struct wallet *wallet, struct nearest *nearest,
	struct names_query query, uint64_t least)
{
	uint64_t height;

	query.typed = view_of(
		nearest->typed, strnlen(nearest->typed, NEAREST_NAME_MAX));
	if (ask_evaluator(wallet, nearest, &query, &height))
		return height >= least;
	if (names_state(wallet) != NULL)
		known_names_offer(nearest, names_state(wallet), &query);
	return names_state_is_current();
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
	(void)search(wallet, &nearest, query, 0);
	return write_hint(wallet, &nearest, kind);
}

/* ---- letter case ---- */

static bool has_other_case(const struct nearest *nearest)
{
	return !nearest->is_known && nearest->count > 0 &&
	       nearest->names[0].distance == 0;
}

/* An evaluator that is behind may lack the exact name. So search again after it
 * has the final blocks. Return false if it has not. */
static bool search_current(const struct wallet *wallet, struct nearest *nearest,
	struct names_query query)
{
	struct perch_call call = {
		.client = wallet->client, .timeout_ms = evaluator_ms(wallet)};
	struct reported_head head = {.final_height = UINT64_MAX};

	if (uses_evaluator(wallet) && !history_catch_up(&call, &head))
		wallet_evaluator_is_silent =
			call.error.kind == PERCH_NO_ANSWER &&
			strcmp(call.error.code, "behind") != 0;
	*nearest = (struct nearest){.typed = nearest->typed};
	return search(wallet, nearest, query, head.final_height);
}

/* Return the known name that differs from an unknown one only in letter case,
 * or NULL. Exit if there are several. */
static const char *other_case(
	const struct wallet *wallet, const struct nearest *nearest)
{
	const struct nearest_name *names = nearest->names;
	char why[400];

	if (!has_other_case(nearest))
		return NULL;
	if (nearest->count == 1 || names[1].distance > 0)
		return names[0].text;

	snprintf(why, sizeof(why),
		wallet_localize(wallet,
			"both \"%s\" and \"%s\" exist; type the exact name"),
		names[0].text, names[1].text);
	wallet_refuse(wallet, nearest->typed, why);
}

/* ---- ports and pads ---- */

/* A name within a setting or an argument. */
struct typed_name {
	const char *at;
	char text[NEAREST_NAME_MAX + 1];
};

struct typed_place {
	struct typed_name port, pad;
};

struct typed_places {
	struct typed_place all[WALLET_SETTINGS_MAX];
	size_t count;
};

static bool is_corrected; /* check_name has changed a name */

static struct typed_name name_at(const char *at, size_t size)
{
	struct typed_name name = {at};

	snprintf(name.text, sizeof(name.text), "%.*s", (int)size, at);
	return name;
}

/* Add a PORT and its pad, or a PORT/PAD. */
static void add_place(
	struct typed_places *list, const char *port, const char *pad)
{
	size_t size = strcspn(port, "/");

	if (port[size] == '/')
		pad = port + size + 1;
	if (size > 0 || pad[0] != '\0')
		list->all[list->count++] = (struct typed_place){
			name_at(port, size), name_at(pad, strlen(pad))};
}

/* List the existing ports and pads that the command names. A pad without a port
 * is one at the port of the reservation that the command changes. */
static void list_places(const struct wallet *wallet, struct typed_places *list)
{
	const char *command = wallet->command->name;
	bool is_fly = strcmp(command, "fly") == 0;
	const char *port_option = is_fly                             ? "from"
				  : strcmp(command, "set-port") == 0 ? "name"
								     : "port";
	const char *to_port = typed(wallet, is_fly ? "to" : "to-port");

	list->count = 0;
	add_place(list, typed_word(wallet, "PORT", typed(wallet, port_option)),
		typed(wallet, "pad"));
	if (to_port[0] != '\0')
		add_place(list, to_port, typed(wallet, "to-pad"));
	for (const struct setting *s = wallet->settings; s->name != NULL; s++) {
		if (s->argument != NULL &&
			(strcmp(s->argument, "PLACE") == 0 ||
				strcmp(s->argument, "PORT/PAD") == 0))
			add_place(list, typed(wallet, s->name), "");
	}
}

/* Another letter case keeps a name's length, so the name is overwritten where
 * it is: in argv, or in the copy of a line of the settings file. */
static void correct_name(struct typed_name *name, const char *known)
{
	memcpy((char *)(uintptr_t)name->at, known, strlen(name->text));
	memcpy(name->text, known, strlen(name->text));
	is_corrected = true;
}

/* Like hint_name. With `corrects`, first give the name the letter case that it
 * has on the ledger. */
static bool check_name(const struct wallet *wallet, struct typed_name *name,
	struct names_query query, bool corrects)
{
	struct nearest nearest = {.typed = name->text};

	if (name->text[0] == '\0')
		return false;

	const char *known = NULL;
	(void)search(wallet, &nearest, query, 0);
	if (corrects && has_other_case(&nearest) &&
		search_current(wallet, &nearest, query))
		known = other_case(wallet, &nearest);
	if (known == NULL)
		return write_hint(wallet, &nearest,
			query.kind == NAME_OF_PORT ? N_("port") : N_("pad"));

	correct_name(name, known);
	return false;
}

/* Return true if there is a hint for one of the command's ports or pads. */
static bool check_places(const struct wallet *wallet, bool corrects)
{
	struct typed_places list;
	struct id id;
	bool has_id = perch_unhex(&id, sizeof(id),
			      typed_word(wallet, "ID", "")) == PERCH_OK;

	list_places(wallet, &list);
	for (struct typed_place *at = list.all; at < list.all + list.count;
		at++) {
		if (check_name(wallet, &at->port,
			    (struct names_query){NAME_OF_PORT}, corrects))
			return true;

		struct names_query pads = {NAME_OF_PAD,
			.port = view_text(at->port.text),
			.reservation = view_of(&id, has_id ? sizeof(id) : 0)};
		if ((pads.port.size > 0 || has_id) &&
			check_name(wallet, &at->pad, pads, corrects))
			return true;
	}
	return false;
}

/* How a typed name compares with those of the genesis, the best first. */
enum genesis_match { MATCH_EXACT, MATCH_NONE, MATCH_OTHER_CASE };

static enum genesis_match match_of(const struct nearest *nearest)
{
	return nearest->is_known || nearest->typed[0] == '\0' ? MATCH_EXACT
	       : has_other_case(nearest)                      ? MATCH_OTHER_CASE
							      : MATCH_NONE;
}

/* Search the genesis for a place's port, and if that is exact, for its pad.
 * Return the name that `out` is about. */
static struct typed_name *search_genesis(struct nearest *out,
	const struct genesis *genesis, struct typed_place *place)
{
	*out = (struct nearest){place->port.text, .only_slips = true};
	for (size_t i = 0; i < genesis->port_count; i++) {
		const struct record_port *known = &genesis->ports[i];

		nearest_offer(out, known->name);
		if (!out->is_known)
			continue;
		*out = (struct nearest){place->pad.text, .only_slips = true};
		for (size_t j = 0; j < known->pads_count; j++)
			nearest_offer(out, known->pads[j].name);
		return &place->pad;
	}
	return &place->port;
}

/* A stop must not wait for a search. The genesis alone could replace the exact
 * name of a newer pad, but the ledger has just refused the typed place. That
 * shows only that one name is wrong, so each refusal corrects only one. */
static bool correct_stop(const struct wallet *wallet)
{
	const struct genesis *genesis = names_genesis(wallet);
	struct typed_places list;
	struct nearest nearest;

	list_places(wallet, &list);
	if (genesis == NULL || list.count == 0)
		return false;

	struct typed_name *name = search_genesis(&nearest, genesis, list.all);
	const char *known = other_case(wallet, &nearest);
	if (known != NULL)
		correct_name(name, known);
	return known != NULL;
}

static bool hint_places(const struct wallet *wallet)
{
	bool corrects = wallet->repeat != NULL;

	if (corrects && is_stop(wallet) && correct_stop(wallet))
		return false;
	return check_places(wallet, corrects);
}

/* Return the worst match of the command's places. This sends nothing. */
static enum genesis_match match_places(const struct wallet *wallet)
{
	enum genesis_match worst = MATCH_EXACT;
	struct typed_places list;

	list_places(wallet, &list);
	for (size_t i = 0; i < list.count; i++) {
		const struct genesis *genesis = names_genesis(wallet);
		struct nearest nearest;

		if (genesis == NULL)
			return MATCH_NONE;
		(void)search_genesis(&nearest, genesis, &list.all[i]);
		if (match_of(&nearest) > worst)
			worst = match_of(&nearest);
	}
	return worst;
}

/* Look the places up, and correct them. Return true if there is a hint. */
static bool correct_places(struct wallet *wallet)
{
	wallet_open(wallet, NEED_NODES);
	perch_set_timeout(wallet->client, NAMES_MS);
	bool has_hint = check_places(wallet, true);
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	is_corrected = false;
	wallet->repeat = NULL;
	return has_hint;
}

static bool has_capitals(const char *text)
{
	return strpbrk(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != NULL;
}

/* Reading a large genesis again takes time, and a port in lower case is usually
 * exact. But the ledger grants a go-around to an unknown pad, and keeps the old
 * slot; an emergency would wait for the evaluator twice. `verify` works without
 * a network. */
void names_prepare(struct wallet *wallet)
{
	const char *command = wallet->command->name;
	bool is_worth_it = strcmp(command, "go-around") == 0 ||
			   strcmp(command, "emergency") == 0;
	struct typed_places list;

	/* correct_stop is quicker, but it needs a final refusal. */
	if (is_stop(wallet) && wallet->wait == PERCH_FINAL)
		return;

	list_places(wallet, &list);
	for (size_t i = 0; i < list.count; i++)
		is_worth_it |= has_capitals(list.all[i].port.text);
	if (is_worth_it && strcmp(command, "verify") != 0 &&
		match_places(wallet) == MATCH_OTHER_CASE)
		(void)correct_places(wallet);
}

bool names_correct(struct wallet *wallet)
{
	wallet->repeat = NULL;
	bool has_hint =
		match_places(wallet) != MATCH_EXACT && correct_places(wallet);

	/* These commands can run for days, and the evaluator may return. */
	wallet_evaluator_is_silent = false;
	return has_hint;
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
				". With a device's key, this command "
				"needs the evaluator, or --party with "
				"the company's own key"));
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

	if (!uses_evaluator(wallet) ||
		perch_ask_party(wallet->client, NULL, &request) != PERCH_OK ||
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
						  "%s; use the new key")
		: key->role == PERCH_DEVICE_REMOVED
			? wallet_localize(wallet,
				  "this device was removed at %s; "
				  "join again with a new key")
			: wallet_localize(wallet,
				  "this device expired at %s; a "
				  "manager can extend it with "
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
		{"no_place", hint_places},
		{"moved", hint_places},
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

static void repeat_if_corrected(const struct wallet *wallet)
{
	if (is_corrected) {
		is_corrected = false;
		exit(wallet->repeat());
	}
}

void names_repeat(const struct wallet *wallet, const char *code)
{
	(void)find_hint(wallet, code);
	repeat_if_corrected(wallet);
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

	const char *more = find_hint(wallet, reason);
	repeat_if_corrected(wallet);

	/* The usual advice for `role` is wrong for a key that has ended. */
	size_t size = more[0] != '\0' && strcmp(reason, "role") == 0
			      ? 0
			      : strlen(text);
	snprintf(text + size, sizeof(text) - size, "%s", more);
	result.reason = reason;
	result.text = text;
	return result;
}

void names_check_filter(struct wallet *wallet)
{
	if (names_correct(wallet))
		fprintf(stderr, "%s: --port: %s%s\n", wallet->program,
			wallet_localize(wallet, "the output may stay empty"),
			hint);
}

/* ---- parties ---- */

bool names_find_party(
	struct wallet *wallet, const char *name, struct record_party *out)
{
	struct nearest nearest = {.typed = name};

	wallet_open(wallet, NEED_NODES);
	const struct state *state = names_state(wallet);
	uint32_t count =
		names_state_is_current() ? state_party_count(state) : 0;

	for (uint32_t i = 0; i < count; i++) {
		struct key key = state_party_key(state, i);

		if (state_party(state, &key, out))
			nearest_offer(&nearest, out->name);
	}

	const char *known =
		nearest.is_known ? name : other_case(wallet, &nearest);
	size_t matches = 0;
	for (uint32_t i = 0; known != NULL && i < count; i++) {
		struct key key = state_party_key(state, i);
		struct record_party party;

		if (state_party(state, &key, &party) &&
			view_equal(party.name, view_text(known))) {
			*out = party;
			matches++;
		}
	}

	/* Old protocol versions permit this. */
	if (matches > 1)
		wallet_refuse(wallet, name,
			"several parties have this name; give the party's key");
	if (matches == 1)
		return true;

	if (!write_hint(wallet, &nearest, N_("party")))
		snprintf(hint, sizeof(hint), "%s",
			wallet_localize(wallet,
				". Give the party's key: its name cannot be "
				"looked up, because the nodes' state is too "
				"large or too slow to download"));
	return false;
}

/* Return the key of the party that a setting names, or exit. */
static struct perch_key read_party(struct wallet *wallet, const char *name)
{
	const char *text = typed(wallet, name);
	struct record_party party;
	struct perch_key key;
	char why[sizeof(hint) + 100];

	if (strlen(text) > PERCH_NAME_MAX ||
		(strcmp(name, "party") != 0 && strcmp(name, "wallet") != 0))
		wallet_refuse_option(
			wallet, name, N_("a key is 64 hex digits"));

	if (!names_find_party(wallet, text, &party)) {
		snprintf(why, sizeof(why), "%s%s",
			wallet_localize(wallet, "a key is 64 hex digits"),
			hint);
		wallet_refuse_option(wallet, name, why);
	}
	memcpy(&key, &party.key, sizeof(key));
	return key;
}

/* Exit because the setting `name` has the form of a key, but is none. */
static _Noreturn void refuse_point(struct wallet *wallet, const char *name)
{
	const char *slip = "";

	if (strcmp(name, "party") == 0) {
		wallet_open(wallet, NEED_NODES);
		slip = find_hint(wallet, "unknown_party");
	}

	fprintf(stderr, "%s: %s: %s%s\n", wallet->program, name,
		wallet_localize(wallet,
			"this is not a valid public key; copy it again "
			"from `perch-wallet key show FILE`, and never "
			"use the seed of a key file"),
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
		return read_party(wallet, name);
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
