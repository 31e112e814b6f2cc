/* contract/prices/quote.h -- quotes a deal, refuses it, or carries it out.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_PRICES_QUOTE_H
#define PERCH_CONTRACT_PRICES_QUOTE_H

#include "contract/prices/deal.h"

/* Refuse a deal for a window with PRICE, and write its quote to the context. */
enum refusal deal_refuse(struct op_context *context, const struct deal *deal,
	const struct window *window);
/* Refuse with PORT_RULE, because a price for the request or for its
 * alternate has no value. */
enum refusal deal_refuse_unknown(struct op_context *context,
	const struct booking_request *request, const struct window *alternate);
/* Check that the request's aircraft can take over its reservation: at the
 * present prices, it costs no more than the old aircraft, or than the rate that
 * was `agreed` for that place (NULL: free). Refusals: PORT_RULE, PRICE. */
enum refusal deal_check_aircraft(struct op_context *context,
	const struct booking_request *request,
	const struct record_rate *agreed);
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
/* The same for a window that begins earlier on its pad (booking/early.h).
 * `stay`: the stay that a take-off cuts short, or TABLE_NONE. */
void deal_advance(struct state *state, uint32_t index, uint32_t stay,
	const struct window *window, const struct cause *cause);

#endif
