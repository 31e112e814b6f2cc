/* controller/drivers/mavlink/unlisted.c -- see unlisted.h.
 */
#include "unlisted.h"

#include <perch/client.h>
#include <stdio.h>
#include <string.h>

#include "po/po.h"

enum { SOON_MS = 3 * 3600000 }; /* longer than a flight to this port */

/* True if an unlisted aircraft may have landed on the pad unseen. The staff's
 * report of an empty pad ends that doubt only if it was made after the
 * landing's window: before that, the aircraft could still come. A stay on the
 * ledger becomes a claim in fleet_timetable.c. */
static bool may_be_there(const struct unlisted_pad *pad,
	const struct perch_reservation *r, time_ms now)
{
	return (r->flags & (PERCH_AIRBORNE | PERCH_DISPUTED)) ==
		       PERCH_AIRBORNE &&
	       r->movement != PERCH_DEPARTURE && r->start <= now &&
	       pad->vacated_at < r->end;
}

void unlisted_timetable(struct unlisted *unlisted, const struct fleet *fleet,
	const struct driver_setup *setup, const struct perch_reservation *list,
	size_t count)
{
	unlisted->is_expected = false;
	for (size_t i = 0; i < setup->pad_count; i++)
		unlisted->pads[i].aircraft[0] = '\0';

	for (size_t i = 0; i < count; i++) {
		const struct perch_reservation *r = &list[i];
		const struct vehicle *vehicle = fleet_find(fleet, r->aircraft);
		int pad = driver_pad(setup, r->pad);

		if (r->aircraft[0] == '\0' || pad < 0)
			continue;
		/* An aircraft with a wrong key is silent. */
		if (r->start < fleet->now + SOON_MS &&
			(vehicle == NULL || fleet_is_silent(fleet, vehicle)))
			unlisted->is_expected = true;
		if (vehicle != NULL)
			continue;

		if (may_be_there(&unlisted->pads[pad], r, fleet->now))
			memcpy(unlisted->pads[pad].aircraft, r->aircraft,
				sizeof(r->aircraft));
	}
}

void unlisted_pad_state(
	const struct unlisted_pad *pad, struct pad_state *state, bool japanese)
{
	char text[2 * DRIVER_REASON_SIZE];

	if (pad->aircraft[0] == '\0')
		return;
	state->unheard[0] = '\0'; /* a silence is not the only doubt */
	if (state->is != PAD_EMPTY)
		return;

	state->is = PAD_UNKNOWN;
	snprintf(text, sizeof(text),
		po_text(japanese, "not listed, may be here: %s"),
		pad->aircraft);
	driver_copy_reason(state->refusal, view_text(text));
}
