/* config/genesis.c -- convert ZPL to struct genesis, strictly.
 *
 * An unknown setting is an error, because a typing mistake here would define a
 * different network.
 */
#include "config/genesis.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "config/duration.h"
#include "config/engine_names.h"
#include "config/genesis_check.h"
#include "config/zpl.h"
#include "contract/limits.h"
#include "inet/endpoint.h"
#include "ledger/block.h"

/* Marks an operator without the setting `quota`, until the file is read. */
static const uint64_t QUOTA_UNSET = UINT64_MAX;

/* The file that is being read, and the current position in it. */
struct genesis_reader {
	const char *path;
	char *why;
	char at[GENESIS_AT_BYTES]; /* current entry: "ports/haneda/pads" */
	struct genesis *out;
	bool nodes_only; /* skip the ports, the operators and the observers */
	bool is_client;  /* see genesis_load_as_client */
	bool checks_points; /* check that the keys of this section are valid */
};

static bool streq(const char *a, const char *b)
{
	return strcmp(a, b) == 0;
}

static bool refuse(const struct genesis_reader *reader, const char *cause)
{
	snprintf(reader->why, GENESIS_WHY, "%.84s: %.94s: %s", reader->path,
		reader->at, cause);
	return false;
}

/* Append a name to the path `at`. */
static void enter(struct genesis_reader *reader, const char *name)
{
	size_t used = strlen(reader->at);
	snprintf(reader->at + used, sizeof(reader->at) - used, "%s%.33s",
		used == 0 || name[0] == '\0' ? "" : "/", name);
}

/* Refuse a setting or value below the current position. */
static bool refuse_below(
	struct genesis_reader *reader, const char *name, const char *cause)
{
	enter(reader, name);
	return refuse(reader, cause);
}

/* Call read() for each item below parent, with the item's path in reader->at.
 * Stop after the first error. */
static bool read_items(struct genesis_reader *reader, const struct zpl *parent,
	bool (*read)(struct genesis_reader *reader, const struct zpl *item,
		void *to),
	void *to)
{
	size_t back = strlen(reader->at);
	bool good = true;
	for (const struct zpl *item = parent->child; good && item != NULL;
		item = item->next) {
		enter(reader, item->name);
		good = read(reader, item, to);
		reader->at[back] = '\0';
	}
	return good;
}

/* ---- read single values ---- */

static bool is_name(const char *text)
{
	size_t size = strlen(text);
	return size >= 1 && size <= 32 &&
	       strspn(text, "abcdefghijklmnopqrstuvwxyz"
			    "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-") == size;
}

/* Copy a text, because the parser frees its own. */
static struct view copy_text(const char *text)
{
	char *copy = strdup(text);
	CHECK(copy != NULL);
	/* genesis_free frees the copy. */
	/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc) */
	return view_text(copy);
}

static bool read_name(
	struct genesis_reader *reader, const char *text, struct view *out)
{
	if (!is_name(text))
		return refuse_below(reader, text,
			"expected a name of 1 to 32 characters: a-z A-Z 0-9 _ "
			"-");
	*out = copy_text(text);
	return true;
}

static bool read_key(
	struct genesis_reader *reader, const char *text, struct key *out)
{
	if (strlen(text) != 2 * KEY_SIZE ||
		hex_decode(out->bytes, KEY_SIZE, text) != ERR_OK)
		return refuse(reader, "expected a public key of 64 hex digits, "
				      "as perch-wallet key show prints it");
	return !reader->checks_points || key_is_valid(out) ||
	       refuse(reader, "not a valid Ed25519 public key");
}

/* True if no key was read: a valid key is never zero. */
static bool is_missing(const struct key *key)
{
	static const struct key none = {{0}};
	return key_equal(key, &none);
}

static bool read_duration(
	struct genesis_reader *reader, const char *text, uint64_t *out)
{
	time_ms value;
	if (duration_parse_plain(text, &value) != ERR_OK)
		return refuse(reader,
			"expected a duration like 250ms, 5s, 10m or 2h");
	*out = (uint64_t)value;
	return true;
}

/* True if `text` consists of 1 to `count` digits. */
static bool is_number(const char *text, size_t count)
{
	size_t size = strlen(text);
	return size >= 1 && size <= count && strspn(text, "0123456789") == size;
}

static bool read_endpoint(
	struct genesis_reader *reader, const char *text, struct view *out)
{
	struct endpoint endpoint;
	const char *why =
		endpoint_parse(&endpoint, view_text(text), ENDPOINT_CONNECT);

	if (why != NULL)
		return refuse(reader, why);
	*out = copy_text(text);
	return true;
}

/* Accept a UTC time, or milliseconds since 1970. */
static bool read_time(
	struct genesis_reader *reader, const char *text, time_ms *out)
{
	if (is_number(text, 13))
		*out = strtoll(text, NULL, 10);
	else if (utc_parse(text, out) != ERR_OK)
		*out = 0;
	return (*out > 0 && *out <= 4102444800000) ||
	       refuse(reader, "expected a time like 2026-01-31T08:30:00Z");
}

/* Read a number like -43.5, with `unit` for 1. Digits below that are ignored.
 * This uses no floating point, because all nodes must get the same result. */
static bool parse_decimal(
	const char *text, size_t digits_max, int64_t unit, int64_t *out)
{
	bool is_negative = *text == '-';
	const char *start = text + is_negative;
	const char *at = start + strspn(start, "0123456789");

	if (at == start || (size_t)(at - start) > digits_max)
		return false;

	int64_t value = strtoll(start, NULL, 10) * unit;
	if (*at == '.') {
		for (int64_t digit = unit / 10; *++at >= '0' && *at <= '9';
			digit /= 10)
			value += digit * (*at - '0');
	}
	*out = is_negative ? -value : value;
	return *at == '\0';
}

/* Read a latitude or longitude from -limit to limit, in the units of
 * record_location. */
static bool read_degrees(struct genesis_reader *reader, const char *text,
	int64_t limit, uint64_t *out)
{
	const int64_t unit = 10000000;
	int64_t value;

	if (!parse_decimal(text, 3, unit, &value) || value < -limit * unit ||
		value > limit * unit)
		return refuse(reader,
			"expected degrees like 35.5494 or -43; a "
			"latitude is up to 90, a longitude up to 180");
	*out = (uint64_t)(limit * unit + value);
	return true;
}

/* Read metres above the sea, in the unit of record_position. */
static bool read_elevation(
	struct genesis_reader *reader, const char *text, uint64_t *out)
{
	enum { LOWEST_DM = -10000, HIGHEST_DM = 90000 };
	int64_t dm;

	if (!parse_decimal(text, 4, 10, &dm) || dm < LOWEST_DM ||
		dm > HIGHEST_DM)
		return refuse(reader, "expected metres above mean sea level "
				      "like 12.5, from -1000 to 9000");
	*out = (uint64_t)(dm - LOWEST_DM);
	return true;
}

/* ---- read the sections of the file ---- */

static bool read_perch_item(
	struct genesis_reader *reader, const struct zpl *item, void *to)
{
	struct genesis *out = to;
	const char *name = item->name, *text = item->value;

	if (streq(name, "time"))
		return read_time(reader, text, &out->time);

	if (streq(name, "approvals")) {
		out->approvals =
			is_number(text, 1) ? (uint32_t)(text[0] - '0') : 0;
		return (out->approvals >= 1 &&
			       out->approvals <= GENESIS_APPROVALS_MAX) ||
		       refuse(reader, "expected a number from 1 to 8");
	}

	if (streq(name, "name")) {
		if (!is_name(text))
			return refuse(reader, "expected a name of 1 to 32 "
					      "characters: a-z A-Z 0-9 _ -");
		snprintf(out->name, sizeof(out->name), "%s", text);
	} else if (streq(name, "observers")) {
		out->observers_anyone = streq(text, "anyone");
		if (!out->observers_anyone && !streq(text, "enrolled"))
			return refuse(reader, "expected anyone or enrolled");
	} else if (streq(name, "max-faulty")) {
		if (!is_number(text, 1))
			return refuse(reader,
				"expected the number of Byzantine "
				"nodes to tolerate, like 0 or 1");
		out->max_faulty = (uint32_t)strtoul(text, NULL, 10);
	} else if (streq(name, "quota")) {
		if (!is_number(text, 6))
			return refuse(reader, "expected 0 to 999999 pad-hours");
		out->default_quota = (uint32_t)strtoul(text, NULL, 10);
	} else if (streq(name, "protocol-version")) {
		if (!is_number(text, 2) || strtoul(text, NULL, 10) == 0)
			return refuse(
				reader, "expected a version, like 1 or 2");
		out->protocol_version = (uint8_t)strtoul(text, NULL, 10);
	} else {
		return refuse(reader,
			"unknown setting; expected name, time, observers, "
			"max-faulty, approvals, quota or protocol-version");
	}
	return true;
}

static bool read_perch(struct genesis_reader *reader, const struct zpl *section)
{
	struct genesis *out = reader->out;
	if (!read_items(reader, section, read_perch_item, out))
		return false;
	if (out->name[0] == '\0' || out->time == 0)
		return refuse(
			reader, "the settings name and time are required");
	return out->protocol_version <= protocol_supported() ||
	       refuse_below(reader, "protocol-version",
		       "this release does not support this version; use a "
		       "release that does, or, for a new network, remove the "
		       "line");
}

static bool read_bits(
	struct genesis_reader *reader, const char *text, uint32_t *out)
{
	uint8_t bytes[4];
	if (strlen(text) != 8 || hex_decode(bytes, 4, text) != ERR_OK ||
		bytes[0] > 0x20 || bytes[0] < 4 || bytes[1] > 0x7f ||
		(bytes[1] | bytes[2]) == 0)
		return refuse(reader,
			"expected a target in compact form, like 1e010000");
	*out = (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 |
	       (uint32_t)bytes[2] << 8 | bytes[3];
	return true;
}

static bool read_retarget(
	struct genesis_reader *reader, const char *text, enum pow_retarget *out)
{
	static const char *const words[] = {
		[POW_RETARGET_ASERT] = "asert",
		[POW_RETARGET_WINDOW] = "window",
		[POW_RETARGET_FIXED] = "fixed",
	};
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (streq(text, words[i])) {
			*out = (enum pow_retarget)i;
			return true;
		}
	}
	return refuse(reader, "expected asert, window or fixed");
}

/* Read an item of the optional section `pow` (mining). Its defaults suit a
 * demonstration. */
static bool read_pow_item(
	struct genesis_reader *reader, const struct zpl *item, void *to)
{
	struct pow_rules *rules = to;
	const char *name = item->name, *text = item->value;
	uint64_t duration = 0;

	if (streq(name, "bits"))
		return read_bits(reader, text, &rules->bits);
	if (streq(name, "retarget"))
		return read_retarget(reader, text, &rules->retarget);
	if (streq(name, "depth") && is_number(text, 3) &&
		strtoul(text, NULL, 10) <= POW_DEPTH_MAX) {
		rules->depth = (uint32_t)strtoul(text, NULL, 10);
		return true;
	}

	if (!streq(name, "interval") && !streq(name, "half-life"))
		return refuse(reader,
			"expected the setting interval, bits, "
			"retarget, half-life or depth (0 to 100)");

	if (!read_duration(reader, text, &duration))
		return false;
	if (duration == 0)
		return refuse(
			reader, "expected a duration above zero, like 2s");

	if (streq(name, "interval"))
		rules->interval_ms = (time_ms)duration;
	else
		rules->half_life_ms = (time_ms)duration;
	return true;
}

/* Read an item of the optional section `limits`. */
static bool read_limit(
	struct genesis_reader *reader, const struct zpl *item, void *to)
{
	struct record_limits *limits = to;
	const struct {
		const char *name;
		uint64_t *to, max;
	} kinds[] = {
		{"reservations", &limits->reservations, LIMIT_RESERVATIONS_MAX},
		{"ports", &limits->ports, LIMIT_PORTS_MAX},
		{"operators", &limits->operators, LIMIT_OPERATORS_MAX},
	};
	const char *name = item->name, *text = item->value;
	uint64_t value = is_number(text, 7) ? strtoull(text, NULL, 10) : 0;

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		if (streq(name, kinds[i].name) && value >= 1 &&
			value <= kinds[i].max) {
			*kinds[i].to = value;
			return true;
		}
	}
	return refuse(reader,
		"expected reservations = 1 to 4194304, ports = 1 to 16384, "
		"operators = 1 to 16384");
}

static bool add_party(struct genesis_reader *reader, const struct zpl *entry,
	const struct record_party *party)
{
	struct genesis *out = reader->out;
	for (size_t i = 0; i < out->party_count; i++) {
		if (key_equal(&out->parties[i].key, &party->key))
			return refuse(reader, "this key has a role already; "
					      "create a separate key for each "
					      "role (perch-wallet key new)");
	}
	if (out->party_count == GENESIS_PARTIES_MAX)
		return refuse(reader, "a genesis has at most 1024 keys; add "
				      "the others later, "
				      "with perch-wallet register");
	struct record_party *added = &out->parties[out->party_count++];
	*added = *party;
	added->up = 1;
	return read_name(reader, entry->name, &added->name);
}

static bool read_party_item(
	struct genesis_reader *reader, const struct zpl *item, void *to)
{
	struct record_party *party = to;
	const char *name = item->name, *text = item->value;
	bool is_operator = party->role == ROLE_OPERATOR;

	if (streq(name, "key"))
		return read_key(reader, text, &party->key);

	if (streq(name, "quota") && is_operator && is_number(text, 6))
		party->quota = strtoull(text, NULL, 10);
	else if (streq(name, "tier") && is_operator && is_number(text, 1) &&
		 text[0] <= '7')
		party->tier = strtoull(text, NULL, 10);
	else
		return refuse(reader,
			"expected key = HEX, and for an operator quota = 0 to "
			"999999, tier = 0 to 7");
	return true;
}

static bool read_party(struct genesis_reader *reader, const struct zpl *entry,
	enum party_role role)
{
	struct record_party party = {
		.role = role, .quota = role == ROLE_OPERATOR ? QUOTA_UNSET : 0};
	if (!read_items(reader, entry, read_party_item, &party))
		return false;
	if (is_missing(&party.key))
		return refuse(reader, "the setting key is required");
	return add_party(reader, entry, &party);
}

static bool read_node_item(
	struct genesis_reader *reader, const struct zpl *item, void *to)
{
	struct record_node *node = to;
	const char *name = item->name, *text = item->value;

	if (streq(name, "key"))
		return read_key(reader, text, &node->key);
	if (streq(name, "request"))
		return read_endpoint(reader, text, &node->request);
	if (streq(name, "publish"))
		return read_endpoint(reader, text, &node->publish);
	if (streq(name, "peer"))
		return read_endpoint(reader, text, &node->peer);

	if (!streq(name, "role") ||
		(!streq(text, "voter") && !streq(text, "learner")))
		return refuse(reader, "expected the setting key, role (voter "
				      "or learner), request, publish or peer");
	node->role = streq(text, "voter") ? 2 : 1;
	return true;
}

static bool read_node(struct genesis_reader *reader, const struct zpl *entry)
{
	struct genesis *out = reader->out;
	if (out->node_count == sizeof(out->nodes) / sizeof(out->nodes[0]))
		return refuse(
			reader, "too many nodes; a network has at most 16");
	struct record_node *node = &out->nodes[out->node_count++];
	node->role = 2;
	if (!read_name(reader, entry->name, &node->name) ||
		!read_items(reader, entry, read_node_item, node))
		return false;
	if (is_missing(&node->key) || node->request.size == 0 ||
		node->publish.size == 0 || node->peer.size == 0)
		return refuse(reader, "the settings key, request, publish and "
				      "peer are required");
	return add_party(reader, entry,
		&(struct record_party){.key = node->key, .role = ROLE_NODE});
}

#define PAD_SETTINGS                                                           \
	"unknown setting; a pad takes only group = NAME, latitude, longitude " \
	"and elevation"

static bool read_pad_item(
	struct genesis_reader *reader, const struct zpl *item, void *to)
{
	struct record_pad *pad = to;
	const char *name = item->name, *text = item->value;

	if (streq(name, "group"))
		return read_name(reader, text, &pad->group);
	if (streq(name, "latitude"))
		return read_degrees(reader, text, 90, &pad->position->latitude);
	if (streq(name, "longitude"))
		return read_degrees(
			reader, text, 180, &pad->position->longitude);
	if (streq(name, "elevation"))
		return read_elevation(reader, text, &pad->position->elevation);
	return refuse(reader, PAD_SETTINGS);
}

static bool read_pad(
	struct genesis_reader *reader, const struct zpl *entry, void *to)
{
	struct record_port *port = to;
	if (port->pads_count == 16)
		return refuse(reader, "a port has at most 16 pads");

	struct record_pad *pad = &port->pads[port->pads_count++];
	pad->open = 1;
	if (!read_name(reader, entry->name, &pad->name))
		return false;
	pad->group = pad->name;

	if (entry->child == NULL && *entry->value != '\0')
		return refuse(reader, PAD_SETTINGS);
	if (!read_items(reader, entry, read_pad_item, pad))
		return false;

	int numbers = (zpl_find(entry, "latitude") != NULL) +
		      (zpl_find(entry, "longitude") != NULL) +
		      (zpl_find(entry, "elevation") != NULL);
	pad->position_count = numbers > 0;
	return numbers == 0 || numbers == 3 ||
	       refuse(reader, "give all of latitude, longitude and elevation, "
			      "or none of them");
}

static bool read_port_item(
	struct genesis_reader *reader, const struct zpl *item, void *to)
{
	struct record_port *port = to;
	const struct {
		const char *name;
		uint64_t *to;
	} durations[] = {
		{"lead", &port->lead},
		{"before", &port->before},
		{"after", &port->after},
		{"duration", &port->duration},
		{"hold", &port->hold},
		{"no-show", &port->no_show},
	};
	const char *name = item->name, *text = item->value;
	struct record_location *location =
		&reader->out->locations[reader->out->port_count - 1];

	for (size_t i = 0; i < sizeof(durations) / sizeof(durations[0]); i++) {
		if (streq(name, durations[i].name))
			return read_duration(reader, text, durations[i].to);
	}

	if (streq(name, "latitude"))
		return read_degrees(reader, text, 90, &location->latitude);
	if (streq(name, "longitude"))
		return read_degrees(reader, text, 180, &location->longitude);
	if (streq(name, "controller"))
		return read_key(reader, text, &port->controller);
	if (streq(name, "pads"))
		return read_items(reader, item, read_pad, port);

	return refuse(reader,
		"expected controller, latitude, longitude, lead, before, "
		"after, duration, hold, no-show, pads");
}

static bool read_port(struct genesis_reader *reader, const struct zpl *entry)
{
	struct genesis *out = reader->out;
	if (out->port_count == GENESIS_PORTS_MAX)
		return refuse(reader, "a genesis has at most 1024 ports; add "
				      "the others later, "
				      "with perch-wallet register port");

	struct record_port *port = &out->ports[out->port_count++];
	memset(port, 0, sizeof(*port));
	port->duration = 5 * 60 * 1000;
	if (!read_name(reader, entry->name, &port->name) ||
		!read_items(reader, entry, read_port_item, port))
		return false;

	if (port->pads_count == 0 || is_missing(&port->controller))
		return refuse(reader, "the setting controller and at least one "
				      "pad are required");
	if (port->duration < 1000)
		return refuse(
			reader, "duration: a window must last at least 1s");
	bool has_latitude = zpl_find(entry, "latitude") != NULL;
	if (has_latitude != (zpl_find(entry, "longitude") != NULL))
		return refuse(
			reader, "give latitude and longitude, or neither");
	if (has_latitude)
		out->locations[out->port_count - 1].port = port->name;

	return add_party(reader, entry,
		&(struct record_party){
			.key = port->controller, .role = ROLE_CONTROLLER});
}

/* Read `NAME = ENGINE`. A node runs a second chain only to compare raft with
 * mining. */
static bool read_chain(struct genesis_reader *reader, const struct zpl *entry)
{
	struct genesis *out = reader->out;
	const char *name = entry->name;
	unsigned engine = engine_number(entry->value);

	if (!is_name(name))
		return refuse(reader, "expected a name of 1 to 32 characters: "
				      "a-z A-Z 0-9 _ -");
	if (engine_number(name) != CHAINS)
		return refuse(reader,
			"a chain cannot be named after an engine, because its "
			"engine can change; use a name like main");
	if (engine == CHAINS || entry->child != NULL)
		return refuse(reader,
			"expected the chain's first engine: raft, pow, bft or "
			"etcd");
	if (out->chain_count == GENESIS_CHAINS_MAX ||
		(out->chain_count == 1 &&
			(out->chains[0].number != CHAIN_RAFT ||
				engine != CHAIN_POW)))
		return refuse(reader,
			"expected one chain, or two chains to compare engines: "
			"a raft chain followed by a pow chain");

	struct genesis_chain *chain = &out->chains[out->chain_count++];
	snprintf(chain->name, sizeof(chain->name), "%s", name);
	chain->number = (uint8_t)engine;
	return true;
}

static bool read_entry(
	struct genesis_reader *reader, const struct zpl *entry, void *section)
{
	if (streq(section, "chains"))
		return read_chain(reader, entry);
	if (streq(section, "nodes"))
		return read_node(reader, entry);
	if (streq(section, "ports"))
		return read_port(reader, entry);
	if (streq(section, "authority"))
		return read_party(reader, entry, ROLE_AUTHORITY);
	if (streq(section, "operators"))
		return read_party(reader, entry, ROLE_OPERATOR);
	if (streq(section, "observers"))
		return read_party(reader, entry, ROLE_OBSERVER);
	return refuse(reader,
		"expected perch, chains, limits, pow, authority, nodes, "
		"ports, operators, observers");
}

static bool read_section(
	struct genesis_reader *reader, const struct zpl *section, void *to)
{
	struct genesis *out = to;
	const char *name = section->name;
	bool has_clients = streq(name, "ports") || streq(name, "operators") ||
			   streq(name, "observers");

	if (reader->nodes_only && has_clients)
		return true;
	reader->checks_points = !reader->is_client || !has_clients;

	if (streq(name, "perch"))
		return read_perch(reader, section);
	if (streq(name, "pow"))
		return read_items(reader, section, read_pow_item, &out->pow);
	if (streq(name, "limits"))
		return read_items(reader, section, read_limit, &out->limits);
	if (section->child == NULL)
		return refuse(reader, "unknown or empty section; a genesis has "
				      "perch, chains, limits, pow, authority, "
				      "nodes, ports, operators and observers");
	return read_items(reader, section, read_entry, (void *)name);
}

static bool read_all(struct genesis_reader *reader, const struct zpl *root)
{
	struct genesis *out = reader->out;
	if (!read_items(reader, root, read_section, out))
		return false;
	if (out->name[0] == '\0')
		return refuse_below(reader, "perch", "this section is missing");
	if (out->node_count == 0)
		return refuse_below(
			reader, "nodes", "at least one node is needed");
	if (out->chain_count == 0)
		out->chains[out->chain_count++] =
			(struct genesis_chain){"main", CHAIN_RAFT};
	if (out->pow.half_life_ms == 0)
		out->pow.half_life_ms =
			POW_HALF_LIFE_INTERVALS * out->pow.interval_ms;

	for (size_t i = 0; i < out->party_count; i++) {
		if (out->parties[i].quota == QUOTA_UNSET)
			out->parties[i].quota = out->default_quota;
	}

	const char *cause = genesis_check_counts(reader->at, out);
	if (cause == NULL && !reader->is_client)
		cause = genesis_check_positions(reader->at, out);
	return cause == NULL || refuse(reader, cause);
}

/* Read and free the tree of a genesis. */
static enum err read_tree(struct genesis_reader *reader, struct zpl *root)
{
	struct genesis *out = reader->out;

	out->pow = (struct pow_rules){
		.interval_ms = POW_INTERVAL_MS_DEFAULT,
		.bits = POW_BITS_DEFAULT,
		.depth = POW_DEPTH_DEFAULT,
	};
	out->limits = (struct record_limits){
		.reservations = LIMIT_RESERVATIONS_DEFAULT,
		.ports = LIMIT_PORTS_DEFAULT,
		.operators = LIMIT_OPERATORS_DEFAULT,
	};
	out->default_quota = GENESIS_QUOTA_IMPLIED;
	bool good = read_all(reader, root);
	free(root);
	return good ? ERR_OK : ERR_CONFIG;
}

/* The ports take 20 MB, so only those that the file has are touched. */
static void clear_all_but_ports(struct genesis *out)
{
	size_t start = offsetof(struct genesis, ports);
	size_t end = start + sizeof(out->ports);

	memset(out, 0, start);
	memset((char *)out + end, 0, sizeof(*out) - end);
}

static enum err load(struct genesis_reader *reader)
{
	struct genesis *out = reader->out;
	struct zpl *root = NULL;
	clear_all_but_ports(out);
	enum err err =
		zpl_load(&root, &out->network, reader->path, reader->why);
	return err != ERR_OK ? err : read_tree(reader, root);
}

enum err genesis_load(struct genesis *out, const char *path, char *why)
{
	struct genesis_reader reader = {.path = path, .why = why, .out = out};
	return load(&reader);
}

enum err genesis_load_as_client(
	struct genesis *out, const char *path, char *why)
{
	struct genesis_reader reader = {
		.path = path, .why = why, .out = out, .is_client = true};
	return load(&reader);
}

static enum err parse(struct genesis_reader *reader, struct view text)
{
	struct genesis *out = reader->out;
	struct zpl *root = NULL;
	clear_all_but_ports(out);
	enum err err = zpl_parse(
		&root, &out->network, reader->path, text, reader->why);
	return err != ERR_OK ? err : read_tree(reader, root);
}

enum err genesis_parse(
	struct genesis *out, const char *path, struct view text, char *why)
{
	struct genesis_reader reader = {.path = path, .why = why, .out = out};
	return parse(&reader, text);
}

enum err genesis_parse_nodes(
	struct genesis *out, const char *path, struct view text, char *why)
{
	struct genesis_reader reader = {
		.path = path, .why = why, .out = out, .nodes_only = true};
	return parse(&reader, text);
}

static void free_text(struct view *text)
{
	free((void *)text->data);
	*text = (struct view){0};
}

void genesis_free(struct genesis *genesis)
{
	for (size_t i = 0; i < genesis->party_count; i++)
		free_text(&genesis->parties[i].name);

	for (size_t i = 0; i < genesis->node_count; i++) {
		free_text(&genesis->nodes[i].name);
		free_text(&genesis->nodes[i].request);
		free_text(&genesis->nodes[i].publish);
		free_text(&genesis->nodes[i].peer);
	}

	for (size_t i = 0; i < genesis->port_count; i++) {
		struct record_port *port = &genesis->ports[i];
		free_text(&port->name);
		for (size_t j = 0; j < port->pads_count; j++) {
			struct record_pad *pad = &port->pads[j];
			if (pad->group.data != pad->name.data)
				free_text(&pad->group);
			free_text(&pad->name);
		}
	}
}
