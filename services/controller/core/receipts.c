/* controller/core/receipts.c -- see receipts.h. */
#include "receipts.h"

#include <string.h>

#include "actions.h"
#include "button.h"
#include "contract/contract.h"
#include "contract/refusal.h"
#include "contract/state/pad.h"
#include "facts.h"
#include "ledger/block.h"
#include "permit.h"
#include "query.h"
#include "unusable.h"

enum { PROBE_MS = CORE_VALID_MS }; /* least time between two probes */

/* ---- granted transactions ---- */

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
	core_withdraw(core, reservation, event->height);
	reservation->ledger.state = outcome->state;
	reservation->ledger.flags &= PERCH_AIRBORNE;
	if (tx->kind == CORE_TX_LANDED)
		reservation->ledger.flags |= PERCH_ON_PAD;
	reservation->ledger.asked = 0;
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
		core_withdraw(core, reservation, event->height);
		return;
	case CORE_TX_STAYED:
		/* The receipt of the next clearance may have come first. */
		if (reservation != NULL && outcome != NULL &&
			outcome->state != PERCH_NONE &&
			event->height > reservation->permit.height)
			reservation->ledger.flags &=
				~(unsigned)PERCH_UNREPORTED;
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
	case CORE_TX_STOP:
	case CORE_TX_WEATHER:
	case CORE_TX_PROBE:
	case CORE_TX_NONE:
		return;
	}
}

static bool is_movement(const struct core_tx *tx)
{
	return tx->kind == CORE_TX_DEPARTED || tx->kind == CORE_TX_LANDED;
}

static void on_fact(
	struct core *core, const struct core_tx *tx, uint64_t height)
{
	struct core_pad *pad = &core->pads[tx->pad];

	pad->fact_height = height;
	if (is_movement(tx))
		core_drop_movement(core, tx->pad);
	if (tx->kind != CORE_TX_LANDED && !pad->state.is_vouched)
		pad->is_unvacated = false;
}

/* If the ledger has ignored the report, the clock is wrong, and each repetition
 * takes a block. */
static void on_stayed(struct core *core, struct core_pad *pad,
	struct core_reservation *reservation, const struct core_event *event)
{
	if (event->outcome == NULL || event->outcome->state == PERCH_NONE) {
		pad->pending.retry_at = core->now + CORE_IGNORED_MS;
	} else if (event->outcome->state == PERCH_CONFIRMED &&
		   reservation != NULL) {
		pad->stay = (struct reported_stay){
			reservation->ledger.id, reservation->ledger.pair};
		memcpy(pad->stay.aircraft, reservation->ledger.aircraft,
			sizeof(pad->stay.aircraft));
	}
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
	case CORE_TX_DEPARTED:
	case CORE_TX_LANDED:
	case CORE_TX_VACATED:
		on_fact(core, tx, event->height);
		return;
	case CORE_TX_UNUSABLE:
	case CORE_TX_USABLE:
		core_on_report(core, tx);
		return;
	case CORE_TX_STOP:
		core_on_stop_granted(core, tx, event);
		return;
	case CORE_TX_REVOKE:
	case CORE_TX_PARKED:
	case CORE_TX_WEATHER:
	case CORE_TX_PROBE:
	case CORE_TX_NONE:
		return;
	}
}

/* ---- other results ---- */

static struct pending_submit *find_pending(
	struct core *core, const struct perch_id *id)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		struct pending_submit *pending = &core->pads[i].pending;

		if (pending->is_sent && core_same_id(&pending->tx.id, id))
			return pending;
		pending = &core->pads[i].button.pending;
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

/* True if no block can have the transaction yet, because it was signed while
 * the port's clock was far ahead. */
static bool is_premature(const struct core_tx *tx, int64_t now)
{
	return tx->valid_until > now + TX_VALID_MS_MAX + CORE_SKEW_MS;
}

/* Let the pad's oldest movement get a new report. */
static void renew_report(struct core *core, size_t pad)
{
	core_journal(core, pad)->movements[0].valid_until = 0;
	core->is_unsaved = true;
}

/* Cause a block, whose time shows that a transaction has expired. The probe is
 * always refused, so its result does not matter. */
static void probe(struct core *core, struct core_actions *out)
{
	struct core_tx tx = {.kind = CORE_TX_PROBE};

	core->probe.is_sent = false;
	if (core_submit(core, &core->probe, &tx, (uint64_t)core->now, out))
		core->probe.retry_at = core->now + PROBE_MS;
}

/* True if the ledger still expects the movement that this report names. */
static bool is_expected(struct core *core, const struct core_tx *tx)
{
	const struct core_reservation *reservation =
		tx->has_reservation ? core_find(core, &tx->reservation) : NULL;

	return reservation != NULL &&
	       (tx->kind == CORE_TX_DEPARTED ||
		       core_occupant(core, tx->pad) != reservation);
}

/* A report of a movement must take effect once: a second `landed` would be an
 * incursion. The nodes have not found it in the final blocks. But a block that
 * has it may become final minutes later, so the port's own clock proves
 * nothing. Only a final block whose time is past the report's limit does. */
static void on_unknown_movement(struct core *core,
	struct pending_submit *pending, const struct core_event *event,
	struct core_actions *out)
{
	int64_t limit = pending->tx.valid_until;
	bool is_complete =
		event->since != 0 && event->since + TX_VALID_MS_MAX < limit;

	if (event->height == 0 || !core_is_synced(core))
		return;
	if (is_premature(&pending->tx, core->now) &&
		is_premature(&pending->tx, event->as_of)) {
		pending->is_sent = false;
		renew_report(core, pending->tx.pad);
		return;
	}
	if (event->as_of <= limit) {
		if (core->now >= limit + CORE_SYNCED_MS)
			probe(core, out);
		return;
	}

	/* If no node has the old blocks, a newer timetable shows the result. */
	if (!is_complete && core->read_height < event->height)
		return;
	pending->is_sent = false;
	if (is_complete || is_expected(core, &pending->tx))
		renew_report(core, pending->tx.pad);
	else
		core_drop_movement(core, pending->tx.pad);
}

/* True if a block that is not final yet may have this `clear`. The receipt of a
 * second one would then hide that of the first, which is the permit. The same
 * goes for the withdrawal of a clearance, whose order must not be given again.
 */
static bool may_be_granted(struct core *core, const struct core_tx *tx,
	const struct core_event *event)
{
	const struct core_reservation *own = core_find(core, &tx->reservation);
	bool withdraws = tx->kind == CORE_TX_REVOKE && own != NULL &&
			 core_is_cleared(core, own);

	return (tx->kind == CORE_TX_CLEAR || withdraws) &&
	       event->as_of <= tx->valid_until && !is_premature(tx, core->now);
}

/* Any other transaction does no harm if it takes effect twice. So after its
 * limit, the core decides anew. */
static void on_unknown(struct core *core, struct pending_submit *pending,
	const struct core_event *event, struct core_actions *out)
{
	if (is_movement(&pending->tx)) {
		on_unknown_movement(core, pending, event, out);
		return;
	}
	if (event->height == 0 || !core_is_synced(core) ||
		(core->now < pending->tx.valid_until + CORE_SYNCED_MS &&
			!is_premature(&pending->tx, core->now)))
		return;

	if (may_be_granted(core, &pending->tx, event)) {
		probe(core, out);
		return;
	}
	pending->is_sent = false;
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

/* The trouble at a destination can last for hours, and so can a key that may
 * not stop a pad. Each refusal takes a block. So wait longer each time. */
static int64_t retry_delay(const struct pending_submit *pending, unsigned code)
{
	int64_t longer = (int64_t)pending->refusals * CORE_RETRY_MS;

	if (code != REFUSAL_DESTINATION && pending->tx.kind != CORE_TX_STOP)
		return CORE_RETRY_MS;
	return longer < CORE_RULE_SAME_MS ? longer : CORE_RULE_SAME_MS;
}

/* Process the result of a transaction. Retry a refused transaction under
 * another id, with one exception: if another transaction has used the id, an
 * earlier process of this controller has sent it. Then ask for the result of
 * that transaction, until it must have expired. */
void core_on_tx_status(struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	struct pending_submit *pending = find_pending(core, &event->id);
	struct core_action *action;

	if (pending == NULL)
		return;
	if (event->tx_status == TX_STATUS_UNKNOWN) {
		on_unknown(core, pending, event, out);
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
	if (event->is_expired && is_movement(&pending->tx))
		return;

	pending->is_sent = false;
	if (event->height > core->height)
		core->height = event->height;
	if (event->height != 0 && !pending->id_was_used)
		core_weather_recorded(core, &pending->tx.weather);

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
		pending->refusals = 0;
		report_elsewhere(&pending->tx, event, out);
		apply_receipt(core, &pending->tx, event);
		on_granted(core, &pending->tx, event);
		return;
	}

	if (is_movement(&pending->tx) && event->code == REFUSAL_MALFORMED)
		core_drop_movement(core, pending->tx.pad);
	else if (is_movement(&pending->tx))
		renew_report(core, pending->tx.pad);
	if (event->code == REFUSAL_PORT_RULE)
		core_rule_refused(core, pending, event->outcome);
	pending->attempt++;
	pending->refusals++;
	pending->retry_at = core->now + retry_delay(pending, event->code);
	if (pending->tx.kind == CORE_TX_PARKED &&
		event->code != REFUSAL_STATE && !event->is_expired)
		core->park_at = core->now + CORE_PARK_MS;
}

/* ---- unanswered transactions ---- */

/* Send an unanswered transaction again while it is valid. Later the ledger
 * forgets its id, and would execute it once more. So ask for its result then.
 */
static void repeat(struct core *core, struct pending_submit *pending,
	struct core_actions *out)
{
	struct core_action *action;
	bool is_late = core->now + CORE_SYNCED_MS >= pending->tx.valid_until ||
		       is_premature(&pending->tx, core->now);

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

void core_repeat_transactions(struct core *core, struct core_actions *out)
{
	for (size_t i = 0; i < core->port.pads_count; i++) {
		repeat(core, &core->pads[i].button.pending, out);
		repeat(core, &core->pads[i].pending, out);
		repeat(core, &core->pads[i].outage.pending, out);
	}
	for (size_t i = 0; i < core->count; i++)
		repeat(core, &core->reservations[i].pending, out);
	repeat(core, &core->weather_report, out);
}
