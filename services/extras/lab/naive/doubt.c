/* lab/naive/doubt.c -- see doubt.h. */
#include "doubt.h"

#include <string.h>

#include "differs.h"
#include "list.h"

void naive_add_doubt(struct naive_doubts *doubts, struct naive_doubt doubt)
{
	for (size_t i = 0; i < doubts->count; i++) {
		if (strcmp(doubts->items[i].aircraft, doubt.aircraft) == 0 &&
			id_equal(&doubts->items[i].landing, &doubt.landing)) {
			doubt.is_reported |= doubts->items[i].is_reported;
			doubts->items[i] = doubt;
			return;
		}
	}
	if (doubts->count < 3)
		doubts->items[doubts->count++] = doubt;
	else if (doubt.unseen_of == 0)
		doubts->items[2] = (struct naive_doubt){doubt.time};
}

void naive_leave_doubt(struct naive *naive, const struct naive_entry *entry)
{
	struct naive_doubt doubt = {naive->now};

	if (naive->protocol.version < 4 || !entry->airborne ||
		entry->disputed || entry->start > naive->now)
		return;
	memcpy(doubt.aircraft, entry->aircraft, sizeof(doubt.aircraft));
	if (entry->unbooked)
		doubt.landing = entry->id;
	if (entry->unbooked && !entry->seen)
		doubt.unseen_of =
			1 + (size_t)(naive_party(naive, &entry->owner) -
				     naive->parties);

	for (size_t pad = 0; pad < NAIVE_PADS; pad++) {
		const struct naive_doubts *other =
			&naive->doubts[entry->port][pad];

		for (size_t i = 0; pad != entry->pad && i < other->count; i++) {
			if (doubt.unseen_of != 0 &&
				other->items[i].unseen_of == doubt.unseen_of)
				return;
		}
	}
	naive_add_doubt(&naive->doubts[entry->port][entry->pad], doubt);
}

void naive_end_doubts(const struct naive *naive, struct naive_doubts *doubts,
	time_ms time, const struct id *landing)
{
	size_t count = 0;

	for (size_t i = 0; i < doubts->count; i++) {
		const struct naive_doubt *at = &doubts->items[i];

		if (landing != NULL ? !id_equal(&at->landing, landing)
				    : time < at->time && at->time <= naive->now)
			doubts->items[count++] = *at;
	}
	doubts->count = count;
}

bool naive_doubts_differ(struct naive *naive, const struct naive_doubts *own,
	const struct record_pad *real)
{
	if (naive_differs(naive, "doubts", own->count, real->doubts_count))
		return true;
	for (size_t i = 0; i < own->count; i++) {
		if (naive_differs(naive, "the time of a doubt",
			    (uint64_t)own->items[i].time,
			    real->doubts[i].time) ||
			naive_differs(naive, "a reported doubt",
				own->items[i].is_reported,
				real->doubts[i].reported) ||
			naive_differs(naive, "the aircraft of a doubt", 1,
				view_equal(view_text(own->items[i].aircraft),
					real->doubts[i].aircraft)))
			return true;
	}
	return false;
}
