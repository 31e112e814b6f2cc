/* contract/quota.c -- how much of its quota an operator uses.
 *
 * A reservation counts once for each hour that its window has begun: ten
 * minutes count 1, a whole day counts 24. Otherwise an operator could hold all
 * pads of a port for a month with a few long reservations. Before version 11 of
 * the rules, each reservation counts 1.
 */
#include "contract/quota.h"

#include "contract/window.h"

enum { HOUR_RULES = 11, HOUR_MS = 60 * 60 * 1000 };

static uint32_t count_of(const struct state *state, const struct window *window)
{
	if (state->rules.version < HOUR_RULES)
		return 1;
	return (uint32_t)((window->end - window->start + HOUR_MS - 1) /
			  HOUR_MS);
}

void quota_count(struct state *state, const struct reservation *self, bool more)
{
	struct party *party = state_party_at(state, self->party);
	struct window window = window_of(self);
	uint32_t count = count_of(state, &window);

	set_u32(state, &party->live,
		more ? party->live + count : party->live - count);
	mark_party(state, self->party);
}

enum refusal quota_check(struct op_context *context,
	const struct reservation *self, const struct window *window)
{
	const struct state *state = context->state;
	const struct party *party = state_party_at(state, context->party);
	uint32_t count = count_of(state, window), before = 0;

	if (self != NULL) {
		struct window present = window_of(self);
		before = count_of(state, &present);
	}
	if (count <= before || party->live - before + count <= party->quota)
		return REFUSAL_GRANTED;
	if (state->rules.version >= HOUR_RULES) {
		struct detail_quota detail = {
			party->quota, party->live, before, count};

		context->details_size = detail_quota_encode(
			context->details, sizeof(context->details), &detail);
		CHECK(context->details_size > 0);
	}
	return REFUSAL_QUOTA;
}

void quota_begin(struct state *state, uint8_t rules_before)
{
	uint32_t at = table_next(&state->reservations, 0);

	if (rules_before >= HOUR_RULES || state->rules.version < HOUR_RULES)
		return;
	for (uint32_t i = 0; i < state->parties.count; i++) {
		uint32_t party = state->party_order[i];

		set_u32(state, &state_party_at(state, party)->live, 0);
		mark_party(state, party);
	}
	for (; at != TABLE_NONE;
		at = table_next(&state->reservations, at + 1)) {
		const struct reservation *self = reservation_at(state, at);
		struct window window = window_of(self);

		/* set_u32 has saved the old value for a rollback. */
		state_party_at(state, self->party)->live +=
			count_of(state, &window);
	}
}
