/* calls/transaction.c -- sends a transaction until its outcome is proved
 * (schemas/protocol.md, section 6).
 *
 * A caller that gets PERCH_REFUSED may book again. So that error needs a
 * certified receipt, or the certainty that no block has the transaction and
 * that none will get it. In all other cases the outcome is unknown.
 */
#include "calls/transaction.h"

#include <perch/reading.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/booking.h"
#include "calls/evaluators.h"
#include "calls/tx_error.h"
#include "calls/tx_file.h"
#include "client/convert.h"
#include "client/host.h"
#include "clock/clock.h"
#include "contract/contract.h"
#include "ledger/block.h"

struct sending {
	struct perch_tx *tx;
	struct signed_tx signed_tx;
	struct tx_options options;
	struct perch_receipt *receipt;
	bool has_status;       /* `receipt` has an answer of the nodes */
	bool may_have_arrived; /* a node may have accepted it at some time */
	bool was_rejected;     /* for its key, in an earlier try */
};

void receipt_keep(struct perch_receipt *out, const struct perch_tx_status *in)
{
	struct perch_tx_status *status = &out->status;
	size_t tail = offsetof(struct perch_tx_status, chain);
	struct receipt receipt;

	memcpy(status, in, offsetof(struct perch_tx_status, ops));
	memcpy(&status->chain, &in->chain, sizeof(*in) - tail);
	if (!in->has_receipt)
		return;
	memcpy(out->bytes, in->receipt.data, in->receipt.size);
	status->receipt.data = out->bytes;

	enum err err =
		receipt_decode(&receipt, view_of(out->bytes, in->receipt.size));
	CHECK(err == ERR_OK && convert_receipt(status, &receipt) == ERR_OK);
}

size_t tx_find_refused(const struct perch_tx_status *tx_status)
{
	for (size_t i = 0; i < tx_status->op_count && tx_status->code == 0;
		i++) {
		unsigned code = tx_status->ops[i].code;

		if (code != REFUSAL_GRANTED && code != REFUSAL_ROLLED_BACK)
			return i;
	}
	return tx_status->op_count;
}

/* True if the nodes have searched each block that can have the transaction. */
static bool is_missing(
	const struct perch_tx *tx, const struct perch_tx_status *status)
{
	return status->status == PERCH_UNKNOWN && status->since > 0 &&
	       status->since < tx->valid_until - TX_VALID_MS_MAX;
}

/* A node keeps a transaction on disk only until a block has it. */
bool tx_is_in_no_block(
	const struct perch_tx *tx, const struct perch_tx_status *status)
{
	return status->status == PERCH_RECEIVED || is_missing(tx, status);
}

static enum tx_fate fail_undecided(
	struct perch_call *call, const struct sending *self)
{
	const struct perch_tx_status *status = &self->receipt->status;

	call_fail(call, PERCH_NO_ANSWER, "timeout", "%s",
		status->status != PERCH_UNKNOWN
			? "the transaction is not final yet"
		: is_missing(self->tx, status)
			? "no block has the transaction, and only a later "
			  "block can confirm that it has expired"
			: "the nodes lack old blocks that may have the "
			  "transaction");
	return TX_UNKNOWN;
}

static enum tx_fate on_status(struct perch_call *call, struct sending *self,
	const struct perch_tx_status *status)
{
	receipt_keep(self->receipt, status);
	self->has_status = true;

	if (status->status == PERCH_FINAL && status->proved) {
		call_note_height(call, status->height);
		return TX_REACHED;
	}
	if (tx_is_in_no_block(self->tx, status) &&
		status->as_of_time >= self->tx->valid_until) {
		call_fail(call, PERCH_REFUSED, "expired", "%s",
			perch_err_text(PERCH_ERR_EXPIRED));
		return TX_REFUSED;
	}

	self->may_have_arrived = true;
	if (self->options.wait < PERCH_FINAL &&
		status->status >= self->options.wait)
		return TX_REACHED;
	return fail_undecided(call, self);
}

/* The nodes refuse the transaction now, but one may have accepted it earlier.
 */
static enum tx_fate look_up(
	struct perch_call *call, struct sending *self, enum perch_err refusal)
{
	struct perch_error refused = call->error;
	struct perch_event event;
	uint64_t height, request;

	if (!perch_read_height(call, &height) ||
		!call_await(call,
			perch_ask_tx(call->client, &self->signed_tx.wallet,
				&self->tx->id, &request),
			&request, &event))
		return TX_UNKNOWN;

	const struct perch_tx_status *status = event.tx_status;
	bool is_other = false;
	if (status->status == PERCH_FINAL && status->proved) {
		struct hash hash = receipt_read_tx(
			view_of(status->receipt.data, status->receipt.size));

		is_other = !hash_equal(&hash, &self->signed_tx.hash);
	}

	bool is_lasting = err_again((enum err)refusal) == AGAIN_NEVER;
	if (is_other || (is_lasting && is_missing(self->tx, status) &&
				status->as_of >= height)) {
		call->error = refused;
		return TX_REFUSED;
	}
	return on_status(call, self, status);
}

static bool sign(struct perch_call *call, struct sending *self)
{
	struct signed_tx *signed_tx = &self->signed_tx;
	struct tx_view view;

	if (signed_tx->size == 0 &&
		perch_sign(call->client, self->tx, signed_tx->bytes,
			&signed_tx->size) != PERCH_OK)
		return false;
	CHECK(tx_open(&view, view_of(signed_tx->bytes, signed_tx->size)) ==
		ERR_OK);
	signed_tx->hash = view.hash;
	convert_key(&signed_tx->wallet, &view.body.wallet);
	return true;
}

static enum tx_fate on_refusal(
	struct perch_call *call, struct sending *self, enum perch_err err)
{
	uint64_t height;

	if (self->may_have_arrived)
		return sign(call, self) ? look_up(call, self, err) : TX_UNKNOWN;
	if (err != PERCH_ERR_ROLE || self->was_rejected)
		return TX_REFUSED;

	/* A node that is behind may lack the signer's key. */
	struct perch_error refused = call->error;
	self->was_rejected = true;
	if (perch_read_height(call, &height))
		return TX_UNKNOWN;
	call->error = refused;
	return TX_REFUSED;
}

static enum tx_fate send_once(struct perch_call *call, struct sending *self)
{
	const struct signed_tx *signed_tx = &self->signed_tx;
	struct perch_event event;
	uint64_t request;

	/* A new transaction can share its signature with others. It has the
	 * same hash and effect as with a signature of its own. */
	enum perch_err err =
		signed_tx->is_new ? perch_submit(call->client, self->tx,
					    self->options.wait, &request)
				  : perch_submit_signed(call->client,
					    signed_tx->bytes, signed_tx->size,
					    self->options.wait, &request);

	/* Copies of bookings would only add to the load of slow nodes. */
	if (perch_is_urgent(self->tx)
			? call_await_quickest(call, err, &request, &event)
			: call_await(call, err, &request, &event))
		return on_status(call, self, event.tx_status);

	if (event.failure != NULL && event.tx_status->refused)
		return on_refusal(call, self, event.err);
	if (err == PERCH_OK && event.err != PERCH_ERR_UNREACHABLE)
		self->may_have_arrived = true;

	/* The status of an earlier try is more useful than a bare timeout. */
	if (self->has_status && event.err == PERCH_ERR_TIMEOUT &&
		strcmp(call->error.code, "timeout") == 0)
		return fail_undecided(call, self);

	bool is_hopeless = call->error.kind == PERCH_REFUSED ||
			   call->error.kind == PERCH_INVALID;
	return is_hopeless && !self->may_have_arrived ? TX_NOT_SENT
						      : TX_UNKNOWN;
}

static enum tx_fate send_until_deadline(
	struct perch_call *call, struct sending *self)
{
	enum tx_fate outcome;

	self->may_have_arrived =
		!self->signed_tx.is_new || self->options.was_sent;
	do
		outcome = send_once(call, self);
	while (outcome == TX_UNKNOWN && call_may_retry(call));
	return outcome;
}

static bool settle(struct perch_call *call, struct sending *self)
{
	CALL_SCOPE(call);

	if (!call_may_go_on(call))
		return false;

	enum tx_fate outcome = send_until_deadline(call, self);
	if (outcome != TX_UNKNOWN)
		return outcome == TX_REACHED &&
		       tx_check_receipt(call, self->tx, &self->receipt->status);

	if (call->transaction != NULL && sign(call, self)) {
		call->transaction_size = self->signed_tx.size;
		memcpy(call->transaction, self->signed_tx.bytes,
			call->transaction_size);
	}
	return tx_fail_unknown(
		call, self->tx, self->signed_tx.source, self->may_have_arrived);
}

/* The bytes stay uninitialised, because most calls never touch them. */
static void begin(struct sending *self, struct perch_tx *tx,
	struct perch_receipt *receipt, const char *source, bool is_new)
{
	self->tx = tx;
	self->receipt = receipt;
	self->options = (struct tx_options){.wait = PERCH_FINAL};
	self->has_status = self->was_rejected = false;
	self->signed_tx.source = source;
	self->signed_tx.is_new = is_new;
	self->signed_tx.size = 0;
}

bool perch_transact(
	struct perch_call *call, struct perch_tx *tx, struct perch_receipt *out)
{
	struct perch_receipt *own = out == NULL ? receipt_new() : NULL;
	struct sending self;

	/* The file is written outside the turn, so other calls go on. */
	begin(&self, tx, out != NULL ? out : own, "the transaction", true);
	bool is_granted = (call->file == NULL ||
				  tx_file_store(call, &self.signed_tx, tx)) &&
			  settle(call, &self);
	free(own);
	return is_granted;
}

bool perch_resume(struct perch_call *call, struct perch_bytes bytes,
	struct perch_tx *tx, struct perch_receipt *out)
{
	struct sending self;
	struct signed_tx *signed_tx = &self.signed_tx;

	begin(&self, tx, out, "the argument", false);
	if (bytes.size == 0 && call->file != NULL)
		return tx_file_read(call, signed_tx, tx) && settle(call, &self);

	if (bytes.size > 0 && bytes.size <= sizeof(signed_tx->bytes)) {
		memcpy(signed_tx->bytes, bytes.data, bytes.size);
		signed_tx->size = bytes.size;
	}
	return signed_tx_open(call, signed_tx, tx) && settle(call, &self);
}

/* ---- for a program that reports the status ---- */

/* Ask for the status after the time limit. If that does not decide the outcome,
 * the error stays, because it names the cause of the delay. */
static enum tx_fate ask_again(struct perch_call *call, struct sending *self)
{
	struct perch_error cause = call->error;
	time_ms until = clock_monotonic() + self->options.decision_ms;
	enum tx_fate outcome = TX_UNKNOWN;
	struct perch_event event;
	uint64_t request;

	do {
		call->deadline = clock_monotonic() + self->options.grace_ms;
		if (!call_await(call,
			    perch_ask_tx(call->client, NULL, &self->tx->id,
				    &request),
			    &request, &event))
			break;
		outcome = on_status(call, self, event.tx_status);
	} while (outcome == TX_UNKNOWN &&
		 perch_now() >= self->tx->valid_until &&
		 clock_monotonic() < until && call_pause(call, CALL_PAUSE_MS));

	if (outcome == TX_UNKNOWN)
		call->error = cause;
	return outcome;
}

enum tx_fate tx_send(struct perch_call *call, struct perch_tx *tx,
	struct tx_options options, struct perch_receipt *out)
{
	CALL_SCOPE(call);
	struct sending self;

	begin(&self, tx, out, "the transaction", true);
	self.options = options;
	out->status = (struct perch_tx_status){.id = tx->id};

	enum tx_fate outcome = send_until_deadline(call, &self);
	if (outcome != TX_UNKNOWN)
		return outcome;
	if (!self.may_have_arrived)
		return TX_NOT_SENT;
	return options.grace_ms > 0 && call_may_go_on(call)
		       ? ask_again(call, &self)
		       : TX_UNKNOWN;
}

/* ---- dry runs ---- */

static bool simulate(struct asking *asking, void *context)
{
	struct sending *self = context;
	struct perch_event event;
	uint64_t request;

	if (!asking_await(asking,
		    perch_simulate(asking->call->client, self->tx, &request),
		    &request, &event) ||
		!asking_is_current(asking, event.tx_status->as_of))
		return false;
	if (event.tx_status->code == 0 &&
		event.tx_status->op_count != self->tx->op_count)
		return asking_reject(
			asking, "the receipt of another transaction");
	receipt_keep(self->receipt, event.tx_status);
	return true;
}

bool tx_simulate(struct perch_call *call, uint64_t least, struct perch_tx *tx,
	struct perch_receipt *out)
{
	CALL_SCOPE(call);
	struct sending self;

	begin(&self, tx, out, "the transaction", true);
	return evaluators_ask(call, least, simulate, &self);
}

bool perch_try(
	struct perch_call *call, struct perch_tx *tx, struct perch_receipt *out)
{
	CALL_SCOPE(call);
	return tx_simulate(call, call_memory(call)->final_height, tx, out) &&
	       tx_check_receipt(call, tx, &out->status);
}
