/* web/api/transactions.c -- submit a signed transaction, and ask about one.
 *
 * perch-web has no key that can sign for anybody: a transaction is signed where
 * its key is.
 */
#include "transactions.h"

#include <string.h>

#include "ledger/block.h"
#include "web/http.h"
#include "web/shares.h"

enum { FINAL_MS = 120000 }; /* a mined block needs minutes until it is final */

static void fail(struct exchange *exchange, enum perch_err err)
{
	unsigned status = err == PERCH_ERR_FULL ? MHD_HTTP_SERVICE_UNAVAILABLE
						: MHD_HTTP_BAD_REQUEST;
	http_refuse(exchange, status, perch_err_name(err), "%s",
		perch_err_text(err));
}

/* True for the first post of a transaction that an enrolled wallet has signed,
 * and that can still get into a block. Anybody can make a new key, or post what
 * a block shows: that must not use up the share of a wallet. */
static bool is_new(struct web *web, const struct tx_view *tx)
{
	const struct state *state = web->replay.state;
	struct record_executed_tx executed;
	uint64_t mark;

	if (!state_may_send(state, &tx->body.wallet) ||
		(time_ms)tx->body.valid_until <= state_time(state) ||
		state_executed_tx(
			state, &tx->body.wallet, &tx->body.id, &executed))
		return false;

	memcpy(&mark, &tx->hash, sizeof(mark));
	if (web->posted[mark % POSTED_MAX] == mark)
		return false;
	web->posted[mark % POSTED_MAX] = mark;
	return true;
}

/* Check the signature here, so that nodes receive no forged transactions. */
static enum perch_err check(struct exchange *exchange)
{
	struct web *web = exchange->web;
	struct tx_view tx;
	enum err err =
		tx_open(&tx, view_of(exchange->body, exchange->body_size));

	if (err == ERR_OK)
		err = tx_verify(&tx, &web->monitor.genesis->network);
	if (err != ERR_OK)
		return (enum perch_err)err;

	exchange->tx = tx.hash;
	if (is_new(web, &tx))
		exchange->payer =
			payer_of_wallet(&web->accounts, &tx.body.wallet);
	return PERCH_OK;
}

/* Return a request that waits for the same step of the same transaction. */
static const struct exchange *find_twin(const struct exchange *exchange)
{
	const struct exchange *other = exchange->web->waiting;

	while (other != NULL && (other->step != exchange->step ||
					!hash_equal(&other->tx, &exchange->tx)))
		other = other->next;
	return other;
}

/* A node lets only one submission of a transaction wait, and sends the other
 * one away. So twins share one request. */
static void submit(struct exchange *exchange)
{
	struct perch *client = exchange->web->monitor.client;
	const struct exchange *twin = find_twin(exchange);
	enum place_kind place =
		exchange->payer.is_wallet ? PLACE_SUBMIT : PLACE_QUESTION;

	if (!shares_take(exchange, twin != NULL ? PLACE_POLL : place))
		return;
	if (twin != NULL) {
		exchange->request = twin->request;
		http_wait(exchange);
		return;
	}

	perch_set_timeout(client, FINAL_MS);
	enum perch_err err =
		perch_submit_signed(client, exchange->body, exchange->body_size,
			(enum perch_status)exchange->step, &exchange->request);
	perch_set_timeout(client, MONITOR_TIMEOUT_MS);

	if (err != PERCH_OK)
		fail(exchange, err);
	else
		http_wait(exchange);
}

void serve_submit(struct exchange *exchange)
{
	static const char *const steps[] = {"", "received", "ordered", "final"};
	const char *wait = http_parameter(exchange, "wait");
	unsigned step = PERCH_FINAL;

	if (!http_has_bytes(exchange))
		return;

	while (wait != NULL && step > 0 && strcmp(wait, steps[step]) != 0)
		step--;
	if (step == 0) {
		http_refuse(exchange, MHD_HTTP_BAD_REQUEST, "parameter",
			"wait: expected received, ordered or final");
		return;
	}

	/* A request that has waited for a place is checked already. */
	enum perch_err err = exchange->step == 0 ? check(exchange) : PERCH_OK;
	if (err != PERCH_OK) {
		fail(exchange, err);
		return;
	}

	exchange->step = step;
	submit(exchange);
}

/* Read `WALLET/ID`, two hexadecimal numbers. */
static bool read_name(
	const char *text, struct perch_key *wallet, struct perch_id *id)
{
	char digits[2 * sizeof(*wallet) + 1] = "";
	const char *slash = strchr(text, '/');
	if (slash == NULL || slash - text != 2 * sizeof(*wallet))
		return false;
	memcpy(digits, text, 2 * sizeof(*wallet));
	return perch_unhex(wallet, sizeof(*wallet), digits) == PERCH_OK &&
	       perch_unhex(id, sizeof(*id), slash + 1) == PERCH_OK;
}

void serve_transaction(struct exchange *exchange)
{
	struct perch_key wallet;
	struct perch_id id;

	if (!read_name(exchange->rest, &wallet, &id)) {
		http_refuse(exchange, MHD_HTTP_BAD_REQUEST, "encoding",
			"expected /api/v1/transactions/WALLET/ID, with the "
			"wallet's key (64 hexadecimal digits) and the "
			"transaction's id (32)");
		return;
	}

	if (!shares_take(exchange, PLACE_QUESTION))
		return;

	enum perch_err err = perch_ask_tx(exchange->web->monitor.client,
		&wallet, &id, &exchange->request);
	if (err != PERCH_OK)
		fail(exchange, err);
	else
		http_wait(exchange);
}

static void put_tx_status(
	struct json *json, const struct perch_tx_status *tx_status)
{
	json_hex(json, "id", view_of(&tx_status->id, sizeof(tx_status->id)));
	json_hex(json, "wallet",
		view_of(&tx_status->wallet, sizeof(tx_status->wallet)));
	json_text(json, "status", perch_status_name(tx_status->status));

	if (tx_status->has_receipt) {
		json_text(json, "code", perch_refusal_name(tx_status->code));
		json_number(json, "height", (int64_t)tx_status->height);
		describe_hash(json, "block", &tx_status->block);
		json_bool(json, "proved", tx_status->proved);

		json_array(json, "ops");
		for (size_t i = 0; i < tx_status->op_count; i++) {
			const struct perch_outcome *outcome =
				&tx_status->ops[i];
			json_object(json, NULL);
			if (outcome->has_reservation &&
				!describe_contradicts(outcome))
				json_hex(json, "reservation",
					view_of(&outcome->reservation,
						sizeof(struct perch_id)));
			describe_outcome(json, outcome);
			json_end(json);
		}
		json_end(json);
	}

	json_number(json, "as_of", (int64_t)tx_status->as_of);
	json_number(json, "as_of_time", tx_status->as_of_time);
	if (tx_status->status == PERCH_UNKNOWN)
		json_number(json, "since", tx_status->since);
}

static void answer(struct exchange *exchange, const struct perch_event *event)
{
	if (event->failure != NULL) {
		http_refuse(exchange,
			event->tx_status->refused
				? MHD_HTTP_UNPROCESSABLE_CONTENT
				: MHD_HTTP_GATEWAY_TIMEOUT,
			event->failure->code, "%s", event->failure->text);
		return;
	}

	struct json *json = json_start();
	put_tx_status(json, event->tx_status);
	http_json(exchange, MHD_HTTP_OK, json);
}

void transactions_take(struct web *web, const struct perch_event *event)
{
	struct exchange *exchange;

	if (event->type != PERCH_EVENT_TX_STATUS || event->request == 0)
		return;
	while ((exchange = http_waiting(web, event->request)) != NULL)
		answer(exchange, event);
}
