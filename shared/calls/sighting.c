/* calls/sighting.c -- see sighting.h. */
#include "calls/sighting.h"

#include <string.h>

#include "client/history.h"

enum { LATE_START_MS = 1000 };

struct sighting sighting_of(const struct perch_reservation *seen)
{
	if (seen->state == PERCH_NONE && seen->port[0] == '\0')
		return (struct sighting){SIGHTING_NONE, {seen->id}};
	return (struct sighting){SIGHTING_CALLER, *seen};
}

unsigned sighting_version(const struct sighting *self)
{
	return self->source == SIGHTING_NONE ? VERSION_UNSEEN
					     : self->reservation.version;
}

void sighting_update(struct perch_reservation *self,
	const struct perch_outcome *shown, unsigned flags)
{
	const unsigned outdated = PERCH_EMERGENCY | PERCH_INSISTS |
				  PERCH_WENT_AROUND | PERCH_UNIDENTIFIED |
				  PERCH_ON_PAD;

	memcpy(self->port, shown->port, sizeof(self->port));
	memcpy(self->pad, shown->pad, sizeof(self->pad));
	self->start = shown->start;
	self->end = shown->end;
	self->state = shown->state;
	self->version = shown->version;
	self->asked = self->until = 0;
	self->flags = (self->flags & ~outdated) | flags;
}

/* A declaration gives a new window, and a vacated landing is contingent. */
bool sighting_is_explained(
	const struct sighting *self, const struct perch_outcome *refusal)
{
	return refusal->start == self->reservation.start &&
	       refusal->state != PERCH_CONTINGENT;
}

/* True if a landing has another pad, or a new emergency. */
static bool is_rerouted(const struct perch_reservation *seen,
	const struct perch_reservation *present)
{
	bool knows_emergency = (seen->flags & PERCH_EMERGENCY) != 0 &&
			       seen->start == present->start;

	return ((present->flags & PERCH_EMERGENCY) != 0 && !knows_emergency) ||
	       !history_same_pad(seen, present);
}

bool sighting_may_go_around(
	const struct sighting *self, const struct perch_reservation *present)
{
	const struct perch_reservation *seen = &self->reservation;

	/* A caller's own requests may have renewed the window since its read.
	 * A window that changes during the call is a colleague's diversion. */
	if (self->source == SIGHTING_FRESH &&
		(present->start != seen->start || present->end != seen->end))
		return false;
	return !is_rerouted(seen, present) && !reservation_has_landed(present);
}

bool sighting_may_end(
	const struct sighting *self, const struct perch_reservation *present)
{
	const struct perch_reservation *seen = &self->reservation;
	bool is_recalled = reservation_has_landed(seen) &&
			   !reservation_has_landed(present);

	return !is_rerouted(seen, present) &&
	       (present->flags & PERCH_WENT_AROUND) == 0 && !is_recalled;
}

/* An emergency's window begins with its declaration, or a moment later if that
 * start is taken. This machine's clock may be behind, but no emergency is
 * confirmed, or begins long after the newest block. */
bool sighting_is_older(const struct perch_outcome *refusal, time_ms began,
	time_ms now, time_ms ledger_time)
{
	bool is_planned = refusal->state == PERCH_CONFIRMED ||
			  (ledger_time != 0 &&
				  refusal->start > ledger_time + LATE_START_MS);

	return refusal->start < began || (refusal->start > now && is_planned);
}
