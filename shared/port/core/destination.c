/* port/core/destination.c -- see destination.h. */
#include "destination.h"

#include <string.h>

#include "actions.h"
#include "query.h"

bool core_may_start(struct core *core, const struct core_reservation *take_off,
	struct core_actions *out)
{
	const struct perch_reservation *r = &take_off->ledger;
	struct core_destination *self = &core->pads[take_off->pad].destination;
	bool is_same = self->nonce == r->nonce &&
		       core_same_id(&self->take_off, &r->id);

	if (self->is_open)
		return false;
	if (is_same && core->now - self->answered_at < CORE_RETRY_MS)
		return self->verdict.is_known &&
		       !readiness_grounds(self->verdict.state);

	if (core_add_action(out, ACTION_ASK_DESTINATION, take_off->pad) == NULL)
		return false;
	out->items[out->count - 1].tx =
		core_tx_of(CORE_TX_NONE, take_off->pad, take_off);
	if (!is_same)
		*self = (struct core_destination){
			r->id, r->nonce, .verdict = {true, READINESS_READY}};
	self->is_open = true;
	return false;
}

void core_on_destination(struct core *core, const struct core_event *event,
	struct core_actions *out)
{
	struct core_destination *self = &core->pads[event->pad].destination;
	const struct core_reservation *take_off =
		core_find(core, &self->take_off);
	struct readiness_verdict verdict = event->verdict;
	bool is_news = verdict.is_known != self->verdict.is_known ||
		       verdict.state != self->verdict.state;

	self->is_open = false;
	self->answered_at = core->now;
	self->verdict = verdict;
	if (take_off == NULL || !is_news || verdict.state == READINESS_READY)
		return;

	enum core_obstacle obstacle =
		verdict.is_known ? OBSTACLE_DESTINATION : OBSTACLE_UNANSWERED;
	if (core_add_obstacle(take_off, event->pad, obstacle, out))
		out->items[out->count - 1].code = verdict.state;
}
