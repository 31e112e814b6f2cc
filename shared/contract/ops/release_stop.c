/* contract/ops/release_stop.c -- `release_stop`: end one stop of a pad.
 *
 * Only the person who has stopped a pad knows that they have left it. A manager
 * can end the stop of an absent colleague, and the block records that override.
 */
#include "contract/state/account.h"
#include "contract/state/restriction.h"
#include "gen/operations.h"

/* True if the signer may end the stop of another key. A `control` or `wired`
 * device may not: it is a program, which cannot see whether a person is still
 * on the pad. */
static bool may_override(const struct op_context *context)
{
	const struct party_key *device =
		account_find_key(context->state, &context->tx->body.wallet);

	return device == NULL ||
	       (device->role != DEVICE_CONTROL && device->role != DEVICE_WIRED);
}

static enum refusal release(struct op_context *context, uint32_t port,
	uint8_t pad, const struct pad_stop *stop, bool is_override)
{
	struct state *state = context->state;
	struct pad *self = &state->ports[port].pads[pad];

	if (!key_equal(&stop->key, &context->tx->body.wallet)) {
		if (!is_override)
			return REFUSAL_OTHER_STOP;
		if (!may_override(context))
			return REFUSAL_DEVICE_ROLE;
	}

	stop_remove(state, port, pad, stop);
	/* An operator whom the stop has delayed gets time to recover. */
	if (self->unusable_until < context->now)
		self->unusable_until = context->now;
	return REFUSAL_GRANTED;
}

enum refusal op_release_stop_apply(
	struct op_context *context, const struct op_release_stop *op)
{
	struct pad_range pads;
	bool is_known = false;

	RETURN_IF_REFUSED(pad_range_find(context, op->port, op->pad, &pads));

	for (uint8_t pad = pads.first; pad < pads.end; pad++) {
		const struct pad_stop *stop = stop_find(
			&context->state->ports[pads.port], pad, op->number);

		if (stop == NULL)
			continue;
		is_known = true;
		RETURN_IF_REFUSED(release(
			context, pads.port, pad, stop, op->override != 0));
	}
	return is_known ? REFUSAL_GRANTED : REFUSAL_UNKNOWN_STOP;
}
