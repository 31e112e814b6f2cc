/* port/core/core.c -- see core.h.
 */
#include "core.h"

#include <stdlib.h>
#include <string.h>

#include "actions.h"
#include "base/check.h"
#include "button.h"
#include "clear.h"
#include "client/spacing.h"
#include "decision.h"
#include "destination.h"
#include "emergency.h"
#include "facts.h"
#include "guard.h"
#include "halt.h"
#include "movements.h"
#include "po/po.h"
#include "query.h"
#include "receipts.h"

void core_start(struct core *core, const struct core_config *config)
{
	memset(core, 0, sizeof(*core));
	core->config = *config;
}

void core_end(struct core *core)
{
	free(core->reservations);
	core->reservations = NULL;
	core->count = 0;
}

bool core_may_rest(const struct core *core)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct core_pad *pad = &core->pads[i];
		if (pad->state.is == PAD_UNKNOWN ||
			pad->state.refusal[0] != '\0' ||
			core_is_reported(pad) || pad->outage.pending.is_sent ||
			core_journal(core, i)->count > 0 ||
			core_journal(core, i)->press[0] != '\0' ||
			pad->has_order || core_lock(core, i) != NULL ||
			pad->pending.is_sent ||
			core->now < pad->pending.retry_at)
			return false;
	}
	for (size_t i = 0; i < core->count; i++) {
		if (core->reservations[i].ledger.start <
			core->now + CORE_NEAR_MS)
			return false;
	}
	return true;
}

/* ---- entering service ---- */

/* Remove the orders whose time is over: at this pad, or all if it is NULL. */
static void drop_old_orders(const struct core *core,
	struct interlock_record *record, const char *pad)
{
	for (size_t i = record->count; i-- > 0;) {
		const struct interlock_order *order = &record->orders[i];

		if ((pad == NULL || strcmp(order->pad, pad) == 0) &&
			core_surely_reached(core) >=
				order->movement.until + INTERLOCK_SETTLE_MS)
			record->orders[i] = record->orders[--record->count];
	}
}

/* Another controller has served the port, and has reported the pads as it found
 * them. Drop this controller's old movements, whose reports would now be wrong,
 * and each of its orders whose time is over. */
static void drop_own_past(struct core *core, struct interlock_record *record)
{
	drop_old_orders(core, record, NULL);
	for (size_t i = 0; i < core->port.pads_count; i++)
		core_journal(core, i)->count = core->pads[i].inherited = 0;
	core->is_unsaved = true;
}

/* Assume that the pad's lock has had its order, unless the journal shows that
 * its movement is over. */
static void inherit_lock(
	struct core *core, struct interlock *interlock, size_t pad)
{
	const struct perch_lock *lock = core_lock(core, pad);
	struct core_pad *p = &core->pads[pad];

	if (lock == NULL || lock->number == p->ordered_lock ||
		core_is_lock_used(core, pad))
		return;

	p->is_assumed = !interlock_has_order(interlock, pad, true) &&
			!interlock_has_order(interlock, pad, false);
	p->has_order = true;
	p->order = core_order_of(lock);
	p->ordered_lock = lock->number;
	p->ordered_at = 0;

	/* An old order of another aircraft would merge with this one, and then
	 * block the lock's own aircraft. */
	drop_old_orders(core, &interlock->record, p->ledger.name);
	interlock_assume(interlock, pad, &p->order);
}

/* decision.c stops each of these orders that no lock in force justifies. */
void core_enter_service(
	struct core *core, struct interlock *interlock, bool was_replaced)
{
	const struct interlock_record *record = &interlock->record;

	core->is_in_service = true;
	core->was_replaced = was_replaced;
	core->started_at = core->now;
	if (was_replaced)
		drop_own_past(core, &interlock->record);

	for (size_t i = 0; i < record->count; i++) {
		int pad = core_pad_named(core, record->orders[i].pad);

		if (pad < 0)
			continue;
		core->pads[pad].has_order = true;
		core->pads[pad].order = record->orders[i].movement;
	}

	for (size_t i = 0; i < core->port.pads_count; i++)
		inherit_lock(core, interlock, i);
}

/* core_enter_service may have had its timetable from an evaluator that lags. If
 * a lock in it had already ended, the assumed order would block its group
 * although the ledger has no lock there. So drop that order. A lock that the
 * first timetable lacked gets its assumed order now. */
void core_confirm_locks(struct core *core, struct interlock *interlock)
{
	if (core->has_confirmed_locks || !core_is_synced(core) ||
		core->read_height == 0)
		return;
	core->has_confirmed_locks = true;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		const struct perch_lock *lock = core_lock(core, i);
		struct core_pad *p = &core->pads[i];

		if (p->is_assumed &&
			(lock == NULL || lock->first > p->ordered_lock)) {
			interlock_remove_orders(interlock, p->ledger.name);
			p->owes_abort = true;
		}
		inherit_lock(core, interlock, i);
		p->is_assumed = false;
	}
}

/* ---- processing events ---- */

static void store_record(struct core_reservation *reservation,
	const struct perch_reservation *r, size_t pad)
{
	/* Each clearance can have its own warning about an object. */
	if (reservation->ledger.state != PERCH_CLEARED &&
		r->state == PERCH_CLEARED)
		reservation->unidentified_reported = false;
	reservation->ledger = *r;
	reservation->pad = pad;
}

/* Store the port's pads. The ledger only appends to their list. So a journal
 * with another name is of another network. An entry without a name can have a
 * press from before the controller had the pad's name. */
static void store_pads(struct core *core, bool is_first)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct journal_pad *kept = core_journal(core, i);
		const struct perch_pad *pad = &core->port.pads[i];

		core->pads[i].ledger = *pad;
		if (kept->name[0] != '\0' && strcmp(kept->name, pad->name) != 0)
			memset(kept, 0, sizeof(*kept));
		memcpy(kept->name, pad->name, sizeof(kept->name));
		if (is_first)
			core->pads[i].inherited = kept->count;
		core_drop_final_movement(core, i);
	}

	for (size_t i = core->port.pads_count; i < PERCH_PADS_MAX; i++) {
		struct journal_pad *kept = core_journal(core, i);

		if (kept->name[0] == '\0')
			kept->press[0] = '\0';
	}
}

/* Store the port and its reservations as just read from the ledger. Ignore
 * reservations at other ports. Keep the unanswered transaction of each
 * reservation that still exists. */
static void on_ledger(struct core *core, const struct core_event *event)
{
	struct core_reservation *old = core->reservations;
	size_t old_count = core->count, next = 0;
	bool is_first = !core->has_ledger;

	if (event->height < core->read_height)
		return;

	core->reservations = calloc(event->count + 1, sizeof(*old));
	CHECK(core->reservations != NULL);
	core->read_height = event->height;
	core->has_ledger = true;
	core->port = *event->port;
	spacing_merge_groups(&core->port);
	core->weather.is_expected = event->expects_landing;
	store_pads(core, is_first);
	core->count = 0;
	for (size_t i = 0; i < event->count; i++) {
		const struct perch_reservation *r = &event->reservations[i];
		struct core_reservation *reservation =
			&core->reservations[core->count];
		int pad = core_pad_named(core, r->pad);

		if (pad < 0 || strcmp(r->port, core->config.port) != 0)
			continue;
		core->count++;
		/* Both lists are sorted, so search after the last match. */
		for (size_t j = 0; j < old_count; j++) {
			const struct core_reservation *at =
				&old[next++ % old_count];

			if (core_same_id(&at->ledger.id, &r->id)) {
				*reservation = *at;
				break;
			}
		}
		store_record(reservation, r, (size_t)pad);
	}
	free(old);
}

/* The nodes have lost blocks, so void all heights and lock numbers. The
 * journal's movements stay true. A lost block may have had a pad's stop, and
 * the person who made it may still be on the pad. So stop each such pad again.
 */
static void on_restored(struct core *core)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (core_is_stopped(core, i))
			core_press(core, i,
				N_("stopped before the ledger was restored"));
	}

	core->read_height = core->awaited_height = 0;
	core->config.journal->seen_height = 0;
	core->synced_at = core->started_at = 0;
	core->count = 0;
	core->saved_at = 0;
	core->has_confirmed_locks = false;
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct core_pad *p = &core->pads[i];

		p->closed_height = p->stopped_height = 0;
		p->ordered_lock = 0;
		p->counted = (struct counted_report){0};
		p->by_staff = (struct staff_report){0};
		p->is_assumed = false;
		p->revoked_lock = p->broken_off_lock = 0;
	}

	struct pending_submit *pending;
	size_t cursor = 0;
	while ((pending = core_next_pending(core, &cursor)) != NULL)
		pending->height = 0;
}

static void shift(int64_t *time, int64_t step)
{
	if (*time != 0)
		*time += step;
}

static void correct_pad(struct core *core, size_t pad, int64_t step)
{
	struct core_pad *p = &core->pads[pad];
	struct journal_pad *kept = core_journal(core, pad);
	int64_t *times[] = {&p->unknown_since, &p->refused_since,
		&p->unheard_at, &p->stands_since, &p->seen_since, &p->left_at,
		&p->idle_since, &p->unordered_since, &p->outage.seen_at,
		&p->outage.sent_at, &p->outage.ended_at,
		&p->destination.answered_at, &p->by_staff.seen_at,
		&p->explained_at, &p->occupied_at};

	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++)
		shift(times[i], step);
	/* A driver may end its order when the time goes back. So repeat a
	 * landing's order at once, but never a take-off's (rule 4). */
	p->is_order_outdated |= step < 0;
	if (step < 0 && !p->order.is_arrival)
		p->ordered_at = 0;
	if (p->ordered_at != 0)
		p->ordered_at = core->now + step - CORE_RETRY_MS;
	for (size_t i = p->inherited; i < kept->count; i++) {
		if (!core_is_last_moment(core, kept->movements[i].time))
			kept->movements[i].time += step;
		core->is_unsaved = p->is_time_unsure = true;
	}
}

/* Shift each stored time by the step, so that all ages and delays stay the
 * same. */
void core_correct_clock(struct core *core, int64_t step)
{
	core->stepped_from = core->now;
	core->step = step;
	core->is_set_back |= step < 0;
	shift(&core->synced_at, step);
	shift(&core->started_at, step);
	shift(&core->saved_at, step);
	shift(&core->park_at, step);
	if (core->weather.sent_at != 0 && step < 0)
		core->weather.sent.measured += step;
	shift(&core->weather.sent_at, step);
	core_weather_correct_clock(core, step);
	for (size_t i = 0; i < core->port.pads_count; i++)
		correct_pad(core, i, step);

	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		shift(&reservation->prepared_at, step);
		shift(&reservation->overstay_at, step);
		shift(&reservation->refused_at, step);
		shift(&reservation->ruled_at, step);
	}

	struct pending_submit *pending;
	size_t cursor = 0;
	while ((pending = core_next_pending(core, &cursor)) != NULL)
		shift(&pending->retry_at, step);
}

void core_update(struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	core->now = event->now;

	switch (event->type) {
	case CORE_TIME:
		return;
	case CORE_PADS:
		core->is_set_back = false;
		for (size_t i = 0; i < core->port.pads_count; i++) {
			core_on_button(
				core, i, event->states[i].is_stop_pressed);
			core_on_measured(core, i, &event->states[i]);
		}
		core_weather_measured(core, event->states);
		return;
	case CORE_SYNC:
		if (event->as_of > core->synced_at)
			core->synced_at = event->as_of;
		return;
	case CORE_LEDGER:
		on_ledger(core, event);
		return;
	case CORE_OP:
		core_on_op(core, event);
		core_on_reported_movement(core, event);
		return;
	case CORE_RESTORED:
		on_restored(core);
		return;
	case CORE_TX_STATUS:
		core_on_tx_status(core, event, out);
		return;
	case CORE_RULES:
		core_rules_changed(core, event);
		return;
	case CORE_DESTINATION:
		core_on_destination(core, event, out);
		return;
	}
}

/* ---- deciding ---- */

/* A newer height alone is saved only now and then, to spare the disk. */
static void save_journal(struct core *core, struct core_actions *out)
{
	struct journal *journal = core->config.journal;
	bool is_due = core->synced_at != 0 &&
		      core->read_height != journal->seen_height &&
		      (core->saved_at == 0 ||
			      core->now - core->saved_at >= CORE_SAVE_MS);

	if ((!core->is_unsaved && !is_due) || out->count == CORE_ACTIONS_MAX)
		return;
	if (core->synced_at != 0) {
		core->saved_at = core->now;
		journal->seen_height = core->read_height;
	}
	core->is_unsaved = false;
	core_add_save(out);
}

/* A controller that is out of service still sends the stops of its journal. Its
 * successor has no record of those presses, and would clear an aircraft onto a
 * pad with a person on it. */
void core_wait(struct core *core, int64_t now, struct core_actions *out)
{
	core->now = now;
	core_repeat_transactions(core, out);
	for (size_t i = 0; i < core->port.pads_count; i++)
		core_report_press(core, i, out);
	save_journal(core, out);
}

/* Orders are withdrawn first, so that a `stop` waits for nothing slow, such as
 * a write to disk. core_stop_orders runs again at the end, because the steps in
 * between can find further reasons to stop. */
void core_decide(struct core *core, int64_t now, struct core_actions *out)
{
	core->now = now;
	if (!core->has_ledger)
		return;

	core_stop_orders(core, out);
	/* No timetable has come since a restore. */
	if (core->read_height == 0) {
		save_journal(core, out);
		return;
	}

	core_repeat_transactions(core, out);
	for (size_t i = 0; i < core->port.pads_count; i++) {
		core_report_press(core, i, out);
		core_facts(core, i, out);
		core_guard(core, i, out);
	}

	core_give_orders(core, out);
	core_answer_requests(core, out);
	for (size_t i = 0; i < core->count; i++) {
		core_end_grounded_emergency(core, &core->reservations[i], out);
		core_report_dispute(&core->reservations[i], out);
	}

	core_stop_orders(core, out);
	core_report_weather(core, out);
	save_journal(core, out);
}

const char *core_tx_name(enum core_tx_kind kind)
{
	static const char *const names[] = {"none", "clear", "revoke",
		"stop_pad", "departed", "stayed", "landed", "vacated",
		"report_weather", "unusable", "usable", "parked", "unused",
		"end_emergency", "placed", "report_doubt", "end_doubts"};

	return names[kind];
}
