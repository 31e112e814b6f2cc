/* airway/store/db.h -- the service's own SQLite database, for what the ledger
 * lacks.
 *
 * A statement takes its parameters (:name) from the members of a JSON object;
 * a missing member is NULL. Rows come back as JSON objects. A column whose name
 * ends with Flag becomes true or false, and one whose name contains Time
 * becomes a text of RFC 3339.
 *
 * No statement may scan a table: other companies wait meanwhile. The log names
 * one that takes many more steps than its rows need, and the tests fail then.
 *
 * A write survives the end of the process at once, and a power cut after
 * db_sync. So no reservation waits for this disk.
 */
#ifndef PERCH_AIRWAY_DB_H
#define PERCH_AIRWAY_DB_H

#include <sqlite3.h>

#include "airway/airway.h"

/* Open or create the database. `why`: PERCH_WHY_MAX bytes. */
bool db_open(struct airway *airway, const char *directory, char *why);
void db_close(void);
/* Run a statement. Return its rows as an array, or NULL after an error, which
 * is logged. */
cJSON *db_rows(const char *sql, const cJSON *values);
/* Return the first row; an empty object if there is none; NULL: an error. */
cJSON *db_row(const char *sql, const cJSON *values);
bool db_run(const char *sql, const cJSON *values);
/* Add an array, which is taken, as a parameter for json_each. */
void db_add_list(cJSON *values, const char *name, cJSON *list);
/* Like db_run, for a statement that reads many rows on purpose. */
bool db_sweep(const char *sql, const cJSON *values);
/* Undo the open transaction, if there is one. */
void db_roll_back(void);
/* Force all writes to the disk. */
bool db_sync(void);
/* Delete some old notes of reservations. Call this once a second. */
void db_purge(time_ms now);

/* Return a statement that the caller steps through itself, while other ones run
 * and blocks arrive. NULL: an error, which is logged. */
sqlite3_stmt *db_borrow(const char *sql, const cJSON *values);
void db_release(sqlite3_stmt **statement);
cJSON *db_read_row(sqlite3_stmt *statement);
/* Return the steps of SQLite's machine since the last such call. */
int db_take_steps(sqlite3_stmt *statement);
/* Log a statement that has taken too many steps for its rows. */
void db_check_steps(sqlite3_stmt *statement, int64_t steps, int64_t rows);

#endif
