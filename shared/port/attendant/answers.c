/* port/attendant/answers.c -- see answers.h. */
#include "answers.h"

#include <string.h>

#include "port/core/button.h"
#include "port/core/movements.h"
#include "port/core/query.h"
#include "tasks.h"

static void note_answer(struct attendant *self)
{
	self->answered_at = self->port->clock.read.monotonic;
}

void answer_postpone(
	struct attendant *self, const struct perch_task *task, time_ms delay_ms)
{
	note_answer(self);
	if (task->kind != PERCH_TASK_CLEARANCE)
		tasks_postpone(self, *task, delay_ms);
}

/* ---- requests ---- */

/* The aircraft of a take-off may have left before the program reports that. So
 * its state must not prove that the aircraft is on the ground, which would end
 * its emergency. */
static struct pad_state state_for(const struct perch_task *request, time_ms now)
{
	struct pad_state state = {.is = PAD_EMPTY, .measured = now};

	if (request->is_landing)
		return state;
	state.is = PAD_OCCUPIED;
	state.is_unidentified = state.is_assumed = state.may_leave = true;
	memcpy(state.aircraft, request->aircraft, sizeof(state.aircraft));
	return state;
}

/* A landing that renews its withdrawn lock keeps the lock's first number. The
 * end of the new clearance must not count as postponed. */
static void resume_unreported(struct attendant *self, const char *pad)
{
	for (size_t i = 0; i < PERCH_TASKS_MAX; i++) {
		struct postponed_task *one = &self->postponed[i];

		if (one->task.kind == PERCH_TASK_UNREPORTED &&
			strcmp(one->task.pad, pad) == 0)
			one->until = 0;
	}
}

void answer_clear(struct attendant *self, const struct perch_task *request)
{
	struct core *core = &self->port->core;

	if (request->kind != PERCH_TASK_REQUEST || !tasks_has(self, request))
		return;

	const struct core_reservation *reservation =
		core_find(core, &request->reservation);
	struct attended_pad *own = &self->pads[reservation->pad];
	struct core_pad *p = &core->pads[reservation->pad];

	note_answer(self);
	resume_unreported(self, request->pad);
	own->is_revoked = false;
	own->cleared_at = self->answered_at;
	own->incursions = p->ledger.incursions;

	p->state = state_for(request, core->now);
	p->answers = (struct pad_answers){request->reservation,
		reservation->ledger.nonce, core->now,
		.empty_at = request->is_landing ? core->now : 0};
}

/* ---- locks ---- */

/* Return the pad of a task about a lock, or -1. Also return -1 while the pad
 * has a movement whose report is not final: the task was answered already. */
static int find_pad(struct attendant *self, const struct perch_task *task)
{
	const struct core *core = &self->port->core;
	int pad = core_pad_named(core, task->pad);

	note_answer(self);
	if (task->kind != PERCH_TASK_CLEARANCE &&
		task->kind != PERCH_TASK_UNREPORTED)
		return -1;
	return pad >= 0 && core_journal(core, (size_t)pad)->count == 0 ? pad
								       : -1;
}

/* A clearance can be answered after its end, but an old task must not end the
 * pad's next lock. */
static bool has_lock(
	const struct core *core, size_t pad, const struct perch_task *task)
{
	const struct perch_lock *lock = core_lock(core, pad);

	return lock != NULL && lock->first == task->lock;
}

void answer_revoke(struct attendant *self, const struct perch_task *clearance)
{
	struct core *core = &self->port->core;
	int pad = find_pad(self, clearance);

	if (pad < 0 || !has_lock(core, (size_t)pad, clearance))
		return;
	self->pads[pad].is_revoked = true;
	core->pads[pad].answers.confirmed_at = 0;
}

/* Return when the former controller's last report under the pad's lock expires,
 * or 0. An earlier `unused` could overtake its `landed`, which would then be an
 * incursion. */
static time_ms inherited_until(const struct core *core, size_t pad)
{
	return core_lock(core, pad)->from <= core->started_at
		       ? core->started_at + CORE_VALID_MS + CORE_SKEW_MS
		       : 0;
}

/* Let the core send `unused`, or else ask again later. Only a measurement from
 * `earliest` on counts, and only after the ledger has withdrawn the lock. */
static void end_lock(struct attendant *self, size_t pad, struct perch_task task,
	time_ms earliest)
{
	struct core *core = &self->port->core;
	const struct perch_lock *lock = core_lock(core, pad);

	if (earliest < lock->withdrawn)
		earliest = lock->withdrawn;
	if (lock->withdrawn != 0 && core->now >= earliest) {
		core->pads[pad].answers = (struct pad_answers){
			.unused_lock = lock->number, .unused_at = core->now};
		return;
	}

	/* A clearance that runs out gets no `revoke`. */
	if (lock->withdrawn == 0 && core->now >= core_order_of(lock).until)
		earliest = lock->until;
	task.kind = PERCH_TASK_UNREPORTED;
	tasks_postpone(self, task,
		earliest - core->now > CORE_RETRY_MS ? earliest - core->now
						     : CORE_RETRY_MS);
}

void answer_stayed(struct attendant *self, const struct perch_task *unreported)
{
	const struct core *core = &self->port->core;
	int found = find_pad(self, unreported);
	size_t pad = (size_t)found;

	if (found < 0 || !has_lock(core, pad, unreported))
		return;

	bool is_taken = core->pads[pad].ledger.blocked ||
			core_occupant(core, pad) != NULL;
	end_lock(self, pad, *unreported,
		unreported->is_landing && is_taken ? inherited_until(core, pad)
						   : 0);
}

/* ---- movements ---- */

/* True if the ledger has this landing already. A second report would be an
 * incursion. An unidentified landing counts until its pilot recalls it, also
 * after its pad was vacated. */
static bool has_landing(const struct core *core, size_t pad,
	const struct perch_task *task, bool is_identified)
{
	const struct core_reservation *landing =
		core_find(core, &task->reservation);

	if (core->pads[pad].ledger.blocked && !is_identified)
		return true;
	return landing != NULL && landing->pad == pad &&
	       (core_is_on_pad(&landing->ledger) ||
		       (landing->ledger.flags & PERCH_UNIDENTIFIED) != 0);
}

/* True if a task's lock has ended without its movement, as by the staff's
 * `unused`. Without a report, the ledger would take the pad of a landed
 * aircraft for empty. A newer lock of the same aircraft has a task of its own.
 */
static bool lacks_movement(const struct attendant *self, size_t pad,
	const struct perch_task *task, bool is_identified)
{
	const struct core *core = &self->port->core;
	const struct perch_lock *newer = core_lock(core, pad);

	if (task->lock <= self->pads[pad].moved_lock ||
		task->lock == core->pads[pad].ledger.used_lock ||
		(newer != NULL && strcmp(newer->aircraft, task->aircraft) == 0))
		return false;
	/* The report of a take-off releases its reservation. */
	return task->is_landing ? !has_landing(core, pad, task, is_identified)
				: core_find(core, &task->reservation) != NULL;
}

static void report_movement(struct attendant *self, size_t pad,
	const struct perch_task *task, struct measured_movement movement)
{
	struct core *core = &self->port->core;
	struct core_pad *p = &core->pads[pad];
	bool is_empty = !task->is_landing && task->kind == PERCH_TASK_CLEARANCE;

	memcpy(movement.aircraft, task->aircraft, sizeof(movement.aircraft));
	core_on_answered_movement(core, pad, movement);
	self->pads[pad].is_revoked = true;
	p->state = (struct pad_state){0};
	p->answers = (struct pad_answers){
		.empty_at = is_empty ? core->now : 0, .is_vacated = is_empty};

	/* Do not ask at once whether the aircraft that has landed is gone. */
	struct perch_task occupant = {PERCH_TASK_OCCUPANT};
	memcpy(occupant.pad, task->pad, sizeof(occupant.pad));
	memcpy(occupant.aircraft, task->aircraft, sizeof(occupant.aircraft));
	if (task->is_landing)
		tasks_postpone(self, occupant, PERCH_POSTPONE_MS);
}

void answer_moved(struct attendant *self, const struct perch_task *task,
	time_ms at, bool is_identified)
{
	const struct core *core = &self->port->core;
	int found = find_pad(self, task);
	size_t pad = (size_t)found;

	if (found < 0 ||
		(!has_lock(core, pad, task) &&
			!lacks_movement(self, pad, task, is_identified)))
		return;
	if (is_identified || !task->is_landing)
		self->pads[pad].moved_lock = task->lock;

	if (task->is_landing && has_lock(core, pad, task) &&
		has_landing(core, pad, task, is_identified)) {
		time_ms until = core_lock(core, pad)->until;
		time_ms inherited = inherited_until(core, pad);

		end_lock(self, pad, *task,
			until > inherited ? until : inherited);
		return;
	}

	time_ms time = at > 0 ? at - tasks_skew(self) : core->now;
	report_movement(self, pad, task,
		(struct measured_movement){.is_arrival = task->is_landing,
			.is_identified = is_identified,
			.time = time > 0 && time < core->now ? time : core->now,
			.lock = task->lock});
}

/* ---- pads ---- */

bool answer_vacated(struct attendant *self, const struct perch_task *occupant,
	bool by_person)
{
	struct core *core = &self->port->core;

	if (occupant->kind != PERCH_TASK_OCCUPANT || !tasks_has(self, occupant))
		return false;

	size_t pad = (size_t)core_pad_named(core, occupant->pad);
	const struct perch_standing *seen = core_staff_saw(core, pad);
	note_answer(self);
	if (seen == NULL || by_person) {
		core->pads[pad].answers =
			(struct pad_answers){.empty_at = core->now,
				.is_vacated = true,
				.by_person = by_person};
		return false;
	}

	bool is_news = self->pads[pad].doubted != seen->time;
	self->pads[pad].doubted = seen->time;
	tasks_postpone(self, *occupant, PERCH_POSTPONE_MS);
	return is_news;
}

static enum perch_err keep_early_stop(
	struct attendant *self, const char *pad, const char *reason)
{
	size_t i = 0;

	if (pad[0] == '\0' || strlen(pad) > PERCH_NAME_MAX)
		return PERCH_ERR_NOT_FOUND;
	while (i < self->early_count &&
		strcmp(self->early_stops[i].pad, pad) != 0)
		i++;
	if (i == PERCH_PADS_MAX) /* no port has so many pads */
		return PERCH_ERR_NOT_FOUND;

	self->early_count += i == self->early_count;
	memcpy(self->early_stops[i].pad, pad, strlen(pad) + 1);
	memcpy(self->early_stops[i].reason, reason, strlen(reason) + 1);
	return PERCH_OK;
}

enum perch_err answer_stop_pad(
	struct attendant *self, const char *pad, const char *reason)
{
	struct core *core = &self->port->core;
	int index = core_pad_named(core, pad);

	if (strlen(reason) >= DRIVER_REASON_SIZE)
		return PERCH_ERR_LENGTH;
	/* The journal takes an empty reason for no press. */
	if (reason[0] == '\0')
		reason = "stop button";
	if (!core->has_ledger)
		return keep_early_stop(self, pad, reason);
	if (index < 0)
		return PERCH_ERR_NOT_FOUND;

	core_press(core, (size_t)index, reason);
	return PERCH_OK;
}
