/* port/io/heartbeats.c -- see heartbeats.h. */
#include "heartbeats.h"

void heartbeats_send(
	struct heartbeats *self, struct perch *client, struct heartbeat beat)
{
	size_t i = self->count++ % HEARTBEAT_ROUNDS;

	self->sent_at[i] = (time_ms)beat.sequence;
	voters_send_heartbeat(&self->rounds[i], client, beat);
}

void heartbeats_ask_destination(struct heartbeats *self, struct perch *client,
	const struct core_action *action, uint64_t height)
{
	self->is_reading[action->pad] = true;
	readiness_read_flight(&self->destinations[action->pad], client,
		&action->tx.reservation, height);
}

/* Return false if the node has failed to answer, or is no voter any more. */
static bool read_answer(struct port_lease_answer *out, struct perch *client,
	const struct perch_event *event)
{
	*out = (struct port_lease_answer){
		.connection = voters_on_lease(client, event),
		.weight = voters_weight(client, event->node),
		.quorum = voters_quorum(client)};
	if (out->weight == 0 || event->type != PERCH_EVENT_LEASE)
		return false;

	out->node = perch_network_of(client)->nodes[event->node].key;
	out->lease = *event->lease;
	return true;
}

bool heartbeats_on_event(struct heartbeats *self, struct perch *client,
	const struct perch_event *event, struct port_event *out)
{
	*out = (struct port_event){PORT_TIME, .lease = &self->answer};
	for (size_t i = 0; i < HEARTBEAT_ROUNDS; i++) {
		if (!voters_take(&self->rounds[i], event))
			continue;
		if (read_answer(&self->answer, client, event))
			out->type = PORT_LEASE;
		self->answer.sent_at = self->sent_at[i];
		return true;
	}

	for (size_t i = 0; i < PERCH_PADS_MAX; i++) {
		if (readiness_on_event(&self->destinations[i], client, event))
			return true;
	}
	return false;
}

bool heartbeats_take_destination(struct heartbeats *self,
	const struct perch *client, struct port_event *out)
{
	for (size_t i = 0; i < PERCH_PADS_MAX; i++) {
		if (!self->is_reading[i] ||
			self->destinations[i].round.open > 0)
			continue;
		self->is_reading[i] = false;
		*out = (struct port_event){PORT_DESTINATION, .pad = i,
			.verdict = readiness_verdict(&self->destinations[i],
				client, READINESS_TAKE_OFF)};
		return true;
	}
	return false;
}
