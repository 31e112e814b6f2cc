/* sim/audit/transactions.c -- each subject has one open transaction. The
 * controller repeats it every 3 s, until it has a result or cannot get one. */
#include "audit_state.h"

enum {
	REPEAT_MS = 3 * SECONDS,
	VALID_MS = 30 * SECONDS,
	LATE_MS = 4 * SECONDS
};

/* Return the last transaction of the subject with this index, or NULL. */
static struct audit_tx *subject_at(struct audit *audit, size_t index)
{
	if (index < audit->count)
		return &audit->listed[index]->last;
	index -= audit->count;
	if (index < 3 * audit->pad_count) {
		struct audit_pad *pad = &audit->pads[index / 3];
		struct audit_tx *all[] = {
			&pad->report, &pad->outage, &pad->stop};

		return all[index % 3];
	}
	return index == 3 * audit->pad_count ? &audit->weather.report : NULL;
}

static struct audit_tx *find_open(
	struct audit *audit, const struct perch_id *id)
{
	struct audit_tx *last;

	for (size_t i = 0; (last = subject_at(audit, i)) != NULL; i++) {
		if (last->is_open && same_id(&last->tx.id, id))
			break;
	}
	return last;
}

static bool is_movement(const struct core_tx *tx)
{
	return tx->kind == CORE_TX_LANDED || tx->kind == CORE_TX_DEPARTED;
}

/* True if it was signed by a clock that was too far ahead for any block. */
static bool is_premature(const struct core_tx *tx, time_ms time)
{
	return tx->valid_until > time + TX_VALID_MS_MAX + 5 * SECONDS;
}

/* ---- results ---- */

/* Only a block's time ends a movement's report, a `clear` or its withdrawal. A
 * probe causes such a block. */
static void on_unknown(
	struct audit *audit, struct audit_tx *last, time_ms block_time)
{
	const struct core_tx *tx = &last->tx;
	bool is_late = audit->clock >= tx->valid_until + LATE_MS;
	bool is_proved = block_time > tx->valid_until;
	const struct audit_flight *flight = audit_find(audit, &tx->reservation);
	bool needs_proof = tx->kind == CORE_TX_CLEAR ||
			   (flight != NULL && last == &flight->last &&
				   audit_is_cleared(audit, flight));
	bool is_void = is_premature(tx, audit->clock);

	if (is_movement(tx))
		last->is_open = !is_proved &&
				!(is_void && is_premature(tx, block_time));
	else
		last->is_open =
			!is_void && !(is_late && (is_proved || !needs_proof));

	audit->owes_probe = last->is_open && is_late;
	if (!last->is_open && !is_movement(tx))
		last->again_at = audit->now;
}

static time_ms retry_delay(const struct audit_tx *last)
{
	return last->code == REFUSAL_DESTINATION
		       ? earlier_of(last->refusals, 20) * SECONDS
		       : SECONDS;
}

const struct audit_tx *audit_on_result(struct audit *audit)
{
	const struct perch_tx_status *status = audit->event->tx_status;
	enum perch_err err = audit->event->err;
	struct audit_tx *last = find_open(audit, &status->id);

	if (last == NULL ||
		(err == PERCH_ERR_EXPIRED && is_movement(&last->tx)))
		return NULL;
	if (err == PERCH_ERR_REPLAY) {
		if (!last->is_taken) {
			last->again_at = audit->now;
			last->tx.valid_until = audit->clock + VALID_MS;
		}
		last->is_taken = true;
		return NULL;
	}
	if (err == PERCH_OK && !status->has_receipt) {
		if (audit->is_synced)
			on_unknown(audit, last, status->as_of_time);
		return NULL;
	}

	last->is_open = false;
	last->code = status->op_count > 0
			     ? status->ops[status->op_count - 1].code
			     : status->code;
	last->is_refused = err != PERCH_OK || last->code != 0;
	last->refusals = last->is_refused ? last->refusals + 1 : 0;
	if (last->is_refused)
		last->again_at = audit->now + retry_delay(last);
	return last;
}

/* ---- repetitions ---- */

static void check_repetition(
	struct audit *audit, const struct core_action *action)
{
	const struct audit_pad *pad = &audit->pads[action->pad];
	struct audit_tx *last = find_open(audit, &action->tx.id);

	audit_require(audit, pad, last != NULL && audit->now >= last->again_at,
		"repeats a transaction too soon, or after its result");
	if (last == NULL)
		return;

	bool may_resend = !last->is_taken &&
			  audit->clock + LATE_MS < last->tx.valid_until &&
			  !is_premature(&last->tx, audit->clock);
	audit_require(audit, pad, may_resend == (action->type == ACTION_RESEND),
		may_resend ? "does not resend a valid transaction"
			   : "resends a transaction that no node takes");
	audit_require(audit, pad,
		action->tx.has_reservation == last->tx.has_reservation &&
			same_id(&action->tx.reservation,
				&last->tx.reservation) &&
			action->tx.valid_until == last->tx.valid_until,
		"changes a transaction that it repeats");
	last->again_at = audit->now + REPEAT_MS;
}

void audit_check_repetitions(struct audit *audit)
{
	const struct audit_tx *last;

	for (size_t i = 0; i < audit->actions->core.count; i++) {
		const struct core_action *action =
			&audit->actions->core.items[i];

		if (action->type == ACTION_RESEND || action->type == ACTION_ASK)
			check_repetition(audit, action);
		if (action->type == ACTION_SUBMIT &&
			action->tx.kind == CORE_TX_STOP)
			audit->pads[action->pad].stop =
				(struct audit_tx){action->tx, .is_open = true,
					.again_at = audit->now + REPEAT_MS};
	}
	for (size_t i = 0; (last = subject_at(audit, i)) != NULL; i++) {
		if (last->is_open)
			audit_require(audit, &audit->pads[last->tx.pad],
				audit->now < last->again_at,
				"does not repeat an unanswered transaction");
	}

	bool probes = audit_submitted(
			      audit, CORE_TX_PROBE, audit->pads, NULL) != NULL;
	audit_compare(audit, NULL, "probe", probes,
		audit->owes_probe && audit->now >= audit->probed_at + VALID_MS
			? DEMAND("only a new block can end its transaction")
			: FORBID("it needs no new block"));
	audit->owes_probe = false;
	if (probes)
		audit->probed_at = audit->now;
}

/* ---- new transactions ---- */

const struct core_tx *audit_submitted(const struct audit *audit,
	enum core_tx_kind kind, const struct audit_pad *pad,
	const struct audit_flight *flight)
{
	for (size_t i = 0; i < audit->actions->core.count; i++) {
		const struct core_action *action =
			&audit->actions->core.items[i];

		if (action->type == ACTION_SUBMIT && action->tx.kind == kind &&
			(flight != NULL ? same_id(&action->tx.reservation,
						  &flight->id)
					: action->pad == pad->index))
			return &action->tx;
	}
	return NULL;
}

void audit_check_tx(struct audit *audit, struct audit_tx *last,
	const struct audit_pad *pad, enum core_tx_kind kind,
	const struct core_tx *tx, struct ruling ruling)
{
	if (tx == NULL && ruling.is != DUE)
		return;

	bool is_again = last->tx.kind == kind &&
			(tx == NULL || (tx->nonce == last->tx.nonce &&
					       same_id(&tx->reservation,
						       &last->tx.reservation)));
	if (last->is_open)
		ruling =
			FORBID("its last transaction about that has no result");
	else if (is_again && audit->now < last->again_at)
		ruling = FORBID("it has just tried that");
	audit_compare(audit, pad, core_tx_name(kind), tx != NULL, ruling);
	if (tx == NULL)
		return;

	audit_require(audit, pad,
		!last->is_refused || !same_id(&tx->id, &last->tx.id),
		"uses the id of a refused transaction again");
	audit_require(audit, pad, tx->valid_until == audit->clock + VALID_MS,
		"gives a transaction a wrong time limit");

	*last = (struct audit_tx){*tx, .is_open = true,
		.refusals = last->refusals, .signed_at = audit->now,
		.again_at = audit->now + REPEAT_MS};
}
