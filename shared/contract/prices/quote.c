/* contract/prices/quote.c -- quotes a deal, refuses it, or carries it out. */
#include "contract/prices/quote.h"

#include "contract/policy/enforce.h"
#include "contract/prices/fees.h"
#include "contract/prices/rate.h"
#include "contract/prices/settle.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/account.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "gen/table.h"

static bool leaves_amount_due(
	const struct state *state, const struct deal *deal)
{
	if (!rule_active(state, RULE_OWN_FEES_ONLY))
		return deal->leaves;
	return deal->leaves && deal->reason != DUE_INTERRUPTED;
}

static struct detail_quote quote_of(const struct state *state,
	const struct deal *deal, const struct window *window)
{
	const struct port *port = &state->ports[window->port];
	const struct record_terms *terms = &deal->terms;
	struct detail_quote quote = {
		.port = name_view(&port->name),
		.pad = name_view(&port->pads[window->pad].name),
		.start = (uint64_t)window->start,
		.end = (uint64_t)window->end,
		.price = deal->price,
		.overstay = OVERSTAY_MS_MAX,
	};

	if (leaves_amount_due(state, deal))
		quote.forfeit = amount_min(
			deal->left.due + deal->left.added, PRICE_ANY);
	if (terms->rate_count > 0) {
		quote.currency = terms->rate[0].currency;
		quote.least = terms->rate[0].least;
		quote.hourly = terms->rate[0].hourly;
		quote.notice = terms->rate[0].notice;
	}
	if (terms->alternate_count > 0 && terms->kind == DUE_BOOKED) {
		quote.alternate_price = terms->alternate[0].price;
		quote.alternate_hourly = terms->alternate[0].hourly;
		quote.alternate_currency = terms->alternate[0].currency;
	}
	if (deal->notice > quote.notice)
		quote.notice = deal->notice;
	return quote;
}

/* ---- steps of operations ---- */

enum refusal deal_refuse(struct op_context *context, const struct deal *deal,
	const struct window *window)
{
	struct detail_quote quote = quote_of(context->state, deal, window);

	context->details_size = detail_quote_encode(
		context->details, sizeof(context->details), &quote);
	CHECK(context->details_size > 0);
	return REFUSAL_PRICE;
}

enum refusal deal_refuse_unknown(struct op_context *context,
	const struct booking_request *request, const struct window *alternate)
{
	struct booking_request there = *request;

	RETURN_IF_REFUSED(policy_check_prices(context, request));

	there.window.port = alternate->port;
	there.window.pad = alternate->pad;
	enum refusal code = policy_check_prices(context, &there);
	CHECK(code == REFUSAL_PORT_RULE);
	return code;
}

static bool is_described_by_authority(
	const struct state *state, struct view aircraft)
{
	struct record_description description;

	return state_aircraft_description(state, aircraft, &description) &&
	       description.by_authority;
}

/* Return the old aircraft, or none if the authority has described only the
 * spare. An operator could book for a light aircraft, and then describe it as
 * heavy. Without an aircraft, a price that reads class or mass has no value. */
static struct view comparable_aircraft(
	const struct state *state, const struct booking_request *request)
{
	struct view old = reservation_aircraft(
		state, reservation_at(state, request->self));

	if (is_described_by_authority(state, request->aircraft) &&
		!is_described_by_authority(state, old))
		return view_of(NULL, 0);
	return old;
}

enum refusal deal_check_aircraft(struct op_context *context,
	const struct booking_request *request, const struct record_rate *agreed)
{
	const struct state *state = context->state;
	struct booking_request priced = *request;
	struct deal deal = {.leaves = false};
	struct record_rate *rate = deal.terms.rate, old = {.price = 0};
	size_t count;

	/* Two rates compare only if they are for one length. */
	if (agreed != NULL)
		priced.window.end = priced.window.start +
				    (time_ms)agreed->minutes * LOCAL_MINUTE_MS;
	RETURN_IF_REFUSED(policy_check_prices(context, &priced));
	(void)rate_make(
		state, &priced, context->now, rate, &deal.terms.rate_count);
	if (agreed != NULL && view_equal(rate->currency, agreed->currency) &&
		!rate_is_dearer(rate, agreed))
		return REFUSAL_GRANTED;

	priced.aircraft = comparable_aircraft(state, request);
	(void)rate_make(state, &priced, context->now, &old, &count);
	if (!rate_is_dearer(rate, &old))
		return REFUSAL_GRANTED;

	deal.price = rate->price;
	return deal_refuse(context, &deal, &priced.window);
}

void deal_report(struct op_context *context, uint32_t index, uint64_t price)
{
	struct record_terms terms = terms_of(context->state, index);

	context->has_price = terms.rate_count > 0;
	if (!context->has_price)
		return;
	context->price = price;
	context->currency = terms.rate[0].currency;
}

void deal_close(struct state *state, uint32_t index, const struct deal *deal,
	const struct window *window, enum reservation_state to,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	const struct record_terms *terms = &deal->terms;
	struct window left = window_of(self);

	if (!self->has_terms && terms->rate_count + terms->alternate_count == 0)
		return;

	if (deal->is_too_dear && cause->kind != OP_DECLARE_EMERGENCY &&
		cause->kind != OP_DECLARE_EMERGENCY_V2)
		party_count_emergency(state, self->party);
	if (deal->leaves) {
		struct settlement settlement = {deal->reason,
			fees_waiver_of_move(state, index, &deal->left,
				deal->reason, terms, cause)};

		terms_list_as(state, index, &deal->left, &left, settlement, to,
			cause);
	}
	terms_list(state, index, terms, window, DUE_OPEN, to, cause);
	terms_store(state, index, terms);
}

void deal_relocate(struct state *state, uint32_t index,
	const struct window *window, enum reservation_state to,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	struct deal deal;

	if (!self->has_terms && cause->bid == NULL)
		return;

	fees_note_displaced(state, index, cause);
	deal_move(state, index, window, cause->bid, state->time,
		cause_is_by(cause, self->party), &deal);
	deal_close(state, index, &deal, window, to, cause);
	if (cause->bid != NULL)
		cause->bid->added = deal.price;
}

/* Let a take-off move into the time of its aircraft's stay. Returns until when
 * the stay had booked the pad, with the buffers, or 0. */
static time_ms take_from_stay(struct state *state, uint32_t index,
	uint32_t stay, const struct window *window)
{
	const struct port *port = &state->ports[window->port];
	struct record_terms terms = terms_of(state, stay);
	time_ms held_until = (time_ms)terms.until + port->before + port->after;

	if (terms.rate_count == 0)
		return 0;

	/* The take-off now pays for a part of the notice, so the stay does not.
	 */
	if (terms_of(state, index).rate[0].hourly >= terms.rate[0].hourly) {
		time_ms rest = (time_ms)terms.rate[0].notice -
			       (window->end - window->start);

		terms_cut(state, stay, &terms,
			reservation_at(state, stay)->end +
				(rest > 0 ? rest : 0));
		terms_store(state, stay, &terms);
	}
	return held_until;
}

void deal_advance(struct state *state, uint32_t index, uint32_t stay,
	const struct window *window, const struct cause *cause)
{
	struct deal deal;

	if (!reservation_at(state, index)->has_terms)
		return;

	time_ms held_until =
		stay != TABLE_NONE ? take_from_stay(state, index, stay, window)
				   : 0;
	deal_begin_early(state, index, window, held_until, &deal);
	deal_close(state, index, &deal, window, RESERVATION_CONFIRMED, cause);
}

/* ---- without an operation ---- */

static const struct bid any[2] = {
	{PRICE_ANY, PRICE_ANY}, {PRICE_ANY, PRICE_ANY}};

/* An operation that is quoted, and its deal. */
struct question {
	const struct state *state;
	time_ms now;
	uint32_t party;
	struct window window;
	struct deal deal;
};

static enum refusal set_times(struct question *q, uint64_t start, uint64_t end)
{
	q->window.start = (time_ms)start;
	q->window.end = (time_ms)end;
	if (end < start + WINDOW_MS_MIN || end > start + WINDOW_MS_MAX)
		return REFUSAL_BAD_WINDOW;
	return REFUSAL_GRANTED;
}

static enum refusal book(struct question *q, const struct op_reserve *op)
{
	struct window alternate = {.port = TABLE_NONE};

	RETURN_IF_REFUSED(
		window_find_pad(q->state, op->port, op->pad, &q->window));
	if (op->alternate_port.size > 0)
		RETURN_IF_REFUSED(window_find_pad(q->state, op->alternate_port,
			op->alternate_pad, &alternate));
	RETURN_IF_REFUSED(set_times(q, op->start, op->end));

	const struct booking_request request = {
		.window = q->window,
		.party = q->party,
		.self = TABLE_NONE,
		.aircraft = op->aircraft,
		.movement = (uint8_t)op->movement,
		.tier = (uint8_t)op->tier,
	};
	if (!deal_book(q->state, &request, &alternate, any, q->now, &q->deal))
		return REFUSAL_PORT_RULE;
	return REFUSAL_GRANTED;
}

/* Quote the first pad that is open and free, or else the last one. */
static enum refusal book_now(struct question *q, struct view name)
{
	struct window window = {.pad = 0};
	uint32_t other;

	if (!port_find(q->state, name, &window.port))
		return REFUSAL_UNKNOWN_PAD;

	const struct port *port = &q->state->ports[window.port];
	window.start = q->now + port->lead;
	window.end = window.start + port->duration;
	while (window.pad + 1 < port->pad_count &&
		(!pad_is_open(
			 &port->pads[window.pad], window.start, window.end) ||
			window_conflicts(
				q->state, &window, TABLE_NONE, &other, 1) > 0))
		window.pad++;

	return book(q, &(struct op_reserve){name,
			       name_view(&port->pads[window.pad].name),
			       (uint64_t)window.start, (uint64_t)window.end});
}

/* Find a reservation, and begin with its window. */
static bool find(struct question *q, const struct id *id, uint32_t *index)
{
	*index = reservation_find(q->state, id);
	if (*index != TABLE_NONE)
		q->window = window_of(reservation_at(q->state, *index));
	return *index != TABLE_NONE;
}

static enum refusal amend(struct question *q, const struct op_amend *op)
{
	uint32_t index;

	if (!find(q, &op->reservation, &index))
		return REFUSAL_UNKNOWN_RESERVATION;
	struct view port = name_view(&q->state->ports[q->window.port].name);
	RETURN_IF_REFUSED(window_find_pad(q->state, port, op->pad, &q->window));
	RETURN_IF_REFUSED(set_times(q, op->start, op->end));
	if (!deal_amend(q->state, index, &q->window, any, q->now, &q->deal))
		return REFUSAL_PORT_RULE;
	return REFUSAL_GRANTED;
}

static enum refusal extend(struct question *q, const struct op_extend *op)
{
	uint32_t index;

	if (!find(q, &op->reservation, &index))
		return REFUSAL_UNKNOWN_RESERVATION;
	RETURN_IF_REFUSED(set_times(q, (uint64_t)q->window.start, op->end));

	deal_extend(q->state, index, q->window.end, any, false, &q->deal);
	return REFUSAL_GRANTED;
}

/* Without a window, a go-around adds nothing to what was signed. */
static enum refusal go_around(struct question *q, const struct op_go_around *op)
{
	uint32_t index;

	if (!find(q, &op->reservation, &index))
		return REFUSAL_UNKNOWN_RESERVATION;
	if (op->port.size == 0) {
		q->deal = (struct deal){.terms = terms_of(q->state, index)};
		return REFUSAL_GRANTED;
	}

	RETURN_IF_REFUSED(
		window_find_pad(q->state, op->port, op->pad, &q->window));
	RETURN_IF_REFUSED(set_times(q, op->start, op->end));

	deal_move(q->state, index, &q->window, any, q->now, true, &q->deal);
	return REFUSAL_GRANTED;
}

/* Plan the deal of an operation. MALFORMED: the operation books no time. */
static enum refusal plan_deal(struct question *q, const struct op *op)
{
	union {
		struct op_reserve reserve;
		struct op_reservation reservation;
		struct op_amend amend;
		struct op_extend extend;
		struct op_go_around go_around;
	} in;

	if (op->kind == OP_RESERVE &&
		op_reserve_decode(&in.reserve, op->body) == ERR_OK)
		return book(q, &in.reserve);
	if (op->kind == OP_RESERVATION &&
		op_reservation_decode(&in.reservation, op->body) == ERR_OK)
		return book_now(q, in.reservation.port);
	if (op->kind == OP_AMEND &&
		op_amend_decode(&in.amend, op->body) == ERR_OK)
		return amend(q, &in.amend);
	if (op->kind == OP_EXTEND &&
		op_extend_decode(&in.extend, op->body) == ERR_OK)
		return extend(q, &in.extend);
	if (op->kind == OP_GO_AROUND &&
		op_go_around_decode(&in.go_around, op->body) == ERR_OK)
		return go_around(q, &in.go_around);
	return REFUSAL_MALFORMED;
}

enum refusal state_quote(const struct state *state, const struct key *wallet,
	const struct op *op, time_ms now, struct detail_quote *out)
{
	struct question q = {state, now, party_of_signer(state, wallet)};

	RETURN_IF_REFUSED(plan_deal(&q, op));

	*out = quote_of(state, &q.deal, &q.window);
	return REFUSAL_GRANTED;
}
