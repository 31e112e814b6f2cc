/* wallet/names.c -- see names.h.
 *
 * A refusal does not say which name is unknown. So each name on the command
 * line is looked up, and the first unknown one gets the hint.
 */
#include "names.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "contract/policy/policy.h"
#include "crypto/crypto.h"
#include "service/nearest.h"

/* A port and a pad that the user has typed. Either may be "". */
struct typed_place {
	struct nearest port, pad;
};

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

	if (nearest->typed[0] == '\0' ||
		nearest_text(text, nearest, wallet->japanese)[0] == '\0')
		return false;
	snprintf(hint, sizeof(hint),
		wallet_localize(wallet, ". The %s \"%.64s\" is unknown%s"),
		wallet_localize(wallet, kind), nearest->typed, text);
	return true;
}

/* ---- ports and pads ---- */

/* Offer the evaluator's ports. Return false if it does not answer. */
static bool ask_evaluator(
	const struct wallet *wallet, struct typed_place *place)
{
	struct perch_event event;
	uint64_t request;
	unsigned count = 0;

	do {
		if (perch_ports_after(wallet->client, count, &request) !=
				PERCH_OK ||
			perch_wait(wallet->client, request, &event) !=
				PERCH_OK ||
			event.type != PERCH_EVENT_PORTS)
			return false;

		for (size_t i = 0; i < event.ports->ports_count; i++, count++) {
			const struct perch_port *port = &event.ports->ports[i];
			bool is_typed =
				strcmp(port->name, place->port.typed) == 0;

			nearest_offer(&place->port, view_text(port->name));
			for (size_t j = 0; is_typed && j < port->pads_count;
				j++)
				nearest_offer(&place->pad,
					view_text(port->pads[j].name));
		}
	} while (event.ports->more && event.ports->ports_count > 0 &&
		 count < state_limits_default.ports_max);
	return true;
}

static void ask_nodes(const struct wallet *wallet, struct typed_place *place)
{
	const struct state *state = names_state(wallet);
	struct record_port port;
	size_t index;

	if (state == NULL)
		return;
	for (size_t i = 0; i < state_port_count(state); i++) {
		state_port_at(state, i, &port);
		nearest_offer(&place->port, port.name);
	}

	if (!state_port_find(state, view_text(place->port.typed), &index))
		return;
	state_port_at(state, index, &port);
	for (size_t i = 0; i < port.pads_count; i++)
		nearest_offer(&place->pad, port.pads[i].name);
}

static bool hint_place(
	const struct wallet *wallet, const char *port, const char *pad)
{
	struct typed_place place = {{.typed = port}, {.typed = pad}};

	if (port[0] == '\0')
		return false;
	if (!wallet->has_evaluator || !ask_evaluator(wallet, &place))
		ask_nodes(wallet, &place);
	return write_hint(wallet, &place.port, N_("port")) ||
	       write_hint(wallet, &place.pad, N_("pad"));
}

/* Look for --pad at the port of the reservation that the command changes. */
static bool hint_own_pad(const struct wallet *wallet)
{
	struct record_reservation reservation;
	char port[PERCH_NAME_MAX + 1];
	struct id id;

	if (typed(wallet, "pad")[0] == '\0' ||
		typed(wallet, "port")[0] != '\0' ||
		perch_unhex(&id, sizeof(id), typed_word(wallet, "ID", "")) !=
			PERCH_OK ||
		names_state(wallet) == NULL ||
		!state_reservation(names_state(wallet), &id, &reservation))
		return false;
	snprintf(port, sizeof(port), "%.*s", (int)reservation.port.size,
		(const char *)reservation.port.data);
	return hint_place(wallet, port, typed(wallet, "pad"));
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
	static struct policy_record policy; /* too large for the stack */
	const struct state *state = names_state(wallet);
	struct nearest nearest = {.typed = typed(wallet, "name")};
	bool is_price = strcmp(wallet->command->name, "set-price") == 0;
	size_t port;

	if (state == NULL ||
		!state_port_find(
			state, view_text(typed(wallet, "port")), &port) ||
		!state_policy_at(state, port, &policy))
		return false;

	for (size_t i = 0; is_price && i < policy.prices_count; i++)
		nearest_offer(&nearest, policy.prices[i].name);
	for (size_t i = 0; !is_price && i < policy.rules_count; i++)
		nearest_offer(&nearest, policy.rules[i].name);
	return is_price ? write_hint(wallet, &nearest, N_("price"))
			: write_hint(wallet, &nearest, N_("rule"));
}

/* A key is only suggested after a slip: any other one is somebody else's. */
static bool hint_party(const struct wallet *wallet)
{
	const struct state *state = names_state(wallet);
	struct nearest nearest = {.typed = typed(wallet, "party")};
	char hex[2 * KEY_SIZE + 1];

	for (uint32_t i = 0; state != NULL && i < state_party_count(state);
		i++) {
		struct key key = state_party_key(state, i);

		nearest_offer(
			&nearest, view_text(perch_hex(hex, &key, sizeof(key))));
	}
	return nearest_is_close(&nearest) &&
	       write_hint(wallet, &nearest, N_("key"));
}

/* Only the wallet's own aircraft are suggested. */
static bool hint_aircraft(const struct wallet *wallet)
{
	static struct record_registered own; /* too large for the stack */
	const char *serial = typed_word(wallet, "SERIAL", NULL);
	struct perch_key self = perch_self(wallet->client);
	struct key key;

	if (serial == NULL || names_state(wallet) == NULL)
		return false;
	memcpy(&key, &self, sizeof(key));
	state_registered(names_state(wallet), &key, &own);

	struct nearest nearest = {.typed = wallet_aircraft(wallet, serial)};
	for (size_t i = 0; i < own.aircraft_count; i++)
		nearest_offer(&nearest, own.aircraft[i]);
	return write_hint(wallet, &nearest, N_("aircraft"));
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

	size_t size = strlen(text);
	snprintf(text + size, sizeof(text) - size, "%s",
		find_hint(wallet, reason));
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
			wallet_localize(wallet, "nothing may be printed"),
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
		wallet_refuse(wallet, name, text);
	}
	wallet_refuse(wallet, name, "a key is 64 hex digits");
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
			"this is no public key; copy it again from "
			"`perch-wallet key show FILE`, and never the seed of a "
			"key file"),
		slip);
	exit(EXIT_USAGE);
}

/* A refused transaction is in a block, too. So a secret seed that was copied by
 * mistake must not be sent. */
struct perch_key wallet_key(struct wallet *wallet, const char *name)
{
	struct perch_key key;
	struct key point;

	if (perch_unhex(&key, sizeof(key), wallet_text(wallet, name)) !=
		PERCH_OK)
		refuse_key(wallet, name);

	memcpy(point.bytes, key.bytes, KEY_SIZE);
	if (!key_is_valid(&point))
		refuse_point(wallet, name);
	return key;
}
