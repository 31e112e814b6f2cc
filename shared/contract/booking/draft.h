/* contract/booking/draft.h -- makes a new reservation from the draft of an
 * operation.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_DRAFT_H
#define PERCH_CONTRACT_BOOKING_DRAFT_H

#include "contract/prices/deal.h"

/* Return the id of the reservation that this operation makes. */
struct id window_reservation_id(const struct tx_view *tx, size_t op_index);

/* A reservation to be made. window_may_reserve runs the last checks (quota,
 * aircraft, room, unused id) and sets `id`, and window_reserve applies the
 * port's rules and prices, and makes the change. */
struct window_draft {
	struct id id;
	struct window window;
	struct view aircraft;
	const struct id *pair;   /* id of the flight's other half, or NULL */
	struct period pair_time; /* its window */
	uint8_t movement;
	uint8_t tier;
	bool waits;
	bool overlaps; /* overlap.h */
	time_ms hold;  /* time in which to confirm; 0: no confirmation needed */
	uint32_t alternate_port; /* port's index; TABLE_NONE: no alternate */
	uint8_t alternate_pad;
	struct view commitment; /* hash of confidential details, or empty */
	struct bid bids[2];     /* for its port, and for its alternate */
};

/* Return the signer's booking request for this draft. */
struct booking_request draft_request(
	const struct op_context *context, const struct window_draft *draft);
enum refusal window_may_reserve(
	struct op_context *context, struct window_draft *draft);
enum refusal window_reserve(
	struct op_context *context, const struct window_draft *draft);

#endif
