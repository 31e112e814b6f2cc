/* web/api/dry_run.c -- try a transaction before it is signed, and find free
 * slots.
 *
 * Both use the contract's own code on the verified state, as the evaluator
 * does. So both have the contract's limits of work. An answer is no promise.
 */
#include "dry_run.h"

#include "base/check.h"
#include "clock/clock.h"
#include "contract/busy.h"
#include "contract/prices/due.h"
#include "flights.h"
#include "gen/export.h"
#include "web/request.h"
#include "ports.h"

enum { DRY_RUN_OPS_MAX = 16, ANSWER_SLOTS_MAX = 3, LEGS_PASSED_MAX = 16 };

/* ---- transactions ---- */

bool dry_run_read(struct http_request *request, struct tx_view *out)
{
	struct view body = request->body;
	struct record_party party;

	*out = (struct tx_view){
		.bytes = body, .hash = hash_bytes(body), .signed_bytes = body};
	if (tx_decode(&out->body, body) != ERR_OK || !tx_is_plain(out) ||
		!tx_ops_are_canonical(out))
		web_refuse(request, HTTP_BAD_REQUEST, "encoding",
			"expected a `tx` of schemas/protocol.md without an "
			"envelope, and no hidden character in its texts");
	else if (out->body.ops_count > DRY_RUN_OPS_MAX)
		web_refuse(request, HTTP_BAD_REQUEST, "length",
			"a trial has %d operations at most; split it",
			DRY_RUN_OPS_MAX);
	/* Anybody can ask in any party's name, and some operations of the
	 * authority take much work. */
	else if (!state_party(web_of(request)->replay.state, &out->body.wallet,
			 &party) ||
		 (party.role != ROLE_OPERATOR && party.role != ROLE_CONTROLLER))
		web_refuse(request, HTTP_FORBIDDEN, "role",
			"the wallet is no operator and no controller; others "
			"use perch-wallet --dry-run");
	else
		return true;
	return false;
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

static void serve_simulate(struct http_request *request)
{
	static uint8_t receipt[RECEIPT_SCRATCH];
	static struct transitions transitions;
	struct replay *replay = &web_of(request)->replay;
	time_ms now = replay_next_time(replay, clock_wall());
	struct record_party party;
	struct tx_view tx;

	struct json *json = json_start();
	if (!web_has_bytes(request) || !put_as_of(request, json) ||
		!dry_run_read(request, &tx))
		return;

	transitions_rollback(&transitions, (struct transitions_mark){0});
	arena_mark mark = replay_try_begin(replay, now);
	size_t size = replay_try_execute(replay, &tx, receipt, &transitions);
	replay_try_end(replay, mark);
	if (size == 0) {
		web_refuse(request, HTTP_CONFLICT, "exists",
			"the ledger has executed this transaction already; ask "
			"for it at /api/v1/transactions/WALLET/ID");
		return;
	}

	CHECK(state_party(replay->state, &tx.body.wallet, &party));
	json_hex(json, "receipt", view_of(receipt, size));
	put_quotes(json, replay->state, &tx.body, now);
	put_fees(json, &transitions, &party.key);
	web_answer(request, json);
}

/* ---- free slots ---- */

static bool read_leg(
	struct http_request *request, struct wanted_leg *out, uint64_t length)
{
	const char *aircraft = http_parameter(request, "aircraft");
	uint64_t flight = 0;

	*out = (struct wanted_leg){0};
	if (aircraft == NULL)
		return true;
	if (!flights_operator(request, &out->operator_key) ||
		!web_number(request, "flight", WEB_TIME_MAX, &flight))
		return false;

	out->aircraft = view_text(aircraft);
	out->is_flight = flight > 0;
	out->length_ms = (time_ms)(flight + length);
	return true;
}

/* Remove the first slot in which the aircraft is busy, and all later ones.
 * Return until when it is busy then, or 0. */
static time_ms drop_busy(const struct state *state,
	const struct free_slot *slots, size_t *count,
	const struct wanted_leg *wanted)
{
	for (size_t i = 0; i < *count; i++) {
		time_ms until =
			contract_busy_until(state, wanted, slots[i].start);

		if (until != 0) {
			*count = i;
			return until;
		}
	}
	return 0;
}

static void serve_free_slots(struct http_request *request)
{
	const struct state *state = web_of(request)->replay.state;
	const char *pad = http_parameter(request, "pad");
	struct free_slot slots[ANSWER_SLOTS_MAX];
	struct record_port port;
	struct wanted_leg leg;
	size_t index, count = 0;

	struct json *json = json_start();
	if (!put_as_of(request, json) ||
		!find_port(request, request->rest, &index))
		return;

	state_port_at(state, index, &port);
	uint64_t from = 0, length = port.duration;
	if (!web_number(request, "from", WEB_TIME_MAX, &from) ||
		!web_number(request, "length", WEB_TIME_MAX, &length) ||
		!read_leg(request, &leg, length))
		return;

	/* A ledger at rest has an old time. */
	uint64_t soonest = (uint64_t)clock_wall() + port.lead;
	time_ms start = (time_ms)(from > soonest ? from : soonest);
	for (int i = 0; i < LEGS_PASSED_MAX && count == 0 && start != 0; i++) {
		count = contract_free_slots(state, index,
			view_text(pad == NULL ? "" : pad), start,
			(time_ms)length, slots, ANSWER_SLOTS_MAX);
		start = drop_busy(state, slots, &count, &leg);
	}

	json_array(json, "slots");
	for (size_t i = 0; i < count; i++) {
		json_object(json, NULL);
		json_text(json, "pad", slots[i].pad);
		json_number(json, "start", slots[i].start);
		json_number(json, "end", slots[i].end);
		json_end(json);
	}
	json_end(json);
	web_answer(request, json);
}

const struct web_route routes_dry_run[] = {
	{{"GET", "/api/v1/free-slots/"}, serve_free_slots},
	{{"POST", "/api/v1/simulate"}, serve_simulate},
	{{0}},
};
