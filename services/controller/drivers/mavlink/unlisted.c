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
	struct view company =
		view_of(&r->operator_key, sizeof(r->operator_key));
	struct hash hash = hash_parts(&company, 1);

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

struct unlisted_claim *unlisted_entry(
	struct unlisted_claim claims[UNLISTED_CLAIMS_MAX],
	const struct unlisted_claim *claim)
{
	struct unlisted_claim *unused = NULL;

	for (size_t i = 0; i < UNLISTED_CLAIMS_MAX; i++) {
		if (claims[i].pad == claim->pad &&
			strcmp(claims[i].owner, claim->owner) == 0)
			return &claims[i];
		if (unused == NULL && claims[i].owner[0] == '\0')
			unused = &claims[i];
	}
	return unused;
}

void unlisted_restore(
	struct unlisted *unlisted, const struct unlisted_claim *claim)
{
	struct unlisted_claim *entry = unlisted_entry(unlisted->claims, claim);

	if (entry != NULL)
		*entry = *claim;
	show_claim(unlisted, claim);
}

/* Keep the claim of a landing that is due, in place of the same aircraft's
 * earlier claim. Return false if the company or the table has no room. */
static bool keep_claim(
	struct unlisted *unlisted, const struct unlisted_claim *claim)
{
	size_t others = 0;

	for (size_t i = 0; i < UNLISTED_CLAIMS_MAX; i++) {
		struct unlisted_claim *old = &unlisted->claims[i];

		if (strcmp(old->owner, claim->owner) != 0 ||
			old->pad == claim->pad)
			continue;
		if (strcmp(old->aircraft, claim->aircraft) == 0)
			*old = (struct unlisted_claim){0};
		else
			others++;
	}

	struct unlisted_claim *entry = unlisted_entry(unlisted->claims, claim);
	if (entry == NULL ||
		(entry->owner[0] == '\0' && others >= UNLISTED_COMPANY_CLAIMS))
		return false;

	if (entry->owner[0] == '\0')
		*entry = *claim;
	if (strcmp(entry->aircraft, claim->aircraft) != 0)
		memcpy(entry->aircraft, DRIVER_SEVERAL, sizeof(DRIVER_SEVERAL));
	if (entry->due_until < claim->due_until)
		entry->due_until = claim->due_until;
	return true;
}

/* True if the staff's report of the time `at` covers a landing. The end of a
 * flight takes a moment to reach the driver. */
static bool is_covered(time_ms due_until, time_ms at)
{
	return due_until <= at + FLEET_SILENT_MS;
}

/* Ask the staff to look at a pad after a flight that got no claim. Wait until
 * no landing is due, so that nobody is sent under a descending aircraft. */
static void ask_for_look(struct unlisted_pad *pad)
{
	if (!pad->is_over || pad->unclaimed_until == 0)
		return;
	pad->needs_look = !is_covered(pad->unclaimed_until, pad->vacated_at);
	pad->unclaimed_until = 0;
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
		if (!keep_claim(unlisted, &claim) &&
			unlisted->pads[pad].unclaimed_until < claim.due_until)
			unlisted->pads[pad].unclaimed_until = claim.due_until;
		show_claim(unlisted, &claim);
		unlisted->pads[pad].is_over = false;
	}
	apply_claims(unlisted, fleet);
	for (size_t i = 0; i < setup->pad_count; i++)
		ask_for_look(&unlisted->pads[i]);
}

void unlisted_vacated(struct unlisted *unlisted, size_t pad, time_ms at)
{
	unlisted->pads[pad].vacated_at = at;
	for (size_t i = 0; i < UNLISTED_CLAIMS_MAX; i++) {
		struct unlisted_claim *claim = &unlisted->claims[i];

		if (claim->pad == pad && is_covered(claim->due_until, at))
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
