/* port/attendant/progress.c -- see progress.h. */
#include "progress.h"

#include <string.h>

#include "port/core/decision.h"
#include "port/core/emergency.h"
#include "port/core/query.h"

/* A change of the port's pads can bring a second lock into a group. */
static bool shares_approach(const struct core *core, size_t pad)
{
	const struct perch_lock *own = core_lock(core, pad);

	for (size_t i = 0; own != NULL && i < core->port.pads_count; i++) {
		const struct perch_lock *other = core_lock(core, i);

		if (other != NULL && core_same_group(core, pad, i) &&
			(strcmp(other->aircraft, own->aircraft) != 0 ||
				!core_same_key(&other->operator_key,
					&own->operator_key)))
			return true;
	}
	return false;
}

/* No sensor watches an attended pad or its approach during the movement. So
 * these obstacles to a new clearance also end a running one. */
static bool is_hindered(const struct core *core, size_t pad)
{
	const struct core_reservation *cleared = core_find_cleared(core, pad);

	if (cleared == NULL)
		return false;
	if (core_is_reported(&core->pads[pad]) &&
		!core_is_emergency(core, cleared))
		return true;
	return shares_approach(core, pad) ||
	       (cleared->ledger.movement == PERCH_DEPARTURE &&
		       core_waits_for_emergency(core, cleared));
}

/* The core assumes an order for each lock that it finds at its start. Such a
 * landing may finish. But the former controller may have ended a take-off's
 * order, and people may have walked up to the aircraft since. */
bool attendant_may_go_on(const struct attendant *self, size_t pad)
{
	const struct core *core = &self->port->core;
	const struct core_pad *p = &core->pads[pad];

	if (!p->has_order || !core_may_go_on(core, pad) ||
		is_hindered(core, pad))
		return false;
	/* A take-off may leave a blocked pad, but not one that something has
	 * entered since the answer. */
	return p->order.is_arrival ||
	       (p->ordered_at != 0 &&
		       p->ledger.incursions == self->pads[pad].incursions);
}

bool attendant_has_order(const struct attendant *self, size_t pad)
{
	const struct core *core = &self->port->core;
	const struct core_pad *p = &core->pads[pad];

	return !self->pads[pad].is_revoked && !p->has_order_failed &&
	       core->now < p->order.until && attendant_may_go_on(self, pad);
}

bool attendant_is_clearing(const struct attendant *self, size_t pad)
{
	const struct core *core = &self->port->core;
	const struct core_pad *p = &core->pads[pad];
	bool awaits_order = core_find_cleared(core, pad) != NULL &&
			    !p->has_order && !self->pads[pad].is_revoked &&
			    p->revoked_lock != p->ledger.lock->number;

	return core_is_recent(core, p->answers.confirmed_at) ||
	       core_is_clearing(core, pad) || awaits_order;
}

bool attendant_is_reporting(const struct attendant *self, size_t pad)
{
	const struct core *core = &self->port->core;
	const struct core_pad *p = &core->pads[pad];
	bool is_doubted = p->ledger.doubts_count > 0 &&
			  driver_last_doubt(&p->ledger) <= p->answers.empty_at;

	return core_journal(core, pad)->count > 0 ||
	       core_is_pending(core, &p->pending) ||
	       core_is_recent(core, p->answers.unused_at) ||
	       (core_is_recent(core, p->answers.empty_at) &&
		       (p->answers.is_vacated || is_doubted));
}

bool attendant_is_settled(const struct attendant *self)
{
	const struct core *core = &self->port->core;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (attendant_is_clearing(self, i) ||
			attendant_is_reporting(self, i) ||
			core_journal(core, i)->press[0] != '\0' ||
			(self->pads[i].is_revoked &&
				core_find_cleared(core, i) != NULL))
			return false;
	}
	return self->early_count == 0;
}
