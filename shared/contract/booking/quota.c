/* contract/booking/quota.c -- how much of its quota an operator uses.
 *
 * A reservation counts once for each hour that its window has begun: ten
 * minutes count 1, a whole day counts 24. Otherwise an operator could hold all
 * pads of a port for a month with a few long reservations.
 */
#include "contract/booking/quota.h"

#include "contract/state/party.h"
#include "contract/state/timetable.h"

enum { HOUR_MS = 60 * 60 * 1000 };

uint32_t quota_hours(const struct window *window)
{
	return (uint32_t)((window->end - window->start + HOUR_MS - 1) /
			  HOUR_MS);
}

void quota_count(struct state *state, const struct reservation *self, bool more)
{
	struct party *party = state_party_at(state, self->party);
	struct window window = window_of(self);
	uint32_t count = quota_hours(&window);

	set_u32(state, &party->live,
		more ? party->live + count : party->live - count);
}

enum refusal quota_check(struct op_context *context,
	const struct reservation *self, const struct window *window)
{
	const struct state *state = context->state;
	const struct party *party = state_party_at(state, context->party);
	uint32_t count = quota_hours(window), before = 0;

	if (self != NULL) {
		struct window present = window_of(self);
		before = quota_hours(&present);
	}
	if (count <= before || party->live - before + count <= party->quota)
		return REFUSAL_GRANTED;

	struct detail_quota detail = {party->quota, party->live, before, count};
	context->details_size = detail_quota_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	return REFUSAL_QUOTA;
}
