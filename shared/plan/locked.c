/* plan/locked.c -- see locked.h. */
#include "plan/locked.h"

#include "client/spacing.h"
#include "plan/facts_state.h"

static const struct perch_pad *find_pad(
	const struct perch_port *port, const char *name)
{
	for (size_t i = 0; i < port->pads_count; i++) {
		if (strcmp(port->pads[i].name, name) == 0)
			return &port->pads[i];
	}
	return NULL;
}

static bool has_operator(
	const struct perch_lock *lock, const struct perch_reservation *flight)
{
	return memcmp(&lock->operator_key, &flight->operator_key,
		       sizeof(lock->operator_key)) == 0;
}

static bool has_reservation(
	const struct perch_lock *lock, const struct perch_reservation *flight)
{
	return memcmp(&lock->reservation, &flight->id, ID_SIZE) == 0;
}

/* A lock can have its operator's former key, so its reservation counts, too. */
static bool has_aircraft(
	const struct perch_lock *lock, const struct perch_reservation *flight)
{
	return strcmp(lock->aircraft, flight->aircraft) == 0 &&
	       (has_operator(lock, flight) || has_reservation(lock, flight));
}

/* Any landing of an aircraft renews the lock of its earlier landing. */
static bool can_renew(
	const struct perch_lock *lock, const struct perch_reservation *flight)
{
	return lock->movement == flight->movement &&
	       has_aircraft(lock, flight) &&
	       (lock->movement == PERCH_ARRIVAL ||
		       has_reservation(lock, flight));
}

const struct perch_pad *locked_in_way(const struct perch_port *port,
	const char *pad, const struct perch_reservation *flight)
{
	const struct perch_pad *own = find_pad(port, pad);

	for (size_t i = 0; own != NULL && i < port->pads_count; i++) {
		const struct perch_pad *one = &port->pads[i];

		if (one->lock_count == 0 ||
			(spacing_group(port, i) >> (own - port->pads) & 1) == 0)
			continue;
		if (one == own ? !can_renew(one->lock, flight)
			       : !has_aircraft(one->lock, flight))
			return one;
	}
	return NULL;
}

bool locked_is_overdue(const struct perch_lock *lock, time_ms now)
{
	return now >= lock->until + LOCKED_REPORT_MS;
}

static bool is_usable(const struct perch_pad *pad, time_ms now)
{
	for (size_t i = 0; i < pad->closures_count; i++) {
		if (pad->closures[i].from <= now &&
			now < pad->closures[i].until)
			return false;
	}
	return pad->open && pad->stops_count == 0 && pad->unusable_until <= now;
}

const struct perch_pad *locked_share(const struct perch_port *port,
	const char *pad, const struct perch_reservation *flight, time_ms now)
{
	const struct perch_pad *own = find_pad(port, pad);

	if (own == NULL || (flight->flags & (PERCH_EMERGENCY | PERCH_SEEN)) !=
				   PERCH_EMERGENCY)
		return NULL;

	for (size_t i = 0; i < port->pads_count; i++) {
		const struct perch_pad *one = &port->pads[i];

		if (one->lock_count > 0 && one->lock->unseen &&
			has_operator(one->lock, flight) &&
			strcmp(one->group, own->group) != 0 &&
			is_usable(one, now))
			return one;
	}
	return NULL;
}
