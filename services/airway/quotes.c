/* airway/quotes.c -- sign the price that the caller was told.
 *
 * The caller asks for a price when it holds a flight, and books it later. Its
 * booking names no price. So the service keeps its answers, and signs no more.
 */
#include "prices.h"

#include <string.h>

#include <perch/policy.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "gen/table.h"

enum { PROMISES_MAX = 4096 };

/* The last answers to each company; a new one replaces the oldest. */
static struct promises {
	size_t count;
	struct promise {
		char port[PERCH_NAME_MAX + 1], pad[PERCH_NAME_MAX + 1];
		struct period window;
		uint64_t price, hourly;
		time_ms notice;
	} last[PROMISES_MAX];
} promises[COMPANIES_MAX];

static struct promises *promises_of(const struct api_call *call)
{
	return &promises[call->company - call->airway->companies];
}

void quotes_note(const struct api_call *call, const struct named_pad *pad,
	struct period window, uint64_t price, uint64_t hourly)
{
	static struct policy_record policy;
	struct promises *own = promises_of(call);
	struct promise *next = &own->last[own->count++ % PROMISES_MAX];

	state_policy_at(ledger_state(call->airway), pad->index, &policy);
	*next = (struct promise){.notice = (time_ms)policy.notice,
		.window = window,
		.price = price,
		.hourly = hourly};
	memcpy(next->port, pad->port.name, sizeof(next->port));
	memcpy(next->pad, pad->port.pads[pad->pad].name, sizeof(next->pad));
}

/* Find the newest answer about the window of a quote. A flight may have cut one
 * side off the window that was asked for (flight_fit). */
static const struct promise *find_promise(
	const struct api_call *call, const struct perch_outcome *quote)
{
	const struct promises *own = promises_of(call);
	const struct promise *found = NULL;

	for (size_t i = 1; i <= own->count && i <= PROMISES_MAX; i++) {
		const struct promise *at =
			&own->last[(own->count - i) % PROMISES_MAX];
		time_ms before = quote->start - at->window.from;
		time_ms after = at->window.until - quote->end;

		if (before < 0 || after < 0 || (before > 0 && after > 0) ||
			strcmp(at->port, quote->port) != 0 ||
			strcmp(at->pad, quote->pad) != 0)
			continue;
		if (found == NULL ||
			at->window.until - at->window.from <
				found->window.until - found->window.from)
			found = at;
	}
	return found;
}

/* The operations of a transaction, and the prices that they have got so far. */
struct signing {
	const struct api_call *call;
	struct perch_tx *tx;
	bool may_amend; /* the caller itself has asked for another window */
	const struct promise *promises[PERCH_OPS_MAX];
	uint64_t prices[PERCH_OPS_MAX];
};

static struct op op_at(const struct perch_tx *tx, size_t index)
{
	return (struct op){tx->ops[index].kind,
		view_of(tx->ops[index].body, tx->ops[index].size)};
}

/* True if an `amend` gives a reservation worse terms than it has. */
static bool is_dearer(const struct signing *self, size_t index,
	const struct perch_outcome *quote)
{
	struct op op = op_at(self->tx, index);
	struct record_reservation record;
	struct op_amend amend;

	if (op.kind != OP_AMEND || op_amend_decode(&amend, op.body) != ERR_OK ||
		!state_reservation(ledger_state(self->call->airway),
			&amend.reservation, &record))
		return false;

	const struct record_terms *terms = record.terms;
	return record.terms_count == 0 || terms->rate_count == 0 ||
	       quote->price > terms->due + terms->added ||
	       quote->hourly > terms->rate[0].hourly ||
	       (uint64_t)quote->notice > terms->rate[0].notice ||
	       !view_equal(view_text(quote->currency), terms->rate[0].currency);
}

/* Without an answer, the caller books at the present price. But a reservation
 * that the service moves by itself must not become dearer. */
static bool may_sign(
	struct signing *self, size_t index, const struct perch_outcome *quote)
{
	const struct promise *promise = find_promise(self->call, quote);
	uint64_t sum = 0;

	if (promise == NULL)
		return self->may_amend || !is_dearer(self, index, quote);

	/* Both halves of a round trip share one answer. */
	self->promises[index] = promise;
	self->prices[index] = quote->price;
	for (size_t i = 0; i <= index; i++)
		sum += self->promises[i] == promise ? self->prices[i] : 0;
	return sum <= promise->price && quote->hourly <= promise->hourly &&
	       quote->notice <= promise->notice &&
	       is_yen(view_text(quote->currency));
}

static bool has_price(const struct signing *self, time_ms now)
{
	const struct api_call *call = self->call;
	struct detail_quote quote;

	for (size_t i = 0; i < self->tx->op_count; i++) {
		struct op op = op_at(self->tx, i);

		if (state_quote(ledger_state(call->airway),
			    &call->company->pair.key, &op, now,
			    &quote) == REFUSAL_GRANTED &&
			quote.price + quote.hourly > 0)
			return true;
	}
	return call->refusal.code == REFUSAL_PRICE;
}

/* Execute the transaction, and undo that: a price can read the traffic of the
 * operations before. Return the position of the one that is refused with a
 * quote, or PERCH_OPS_MAX. */
static size_t try_tx(
	const struct signing *self, time_ms now, struct perch_outcome *quote)
{
	static uint8_t scratch[RECEIPT_SCRATCH];
	static struct tx_view tx;
	struct state *state = self->call->airway->replay.state;
	arena_mark mark = arena_now(state_arena(state));
	struct receipt receipt = {.ops_count = 0};
	bool member_free = true;
	size_t found = PERCH_OPS_MAX;

	tx.body = (struct tx){.id = write_id(&self->tx->id),
		.wallet = self->call->company->pair.key,
		.valid_until = (uint64_t)now + PERCH_VALID_MS,
		.ops_count = self->tx->op_count};
	for (size_t i = 0; i < self->tx->op_count; i++)
		tx.body.ops[i] = op_at(self->tx, i);

	contract_begin(state, state_height(state) + 1, now, NULL);
	bool is_new = contract_execute(
		state, &tx, 0, &member_free, &receipt, scratch, NULL);
	for (size_t i = 0; is_new && i < receipt.ops_count; i++) {
		if (receipt.ops[i].code == REFUSAL_PRICE &&
			convert_outcome(quote, &receipt.ops[i]) == ERR_OK)
			found = i;
	}
	arena_rollback(state_arena(state), mark);
	return found;
}

void quotes_sign(
	const struct api_call *call, struct perch_tx *tx, bool may_amend)
{
	struct signing self = {call, tx, may_amend};
	const struct perch_id id = tx->id;
	time_ms now = clock_wall(),
		last = state_time_floor(ledger_state(call->airway));
	struct perch_outcome quote;

	now = now > last ? now : last + 1;
	if (!has_price(&self, now))
		return;

	for (size_t round = 0; round < tx->op_count; round++) {
		size_t index = try_tx(&self, now, &quote);

		if (index == PERCH_OPS_MAX || !may_sign(&self, index, &quote))
			return;
		CHECK(perch_tx_agree(tx, index, &quote) == PERCH_OK);
		tx->id = id;
	}
}
