/* port/core/facts.c -- see facts.h. */
#include "facts.h"

#include <stdlib.h>
#include <string.h>

#include "actions.h"
#include "contract/contract.h"
#include "contract/state/pad.h"
#include "movements.h"
#include "query.h"

/* ---- locks that were not used ---- */

/* True if the interlock would have ended an order for this lock by now. That
 * also covers the order of a controller whose disk is lost. */
static bool has_run_out(
	const struct core *core, size_t pad, const struct perch_lock *lock)
{
	int64_t settled = lock->until - CORE_MARGIN_MS + INTERLOCK_SETTLE_MS;

	return core->pads[pad].state.measured >= settled &&
	       core_surely_reached(core) >= settled;
}

/* True if the aircraft can no longer start under this withdrawn lock. After the
 * operator's own abort, it is enough that the device has been idle for
 * CORE_IDLE_MS. After a `revoke`, the pilot may still rely on the clearance, so
 * the whole order has to run out. */
static bool take_off_is_over(
	const struct core *core, size_t pad, const struct perch_lock *lock)
{
	const struct core_pad *p = &core->pads[pad];

	if (lock->by_operator && p->idle_since != 0 &&
		p->state.measured >= p->idle_since + CORE_IDLE_MS &&
		p->state.measured >= lock->withdrawn + CORE_IDLE_MS)
		return true;
	return !p->state.may_leave && has_run_out(core, pad, lock) &&
	       !interlock_has_order(core->config.interlock, pad, false);
}

/* True if the lock's operator has asked to take off with the aircraft that is
 * on the pad. That shows that the object is the aircraft and no passer-by, so
 * the aircraft is not still on its way. */
static bool is_claimed(
	const struct core *core, size_t pad, const struct perch_lock *lock)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *one = &core->reservations[i];
		const struct perch_reservation *r = &one->ledger;

		if (one->pad == pad && r->movement == PERCH_DEPARTURE &&
			r->asked >= lock->withdrawn &&
			strcmp(r->aircraft, lock->aircraft) == 0 &&
			core_same_key(&r->operator_key, &lock->operator_key))
			return core_stands_on(core, pad, lock->aircraft);
	}
	return false;
}

/* After a lost disk or a takeover, the predecessor's report of the object on
 * the pad may still be on its way. `unused` has no sequence number, so it could
 * overtake that report, and turn a cleared landing into an incursion. */
static bool awaits_predecessor(const struct core *core, size_t pad)
{
	const struct pad_state *state = &core->pads[pad].state;

	return state->is == PAD_OCCUPIED && !core_is_identified(state) &&
	       core->now < core->started_at + CORE_VALID_MS + CORE_SKEW_MS;
}

/* True if the aircraft can no longer land under this withdrawn lock. That is
 * usually when the order has run out. The interlock ends an order earlier if
 * its approach was broken off, or if the device has identified the aircraft
 * after an unidentified landing. */
static bool landing_is_over(
	const struct core *core, size_t pad, const struct perch_lock *lock)
{
	if (awaits_predecessor(core, pad))
		return false;
	if (is_claimed(core, pad, lock))
		return true;
	return !interlock_has_order(core->config.interlock, pad, true) &&
	       (has_run_out(core, pad, lock) ||
		       core_find_identified(core, lock->aircraft) == (int)pad ||
		       core->pads[pad].broken_off_lock == lock->number);
}

static struct core_tx unused_tx(
	size_t pad, const struct perch_lock *lock, int64_t time)
{
	return (struct core_tx){.kind = CORE_TX_UNUSED,
		.pad = pad,
		.has_reservation = true,
		.reservation = lock->reservation,
		.lock = lock->number,
		.time = time};
}

/* True if a measurement from this time can end the pad's lock. A `clear` that
 * is on its way may renew the lock. */
static bool may_end_lock(const struct core *core, size_t pad, int64_t time)
{
	const struct perch_lock *lock = core_lock(core, pad);

	return lock != NULL && lock->withdrawn != 0 &&
	       time >= lock->withdrawn && core_is_synced(core) &&
	       !core_is_clearing(core, pad);
}

/* End a withdrawn lock whose movement can no longer take place. */
static void find_unused(struct core *core, size_t pad, struct core_actions *out)
{
	const struct perch_lock *lock = core_lock(core, pad);
	struct core_pad *p = &core->pads[pad];

	if (!may_end_lock(core, pad, p->state.measured))
		return;
	if (lock->movement == PERCH_ARRIVAL
			? !landing_is_over(core, pad, lock)
			: !take_off_is_over(core, pad, lock))
		return;

	struct core_tx tx = unused_tx(pad, lock, p->state.measured);
	/* A name in the report says that the aircraft has stayed. Leave it out
	 * if the aircraft may have flown and come back while no controller ran.
	 */
	bool has_returned = lock->movement == PERCH_DEPARTURE &&
			    p->state.landed_at != 0 &&
			    core_has_come_since(core, pad, lock->withdrawn);
	if (core_stands_on(core, pad, lock->aircraft) && !has_returned)
		memcpy(tx.aircraft, lock->aircraft, sizeof(tx.aircraft));
	core_submit(core, &p->pending, &tx, out);
}

/* ---- aircraft that stay ---- */

/* Report that an aircraft has not used its clearance, if its lock has ended
 * without saying so. Only a person can say that of an object without a name. */
static void find_stay(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *departure =
		core_find_unreported(core, pad, p->state.aircraft);

	if (departure == NULL || core_lock(core, pad) != NULL ||
		p->state.measured < departure->ledger.until ||
		p->state.may_leave || !core_is_synced(core) ||
		interlock_has_order(core->config.interlock, pad, false))
		return;

	if (!core_is_still_there(core, departure) ||
		core_has_come_since(core, pad, departure->ledger.until)) {
		if (!departure->unidentified_reported)
			departure->unidentified_reported = core_add_obstacle(
				departure, pad, OBSTACLE_UNIDENTIFIED, out);
		return;
	}

	struct core_tx tx = core_tx_of(CORE_TX_STAYED, pad, departure);
	tx.time = p->state.measured;
	memcpy(tx.aircraft, departure->ledger.aircraft, sizeof(tx.aircraft));
	core_submit(core, &p->pending, &tx, out);
}

/* Return the aircraft's first take-off from this pad, or NULL. */
static const struct core_reservation *find_next_take_off(
	const struct core *core, size_t pad, const char *aircraft)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *one = &core->reservations[i];
		const struct perch_reservation *r = &one->ledger;

		if (one->pad == pad && r->movement != PERCH_ARRIVAL &&
			(r->state == PERCH_CONFIRMED ||
				r->state == PERCH_CLEARED) &&
			strcmp(r->aircraft, aircraft) == 0)
			return one;
	}
	return NULL;
}

/* Report that an aircraft is parked on its home pad. No report is needed if its
 * next take-off follows its stay at once: the ledger then parks it by itself,
 * and has the time at which the pad will be free. */
static void find_parking(
	struct core *core, size_t pad, struct core_actions *out)
{
	const struct pad_state *state = &core->pads[pad].state;
	struct core_reservation *stay = core_occupant(core, pad);

	if (!state->is_home || state->may_leave || stay == NULL ||
		stay->ledger.until == CLOSED_FOR_EVER ||
		(stay->ledger.flags & PERCH_EMERGENCY) != 0 ||
		strcmp(stay->ledger.aircraft, state->aircraft) != 0 ||
		core->now < core->park_at || !core_is_synced(core))
		return;

	const struct core_reservation *next =
		find_next_take_off(core, pad, state->aircraft);
	if (next != NULL && stay->ledger.state == PERCH_OCCUPIED &&
		next->ledger.start <=
			stay->ledger.end + core->port.before + core->port.after)
		return;

	struct core_tx tx = core_tx_of(CORE_TX_PARKED, pad, stay);
	memcpy(tx.aircraft, state->aircraft, sizeof(tx.aircraft));
	core_submit(core, &stay->pending, &tx, out);
}

/* Report an aircraft that is measured on the pad after its paid time. The
 * ledger bills an overstay only between such reports, so an outage costs
 * nothing. */
static void find_overstay(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *stay = core_occupant(core, pad);

	if (stay == NULL || !core_could_be(stay, p->state.aircraft) ||
		p->has_order || !core_is_synced(core))
		return;

	const struct perch_reservation *r = &stay->ledger;
	bool is_at_home = p->state.is_home || r->until == CLOSED_FOR_EVER;
	if (r->terms_count == 0 || r->terms->rate_count == 0 ||
		r->terms->rate->hourly_max == 0 || is_at_home ||
		stay->overstay_reports >= CORE_OVERSTAY_REPORTS ||
		p->state.measured <= r->terms->until ||
		p->state.measured < stay->overstay_at + CORE_OVERSTAY_MS)
		return;

	/* The window of the aircraft's take-off has begun, and pays for this
	 * time. That take-off must not wait for a report of an overstay. */
	const struct core_reservation *next =
		find_next_take_off(core, pad, r->aircraft);
	if (next != NULL && next->ledger.start <= core->now)
		return;

	struct core_tx tx = core_tx_of(CORE_TX_STAYED, pad, stay);
	tx.time = p->state.measured;
	memcpy(tx.aircraft, r->aircraft, sizeof(tx.aircraft));
	if (!core_submit(core, &p->pending, &tx, out))
		return;
	stay->overstay_at = tx.time;
	stay->overstay_reports += r->state != PERCH_OCCUPIED;
}

static bool is_other_aircraft(
	const char *name, const struct perch_recalled *bill)
{
	return name[0] != '\0' && strcmp(name, bill->aircraft) != 0;
}

/* Report that the object of a recalled landing is still on the pad. The report
 * names no aircraft, because the object may be a passer-by, and a name would
 * put the aircraft's landing in dispute. */
static void find_recalled(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	const struct perch_standing *seen = p->ledger.standing;
	const struct perch_recalled *bill = seen->recalled;

	if (p->ledger.standing_count == 0 || seen->recalled_count == 0 ||
		bill->hourly == 0 || p->state.is_home || p->has_order ||
		core_occupant(core, pad) != NULL || !core_is_synced(core))
		return;
	/* The ledger bills nothing if another aircraft stands on the pad. */
	if (is_other_aircraft(p->state.aircraft, bill) ||
		is_other_aircraft(seen->aircraft, bill))
		return;
	if (p->state.measured < bill->until + CORE_OVERSTAY_MS ||
		llabs(p->state.measured - p->recalled_at) < CORE_OVERSTAY_MS)
		return;

	struct core_tx tx = core_tx_of(CORE_TX_STAYED, pad, NULL);
	tx.time = p->state.measured;
	if (core_submit(core, &p->pending, &tx, out))
		p->recalled_at = tx.time;
}

/* Report an aircraft that people have put on the pad. Once the aircraft is
 * switched off, a standby or a controller with a new disk can find it only on
 * the ledger. Send no report just after the staff's `vacated`: the driver needs
 * seconds to notice that the aircraft is off, and the report would put it back
 * on the empty pad. */
static void find_placed(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	const struct perch_pad *record = &p->ledger;
	bool is_recorded = record->standing_count > 0 &&
			   (record->standing->by_person ||
				   strcmp(record->standing->aircraft,
					   p->state.aircraft) == 0);

	if (!p->state.needs_telemetry || is_recorded ||
		llabs(p->state.measured - record->seen_empty) <
			DRIVER_VACATED_MS ||
		core_occupant(core, pad) != NULL ||
		core_lock(core, pad) != NULL || !core_is_synced(core))
		return;

	struct core_tx tx = core_tx_of(CORE_TX_PLACED, pad, NULL);
	memcpy(tx.aircraft, p->state.aircraft, sizeof(tx.aircraft));
	core_submit(core, &p->pending, &tx, out);
}

/* ---- doubts ---- */

/* Report an aircraft that may stand on an unknown pad, so that a standby or a
 * controller with a new disk has the same doubt. Wait until the driver has
 * processed the staff's last report, which may end the doubt. */
static void find_doubt(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];

	if (p->state.doubt[0] == '\0' || p->unknown_since == 0 ||
		core->now - p->unknown_since < CORE_UNKNOWN_MS ||
		p->state.vacated_at < p->ledger.seen_empty ||
		!core_is_synced(core) || core_is_old_network(core))
		return;

	struct core_tx tx = core_tx_of(CORE_TX_DOUBT, pad, NULL);
	tx.time = p->ledger.seen_empty;
	if (strcmp(p->state.doubt, DRIVER_SEVERAL) != 0)
		memcpy(tx.aircraft, p->state.doubt, sizeof(tx.aircraft));
	core_submit(core, &p->pending, &tx, out);
}

/* End the doubts of a pad that was empty at `empty_at`, if they are older.
 * After `set_time`, a doubt may lie in the future. */
static void refute_doubts(struct core *core, size_t pad, int64_t empty_at,
	struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_tx tx = core_tx_of(CORE_TX_END_DOUBTS, pad, NULL);

	tx.time = driver_last_doubt(&p->ledger);
	if (tx.time != 0 && core_is_synced(core) &&
		(tx.time <= empty_at || tx.time > core->now + CORE_SKEW_MS))
		core_submit(core, &p->pending, &tx, out);
}

static bool is_recorded_as_taken(const struct core *core, size_t pad)
{
	const struct perch_pad *record = &core->pads[pad].ledger;

	return core_occupant(core, pad) != NULL || record->blocked ||
	       record->standing_count > 0;
}

/* ---- attended pads ---- */

static void report_unused(
	struct core *core, size_t pad, struct core_actions *out)
{
	const struct perch_lock *lock = core_lock(core, pad);
	struct core_pad *p = &core->pads[pad];

	if (!core_is_recent(core, p->answers.unused_at) ||
		!may_end_lock(core, pad, p->answers.unused_at) ||
		lock->number != p->answers.unused_lock)
		return;

	struct core_tx tx = unused_tx(pad, lock, p->answers.unused_at);
	if (lock->movement == PERCH_DEPARTURE)
		memcpy(tx.aircraft, lock->aircraft, sizeof(tx.aircraft));
	if (core_submit(core, &p->pending, &tx, out))
		p->answers.unused_at = 0;
}

/* An answer causes at most one `vacated`. A second one could end a newer report
 * of the staff. */
static void report_answers(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct pad_answers *answers = &p->answers;

	report_unused(core, pad, out);
	if (!core_is_recent(core, answers->empty_at) ||
		core_is_pending(core, &p->pending))
		return;

	if (answers->is_vacated &&
		(!is_recorded_as_taken(core, pad) ||
			!core_report_empty(core, pad, answers->empty_at, out) ||
			p->pending.is_sent))
		answers->is_vacated = false;
	refute_doubts(core, pad, answers->empty_at, out);
}

void core_facts(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];

	if (!core->config.is_attended)
		core_find_missed_movement(core, pad);
	if (core_is_pending(core, &p->pending))
		return;
	if (core_journal(core, pad)->count > 0) {
		core_report_movement(core, pad, out);
		return;
	}
	if (core->config.is_attended) {
		report_answers(core, pad, out);
		return;
	}

	find_doubt(core, pad, out);
	if (!core_pad_is_fresh(core, pad))
		return;

	/* If a crate is put on the pad right after a take-off, the pad is never
	 * measured empty. Send `vacated` all the same. Otherwise the stay of
	 * the aircraft that has left would become an overstay. */
	const struct core_reservation *occupant = core_occupant(core, pad);
	p->owes_vacated &=
		occupant != NULL && occupant->ledger.start <= p->left_at &&
		!core_stands_on(core, pad, occupant->ledger.aircraft);
	if (p->state.is == PAD_EMPTY && is_recorded_as_taken(core, pad))
		core_report_empty(core, pad, p->state.measured, out);
	else if (occupant != NULL &&
		 (p->owes_vacated ||
			 !core_could_be(occupant, p->state.aircraft)))
		core_report_empty(core, pad, p->stands_since, out);
	find_unused(core, pad, out);
	if (p->state.is == PAD_EMPTY)
		refute_doubts(core, pad, p->state.measured, out);
	if (p->state.is != PAD_OCCUPIED)
		return;

	find_stay(core, pad, out);
	find_placed(core, pad, out);
	find_parking(core, pad, out);
	find_overstay(core, pad, out);
	find_recalled(core, pad, out);
}
