/* calls/changes/entries.c -- see entries.h. */
#include "calls/changes/entries.h"

#include <string.h>

#include "client/history.h"
#include "plan/grow.h"

static const struct perch_id *id_of(const struct entry *entry)
{
	return &entry->change.reservation.id;
}

void entries_free(struct entry_list *self)
{
	free(self->items);
	free(self->by_id);
	*self = (struct entry_list){0};
}

/* ---- changing the list ---- */

const char *entries_add(
	struct entry_list *self, const struct perch_transition *change)
{
	if (change->height <= self->height)
		return "a history that is out of order";
	if (change->to != change->reservation.state)
		return "an entry with two contradictory states";

	*APPEND(self->items, self->count) = (struct entry){.change = *change};
	self->height = change->height - 1;
	return NULL;
}

static int by_id_then_order(const void *left, const void *right)
{
	const struct entry *a = *(struct entry *const *)left;
	const struct entry *b = *(struct entry *const *)right;
	int order = memcmp(id_of(a), id_of(b), sizeof(struct perch_id));

	return order != 0 ? order : (a > b) - (a < b);
}

static void sort_by_id(struct entry_list *self)
{
	self->by_id = reallocarray(
		self->by_id, self->count + 1, sizeof(*self->by_id));
	CHECK(self->by_id != NULL);
	for (size_t i = 0; i < self->count; i++)
		self->by_id[i] = &self->items[i];
	qsort(self->by_id, self->count, sizeof(*self->by_id), by_id_then_order);
}

const char *entries_index(struct entry_list *self)
{
	sort_by_id(self);
	for (size_t i = 1; i < self->count; i++) {
		const struct entry *before = self->by_id[i - 1];
		const struct entry *entry = self->by_id[i];

		if (history_same_id(id_of(before), id_of(entry)) &&
			before->change.to > PERCH_WAITLISTED &&
			entry->change.from != PERCH_NONE)
			return "a change after a reservation's end";
	}
	return NULL;
}

void entries_drop_delivered(struct entry_list *self)
{
	if (self->delivered == 0)
		return;
	self->count -= self->delivered;
	memmove(self->items, self->items + self->delivered,
		self->count * sizeof(*self->items));
	self->delivered = 0;
	sort_by_id(self);
}

/* ---- searching ---- */

struct entry_run entries_of(
	const struct entry_list *self, const struct perch_id *id)
{
	size_t first = 0, end = self->count;

	while (first < end) {
		size_t middle = first + (end - first) / 2;

		if (memcmp(id_of(self->by_id[middle]), id, sizeof(*id)) < 0)
			first = middle + 1;
		else
			end = middle;
	}

	while (end < self->count &&
		history_same_id(id_of(self->by_id[end]), id))
		end++;
	return first == end ? (struct entry_run){0}
			    : (struct entry_run){
				      self->by_id + first, self->by_id + end};
}

struct entry *entries_last(const struct entry_list *self,
	const struct perch_id *id, uint64_t height)
{
	struct entry_run run = entries_of(self, id);

	while (run.end != run.first) {
		if ((*--run.end)->change.height <= height)
			return *run.end;
	}
	return NULL;
}

bool entries_is_last(
	const struct entry_list *self, size_t index, uint64_t height)
{
	struct entry *const *at = &self->by_id[index];

	return at[0]->change.height <= height &&
	       (index + 1 == self->count || at[1]->change.height > height ||
		       !history_same_id(id_of(at[0]), id_of(at[1])));
}

/* ---- another evaluator's history ---- */

static void inherit_flags(struct entry_list *self, const struct entry *known)
{
	struct entry_run run = entries_of(self, id_of(known));

	for (struct entry **each = run.first; each != run.end; each++) {
		(*each)->is_owned |= known->is_owned;
		(*each)->was_live |=
			known->was_live &&
			strcmp((*each)->change.reservation.port,
				known->change.reservation.port) == 0;
	}
}

const char *entries_inherit(
	struct entry_list *self, const struct entry_list *former)
{
	for (size_t i = former->delivered; i < former->count; i++) {
		const struct entry *known = &former->items[i];

		if (known->is_owned || known->was_live)
			inherit_flags(self, known);
		if (known->due_by == 0)
			continue;

		struct entry *last =
			entries_last(self, id_of(known), known->due_by);
		if (last == NULL)
			return "a history that contradicts its proof";
		last->due_by = known->due_by;
	}
	return NULL;
}
