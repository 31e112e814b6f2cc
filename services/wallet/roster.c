/* wallet/roster.c -- read the list of a new network, and check that its lines
 * fit together.
 */
#include "roster.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/check.h"
#include "base/hex.h"
#include "base/text_file.h"
#include "config/engine_names.h"
#include "consensus/member.h"
#include "crypto/crypto.h"
#include "po/po.h"
#include "sheet/coordinates.h"
#include "sheet/pad_position.h"

#define TEXT(roster, text) po_text((roster)->is_japanese, text)

#define DIGITS "0123456789"
#define HEX_DIGITS DIGITS "abcdefABCDEF"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define NAME_BYTES LETTERS DIGITS "_-"
#define PARTY_OPTIONS " key= on="

/* A word with so many hex digits in a row may be a key, or a piece of one. */
enum { KEY_PIECE_MIN = 16, NAME_BYTES_MAX = 32 };

const struct roster_role roster_roles[ROSTER_KINDS] = {
	[ROSTER_NETWORK] = {"network", "perch",
		.options = " engine= max-faulty= observers= time= "
			   "approvals= quota= protocol-version=",
		.example = "network islands"},
	[ROSTER_AUTHORITY] = {"authority", "authority",
		.options = PARTY_OPTIONS, .example = "authority city"},
	[ROSTER_NODE] = {"node", "nodes", "node", 7001, 3, PARTY_OPTIONS,
		"node blue 192.0.2.1"},
	[ROSTER_PORT] = {"port", "ports", "controller",
		.options = PARTY_OPTIONS " pads= at= driver= lead= before= "
					 "after= duration= hold= no-show=",
		.example = "port haneda pads=A,B"},
	[ROSTER_OPERATOR] = {"operator", "operators",
		.options = PARTY_OPTIONS " quota= tier=",
		.example = "operator alice"},
	[ROSTER_EVALUATOR] = {"evaluator", "observers", "evaluator", 7100, 1,
		PARTY_OPTIONS, "evaluator chart 192.0.2.5"},
	[ROSTER_PAGE] = {"page", "observers", "web", 8080, 1, PARTY_OPTIONS,
		"page view"},
	[ROSTER_OBSERVER] = {"observer", "observers", .options = PARTY_OPTIONS,
		.example = "observer desk"},
	[ROSTER_PAD] = {"pad", .options = " at= elevation=",
		.example = "pad haneda/A at=35.549612,139.779834 elevation=5"},
};

bool roster_refuse(struct roster *roster, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(roster->why, sizeof(roster->why), format, arguments);
	va_end(arguments);
	return false;
}

const char *roster_option(const struct roster_entry *entry, const char *name)
{
	for (size_t i = 0; i < entry->option_count; i++) {
		if (strcmp(entry->options[i].name, name) == 0)
			return entry->options[i].value;
	}
	return NULL;
}

size_t roster_count(const struct roster *roster, enum roster_kind kind)
{
	size_t count = 0;

	for (size_t i = 0; i < roster->count; i++)
		count += roster->parties[i].kind == kind;
	return count;
}

const struct roster_pad *roster_find_pad(
	const struct roster *roster, const char *port, const struct view *pad)
{
	for (size_t i = 0; i < roster->pad_count; i++) {
		const struct roster_pad *each = &roster->pads[i];

		if (strcmp(each->port, port) == 0 &&
			(pad == NULL ||
				view_equal(view_text(each->name), *pad)))
			return each;
	}
	return NULL;
}

const struct roster_entry *roster_evaluator(
	const struct roster *roster, const struct roster_entry *entry)
{
	const struct roster_entry *found = NULL;

	/* Nodes and evaluators read the blocks themselves. */
	if (entry->kind == ROSTER_NODE || entry->kind == ROSTER_EVALUATOR)
		return NULL;

	for (size_t i = 0; i < roster->count; i++) {
		const struct roster_entry *other = &roster->parties[i];

		if (other->kind == ROSTER_EVALUATOR &&
			(found == NULL ||
				strcmp(other->machine, entry->machine) == 0))
			found = other;
	}
	return found;
}

static size_t number_or(
	const struct roster *roster, const char *name, size_t usual)
{
	const char *value = roster_option(&roster->network, name);

	return value != NULL ? strtoul(value, NULL, 10) : usual;
}

struct roster_trust roster_trust(const struct roster *roster)
{
	const char *engine = roster_option(&roster->network, "engine");
	size_t nodes = roster_count(roster, ROSTER_NODE);
	size_t keys = roster_count(roster, ROSTER_AUTHORITY);
	size_t majority = keys / 2 + 1;

	if (engine == NULL)
		engine = nodes >= 4 ? "bft" : "raft";
	if (majority > GENESIS_APPROVALS_MAX)
		majority = GENESIS_APPROVALS_MAX;
	return (struct roster_trust){
		.engine = engine,
		.nodes = nodes,
		.max_faulty = number_or(roster, "max-faulty", (nodes - 1) / 3),
		.keys = keys,
		.approvals = number_or(roster, "approvals", majority),
	};
}

/* ---- words ---- */

static bool consists_of(const char *text, const char *bytes, size_t size_max)
{
	size_t size = strlen(text);

	return size >= 1 && size <= size_max && strspn(text, bytes) == size;
}

/* Return the first run of at least so many hex digits, or NULL. */
static const char *find_digits(const char *text, size_t size_min)
{
	while (*text != '\0') {
		size_t size = strspn(text, HEX_DIGITS);

		if (size >= size_min)
			return text;
		text += size > 0 ? size : 1;
	}
	return NULL;
}

/* Return a word for a message, unless it may have a secret. */
static const char *shown(const char *word)
{
	return find_digits(word, KEY_PIECE_MIN) || strlen(word) > 60 ? "..."
								     : word;
}

/* Names become folders and words of commands, so none is like an option. */
static bool check_name(struct roster *roster, const char *name)
{
	return (consists_of(name, NAME_BYTES, NAME_BYTES_MAX) &&
		       name[0] != '-') ||
	       roster_refuse(roster,
		       TEXT(roster, "\"%s\" is not a valid name; use 1 to 32 "
				    "characters from a-z A-Z 0-9 _ -, and do "
				    "not start with -"),
		       shown(name));
}

static bool refuse_short_line(struct roster *roster, enum roster_kind kind)
{
	return roster_refuse(roster,
		TEXT(roster, "this line is incomplete; write it like \"%s\""),
		roster_roles[kind].example);
}

/* ---- keys ---- */

const char *roster_key_file(const struct roster_entry *entry)
{
	const char *value = roster_option(entry, "key");
	bool is_key = value != NULL && strlen(value) >= KEY_PIECE_MIN &&
		      consists_of(value, HEX_DIGITS, SIZE_MAX);

	return is_key ? NULL : value;
}

/* Decode the only key in a text. The output of --json has a second form of the
 * same key. */
static bool decode_key(struct key *out, const char *text)
{
	char digits[2 * KEY_SIZE + 1];
	const char *at = find_digits(text, 2 * KEY_SIZE);

	if (at == NULL || strspn(at, HEX_DIGITS) != 2 * KEY_SIZE)
		return false;
	snprintf(digits, sizeof(digits), "%.64s", at);

	const char *rest = at + 2 * KEY_SIZE;
	if (strncmp(rest, "\",\"curve\"", 9) == 0)
		rest = strchr(rest + 9, ',');
	return rest != NULL && find_digits(rest, 2 * KEY_SIZE) == NULL &&
	       hex_decode(out->bytes, KEY_SIZE, digits) == ERR_OK;
}

bool roster_take_key(
	struct roster *roster, struct roster_entry *entry, const char *text)
{
	struct key key;

	roster->line = entry->line;
	if (strstr(text, "perch-key ") != NULL || strstr(text, "seed ") != NULL)
		return roster_refuse(roster, "%s",
			TEXT(roster,
				"key= refers to a secret key; leave the secret "
				"key on its machine, and give the output of "
				"`perch-wallet key show FILE` instead"));
	if (!decode_key(&key, text))
		return roster_refuse(roster, "%s",
			TEXT(roster, "key= needs one public key of 64 hex "
				     "digits, or a file with the output of "
				     "`perch-wallet key show FILE`"));
	if (!key_is_valid(&key))
		return roster_refuse(roster, "%s",
			TEXT(roster, "key= is not a valid public key; copy it "
				     "again from `perch-wallet key show FILE`. "
				     "If it is the secret seed of a key file, "
				     "make a new key"));

	for (size_t i = 0; i < roster->count; i++) {
		if (key_equal(&roster->parties[i].key, &key))
			return roster_refuse(roster,
				TEXT(roster, "line %zu has the same key; a key "
					     "can have only one role, so "
					     "create another key"),
				roster->parties[i].line);
	}
	entry->key = key;
	return true;
}

/* ---- addresses ---- */

/* Read HOST:PORT. Unlike a setting, this may lack the port, and then an IPv6
 * address needs no brackets. */
static bool read_address(
	struct roster *roster, struct roster_entry *entry, const char *word)
{
	const struct roster_role *role = &roster_roles[entry->kind];
	const char *colon = strrchr(word, ':');
	char text[2 * ENDPOINT_SIZE], ip[IP_TEXT_SIZE];
	struct endpoint *endpoint = &entry->endpoint;

	/* A label has at most 63 bytes, so a key is no host. */
	if (find_digits(word, 2 * KEY_SIZE) != NULL)
		return refuse_short_line(roster, entry->kind);
	if (colon != NULL && ip_parse(&endpoint->ip, view_text(word)))
		snprintf(text, sizeof(text), "[%s]:%u", word, role->port);
	else if (colon == NULL || strchr(colon, ']') != NULL)
		snprintf(text, sizeof(text), "%s:%u", word, role->port);
	else
		snprintf(text, sizeof(text), "%s", word);

	const char *why = endpoint_parse_bare(endpoint, view_text(text),
		entry->kind == ROSTER_PAGE ? ENDPOINT_LISTEN
					   : ENDPOINT_CONNECT);
	if (why != NULL)
		return roster_refuse(
			roster, "%s: %s", shown(word), TEXT(roster, why));
	if (endpoint->port == 0 || endpoint->port + role->port_count > 65536)
		return roster_refuse(roster,
			TEXT(roster, "%s: use a TCP port from 1 to %u"),
			shown(word), 65536 - role->port_count);

	if (endpoint_has_name(endpoint))
		memcpy(entry->host, endpoint->name, sizeof(entry->host));
	else
		snprintf(entry->host, sizeof(entry->host),
			ip_is_v4(endpoint->ip) ? "%s" : "[%s]",
			ip_print(ip, endpoint->ip));
	return true;
}

/* ---- options ---- */

/* Check "A/north,B/north,C": pads, each perhaps with its group. */
static bool is_pad_list(const char *at)
{
	for (bool is_group = false;; is_group = *at++ == '/') {
		size_t size = strspn(at, NAME_BYTES);

		at += size;
		if (size == 0 || size > NAME_BYTES_MAX)
			return false;
		if (*at != ',' && (*at != '/' || is_group))
			return *at == '\0';
	}
}

/* Return an example if this value is malformed, else NULL. A value that goes
 * into the genesis only has to be one word there. */
static const char *check_value(const char *name, const char *value)
{
	static const char *const drivers[] = {
		"sim", "program", "mqtt", "mavlink"};

	if (strcmp(name, "driver") == 0) {
		for (size_t i = 0; i < sizeof(drivers) / sizeof(*drivers); i++)
			if (strcmp(value, drivers[i]) == 0)
				return NULL;
		return "program|mqtt|mavlink|sim";
	}

	if (strcmp(name, "key") == 0)
		return value[0] != '\0' ? NULL : "blue.pub";
	if (strcmp(name, "engine") == 0)
		return engine_number(value) != CHAINS ? NULL
						      : "raft|bft|pow|etcd";
	if (strcmp(name, "pads") == 0)
		return is_pad_list(value) ? NULL : "A/north,B/north,C";
	if (strcmp(name, "at") == 0)
		return consists_of(value, DIGITS "-.,", 60) &&
				       strchr(value, ',') != NULL
			       ? NULL
			       : "35.5494,139.7798";
	return consists_of(value, NAME_BYTES ".:", NAME_BYTES_MAX) ? NULL
								   : "VALUE";
}

static bool read_option(
	struct roster *roster, struct roster_entry *entry, char *name)
{
	const struct roster_role *role = &roster_roles[entry->kind];
	char *value = strchr(name, '='), known[20];

	if (value != NULL)
		*value++ = '\0';
	snprintf(known, sizeof(known), " %.16s=", name);
	if (value == NULL || strstr(role->options, known) == NULL)
		return roster_refuse(roster,
			TEXT(roster, "\"%s\" is not expected; write \"%s\", "
				     "and then any of these options, as "
				     "OPTION=VALUE:%s"),
			shown(name), role->example, role->options);
	if (roster_option(entry, name) != NULL)
		return roster_refuse(roster,
			TEXT(roster,
				"%s= appears twice in this line; remove one"),
			name);
	entry->options[entry->option_count++] =
		(struct roster_option){name, value};

	if (strcmp(name, "on") == 0) {
		entry->machine = value;
		return check_name(roster, value);
	}
	if (entry->kind == ROSTER_PAD)
		return true; /* read_pad has the better messages */

	const char *example = check_value(name, value);
	return example == NULL ||
	       roster_refuse(roster,
		       TEXT(roster,
			       "%s= has a wrong value; write %s=%s, without "
			       "spaces"),
		       name, name, example);
}

/* ---- lines ---- */

static bool is_loopback(const struct roster_entry *entry)
{
	return ip_is_loopback(entry->endpoint.ip) ||
	       strcmp(entry->host, "localhost") == 0;
}

static bool is_on_one_host(
	const struct roster_entry *a, const struct roster_entry *b)
{
	bool is_any =
		!endpoint_has_name(&a->endpoint) && ip_is_any(a->endpoint.ip);
	/* Two pages can have such an address, each on its own machine. */
	bool is_own = a->kind == ROSTER_PAGE && b->kind == ROSTER_PAGE &&
		      (is_any || is_loopback(a));

	return strcmp(a->machine, b->machine) == 0 ||
	       (!is_own && strcmp(a->host, b->host) == 0);
}

/* Some file systems ignore the case of letters, so names must differ by more
 * than that. */
static bool check_pair(struct roster *roster, const struct roster_entry *entry,
	const struct roster_entry *old)
{
	unsigned port = entry->endpoint.port, old_port = old->endpoint.port;
	unsigned end = port + roster_roles[entry->kind].port_count;
	unsigned old_end = old_port + roster_roles[old->kind].port_count;

	if (strcasecmp(entry->name, old->name) == 0)
		return roster_refuse(roster,
			TEXT(roster,
				"line %zu has the name %s, too; choose another "
				"name, and use on=%s to share its machine"),
			old->line, old->name, old->machine);
	if (strcasecmp(entry->machine, old->machine) == 0 &&
		strcasecmp(entry->stem, old->stem) == 0)
		return roster_refuse(roster,
			TEXT(roster, "line %zu has the file %s/%s.conf, too; "
				     "choose another folder with on="),
			old->line, old->machine, old->stem);
	if (entry->kind == ROSTER_NODE && old->kind == ROSTER_NODE &&
		is_loopback(entry) != is_loopback(old))
		return roster_refuse(roster,
			TEXT(roster, "nodes on other machines cannot reach %s "
				     "(see line %zu); write an address that "
				     "other machines can reach"),
			is_loopback(old) ? old->host : entry->host, old->line);
	if (port < old_end && old_port < end && is_on_one_host(entry, old))
		return roster_refuse(roster,
			TEXT(roster,
				"line %zu uses TCP port %u of this host, too "
				"(a node uses three consecutive ports); choose "
				"another TCP port, like %s:%u"),
			old->line, port > old_port ? port : old_port,
			entry->host, old_end);
	return true;
}

static bool add_entry(struct roster *roster, const struct roster_entry *entry)
{
	if (entry->kind == ROSTER_NETWORK && roster->network.line != 0)
		return roster_refuse(roster,
			TEXT(roster, "line %zu already defines the network; "
				     "remove one of the two lines"),
			roster->network.line);
	if (entry->kind == ROSTER_NETWORK) {
		roster->network = *entry;
		return true;
	}

	if (roster->count == GENESIS_PARTIES_MAX ||
		(entry->kind == ROSTER_NODE &&
			roster_count(roster, ROSTER_NODE) ==
				ENGINE_MEMBERS_MAX))
		return roster_refuse(roster,
			TEXT(roster, "a genesis has at most %d nodes and %d "
				     "parties; remove some, and add parties "
				     "later with `perch-wallet register`"),
			ENGINE_MEMBERS_MAX, GENESIS_PARTIES_MAX);
	for (size_t i = 0; i < roster->count; i++) {
		if (!check_pair(roster, entry, &roster->parties[i]))
			return false;
	}

	struct roster_entry *added = &roster->parties[roster->count++];
	const char *key = roster_option(entry, "key");
	*added = *entry;
	return key == NULL || roster_key_file(added) != NULL ||
	       roster_take_key(roster, added, key);
}

static bool add_pad(struct roster *roster, const struct roster_pad *pad)
{
	struct view name = view_text(pad->name);
	const struct roster_pad *old =
		roster_find_pad(roster, pad->port, &name);

	if (old != NULL)
		return roster_refuse(roster,
			TEXT(roster, "line %zu has the position of this pad "
				     "already; remove one of the two lines"),
			old->line);
	if (roster->pad_count == ROSTER_PADS_MAX)
		return roster_refuse(roster,
			TEXT(roster,
				"a list has at most %d positions; set the "
				"others later with `perch-wallet set-pad`"),
			ROSTER_PADS_MAX);
	roster->pads[roster->pad_count++] = *pad;
	return true;
}

/* Read what follows the word `pad`. `rest` is the state of strtok_r. */
static bool read_pad(struct roster *roster, char **rest)
{
	struct roster_entry entry = {.kind = ROSTER_PAD};
	char *word = strtok_r(NULL, " \t", rest);
	char *slash = word != NULL ? strchr(word, '/') : NULL;

	if (slash == NULL)
		return refuse_short_line(roster, ROSTER_PAD);
	*slash = '\0';
	struct roster_pad pad = {roster->line, word, slash + 1};
	if (!check_name(roster, pad.port) || !check_name(roster, pad.name))
		return false;
	while ((word = strtok_r(NULL, " \t", rest)) != NULL) {
		if (!read_option(roster, &entry, word))
			return false;
	}

	const char *at = roster_option(&entry, "at");
	if (at == NULL)
		return refuse_short_line(roster, ROSTER_PAD);
	const char *why = pad_position_read(&pad.position, at);
	if (why != NULL)
		return roster_refuse(roster, "at=: %s", TEXT(roster, why));
	why = pad_position_read_elevation(
		&pad.position, roster_option(&entry, "elevation"));
	if (why != NULL)
		return roster_refuse(
			roster, "elevation=: %s", TEXT(roster, why));
	return add_pad(roster, &pad);
}

static bool read_line(struct roster *roster, char *line)
{
	struct roster_entry entry = {.line = roster->line};
	char *rest, *word = strtok_r(line, " \t", &rest);

	if (word == NULL)
		return true;
	while (entry.kind < ROSTER_KINDS &&
		strcmp(word, roster_roles[entry.kind].word) != 0)
		entry.kind++;
	if (entry.kind == ROSTER_KINDS)
		return roster_refuse(roster,
			TEXT(roster,
				"\"%s\" is unknown; begin a line with "
				"network, node, evaluator, port, pad, page, "
				"operator, observer or authority"),
			shown(word));
	if (entry.kind == ROSTER_PAD)
		return read_pad(roster, &rest);

	const struct roster_role *role = &roster_roles[entry.kind];
	word = strtok_r(NULL, " \t", &rest);
	bool has_name = word != NULL && strchr(word, '=') == NULL;
	if (!has_name && entry.kind != ROSTER_AUTHORITY)
		return refuse_short_line(roster, entry.kind);
	entry.name = entry.machine = has_name ? word : role->word;
	if (!check_name(roster, entry.name))
		return false;
	entry.stem = role->service != NULL ? role->service : entry.name;

	if (has_name)
		word = strtok_r(NULL, " \t", &rest);
	for (; word != NULL; word = strtok_r(NULL, " \t", &rest)) {
		bool is_address = role->port != 0 && entry.host[0] == '\0' &&
				  strchr(word, '=') == NULL;

		if (!(is_address ? read_address(roster, &entry, word)
				 : read_option(roster, &entry, word)))
			return false;
	}

	if (entry.kind == ROSTER_PAGE && entry.host[0] == '\0')
		CHECK(read_address(roster, &entry, "127.0.0.1"));
	if ((role->port != 0 && entry.host[0] == '\0') ||
		(entry.kind == ROSTER_PORT && !roster_option(&entry, "pads")))
		return refuse_short_line(roster, entry.kind);
	return add_entry(roster, &entry);
}

/* Remove the comment of a line, and check that messages can repeat the rest. */
static bool clean_line(struct roster *roster, char *line, const char *end)
{
	for (char *at = line; at < end; at++) {
		if (*at == '#' && (at == line || strchr(" \t", at[-1]))) {
			*at = '\0';
			break;
		}
		if (*at != '\t' && (*at < ' ' || *at > '~'))
			return roster_refuse(roster,
				TEXT(roster,
					"character %zu is not plain ASCII; "
					"type it again"),
				(size_t)(at - line) + 1);
	}
	return true;
}

/* ---- the whole list ---- */

/* If the nodes are on loopback, all folders are on one machine. Otherwise an
 * evaluator on loopback serves only its own folder. */
bool roster_is_private(
	const struct roster *roster, const struct roster_entry *evaluator)
{
	const struct roster_entry *node = roster->parties;

	while (node->kind != ROSTER_NODE)
		node++;
	return !is_loopback(node) && is_loopback(evaluator);
}

static bool can_reach(const struct roster *roster,
	const struct roster_entry *entry, const struct roster_entry *evaluator)
{
	return !roster_is_private(roster, evaluator) ||
	       strcmp(evaluator->machine, entry->machine) == 0;
}

bool roster_is_spare(const struct roster *roster,
	const struct roster_entry *entry, const struct roster_entry *other)
{
	return other->kind == ROSTER_EVALUATOR &&
	       other != roster_evaluator(roster, entry) &&
	       can_reach(roster, entry, other);
}

static bool check_evaluators(struct roster *roster)
{
	for (size_t i = 0; i < roster->count; i++) {
		const struct roster_entry *entry = &roster->parties[i];
		const struct roster_entry *asked =
			roster_evaluator(roster, entry);

		if (asked == NULL || can_reach(roster, entry, asked))
			continue;
		roster->line = asked->line;
		return roster_refuse(roster,
			TEXT(roster, "%s (line %zu) cannot reach %s from "
				     "another machine; write an address that "
				     "other machines can reach"),
			entry->name, entry->line, asked->host);
	}
	return true;
}

/* True if a list like "A/north,B" has this pad. */
static bool lists_pad(const char *list, const char *pad)
{
	for (const char *at = list;; at++) {
		if (view_equal(view_of(at, strcspn(at, ",/")), view_text(pad)))
			return true;
		at = strchr(at, ',');
		if (at == NULL)
			return false;
	}
}

/* The reader of the genesis checks the distances between the pads. */
static bool check_pad(struct roster *roster, const struct roster_pad *pad)
{
	const struct roster_entry *port = NULL;

	roster->line = pad->line;
	for (size_t i = 0; i < roster->count; i++) {
		if (roster->parties[i].kind == ROSTER_PORT &&
			strcmp(roster->parties[i].name, pad->port) == 0)
			port = &roster->parties[i];
	}
	if (port == NULL || !lists_pad(roster_option(port, "pads"), pad->name))
		return roster_refuse(roster,
			TEXT(roster, "no port has this pad; check the names, "
				     "or add a line like \"port %s pads=%s\""),
			shown(pad->port), shown(pad->name));

	const char *text = roster_option(port, "at");
	const struct perch_pad_position *first =
		&roster_find_pad(roster, pad->port, NULL)->position;
	double at[2] = {first->latitude, first->longitude};
	if (text != NULL && !coordinates_parse(at, text))
		return true; /* the reader of the genesis checks it */

	struct perch_location location = {
		.latitude = at[0], .longitude = at[1]};
	const char *why = pad_position_check(&pad->position, &location);
	return why == NULL ||
	       roster_refuse(roster,
		       TEXT(roster, "the pad is %.0f m from its port at "
				    "%.7f,%.7f: %s"),
		       pad_position_distance(&pad->position, &location), at[0],
		       at[1], TEXT(roster, why));
}

static bool check_whole(struct roster *roster)
{
	const char *engine = roster_option(&roster->network, "engine");
	enum roster_kind missing = ROSTER_KINDS;

	/* A controller needs an evaluator. Without an authority, nobody could
	 * ever replace a node or a key. */
	if (roster_count(roster, ROSTER_PORT) > 0 &&
		roster_count(roster, ROSTER_EVALUATOR) == 0)
		missing = ROSTER_EVALUATOR;
	if (roster_count(roster, ROSTER_AUTHORITY) == 0)
		missing = ROSTER_AUTHORITY;
	if (roster_count(roster, ROSTER_NODE) == 0)
		missing = ROSTER_NODE;
	if (roster->network.line == 0)
		missing = ROSTER_NETWORK;

	roster->line = 0;
	if (missing != ROSTER_KINDS)
		return roster_refuse(roster,
			TEXT(roster, "a line is missing; add one like \"%s\""),
			roster_roles[missing].example);
	if (!check_evaluators(roster))
		return false;
	for (size_t i = 0; i < roster->pad_count; i++) {
		if (!check_pad(roster, &roster->pads[i]))
			return false;
	}

	roster->line = roster->network.line;
	return engine == NULL || strcmp(engine, "bft") != 0 ||
	       roster_trust(roster).max_faulty > 0 ||
	       roster_option(&roster->network, "max-faulty") != NULL ||
	       roster_refuse(roster, "%s",
		       TEXT(roster, "the number of Byzantine nodes that bft "
				    "tolerates cannot be changed later; add "
				    "max-faulty=1, which needs 4 nodes"));
}

bool roster_read(
	struct roster *roster, char *text, size_t size, bool is_japanese)
{
	roster->is_japanese = is_japanese;
	roster->network = (struct roster_entry){0};
	roster->line = roster->count = roster->pad_count = 0;
	if (!text_file_clean(text, &size))
		return roster_refuse(
			roster, "%s", TEXT(roster, TEXT_FILE_NOT_UTF8));
	text[size] = '\n';

	for (char *line = text, *end; line < text + size; line = end + 1) {
		end = memchr(line, '\n', (size_t)(text + size + 1 - line));
		*end = '\0';
		roster->line++;
		if (!clean_line(roster, line, end) || !read_line(roster, line))
			return false;
	}
	return check_whole(roster);
}
