/* sim/apron/rules_lock.c -- checks the locks and the emergencies: a lock ends
 * when its movement can no longer take place, and neither sooner nor much
 * later. Emergencies get their groups as rule 8 says.
 */
#include "rules.h"

#include "ledger.h"
#include "story.h"

enum {
	PREDECESSOR_MS = 30 * SECOND_MS, /* until a transaction has expired */
	/* The staff end a dead port's lock, also after a stall. */
	LOCK_MS_MAX = 10 * MINUTE_MS,
};

/* ---- the end of a lock ---- */

static time_ms last_overhead(const struct apron_pad *pad)
{
	time_ms last = 0;

	for (size_t i = 0; i < pad->port->pad_count; i++) {
		if (pad->port->pads[i].group == pad->group)
			last = latest(last, pad->port->pads[i].overflown_at);
	}
	return last;
}

void rules_check_lock(struct apron *apron, struct apron_pad *pad)
{
	const struct apron_lock *lock = &pad->lock;
	const struct station_pad *device = pad->device;

	if (device->overhead[0] != '\0')
		pad->overflown_at = apron->now;
	if (lock->aircraft == NULL)
		return;

	/* The pad must be measured, and its last change must have settled. */
	time_ms due = latest(lock->until + LIMIT_MOVEMENT_MS,
		pad->held_until[lock->aircraft->index]);
	due = latest(due, latest(device->blind_until, device->changed_at));
	due = latest(due, rules_healthy_since(apron, pad->port));
	due = latest(due, last_overhead(pad));
	/* A new process lets its predecessor's report of an object go first. */
	if (lock->is_arrival && device->is_occupied &&
		(device->is_unidentified || device->aircraft[0] == '\0'))
		due = latest(due, pad->port->awake_at + PREDECESSOR_MS);

	if (apron->now >
		earlier_of(due + LIMIT_REPORT_MS, lock->until + LOCK_MS_MAX))
		story_fail(apron, APRON_RULE_HELD, pad, lock->aircraft,
			"the lock for %s stays, %d s after its clearance",
			lock->aircraft->name,
			(int)((apron->now - lock->until) / SECOND_MS));
}

/* Rule 1. Without its lock, the group is free for a controller that has no
 * record of the order. */
void rules_on_unused(struct apron *apron, struct apron_pad *pad)
{
	const struct apron_aircraft *aircraft = pad->lock.aircraft;

	if (aircraft == NULL || (aircraft->pad == pad) == pad->lock.is_arrival)
		return;
	if (pad->mover == aircraft ||
		apron->now < pad->owed_until[aircraft->index])
		story_fail(apron, 1, pad, aircraft,
			"the lock ends, although %s may still obey its order",
			aircraft->name);
}

/* ---- rule 8 ---- */

static bool is_in_service(
	const struct apron *apron, const struct apron_pad *pad)
{
	return !pad->is_shown_stopped && pad->stopped_at == 0 &&
	       state_time(apron->state) >= pad->unusable_until &&
	       !rules_is_closed(apron, pad, apron->now) &&
	       state_time(apron->state) > pad->overruled_at;
}

const struct apron_pad *rules_find_share(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft)
{
	for (size_t i = 0; i < pad->port->pad_count; i++) {
		const struct apron_pad *other = &pad->port->pads[i];
		const struct apron_lock *lock = &other->lock;

		if (other->group != pad->group && lock->aircraft != NULL &&
			(lock->is_unseen || lock->is_made_up) &&
			is_in_service(apron, other) &&
			key_equal(&lock->aircraft->company, &aircraft->company))
			return other;
	}
	return NULL;
}

/* The pads' locks are those of the last block, so a change in this one may hide
 * that a lock has ended. After a stall, blocks are long. */
static void check_share(
	struct apron *apron, const struct apron_booking *cleared)
{
	const struct apron_pad *other =
		rules_find_share(apron, cleared->pad, cleared->aircraft);

	if (other != NULL && cleared->aircraft->is_phantom &&
		(cleared->flags & RECORD_EMERGENCY) != 0 &&
		apron->now > apron->stalled_until &&
		apron->now > cleared->pad->port->regrouped_at &&
		apron->now > other->reported_at)
		story_fail(apron, 8, cleared->pad, cleared->aircraft,
			"made-up emergencies of one company hold this pad, and "
			"pad %s",
			apron_pad_name(other));
}

/* True if an aircraft that a port has seen leave waits in an emergency, and
 * people do not keep it off its pad. */
static bool goes_first(
	const struct apron *apron, const struct apron_booking *landing)
{
	const struct apron_aircraft *aircraft = landing->aircraft;

	return (landing->flags & RECORD_EMERGENCY) != 0 &&
	       apron_is_in_air(aircraft) && aircraft->record.has_left_cleared &&
	       id_equal(&landing->id, &aircraft->flight.landing) &&
	       aircraft->overruled_at < apron->now &&
	       apron->now < landing->end && is_in_service(apron, landing->pad);
}

/* True if the aircraft stood on the pad when the `clear` was sent. Its pilot
 * may not have waited for the order. */
static bool was_on_pad(
	const struct apron *apron, const struct apron_booking *cleared)
{
	const struct apron_aircraft *aircraft = cleared->aircraft;

	return cleared->pad->aircraft == aircraft ||
	       (id_equal(&cleared->id, &aircraft->flight.take_off) &&
		       apron_is_in_air(aircraft) &&
		       apron->now < aircraft->phase_at + 4 * SECOND_MS);
}

static void check_priority(
	struct apron *apron, const struct apron_booking *cleared)
{
	const struct apron_pad *pad = cleared->pad;
	const struct apron_booking *first = NULL;

	if ((cleared->flags & RECORD_EMERGENCY) != 0 &&
		!cleared->aircraft->is_phantom)
		return;

	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *other = &apron->bookings[i];

		/* The aircraft on an emergency's pad has to leave first. */
		if (other->pad == pad && was_on_pad(apron, cleared) &&
			(other->flags & RECORD_EMERGENCY) != 0)
			return;
		if (other->aircraft != cleared->aircraft &&
			other->pad->port == pad->port &&
			other->pad->group == pad->group &&
			goes_first(apron, other))
			first = other;
	}

	if (first != NULL && apron->now > apron->stalled_until &&
		apron->now > pad->port->regrouped_at)
		story_fail(apron, 8, pad, first->aircraft,
			"%s is cleared, while the emergency of %s waits for "
			"this group",
			cleared->aircraft->name, first->aircraft->name);
}

void rules_on_locked(struct apron *apron, const struct apron_booking *cleared)
{
	check_share(apron, cleared);
	check_priority(apron, cleared);
}

/* A port cannot see whether an aircraft in the air will come. */
void rules_on_emergency_ended(
	struct apron *apron, const struct apron_booking *before)
{
	if (apron_is_in_air(before->aircraft) &&
		id_equal(&before->id, &before->aircraft->flight.landing))
		story_fail(apron, 8, before->pad, before->aircraft,
			"the controller ends the emergency of %s, which is in "
			"the air",
			before->aircraft->name);
}
