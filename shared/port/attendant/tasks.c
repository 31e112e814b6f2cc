/* port/attendant/tasks.c -- see tasks.h. */
#include "tasks.h"

#include <stdlib.h>
#include <string.h>

#include "contract/contract.h"
#include "port/core/clear.h"
#include "port/core/emergency.h"
#include "port/core/query.h"

bool perch_task_equals(const struct perch_task *a, const struct perch_task *b)
{
	return a->kind == b->kind && a->lock == b->lock &&
	       strncmp(a->pad, b->pad, sizeof(a->pad)) == 0 &&
	       strncmp(a->aircraft, b->aircraft, sizeof(a->aircraft)) == 0 &&
	       core_same_id(&a->reservation, &b->reservation) &&
	       a->is_landing == b->is_landing &&
	       a->is_emergency == b->is_emergency &&
	       a->is_closed == b->is_closed && a->is_renewal == b->is_renewal;
}

time_ms tasks_skew(const struct attendant *self)
{
	const struct port_clock *clock = &self->port->clock;

	return port_clock_differs(clock) ? clock->read.wall - clock->now : 0;
}

static struct perch_task task_of(enum perch_task_kind kind,
	const struct core_pad *pad, const char *aircraft)
{
	struct perch_task task = {.kind = kind};

	memcpy(task.pad, pad->ledger.name, sizeof(task.pad));
	memcpy(task.aircraft, aircraft, strlen(aircraft));
	return task;
}

/* ---- requests ---- */

/* True if an answer about a pad of the group is on its way. The timetable may
 * then show a question that this answer has settled. */
static bool is_group_busy(const struct attendant *self, size_t pad)
{
	const struct core *core = &self->port->core;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (core_same_group(core, pad, i) &&
			(attendant_is_clearing(self, i) ||
				attendant_is_reporting(self, i)))
			return true;
	}
	return false;
}

struct perch_task tasks_request(const struct attendant *self,
	const struct core_reservation *reservation)
{
	const struct core *core = &self->port->core;
	const struct perch_reservation *r = &reservation->ledger;
	struct perch_task task = task_of(
		PERCH_TASK_REQUEST, &core->pads[reservation->pad], r->aircraft);

	task.reservation = r->id;
	task.is_landing = r->movement == PERCH_ARRIVAL;
	task.is_emergency = core_is_emergency(core, reservation);
	task.is_closed = core_is_barred(core, reservation->pad, NULL);
	task.is_renewal = r->state == PERCH_CLEARED;
	task.asked = r->asked + tasks_skew(self);
	return task;
}

static bool is_asking(const struct attendant *self,
	const struct core_reservation *reservation)
{
	const struct core *core = &self->port->core;
	const struct perch_reservation *r = &reservation->ledger;

	if (r->state == PERCH_CLEARED &&
		(self->pads[reservation->pad].is_revoked ||
			core->now <
				r->until - CORE_MARGIN_MS - ATTENDANT_RENEW_MS))
		return false;
	return core_needs_measurement(core, reservation) &&
	       !is_group_busy(self, reservation->pad);
}

/* ---- locks ---- */

/* True if an unidentified object has ended a landing's order. That may have
 * been a passer-by, so the aircraft can still come until the end of its
 * clearance. */
static bool runs_out(const struct core *core, const struct perch_lock *lock)
{
	const struct core_reservation *landing =
		core_find(core, &lock->reservation);

	return landing != NULL &&
	       (landing->ledger.flags & PERCH_UNIDENTIFIED) != 0 &&
	       core->now < lock->until;
}

/* True if the program has answered for the pad's lock, or waits for its order.
 */
static bool is_answered(const struct attendant *self, size_t pad)
{
	const struct core *core = &self->port->core;
	const struct core_pad *p = &core->pads[pad];

	if (core_journal(core, pad)->count > 0 ||
		core_is_recent(core, p->answers.unused_at) ||
		(core_is_pending(core, &p->pending) &&
			p->pending.tx.kind == CORE_TX_UNUSED))
		return true;
	return !self->pads[pad].is_revoked && !p->has_order &&
	       attendant_is_clearing(self, pad);
}

/* Return the task for the pad's lock, whose kind may be PERCH_TASK_NONE. */
static struct perch_task find_movement(const struct attendant *self, size_t pad)
{
	const struct core *core = &self->port->core;
	const struct perch_lock *lock = core_lock(core, pad);

	if (lock == NULL || is_answered(self, pad) || runs_out(core, lock))
		return (struct perch_task){0};

	struct perch_task task = task_of(
		PERCH_TASK_UNREPORTED, &core->pads[pad], lock->aircraft);
	task.reservation = lock->reservation;
	task.is_landing = lock->movement == PERCH_ARRIVAL;
	task.lock = lock->first;
	if (attendant_has_order(self, pad)) {
		task.kind = PERCH_TASK_CLEARANCE;
		task.until = core->pads[pad].order.until + tasks_skew(self);
	}
	return task;
}

/* ---- occupants ---- */

/* True if an aircraft other than `except` asks to land on the pad or to leave
 * it, or if that one is in the air. */
static bool is_needed(const struct core *core, size_t pad, const char *except)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;

		if (core->reservations[i].pad == pad && r->asked != 0 &&
			(strcmp(r->aircraft, except) != 0 ||
				(r->flags & PERCH_AIRBORNE) != 0))
			return true;
	}
	return false;
}

/* True if a reservation of this movement has the pad. aircraft NULL: any that
 * asks for its clearance. */
static bool has_movement(const struct core *core, size_t pad,
	enum perch_movement movement, const char *aircraft)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;

		if (core->reservations[i].pad == pad &&
			r->movement == movement &&
			(aircraft != NULL ? strcmp(r->aircraft, aircraft) == 0
					  : r->asked != 0))
			return true;
	}
	return false;
}

/* Return the aircraft that should have left the pad, "" for an unknown one, or
 * NULL. An aircraft may stay if it is parked or has a take-off on its pad,
 * until another aircraft asks for that pad, or an incursion blocks it. */
static const char *find_intruder(const struct core *core, size_t pad)
{
	const struct perch_pad *record = &core->pads[pad].ledger;
	const struct core_reservation *occupant = core_occupant(core, pad);

	if (occupant != NULL) {
		const struct perch_reservation *r = &occupant->ledger;
		bool may_stay =
			(r->state == PERCH_OCCUPIED && r->until != 0) ||
			has_movement(core, pad, PERCH_DEPARTURE, r->aircraft);

		return may_stay && !record->blocked &&
				       !is_needed(core, pad, r->aircraft)
			       ? NULL
			       : r->aircraft;
	}

	if (record->blocked)
		return "";
	if (core_staff_saw(core, pad) != NULL)
		return has_movement(core, pad, PERCH_ARRIVAL, NULL)
			       ? record->standing->aircraft
			       : NULL;
	return record->doubts_count > 0 ? record->doubts->aircraft : NULL;
}

/* True if an aircraft may move in the pad's group, so that nobody shall go and
 * look. A landing that asks to renew its own withdrawn lock does not count: it
 * waits for that look. */
static bool is_group_moving(const struct attendant *self, size_t pad)
{
	const struct core *core = &self->port->core;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct perch_lock *lock = core_lock(core, i);

		if (!core_same_group(core, pad, i) ||
			find_movement(self, i).kind == PERCH_TASK_NONE)
			continue;

		const struct core_reservation *own =
			core_find(core, &lock->reservation);
		if (lock->withdrawn == 0 || lock->movement != PERCH_ARRIVAL ||
			own == NULL || own->pad != i ||
			!core_is_waiting(core, own))
			return true;
	}
	return false;
}

static struct perch_task find_occupant(const struct attendant *self, size_t pad)
{
	const struct core *core = &self->port->core;
	const char *aircraft = find_intruder(core, pad);

	if (aircraft == NULL || !core_is_synced(core) ||
		is_group_busy(self, pad) || is_group_moving(self, pad))
		return (struct perch_task){0};
	return task_of(PERCH_TASK_OCCUPANT, &core->pads[pad], aircraft);
}

bool tasks_has(const struct attendant *self, const struct perch_task *task)
{
	const struct core *core = &self->port->core;
	const struct core_reservation *reservation =
		core_find(core, &task->reservation);
	int pad = core_pad_named(core, task->pad);
	struct perch_task present = {0};

	if (!self->has_served || self->end != ATTENDANT_SERVES || pad < 0)
		return false;
	if (task->kind == PERCH_TASK_OCCUPANT)
		present = find_occupant(self, (size_t)pad);
	else if (reservation != NULL && is_asking(self, reservation))
		present = tasks_request(self, reservation);
	return perch_task_equals(&present, task);
}

/* ---- postponed tasks ---- */

/* If the table is full, the task that is due first returns early. */
void tasks_postpone(
	struct attendant *self, struct perch_task task, time_ms delay_ms)
{
	time_ms now = self->port->clock.read.monotonic;
	struct postponed_task *place = self->postponed;

	for (size_t i = 0; i < PERCH_TASKS_MAX; i++) {
		struct postponed_task *one = &self->postponed[i];

		if (perch_task_equals(&one->task, &task)) {
			place = one;
			break;
		}
		if (one->until < place->until)
			place = one;
	}
	place->task = task;
	place->until = delay_ms < INT64_MAX - now ? now + delay_ms : INT64_MAX;
}

static bool is_postponed(
	const struct attendant *self, const struct perch_task *task)
{
	for (size_t i = 0; i < PERCH_TASKS_MAX; i++) {
		const struct postponed_task *one = &self->postponed[i];

		if (self->port->clock.read.monotonic < one->until &&
			perch_task_equals(&one->task, task))
			return true;
	}
	return false;
}

/* ---- the list ---- */

enum task_class {
	CLASS_ALARM,
	CLASS_CLEARANCE,
	CLASS_LANDING,
	CLASS_TAKE_OFF,
	CLASS_OCCUPANT
};

/* The place of a task in the list. A new alarm goes before an old one.
 * Otherwise a program that shows one task at a time would hide a stop or an
 * emergency behind a question that nobody can answer. */
struct task_rank {
	enum task_class class;
	int64_t alarmed_at;
	int urgency;
	unsigned tier;
	int64_t asked;
};

struct task_list {
	struct perch_tasks *tasks;
	struct task_rank ranks[PERCH_TASKS_MAX];
};

static bool ranks_before(const struct task_rank *a, const struct task_rank *b)
{
	if (a->class != b->class)
		return a->class < b->class;
	if (a->alarmed_at != b->alarmed_at)
		return a->alarmed_at > b->alarmed_at;
	if (a->urgency != b->urgency)
		return a->urgency > b->urgency;
	return a->tier != b->tier ? a->tier > b->tier : a->asked < b->asked;
}

static void insert_task(const struct attendant *self, struct task_list *list,
	struct perch_task task, struct task_rank rank)
{
	struct perch_tasks *tasks = list->tasks;
	size_t at = tasks->count;

	if (task.kind == PERCH_TASK_NONE || is_postponed(self, &task))
		return;

	if (tasks->count < PERCH_TASKS_MAX)
		tasks->count++;
	for (; at > 0 && ranks_before(&rank, &list->ranks[at - 1]); at--) {
		if (at == PERCH_TASKS_MAX)
			continue;
		tasks->items[at] = tasks->items[at - 1];
		list->ranks[at] = list->ranks[at - 1];
	}
	if (at < PERCH_TASKS_MAX) {
		tasks->items[at] = task;
		list->ranks[at] = rank;
	}
}

/* All emergencies count as one alarm, of the time of the newest. */
static void list_requests(const struct attendant *self, struct task_list *list)
{
	const struct core *core = &self->port->core;
	int64_t declared_at = 0;

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *one = &core->reservations[i];

		if (core_is_emergency(core, one) && is_asking(self, one) &&
			one->ledger.asked > declared_at)
			declared_at = one->ledger.asked;
	}

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *one = &core->reservations[i];

		if (!is_asking(self, one))
			continue;

		struct perch_task task = tasks_request(self, one);
		struct task_rank rank = {
			task.is_landing ? CLASS_LANDING : CLASS_TAKE_OFF,
			.urgency = core_urgency(core, one),
			.tier = one->ledger.tier, .asked = one->ledger.asked};
		if (task.is_emergency) {
			rank.class = CLASS_ALARM;
			rank.alarmed_at = declared_at;
		}
		insert_task(self, list, task, rank);
	}
}

static void list_pad(
	const struct attendant *self, struct task_list *list, size_t pad)
{
	struct perch_task movement = find_movement(self, pad);
	struct task_rank rank = {CLASS_CLEARANCE};

	if (movement.kind == PERCH_TASK_UNREPORTED) {
		int64_t withdrawn =
			core_lock(&self->port->core, pad)->withdrawn;

		rank = (struct task_rank){
			CLASS_ALARM, withdrawn != 0 ? withdrawn : INT64_MAX};
	}
	insert_task(self, list, movement, rank);
	insert_task(self, list, find_occupant(self, pad),
		(struct task_rank){CLASS_OCCUPANT});
}

void tasks_read(struct attendant *self, struct perch_tasks *out)
{
	struct task_list list = {.tasks = out};
	bool has_question = false;

	out->count = 0;
	self->called_at = self->port->clock.read.monotonic;
	if (self->has_served && self->end == ATTENDANT_SERVES) {
		for (size_t i = 0; i < self->port->pad_count; i++)
			list_pad(self, &list, i);
		list_requests(self, &list);
	}

	/* A movement takes its time, so a clearance needs no answer yet. */
	for (size_t i = 0; i < out->count; i++)
		has_question |= out->items[i].kind != PERCH_TASK_CLEARANCE;
	if (!has_question)
		self->answered_at = self->called_at;
}

const struct perch_task *tasks_next(
	const struct attendant *self, const struct perch_tasks *tasks)
{
	const struct perch_task *first = tasks->items;

	if (tasks->count == 0)
		return NULL;

	bool is_routine =
		first->kind == PERCH_TASK_OCCUPANT ||
		(first->kind == PERCH_TASK_REQUEST && !first->is_emergency);
	for (size_t i = 0; is_routine && i < self->port->pad_count; i++) {
		if (attendant_is_clearing(self, i))
			return NULL;
	}
	return first;
}
