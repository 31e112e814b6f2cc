/* airway/ledger/quotes.c -- sign the price that the caller was told.
 *
 * The caller asks for a price when it holds a flight, and books it later. Its
 * booking names no price. So the service keeps its answers, and signs no more.
 */
#include "quotes.h"

#include <string.h>

#include <perch/policy.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "gen/table.h"
#include "airway/store/db.h"
#include "ledger.h"
#include "names.h"
#include "airway/api/prices.h"

enum { PROMISES_MAX = 4096 };

/* An answer about a price. */
struct promise {
	int64_t number; /* counts a company's answers; 0: there is none */
	uint64_t price, hourly;
	time_ms notice;
};

bool is_yen(struct view currency)
{
	return currency.size == 0 || view_equal(currency, view_text(YEN));
}

static cJSON *values_of(const struct airway_request *request, const char *port,
	const char *pad, struct period window)
{
	cJSON *values = cJSON_CreateObject();

	cJSON_AddStringToObject(values, "company", request->company->id);
	cJSON_AddStringToObject(values, "port", port);
	cJSON_AddStringToObject(values, "pad", pad);
	cJSON_AddNumberToObject(values, "start", (double)window.from);
	cJSON_AddNumberToObject(values, "stop", (double)window.until);
	return values;
}

bool quotes_note(const struct airway_request *request,
	const struct named_pad *pad, struct period window, uint64_t price,
	uint64_t hourly)
{
	static struct policy_record policy;
	cJSON *values = values_of(
		request, pad->port.name, pad->port.pads[pad->pad].name, window);

	state_policy_at(ledger_state(request->airway), pad->index, &policy);
	cJSON_AddNumberToObject(values, "price", (double)price);
	cJSON_AddNumberToObject(values, "hourly", (double)hourly);
	cJSON_AddNumberToObject(values, "notice", (double)policy.notice);
	cJSON_AddNumberToObject(values, "kept", PROMISES_MAX);

	bool is_noted =
		db_run("REPLACE INTO quotes SELECT :company,"
		       " coalesce(max(number), 0) + 1, :port, :pad, :start, "
		       ":stop,"
		       " :price, :hourly, :notice FROM quotes"
		       " WHERE company = :company",
			values) &&
		db_run("DELETE FROM quotes WHERE company = :company AND number"
		       " <= (SELECT max(number) FROM quotes"
		       " WHERE company = :company) - :kept",
			values);
	cJSON_Delete(values);
	return is_noted;
}

/* Find the answer about the window of a quote. A flight may have cut one side
 * off the window that was asked for (flight_fit). False: the database failed.
 */
static bool find_promise(const struct airway_request *request,
	const struct perch_outcome *quote, struct promise *out)
{
	cJSON *values = values_of(request, quote->port, quote->pad,
		(struct period){quote->start, quote->end});
	cJSON *row = db_row(
		"SELECT * FROM (SELECT * FROM (SELECT * FROM quotes"
		" WHERE company = :company AND port = :port AND pad = :pad"
		" AND start = :start AND stop >= :stop ORDER BY stop LIMIT 1)"
		" UNION ALL SELECT * FROM (SELECT * FROM quotes"
		" WHERE company = :company AND port = :port AND pad = :pad"
		" AND stop = :stop AND start <= :start ORDER BY start DESC "
		"LIMIT 1))"
		" ORDER BY stop - start, number DESC LIMIT 1",
		values);
	bool has_run = row != NULL;

	if (has_run)
		*out = (struct promise){field_integer(row, "number", 0),
			(uint64_t)field_integer(row, "price", 0),
			(uint64_t)field_integer(row, "hourly", 0),
			field_integer(row, "notice", 0)};
	cJSON_Delete(row);
	cJSON_Delete(values);
	return has_run;
}

/* The operations of a transaction, and the prices that they have got so far. */
struct quoted_tx {
	const struct airway_request *request;
	struct perch_tx *tx;
	bool may_amend; /* the caller itself has asked for another window */
	int64_t promises[PERCH_OPS_MAX];
	uint64_t prices[PERCH_OPS_MAX];
};

static struct op op_at(const struct perch_tx *tx, size_t index)
{
	return (struct op){tx->ops[index].kind,
		view_of(tx->ops[index].body, tx->ops[index].size)};
}

/* Read the reservation that an operation amends. False: it is no `amend`. */
static bool read_amended(const struct quoted_tx *self, size_t index,
	struct record_reservation *out)
{
	struct op op = op_at(self->tx, index);
	struct op_amend amend;

	return op.kind == OP_AMEND &&
	       op_amend_decode(&amend, op.body) == ERR_OK &&
	       state_reservation(ledger_state(self->request->airway),
		       &amend.reservation, out);
}

/* True if an `amend` gives a reservation worse terms than it has. */
static bool is_dearer(const struct quoted_tx *self, size_t index,
	const struct perch_outcome *quote)
{
	struct record_reservation record;

	if (!read_amended(self, index, &record))
		return false;

	const struct record_terms *terms = record.terms;
	return record.terms_count == 0 || terms->rate_count == 0 ||
	       quote->price > terms->due + terms->added ||
	       quote->hourly > terms->rate[0].hourly ||
	       (uint64_t)quote->notice > terms->rate[0].notice ||
	       !view_equal(view_text(quote->currency), terms->rate[0].currency);
}

/* Quotes and --max-untold are in yen. Only a booking that was made elsewhere
 * can have another currency, and then moves at no more than its price. */
static bool may_sign_currency(const struct quoted_tx *self, size_t index,
	const struct perch_outcome *quote)
{
	struct record_reservation record;

	return is_yen(view_text(quote->currency)) ||
	       (read_amended(self, index, &record) &&
		       !is_dearer(self, index, quote));
}

/* A booking that was made elsewhere can have an alternate, whose price an
 * `amend` signs again. The caller is told nothing about that. So the price may
 * rise only in a move that the caller has asked for, and up to --max-untold. */
static bool may_sign_alternate(const struct quoted_tx *self, size_t index,
	const struct perch_outcome *quote)
{
	uint64_t untold = self->request->airway->max_untold;
	struct view currency = view_text(quote->alternate_currency);
	struct record_reservation record;

	if ((quote->alternate_price == 0 && quote->alternate_hourly == 0) ||
		!read_amended(self, index, &record))
		return true;

	const struct record_rate *agreed = record.terms->alternate;
	if (record.terms_count > 0 && record.terms->alternate_count > 0 &&
		quote->alternate_price <= agreed->price &&
		quote->alternate_hourly <= agreed->hourly &&
		view_equal(currency, agreed->currency))
		return true;
	return self->may_amend && quote->alternate_price <= untold &&
	       quote->alternate_hourly <= untold && is_yen(currency);
}

/* True if an `amend` keeps the agreed terms, and adds nothing to the bill. */
static bool is_paid_already(const struct quoted_tx *self, size_t index,
	const struct perch_outcome *quote)
{
	struct record_reservation record;

	return read_amended(self, index, &record) &&
	       !is_dearer(self, index, quote) &&
	       quote->price + quote->forfeit <=
		       record.terms->due + record.terms->added;
}

/* The API cannot express the rate of an overstay. A caller that accepts a
 * window's price accepts as much for as long again, or for an hour. */
static bool has_implied_hourly(const struct perch_outcome *quote)
{
	time_ms minutes = (quote->end - quote->start) / LOCAL_MINUTE_MS;

	return quote->hourly <= quote->price ||
	       quote->hourly * (uint64_t)(minutes > 1 ? minutes : 1) <=
		       quote->price * 60;
}

/* --max-untold limits each amount that the caller has not been quoted. A
 * reservation that the service moves by itself must not become more expensive.
 */
static bool may_sign(
	struct quoted_tx *self, size_t index, const struct perch_outcome *quote)
{
	uint64_t untold = self->request->airway->max_untold, sum = 0;
	bool is_paid = is_paid_already(self, index, quote);
	struct promise promise;

	if (!may_sign_currency(self, index, quote) ||
		!may_sign_alternate(self, index, quote) ||
		!find_promise(self->request, quote, &promise))
		return false;
	if (promise.number == 0)
		return is_paid ||
		       (quote->price <= untold && quote->hourly <= untold &&
			       (self->may_amend ||
				       !is_dearer(self, index, quote)));
	if (!is_paid && quote->hourly > untold && !has_implied_hourly(quote))
		return false;

	/* Both halves of a round trip share one answer. */
	self->promises[index] = promise.number;
	self->prices[index] = quote->price;
	for (size_t i = 0; i <= index; i++)
		sum += self->promises[i] == promise.number ? self->prices[i]
							   : 0;
	return sum <= promise.price && quote->hourly <= promise.hourly &&
	       quote->notice <= promise.notice;
}

static bool is_free(const struct detail_quote *quote)
{
	return quote->price == 0 && quote->hourly == 0 &&
	       quote->alternate_price == 0 && quote->alternate_hourly == 0;
}

static bool has_price(const struct quoted_tx *self, time_ms now)
{
	const struct airway_request *request = self->request;
	struct detail_quote quote;

	for (size_t i = 0; i < self->tx->op_count; i++) {
		struct op op = op_at(self->tx, i);

		if (state_quote(ledger_state(request->airway),
			    &request->company->pair.key, &op, now,
			    &quote) == REFUSAL_GRANTED &&
			!is_free(&quote))
			return true;
	}
	return request->refusal.code == REFUSAL_PRICE;
}

/* Execute the transaction, and undo that: a price can read the traffic of the
 * operations before. Return the position of the one that is refused with a
 * quote, or PERCH_OPS_MAX. */
static size_t try_tx(
	const struct quoted_tx *self, time_ms now, struct perch_outcome *quote)
{
	static uint8_t scratch[RECEIPT_SCRATCH];
	static struct tx_view tx;
	struct state *state = self->request->airway->replay.state;
	arena_mark mark = arena_now(state_arena(state));
	struct receipt receipt = {.ops_count = 0};
	bool member_free = true;
	size_t found = PERCH_OPS_MAX;

	tx.body = (struct tx){.id = write_id(&self->tx->id),
		.wallet = self->request->company->pair.key,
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

void quotes_sign_due(const struct airway_request *request, struct perch_tx *tx,
	bool may_amend)
{
	struct quoted_tx self = {request, tx, may_amend};
	const struct perch_id id = tx->id;
	time_ms now = clock_wall(),
		last = state_time_floor(ledger_state(request->airway));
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
