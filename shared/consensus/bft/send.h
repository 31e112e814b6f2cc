/* consensus/bft/send.h -- send this node's state and its proposals. */
#ifndef PERCH_CONSENSUS_BFT_SEND_H
#define PERCH_CONSENSUS_BFT_SEND_H

#include "consensus/bft/bft.h"

void bft_send(struct effects *out, const struct key *to,
	const struct bft_message *message);
void bft_send_state(struct bft *b, struct effects *out, size_t to);
/* Send this node's state to all members. */
void bft_send_states(struct bft *b, struct effects *out);
/* Send this node's state again if that is due. */
void bft_repeat_state(struct bft *b, struct effects *out);
/* Send this node's proposal of a round, if there is one, to one member. */
void bft_send_proposal(
	const struct bft *b, struct effects *out, size_t to, uint64_t round);

#endif
