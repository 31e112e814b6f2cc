/* port/attendant/attendant.c -- see attendant.h. */
#include "attendant.h"

#include <string.h>

#include "contract/refusal.h"
#include "port/core/button.h"
#include "port/core/query.h"
#include "progress.h"
#include "tasks.h"

void attendant_start(struct attendant *self, struct port_logic *port,
	struct port_config *config, struct clocks clocks)
{
	memset(self, 0, sizeof(*self));
	self->port = port;
	self->is_working = true;
	self->called_at = self->answered_at = clocks.monotonic;

	config->core.is_attended = true;
	config->core.clearance_ms = ATTENDANT_CLEARANCE_MS;
	config->core.weather_ms = ATTENDANT_CLEARANCE_MS; /* none is measured */
	config->core.interlock = config->interlock = &self->interlock;
	config->core.journal = &self->journal;
}

/* ---- the pads ---- */

static void postpone_request(struct attendant *self, const struct perch_id *id)
{
	const struct core_reservation *reservation =
		core_find(&self->port->core, id);

	if (reservation != NULL)
		tasks_postpone(self, tasks_request(self, reservation),
			PERCH_POSTPONE_MS);
}

/* An order that has ended must not return when its cause passes, nor with a
 * renewal that was on its way. So revoke each clearance until the program has
 * answered a new request. Also revoke one for which it has measured nothing. */
static void watch_clearance(struct attendant *self, size_t pad)
{
	struct core *core = &self->port->core;
	const struct perch_lock *lock = core_lock(core, pad);
	struct core_pad *p = &core->pads[pad];

	if (core_find_cleared(core, pad) == NULL)
		return;

	if (p->has_order ? !attendant_may_go_on(self, pad)
			 : p->ordered_lock == lock->number ||
				   p->state.is == PAD_UNKNOWN)
		self->pads[pad].is_revoked = true;
	/* When no movement may begin any more, a `revoke` protects nobody, and
	 * would put the fee for an unused window in dispute. */
	if (self->pads[pad].is_revoked && core->now < core_order_of(lock).until)
		p->revoked_lock = lock->number;
}

/* From its answer `clear` on, the program watches the pad, and revokes the
 * clearance if the pad is no longer safe. So that measurement stays fresh for
 * the order, but the `clear` itself has the time of the answer. */
static void hold_measurement(struct attendant *self, size_t pad)
{
	struct core *core = &self->port->core;
	struct core_pad *p = &core->pads[pad];
	time_ms age =
		self->port->clock.read.monotonic - self->pads[pad].cleared_at;

	if (p->state.is == PAD_UNKNOWN ||
		core_is_recent(core, p->answers.confirmed_at))
		return;
	if (age < CORE_PRECAUTION_MS || core_is_clearing(core, pad) ||
		core_find_cleared(core, pad) != NULL)
		p->state.measured = core->now;
	else
		p->state = (struct pad_state){0};
}

/* Do not ask again at once for a take-off whose destination is not ready. */
static void watch_destination(struct attendant *self, size_t pad)
{
	struct core *core = &self->port->core;
	struct pad_answers *answers = &core->pads[pad].answers;
	const struct core_destination *to = &core->pads[pad].destination;

	if (!core_is_recent(core, answers->confirmed_at) ||
		!core_same_id(&to->take_off, &answers->reservation) ||
		to->answered_at < answers->confirmed_at ||
		!to->verdict.is_known || !readiness_grounds(to->verdict.state))
		return;
	answers->confirmed_at = 0;
	postpone_request(self, &to->take_off);
}

/* True if the attendant has walked away. Aircraft must not start towards such a
 * port. Any answer ends that state, and so does the end of the request. */
static bool is_deserted(const struct attendant *self)
{
	const struct core *core = &self->port->core;
	time_ms since = core->now - ATTENDANT_UNANSWERED_MS;

	if (self->port->clock.read.monotonic - self->answered_at <
		ATTENDANT_UNANSWERED_MS)
		return false;
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *one = &core->reservations[i];
		const struct perch_reservation *r = &one->ledger;

		if (r->movement == PERCH_ARRIVAL &&
			core_is_waiting(core, one) &&
			!core_is_cleared(core, one) && r->asked <= since &&
			r->start <= since)
			return true;
	}
	return false;
}

static void update_pad(struct attendant *self, size_t pad, bool can_land)
{
	struct core *core = &self->port->core;
	struct core_pad *p = &core->pads[pad];

	watch_destination(self, pad);
	hold_measurement(self, pad);
	p->was_empty = p->state.is == PAD_EMPTY;
	p->state.is_deaf = !can_land || core_is_barred(core, pad, NULL) ||
			   p->ledger.blocked || core_is_reported(p);
	/* A request from before the end of a fault would start an aircraft by
	 * surprise. */
	if (core_is_reported(p))
		p->seen_since = core->now;

	/* No device shows the end of a movement. The lock's end does, because
	 * only the program's or a person's report ends a lock. */
	(void)interlock_measured(&self->interlock, pad, &p->state);
	if (core_lock(core, pad) == NULL && !p->has_order &&
		core_is_synced(core))
		interlock_remove_orders(&self->interlock, p->ledger.name);
	watch_clearance(self, pad);
}

static void pass_early_stops(struct attendant *self)
{
	struct core *core = &self->port->core;

	for (; core->has_ledger && self->early_count > 0; self->early_count--) {
		const struct early_stop *stop =
			&self->early_stops[self->early_count - 1];
		int pad = core_pad_named(core, stop->pad);

		if (pad >= 0)
			core_press(core, (size_t)pad, stop->reason);
	}
}

static void end_service(struct attendant *self, enum attendant_end end)
{
	if (self->end == ATTENDANT_SERVES)
		self->end = end;
}

void attendant_update(struct attendant *self, struct clocks clocks)
{
	struct port_logic *port = self->port;
	struct duty *duty = &port->duty;

	port->core.now = port_time(port, clocks);
	if (duty->tenure.is_second || duty->is_replaced ||
		(duty->is_fenced && duty->tenure.is_opposed))
		end_service(self, ATTENDANT_REPLACED);
	duty->tenure.is_absent =
		self->end != ATTENDANT_SERVES ||
		clocks.monotonic - self->called_at >= ATTENDANT_HUNG_MS;
	duty->fault =
		duty->tenure.is_absent ? READINESS_SILENT : self->key_fault;

	pass_early_stops(self);
	/* A round trip needs its own port to be ready, so no task comes before
	 * the heartbeat that says so. */
	self->has_served |= port->core.has_confirmed_locks &&
			    duty->tenure.sent.state == duty->state;

	bool can_land = self->is_working && !is_deserted(self);
	for (size_t i = 0; i < port->pad_count; i++)
		update_pad(self, i, can_land);
}

/* ---- actions ---- */

void attendant_on_action(
	struct attendant *self, const struct port_action *action)
{
	if (action->type != PORT_LOG)
		return;

	if (action->note == NOTE_NO_PORT)
		end_service(self, ATTENDANT_NO_PORT);
	else if (action->note == NOTE_OLD_NETWORK)
		end_service(self, ATTENDANT_OLD_NETWORK);
	else if (action->note ==
		 NOTE_RESTORED) /* locks get old numbers again */
		for (size_t i = 0; i < PERCH_PADS_MAX; i++)
			self->pads[i].moved_lock = 0;
}

/* True if a new measurement would not change the outcome of a `clear`. */
static bool is_lasting_refusal(const struct core_action *action)
{
	return action->type == ACTION_REFUSED &&
	       action->tx.kind == CORE_TX_CLEAR && action->outcome != NULL &&
	       action->code != REFUSAL_PAD_STALE;
}

void attendant_on_core_action(
	struct attendant *self, const struct core_action *action)
{
	struct core *core = &self->port->core;
	bool is_new;

	if (action->type == ACTION_MOVE)
		core->pads[action->pad].has_order_failed =
			!interlock_order(&self->interlock, action->pad,
				&action->movement, core->now, &is_new);

	if (is_lasting_refusal(action))
		postpone_request(self, &action->tx.reservation);
}
