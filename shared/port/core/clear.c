/* port/core/clear.c -- answers requests for a clearance, and prepares
 * pads.
 *
 * The requests of a proved timetable become clearances on the ledger.
 * decision.c makes orders of them.
 */
#include "clear.h"

#include <string.h>

#include "actions.h"
#include "destination.h"
#include "contract/contract.h"
#include "emergency.h"
#include "query.h"

enum {
	PREPARE_RETRY_MS = 2 * CORE_RETRY_MS,
	/* The ledger takes an empty pad as the answer to a request whose window
	 * begins within this time. */
	ABSENCE_AHEAD_MS = 60000,
};

/* Record the window that the operator has planned. An early request to land
 * moves the window's start, but clearance_end still needs the planned one. So
 * keep the old values while the aircraft is in the air, and also while a
 * passer-by counts as its landing. The recall of that landing can bring a
 * window that begins at once, which is no plan either. */
static void note_window(
	const struct core *core, struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;

	if ((r->flags & (PERCH_AIRBORNE | PERCH_UNIDENTIFIED)) != 0 &&
		(r->end == reservation->planned_end ||
			r->start <= core->now + CORE_SKEW_MS))
		return;
	reservation->planned_start = r->start;
	reservation->planned_end = r->end;
}

/* Return when the first closure begins that counts for this reservation, and is
 * not over. INT64_MAX: there is none. */
static int64_t closes_at(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_pad *pad = &core->pads[reservation->pad].ledger;
	int64_t first = INT64_MAX;

	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *closure = &pad->closures[i];

		if (core->now < closure->until && closure->from < first &&
			core_closure_counts(closure, reservation))
			first = closure->from;
	}
	return first;
}

/* Return the end of a clearance that is granted now. An aircraft that asks
 * early is cleared at once, but may still arrive as planned. If the planned
 * start falls within the clearance, count the length from that start, or the
 * clearance would end during the descent. An even earlier clearance is not
 * extended, because an emergency would have to wait for its end. */
static int64_t clearance_end(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	int64_t planned = reservation->planned_start;
	int64_t length = core_clearance_ms(
		core, reservation->ledger.movement == PERCH_ARRIVAL);
	int64_t until = core->now + length;
	int64_t last = core->now + CLEARANCE_MS_MAX - CORE_MARGIN_MS;

	if (core->now < planned && planned < until)
		until = planned + length;
	if (until > last)
		until = last;
	/* An emergency's window can reach into a planned closure. End the
	 * clearance before that, or the closure would prevent it altogether. */
	if (core_is_emergency(core, reservation) &&
		until > closes_at(core, reservation))
		until = closes_at(core, reservation);
	return until < r->end ? until : r->end;
}

/* True if the device must confirm this reservation's preparation first. */
static bool is_unready(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct pad_state *state = &core->pads[reservation->pad].state;
	const struct perch_lock *lock = core_lock(core, reservation->pad);
	bool is_arrival = reservation->ledger.movement == PERCH_ARRIVAL;

	/* After its operator's abort, a dock cannot begin a new start until it
	 * has wound down the last one. The landing dock keeps that task until
	 * the core reports the lock as `unused`. */
	if (state->is_bound && !is_arrival && lock != NULL && lock->by_operator)
		return true;
	return (state->must_be_ready || (state->is_bound && is_arrival)) &&
	       (strcmp(state->ready.aircraft, reservation->ledger.aircraft) !=
			       0 ||
		       state->ready.is_arrival != is_arrival);
}

/* An attended pad is measured only for a request that has no other obstacle.
 * So is_confirmed checks that measurement, after all other conditions. */
static enum core_obstacle pad_obstacle(
	const struct core *core, const struct core_reservation *reservation)
{
	return core->config.is_attended
		       ? core_recorded_obstacle(core, reservation)
		       : core_measured_obstacle(core, reservation);
}

/* True if an incursion blocks the pad for this reservation. The aircraft that
 * is measured on the pad may still take off: otherwise it could never leave
 * after a landing without a clearance. */
static bool is_blocked(
	const struct core *core, const struct core_reservation *reservation)
{
	if (!core->pads[reservation->pad].ledger.blocked)
		return false;
	return reservation->ledger.movement != PERCH_DEPARTURE ||
	       pad_obstacle(core, reservation) != OBSTACLE_NONE;
}

/* Return why the reservation's window or pad forbids a clearance, or
 * OBSTACLE_NONE. */
static enum core_obstacle slot_obstacle(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	int64_t until = clearance_end(core, reservation);

	if (core->now < r->start && !core_is_emergency(core, reservation))
		return OBSTACLE_EARLY;
	if (r->end - core->now < CORE_CLEARANCE_MIN)
		return OBSTACLE_LATE;
	if (core_is_stopped(core, reservation->pad))
		return OBSTACLE_STOPPED;
	if (core_is_barred(core, reservation->pad, reservation) ||
		closes_at(core, reservation) < until ||
		until - core->now < CORE_CLEARANCE_MIN)
		return OBSTACLE_CLOSED;
	return is_blocked(core, reservation) ? OBSTACLE_BLOCKED : OBSTACLE_NONE;
}

/* True if the ledger would refuse this reservation's `clear` for that pad's
 * lock. An aircraft may renew its lock, or be sent to another pad. A landing
 * also renews the lock of its aircraft's earlier landing. */
static bool is_locked_out(const struct core *core,
	const struct core_reservation *self, size_t pad)
{
	const struct perch_reservation *r = &self->ledger;
	const struct perch_lock *lock = core_lock(core, pad);

	if (lock == NULL)
		return false;
	if (strcmp(lock->aircraft, r->aircraft) != 0 ||
		!core_same_key(&lock->operator_key, &r->operator_key))
		return true;
	return pad == self->pad &&
	       (lock->movement != r->movement ||
		       (r->movement != PERCH_ARRIVAL &&
			       !core_same_id(&lock->reservation, &r->id)));
}

/* Return why another movement has the approach, or OBSTACLE_NONE. */
static enum core_obstacle group_obstacle(
	const struct core *core, const struct core_reservation *self)
{
	bool is_locked = false;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (!core_same_group(core, self->pad, i))
			continue;

		const struct core_reservation *cleared =
			core_find_cleared(core, i);
		if ((cleared != NULL && cleared != self) ||
			core_is_clearing(core, i))
			return OBSTACLE_GROUP;
		is_locked |= is_locked_out(core, self, i);
	}

	if (core_waits_for_emergency(core, self))
		return OBSTACLE_GROUP;
	if (is_locked || interlock_find_blocking(core->config.interlock,
				 self->pad, self->ledger.aircraft) != NULL)
		return OBSTACLE_MOVING;
	return OBSTACLE_NONE;
}

/* Return why a landing or a take-off must wait although its pad and approach
 * are free, or OBSTACLE_NONE. None of this keeps an emergency in the air. */
static enum core_obstacle routine_obstacle(
	const struct core *core, const struct core_reservation *reservation)
{
	if (core_is_reported(&core->pads[reservation->pad]))
		return OBSTACLE_RECOVERING;
	if (reservation->ledger.movement == PERCH_DEPARTURE &&
		core_is_old_request(core, reservation))
		return OBSTACLE_OLD_REQUEST;
	return is_unready(core, reservation) ? OBSTACLE_UNREADY : OBSTACLE_NONE;
}

/* True if the aircraft of this landing is not in the air. */
static bool is_on_ground(
	const struct core *core, const struct core_reservation *landing)
{
	if (core_is_emergency(core, landing))
		return core_find_identified(core, landing->ledger.aircraft) >=
		       0;
	return landing->ledger.has_pair && !core_may_fly(core, landing);
}

/* Return why this request is not granted now, or OBSTACLE_NONE. */
static enum core_obstacle find_obstacle(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	bool is_arrival = r->movement == PERCH_ARRIVAL;
	bool is_emergency = core_is_emergency(core, reservation);

	if (!core_is_synced(core) || core_is_old_network(core))
		return core->has_ledger ? OBSTACLE_CUT_OFF : OBSTACLE_NO_LEDGER;
	if (r->aircraft[0] == '\0')
		return OBSTACLE_NO_NAME;
	enum err err = core_check_aircraft(core, r->aircraft);
	if (err != ERR_OK && !is_emergency)
		return err == ERR_NOT_FOUND ? OBSTACLE_UNLISTED
					    : OBSTACLE_SILENT;

	enum core_obstacle obstacle = slot_obstacle(core, reservation);
	if (obstacle != OBSTACLE_NONE)
		return obstacle;
	if (is_arrival && is_on_ground(core, reservation))
		return OBSTACLE_GROUND;
	if (!is_arrival && core_weather_is_new(core))
		return OBSTACLE_WEATHER;

	obstacle = group_obstacle(core, reservation);
	if (obstacle == OBSTACLE_NONE)
		obstacle = pad_obstacle(core, reservation);
	if (obstacle != OBSTACLE_NONE)
		return obstacle;
	return is_emergency ? core_emergency_obstacle(core, reservation)
			    : routine_obstacle(core, reservation);
}

void core_report_dispute(
	struct core_reservation *reservation, struct core_actions *out)
{
	bool is_disputed = (reservation->ledger.flags & PERCH_DISPUTED) != 0;

	if (is_disputed && !reservation->dispute_reported &&
		!core_add_obstacle(
			reservation, reservation->pad, OBSTACLE_DISPUTED, out))
		return; /* no room: try again in the next step */
	reservation->dispute_reported = is_disputed;
}

/* True if an emergency's clearance is due for renewal: half of its order's time
 * is over. Without renewals, the aircraft would get a `stop` in its descent.
 * With one long clearance, the lock of a dead port would last too long. */
static bool needs_renewal(
	const struct core *core, const struct core_reservation *emergency)
{
	const struct perch_lock *lock = core_lock(core, emergency->pad);

	return lock != NULL &&
	       core->pads[emergency->pad].revoked_lock != lock->number &&
	       2 * core->now >= lock->from + lock->until - CORE_MARGIN_MS &&
	       clearance_end(core, emergency) > lock->until;
}

/* True if the timetable may still lack a report or a `revoke` for this pad. No
 * `clear` is sent meanwhile: it could reach the ledger before that report, or
 * the late `revoke` could withdraw the new clearance. */
static bool is_changing(const struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];
	enum core_tx_kind kind = p->pending.tx.kind;

	return core_journal(core, pad)->count > 0 ||
	       core_is_pending(core, &p->revoking) ||
	       (core_is_pending(core, &p->pending) &&
		       (kind == CORE_TX_VACATED || kind == CORE_TX_UNUSED));
}

static bool has_request(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;

	if (r->asked == 0 || core->now >= r->end ||
		reservation->withdrawn_height > core->read_height ||
		core_is_pending(core, &reservation->pending) ||
		is_changing(core, reservation->pad))
		return false;
	if (!core_is_emergency(core, reservation))
		return r->state == PERCH_CONFIRMED;
	return r->state != PERCH_CLEARED || needs_renewal(core, reservation);
}

bool core_needs_measurement(
	const struct core *core, const struct core_reservation *reservation)
{
	return has_request(core, reservation) &&
	       find_obstacle(core, reservation) == OBSTACLE_NONE &&
	       !core_waits_for_weather(core, reservation);
}

/* True if an attended pad has just been measured for this request. An answer
 * about another request says nothing about the people near this aircraft. */
static bool is_confirmed(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct pad_answers *answers =
		&core->pads[reservation->pad].answers;

	return core_is_recent(core, answers->confirmed_at) &&
	       core_same_id(&answers->reservation, &reservation->ledger.id) &&
	       answers->nonce == reservation->ledger.nonce &&
	       core_measured_obstacle(core, reservation) == OBSTACLE_NONE;
}

static bool goes_before(const struct core *core,
	const struct core_reservation *a, const struct core_reservation *b)
{
	if (core_urgency(core, a) != core_urgency(core, b))
		return core_urgency(core, a) > core_urgency(core, b);
	if (a->ledger.tier != b->ledger.tier)
		return a->ledger.tier > b->ledger.tier;
	return a->ledger.asked < b->ledger.asked;
}

static void try_clear(struct core *core, struct core_reservation *reservation,
	struct core_actions *out)
{
	const struct perch_reservation *r = &reservation->ledger;
	struct core_tx tx =
		core_tx_of(CORE_TX_CLEAR, reservation->pad, reservation);

	tx.movement = reservation->ledger.movement;
	tx.until = clearance_end(core, reservation);
	tx.state = core->pads[reservation->pad].state;
	tx.weather = core_weather_to_report(core);
	memcpy(tx.aircraft, r->aircraft, sizeof(tx.aircraft));
	if (!core_submit(core, &reservation->pending, &tx, out))
		return;
	reservation->ruled_at = 0;
	core->pads[reservation->pad].answers.confirmed_at = 0;
	core_weather_sent(core, &tx.weather);
}

/* Report that the aircraft which asks to take off is not on its pad. If the
 * port leaves a request unanswered, the price of the slot is in doubt, so each
 * repeated request gets a report, too. So does a request just before the
 * window: if the aircraft is put on the pad after that request, it is too old
 * to be granted. */
static void report_absence(struct core *core,
	struct core_reservation *reservation, struct core_actions *out)
{
	const struct perch_reservation *r = &reservation->ledger;
	struct core_pad *pad = &core->pads[reservation->pad];
	struct core_tx tx =
		core_tx_of(CORE_TX_VACATED, reservation->pad, reservation);

	if (r->movement != PERCH_DEPARTURE ||
		core_measured_obstacle(core, reservation) !=
			OBSTACLE_NOT_THERE ||
		pad->state.measured < r->start - ABSENCE_AHEAD_MS)
		return;
	if (r->terms_count == 0 || reservation->absent_asked == r->asked ||
		pad->has_order || pad->ledger.standing_count > 0 ||
		core_occupant(core, reservation->pad) != NULL)
		return;
	/* Pause after a refusal. core_submit delays only a repetition of the
	 * same report, so the reports of two absent aircraft would alternate
	 * without a pause, and a landing would wait behind them. */
	if (pad->pending.refusals > 0 && core->now < pad->pending.retry_at)
		return;

	tx.time = pad->state.measured;
	if (core_submit(core, &pad->pending, &tx, out))
		reservation->absent_asked = r->asked;
}

static void answer_request(struct core *core,
	struct core_reservation *reservation, struct core_actions *out)
{
	enum core_obstacle obstacle = find_obstacle(core, reservation);
	/* An aircraft whose renewal must wait still has its clearance. */
	bool is_news =
		!core_is_cleared(core, reservation) &&
		(obstacle != OBSTACLE_CUT_OFF ||
			!(core->is_excused || core_is_old_network(core)));

	if (is_news)
		core_report_obstacle(
			reservation, reservation->pad, obstacle, out);
	if (core->config.is_attended && !is_confirmed(core, reservation))
		return;
	if (obstacle == OBSTACLE_NOT_THERE || obstacle == OBSTACLE_EARLY)
		report_absence(core, reservation, out);
	if (obstacle != OBSTACLE_NONE ||
		core_waits_for_weather(core, reservation))
		return;

	/* The ledger refuses a landing until `vacated` has ended the stay of
	 * the last aircraft, even if the pad is measured empty. */
	if (reservation->ledger.movement == PERCH_ARRIVAL
			? core_occupant(core, reservation->pad) == NULL
			: core_may_start(core, reservation, out))
		try_clear(core, reservation, out);
}

/* Answer emergencies first, then the highest tier, then the longest waiting. */
static void answer_requests(struct core *core, struct core_actions *out)
{
	for (size_t i = 0; i < core->count; i++)
		core->reservations[i].is_tried = false;

	for (;;) {
		struct core_reservation *best = NULL;

		for (size_t i = 0; i < core->count; i++) {
			struct core_reservation *one = &core->reservations[i];

			if (!one->is_tried && has_request(core, one) &&
				(best == NULL || goes_before(core, one, best)))
				best = one;
		}
		if (best == NULL)
			return;
		best->is_tried = true;
		answer_request(core, best, out);
	}
}

/* Report why an aircraft in the air waits after its window is over (safety.md,
 * rule 6). It has no open request, so answer_request would report nothing. */
static void explain_wait(const struct core *core,
	struct core_reservation *landing, struct core_actions *out)
{
	if (landing->ledger.state == PERCH_CONTINGENT &&
		!core_is_emergency(core, landing) && core_is_synced(core) &&
		core_may_fly(core, landing) &&
		core_find_identified(core, landing->ledger.aircraft) < 0)
		core_report_obstacle(
			landing, landing->pad, OBSTACLE_NO_SLOT, out);
}

/* ---- preparing pads ---- */

/* True if no aircraft is on the pad, and each earlier reservation has ended. */
static bool is_next(struct core *core, const struct core_reservation *self)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;

		if (core->reservations[i].pad == self->pad &&
			core->now < r->end && r->start < self->ledger.start)
			return false;
	}
	return core_occupant(core, self->pad) == NULL;
}

/* True if the pad is empty, or if the aircraft on it can be moved away: it did
 * not land there, has no reservation for the pad soon, and the ledger knows
 * that it has stayed. */
static bool has_room(struct core *core, const struct core_reservation *self)
{
	const struct core_pad *p = &core->pads[self->pad];

	if (p->state.is == PAD_EMPTY)
		return true;
	if (p->state.by_air || p->ledger.blocked ||
		p->state.aircraft[0] == '\0' ||
		strcmp(p->state.aircraft, self->ledger.aircraft) == 0 ||
		core_occupant(core, self->pad) != NULL ||
		core_find_unreported(core, self->pad, p->state.aircraft) !=
			NULL)
		return false;
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;

		if (core->reservations[i].pad == self->pad &&
			strcmp(r->aircraft, p->state.aircraft) == 0 &&
			core->now < r->end &&
			r->start < core->now + CORE_NEAR_MS)
			return false;
	}
	return true;
}

/* True if one reservation of a pad comes before another. A take-off can overlap
 * a landing. Then the aircraft on the pad leaves first, but a take-off whose
 * aircraft is not there keeps no landing waiting. */
static bool comes_first(const struct core *core,
	const struct core_reservation *a, const struct core_reservation *b)
{
	bool is_empty = core->pads[a->pad].state.is == PAD_EMPTY;

	if (a->ledger.movement == PERCH_ARRIVAL &&
		b->ledger.movement == PERCH_DEPARTURE)
		return is_empty && (a->ledger.start < b->ledger.start ||
					   core_is_waiting(core, a));
	if (a->ledger.movement == PERCH_DEPARTURE &&
		b->ledger.movement == PERCH_ARRIVAL && core_is_waiting(core, b))
		return false;
	return a->ledger.start < b->ledger.start;
}

/* True if this is a take-off, and the object on its pad may be its aircraft. */
static bool stands_ready(
	const struct core *core, const struct core_reservation *self)
{
	const struct pad_state *state = &core->pads[self->pad].state;

	return self->ledger.movement == PERCH_DEPARTURE &&
	       state->is == PAD_OCCUPIED &&
	       core_could_be(self, state->aircraft);
}

/* True if a device that confirms its preparation shall prepare for this
 * reservation. It prepares for one at a time, also with the aircraft on it. */
static bool is_due(const struct core *core, const struct core_reservation *self)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;
		if (core->reservations[i].pad == self->pad &&
			(r->state == PERCH_CONFIRMED ||
				r->state == PERCH_CLEARED) &&
			core->now < r->end &&
			comes_first(core, &core->reservations[i], self))
			return false;
	}

	return core->pads[self->pad].state.is == PAD_EMPTY ||
	       stands_ready(core, self);
}

/* True if this preparation could disturb an aircraft that may still land on the
 * pad: the device would bring another one there, or turn its guides to it. A
 * lock can outlast its window. */
static bool disturbs_landing(
	const struct core *core, const struct core_reservation *self)
{
	const struct perch_lock *lock = core_lock(core, self->pad);

	if (lock == NULL || lock->movement != PERCH_ARRIVAL)
		return false;
	if (self->ledger.movement == PERCH_ARRIVAL)
		return strcmp(lock->aircraft, self->ledger.aircraft) != 0;
	return !stands_ready(core, self);
}

static bool needs_preparation(
	struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	bool is_arrival = reservation->ledger.movement == PERCH_ARRIVAL;

	if (r->movement == PERCH_ANY || (r->flags & PERCH_ON_PAD) != 0 ||
		(is_arrival && r->has_pair && !core_may_fly(core, reservation)))
		return false;
	if (disturbs_landing(core, reservation))
		return false;
	if (core->pads[reservation->pad].state.must_be_ready)
		return is_due(core, reservation);
	return has_room(core, reservation) &&
	       (is_arrival || is_next(core, reservation));
}

static void prepare(struct core *core, struct core_reservation *reservation,
	struct core_actions *out)
{
	const struct perch_reservation *r = &reservation->ledger;
	struct core_pad *pad = &core->pads[reservation->pad];
	bool is_arrival = reservation->ledger.movement == PERCH_ARRIVAL;
	struct core_action *action;

	if (r->aircraft[0] == '\0' || core->now < r->start - CORE_PREPARE_MS ||
		core->now >= r->end ||
		(reservation->prepared_at != 0 &&
			core->now - reservation->prepared_at <
				PREPARE_RETRY_MS) ||
		!core_pad_is_fresh(core, reservation->pad) ||
		core_is_reported(pad) || pad->refused_since != 0 ||
		core_is_barred(core, reservation->pad, reservation) ||
		!needs_preparation(core, reservation))
		return;

	action = core_add_action(out, ACTION_PREPARE, reservation->pad);
	if (action == NULL)
		return;
	action->movement =
		(struct movement){.is_arrival = is_arrival, .until = r->end};
	memcpy(action->movement.aircraft, r->aircraft, sizeof(r->aircraft));
	reservation->prepared_at = core->now;
	pad->is_prepared = true;
}

void core_answer_requests(struct core *core, struct core_actions *out)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		note_window(core, reservation);
		explain_wait(core, reservation, out);
		if (reservation->ledger.state == PERCH_CONFIRMED ||
			(core_is_emergency(core, reservation) &&
				!is_on_ground(core, reservation)))
			prepare(core, reservation, out);
	}
	answer_requests(core, out);
}
