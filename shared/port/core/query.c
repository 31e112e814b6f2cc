/* port/core/query.c -- see query.h. */
#include "query.h"

#include <string.h>

bool core_same_id(const struct perch_id *a, const struct perch_id *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

bool core_same_key(const struct perch_key *a, const struct perch_key *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

/* ---- the port and its pads ---- */

/* Before protocol version 4, the ledger keeps neither doubts nor the stops of
 * buttons. */
bool core_is_old_network(const struct core *core)
{
	return core->has_ledger && core->port.version == 0;
}

/* A ledger before version 3, whose ports have no `next_number`, takes none of
 * the controller's reports. One of version 3 does, so that its last flights end
 * and version 4 can begin. */
bool core_is_synced(const struct core *core)
{
	return core->has_ledger && core->port.next_number != 0 &&
	       !core->lacks_lease && core->synced_at > 0 &&
	       core->now - core->synced_at <= CORE_SYNCED_MS;
}

int core_pad_named(const struct core *core, const char *name)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (strcmp(core->port.pads[i].name, name) == 0)
			return (int)i;
	}
	return -1;
}

bool core_same_group(const struct core *core, size_t a, size_t b)
{
	return strcmp(core->port.pads[a].group, core->port.pads[b].group) == 0;
}

/* A measurement from the future is not fresh either. After the port's clock was
 * set back, the last measurement of a silent device would otherwise count until
 * the clock had caught up. */
bool core_pad_is_fresh(const struct core *core, size_t pad)
{
	const struct pad_state *state = &core->pads[pad].state;

	/* The driver gets a timetable only after the core has got it. */
	if (state->needs_doubts &&
		state->doubts_read !=
			driver_last_doubt(&core->pads[pad].ledger))
		return false;
	return state->is != PAD_UNKNOWN &&
	       core->now - state->measured <= CORE_MEASURED_MS &&
	       state->measured - core->now <= CORE_MEASURED_MS;
}

bool core_is_recent(const struct core *core, int64_t answered_at)
{
	return answered_at != 0 && answered_at <= core->now &&
	       core->now - answered_at <= CORE_MEASURED_MS;
}

/* A pad that becomes unknown keeps the name of its last aircraft (store_unknown
 * in movements.c). */
bool core_was_occupied(const struct core_pad *pad)
{
	return pad->was_measured &&
	       (pad->state.is == PAD_OCCUPIED ||
		       (pad->state.is == PAD_UNKNOWN &&
			       pad->state.aircraft[0] != '\0'));
}

bool core_is_unusable(const struct core_pad *pad)
{
	return pad->refused_since != 0 && !pad->state.is_weather;
}

bool core_is_reported(const struct core_pad *pad)
{
	return pad->ledger.unusable[0] != '\0';
}

const struct perch_standing *core_staff_saw(const struct core *core, size_t pad)
{
	const struct perch_pad *record = &core->pads[pad].ledger;

	return record->standing_count > 0 && record->standing->by_person
		       ? record->standing
		       : NULL;
}

bool core_staff_saw_another(
	const struct core *core, size_t pad, const char *aircraft)
{
	const struct perch_standing *seen = core_staff_saw(core, pad);

	return seen != NULL && seen->aircraft[0] != '\0' &&
	       strcmp(seen->aircraft, aircraft) != 0;
}

/* Compare the aircraft's name as well as the time. The controller reads the
 * staff's report a moment after its block, and the device may have identified
 * another aircraft meanwhile. When that aircraft leaves, the one that the staff
 * have reported is still on the pad. */
bool core_misses_aircraft(const struct core *core, size_t pad)
{
	const struct perch_standing *seen = core_staff_saw(core, pad);
	const struct core_pad *p = &core->pads[pad];

	return seen != NULL &&
	       (p->occupied_at < seen->time ||
		       core_staff_saw_another(core, pad, p->identified));
}

bool core_stands_on(const struct core *core, size_t pad, const char *aircraft)
{
	const struct pad_state *state = &core->pads[pad].state;

	return core_pad_is_fresh(core, pad) && state->is == PAD_OCCUPIED &&
	       aircraft[0] != '\0' && strcmp(state->aircraft, aircraft) == 0;
}

bool core_is_identified(const struct pad_state *state)
{
	return state->aircraft[0] != '\0' && !state->is_unidentified;
}

int core_find_identified(const struct core *core, const char *aircraft)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (core_stands_on(core, i, aircraft) &&
			core_is_identified(&core->pads[i].state))
			return (int)i;
	}
	return -1;
}

bool core_has_come_since(const struct core *core, size_t pad, int64_t time)
{
	const struct core_pad *p = &core->pads[pad];

	return p->state.by_air && p->stands_since > time + CORE_SKEW_MS;
}

int64_t core_unheard_at(
	const struct core *core, size_t pad, const char *aircraft)
{
	const struct core_pad *p = &core->pads[pad];

	return strcmp(p->unheard, aircraft) == 0 && !core_is_stopped(core, pad)
		       ? p->unheard_at
		       : 0;
}

int64_t core_clearance_ms(const struct core *core, bool is_arrival)
{
	return is_arrival && core->config.landing_ms != 0
		       ? core->config.landing_ms
		       : core->config.clearance_ms;
}

enum err core_check_aircraft(const struct core *core, const char *aircraft)
{
	if (core->config.check_aircraft == NULL)
		return ERR_OK;
	return core->config.check_aircraft(*core->config.device, aircraft);
}

/* ---- locks ---- */

const struct perch_lock *core_lock(const struct core *core, size_t pad)
{
	const struct perch_pad *record = &core->pads[pad].ledger;

	return record->lock_count > 0 ? record->lock : NULL;
}

struct movement core_order_of(const struct perch_lock *lock)
{
	struct movement order = {.is_arrival = lock->movement == PERCH_ARRIVAL,
		.until = lock->until - CORE_MARGIN_MS};

	memcpy(order.aircraft, lock->aircraft, sizeof(order.aircraft));
	return order;
}

/* The feed can show an abort or a go-around before any timetable does.
 * `withdrawn_height` ends the clearance at once. Otherwise the device would
 * keep its order for as long as the evaluator lags. */
bool core_is_cleared(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_lock *lock = core_lock(core, reservation->pad);

	return lock != NULL && lock->withdrawn == 0 &&
	       core->now < lock->until &&
	       core_same_id(&lock->reservation, &reservation->ledger.id) &&
	       reservation->ledger.state == PERCH_CLEARED &&
	       reservation->withdrawn_height <= core->read_height;
}

struct core_reservation *core_find_cleared(const struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		if (reservation->pad == pad &&
			core_is_cleared(core, reservation))
			return reservation;
	}
	return NULL;
}

/* ---- transactions ---- */

/* A receipt arrives before the timetable that has its block. In between, the
 * core would decide from the old state, and send the transaction again. */
bool core_is_pending(
	const struct core *core, const struct pending_submit *pending)
{
	return pending->is_sent || pending->height > core->read_height;
}

bool core_is_clearing(const struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct pending_submit *pending =
			&core->reservations[i].pending;

		if (pending->tx.kind == CORE_TX_CLEAR &&
			pending->tx.pad == pad &&
			core_is_pending(core, pending))
			return true;
	}
	return false;
}

/* ---- the journal ---- */

struct journal_pad *core_journal(const struct core *core, size_t pad)
{
	return &core->config.journal->pads[pad];
}

bool core_is_stopped(const struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];

	return p->ledger.stops_count != 0 ||
	       p->stopped_height > core->read_height || p->button.is_pressed ||
	       core_journal(core, pad)->press[0] != '\0';
}

bool core_has_flown(const struct core *core, size_t pad)
{
	const struct journal_pad *kept = core_journal(core, pad);

	for (size_t i = 0; i < kept->count; i++) {
		if (!kept->movements[i].is_arrival)
			return true;
	}
	return false;
}

/* A renewal gives a lock a new number, so each number from `first` on names it.
 * An unidentified landing ends no lock: the object may be a passer-by, with the
 * aircraft still on its way. */
bool core_is_lock_used(const struct core *core, size_t pad)
{
	const struct journal_pad *kept = core_journal(core, pad);
	const struct perch_lock *lock = core_lock(core, pad);

	for (size_t i = 0; lock != NULL && i < kept->count; i++) {
		const struct measured_movement *one = &kept->movements[i];

		if (one->lock >= lock->first &&
			(one->is_identified || !one->is_arrival))
			return true;
	}
	return false;
}

bool core_has_unreported_landing(const struct core *core, const char *aircraft)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct journal_pad *kept = core_journal(core, i);

		for (size_t j = 0; j < kept->count; j++) {
			if (kept->movements[j].is_arrival &&
				strcmp(kept->movements[j].aircraft, aircraft) ==
					0)
				return true;
		}
	}
	return false;
}

/* ---- reservations ---- */

struct core_reservation *core_find(
	const struct core *core, const struct perch_id *id)
{
	for (size_t i = 0; i < core->count; i++) {
		if (core_same_id(&core->reservations[i].ledger.id, id))
			return &core->reservations[i];
	}
	return NULL;
}

bool core_is_on_pad(const struct perch_reservation *r)
{
	return r->state == PERCH_OCCUPIED || r->state == PERCH_OVERSTAY ||
	       (r->state == PERCH_CONTINGENT && (r->flags & PERCH_ON_PAD) != 0);
}

struct core_reservation *core_occupant(const struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		if (reservation->pad == pad &&
			core_is_on_pad(&reservation->ledger))
			return reservation;
	}
	return NULL;
}

bool core_is_last_moment(const struct core *core, int64_t time)
{
	for (size_t i = 0; i < core->count; i++) {
		if (core->reservations[i].ledger.until == time + 1)
			return true;
	}
	return false;
}

bool core_is_waiting(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	return core_is_cleared(core, reservation) ||
	       (r->asked != 0 && r->start <= core->now && core->now < r->end);
}

bool core_is_old_request(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct core_pad *p = &core->pads[reservation->pad];
	int64_t asked = reservation->ledger.asked;

	/* A request is too old after CORE_REQUEST_MS. It is also too old if it
	 * came before the aircraft was first seen on the pad, or before a gap
	 * in the measurements ended. In that gap, the aircraft may have taken
	 * off and come back in a failsafe. The request from before that flight
	 * would then start it again, by surprise. */
	return core->now - asked > CORE_REQUEST_MS ||
	       asked + CORE_SKEW_MS < p->stands_since ||
	       asked + CORE_SKEW_MS < p->seen_since;
}

bool core_could_be(
	const struct core_reservation *reservation, const char *aircraft)
{
	return aircraft[0] == '\0' || reservation->ledger.aircraft[0] == '\0' ||
	       strcmp(reservation->ledger.aircraft, aircraft) == 0;
}

bool core_is_mere_object(const struct pad_state *state)
{
	return state->is == PAD_OCCUPIED && state->aircraft[0] == '\0' &&
	       !state->by_air;
}

struct core_reservation *core_find_unreported(
	struct core *core, size_t pad, const char *aircraft)
{
	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		if (reservation->pad == pad &&
			(reservation->ledger.flags & PERCH_UNREPORTED) != 0 &&
			core_could_be(reservation, aircraft))
			return reservation;
	}
	return NULL;
}

enum core_obstacle core_measured_obstacle(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct pad_state *state = &core->pads[reservation->pad].state;

	if (!core_pad_is_fresh(core, reservation->pad))
		return OBSTACLE_UNMEASURED;

	/* An aircraft in an emergency must come down in any weather. Every
	 * other refusal of the device also applies to an emergency. */
	bool is_waived =
		state->is_weather && core_is_emergency(core, reservation);
	if ((state->refusal[0] != '\0' && !is_waived) ||
		reservation->refusal[0] != '\0')
		return OBSTACLE_REFUSED;
	/* A sensor can miss an aircraft that the staff have seen. Its "empty"
	 * must not let a second aircraft land on the first. */
	if (reservation->ledger.movement == PERCH_ARRIVAL)
		return state->is == PAD_EMPTY &&
				       core_staff_saw(core, reservation->pad) ==
					       NULL
			       ? OBSTACLE_NONE
			       : OBSTACLE_OCCUPIED;
	if (state->is == PAD_EMPTY)
		return OBSTACLE_NOT_THERE;
	return strcmp(state->aircraft, reservation->ledger.aircraft) == 0
		       ? OBSTACLE_NONE
		       : OBSTACLE_OCCUPIED;
}

enum core_obstacle core_recorded_obstacle(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	bool is_arrival = r->movement == PERCH_ARRIVAL;

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *other = &core->reservations[i];

		if (other->pad == reservation->pad &&
			core_is_on_pad(&other->ledger) &&
			(is_arrival || strcmp(other->ledger.aircraft,
					       r->aircraft) != 0))
			return OBSTACLE_OCCUPIED;
	}
	if (!is_arrival)
		return OBSTACLE_NONE;
	if (core_staff_saw(core, reservation->pad) != NULL)
		return OBSTACLE_OCCUPIED;
	return core->pads[reservation->pad].ledger.blocked ? OBSTACLE_BLOCKED
							   : OBSTACLE_NONE;
}

/* ---- flights ---- */

bool core_is_still_there(
	const struct core *core, const struct core_reservation *departure)
{
	return !core_has_flown(core, departure->pad) &&
	       core_stands_on(core, departure->pad, departure->ledger.aircraft);
}

bool core_may_fly(
	const struct core *core, const struct core_reservation *landing)
{
	if ((landing->ledger.flags & PERCH_AIRBORNE) == 0)
		return false;

	for (size_t i = 0; landing->ledger.has_pair && i < core->count; i++) {
		const struct core_reservation *half = &core->reservations[i];

		if (core_same_id(&half->ledger.id, &landing->ledger.pair))
			return !core_is_still_there(core, half);
	}
	return true;
}

bool core_is_emergency(
	const struct core *core, const struct core_reservation *reservation)
{
	return (reservation->ledger.flags & PERCH_EMERGENCY) != 0 &&
	       core->now < reservation->ledger.end;
}

int64_t core_surely_reached(const struct core *core)
{
	int64_t proved = core->config.interlock->proved_time;

	return proved != 0 && proved < core->now ? proved : core->now;
}

static bool insists(const struct core_reservation *reservation)
{
	return reservation != NULL &&
	       (reservation->ledger.flags & PERCH_INSISTS) != 0;
}

bool core_closure_counts(const struct perch_closure *closure,
	const struct core_reservation *reservation)
{
	return !insists(reservation) ||
	       closure->from >= reservation->ledger.asked;
}

bool core_is_barred(const struct core *core, size_t pad,
	const struct core_reservation *reservation)
{
	const struct core_pad *p = &core->pads[pad];

	if (core_is_stopped(core, pad) || p->closed_height > core->read_height)
		return true;

	for (size_t i = 0; i < p->ledger.closures_count; i++) {
		const struct perch_closure *closure = &p->ledger.closures[i];
		/* An immediate closure begins at its block's time. A port whose
		 * clock is behind must not take that for the future, and go on
		 * ordering movements. */
		bool has_begun =
			!closure->planned || closure->from <= core->now;

		if (has_begun && core_surely_reached(core) < closure->until &&
			core_closure_counts(closure, reservation))
			return true;
	}
	return !p->ledger.open && !insists(reservation);
}
