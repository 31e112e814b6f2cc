/* wallet/steps.c -- see steps.h. */
#include "steps.h"

#include <stdio.h>

#include "calls/transaction.h"
#include "calls/tx_error.h"
#include "values.h"

/* A transaction with its result, which outlasts the later ones. */
static struct sent_tx {
	struct perch_tx tx;
	enum perch_status wait;
	struct result result;
	struct perch_receipt receipt;
	char reason[PERCH_NAME_MAX + 1], text[PERCH_ERROR_TEXT_SIZE];
} sent_txs[EXCHANGE_SENDS_MAX];

static void keep_result(struct sent_tx *sent, struct result result)
{
	snprintf(sent->reason, sizeof(sent->reason), "%s", result.reason);
	result.reason = sent->reason;
	if (result.text != NULL) {
		snprintf(sent->text, sizeof(sent->text), "%s", result.text);
		result.text = sent->text;
	}
	if (result.tx_status != NULL) {
		receipt_keep(&sent->receipt, result.tx_status);
		result.tx_status = &sent->receipt.status;
	}
	sent->result = result;
}

static void set_error(struct perch_call *call, const struct sent_tx *sent)
{
	const struct result *result = &sent->result;
	const struct perch_tx_status *status = result->tx_status;
	size_t index = status != NULL ? tx_find_refused(status) : 0;

	if (status != NULL && index < status->op_count &&
		index < sent->tx.op_count)
		tx_fail_operation(call, (int)index, sent->tx.ops[index].kind,
			view_of(sent->tx.ops[index].body,
				sent->tx.ops[index].size),
			&status->ops[index]);
	else
		call_fail(call,
			result->exit_code == EXIT_REFUSED
				? PERCH_REFUSED
				: PERCH_OUTCOME_UNKNOWN,
			result->reason, "%s", sent->text);
}

static const struct perch_tx_status *send_step(
	struct exchange *exchange, struct perch_tx *tx, bool needs_receipt)
{
	struct sent_tx *sent = &sent_txs[exchange->sent];
	struct wallet *wallet = exchange->context;
	enum perch_status wait = wallet->wait;

	sent->tx = *tx;
	sent->wait =
		needs_receipt && wait < PERCH_ORDERED ? PERCH_ORDERED : wait;
	wallet->wait = sent->wait;
	keep_result(sent, wallet_send(wallet, &sent->tx));
	wallet->wait = wait;

	const struct perch_tx_status *status = sent->result.tx_status;
	if (sent->result.exit_code == EXIT_GRANTED && status != NULL &&
		status->op_count == tx->op_count)
		return status;
	set_error(exchange->call, sent);
	return NULL;
}

struct exchange *step_begin(struct wallet *wallet)
{
	static struct exchange exchange;

	exchange = (struct exchange){wallet_call(wallet), send_step, wallet,
		.skips_evaluator = wallet_evaluator_is_silent};
	return &exchange;
}

struct result *step_result(const struct exchange *exchange)
{
	return exchange->decisive > 0 ? &sent_txs[exchange->decisive - 1].result
				      : NULL;
}

int step_finish(const struct exchange *exchange)
{
	struct wallet *wallet = exchange->context;

	if (exchange->decisive == 0) {
		int code = wallet_check_signal(wallet);

		return wallet_close(wallet,
			code != EXIT_GRANTED ? code
					     : wallet_print_call_error(wallet));
	}

	struct sent_tx *sent = &sent_txs[exchange->decisive - 1];
	wallet->wait = sent->wait;
	return wallet_finish(wallet, &sent->tx, &sent->result);
}

void step_check_place(const struct wallet *wallet, const struct perch_place *to)
{
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_go_around(
		    &tx, &(struct perch_go_around){&tx.id, 0, to->port, to->pad,
				 to->start, to->end}) != PERCH_OK) {
		wallet_check_values(wallet);
		wallet_refuse(wallet, "--port --pad",
			"give both a port and a pad, or neither");
	}
}

void step_read_version(const struct wallet *wallet, struct sighting *seen)
{
	if (!options_was_given(&wallet->options, "seen-version"))
		return;

	/* --now adds 1 to the version. */
	seen->source = SIGHTING_STATED;
	seen->reservation.version = (unsigned)options_number(
		&wallet->options, "seen-version", 0, VERSION_UNSEEN - 2);
}
