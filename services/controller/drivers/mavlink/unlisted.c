/* controller/drivers/mavlink/unlisted.c -- see unlisted.h.
 */
#include "unlisted.h"

#include <perch/client.h>
#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "crypto/crypto.h"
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

static struct unlisted_claim claim_of(
	const struct perch_reservation *r, size_t pad, time_ms now)
{
	struct unlisted_claim claim = {
		.pad = pad, .due_until = r->end < now ? r->end : now};
	struct view parts[] = {
		view_of(&r->operator_key, sizeof(r->operator_key)),
		view_text((r->flags & PERCH_SEEN) != 0 ? r->aircraft : "")};
	struct hash hash = hash_parts(parts, sizeof(parts) / sizeof(parts[0]));

	hex_encode(claim.owner, view_of(&hash, UNLISTED_OWNER_SIZE / 2));
	memcpy(claim.aircraft, r->aircraft, sizeof(claim.aircraft));
	return claim;
}

static void show_claim(
	struct unlisted *unlisted, const struct unlisted_claim *claim)
{
	struct unlisted_pad *pad = &unlisted->pads[claim->pad];

	if (pad->aircraft[0] == '\0')
		memcpy(pad->aircraft, claim->aircraft, sizeof(pad->aircraft));
}

static struct unlisted_claim *find_claim(
	struct unlisted *unlisted, const char *owner)
{
	for (size_t i = 0; i < UNLISTED_CLAIMS_MAX; i++) {
		if (strcmp(unlisted->claims[i].owner, owner) == 0)
			return &unlisted->claims[i];
	}
	return NULL;
}

void unlisted_claim(
	struct unlisted *unlisted, const struct unlisted_claim *claim)
{
	struct unlisted_claim *entry = find_claim(unlisted, claim->owner);

	if (entry == NULL)
		entry = find_claim(unlisted, "");
	if (entry != NULL)
		*entry = *claim;
	show_claim(unlisted, claim);
}

/* Let the claims make their pads unknown. The fleet takes over the claim of an
 * aircraft that is listed by now, because its reports can end that claim. */
static void apply_claims(struct unlisted *unlisted, struct fleet *fleet)
{
	for (size_t i = 0; i < UNLISTED_CLAIMS_MAX; i++) {
		struct unlisted_claim *claim = &unlisted->claims[i];

		if (claim->owner[0] == '\0')
			continue;
		if (claim->due_until > fleet->now) /* the clock was set back */
			claim->due_until = fleet->now;
		if (fleet_find(fleet, claim->aircraft) == NULL) {
			show_claim(unlisted, claim);
		} else {
			fleet_claim(fleet, claim->aircraft, claim->pad);
			*claim = (struct unlisted_claim){0};
		}
	}
}

void unlisted_timetable(struct unlisted *unlisted, struct fleet *fleet,
	const struct driver_setup *setup, const struct perch_reservation *list,
	size_t count)
{
	unlisted->is_expected = false;
	for (size_t i = 0; i < setup->pad_count; i++) {
		unlisted->pads[i].aircraft[0] = '\0';
		unlisted->pads[i].is_over = true;
	}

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
		if (vehicle != NULL ||
			!may_be_there(&unlisted->pads[pad], r, fleet->now))
			continue;

		struct unlisted_claim claim =
			claim_of(r, (size_t)pad, fleet->now);
		unlisted_claim(unlisted, &claim);
		unlisted->pads[pad].is_over = false;
	}
	apply_claims(unlisted, fleet);
}

void unlisted_vacated(struct unlisted *unlisted, size_t pad, time_ms at)
{
	unlisted->pads[pad].vacated_at = at;
	for (size_t i = 0; i < UNLISTED_CLAIMS_MAX; i++) {
		struct unlisted_claim *claim = &unlisted->claims[i];

		/* The end of a flight takes a moment to reach the driver. */
		if (claim->pad == pad &&
			claim->due_until <= at + FLEET_SILENT_MS)
			*claim = (struct unlisted_claim){0};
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
	state->is_silent = pad->is_over; /* the log then asks the staff */
	snprintf(text, sizeof(text),
		po_text(japanese, "not listed, may be here: %s"),
		pad->aircraft);
	driver_copy_reason(state->refusal, view_text(text));
}
