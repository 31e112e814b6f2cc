/* store/database.h -- a sorted map on disk with atomic commits, in LevelDB.
 *
 * A node keeps its index in one, and an evaluator its archive. Changes are
 * gathered in memory until they are written; reads return only written data.
 * One thread writes, any thread may read.
 *
 * A failed read or write aborts the process. If a record is damaged, the next
 * database_open reports it.
 */
#ifndef PERCH_STORE_DATABASE_H
#define PERCH_STORE_DATABASE_H

#include "base/err.h"
#include "base/view.h"

/* The database itself uses the key "mformat", and all that begin with 'n'. */
enum { DATABASE_COMMIT = 'n' };

struct database;

/* One use of a database. The three texts `if_` end its messages. */
struct database_kind {
	const char *name;       /* its folder in the data directory */
	const char *format;     /* changes with the format of any record */
	const char *if_found;   /* the fix for damage that a read has found */
	const char *if_refused; /* the fix for a database that does not open */
	const char *if_dropped; /* the source of commits that were dropped */
	/* An open table costs 100 kB to 2 MB of resident memory. 0: 1,000. */
	int open_tables_max;
	/* Size of new tables, at least 1 MiB. LevelDB maps an open table, so
	 * a scan makes all of it resident. 0: 2 MiB. */
	size_t table_bytes;
	/* LevelDB keeps up to twice so many bytes of changes in memory. With
	 * more, it merges its tables less often. 0: 4 MiB. */
	size_t buffer_bytes;
	/* Each block of a table costs a system call to write, and a checksum at
	 * each read. 0: 1 KiB, for a database that is read often. */
	size_t block_bytes;
	/* Write new tables with Snappy. Each block says whether it is
	 * compressed, so this is no part of `format`. */
	bool is_compressed;
};

/* Open or create the database in `directory`, and lock it. `verify`: read every
 * record first. ERR_IN_USE: another process has it open; ERR_VERSION: it has
 * another format; ERR_DAMAGED; ERR_IO. `why` gets the cause and the fix. With
 * ERR_OK, `why` is empty, or a warning that the last commits were dropped. */
MUST_CHECK enum err database_open(struct database **out,
	const struct database_kind *kind, const char *directory, bool verify,
	char why[200]);
/* Close the database. Changes that were not written are lost. */
void database_close(struct database **database);
/* Remove a database that is not open. ERR_IN_USE, ERR_IO. */
MUST_CHECK enum err database_destroy(
	const struct database_kind *kind, const char *directory, char why[200]);
/* Let the next database_open return ERR_DAMAGED. Return false on an error. */
bool database_mark_damaged(const struct database *database);

void database_put(
	struct database *database, struct view key, struct view value);
void database_remove(struct database *database, struct view key);
/* Make the gathered changes durable, all at once. */
void database_commit(struct database *database);
/* Write the gathered changes without a sync. A power failure may undo them. */
void database_write(struct database *database);
/* Return the number of commits since the database was created. */
uint64_t database_commits(const struct database *database);

/* Return a copy of a record's value, which the caller frees, or NULL. */
void *database_get(struct database *database, struct view key, size_t *size);

/* A cursor reads the records that were written before it was opened, in the
 * order of their keys. `key` and `value` are valid until it moves. */
struct database_cursor {
	struct database *database;
	struct leveldb_iterator_t *iterator;
	struct view key, value;
};
struct database_cursor database_cursor_open(struct database *database);
void database_cursor_close(struct database_cursor *cursor);
/* Move to the first record whose key is not below `from`, or to the record
 * after the current one. Return false if there is none; then `key` is empty. */
bool database_cursor_seek(struct database_cursor *cursor, struct view from);
bool database_cursor_next(struct database_cursor *cursor);

#endif
