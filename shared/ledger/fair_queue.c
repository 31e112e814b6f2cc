/* ledger/fair_queue.c -- see fair_queue.h. */
#include "ledger/fair_queue.h"

#include "base/check.h"

struct waiting_party {
	struct key key;
	struct fair_queue_use use;
	uint64_t next_turn;
};

struct turn_item {
	uint64_t turn;
	size_t bytes;
	uint32_t before, next; /* neighbours in its turn, or TABLE_NONE */
	uint32_t party;        /* its index in queue.parties */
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
	struct table *parties; /* those with items */
};

size_t fair_queue_bytes(uint32_t max)
{
	/* Each part may need up to 63 bytes to be aligned. */
	return sizeof(struct fair_queue) + sizeof(struct table) +
	       max * sizeof(struct turn_list) + max * sizeof(struct turn_item) +
	       table_bytes(sizeof(struct waiting_party), max) + 4 * 64;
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
	queue->parties = arena_take(arena, sizeof(struct table));
	table_init(queue->parties, arena, sizeof(struct key),
		sizeof(struct waiting_party), max);
	return queue;
}

static struct turn_list *list_of(const struct fair_queue *queue, uint64_t turn)
{
	return &queue->lists[turn % queue->max];
}

static uint64_t take_turn(
	const struct fair_queue *queue, struct waiting_party *party)
{
	uint64_t turn = party->next_turn;

	if (turn < queue->turn)
		turn = queue->turn;
	/* An item can stay for long while others of its party come and go. */
	if (turn > queue->turn + queue->max - 1)
		turn = queue->turn + queue->max - 1;
	party->next_turn = turn + 1;
	return turn;
}

void fair_queue_add(struct fair_queue *queue, const struct key *party,
	uint32_t item, size_t bytes)
{
	uint32_t index = table_find(queue->parties, party);

	CHECK(item < queue->max && queue->count < queue->max);
	if (index == TABLE_NONE)
		index = table_put(queue->parties, party);
	struct waiting_party *of = table_at(queue->parties, index);
	struct turn_item *self = &queue->items[item];
	*self = (struct turn_item){
		.turn = take_turn(queue, of),
		.bytes = bytes,
		.next = TABLE_NONE,
		.party = index,
	};
	of->use.items++;
	of->use.bytes += bytes;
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
	struct waiting_party *of = table_at(queue->parties, self->party);

	*(self->before == TABLE_NONE ? &list->first
				     : &queue->items[self->before].next) =
		self->next;
	*(self->next == TABLE_NONE ? &list->last
				   : &queue->items[self->next].before) =
		self->before;
	of->use.items--;
	of->use.bytes -= self->bytes;
	if (of->use.items == 0)
		table_remove(queue->parties, self->party);
	queue->count--;
	while (queue->count > 0 &&
		list_of(queue, queue->turn)->first == TABLE_NONE)
		queue->turn++;
}

struct fair_queue_use fair_queue_used_by(
	const struct fair_queue *queue, const struct key *party)
{
	uint32_t index = table_find(queue->parties, party);

	if (index == TABLE_NONE)
		return (struct fair_queue_use){0};
	const struct waiting_party *of = table_at(queue->parties, index);
	return of->use;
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
