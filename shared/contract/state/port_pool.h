/* contract/state/port_pool.h -- memory for the parts of ports that vary in
 * size: pads, pad groups and policies.
 *
 * For shared/contract only. The parts of all ports are packed in the order of
 * their first use, so a port costs only what it uses. Only a rollback frees a
 * part. The pool has address space for the largest form of every port, so no
 * port can take the room of another.
 */
#ifndef PERCH_CONTRACT_STATE_PORT_POOL_H
#define PERCH_CONTRACT_STATE_PORT_POOL_H

#include "contract/state/layout.h"

/* Return the size of a state's pool. */
size_t port_pool_bytes(const struct state_limits *limits);
/* Return zeroed bytes, aligned to 8. The caller need not save them for a
 * rollback in the present operation, but must save its pointer to them. */
void *port_pool_take(struct state *state, size_t size);

/* Make room for `count` pads and as many groups. This may move the port's pads
 * and groups. The port must be new, or saved with port_touch. */
void port_make_room(struct state *state, struct port *port, size_t count);
/* Save a port with its pads and groups for a rollback. */
void port_touch(struct state *state, const struct port *port);

#endif
