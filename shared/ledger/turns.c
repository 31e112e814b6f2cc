/* ledger/turns.c -- see turns.h. */
#include "ledger/turns.h"

#include "base/check.h"

struct waiting_party {
	struct key key;
	struct turns_use use;
	uint64_t next_turn;
};

struct turn_item {
	uint64_t turn;
	size_t bytes;
	uint32_t before, next; /* neighbours in its turn, or TABLE_NONE */
	uint32_t party;        /* its index in turns.parties */
};

struct turn_list {
	uint32_t first, last;
};

struct turns {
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

size_t turns_bytes(uint32_t max)
{
	/* Each part may need up to 63 bytes to be aligned. */
	return sizeof(struct turns) + sizeof(struct table) +
	       max * sizeof(struct turn_list) + max * sizeof(struct turn_item) +
	       table_bytes(sizeof(struct waiting_party), max) + 4 * 64;
}

struct turns *turns_init(void *memory, uint32_t max)
{
	struct turns *turns = memory;
	struct arena *arena = &turns->arena;

	*turns = (struct turns){.max = max};
	arena_init(arena, turns + 1, turns_bytes(max) - sizeof(*turns),
		turns->journal, sizeof(turns->journal));
	turns->lists = arena_take(arena, max * sizeof(struct turn_list));
	turns->items = arena_take(arena, max * sizeof(struct turn_item));
	for (uint32_t i = 0; i < max; i++)
		turns->lists[i].first = turns->lists[i].last = TABLE_NONE;
	turns->parties = arena_take(arena, sizeof(struct table));
	table_init(turns->parties, arena, sizeof(struct key),
		sizeof(struct waiting_party), max);
	return turns;
}

static struct turn_list *list_of(const struct turns *turns, uint64_t turn)
{
	return &turns->lists[turn % turns->max];
}

static uint64_t take_turn(
	const struct turns *turns, struct waiting_party *party)
{
	uint64_t turn = party->next_turn;

	if (turn < turns->turn)
		turn = turns->turn;
	/* An item can stay for long while others of its party come and go. */
	if (turn > turns->turn + turns->max - 1)
		turn = turns->turn + turns->max - 1;
	party->next_turn = turn + 1;
	return turn;
}

void turns_add(struct turns *turns, const struct key *party, uint32_t item,
	size_t bytes)
{
	uint32_t index = table_find(turns->parties, party);

	CHECK(item < turns->max && turns->count < turns->max);
	if (index == TABLE_NONE)
		index = table_put(turns->parties, party);
	struct waiting_party *of = table_at(turns->parties, index);
	struct turn_item *self = &turns->items[item];
	*self = (struct turn_item){
		.turn = take_turn(turns, of),
		.bytes = bytes,
		.next = TABLE_NONE,
		.party = index,
	};
	of->use.items++;
	of->use.bytes += bytes;
	turns->count++;
	if (turns->end <= self->turn)
		turns->end = self->turn + 1;

	struct turn_list *list = list_of(turns, self->turn);
	self->before = list->last;
	*(list->last == TABLE_NONE ? &list->first
				   : &turns->items[list->last].next) = item;
	list->last = item;
}

void turns_remove(struct turns *turns, uint32_t item)
{
	const struct turn_item *self = &turns->items[item];
	struct turn_list *list = list_of(turns, self->turn);
	struct waiting_party *of = table_at(turns->parties, self->party);

	*(self->before == TABLE_NONE ? &list->first
				     : &turns->items[self->before].next) =
		self->next;
	*(self->next == TABLE_NONE ? &list->last
				   : &turns->items[self->next].before) =
		self->before;
	of->use.items--;
	of->use.bytes -= self->bytes;
	if (of->use.items == 0)
		table_remove(turns->parties, self->party);
	turns->count--;
	while (turns->count > 0 &&
		list_of(turns, turns->turn)->first == TABLE_NONE)
		turns->turn++;
}

struct turns_use turns_used_by(
	const struct turns *turns, const struct key *party)
{
	uint32_t index = table_find(turns->parties, party);

	if (index == TABLE_NONE)
		return (struct turns_use){0};
	const struct waiting_party *of = table_at(turns->parties, index);
	return of->use;
}

struct turns_walk turns_first(const struct turns *turns)
{
	return (struct turns_walk){
		.turn = turns->turn,
		.item = list_of(turns, turns->turn)->first,
	};
}

uint32_t turns_next(const struct turns *turns, struct turns_walk *walk)
{
	while (walk->item == TABLE_NONE) {
		if (++walk->turn >= turns->end)
			return TABLE_NONE;
		walk->item = list_of(turns, walk->turn)->first;
	}
	uint32_t item = walk->item;
	walk->item = turns->items[item].next;
	return item;
}
