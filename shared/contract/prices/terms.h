/* contract/prices/terms.h -- the terms of a reservation that has a price.
 *
 * For shared/contract only. Terms are agreed when a window is booked, and
 * settled when it is left. In between, only they say what time costs, so a
 * later price never reaches an old booking.
 */
#ifndef PERCH_CONTRACT_PRICES_TERMS_H
#define PERCH_CONTRACT_PRICES_TERMS_H

#include "contract/policy/check.h"

/* The highest prices that an operator has signed for one port. */
struct bid {
	uint64_t price_max, hourly_max;
	struct view currency;
	uint64_t notice_max; /* ms */
	uint64_t added;      /* out: what a go-around adds to the price */
};

static inline uint64_t amount_min(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

/* ---- rate.c: the price of a window, and of other lengths ---- */

/* Return the number by which a rate names this port. A port's index would
 * differ on a node that started from a snapshot. */
uint64_t rate_port(const struct state *state, uint32_t port);
/* Return the price of `length` ms at an hourly price, by the minute. */
uint64_t rate_for_time(uint64_t hourly, uint64_t length);
/* Evaluate the port's prices for an application at the time `now`, and set all
 * of `out` but the signed limits. *count is 0 if no price applies, or else 1.
 * False: a price has no value. */
bool rate_make(const struct state *state, const struct application *application,
	time_ms now, struct record_rate *out, size_t *count);
/* Return what `more` ms cost after `before` ms, by the rate that a reservation
 * has at this port. */
uint64_t rate_cost(const struct state *state, uint32_t index, uint32_t port,
	const struct record_rate *rate, uint64_t before, uint64_t more);

/* ---- terms.c: keeping and settling them ---- */

/* Return a reservation's terms: all zero if it has none. */
struct record_terms terms_of(const struct state *state, uint32_t index);
/* Store them. Their texts are copied. */
void terms_store(
	struct state *state, uint32_t index, const struct record_terms *terms);
/* Add the lines of a window to the cause's transitions. `to`: the reservation's
 * state after the change. */
void terms_list(struct state *state, uint32_t index,
	const struct record_terms *terms, const struct window *window,
	enum due_reason reason, enum reservation_state to,
	const struct cause *cause);
/* Let the terms pay for no time after `until`. */
void terms_cut(const struct state *state, uint32_t index,
	struct record_terms *terms, time_ms until);
/* True if an aircraft in the air has let its window pass. Nobody can take that
 * window away any more. */
static inline bool landing_was_missed(
	const struct reservation *self, time_ms now)
{
	return (self->flags & FLAG_AIRBORNE) != 0 && self->end <= now;
}
/* Reduce the terms to what stays due if the reservation leaves its window for
 * `next` at the time `now`. `is_own`: the operator does that. */
enum due_reason terms_leave(const struct state *state, uint32_t index,
	struct record_terms *terms, const struct window *next, time_ms now,
	bool is_own);
/* Settle a reservation that is about to end in the state `to`. */
void terms_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause);

/* ---- terms_notes.c: events that decide who pays ---- */

/* The operator asks for a clearance. */
void terms_note_request(struct state *state, uint32_t index);
/* The port gives one until this time. */
void terms_note_clearance(struct state *state, uint32_t index, time_ms until);
/* The port has measured this pad empty at `time`, so nothing can take off. */
void terms_note_empty(
	struct state *state, const struct window *where, time_ms time);
/* The port can no longer answer the open request, and is not to blame. */
void terms_note_void(struct state *state, uint32_t index);
/* The port withdraws a clearance or a window. */
void terms_note_hindrance(struct state *state, uint32_t index);
/* The operator has said that the aircraft moves. */
void terms_note_backing(struct state *state, uint32_t index);
/* A port's report keeps the operator from cancelling. */
void terms_note_claim(struct state *state, uint32_t index);
/* The aircraft of a reservation on the pad was not there after `time`. */
void terms_note_gone(struct state *state, uint32_t index, time_ms time);
/* The same for each reservation of an aircraft: for those on the pad `where` at
 * `time_there` (0: it is still there), for the others at `time`. */
void terms_note_seen(struct state *state, struct view aircraft,
	const struct window *where, time_ms time_there, time_ms time);

/* ---- deal.c: agreeing on terms ---- */

/* The terms that an operation would lead to. Making a deal changes nothing. */
struct deal {
	struct record_terms terms;
	struct record_terms left; /* the window that is left, settled */
	enum due_reason reason;   /* why that is due or free */
	bool leaves;              /* the reservation leaves its window */
	bool is_too_dear;         /* for the bids */
	uint64_t price;           /* for the receipt */
	uint64_t notice; /* the longest that a port of a new booking asks for */
};

/* Plan a new agreement for an application and for its alternate, whose port may
 * be TABLE_NONE. bids[1] is for the latter. False: a price has no value. */
bool deal_book(const struct state *state, const struct application *application,
	const struct window *alternate, const struct bid bids[2], time_ms now,
	struct deal *out);
/* Plan an `amend`. False as for deal_book. */
bool deal_amend(const struct state *state, uint32_t index,
	const struct window *to, const struct bid bids[2], time_ms now,
	struct deal *out);
/* `is_needed`: the aircraft is in the air, so no price refuses the time. */
void deal_extend(const struct state *state, uint32_t index, time_ms end,
	const struct bid *bid, bool is_needed, struct deal *out);
/* Plan a go-around, a diversion or an emergency, which no price may refuse.
 * `bid` NULL: the operator has signed nothing for it. */
void deal_move(const struct state *state, uint32_t index,
	const struct window *to, const struct bid *bid, time_ms now,
	bool is_own, struct deal *out);

/* ---- quote.c: deals in operations ---- */

/* Refuse a deal for a window with PRICE, and write its quote to the context. */
enum refusal deal_refuse(struct op_context *context, const struct deal *deal,
	const struct window *window);
/* Refuse with PORT_RULE, because a price for the application or for its
 * alternate has no value. */
enum refusal deal_refuse_unknown(struct op_context *context,
	const struct application *application, const struct window *alternate);
/* Put the price of a deal into the context, for the receipt. */
void deal_report(struct op_context *context, uint32_t index, uint64_t price);
/* Carry out a deal, before the reservation gets this window and state. One that
 * is too dear counts as an emergency of its operator. */
void deal_close(struct state *state, uint32_t index, const struct deal *deal,
	const struct window *window, enum reservation_state to,
	const struct cause *cause);
/* Plan a move with the cause's bid, and carry that out likewise. */
void deal_relocate(struct state *state, uint32_t index,
	const struct window *window, enum reservation_state to,
	const struct cause *cause);

/* The bids of an operation: for its port, and for its alternate. */
#define BID_OF(op)                                                             \
	((struct bid){(op)->price_max, (op)->hourly_max, (op)->currency,       \
		(op)->notice_max})
#define ALTERNATE_BID_OF(op)                                                   \
	((struct bid){(op)->alternate_price_max, (op)->alternate_hourly_max,   \
		(op)->alternate_currency, (op)->notice_max})

#endif
