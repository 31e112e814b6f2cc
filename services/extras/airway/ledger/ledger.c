/* airway/ledger/ledger.c -- let requests wait for the newest block, or for a
 * transaction.
 *
 * The service executes every final block itself, after it has verified the
 * signatures of a quorum. The outcome of a transaction counts only with such
 * signatures, too. So it needs no evaluator, and no single node can make it say
 * "reserved".
 *
 * Blocks are fetched every 2 s, or when a request needs them. A new reservation
 * does not: the ledger refuses whatever an old state would let pass, or its
 * receipt shows the difference.
 */
#include "ledger.h"

#include "base/check.h"
#include "client/convert.h"
#include "client/host.h"
#include "clock/clock.h"
#include "service/log.h"
#include "airway/request.h"
#include "airway/store/list.h"

enum {
	VALID_MS_MIN = 10000, /* the nodes' clocks may be ahead of this one */
	/* A company pays what a node charges to this service's key: for a
	 * question, for a signature, and for each transaction under it, with
	 * 1 us more for two bytes. */
	QUESTION_US = 300,
	SIGNATURE_US = 400,
	TRANSACTION_US = 30,
};

const struct state *ledger_state(const struct airway *airway)
{
	return airway->replay.state;
}

/* ---- waiting ---- */

static void start_wait(struct airway_request *request)
{
	request->height = UINT64_MAX;
	if (!request->http.waits)
		request->deadline =
			clock_monotonic() + request->airway->timeout_ms;
	http_wait(&request->http);
}

/* The cause may name the nodes' addresses, so only the log has all of it. */
void ledger_give_up(
	struct airway_request *request, enum perch_err err, const char *why)
{
	log_warn("ledger", "a call has failed: %s", why);
	airway_refuse(request, HTTP_SERVICE_UNAVAILABLE,
		request->has_sent
			? TEXT(request, "the outcome is unknown (%s); send the "
					"same request again, which is safe "
					"because it takes effect only once")
			: TEXT(request, "the ledger does not respond (%s); try "
					"again"),
		perch_err_name(err));
}

bool ledger_is_idle(const struct airway *airway)
{
	const struct airway_request *at = airway_first_waiting(airway);

	/* A queued request waits only for its company's turn. */
	while (at != NULL && at->http.ticket.is_queued)
		at = airway_next_waiting(at);
	return at == NULL;
}

/* ---- requests ---- */

static void charge_nodes(struct airway_request *request, uint64_t cost_us)
{
	http_charge(&request->http, cost_us);
	airway_rates_charge_nodes(
		&request->airway->rates, cost_us, clock_monotonic_us());
}

bool ledger_is_fresh(struct airway_request *request)
{
	if (request->is_fresh)
		return true;

	request->had_height = state_height(ledger_state(request->airway));
	charge_nodes(request, QUESTION_US);
	enum perch_err err = perch_ask_head(request->airway->monitor.client,
		true, &request->ledger_request);
	if (err == PERCH_OK)
		start_wait(request);
	else
		ledger_give_up(request, err, perch_err_text(err));
	return false;
}

time_ms ledger_valid_until(const struct airway *airway)
{
	return clock_wall() + (airway->timeout_ms > VALID_MS_MIN
					      ? airway->timeout_ms
					      : VALID_MS_MIN);
}

/* Encode a transaction as libperch does. The result is valid until the next
 * call. Its hash is that of the transaction, whichever signature it gets. */
static struct view encode(const struct perch_tx *tx, const struct key *wallet)
{
	static uint8_t bytes[PERCH_TX_BYTES_MAX];
	struct tx body = {
		.id = write_id(&tx->id),
		.wallet = *wallet,
		.valid_until = (uint64_t)tx->valid_until,
		.mode = TX_MODE_ALL,
		.ops_count = tx->op_count,
	};

	CHECK(tx->mode == PERCH_ALL);
	for (size_t i = 0; i < tx->op_count; i++) {
		body.ops[i].kind = tx->ops[i].kind;
		body.ops[i].body = view_of(tx->ops[i].body, tx->ops[i].size);
	}
	return view_of(bytes, tx_encode(bytes, sizeof(bytes), &body));
}

/* One client sends for all companies. It joins those transactions of a company
 * that are under way together. */
void ledger_submit(struct airway_request *request, const struct keypair *signer,
	struct perch_tx *tx)
{
	struct perch *client = request->airway->monitor.client;

	tx->valid_until = ledger_valid_until(request->airway);
	struct view body = encode(tx, &signer->key);
	enum perch_err err = perch_submit_as(
		client, signer, tx, PERCH_FINAL, &request->ledger_request);

	charge_nodes(request,
		TRANSACTION_US + body.size / 2 +
			(perch_was_batched(client) ? 0 : SIGNATURE_US));
	if (err != PERCH_OK) {
		ledger_give_up(request, err, perch_err_text(err));
		return;
	}

	request->has_tx = request->has_sent = true;
	request->http.ticket.has_no_timeout = true;
	request->is_granted = false;
	request->refusal.code = 0;
	request->wallet = signer->key;
	request->tx_id = write_id(&tx->id);
	request->tx_hash = hash_bytes(body);
	start_wait(request);
}
