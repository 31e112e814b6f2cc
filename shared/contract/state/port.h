/* contract/state/port.h -- finds ports and pads by name, and checks who
 * controls them.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_PORT_H
#define PERCH_CONTRACT_STATE_PORT_H

#include "contract/state/layout.h"

/* Find a port's index by its name. False: there is none. */
bool port_find(const struct state *state, struct view name, uint32_t *index);

/* Find a pad by name, and set out->port and out->pad. Refusal: UNKNOWN_PAD. */
enum refusal window_find_pad(const struct state *state, struct view port,
	struct view pad, struct window *out);

/* Check that the authority or the port's controller signed. Refusal:
 * NOT_CONTROLLER. */
enum refusal window_check_signer(
	const struct op_context *context, const struct window *window);

#endif
