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
	AGAIN_MS = 100,
	DECIDE_MS = 10000, /* nodes that come back make a block in this time */
	STAY_MS = 60 * 60 * 1000,
	NODE_VALID_MS = 5 * 60 * 1000, /* longest validity that nodes accept */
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

static struct result unknown_result(const struct wallet *wallet,
	const struct perch_tx *tx, enum perch_err err, const char *word,
	const char *text)
{
	struct result result = {
		.id = tx->id,
		.status = PERCH_UNKNOWN,
		.exit_code = EXIT_UNKNOWN,
		.reason = word,
		.text = text != NULL ? text : wallet_err_text(wallet, err),
		.valid_until = tx->valid_until,
	};

	return result;
}

/* True if no final block up to tx_status->as_of_time has the transaction. A
 * node that still has it on disk knows that, too. */
static bool is_in_no_block(
	const struct perch_tx *tx, const struct perch_tx_status *tx_status)
{
	return tx_status->status == PERCH_RECEIVED ||
	       (tx_status->status == PERCH_UNKNOWN && tx_status->since > 0 &&
		       (tx_status->since == 1 ||
			       tx_status->since + NODE_VALID_MS <
				       tx->valid_until));
}

/* True if the transaction has no effect, now and later: the ledger's time has
 * reached the end of its validity, and no block has it. */
static bool has_expired(
	const struct perch_tx *tx, const struct perch_tx_status *tx_status)
{
	return is_in_no_block(tx, tx_status) &&
	       tx_status->as_of_time >= tx->valid_until;
}

/* Query the transaction's status once more after a failure. If its validity has
 * ended, the next block decides: wait a moment for that. Return false if no
 * node has answered. */
static bool query_again(struct wallet *wallet, const struct perch_tx *tx,
	struct perch_event *event)
{
	int64_t until = perch_now() + (wallet->is_urgent ? 0 : DECIDE_MS);
	uint64_t request;
	bool answered;

	perch_set_timeout(wallet->client, QUERY_AGAIN_MS);
	for (;;) {
		answered = perch_ask_tx(wallet->client, NULL, &tx->id,
				   &request) == PERCH_OK &&
			   wallet_wait(wallet, request, event) &&
			   event->failure == NULL;
		if (!answered || event->tx_status->status >= wallet->wait ||
			has_expired(tx, event->tx_status) ||
			perch_now() < tx->valid_until || perch_now() >= until)
			break;
		wallet_next(wallet, event, AGAIN_MS);
	}
	perch_set_timeout(wallet->client, wallet->timeout_ms);
	return answered;
}

/* Return the result that a node has answered. Until the transaction is final,
 * say how long a block can take it. */
static struct result answered_result(const struct wallet *wallet,
	const struct perch_tx *tx, const struct perch_tx_status *tx_status)
{
	struct result result = refused_result_of(wallet, tx, tx_status);

	if (tx_status->status == PERCH_FINAL)
		return result;
	if (!has_expired(tx, tx_status)) {
		result.valid_until = tx->valid_until;
		if (tx_status->status == PERCH_UNKNOWN &&
			is_in_no_block(tx, tx_status))
			result.text = wallet_localize(
				wallet, "no block has the transaction yet");
		return result;
	}
	result.exit_code = EXIT_REFUSED;
	result.reason = perch_err_name(PERCH_ERR_EXPIRED);
	result.text = wallet_localize(wallet,
		"the transaction expired before a block had it, and "
		"has no effect; run the command again");
	return result;
}

static struct result result_of(struct wallet *wallet, const struct perch_tx *tx,
	struct perch_event *event)
{
	static struct perch_failure failure;
	enum perch_err err = event->err;
	struct result result;

	if (event->failure == NULL)
		return answered_result(wallet, tx, event->tx_status);

	failure = *event->failure;
	result = unknown_result(wallet, tx, err, failure.code,
		wallet_failure_text(wallet, err, &failure));
	if (event->tx_status->refused) {
		result.exit_code = EXIT_REFUSED;
		result.valid_until = 0;
		return result;
	}

	/* If no node was reachable, none has the transaction. */
	result.not_sent = err == PERCH_ERR_UNREACHABLE;
	if (result.not_sent)
		result.valid_until = 0;
	if (result.not_sent || !query_again(wallet, tx, event) ||
		(event->tx_status->status == PERCH_UNKNOWN &&
			!has_expired(tx, event->tx_status)))
		return result;

	result = answered_result(wallet, tx, event->tx_status);
	if (result.exit_code == EXIT_REFUSED || result.status >= wallet->wait)
		return result;

	result.reason = failure.code;
	if (result.tx_status == NULL) {
		result.text = wallet_localize(wallet,
			"a node has the transaction on disk, but it is "
			"in no block yet");
	} else {
		result.tx_status = NULL; /* the block can still be reverted */
		result.exit_code = EXIT_UNKNOWN;
		result.text = wallet_localize(wallet,
			"the transaction is in a block that is "
			"not final, and may be reverted");
	}

	/* After a reset, waiting does not help: keep the text with the fix. */
	if (wallet_failure_cause(err, &failure) == PERCH_ERR_RESET)
		result.text = wallet_failure_text(wallet, err, &failure);
	return result;
}

static void accept_any(const struct wallet *wallet, struct result *result)
{
	for (size_t i = 0; i < result->tx_status->op_count; i++) {
		if (result->tx_status->ops[i].code != 0)
			continue;
		result->exit_code = EXIT_GRANTED;
		result->reason = perch_refusal_name(0);
		result->text = perch_refusal_text(0, wallet_language(wallet));
	}
}

/* Print each change of an ordered transaction until it is final: its block can
 * still be reverted. To get the final answer, send the transaction again and
 * wait for `final`; the ledger executes it only once. `printed_request`: the
 * first request, whose answer was printed. */
static int wait_until_final(struct wallet *wallet, struct perch_tx *tx,
	uint64_t printed_request, int code)
{
	struct perch_event event;
	struct result result;
	uint64_t request;

	perch_set_timeout(wallet->client, STAY_MS);
	if (perch_submit(wallet->client, tx, PERCH_FINAL, &request) != PERCH_OK)
		return code;
	for (;;) {
		wallet_next(wallet, &event, -1);
		if (event.type == PERCH_EVENT_WAKE)
			return EXIT_UNKNOWN;
		if (event.type == PERCH_EVENT_REVERTED)
			wallet_print_reverted(wallet, event.tx_status);
		if (event.type != PERCH_EVENT_TX_STATUS ||
			(event.request == printed_request &&
				event.tx_status->status == PERCH_FINAL))
			continue;
		result = result_of(wallet, tx, &event);
		if (wallet->command->one_is_enough && result.tx_status != NULL)
			accept_any(wallet, &result);
		code = wallet_print_result(wallet, &result);
		fflush(stdout);
		if (event.request == request)
			return code;
	}
}

struct result wallet_simulate(struct wallet *wallet, struct perch_tx *tx)
{
	wallet_await_evaluator(wallet);
	return wallet_simulate_now(wallet, tx);
}

struct result wallet_simulate_now(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_event event = {.err = PERCH_ERR_TIMEOUT};
	uint64_t request;

	enum perch_err err = perch_simulate(wallet->client, tx, &request);
	if (err == PERCH_OK && wallet_wait(wallet, request, &event) &&
		event.type == PERCH_EVENT_SIMULATE)
		return protocol_explain(
			wallet, refused_result_of(wallet, tx, event.tx_status));
	err = err != PERCH_OK ? err : event.err;
	struct result result =
		unknown_result(wallet, tx, err, perch_err_name(err), NULL);
	result.not_sent = true;
	result.valid_until = 0;
	return result;
}

int wallet_check_signal(const struct wallet *wallet)
{
	struct pollfd signals = {wallet->signals, POLLIN};

	if (poll(&signals, 1, 0) <= 0)
		return EXIT_GRANTED;
	return wallet_print_error(wallet, EXIT_UNKNOWN, "interrupted",
		wallet_localize(wallet, "interrupted; nothing was sent"));
}

struct result wallet_send(
	struct wallet *wallet, struct perch_tx *tx, uint64_t *request)
{
	struct perch_event event;
	struct result result;
	enum perch_err err;

	*request = 0;
	if (wallet->is_dry_run)
		return wallet_simulate(wallet, tx);

	wallet_extend_validity(wallet, tx);
	perch_set_timeout(wallet->client, wallet->tx_timeout_ms);
	err = perch_submit(wallet->client, tx, wallet->wait, request);
	perch_set_timeout(wallet->client, wallet->timeout_ms);
	if (err != PERCH_OK) {
		result = unknown_result(
			wallet, tx, err, perch_err_name(err), NULL);
		result.not_sent = true;
		result.valid_until = 0;
		return result;
	}

	if (wallet_wait(wallet, *request, &event))
		return protocol_explain(wallet, result_of(wallet, tx, &event));
	return unknown_result(wallet, tx, PERCH_ERR_TIMEOUT, "interrupted",
		wallet_localize(wallet,
			"interrupted; the transaction may have been sent"));
}

int wallet_finish(struct wallet *wallet, struct perch_tx *tx, uint64_t request,
	struct result *result)
{
	int code;

	if (wallet->command->one_is_enough && result->tx_status != NULL)
		accept_any(wallet, result);
	refused_add_state(wallet, tx, result);
	code = wallet_print_result(wallet, result);
	fflush(stdout);
	if (wallet->stays && result->tx_status != NULL &&
		result->status == PERCH_ORDERED)
		return wallet_close(
			wallet, wait_until_final(wallet, tx, request, code));
	/* Reaching the status that --wait names is a success, even if there is
	 * no receipt yet. */
	if (result->tx_status == NULL && result->status >= wallet->wait)
		code = EXIT_GRANTED;
	return wallet_close(wallet, code);
}

int wallet_submit(struct wallet *wallet, struct perch_tx *tx)
{
	uint64_t request;
	struct result result = wallet_send(wallet, tx, &request);

	return wallet_finish(wallet, tx, request, &result);
}
