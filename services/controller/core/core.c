/* controller/core/core.c -- see core.h.
 */
#include "core.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions.h"
#include "base/check.h"
#include "clear.h"
#include "contract/contract.h"
#include "contract/refusal.h"
#include "contract/state/pad.h"
#include "facts.h"
#include "guard.h"
#include "ledger/block.h"
#include "permit.h"
#include "query.h"
#include "unusable.h"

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
			pad->has_flown || pad->pending.is_sent ||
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

	/* core_guard aborts an order whose reservation has ended meanwhile. */
	for (size_t i = 0; i < record->count; i++) {
		int pad = core_pad_named(core, record->orders[i].pad);

		if (pad < 0)
			continue;
		core->pads[pad].has_order = true;
		core->pads[pad].is_take_off =
			!record->orders[i].movement.is_arrival;
	}

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *reservation =
			&core->reservations[i];
		const struct perch_reservation *r = &reservation->ledger;
		struct core_pad *pad = &core->pads[reservation->pad];
		const struct movement *ordered = find_ordered(core, r);
		bool may_move =
			core_permits(core, reservation, pad->is_take_off);

		if (ordered == NULL)
			continue;
		if (!ordered->is_arrival && r->start < ordered->until)
			memcpy(pad->departed_aircraft, r->aircraft,
				sizeof(pad->departed_aircraft));
		/* After a go-around, the reservation has a later start. */
		if (ordered->is_arrival &&
			(r->start < ordered->until ||
				(r->flags & PERCH_AIRBORNE) != 0))
			memcpy(pad->landed_aircraft, r->aircraft,
				sizeof(pad->landed_aircraft));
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
		reservation->unidentified_reported = false;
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

static void end_clearance(struct core_reservation *reservation)
{
	if (reservation->ledger.state == PERCH_CLEARED)
		reservation->ledger.state = PERCH_CONFIRMED;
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
	for (size_t i = 0; i < core->port.pads_count; i++)
		core->pads[i].ledger = core->port.pads[i];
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
		reservation->ledger = *r;
		reservation->pad = (size_t)pad;
		reservation->is_request_newer = false;
		note_clearance(core, reservation);
		if (event->height < reservation->withdrawn_height)
			end_clearance(reservation);
		core_permit_emergency(core, reservation, event);
	}
	free(old);

	if (is_first)
		take_over_orders(core);
}

/* Blocks, timetables and receipts arrive in any order. The height keeps an
 * older one from restoring the clearance. */
static void withdraw(const struct core *core,
	struct core_reservation *reservation, uint64_t height)
{
	if (reservation == NULL || height <= core->read_height ||
		height < reservation->permit.height ||
		height < reservation->withdrawn_height)
		return;
	reservation->withdrawn_height = height;
	end_clearance(reservation);
}

/* The ledger grants a request only if the last clearance is over. */
static void on_request(struct core *core, const struct core_event *event)
{
	struct core_reservation *reservation = core_find(core, &event->id);

	if (reservation == NULL || event->nonce <= reservation->ledger.nonce)
		return; /* an old request, or an unknown reservation */
	withdraw(core, reservation, event->height);
	reservation->ledger.nonce = event->nonce;
	reservation->ledger.asked = event->as_of;
	reservation->is_request_newer = true;
	if (event->aircraft != NULL && event->aircraft[0] != '\0')
		snprintf(reservation->ledger.aircraft,
			sizeof(reservation->ledger.aircraft), "%s",
			event->aircraft);
}

/* Stop a take-off without waiting for the evaluator. */
static void on_aborted(struct core *core, const struct core_event *event)
{
	struct core_reservation *reservation = core_find(core, &event->id);

	if (reservation != NULL && event->height > core->read_height)
		reservation->ledger.asked = 0;
	withdraw(core, reservation, event->height);
}

/* ---- receipts ---- */

/* The flight may have been diverted to another port of the same key. */
static bool clears_here(
	const struct core *core, const struct perch_outcome *outcome)
{
	return outcome != NULL && outcome->has_clearance &&
	       strcmp(outcome->port, core->config.port) == 0;
}

/* Update the pad and its reservation after the ledger has recorded a take-off,
 * a landing or a vacated pad. */
static void apply_fact(struct core *core, const struct core_tx *tx,
	const struct core_event *event)
{
	const struct perch_outcome *outcome = event->outcome;
	struct core_pad *pad = &core->pads[tx->pad];
	struct core_reservation *reservation =
		tx->has_reservation ? core_find(core, &tx->reservation) : NULL;

	if (outcome == NULL || !outcome->has_fact)
		return;
	pad->ledger.blocked = outcome->blocked;
	if (outcome->incursion)
		pad->ledger.incursions++;

	if (tx->kind == CORE_TX_VACATED)
		reservation = core_occupant(core, tx->pad);
	if (reservation == NULL || outcome->state == PERCH_NONE)
		return;
	withdraw(core, reservation, event->height);
	reservation->ledger.state = outcome->state;
	reservation->ledger.flags &= PERCH_AIRBORNE;
	if (tx->kind == CORE_TX_LANDED)
		reservation->ledger.flags |= PERCH_ON_PAD;
	reservation->ledger.asked = 0;
}

/* The event CORE_LEDGER brings the new slot. The pad's order may be for the
 * aircraft that was in the way. */
static void apply_go_around(
	struct core_pad *pad, struct core_reservation *reservation)
{
	reservation->ledger.state = PERCH_CONTINGENT;
	reservation->permit.height = 0;
	if (core_same_id(&pad->ordered_id, &reservation->ledger.id))
		pad->has_order = false;
}

/* Update the copy of the ledger from a receipt, until the next timetable comes.
 * A timetable of the receipt's block or a later one has its effect already, and
 * perhaps later changes. */
static void apply_receipt(struct core *core, const struct core_tx *tx,
	const struct core_event *event)
{
	struct core_reservation *reservation =
		core_find(core, &tx->reservation);
	const struct perch_outcome *outcome = event->outcome;

	if (event->height <= core->read_height)
		return;

	switch (tx->kind) {
	case CORE_TX_CLEAR:
		if (reservation != NULL && clears_here(core, outcome))
			core_apply_clear(core, reservation, event);
		return;
	case CORE_TX_REVOKE:
		withdraw(core, reservation, event->height);
		return;
	case CORE_TX_STAYED:
		/* The receipt of the next clearance may have come first. */
		if (reservation != NULL && outcome != NULL &&
			outcome->state != PERCH_NONE &&
			event->height > reservation->permit.height)
			reservation->ledger.flags &=
				~(unsigned)PERCH_UNREPORTED;
		return;
	case CORE_TX_GO_AROUND:
		if (reservation != NULL)
			apply_go_around(&core->pads[tx->pad], reservation);
		return;
	case CORE_TX_DEPARTED:
	case CORE_TX_LANDED:
	case CORE_TX_VACATED:
		apply_fact(core, tx, event);
		return;
	case CORE_TX_UNUSABLE:
	case CORE_TX_USABLE:
		core_apply_report(core, tx);
		return;
	case CORE_TX_PARKED:
		if (reservation != NULL)
			reservation->ledger.until = CLOSED_FOR_EVER;
		return;
	case CORE_TX_WEATHER:
	case CORE_TX_PROBE:
	case CORE_TX_NONE:
		return;
	}
}

/* The pad gets no new order while such a report is unanswered. */
static void on_fact(struct core_pad *pad, const struct core_tx *tx)
{
	pad->has_order = false;
	if (tx->kind == CORE_TX_DEPARTED)
		pad->has_flown = false;
	if (tx->kind != CORE_TX_LANDED && !pad->state.is_vouched)
		pad->is_unvacated = false;
}

/* If the ledger has ignored the report, the clock is wrong, and each repetition
 * takes a block. */
static void on_stayed(struct core *core, struct core_pad *pad,
	struct core_reservation *reservation, const struct core_event *event)
{
	/* A ledger of protocol version 1 ignores the reports of an overstay.
	 * Try again much later, in case of an upgrade. */
	if (reservation != NULL && reservation->overstay_at != 0 &&
		event->outcome != NULL && event->outcome->state == PERCH_NONE)
		reservation->overstay_at = core->now + CORE_UPGRADE_MS;

	if (event->outcome == NULL || event->outcome->state == PERCH_NONE)
		pad->pending.retry_at = core->now + CORE_IGNORED_MS;
}

static void on_gone_around(
	struct core_reservation *reservation, const struct core_tx *tx)
{
	if (reservation->unasked_nonce != reservation->ledger.nonce)
		reservation->unasked = 0;
	reservation->unasked_nonce = reservation->ledger.nonce;
	if (tx->slot.pad[0] != '\0')
		reservation->unasked++;
	reservation->ruled_since = 0;
}

/* Note what no timetable shows. That counts however late the receipt is. */
static void on_granted(struct core *core, const struct core_tx *tx,
	const struct core_event *event)
{
	struct core_reservation *reservation =
		core_find(core, &tx->reservation);
	struct core_pad *pad = &core->pads[tx->pad];

	switch (tx->kind) {
	case CORE_TX_CLEAR:
		if (reservation != NULL && clears_here(core, event->outcome))
			core_permit_clear(core, reservation, event);
		return;
	case CORE_TX_STAYED:
		on_stayed(core, pad, reservation, event);
		return;
	case CORE_TX_GO_AROUND:
		if (reservation != NULL)
			on_gone_around(reservation, tx);
		return;
	case CORE_TX_DEPARTED:
	case CORE_TX_LANDED:
	case CORE_TX_VACATED:
		on_fact(pad, tx);
		return;
	case CORE_TX_UNUSABLE:
	case CORE_TX_USABLE:
		core_on_report(core, tx);
		return;
	case CORE_TX_REVOKE:
	case CORE_TX_PARKED:
	case CORE_TX_WEATHER:
	case CORE_TX_PROBE:
	case CORE_TX_NONE:
		return;
	}
}

static struct pending_submit *find_pending(
	struct core *core, const struct perch_id *id)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct pending_submit *pending = &core->pads[i].pending;

		if (pending->is_sent && core_same_id(&pending->tx.id, id))
			return pending;
		pending = &core->pads[i].outage.pending;
		if (pending->is_sent && core_same_id(&pending->tx.id, id))
			return pending;
	}
	for (size_t i = 0; i < core->count; i++) {
		struct pending_submit *pending = &core->reservations[i].pending;

		if (pending->is_sent && core_same_id(&pending->tx.id, id))
			return pending;
	}
	return core->weather_report.is_sent &&
			       core_same_id(&core->weather_report.tx.id, id)
		       ? &core->weather_report
		       : NULL;
}

/* The transaction is in no final block up to the event's height, except perhaps
 * in blocks before `since`, which the nodes lack. If it has expired, and this
 * controller has the newest ledger, it was never executed: send it with a new
 * time limit. */
static void renew_expired(const struct core *core,
	struct pending_submit *pending, const struct core_event *event)
{
	int64_t expired = pending->tx.valid_until;

	if (event->height == 0 || event->height < core->height ||
		!core_is_synced(core) || core->now < expired + CORE_SYNCED_MS ||
		event->since == 0 || event->since + TX_VALID_MS_MAX >= expired)
		return;
	pending->tx.valid_until = core->now + CORE_VALID_MS;
	pending->id_was_used = false;
	pending->retry_at = core->now;
}

/* If this port has reported a landing, but the ledger has the aircraft on its
 * way to another port, the receipt names that port's reservation. */
static void report_elsewhere(const struct core_tx *tx,
	const struct core_event *event, struct core_actions *out)
{
	const struct perch_outcome *outcome = event->outcome;
	struct core_action *action;

	if (tx->kind != CORE_TX_LANDED || outcome == NULL ||
		!outcome->has_reservation || outcome->state != PERCH_NONE)
		return;
	action = core_add_action(out, ACTION_OBSTACLE, tx->pad);
	if (action == NULL)
		return;
	action->tx = *tx;
	action->tx.reservation = outcome->reservation;
	action->obstacle = OBSTACLE_ELSEWHERE;
}

/* The trouble at a destination can last for hours, and each refused `clear`
 * takes a block. So wait longer each time. Protocol version 1 refuses every
 * take-off from a blocked pad. */
static int64_t retry_delay(const struct core *core,
	const struct pending_submit *pending, unsigned code)
{
	int64_t longer = (int64_t)pending->attempt * CORE_RETRY_MS;

	if (code == REFUSAL_PAD_BUSY &&
		core->pads[pending->tx.pad].ledger.blocked)
		return (int64_t)CORE_RETRY_MS
		       << (pending->attempt < 3 ? 2 * pending->attempt : 6);
	if (code != REFUSAL_DESTINATION)
		return CORE_RETRY_MS;
	return longer < CORE_RULE_SAME_MS ? longer : CORE_RULE_SAME_MS;
}

/* Process the result of a transaction. Retry a refused transaction under
 * another id, with one exception: if another transaction has used the id, an
 * earlier process of this controller has sent it. Then ask for the result of
 * that transaction, until it must have expired. */
static void on_tx_status(struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	struct pending_submit *pending = find_pending(core, &event->id);
	struct core_action *action;

	if (pending == NULL)
		return;
	if (event->tx_status == TX_STATUS_UNKNOWN) {
		renew_expired(core, pending, event);
		return;
	}
	if (event->tx_status == TX_STATUS_REFUSED && event->id_was_used) {
		if (!pending->id_was_used) {
			pending->retry_at = core->now;
			pending->tx.valid_until = core->now + CORE_VALID_MS;
		}
		pending->id_was_used = true;
		return;
	}

	/* The ledger's time is ahead. Keep the report until it is right: the
	 * aircraft may have left the pad by then. */
	if (event->is_expired && (pending->tx.kind == CORE_TX_DEPARTED ||
					 pending->tx.kind == CORE_TX_LANDED))
		return;

	pending->is_sent = false;
	if (event->height > core->height)
		core->height = event->height;

	action = core_add_action(out,
		event->tx_status == TX_STATUS_GRANTED ? ACTION_DONE
						      : ACTION_REFUSED,
		pending->tx.pad);
	if (action != NULL) {
		action->tx = pending->tx;
		action->code = event->code;
		action->outcome = event->outcome;
	}

	if (event->tx_status == TX_STATUS_GRANTED) {
		report_elsewhere(&pending->tx, event, out);
		apply_receipt(core, &pending->tx, event);
		on_granted(core, &pending->tx, event);
		return;
	}

	if (event->code == REFUSAL_PORT_RULE)
		core_rule_refused(core, pending, event->outcome);
	pending->attempt++;
	pending->retry_at = core->now + retry_delay(core, pending, event->code);
	pending->code = event->code;
	if (pending->tx.kind == CORE_TX_PARKED &&
		event->code != REFUSAL_STATE && !event->is_expired)
		core->park_at = core->now + CORE_UPGRADE_MS;
}

/* ---- measurements and decisions ---- */

static void note_idle(struct core_pad *pad, const struct pad_state *state)
{
	if (state->is != PAD_OCCUPIED || !state->is_idle || state->may_leave ||
		pad->has_order)
		pad->idle_since = 0;
	else if (pad->idle_since == 0 ||
		 llabs(state->measured - pad->state.measured) > CORE_UNKNOWN_MS)
		pad->idle_since = state->measured;
}

static void on_pads(struct core *core, const struct core_event *event)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct core_pad *pad = &core->pads[i];
		const struct pad_state *now = &event->states[i];

		note_idle(pad, now);
		if (!pad->has_flown)
			pad->flown_at = now->lifted_at != 0 ? now->lifted_at
							    : now->measured;
		if (!pad->was_measured)
			pad->broken_off = now->broken_off;
		/* This aircraft took off before this process began. */
		if (!pad->was_measured && pad->departed_aircraft[0] != '\0' &&
			driver_has_departed(now, pad->departed_aircraft))
			pad->has_flown = pad->was_measured = true;
		if (core_was_occupied(pad) &&
			driver_has_departed(now, pad->state.aircraft)) {
			pad->has_flown = true;
			memcpy(pad->departed_aircraft, pad->state.aircraft,
				sizeof(pad->departed_aircraft));
			pad->state.aircraft[0] = '\0';
		}
		if (now->is == PAD_UNKNOWN) {
			/* Keep the last aircraft's name: perhaps it is still on
			 * the pad. */
			pad->state.is = PAD_UNKNOWN;
			pad->state.is_silent = now->is_silent;
			pad->state.is_precaution = now->is_precaution;
			pad->state.has_touched_down = now->has_touched_down;
			memcpy(pad->state.settled_overhead,
				now->settled_overhead,
				sizeof(now->settled_overhead));
			memcpy(pad->state.refusal, now->refusal,
				sizeof(now->refusal));
			continue;
		}
		pad->was_measured = true;
		if (now->is == PAD_EMPTY ||
			strcmp(now->aircraft, pad->state.aircraft) != 0)
			pad->is_landing_recorded = false;
		pad->state = *now;
		if (now->is == PAD_OCCUPIED && !pad->has_flown)
			pad->departed_aircraft[0] = '\0';
		if (now->is == PAD_EMPTY ||
			strcmp(now->aircraft, pad->landed_aircraft) != 0)
			pad->landed_aircraft[0] = '\0';
	}
}

/* Send an unanswered transaction again while it is valid. Later the ledger
 * forgets its id, and would execute it once more. So ask for its result then.
 */
static void repeat(struct core *core, struct pending_submit *pending,
	struct core_actions *out)
{
	struct core_action *action;
	bool is_late = core->now + CORE_SYNCED_MS >= pending->tx.valid_until;

	if (!pending->is_sent || core->now < pending->retry_at)
		return;
	action = core_add_action(out,
		pending->id_was_used || is_late ? ACTION_ASK : ACTION_RESEND,
		pending->tx.pad);
	if (action == NULL)
		return;
	action->tx = pending->tx;
	pending->retry_at = core->now + CORE_ASK_MS;
}

void core_decide(struct core *core, int64_t now, struct core_actions *out)
{
	core->now = now;
	if (!core->has_ledger)
		return;
	for (size_t i = 0; i < core->port.pads_count; i++) {
		repeat(core, &core->pads[i].pending, out);
		repeat(core, &core->pads[i].outage.pending, out);
		core_guard(core, i, out);
		core_facts(core, i, out);
	}
	for (size_t i = 0; i < core->count; i++) {
		repeat(core, &core->reservations[i].pending, out);
		core_divert(core, &core->reservations[i], out);
		core_report_dispute(&core->reservations[i], out);
	}
	core_decide_movements(core, out);
	repeat(core, &core->weather_report, out);
	core_report_weather(core, out);
}

static void on_op(struct core *core, const struct core_event *event)
{
	struct core_event named = *event;

	named.id = event->op->reservation;
	named.nonce = event->op->nonce;
	named.aircraft = event->op->aircraft;
	if (event->op->kind == PERCH_OP_REQUEST_CLEARANCE) {
		on_request(core, &named);
	} else if (event->op->kind == PERCH_OP_REVOKE) {
		withdraw(core, core_find(core, &named.id), event->height);
	} else if (event->op->kind == PERCH_OP_ABORT_TAKE_OFF) {
		named.id = event->outcome->reservation;
		on_aborted(core, &named);
	}
}

void core_update(struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	core->now = event->now;

	switch (event->type) {
	case CORE_TIME:
	case CORE_COVERED:
		break;
	case CORE_RESTORED:
		core->height = core->read_height = core->moved_height = 0;
		core->synced_at = 0;
		core->count = 0;
		break;
	case CORE_OP:
		on_op(core, event);
		break;
	case CORE_PADS:
		on_pads(core, event);
		core_weather_measured(core, event->states);
		break;
	case CORE_SYNC:
		if (event->as_of > core->synced_at)
			core->synced_at = event->as_of;
		break;
	case CORE_LEDGER:
		on_ledger(core, event);
		break;
	case CORE_REQUEST:
		on_request(core, event);
		break;
	case CORE_REVOKED:
		withdraw(core, core_find(core, &event->id), event->height);
		break;
	case CORE_ABORTED:
		on_aborted(core, event);
		break;
	case CORE_MOVED:
		if (event->height > core->moved_height)
			core->moved_height = event->height;
		break;
	case CORE_TX_STATUS:
		on_tx_status(core, event, out);
		break;
	case CORE_CERTIFIED:
		core_certified(core, event);
		break;
	case CORE_RULES:
		core_rules_changed(core, event);
		break;
	}
}

void core_step(struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	out->count = 0;
	core_update(core, event, out);
	core_decide(core, event->now, out);
}

const char *core_tx_name(enum core_tx_kind kind)
{
	static const char *const names[] = {"none", "clear", "revoke",
		"go_around", "departed", "stayed", "landed", "vacated",
		"report_weather", "unusable", "usable", "parked", "probe"};

	return names[kind];
}
