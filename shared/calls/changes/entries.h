/* calls/changes/entries.h -- the part of an evaluator's history that a stream
 * has read, and what proofs have shown about it. This code is pure.
 *
 * A function that checks something returns NULL, or what the evaluator has
 * sent, for asking_reject.
 */
#ifndef PERCH_CALLS_CHANGES_ENTRIES_H
#define PERCH_CALLS_CHANGES_ENTRIES_H

#include <perch/client.h>

struct entry {
	struct perch_transition change;
	/* The next timetable of its port has this place, or lacks this ended
	 * reservation. */
	bool is_confirmed;
	/* A timetable or a certified booking has shown the reservation as live
	 * at the entry's port. */
	bool was_live;
	/* A timetable or a certified booking gives it to the stream's company.
	 */
	bool is_owned;
	/* Not 0: two timetables differ by this reservation, so every true
	 * history has an entry for it up to this height. */
	uint64_t due_by;
};

/* Zero this before its first use. */
struct entry_list {
	size_t count;
	struct entry *items;  /* in the history's order */
	size_t delivered;     /* the stream has passed so many of them */
	struct entry **by_id; /* by id, then in order: see entries_index */
	uint64_t height;      /* the history is complete up to this block */
};

/* Entries of one reservation, in order. They are valid until the list changes.
 */
struct entry_run {
	struct entry **first, **end;
};

void entries_free(struct entry_list *self);

/* Append an entry, which must be in order. Call entries_index before any
 * search.
 */
const char *entries_add(
	struct entry_list *self, const struct perch_transition *change);
/* Sort `by_id`, and check that no reservation changes after its end. */
const char *entries_index(struct entry_list *self);
/* Remove the entries that were delivered. */
void entries_drop_delivered(struct entry_list *self);

/* Return the entries of a reservation. */
struct entry_run entries_of(
	const struct entry_list *self, const struct perch_id *id);
/* Return a reservation's last entry up to this height, or NULL. */
struct entry *entries_last(const struct entry_list *self,
	const struct perch_id *id, uint64_t height);
/* True if by_id[index] is its reservation's last entry up to this height. */
bool entries_is_last(
	const struct entry_list *self, size_t index, uint64_t height);

/* Copy what proofs have shown from a history that was read before. The new one
 * must reach these proofs, and have every change that is due. */
const char *entries_inherit(
	struct entry_list *self, const struct entry_list *former);

#endif
