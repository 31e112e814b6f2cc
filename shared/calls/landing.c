/* calls/landing.c -- goes around, and ends a flight. Both name the landing's
 * version, and are repeated after a harmless change (sighting.h).
 */
#include <stdio.h>

#include "calls/exchange.h"
#include "calls/reservation.h"
#include "contract/refusal.h"

enum { VERSION_TRIES = 3 };

static const char just_begun[] =
	"the landing's window has just begun, perhaps because a colleague "
	"declared an emergency, and this call would end that emergency; if you "
	"still want to proceed, repeat the call in a few seconds";

/* Return the last refusal if it shows a newer version that may be taken. */
static const struct perch_outcome *newer_version(
	const struct exchange *self, const struct sighting *seen, int tries)
{
	const struct perch_outcome *refusal =
		exchange_refusal(self, REFUSAL_VERSION);

	return refusal != NULL && refusal->port[0] != '\0' &&
			       tries < VERSION_TRIES &&
			       seen->source != SIGHTING_STATED
		       ? refusal
		       : NULL;
}

/* Read the flags that a refusal lacks. The refusal stays the call's error. */
static bool read_flags(struct exchange *self, struct perch_reservation *present)
{
	struct perch_error refused = self->call->error;
	struct perch_id id = present->id;
	bool is_read = exchange_read(self, &id, EXCHANGE_READ_MS, present);

	self->call->error = refused;
	return is_read;
}

/* For a sender that has seen nothing: true if the landing has no emergency from
 * after `began`. Only the ledger's time shows that a window which is ahead of
 * this machine's clock is no such emergency. */
static bool is_older(struct perch_call *call, time_ms began)
{
	struct perch_error refused = call->error;
	time_ms ledger_time = 0;

	if (sighting_is_older(&refused.outcome, began, perch_now(), 0))
		return true;
	(void)ledger_time_read(call, &ledger_time);
	call->error = refused;
	if (sighting_is_older(
		    &refused.outcome, began, perch_now(), ledger_time))
		return true;

	snprintf(call->error.text, sizeof(call->error.text), "%s", just_begun);
	snprintf(call->error.text_ja, sizeof(call->error.text_ja), "%s",
		just_begun);
	return false;
}

/* After a refusal, take the present version of the landing if `is_harmless`
 * accepts it. `wants_flags`: read them also if the refusal would do. */
static bool catch_up(struct exchange *self, struct sighting *seen,
	const struct perch_outcome *refusal, time_ms began, bool wants_flags,
	bool (*is_harmless)(const struct sighting *seen,
		const struct perch_reservation *present))
{
	struct perch_reservation present = seen->reservation;

	sighting_update(&present, refusal, present.flags & PERCH_EMERGENCY);
	if (seen->source == SIGHTING_NONE) {
		*seen = (struct sighting){SIGHTING_FRESH, present};
		return is_older(self->call, began);
	}

	bool is_explained = sighting_is_explained(seen, refusal);
	if ((wants_flags || !is_explained) && !read_flags(self, &present) &&
		!is_explained)
		return false;
	if (!is_harmless(seen, &present))
		return false;
	seen->reservation = present;
	return true;
}

/* ---- go-arounds ---- */

static bool send_go_around(struct exchange *self, const struct sighting *seen,
	const struct perch_place *to, const struct perch_price_limit *limit)
{
	const struct perch_reservation *landing = &seen->reservation;
	/* Without a window, the landing stays. Without its port, the ledger
	 * would try the alternate. */
	struct perch_place own = {landing->port, landing->pad};
	struct perch_price_limit nothing = {0};

	to = to != NULL ? to : &own;
	limit = limit != NULL ? limit : &nothing;
	struct perch_tx *tx = exchange_new_tx();
	enum perch_err err = perch_tx_go_around(tx,
		&(struct perch_go_around){&landing->id, sighting_version(seen),
			to->port, to->pad, to->start, to->end, limit->price,
			limit->hourly, limit->currency});
	return exchange_send(self, &tx, err, seen->source == SIGHTING_NONE);
}

bool exchange_go_around(struct exchange *self, struct sighting *seen,
	const struct perch_place *to, const struct perch_price_limit *limit,
	time_ms began)
{
	for (int tries = 1; !send_go_around(self, seen, to, limit); tries++) {
		const struct perch_outcome *refusal =
			newer_version(self, seen, tries);

		if (refusal == NULL || !catch_up(self, seen, refusal, began,
					       false, sighting_may_go_around))
			return false;
	}
	seen->reservation.movement = PERCH_ARRIVAL;
	sighting_update(&seen->reservation, &self->granted, PERCH_WENT_AROUND);
	return true;
}

bool perch_break_off(struct perch_call *call,
	const struct perch_reservation *seen, const struct perch_place *to,
	const struct perch_price_limit *limit, struct perch_reservation *out)
{
	struct sighting sighting = sighting_of(seen);
	struct exchange exchange = {call};
	time_ms began = perch_now();

	if (!exchange_look(&exchange, &sighting) ||
		!exchange_go_around(&exchange, &sighting, to, limit, began))
		return false;
	*out = sighting.reservation;
	return true;
}

/* ---- the end of a flight ---- */

static bool send_end(struct exchange *self, const struct sighting *seen)
{
	struct perch_tx *tx = exchange_new_tx();
	enum perch_err err = perch_tx_end_flight(
		tx, &seen->reservation.id, sighting_version(seen));
	return exchange_send(self, &tx, err, seen->source == SIGHTING_NONE);
}

bool exchange_end_flight(
	struct exchange *self, struct sighting *seen, time_ms began)
{
	for (int tries = 1; !send_end(self, seen); tries++) {
		const struct perch_outcome *refusal =
			newer_version(self, seen, tries);

		/* A landing that changes during the call may well be in use. */
		if (refusal == NULL || seen->source == SIGHTING_FRESH)
			return false;
		/* No refusal shows a go-around, so this wants the flags. */
		if (!catch_up(
			    self, seen, refusal, began, true, sighting_may_end))
			return false;
	}
	return true;
}

bool perch_end_flight(
	struct perch_call *call, const struct perch_reservation *seen)
{
	struct sighting sighting = sighting_of(seen);
	struct exchange exchange = {call};
	time_ms began = perch_now();

	return exchange_look(&exchange, &sighting) &&
	       exchange_end_flight(&exchange, &sighting, began);
}
