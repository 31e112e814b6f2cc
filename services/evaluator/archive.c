/* evaluator/archive.c -- keeps every reservation's history for ever.
 *
 * An entry is one change of a reservation's state. It is stored once under its
 * number, and listed under its reservation, its operator and its port. A
 * diversion is also listed under the port that it leaves. Queries read a draft
 * of the database, because it has the newest entries. The draft is committed
 * with the height of the last block, so a crash never leaves half a block.
 */
#include "archive.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/format.h"
#include "base/integers.h"
#include "service/log.h"
#include "disk/directory.h"
#include "store/draft.h"
#include "store/snapshot_file.h"

enum {
	DAMAGED_MAX = 99, /* number of damaged archives that are kept */
	KEY_BYTES_MAX = ARCHIVE_PREFIX_MAX + 8,
	LISTS = 3, /* an entry is in so many lists */
};

static const struct database_kind database_kind = {
	.name = "archive",
	.format = "perch-archive 8",
	.if_found = "the next start rebuilds the archive from the nodes' "
		    "blocks. " ARCHIVE_KEPT,
	.if_refused = "it is rebuilt from the blocks",
	.if_dropped = "their blocks are executed again",
	.open_tables_max = 200,
	.buffer_bytes = 32 << 20,
	.block_bytes = 8 << 10,
	.is_compressed = true,
};

struct archive {
	struct directory directory;
	struct database *database;
	struct draft *draft;
	struct disk snapshots;
	uint64_t sequence; /* number of the newest entry */
	uint64_t highest;  /* no entry with a higher number was written */
	uint64_t height;   /* height of the last archived block */
};

struct view archive_prefix(
	uint8_t out[ARCHIVE_PREFIX_MAX], char kind, struct view name)
{
	CHECK(name.size < ARCHIVE_PREFIX_MAX);
	memset(out, 0, ARCHIVE_PREFIX_MAX);
	out[0] = (uint8_t)kind;
	memcpy(out + 1, name.data, name.size);
	return view_of(out, ARCHIVE_PREFIX_MAX);
}

/* ---- reading the archive ---- */

struct view archive_get(const struct archive *archive, struct view key)
{
	return draft_get(archive->draft, key);
}

bool archive_is_changed(const struct archive *archive, struct view key)
{
	return draft_is_changed(archive->draft, key);
}

struct view archive_next_key(const struct archive *archive, struct view from)
{
	return draft_next_key(archive->draft, from);
}

void archive_release(const struct archive *archive)
{
	draft_release(archive->draft);
}

static uint64_t get_number(const struct archive *archive, const char *name)
{
	struct view bytes = archive_get(archive, view_text(name));
	return bytes.size == 8 ? big_get64(bytes.data) : 0;
}

static struct view entry_key(uint8_t out[9], uint64_t sequence)
{
	out[0] = 'e';
	big_put64(out + 1, sequence);
	return view_of(out, 9);
}

/* Return the first sequence number of a list after `after`, or NO_ENTRY. */
#define NO_ENTRY UINT64_MAX
static uint64_t next_listed(
	const struct archive *archive, struct view prefix, uint64_t after)
{
	uint8_t from[KEY_BYTES_MAX];
	size_t size = prefix.size + 8;

	memcpy(from, prefix.data, prefix.size);
	big_put64(from + prefix.size, after + 1);
	struct view key = archive_next_key(archive, view_of(from, size));
	if (key.size != size || memcmp(key.data, prefix.data, prefix.size) != 0)
		return NO_ENTRY;
	return big_get64(key.data + prefix.size);
}

size_t archive_find_merged(const struct archive *archive,
	const struct view *prefixes, size_t prefix_count, uint64_t after,
	struct history_entry *out, size_t out_max, bool *more)
{
	uint64_t next[ARCHIVE_MERGED_MAX];
	uint8_t key[9];

	CHECK(prefix_count > 0 && prefix_count <= ARCHIVE_MERGED_MAX);
	for (size_t i = 0; i < prefix_count; i++)
		next[i] = next_listed(archive, prefixes[i], after);

	for (size_t count = 0;; count++) {
		size_t first = 0;

		for (size_t i = 1; i < prefix_count; i++) {
			if (next[i] < next[first])
				first = i;
		}
		*more = next[first] != NO_ENTRY;
		if (!*more || count == out_max ||
			history_entry_decode(&out[count],
				archive_get(archive,
					entry_key(key, next[first]))) != ERR_OK)
			return count;
		next[first] =
			next_listed(archive, prefixes[first], next[first]);
	}
}

size_t archive_find(const struct archive *archive, struct view prefix,
	uint64_t after, struct history_entry *out, size_t out_max, bool *more)
{
	return archive_find_merged(
		archive, &prefix, 1, after, out, out_max, more);
}

const struct disk *archive_snapshots(const struct archive *archive)
{
	return &archive->snapshots;
}

/* ---- opening the archive ---- */

bool archive_mark_damaged(const struct archive *archive)
{
	return database_mark_damaged(archive->database);
}

/* Keep a damaged database under another name, because the nodes may have
 * deleted blocks whose history it has. */
static bool move_aside(const struct archive *archive)
{
	int directory = archive->directory.fd;
	int failed = -1;

	for (int i = 1; i <= DAMAGED_MAX && failed != 0; i++) {
		char name[32];

		snprintf(name, sizeof(name), "damaged-%d", i);
		failed = renameat2(directory, database_kind.name, directory,
			name, RENAME_NOREPLACE);
	}
	return failed == 0;
}

static enum err open_database(
	struct archive *archive, const char *directory, char *why)
{
	enum err err = database_open(
		&archive->database, &database_kind, directory, false, why);
	if (err == ERR_DAMAGED && move_aside(archive)) {
		log_warn("archive", "%s. " ARCHIVE_KEPT, why);
		err = database_open(&archive->database, &database_kind,
			directory, false, why);
	}

	if (err == ERR_DAMAGED)
		snprintf(why, WHY_MAX,
			"%.150s/archive is damaged, and cannot be renamed to "
			"damaged-N; move it away",
			directory);
	else if (err == ERR_VERSION)
		snprintf(why, WHY_MAX, "%.85s " FORMAT_REFUSAL, directory);
	else if (err == ERR_OK && why[0] != '\0')
		log_warn("archive", "%s", why);
	return err;
}

enum err archive_open(struct archive **out, const char *directory, char *why)
{
	struct directory locked;
	enum err err = directory_lock(&locked, directory, ".", why);
	if (err != ERR_OK)
		return err;

	struct archive *archive = calloc(1, sizeof(*archive));
	CHECK(archive != NULL);
	archive->directory = locked;
	err = open_database(archive, directory, why);
	if (err == ERR_OK)
		err = disk_open(&archive->snapshots, directory,
			SNAPSHOT_DIRECTORY, why);
	if (err != ERR_OK) {
		archive_close(&archive);
		return err;
	}

	snapshot_file_sweep(&archive->snapshots);
	archive->draft = draft_new(archive->database);
	archive->sequence = get_number(archive, "sequence");
	archive->highest = archive->sequence;
	archive->height = get_number(archive, "height");
	*out = archive;
	return ERR_OK;
}

void archive_close(struct archive **closed)
{
	struct archive *archive = *closed;
	*closed = NULL;
	if (archive == NULL)
		return;
	if (archive->snapshots.ops != NULL)
		archive->snapshots.ops->shut(archive->snapshots.context);
	draft_free(&archive->draft);
	database_close(&archive->database);
	directory_unlock(&archive->directory);
	free(archive);
}

/* ---- writing to the archive ---- */

void archive_put(struct archive *archive, struct view key, struct view value)
{
	draft_put(archive->draft, key, value);
}

void archive_remove(struct archive *archive, struct view key)
{
	draft_remove(archive->draft, key);
}

static void put_number(
	struct archive *archive, const char *name, uint64_t value)
{
	uint8_t bytes[8];
	big_put64(bytes, value);
	archive_put(archive, view_text(name), view_of(bytes, sizeof(bytes)));
}

/* Write the keys that list an entry under its reservation, its operator and its
 * port. */
static void list_keys(
	uint8_t out[LISTS][KEY_BYTES_MAX], const struct history_entry *entry)
{
	const struct record_reservation *record = &entry->reservation;

	archive_prefix(out[0], 'r', view_of(&record->id, ID_SIZE));
	archive_prefix(out[1], 'w', view_of(&record->operator_key, KEY_SIZE));
	archive_prefix(out[2], 'p', record->port);
	for (size_t i = 0; i < LISTS; i++)
		big_put64(out[i] + ARCHIVE_PREFIX_MAX, entry->sequence);
}

void archive_put_transition(struct archive *archive, uint64_t sequence,
	const struct header *header, const struct transition *transition)
{
	uint8_t key[9], bytes[HISTORY_ENTRY_BYTES_MAX];
	uint8_t keys[LISTS][KEY_BYTES_MAX];
	struct history_entry entry = {
		.sequence = sequence,
		.height = header->height,
		.time = header->time,
		.from = transition->from,
		.to = transition->to,
		.cause = transition->cause,
		.reservation = transition->record,
	};

	size_t size = history_entry_encode(bytes, sizeof(bytes), &entry);
	CHECK(size > 0);
	archive_put(archive, entry_key(key, sequence), view_of(bytes, size));

	if (archive->highest < sequence)
		archive->highest = sequence;

	list_keys(keys, &entry);
	for (size_t i = 0; i < LISTS; i++)
		archive_put(archive, view_of(keys[i], KEY_BYTES_MAX),
			view_text("1"));

	struct view left = view_text(transition->left_port);
	if (left.size > 0 && !view_equal(left, entry.reservation.port)) {
		archive_prefix(keys[0], 'l', left);
		big_put64(keys[0] + ARCHIVE_PREFIX_MAX, sequence);
		archive_put(archive, view_of(keys[0], KEY_BYTES_MAX),
			view_text("1"));
	}
}

bool archive_remove_transition(struct archive *archive, uint64_t sequence)
{
	uint8_t key[9], keys[LISTS][KEY_BYTES_MAX];
	struct history_entry entry;

	if (history_entry_decode(&entry,
		    archive_get(archive, entry_key(key, sequence))) != ERR_OK)
		return false;

	list_keys(keys, &entry);
	for (size_t i = 0; i < LISTS; i++)
		archive_remove(archive, view_of(keys[i], KEY_BYTES_MAX));
	archive_remove(archive, view_of(key, sizeof(key)));
	return true;
}

uint64_t archive_advance(
	struct archive *archive, uint64_t height, uint64_t count)
{
	CHECK(height > archive->height);
	archive->height = height;
	archive->sequence += count;
	return archive->sequence - count + 1;
}

uint64_t archive_height(const struct archive *archive)
{
	return archive->height;
}

bool archive_is_due(const struct archive *archive)
{
	return draft_bytes(archive->draft) >= ARCHIVE_DUE_BYTES;
}

bool archive_is_newest(const struct archive *archive, uint64_t sequence)
{
	return sequence >= archive->highest;
}

static void put_end(struct archive *archive)
{
	put_number(archive, "sequence", archive->sequence);
	put_number(archive, "height", archive->height);
}

void archive_commit(struct archive *archive)
{
	put_end(archive);
	draft_commit(archive->draft);
}

void archive_begin_commit(struct archive *archive)
{
	put_end(archive);
	draft_begin_commit(archive->draft);
}

bool archive_is_committing(const struct archive *archive)
{
	return draft_is_committing(archive->draft);
}

void archive_wait(struct archive *archive)
{
	draft_wait(archive->draft);
}
