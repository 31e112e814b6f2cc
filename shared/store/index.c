/* store/index.c -- write and read the index's records.
 *
 * The key of a record begins with one byte, its enum index_kind. So the records
 * of a kind lie together, sorted by the rest of their keys. Numbers in keys are
 * big-endian. If the newest record must come first, the key has ~height instead
 * of the height.
 *
 * Every read copies its result, so any thread may read while one writes.
 */
#include "store/index.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "base/table.h"
#include "crypto/crypto.h"

const struct database_kind index_database = {
	.name = "index",
	.format = "perch-index 7",
	.if_found = "the next start removes the index, and rebuilds it from "
		    "the block log",
	.if_refused = "remove it; it is rebuilt from the block log",
	.if_dropped = "they are rebuilt from the block log",
	/* Only questions about old transactions read many tables. */
	.open_tables_max = 64,
	.table_bytes = 1 << 20, /* remove_deleted scans all tables */
};

enum {
	INDEX_KEY_MAX = 33,
	POSITION_KEY = 16, /* key of a tx or block: first bytes of a hash */
	POSITION_VALUE = HASH_SIZE + 8,
	RECEIVED_MAX = 20000,
	/* Check the limits only after so many new records, because a check
	 * reads all records of a kind. */
	SURPLUS_MAX = 4096,
	/* After so many new positions, look at REVIEW times as many old ones.
	 * Then records of deleted blocks are an eighth of all, at most. */
	POSITIONS_NEW = 1024,
	REVIEW = 8,
};

struct index_key {
	size_t size;
	uint8_t bytes[INDEX_KEY_MAX];
};

/* Entry of the table of received transactions. */
struct arrival {
	uint8_t key[POSITION_KEY];
	uint64_t number;
};

struct index {
	struct database *database;
	size_t unchecked; /* new records since the limits were last checked */
	uint64_t deleted; /* the log has deleted the blocks up to here */
	size_t new_positions;  /* records of txs and blocks since the last
				* removal of old ones */
	struct index_key next; /* the next removal begins here */
	uint64_t next_arrival;
	struct arena arena;     /* memory of `received` */
	struct table *received; /* struct arrival of each received tx */
	uint8_t journal[1024];  /* undo log of the arena, never read */
};

/* ---- reading and writing records ---- */

static struct index_key index_key(enum index_kind kind, struct view rest)
{
	struct index_key key = {
		.size = 1 + rest.size, .bytes = {(uint8_t)kind}};

	CHECK(key.size <= INDEX_KEY_MAX);
	if (rest.size > 0)
		memcpy(key.bytes + 1, rest.data, rest.size);
	return key;
}

static struct index_key index_key_of_number(
	enum index_kind kind, uint64_t number)
{
	uint8_t bytes[8];

	big_put64(bytes, number);
	return index_key(kind, view_of(bytes, sizeof(bytes)));
}

static void index_put(
	struct index *index, struct index_key key, struct view value)
{
	database_put(index->database, view_of(key.bytes, key.size), value);
}

static void index_remove(struct index *index, struct index_key key)
{
	database_remove(index->database, view_of(key.bytes, key.size));
}

/* Copy the value of a committed record. Return false if it is missing or larger
 * than size_max. */
static bool index_get(struct index *index, struct index_key key, void *out,
	size_t *size, size_t size_max)
{
	size_t found_size;
	void *found = database_get(
		index->database, view_of(key.bytes, key.size), &found_size);
	bool fits = found && found_size <= size_max;

	if (fits) {
		memcpy(out, found, found_size);
		*size = found_size;
	}
	free(found);
	return fits;
}

/* A walk over the committed records of one kind, in the order of their keys:
 *
 *     struct index_walk walk = index_walk(index, first_key);
 *     while (index_walk_next(&walk))
 *             use(walk.key, walk.value);
 *     index_walk_end(&walk);
 */
struct index_walk {
	struct database_cursor cursor;
	uint8_t kind;
	struct view key;   /* without the kind; valid until index_walk_next */
	struct view value; /* valid until index_walk_next */
};

/* Begin at the first record of the kind whose key is not below `from`. */
static struct index_walk index_walk(struct index *index, struct index_key from)
{
	struct index_walk walk = {
		.cursor = database_cursor_open(index->database),
		.kind = from.bytes[0],
	};

	database_cursor_seek(&walk.cursor, view_of(from.bytes, from.size));
	return walk;
}

static bool index_walk_next(struct index_walk *walk)
{
	const struct view *key = &walk->cursor.key;

	if (walk->key.data)
		database_cursor_next(&walk->cursor);
	if (key->size == 0 || key->data[0] != walk->kind)
		return false;
	walk->key = view_of(key->data + 1, key->size - 1);
	walk->value = walk->cursor.value;
	return true;
}

static void index_walk_end(struct index_walk *walk)
{
	database_cursor_close(&walk->cursor);
}

/* ---- transactions and blocks ---- */

/* The key of a transaction's or a block's position is the start of a hash: over
 * wallet and id, or over the block's hash. */
static struct hash key_of_tx(const struct key *wallet, const struct id *id)
{
	struct view parts[] = {
		view_of(wallet->bytes, KEY_SIZE), view_of(id->bytes, ID_SIZE)};

	return hash_parts(parts, 2);
}

static struct hash key_of_block(const struct hash *block)
{
	return hash_bytes(view_of(block->bytes, HASH_SIZE));
}

static void put_position(struct index *index, struct hash key,
	const struct hash *hash, uint64_t height, uint16_t tx_index)
{
	uint8_t value[POSITION_VALUE];

	CHECK(height >> 48 == 0);
	memcpy(value, hash->bytes, HASH_SIZE);
	big_put64(value + HASH_SIZE, height << 16 | tx_index);
	index_put(index,
		index_key(INDEX_BLOCK, view_of(key.bytes, POSITION_KEY)),
		view_of(value, sizeof(value)));
	index->new_positions++;
}

static bool find_position(struct index *index, struct hash key,
	struct hash *hash, uint64_t *height, uint16_t *tx_index)
{
	uint8_t value[POSITION_VALUE];
	size_t size;

	if (!index_get(index,
		    index_key(INDEX_BLOCK, view_of(key.bytes, POSITION_KEY)),
		    value, &size, sizeof(value)))
		return false;
	memcpy(hash->bytes, value, HASH_SIZE);
	*height = big_get64(value + HASH_SIZE) >> 16;
	*tx_index = (uint16_t)big_get64(value + HASH_SIZE);
	return true;
}

void index_put_tx(struct index *index, const struct key *wallet,
	const struct id *id, const struct hash *tx, uint64_t height,
	uint16_t tx_index)
{
	put_position(index, key_of_tx(wallet, id), tx, height, tx_index);
}

bool index_find_tx(struct index *index, const struct key *wallet,
	const struct id *id, struct hash *tx, uint64_t *height,
	uint16_t *tx_index)
{
	return find_position(
		index, key_of_tx(wallet, id), tx, height, tx_index);
}

void index_put_block(
	struct index *index, const struct hash *hash, uint64_t height)
{
	put_position(index, key_of_block(hash), hash, height, 0);
}

bool index_find_block(
	struct index *index, const struct hash *hash, uint64_t *height)
{
	struct hash found;
	uint16_t unused;

	return find_position(
		       index, key_of_block(hash), &found, height, &unused) &&
	       hash_equal(&found, hash);
}

void index_forget(struct index *index, uint64_t height)
{
	index->deleted = height;
}

/* The keys are hashes, so the records of old blocks lie everywhere. Each call
 * continues where the last one ended, and begins again after the end. The first
 * one begins anywhere, because the place is not stored. Return false if it is
 * too early. */
static bool remove_deleted(struct index *index)
{
	size_t count = REVIEW * index->new_positions;
	struct index_walk walk;

	if (index->deleted == 0 || index->new_positions < POSITIONS_NEW)
		return false;
	if (index->next.size == 0)
		index->next = index_key_of_number(
			INDEX_BLOCK, database_commits(index->database) *
					     UINT64_C(0x9e3779b97f4a7c15));
	walk = index_walk(index, index->next);
	index->next = index_key_of_number(INDEX_BLOCK, 0);
	while (index_walk_next(&walk)) {
		struct index_key key = index_key(INDEX_BLOCK, walk.key);

		if (count-- == 0) {
			index->next = key;
			break;
		}
		if (walk.value.size == POSITION_VALUE &&
			big_get64(walk.value.data + HASH_SIZE) >> 16 <=
				index->deleted)
			index_remove(index, key);
	}
	index_walk_end(&walk);
	index->new_positions = 0;
	return true;
}

/* ---- feeds ---- */

static struct index_key feed_key(uint32_t subject, uint64_t height)
{
	uint8_t bytes[16];

	big_put64(bytes, subject);
	big_put64(bytes + 8, height);
	return index_key(INDEX_FEED, view_of(bytes, sizeof(bytes)));
}

static bool next_of_subject(struct index_walk *walk, uint32_t subject)
{
	return index_walk_next(walk) && big_get64(walk->key.data) == subject;
}

/* Remove a subject's records that list only deleted blocks. */
static void trim_feed(struct index *index, uint32_t subject)
{
	struct index_walk walk = index_walk(index, feed_key(subject, 0));

	while (next_of_subject(&walk, subject) &&
		big_get64(walk.key.data + 8) <= index->deleted)
		index_remove(index, index_key(INDEX_FEED, walk.key));
	index_walk_end(&walk);
}

static int by_subject_then_height(const void *left, const void *right)
{
	const struct index_feed_entry *a = left, *b = right;

	if (a->subject != b->subject)
		return a->subject < b->subject ? -1 : 1;
	return (a->height > b->height) - (a->height < b->height);
}

/* All entries of a subject share one record, so a busy subject causes no more
 * writes than a quiet one. */
void index_put_feeds(struct index *index, struct index_feeds extent,
	struct index_feed_entry *entries, size_t count)
{
	uint8_t *value = malloc(8 * count + 16);
	size_t size = 0;

	CHECK(value != NULL);
	if (count > 1)
		qsort(entries, count, sizeof(*entries), by_subject_then_height);

	for (size_t i = 0; i < count; i++) {
		uint32_t subject = entries[i].subject;

		big_put64(value + size, entries[i].height);
		size += 8;
		if (i + 1 < count && entries[i + 1].subject == subject)
			continue;
		if (index->deleted > 0)
			trim_feed(index, subject);
		index_put(index, feed_key(subject, entries[i].height),
			view_of(value, size));
		size = 0;
	}

	big_put64(value, extent.first);
	big_put64(value + 8, extent.next);
	index_put(index, index_key(INDEX_META, view_text("feeds")),
		view_of(value, 16));
	free(value);
}

struct index_feeds index_feeds(struct index *index)
{
	uint8_t value[16] = {0};
	size_t size;

	(void)index_get(index, index_key(INDEX_META, view_text("feeds")), value,
		&size, sizeof(value));
	return (struct index_feeds){big_get64(value), big_get64(value + 8)};
}

uint64_t index_find_feed(struct index *index, uint32_t subject, uint64_t from)
{
	struct index_walk walk = index_walk(index, feed_key(subject, from));
	uint64_t found = UINT64_MAX;

	if (next_of_subject(&walk, subject)) {
		for (size_t at = walk.value.size;
			at >= 8 && big_get64(walk.value.data + at - 8) >= from;
			at -= 8)
			found = big_get64(walk.value.data + at - 8);
	}
	index_walk_end(&walk);
	return found;
}

/* ---- received transactions ---- */

/* Add a received transaction to the table. An imported index can have a
 * transaction twice, or too many: remove the surplus record. */
static void load_arrival(struct index *index, const struct index_walk *walk)
{
	const uint8_t *key = walk->value.data;
	uint64_t number = big_get64(walk->key.data);
	uint32_t at = table_find(index->received, key) == TABLE_NONE
			      ? table_put(index->received, key)
			      : TABLE_NONE;

	index->next_arrival = number + 1;
	if (at != TABLE_NONE) {
		struct arrival *arrival = table_at(index->received, at);

		arrival->number = number;
	} else {
		index_remove(
			index, index_key_of_number(INDEX_RECEIVED, number));
	}
}

static void load_received(struct index *index)
{
	size_t size = table_bytes(sizeof(struct arrival), RECEIVED_MAX) +
		      sizeof(struct table) + 4096;
	struct index_walk walk =
		index_walk(index, index_key_of_number(INDEX_RECEIVED, 0));
	uint8_t *memory = aligned_alloc(64, (size + 63) & ~(size_t)63);

	CHECK(memory);
	memset(memory, 0, size);
	arena_init(&index->arena, memory, size, index->journal,
		sizeof(index->journal));
	index->received = arena_take(&index->arena, sizeof(struct table));
	table_init(index->received, &index->arena, POSITION_KEY,
		sizeof(struct arrival), RECEIVED_MAX);
	while (index_walk_next(&walk))
		load_arrival(index, &walk);
	index_walk_end(&walk);
}

static void remove_arrival(struct index *index, uint32_t at)
{
	const struct arrival *arrival;

	if (at == TABLE_NONE)
		return;
	arrival = table_at(index->received, at);
	index_remove(
		index, index_key_of_number(INDEX_RECEIVED, arrival->number));
	table_remove(index->received, at);
}

static uint32_t find_oldest(const struct table *received)
{
	uint32_t oldest = table_next(received, 0);

	for (uint32_t at = oldest; at != TABLE_NONE;
		at = table_next(received, at + 1)) {
		const struct arrival *a = table_at(received, at);
		const struct arrival *b = table_at(received, oldest);

		if (a->number < b->number)
			oldest = at;
	}
	return oldest;
}

void index_put_received(struct index *index, const struct key *wallet,
	const struct id *id, struct view tx)
{
	uint64_t number = index->next_arrival++;
	struct hash key = key_of_tx(wallet, id);
	uint8_t *value = malloc(POSITION_KEY + tx.size);
	struct arrival *arrival;

	CHECK(value && tx.size > 0);
	memcpy(value, key.bytes, POSITION_KEY);
	memcpy(value + POSITION_KEY, tx.data, tx.size);
	remove_arrival(index, table_find(index->received, value));
	if (index->received->count == RECEIVED_MAX)
		remove_arrival(index, find_oldest(index->received));
	arrival = table_at(index->received, table_put(index->received, value));
	arrival->number = number;
	index_put(index, index_key_of_number(INDEX_RECEIVED, number),
		view_of(value, POSITION_KEY + tx.size));
	free(value);
}

void index_remove_received(
	struct index *index, const struct key *wallet, const struct id *id)
{
	if (index->received->count == 0)
		return;

	struct hash key = key_of_tx(wallet, id);
	remove_arrival(index, table_find(index->received, key.bytes));
}

/* Copy a value without its first `skip` bytes. Return false if it is larger
 * than size_max. */
static bool copy(struct view value, size_t skip, uint8_t *out, size_t *size,
	size_t size_max)
{
	if (value.size < skip || value.size - skip > size_max)
		return false;
	*size = value.size - skip;
	memcpy(out, value.data + skip, *size);
	return true;
}

bool index_next_received(struct index *index, uint64_t *cursor, uint8_t *out,
	size_t *size, size_t size_max)
{
	struct index_walk walk =
		index_walk(index, index_key_of_number(INDEX_RECEIVED, *cursor));
	bool found = false;

	while (!found && index_walk_next(&walk)) {
		*cursor = big_get64(walk.key.data) + 1;
		found = copy(walk.value, POSITION_KEY, out, size, size_max);
	}
	index_walk_end(&walk);
	return found;
}

/* ---- peers, proofs, evidence ---- */

void index_put_peer(
	struct index *index, const struct key *key, struct view entry)
{
	index_put(index, index_key(INDEX_PEER, view_of(key->bytes, KEY_SIZE)),
		entry);
}

void index_remove_peer(struct index *index, const struct key *key)
{
	index_remove(
		index, index_key(INDEX_PEER, view_of(key->bytes, KEY_SIZE)));
}

static struct index_key proof_key(enum index_kind kind, uint64_t height)
{
	if (kind == INDEX_JUSTIFIED)
		return index_key(INDEX_META, view_text("justified"));
	return index_key_of_number(
		kind, kind == INDEX_CHANGE ? height : ~height);
}

void index_put_proof(struct index *index, enum index_kind kind, uint64_t height,
	struct view proof)
{
	index_put(index, proof_key(kind, height), proof);
	index->unchecked++;
}

bool index_find_proof(struct index *index, enum index_kind kind,
	uint64_t height, uint8_t *out, size_t *size, size_t size_max)
{
	return index_get(index, proof_key(kind, height), out, size, size_max);
}

void index_put_evidence(struct index *index, uint64_t height,
	const struct key *signer, struct view evidence)
{
	uint8_t bytes[8 + 24];

	big_put64(bytes, height);
	memcpy(bytes + 8, signer->bytes, sizeof(bytes) - 8);
	index_put(index,
		index_key(INDEX_EVIDENCE, view_of(bytes, sizeof(bytes))),
		evidence);
	index->unchecked = SURPLUS_MAX;
}

bool index_find_change(struct index *index, uint64_t after, uint8_t *out,
	size_t *size, size_t size_max)
{
	struct index_walk walk =
		index_walk(index, index_key_of_number(INDEX_CHANGE, after + 1));
	bool found = index_walk_next(&walk) &&
		     copy(walk.value, 0, out, size, size_max);

	index_walk_end(&walk);
	return found;
}

/* Copy the record that follows the first *cursor records, and advance the
 * cursor. Skip records above size_max. Return false at the end. Each call walks
 * from the first record: this is fast enough for a few records. */
bool index_next(struct index *index, enum index_kind kind, uint64_t *cursor,
	uint8_t *out, size_t *size, size_t size_max)
{
	struct index_walk walk =
		index_walk(index, index_key_of_number(kind, 0));
	uint64_t count = 0;
	bool found = false;

	while (!found && index_walk_next(&walk))
		found = ++count > *cursor &&
			copy(walk.value, 0, out, size, size_max);
	index_walk_end(&walk);
	if (count > *cursor)
		*cursor = count;
	return found;
}

size_t index_evidence_count(struct index *index)
{
	struct index_walk walk =
		index_walk(index, index_key_of_number(INDEX_EVIDENCE, 0));
	size_t count = 0;

	while (index_walk_next(&walk))
		count++;
	index_walk_end(&walk);
	return count;
}

/* ---- removing records above the limits ---- */

/* Walk from the key `from`, keep the first `keep` records, and remove all
 * others of the same kind. */
static void remove_rest(struct index *index, struct index_key from, size_t keep)
{
	struct index_walk walk = index_walk(index, from);

	while (index_walk_next(&walk)) {
		if (keep > 0)
			keep--;
		else
			index_remove(index, index_key(walk.kind, walk.key));
	}
	index_walk_end(&walk);
}

static void remove_surplus(struct index *index)
{
	remove_rest(index, index_key_of_number(INDEX_SIGNED, 0),
		INDEX_PRECOMMITS_MAX);
	remove_rest(index, index_key_of_number(INDEX_CERTIFICATE, 0),
		INDEX_PRECOMMITS_MAX);
	remove_rest(index, index_key_of_number(INDEX_EVIDENCE, 0),
		INDEX_EVIDENCE_MAX);
}

/* ---- commits ---- */

void index_commit(struct index *index, uint64_t applied_height)
{
	uint8_t height[8];

	big_put64(height, applied_height);
	index_put(index, index_key(INDEX_META, view_text("applied")),
		view_of(height, sizeof(height)));
	database_commit(index->database);

	if (remove_deleted(index))
		database_write(index->database);
	if (index->unchecked < SURPLUS_MAX)
		return;
	index->unchecked = 0;
	remove_surplus(index);
	database_write(index->database);
}

uint64_t index_applied(struct index *index)
{
	uint8_t height[8] = {0};
	size_t size;

	(void)index_get(index, index_key(INDEX_META, view_text("applied")),
		height, &size, sizeof(height));
	return big_get64(height);
}

void index_put_skipped(struct index *index, uint64_t height)
{
	uint8_t value[8];

	big_put64(value, height);
	index_put(index, index_key(INDEX_META, view_text("skipped")),
		view_of(value, sizeof(value)));
}

uint64_t index_skipped(struct index *index)
{
	uint8_t height[8] = {0};
	size_t size;

	(void)index_get(index, index_key(INDEX_META, view_text("skipped")),
		height, &size, sizeof(height));
	return big_get64(height);
}

void index_put_extent(struct index *index, const struct index_extent *extent)
{
	uint8_t value[24];

	big_put64(value, extent->height);
	big_put64(value + 8, extent->since);
	big_put64(value + 16, extent->until);
	index_put(index, index_key(INDEX_META, view_text("extent")),
		view_of(value, sizeof(value)));
}

bool index_find_extent(struct index *index, struct index_extent *out)
{
	uint8_t value[24];
	size_t size;

	if (!index_get(index, index_key(INDEX_META, view_text("extent")), value,
		    &size, sizeof(value)))
		return false;
	out->height = big_get64(value);
	out->since = big_get64(value + 8);
	out->until = big_get64(value + 16);
	return true;
}

/* ---- opening the index ---- */

static enum err open_index(
	struct index **out, const char *directory, bool whole, char why[200])
{
	struct database *database;
	enum err err = database_open(
		&database, &index_database, directory, whole, why);
	if (err)
		return err == ERR_VERSION ? ERR_DAMAGED : err;

	struct index *index = calloc(1, sizeof(*index));
	CHECK(index);
	index->database = database;
	load_received(index);
	/* Check the limits at the next commit, for existing records, too. */
	index->unchecked = SURPLUS_MAX;
	*out = index;
	return ERR_OK;
}

enum err index_open(struct index **out, const char *directory, char why[200])
{
	return open_index(out, directory, false, why);
}

enum err index_open_whole(
	struct index **out, const char *directory, char why[200])
{
	return open_index(out, directory, true, why);
}

enum err index_throw_away(const char *directory, char why[200])
{
	return database_destroy(&index_database, directory, why);
}

void index_close(struct index **closed)
{
	struct index *index = *closed;

	if (!index)
		return;
	*closed = NULL;
	database_close(&index->database);
	free(index->arena.memory);
	free(index);
}
