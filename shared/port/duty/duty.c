/* port/duty/duty.c -- see duty.h. */
#include "duty.h"

#include "port/view/port_clock.h"
#include "port/view/view.h"

/* ---- entering service ---- */

static bool inherits(const struct duty *self, time_ms now)
{
	return self->was_replaced ||
	       self->tenure.other_at > now - DUTY_INHERIT_MS;
}

/* A successor first needs a timetable with each lock on which its predecessor
 * can have acted. */
static void update_waiting(const struct step *step, struct duty *self)
{
	bool is_successor = inherits(self, step->now);
	bool was_waiting = step->core->is_waiting;

	if (!self->tenure.is_held)
		self->held_since = 0;
	else if (self->held_since == 0)
		self->held_since = step->now;

	step->core->is_waiting =
		self->held_since == 0 ||
		(is_successor && step->view->synced_at < self->held_since);
	/* The driver is opened with a timetable. */
	if (was_waiting && !step->core->is_waiting && step->core->has_ledger)
		reading_outdate(step);
}

void duty_enter(
	const struct step *step, struct duty *self, struct interlock *interlock)
{
	struct tenure *tenure = &self->tenure;

	if (inherits(self, step->now)) {
		step_add(step, PORT_TAKE_OVER);
		rules_on_takeover(step);
	}
	core_enter_service(step->core, interlock, self->was_replaced);
	self->was_replaced = false;
	tenure->is_second = tenure->has_left = false;
}

/* ---- leaving it ---- */

static void update_serving(const struct step *step, struct duty *self)
{
	const struct tenure *tenure = &self->tenure;

	if (step->core->lacks_lease && tenure->is_held &&
		tenure->other_at > self->held_at)
		self->is_replaced = true;
	self->is_replaced |= tenure->is_second;

	step->core->lacks_lease = !tenure->is_held || self->is_replaced;
	self->is_fenced = step->core->lacks_lease &&
			  (tenure->is_standby || tenure->had_standby ||
				  tenure->is_opposed || self->is_replaced);
}

void duty_update(const struct step *step, struct duty *self,
	const struct port_event *event)
{
	tenure_update(step, &self->tenure, event);
	self->was_replaced |= self->tenure.is_second;
	if (step->core->is_in_service)
		update_serving(step, self);
	else
		update_waiting(step, self);
	if (self->tenure.is_held)
		self->held_at = step->now;
}

static bool passes_fence(
	const struct interlock *interlock, const struct core_action *action)
{
	enum core_action_type type = action->type;

	if (action->tx.kind == CORE_TX_STOP)
		return true;
	if (type == ACTION_ABORT)
		return interlock_has_order(interlock, action->pad, true) ||
		       interlock_has_order(interlock, action->pad, false);
	return type != ACTION_MOVE && type != ACTION_PREPARE &&
	       type != ACTION_CLOSE && type != ACTION_SUBMIT &&
	       type != ACTION_RESEND;
}

/* The core copes with these losses as with a silent device or link. */
static void fence(const struct step *step)
{
	struct core_actions *actions = &step->out->core;
	size_t kept = 0;

	for (size_t i = 0; i < actions->count; i++) {
		if (passes_fence(
			    step->core->config.interlock, &actions->items[i]))
			actions->items[kept++] = actions->items[i];
	}
	actions->count = kept;
}

static bool has_landing(const struct core *core)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (core->pads[i].has_order && core->pads[i].order.is_arrival &&
			interlock_has_order(core->config.interlock, i, true))
			return true;
	}
	return false;
}

/* The standby may be cut off, too, or dead. An aircraft that is bound to a dock
 * would then land without a clearance, even on a stopped pad, because only an
 * open driver holds it. So such a driver stays open until a successor shows. */
static bool must_leave(const struct core *core, const struct duty *self)
{
	bool is_bound = false, has_rival = false;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		is_bound |= core->pads[i].state.is_bound;
		has_rival |= core->pads[i].state.has_rival;
	}

	if (self->tenure.is_second || has_rival)
		return true;
	return !has_landing(core) && (!is_bound || self->is_replaced);
}

/* The standby may have the same fault, so the two swap only now and then. A
 * controller that is no standby itself could never come back. */
static void resign_if_unready(const struct step *step, struct duty *self)
{
	struct tenure *tenure = &self->tenure;

	if (self->state == READINESS_READY || !tenure->is_held ||
		!tenure->has_standby || !tenure->is_standby)
		self->unready_since = 0;
	else if (self->unready_since == 0)
		self->unready_since = step->now;
	else if (step->now - self->unready_since >= DUTY_UNREADY_MS &&
		 !has_landing(step->core) &&
		 (tenure->resigned_at == 0 ||
			 step->now - tenure->resigned_at >= DUTY_SWAP_MS))
		tenure_resign(tenure, step->now);
}

/* ---- readiness ---- */

/* A pad whose aircraft is switched off works, and so does a device that would
 * take an emergency in spite of the weather. */
static bool has_working_pad(const struct core *core)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct core_pad *pad = &core->pads[i];
		int64_t since = pad->unknown_since;

		if (pad->state.is_deaf)
			continue;

		/* After a radio gap, the new reports must settle first. */
		if (since != 0 && since < pad->unheard_at)
			since = pad->unheard_at;
		if (since == 0 && !pad->state.is_weather)
			since = pad->refused_since;
		if (pad->state.is_silent || core->config.is_attended ||
			(pad->was_measured &&
				(since == 0 ||
					core->now - since < DUTY_PADS_MS)))
			return true;
	}
	return false;
}

static enum readiness_state find_state(
	const struct step *step, const struct duty *self)
{
	const struct core *core = step->core;

	if (self->fault != 0)
		return self->fault;
	if (!step->view->is_synced || core->lacks_lease)
		return READINESS_LEDGER;
	if (!core->is_in_service)
		return READINESS_WAITING;
	if (port_clock_proved(step->clock) > step->clock->now + CORE_SKEW_MS)
		return READINESS_CLOCK;
	if (has_working_pad(core))
		return READINESS_READY;
	return core->now - core->started_at < DUTY_PADS_MS ? READINESS_WAITING
							   : READINESS_PADS;
}

/* Without answers, nothing new is known. */
static enum duty_company find_company(const struct duty *self)
{
	const struct tenure *tenure = &self->tenure;

	if (tenure->is_held && tenure->has_second)
		return DUTY_HAS_SECOND;
	if (tenure->is_held)
		return tenure->has_standby ? DUTY_HAS_STANDBY : DUTY_ALONE;
	if (tenure->is_second)
		return tenure->is_standby ? DUTY_STANDS_BY : DUTY_IS_SECOND;
	return tenure->is_opposed ? DUTY_WAITS : self->company;
}

void duty_finish(const struct step *step, struct duty *self)
{
	enum readiness_state state = find_state(step, self);
	enum duty_company company = find_company(self);

	if (company != self->company)
		step_log(step, NOTE_COMPANY)->count = company;
	/* Each start begins without the ledger. */
	if (state != self->state && self->state != READINESS_UNKNOWN)
		step_log(step, NOTE_READINESS)->count = state;
	self->company = company;
	self->state = state;
	resign_if_unready(step, self);
	if (tenure_send(step, &self->tenure, state, view_next_heartbeat(step)))
		view_on_heartbeat(step);

	if (!self->is_fenced)
		return;
	fence(step);
	step->out->must_leave = must_leave(step->core, self);
}
