/* notify/outbox.c -- see outbox.h.
 *
 *	o        the owner
 *	k        struct outbox_marks
 *	h p l r t  the parts of struct news_memory
 *	s        the snapshot: struct snapshot_start, and its bytes
 *	b HEIGHT   a block after the snapshot
 *	q SEQUENCE a message: six texts, each with its NUL
 */
#include "outbox.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "store/database.h"

/* A new snapshot is written when the blocks are larger than this and than it.
 */
enum { BLOCK_BYTES_MIN = 1 << 20 };
enum { KEY_BYTES = 9, MEMORY_PARTS = 5 };

#define START_AGAIN "remove the folder, and check all flights at the desk"

/* Change `format` with any struct that is stored as it is. */
static const struct database_kind kind = {
	.name = "notify",
	.format = "notify 2",
	.if_found = START_AGAIN,
	.if_refused = START_AGAIN,
	.if_dropped = "the nodes",
	.open_tables_max = 100,
};

struct snapshot_start {
	struct signature signature;
	uint64_t header_size; /* 0: the genesis, which needs no bytes */
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
};

static struct view key_of(uint8_t room[KEY_BYTES], char letter, uint64_t number)
{
	room[0] = (uint8_t)letter;
	for (size_t i = 1; i < KEY_BYTES; i++)
		room[i] = (uint8_t)(number >> (8 * (KEY_BYTES - 1 - i)));
	return view_of(room, KEY_BYTES);
}

static void put(struct outbox *outbox, struct view key, struct view value)
{
	database_put(outbox->database, key, value);
	outbox->is_changed = true;
}

static void get(struct outbox *outbox, const char *key, void *out, size_t room)
{
	size_t size;
	void *value = database_get(outbox->database, view_text(key), &size);

	if (value != NULL)
		memcpy(out, value, size < room ? size : room);
	free(value);
}

/* ---- the memory of news.h ---- */

/* Only the entries that are in use are stored. */
struct memory_part {
	const char *key;
	size_t offset, used, size;
};

#define PART(key, name, count)                                                 \
	{                                                                      \
		key, offsetof(struct news_memory, name),                       \
			memory->head.count * sizeof(memory->name[0]),          \
			sizeof(memory->name)                                   \
	}

static struct memory_part part_at(const struct news_memory *memory, size_t i)
{
	const struct memory_part parts[MEMORY_PARTS] = {
		{"h", 0, sizeof(memory->head), sizeof(memory->head)},
		PART("p", ports, port_count),
		PART("l", legs, leg_count),
		PART("r", operators, operator_count),
		PART("t", hits, hit_count),
	};

	return parts[i];
}

enum err outbox_open(struct outbox *outbox, const char *directory,
	const char *owner, struct news_memory *memory, char why[200])
{
	char stored[200] = "";
	enum err err =
		database_open(&outbox->database, &kind, directory, false, why);

	if (err != ERR_OK)
		return err;
	get(outbox, "o", stored, sizeof(stored) - 1);
	if (stored[0] != '\0' && strcmp(stored, owner) != 0) {
		snprintf(why, 200,
			"this folder has the messages of %.100s; give each "
			"company, port and network a folder of its own",
			stored);
		database_close(&outbox->database);
		return ERR_CONFIG;
	}
	snprintf(outbox->owner, sizeof(outbox->owner), "%s", owner);

	get(outbox, "k", &outbox->marks, sizeof(outbox->marks));
	for (size_t i = 0; i < MEMORY_PARTS; i++) {
		struct memory_part part = part_at(memory, i);

		get(outbox, part.key, (char *)memory + part.offset, part.size);
	}
	outbox->saved_marks = outbox->marks;
	outbox->saved = *memory;
	return ERR_OK;
}

void outbox_close(struct outbox *outbox)
{
	database_close(&outbox->database);
}

static bool are_same_marks(
	const struct outbox_marks *a, const struct outbox_marks *b)
{
	return a->written == b->written && a->delivered == b->delivered &&
	       a->quiet_until == b->quiet_until &&
	       a->has_begun == b->has_begun && a->has_started == b->has_started;
}

void outbox_write(struct outbox *outbox, const struct news_memory *memory)
{
	struct outbox_marks *marks = &outbox->marks;
	bool has_news = marks->written != outbox->saved_marks.written;

	for (size_t i = MEMORY_PARTS; i-- > 0;) { /* the counts come last */
		struct memory_part part = part_at(memory, i);
		const char *now = (const char *)memory + part.offset;
		char *saved = (char *)&outbox->saved + part.offset;

		if (part.used <= part_at(&outbox->saved, i).used &&
			memcmp(now, saved, part.used) == 0)
			continue;
		memcpy(saved, now, part.used);
		put(outbox, view_text(part.key), view_of(now, part.used));
	}
	if (!are_same_marks(marks, &outbox->saved_marks)) {
		memcpy(&outbox->saved_marks, marks, sizeof(*marks));
		put(outbox, view_text("k"), view_of(marks, sizeof(*marks)));
		/* Until then, a mistyped name can still be corrected. */
		if (marks->has_started)
			put(outbox, view_text("o"), view_text(outbox->owner));
	}

	if (has_news)
		database_commit(outbox->database);
	else if (outbox->is_changed)
		database_write(outbox->database);
	outbox->is_changed = false;
}

/* ---- the ledger's state ---- */

static enum err load_snapshot(struct outbox *outbox, struct replay *replay)
{
	struct snapshot_start start;
	struct block_ref head;
	size_t size;
	uint8_t *bytes = database_get(outbox->database, view_text("s"), &size);
	enum err err = ERR_OK;

	if (bytes == NULL)
		return ERR_NOT_FOUND;
	CHECK(size >= sizeof(start));
	memcpy(&start, bytes, sizeof(start));
	if (start.header_size > 0)
		err = block_open_header(&head,
			view_of(start.header, start.header_size),
			&start.signature, &replay->genesis->network);
	if (start.header_size > 0 && err == ERR_OK)
		err = replay_restore(replay, &head,
			view_of(bytes + sizeof(start), size - sizeof(start)));
	outbox->snapshot_bytes = size;
	free(bytes);
	return err;
}

enum err outbox_load(struct outbox *outbox, struct replay *replay)
{
	enum err err = load_snapshot(outbox, replay);

	while (err == ERR_OK) {
		uint8_t key[KEY_BYTES];
		char alarm[REPLAY_ALARM_MAX];
		struct block_ref block;
		size_t size;
		void *bytes = database_get(outbox->database,
			key_of(key, 'b', chain_tip(replay->chain).height + 1),
			&size);

		if (bytes == NULL)
			break;
		err = replay_block(replay, view_of(bytes, size), &block, alarm);
		outbox->block_bytes += size;
		free(bytes);
	}
	return err;
}

void outbox_put_state(struct outbox *outbox, const struct replay *replay)
{
	struct database_cursor cursor = database_cursor_open(outbox->database);
	struct snapshot_start start = {.signature = replay->head.signature};
	uint8_t *bytes =
		malloc(sizeof(start) + state_save_bytes(replay->state));
	size_t size = sizeof(start);

	CHECK(bytes != NULL);
	if (chain_tip(replay->chain).height > 0) {
		start.header_size = replay->head.header_bytes.size;
		memcpy(start.header, replay->head_bytes, start.header_size);
		size += state_save(replay->state, bytes + size);
	}
	memcpy(bytes, &start, sizeof(start));
	put(outbox, view_text("s"), view_of(bytes, size));
	free(bytes);
	outbox->snapshot_bytes = size;
	outbox->block_bytes = 0;

	for (bool has = database_cursor_seek(&cursor, view_text("b"));
		has && cursor.key.data[0] == 'b';
		has = database_cursor_next(&cursor))
		database_remove(outbox->database, cursor.key);
	database_cursor_close(&cursor);
}

void outbox_put_block(
	struct outbox *outbox, const struct replay *replay, struct view block)
{
	uint8_t key[KEY_BYTES];

	outbox->block_bytes += block.size;
	if (outbox->block_bytes > BLOCK_BYTES_MIN &&
		outbox->block_bytes > outbox->snapshot_bytes)
		outbox_put_state(outbox, replay);
	else
		put(outbox, key_of(key, 'b', chain_tip(replay->chain).height),
			block);
}

/* ---- messages ---- */

void outbox_put_message(
	struct outbox *outbox, const struct message_draft *draft)
{
	uint8_t key[KEY_BYTES];
	char *value;
	int size = asprintf(&value, "%s%c%s%c%s%c%s%c%s%c%s", draft->id, 0,
		draft->title, 0, draft->full.body, 0, draft->bare.body, 0,
		draft->full.json, 0, draft->bare.json);

	CHECK(size > 0);
	put(outbox, key_of(key, 'q', ++outbox->marks.written),
		view_of(value, (size_t)size + 1));
	free(value);
}

uint64_t outbox_find_late(struct outbox *outbox, uint64_t from)
{
	struct database_cursor cursor = database_cursor_open(outbox->database);
	uint8_t key[KEY_BYTES];
	uint64_t found = UINT64_MAX;

	if (database_cursor_seek(&cursor, key_of(key, 'q', from)) &&
		cursor.key.data[0] == 'q')
		found = big_get64(cursor.key.data + 1);
	database_cursor_close(&cursor);

	if (found < outbox->marks.delivered)
		return found;
	return from > 0 ? outbox_find_late(outbox, 0) : 0;
}

void outbox_read(
	struct outbox *outbox, struct outbox_message *out, uint64_t sequence)
{
	const char **texts[] = {&out->id, &out->title, &out->body[0],
		&out->body[1], &out->json[0], &out->json[1]};
	uint8_t key[KEY_BYTES];
	size_t size;

	out->bytes = database_get(
		outbox->database, key_of(key, 'q', sequence), &size);
	CHECK(out->bytes != NULL);

	const char *at = out->bytes;
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		*texts[i] = at;
		at += strlen(at) + 1;
	}
}

void outbox_remove(struct outbox *outbox, uint64_t sequence)
{
	uint8_t key[KEY_BYTES];

	database_remove(outbox->database, key_of(key, 'q', sequence));
	outbox->is_changed = true;
	if (sequence > outbox->marks.delivered)
		outbox->marks.delivered = sequence;
}
