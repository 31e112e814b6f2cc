/* port/core/guard.c -- withdraws clearances on pads that are not safe any
 * more, or whose device refuses.
 *
 * The controller never closes a pad: most trouble passes within seconds, and a
 * closure would end reservations of hours. It withdraws the clearance, and
 * reports the pad as unusable (unusable.c). decision.c stops the device.
 */
#include "guard.h"

#include <stdlib.h>
#include <string.h>

#include "actions.h"
#include "po/po.h"
#include "query.h"
#include "unusable.h"

/* A reservation that begins within this time makes a pad's state matter. */
enum { NEAR_MS = 60000 };

static bool is_taking_off(
	const struct core *core, const struct core_reservation *reservation)
{
	return core_is_cleared(core, reservation) &&
	       reservation->ledger.movement == PERCH_DEPARTURE;
}

/* True if the pad is only silent because its aircraft is switched off, as in a
 * dock at night: nobody is to land there soon, and nobody waits for it. */
static bool is_asleep(struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];
	const struct core_reservation *occupant = core_occupant(core, pad);
	bool is_there = occupant != NULL || core_was_occupied(p);

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *reservation =
			&core->reservations[i];
		const struct perch_reservation *r = &reservation->ledger;
		bool is_departure =
			r->movement == PERCH_ANY
				? strcmp(r->aircraft, p->state.aircraft) == 0
				: r->movement == PERCH_DEPARTURE;

		if (reservation->pad != pad || reservation == occupant ||
			r->end <= core->now || r->start > core->now + NEAR_MS)
			continue;
		if (!is_departure || core_is_waiting(core, reservation))
			return false;
		is_there = true;
	}
	return is_there && (p->state.refusal[0] == '\0' || p->state.is_silent);
}

/* Decide to revoke the pad's clearance. Its lock gets no further order, even if
 * the trouble passes before the ledger has the `revoke`. */
static void withdraw(struct core *core, size_t pad)
{
	core->pads[pad].revoked_lock = core_lock(core, pad)->number;
}

/* Send the `revoke` that withdraw has decided on, unless the movement was
 * measured meanwhile. The `revoke` could overtake that movement's report, which
 * needs the clearance. */
static void send_revoke(struct core *core,
	const struct core_reservation *cleared, struct core_actions *out)
{
	const struct perch_reservation *r = &cleared->ledger;
	struct core_pad *p = &core->pads[cleared->pad];
	struct core_tx tx = core_tx_of(CORE_TX_REVOKE, cleared->pad, cleared);
	bool has_moved =
		r->movement == PERCH_ARRIVAL
			? core_has_unreported_landing(core, r->aircraft)
			: core_has_flown(core, cleared->pad);

	if (p->revoked_lock == p->ledger.lock->number && !has_moved)
		core_submit(core, &p->revoking, &tx, out);
}

/* Return why nobody knows the pad's state, or NULL to leave its report as it
 * is. A driver has no reason for a moment while its measurement changes. */
static const char *explain_unknown(
	const struct core *core, const struct core_pad *p)
{
	if (p->state.refusal[0] != '\0')
		return p->state.refusal;
	if (core_is_reported(p) &&
		core->now - p->explained_at < CORE_UNKNOWN_MS)
		return NULL;
	return po_text(core->config.japanese,
		"state unknown: the pad's device is silent");
}

/* Withdraw the clearance on a pad whose state nobody knows. Return the reason
 * to report, or NULL. */
static const char *guard_unknown(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *cleared = core_find_cleared(core, pad);
	const char *reason = explain_unknown(core, p);

	/* Keep the clearance of a take-off. The aircraft may have left while
	 * the pad is unknown, and the later report of that take-off needs the
	 * clearance. */
	if (cleared != NULL ? is_taking_off(core, cleared)
			    : core_find_unreported(core, pad, "") != NULL)
		return reason;

	if (!p->is_shut)
		p->is_shut = core_add_action(out, ACTION_CLOSE, pad) != NULL;
	if (cleared != NULL)
		withdraw(core, pad);
	return reason;
}

/* Abort a take-off that the device refuses, and revoke its clearance when the
 * aircraft is seen to stay. The reservation keeps the reason until then, so
 * that the order is not repeated. */
static void stop_take_off(struct core *core, struct core_reservation *cleared)
{
	const struct core_pad *p = &core->pads[cleared->pad];

	if (cleared->refusal[0] == '\0' && p->refused_since != 0) {
		memcpy(cleared->refusal, p->state.refusal,
			sizeof(cleared->refusal));
		cleared->refused_at = core->now;
	}
	if (cleared->refusal[0] != '\0' && p->state.is == PAD_OCCUPIED &&
		p->state.measured >= cleared->refused_at + CORE_ABORT_MS)
		withdraw(core, cleared->pad);
}

/* Return why the device refuses, if that lasts or somebody waits; else NULL. A
 * landing that is ordered goes on: the aircraft must come down. */
static const char *guard_refused(struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];
	const char *kept = NULL;
	bool is_awaited = false;

	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *r = &core->reservations[i];

		if (r->pad != pad)
			continue;
		if (is_taking_off(core, r))
			stop_take_off(core, r);
		else
			r->refusal[0] = '\0';
		if (r->refusal[0] != '\0')
			kept = r->refusal;
		is_awaited |= core_is_waiting(core, r);
	}

	if (p->refused_since != 0 &&
		(is_awaited || core->now - p->refused_since >= CORE_UNKNOWN_MS))
		return p->state.refusal;
	return kept;
}

/* True if another aircraft uses the group's approach, as in a failsafe, before
 * the cleared movement has begun. Later it is safer to finish that movement. */
static bool has_lost_approach(const struct core *core,
	const struct core_reservation *cleared, bool is_arrival)
{
	const struct perch_reservation *r = &cleared->ledger;
	const struct pad_state *state = &core->pads[cleared->pad].state;
	bool has_begun = strcmp(state->overhead, r->aircraft) == 0 ||
			 strcmp(state->overhead, DRIVER_SEVERAL) == 0 ||
			 (state->is == PAD_OCCUPIED) == is_arrival;

	for (size_t i = 0; i < core->port.pads_count && !has_begun; i++) {
		const char *other = core->pads[i].state.settled_overhead;

		if (other[0] != '\0' && strcmp(other, r->aircraft) != 0 &&
			core_same_group(core, cleared->pad, i))
			return true;
	}
	return false;
}

static bool is_known(const struct core *core, const struct core_pad *pad)
{
	return pad->state.is != PAD_UNKNOWN &&
	       core->now - pad->state.measured < CORE_UNKNOWN_MS;
}

/* True if a clearance has no order, as after a restart. */
static bool is_unordered(
	const struct core *core, const struct core_reservation *reservation)
{
	return !core->pads[reservation->pad].has_order &&
	       core->now < reservation->ledger.until - CORE_MARGIN_MS;
}

/* Return since when an unknown pad counts against its movement. The moving
 * aircraft's own silence does not: radio links fail near the ground. */
static int64_t doubted_since(const struct core *core, size_t pad,
	const struct core_reservation *reservation, bool is_arrival)
{
	const struct core_pad *p = &core->pads[pad];
	int64_t unheard_at = 0;

	if (reservation == NULL && p->has_order)
		unheard_at = core_unheard_at(core, pad, p->order.aircraft);
	else if (reservation != NULL && !is_unordered(core, reservation) &&
		 !has_lost_approach(core, reservation, is_arrival))
		unheard_at = core_unheard_at(
			core, pad, reservation->ledger.aircraft);
	return unheard_at > p->unknown_since ? unheard_at : p->unknown_since;
}

/* True if the pad has been unknown for too long for this movement, or for its
 * silence to pass unreported if `reservation` is NULL. */
static bool is_long_unknown(const struct core *core, size_t pad,
	const struct core_reservation *reservation, bool is_arrival)
{
	const struct core_pad *p = &core->pads[pad];
	int64_t limit = CORE_UNKNOWN_MS;

	/* The aircraft has reported its touchdown, and the pad is unknown until
	 * that report counts. Wait longer: a withdrawal would stop nothing now,
	 * and would turn the landing into an incursion. */
	if (reservation != NULL && is_arrival && p->state.has_touched_down)
		limit = CORE_TOUCHDOWN_MS;
	else if (p->state.is_precaution &&
		 (reservation == NULL ||
			 !has_lost_approach(core, reservation, is_arrival)))
		limit = CORE_PRECAUTION_MS;
	return p->unknown_since != 0 &&
	       core->now - doubted_since(core, pad, reservation, is_arrival) >=
		       limit;
}

/* True if the pad's known state fits the movement, before or after it. An
 * object without a name may be the landing aircraft, or may be in its way. */
static bool fits_state(const struct core *core,
	const struct core_reservation *reservation, bool is_arrival)
{
	const struct pad_state *state = &core->pads[reservation->pad].state;

	if (has_lost_approach(core, reservation, is_arrival))
		return false;
	if (state->is == PAD_OCCUPIED)
		return core_could_be(reservation, state->aircraft) &&
		       !(is_arrival && core_is_mere_object(state));
	return is_arrival || state->by_air ||
	       core_has_flown(core, reservation->pad);
}

bool core_is_safe(const struct core *core,
	const struct core_reservation *reservation, bool is_arrival)
{
	const struct core_pad *p = &core->pads[reservation->pad];

	if (is_arrival ? core_staff_saw(core, reservation->pad) != NULL
		       : reservation->refusal[0] != '\0')
		return false;
	if (core->config.is_attended)
		return core_recorded_obstacle(core, reservation) ==
		       OBSTACLE_NONE;
	if (!is_known(core, p))
		return !is_long_unknown(
			core, reservation->pad, reservation, is_arrival);
	return fits_state(core, reservation, is_arrival);
}

/* Return when the wait for a missing order has begun. Over a slow link, the
 * pilot has a new clearance seconds before the controller reads it, so count
 * from its block. Go back no further than the age of a current view: after an
 * outage, the device needs some time for the order. */
static int64_t unordered_from(const struct core *core, size_t pad)
{
	const struct perch_lock *lock = core_lock(core, pad);
	int64_t oldest = core->now - CORE_SYNCED_MS;

	if (core->pads[pad].ordered_lock == lock->number ||
		lock->from > core->now)
		return core->now;
	return lock->from > oldest ? lock->from : oldest;
}

/* Withdraw a clearance that has had no order for CORE_PRECAUTION_MS, if the
 * movement has not taken place. Otherwise the pilot would rely on a clearance
 * while the pad shows `stop` (rule 10). */
static void guard_unordered(
	struct core *core, size_t pad, const struct core_reservation *cleared)
{
	struct core_pad *p = &core->pads[pad];
	bool lacks_order = !p->has_order || p->ordered_at == 0 ||
			   p->has_order_failed || p->is_order_outdated;
	bool is_ahead = cleared != NULL &&
			core->now < cleared->ledger.until - CORE_MARGIN_MS &&
			(cleared->ledger.movement == PERCH_ARRIVAL
					? p->state.is == PAD_EMPTY
					: core_is_still_there(core, cleared));

	if (!lacks_order || !is_ahead || !core_is_synced(core))
		p->unordered_since = 0;
	else if (p->unordered_since == 0)
		p->unordered_since = unordered_from(core, pad);
	else if (core->now - p->unordered_since >= CORE_PRECAUTION_MS)
		withdraw(core, pad);
}

/* True if the device has refused for CORE_REFUSED_MS. A shorter refusal does
 * not end a landing's clearance. After a longer one, the pilot must not rely on
 * the clearance, and may want to land elsewhere. */
static bool is_long_refused(const struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];

	return core_is_unusable(p) && p->state.is == PAD_EMPTY &&
	       core->now - p->refused_since >= CORE_REFUSED_MS;
}

static void guard_known(struct core *core, struct core_reservation *cleared,
	struct core_actions *out)
{
	bool is_arrival = cleared->ledger.movement == PERCH_ARRIVAL;

	if (is_arrival &&
		core_is_mere_object(&core->pads[cleared->pad].state) &&
		!cleared->unidentified_reported)
		cleared->unidentified_reported = core_add_obstacle(
			cleared, cleared->pad, OBSTACLE_OBJECT, out);
	if (!fits_state(core, cleared, is_arrival) ||
		(is_arrival && is_long_refused(core, cleared->pad)))
		withdraw(core, cleared->pad);
}

/* A clearance permits one approach. After the device has seen that broken off,
 * the pilot requests again. An emergency's request is still open, so it keeps
 * its clearance. */
static void guard_broken_off(
	struct core *core, size_t pad, const struct core_reservation *cleared)
{
	const struct perch_lock *lock = core_lock(core, pad);
	struct core_pad *p = &core->pads[pad];

	if (p->state.broken_off == p->broken_off)
		return;
	p->broken_off = p->state.broken_off;
	if (lock == NULL || lock->movement != PERCH_ARRIVAL ||
		(cleared != NULL && core_is_emergency(core, cleared)))
		return;
	p->broken_off_lock = lock->number;
	withdraw(core, pad);
}

/* True if the object on the pad may be the aircraft of a take-off that is due.
 */
static bool is_about_to_leave(const struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *reservation =
			&core->reservations[i];
		const struct perch_reservation *r = &reservation->ledger;

		if (reservation->pad == pad && r->movement != PERCH_ARRIVAL &&
			(r->state == PERCH_CONFIRMED ||
				r->state == PERCH_CLEARED) &&
			r->start <= core->now + NEAR_MS && core->now < r->end &&
			core_could_be(
				reservation, core->pads[pad].state.aircraft))
			return true;
	}
	return false;
}

/* True if staff have freed the pad on the ledger, but its device still sees
 * something there. */
static bool contradicts_staff(struct core *core, size_t pad)
{
	struct core_pad *p = &core->pads[pad];

	if (p->state.is == PAD_EMPTY) {
		p->is_unvacated &= p->state.is_vouched;
		return false;
	}

	/* The device shows another aircraft, so the ledger's has gone. The
	 * `vacated` that follows is the controller's own. */
	const struct core_reservation *occupant = core_occupant(core, pad);
	if (occupant != NULL && p->state.is == PAD_OCCUPIED &&
		!core_could_be(occupant, p->state.aircraft))
		p->is_unvacated = false;
	if (core_journal(core, pad)->count > 0 ||
		core_is_pending(core, &p->pending))
		return false;

	if (occupant != NULL || p->ledger.blocked) {
		/* Record that the ledger has something on the pad, unless the
		 * timetable may only lag behind an aircraft that has gone. If
		 * the ledger later frees the pad although the device has not
		 * measured it empty, the staff have done that. */
		p->is_unvacated |=
			core_is_synced(core) &&
			(!p->was_empty ||
				is_long_unknown(core, pad, NULL, false)) &&
			(occupant == NULL ||
				core_could_be(occupant, p->state.aircraft));
		return false;
	}

	return p->is_unvacated && p->state.is == PAD_OCCUPIED &&
	       !is_about_to_leave(core, pad);
}

/* True if a pilot says that the object on the pad is an aircraft, and wants to
 * take off. A mere booking says nothing: its aircraft may be elsewhere. */
static bool asks_to_leave(const struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *take_off =
			&core->reservations[i];

		if (take_off->pad == pad &&
			take_off->ledger.movement == PERCH_DEPARTURE &&
			core_is_waiting(core, take_off) &&
			!core_is_old_request(core, take_off))
			return true;
	}
	return false;
}

/* True if a landing waits because of an object of which the ledger knows
 * nothing: a crate, or an aircraft that has come without a lock while no
 * controller ran. Without a report, the pilot would see a free pad. */
static bool hides_obstacle(struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];

	if (p->state.is != PAD_OCCUPIED ||
		(p->state.aircraft[0] != '\0' && !p->state.by_air) ||
		core_journal(core, pad)->count > 0 || p->ledger.blocked ||
		core->now - p->stands_since < CORE_UNKNOWN_MS ||
		core_occupant(core, pad) != NULL)
		return false;

	/* A request to take off suggests that the object is that pilot's
	 * aircraft, but the aircraft may be elsewhere. So a nameless object is
	 * still reported for an emergency, whose window may overlap the
	 * take-off. */
	bool is_claimed = asks_to_leave(core, pad);
	if (is_claimed && p->state.aircraft[0] != '\0')
		return false;

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *landing = &core->reservations[i];

		if (is_claimed && !core_is_emergency(core, landing))
			continue;
		if (landing->pad == pad &&
			landing->ledger.movement == PERCH_ARRIVAL &&
			(core_is_waiting(core, landing) ||
				(core_may_fly(core, landing) &&
					landing->ledger.start <= core->now)))
			return true;
	}
	return false;
}

/* The program watches an attended pad, and revokes its clearance itself. */
static void guard_attended(
	struct core *core, size_t pad, struct core_actions *out)
{
	const struct core_reservation *cleared = core_find_cleared(core, pad);

	guard_unordered(core, pad, cleared);
	if (cleared != NULL)
		send_revoke(core, cleared, out);
}

void core_guard(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	bool is_measured = is_known(core, p);

	if (core->config.is_attended) {
		guard_attended(core, pad, out);
		return;
	}

	if (is_measured)
		p->unknown_since = 0;
	else if (p->unknown_since == 0)
		p->unknown_since = core->now;

	if (p->state.refusal[0] == '\0')
		p->refused_since = 0;
	else if (p->refused_since == 0 && is_measured)
		p->refused_since = core->now;
	if (p->state.refusal[0] != '\0')
		p->explained_at = core->now;

	struct core_reservation *cleared = core_find_cleared(core, pad);
	bool is_arrival =
		cleared != NULL && cleared->ledger.movement == PERCH_ARRIVAL;
	const char *trouble = NULL;

	if (is_measured) {
		p->is_shut = false;
		trouble = guard_refused(core, pad);
		if (cleared != NULL)
			guard_known(core, cleared, out);
	} else if (is_long_unknown(core, pad, cleared, is_arrival) &&
		   !is_asleep(core, pad)) {
		trouble = guard_unknown(core, pad, out);
	}
	/* The staff see an aircraft that has come without a lock. */
	if (is_arrival && core_staff_saw(core, pad) != NULL)
		withdraw(core, pad);
	guard_unordered(core, pad, cleared);
	guard_broken_off(core, pad, cleared);
	if (cleared != NULL)
		send_revoke(core, cleared, out);

	if (contradicts_staff(core, pad) && trouble == NULL)
		trouble = po_text(core->config.japanese,
			"reported as empty, but its "
			"device sees something on it");
	/* The staff have reported an aircraft that the device does not see.
	 * Just after a lift-off that is no trouble: `departed` is about to end
	 * the staff's report. */
	if (trouble == NULL && is_measured && p->state.is == PAD_EMPTY &&
		core_misses_aircraft(core, pad) &&
		llabs(core->now - p->left_at) > CORE_UNKNOWN_MS)
		trouble = po_text(core->config.japanese,
			"reported as occupied, but its device sees nothing");
	if (trouble == NULL && is_measured && hides_obstacle(core, pad))
		trouble = po_text(core->config.japanese,
			"an unknown object is on the pad");
	core_report_trouble(core, pad, trouble, out);
}
