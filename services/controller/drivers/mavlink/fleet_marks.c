/* controller/drivers/mavlink/fleet_marks.c -- keep the claims of aircraft
 * across a restart, and across a change of their list.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fleet.h"

#include "controller/io/marks.h"

enum { RETRY_MS = 10000 };

/* `marked` has a set of pads for each kind. An aircraft claims its own pad
 * once, when it gets that pad, and HOME shows that it has done so. */
enum claim_mark { CLAIM, VACATED, HOME, KINDS };
static const char *const kinds[KINDS] = {"claim", "vacated", "home"};

static uint64_t to_marks(enum claim_mark kind, unsigned pads)
{
	return (uint64_t)pads << kind * PERCH_PADS_MAX;
}

static unsigned to_pads(enum claim_mark kind, uint64_t marks)
{
	return (marks >> kind * PERCH_PADS_MAX) & ((1u << PERCH_PADS_MAX) - 1);
}

static struct pad_mark mark_of(const struct driver_setup *setup,
	const struct vehicle *vehicle, size_t bit)
{
	return (struct pad_mark){kinds[bit / PERCH_PADS_MAX],
		setup->pads[bit % PERCH_PADS_MAX], vehicle->aircraft};
}

static void load(struct vehicle *vehicle, const struct driver_setup *setup,
	const char *aircraft)
{
	*vehicle = (struct vehicle){.home = -1};
	snprintf(vehicle->aircraft, sizeof(vehicle->aircraft), "%s", aircraft);

	for (size_t bit = 0; bit < (size_t)KINDS * PERCH_PADS_MAX; bit++) {
		if (bit % PERCH_PADS_MAX < setup->pad_count &&
			marks_has(setup->data, mark_of(setup, vehicle, bit)))
			vehicle->marked |= UINT64_C(1) << bit;
	}
	vehicle->claims = to_pads(CLAIM, vehicle->marked);
	vehicle->vacated = to_pads(VACATED, vehicle->marked);
}

/* Return the aircraft's entry, which may be new. NULL: there is no room. */
static struct vehicle *entry_of(struct fleet *fleet,
	const struct driver_setup *setup, const char *aircraft)
{
	struct vehicle *unused = NULL;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		if (strcmp(vehicle->aircraft, aircraft) == 0)
			return vehicle;
		if (!vehicle->is_listed && vehicle->claims == 0 &&
			vehicle->marked == 0)
			unused = vehicle;
	}

	if (unused == NULL && fleet->vehicle_count < FLEET_VEHICLES_MAX)
		unused = &fleet->vehicles[fleet->vehicle_count++];
	if (unused != NULL)
		load(unused, setup, aircraft);
	return unused;
}

struct vehicle *fleet_add(struct fleet *fleet, const struct driver_setup *setup,
	const char *aircraft, int home)
{
	struct vehicle *vehicle = entry_of(fleet, setup, aircraft);

	if (vehicle == NULL)
		return NULL;
	if (home >= 0 && home != vehicle->home)
		vehicle->claims |=
			(1u << home) & ~to_pads(HOME, vehicle->marked);
	vehicle->home = home;
	vehicle->is_listed = true;
	return vehicle;
}

void fleet_remove(struct vehicle *vehicle)
{
	vehicle->is_listed = false;
}

void fleet_claim(struct fleet *fleet, const struct driver_setup *setup,
	const char *aircraft, size_t pad)
{
	struct vehicle *vehicle = entry_of(fleet, setup, aircraft);

	if (vehicle != NULL)
		vehicle->claims |= 1u << pad;
}

struct loading {
	struct fleet *fleet;
	const struct driver_setup *setup;
};

static void on_claim(void *context, const char *aircraft)
{
	const struct loading *loading = context;

	/* There is room: they all had an entry, and none is listed yet. */
	(void)entry_of(loading->fleet, loading->setup, aircraft);
}

void fleet_load(struct fleet *fleet, const struct driver_setup *setup)
{
	marks_list(setup->data, kinds[CLAIM], on_claim,
		&(struct loading){fleet, setup});
}

static uint64_t marks_of(const struct vehicle *vehicle)
{
	uint64_t marks = to_marks(CLAIM, vehicle->claims);

	if (vehicle->is_listed)
		marks |= to_marks(VACATED, vehicle->vacated) |
			 to_marks(HOME,
				 vehicle->home < 0 ? 0 : 1u << vehicle->home);
	return marks;
}

void fleet_save(struct fleet *fleet, const struct driver_setup *setup)
{
	if (llabs(fleet->now - fleet->failed_at) < RETRY_MS)
		return;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];
		uint64_t changed = marks_of(vehicle) ^ vehicle->marked;
		uint64_t added = changed & ~vehicle->marked;

		if (changed == 0)
			continue;

		/* New claims go first, so a crash leaves rather too many. */
		size_t bit =
			(size_t)__builtin_ctzll(added != 0 ? added : changed);
		if (marks_put(setup->data, mark_of(setup, vehicle, bit),
			    added != 0))
			vehicle->marked ^= UINT64_C(1) << bit;
		else
			fleet->failed_at = fleet->now;
		return;
	}
}
