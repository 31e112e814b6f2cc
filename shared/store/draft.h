/* store/draft.h -- a database together with changes that are not committed.
 *
 * Reads see the changes at once, and the disk gets them only with draft_commit.
 * So a reader never causes a write, and a crash never leaves a part of them.
 * Only one thread may use a draft.
 */
#ifndef PERCH_STORE_DRAFT_H
#define PERCH_STORE_DRAFT_H

#include "store/database.h"

enum { DRAFT_KEY_MAX = 128 };

struct draft;

/* The draft borrows the database until draft_free, which drops its changes. */
struct draft *draft_new(struct database *database);
void draft_free(struct draft **draft);

/* A key has 1 to DRAFT_KEY_MAX bytes, and a value has one byte or more. */
void draft_put(struct draft *draft, struct view key, struct view value);
void draft_remove(struct draft *draft, struct view key);
/* Return the bytes of all changes since the last commit, also of those that
 * were replaced. */
size_t draft_bytes(const struct draft *draft);
/* Make all changes durable at once. This includes draft_release. */
void draft_commit(struct draft *draft);
/* The same in a thread of its own, after draft_wait. Reads and changes go on
 * meanwhile. */
void draft_begin_commit(struct draft *draft);
bool draft_is_committing(const struct draft *draft);
/* Wait until that commit is durable. This includes draft_release. */
void draft_wait(struct draft *draft);

/* Return a record's value, which is empty if there is none. It is valid until
 * the next change of this record, or draft_release. */
struct view draft_get(struct draft *draft, struct view key);
/* True if a record was changed since the last commit began. */
bool draft_is_changed(struct draft *draft, struct view key);
/* Return the first key that is not below `from`, or an empty one. It is valid
 * until the next call of this function, or draft_release. */
struct view draft_next_key(struct draft *draft, struct view from);
/* Free the memory of the records that were read. */
void draft_release(struct draft *draft);

#endif
