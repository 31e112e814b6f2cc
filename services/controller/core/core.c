/* controller/core/core.c -- see core.h.
 */
#include "core.h"

#include <stdlib.h>
#include <string.h>

#include "actions.h"
#include "base/check.h"
#include "button.h"
#include "clear.h"
#include "contract/contract.h"
#include "decision.h"
#include "destination.h"
#include "facts.h"
#include "guard.h"
#include "match.h"
#include "operations.h"
#include "permit.h"
#include "po/po.h"
#include "predecessor.h"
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
	free(core->notes);
	core->reservations = NULL;
	core->notes = NULL;
	core->count = core->note_count = 0;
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
			pad->has_order || pad->pending.is_sent ||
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

/* ---- processing events ---- */

/* Return the movement that an earlier process of this controller has ordered on
 * this reservation's pad for its aircraft, or NULL. */
static const struct movement *find_ordered(
	const struct core *core, const struct perch_reservation *r)
{
	const struct interlock_record *record = &core->config.interlock->record;

	for (size_t i = 0; i < record->count; i++) {
		const struct interlock_order *order = &record->orders[i];

		if (strcmp(order->pad, r->pad) == 0 &&
			strcmp(order->movement.aircraft, r->aircraft) == 0)
			return &order->movement;
	}
	return NULL;
}

/* Take over the movements that an earlier process of this controller has
 * ordered. If an aircraft has several reservations on the pad, prefer one that
 * permits a movement now. */
static void take_over_orders(struct core *core)
{
	const struct interlock_record *record = &core->config.interlock->record;

	/* decision.c stops an order whose reservation has ended meanwhile. */
	for (size_t i = 0; i < record->count; i++) {
		int pad = core_pad_named(core, record->orders[i].pad);

		/* A landing comes before a take-off that is still open. */
		if (pad < 0 || (core->pads[pad].has_order &&
				       core->pads[pad].order.is_arrival))
			continue;
		core->pads[pad].has_order = true;
		core->pads[pad].order = record->orders[i].movement;
	}

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *reservation =
			&core->reservations[i];
		const struct perch_reservation *r = &reservation->ledger;
		struct core_pad *pad = &core->pads[reservation->pad];
		const struct movement *ordered = find_ordered(core, r);
		bool may_move = core_is_cleared(core, reservation) ||
				(pad->order.is_arrival &&
					r->state == PERCH_CONTINGENT &&
					(r->flags & PERCH_AIRBORNE) != 0);

		if (ordered == NULL)
			continue;
		/* The journal may have the movement already. A stay outlasts
		 * the report of its take-off. */
		bool is_open = core_journal(core, reservation->pad)->count == 0;
		if (is_open && !ordered->is_arrival &&
			r->movement != PERCH_ARRIVAL &&
			r->start < ordered->until)
			memcpy(pad->departed_aircraft, r->aircraft,
				sizeof(pad->departed_aircraft));
		/* After a go-around, the reservation has a later start. */
		if (is_open && ordered->is_arrival &&
			(r->start < ordered->until ||
				(r->flags & PERCH_AIRBORNE) != 0))
			memcpy(pad->landed_aircraft, r->aircraft,
				sizeof(pad->landed_aircraft));
		/* A pad can have a take-off and another aircraft's landing. */
		if (strcmp(pad->order.aircraft, r->aircraft) != 0)
			continue;
		if (may_move || core_find(core, &pad->ordered_id) == NULL)
			pad->ordered_id = r->id;
	}
}

/* Note until when an unreported take-off was cleared. After a `revoke`, the
 * ledger shows only the time of that. If the order is lost, too, assume the
 * longest clearance: the earlier process may have had other settings. */
static void note_clearance(
	const struct core *core, struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	const struct movement *ordered;

	if ((r->flags & PERCH_UNREPORTED) == 0) {
		reservation->cleared_until = 0;
		reservation->unidentified_reported &= r->state == PERCH_CLEARED;
		return;
	}
	if (r->state == PERCH_CLEARED && r->until > reservation->cleared_until)
		reservation->cleared_until = r->until;
	if (reservation->cleared_until != 0)
		return;

	int64_t ended = r->until != 0 ? r->until : core->now;
	ordered = find_ordered(core, r);
	if (ordered != NULL && !ordered->is_arrival &&
		ordered->until + CORE_MARGIN_MS >= ended)
		reservation->cleared_until = ordered->until + CORE_MARGIN_MS;
	else
		reservation->cleared_until = ended + CLEARANCE_MS_MAX;
}

static void store_record(struct core *core,
	struct core_reservation *reservation, const struct perch_reservation *r,
	size_t pad)
{
	reservation->ledger = *r;
	reservation->pad = pad;
	if (r->state != PERCH_CLEARED)
		reservation->unordered_since = 0;
	note_clearance(core, reservation);
	if (core->read_height < reservation->withdrawn_height &&
		r->state == PERCH_CLEARED)
		reservation->ledger.state = PERCH_CONFIRMED;
}

/* Store the port's pads. The ledger only appends to their list. So a journal
 * with another name is of another network. */
static void store_pads(struct core *core, bool is_first)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct journal_pad *kept = core_journal(core, i);
		const struct perch_pad *pad = &core->port.pads[i];

		core->pads[i].ledger = *pad;
		if (strcmp(kept->name, pad->name) != 0) {
			memset(kept, 0, sizeof(*kept));
			memcpy(kept->name, pad->name, sizeof(kept->name));
		}
		if (is_first)
			core->pads[i].inherited = kept->count;
		/* An object without a name may be another one by now. */
		if (is_first && kept->recorded_aircraft[0] == '\0' &&
			kept->is_landing_recorded) {
			kept->is_landing_recorded = false;
			core->is_unsaved = true;
		}
	}
}

/* Store the port and its reservations as just read from the ledger. Ignore
 * reservations at other ports. Keep the permit and the unanswered transaction
 * of each reservation that still exists. */
static void on_ledger(struct core *core, const struct core_event *event)
{
	struct core_reservation *old = core->reservations;
	size_t old_count = core->count, next = 0;
	bool is_first = !core->has_ledger;

	if (event->height < core->height)
		return;

	core->reservations = calloc(event->count + 1, sizeof(*old));
	CHECK(core->reservations != NULL);
	core->height = core->read_height = event->height;
	core->has_ledger = true;
	core->port = *event->port;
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
		store_record(core, reservation, r, (size_t)pad);
	}
	free(old);

	core_prune_notes(core);
	if (!core->is_in_service)
		predecessor_on_timetable(core);
	if (is_first && core->config.journal->resume_height == 0)
		predecessor_on_new_journal(core);
}

void core_enter_service(struct core *core)
{
	core->is_in_service = true;
	core->started_at = core->now;
	take_over_orders(core);
}

/* The nodes have lost blocks. Measured movements stay true. A lost block may
 * have had a pad's stop, and its owner may still be on the pad. */
static void on_restored(struct core *core)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		if (core_is_stopped(core, i))
			core_press(core, i,
				N_("stopped before the ledger was restored"));
	}

	core->height = core->read_height = 0;
	core->covered_height = core->config.journal->seen_height = 0;
	core->synced_at = core->started_at = 0;
	core->count = core->note_count = 0;
	core->saved_at = 0;
	for (size_t i = 0; i < PERCH_PADS_MAX; i++) {
		struct core_pad *p = &core->pads[i];

		p->closed_height = p->stopped_height = p->fact_height = 0;
		p->assumed_cleared.height = core->predecessor_height = 0;
		for (size_t k = 0; k < CORE_RIGHTS_MAX; k++)
			p->assumed_rights[k].height = 0;
		memset(p->heights_before, 0, sizeof(p->heights_before));
	}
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
		&p->unheard_at, &p->stands_since, &p->left_at,
		&p->button.pending.retry_at, &p->idle_since,
		&p->pending.retry_at, &p->outage.pending.retry_at,
		&p->outage.seen_at, &p->outage.sent_at, &p->outage.ended_at,
		&p->destination.answered_at};

	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++)
		shift(times[i], step);
	/* A driver may end its order when the time goes back. */
	p->ordered_at = 0;
	for (size_t i = p->inherited; i < kept->count; i++) {
		if (!core_is_last_moment(core, kept->movements[i].time))
			kept->movements[i].time += step;
		if (step < 0)
			p->heights_before[i] = 0;
		core->is_unsaved = true;
	}
}

/* Nothing becomes older or younger by the step. */
void core_correct_clock(struct core *core, int64_t step)
{
	core->stepped_from = core->now;
	core->step = step;
	shift(&core->synced_at, step);
	shift(&core->started_at, step);
	shift(&core->saved_at, step);
	shift(&core->park_at, step);
	shift(&core->probe.retry_at, step);
	shift(&core->weather_report.retry_at, step);
	if (core->weather.sent_at != 0 && step < 0)
		core->weather.sent.measured += step;
	shift(&core->weather.sent_at, step);
	core_weather_correct_clock(core, step);
	predecessor_correct_clock(core, step);
	for (size_t i = 0; i < core->port.pads_count; i++)
		correct_pad(core, i, step);

	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *reservation = &core->reservations[i];

		shift(&reservation->unordered_since, step);
		shift(&reservation->prepared_at, step);
		shift(&reservation->overstay_at, step);
		shift(&reservation->refused_at, step);
		shift(&reservation->ruled_at, step);
		shift(&reservation->permit.since, step);
		shift(&reservation->pending.retry_at, step);
	}
}

void core_update(struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	core->now = event->now;

	switch (event->type) {
	case CORE_TIME:
		return;
	case CORE_PADS:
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
		predecessor_on_op(core, event);
		core_date_block(core, event->height, event->as_of);
		core_on_op(core, event);
		return;
	case CORE_COVERED:
		if (event->height > core->covered_height)
			core->covered_height = event->height;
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

/* Until the operations of an earlier process are read again, its height to
 * resume at must stay. */
static void save_journal(struct core *core, struct core_actions *out)
{
	struct journal *journal = core->config.journal;
	bool has_read_all = core->synced_at != 0;
	bool is_due =
		core->saved_at == 0 ||
		(core->now - core->saved_at >= CORE_SAVE_MS &&
			core_resume_height(core) != journal->resume_height);

	if ((!core->is_unsaved && !(is_due && has_read_all)) ||
		out->count == CORE_ACTIONS_MAX)
		return;
	if (has_read_all) {
		core->saved_at = core->now;
		journal->resume_height = core_resume_height(core);
		journal->seen_height = core->covered_height;
	}
	core->is_unsaved = false;
	core_add_save(out);
}

/* A press outlasts its controller's service: the successor does not know of it.
 */
void core_wait(struct core *core, int64_t now, struct core_actions *out)
{
	core->now = now;
	core_repeat_transactions(core, out);
	for (size_t i = 0; i < core->port.pads_count; i++)
		core_report_press(core, i, out);
	save_journal(core, out);
}

/* A stop comes before anything that takes time, such as a write to disk. The
 * steps in between can find further reasons to stop. */
void core_decide(struct core *core, int64_t now, struct core_actions *out)
{
	core->now = now;
	if (!core->has_ledger)
		return;

	core_stop_orders(core, out);
	if (core->read_height ==
		0) { /* no timetable has come since a restore */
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
		core_guard_emergency(core, &core->reservations[i], out);
		core_report_dispute(&core->reservations[i], out);
	}

	core_stop_orders(core, out);
	core_report_weather(core, out);
	save_journal(core, out);
}

void core_step(struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	out->count = 0;
	core_update(core, event, out);
	if (core->has_ledger && !core->is_in_service)
		core_enter_service(core);
	core_decide(core, event->now, out);
}

const char *core_tx_name(enum core_tx_kind kind)
{
	static const char *const names[] = {"none", "clear", "revoke",
		"stop_pad", "departed", "stayed", "landed", "vacated",
		"report_weather", "unusable", "usable", "parked", "probe"};

	return names[kind];
}
