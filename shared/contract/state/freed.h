/* contract/state/freed.h -- notes the pad groups whose waiting lists are to be
 * served.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_FREED_H
#define PERCH_CONTRACT_STATE_FREED_H

#include "contract/state/layout.h"

/* Pad groups of a port whose waiting lists are to be served. */
struct freed {
	uint32_t port;
	uint32_t groups; /* one bit for each */
};

/* Record that a window has become free on a pad, or that a port's policy has
 * changed. */
void waiting_note_pad(struct state *state, uint32_t port, uint8_t pad);
void waiting_note_port(struct state *state, uint32_t port);

#endif
