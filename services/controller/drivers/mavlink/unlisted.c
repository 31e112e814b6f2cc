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
	const struct perch_reservation *r, time_ms due_until)
{
	struct unlisted_claim claim = {.due_until = due_until};
	struct view company =
		view_of(&r->operator_key, sizeof(r->operator_key));
	struct hash hash = hash_parts(&company, 1);

	hex_encode(claim.owner, view_of(&hash, UNLISTED_OWNER_SIZE / 2));
	memcpy(claim.aircraft, r->aircraft, sizeof(claim.aircraft));
	if (!fleet_may_be_seen(r))
		memcpy(claim.unseen_of, claim.owner, sizeof(claim.owner));
	return claim;
}

static void show_claim(
	struct unlisted_pad *pad, const struct unlisted_claim *claim)
{
	if (pad->aircraft[0] == '\0')
		memcpy(pad->aircraft, claim->aircraft, sizeof(pad->aircraft));
}

void unlisted_restore(
	struct unlisted_pad *pad, const struct unlisted_claim *claim)
{
	pad->claim = *claim;
	show_claim(pad, claim);
}

bool unlisted_is_same(
	const struct unlisted_claim *a, const struct unlisted_claim *b)
{
	return strcmp(a->owner, b->owner) == 0 &&
	       strcmp(a->aircraft, b->aircraft) == 0;
}

static bool is_seen(const struct unlisted_claim *claim)
{
	return claim->unseen_of[0] == '\0';
}

/* Keep the claim of a landing that is due, in place of the same aircraft's
 * claim on another pad. An unseen flight does not move the claim of a seen one.
 * Return false if the company's unseen flights may close no further pad. */
static bool keep_claim(struct unlisted *unlisted, size_t pad,
	const struct unlisted_claim *claim)
{
	struct unlisted_claim *kept = &unlisted->pads[pad].claim;
	size_t others = 0;

	for (size_t i = 0; i < PERCH_PADS_MAX; i++) {
		struct unlisted_claim *old = &unlisted->pads[i].claim;

		if (i != pad && unlisted_is_same(old, claim) &&
			(is_seen(claim) || !is_seen(old)))
			*old = (struct unlisted_claim){0};
		others += strcmp(old->unseen_of, claim->owner) == 0;
	}

	if (kept->aircraft[0] == '\0') {
		if (!is_seen(claim) && others >= FLEET_UNHEARD_PADS)
			return false;
		*kept = *claim;
	}
	if (!unlisted_is_same(kept, claim)) {
		memcpy(kept->aircraft, DRIVER_SEVERAL, sizeof(DRIVER_SEVERAL));
		kept->owner[0] = '\0';
	}
	if (is_seen(claim))
		kept->unseen_of[0] = '\0';
	if (kept->due_until < claim->due_until)
		kept->due_until = claim->due_until;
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
static void ask_for_look(
	struct unlisted *unlisted, struct fleet *fleet, size_t pad)
{
	struct unlisted_pad *p = &unlisted->pads[pad];

	if (!p->is_over || p->unclaimed_until == 0)
		return;
	if (!is_covered(p->unclaimed_until, p->vacated_at))
		fleet->needs_look |= 1u << pad;
	p->unclaimed_until = 0;
}

/* Let a pad's claim make it unknown. The fleet takes over the claim of an
 * aircraft that is listed by now, because its reports can end that claim. */
static void apply_claim(
	struct unlisted *unlisted, struct fleet *fleet, size_t pad)
{
	struct unlisted_claim *claim = &unlisted->pads[pad].claim;

	if (claim->due_until > fleet->now) /* the clock was set back */
		claim->due_until = fleet->now;
	if (claim->owner[0] == '\0' ||
		fleet_find(fleet, claim->aircraft) == NULL) {
		show_claim(&unlisted->pads[pad], claim);
	} else {
		fleet_claim(fleet, claim->aircraft, pad);
		*claim = (struct unlisted_claim){0};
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

		bool is_missed = fleet_has_missed(fleet, r, pad);
		if (vehicle != NULL ||
			(!is_missed && !may_be_there(&unlisted->pads[pad], r,
					       fleet->now)))
			continue;

		bool is_over = r->end < fleet->now && !is_missed;
		struct unlisted_claim claim =
			claim_of(r, is_over ? r->end : fleet->now);
		if (!keep_claim(unlisted, (size_t)pad, &claim) &&
			unlisted->pads[pad].unclaimed_until < claim.due_until)
			unlisted->pads[pad].unclaimed_until = claim.due_until;
		show_claim(&unlisted->pads[pad], &claim);
		unlisted->pads[pad].is_over = false;
	}
	for (size_t i = 0; i < setup->pad_count; i++) {
		apply_claim(unlisted, fleet, i);
		ask_for_look(unlisted, fleet, i);
	}
}

void unlisted_vacated(struct unlisted *unlisted, size_t pad, time_ms at)
{
	struct unlisted_pad *p = &unlisted->pads[pad];

	p->vacated_at = at;
	if (is_covered(p->claim.due_until, at))
		p->claim = (struct unlisted_claim){0};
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
