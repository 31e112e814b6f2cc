/* port/core/emergency.c -- see emergency.h. */
#include "emergency.h"

#include <string.h>

#include "actions.h"
#include "query.h"

/* An aircraft whose landing has moved may still come to its old pad, so that
 * group stays locked. One aircraft must not collect all groups in this way. */
enum { GROUPS_PER_AIRCRAFT_MAX = 2 };

static bool is_on_pad(const struct core_reservation *reservation)
{
	return (reservation->ledger.flags & PERCH_ON_PAD) != 0;
}

static bool is_seen(const struct core_reservation *reservation)
{
	return (reservation->ledger.flags & PERCH_SEEN) != 0;
}

/* Two operators can use the same name. */
static bool is_same_aircraft(
	const struct perch_reservation *a, const struct perch_reservation *b)
{
	return strcmp(a->aircraft, b->aircraft) == 0 &&
	       core_same_key(&a->operator_key, &b->operator_key);
}

int core_urgency(
	const struct core *core, const struct core_reservation *reservation)
{
	if (!core_is_emergency(core, reservation))
		return 0;
	return is_seen(reservation) ? 2 : 1;
}

/* True if other flights wait for this one. They do not while people keep it
 * from landing, because that can last. */
static bool has_priority(
	const struct core *core, const struct core_reservation *self)
{
	if (!core_is_emergency(core, self))
		return false;
	return is_on_pad(self) ||
	       (is_seen(self) && !core_is_barred(core, self->pad, self));
}

bool core_waits_for_emergency(
	const struct core *core, const struct core_reservation *self)
{
	bool is_behind = false;

	if (has_priority(core, self))
		return false;

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *other = &core->reservations[i];

		if (!core_is_emergency(core, other) ||
			!core_same_group(core, self->pad, other->pad))
			continue;
		/* The emergency cannot land until this aircraft has left. */
		if (self->ledger.movement == PERCH_DEPARTURE &&
			other->pad == self->pad && !is_on_pad(other))
			return false;
		is_behind |= has_priority(core, other) &&
			     !is_same_aircraft(&other->ledger, &self->ledger);
	}
	return is_behind;
}

/* True if an unseen emergency of the same operator holds another pad group. A
 * lock on a pad that nobody can use anyway does not count. */
static bool has_used_share(
	const struct core *core, const struct core_reservation *self)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct perch_lock *lock = core_lock(core, i);

		if (lock != NULL && lock->unseen &&
			core_same_key(&lock->operator_key,
				&self->ledger.operator_key) &&
			!core_same_group(core, i, self->pad) &&
			!core_is_barred(core, i, NULL) &&
			!core_is_reported(&core->pads[i]))
			return true;
	}
	return false;
}

/* Count the other groups to which this aircraft may still come. The interlock
 * has only the aircraft's name, which a former hirer can use, too. The pad's
 * lock shows whose order it is. */
static size_t count_groups(
	const struct core *core, const struct core_reservation *self)
{
	const struct interlock *interlock = core->config.interlock;
	const struct perch_reservation *r = &self->ledger;
	size_t count =
		interlock_count_landings(interlock, self->pad, r->aircraft);

	for (size_t i = 0; i < core->port.pads_count && count > 0; i++) {
		const struct perch_lock *lock = core_lock(core, i);

		if (lock != NULL && strcmp(lock->aircraft, r->aircraft) == 0 &&
			!core_same_key(&lock->operator_key, &r->operator_key) &&
			!core_same_group(core, i, self->pad) &&
			interlock_has_order(interlock, i, true))
			count--;
	}
	return count;
}

enum core_obstacle core_emergency_obstacle(
	const struct core *core, const struct core_reservation *emergency)
{
	if (!is_seen(emergency) && has_used_share(core, emergency))
		return OBSTACLE_UNSEEN;
	if (count_groups(core, emergency) >= GROUPS_PER_AIRCRAFT_MAX)
		return OBSTACLE_TOO_MANY;
	return OBSTACLE_NONE;
}

/* A device is slower than a pilot, and may still show an aircraft that has just
 * left. So only a measurement from well after the declaration ends the
 * emergency. Also wait for the reports in the journal: that of a landing may
 * end the emergency by itself. */
void core_end_grounded_emergency(struct core *core,
	struct core_reservation *reservation, struct core_actions *out)
{
	const struct perch_reservation *r = &reservation->ledger;

	if (!core_is_emergency(core, reservation) || is_on_pad(reservation) ||
		!core_is_synced(core))
		return;

	int pad = core_find_identified(core, r->aircraft);
	if (pad < 0 || core_journal(core, (size_t)pad)->count > 0 ||
		core->pads[pad].state.may_leave ||
		core->pads[pad].state.measured < r->asked + CORE_SKEW_MS)
		return;

	struct core_tx tx = core_tx_of(
		CORE_TX_END_EMERGENCY, reservation->pad, reservation);
	memcpy(tx.aircraft, r->aircraft, sizeof(tx.aircraft));
	core_submit(core, &reservation->pending, &tx, out);
}
