/* controller/drivers/mavlink/memory.c -- see memory.h.
 */
#include "memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "controller/io/marks.h"

enum { RETRY_MS = 10000, ID_TEXT_SIZE = 2 * sizeof(struct perch_id) + 1 };

/* ---- claims ---- */

static const char *const kinds[MARK_KINDS] = {"claim", "vacated", "home",
	"in-time", "stood", "lifted", "presumed", "nearby"};

static void load(struct fleet *fleet, const struct driver_setup *setup,
	const char *aircraft)
{
	struct claim_marks marks = {0};

	for (size_t kind = 0; kind < MARK_KINDS; kind++) {
		for (size_t pad = 0; pad < setup->pad_count; pad++) {
			struct pad_mark mark = {
				kinds[kind], setup->pads[pad], aircraft};

			if (!marks_has(setup->data, mark))
				continue;
			marks.pads[kind] |= 1u << pad;
			if (kind == MARK_LIFTED)
				marks.lifted_at =
					marks_number(setup->data, mark);
		}
	}

	struct vehicle *vehicle = fleet_restore(fleet, aircraft, marks);
	for (size_t pad = 0; vehicle != NULL && pad < setup->pad_count; pad++)
		vehicle->stored_at[pad] = marks_number(
			setup->data, (struct pad_mark){kinds[MARK_CLAIM],
					     setup->pads[pad], aircraft});
}

struct vehicle *memory_add(struct fleet *fleet,
	const struct driver_setup *setup, const char *aircraft, int home)
{
	load(fleet, setup, aircraft);
	return fleet_add(fleet, aircraft, home);
}

struct loading {
	struct fleet *fleet;
	const struct driver_setup *setup;
};

static void on_claim(void *context, const char *aircraft)
{
	const struct loading *loading = context;

	/* There is room: they all had an entry, and none is listed yet. */
	load(loading->fleet, loading->setup, aircraft);
}

static struct pad_mark doubt_mark(const struct driver_setup *setup, size_t pad)
{
	return (struct pad_mark){"doubt", setup->pads[pad], ""};
}

void memory_load_claims(struct fleet *fleet, const struct driver_setup *setup)
{
	for (size_t pad = 0; pad < setup->pad_count; pad++) {
		if (marks_has(setup->data, doubt_mark(setup, pad)))
			fleet->stored_unusable |= 1u << pad;
	}
	fleet->unusable |= fleet->stored_unusable;
	marks_list(setup->data, kinds[MARK_CLAIM], on_claim,
		&(struct loading){fleet, setup});
}

/* Write one of the aircraft's new marks, or remove one of its old marks. Return
 * false if there is none. */
static bool save_mark(struct fleet *fleet, const struct driver_setup *setup,
	struct vehicle *vehicle, bool is_new)
{
	struct claim_marks marks = fleet_marks(vehicle);

	/* The claim is written first and removed last: only it has a time. */
	for (size_t i = 0; i < MARK_KINDS; i++) {
		size_t kind = is_new ? i : MARK_KINDS - 1 - i;
		unsigned *marked = &vehicle->marked.pads[kind];
		unsigned changed = is_new ? marks.pads[kind] & ~*marked
					  : *marked & ~marks.pads[kind];

		if (changed == 0)
			continue;

		int pad = __builtin_ctz(changed);
		struct pad_mark mark = {
			kinds[kind], setup->pads[pad], vehicle->aircraft};
		time_ms time = kind == MARK_LIFTED  ? marks.lifted_at
			       : kind == MARK_CLAIM ? fleet->now
						    : 0;
		if (time != 0 && is_new
				? marks_put_number(setup->data, mark, time)
				: marks_put(setup->data, mark, is_new))
			*marked ^= 1u << pad;
		else
			fleet->failed_at = fleet->now;
		return true;
	}
	return false;
}

static bool has_failed_lately(const struct fleet *fleet)
{
	return llabs(fleet->now - fleet->failed_at) < RETRY_MS;
}

bool memory_save_claims(struct fleet *fleet, const struct driver_setup *setup)
{
	if (has_failed_lately(fleet))
		return false;

	unsigned changed = fleet->unusable ^ fleet->stored_unusable;
	if (changed != 0) {
		size_t pad = (size_t)__builtin_ctz(changed);

		if (marks_put(setup->data, doubt_mark(setup, pad),
			    (fleet->unusable >> pad & 1) != 0))
			fleet->stored_unusable ^= 1u << pad;
		else
			fleet->failed_at = fleet->now;
		return true;
	}

	/* New claims go first, so a crash leaves rather too many. */
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		if (save_mark(fleet, setup, &fleet->vehicles[i], true) ||
			save_mark(fleet, setup, &fleet->vehicles[i], false))
			return true;
	}
	return false;
}

/* ---- claims of aircraft that were never listed ---- */

/* The mark's text is `unseen_of`, a slash, the owner, a space, the aircraft. */
static struct pad_mark unlisted_mark(const struct mav *mav, size_t pad)
{
	return (struct pad_mark){"unlisted", mav->setup.pads[pad], ""};
}

void memory_load_unlisted(struct mav *mav)
{
	for (size_t pad = 0; pad < mav->setup.pad_count; pad++) {
		struct unlisted_claim *claim = &mav->stored_claims[pad];
		char text[MARK_TEXT_SIZE];

		marks_text(mav->setup.data, unlisted_mark(mav, pad), text);
		const char *slash = strchr(text, '/');
		const char *space = slash != NULL ? strchr(slash, ' ') : NULL;
		if (space == NULL)
			continue;

		snprintf(claim->unseen_of, sizeof(claim->unseen_of), "%.*s",
			(int)(slash - text), text);
		snprintf(claim->owner, sizeof(claim->owner), "%.*s",
			(int)(space - slash - 1), slash + 1);
		snprintf(claim->aircraft, sizeof(claim->aircraft), "%.*s",
			PERCH_NAME_MAX, space + 1);
		claim->due_until = mav->lookout.fleet.now;
		unlisted_restore(&mav->lookout.unlisted.pads[pad], claim);
	}
}

/* Write one new or changed claim, or remove the mark of one that has ended.
 * Return false if there is none. */
static bool save_unlisted(struct mav *mav, bool is_new)
{
	for (size_t pad = 0; pad < mav->setup.pad_count; pad++) {
		const struct unlisted_claim *claim =
			&mav->lookout.unlisted.pads[pad].claim;
		const struct unlisted_claim *stored = &mav->stored_claims[pad];
		struct pad_mark mark = unlisted_mark(mav, pad);
		char text[MARK_TEXT_SIZE];

		if ((claim->aircraft[0] != '\0') != is_new ||
			(unlisted_is_same(claim, stored) &&
				strcmp(claim->unseen_of, stored->unseen_of) ==
					0))
			continue;

		snprintf(text, sizeof(text), "%s/%s %s", claim->unseen_of,
			claim->owner, claim->aircraft);
		if (is_new ? marks_put_text(mav->setup.data, mark, text)
			   : marks_put(mav->setup.data, mark, false))
			mav->stored_claims[pad] = *claim;
		else
			mav->lookout.fleet.failed_at = mav->lookout.fleet.now;
		return true;
	}
	return false;
}

bool memory_save_unlisted(struct mav *mav)
{
	/* New claims go first, so a crash leaves rather too many. */
	return !has_failed_lately(&mav->lookout.fleet) &&
	       (save_unlisted(mav, true) || save_unlisted(mav, false));
}

/* ---- flights ---- */

static const struct pad_mark ended_mark = {"ended", "", ""};

void memory_load_ended(struct mav *mav)
{
	mav->stored_ended = marks_number(mav->setup.data, ended_mark);
	mav->lookout.fleet.last_ended = mav->stored_ended;
}

void memory_save_ended(struct mav *mav)
{
	struct fleet *fleet = &mav->lookout.fleet;

	if (fleet->last_ended == mav->stored_ended || has_failed_lately(fleet))
		return;
	if (marks_put_number(mav->setup.data, ended_mark, fleet->last_ended))
		mav->stored_ended = fleet->last_ended;
	else
		fleet->failed_at = fleet->now;
}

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

/* ---- the staff's reports ---- */

static struct pad_mark checked_mark(const struct mav *mav, size_t pad)
{
	return (struct pad_mark){"checked", mav->setup.pads[pad], ""};
}

void memory_load_vacated(struct mav *mav)
{
	for (size_t i = 0; i < mav->setup.pad_count; i++)
		mav->lookout.unlisted.pads[i].vacated_at =
			marks_number(mav->setup.data, checked_mark(mav, i));
}

void memory_save_vacated(struct mav *mav)
{
	struct fleet *fleet = &mav->lookout.fleet;

	for (size_t pad = 0; pad < mav->setup.pad_count; pad++) {
		if ((mav->unsaved_reports >> pad & 1) == 0)
			continue;

		/* The next process skips a report that has this mark. If the
		 * claims that the report has ended were still on disk, they
		 * would come back, and the staff would have to report again. */
		while (memory_save_claims(fleet, &mav->setup) ||
			memory_save_unlisted(mav))
			continue;
		if (has_failed_lately(fleet))
			return;

		if (marks_put_number(mav->setup.data, checked_mark(mav, pad),
			    mav->lookout.unlisted.pads[pad].vacated_at))
			mav->unsaved_reports &= ~(1u << pad);
		else
			fleet->failed_at = fleet->now;
	}
}
