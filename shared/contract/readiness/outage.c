/* contract/readiness/outage.c -- see outage.h. */
#include "contract/readiness/outage.h"

#include "contract/governance/node_change.h"
#include "contract/readiness/readiness.h"
#include "contract/state/policy_layout.h"
#include "contract/state/port.h"

bool outage_view_update(
	struct outage_view *view, uint64_t readiness, time_ms now)
{
	/* An operator's aircraft can make a pad's device refuse. The controller
	 * reports such a pad as unusable by itself. */
	bool is_down =
		readiness_is_fault(readiness) && readiness != READINESS_PADS;

	if (view->since == 0 || view->is_down != is_down)
		*view = (struct outage_view){is_down, now};
	return now - view->since >=
	       (is_down ? OUTAGE_BEGINS_MS : OUTAGE_ENDS_MS);
}

uint32_t outage_bit(const struct state *state, const struct key *node)
{
	uint32_t bit = 1;

	for (uint32_t i = 0; i < state->node_count && bit <= UINT16_MAX; i++) {
		if (state->nodes[i].role != NODE_VOTER)
			continue;
		if (key_equal(&state->nodes[i].key, node))
			return bit;
		bit <<= 1;
	}
	return 0;
}

bool outage_is_news(const struct state *state, size_t port,
	const struct key *node, bool is_down)
{
	const struct port *self = port_ranked(state, port);
	uint32_t bit = outage_bit(state, node);

	if (bit == 0 || !self->has_policy)
		return false;
	if ((self->policy->usage.outage & bit) != 0)
		return !is_down;
	return is_down && self->policy->lists[EXPRESSION_PRICE].count > 0;
}

bool outage_is_confirmed(const struct state *state, uint32_t port)
{
	const struct port *self = &state->ports[port];
	uint32_t bits = self->has_policy ? self->policy->usage.outage : 0;
	uint32_t voters = 0, reports = 0;

	for (uint32_t i = 0; i < state->node_count; i++) {
		if (state->nodes[i].role != NODE_VOTER)
			continue;
		voters++;
		reports += bits & 1;
		bits >>= 1;
	}
	return 2 * reports > voters;
}
