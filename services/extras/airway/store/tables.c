/* airway/store/tables.c -- the ledger's state as two virtual tables of SQLite.
 *
 * So one SQL statement joins, filters and sorts what the ledger has and what
 * only this service has, and no copy can be out of date.
 *
 * A block can arrive between two rows of a list (list.c). So a cursor keeps the
 * names that it needs to find its place again.
 */
#include "tables.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "airway/ledger/bans.h"
#include "airway/ledger/ledger.h"
#include "airway/ledger/names.h"
#include "airway/ledger/tags.h"
#include "list.h"

/* The columns, in the order of their CREATE TABLE below. */
enum { COLUMN_KEY, COLUMN_AFTER, COLUMN_BEFORE, COLUMN_PAD };
enum { LIVE_ID = COLUMN_PAD + 1, LIVE_START, LIVE_STOP, LIVE_STATE };
enum { LIVE_USAGE = LIVE_STATE + 1, LIVE_AIRCRAFT, LIVE_SERIAL, LIVE_COMPANY };
enum { LIVE_GROUP = LIVE_COMPANY + 1, LIVE_IS_HIDDEN };
enum { PADS_FROM = COLUMN_PAD + 1, PADS_UNTIL, PADS_LAT, PADS_LON, PADS_BAN };

#define FIRST_COLUMNS "key HIDDEN, after HIDDEN, before HIDDEN, pad TEXT,"

struct state_table {
	sqlite3_vtab base;
	const struct airway *airway;
	bool is_pads;
};

struct state_cursor {
	sqlite3_vtab_cursor base;
	const struct state_table *table;
	const struct state *state;
	size_t index, end; /* the ports [index, end) are left */
	int only_pad;      /* index of the pad that the key names, or -1 */
	uint64_t position; /* the next row in this port */
	uint64_t height;   /* the state's height at the present row */
	/* The key's dronePortId. Without one, the present port's name. */
	char place[PAD_ID_MAX + 1];
	struct id *ids; /* the key names these reservations; NULL: a pad */
	size_t id_count;
	time_ms after, before;
	struct record_port port;
	struct record_reservation reservation;
};

static int on_connect(sqlite3 *db, void *airway, int count,
	const char *const *arguments, sqlite3_vtab **out, char **error)
{
	struct state_table *table = calloc(1, sizeof(*table));
	(void)count;
	(void)error;
	CHECK(table != NULL);
	table->airway = airway;
	table->is_pads = strcmp(arguments[0], "pads") == 0;
	*out = &table->base;
	return sqlite3_declare_vtab(
		db, table->is_pads ? "CREATE TABLE pads (" FIRST_COLUMNS
				     " closed_from, closed_until, latitude,"
				     " longitude, ban)"
				   : "CREATE TABLE live (" FIRST_COLUMNS
				     " id TEXT, start, stop, state, usage,"
				     " aircraft, serial, company, grouped,"
				     " is_hidden)");
}

static int on_disconnect(sqlite3_vtab *table)
{
	free(table);
	return SQLITE_OK;
}

/* Accept only a plan that passes the table's arguments to on_filter. */
static int on_plan(sqlite3_vtab *table, sqlite3_index_info *plan)
{
	int code = SQLITE_CONSTRAINT;
	(void)table;

	for (int i = 0; i < plan->nConstraint; i++) {
		int column = plan->aConstraint[i].iColumn;
		if (plan->aConstraint[i].op != SQLITE_INDEX_CONSTRAINT_EQ ||
			column < COLUMN_KEY || column > COLUMN_BEFORE)
			continue;
		if (!plan->aConstraint[i].usable)
			return SQLITE_CONSTRAINT;

		plan->aConstraintUsage[i].argvIndex = column + 1;
		plan->aConstraintUsage[i].omit = 1;
		code = SQLITE_OK;
	}

	plan->estimatedCost = 10;
	return code;
}

static int on_open(sqlite3_vtab *table, sqlite3_vtab_cursor **out)
{
	struct state_cursor *cursor = calloc(1, sizeof(*cursor));
	CHECK(cursor != NULL);
	cursor->table = (struct state_table *)table;
	*out = &cursor->base;
	return SQLITE_OK;
}

static int on_close(sqlite3_vtab_cursor *cursor)
{
	free(((struct state_cursor *)cursor)->ids);
	free(cursor);
	return SQLITE_OK;
}

/* Return the name of the present row's pad. */
static struct view pad_of(const struct state_cursor *cursor)
{
	return cursor->table->is_pads
		       ? cursor->port.pads[cursor->position - 1].name
		       : cursor->reservation.pad;
}

static void read_port_of_reservation(struct state_cursor *cursor)
{
	state_port_find(
		cursor->state, cursor->reservation.port, &cursor->index);
	state_port_at(cursor->state, cursor->index, &cursor->port);
	cursor->end = cursor->index + 1;
}

static bool next_of_ids(struct state_cursor *cursor)
{
	while (cursor->position < cursor->id_count) {
		if (state_reservation(cursor->state,
			    &cursor->ids[cursor->position++],
			    &cursor->reservation)) {
			read_port_of_reservation(cursor);
			return true;
		}
	}
	return false;
}

static bool next_in_port(struct state_cursor *cursor)
{
	if (cursor->ids != NULL)
		return next_of_ids(cursor);

	if (cursor->position == 0)
		state_port_at(cursor->state, cursor->index, &cursor->port);
	if (cursor->position == 0 && cursor->only_pad < 0)
		convert_text(cursor->place, sizeof(cursor->place),
			cursor->port.name);
	if (cursor->table->is_pads)
		return cursor->position++ < cursor->port.pads_count;
	return state_group_next(cursor->state, cursor->index,
		       (size_t)cursor->only_pad, cursor->after,
		       &cursor->position, &cursor->reservation) &&
	       (time_ms)cursor->reservation.start < cursor->before;
}

static void find_pad(struct state_cursor *cursor)
{
	struct named_pad pad;

	cursor->index = cursor->end = 0;
	if (!pad_find(cursor->table->airway, cursor->place, &pad))
		return;
	cursor->index = pad.index;
	cursor->end = pad.index + 1;
	cursor->only_pad = (int)pad.pad;
}

/* A block may have moved the ports. False: the present one is gone. */
static bool find_place(struct state_cursor *cursor)
{
	if (cursor->only_pad >= 0)
		find_pad(cursor);
	else if (state_port_find(cursor->state, view_text(cursor->place),
			 &cursor->index))
		cursor->end = state_port_count(cursor->state);
	else
		return false;

	if (cursor->index < cursor->end)
		state_port_at(cursor->state, cursor->index, &cursor->port);
	return true;
}

static int on_next(sqlite3_vtab_cursor *base)
{
	struct state_cursor *cursor = (struct state_cursor *)base;

	cursor->state = ledger_state(cursor->table->airway);
	if (cursor->height != state_height(cursor->state) &&
		cursor->ids == NULL && !find_place(cursor))
		return SQLITE_ABORT;
	cursor->height = state_height(cursor->state);

	while (cursor->index < cursor->end) {
		if (!next_in_port(cursor)) {
			cursor->index++;
			cursor->position = 0;
		} else if (cursor->only_pad < 0 ||
			   view_equal(pad_of(cursor),
				   cursor->port.pads[cursor->only_pad].name)) {
			break;
		}
	}
	return SQLITE_OK;
}

static void add_id(struct state_cursor *cursor, const struct id *id)
{
	size_t count = cursor->id_count++;

	if ((count & (count - 1)) == 0) /* the room doubles */
		cursor->ids =
			realloc(cursor->ids, (2 * count + 1) * sizeof(*id));
	CHECK(cursor->ids != NULL);
	cursor->ids[count] = *id;
	cursor->end = 1;
}

/* A block can break the state's chain of an aircraft's reservations. */
static void add_ids_of_aircraft(struct state_cursor *cursor, const char *uuid)
{
	char serial[PERCH_NAME_MAX + 1];
	uint64_t position = 0;

	aircraft_serial(serial, cursor->table->airway, uuid);
	while (serial[0] != '\0' &&
		state_aircraft_booking_next(cursor->state, view_text(serial),
			&position, &cursor->reservation))
		add_id(cursor, &cursor->reservation.id);
}

/* The first live rows of the list of all reservations, in its order. */
struct first_rows {
	size_t count, wanted;
	struct row_key {
		time_ms start;
		char pad[PAD_ID_MAX + 1];
		struct id id;
	} rows[PAGE_ROWS_MAX + 1];
};

static int compare_keys(const struct row_key *a, const struct row_key *b)
{
	if (a->start != b->start)
		return a->start < b->start ? -1 : 1;

	int order = strcmp(a->pad, b->pad);
	return order != 0 ? order : memcmp(&a->id, &b->id, sizeof(a->id));
}

/* Insert the row that shows this reservation, unless it is there already. */
static void offer_row(struct first_rows *first, const struct airway *airway,
	const struct record_reservation *record)
{
	const struct state *state = ledger_state(airway);
	struct record_reservation shown = *record;

	if (is_hidden(state, record))
		CHECK(half_find(state, record, &shown));
	if (shown.state == RESERVATION_WAITLISTED)
		return;

	struct row_key key = {
		booking_window(state, &shown).from, .id = shown.id};
	pad_name_of(key.pad, airway, &shown);

	size_t at = first->count;
	while (at > 0 && compare_keys(&key, &first->rows[at - 1]) < 0)
		at--;
	if (at > 0 && compare_keys(&key, &first->rows[at - 1]) == 0)
		return;
	memmove(&first->rows[at + 1], &first->rows[at],
		(first->count - at) * sizeof(key));
	first->rows[at] = key;
	first->count += first->count < first->wanted;
}

/* Offer a port's first reservations, while they can be among the first rows. */
static void offer_port(struct first_rows *first, const struct airway *airway,
	size_t port, size_t count_max)
{
	struct record_reservation record;
	uint64_t position = 0;

	while (count_max-- > 0 &&
		state_timetable_next(
			ledger_state(airway), port, 0, &position, &record) &&
		(first->count < first->wanted ||
			(time_ms)record.start <=
				first->rows[first->count - 1].start))
		offer_row(first, airway, &record);
}

/* Take one reservation of each port first. After that, few ports have another
 * one that starts early enough. */
static void add_first_ids(struct state_cursor *cursor, size_t wanted)
{
	const struct airway *airway = cursor->table->airway;
	struct first_rows first = {.wanted = wanted};

	CHECK(wanted >= 1 && wanted <= PAGE_ROWS_MAX);
	for (size_t i = 0; i < state_port_count(cursor->state); i++)
		offer_port(&first, airway, i, 1);
	for (size_t i = 0; i < state_port_count(cursor->state); i++)
		offer_port(&first, airway, i, SIZE_MAX);

	for (size_t i = 0; i < first.count; i++)
		add_id(cursor, &first.rows[i].id);
}

static int on_filter(sqlite3_vtab_cursor *base, int plan, const char *name,
	int count, sqlite3_value **arguments)
{
	struct state_cursor *cursor = (struct state_cursor *)base;
	const struct state *state = ledger_state(cursor->table->airway);
	const char *key = (const char *)sqlite3_value_text(arguments[0]);
	bool is_live = !cursor->table->is_pads;
	struct id id;

	(void)plan;
	(void)name;

	cursor->after = count == 3 ? sqlite3_value_int64(arguments[1]) : 0;
	cursor->before =
		count == 3 ? sqlite3_value_int64(arguments[2]) : FOR_EVER;
	cursor->state = state;
	cursor->index = cursor->end = cursor->position = 0;
	cursor->only_pad = -1;
	cursor->height = state_height(state);
	free(cursor->ids);
	cursor->ids = NULL;
	cursor->id_count = 0;

	if (key == NULL) {
		cursor->end = is_live ? 0 : state_port_count(state);
	} else if (is_live && uuid_read(&id, key) &&
		   state_reservation(state, &id, &cursor->reservation)) {
		add_id(cursor, &id);
	} else if (is_live &&
		   strncmp(key, AIRCRAFT_KEY, strlen(AIRCRAFT_KEY)) == 0) {
		add_ids_of_aircraft(cursor, key + strlen(AIRCRAFT_KEY));
	} else if (is_live && count == 1 &&
		   strncmp(key, FIRST_KEY, strlen(FIRST_KEY)) == 0) {
		add_first_ids(
			cursor, strtoul(key + strlen(FIRST_KEY), NULL, 10));
	} else if (strlen(key) <= PAD_ID_MAX) {
		memcpy(cursor->place, key, strlen(key) + 1);
		find_pad(cursor);
	}
	return on_next(base);
}

static int on_end(sqlite3_vtab_cursor *base)
{
	const struct state_cursor *cursor = (struct state_cursor *)base;
	return cursor->index >= cursor->end;
}

static void put_text(sqlite3_context *out, const char *text)
{
	sqlite3_result_text(out, text, -1, SQLITE_TRANSIENT);
}

static void put_live(
	sqlite3_context *out, const struct state_cursor *cursor, int column)
{
	const struct record_reservation *live = &cursor->reservation;
	const struct airway *airway = cursor->table->airway;
	const struct company *company;
	char text[UUID_SIZE];

	if (column == LIVE_ID) {
		put_text(out, uuid_write(text, &live->id));
	} else if (column == LIVE_START || column == LIVE_STOP) {
		struct period window = booking_window(cursor->state, live);
		sqlite3_result_int64(
			out, column == LIVE_START ? window.from : window.until);
	} else if (column == LIVE_STATE) {
		sqlite3_result_int(out, (int)live->state);
	} else if (column == LIVE_USAGE) {
		sqlite3_result_int(out, usage_of(live->movement));
	} else if (column == LIVE_AIRCRAFT) {
		put_text(out, aircraft_uuid(text, airway, live->aircraft));
	} else if (column == LIVE_SERIAL) {
		convert_text(text, sizeof(text), live->aircraft);
		put_text(out, text);
	} else if (column == LIVE_COMPANY) {
		company = company_of(airway, &live->operator_key);
		put_text(out, company == NULL ? NULL : company->id);
	} else if (column == LIVE_GROUP) {
		put_text(out, group_name(text, live));
	} else if (column == LIVE_IS_HIDDEN) {
		sqlite3_result_int(out, is_hidden(cursor->state, live));
	}
}

/* The API has room for one closure: the present one, or else the next. */
static struct perch_closure next_closure(const struct record_pad *record)
{
	struct perch_pad pad = {0};

	record_pad_export(&pad, record);
	const struct perch_closure *closure =
		perch_pad_closure(&pad, clock_wall(), FOR_EVER);
	if (!pad.open)
		return (struct perch_closure){.until = FOR_EVER};
	return closure != NULL ? *closure : (struct perch_closure){0};
}

static void put_pad(
	sqlite3_context *out, const struct state_cursor *cursor, int column)
{
	const struct record_pad *pad = &cursor->port.pads[cursor->position - 1];
	struct record_location record;
	struct perch_location location;

	if (column == PADS_FROM) {
		sqlite3_result_int64(out, next_closure(pad).from);
	} else if (column == PADS_UNTIL) {
		sqlite3_result_int64(out, next_closure(pad).until);
	} else if (column == PADS_BAN) {
		sqlite3_result_int(
			out, (int)ban_of(cursor->state, cursor->index,
				     cursor->position - 1));
	} else if (state_location_at(cursor->state, cursor->index, &record)) {
		record_location_export(&location, &record);
		sqlite3_result_double(out, column == PADS_LAT
						   ? location.latitude
						   : location.longitude);
	}
}

static int on_column(
	sqlite3_vtab_cursor *base, sqlite3_context *out, int column)
{
	const struct state_cursor *cursor = (struct state_cursor *)base;
	char name[PAD_ID_MAX + 1];

	/* The row points into the state that it was read from. */
	if (cursor->height != state_height(ledger_state(cursor->table->airway)))
		return SQLITE_ABORT;

	if (column == COLUMN_PAD)
		put_text(out, pad_name(name, cursor->table->airway,
				      &cursor->port, pad_of(cursor)));
	else if (cursor->table->is_pads)
		put_pad(out, cursor, column);
	else
		put_live(out, cursor, column);
	return SQLITE_OK;
}

static int on_row_id(sqlite3_vtab_cursor *base, sqlite3_int64 *out)
{
	const struct state_cursor *cursor = (struct state_cursor *)base;
	*out = (sqlite3_int64)(cursor->position << 16 ^ cursor->index);
	return SQLITE_OK;
}

int tables_add(sqlite3 *db, struct airway *airway)
{
	static const sqlite3_module module = {
		.xConnect = on_connect,
		.xDisconnect = on_disconnect,
		.xBestIndex = on_plan,
		.xOpen = on_open,
		.xClose = on_close,
		.xFilter = on_filter,
		.xNext = on_next,
		.xEof = on_end,
		.xColumn = on_column,
		.xRowid = on_row_id,
	};

	int code = sqlite3_create_module(db, "live", &module, airway);
	return code != SQLITE_OK
		       ? code
		       : sqlite3_create_module(db, "pads", &module, airway);
}
