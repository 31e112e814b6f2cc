/* consensus/pow/send.h -- send the engine's messages. */
#ifndef PERCH_CONSENSUS_POW_SEND_H
#define PERCH_CONSENSUS_POW_SEND_H

#include "consensus/pow/state.h"

/* Add a message to a peer. The caller may attach blocks to the result. */
struct effect *pow_add_send(
	struct pow *pow, struct effects *out, int slot, struct view bytes);
/* Encode a message, with the height and the hash of this node's tip. */
struct view pow_encode(struct pow *pow, struct effects *out,
	const struct pow_message *message);
void pow_send(struct pow *pow, struct effects *out, int slot,
	const struct pow_message *message);
/* Announce the tip to all peers, or only to peers that may not have it. */
void pow_announce_tip(struct pow *pow, struct effects *out, bool all);

#endif
