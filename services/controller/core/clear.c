/* controller/core/clear.c -- answers requests for a clearance, and prepares
 * pads.
 *
 * The requests of a proved timetable become clearances on the ledger.
 * decision.c makes orders of them.
 */
#include "clear.h"

#include <stdio.h>
#include <string.h>

#include "actions.h"
#include "destination.h"
#include "contract/contract.h"
#include "permit.h"
#include "query.h"

enum { PREPARE_RETRY_MS = 2 * CORE_RETRY_MS };

/* Keep the planned window when an early request to land moves its start. */
static void note_window(struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;

	if ((r->flags & PERCH_AIRBORNE) != 0 &&
		r->end == reservation->planned_end)
		return;
	reservation->planned_start = r->start;
	reservation->planned_end = r->end;
}

/* An aircraft that asks early is cleared at once, but may still come as
 * planned. If the planned start falls within its clearance, that must not end
 * during the descent. An even earlier clearance is not extended, because an
 * emergency has to wait for its end. */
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
	return until < r->end ? until : r->end;
}

/* True if the device must confirm this reservation's preparation first. */
static bool is_unready(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct pad_state *state = &core->pads[reservation->pad].state;
	bool is_arrival = reservation->ledger.movement == PERCH_ARRIVAL;

	/* A dock cannot begin a start while it winds down the last one. The
	 * landing dock keeps that task until `stayed`. */
	if (state->is_bound && core_was_aborted(core, reservation))
		return true;
	return (state->must_be_ready || (state->is_bound && is_arrival)) &&
	       (strcmp(state->ready.aircraft, reservation->ledger.aircraft) !=
			       0 ||
		       state->ready.is_arrival != is_arrival);
}

/* An aircraft does not block its own take-off. */
static bool is_blocked(
	const struct core *core, const struct core_reservation *reservation)
{
	if (!core->pads[reservation->pad].ledger.blocked)
		return false;
	return reservation->ledger.movement != PERCH_DEPARTURE ||
	       core_measured_obstacle(core, reservation) != OBSTACLE_NONE;
}

/* Return why the reservation's window or pad forbids a clearance, or
 * OBSTACLE_NONE. */
static enum core_obstacle slot_obstacle(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_pad *p = &core->pads[reservation->pad].ledger;
	int64_t until = clearance_end(core, reservation);

	if (core->now < reservation->ledger.start)
		return OBSTACLE_EARLY;
	if (until - core->now < CORE_CLEARANCE_MIN)
		return OBSTACLE_LATE;
	if (core_is_stopped(core, reservation->pad))
		return OBSTACLE_STOPPED;
	if (core_is_barred(core, reservation->pad, NULL) ||
		perch_pad_closure(p, core->now, until) != NULL)
		return OBSTACLE_CLOSED;
	return is_blocked(core, reservation) ? OBSTACLE_BLOCKED : OBSTACLE_NONE;
}

/* Return why this request is not granted now, or OBSTACLE_NONE. */
static enum core_obstacle find_obstacle(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	bool is_arrival = reservation->ledger.movement == PERCH_ARRIVAL;

	if (!core_is_synced(core))
		return core->has_ledger ? OBSTACLE_CUT_OFF : OBSTACLE_NO_LEDGER;
	if (r->aircraft[0] == '\0')
		return OBSTACLE_NO_NAME;
	enum err err = core_check_aircraft(core, r->aircraft);
	if (err != ERR_OK)
		return err == ERR_NOT_FOUND ? OBSTACLE_UNLISTED
					    : OBSTACLE_SILENT;

	enum core_obstacle obstacle = slot_obstacle(core, reservation);
	if (obstacle != OBSTACLE_NONE)
		return obstacle;
	if (r->has_pair && is_arrival && !core_may_fly(core, reservation))
		return OBSTACLE_GROUND;
	if (!is_arrival && core_weather_is_new(core))
		return OBSTACLE_WEATHER;
	if (core_group_is_cleared(core, reservation) ||
		core_group_is_contingent(core, reservation))
		return OBSTACLE_GROUP;
	if (interlock_find_blocking(core->config.interlock, reservation->pad,
		    r->aircraft) != NULL)
		return OBSTACLE_MOVING;

	obstacle = core_measured_obstacle(core, reservation);
	if (obstacle != OBSTACLE_NONE)
		return obstacle;
	if (core_is_reported(&core->pads[reservation->pad]))
		return OBSTACLE_RECOVERING;
	if (!is_arrival && core_is_old_request(core, reservation))
		return OBSTACLE_OLD_REQUEST;
	return is_unready(core, reservation) ? OBSTACLE_UNREADY : OBSTACLE_NONE;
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

static bool has_request(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct pending_submit *report =
		&core->pads[reservation->pad].pending;

	/* An operation has ended or replaced the timetable's request. */
	if (reservation->withdrawn_height > core->read_height)
		return false;
	/* A `clear` that overtakes `vacated` is refused. */
	if (report->is_sent && report->tx.kind == CORE_TX_VACATED)
		return false;
	return reservation->ledger.state == PERCH_CONFIRMED &&
	       reservation->ledger.asked != 0 &&
	       core->now < reservation->ledger.end &&
	       core_journal(core, reservation->pad)->count == 0 &&
	       !reservation->pending.is_sent;
}

static bool has_priority(
	const struct core_reservation *a, const struct core_reservation *b)
{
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
	if (!core_submit(core, &reservation->pending, &tx, 0, out))
		return;
	reservation->ruled_at = 0;
	core_weather_sent(core, &tx.weather);
}

/* Tell the ledger that the aircraft which asks to take off is not on its pad. A
 * request without an answer would put its price in doubt, and so would its
 * repetition. */
static void report_absence(struct core *core,
	struct core_reservation *reservation, struct core_actions *out)
{
	const struct perch_reservation *r = &reservation->ledger;
	struct core_pad *pad = &core->pads[reservation->pad];
	struct core_tx tx =
		core_tx_of(CORE_TX_VACATED, reservation->pad, reservation);

	if (r->terms_count == 0 || reservation->absent_asked == r->asked ||
		pad->has_order || core_occupant(core, reservation->pad) != NULL)
		return;

	tx.time = pad->state.measured;
	if (!core_submit(core, &pad->pending, &tx, (uint64_t)tx.time, out))
		return;
	reservation->absent_asked = r->asked;
	pad->vacated_time = tx.time;
}

/* Grant requests for clearances: the highest tier first, then the longest
 * waiting. */
static void answer_requests(struct core *core, struct core_actions *out)
{
	for (size_t i = 0; i < core->count; i++)
		core->reservations[i].is_tried = false;

	for (;;) {
		struct core_reservation *best = NULL;
		enum core_obstacle obstacle;

		for (size_t i = 0; i < core->count; i++) {
			struct core_reservation *reservation =
				&core->reservations[i];

			if (!reservation->is_tried &&
				has_request(core, reservation) &&
				(best == NULL ||
					has_priority(reservation, best)))
				best = reservation;
		}
		if (best == NULL)
			return;
		best->is_tried = true;
		obstacle = find_obstacle(core, best);
		if (obstacle != OBSTACLE_CUT_OFF ||
			!(core->is_excused || core_is_old_network(core)))
			core_report_obstacle(best, best->pad, obstacle, out);
		if (obstacle == OBSTACLE_NOT_THERE)
			report_absence(core, best, out);
		if (obstacle == OBSTACLE_NONE &&
			!core_waits_for_weather(core, best) &&
			(best->ledger.movement == PERCH_ARRIVAL ||
				core_may_start(core, best, out)))
			try_clear(core, best, out);
	}
}

/* After a restart the permit is missing: send the same `clear` again, and take
 * the permit from its result. */
static void recover_permit(struct core *core,
	struct core_reservation *reservation, struct core_actions *out)
{
	if (core_is_cleared(core, reservation) &&
		!core_has_permit(reservation) && core_is_synced(core) &&
		core->now < reservation->ledger.until - CORE_MARGIN_MS &&
		!core_is_barred(core, reservation->pad, NULL) &&
		core_measured_obstacle(core, reservation) == OBSTACLE_NONE)
		try_clear(core, reservation, out);
}

/* ---- preparing pads ---- */

/* True if no aircraft is on the pad and no earlier reservation still runs. */
static bool is_next(struct core *core, const struct core_reservation *self)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;

		if (core->reservations[i].pad == self->pad &&
			r->start <= core->now && core->now < r->end &&
			r->start < self->ledger.start)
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

/* True if a device that confirms its preparation shall prepare for this
 * reservation. It prepares for one at a time, also with the aircraft on it. */
static bool is_due(const struct core *core, const struct core_reservation *self)
{
	const struct pad_state *state = &core->pads[self->pad].state;
	bool stands_there = self->ledger.movement == PERCH_DEPARTURE &&
			    state->is == PAD_OCCUPIED &&
			    core_could_be(self, state->aircraft);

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

	return state->is == PAD_EMPTY || stands_there;
}

static bool needs_preparation(
	struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	bool is_arrival = reservation->ledger.movement == PERCH_ARRIVAL;

	if (r->movement == PERCH_ANY || (r->flags & PERCH_ON_PAD) != 0 ||
		(is_arrival && r->has_pair && !core_may_fly(core, reservation)))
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

		note_window(reservation);
		recover_permit(core, reservation, out);
		if (reservation->ledger.state == PERCH_CONFIRMED ||
			core_needs_no_clearance(core, reservation))
			prepare(core, reservation, out);
	}
	answer_requests(core, out);
}
