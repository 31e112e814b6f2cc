/* evaluator/archive.h -- the history of all reservations. */
#ifndef PERCH_EVALUATOR_ARCHIVE_H
#define PERCH_EVALUATOR_ARCHIVE_H

#include "gen/request.h"
#include "service/replay.h"
#include "store/disk.h"

enum { WHY_MAX = 300 };

struct archive;

/* Open the archive in this directory, and lock it against other processes.
 * ERR_IN_USE, ERR_VERSION, ERR_DAMAGED, ERR_IO: `why`, of WHY_MAX bytes, has
 * the cause. */
MUST_CHECK enum err archive_open(
	struct archive **out, const char *directory, char *why);
void archive_close(struct archive **archive);
/* Let the next archive_open keep this archive under another name, and make a
 * new one. Return false on an error. */
#define ARCHIVE_KEPT "The damaged archive is kept as damaged-N"
bool archive_mark_damaged(const struct archive *archive);
/* The fix for an archive whose blocks the nodes have lost. */
#define ARCHIVE_RESTART                                                        \
	"stop this evaluator, rename its data directory to preserve the only " \
	"record of the lost blocks, and start the evaluator again"
/* Return the height of the newest archived block. */
uint64_t archive_height(const struct archive *archive);
/* Let the archive reach a greater height, and take `count` sequence numbers for
 * the changes up to there. Return the first of them. */
uint64_t archive_advance(
	struct archive *archive, uint64_t height, uint64_t count);
/* Add a change of a reservation in this block to the history. */
void archive_put_transition(struct archive *archive, uint64_t sequence,
	const struct header *header, const struct transition *transition);
/* True if the history has no entry with a higher number. */
bool archive_is_newest(const struct archive *archive, uint64_t sequence);
/* Remove an entry of the history that has no `left_port`, such as a gap's mark.
 * Return false if there is none. */
bool archive_remove_transition(struct archive *archive, uint64_t sequence);
/* True if so many changes wait that a commit should not wait for more. They
 * take memory. */
enum { ARCHIVE_DUE_BYTES = 8 << 20 };
bool archive_is_due(const struct archive *archive);
/* Write all changes to disk before returning, all at once. */
void archive_commit(struct archive *archive);
/* The same in the background. Either waits for a commit that has begun. */
void archive_begin_commit(struct archive *archive);
bool archive_is_committing(const struct archive *archive);
void archive_wait(struct archive *archive);
/* Return the directory of the snapshots (stored.h). */
const struct disk *archive_snapshots(const struct archive *archive);
/* Find history entries after a sequence number, oldest first. `prefix` selects
 * a reservation, a wallet or a port. Entries that are not durable yet are
 * included, so this never waits for the disk. Entries in `out` are valid until
 * the next write. */
size_t archive_find(const struct archive *archive, struct view prefix,
	uint64_t after, struct history_entry *out, size_t out_max, bool *more);
/* The same for several prefixes, whose lists have no entry in common. */
enum { ARCHIVE_MERGED_MAX = 128 };
size_t archive_find_merged(const struct archive *archive,
	const struct view *prefixes, size_t prefix_count, uint64_t after,
	struct history_entry *out, size_t out_max, bool *more);
/* Make a prefix for archive_find. kind is 'r' for a reservation, 'w' for a
 * wallet, 'p' for a port, or 'l' for the diversions that have left a port. */
enum { ARCHIVE_PREFIX_MAX = 33 };
#define ARCHIVE_ALL view_text("e") /* the prefix of all entries */
struct view archive_prefix(
	uint8_t out[ARCHIVE_PREFIX_MAX], char kind, struct view name);
/* Read and write single entries. A key begins with a letter for its kind, other
 * than the database's own. A result is empty if there is none, and valid until
 * the next write. archive_next_key returns the first key that is not below
 * `from`; its next call ends that key, too. */
struct view archive_get(const struct archive *archive, struct view key);
struct view archive_next_key(const struct archive *archive, struct view from);
void archive_put(struct archive *archive, struct view key, struct view value);
void archive_remove(struct archive *archive, struct view key);
/* True if an entry was written since the last commit. This reads no disk. */
bool archive_is_changed(const struct archive *archive, struct view key);
/* Free the memory of all that was read. Like a write, this ends all results. */
void archive_release(const struct archive *archive);

#endif
