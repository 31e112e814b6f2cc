/* lab/naive/lock.h -- the naive contract (naive.h): the locks of pads, and the
 * emergencies that go first.
 */
#ifndef PERCH_LAB_NAIVE_LOCK_H
#define PERCH_LAB_NAIVE_LOCK_H

#include "naive.h"

/* Return the lock of a reservation's pad if it is for that one, or NULL. */
struct naive_lock *naive_lock_of(
	struct naive *naive, const struct naive_entry *entry);
/* Set or renew the lock of a cleared reservation. */
void naive_lock(struct naive *naive, const struct naive_entry *entry);
/* Call this after each change. It withdraws the locks whose clearance is over.
 */
void naive_update_locks(struct naive *naive);
/* The operator gives up a take-off that was cleared. */
void naive_give_up_take_off(
	struct naive *naive, const struct naive_entry *entry);
/* Return LOCKED or UNSEEN_EMERGENCY if a lock refuses this clearance. */
enum refusal naive_check_locks(struct naive *naive,
	const struct naive_entry *entry, uint64_t movement);
/* True if the entry's pad is open for it from now to `until`. */
bool naive_is_open_for(const struct naive *naive,
	const struct naive_entry *entry, time_ms until);
/* True if this movement must wait for an emergency. */
bool naive_is_behind(const struct naive *naive, const struct naive_entry *entry,
	uint64_t movement);
bool naive_locks_differ(struct naive *naive, size_t port, size_t pad,
	const struct record_pad *real);

#endif
