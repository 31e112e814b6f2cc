/* controller/core/query.c -- see query.h. */
#include "query.h"

#include <string.h>

bool core_same_id(const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

/* ---- the port and its pads ---- */

bool core_is_synced(const struct core *core)
{
	return core->has_ledger && core->synced_at > 0 &&
	       core->now - core->synced_at <= CORE_SYNCED_MS;
}

int core_pad_named(const struct core *core, const char *name)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (strcmp(core->port.pads[i].name, name) == 0)
			return (int)i;
	}
	return -1;
}

bool core_same_group(const struct core *core, size_t a, size_t b)
{
	return strcmp(core->port.pads[a].group, core->port.pads[b].group) == 0;
}

bool core_pad_is_fresh(const struct core *core, size_t pad)
{
	const struct pad_state *state = &core->pads[pad].state;

	return state->is != PAD_UNKNOWN &&
	       core->now - state->measured <= CORE_MEASURED_MS &&
	       state->measured - core->now <= CORE_MEASURED_MS;
}

bool core_was_occupied(const struct core_pad *pad)
{
	return pad->was_measured &&
	       (pad->state.is == PAD_OCCUPIED ||
		       (pad->state.is == PAD_UNKNOWN &&
			       pad->state.aircraft[0] != '\0'));
}

bool core_is_unusable(const struct core_pad *pad)
{
	return pad->refused_since != 0 && !pad->state.is_weather;
}

bool core_is_reported(const struct core_pad *pad)
{
	return pad->ledger.unusable[0] != '\0';
}

int64_t core_clearance_ms(const struct core *core, bool is_arrival)
{
	return is_arrival && core->config.landing_ms != 0
		       ? core->config.landing_ms
		       : core->config.clearance_ms;
}

enum err core_check_aircraft(const struct core *core, const char *aircraft)
{
	if (core->config.check_aircraft == NULL)
		return ERR_OK;
	return core->config.check_aircraft(*core->config.device, aircraft);
}

/* ---- reservations ---- */

struct core_reservation *core_find(struct core *core, const struct perch_id *id)
{
	for (size_t i = 0; i < core->count; i++) {
		if (core_same_id(&core->reservations[i].ledger.id, id))
			return &core->reservations[i];
	}
	return NULL;
}

static bool is_on_pad(const struct perch_reservation *r)
{
	return r->state == PERCH_OCCUPIED || r->state == PERCH_OVERSTAY ||
	       (r->state == PERCH_CONTINGENT && (r->flags & PERCH_ON_PAD) != 0);
}

struct core_reservation *core_occupant(struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		if (reservation->pad == pad && is_on_pad(&reservation->ledger))
			return reservation;
	}
	return NULL;
}

bool core_is_cleared(
	const struct core *core, const struct core_reservation *reservation)
{
	return reservation->ledger.state == PERCH_CLEARED &&
	       core->now < reservation->ledger.until;
}

bool core_permits(const struct core *core,
	const struct core_reservation *reservation, bool is_take_off)
{
	return core_is_cleared(core, reservation) ||
	       (!is_take_off && reservation->ledger.state == PERCH_CONTINGENT);
}

struct core_reservation *core_find_cleared(struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		if (reservation->pad == pad &&
			core_is_cleared(core, reservation))
			return reservation;
	}
	return NULL;
}

bool core_is_waiting(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	return core_is_cleared(core, reservation) ||
	       (r->state == PERCH_CONFIRMED && r->asked != 0 &&
		       r->start <= core->now && core->now < r->end);
}
