/* lab/naive/lock.c -- see lock.h. */
#include "lock.h"

#include <string.h>

#include "differs.h"
#include "list.h"
#include "units.h"

struct naive_lock *naive_lock_of(
	struct naive *naive, const struct naive_entry *entry)
{
	struct naive_lock *lock = &naive->locks[entry->port][entry->pad];

	return lock->number != 0 && id_equal(&lock->reservation, &entry->id)
		       ? lock
		       : NULL;
}

void naive_lock(struct naive *naive, const struct naive_entry *entry)
{
	struct naive_lock *lock = &naive->locks[entry->port][entry->pad];

	if (naive->protocol.version < 3)
		return;

	uint64_t number = ++naive->pads[entry->port][entry->pad].last_lock;
	*lock = (struct naive_lock){
		.number = number,
		.first = lock->number != 0 ? lock->first : number,
		.movement = entry->movement,
		.reservation = entry->id,
		.owner = entry->owner,
		.from = naive->now,
		.until = entry->until,
		.unseen = entry->emergency && !entry->seen,
	};
	memcpy(lock->aircraft, entry->aircraft, sizeof(lock->aircraft));
}

void naive_update_locks(struct naive *naive)
{
	for (size_t i = 0; i < NAIVE_PORTS * NAIVE_PADS; i++) {
		struct naive_lock *lock =
			&naive->locks[i / NAIVE_PADS][i % NAIVE_PADS];

		if (lock->number == 0 || lock->withdrawn != 0)
			continue;

		const struct naive_entry *at =
			naive_find(naive, &lock->reservation);
		if (at != NULL && at->state == RESERVATION_CLEARED)
			continue;
		lock->withdrawn =
			lock->until < naive->now ? lock->until : naive->now;
		lock->by_operator = key_equal(&naive->actor, &lock->owner);
	}
}

void naive_give_up_take_off(
	struct naive *naive, const struct naive_entry *entry)
{
	struct naive_lock *lock = naive_lock_of(naive, entry);

	if (lock != NULL)
		lock->by_operator = true;
	if (naive->protocol.version < 3 && entry->until > naive->now)
		naive->pads[entry->port][entry->pad].departing_until =
			(uint64_t)entry->until;
}

/* True if an aircraft could land on this pad now. */
static bool is_usable(const struct naive *naive, size_t port, size_t pad)
{
	const struct naive_entry here = {.port = port, .pad = pad};

	return !naive_is_stopped(naive, &here) &&
	       !naive_is_unusable(naive, &here) &&
	       naive_is_open_for(naive, &here, naive->now + 1);
}

enum refusal naive_check_locks(
	struct naive *naive, const struct naive_entry *entry, uint64_t movement)
{
	enum refusal code = REFUSAL_GRANTED;

	for (size_t pad = 0; pad < NAIVE_PADS; pad++) {
		const struct naive_lock *lock = &naive->locks[entry->port][pad];
		bool is_own = key_equal(&lock->owner, &entry->owner);

		if (lock->number == 0)
			continue;
		if (pad == entry->pad && lock->movement != movement)
			return REFUSAL_LOCKED;
		if (pad == entry->pad && movement == MOVEMENT_DEPARTURE &&
			naive_lock_of(naive, entry) == NULL)
			return REFUSAL_LOCKED;

		if (naive_same_group(naive, entry->port, pad, entry->pad)) {
			if (!is_own ||
				strcmp(lock->aircraft, entry->aircraft) != 0)
				return REFUSAL_LOCKED;
		} else if (entry->emergency && !entry->seen && is_own &&
			   lock->unseen && is_usable(naive, entry->port, pad)) {
			code = REFUSAL_UNSEEN_EMERGENCY;
		}
	}
	return code;
}

bool naive_is_open_for(const struct naive *naive,
	const struct naive_entry *entry, time_ms until)
{
	const struct record_pad *pad = &naive->pads[entry->port][entry->pad];

	for (size_t i = 0; i < NAIVE_CLOSURES; i++) {
		time_ms from = (time_ms)pad->closures[i].from;

		if (from < until &&
			(time_ms)pad->closures[i].until > naive->now &&
			!(entry->insists && from < entry->asked))
			return false;
	}
	return pad->open != 0 || entry->insists;
}

static bool is_urgent(const struct naive *naive, const struct naive_entry *at)
{
	return at->emergency &&
	       (at->on_pad ||
		       (at->seen && !naive_is_stopped(naive, at) &&
			       naive_is_open_for(naive, at, naive->now + 1)));
}

bool naive_is_behind(const struct naive *naive, const struct naive_entry *entry,
	uint64_t movement)
{
	size_t ahead = 0, waiting_for_it = 0;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (!at->emergency || at->port != entry->port ||
			at->start > naive->now + SECOND ||
			!naive_same_group(naive, at->port, at->pad, entry->pad))
			continue;
		waiting_for_it +=
			movement == 1 && at->pad == entry->pad && !at->on_pad;
		ahead += is_urgent(naive, at) &&
			 (strcmp(at->aircraft, entry->aircraft) != 0 ||
				 !key_equal(&at->owner, &entry->owner));
	}
	return ahead > 0 && waiting_for_it == 0 && !is_urgent(naive, entry);
}

bool naive_locks_differ(struct naive *naive, size_t port, size_t pad,
	const struct record_pad *real)
{
	const struct record_pad *counts = &naive->pads[port][pad];
	const struct naive_lock *a = &naive->locks[port][pad];
	const struct record_lock *b = real->lock;

	if (naive_differs(naive, "reports", counts->reports, real->reports) ||
		naive_differs(naive, "the last lock", counts->last_lock,
			real->last_lock) ||
		naive_differs(naive, "the used lock", counts->used_lock,
			real->used_lock) ||
		naive_differs(
			naive, "a lock", a->number != 0, real->lock_count))
		return true;
	if (a->number == 0)
		return false;

	return naive_differs(naive, "a lock's number", a->number, b->number) ||
	       naive_differs(naive, "a lock's first", a->first, b->first) ||
	       naive_differs(naive, "a lock's flight", 1,
		       id_equal(&a->reservation, &b->reservation) &&
			       key_equal(&a->owner, &b->operator_key) &&
			       view_equal(
				       view_text(a->aircraft), b->aircraft)) ||
	       naive_differs(
		       naive, "a lock's movement", a->movement, b->movement) ||
	       naive_differs(
		       naive, "locked from", (uint64_t)a->from, b->from) ||
	       naive_differs(
		       naive, "locked until", (uint64_t)a->until, b->until) ||
	       naive_differs(naive, "withdrawn", (uint64_t)a->withdrawn,
		       b->withdrawn) ||
	       naive_differs(
		       naive, "by operator", a->by_operator, b->by_operator) ||
	       naive_differs(naive, "unseen", a->unseen, b->unseen);
}
