/* drivers/mavlink/memory.c -- see memory.h.
 */
#include "memory.h"

#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "controller/io/marks.h"

enum { RETRY_MS = 10000, ID_TEXT_SIZE = 2 * sizeof(struct perch_id) + 1 };

/* ---- marks about aircraft ---- */

static const char *const kinds[MARK_KINDS] = {"claim", "home", "in-time"};

/* A doubt about an unidentified aircraft has a kind of its own. */
static struct pad_mark mark_of(const struct driver_setup *setup,
	enum disk_mark kind, size_t pad, const char *aircraft)
{
	return (struct pad_mark){aircraft[0] != '\0' ? kinds[kind] : "doubt",
		setup->pads[pad], aircraft};
}

/* Return when a mark was stored. The data of release 2.0.0-rc.1 has the time of
 * the staff's last report in a mark `checked`. That report has not ended the
 * claims that are still stored, so they count as later. */
static time_ms stored_at(const struct fleet *fleet,
	const struct driver_setup *setup, struct pad_mark mark)
{
	time_ms at = marks_number(setup->data, mark);
	time_ms checked = marks_number(
		setup->data, (struct pad_mark){"checked", mark.pad, ""});

	if (at == 0 || at > fleet->now)
		return fleet->now;
	return at > checked ? at : checked + 1;
}

/* Restore an aircraft's marks of one kind. Return their pads. */
static unsigned load(struct fleet *fleet, const struct driver_setup *setup,
	enum disk_mark kind, const char *aircraft)
{
	unsigned pads = 0;

	for (size_t pad = 0; pad < setup->pad_count; pad++) {
		struct pad_mark mark = mark_of(setup, kind, pad, aircraft);

		if (!marks_has(setup->data, mark))
			continue;
		fleet_restore(fleet, aircraft, kind, pad,
			stored_at(fleet, setup, mark));
		pads |= 1u << pad;
	}
	return pads;
}

struct vehicle *memory_add(struct fleet *fleet,
	const struct driver_setup *setup, const char *aircraft, int home)
{
	load(fleet, setup, MARK_HOME, aircraft);
	load(fleet, setup, MARK_IN_TIME, aircraft);
	return fleet_add(fleet, aircraft, home);
}

struct loading {
	struct fleet *fleet;
	const struct driver_setup *setup;
};

static void on_doubt(void *context, const char *aircraft)
{
	const struct loading *loading = context;

	load(loading->fleet, loading->setup, MARK_DOUBT, aircraft);
}

/* Convert a mark `unlisted` of release 2.0.0-rc.1 to a doubt. Its text ends
 * with a space and the aircraft. */
static void migrate_unlisted(
	struct fleet *fleet, const struct driver_setup *setup, size_t pad)
{
	struct pad_mark old = {"unlisted", setup->pads[pad], ""};
	char text[MARK_TEXT_SIZE];

	marks_text(setup->data, old, text);
	const char *space = strchr(text, ' ');
	if (space == NULL)
		return;

	const char *aircraft =
		strcmp(space + 1, DRIVER_SEVERAL) == 0 ? "" : space + 1;
	if (marks_put_number(setup->data,
		    mark_of(setup, MARK_DOUBT, pad, aircraft), fleet->now))
		(void)marks_put(setup->data, old, false);
	else
		fleet->pads[pad].doubted_at = fleet->now;
}

void memory_load_doubts(struct fleet *fleet, const struct driver_setup *setup)
{
	for (size_t pad = 0; pad < setup->pad_count; pad++)
		migrate_unlisted(fleet, setup, pad);

	fleet->marked = load(fleet, setup, MARK_DOUBT, "");
	marks_list(setup->data, kinds[MARK_DOUBT], on_doubt,
		&(struct loading){fleet, setup});
}

/* Write or remove the mark of the first pad in `changed`, and record that in
 * `marked`. Return false if `changed` is empty. */
static bool save_mark(struct fleet *fleet, const struct driver_setup *setup,
	enum disk_mark kind, const char *aircraft, unsigned *marked,
	unsigned changed)
{
	if (changed == 0)
		return false;

	size_t pad = (size_t)__builtin_ctz(changed);
	bool is_new = (*marked >> pad & 1) == 0;
	if (marks_put_number(setup->data, mark_of(setup, kind, pad, aircraft),
		    is_new ? fleet->now : 0))
		*marked ^= 1u << pad;
	else
		fleet->failed_at = fleet->now;
	return true;
}

/* Write one new mark, or remove one old mark. Return false if there is none. */
static bool save_change(
	struct fleet *fleet, const struct driver_setup *setup, bool is_new)
{
	unsigned pads = fleet_unrecorded(fleet);

	if (save_mark(fleet, setup, MARK_DOUBT, "", &fleet->marked,
		    is_new ? pads & ~fleet->marked : fleet->marked & ~pads))
		return true;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];
		struct vehicle_marks marks = fleet_marks(fleet, vehicle);

		for (enum disk_mark kind = 0; kind < MARK_KINDS; kind++) {
			unsigned *marked = &vehicle->marked.pads[kind];

			pads = marks.pads[kind];
			if (save_mark(fleet, setup, kind, vehicle->aircraft,
				    marked,
				    is_new ? pads & ~*marked : *marked & ~pads))
				return true;
		}
	}
	return false;
}

bool memory_save_marks(struct fleet *fleet, const struct driver_setup *setup)
{
	/* New marks go first, so that a crash loses no doubt. */
	return llabs(fleet->now - fleet->failed_at) >= RETRY_MS &&
	       (save_change(fleet, setup, true) ||
		       save_change(fleet, setup, false));
}

/* ---- flights ---- */

/* The mark has the landing's id in place of a pad, so it counts for no other
 * flight. */
static struct pad_mark left_mark(char id[ID_TEXT_SIZE],
	const struct inbound_flight *flight, const char *aircraft)
{
	hex_encode(id, view_of(&flight->id, sizeof(flight->id)));
	return (struct pad_mark){"left", id, aircraft};
}

void memory_sync_flights(struct mav *mav)
{
	const struct directory *data = mav->setup.data;

	for (size_t i = 0; i < mav->lookout.fleet.vehicle_count; i++) {
		const char *aircraft = mav->lookout.fleet.vehicles[i].aircraft;
		struct inbound_flight *flight =
			&mav->lookout.contacts[i].flight;
		struct inbound_flight *stored = &mav->links[i].stored;
		bool is_new = (flight->until == 0) != (stored->until == 0) ||
			      memcmp(&flight->id, &stored->id,
				      sizeof(flight->id)) != 0;
		char id[ID_TEXT_SIZE];

		if (is_new && stored->has_left)
			(void)marks_put(
				data, left_mark(id, stored, aircraft), false);
		if (is_new)
			flight->has_left = marks_has(
				data, left_mark(id, flight, aircraft));
		else if (flight->has_left && !stored->has_left)
			(void)marks_put(
				data, left_mark(id, flight, aircraft), true);
		*stored = *flight;
	}
}
