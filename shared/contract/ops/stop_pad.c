/* contract/ops/stop_pad.c -- `stop_pad`: a person is on the pad.
 *
 * People on the ground come first. So a stop needs no notice and no reason, is
 * never refused for lack of room, and works at a suspended port.
 */
#include "contract/booking/stop.h"
#include "gen/operations.h"

enum refusal op_stop_pad_apply(
	struct op_context *context, const struct op_stop_pad *op)
{
	struct pad_range pads;

	RETURN_IF_REFUSED(pad_range_find(context, op->port, op->pad, &pads));

	struct detail_stop detail = {
		.stop = stop_pads(context, &pads, op->reason),
		.port = op->port,
		.pad = op->pad,
	};
	context->details_size = detail_stop_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	return REFUSAL_GRANTED;
}
