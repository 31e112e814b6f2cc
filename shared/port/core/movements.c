/* port/core/movements.c -- see movements.h. */
#include "movements.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions.h"
#include "query.h"

/* ---- the journal ---- */

/* Compare direction and aircraft, but no time. */
static bool is_same_movement(
	const struct perch_lock *lock, const struct measured_movement *movement)
{
	return (lock->movement == PERCH_ARRIVAL) == movement->is_arrival &&
	       (movement->aircraft[0] == '\0' ||
		       strcmp(movement->aircraft, lock->aircraft) == 0);
}

/* Return the pad's lock if it was set for this movement, or NULL. A lock that
 * is newer than the movement does not count: its `clear` was still on its way
 * when the aircraft moved. */
static const struct perch_lock *find_lock(const struct core *core, size_t pad,
	const struct measured_movement *movement)
{
	const struct perch_lock *lock = core_lock(core, pad);

	if (lock == NULL || movement->time + CORE_SKEW_MS < lock->from)
		return NULL;
	return is_same_movement(lock, movement) ? lock : NULL;
}

static void name_lock(
	const struct core *core, size_t pad, struct measured_movement *movement)
{
	const struct perch_lock *lock = find_lock(core, pad, movement);

	if (lock == NULL)
		return;
	movement->lock = lock->number;
	memcpy(movement->aircraft, lock->aircraft, sizeof(movement->aircraft));
}

static bool could_be_reported(const struct staff_report *report,
	const struct measured_movement *movement)
{
	return movement->lock == 0 &&
	       movement->is_arrival == report->is_arrival &&
	       (movement->aircraft[0] == '\0' ||
		       strcmp(movement->aircraft, report->aircraft) == 0);
}

/* The staff can report a movement before the sensor shows it, above all if the
 * sensor was silent. Their report has then ended the lock. Give the movement
 * that lock's number, so that core_report_movement drops it. A second report
 * would be an incursion. */
static void name_reported_lock(
	struct staff_report *report, struct measured_movement *movement)
{
	if (report->seen_at != 0 && could_be_reported(report, movement))
		movement->lock = report->lock;
	report->seen_at = 0;
}

/* If the pad's share of the journal is full, the movement is lost. The ledger
 * then gets only the pad's last state. */
static void add_movement(struct core *core, size_t pad, const char *aircraft,
	struct measured_movement movement)
{
	struct journal_pad *kept = core_journal(core, pad);

	if (kept->count == JOURNAL_PAD_MOVEMENTS_MAX)
		return;
	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", aircraft);
	if (!core_is_lock_used(core, pad))
		name_lock(core, pad, &movement);
	name_reported_lock(&core->pads[pad].by_staff, &movement);
	kept->movements[kept->count++] = movement;
	core->is_unsaved = true;
}

static void drop_movement(struct core *core, size_t pad)
{
	struct journal_pad *kept = core_journal(core, pad);
	struct core_pad *p = &core->pads[pad];

	p->unlocked = kept->movements[0];
	if (p->unlocked.lock != 0)
		p->unlocked.time = 0;
	kept->count--;
	memmove(kept->movements, kept->movements + 1,
		kept->count * sizeof(kept->movements[0]));
	memset(&kept->movements[kept->count], 0, sizeof(kept->movements[0]));
	if (p->inherited > 0)
		p->inherited--;
	p->is_time_unsure = false;
	core->is_unsaved = true;
}

/* True if the ledger has counted another movement under this movement's
 * sequence number. After a lost disk or a takeover, a predecessor's report can
 * still be on its way, and take the number of this process's first report. That
 * does no harm if both describe the same movement. Otherwise this movement
 * would be lost, so it needs a new number. */
static bool is_sequence_taken(
	const struct core_pad *pad, const struct measured_movement *own)
{
	const struct counted_report *other = &pad->counted;
	bool is_later = pad->inherited == 0 && !pad->is_time_unsure &&
			own->time > other->time + CORE_SKEW_MS;

	return own->sequence == other->sequence &&
	       (is_later || own->is_arrival != other->is_arrival);
}

void core_drop_final_movement(struct core *core, size_t pad)
{
	struct journal_pad *kept = core_journal(core, pad);
	const struct core_pad *p = &core->pads[pad];
	unsigned sequence = kept->movements[0].sequence;

	if (kept->count == 0 || sequence == 0 || p->ledger.reports < sequence)
		return;
	if (is_sequence_taken(p, kept->movements))
		kept->movements[0].sequence = 0;
	else
		drop_movement(core, pad);
	core->is_unsaved = true;
}

/* ---- reports of others ---- */

/* Record a person's report of a lock's movement. If the journal has numbered
 * that movement, the person's report takes its sequence number. But if the
 * device shows the movement later, the core would report it again, as an
 * incursion. A timetable does not distinguish the person's report from the
 * staff's `unused`, after which the movement still needs a report. So this
 * comes from the feed. */
static void note_staff_report(
	struct core *core, size_t pad, const struct core_event *event)
{
	const struct perch_op *op = event->op;
	struct core_pad *p = &core->pads[pad];
	bool is_arrival = op->kind == PERCH_OP_LANDED;

	if (event->outcome->incursion || (is_arrival && !op->identified) ||
		op->lock <= p->by_staff.lock || op->lock < p->ordered_lock)
		return;
	p->by_staff = (struct staff_report){op->lock, is_arrival,
		.height = event->height, .seen_at = core->now};
	memcpy(p->by_staff.aircraft, event->outcome->aircraft,
		sizeof(p->by_staff.aircraft));

	/* The movement may have come before any timetable with its lock. */
	struct journal_pad *kept = core_journal(core, pad);
	if (kept->count > 0 && could_be_reported(&p->by_staff, kept->movements))
		name_reported_lock(&p->by_staff, kept->movements);
}

void core_on_reported_movement(
	struct core *core, const struct core_event *event)
{
	const struct perch_op *op = event->op;
	int pad = core_pad_named(core, op->pad);

	if ((op->kind != PERCH_OP_DEPARTED && op->kind != PERCH_OP_LANDED) ||
		strcmp(op->port, core->config.port) != 0 || pad < 0 ||
		event->is_alone)
		return;
	if (op->sequence != 0)
		core->pads[pad].counted = (struct counted_report){
			op->sequence, op->kind == PERCH_OP_LANDED, op->time};
	else
		note_staff_report(core, (size_t)pad, event);
}

/* ---- measurements ---- */

/* Return the time of a movement by the port's present clock. `moved_at` is the
 * driver's time for it, or 0. If the clock was set ahead while the new state
 * was settling, `moved_at` is still by the old clock. */
static int64_t time_of(const struct core *core, int64_t moved_at,
	const struct pad_state *state)
{
	int64_t before = core->stepped_from - moved_at;
	/* The `measured` of an unknown pad is no limit: it can be the time of
	 * the last report of another aircraft, which is silent. */
	int64_t latest = state->is == PAD_UNKNOWN ? core->now : state->measured;

	if (moved_at == 0)
		return latest;
	if (before >= 0 && before <= CORE_UNKNOWN_MS && core->step > 0 &&
		!core_is_last_moment(core, moved_at))
		moved_at += core->step;
	return moved_at < latest ? moved_at : latest;
}

static void add_take_off(
	struct core *core, size_t pad, const char *aircraft, int64_t time)
{
	struct core_pad *p = &core->pads[pad];

	add_movement(
		core, pad, aircraft, (struct measured_movement){.time = time});
	p->state.aircraft[0] = '\0';
	p->left_at = time;
	p->owes_vacated = true;
	p->was_measured = p->was_empty = true;
	p->is_unvacated = p->came_by_air = false;
}

static void add_landing(
	struct core *core, size_t pad, const struct pad_state *state)
{
	core->pads[pad].owes_vacated = false; /* see number_movement */
	add_movement(core, pad, state->aircraft,
		(struct measured_movement){.is_arrival = true,
			.is_identified = core_is_identified(state),
			.time = time_of(core, state->landed_at, state)});
}

void core_on_answered_movement(
	struct core *core, size_t pad, struct measured_movement movement)
{
	add_movement(core, pad, movement.aircraft, movement);
}

/* Return the pad's lock if it is for a take-off, and no lift-off was measured
 * since it was set. Otherwise NULL. */
static const struct perch_lock *find_open_take_off(
	const struct core *core, size_t pad)
{
	const struct perch_lock *lock = core_lock(core, pad);

	return lock != NULL && lock->movement == PERCH_DEPARTURE &&
			       core->pads[pad].left_at < lock->from &&
			       core_journal(core, pad)->count == 0
		       ? lock
		       : NULL;
}

/* The aircraft of an open take-off has landed on its pad, so it has left
 * unseen. Add that take-off to the journal. Date it within its clearance,
 * because nothing shows that the aircraft was late. */
static void add_unseen_take_off(
	struct core *core, size_t pad, const struct pad_state *now)
{
	const struct perch_lock *lock = find_open_take_off(core, pad);

	if (lock == NULL || strcmp(lock->aircraft, now->aircraft) != 0)
		return;

	int64_t ended = lock->withdrawn != 0 ? lock->withdrawn : lock->until;
	int64_t back = time_of(core, now->landed_at, now);
	add_take_off(
		core, pad, lock->aircraft, (ended < back ? ended : back) - 1);
	core->pads[pad].is_time_unsure = true;
}

/* Process a new measurement of a pad that had an object without a name. If the
 * present object has come by air, it may have landed in that one's place: the
 * first had not come by air, as a crate, or the ledger has it as another
 * aircraft than the one that is identified after a silence. Add that landing,
 * unless the ledger has it already. An object that merely gets a name is the
 * same object, unless the pad was unknown meanwhile. */
static void note_replacement(
	struct core *core, size_t pad, const struct pad_state *now)
{
	struct core_pad *p = &core->pads[pad];
	const struct core_reservation *occupant = core_occupant(core, pad);
	bool is_recorded = occupant != NULL && !p->owes_vacated &&
			   core_could_be(occupant, now->aircraft);
	bool has_gap =
		llabs(now->measured - p->state.measured) > CORE_UNKNOWN_MS;
	/* The journal's landing would be newer than the ledger's occupant. */
	bool is_other = has_gap && core_is_identified(now) &&
			occupant != NULL &&
			!core_could_be(occupant, now->aircraft) &&
			core_journal(core, pad)->count == 0;

	if (now->by_air && (is_other || (!p->came_by_air && !is_recorded))) {
		struct pad_state landed = *now;

		/* The device may still have the first object's time. */
		if (landed.landed_at == p->state.landed_at)
			landed.landed_at = 0;
		add_landing(core, pad, &landed);
		p->stands_since = time_of(core, landed.landed_at, now);
	} else if (now->aircraft[0] != '\0' && has_gap) {
		p->stands_since = now->measured;
	}
}

/* True if several aircraft were above the pad before its first measurement. */
static bool had_several_overhead(const struct core_pad *p)
{
	return !p->was_measured &&
	       strcmp(p->last_overhead, DRIVER_SEVERAL) == 0;
}

static void note_arrival(
	struct core *core, size_t pad, const struct pad_state *now)
{
	struct core_pad *p = &core->pads[pad];
	bool is_other = p->state.aircraft[0] != '\0' &&
			now->aircraft[0] != '\0' &&
			strcmp(p->state.aircraft, now->aircraft) != 0;
	/* Telemetry has shown a new touchdown of the pad's last aircraft, but
	 * no take-off from this pad, as after people have carried it away. */
	bool has_returned = now->needs_telemetry &&
			    p->state.is == PAD_UNKNOWN &&
			    now->landed_at > p->state.measured;

	if (p->was_measured && !p->was_empty && !is_other && !has_returned) {
		if (p->state.aircraft[0] == '\0')
			note_replacement(core, pad, now);
		return;
	}

	/* A process that starts during a descent never sees the pad empty,
	 * because the descent makes it unknown. The aircraft that it has seen
	 * overhead shows that there was a landing. */
	bool has_descended = now->aircraft[0] != '\0' &&
			     (strcmp(now->aircraft, p->last_overhead) == 0 ||
				     had_several_overhead(p));

	if (is_other)
		p->is_unvacated = false; /* the first aircraft has gone */
	if ((p->was_measured || has_descended) && now->by_air) {
		add_unseen_take_off(core, pad, now);
		add_landing(core, pad, now);
	}
	p->stands_since = time_of(core, now->landed_at, now);
}

/* Note when the device has last identified the pad's aircraft. A sensor that
 * misses an aircraft may still see the worker who reports it. When the worker
 * walks away, the aircraft has not gone. */
static void note_identified(
	struct core *core, size_t pad, const struct pad_state *now)
{
	struct core_pad *p = &core->pads[pad];

	if (!core_is_identified(now) || now->is_assumed ||
		core_staff_saw_another(core, pad, now->aircraft))
		return;
	p->occupied_at = now->measured;
	memcpy(p->identified, now->aircraft, sizeof(p->identified));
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
	/* After a silence, the first reports have no reason while they settle.
	 * Keep the reason of the silence until they count. */
	bool is_settling = stored->is == PAD_UNKNOWN && stored->is_silent &&
			   now->refusal[0] == '\0';

	stored->is = PAD_UNKNOWN;
	stored->lifted_at = now->lifted_at;
	memcpy(stored->departed, now->departed, sizeof(now->departed));
	stored->is_precaution = now->is_precaution;
	stored->is_position_off = now->is_position_off;
	stored->is_deaf = now->is_deaf;
	stored->has_touched_down = now->has_touched_down;
	stored->is_bound = now->is_bound;
	stored->has_rival = now->has_rival;
	stored->vacated_at = now->vacated_at;
	memcpy(stored->doubt, now->doubt, sizeof(now->doubt));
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
	if (p->state.measured == 0 && state->is != PAD_UNKNOWN)
		p->broken_off = state->broken_off;
	if (p->was_measured && !p->was_empty &&
		driver_has_departed(state, p->state.aircraft))
		add_take_off(core, pad, p->state.aircraft,
			time_of(core, state->lifted_at, state));
	if (state->settled_overhead[0] != '\0' && !had_several_overhead(p))
		memcpy(p->last_overhead, state->settled_overhead,
			sizeof(p->last_overhead));
	if (state->unheard[0] != '\0') {
		memcpy(p->unheard, state->unheard, sizeof(p->unheard));
		p->unheard_at = core->now;
	}
	if (state->is == PAD_UNKNOWN) {
		store_unknown(&p->state, state);
		return;
	}
	if (p->was_measured && p->was_empty != (state->is == PAD_EMPTY))
		p->unlocked.time = 0;
	if (p->was_measured &&
		state->measured - p->state.measured > CORE_HOP_MS)
		p->seen_since = state->measured;
	if (state->is == PAD_OCCUPIED) {
		note_arrival(core, pad, state);
		note_identified(core, pad, state);
	}
	if (state->measured > p->by_staff.seen_at + CORE_SKEW_MS)
		p->by_staff.seen_at = 0;

	p->was_measured = true;
	p->was_empty = state->is == PAD_EMPTY;
	p->came_by_air = !p->was_empty && (state->by_air || p->came_by_air);
	p->state = *state;
}

/* ---- movements that no process has measured ---- */

/* True if the pad shows the landing of its lock, and the ledger lacks that
 * landing. The report of an identified landing would have ended the lock. The
 * report of an unidentified one only withdraws the lock or blocks the pad. In
 * those states, an unidentified object may have had its report, and gets no
 * second one. */
static bool shows_landing(struct core *core, size_t pad)
{
	const struct perch_lock *lock = core_lock(core, pad);
	const struct core_pad *p = &core->pads[pad];

	if (lock == NULL || lock->movement != PERCH_ARRIVAL ||
		!core_pad_is_fresh(core, pad) || p->state.is != PAD_OCCUPIED ||
		core_occupant(core, pad) != NULL ||
		((p->ledger.blocked || lock->withdrawn != 0) &&
			!core_is_identified(&p->state)))
		return false;
	return p->state.aircraft[0] == '\0'
		       ? p->state.by_air
		       : strcmp(p->state.aircraft, lock->aircraft) == 0;
}

/* True if the lock's movement was already reported as an incursion. A `clear`
 * that was on its way can set the lock after the movement, which must not be
 * reported a second time for that lock. */
static bool is_lock_late(const struct core *core, size_t pad)
{
	const struct perch_lock *lock = core_lock(core, pad);
	const struct measured_movement *last = &core->pads[pad].unlocked;

	return lock != NULL && last->time != 0 && is_same_movement(lock, last);
}

void core_find_missed_movement(struct core *core, size_t pad)
{
	struct core_pad *p = &core->pads[pad];
	const struct perch_lock *lock = find_open_take_off(core, pad);

	if (core_journal(core, pad)->count > 0 || !core_is_synced(core) ||
		is_lock_late(core, pad))
		return;

	if (shows_landing(core, pad)) {
		add_landing(core, pad, &p->state);
		/* A device may still have the time of an earlier flight. */
		struct measured_movement *added =
			core_journal(core, pad)->movements;
		if (added->lock == 0)
			added->time = p->state.measured;
		p->is_time_unsure = true;
		return;
	}

	int64_t time = time_of(core, p->state.lifted_at, &p->state);
	if (lock != NULL && driver_has_departed(&p->state, lock->aircraft) &&
		time + CORE_SKEW_MS >= lock->from) {
		add_take_off(core, pad, lock->aircraft, time);
		p->is_time_unsure = true;
	}
}

/* ---- reports ---- */

/* Return the pad's lock if the movement names it, or NULL. */
static const struct perch_lock *find_named_lock(const struct core *core,
	size_t pad, const struct measured_movement *movement)
{
	const struct perch_lock *lock = core_lock(core, pad);

	return lock != NULL && lock->first <= movement->lock &&
			       movement->lock <= lock->number
		       ? lock
		       : NULL;
}

/* True if the timetable shows whether the movement had a lock. A pilot can
 * learn of a clearance before the controller does, and a report without that
 * lock would be an incursion. So "no lock" needs a current timetable, and no
 * `clear` on its way. If there is a lock, an older timetable will do: anybody
 * who has taken the sequence number since has reported the same movement. */
static bool is_lock_known(const struct core *core, size_t pad,
	const struct measured_movement *movement)
{
	if (find_lock(core, pad, movement) != NULL)
		return core->synced_at != 0;
	return core_is_synced(core) && !core_is_clearing(core, pad);
}

/* True if the pad's only movement is a landing that the staff have reported
 * before the device showed it. A second report would be an incursion. */
static bool is_seen_by_staff(struct core *core, size_t pad)
{
	const struct perch_standing *seen = core_staff_saw(core, pad);
	const struct journal_pad *kept = core_journal(core, pad);
	const struct measured_movement *movement = kept->movements;

	return seen != NULL && kept->count == 1 && movement->is_arrival &&
	       find_lock(core, pad, movement) == NULL &&
	       (core_occupant(core, pad) != NULL ||
		       core->pads[pad].ledger.blocked) &&
	       (movement->aircraft[0] == '\0' ||
		       strcmp(movement->aircraft, seen->aircraft) == 0);
}

/* Give the pad's oldest movement its sequence number. Return false if its
 * report must wait, or is not needed. */
static bool number_movement(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct measured_movement *movement = core_journal(core, pad)->movements;
	const struct core_reservation *occupant = core_occupant(core, pad);

	if (!is_lock_known(core, pad, movement))
		return false;

	if (is_seen_by_staff(core, pad)) {
		drop_movement(core, pad);
		return false;
	}

	if (occupant != NULL && movement->is_arrival) {
		bool is_recorded =
			movement->lock != 0 &&
			find_named_lock(core, pad, movement) == NULL &&
			(occupant->ledger.flags & PERCH_UNIDENTIFIED) == 0 &&
			core_could_be(occupant, movement->aircraft);

		if (is_recorded) {
			drop_movement(core, pad);
			return false;
		}
		/* The ledger still has the pad's previous aircraft. */
		if (core_report_empty(core, pad, movement->time, out))
			return false;
	}

	name_lock(core, pad, movement);
	/* Wait for a timetable with the staff's report. An older one would
	 * offer a sequence number that this report has taken, and the movement
	 * would be dropped as counted. */
	if (core->read_height < core->pads[pad].by_staff.height)
		return false;
	movement->sequence = core->pads[pad].ledger.reports + 1;
	core->is_unsaved = true;
	return true;
}

void core_report_movement(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct measured_movement *movement = core_journal(core, pad)->movements;
	struct core_pad *p = &core->pads[pad];

	if (movement->lock != 0 && movement->lock <= p->by_staff.lock &&
		movement->is_arrival == p->by_staff.is_arrival) {
		drop_movement(core, pad);
		return;
	}

	/* A restore has lost earlier reports. */
	if (movement->sequence > p->ledger.reports + 1 && core_is_synced(core))
		movement->sequence = 0;
	if (movement->sequence == 0 && !number_movement(core, pad, out))
		return;

	const struct perch_lock *lock = find_named_lock(core, pad, movement);
	struct core_tx tx = {
		.kind = movement->is_arrival ? CORE_TX_LANDED
					     : CORE_TX_DEPARTED,
		.pad = pad,
		.has_reservation = lock != NULL,
		.lock = movement->lock,
		.sequence = movement->sequence,
		.is_identified = movement->is_identified,
		.time = movement->time,
	};
	if (lock != NULL)
		tx.reservation = lock->reservation;
	memcpy(tx.aircraft, movement->aircraft, sizeof(tx.aircraft));
	core_submit(core, &p->pending, &tx, out);
}
