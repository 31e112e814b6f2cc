/* ledger/fair_queue.c -- see fair_queue.h. */
#include "ledger/fair_queue.h"

#include "base/check.h"

/* A party or a key that has items. */
struct queue_user {
	struct key key;
	uint32_t items;
	size_t bytes;
	uint64_t next_turn;
	uint64_t early_turn; /* a party's next one for a modest key */
};

struct turn_item {
	uint64_t turn;
	size_t bytes;
	uint32_t before, next; /* neighbours in its turn, or TABLE_NONE */
	uint32_t party, key;   /* their indexes in the queue's tables */
};

struct turn_list {
	uint32_t first, last;
};

struct fair_queue {
	struct arena arena;
	uint8_t journal[1024]; /* undo log of the arena, never read */
	uint32_t max, count;
	/* All items have turns in [turn, end), which has at most `max` turns. A
	 * turn's list is lists[turn % max]. */
	uint64_t turn, end;
	struct turn_list *lists;
	struct turn_item *items;
	struct table *parties, *keys; /* struct queue_user */
};

size_t fair_queue_bytes(uint32_t max)
{
	/* Each part may need up to 63 bytes to be aligned. */
	return sizeof(struct fair_queue) + 2 * sizeof(struct table) +
	       max * sizeof(struct turn_list) + max * sizeof(struct turn_item) +
	       2 * table_bytes(sizeof(struct queue_user), max) + 6 * 64;
}

static struct table *new_senders(struct arena *arena, uint32_t max)
{
	struct table *table = arena_take(arena, sizeof(*table));

	table_init(table, arena, sizeof(struct key), sizeof(struct queue_user),
		max);
	return table;
}

struct fair_queue *fair_queue_init(void *memory, uint32_t max)
{
	struct fair_queue *queue = memory;
	struct arena *arena = &queue->arena;

	*queue = (struct fair_queue){.max = max};
	arena_init(arena, queue + 1, fair_queue_bytes(max) - sizeof(*queue),
		queue->journal, sizeof(queue->journal));
	queue->lists = arena_take(arena, max * sizeof(struct turn_list));
	queue->items = arena_take(arena, max * sizeof(struct turn_item));
	for (uint32_t i = 0; i < max; i++)
		queue->lists[i].first = queue->lists[i].last = TABLE_NONE;
	queue->parties = new_senders(arena, max);
	queue->keys = new_senders(arena, max);
	return queue;
}

static struct turn_list *list_of(const struct fair_queue *queue, uint64_t turn)
{
	return &queue->lists[turn % queue->max];
}

static uint64_t later(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static uint64_t take_turn(const struct fair_queue *queue,
	struct queue_user *party, struct queue_user *key)
{
	/* An item can stay for long while others of its party come and go. */
	uint64_t last = queue->turn + queue->max - 1;
	uint64_t turn = later(party->next_turn, queue->turn);

	party->next_turn = (turn < last ? turn : last) + 1;
	if (key->items < SHARE_MODEST_ITEMS) {
		turn = later(party->early_turn, queue->turn);
		party->early_turn = (turn < last ? turn : last) + 1;
	}

	turn = later(turn, key->next_turn);
	if (turn > last)
		turn = last;
	key->next_turn = turn + 1;
	return turn;
}

static uint32_t find_or_put(struct table *senders, const struct key *key)
{
	uint32_t index = table_find(senders, key);

	return index == TABLE_NONE ? table_put(senders, key) : index;
}

static void count_more(struct queue_user *sender, size_t bytes)
{
	sender->items++;
	sender->bytes += bytes;
}

static void count_less(struct table *senders, uint32_t index, size_t bytes)
{
	struct queue_user *sender = table_at(senders, index);

	sender->bytes -= bytes;
	if (--sender->items == 0)
		table_remove(senders, index);
}

void fair_queue_add(struct fair_queue *queue, const struct share *share,
	uint32_t item, size_t bytes)
{
	CHECK(item < queue->max && queue->count < queue->max);
	struct turn_item *self = &queue->items[item];
	*self = (struct turn_item){
		.bytes = bytes,
		.next = TABLE_NONE,
		.party = find_or_put(queue->parties, &share->party),
		.key = find_or_put(queue->keys, &share->key),
	};

	struct queue_user *party = table_at(queue->parties, self->party);
	struct queue_user *key = table_at(queue->keys, self->key);
	self->turn = take_turn(queue, party, key);
	count_more(party, bytes);
	count_more(key, bytes);
	queue->count++;
	if (queue->end <= self->turn)
		queue->end = self->turn + 1;

	struct turn_list *list = list_of(queue, self->turn);
	self->before = list->last;
	*(list->last == TABLE_NONE ? &list->first
				   : &queue->items[list->last].next) = item;
	list->last = item;
}

void fair_queue_remove(struct fair_queue *queue, uint32_t item)
{
	const struct turn_item *self = &queue->items[item];
	struct turn_list *list = list_of(queue, self->turn);

	*(self->before == TABLE_NONE ? &list->first
				     : &queue->items[self->before].next) =
		self->next;
	*(self->next == TABLE_NONE ? &list->last
				   : &queue->items[self->next].before) =
		self->before;
	count_less(queue->parties, self->party, self->bytes);
	count_less(queue->keys, self->key, self->bytes);
	queue->count--;
	while (queue->count > 0 &&
		list_of(queue, queue->turn)->first == TABLE_NONE)
		queue->turn++;
}

static struct queue_user sender_of(
	const struct table *senders, const struct key *key)
{
	uint32_t index = table_find(senders, key);

	return index == TABLE_NONE
		       ? (struct queue_user){.items = 0}
		       : *(struct queue_user *)table_at(senders, index);
}

struct fair_queue_use fair_queue_used_by(
	const struct fair_queue *queue, const struct share *share)
{
	struct queue_user all = sender_of(queue->parties, &share->party);
	struct queue_user own = sender_of(queue->keys, &share->key);

	return (struct fair_queue_use){
		.items = (uint32_t)share_counted(
			all.items, own.items, own.items),
		.bytes = share_counted(all.bytes, own.bytes, own.items),
		.is_modest = own.items < SHARE_MODEST_ITEMS,
	};
}

struct fair_queue_walk fair_queue_first(const struct fair_queue *queue)
{
	return (struct fair_queue_walk){
		.turn = queue->turn,
		.item = list_of(queue, queue->turn)->first,
	};
}

uint32_t fair_queue_next(
	const struct fair_queue *queue, struct fair_queue_walk *walk)
{
	while (walk->item == TABLE_NONE) {
		if (++walk->turn >= queue->end)
			return TABLE_NONE;
		walk->item = list_of(queue, walk->turn)->first;
	}
	uint32_t item = walk->item;
	walk->item = queue->items[item].next;
	return item;
}
