/* port/core/receipts.c -- see receipts.h. */
#include "receipts.h"

#include "actions.h"
#include "button.h"
#include "contract/contract.h"
#include "contract/refusal.h"
#include "query.h"
#include "unusable.h"

enum { PENDING_PER_PAD = 4 };

struct pending_submit *core_next_pending(struct core *core, size_t *cursor)
{
	size_t index = (*cursor)++;

	if (index < core->port.pads_count * PENDING_PER_PAD) {
		struct core_pad *p = &core->pads[index / PENDING_PER_PAD];
		struct pending_submit *all[PENDING_PER_PAD] = {
			&p->button.pending, &p->revoking, &p->pending,
			&p->outage.pending};

		return all[index % PENDING_PER_PAD];
	}

	index -= core->port.pads_count * PENDING_PER_PAD;
	if (index < core->count)
		return &core->reservations[index].pending;
	return index == core->count ? &core->weather_report : NULL;
}

/* ---- results ---- */

static struct pending_submit *find_pending(
	struct core *core, const struct perch_id *id)
{
	struct pending_submit *pending;
	size_t cursor = 0;

	while ((pending = core_next_pending(core, &cursor)) != NULL) {
		if (pending->is_sent && core_same_id(&pending->tx.id, id))
			return pending;
	}
	return NULL;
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

/* The cause of a refusal can last for hours, and each refusal by the ledger
 * takes a block. So wait longer each time. But see is_urgent. */
static int64_t retry_delay(const struct pending_submit *pending)
{
	int64_t longer = (int64_t)pending->refusals * CORE_RETRY_MS;

	return longer < CORE_RULE_SAME_MS ? longer : CORE_RULE_SAME_MS;
}

static void on_granted(struct core *core, struct pending_submit *pending,
	const struct core_event *event, struct core_actions *out)
{
	const struct core_tx *tx = &pending->tx;

	pending->refusals = 0;
	pending->retry_at = core->now + CORE_RETRY_MS;
	report_elsewhere(tx, event, out);

	if (tx->kind == CORE_TX_STOP)
		core_on_stop_granted(core, tx, event);
	if (tx->kind == CORE_TX_UNUSABLE || tx->kind == CORE_TX_USABLE)
		core_on_report(core, tx);
	/* If the ledger has ignored a `stayed`, the port's clock is wrong. Wait
	 * long before the next one, because each repetition takes a block. A
	 * report without an aircraft never changes a reservation. */
	if (tx->kind == CORE_TX_STAYED && tx->aircraft[0] != '\0' &&
		(event->outcome == NULL || event->outcome->state == PERCH_NONE))
		pending->retry_at = core->now + CORE_IGNORED_MS;
}

/* No block has this transaction. If it was to answer a request with the
 * aircraft's absence, that request is still open. */
static void reopen_request(struct core *core, const struct core_tx *tx)
{
	struct core_reservation *take_off = core_find(core, &tx->reservation);

	if (tx->kind == CORE_TX_VACATED && take_off != NULL)
		take_off->absent_asked = 0;
}

static void on_refused(struct core *core, struct pending_submit *pending,
	const struct core_event *event)
{
	pending->refusals++;
	pending->retry_at = core->now + retry_delay(pending);

	if (event->height == 0)
		reopen_request(core, &pending->tx);
	if (event->code == REFUSAL_PORT_RULE)
		core_rule_refused(core, pending, event->outcome);
	if (pending->tx.kind == CORE_TX_PARKED &&
		event->code != REFUSAL_STATE && !event->is_expired)
		core->park_at = core->now + CORE_PARK_MS;
}

void core_on_tx_status(struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	struct pending_submit *pending = find_pending(core, &event->id);

	if (pending == NULL)
		return;

	/* A single node could name a height that no timetable ever reaches. The
	 * weather is in no timetable, so its report waits for none. */
	bool needs_read =
		event->is_certified && pending->tx.kind != CORE_TX_WEATHER;
	pending->is_sent = false;
	pending->height = needs_read ? event->height : 0;
	if (pending->height > core->awaited_height)
		core->awaited_height = pending->height;
	if (event->height != 0)
		core_weather_recorded(core, &pending->tx.weather);

	struct core_action *action = core_add_action(out,
		event->is_granted ? ACTION_DONE : ACTION_REFUSED,
		pending->tx.pad);
	if (action != NULL) {
		action->tx = pending->tx;
		action->code = event->code;
		action->outcome = event->outcome;
	}

	if (event->is_granted)
		on_granted(core, pending, event, out);
	else
		on_refused(core, pending, event);
}

/* ---- unanswered transactions ---- */

/* No transaction does harm if it takes effect twice. So the core decides anew
 * when one has expired, or was signed while the port's clock was ahead. */
static void repeat(struct core *core, struct pending_submit *pending,
	struct core_actions *out)
{
	int64_t left = pending->tx.valid_until - core->now;

	if (left <= 0 || left > CORE_VALID_MS + CORE_SKEW_MS) {
		pending->is_sent = false;
		pending->retry_at = core->now;
		reopen_request(core, &pending->tx);
		return;
	}
	if (core->now < pending->retry_at)
		return;

	struct core_action *action =
		core_add_action(out, ACTION_RESEND, pending->tx.pad);
	if (action == NULL)
		return;
	action->tx = pending->tx;
	pending->retry_at = core->now + CORE_RESEND_MS;
}

/* True if an aircraft in the air may wait for this transaction: here for its
 * pad group, or elsewhere for the report of its take-off. */
static bool is_urgent(const struct core *core, const struct core_tx *tx)
{
	if (tx->kind == CORE_TX_STOP)
		return false; /* the pad is stopped without it */
	if (tx->kind == CORE_TX_DEPARTED &&
		core->now < tx->time + CLEARANCE_MS_MAX)
		return true;

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *one = &core->reservations[i];

		if (one->ledger.movement == PERCH_ARRIVAL &&
			core_is_waiting(core, one) &&
			core_same_group(core, one->pad, tx->pad))
			return true;
	}
	return false;
}

void core_repeat_transactions(struct core *core, struct core_actions *out)
{
	struct pending_submit *pending;
	size_t cursor = 0;

	while ((pending = core_next_pending(core, &cursor)) != NULL) {
		if (pending->is_sent)
			repeat(core, pending, out);
		else if (pending->refusals > 0 &&
			 pending->retry_at > core->now + CORE_RETRY_MS &&
			 is_urgent(core, &pending->tx))
			pending->retry_at = core->now + CORE_RETRY_MS;
	}
}
