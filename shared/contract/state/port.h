/* contract/state/port.h -- finds ports and pads by name, and checks who
 * controls them.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_PORT_H
#define PERCH_CONTRACT_STATE_PORT_H

#include "contract/state/layout.h"

/* The numbers of the ports, in order of name. */
struct port_order {
	uint32_t count;
	uint32_t numbers[];
};

/* Give a port the next number, and enter its name and its controller. */
void port_enter(struct state *state, const struct port *port);
/* Return the number of the port at this position in order of name. */
uint32_t port_number(const struct state *state, size_t rank);

static inline struct port *port_ranked(const struct state *state, size_t rank)
{
	return &state->ports[port_number(state, rank)];
}

/* Return how long the port waits for this reservation's aircraft. A new value
 * may not have reached it yet (booking/tolerance.h). */
static inline time_ms port_no_show(
	const struct state *state, const struct reservation *self)
{
	const struct record_tolerance *change = &state->tolerance;

	return change->from != 0 && change->port == self->port &&
			       self->start >= (time_ms)change->from
		       ? (time_ms)change->former
		       : state->ports[self->port].no_show;
}

/* Find a port's number by its name. False: there is none. */
bool port_find(const struct state *state, struct view name, uint32_t *index);

/* Find a pad by name, and set out->port and out->pad. Refusal: UNKNOWN_PAD. */
enum refusal window_find_pad(const struct state *state, struct view port,
	struct view pad, struct window *out);

/* Check that the authority or the port's controller signed. Refusal:
 * NOT_CONTROLLER. */
enum refusal window_check_signer(
	const struct op_context *context, const struct window *window);

#endif
