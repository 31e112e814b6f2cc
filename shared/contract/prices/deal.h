/* contract/prices/deal.h -- plans the terms that an operation leads to.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_PRICES_DEAL_H
#define PERCH_CONTRACT_PRICES_DEAL_H

#include "contract/policy/booking_request.h"

/* The highest prices that an operator has signed for one port. */
struct bid {
	uint64_t price_max, hourly_max;
	struct view currency;
	uint64_t notice_max; /* ms */
	uint64_t added;      /* out: what a go-around adds to the price */
};

/* The bids of an operation: for its port, and for its alternate. */
#define BID_OF(op)                                                             \
	((struct bid){(op)->price_max, (op)->hourly_max, (op)->currency,       \
		(op)->notice_max})

#define ALTERNATE_BID_OF(op)                                                   \
	((struct bid){(op)->alternate_price_max, (op)->alternate_hourly_max,   \
		(op)->alternate_currency, (op)->notice_max})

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

/* Plan a new agreement for a booking request and for its alternate, whose port
 * may be TABLE_NONE. bids[1] is for the latter. False: a price has no value. */
bool deal_book(const struct state *state, const struct booking_request *request,
	const struct window *alternate, const struct bid bids[2], time_ms now,
	struct deal *out);
/* Plan an `amend`. False as for deal_book. */
bool deal_amend(const struct state *state, uint32_t index,
	const struct window *to, const struct bid bids[2], time_ms now,
	struct deal *out);
/* `is_needed`: the aircraft is in the air, so no price refuses the time. */
void deal_extend(const struct state *state, uint32_t index, time_ms end,
	const struct bid *bid, bool is_needed, struct deal *out);
/* Plan an earlier start on the same pad, which no price may refuse. The
 * aircraft's stay has booked that pad until `held_until`; 0: it has none. */
void deal_begin_early(const struct state *state, uint32_t index,
	const struct window *to, time_ms held_until, struct deal *out);
/* Plan a go-around, a diversion or an emergency, which no price may refuse.
 * `bid` NULL: the operator has signed nothing for it. */
void deal_move(const struct state *state, uint32_t index,
	const struct window *to, const struct bid *bid, time_ms now,
	bool is_own, struct deal *out);

#endif
