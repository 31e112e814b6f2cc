/* consensus/bft/sync.h -- messages, and how a node gets what it lacks. */
#ifndef PERCH_CONSENSUS_BFT_SYNC_H
#define PERCH_CONSENSUS_BFT_SYNC_H

#include "consensus/bft/bft.h"

/* Send what is due: this node's state, and requests for missing blocks. */
void bft_sync(struct bft *b, struct effects *out);
time_ms bft_sync_deadline(const struct bft *b);
void bft_on_fetched_state(
	struct bft *b, struct effects *out, const struct event *event);
void bft_update_reads(struct bft *b, struct effects *out);
void bft_on_message(
	struct bft *b, struct effects *out, const struct event *event);

#endif
