/* airway/store/db.c -- the service's own database: its tables, and its
 * statements. */
#include "db.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/format.h"
#include "service/log.h"
#include "tables.h"

enum { STATEMENTS_MAX = 64, BUSY_MS = 2000, SCHEMA_VERSION = 3 };
/* Steps of SQLite's machine that a statement may take, and more for each row
 * that it returns or changes. 50,000 take about a millisecond. */
enum { STEPS_MAX = 50000, ROW_STEPS_MAX = 400 };
#define KEPT_MS (INT64_C(90) * 24 * 60 * 60 * 1000)

/* A note has the route that came with a reservation. The ledger's state forgets
 * a reservation when it ends: then the note gets the columns of live(), from
 * `state` on. `lost`: its company has neither ended it nor sent a DELETE since.
 * An attempt is a transaction whose outcome is not known yet. groups.c keeps
 * `members` and `hidden`, fleet.c `loans`, aircraft.c `claims`, quotes.c
 * `quotes`, and describe.c `closures`. Triggers keep `counts` and `claimed`, so
 * that no statement has to count all reservations, or a company's claims. */
static const char schema[] =
	"PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
	"PRAGMA temp_store = MEMORY;"
	"PRAGMA recursive_triggers = ON;" /* REPLACE fires those of DELETE */
	"BEGIN IMMEDIATE;"
	"CREATE TABLE IF NOT EXISTS notes (id TEXT PRIMARY KEY, company TEXT,"
	" grouped TEXT, route TEXT, created, changed, lost,"
	" state, pad TEXT, start, stop, aircraft, serial, usage)"
	" WITHOUT ROWID;"
	"CREATE INDEX IF NOT EXISTS of_group_company ON notes"
	" (grouped, company, lost);"
	"CREATE INDEX IF NOT EXISTS ended_of_group ON notes (grouped)"
	" WHERE state != 9;"
	"CREATE INDEX IF NOT EXISTS by_route ON notes (route)"
	" WHERE route IS NOT NULL;"
	"CREATE INDEX IF NOT EXISTS ended_at_pad ON notes (pad, stop)"
	" WHERE state != 9;"
	"CREATE INDEX IF NOT EXISTS ended_of_aircraft ON notes (aircraft, stop)"
	" WHERE state != 9;"
	"CREATE INDEX IF NOT EXISTS ended_of_company ON notes (company, stop)"
	" WHERE state != 9;"
	"CREATE INDEX IF NOT EXISTS ended_in_order ON notes (start, pad)"
	" WHERE state != 9;"
	"CREATE INDEX IF NOT EXISTS ended_by_stop ON notes (stop)"
	" WHERE state != 9;"
	"CREATE INDEX IF NOT EXISTS ended_by_age ON notes (company, changed)"
	" WHERE state IS NOT NULL;"
	"CREATE INDEX IF NOT EXISTS open_by_age ON notes (changed)"
	" WHERE state IS NULL;"
	"CREATE TABLE IF NOT EXISTS attempts (grouped TEXT, company TEXT,"
	" tx TEXT, until, PRIMARY KEY (grouped, company, tx)) WITHOUT ROWID;"
	"CREATE TEMP TABLE members (grouped TEXT, company TEXT, id TEXT,"
	" PRIMARY KEY (grouped, company, id)) WITHOUT ROWID;"
	"CREATE TEMP TABLE hidden (id TEXT PRIMARY KEY) WITHOUT ROWID;"
	"CREATE TEMP TABLE counts AS SELECT count(*) AS ended, 0 AS hidden"
	" FROM notes WHERE state != 9;"
	"CREATE TEMP TRIGGER note_added AFTER INSERT ON notes"
	" WHEN new.state != 9 BEGIN UPDATE counts SET ended = ended + 1; END;"
	"CREATE TEMP TRIGGER note_deleted AFTER DELETE ON notes"
	" WHEN old.state != 9 BEGIN UPDATE counts SET ended = ended - 1; END;"
	"CREATE TEMP TRIGGER note_changed AFTER UPDATE OF state ON notes"
	" BEGIN UPDATE counts SET ended = ended + coalesce(new.state != 9, 0)"
	" - coalesce(old.state != 9, 0); END;"
	"CREATE TEMP TRIGGER half_hidden AFTER INSERT ON hidden"
	" BEGIN UPDATE counts SET hidden = hidden + 1; END;"
	"CREATE TEMP TRIGGER half_shown AFTER DELETE ON hidden"
	" BEGIN UPDATE counts SET hidden = hidden - 1; END;"
	"CREATE TEMP TABLE loans (serial TEXT PRIMARY KEY, company TEXT)"
	" WITHOUT ROWID;"
	"CREATE INDEX temp.of_hirer ON loans (company);"
	"CREATE TABLE IF NOT EXISTS ports (dronePortId TEXT PRIMARY KEY,"
	" dronePortName, address, manufacturer, serialNumber,"
	" portType, visDronePortCompanyId, storedAircraftId, lat, lon, alt,"
	" supportDroneType, activeStatus, publicFlag, operatorId, updateTime,"
	" imageData);"
	"CREATE TABLE IF NOT EXISTS closures (port TEXT, number, start, stop,"
	" PRIMARY KEY (port, number)) WITHOUT ROWID;"
	"CREATE INDEX IF NOT EXISTS by_end ON closures (stop);"
	"CREATE TABLE IF NOT EXISTS claims (id TEXT PRIMARY KEY, company TEXT,"
	" grouped TEXT, aircraft TEXT, serial TEXT, start, stop) WITHOUT ROWID;"
	"CREATE INDEX IF NOT EXISTS of_aircraft ON claims (serial, company, "
	"stop);"
	"CREATE INDEX IF NOT EXISTS of_company ON claims (company, stop);"
	"CREATE INDEX IF NOT EXISTS of_group ON claims (grouped, company);"
	"CREATE TEMP TABLE claimed (company TEXT PRIMARY KEY, count);"
	"INSERT INTO claimed SELECT company, count(*) FROM claims"
	" GROUP BY company;"
	"CREATE TEMP TRIGGER claim_added AFTER INSERT ON claims"
	" BEGIN INSERT INTO claimed VALUES (new.company, 1)"
	" ON CONFLICT DO UPDATE SET count = count + 1; END;"
	"CREATE TEMP TRIGGER claim_deleted AFTER DELETE ON claims"
	" BEGIN UPDATE claimed SET count = count - 1"
	" WHERE company = old.company; END;"
	"CREATE TABLE IF NOT EXISTS quotes (company TEXT, number, port TEXT,"
	" pad TEXT, start, stop, price, hourly, notice,"
	" PRIMARY KEY (company, number)) WITHOUT ROWID;"
	"CREATE UNIQUE INDEX IF NOT EXISTS by_start ON quotes"
	" (company, port, pad, start, stop);"
	"CREATE INDEX IF NOT EXISTS by_stop ON quotes"
	" (company, port, pad, stop, start);"
	"PRAGMA user_version = 3; COMMIT";

static sqlite3 *db;
static sqlite3_stmt *statements[STATEMENTS_MAX]; /* the last ones used */
static size_t next_statement;
static sqlite3_int64 synced_changes;
static bool is_sweeping;

static sqlite3_stmt *keep(sqlite3_stmt *statement)
{
	next_statement = (next_statement + 1) % STATEMENTS_MAX;
	sqlite3_finalize(statements[next_statement]);
	return statements[next_statement] = statement;
}

static sqlite3_stmt *prepare(const char *sql)
{
	sqlite3_stmt *statement;
	for (size_t i = 0; i < STATEMENTS_MAX; i++) {
		if (statements[i] != NULL &&
			strcmp(sqlite3_sql(statements[i]), sql) == 0)
			return statements[i];
	}
	if (sqlite3_prepare_v2(db, sql, -1, &statement, NULL) != SQLITE_OK)
		return NULL;
	return keep(statement);
}

static void bind_value(sqlite3_stmt *statement, int index, const cJSON *value)
{
	double number = cJSON_GetNumberValue(value);
	if (cJSON_IsString(value))
		sqlite3_bind_text(statement, index, value->valuestring, -1,
			SQLITE_TRANSIENT);
	else if (cJSON_IsBool(value))
		sqlite3_bind_int(statement, index, cJSON_IsTrue(value));
	else if (cJSON_IsNumber(value) && number == (double)(int64_t)number)
		sqlite3_bind_int64(statement, index, (int64_t)number);
	else if (cJSON_IsNumber(value))
		sqlite3_bind_double(statement, index, number);
}

static cJSON *read_column(sqlite3_stmt *statement, int index, const char *name)
{
	char time[TIME_SIZE];
	int type = sqlite3_column_type(statement, index);
	if (type == SQLITE_NULL)
		return cJSON_CreateNull();
	if (type == SQLITE_TEXT)
		return cJSON_CreateString(
			(const char *)sqlite3_column_text(statement, index));
	if (strstr(name, "Flag") != NULL)
		return cJSON_CreateBool(sqlite3_column_int(statement, index));
	if (strstr(name, "Time") != NULL)
		return cJSON_CreateString(rfc3339_write(
			time, sqlite3_column_int64(statement, index)));
	return cJSON_CreateNumber(sqlite3_column_double(statement, index));
}

cJSON *db_read_row(sqlite3_stmt *statement)
{
	cJSON *row = cJSON_CreateObject();
	for (int i = 0; i < sqlite3_column_count(statement); i++) {
		const char *name = sqlite3_column_name(statement, i);
		cJSON_AddItemToObject(
			row, name, read_column(statement, i, name));
	}
	return row;
}

static void log_failure(const char *cause)
{
	log_error("database",
		"%s: %s; check whether the disk is full or damaged",
		sqlite3_db_filename(db, "main"), cause);
}

void db_check_steps(sqlite3_stmt *statement, int64_t steps, int64_t rows)
{
	if (steps > STEPS_MAX + ROW_STEPS_MAX * rows && !is_sweeping)
		log_warn("database",
			"a statement has taken %lld steps for %lld rows: "
			"%.200s",
			(long long)steps, (long long)rows,
			sqlite3_sql(statement));
}

static sqlite3_stmt *prepare_with(const char *sql, const cJSON *values)
{
	sqlite3_stmt *statement = prepare(sql);

	if (statement == NULL) {
		log_failure(sqlite3_errmsg(db));
		return NULL;
	}

	for (int i = sqlite3_bind_parameter_count(statement); i > 0; i--) {
		const char *name = sqlite3_bind_parameter_name(statement, i);
		bind_value(statement, i, field_of(values, name + 1));
	}
	return statement;
}

sqlite3_stmt *db_borrow(const char *sql, const cJSON *values)
{
	sqlite3_stmt *statement = prepare_with(sql, values);

	for (size_t i = 0; i < STATEMENTS_MAX; i++) {
		if (statements[i] == statement)
			statements[i] = NULL;
	}
	return statement;
}

void db_release(sqlite3_stmt **statement)
{
	if (*statement == NULL)
		return;

	sqlite3_reset(*statement);
	sqlite3_clear_bindings(*statement);
	keep(*statement);
	*statement = NULL;
}

int db_take_steps(sqlite3_stmt *statement)
{
	return sqlite3_stmt_status(statement, SQLITE_STMTSTATUS_VM_STEP, 1);
}

cJSON *db_rows(const char *sql, const cJSON *values)
{
	sqlite3_stmt *statement = prepare_with(sql, values);
	int code;

	if (statement == NULL)
		return NULL;

	int64_t changes = sqlite3_total_changes64(db);
	cJSON *rows = cJSON_CreateArray();
	while ((code = sqlite3_step(statement)) == SQLITE_ROW)
		cJSON_AddItemToArray(rows, db_read_row(statement));
	if (code != SQLITE_DONE) {
		log_failure(sqlite3_errmsg(db));
		cJSON_Delete(rows);
		rows = NULL;
	}

	sqlite3_reset(statement);
	db_check_steps(statement, db_take_steps(statement),
		cJSON_GetArraySize(rows) + sqlite3_total_changes64(db) -
			changes);
	sqlite3_clear_bindings(statement);
	return rows;
}

cJSON *db_row(const char *sql, const cJSON *values)
{
	cJSON *rows = db_rows(sql, values);
	if (rows == NULL)
		return NULL;
	cJSON *row = cJSON_DetachItemFromArray(rows, 0);
	cJSON_Delete(rows);
	return row != NULL ? row : cJSON_CreateObject();
}

bool db_run(const char *sql, const cJSON *values)
{
	cJSON *rows = db_rows(sql, values);
	bool has_run = rows != NULL;
	cJSON_Delete(rows);
	return has_run;
}

void db_add_list(cJSON *values, const char *name, cJSON *list)
{
	char *text = cJSON_PrintUnformatted(list);

	CHECK(text != NULL);
	cJSON_AddStringToObject(values, name, text);
	cJSON_free(text);
	cJSON_Delete(list);
}

bool db_sweep(const char *sql, const cJSON *values)
{
	is_sweeping = true;
	bool has_run = db_run(sql, values);
	is_sweeping = false;
	return has_run;
}

void db_roll_back(void)
{
	if (!sqlite3_get_autocommit(db))
		db_run("ROLLBACK", NULL);
}

/* Sync the write-ahead log itself. After a checkpoint, the next write would
 * have to wait for the disk. */
bool db_sync(void)
{
	sqlite3_file *log = NULL;
	if (synced_changes == sqlite3_total_changes64(db))
		return true;
	int code = sqlite3_file_control(
		db, "main", SQLITE_FCNTL_JOURNAL_POINTER, &log);
	if (code == SQLITE_OK && log != NULL && log->pMethods != NULL)
		code = log->pMethods->xSync(log, SQLITE_SYNC_NORMAL);
	if (code != SQLITE_OK) {
		log_failure(sqlite3_errstr(code));
		return false;
	}
	synced_changes = sqlite3_total_changes64(db);
	return true;
}

/* No company can fill the disk: it keeps the notes of its last 100,000 ended
 * reservations. The companies take turns, and each turn is short. */
void db_purge(time_ms now)
{
	static char company[OPERATOR_ID_MAX + 1];
	cJSON *values = cJSON_CreateObject();
	cJSON_AddNumberToObject(values, "before", (double)(now - KEPT_MS));
	cJSON_AddNumberToObject(values, "now", (double)now);
	cJSON_AddStringToObject(values, "company", company);

	db_sweep("DELETE FROM attempts WHERE until < :now", values);
	db_run("DELETE FROM notes WHERE id IN (SELECT id FROM notes AS n"
	       " WHERE state IS NULL AND changed < :before"
	       " AND NOT EXISTS (SELECT 1 FROM live(n.id)) LIMIT 1000)",
		values);
	db_sweep("DELETE FROM notes WHERE id IN (SELECT id FROM notes"
		 " WHERE company = :company AND state IS NOT NULL"
		 " AND changed <= max(:before, coalesce((SELECT changed"
		 " FROM notes WHERE company = :company AND state IS NOT NULL"
		 " ORDER BY changed DESC LIMIT 1 OFFSET 100000), 0))"
		 " LIMIT 1000)",
		values);

	if (sqlite3_changes(db) < 1000) {
		cJSON *row = db_row("SELECT coalesce(min(company), '') AS next"
				    " FROM notes WHERE company > :company"
				    " AND state IS NOT NULL",
			values);
		const char *next = field_text(row, "next");
		snprintf(company, sizeof(company), "%s",
			next == NULL ? "" : next);
		cJSON_Delete(row);
	}
	cJSON_Delete(values);
}

/* Return the version of the database's tables; 0: it is new, or unreadable. */
static int read_version(void)
{
	sqlite3_stmt *statement = prepare("PRAGMA user_version");
	int version = statement != NULL && sqlite3_step(statement) == SQLITE_ROW
			      ? sqlite3_column_int(statement, 0)
			      : 0;
	sqlite3_reset(statement);
	return version;
}

bool db_open(struct airway *airway, const char *directory, char *why)
{
	char path[PERCH_PATH_MAX];
	snprintf(path, sizeof(path), "%s/airway.sqlite", directory);

	if (mkdir(directory, 0700) != 0 && errno != EEXIST) {
		snprintf(why, PERCH_WHY_MAX,
			"%.150s: %s; create the directory, or specify another "
			"with --data",
			directory, strerror(errno));
		return false;
	}

	int code = sqlite3_open(path, &db);
	sqlite3_busy_timeout(db, BUSY_MS);
	int version = code == SQLITE_OK ? read_version() : 0;
	if (version != 0 && version != SCHEMA_VERSION) {
		snprintf(why, PERCH_WHY_MAX, "%.120s " FORMAT_REFUSAL, path);
		db_close();
		return false;
	}

	if (code == SQLITE_OK)
		code = sqlite3_exec(db, schema, NULL, NULL, NULL);
	if (code == SQLITE_OK)
		code = tables_add(db, airway);
	if (code != SQLITE_OK)
		snprintf(why, PERCH_WHY_MAX,
			"%.150s: %s; check the file's owner and the disk, or "
			"restore the file from a backup",
			path, sqlite3_errstr(code));
	return code == SQLITE_OK;
}

void db_close(void)
{
	for (size_t i = 0; i < STATEMENTS_MAX; i++)
		sqlite3_finalize(statements[i]);
	sqlite3_close(db);
}
