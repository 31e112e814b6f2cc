/* controller/core/revoke.c -- see revoke.h. */
#include "revoke.h"

#include "contract/contract.h"
#include "po/po.h"
#include "query.h"
#include "stop.h"

void core_add_place(struct core_note *note, struct core_place place)
{
	struct core_place *oldest = note->places;

	for (size_t i = 0; i < CORE_PLACES_MAX; i++) {
		if (note->places[i].height == place.height) {
			oldest = &note->places[i];
			break;
		}
		if (note->places[i].height < oldest->height)
			oldest = &note->places[i];
	}
	if (place.height >= oldest->height)
		*oldest = place;
}

/* Take the reservation's last place up to this block, if that is news. */
static void update_place(
	const struct core *core, struct core_revoke *revoke, uint64_t height)
{
	const struct core_note *note = core_note_of(core, &revoke->reservation);

	for (size_t i = 0; note != NULL && i < CORE_PLACES_MAX; i++) {
		const struct core_place *place = &note->places[i];

		if (revoke->place.height < place->height &&
			place->height <= height) {
			revoke->place = *place;
			revoke->has_stopped = false;
		}
	}
}

/* Return the pad on which the `revoke` has ended a permission, or -1. No
 * receipt shows that a closure has diverted a flight, so the timetable counts,
 * too. */
static int find_pad(struct core *core, const struct core_revoke *revoke)
{
	const struct core_reservation *own =
		core_find(core, &revoke->reservation);
	const struct core_place *place = &revoke->place;

	if (own != NULL && place->height < own->pad_height &&
		own->pad_height < revoke->height)
		return (int)own->pad;
	if (place->height != 0)
		return place->pad;
	if (own == NULL)
		return -1;
	return (int)(revoke->height <= own->pad_height ? own->former_pad
						       : own->pad);
}

static void stop(struct core *core, struct core_revoke *revoke)
{
	struct core_note *note = core_note_of(core, &revoke->reservation);
	int pad = find_pad(core, revoke);

	if (revoke->has_stopped || pad < 0)
		return;
	core_stop_pad(core, (size_t)pad,
		po_text(core->config.japanese, "clearance revoked"),
		revoke->height);
	revoke->has_stopped = true;
	if (note != NULL)
		note->revoked_height = revoke->height;
}

/* A process gives no new order before its first current view. Until then it
 * guesses only to stop an order that it has taken over. */
void core_settle_revokes(struct core *core)
{
	for (size_t i = core->revoke_count; i-- > 0;) {
		struct core_revoke *revoke = &core->revokes[i];
		bool is_covered = revoke->height <= core->covered_height;

		/* A block's operations come together and in order. */
		update_place(core, revoke, revoke->height - 1);

		int pad = find_pad(core, revoke);
		if (is_covered || core->synced_at != 0 ||
			(pad >= 0 && core->pads[pad].has_order))
			stop(core, revoke);
		if (is_covered)
			*revoke = core->revokes[--core->revoke_count];
	}
}

void core_end_revokes(struct core *core)
{
	while (core->revoke_count > 0)
		stop(core, &core->revokes[--core->revoke_count]);
}

void core_on_staff_revoke(struct core *core, const struct core_event *event)
{
	struct core_revoke revoke = {event->op->reservation, event->height};
	const struct core_reservation *own =
		core_find(core, &revoke.reservation);
	const struct core_note *note = core_note_of(core, &revoke.reservation);

	/* This process or an earlier one has seen it already. */
	if (event->height <= core->stops_height ||
		(note != NULL && note->revoked_height == event->height))
		return;
	/* The landing of a missing aircraft was ended. */
	int64_t end = own != NULL    ? own->ledger.end
		      : note != NULL ? note->end
				     : 0;
	if (end != 0 && end + OVERDUE_MS <= event->as_of)
		return;

	update_place(core, &revoke, event->height);
	if (core->revoke_count == CORE_REVOKES_MAX)
		stop(core, &revoke);
	else
		core->revokes[core->revoke_count++] = revoke;
	core_settle_revokes(core);
}

void core_on_missed_revoke(struct core *core, const struct core_event *event)
{
	const struct perch_pad *pad = &core->pads[event->pad].ledger;
	/* An earlier end of a report may be a controller's, which has crossed
	 * the `revoke`. */
	bool is_released = pad->unusable[0] == '\0' &&
			   pad->unusable_until > event->as_of + CORE_VALID_MS;

	if (!is_released)
		core_stop_pad(core, event->pad,
			po_text(core->config.japanese, "clearance revoked"),
			event->height);
}
