/* contract/booking/draft.c -- makes a new reservation from the draft of an
 * operation.
 */
#include "contract/booking/draft.h"

#include <string.h>

#include "contract/booking/flight.h"
#include "contract/booking/quota.h"
#include "contract/booking/reservation.h"
#include "contract/booking/transitions.h"
#include "contract/booking/waiting.h"
#include "contract/booking/window.h"
#include "contract/policy/enforce.h"
#include "contract/prices/quote.h"
#include "contract/prices/rate.h"
#include "contract/state/room.h"
#include "contract/state/timetable.h"

struct id reservation_id_of(
	const struct key *wallet, const struct id *tx, size_t op_index)
{
	struct {
		char text[17];
		struct key wallet;
		struct id tx;
		uint8_t op_index;
	} parts = {.wallet = *wallet, .tx = *tx, .op_index = (uint8_t)op_index};
	struct id id;

	_Static_assert(sizeof(parts) == 17 + KEY_SIZE + ID_SIZE + 1,
		"there is no padding, so that one call can hash the parts");
	memcpy(parts.text, "perch/reservation", sizeof(parts.text));
	struct hash hash = hash_bytes(view_of(&parts, sizeof(parts)));
	memcpy(&id, &hash, sizeof(id));
	return id;
}

struct id window_reservation_id(const struct tx_view *tx, size_t op_index)
{
	return reservation_id_of(&tx->body.wallet, &tx->body.id, op_index);
}

struct booking_request draft_request(
	const struct op_context *context, const struct window_draft *draft)
{
	return (struct booking_request){
		.window = draft->window,
		.party = context->party,
		.self = TABLE_NONE,
		.aircraft = draft->aircraft,
		.movement = draft->movement,
		.tier = draft->tier,
		.pair = draft->pair,
		.pair_time = draft->pair_time,
		/* The traffic is known when the window becomes free. */
		.skipped = draft->waits ? FIELDS_TRAFFIC : 0,
	};
}

enum refusal window_may_reserve(
	struct op_context *context, struct window_draft *draft)
{
	const struct state *state = context->state;
	struct booking_request request = draft_request(context, draft);

	RETURN_IF_REFUSED(quota_check(context, NULL, &draft->window));
	RETURN_IF_REFUSED(window_check_owner(state, &request));
	RETURN_IF_REFUSED(window_check_aircraft(state, &request, draft->pair));
	if (!room_for_reservation(state, context->party) ||
		!room_at_port(state, draft->window.port, context->party) ||
		!room_in_group(state,
			group_of(state, draft->window.port, draft->window.pad),
			context->party))
		return REFUSAL_FULL;
	if (draft->waits &&
		!waiting_has_place(state, &draft->window, context->party))
		return REFUSAL_WAITLIST_FULL;
	/* A transaction's id can be used again after the transaction has
	 * expired. If its reservation is still live, the new reservation would
	 * have the same id. */
	draft->id = window_reservation_id(context->tx, context->op_index);
	if (reservation_find(state, &draft->id) != TABLE_NONE)
		return REFUSAL_REPLAY;
	return REFUSAL_GRANTED;
}

static uint32_t insert_draft(
	struct op_context *context, const struct window_draft *draft)
{
	struct reservation made = {
		.id = draft->id,
		.pad = draft->window.pad,
		.state = draft->waits      ? RESERVATION_WAITLISTED
			 : draft->hold > 0 ? RESERVATION_HELD
					   : RESERVATION_CONFIRMED,
		.movement = draft->movement,
		.overlaps = draft->overlaps,
		.tier = draft->tier,
		.port = draft->window.port,
		.party = context->party,
		.version = 1,
		.start = draft->window.start,
		.end = draft->window.end,
		.height = context->height,
		.place = context->cause.tx_index * 64u +
			 (uint32_t)context->op_index,
		.alternate_port = draft->alternate_port,
		.alternate_pad = draft->alternate_pad,
	};

	if (draft->waits)
		waiting_make_place(context->state, &draft->window,
			context->party, &context->cause);

	if (made.state == RESERVATION_HELD)
		made.until = context->now + draft->hold < made.end
				     ? context->now + draft->hold
				     : made.end;
	if (draft->pair != NULL) {
		made.pair = *draft->pair;
		made.paired = true;
	}

	return reservation_insert(
		context->state, &made, draft->aircraft, draft->commitment);
}

/* True if the draft is the only landing place of an aircraft in the air, within
 * the next hour. No price may keep that from it. */
static bool brings_down(const struct state *state,
	const struct window_draft *draft, const struct booking_request *request)
{
	return draft->pair == NULL && !draft->waits &&
	       draft->window.end <= state->time + OVERDUE_MS &&
	       flight_needs_landing(state, request) &&
	       !flight_has_landing_place(
		       state, draft->aircraft, request->party);
}

enum refusal window_reserve(
	struct op_context *context, const struct window_draft *draft)
{
	struct state *state = context->state;
	struct booking_request request = draft_request(context, draft);
	struct window alternate = {draft->alternate_port, draft->alternate_pad};
	struct deal deal;

	RETURN_IF_REFUSED(policy_enforce(context, &request));
	if (!deal_book(state, &request, &alternate, draft->bids, context->now,
		    &deal))
		return deal_refuse_unknown(context, &request, &alternate);
	if (deal.is_too_dear && !brings_down(state, draft, &request))
		return deal_refuse(context, &deal, &draft->window);

	uint32_t index = insert_draft(context, draft);
	const struct reservation *self = reservation_at(state, index);
	deal_close(state, index, &deal, &draft->window, self->state,
		&context->cause);
	transitions_add(state, self, RESERVATION_NONE, &context->cause);

	flight_rebook(state, index);
	flight_adopt(state, index, &context->cause);
	deal_report(context, index, amount_min(deal.price, deal.terms.limit));
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
