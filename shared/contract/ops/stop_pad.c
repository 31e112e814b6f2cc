/* contract/ops/stop_pad.c -- `stop_pad`: a person is on the pad.
 *
 * People on the ground come first. So a stop needs no notice and no reason, is
 * never refused for lack of room, and works at a suspended port.
 *
 * The stop of a button joins the common stop, which only an override ends. With
 * the controller's key, a worker who signs with that key could release it.
 */
#include "contract/booking/stop.h"
#include "gen/operations.h"

enum refusal op_stop_pad_apply(
	struct op_context *context, const struct op_stop_pad *op)
{
	struct pad_range pads;

	if (!stop_is_in_version(context->state, op))
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(pad_range_find(context, op->port, op->pad, &pads));

	struct key owner =
		op->button ? (struct key){} : context->tx->body.wallet;
	struct detail_stop detail = {
		.stop = stop_pads(context, &pads, &owner, op->reason),
		.port = op->port,
		.pad = op->pad,
	};
	context->details_size = detail_stop_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	return REFUSAL_GRANTED;
}
