/* controller/core/offer.c -- see offer.h. */
#include "offer.h"

#include <string.h>

#include "contract/contract.h"
#include "query.h"

enum { KEEP_MS = 5 * 60000 };

/* Return the landing's open offer at this pad, or NULL. */
static struct open_offer *find_offer(const struct core *core, size_t pad,
	const struct core_reservation *landing)
{
	struct open_offer *offers = core_journal(core, pad)->offers;
	int64_t now = core_surely_reached(core);

	for (size_t i = 0; i < JOURNAL_PAD_OFFERS_MAX; i++) {
		if (now < offers[i].until &&
			core_same_id(
				&offers[i].reservation, &landing->ledger.id))
			return &offers[i];
	}
	return NULL;
}

/* Return the reservation's old entry, an unused one, or the one that ends
 * first. */
static struct open_offer *find_room(
	const struct core *core, size_t pad, const struct perch_id *id)
{
	struct open_offer *offers = core_journal(core, pad)->offers;
	struct open_offer *first = offers;

	for (size_t i = 0; i < JOURNAL_PAD_OFFERS_MAX; i++) {
		if (core_same_id(&offers[i].reservation, id))
			return &offers[i];
		if (offers[i].until < first->until)
			first = &offers[i];
	}
	return first;
}

void core_keep_pad(struct core *core, const struct core_reservation *landing,
	size_t pad, int64_t since)
{
	const struct perch_reservation *r = &landing->ledger;

	if (find_offer(core, pad, landing) != NULL)
		return;

	struct open_offer *offer = find_room(core, pad, &r->id);
	*offer = (struct open_offer){r->id, r->nonce,
		.until = earlier_of(r->end, since + KEEP_MS), .start = r->start,
		.wanted_at = landing->wanted_at};
	memcpy(offer->aircraft, r->aircraft, sizeof(offer->aircraft));
	core->is_unsaved = true;
}

/* The ledger may choose the alternate, whichever slot the port has named. */
void core_open_offer(struct core *core, const struct core_reservation *landing)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (i != landing->pad && find_offer(core, i, landing) != NULL)
			return;
	}

	struct open_offer *old = find_offer(core, landing->pad, landing);
	if (old != NULL)
		old->until = 0;
	core_keep_pad(core, landing, landing->pad, core->now);
}

void core_keep_window(struct core *core, const struct core_reservation *landing)
{
	core_open_offer(core, landing);

	struct open_offer *offer = find_offer(core, landing->pad, landing);
	if (offer != NULL) {
		offer->from = offer->start;
		core->is_unsaved = true;
	}
}

void core_keep_after_leaving(
	struct core *core, const struct core_reservation *landing)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct open_offer *offer = find_offer(core, i, landing);

		if (offer != NULL) {
			offer->has_left = true;
			offer->from = offer->start;
			core->is_unsaved = true;
		}
	}
}

/* True if the pilot has chosen the landing's present slot. Each move ends an
 * open request, so a request is for that slot, unless the timetable lacks a
 * move. */
static bool is_accepted(const struct core *core, size_t pad,
	const struct open_offer *offer, const struct core_reservation *landing)
{
	const struct perch_reservation *r = &landing->ledger;
	const struct pending_submit *last = &landing->pending;
	const struct core_note *note = core_note_of(core, &r->id);

	if (landing->withdrawn_height > core->read_height ||
		(last->is_sent && last->tx.kind == CORE_TX_GO_AROUND))
		return false;
	/* The move of an earlier process may still be on its way. */
	if (pad == landing->pad && offer->nonce == r->nonce)
		return false;
	/* The pilot has asked, and has ended that request with a go-around. */
	if (offer->nonce != r->nonce && note != NULL && note->has_gone_around &&
		note->word_height == note->basis_height)
		return true;
	return r->asked != 0 || r->state == PERCH_CLEARED ||
	       core_is_emergency(core, landing);
}

void core_close_offers(struct core *core, size_t pad)
{
	struct open_offer *offers = core_journal(core, pad)->offers;

	for (size_t i = 0; i < JOURNAL_PAD_OFFERS_MAX; i++) {
		if (offers[i].until == 0 || !core_is_synced(core))
			continue;

		const struct core_reservation *landing =
			core_find(core, &offers[i].reservation);
		/* Only the operations show why a landing has gone. */
		bool has_ended = !offers[i].has_left &&
				 core->covered_height >= core->read_height;
		if (landing == NULL
				? has_ended
				: is_accepted(core, pad, &offers[i], landing)) {
			offers[i].until = 0;
			core->is_unsaved = true;
		}
	}
}

void core_resume_offers(struct core *core)
{
	for (size_t pad = 0; pad < core->port.pads_count; pad++) {
		const struct open_offer *offers =
			core_journal(core, pad)->offers;

		for (size_t i = 0; i < JOURNAL_PAD_OFFERS_MAX; i++) {
			struct core_reservation *landing =
				core_find(core, &offers[i].reservation);

			if (offers[i].until != 0 && landing != NULL)
				landing->wanted_at = offers[i].wanted_at;
		}
	}
}

static bool may_still_come(const struct core *core, size_t pad,
	const struct open_offer *offer, const struct core_reservation *self)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *other = &core->reservations[i];

		if (core_same_id(&other->ledger.id, &offer->reservation))
			return other != self && other->pad != pad &&
			       (other->ledger.flags & PERCH_AIRBORNE) != 0;
	}

	/* The aircraft can come back on its next flight. */
	return offer->has_left &&
	       (self == NULL || strncmp(offer->aircraft, self->ledger.aircraft,
					sizeof(offer->aircraft)) != 0);
}

bool core_is_kept(const struct core *core, size_t pad,
	const struct core_reservation *self)
{
	const struct open_offer *offers = core_journal(core, pad)->offers;

	for (size_t i = 0; i < JOURNAL_PAD_OFFERS_MAX; i++) {
		if (offers[i].from <= core->now &&
			core_surely_reached(core) < offers[i].until &&
			may_still_come(core, pad, &offers[i], self))
			return true;
	}
	return false;
}
