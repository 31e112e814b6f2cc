/* tests/fuzz/extras/preview.c -- fuzz target: anybody can send perch-web a
 * transaction in a port's name, for a dry run or a preview. Neither changes the
 * state.
 *
 * The first half of the input is a script that fills the state. The second half
 * gives the operation.
 */
#include <string.h>

#include "base/check.h"
#include "base/random.h"
#include "contract/prices/due.h"
#include "fuzz/script.h"
#include "fuzz/extras/targets.h"
#include "gen/table.h"
#include "model/random_op.h"
#include "web/api/preview.h"

static uint64_t draw(void *random, uint64_t bound)
{
	return random_below(random, bound);
}

/* Return an operation that closes the pad, or has the text as its hours or as
 * its body, or any that the contract may grant. */
static struct op make_op(struct script *script, struct random *random,
	struct view port, struct view pad, struct view text)
{
	static const uint8_t kinds[] = {OP_CLOSE_PAD, OP_OPEN_PAD, OP_SET_HOURS,
		OP_SET_PRICE, OP_SET_HOLIDAYS, OP_RESERVE};
	static uint8_t body[OP_BODY_BYTES_MAX];
	time_ms now = state_time(script->state);
	uint8_t kind = kinds[random_below(random, sizeof(kinds))];
	struct op_source source = {
		.state = script->state,
		.now = now,
		.keys = &script_genesis()->parties[0].key,
		.key_count = 1,
		.draw = draw,
		.context = random,
	};
	struct op_close_pad close = {.port = port, .pad = pad, .reason = pad};
	struct op_set_hours hours = {
		.port = port, .name = pad, .hours = text, .text = pad};

	if (random_below(random, 3) == 0)
		close.pad = view_text(""); /* all pads */
	if (random_below(random, 4) == 0)
		close.number = random_below(random, 4);

	switch (random_below(random, 6)) {
	case 0:
		close.from = (uint64_t)now + random_below(random, 1 << 21);
		/* fall through */
	case 1:
		return (struct op){OP_CLOSE_PAD,
			view_of(body, op_close_pad_encode(
					      body, sizeof(body), &close))};
	case 2:
		return (struct op){OP_SET_HOURS,
			view_of(body, op_set_hours_encode(
					      body, sizeof(body), &hours))};
	case 3:
		return (struct op){kind, text};
	default:
		return (struct op){kind,
			view_of(body, random_op(&source, kind,
					      script->reservations, body))};
	}
}

/* Do what perch-web does with the transaction of a party. */
static void try(struct state *state, const struct price_question *slot,
	const struct tx *body)
{
	static char text[JSON_BYTES_MAX];
	static uint8_t bytes[TX_BYTES_MAX], receipt[RECEIPT_SCRATCH];
	static struct replay replay;
	static struct monitor monitor = {.replay = &replay};
	struct view encoded =
		view_of(bytes, tx_encode(bytes, sizeof(bytes), body));
	struct tx_view tx = {.bytes = encoded, .signed_bytes = encoded};
	struct json json = json_of(text, sizeof(text));
	struct detail_quote quote;
	time_ms now = slot->window.from;

	if (tx_decode(&tx.body, encoded) != ERR_OK || !tx_is_plain(&tx) ||
		!tx_ops_are_canonical(&tx))
		return;

	replay.state = state;
	replay_try(&replay, &tx, now, receipt);
	(void)state_quote(state, &body->wallet, body->ops, now, &quote);
	if (!preview_admits(body))
		return;

	json_object(&json, NULL);
	put_preview(&json, &monitor, slot, &tx, now);
	json_end(&json);
	CHECK(json_line(&json) != NULL);
}

static void try_each_pad(struct script *script, struct random *random,
	size_t index, struct view text)
{
	time_ms now = state_time(script->state) + 1;
	struct price_question slot = {.port = index,
		.window = {now, now + (time_ms)random_below(random, 1 << 24)},
		.aircraft = view_text(""),
		.movement = (uint8_t)random_below(random, 3)};
	struct tx tx = {.valid_until = (uint64_t)now + 1, .ops_count = 1};
	struct record_port port;

	memset(&tx.id, 0xff, sizeof(tx.id));
	state_port_at(script->state, index, &port);
	for (; slot.pad < port.pads_count; slot.pad++) {
		tx.ops[0] = make_op(script, random, port.name,
			port.pads[slot.pad].name, text);
		tx.wallet = tx.ops[0].kind == OP_RESERVE
				    ? script_genesis()->parties[0].key
				    : port.controller;
		try(script->state, &slot, &tx);
	}
}

void fuzz_preview(struct view bytes)
{
	static struct script script;
	struct state *state = script_state(0);
	arena_mark mark = arena_now(state_arena(state));
	size_t half = bytes.size / 2;
	struct hash hash = hash_bytes(bytes);
	struct random random;
	uint64_t seed;

	script_start(&script, state);
	script_run(&script, view_of(bytes.data, half));
	struct hash before = script_fingerprint(state);

	memcpy(&seed, &hash, sizeof(seed));
	random_seed(&random, seed);
	for (size_t i = 0; i < state_port_count(state); i++)
		try_each_pad(&script, &random, i,
			view_of(bytes.data + half, bytes.size - half));

	struct hash after = script_fingerprint(state);
	CHECK(hash_equal(&before, &after));
	arena_rollback(state_arena(state), mark);
}
