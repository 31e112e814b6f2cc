/* airway/ledger.c -- let calls wait for the newest block, or for a transaction.
 *
 * The service executes every final block itself, after it has verified the
 * signatures of a quorum. The outcome of a transaction counts only with such
 * signatures, too. So it needs no evaluator, and no single node can make it say
 * "reserved".
 *
 * Blocks are fetched every 2 s, or when a call needs them. A new reservation
 * does not: the ledger refuses whatever an old state would let pass, or its
 * receipt shows the difference.
 */
#include "ledger.h"

#include "base/check.h"
#include "client/convert.h"
#include "client/host.h"
#include "clock/clock.h"
#include "service/log.h"
#include "call.h"
#include "list.h"

enum {
	VALID_MS_MIN = 10000, /* the nodes' clocks may be ahead of this one */
	/* A request to the nodes costs its company this much, and a transaction
	 * 1 us more for each byte. That is more than a node charges. */
	QUESTION_US = 300,
	SUBMISSION_US = 500,
};

const struct state *ledger_state(const struct airway *airway)
{
	return airway->replay.state;
}

/* ---- waiting ---- */

static void start_wait(struct api_call *call)
{
	call->height = UINT64_MAX;
	if (call->waits)
		return;
	call->waits = true;
	call->deadline = clock_monotonic() + call->airway->timeout_ms;
	call->next = call->airway->waiting;
	call->airway->waiting = call;
	MHD_suspend_connection(call->connection);
}

/* The cause may name the nodes' addresses, so only the log has all of it. */
void ledger_give_up(struct api_call *call, enum perch_err err, const char *why)
{
	log_warn("ledger", "a call has failed: %s", why);
	call_refuse(call, MHD_HTTP_SERVICE_UNAVAILABLE,
		call->has_sent
			? TEXT(call,
				  "the outcome is unknown (%s); send the same "
				  "request again: it takes effect only once")
			: TEXT(call,
				  "the ledger does not answer (%s); try again"),
		perch_err_name(err));
}

/* ---- requests ---- */

bool ledger_is_fresh(struct api_call *call)
{
	if (call->is_fresh)
		return true;

	call->had_height = state_height(ledger_state(call->airway));
	call_charge(call, QUESTION_US);
	enum perch_err err = perch_ask_head(
		call->airway->monitor.client, true, &call->request);
	if (err == PERCH_OK)
		start_wait(call);
	else
		ledger_give_up(call, err, perch_err_text(err));
	return false;
}

time_ms ledger_valid_until(const struct airway *airway)
{
	return clock_wall() + (airway->timeout_ms > VALID_MS_MIN
					      ? airway->timeout_ms
					      : VALID_MS_MIN);
}

/* One client sends for all companies, so the transaction is signed here. */
void ledger_submit(struct api_call *call, const struct keypair *signer,
	const struct perch_tx *tx)
{
	static uint8_t bytes[PERCH_TX_BYTES_MAX];
	struct airway *airway = call->airway;
	struct tx_view signed_tx;
	struct tx body = {
		.id = write_id(&tx->id),
		.wallet = signer->key,
		.valid_until = (uint64_t)ledger_valid_until(airway),
		.mode = TX_MODE_ALL,
		.ops_count = tx->op_count,
	};

	for (size_t i = 0; i < tx->op_count; i++) {
		body.ops[i].kind = tx->ops[i].kind;
		body.ops[i].body = view_of(tx->ops[i].body, tx->ops[i].size);
	}

	size_t size = tx_sign(
		bytes, &body, signer, &airway->monitor.genesis->network);
	enum err opened = tx_open(&signed_tx, view_of(bytes, size));
	CHECK(opened == ERR_OK);

	call_charge(call, SUBMISSION_US + size);
	enum perch_err err = perch_submit_signed(airway->monitor.client, bytes,
		size, PERCH_FINAL, &call->request);
	if (err != PERCH_OK) {
		ledger_give_up(call, err, perch_err_text(err));
		return;
	}

	call->has_tx = call->has_sent = true;
	call->is_granted = false;
	call->refusal.code = 0;
	call->wallet = signer->key;
	call->tx_id = body.id;
	call->tx_hash = signed_tx.hash;
	start_wait(call);
}
