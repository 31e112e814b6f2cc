/* contract/state/lock.h -- the lock that a clearance sets on its pad.
 *
 * For shared/contract only. A railway keeps a route locked after its signal has
 * gone back to red, because the train may be unable to stop. In the same way, a
 * lock outlasts its clearance: a stop, an abort or time only withdraws it. It
 * ends when the port reports what has become of the movement.
 *
 * A pad has one lock at most. A group can have a second one only for the same
 * aircraft, which may be sent from one of its pads to another.
 */
#ifndef PERCH_CONTRACT_STATE_LOCK_H
#define PERCH_CONTRACT_STATE_LOCK_H

#include "contract/state/layout.h"

static inline bool pad_is_locked(const struct pad *pad)
{
	return pad->lock.number != 0;
}

/* True if the pad's lock was set for this reservation. */
bool lock_is_for(const struct pad *pad, const struct reservation *self);
/* Return the lock's operator. */
uint32_t lock_party(const struct state *state, const struct pad_lock *lock);
/* True if a lock keeps this reservation's movement from being cleared. */
bool lock_is_in_way(const struct state *state, const struct reservation *self,
	uint64_t movement);
/* True if a pad group has locks for two aircraft, which must never be. */
bool locks_clash(const struct state *state, const struct port *port);

/* Lock the pad of a reservation that has just been cleared, or renew its lock.
 */
void lock_set(struct state *state, const struct reservation *self);
/* Note that the reservation's clearance is over, if its pad has its lock. */
void lock_withdraw(
	struct state *state, const struct reservation *self, bool by_operator);
/* End the pad's lock, whose movement has not taken place. */
void lock_end_unused(struct state *state, const struct window *where);
/* End the pad's lock by the report of its movement. */
void lock_end_used(struct state *state, const struct window *where);
/* Give an operator's locks its new key. Controllers and pilots know their own
 * lock only because it has the same key as the reservation. */
void locks_replace_key(
	struct state *state, const struct key *former, const struct key *key);

/* Write a pad's lock and counts to its record. */
void lock_record(const struct pad *pad, struct record_pad *out);
/* Read them from a record. False: the contract never makes such a record. */
bool lock_fill(struct pad *pad, const struct record_pad *record);

#endif
