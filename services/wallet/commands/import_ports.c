/* wallet/commands/import_ports.c -- `import-ports`: register the ports of a CSV
 * file.
 *
 * One transaction has a port with its controller, location, clock and names. So
 * a port that exists is complete, and a second run only compares it.
 *
 * The file is read twice: first for the queries of all rows, which share their
 * round trips, and then to report in order of rows.
 */
#include "wallet/import/import.h"

#include <math.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/pipeline.h"
#include "client/history.h"
#include "config/duration.h"
#include "contract/contract.h"
#include "plan/grow.h"
#include "service/memory.h"
#include "service/progress_line.h"
#include "sheet/coordinates.h"
#include "sheet/names.h"
#include "wallet/location.h"
#include "wallet/policy.h"
#include "wallet/profile.h"
#include "wallet/refused.h"
#include "wallet/zone.h"
#include "wire/wire.h"

enum { ROWS_MAX = 10000, FILE_BYTES_MAX = 4 << 20 };
enum { PADS_TEXT_SIZE = PERCH_PADS_MAX * (2 * PERCH_NAME_MAX + 3) };
enum {
	NAME,
	CONTROLLER,
	PADS,
	LATITUDE,
	LONGITUDE,
	LOCATION,
	DATUM,
	ZONE,
	DISPLAY_NAME,
	TELEPHONE,
	LEAD,
	BEFORE,
	AFTER,
	DURATION,
	HOLD,
	NO_SHOW
};

static const struct sheet_column columns[] = {
	[NAME] = {"name", N_("port, port name, unique name, port id?"), true},
	[CONTROLLER] = {"controller",
		N_("controller key, controller public key, public key"), true,
		.digits_min = 16},
	[PADS] = {"pads", N_("pad, pad names"), true},
	[LATITUDE] = {"latitude", N_("lat, latitude (deg), latitude (degrees)"),
		.replaced_by = 1u << LOCATION},
	[LONGITUDE] = {"longitude",
		N_("lon, lng, long, longitude (deg), longitude (degrees)"),
		.replaced_by = 1u << LOCATION},
	[LOCATION] = {"location",
		N_("coordinates, lat/lon, lat/long, lat/lng, "
		   "lat lon, lat long, lat lng"),
		.replaced_by = 1u << LATITUDE | 1u << LONGITUDE},
	[DATUM] = {"datum", N_("geodetic datum")},
	[ZONE] = {"zone", N_("time zone, tz, UTC offset")},
	[DISPLAY_NAME] = {"display_name", N_("displayed name"),
		.is_verbatim = true},
	[TELEPHONE] = {"telephone",
		N_("telephone number, phone, phone number, tel")},
	[LEAD] = {"lead"},
	[BEFORE] = {"before"},
	[AFTER] = {"after"},
	[DURATION] = {"duration"},
	[HOLD] = {"hold"},
	[NO_SHOW] = {"no_show"},
	{0},
};

static const struct setting own[] = {SETTING_IMPORT_DRY_RUN, {0}};

/* The evaluator's responses about a row. */
struct row_facts {
	bool is_granted; /* in its dry run; else see the next two */
	char reason[PERCH_NAME_MAX + 1], text[PERCH_ERROR_TEXT_SIZE];

	bool exists; /* a port has the row's name; the rest is about that port
		      */
	struct perch_port port;
	bool has_location;
	struct perch_location location;
	struct perch_profile profile;
	char zone_differs[64]; /* the first such time, or empty */
};

struct port_row {
	size_t row;
	struct perch_port port;
	struct perch_profile profile;
	bool has_location, has_zone;
	double location[2];
	struct zone zone;
	bool is_wrong, is_new, has_new_controller;
	bool awaits_keys; /* more keys of the authority must sign it */
	struct row_facts facts;
};

struct port_import {
	struct import import;
	struct port_row *rows;
	size_t count;

	/* Trees of search.h: the first row with each name, and each key. */
	void *by_name, *by_controller;
	struct known_zone {
		char name[SHEET_CELL_SIZE];
		struct zone zone;
	} * zones;
	size_t zone_count;

	enum { ASK_PARTY, ASK_DRY_RUN, ASK_PORT, ASK_POLICY, ASK_PROFILE } step;
	struct perch_tx tx;
};

/* ---- cells ---- */

static int by_name(const void *first, const void *second)
{
	const struct port_row *a = first, *b = second;

	return strcasecmp(a->port.name, b->port.name);
}

static int by_controller(const void *first, const void *second)
{
	const struct port_row *a = first, *b = second;

	return memcmp(&a->port.controller, &b->port.controller,
		sizeof(a->port.controller));
}

/* Report if an earlier row has the same value in this column. */
static void check_unique(struct sheet *sheet, size_t column,
	const struct port_row *row, void **tree)
{
	const struct port_row *const *first =
		tsearch(row, tree, column == NAME ? by_name : by_controller);

	CHECK(first != NULL);
	if (*first != row)
		sheet_mistake(sheet, column,
			N_("row %zu has the same value; each port "
			   "needs its own"),
			(*first)->row);
}

static void read_identity(
	struct port_import *self, struct sheet *sheet, struct port_row *row)
{
	const char *name = sheet->cells[NAME], *key = sheet->cells[CONTROLLER];
	struct perch_port *port = &row->port;
	bool has_key = wallet_parse_key(&port->controller, key);

	if (import_is_name(name))
		memcpy(port->name, name, strlen(name) + 1);
	else
		sheet_refuse(sheet, NAME,
			N_("a name is 1 to 32 letters, digits, _ or -; put "
			   "other names in the column display_name"));
	/* The cell is not printed: it may be a secret key. */
	if (!has_key && key[0] != '\0')
		sheet_mistake(sheet, CONTROLLER,
			N_("expected the public key of the port's controller: "
			   "64 hex digits"));

	if (port->name[0] != '\0')
		check_unique(sheet, NAME, row, &self->by_name);
	if (has_key)
		check_unique(sheet, CONTROLLER, row, &self->by_controller);
}

static void read_pads(struct sheet *sheet, struct perch_port *port)
{
	char list[SHEET_CELL_SIZE];
	const char *why = sheet_split_pads(list, sheet->cells[PADS]);

	if (why != NULL) {
		sheet_refuse(sheet, PADS, why);
		return;
	}

	bool is_valid = wallet_parse_pads(port, list) && port->pads_count > 0;
	for (size_t i = 0; i < port->pads_count; i++) {
		is_valid &= import_is_name(port->pads[i].name) &&
			    import_is_name(port->pads[i].group);
		for (size_t k = 0; k < i; k++)
			is_valid &= strcmp(port->pads[i].name,
					    port->pads[k].name) != 0;
	}
	if (!is_valid && sheet->cells[PADS][0] != '\0')
		sheet_refuse(sheet, PADS,
			N_("expected 1 to 16 different pads, like "
			   "A/north,B/north,C; a name is 1 to 32 letters, "
			   "digits, _ or -"));
}

/* JGD2011 and JGD2024 agree with WGS 84. The Tokyo datum is 465 m off. */
static void check_datum(struct sheet *sheet)
{
	static const char *const names[] = {
		"", "WGS84", "WGS 84", "WGS-84", "JGD2011", "JGD2024"};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (strcasecmp(sheet->cells[DATUM], names[i]) == 0)
			return;
	}
	sheet_refuse(sheet, DATUM,
		N_("convert the coordinates to WGS 84, JGD2011 or JGD2024"));
}

static void read_location(struct sheet *sheet, struct port_row *row)
{
	bool has_parts = sheet->cells[LATITUDE][0] != '\0' ||
			 sheet->cells[LONGITUDE][0] != '\0';
	bool has_whole = sheet->cells[LOCATION][0] != '\0';
	size_t before = sheet->mistakes;

	if (has_whole && has_parts)
		sheet_mistake(sheet, LOCATION,
			N_("give either a location, or a latitude and a "
			   "longitude"));
	else if (has_whole &&
		 !coordinates_parse(row->location, sheet->cells[LOCATION]))
		sheet_refuse(sheet, LOCATION,
			N_("a location is LATITUDE,LONGITUDE in degrees, like "
			   "35.5494,139.7798"));
	if (has_parts && (sheet->cells[LATITUDE][0] == '\0' ||
				 sheet->cells[LONGITUDE][0] == '\0')) {
		sheet_mistake(sheet,
			sheet->cells[LATITUDE][0] == '\0' ? LATITUDE
							  : LONGITUDE,
			N_("the other coordinate is given, but this one is "
			   "missing; give both or neither"));
		has_parts = false;
	}
	if (has_parts && !coordinate_parse(&row->location[0],
				 sheet->cells[LATITUDE], AXIS_LATITUDE))
		sheet_refuse(sheet, LATITUDE,
			N_("expected up to 90 degrees, like 35.5533 or "
			   "353312N"));
	if (has_parts && !coordinate_parse(&row->location[1],
				 sheet->cells[LONGITUDE], AXIS_LONGITUDE))
		sheet_refuse(sheet, LONGITUDE,
			N_("expected up to 180 degrees, like 139.7811 or "
			   "1394652E"));
	row->has_location =
		(has_whole || has_parts) && sheet->mistakes == before;
}

/* Reading a zone tries each day of 20 years, so each name is read once. */
static bool find_zone(
	struct port_import *self, struct zone *out, const char *name)
{
	for (size_t i = 0; i < self->zone_count; i++) {
		if (strcmp(self->zones[i].name, name) == 0) {
			*out = self->zones[i].zone;
			return true;
		}
	}

	/* A file of a stranger must not name a path of this machine. */
	if (strchr("/:", name[0]) != NULL || strstr(name, "..") != NULL ||
		!zone_read(out, name))
		return false;

	struct known_zone *known = APPEND(self->zones, self->zone_count);
	memcpy(known->name, name, strlen(name));
	known->zone = *out;
	return true;
}

/* Nobody reads a warning among a thousand rows, so a wrong sign is a mistake.
 */
static void read_zone(
	struct port_import *self, struct sheet *sheet, struct port_row *row)
{
	if (sheet->cells[ZONE][0] == '\0')
		return;
	row->has_zone = find_zone(self, &row->zone, sheet->cells[ZONE]);
	if (!row->has_zone)
		sheet_refuse(sheet, ZONE,
			N_("this machine has no such zone; give one like "
			   "Asia/Tokyo, or an offset like +09:00"));
	else if (row->has_location &&
		 !location_fits_offset(row->location[1], row->zone.offset))
		sheet_mistake(sheet,
			sheet->cells[LOCATION][0] != '\0' ? LOCATION
							  : LONGITUDE,
			"%s",
			location_misfit_text(self->import.wallet,
				row->location[1], row->zone.offset));
}

static void read_profile(struct sheet *sheet, struct perch_profile *out)
{
	const char *name = sheet->cells[DISPLAY_NAME],
		   *number = sheet->cells[TELEPHONE];

	if (strlen(name) < sizeof(out->display_name) &&
		text_is_plain(view_text(name)))
		memcpy(out->display_name, name, strlen(name) + 1);
	else
		sheet_refuse(sheet, DISPLAY_NAME,
			N_("expected one line of at most 128 bytes, without "
			   "invisible characters"));

	const char *why = sheet_restore_digits(sheet->cells[TELEPHONE]);
	if (why != NULL)
		sheet_refuse(sheet, TELEPHONE, why);
	else if (number[0] != '\0' && !profile_parse_telephone(number, out))
		sheet_refuse(sheet, TELEPHONE,
			N_("expected 3 to 15 digits in at most 24 characters, "
			   "like +81-3-0000-0000"));
}

static void read_times(struct sheet *sheet, struct perch_port *port)
{
	int64_t *times[] = {&port->lead, &port->before, &port->after,
		&port->duration, &port->hold, &port->no_show};

	port->duration = 5 * LOCAL_MINUTE_MS;
	for (size_t i = LEAD; i <= NO_SHOW; i++) {
		int64_t *time = times[i - LEAD];

		if (sheet->cells[i][0] != '\0' &&
			(duration_parse(sheet->cells[i], time) != ERR_OK ||
				*time > HORIZON_MS ||
				(i == DURATION && *time < WINDOW_MS_MIN)))
			sheet_refuse(sheet, i,
				N_("expected a length with its unit, like 90s "
				   "or 5m, and 30d at most"));
	}
}

static void read_row(
	struct port_import *self, struct sheet *sheet, struct port_row *row)
{
	row->row = sheet->row;
	row->port.pads_count = 0;
	read_identity(self, sheet, row);
	read_pads(sheet, &row->port);
	read_location(sheet, row);
	check_datum(sheet);
	read_zone(self, sheet, row);
	read_profile(sheet, &row->profile);
	read_times(sheet, &row->port);
	row->is_wrong = sheet->is_row_wrong;
}

/* ---- queries ---- */

static bool has_profile(const struct port_row *row)
{
	return row->profile.display_name[0] != '\0' ||
	       row->profile.telephone[0] != '\0';
}

static void write_port(struct perch_tx *tx, const struct port_row *row)
{
	const struct perch_profile *profile = &row->profile;
	const char *name = row->port.name;

	perch_tx_start(tx, PERCH_ALL);
	if (row->has_new_controller)
		CHECK(perch_tx_register_party(tx, &row->port.controller, name,
			      PERCH_ROLE_CONTROLLER, 0) == PERCH_OK);
	CHECK(perch_tx_register_port(tx, &row->port) == PERCH_OK);
	if (row->has_location)
		CHECK(perch_tx_set_location(tx, name, row->location[0],
			      row->location[1]) == PERCH_OK);
	if (row->has_zone)
		CHECK(perch_tx_set_local_time(tx, name, row->zone.offset,
			      row->zone.changes, row->zone.count) == PERCH_OK);
	if (has_profile(row))
		CHECK(perch_tx_describe_port(tx, name, profile->display_name,
			      profile->telephone) == PERCH_OK);
}

static enum perch_err on_ask(
	void *context, size_t index, struct pipeline_query *out)
{
	struct port_import *self = context;
	struct perch *client = self->import.wallet->client;
	const struct port_row *row = &self->rows[index];
	const struct row_facts *facts = &row->facts;
	const char *name = row->port.name;

	if (row->is_wrong || facts->is_granted)
		return PERCH_OK;
	if (self->step >= ASK_PORT)
		out->response_bytes = self->step == ASK_PORT
					      ? PIPELINE_PAGE_BYTES
					      : PIPELINE_PORT_BYTES;

	switch (self->step) {
	case ASK_PARTY:
		return perch_ask_party(
			client, &row->port.controller, &out->request);
	case ASK_DRY_RUN:
		write_port(&self->tx, row);
		return perch_simulate(client, &self->tx, &out->request);
	case ASK_PORT:
		return perch_ports_after(client, name, 0, &out->request);
	case ASK_POLICY:
		if (facts->exists && row->has_zone)
			return perch_ask_policy(client, name, &out->request);
		break;
	case ASK_PROFILE:
		if (facts->exists && has_profile(row))
			return perch_ask_profiles(
				client, name, 0, &out->request);
		break;
	}
	return PERCH_OK;
}

static void take_dry_run(struct port_import *self, struct row_facts *facts,
	const struct port_row *row, const struct perch_tx_status *status)
{
	import_require(&self->import, status->has_receipt);
	write_port(&self->tx, row);

	struct result result =
		refused_result_of(self->import.wallet, &self->tx, status);
	facts->is_granted = result.exit_code == EXIT_GRANTED;
	if (facts->is_granted)
		return;
	snprintf(facts->reason, sizeof(facts->reason), "%s", result.reason);
	snprintf(facts->text, sizeof(facts->text), "%s", result.text);
}

static void take_port(struct row_facts *facts, const struct port_row *row,
	const struct perch_ports *ports)
{
	facts->exists = ports->ports_count > 0 &&
			strcmp(ports->ports[0].name, row->port.name) == 0;
	if (!facts->exists)
		return;

	const struct perch_location *at = location_of_first(ports);
	facts->port = ports->ports[0];
	facts->has_location = at != NULL;
	if (at != NULL)
		facts->location = *at;
}

static void take_policy(struct row_facts *facts, const struct port_row *row,
	const struct perch_policy *policy)
{
	struct local_time clock = policy_local_time(policy);
	time_ms at = zone_first_difference(&row->zone, &clock, perch_now());

	if (at != INT64_MAX)
		(void)policy_format_time(facts->zone_differs, policy, at);
}

static bool on_response(
	void *context, size_t index, const struct perch_event *event)
{
	struct port_import *self = context;
	struct port_row *row = &self->rows[index];
	struct row_facts *facts = &row->facts;
	const struct perch_profile *profile;

	if (event->failure != NULL)
		return false;
	progress_line_show(wallet_localize(self->import.wallet,
				   "checking the rows: step %d of %d, row %zu"),
		self->step + 1, ASK_PROFILE + 1, row->row);

	switch (self->step) {
	case ASK_PARTY:
		row->has_new_controller = !event->party->has_party;
		break;
	case ASK_DRY_RUN:
		take_dry_run(self, facts, row, event->tx_status);
		break;
	case ASK_PORT:
		take_port(facts, row, event->ports);
		break;
	case ASK_POLICY:
		take_policy(facts, row, &event->policy->policy);
		break;
	case ASK_PROFILE:
		profile = profiles_find(event->profiles, row->port.name);
		if (profile != NULL)
			facts->profile = *profile;
		break;
	}
	return true;
}

/* Fetch the facts of all rows, or exit. */
static void fetch_facts(struct port_import *self)
{
	struct wallet *wallet = self->import.wallet;
	const struct pipeline pipeline = {
		self->count, on_ask, on_response, self};

	for (self->step = ASK_PARTY; self->step <= ASK_PROFILE; self->step++) {
		if (pipeline_run(wallet_call(wallet), &pipeline))
			continue;
		import_require(&self->import,
			wallet->call.error.kind != PERCH_INTERRUPTED);
		exit(import_close(
			&self->import, wallet_print_call_error(wallet)));
	}
}

/* ---- reports ---- */

/* Warn that a cell differs from the ledger. An empty cell states nothing. */
static void warn_of_cell(const struct import *import, size_t column,
	const char *registered, const char *command)
{
	char text[PADS_TEXT_SIZE + 300];

	if (import->sheet.cells[column][0] == '\0')
		return;
	snprintf(text, sizeof(text),
		wallet_localize(import->wallet,
			"%s: the registered port has \"%s\", "
			"which is left unchanged; correct the "
			"cell, or change the port with `%s`"),
		columns[column].heading, registered, command);
	import_warn(import, text);
}

static const char *group_of(const struct perch_pad *pad)
{
	return pad->group[0] != '\0' ? pad->group : pad->name;
}

static bool has_pad(const struct perch_port *port, const struct perch_pad *pad)
{
	const struct perch_pad *found = port_pad_named(port, pad->name);

	return found != NULL && strcmp(group_of(found), group_of(pad)) == 0;
}

static const char *format_pads(
	char out[PADS_TEXT_SIZE], const struct perch_port *port)
{
	size_t used = 0;

	out[0] = '\0';
	for (size_t i = 0; i < port->pads_count; i++) {
		const struct perch_pad *pad = &port->pads[i];
		bool has_group = strcmp(group_of(pad), pad->name) != 0;

		used += (size_t)snprintf(out + used, PADS_TEXT_SIZE - used,
			"%s%s%s%s", i > 0 ? ", " : "", pad->name,
			has_group ? "/" : "", has_group ? pad->group : "");
	}
	return out;
}

static void compare_pads(const struct import *import,
	const struct perch_port *listed, const struct perch_port *port)
{
	bool is_same = listed->pads_count == port->pads_count;
	char list[PADS_TEXT_SIZE];

	for (size_t i = 0; i < port->pads_count; i++)
		is_same &= has_pad(listed, &port->pads[i]);
	if (!is_same)
		warn_of_cell(import, PADS, format_pads(list, port), "set-port");
}

static void compare_times(const struct import *import,
	const struct perch_port *listed, const struct perch_port *port)
{
	const int64_t times[][2] = {
		[LEAD] = {listed->lead, port->lead},
		[BEFORE] = {listed->before, port->before},
		[AFTER] = {listed->after, port->after},
		[DURATION] = {listed->duration, port->duration},
		[HOLD] = {listed->hold, port->hold},
		[NO_SHOW] = {listed->no_show, port->no_show},
	};
	char text[32];

	for (size_t i = LEAD; i <= NO_SHOW; i++) {
		if (times[i][0] != times[i][1])
			warn_of_cell(import, i,
				duration_format(text, times[i][1]), "set-port");
	}
}

/* `at` is NULL if the port has no location. */
static void compare_location(const struct import *import,
	const struct port_row *row, const struct perch_location *at)
{
	char parts[2][32] = {"", ""}, whole[64] = "";
	bool differs[2] = {true, true};

	if (at != NULL) {
		differs[0] = fabs(at->latitude - row->location[0]) > 1e-6;
		differs[1] = fabs(at->longitude - row->location[1]) > 1e-6;
		snprintf(parts[0], sizeof(parts[0]), "%.6f", at->latitude);
		snprintf(parts[1], sizeof(parts[1]), "%.6f", at->longitude);
		snprintf(whole, sizeof(whole), "%s,%s", parts[0], parts[1]);
	}

	for (size_t i = 0; i < 2; i++) {
		if (differs[i])
			warn_of_cell(import, LATITUDE + i, parts[i],
				"set-port --at");
	}
	if (differs[0] || differs[1])
		warn_of_cell(import, LOCATION, whole, "set-port --at");
}

static void warn_of_zone(const struct import *import,
	const struct port_row *row, const char *from)
{
	char text[SHEET_CELL_SIZE + 600];

	snprintf(text, sizeof(text),
		wallet_localize(import->wallet,
			"zone: the registered UTC offset differs from this "
			"zone at %s, and is left unchanged. If the cell and "
			"this machine's tzdata are up to date, run "
			"`set-local-time --port=%s --zone=%s`, and ask the "
			"operators to check their flights: bookings keep their "
			"time in UTC"),
		from, row->port.name, import->sheet.cells[ZONE]);
	import_warn(import, text);
}

static void compare_profile(const struct import *import,
	const struct perch_profile *listed, const struct perch_profile *found)
{
	if (strcmp(listed->display_name, found->display_name) != 0)
		warn_of_cell(import, DISPLAY_NAME, found->display_name,
			"describe-port");
	if (strcmp(listed->telephone, found->telephone) != 0)
		warn_of_cell(
			import, TELEPHONE, found->telephone, "describe-port");
}

static void report_existing(struct import *import, const struct port_row *row,
	const struct row_facts *facts)
{
	if (memcmp(&facts->port.controller, &row->port.controller,
		    sizeof(row->port.controller)) != 0) {
		sheet_refuse(&import->sheet, NAME,
			N_("a port with another controller has this name; "
			   "choose another name, or give the current key of "
			   "that port's controller"));
		return;
	}
	import->existing++;
	import_print(import, "existing",
		wallet_localize(import->wallet, "already registered"));

	compare_pads(import, &row->port, &facts->port);
	compare_times(import, &row->port, &facts->port);
	compare_location(
		import, row, facts->has_location ? &facts->location : NULL);
	if (facts->zone_differs[0] != '\0')
		warn_of_zone(import, row, facts->zone_differs);
	compare_profile(import, &row->profile, &facts->profile);
}

/* Print the values that will be stored, not the cells. */
static void print_port(const struct import *import, const struct port_row *row)
{
	const struct perch_port *port = &row->port;
	const char *names[] = {
		row->profile.display_name, row->profile.telephone};
	const int64_t times[] = {port->lead, port->before, port->after,
		port->duration, port->hold, port->no_show};
	char part[64], pads[PADS_TEXT_SIZE], text[PADS_TEXT_SIZE + 800];
	FILE *out = fmemopen(text, sizeof(text), "w");

	CHECK(out != NULL);
	snprintf(part, sizeof(part), "%.6f,%.6f", row->location[0],
		row->location[1]);
	fprintf(out, "%s  %s  ", port->name,
		row->has_location
			? part
			: wallet_localize(import->wallet, "no location"));
	fprintf(out, "UTC%s  ",
		row->has_zone ? policy_format_offset(part, row->zone.offset)
			      : "");
	fprintf(out, wallet_localize(import->wallet, "pads (%zu): %s"),
		port->pads_count, format_pads(pads, port));
	for (size_t i = 0; i < 2; i++) {
		if (names[i][0] != '\0')
			fprintf(out, "  %s", names[i]);
	}
	for (size_t i = LEAD; i <= NO_SHOW; i++) {
		if (times[i - LEAD] != 0)
			fprintf(out, "  %s=%s", columns[i].heading,
				duration_format(part, times[i - LEAD]));
	}
	fclose(out);

	import_print(import, "planned", text);
}

static bool is_reason(const char *reason, enum refusal code)
{
	return strcmp(reason, perch_refusal_name(code)) == 0;
}

static void report_dry_run(struct import *import, struct port_row *row,
	const struct row_facts *facts)
{
	struct sheet *sheet = &import->sheet;
	const char *reason = facts->reason;

	row->awaits_keys = is_reason(reason, REFUSAL_APPROVALS) ||
			   is_reason(reason, REFUSAL_PROPOSALS);
	row->is_new = facts->is_granted || row->awaits_keys;
	import->planned += row->is_new;
	if (row->is_new)
		print_port(import, row);
	else if (is_reason(reason, REFUSAL_EXISTS) ||
		 is_reason(reason, REFUSAL_NOT_CONTROLLER) ||
		 is_reason(reason, REFUSAL_KEY_RETIRED))
		sheet_mistake(sheet, CONTROLLER,
			N_("another port or party has used this key; give the "
			   "port a new key"));
	else
		sheet_mistake(sheet,
			is_reason(reason, REFUSAL_NAME_TAKEN) ? NAME
							      : SHEET_NO_COLUMN,
			"%s", facts->text);
}

static void read_rows(struct port_import *self)
{
	static struct sheet silent;
	struct import *import = &self->import;

	silent.is_japanese = import->sheet.is_japanese;
	sheet_open(&silent, import->bytes, columns, ROWS_MAX);
	while (sheet_next(&silent))
		read_row(self, &silent, &self->rows[self->count++]);
	fetch_facts(self);

	sheet_open(&import->sheet, import->bytes, columns, ROWS_MAX);
	import_list_ignored(import, &silent);
	for (struct port_row *row = self->rows; sheet_next(&import->sheet);
		row++) {
		if (row->is_wrong)
			read_row(self, &import->sheet, row);
		else if (row->facts.exists)
			report_existing(import, row, &row->facts);
		else
			report_dry_run(import, row, &row->facts);
	}
}

/* ---- registering ---- */

struct registering {
	struct import *import;
	size_t rows[IMPORT_BATCH_MAX]; /* of the batch's transactions */
	bool has_proposed;
};

/* A row that waits for more keys of the authority does not stop the others. */
static int on_result(void *context, size_t index, const struct result *result)
{
	struct registering *self = context;

	self->import->sheet.row = self->rows[index];
	if (result->exit_code == EXIT_GRANTED ||
		!is_reason(result->reason, REFUSAL_APPROVALS)) {
		(void)import_report(self->import, result);
		return result->exit_code;
	}
	import_print(self->import, "proposed", result->text);
	self->has_proposed = true;
	return EXIT_GRANTED;
}

/* A key may have only a few proposals, so each proposal ends its batch. */
static int register_rows(struct port_import *self)
{
	static struct import_batch batch;
	struct registering registering = {&self->import};
	size_t left = self->import.planned;
	int code = EXIT_GRANTED;

	for (const struct port_row *row = self->rows;
		left > 0 && code == EXIT_GRANTED; row++) {
		if (!row->is_new)
			continue;
		registering.rows[batch.count] = row->row;
		write_port(&batch.txs[batch.count++], row);
		if (--left > 0 && batch.count < IMPORT_BATCH_MAX &&
			!row->awaits_keys)
			continue;
		code = import_send(
			&self->import, &batch, on_result, &registering);
		batch.count = 0;
	}
	return code == EXIT_GRANTED && registering.has_proposed ? EXIT_REFUSED
								: code;
}

static void keep_row(void *)
{
}

static int run_command(struct wallet *wallet)
{
	static struct port_import self;
	int code = EXIT_GRANTED;

	import_open(&self.import, wallet, FILE_BYTES_MAX);
	self.rows = memory_new(ROWS_MAX * sizeof(*self.rows));
	read_rows(&self);
	if (self.import.sheet.mistakes == 0 && !wallet->is_dry_run)
		code = register_rows(&self);

	tdestroy(self.by_name, keep_row);
	tdestroy(self.by_controller, keep_row);
	free(self.zones);
	memory_free(self.rows, ROWS_MAX * sizeof(*self.rows));
	return import_close(&self.import, code);
}

const struct command command_import_ports = {
	.name = "import-ports",
	.group = GROUP_AUTHORITY,
	.summary = "register the ports of a CSV file",
	.doc = "Register the ports of a CSV file, and their controllers. The "
	       "file's column headings are name, controller (a public key) and "
	       "pads, and optionally latitude, longitude, zone, display_name "
	       "and telephone. If any row has an error, nothing is registered. "
	       "A second run skips the ports that exist, and warns about each "
	       "cell that differs from the ledger. The authority must sign "
	       "this. run/docs/reference/files.md describes further columns, "
	       "and the coordinate formats.",
	.words = "FILE",
	.examples = "  perch-wallet import-ports ports.csv --dry-run --config "
		    "authority.conf",
	.settings = own,
	.run = run_command,
};
