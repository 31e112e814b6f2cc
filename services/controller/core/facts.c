/* controller/core/facts.c -- detects what happened on a pad, and reports it to
 * the ledger.
 *
 * A take-off or landing goes into the journal when it is measured, and leaves
 * it when its report is final. The reports of a pad go one at a time, in order.
 * Other events are a difference between the ledger and the measurements.
 */
#include "facts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions.h"
#include "contract/contract.h"
#include "contract/state/pad.h"
#include "match.h"
#include "query.h"

/* ---- measurements ---- */

/* If the pad's share of the journal is full, the movement is lost. The ledger
 * then gets only the pad's last state. */
static void add_movement(struct core *core, size_t pad, bool is_arrival,
	const char *aircraft, int64_t time)
{
	struct journal_pad *kept = core_journal(core, pad);
	const struct core_pad *p = &core->pads[pad];

	if (kept->count == JOURNAL_PAD_MOVEMENTS_MAX)
		return;
	/* The order may be over when the ledger can be told. */
	if (aircraft[0] == '\0' && p->has_order &&
		p->order.is_arrival == is_arrival)
		aircraft = p->order.aircraft;

	/* An aircraft can come down again before its pad was reported empty. */
	const struct core_reservation *occupant = core_occupant(core, pad);
	bool is_back = is_arrival && occupant != NULL &&
		       occupant->ledger.start < p->left_at &&
		       strcmp(p->departed_aircraft, aircraft) == 0;
	bool has_waited = kept->count > 0 || p->pending.is_sent || is_back;
	struct measured_movement *added = &kept->movements[kept->count++];
	*added = (struct measured_movement){.is_arrival = is_arrival,
		.has_waited = has_waited,
		.time = time};
	snprintf(added->aircraft, sizeof(added->aircraft), "%s", aircraft);

	const struct core_reservation *used =
		is_arrival ? core_find_arrival(core, pad, aircraft, time)
			   : core_find_planned(
				     core, pad, aircraft, PERCH_DEPARTURE);
	if (used != NULL && !(is_back && used == occupant)) {
		added->has_reservation = true;
		added->reservation = used->ledger.id;
	}
	core->is_unsaved = true;
}

/* Note that the ledger has had the stay of this aircraft. NULL: it has left. */
static void set_recorded(struct core *core, size_t pad, const char *aircraft)
{
	struct journal_pad *kept = core_journal(core, pad);

	if (kept->is_landing_recorded == (aircraft != NULL))
		return;
	kept->is_landing_recorded = aircraft != NULL;
	if (aircraft != NULL)
		memcpy(kept->recorded_aircraft, aircraft,
			sizeof(kept->recorded_aircraft));
	/* The analyser assumes that a name inside `core` can be NULL. */
	/* NOLINTNEXTLINE(clang-analyzer-core.NullDereference) */
	core->is_unsaved = true;
}

void core_drop_movement(struct core *core, size_t pad)
{
	struct journal_pad *kept = core_journal(core, pad);
	const struct measured_movement *dropped = kept->movements;
	struct core_pad *p = &core->pads[pad];

	if (kept->count == 0)
		return;
	/* The next measurement shows whether the aircraft is still there. */
	if (kept->count == 1 && dropped->is_arrival && !p->was_empty)
		set_recorded(core, pad, dropped->aircraft);

	/* An earlier process may have measured this take-off. */
	if (!dropped->is_arrival && p->was_empty && p->left_at == 0) {
		memcpy(p->departed_aircraft, dropped->aircraft,
			sizeof(p->departed_aircraft));
		p->left_at = dropped->time;
	}

	kept->count--;
	if (p->inherited > 0)
		p->inherited--;
	memmove(kept->movements, kept->movements + 1,
		kept->count * sizeof(kept->movements[0]));
	memset(&kept->movements[kept->count], 0, sizeof(kept->movements[0]));
	memmove(p->heights_before, p->heights_before + 1,
		kept->count * sizeof(p->heights_before[0]));
	p->heights_before[kept->count] = 0;
	core->is_unsaved = true;
}

/* The port's clock may have been corrected while the new state was settling. */
static int64_t time_of(const struct core *core, int64_t moved_at,
	const struct pad_state *state)
{
	int64_t before = core->stepped_from - moved_at;
	/* A silent aircraft makes an unknown state as old as its last report.
	 */
	int64_t latest = state->is == PAD_UNKNOWN ? core->now : state->measured;

	if (moved_at == 0)
		return latest;
	if (before >= 0 && before <= CORE_UNKNOWN_MS && core->step > 0 &&
		!core_is_last_moment(core, moved_at))
		moved_at += core->step;
	return moved_at < latest ? moved_at : latest;
}

static int64_t lift_off_time(
	const struct core *core, const struct pad_state *state)
{
	return time_of(core, state->lifted_at, state);
}

static int64_t touchdown_time(
	const struct core *core, const struct pad_state *state)
{
	return time_of(core, state->landed_at, state);
}

/* Note that the aircraft in `departed_aircraft` has flown off the pad. */
static void set_left(struct core_pad *p, int64_t time)
{
	p->state.aircraft[0] = '\0';
	p->left_at = time;
	p->was_measured = p->was_empty = true;
}

/* Before the first measurement, only an order of an earlier process shows which
 * aircraft was on the pad. */
static void note_take_off(
	struct core *core, size_t pad, const struct pad_state *now)
{
	struct core_pad *p = &core->pads[pad];
	const char *aircraft =
		p->was_measured ? p->state.aircraft : p->departed_aircraft;
	bool was_there =
		p->was_measured ? core_was_occupied(p) : aircraft[0] != '\0';

	if (!was_there || !driver_has_departed(now, aircraft))
		return;
	add_movement(core, pad, false, aircraft, lift_off_time(core, now));
	memmove(p->departed_aircraft, aircraft, sizeof(p->departed_aircraft));
	set_left(p, lift_off_time(core, now));
	set_recorded(core, pad, NULL);
}

/* A new process can find the pad's occupant in the air above it. Its touchdown
 * is a new landing. Its take-off may be on the ledger already. */
static void note_return(
	struct core *core, size_t pad, const struct pad_state *now)
{
	struct core_pad *p = &core->pads[pad];

	if (p->was_measured || p->departed_aircraft[0] != '\0' ||
		now->is == PAD_OCCUPIED || now->settled_overhead[0] == '\0')
		return;

	const struct core_reservation *occupant = core_occupant(core, pad);
	if (occupant == NULL ||
		strcmp(occupant->ledger.aircraft, now->settled_overhead) != 0)
		return;
	memcpy(p->departed_aircraft, now->settled_overhead,
		sizeof(p->departed_aircraft));
	set_left(p, core->now);
}

/* True if the timetable shows every report about the pad, also those of an
 * earlier process. Only then does a difference prove an unreported movement. */
static bool has_all_reports(const struct core *core, size_t pad)
{
	return core_is_synced(core) &&
	       core->read_height >= core->pads[pad].fact_height;
}

/* True if the pad's last aircraft can have left with this take-off, and no
 * report says so. A clearance that had ended before the aircraft came, or
 * before a measured lift-off, is another flight's. */
static bool lacks_report(
	struct core *core, const struct core_reservation *take_off)
{
	if (take_off == NULL)
		return false;

	const struct core_pad *p = &core->pads[take_off->pad];
	return core_journal(core, take_off->pad)->count == 0 &&
	       !p->pending.is_sent && has_all_reports(core, take_off->pad) &&
	       take_off->ledger.until >= p->stands_since &&
	       take_off->ledger.until >= p->left_at;
}

/* An aircraft that comes by air has not stayed. If its take-off from this pad
 * has no report, nothing shows that it has missed its clearance. */
static void add_missed_take_off(
	struct core *core, size_t pad, const struct pad_state *now)
{
	const struct core_reservation *take_off =
		core_find_last_unreported(core, pad, now->aircraft);
	int64_t time = touchdown_time(core, now);

	if (now->aircraft[0] == '\0' || !lacks_report(core, take_off) ||
		take_off->ledger.until == 0)
		return;
	if (take_off->ledger.until < time)
		time = take_off->ledger.until;
	add_movement(core, pad, false, now->aircraft, time - 1);
}

/* An object that gets its name later is the same object, unless the pad was
 * unknown meanwhile. */
static void note_arrival(
	struct core *core, size_t pad, const struct pad_state *now)
{
	struct core_pad *p = &core->pads[pad];
	bool is_other = p->state.aircraft[0] != '\0' &&
			now->aircraft[0] != '\0' &&
			strcmp(p->state.aircraft, now->aircraft) != 0;

	if (p->was_measured && !p->was_empty && !is_other) {
		if (p->state.aircraft[0] == '\0' && now->aircraft[0] != '\0' &&
			llabs(now->measured - p->state.measured) >
				CORE_UNKNOWN_MS)
			p->stands_since = now->measured;
		return;
	}

	if (is_other)
		p->is_unvacated = false; /* the first aircraft has gone */
	if (p->was_measured && now->by_air) {
		add_missed_take_off(core, pad, now);
		add_movement(core, pad, true, now->aircraft,
			touchdown_time(core, now));
	}
	p->stands_since = touchdown_time(core, now);
}

static void note_idle(struct core_pad *pad, const struct pad_state *state)
{
	if (state->is != PAD_OCCUPIED || !state->is_idle || state->may_leave ||
		pad->has_order)
		pad->idle_since = 0;
	else if (pad->idle_since == 0 ||
		 llabs(state->measured - pad->state.measured) > CORE_UNKNOWN_MS)
		pad->idle_since = state->measured;
}

/* Keep the last aircraft's name: perhaps it is still on the pad. */
static void store_unknown(struct pad_state *stored, const struct pad_state *now)
{
	/* The first reports after a silence settle without a reason. */
	bool is_settling = stored->is == PAD_UNKNOWN && stored->is_silent &&
			   now->refusal[0] == '\0';

	stored->is = PAD_UNKNOWN;
	stored->is_precaution = now->is_precaution;
	stored->has_touched_down = now->has_touched_down;
	memcpy(stored->settled_overhead, now->settled_overhead,
		sizeof(now->settled_overhead));
	if (is_settling)
		return;

	stored->is_silent = now->is_silent;
	memcpy(stored->refusal, now->refusal, sizeof(now->refusal));
}

void core_on_measured(
	struct core *core, size_t pad, const struct pad_state *state)
{
	struct core_pad *p = &core->pads[pad];

	note_idle(p, state);
	if (!p->was_measured)
		p->broken_off = state->broken_off;
	note_take_off(core, pad, state);
	note_return(core, pad, state);
	if (state->unheard[0] != '\0') {
		memcpy(p->unheard, state->unheard, sizeof(p->unheard));
		p->unheard_at = core->now;
	}
	if (state->is == PAD_UNKNOWN) {
		store_unknown(&p->state, state);
		return;
	}
	if (state->is == PAD_OCCUPIED)
		note_arrival(core, pad, state);

	if (state->is == PAD_EMPTY ||
		strcmp(state->aircraft,
			core_journal(core, pad)->recorded_aircraft) != 0)
		set_recorded(core, pad, NULL);
	if (!p->was_measured && state->is == PAD_OCCUPIED &&
		state->aircraft[0] != '\0' &&
		strcmp(state->aircraft, p->replaced_aircraft) == 0)
		set_recorded(core, pad, state->aircraft);
	if (state->is == PAD_OCCUPIED)
		p->departed_aircraft[0] = '\0';
	if (state->is == PAD_EMPTY ||
		strcmp(state->aircraft, p->landed_aircraft) != 0)
		p->landed_aircraft[0] = '\0';
	p->was_measured = true;
	p->was_empty = state->is == PAD_EMPTY;
	p->state = *state;
}

/* ---- take-offs and landings ---- */

/* Report an event to the ledger. The number of incursions on the pad and the
 * reservation's version are part of the transaction's id, so that a later event
 * of the same kind gets another id. */
static bool submit_fact(struct core *core, struct core_tx *tx,
	const struct core_reservation *reservation, struct core_actions *out)
{
	struct core_pad *p = &core->pads[tx->pad];
	uint64_t about = (uint64_t)p->ledger.incursions << 32;

	if (reservation != NULL) {
		about |= reservation->ledger.version;
		if (reservation->ledger.aircraft[0] != '\0')
			memcpy(tx->aircraft, reservation->ledger.aircraft,
				sizeof(tx->aircraft));
	}
	return core_submit(core, &p->pending, tx, about, out);
}

/* Report that the pad was empty at this time, or just before the next aircraft
 * came. The ledger still has the aircraft that stood there earlier. */
static void report_empty(
	struct core *core, size_t pad, int64_t time, struct core_actions *out)
{
	const struct core_reservation *occupant = core_occupant(core, pad);
	struct core_tx tx = core_tx_of(CORE_TX_VACATED, pad, occupant);

	tx.time = time;
	if (submit_fact(core, &tx, occupant, out) &&
		time > core->pads[pad].vacated_time)
		core->pads[pad].vacated_time = time;
}

/* True if the ledger has the aircraft on its way here. */
static bool is_on_its_way(
	const struct core *core, const struct core_reservation *planned)
{
	return planned != NULL && planned->ledger.has_pair &&
	       core_may_fly(core, planned);
}

/* True if the ledger had the aircraft about to land here when it was first
 * seen. Without a take-off or the pilot's word, that is only a guess. */
static bool was_due(struct core *core, const struct core_reservation *planned)
{
	if (planned == NULL || (planned->ledger.flags & PERCH_DISPUTED) != 0)
		return false;

	const struct perch_reservation *r = &planned->ledger;
	int64_t seen_at = core->pads[planned->pad].stands_since;
	if (core_was_announced(core, planned, seen_at))
		return true;

	bool has_asked = r->nonce != 0 && r->movement == PERCH_ARRIVAL;
	return core_may_fly(core, planned) && r->start <= seen_at &&
	       (r->has_pair || has_asked || r->state == PERCH_CONTINGENT);
}

/* True if the aircraft on the pad must have landed there, although its device
 * did not see that. The pad was empty when an earlier process of this
 * controller ordered the landing, or the ledger has the aircraft in the air. */
static bool has_landed_unseen(struct core *core, const struct core_pad *p,
	const struct core_reservation *planned)
{
	/* If that flight is over, people may have brought the aircraft for its
	 * next one. */
	bool is_live = core_find(core, &p->ordered_id) != NULL;

	if (planned == NULL)
		return false;
	return (is_live && strcmp(planned->ledger.aircraft,
				   p->landed_aircraft) == 0) ||
	       is_on_its_way(core, planned) || was_due(core, planned);
}

/* Find a landing that the device has not seen happen, as before a restart. */
static void find_unseen_landing(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *cleared = core_find_cleared(core, pad);
	struct core_reservation *occupant = core_occupant(core, pad);
	struct core_reservation *planned =
		core_find_planned(core, pad, p->state.aircraft, PERCH_ARRIVAL);

	if (occupant != NULL && core_could_be(occupant, p->state.aircraft)) {
		/* An earlier process may have reported a take-off, but never
		 * have seen the pad empty. The aircraft is then back. */
		if (!core_journal(core, pad)->is_landing_recorded &&
			was_due(core, planned))
			report_empty(core, pad, p->stands_since, out);
		else
			set_recorded(core, pad, p->state.aircraft);
		return;
	}
	/* The flight has come here after the landing that has blocked the pad.
	 */
	if (p->ledger.blocked && planned != NULL &&
		((planned->ledger.flags & PERCH_DISPUTED) != 0 ||
			(planned->ledger.state == PERCH_CONTINGENT &&
				planned->ledger.start > p->stands_since)))
		return;
	/* Staff have ended the stay. That is no new landing: core_guard
	 * contradicts them. */
	if (core_journal(core, pad)->is_landing_recorded &&
		(!is_on_its_way(core, planned) ||
			(planned->ledger.flags & PERCH_DISPUTED) != 0))
		return;

	if (cleared != NULL && core_could_be(cleared, p->state.aircraft)) {
		if (cleared->ledger.movement != PERCH_ARRIVAL)
			return;
		if (core_is_mere_object(&p->state))
			return; /* core_guard withdraws the clearance */
		planned = cleared;
	} else if ((p->ledger.blocked && !is_on_its_way(core, planned)) ||
		   (!p->state.by_air && !has_landed_unseen(core, p, planned))) {
		/* The aircraft rolled in, or is reported already. Report it
		 * again if its take-off came to the ledger after that. */
		return;
	}

	/* An old touchdown may be that of an earlier flight. */
	int64_t time = touchdown_time(core, &p->state);
	bool is_covered = planned != NULL && time < planned->ledger.until;
	bool is_new = time > core->started_at && !p->ledger.blocked &&
		      !core_journal(core, pad)->is_landing_recorded;
	add_movement(core, pad, true, p->state.aircraft,
		is_covered || is_new ? time : p->state.measured);
}

/* Go on with a report that an earlier process may have sent. With another key,
 * the ledger would execute it again, so only ask for its result then. */
static void resume_report(const struct core *core,
	struct pending_submit *pending, struct core_tx *tx,
	const struct measured_movement *movement)
{
	tx->id = movement->tx;
	tx->valid_until = movement->valid_until;
	tx->has_reservation = movement->has_reservation;
	tx->reservation = movement->reservation;
	*pending = (struct pending_submit){.tx = *tx, .is_sent = true};
	pending->id_was_used = memcmp(&movement->signer, &core->config.key,
				       sizeof(movement->signer)) != 0;
}

/* Report the oldest movement of the pad's journal. */
static void report_movement(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct measured_movement *movement = core_journal(core, pad)->movements;
	const struct core_reservation *occupant = core_occupant(core, pad);
	const struct core_reservation *reservation =
		core_find_reported(core, pad);
	struct core_tx tx = core_tx_of(
		movement->is_arrival ? CORE_TX_LANDED : CORE_TX_DEPARTED, pad,
		reservation);

	tx.time = movement->time;
	memcpy(tx.aircraft, movement->aircraft, sizeof(tx.aircraft));
	if (movement->valid_until != 0) {
		resume_report(core, &p->pending, &tx, movement);
		return;
	}
	/* An old timetable may lack the reservation, or the clearance of a
	 * take-off after a stay. */
	if (reservation == NULL && !has_all_reports(core, pad))
		return;
	if (reservation == occupant && !movement->is_arrival &&
		!core_is_synced(core))
		return;

	/* Behind another report, the occupant may be of an earlier landing. */
	bool may_be_earlier = movement->is_arrival && movement->has_waited &&
			      occupant != NULL &&
			      !(movement->has_reservation &&
				      core_same_id(&movement->reservation,
					      &occupant->ledger.id));
	if (may_be_earlier ||
		(occupant != NULL &&
			!core_could_be(occupant, movement->aircraft))) {
		report_empty(core, pad, movement->time, out);
		return;
	}
	if (occupant != NULL && movement->is_arrival) {
		core_drop_movement(core, pad); /* the staff have reported it */
		return;
	}
	if (!submit_fact(core, &tx, reservation, out))
		return;

	memcpy(movement->aircraft, tx.aircraft, sizeof(tx.aircraft));
	movement->tx = p->pending.tx.id;
	movement->signer = core->config.key;
	movement->valid_until = p->pending.tx.valid_until;
	movement->has_reservation = tx.has_reservation;
	movement->reservation = tx.reservation;
	core->is_unsaved = true;
}

/* ---- aircraft that stay ---- */

/* Return the latest end that a clearance of this take-off can have had. The
 * reservation may have only a guess, if no timetable has shown the clearance.
 */
static int64_t last_cleared_until(
	const struct core *core, const struct core_reservation *departure)
{
	const struct core_note *note =
		core_note_of(core, &departure->ledger.id);
	int64_t ended = departure->ledger.until;
	int64_t permitted = departure->permit.movement.until + CORE_MARGIN_MS;

	if (note == NULL || ended == 0)
		return departure->cleared_until;

	/* The note's clearance is the last one if it has run out, or if this
	 * process has given it, and no later one. */
	bool is_last = note->cleared_until == ended ||
		       (note->cleared_until == permitted && permitted > ended &&
			       !departure->pending.is_sent);
	return is_last || note->cleared_until > departure->cleared_until
		       ? note->cleared_until
		       : departure->cleared_until;
}

/* True if the aircraft can still take off. An abort may come too late, so the
 * interlock must have ended the order. That is not enough: the file of orders
 * can be lost, a clock that was ahead for a moment ends an order too early, and
 * a device can be slower than the interlock expects.
 *
 * An idle device shortens the wait, but only after the operator's own abort.
 * After a `revoke`, a pilot may still rely on the clearance. */
static bool may_still_leave(
	const struct core *core, const struct core_reservation *departure)
{
	const struct core_pad *p = &core->pads[departure->pad];
	const struct pad_state *state = &p->state;
	int64_t until = last_cleared_until(core, departure);

	if (core_was_aborted(core, departure) && p->idle_since != 0 &&
		state->measured >= p->idle_since + CORE_IDLE_MS &&
		state->measured >= departure->ledger.until + CORE_IDLE_MS)
		return false;
	return state->may_leave ||
	       interlock_has_order(
		       core->config.interlock, departure->pad, false) ||
	       state->measured < until - CORE_MARGIN_MS + INTERLOCK_SETTLE_MS;
}

/* Report that an aircraft has not used its clearance. Only a person can say
 * that about an object without a name. */
static void find_stay(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_reservation *departure =
		core_find_unreported(core, pad, p->state.aircraft);

	if (departure == NULL || departure->ledger.state == PERCH_CLEARED ||
		p->state.measured < departure->ledger.until ||
		may_still_leave(core, departure))
		return;

	if (!core_is_still_there(core, departure)) {
		if (!departure->unidentified_reported)
			departure->unidentified_reported = core_add_obstacle(
				departure, pad, OBSTACLE_UNIDENTIFIED, out);
		return;
	}

	/* A second report does no harm, so each one gets its own id. */
	struct core_tx tx = core_tx_of(CORE_TX_STAYED, pad, departure);
	tx.time = p->state.measured;
	memcpy(tx.aircraft, departure->ledger.aircraft, sizeof(tx.aircraft));
	core_submit(core, &p->pending, &tx, (uint64_t)tx.time, out);
}

/* An emergency after `stayed` takes a pad at the destination. Report again that
 * the aircraft is here. */
static void repeat_stay(struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct core_tx tx = {.kind = CORE_TX_STAYED,
		.pad = pad,
		.has_reservation = true,
		.reservation = p->stay.take_off,
		.time = p->state.measured};

	if (!p->stay.is_contradicted || p->has_order ||
		!core_stands_on(core, pad, p->stay.aircraft))
		return;
	memcpy(tx.aircraft, p->stay.aircraft, sizeof(tx.aircraft));
	if (core_submit(core, &p->pending, &tx, (uint64_t)tx.time, out))
		p->stay = (struct reported_stay){0};
}

/* Report that an aircraft rests at home. The ledger parks it by itself until a
 * take-off that follows at once, and then knows when the pad will be free. */
static void find_parking(
	struct core *core, size_t pad, struct core_actions *out)
{
	const struct pad_state *state = &core->pads[pad].state;
	struct core_reservation *stay = core_occupant(core, pad);

	if (!state->is_home || state->may_leave || stay == NULL ||
		stay->ledger.until == CLOSED_FOR_EVER ||
		strcmp(stay->ledger.aircraft, state->aircraft) != 0 ||
		core->now < core->park_at || !core_is_synced(core))
		return;

	const struct core_reservation *next =
		core_find_planned(core, pad, state->aircraft, PERCH_DEPARTURE);
	if (next != NULL && next != stay &&
		stay->ledger.state == PERCH_OCCUPIED &&
		next->ledger.start <=
			stay->ledger.end + core->port.before + core->port.after)
		return;

	struct core_tx tx = core_tx_of(CORE_TX_PARKED, pad, stay);
	memcpy(tx.aircraft, state->aircraft, sizeof(tx.aircraft));
	core_submit(core, &stay->pending, &tx, (uint64_t)core->now, out);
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

	/* The take-off pays for this time, and must not wait for a report. */
	const struct core_reservation *next =
		core_find_planned(core, pad, r->aircraft, PERCH_DEPARTURE);
	if (next != NULL && next->ledger.state != PERCH_CONTINGENT &&
		next->ledger.start <= core->now)
		return;

	struct core_tx tx = core_tx_of(CORE_TX_STAYED, pad, stay);
	tx.time = p->state.measured;
	memcpy(tx.aircraft, r->aircraft, sizeof(tx.aircraft));
	if (!core_submit(core, &p->pending, &tx, (uint64_t)tx.time, out))
		return;
	stay->overstay_at = tx.time;
	stay->overstay_reports += r->state != PERCH_OCCUPIED;
}

/* Bring the ledger up to date about a pad that is measured empty. */
static void find_leaving(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	const struct core_reservation *occupant = core_occupant(core, pad);
	const struct core_reservation *take_off =
		p->state.by_air ? core_find_cleared_departure(
					  core, pad, p->departed_aircraft)
				: NULL;

	p->stay = (struct reported_stay){0};
	if (lacks_report(core, take_off))
		add_movement(core, pad, false, p->departed_aircraft,
			lift_off_time(core, &p->state));
	else if (occupant != NULL || p->ledger.blocked)
		report_empty(core, pad, p->state.measured, out);
}

void core_facts(struct core *core, size_t pad, struct core_actions *out)
{
	const struct core_pad *p = &core->pads[pad];
	const struct journal_pad *kept = core_journal(core, pad);
	bool is_fresh = core_pad_is_fresh(core, pad);

	if (p->pending.is_sent)
		return;

	if (kept->count == 0 && is_fresh && p->state.is == PAD_EMPTY)
		find_leaving(core, pad, out);
	else if (kept->count == 0 && is_fresh && has_all_reports(core, pad))
		find_unseen_landing(core, pad, out);

	if (kept->count > 0) {
		report_movement(core, pad, out);
		return;
	}
	if (!is_fresh || p->state.is != PAD_OCCUPIED)
		return;

	const struct core_reservation *occupant = core_occupant(core, pad);
	if (occupant != NULL && !core_could_be(occupant, p->state.aircraft))
		report_empty(core, pad, p->stands_since, out);
	find_stay(core, pad, out);
	repeat_stay(core, pad, out);
	find_parking(core, pad, out);
	find_overstay(core, pad, out);
}
