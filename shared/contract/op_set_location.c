/* contract/op_set_location.c -- `set_location`: set the location of a port. */
#include "contract/former.h"
#include "contract/location.h"
#include "contract/window.h"

#include "gen/operations.h"

enum refusal op_set_location_apply(
	struct op_context *context, const struct op_set_location *op)
{
	struct window where = {.pad = 0};

	if (!port_find(context->state, op->port, &where.port))
		return REFUSAL_UNKNOWN_PAD;
	enum refusal code = window_check_signer(context, &where);
	if (code != REFUSAL_GRANTED)
		return code;

	const struct port *port = &context->state->ports[where.port];
	if (port->is_located)
		FORMER(context, op_set_location, op->port, port->latitude,
			port->longitude);
	location_set(context->state, where.port, op->latitude, op->longitude);
	return REFUSAL_GRANTED;
}
