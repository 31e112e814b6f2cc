/* web/api/dry_run.c -- try a transaction before it is signed.
 *
 * A dry run uses the contract's own code on the verified state, as the
 * evaluator does. So it has the contract's limits of work. An answer is no
 * promise.
 */
#include "dry_run.h"

#include "base/check.h"
#include "clock/clock.h"
#include "contract/prices/due.h"
#include "contract/work.h"
#include "gen/table.h"
#include "gen/export.h"
#include "web/request.h"

enum { DRY_RUN_OPS_MAX = 16 };

/* Limits of a series. No further transaction begins after 50 ms of work. */
enum {
	SERIES_TXS_MAX = 64,
	SERIES_BYTES_MAX = 128 << 10,
	SERIES_STEPS_MAX = 50000000 / WORK_STEP_NS,
};

/* The results of one transaction. They are too large for the stack. */
static uint8_t receipt_bytes[RECEIPT_SCRATCH];
static struct transitions changes;

/* ---- transactions ---- */

static bool read_tx(struct http_request *request, struct tx_view *out,
	struct view body, size_t ops_max)
{
	struct record_party party;

	*out = (struct tx_view){
		.bytes = body, .hash = hash_bytes(body), .signed_bytes = body};
	if (tx_decode(&out->body, body) != ERR_OK || !tx_is_plain(out) ||
		!tx_ops_are_canonical(out))
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected a `tx` as defined in schemas/protocol.md, "
			"without an envelope, and without hidden characters in "
			"its texts");
	else if (out->body.ops_count > ops_max)
		web_refuse(request, HTTP_BAD_REQUEST, "length",
			"a dry run takes %zu operations at most; split the "
			"transaction",
			ops_max);
	/* Anybody can ask in any party's name, and some operations of the
	 * authority take much work. */
	else if (!state_party(web_of(request)->replay.state, &out->body.wallet,
			 &party) ||
		 (party.role != ROLE_OPERATOR && party.role != ROLE_CONTROLLER))
		web_refuse(request, HTTP_FORBIDDEN, "role",
			"this dry run is only for enrolled operators and "
			"controllers; for another wallet, use perch-wallet "
			"--dry-run");
	else
		return true;
	return false;
}

bool dry_run_read(struct http_request *request, struct tx_view *out)
{
	return read_tx(request, out, request->body, DRY_RUN_OPS_MAX);
}

/* Add what each operation costs, or null. */
static void put_quotes(struct json *json, const struct state *state,
	const struct tx *tx, time_ms now)
{
	json_array(json, "quotes");
	for (size_t i = 0; i < tx->ops_count; i++) {
		struct perch_outcome outcome = {0};
		struct detail_quote quote;

		if (state_quote(state, &tx->wallet, &tx->ops[i], now, &quote) !=
			REFUSAL_GRANTED) {
			json_null(json, NULL);
			continue;
		}
		detail_quote_export(&outcome, &quote);
		describe_quote(json, NULL, &outcome);
	}
	json_end(json);
}

/* Add what an operator pays for the windows that its operations give up. */
static void put_fees(struct json *json, const struct transitions *transitions,
	const struct key *operator_key)
{
	json_array(json, "fees");
	for (size_t i = 0; i < transitions->due_count; i++) {
		const struct due *line = &transitions->dues[i];

		if (line->reason == DUE_OPEN || line->amount == 0 ||
			line->cause == 0 ||
			!key_equal(&line->operator_key, operator_key))
			continue;
		json_object(json, NULL);
		json_text(json, "port", line->port);
		json_number(json, "amount", (int64_t)line->amount);
		json_text(json, "currency", line->currency);
		json_end(json);
	}
	json_end(json);
}

/* ---- a series of transactions ---- */

/* True if each operation takes little work, so that a series may have many. */
static bool only_books(const struct tx *tx)
{
	for (size_t i = 0; i < tx->ops_count; i++) {
		uint64_t kind = tx->ops[i].kind;

		if (kind != OP_RESERVE && kind != OP_AMEND &&
			kind != OP_EXTEND && kind != OP_CONFIRM &&
			kind != OP_CANCEL && kind != OP_REASSIGN &&
			kind != OP_SPLIT && kind != OP_JOIN)
			return false;
	}
	return tx->mode == TX_MODE_ALL;
}

/* Return the number of transactions in the body, or 0 after a refusal. */
static size_t read_series(
	struct http_request *request, struct tx_view out[SERIES_TXS_MAX])
{
	struct wire_reader reader = wire_reader_of(request->body);
	struct view bodies[SERIES_TXS_MAX];

	size_t count = 0;
	do
		bodies[count++] = wire_read_bytes(&reader, 1, TX_BYTES_MAX);
	while (reader.at < reader.end && count < SERIES_TXS_MAX);
	if (wire_read_end(&reader) != ERR_OK) {
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected 1 to %d byte strings of msgpack, "
			"each an encoded `tx`",
			SERIES_TXS_MAX);
		return 0;
	}

	for (size_t i = 0; i < count; i++) {
		if (!read_tx(request, &out[i], bodies[i], TX_OPS_MAX))
			return 0;

		bool is_small =
			count == 1 && out[i].body.ops_count <= DRY_RUN_OPS_MAX;
		if (!is_small && !only_books(&out[i].body)) {
			web_refuse(request, HTTP_BAD_REQUEST, "parameter",
				"a series accepts only mode 0, with reserve, "
				"amend, extend, confirm, cancel, reassign, "
				"split and join; send other operations in a "
				"single transaction of %d operations at most",
				DRY_RUN_OPS_MAX);
			return 0;
		}
	}
	return count;
}

/* Execute a transaction of a series, and add its result. True: it is granted.
 */
static bool put_result(struct json *json, struct replay *replay,
	const struct tx_view *tx, const struct key *party_key, time_ms now)
{
	struct receipt receipt = {.code = REFUSAL_REPLAY};

	json_object(json, NULL);
	put_quotes(json, replay->state, &tx->body, now);

	transitions_rollback(&changes, (struct transitions_mark){0});
	size_t size = replay_try_execute(replay, tx, receipt_bytes, &changes);
	if (size == 0)
		size = receipt_encode(receipt_bytes, RECEIPT_SCRATCH, &receipt);
	struct view bytes = view_of(receipt_bytes, size);
	CHECK(receipt_decode(&receipt, bytes) == ERR_OK);

	json_hex(json, "receipt", bytes);
	put_fees(json, &changes, party_key);
	json_end(json);
	return receipt.code == REFUSAL_GRANTED &&
	       receipt.ops[0].code == REFUSAL_GRANTED;
}

/* All transactions are in one block, whose limits keep the undo journal whole.
 */
static void serve_series(struct http_request *request)
{
	static struct tx_view txs[SERIES_TXS_MAX];
	static struct record_party parties[SERIES_TXS_MAX];
	struct replay *replay = &web_of(request)->replay;
	time_ms now = replay_next_time(replay, clock_wall());

	struct json *json = json_start();
	if (!web_has_bytes(request) || !put_as_of(request, json))
		return;
	size_t count = read_series(request, txs), steps = 0;
	if (count == 0)
		return;

	/* Find the parties before the dry run. In its block, a device's key may
	 * have expired, or a transaction may remove its own key. */
	for (size_t i = 0; i < count; i++)
		CHECK(state_party(
			replay->state, &txs[i].body.wallet, &parties[i]));

	json_array(json, "results");
	arena_mark mark = replay_try_begin(replay, now);
	for (size_t i = 0; i < count && steps < SERIES_STEPS_MAX; i++) {
		if (!put_result(json, replay, &txs[i], &parties[i].key, now))
			break;
		/* The quotes have evaluated the same prices before. */
		steps += 2 * work_of_operations(replay->state);
	}
	replay_try_end(replay, mark);
	json_end(json);
	web_answer(request, json);
}

const struct web_route routes_dry_run[] = {
	{{"POST", "/api/v1/simulate-series"}, serve_series,
		.body_max = SERIES_BYTES_MAX},
	{{0}},
};
