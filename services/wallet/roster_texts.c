/* wallet/roster_texts.c -- the genesis and the settings of a roster. */
#include "roster.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "client/spacing.h"
#include "config/duration.h"
#include "config/genesis.h"
#include "contract/rule_changes.h"
#include "gen/request.h"
#include "po/po.h"

static const char *key_text(
	char out[2 * KEY_SIZE + 1], const struct roster_entry *entry)
{
	return hex_encode(out, view_of(entry->key.bytes, KEY_SIZE));
}

/* ---- the genesis ---- */

static void write_degrees_of(
	FILE *file, int indent, const struct roster_pad *pad)
{
	fprintf(file, "%*slatitude = %.7f\n%*slongitude = %.7f\n", indent, "",
		pad->position.latitude, indent, "", pad->position.longitude);
}

static void write_pads(FILE *file, const struct roster *roster,
	const char *port, const char *at)
{
	fprintf(file, "        pads\n");
	for (bool is_group = false;; is_group = *at++ == '/') {
		struct view name = view_of(at, strcspn(at, ",/"));
		const struct roster_pad *pad =
			is_group ? NULL : roster_find_pad(roster, port, &name);

		fprintf(file, "            %s%.*s\n",
			is_group ? "    group = " : "", (int)name.size, at);
		if (pad != NULL) {
			write_degrees_of(file, 16, pad);
			fprintf(file, "                elevation = %.1f\n",
				pad->position.elevation);
		}
		at += name.size;
		if (*at == '\0')
			return;
	}
}

/* Return the pad whose position is its port's location, because the port's line
 * has none; or NULL. */
static const struct roster_pad *locating_pad(
	const struct roster *roster, const struct roster_entry *entry)
{
	return entry->kind == ROSTER_PORT && roster_option(entry, "at") == NULL
		       ? roster_find_pad(roster, entry->name, NULL)
		       : NULL;
}

/* Write the options that belong to the genesis. */
static void write_options(FILE *file, const struct roster *roster,
	const struct roster_entry *entry)
{
	const char *indent = entry->kind == ROSTER_NETWORK ? "" : "    ";

	for (size_t i = 0; i < entry->option_count; i++) {
		const char *name = entry->options[i].name;
		const char *value = entry->options[i].value;
		int first = (int)strcspn(value, ",");

		if (strcmp(name, "pads") == 0)
			write_pads(file, roster, entry->name, value);
		else if (strcmp(name, "at") == 0)
			fprintf(file,
				"        latitude = %.*s\n"
				"        longitude = %s\n",
				first, value, value + first + 1);
		else if (strcmp(name, "key") != 0 && strcmp(name, "on") != 0 &&
			 strcmp(name, "driver") != 0 &&
			 strcmp(name, "engine") != 0)
			fprintf(file, "    %s%s = %s\n", indent, name, value);
	}
}

static void write_party(FILE *file, const struct roster *roster,
	const struct roster_entry *entry)
{
	static const char *const sockets[] = {"request", "publish", "peer"};
	char key[2 * KEY_SIZE + 1];

	fprintf(file, "    %s\n        %s = %s\n", entry->name,
		entry->kind == ROSTER_PORT ? "controller" : "key",
		key_text(key, entry));
	for (unsigned i = 0; entry->kind == ROSTER_NODE && i < 3; i++)
		fprintf(file, "        %s = \"tcp://%s:%u\"\n", sockets[i],
			entry->host, entry->endpoint.port + i);
	if (locating_pad(roster, entry) != NULL)
		write_degrees_of(file, 8, locating_pad(roster, entry));
	write_options(file, roster, entry);
}

void roster_write_genesis(FILE *file, const struct roster *roster, time_ms now)
{
	const struct roster_entry *network = &roster->network;
	struct roster_trust trust = roster_trust(roster);
	const char *section = "";
	char time_text[32];

	fprintf(file,
		"# All machines need the same bytes: their hash is the network "
		"id.\n"
		"perch\n    name = %s\n",
		network->name);
	if (roster_option(network, "time") == NULL)
		fprintf(file, "    time = %s\n", utc_format(time_text, now));
	if (roster_option(network, "protocol-version") == NULL)
		fprintf(file, "    protocol-version = %u\n", PROTOCOL_NEWEST);
	if (roster_option(network, "max-faulty") == NULL)
		fprintf(file, "    max-faulty = %zu\n", trust.max_faulty);
	if (roster_option(network, "approvals") == NULL && trust.approvals > 1)
		fprintf(file, "    approvals = %zu\n", trust.approvals);
	if (roster_option(network, "quota") == NULL)
		fprintf(file, "    quota = %d\n", GENESIS_QUOTA_NEW);
	write_options(file, roster, network);
	fprintf(file, "chains\n    main = %s\n", trust.engine);

	/* The kinds that share a section are neighbours. */
	for (enum roster_kind kind = 0; kind < ROSTER_KINDS; kind++) {
		for (size_t i = 0; i < roster->count; i++) {
			if (roster->parties[i].kind != kind)
				continue;
			if (strcmp(section, roster_roles[kind].section) != 0)
				fprintf(file, "%s\n",
					section = roster_roles[kind].section);
			write_party(file, roster, &roster->parties[i]);
		}
	}
}

void roster_write_positions(FILE *file, const struct roster *roster)
{
	for (size_t i = 0; i < roster->pad_count; i++) {
		const struct roster_pad *pad = &roster->pads[i];

		fprintf(file,
			po_text(roster->is_japanese,
				"The position of %s/%s in degrees is "
				"%.7f,%.7f, at %.1f m above sea level.\n"),
			pad->port, pad->name, pad->position.latitude,
			pad->position.longitude, pad->position.elevation);
	}
	for (size_t i = 0; i < roster->count; i++) {
		const struct roster_pad *pad =
			locating_pad(roster, &roster->parties[i]);

		if (pad != NULL)
			fprintf(file,
				po_text(roster->is_japanese,
					"%s has no at=, so the position of pad "
					"%s is its location, too.\n"),
				pad->port, pad->name);
	}
	if (roster->pad_count > 0)
		fputc('\n', file);
}

/* Return the line from which a path like "ports/haneda/lead: ..." was made. */
static size_t line_of(const struct roster *roster, const char *path)
{
	char start[96];

	for (size_t i = 0; i < roster->pad_count; i++) {
		const struct roster_pad *pad = &roster->pads[i];
		size_t size = (size_t)snprintf(start, sizeof(start),
			"ports/%s/pads/%s:", pad->port, pad->name);

		if (strncmp(path, start, size) == 0)
			return pad->line;
	}
	for (size_t i = 0; i < roster->count; i++) {
		const struct roster_entry *entry = &roster->parties[i];
		size_t size = (size_t)snprintf(start, sizeof(start), "%s/%s",
			roster_roles[entry->kind].section, entry->name);

		if (strncmp(path, start, size) == 0 &&
			strchr("/:", path[size]) != NULL)
			return entry->line;
	}
	return roster->network.line;
}

static struct view group_of(
	const struct genesis *genesis, const struct roster_pad *pad)
{
	const struct record_port *port = genesis->ports;

	while (!view_equal(port->name, view_text(pad->port)))
		port++;

	const struct record_pad *found = port->pads;
	while (!view_equal(found->name, view_text(pad->name)))
		found++;
	return found->group;
}

/* The ledger would book simultaneous movements on such pads. */
static bool check_spacing(struct roster *roster, const struct genesis *genesis)
{
	for (size_t i = 0; i < roster->pad_count; i++) {
		const struct roster_pad *pad = &roster->pads[i];

		for (const struct roster_pad *old = roster->pads; old < pad;
			old++) {
			if (!spacing_is_close(&old->position, &pad->position) ||
				(strcmp(old->port, pad->port) == 0 &&
					view_equal(group_of(genesis, old),
						group_of(genesis, pad))))
				continue;
			roster->line = pad->line;
			return roster_refuse(roster,
				po_text(roster->is_japanese,
					"this pad is less than %d m from the "
					"pad %s/%s; put both into one group of "
					"one port, like pads=A/north,B/north"),
				SPACING_M, old->port, old->name);
		}
	}
	return true;
}

bool roster_check_genesis(
	struct roster *roster, struct view text, struct hash *id)
{
	struct genesis *genesis = malloc(sizeof(*genesis));
	char why[GENESIS_WHY];

	CHECK(genesis != NULL);
	enum err err = genesis_parse(genesis, "", text, why);
	bool is_good = err == ERR_OK && check_spacing(roster, genesis);
	if (is_good)
		*id = genesis->network;
	genesis_free(genesis);
	free(genesis);
	if (err == ERR_OK)
		return is_good;

	/* The message is ": PATH: CAUSE", because the file has no name. */
	const char *path = why + 2, *cause = strchr(path, ' ') + 1;
	roster->line = line_of(roster, path);
	return roster_refuse(roster, "%.*s%s", (int)(cause - path), path,
		po_text(roster->is_japanese, cause));
}

/* ---- the settings ---- */

/* The list must fit into one line of a settings file, which has 500 bytes. That
 * is enough for five evaluators, or two with the longest host names. */
enum { EVALUATORS_TEXT_SIZE = 480 };

/* Append an evaluator to a list, if it fits. */
static void append_evaluator(
	char list[EVALUATORS_TEXT_SIZE], const struct roster_entry *evaluator)
{
	char key[2 * KEY_SIZE + 1];
	size_t used = strlen(list), room = EVALUATORS_TEXT_SIZE - used;

	if ((size_t)snprintf(list + used, room, "%s%s@tcp://%s:%u",
		    used > 0 ? "," : "", key_text(key, evaluator),
		    evaluator->host, evaluator->endpoint.port) >= room)
		list[used] = '\0';
}

/* Only a party with a private evaluator needs the setting. */
static void write_evaluator(FILE *file, const struct roster *roster,
	const struct roster_entry *entry)
{
	const struct roster_entry *first = roster_evaluator(roster, entry);
	char list[EVALUATORS_TEXT_SIZE] = "";

	if (first == NULL || !roster_is_private(roster, first))
		return;

	append_evaluator(list, first);
	for (size_t i = 0; i < roster->count; i++) {
		if (roster_is_spare(roster, entry, &roster->parties[i]))
			append_evaluator(list, &roster->parties[i]);
	}
	fprintf(file, "evaluator = \"%s\"\n", list);
}

static void write_evaluator_keys(FILE *file, const struct roster *roster)
{
	char key[2 * KEY_SIZE + 1];
	size_t count = 0;

	for (size_t i = 0; i < roster->count; i++) {
		const struct roster_entry *entry = &roster->parties[i];

		if (entry->kind == ROSTER_EVALUATOR &&
			!roster_is_private(roster, entry) &&
			count++ < EVALUATORS_EVALUATORS_MAX)
			fprintf(file,
				"# The evaluator %s.\nevaluator-key = %s\n",
				entry->name, key_text(key, entry));
	}
}

static void write_driver(FILE *file, const char *driver)
{
	fprintf(file, "# The devices of the pads: program, mqtt, mavlink or "
		      "sim. Their settings are in\n"
		      "# run/docs/integrating/pads.md.\n");
	if (driver == NULL)
		fprintf(file, "# driver = mavlink\n");
	else
		fprintf(file, "driver = %s\n", driver);
	if (driver != NULL && strcmp(driver, "sim") == 0)
		fprintf(file, "sim-world = ./world\n");
	if (driver != NULL && strcmp(driver, "mavlink") == 0)
		fprintf(file, "mavlink-listen = \"127.0.0.1:14560\"\n"
			      "# mavlink-aircraft = ./aircraft.zpl\n");
}

/* Return the address that an evaluator binds. A name means all interfaces, as
 * it does for a node. */
static const char *bound_host(const struct roster_entry *entry)
{
	if (strcmp(entry->host, "localhost") == 0)
		return "127.0.0.1";
	return endpoint_has_name(&entry->endpoint) ? "*" : entry->host;
}

void roster_write_settings(FILE *file, const struct roster *roster,
	const struct roster_entry *entry)
{
	const char *engine = roster_option(&roster->network, "engine");

	fprintf(file,
		"# The settings for \"%s %s\" in the network %s.\n"
		"genesis = ./genesis.zpl\nkey = ./%s.key\n",
		roster_roles[entry->kind].word, entry->name,
		roster->network.name, entry->stem);

	if (entry->kind == ROSTER_NODE) {
		fprintf(file, "data = ./node\n");
		write_evaluator_keys(file, roster);
		if (engine != NULL && strcmp(engine, "etcd") == 0)
			fprintf(file, "# The members of the etcd cluster.\n"
				      "etcd = \"http://127.0.0.1:2379\"\n");
	} else if (entry->kind == ROSTER_EVALUATOR) {
		fprintf(file, "data = ./evaluator\nrequest = \"tcp://%s:%u\"\n",
			bound_host(entry), entry->endpoint.port);
		if (strcmp(bound_host(entry), "*") == 0)
			fprintf(file, "announce = \"tcp://%s:%u\"\n",
				entry->host, entry->endpoint.port);
	} else if (entry->kind == ROSTER_PAGE) {
		fprintf(file, "listen = \"%s:%u\"\n", entry->host,
			entry->endpoint.port);
		if (endpoint_has_name(&entry->endpoint))
			fprintf(file, "host = %s\n", entry->host);
	}
	write_evaluator(file, roster, entry);

	if (entry->kind == ROSTER_PORT) {
		fprintf(file, "port = %s\ndata = ./controller\n", entry->name);
		write_driver(file, roster_option(entry, "driver"));
	}
}
