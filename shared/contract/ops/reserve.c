/* contract/ops/reserve.c -- `reserve`: reserve a slot.
 *
 * Two of these operations can reserve a pair: the take-off and the landing of a
 * flight. If the slot is taken, the reservation can wait for it, or displace
 * one of a lower tier (priority).
 */
#include <string.h>

#include "contract/booking/overlap.h"
#include "contract/booking/divert.h"
#include "contract/booking/draft.h"
#include "contract/booking/window.h"
#include "contract/rule_changes.h"
#include "contract/state/itinerary.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"
#include "gen/table.h"

enum { DISPLACED_MAX = 8 };

/* Find the operation for the other half of the flight: exactly one other
 * `reserve` of this transaction has the same pair number. */
static bool find_half(const struct op_context *context, uint64_t pair,
	size_t *index, struct op_reserve *half)
{
	const struct tx *tx = &context->tx->body;
	size_t found = 0;

	work_add(context->state, WORK_RECORD * tx->ops_count);
	for (size_t i = 0; i < tx->ops_count; i++) {
		struct op_reserve other;

		if (i == context->op_index || tx->ops[i].kind != OP_RESERVE ||
			op_reserve_decode(&other, tx->ops[i].body) != ERR_OK ||
			other.pair != pair)
			continue;
		*half = other;
		*index = i;
		found++;
	}
	return found == 1;
}

/* True if the reservation of an earlier operation of this transaction is no
 * longer as that operation made it. A request for a clearance raises only the
 * nonce. */
static bool has_changed(const struct op_context *context, size_t op_index)
{
	if (!rule_active(context->state, RULE_WHOLE_FLIGHT))
		return false;

	struct id id = window_reservation_id(context->tx, op_index);
	uint32_t index = reservation_find(context->state, &id);
	if (index == TABLE_NONE)
		return true;

	const struct reservation *made = reservation_at(context->state, index);
	return made->version != 1 || made->nonce != 0;
}

/* True if the two halves are a flight: a take-off, then a landing of the same
 * aircraft, in a transaction that is all or nothing. */
static bool is_flight(const struct op_context *context,
	const struct op_reserve *self, const struct op_reserve *half,
	size_t half_index)
{
	bool first = context->op_index < half_index;
	const struct op_reserve *departure = first ? self : half;
	const struct op_reserve *arrival = first ? half : self;
	struct window leaves = {
		.start = (time_ms)departure->start,
		.end = (time_ms)departure->end,
	};

	if (!first && has_changed(context, half_index))
		return false;
	return context->tx->body.mode == TX_MODE_ALL &&
	       departure->movement == MOVEMENT_DEPARTURE &&
	       arrival->movement == MOVEMENT_ARRIVAL &&
	       view_equal(departure->aircraft, arrival->aircraft) &&
	       /* Tiers must be equal, or one half of a flight could displace
		* the other. */
	       departure->tier == arrival->tier &&
	       flight_times_fit(&leaves, (time_ms)arrival->start);
}

/* Copy the operation's fields to the draft. Refusals: MALFORMED,
 * UNKNOWN_PAD. */
static enum refusal read_draft(struct op_context *context,
	const struct op_reserve *op, struct window_draft *draft)
{
	const struct state *state = context->state;
	struct window alternate = {.port = TABLE_NONE};

	if ((op->commitment.size != 0 && op->commitment.size != HASH_SIZE) ||
		(op->sealed.size > 0 && op->commitment.size == 0) ||
		(op->alternate_port.size == 0) != (op->alternate_pad.size == 0))
		return REFUSAL_MALFORMED;
	draft->window.start = (time_ms)op->start;
	draft->window.end = (time_ms)op->end;
	draft->aircraft = op->aircraft;
	draft->movement = (uint8_t)op->movement;
	draft->tier = (uint8_t)op->tier;
	draft->commitment = op->commitment;
	draft->bids[0] = BID_OF(op);
	draft->bids[1] = ALTERNATE_BID_OF(op);
	RETURN_IF_REFUSED(
		window_find_pad(state, op->port, op->pad, &draft->window));
	if (op->alternate_port.size > 0)
		RETURN_IF_REFUSED(window_find_pad(state, op->alternate_port,
			op->alternate_pad, &alternate));

	draft->alternate_port = alternate.port;
	draft->alternate_pad = alternate.pad;
	draft->hold = state->ports[draft->window.port].hold;
	return REFUSAL_GRANTED;
}

/* Use the longer hold time of the flight's two ports, because take-off and
 * landing are confirmed together. */
static void extend_hold(const struct state *state,
	const struct op_reserve *half, struct window_draft *draft)
{
	struct window other;

	if (window_find_pad(state, half->port, half->pad, &other) ==
			REFUSAL_GRANTED &&
		state->ports[other.port].hold > draft->hold)
		draft->hold = state->ports[other.port].hold;
}

/* The reservations that a new one will displace. */
struct conflicts {
	size_t count;
	uint32_t indexes[DISPLACED_MAX + 1];
};

/* Return the latest end of a window that comes before this one. */
static time_ms end_before(
	const struct state *state, const struct window *window)
{
	const struct port *port = &state->ports[window->port];

	return window->start - port->before - port->after;
}

/* Check that the window is free, or that all reservations in its way can be
 * displaced. Otherwise a draft that may wait joins the waiting list. Its
 * receipt lists no free slots, because the search for them would use up the
 * transaction's limit of work. Refusals: SLOT_TAKEN, PRIORITY,
 * TIER_NOT_GRANTED. */
static enum refusal find_conflicts(struct op_context *context,
	struct window_draft *draft, bool may_wait, struct conflicts *conflicts)
{
	const struct state *state = context->state;

	if (draft->tier > state_party_at(state, context->party)->tier)
		return REFUSAL_TIER_NOT_GRANTED;
	draft->overlaps = overlap_is_permitted(state, context->party,
		draft->movement, &draft->window, TABLE_NONE);
	if (draft->overlaps)
		return REFUSAL_GRANTED;

	conflicts->count = tier_conflicts(state, &draft->window, draft->tier,
		conflicts->indexes, DISPLACED_MAX + 1);
	bool all = conflicts->count <= DISPLACED_MAX;
	for (size_t i = 0; all && i < conflicts->count; i++)
		all = can_displace(state, conflicts->indexes[i], draft->tier) ||
		      can_shorten(state, conflicts->indexes[i], draft->tier,
			      end_before(state, &draft->window));
	if (all)
		return REFUSAL_GRANTED;
	if (may_wait) {
		draft->waits = true;
		return REFUSAL_GRANTED;
	}

	struct booking_request request = draft_request(context, draft);
	enum refusal code = window_check_free(context, &request);
	return draft->tier > 0 ? REFUSAL_PRIORITY : code;
}

/* Displace the reservations in the way. Search again after each, because the
 * other half of its flight ends too, and may have been in the way. */
static void displace_conflicts(struct op_context *context,
	const struct window_draft *draft, struct conflicts *conflicts)
{
	struct state *state = context->state;

	while (conflicts->count > 0) {
		uint32_t index = conflicts->indexes[0];

		if (can_displace(state, index, draft->tier))
			displace(state, index, &draft->window,
				RESERVATION_PREEMPTED, &context->cause);
		else
			shorten(state, index, end_before(state, &draft->window),
				&context->cause);
		context->displaced++;
		conflicts->count = tier_conflicts(state, &draft->window,
			draft->tier, conflicts->indexes, 1);
	}
}

enum refusal op_reserve_apply(
	struct op_context *context, const struct op_reserve *op)
{
	struct op_reserve half;
	struct window_draft draft = {.pair = NULL};
	struct conflicts conflicts = {.count = 0};
	struct id pair;
	size_t index = 0;
	bool is_pair = false;
	/* Only a reservation without a pair can join the waiting list. */
	bool may_wait = op->wait != 0 && op->pair == 0;

	RETURN_IF_REFUSED(read_draft(context, op, &draft));
	if (op->pair != 0 && find_half(context, op->pair, &index, &half)) {
		is_pair = is_flight(context, op, &half, index);
		pair = window_reservation_id(context->tx, index);
		draft.pair = &pair;
		draft.pair_time =
			(struct period){(time_ms)half.start, (time_ms)half.end};
		extend_hold(context->state, &half, &draft);
	}

	RETURN_IF_REFUSED(window_check(context->state, &draft.window));
	RETURN_IF_REFUSED(
		find_conflicts(context, &draft, may_wait, &conflicts));
	RETURN_IF_REFUSED(window_may_reserve(context, &draft));
	if (op->pair != 0 && !is_pair)
		return REFUSAL_PAIR_TIME;
	/* A displaced reservation may move to its alternate, whose rules must
	 * then be evaluated. Refuse if the transaction has no work left for
	 * that. */
	if (!draft.waits && conflicts.count > 0 &&
		context->state->rules_work >= TX_WORK_MAX)
		return REFUSAL_FULL;

	if (!draft.waits)
		displace_conflicts(context, &draft, &conflicts);
	/* The port's rules see the traffic without the displaced reservations.
	 * A refusal brings these back. */
	return window_reserve(context, &draft);
}
