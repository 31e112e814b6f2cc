/* web/api/transactions.c -- submit a signed transaction, and ask about one.
 *
 * perch-web has no key that can sign for anybody: a transaction is signed where
 * its key is.
 */
#include "transactions.h"

#include <string.h>

#include "ledger/block.h"
#include "web/request.h"

enum { FINAL_MS = 120000 }; /* a mined block needs minutes until it is final */

static void fail(struct http_request *request, enum perch_err err)
{
	unsigned status = err == PERCH_ERR_FULL ? HTTP_SERVICE_UNAVAILABLE
						: HTTP_BAD_REQUEST;
	web_refuse(request, status, perch_err_name(err), "%s",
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
static enum perch_err check(struct http_request *request)
{
	struct web *web = web_of(request);
	struct tx_view tx;
	enum err err = tx_open(&tx, request->body);

	if (err == ERR_OK)
		err = tx_verify(&tx, &web->monitor.genesis->network);
	if (err != ERR_OK)
		return (enum perch_err)err;

	web_request_of(request)->tx = tx.hash;
	if (is_new(web, &tx))
		request->ticket.client = web_client_of_signer(
			&web->rates, web->replay.state, &tx.body.wallet);
	return PERCH_OK;
}

/* Return a request that waits for the same step of the same transaction. */
static const struct web_request *find_twin(const struct web_request *own)
{
	for (struct http_request *at =
			http_server_waiting(web_of(&own->http)->server);
		at != NULL; at = at->next_waiting) {
		const struct web_request *other = web_request_of(at);

		if (other->step == own->step &&
			hash_equal(&other->tx, &own->tx))
			return other;
	}
	return NULL;
}

/* A node lets only one submission of a transaction wait, and sends the other
 * one away. So twins share one request. */
static void submit(struct http_request *request)
{
	struct perch *client = web_of(request)->monitor.client;
	struct web_request *own = web_request_of(request);
	const struct web_request *twin = find_twin(own);
	enum concurrency kind = web_client_is_wallet(&request->ticket.client)
					? CONCURRENCY_SUBMIT
					: CONCURRENCY_QUESTION;

	if (!web_acquire(request, twin != NULL ? CONCURRENCY_POLL : kind))
		return;
	if (twin != NULL) {
		own->ledger_request = twin->ledger_request;
		http_wait(request);
		return;
	}

	perch_set_timeout(client, FINAL_MS);
	enum perch_err err = perch_submit_signed(client, request->body.data,
		request->body.size, (enum perch_status)own->step,
		&own->ledger_request);
	perch_set_timeout(client, MONITOR_TIMEOUT_MS);

	if (err != PERCH_OK)
		fail(request, err);
	else
		http_wait(request);
}

static void serve_submit(struct http_request *request)
{
	static const char *const steps[] = {"", "received", "ordered", "final"};
	const char *wait = http_parameter(request, "wait");
	unsigned step = PERCH_FINAL;

	if (!web_has_bytes(request))
		return;

	while (wait != NULL && step > 0 && strcmp(wait, steps[step]) != 0)
		step--;
	if (step == 0) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"wait: expected received, ordered or final");
		return;
	}

	/* A request that has waited in the queue is checked already. */
	enum perch_err err =
		web_request_of(request)->step == 0 ? check(request) : PERCH_OK;
	if (err != PERCH_OK) {
		fail(request, err);
		return;
	}

	web_request_of(request)->step = step;
	submit(request);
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

static void serve_transaction(struct http_request *request)
{
	struct perch_key wallet;
	struct perch_id id;

	if (!read_name(request->rest, &wallet, &id)) {
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected /api/v1/transactions/WALLET/ID, with the "
			"wallet's key (64 hexadecimal digits) and the "
			"transaction's id (32)");
		return;
	}

	if (!web_acquire(request, CONCURRENCY_QUESTION))
		return;

	enum perch_err err = perch_ask_tx(web_of(request)->monitor.client,
		&wallet, &id, &web_request_of(request)->ledger_request);
	if (err != PERCH_OK)
		fail(request, err);
	else
		http_wait(request);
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

static void answer(
	struct http_request *request, const struct perch_event *event)
{
	if (event->failure != NULL) {
		web_refuse(request,
			event->tx_status->refused ? HTTP_UNPROCESSABLE_CONTENT
						  : HTTP_GATEWAY_TIMEOUT,
			event->failure->code, "%s", event->failure->text);
		return;
	}

	struct json *json = json_start();
	put_tx_status(json, event->tx_status);
	web_answer(request, json);
}

void transactions_take(struct web *web, const struct perch_event *event)
{
	struct http_request *request;

	if (event->type != PERCH_EVENT_TX_STATUS || event->request == 0)
		return;
	while ((request = web_waiting(web, event->request)) != NULL)
		answer(request, event);
}

/* A transaction has its own signature, so an emergency waits for no sign-in. */
const struct web_route routes_transactions[] = {
	{{"GET", "/api/v1/transactions/"}, serve_transaction},
	{{"POST", "/api/v1/transactions"}, serve_submit, .is_urgent = true,
		.is_public = true},
	{{0}},
};
