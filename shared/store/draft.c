/* store/draft.c -- a database together with changes that are not committed.
 *
 * LevelDB cannot read from a batch, so the changes wait in a skip list. While a
 * thread commits that list, it stays readable, and a second one takes the new
 * changes. A third list has the records that were read, each of them once,
 * because the readers borrow their values.
 */
#include "store/draft.h"

#include <pthread.h>
#include <stdalign.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

enum {
	LEVELS = 12, /* each level has a quarter of the items below it */
	SLAB_BYTES = 64 << 10,
};

struct item {
	struct view key;
	void *value; /* NULL: the record is removed */
	size_t size;
	struct item *next[]; /* one for each of its levels; the key follows */
};

/* Memory for items and values, which are all freed together. */
struct slab {
	struct slab *older;
	size_t used, size;
	alignas(struct item) uint8_t bytes[];
};

struct skip_list {
	struct item *first[LEVELS];
	uint64_t random;
	struct slab *slabs;
};

struct draft {
	struct database *database;
	struct skip_list changes, committing, copies;
	size_t changed_bytes;
	bool has_thread; /* `thread` only reads `committing` */
	pthread_t thread;
	atomic_bool is_committed;
	/* The cursor is open from the first draft_next_key to draft_release. It
	 * is at the first stored key that is not below `sought`. */
	struct database_cursor cursor;
	uint8_t sought[DRAFT_KEY_MAX + 1];
	size_t sought_size;
};

/* ---- the skip list ---- */

/* Compare in LevelDB's order. Neither key is empty. */
static int compare(struct view a, struct view b)
{
	int order = memcmp(a.data, b.data, a.size < b.size ? a.size : b.size);

	return order != 0 ? order : (a.size > b.size) - (a.size < b.size);
}

/* Return the first item that is not below `key`, or NULL. `links` gets the
 * pointer of each level that a new item with this key would replace. */
static struct item *seek(
	struct skip_list *list, struct view key, struct item **links[LEVELS])
{
	struct item **next = list->first;

	for (size_t level = LEVELS; level-- > 0;) {
		while (next[level] && compare(next[level]->key, key) < 0)
			next = next[level]->next;
		links[level] = &next[level];
	}
	return next[0];
}

static struct item *find(
	struct skip_list *list, struct view key, struct item **links[LEVELS])
{
	struct item *item = seek(list, key, links);

	return item && view_equal(item->key, key) ? item : NULL;
}

/* Clients choose parts of the keys, so the levels must not depend on them. */
static size_t draw_levels(struct skip_list *list)
{
	size_t levels = 1;

	list->random = list->random * UINT64_C(6364136223846793005) + 1;
	for (uint64_t bits = list->random; levels < LEVELS && bits >> 62 == 0;
		bits <<= 2)
		levels++;
	return levels;
}

static void *take(struct skip_list *list, size_t size)
{
	struct slab *slab = list->slabs;

	size += -size % alignof(struct item);
	if (!slab || slab->size - slab->used < size) {
		size_t room = size > SLAB_BYTES ? size : SLAB_BYTES;

		slab = malloc(sizeof(*slab) + room);
		CHECK(slab);
		*slab = (struct slab){.older = list->slabs, .size = room};
		list->slabs = slab;
	}
	slab->used += size;
	return slab->bytes + slab->used - size;
}

static void set_value(
	struct skip_list *list, struct item *item, struct view value)
{
	item->value = value.data ? memcpy(take(list, value.size), value.data,
					   value.size)
				 : NULL;
	item->size = value.size;
}

/* Add an item without a value, at the place that `find` has found. */
static struct item *insert(
	struct skip_list *list, struct view key, struct item **links[LEVELS])
{
	size_t levels = draw_levels(list);
	struct item *item =
		take(list, sizeof(*item) + levels * sizeof(item) + key.size);

	CHECK(key.size > 0 && key.size <= DRAFT_KEY_MAX);
	*item = (struct item){.key = view_of(item->next + levels, key.size)};
	memcpy(item->next + levels, key.data, key.size);

	for (size_t level = 0; level < levels; level++) {
		item->next[level] = *links[level];
		*links[level] = item;
	}
	return item;
}

static void clear(struct skip_list *list)
{
	while (list->slabs) {
		struct slab *slab = list->slabs;

		list->slabs = slab->older;
		free(slab);
	}
	memset(list->first, 0, sizeof(list->first));
}

/* ---- reading ---- */

struct view draft_get(struct draft *draft, struct view key)
{
	struct item **links[LEVELS];
	struct item *item = find(&draft->changes, key, links);

	if (!item)
		item = find(&draft->committing, key, links);
	if (!item)
		item = find(&draft->copies, key, links);
	if (item)
		return view_of(item->value, item->size);

	size_t size;
	void *value = database_get(draft->database, key, &size);

	if (!value)
		return view_of(NULL, 0);
	item = insert(&draft->copies, key, links);
	set_value(&draft->copies, item, view_of(value, size));
	free(value);
	return view_of(item->value, size);
}

bool draft_is_changed(struct draft *draft, struct view key)
{
	struct item **links[LEVELS];

	return find(&draft->changes, key, links) != NULL;
}

static bool is_below(const struct database_cursor *cursor, struct view key)
{
	return cursor->key.size > 0 && compare(cursor->key, key) < 0;
}

/* Return the first stored key that is not below `from`. Most readers go from
 * key to key, and a step costs far less than a search in every table. */
static struct view next_stored(struct draft *draft, struct view from)
{
	struct database_cursor *cursor = &draft->cursor;
	bool is_onward =
		cursor->iterator &&
		compare(view_of(draft->sought, draft->sought_size), from) <= 0;

	if (!cursor->iterator)
		*cursor = database_cursor_open(draft->database);
	if (is_onward && is_below(cursor, from))
		database_cursor_next(cursor);
	if (!is_onward || is_below(cursor, from))
		database_cursor_seek(cursor, from);

	memcpy(draft->sought, from.data, from.size);
	draft->sought_size = from.size;
	return cursor->key;
}

/* Return the first change that is not below `from`, or NULL. */
static const struct item *next_change(struct draft *draft, struct view from)
{
	struct item **links[LEVELS];
	const struct item *newer = seek(&draft->changes, from, links);
	const struct item *older = seek(&draft->committing, from, links);

	return !older || (newer && compare(newer->key, older->key) <= 0)
		       ? newer
		       : older;
}

struct view draft_next_key(struct draft *draft, struct view from)
{
	uint8_t start[DRAFT_KEY_MAX + 1];

	/* `from` may be the last result, which a move of the cursor ends. */
	CHECK(from.size > 0 && from.size <= DRAFT_KEY_MAX);
	from.data = memcpy(start, from.data, from.size);

	for (;;) {
		struct view stored = next_stored(draft, from);
		const struct item *change = next_change(draft, from);

		if (!change || is_below(&draft->cursor, change->key))
			return stored;
		if (change->value)
			return change->key;

		/* A key and a zero is the lowest key after it. */
		memcpy(start, change->key.data, change->key.size);
		start[change->key.size] = 0;
		from = view_of(start, change->key.size + 1);
	}
}

void draft_release(struct draft *draft)
{
	clear(&draft->copies);
	database_cursor_close(&draft->cursor);
}

/* ---- writing ---- */

static void change(struct draft *draft, struct view key, struct view value)
{
	struct item **links[LEVELS];
	struct item *item = find(&draft->changes, key, links);

	if (!item)
		item = insert(&draft->changes, key, links);
	set_value(&draft->changes, item, value);
	draft->changed_bytes += key.size + value.size;
}

void draft_put(struct draft *draft, struct view key, struct view value)
{
	CHECK(value.size > 0);
	change(draft, key, value);
}

void draft_remove(struct draft *draft, struct view key)
{
	change(draft, key, view_of(NULL, 0));
}

size_t draft_bytes(const struct draft *draft)
{
	return draft->changed_bytes;
}

static void *commit(void *argument)
{
	struct draft *draft = argument;

	for (const struct item *item = draft->committing.first[0]; item;
		item = item->next[0]) {
		if (item->value)
			database_put(draft->database, item->key,
				view_of(item->value, item->size));
		else
			database_remove(draft->database, item->key);
	}

	database_commit(draft->database);
	atomic_store(&draft->is_committed, true);
	return NULL;
}

/* An open cursor may lack the commit, so it ends here. */
void draft_wait(struct draft *draft)
{
	if (draft->has_thread)
		CHECK(pthread_join(draft->thread, NULL) == 0);
	draft->has_thread = false;
	clear(&draft->committing);
	draft_release(draft);
}

bool draft_is_committing(const struct draft *draft)
{
	return draft->has_thread && !atomic_load(&draft->is_committed);
}

static void freeze(struct draft *draft)
{
	draft_wait(draft);
	draft->committing = draft->changes;
	draft->changes = (struct skip_list){.random = draft->changes.random};
	draft->changed_bytes = 0;
	atomic_store(&draft->is_committed, false);
}

void draft_begin_commit(struct draft *draft)
{
	freeze(draft);
	CHECK(pthread_create(&draft->thread, NULL, commit, draft) == 0);
	draft->has_thread = true;
}

void draft_commit(struct draft *draft)
{
	freeze(draft);
	(void)commit(draft);
	draft_wait(draft);
}

struct draft *draft_new(struct database *database)
{
	struct draft *draft = calloc(1, sizeof(*draft));

	CHECK(draft);
	draft->database = database;
	return draft;
}

void draft_free(struct draft **freed)
{
	struct draft *draft = *freed;

	if (!draft)
		return;
	*freed = NULL;
	draft_wait(draft);
	clear(&draft->changes);
	free(draft);
}
