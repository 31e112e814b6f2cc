/* wallet/commands/import_ports.c -- `import-ports`: register the ports of a CSV
 * file.
 *
 * One transaction has a port with its controller, location, clock and names. So
 * a port that exists is complete, and a second run only compares it.
 */
#include "wallet/import/import.h"

#include <math.h>
#include <string.h>

#include "base/check.h"
#include "client/history.h"
#include "config/duration.h"
#include "contract/contract.h"
#include "service/memory.h"
#include "sheet/coordinates.h"
#include "wallet/location.h"
#include "wallet/policy.h"
#include "wallet/profile.h"
#include "wallet/zone.h"
#include "wire/wire.h"

enum { ROWS_MAX = 10000, FILE_BYTES_MAX = 4 << 20 };
enum { PADS_TEXT_SIZE = PERCH_PADS_MAX * 2 * (PERCH_NAME_MAX + 1) };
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
	[NAME] = {"name", true},
	[CONTROLLER] = {"controller", true},
	[PADS] = {"pads", true},
	[LATITUDE] = {"latitude"},
	[LONGITUDE] = {"longitude"},
	[LOCATION] = {"location"},
	[DATUM] = {"datum"},
	[ZONE] = {"zone"},
	[DISPLAY_NAME] = {"display_name", .is_verbatim = true},
	[TELEPHONE] = {"telephone"},
	[LEAD] = {"lead"},
	[BEFORE] = {"before"},
	[AFTER] = {"after"},
	[DURATION] = {"duration"},
	[HOLD] = {"hold"},
	[NO_SHOW] = {"no_show"},
	{0},
};

static const struct setting own[] = {SETTING_IMPORT_DRY_RUN, {0}};

struct port_row {
	size_t row;
	struct perch_port port;
	struct perch_profile profile;
	bool has_location, has_zone;
	double location[2];
	struct zone zone;
	bool is_new, has_new_controller;
};

/* ---- cells ---- */

static void read_identity(
	struct sheet *sheet, struct port_row *rows, size_t index)
{
	const char *name = sheet->cells[NAME], *key = sheet->cells[CONTROLLER];
	struct perch_port *port = &rows[index].port;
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

	size_t twins[2] = {0};
	for (size_t i = index; i-- > 0;) {
		if (name[0] != '\0' && strcasecmp(rows[i].port.name, name) == 0)
			twins[NAME] = rows[i].row;
		if (has_key &&
			memcmp(&rows[i].port.controller, &port->controller,
				sizeof(port->controller)) == 0)
			twins[CONTROLLER] = rows[i].row;
	}
	for (size_t i = NAME; i <= CONTROLLER; i++) {
		if (twins[i] != 0)
			sheet_mistake(sheet, i,
				N_("row %zu has the same value; each port "
				   "needs its own"),
				twins[i]);
	}
}

static void read_pads(struct sheet *sheet, struct perch_port *port)
{
	char list[SHEET_CELL_SIZE] = "";
	size_t size = 0;

	for (const char *at = sheet->cells[PADS]; *at != '\0'; at++) {
		if (strchr(" ,;", *at) == NULL)
			list[size++] = *at;
		else if (size > 0 && list[size - 1] != ',')
			list[size++] = ',';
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
			N_("expected 1 to 16 different pads, like A/north "
			   "B/north C"));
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

/* Nobody reads a warning among a thousand rows, so a wrong sign is a mistake.
 */
static void read_zone(struct import *import, struct port_row *row)
{
	struct sheet *sheet = &import->sheet;

	if (sheet->cells[ZONE][0] == '\0')
		return;
	/* A file of a stranger must not name a path of this machine. */
	row->has_zone = strchr("/:", sheet->cells[ZONE][0]) == NULL &&
			strstr(sheet->cells[ZONE], "..") == NULL &&
			zone_read(&row->zone, sheet->cells[ZONE]);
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
			location_misfit_text(import->wallet, row->location[1],
				row->zone.offset));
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
	if (number[0] != '\0' && !profile_parse_telephone(number, out))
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

/* ---- the ledger ---- */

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
	if (profile->display_name[0] != '\0' || profile->telephone[0] != '\0')
		CHECK(perch_tx_describe_port(tx, name, profile->display_name,
			      profile->telephone) == PERCH_OK);
}

/* Warn that a cell differs from the ledger. An empty cell states nothing. */
static void warn_of_cell(const struct import *import, size_t column,
	const char *registered, const char *command)
{
	char text[PADS_TEXT_SIZE + 300];

	if (import->sheet.cells[column][0] == '\0')
		return;
	snprintf(text, sizeof(text),
		wallet_localize(import->wallet,
			"%s: the registered port has \"%s\", and stays; "
			"correct "
			"the cell, or change the port with `%s`"),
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

static void compare_pads(const struct import *import,
	const struct perch_port *listed, const struct perch_port *port)
{
	bool is_same = listed->pads_count == port->pads_count;
	char list[PADS_TEXT_SIZE] = "";
	size_t used = 0;

	for (size_t i = 0; i < port->pads_count; i++) {
		const struct perch_pad *pad = &port->pads[i];
		bool has_group = strcmp(group_of(pad), pad->name) != 0;

		is_same &= has_pad(listed, pad);
		used += (size_t)snprintf(list + used, sizeof(list) - used,
			"%s%s%s%s", i > 0 ? " " : "", pad->name,
			has_group ? "/" : "", has_group ? pad->group : "");
	}

	if (!is_same)
		warn_of_cell(import, PADS, list, "set-port");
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

static void compare_zone(struct import *import, const struct port_row *row)
{
	struct perch_event event;
	uint64_t request;
	char from[64], text[SHEET_CELL_SIZE + 600];

	if (!row->has_zone || !import_await(import,
				      perch_ask_policy(import->wallet->client,
					      row->port.name, &request),
				      &request, &event))
		return;

	const struct perch_policy *policy = &event.policy->policy;
	struct local_time clock = policy_local_time(policy);
	time_ms at = zone_first_difference(&row->zone, &clock, perch_now());
	if (at == INT64_MAX)
		return;

	snprintf(text, sizeof(text),
		wallet_localize(import->wallet,
			"zone: the registered clock differs from this zone at "
			"%s, and stays. If the cell and this machine's tzdata "
			"are up to date, run `set-local-time --port=%s "
			"--zone=%s`, and ask the operators to check their "
			"flights: bookings keep their time in UTC"),
		policy_format_time(from, policy, at), row->port.name,
		import->sheet.cells[ZONE]);
	import_warn(import, text);
}

static void compare_profile(struct import *import, const struct port_row *row)
{
	static const struct perch_profile none;
	const struct perch_profile *listed = &row->profile;

	if (listed->display_name[0] == '\0' && listed->telephone[0] == '\0')
		return;
	const struct perch_profiles *profiles =
		profiles_ask(import->wallet, row->port.name, 0);
	import_require(import, profiles != NULL);
	const struct perch_profile *found =
		profiles_find(profiles, row->port.name);
	if (found == NULL)
		found = &none;

	if (strcmp(listed->display_name, found->display_name) != 0)
		warn_of_cell(import, DISPLAY_NAME, found->display_name,
			"describe-port");
	if (strcmp(listed->telephone, found->telephone) != 0)
		warn_of_cell(
			import, TELEPHONE, found->telephone, "describe-port");
}

/* Return true, after printing it, if a port has the row's name. */
static bool report_existing(struct import *import, const struct port_row *row)
{
	const struct wallet *wallet = import->wallet;
	struct perch_event event;
	uint64_t request;

	if (!import_await(import,
		    perch_ports_after(
			    wallet->client, row->port.name, 0, &request),
		    &request, &event) ||
		event.ports->ports_count == 0 ||
		strcmp(event.ports->ports[0].name, row->port.name) != 0)
		return false;

	if (memcmp(&event.ports->ports[0].controller, &row->port.controller,
		    sizeof(row->port.controller)) != 0) {
		sheet_refuse(&import->sheet, NAME,
			N_("a port with another controller has this name; "
			   "choose another name, or give its present key"));
		return true;
	}
	import->existing++;
	import_print(import, "existing",
		wallet_localize(wallet, "already registered"));

	compare_pads(import, &row->port, &event.ports->ports[0]);
	compare_times(import, &row->port, &event.ports->ports[0]);
	compare_location(import, row, location_of_first(event.ports));
	/* These send queries, which end the life of `event`. */
	compare_zone(import, row);
	compare_profile(import, row);
	return true;
}

static void print_port(const struct import *import, const struct port_row *row)
{
	char place[64], offset[16], text[SHEET_CELL_SIZE + 300];

	snprintf(place, sizeof(place), "%.6f,%.6f", row->location[0],
		row->location[1]);
	snprintf(text, sizeof(text), "%s  %s  UTC%s  %s  %s", row->port.name,
		row->has_location
			? place
			: wallet_localize(import->wallet, "no location"),
		row->has_zone ? policy_format_offset(offset, row->zone.offset)
			      : "",
		import->sheet.cells[PADS], row->profile.display_name);
	import_print(import, "planned", text);
}

static bool is_reason(const struct result *result, enum refusal code)
{
	return strcmp(result->reason, perch_refusal_name(code)) == 0;
}

static void try_port(struct import *import, struct port_row *row)
{
	struct sheet *sheet = &import->sheet;
	struct perch_event event;
	struct perch_tx tx;
	uint64_t request;

	row->has_new_controller =
		!import_await(import,
			perch_ask_party(import->wallet->client,
				&row->port.controller, &request),
			&request, &event) ||
		!event.party->has_party;
	write_port(&tx, row);

	struct result result = import_simulate(import, &tx);
	row->is_new = result.exit_code == EXIT_GRANTED ||
		      is_reason(&result, REFUSAL_APPROVALS) ||
		      is_reason(&result, REFUSAL_PROPOSALS);
	import->planned += row->is_new;
	if (row->is_new)
		print_port(import, row);
	else if (is_reason(&result, REFUSAL_EXISTS) ||
		 is_reason(&result, REFUSAL_NOT_CONTROLLER) ||
		 is_reason(&result, REFUSAL_KEY_RETIRED))
		sheet_mistake(sheet, CONTROLLER,
			N_("another port or party has used this key; give the "
			   "port a new key"));
	else
		sheet_mistake(sheet,
			is_reason(&result, REFUSAL_NAME_TAKEN)
				? NAME
				: SHEET_NO_COLUMN,
			"%s", result.text);
}

static size_t read_rows(struct import *import, struct port_row *rows)
{
	struct sheet *sheet = &import->sheet;
	size_t count = 0;

	sheet_open(sheet, import->bytes, columns, ROWS_MAX);
	for (; sheet_next(sheet); count++) {
		struct port_row *row = &rows[count];

		row->row = sheet->row;
		read_identity(sheet, rows, count);
		read_pads(sheet, &row->port);
		read_location(sheet, row);
		check_datum(sheet);
		read_zone(import, row);
		read_profile(sheet, &row->profile);
		read_times(sheet, &row->port);
		if (!sheet->is_row_wrong && !report_existing(import, row))
			try_port(import, row);
	}
	return count;
}

/* A row that waits for more keys of the authority does not stop the others. */
static int register_rows(
	struct import *import, const struct port_row *rows, size_t count)
{
	int code = EXIT_GRANTED;

	for (size_t i = 0; i < count; i++) {
		struct perch_tx tx;

		if (!rows[i].is_new)
			continue;
		import->sheet.row = rows[i].row;
		write_port(&tx, &rows[i]);

		struct result result = wallet_send(import->wallet, &tx);
		if (is_reason(&result, REFUSAL_APPROVALS)) {
			import_print(import, "proposed", result.text);
			code = EXIT_REFUSED;
		} else if (import_report(import, &result) != EXIT_GRANTED) {
			return result.exit_code;
		}
	}
	return code;
}

static int run_command(struct wallet *wallet)
{
	static struct import import;
	int code = EXIT_GRANTED;

	import_open(&import, wallet, FILE_BYTES_MAX);
	struct port_row *rows = memory_new(ROWS_MAX * sizeof(*rows));
	size_t count = read_rows(&import, rows);

	if (import.sheet.mistakes == 0 && !wallet->is_dry_run)
		code = register_rows(&import, rows, count);
	memory_free(rows, ROWS_MAX * sizeof(*rows));
	return import_close(&import, code);
}

const struct command command_import_ports = {
	.name = "import-ports",
	.group = GROUP_AUTHORITY,
	.summary = "register the ports of a CSV file",
	.doc = "Register the ports of a CSV file, and their controllers. Its "
	       "headings are name, controller (a public key) and pads, and "
	       "optionally latitude, longitude, zone, display_name and "
	       "telephone. If a row has a mistake, nothing is registered. A "
	       "second run skips the ports that exist, and warns of each cell "
	       "that differs. The authority must sign "
	       "this. run/docs/reference/files.md has more columns, and the "
	       "forms of "
	       "coordinates.",
	.words = "FILE",
	.examples = "  perch-wallet import-ports ports.csv --dry-run --config "
		    "authority.conf",
	.settings = own,
	.run = run_command,
};
