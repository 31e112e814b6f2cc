/* consensus/bft/behind.h -- find out whether the others have decided. */
#ifndef PERCH_CONSENSUS_BFT_BEHIND_H
#define PERCH_CONSENSUS_BFT_BEHIND_H

#include "consensus/bft/bft.h"

/* Return the members that have decided this height. Silent ones count only
 * while the others are no quorum. */
uint32_t bft_members_above(const struct bft *b, uint64_t height);
/* True if an honest member has decided the present height. */
bool bft_is_behind(const struct bft *b);
/* True if an honest member has decided the next height, too. */
bool bft_is_far_behind(const struct bft *b);

#endif
