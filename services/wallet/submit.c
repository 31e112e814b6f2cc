/* wallet/submit.c -- sign and send one transaction, and report its outcome.
 *
 * If the outcome is unknown, the output has the transaction's id, which is all
 * that `perch-wallet status` needs. Sending a transaction again is safe: the
 * ledger executes each id only once.
 */
#include "wallet.h"

#include <poll.h>
#include <string.h>

#include "wallet/protocol.h"
#include "wallet/refused.h"

enum {
	QUERY_AGAIN_MS = 3000,
	DECIDE_MS = 10000, /* nodes that come back make a block in this time */
	STAY_MS = 60 * 60 * 1000,
};

/* If --timeout is longer than a transaction's default validity (60 s), keep the
 * transaction valid for as long: a cut link may delay it, or its block may be
 * reverted. */
void wallet_extend_validity(const struct wallet *wallet, struct perch_tx *tx)
{
	int64_t valid = wallet->tx_timeout_ms;

	if (tx->valid_until != 0 || valid <= PERCH_VALID_MS)
		return;
	if (valid > WALLET_VALID_MS_MAX)
		valid = WALLET_VALID_MS_MAX;
	tx->valid_until = perch_now() + valid;
}

/* Return the result of a transaction that has failed with the last error. */
static struct result failed_result(
	const struct wallet *wallet, const struct perch_tx *tx, int exit_code)
{
	/* Later calls must not change the texts. */
	static struct perch_error error;

	error = wallet->call.error;
	return (struct result){
		.id = tx->id,
		.status = PERCH_UNKNOWN,
		.exit_code = exit_code,
		.reason = error.code,
		.text = wallet_error_text(wallet, &error),
	};
}

static struct result unsent_result(
	const struct wallet *wallet, const struct perch_tx *tx)
{
	struct result result = failed_result(wallet, tx, EXIT_UNKNOWN);

	result.not_sent = true;
	return result;
}

static struct result rejected_result(
	const struct wallet *wallet, const struct perch_tx *tx)
{
	struct result result = failed_result(wallet, tx, EXIT_REFUSED);

	if (wallet->call.error.err == PERCH_OK) {
		result.status = wallet->receipt.status.status;
		result.text = wallet_localize(wallet,
			"the transaction expired before it was included in a "
			"block, and has no effect; run the command again");
	}
	return result;
}

/* Until the transaction is final, say how long a block can take it. */
static struct result answered_result(const struct wallet *wallet,
	const struct perch_tx *tx, const struct perch_tx_status *tx_status)
{
	struct result result = refused_result_of(wallet, tx, tx_status);

	if (tx_status->status != PERCH_FINAL)
		result.valid_until = tx->valid_until;
	if (tx_status->status == PERCH_UNKNOWN &&
		tx_is_in_no_block(tx, tx_status))
		result.text = wallet_localize(
			wallet, "the transaction is not in a block yet");
	return result;
}

static struct result unknown_result(
	const struct wallet *wallet, const struct perch_tx *tx)
{
	const struct perch_tx_status *last = &wallet->receipt.status;
	const struct perch_error *error = &wallet->call.error;
	struct result result = failed_result(wallet, tx, EXIT_UNKNOWN);

	result.status =
		last->status < PERCH_FINAL ? last->status : PERCH_UNKNOWN;
	result.valid_until = tx->valid_until;

	/* After a reset, waiting does not help: keep the text with the fix. */
	if (strcmp(error->code, perch_err_name(PERCH_ERR_RESET)) == 0)
		return result;

	if (error->kind == PERCH_INTERRUPTED)
		result.text = wallet_localize(wallet,
			"interrupted; the transaction may have been sent");
	else if (last->status == PERCH_RECEIVED)
		result.text = wallet_localize(wallet,
			"a node has the transaction on disk, but it is "
			"in no block yet");
	else if (last->status == PERCH_ORDERED)
		result.text = wallet_localize(wallet,
			"the transaction is in a block that is "
			"not final, and may be reverted");
	else if (last->status == PERCH_FINAL || error->err == PERCH_OK)
		return answered_result(wallet, tx, last);
	return result;
}

/* True if a final block has refused the whole transaction. */
static bool has_no_effect(
	const struct perch_tx *tx, const struct perch_tx_status *status)
{
	size_t refused = 0;

	for (size_t i = 0; i < status->op_count; i++)
		refused += status->ops[i].code != 0;
	return status->status == PERCH_FINAL && refused > 0 &&
	       (tx->mode == PERCH_ALL || refused == tx->op_count);
}

static struct result send_with(struct wallet *wallet, struct perch_tx *tx,
	struct tx_options options, int64_t limit_ms)
{
	options.grace_ms = QUERY_AGAIN_MS;
	options.decision_ms = wallet->is_urgent ? 0 : DECIDE_MS;

	enum tx_fate fate = tx_send(wallet_call_within(wallet, limit_ms), tx,
		options, &wallet->receipt);
	if (fate != TX_REACHED || !has_no_effect(tx, &wallet->receipt.status))
		wallet->repeat = NULL;

	switch (fate) {
	case TX_REACHED:
		return protocol_explain(wallet,
			answered_result(wallet, tx, &wallet->receipt.status));
	case TX_REFUSED:
		return rejected_result(wallet, tx);
	case TX_NOT_SENT:
		return unsent_result(wallet, tx);
	case TX_UNKNOWN:
		break;
	}
	return unknown_result(wallet, tx);
}

static void accept_any(const struct wallet *wallet, struct result *result)
{
	if (!wallet->command->one_is_enough || result->tx_status == NULL)
		return;
	for (size_t i = 0; i < result->tx_status->op_count; i++) {
		if (result->tx_status->ops[i].code != 0)
			continue;
		result->exit_code = EXIT_GRANTED;
		result->reason = perch_refusal_name(0);
		result->text = perch_refusal_text(0, wallet_language(wallet));
	}
}

struct ordered_tx {
	const struct wallet *wallet;
	const struct perch_tx *tx;
};

/* Like perch_next. Print that the transaction's block was reverted, or that
 * another block has the transaction. */
static bool print_changes(
	void *context, struct perch_event *event, int64_t timeout_ms)
{
	const struct ordered_tx *self = context;

	if (!perch_next(self->wallet->client, event, timeout_ms))
		return false;
	if (event->type == PERCH_EVENT_REVERTED)
		wallet_print_reverted(self->wallet, event->tx_status);

	if (event->type == PERCH_EVENT_TX_STATUS && event->failure == NULL &&
		event->tx_status->status == PERCH_ORDERED) {
		struct result result = answered_result(
			self->wallet, self->tx, event->tx_status);

		accept_any(self->wallet, &result);
		wallet_print_result(self->wallet, &result);
		fflush(stdout);
	}
	return true;
}

/* Print each change of an ordered transaction until it is final. To get the
 * final answer, send the transaction again; the ledger executes it only once.
 */
static int wait_until_final(struct wallet *wallet, struct perch_tx *tx)
{
	wallet->next = print_changes;
	wallet->next_context = &(struct ordered_tx){wallet, tx};
	struct result result = send_with(wallet, tx,
		(struct tx_options){PERCH_FINAL, .was_sent = true}, STAY_MS);
	wallet->next = NULL;

	accept_any(wallet, &result);
	return wallet_print_result(wallet, &result);
}

struct result wallet_simulate(struct wallet *wallet, struct perch_tx *tx)
{
	wallet_await_evaluator(wallet);
	return wallet_simulate_now(wallet, tx);
}

struct result wallet_simulate_now(struct wallet *wallet, struct perch_tx *tx)
{
	if (!tx_simulate(wallet_call(wallet), 0, tx, &wallet->receipt))
		return unsent_result(wallet, tx);
	return protocol_explain(
		wallet, refused_result_of(wallet, tx, &wallet->receipt.status));
}

bool wallet_has_signal(const struct wallet *wallet)
{
	struct pollfd signals = {wallet->signals, POLLIN};

	return poll(&signals, 1, 0) > 0;
}

int wallet_check_signal(const struct wallet *wallet)
{
	if (!wallet_has_signal(wallet))
		return EXIT_GRANTED;
	return wallet_print_error(wallet, EXIT_UNKNOWN, "interrupted",
		wallet_localize(wallet, "interrupted; nothing was sent"));
}

struct result wallet_send(struct wallet *wallet, struct perch_tx *tx)
{
	if (wallet->is_dry_run)
		return wallet_simulate(wallet, tx);

	wallet_extend_validity(wallet, tx);
	return send_with(wallet, tx, (struct tx_options){wallet->wait},
		wallet->tx_timeout_ms);
}

struct result wallet_send_again(struct wallet *wallet, struct perch_tx *tx)
{
	return send_with(wallet, tx,
		(struct tx_options){wallet->wait, .was_sent = true},
		wallet->tx_timeout_ms);
}

int wallet_finish(
	struct wallet *wallet, struct perch_tx *tx, struct result *result)
{
	int code;

	accept_any(wallet, result);
	refused_add_state(wallet, tx, result);
	code = wallet_print_result(wallet, result);
	fflush(stdout);
	if (wallet->stays && result->tx_status != NULL &&
		result->status == PERCH_ORDERED)
		return wallet_close(wallet, wait_until_final(wallet, tx));
	/* Reaching the status that --wait names is a success, even if there is
	 * no receipt yet. */
	if (result->tx_status == NULL && result->status >= wallet->wait)
		code = EXIT_GRANTED;
	return wallet_close(wallet, code);
}

int wallet_submit(struct wallet *wallet, struct perch_tx *tx)
{
	struct result result = wallet_send(wallet, tx);

	return wallet_finish(wallet, tx, &result);
}
