/* calls/exchange.c -- what all steps of exchange.h use. */
#include "calls/exchange.h"

#include <stdlib.h>

#include "base/check.h"
#include "calls/booking.h"
#include "calls/reservation.h"

bool exchange_read(struct exchange *self, const struct perch_id *id,
	time_ms limit_ms, struct perch_reservation *out)
{
	struct reservation_query query = {id, PROVE_ALL};
	bool is_read = false;

	if (self->skips_evaluator)
		(void)ledger_time_read(self->call, &query.ledger_time);
	else
		is_read = reservation_ask_quickly(
			self->call, &query, limit_ms, out);

	self->ledger_time = query.ledger_time;
	return is_read;
}

bool exchange_look(struct exchange *self, struct sighting *seen)
{
	struct perch_reservation present;

	if (seen->source != SIGHTING_NONE)
		return true;
	if (!exchange_read(
		    self, &seen->reservation.id, EXCHANGE_READ_MS, &present))
		return self->call->error.kind != PERCH_INTERRUPTED;
	*seen = (struct sighting){SIGHTING_FRESH, present};
	return true;
}

struct perch_tx *exchange_new_tx(void)
{
	struct perch_tx *tx = malloc(sizeof(*tx));

	CHECK(tx != NULL);
	perch_tx_start(tx, PERCH_ALL);
	return tx;
}

static void keep_grant(struct exchange *self, const struct perch_tx *tx,
	const struct perch_tx_status *status)
{
	self->granted = status->ops[tx->op_count - 1];
	self->granted.details = (struct perch_bytes){0};
	self->is_final = status->status == PERCH_FINAL;
}

static bool send_written(
	struct exchange *self, struct perch_tx *tx, bool needs_receipt)
{
	const struct perch_tx_status *status = NULL;
	struct perch_receipt *receipt = NULL;

	/* A file holds one transaction, which would replace each later one. It
	 * is ignored, because a leftover setting must not block an abort. */
	const char *file = self->call->file;
	self->call->file = NULL;

	CHECK(self->sent < EXCHANGE_SENDS_MAX);
	if (self->send != NULL) {
		status = self->send(self, tx, needs_receipt);
	} else {
		receipt = receipt_new();
		if (perch_transact(self->call, tx, receipt))
			status = &receipt->status;
	}
	self->call->file = file;
	self->decisive = ++self->sent;

	bool is_granted = status != NULL;
	if (is_granted)
		keep_grant(self, tx, status);
	free(receipt);
	return is_granted;
}

bool exchange_send(struct exchange *self, struct perch_tx **tx,
	enum perch_err err, bool needs_receipt)
{
	self->decisive = 0;
	bool is_granted = err == PERCH_OK
				  ? send_written(self, *tx, needs_receipt)
				  : call_fail_with(self->call, err);

	free(*tx);
	*tx = NULL;
	return is_granted;
}

const struct perch_outcome *exchange_refusal(
	const struct exchange *self, unsigned code)
{
	const struct perch_error *error = &self->call->error;

	return error->kind == PERCH_REFUSED && error->operation == 0 &&
			       error->outcome.code == code
		       ? &error->outcome
		       : NULL;
}
