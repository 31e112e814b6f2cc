/* evaluator/archive.c -- keeps every reservation's history for ever, in LMDB.
 *
 * An entry is one change of a reservation's state. It is stored once under its
 * number, and listed under its reservation, its operator and its port. An LMDB
 * write transaction is always open. Queries run inside it, because it has the
 * newest entries. It is committed with the height of the last block, so a crash
 * never leaves half a block.
 */
#include "evaluator.h"

#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/check.h"
#include "base/format.h"
#include "base/integers.h"
#include "service/log.h"
#include "store/directory.h"

enum {
	DAMAGED_MAX = 99, /* number of damaged archives that are kept */
	KEY_BYTES_MAX = ARCHIVE_PREFIX_MAX + 8,
	LISTS = 3, /* an entry is in so many lists */
	CHUNK_BYTES = 1 << 20,
	SNAPSHOT_CHUNKS_MAX = 512,
	ARCHIVE_FORMAT = 5,
	STATE_KEY_MAX = 64,
};
#define MAP_SIZE_STEP ((uint64_t)64 << 30)
#define MAP_SIZE_MAX ((uint64_t)16 << 40)

struct archive {
	struct directory directory;
	MDB_env *env;
	MDB_txn *txn; /* the open write transaction */
	MDB_dbi dbi;
	uint64_t sequence; /* number of the newest entry */
	uint64_t height;   /* height of the last archived block */
};

bool archive_move_aside(const struct archive *archive)
{
	int directory = archive->directory.fd;
	int failed = -1;

	for (int i = 1; i <= DAMAGED_MAX && failed != 0; i++) {
		char name[32];

		snprintf(name, sizeof(name), "damaged-%d.mdb", i);
		failed = renameat2(directory, "data.mdb", directory, name,
			RENAME_NOREPLACE);
	}
	return failed == 0;
}

static _Noreturn void stop(const struct archive *archive, bool is_damaged,
	const char *what, const char *error)
{
	const char *fix = "make room or replace the disk, then start again";

	if (is_damaged && archive_move_aside(archive))
		fix = "start again: the archive is made again from the "
		      "nodes' blocks. " ARCHIVE_KEPT;
	fprintf(stderr, "perch-evaluator: archive: %s: %s; %s\n", what, error,
		fix);
	abort();
}

static bool is_damage(int code)
{
	/* From "page not found" to "file is not an LMDB file". */
	return code >= MDB_PAGE_NOTFOUND && code <= MDB_INVALID;
}

static void must(const struct archive *archive, int code, const char *what)
{
	if (code != 0)
		stop(archive, is_damage(code), what, mdb_strerror(code));
}

/* LMDB calls this if a page contradicts another one. */
static void on_contradiction(MDB_env *env, const char *error)
{
	stop(mdb_env_get_userctx(env), true, "read", error);
}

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
	MDB_val name = {key.size, (void *)key.data}, value;
	int code = mdb_get(archive->txn, archive->dbi, &name, &value);
	if (code == MDB_NOTFOUND)
		return view_of(NULL, 0);
	must(archive, code, "read");
	return view_of(value.mv_data, value.mv_size);
}

struct view archive_next_key(const struct archive *archive, struct view from)
{
	MDB_val key = {from.size, (void *)from.data}, value;
	MDB_cursor *cursor;
	must(archive, mdb_cursor_open(archive->txn, archive->dbi, &cursor),
		"read");
	int code = mdb_cursor_get(cursor, &key, &value, MDB_SET_RANGE);
	mdb_cursor_close(cursor);
	if (code == MDB_NOTFOUND)
		return view_of(NULL, 0);
	must(archive, code, "read");
	return view_of(key.mv_data, key.mv_size);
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

size_t archive_find(const struct archive *archive, struct view prefix,
	uint64_t after, struct history_entry *out, size_t out_max, bool *more)
{
	uint8_t from[KEY_BYTES_MAX], key_bytes[9];
	size_t count = 0;
	MDB_cursor *cursor;

	*more = false;
	memcpy(from, prefix.data, prefix.size);
	big_put64(from + prefix.size, after + 1);
	MDB_val key = {prefix.size + 8, from}, value;
	must(archive, mdb_cursor_open(archive->txn, archive->dbi, &cursor),
		"read");

	int code = mdb_cursor_get(cursor, &key, &value, MDB_SET_RANGE);
	while (code == 0 && key.mv_size == prefix.size + 8 &&
		memcmp(key.mv_data, prefix.data, prefix.size) == 0) {
		uint64_t sequence =
			big_get64((uint8_t *)key.mv_data + prefix.size);
		*more = true;
		if (count == out_max ||
			history_entry_decode(&out[count],
				archive_get(archive,
					entry_key(key_bytes, sequence))) !=
				ERR_OK)
			break;
		*more = false;
		count++;
		code = mdb_cursor_get(cursor, &key, &value, MDB_NEXT);
	}

	mdb_cursor_close(cursor);
	if (code != MDB_NOTFOUND)
		must(archive, code, "read");
	return count;
}

/* Write the key of a part of a stored state. Return `out`. */
static const char *state_key(
	char out[STATE_KEY_MAX], uint64_t name, const char *part)
{
	snprintf(out, STATE_KEY_MAX, "snapshot %llu %s",
		(unsigned long long)name, part);
	return out;
}

static struct view chunk_key(char out[STATE_KEY_MAX], uint64_t name, unsigned i)
{
	char part[16];
	snprintf(part, sizeof(part), "%08u", i);
	return view_text(state_key(out, name, part));
}

bool archive_get_state(const struct archive *archive, uint64_t name,
	struct block_ref *head, const struct hash *network, struct view *bytes)
{
	char key[STATE_KEY_MAX];
	uint64_t total = get_number(archive, state_key(key, name, "size"));
	struct view header =
		archive_get(archive, view_text(state_key(key, name, "header")));
	struct view signature = archive_get(
		archive, view_text(state_key(key, name, "signature")));
	size_t got = 0;

	if (total == 0 || signature.size != SIGNATURE_SIZE ||
		block_open_header(head, header, (const void *)signature.data,
			network) != ERR_OK)
		return false;

	uint8_t *all = malloc(total);
	CHECK(all != NULL);

	for (unsigned i = 0; got < total; i++) {
		struct view chunk =
			archive_get(archive, chunk_key(key, name, i));
		if (chunk.size == 0 || chunk.size > total - got) {
			free(all);
			return false;
		}
		memcpy(all + got, chunk.data, chunk.size);
		got += chunk.size;
	}

	*bytes = view_of(all, total);
	return true;
}

/* ---- opening the archive ---- */

static bool has_addresses_for(size_t size)
{
	void *space =
		mmap(NULL, size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	return space != MAP_FAILED && munmap(space, size) == 0;
}

/* LMDB maps the whole archive into memory, and ends when this space is full. So
 * let it be as large as the disk, if the process has so many addresses: many
 * kernels for arm64 give it only 512 GiB. */
static size_t map_size(const struct archive *archive)
{
	struct statvfs disk;
	uint64_t size = 0;
	if (fstatvfs(archive->directory.fd, &disk) == 0)
		size = (uint64_t)disk.f_blocks * disk.f_frsize;
	size -= size % MAP_SIZE_STEP;
	size = size < MAP_SIZE_MAX ? size + MAP_SIZE_STEP : MAP_SIZE_MAX;
	while (size > MAP_SIZE_STEP && !has_addresses_for(size))
		size -= MAP_SIZE_STEP;
	return size;
}

/* Make the file as long as LMDB expects, because reading beyond its end would
 * raise SIGBUS. The missing pages were never used, or the file was cut short:
 * then they read as zeros. Return 0, an errno value or a code of LMDB. */
static int extend(const struct archive *archive)
{
	int file =
		openat(archive->directory.fd, "data.mdb", O_WRONLY | O_CLOEXEC);
	struct stat status;
	MDB_envinfo info;
	MDB_stat pages;

	int code = file < 0 ? errno : mdb_env_info(archive->env, &info);
	if (code == 0)
		code = mdb_env_stat(archive->env, &pages);
	if (code == 0 && fstat(file, &status) != 0)
		code = errno;

	if (code == 0) {
		off_t size = (off_t)(info.me_last_pgno + 1) * pages.ms_psize;
		if (status.st_size < size && ftruncate(file, size) != 0)
			code = errno;
	}

	if (file >= 0)
		close(file);
	return code;
}

static int open_env(struct archive *archive, const char *path)
{
	int code = mdb_env_create(&archive->env);
	if (code == 0)
		code = mdb_env_set_mapsize(archive->env, map_size(archive));
	if (code == 0)
		code = mdb_env_set_userctx(archive->env, archive);
	if (code == 0)
		code = mdb_env_set_assert(archive->env, on_contradiction);
	if (code == 0)
		code = mdb_env_open(archive->env, path, MDB_NOTLS, 0600);

	if (code == 0)
		code = extend(archive);
	if (code == 0)
		code = mdb_txn_begin(archive->env, NULL, 0, &archive->txn);
	if (code == 0)
		code = mdb_dbi_open(archive->txn, NULL, 0, &archive->dbi);
	return code;
}

/* Return the version of the archive's format. Version 1 has a height, but no
 * number of its own. */
static uint64_t read_format(const struct archive *archive)
{
	uint64_t format = get_number(archive, "format");

	if (format != 0)
		return format;
	return archive_get(archive, view_text("height")).size > 0
		       ? 1
		       : ARCHIVE_FORMAT;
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

	int code = open_env(archive, directory);
	if (is_damage(code) && archive_move_aside(archive)) {
		log_warn("archive",
			"%s: %s. It is made again from the "
			"blocks. " ARCHIVE_KEPT,
			directory, mdb_strerror(code));
		mdb_txn_abort(archive->txn);
		archive->txn = NULL;
		mdb_env_close(archive->env);
		code = open_env(archive, directory);
	}

	if (code != 0) {
		snprintf(why, WHY_MAX,
			"%.150s: %s; check the disk and its rights", directory,
			mdb_strerror(code));
		archive_close(&archive);
		return ERR_IO;
	}
	uint64_t format = read_format(archive);
	if (format != ARCHIVE_FORMAT) {
		snprintf(why, WHY_MAX, "%.85s %s", directory,
			format_refusal(format));
		archive_close(&archive);
		return ERR_VERSION;
	}

	archive->sequence = get_number(archive, "sequence");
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
	mdb_txn_abort(archive->txn);
	mdb_env_close(archive->env);
	directory_unlock(&archive->directory);
	free(archive);
}

/* ---- writing to the archive ---- */

void archive_put(struct archive *archive, struct view key, struct view value)
{
	MDB_val name = {key.size, (void *)key.data};
	MDB_val bytes = {value.size, (void *)value.data};
	must(archive, mdb_put(archive->txn, archive->dbi, &name, &bytes, 0),
		"write");
}

void archive_remove(struct archive *archive, struct view key)
{
	MDB_val name = {key.size, (void *)key.data};
	int code = mdb_del(archive->txn, archive->dbi, &name, NULL);
	if (code != MDB_NOTFOUND)
		must(archive, code, "write");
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

	list_keys(keys, &entry);
	for (size_t i = 0; i < LISTS; i++)
		archive_put(archive, view_of(keys[i], KEY_BYTES_MAX),
			view_text("1"));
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

void archive_remove_state(struct archive *archive, uint64_t name)
{
	static const char *const parts[] = {"size", "header", "signature"};
	char key[STATE_KEY_MAX];
	uint64_t size = get_number(archive, state_key(key, name, "size"));

	for (unsigned i = 0; (uint64_t)i * CHUNK_BYTES < size; i++)
		archive_remove(archive, chunk_key(key, name, i));
	for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++)
		archive_remove(
			archive, view_text(state_key(key, name, parts[i])));
}

void archive_put_state(
	struct archive *archive, uint64_t name, const struct replay *replay)
{
	const struct block_ref *head = &replay->head;
	uint8_t *bytes = malloc(state_save_bytes(replay->state));
	char key[STATE_KEY_MAX];

	CHECK(bytes != NULL);
	size_t total = state_save(replay->state, bytes);
	CHECK(total <= (size_t)CHUNK_BYTES * SNAPSHOT_CHUNKS_MAX);

	archive_remove_state(archive, name);
	archive_put(archive, view_text(state_key(key, name, "header")),
		head->header_bytes);
	archive_put(archive, view_text(state_key(key, name, "signature")),
		view_of(&head->signature, sizeof(head->signature)));
	put_number(archive, state_key(key, name, "size"), total);

	for (unsigned i = 0; (size_t)i * CHUNK_BYTES < total; i++) {
		size_t at = (size_t)i * CHUNK_BYTES;
		size_t size =
			total - at < CHUNK_BYTES ? total - at : CHUNK_BYTES;

		archive_put(archive, chunk_key(key, name, i),
			view_of(bytes + at, size));
	}
	free(bytes);
}

void archive_commit(struct archive *archive)
{
	put_number(archive, "format", ARCHIVE_FORMAT);
	put_number(archive, "sequence", archive->sequence);
	put_number(archive, "height", archive->height);
	must(archive, mdb_txn_commit(archive->txn), "commit");
	must(archive, mdb_txn_begin(archive->env, NULL, 0, &archive->txn),
		"begin");
}
